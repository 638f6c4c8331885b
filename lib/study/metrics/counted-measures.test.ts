/** Counted measures of studies: intervals that hold for rare events and for none, in rows, tables and words. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { workload } from "../../core/workloads.ts";
import { network } from "../../input/rtt-matrix.ts";
import { atomicCommit, balancer, quorumStore } from "../../protocols/builders.ts";
import { closeWorkers } from "../../runs/threads.ts";
import { estimateOwn } from "../estimation/estimates.ts";
import type { Replication } from "../estimation/task.ts";
import type { RunOptions } from "../options.ts";
import { intervalText } from "../results/result-table.ts";
import { study } from "../study.ts";

after(closeWorkers);

const QUIET: Omit<RunOptions, "seed"> = {
  progress: false,
  workers: 1,
  minReplications: 5,
  maxReplications: 5,
};

test("no stale read in 1,250 leaves up to 0.3 % open, in the row and in its table", async () => {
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
  // 1 − 0.025^(1/n) of the 1,250 reads, more or less.
  assert.ok(staleShare.high > 0.0027 && staleShare.high < 0.0033, `${staleShare.high}`);
  assert.match(result.table({ measures: ["staleShare"] }).toString(), /none seen; at most 0\.(29|3|31|32) %/);
});

test("many writes at once: 1.5 % of the reads miss one, by the order in which clients saw them answered", async () => {
  const system = quorumStore({
    network: network.lan({ nodes: 4, rtt: "exponential(mean=20 ms)", order: "datagram" }),
    replicas: 3,
    read: 1,
    write: 2,
  });
  const result = await study({
    system,
    workload: workload.poisson(400, { reads: 0.5, clients: "node 3" }),
  }).run({ ...QUIET, seed: 1, operations: 8000 });
  // 0.0146 in 400,000 reads, and by an independent calculation; these 20,000 have a standard error of 0.001.
  const { staleShare } = result.rows[0].measures;
  assert.ok(Math.abs((staleShare?.mean ?? 0) - 0.0146) < 0.004, `${staleShare?.mean}`);
});

test("attempts beyond the first, and refusals, have a bound where none was seen", async () => {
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

test("a common share is estimated as ever: by Student's t over replications", async () => {
  const system = atomicCommit({ network: network.lan({ nodes: 3, rtt: "1 ms" }), noVotes: 0.5 });
  const [{ measures }] = (
    await study({ system, workload: workload.poisson(5) }).run({ ...QUIET, seed: 1, operations: 500 })
  ).rows;
  const { mean, low, high, halfWidth } = measures.abortShare ?? assert.fail();
  assert.ok(Math.abs(low + high - 2 * mean) < 1e-12 && Math.abs(high - mean - halfWidth) < 1e-12);
});

test("replications of old journals, which have no counts, and runs without a trial", () => {
  const of = (own: Record<string, number>, tallies?: Replication["tallies"]): Replication =>
    ({ own, ...(tallies === undefined ? {} : { tallies }) }) as Replication;
  const old = estimateOwn([of({ lag: 0.1 }), of({ lag: 0.9 })], [], 0.95).lag;
  assert.equal(old.low, 0); // Student's would begin at −4.6
  assert.ok(old.halfWidth > 5);
  const tally = (events: number, among: number) => ({ share: { events, among, isShare: true } });
  const some = estimateOwn(
    [of({ share: Number.NaN }, tally(0, 0)), of({ share: 0 }, tally(0, 100))],
    [],
    0.95,
  );
  assert.ok(Math.abs(some.share.high - (1 - 0.025 ** 0.01)) < 1e-9);
});

test("intervals in words: none, all, even and lopsided ones", () => {
  const plain = { unit: "", factor: 1 };
  const of = (mean: number, low: number, high: number) => ({
    mean,
    low,
    high,
    halfWidth: (high - low) / 2,
    level: 0.95,
    n: 5,
  });
  assert.equal(intervalText(of(0, 0, 0.000295), plain, true), "none seen; at most 0.03 %");
  assert.equal(intervalText(of(0, 0, 0.0123), { unit: "1/s", factor: 1 }), "none seen; at most 0.013 1/s");
  assert.equal(intervalText(of(1, 0.99971, 1), plain, true), "all; at least 99.971 %");
  assert.equal(intervalText(of(0.5, 0.48, 0.52), plain, true), "0.500 ± 0.020");
  assert.equal(intervalText(of(0.001, 0.0002, 0.0036), plain, true), "0.001 (0.0002 to 0.0036)");
  assert.equal(intervalText(of(0, 0, 0), plain, true), "0 ± 0");
});
