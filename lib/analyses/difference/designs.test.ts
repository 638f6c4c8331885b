import assert from "node:assert/strict";
import { test } from "node:test";
import { thorough } from "../../cases.fixture.ts";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import type { LoadState } from "../../measure/diagnosis/state.ts";
import { balancer, log, raft, station } from "../../protocols/builders.ts";
import { slow } from "../../slow.fixture.ts";
import { compareDesigns, type DesignDifference, type SimulatedDesign } from "./designs.ts";
import { DesignComparison } from "./result.ts";

const QUIET = { seed: 1, workers: 1, progress: false, operations: 2000 } as const;

const queue = (serviceTime: number): SystemSpec =>
  station({ network: networks.lan({ nodes: 1, rtt: 0 }), serviceTime });

slow("the difference between two M/M/1 queues matches the exact mean and p99", async () => {
  const rate = 50;
  const found = await compareDesigns(
    { slow: queue(0.01), fast: queue(0.008) },
    { ...QUIET, workload: workload.poisson(rate), measure: ["clientLatency", "clientLatency.p99"] },
  );
  // The M/M/1 response time is exponential with mean 1/(µ − λ).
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

slow("the difference is the second design minus the first, also without control variates", async () => {
  // With one client and no think time, throughput is 1 / mean service time.
  const always = { ...QUIET, workload: workload.closed(1), measure: "throughput" };
  const { differences } = await compareDesigns({ slow: queue(0.01), fast: queue(0.008) }, always);
  const { difference } = differences[0];
  assert.ok(difference !== null && difference.low <= 25 && 25 <= difference.high, `${difference?.mean}`);
  assert.ok(difference.halfWidth < 5);
});

slow("the difference in a quantile of a protocol's metric matches the quantiles of the designs", async () => {
  const network = networks.lan({ nodes: 5, rtt: "0.1 ms" });
  const { designs, differences } = await compareDesigns(
    { A: log({ network, work: "2 ms" }), B: log({ network, work: "6 ms" }) },
    { ...QUIET, workload: workload.poisson(100, { clients: "node 3" }), measure: "endToEndLatency.p99" },
  );
  const [a, b] = designs.map(({ measures }) => measures["endToEndLatency.p99"].mean);
  const mean = differences[0].difference?.mean ?? Number.NaN;
  assert.ok(Math.abs(mean / (b - a) - 1) < 0.02, `${mean}, not ${b - a}`);
});

thorough(
  "the fraction of runs that never recover is compared as a fraction, and recovery quantiles are rejected",
  async () => {
    const group = (timeout: number): SystemSpec =>
      raft({
        network: networks.lan({ nodes: 3, rtt: "1 ms" }),
        electionTimeoutMin: timeout,
        electionTimeoutMax: 2 * timeout,
        faults: [fault.crash({ node: 0, at: 1 })],
      });
    const load = workload.poisson(50, { clients: "node 1", retry: 0.1, timeout: 5 });
    const compare = (measure: string) =>
      compareDesigns(
        { A: group(0.15), B: group(0.6) },
        { ...QUIET, operations: 100, workload: load, measure },
      );
    const { differences } = await compare("leaderElectedNeverAfterCrash");
    assert.equal(differences[0].difference?.mean, 0);
    await assert.rejects(
      compare("leaderElectedAfterCrash.p50"),
      /statistic of \w+ must be mean, .* got p50$/,
    );
  },
);

slow("comparing balancing policies needs less than a fifth of the runs of independent sampling", async () => {
  const network = networks.lan({ nodes: 6, rtt: 0 });
  const policies = ["d-choices", "least-connections", "random"] as const;
  const designs = policies.map((policy) => [policy, balancer({ network, policy })]);
  const load = { ...QUIET, workload: workload.poisson(4000) };
  const found = await compareDesigns(Object.fromEntries(designs), load);
  // The number of runs needed is proportional to the variance.
  for (const { difference, design } of found.differences)
    assert.ok((difference?.varianceReduction ?? 0) > 0.8, `${design}: ${difference?.varianceReduction}`);
});

test("the headline does not blame a design that only loses some requests", () => {
  const design = (name: string, state: LoadState): SimulatedDesign =>
    ({ design: name, state, reason: state, warnings: [] }) as unknown as SimulatedDesign;
  const { headline } = new DesignComparison({
    designs: [design("A", "partly answered"), design("B", "unstable")],
    differences: [{ design: "B", than: "A", measure: "clientLatency", difference: null } as DesignDifference],
    protocols: [],
    level: 0.95,
    seed: 1,
  });
  assert.match(headline, /^B cannot be compared with A, because it has no steady state/);
});

slow("the headline reports identical designs and a design with no steady state", async () => {
  const load = { ...QUIET, workload: workload.poisson(90) };
  const same = await compareDesigns({ A: queue(0.005), B: queue(0.005) }, load);
  assert.equal(same.headline, "A and B do not differ (mean response time, 95% confidence).");
  const odd = await compareDesigns({ A: queue(0.005), B: queue(0.02) }, load);
  assert.equal(odd.differences[0].difference, null);
  assert.match(odd.headline, /^B cannot be compared with A, because it has no steady state \(.*\)\.$/);
});

test("rejects invalid designs and options before simulating", async () => {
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
