import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../core/networks.ts";
import type { SystemSpec } from "../../core/system.ts";
import { workload } from "../../core/workloads.ts";
import { balancer, station } from "../../protocols/builders.ts";
import { compareDesigns } from "./designs.ts";

const QUIET = { seed: 1, workers: 1, progress: false, operations: 2000 } as const;

const queue = (serviceTime: number): SystemSpec =>
  station({ network: networks.lan({ nodes: 1, rtt: 0 }), serviceTime });

test("the difference of two queues is that of their formulas", async () => {
  const rate = 50;
  const found = await compareDesigns(
    { slow: queue(0.01), fast: queue(0.008) },
    { ...QUIET, workload: workload.poisson(rate), measure: ["clientLatency", "clientLatency.p99"] },
  );
  // M/M/1: exponential with mean 1/(µ − λ).
  const truth = 1 / (1 / 0.008 - rate) - 1 / (1 / 0.01 - rate);
  for (const [i, times] of [1, Math.log(100)].entries()) {
    const { difference } = found.differences[i];
    assert.ok(difference !== null && difference.low <= truth * times && truth * times <= difference.high);
    assert.ok(difference.halfWidth < 0.1 * Math.abs(truth) * times);
  }
  assert.match(
    found.headline,
    /^fast is 6\.\d+( to 6\.\d+)? ms faster than slow \(mean client latency, 95% confidence\)\.$/,
  );
});

test("the difference has the sign of the second design less the first, also where no luck is known", async () => {
  // One client that never thinks: as many operations a second as services of the mean length.
  const always = { ...QUIET, workload: workload.closed(1), measure: "throughput" };
  const { differences } = await compareDesigns({ slow: queue(0.01), fast: queue(0.008) }, always);
  const { difference } = differences[0];
  assert.ok(difference !== null && difference.low <= 25 && 25 <= difference.high, `${difference?.mean}`);
  assert.ok(difference.halfWidth < 5);
});

test("balancing policies need less than a fifth of the runs that separate ones would", async () => {
  const network = networks.lan({ nodes: 6, rtt: 0 });
  const policies = ["d-choices", "least-connections", "random"] as const;
  const designs = policies.map((policy) => [policy, balancer({ network, policy })]);
  const load = { ...QUIET, workload: workload.poisson(4000) };
  const found = await compareDesigns(Object.fromEntries(designs), load);
  // Runs grow with the variance: pairs have this share of it left.
  for (const { difference, design } of found.differences)
    assert.ok((difference?.varianceReduction ?? 0) > 0.8, `${design}: ${difference?.varianceReduction}`);
});

test("what cannot be told apart, and what has no steady state, is said", async () => {
  const load = { ...QUIET, workload: workload.poisson(90) };
  const same = await compareDesigns({ A: queue(0.005), B: queue(0.005) }, load);
  assert.equal(same.headline, "A and B do not differ (mean client latency, 95% confidence).");
  const odd = await compareDesigns({ A: queue(0.005), B: queue(0.02) }, load);
  assert.equal(odd.differences[0].difference, null);
  assert.match(odd.headline, /^B cannot be compared with A, because it has no steady state \(.*\)\.$/);
});

test("bad questions are refused before anything is simulated", async () => {
  const load = { ...QUIET, workload: workload.poisson(50) };
  const refused = (systems: object, options: object, message: RegExp): Promise<void> =>
    assert.rejects(() => compareDesigns(systems as never, options as never), { message });
  const two = { A: queue(0.01), B: queue(0.008) };
  await refused(
    { A: queue(0.01) },
    load,
    /needs at least two designs, such as \{ A: raft\(…\), B: zab\(…\) \}/,
  );
  await refused({ A: queue(0.01), B: 3 }, load, /B must be a system, got 3/);
  await refused(two, QUIET, /workload is required/);
  await refused(two, { ...load, measure: "clientLatncy" }, /did you mean clientLatency/);
  await refused(two, { ...load, sead: 1 }, /unknown option "sead"/);
  await refused(two, { ...load, measure: "staleShare" }, /staleShare/);
});
