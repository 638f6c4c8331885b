/** Tests confidence intervals of counted metrics, including rare events and events that never occur. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { workload } from "../../core/spec/workloads.ts";
import { network } from "../../input/rtt/matrix.ts";
import { atomicCommit, balancer, quorumStore } from "../../protocols/builders.ts";
import { closeWorkers } from "../../runs/threads.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import { intervalText } from "../../views/tables/text-table.ts";
import { estimateOwn } from "../estimation/estimates.ts";
import type { RunSummary } from "../estimation/task.ts";
import type { RunOptions } from "../planning/options.ts";

after(closeWorkers);

const QUIET: Omit<RunOptions, "seed"> = {
  progress: false,
  workers: 1,
  minRuns: 5,
  maxRuns: 5,
};

slow("no stale reads out of 1,250 gives an upper bound of 0.3%, in the row and in the table", async () => {
  const system = quorumStore({
    network: network.lan({ nodes: 3, rtt: "1 ms" }),
    replicas: 3,
    read: 1,
    write: 1,
  });
  const result = await study({
    system,
    workload: workload.poisson(0.05, { reads: 0.5, clients: ["node 0"] }),
  }).run({ ...QUIET, seed: 1, operations: 500 });
  const { staleShare } = result.rows[0].measures;
  assert.ok(staleShare !== null);
  assert.deepEqual([staleShare.mean, staleShare.low, staleShare.n], [0, 0, 5]);
  // The bound is 1 − 0.025^(1/n), with n about 1,250.
  assert.ok(staleShare.high > 0.0027 && staleShare.high < 0.0033, `${staleShare.high}`);
  assert.match(
    result.table({ measures: ["staleShare"] }).toString(),
    /^ *stale reads \[%\].*none seen; at most 0\.(29|3|31|32)%/s,
  );
});

slow("with concurrent writes, 1.5% of reads are stale in real-time order", async () => {
  const system = quorumStore({
    network: network.lan({ nodes: 4, oneWay: "exponential(mean=10 ms)", order: "datagram" }),
    replicas: 3,
    read: 1,
    write: 2,
  });
  const result = await study({
    system,
    workload: workload.poisson(400, { reads: 0.5, clients: "node 3" }),
  }).run({ ...QUIET, seed: 1, operations: 8000 });
  // Both 400,000 reads and an independent calculation give 0.0146. These 20,000 reads have a standard error
  // of 0.001.
  const { staleShare } = result.rows[0].measures;
  assert.ok(Math.abs((staleShare?.mean ?? 0) - 0.0146) < 0.004, `${staleShare?.mean}`);
});

slow("retries and rejections get an upper bound if none are observed", async () => {
  const system = balancer({ network: network.lan({ nodes: 3, rtt: 0 }), serviceTime: "1 ms" });
  const [{ measures }] = (
    await study({ system, workload: workload.poisson(100) }).run({ ...QUIET, seed: 1, operations: 1000 })
  ).rows;
  const bound = -Math.log(0.025) / 5000;
  for (const [name, least] of Object.entries({ attemptsPerRequest: 1, refusedShare: 0 })) {
    const { mean, low, high } = measures[name] ?? assert.fail(name);
    assert.deepEqual([mean, low], [least, least], name);
    assert.ok(Math.abs(high - least - bound) < 0.02 * bound, `${name}: ${high}`);
  }
});

slow("a frequent event gets a symmetric Student's t interval over the runs", async () => {
  const system = atomicCommit({ network: network.lan({ nodes: 3, rtt: "1 ms" }), noVotes: 0.5 });
  const [{ measures }] = (
    await study({ system, workload: workload.poisson(5) }).run({ ...QUIET, seed: 1, operations: 500 })
  ).rows;
  const { mean, low, high, halfWidth } = measures.abortShare ?? assert.fail();
  assert.ok(Math.abs(low + high - 2 * mean) < 1e-12 && Math.abs(high - mean - halfWidth) < 1e-12);
});

test("estimates handle old journals without counts, and runs without trials", () => {
  const of = (own: Record<string, number>, tallies?: RunSummary["tallies"]): RunSummary =>
    ({ own, ...(tallies === undefined ? {} : { tallies }) }) as RunSummary;
  const old = estimateOwn([of({ lag: 0.1 }), of({ lag: 0.9 })], [], 0.95).lag;
  assert.equal(old.low, 0); // An unclamped Student's t interval would start at −4.6.
  assert.ok(old.halfWidth > 5);
  const tally = (events: number, among: number) => ({ share: { events, among, isShare: true } });
  const some = estimateOwn(
    [of({ share: Number.NaN }, tally(0, 0)), of({ share: 0 }, tally(0, 100))],
    [],
    0.95,
  );
  assert.ok(Math.abs(some.share.high - (1 - 0.025 ** 0.01)) < 1e-9);
});

test("intervalText formats zero-event, all-event, symmetric, and asymmetric intervals", () => {
  const plain = { unit: "", factor: 1 };
  const of = (mean: number, low: number, high: number) => ({
    mean,
    low,
    high,
    halfWidth: (high - low) / 2,
    level: 0.95,
    n: 5,
  });
  assert.equal(intervalText(of(0, 0, 0.000295), plain, true), "none seen; at most 0.03%");
  assert.equal(intervalText(of(0, 0, 0.0123), { unit: "1/s", factor: 1 }), "none seen; at most 0.013/s");
  assert.equal(intervalText(of(1, 0.99971, 1), plain, true), "all; at least 99.971%");
  assert.equal(intervalText(of(0.5, 0.48, 0.52), plain, true), "0.500 ± 0.020");
  assert.equal(intervalText(of(0.001, 0.0002, 0.0036), plain, true), "0.001 (0.0002 to 0.0036)");
  assert.equal(intervalText(of(0, 0, 0), plain, true), "0 ± 0");
});
