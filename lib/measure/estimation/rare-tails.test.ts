/** A study runs long enough to sample rare slow requests, so its confidence intervals cover their effect. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { cases } from "../../cases.fixture.ts";
import {
  type Distribution,
  deterministic,
  exponential,
  lognormal,
  mixture,
  pareto,
} from "../../core/distributions.ts";
import { fault } from "../../core/spec/faults.ts";
import { cpu, disk } from "../../core/spec/machines.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { network } from "../../input/rtt/matrix.ts";
import { raft, station } from "../../protocols/builders.ts";
import { closeWorkers } from "../../runs/threads.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import type { RunOptions } from "../planning/options.ts";
import { operationsToSee, runsForRecovery } from "./rare-tails.ts";

after(closeWorkers);

const rarely = (once: number, usual: string, slow: string) =>
  mixture([
    { weight: once - 1, of: usual },
    { weight: 1, of: slow },
  ]);

/** Returns the operations needed to estimate the mean latency of a queue with the given arrival rate. */
const needed = (law: Distribution, rate: number, value = 0, chance = 1): number =>
  operationsToSee(
    { law: law.spec, chance, arriving: rate, most: Number.POSITIVE_INFINITY, isExact: false },
    { value, precision: 0.05, level: 0.95 },
  );

const near = (actual: number, expected: number): void =>
  assert.ok(Math.abs(actual / expected - 1) < 1e-3, `${actual}, not ${expected}`);

test("a mean needs ten occurrences of its rarest relevant tail, and no extra operations if no tail is rare", () => {
  near(needed(rarely(3333, "1 ms", "0.5 s"), 1), 33_330);
  // A 50 ms stall once in a million requests is only 0.5% of the service time, but it delays 500 other
  // requests.
  near(needed(rarely(1e6, "10 us", "50 ms"), 10_000), 1e7);
  assert.equal(needed(rarely(1e6, "10 us", "50 ms"), 1), 0);
  assert.equal(needed(deterministic(1), 0.5), 0);
  assert.ok(needed(exponential(1), 0.5) < 1e4);
  assert.ok(needed(lognormal({ mean: 1, scv: 16 }), 0) > 1e4);
  // Half a second once in 3,333 requests is only 0.15% of a 100 ms latency.
  assert.equal(needed(rarely(3333, "1 ms", "0.5 s"), 1, 0.1), 0);
});

test("run lengths cover a 10 s fault per hour, and stalls that affect p99", () => {
  near(needed(deterministic(10), 100, ms(1), 1 / 360_000), 3.6e6);
  const question = { value: ms(5), quantile: 0.99, precision: 0.05, level: 0.95 };
  const stall = { law: rarely(20_000, "1 ms", "1 s").spec, chance: 1, isExact: true };
  const open = { ...stall, most: Number.POSITIVE_INFINITY };
  near(operationsToSee({ ...open, arriving: 500 }, question), 200_000);
  // Only 11 of 20,000 requests are late.
  assert.equal(operationsToSee({ ...open, arriving: 10 }, question), 0);
  assert.equal(operationsToSee({ ...open, arriving: 500, most: 10 }, question), 0);
});

/** Counts the seeds whose confidence interval covers the M/G/1 mean response time (Pollaczek–Khinchine). */
async function coveredBy(law: ReturnType<typeof rarely>, rate: number, seeds: number): Promise<number> {
  const system = station({ network: network.lan({ nodes: 1, rtt: 0 }), cpu: cpu({ receive: law }) });
  const truth = law.mean + (rate * (law.variance + law.mean ** 2)) / 2 / (1 - rate * law.mean);
  let covered = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    const [{ measures, precisionReached }] = (
      await study({ system, workload: workload.poisson(rate) }).run({
        seed,
        minOperations: 500,
        histories: false,
        workers: 1,
        progress: false,
      })
    ).rows;
    const { low, high } = measures.clientLatency ?? assert.fail(`seed ${seed}`);
    assert.ok(precisionReached);
    if (low <= truth && truth <= high) covered++;
  }
  return covered;
}

// The expected coverage is 19 of 20. Fewer than 16 has a probability of 1 in 400.
slow("intervals cover the true mean when 1 request in 3,333 takes 0.5 s instead of 1 ms", async () => {
  const seeds = cases(20);
  const covered = await coveredBy(rarely(3333, "1 ms", "0.5 s"), 1, seeds);
  assert.ok(covered >= 0.8 * seeds, `${covered} of ${seeds}`);
});

/** Simulates one point with at most ten runs. */
async function few(system: SystemSpec, load: WorkloadSpec, options: Partial<RunOptions> = {}) {
  const result = await study({ system, workload: load }).run({
    seed: 1,
    operations: 2000,
    maxRuns: 10,
    workers: 1,
    progress: false,
    ...options,
  });
  return result.rows[0];
}

const lan = network.lan({ nodes: 1, rtt: 0 });

slow(
  "the precision is not reached if a slow request, large payload, or pause is too rare to sample",
  async () => {
    const slow = station({ network: lan, cpu: cpu({ receive: rarely(1e6, "10 us", "50 ms") }) });
    const port = raft({ network: network.lan({ nodes: 3, rtt: "0.1 ms", bandwidth: "1 Gbit/s" }) });
    const large = mixture([
      { weight: 1e5, of: deterministic(100) },
      { weight: 1, of: deterministic(1e7) },
    ]);
    const pause = fault.pause({ node: 0, mttf: "1 h", mttr: "10 s" });
    const paused = station({ network: lan, serviceTime: "1 ms", faults: [pause] });
    const rows = [
      await few(slow, workload.poisson(10_000)),
      await few(port, workload.poisson(1000, { payload: large })),
      await few(paused, workload.poisson(100)),
    ];
    for (const row of rows) assert.deepEqual([row.precisionReached, row.replications], [false, 10]);
  },
);

slow("short runs suffice when WAN latency dwarfs rare slow writes", async () => {
  const system = raft({
    network: network.lan({ nodes: 3, rtt: "100 ms" }),
    disk: disk.fsync(rarely(1e4, "0.1 ms", "20 ms")),
  });
  const row = await few(system, workload.poisson(10), { operations: 5000, minOperations: 500 });
  assert.deepEqual([row.precisionReached, row.operations], [true, 500]);
});

test("a recovery time asks for 100 runs, or for as many as fit into ten million events", () => {
  assert.deepEqual([0, 2000, 1e5, 1e6, 3e7].map(runsForRecovery), [100, 100, 100, 10, 0]);
});

test("the wait that a power law causes beyond the grid of probabilities counts too", () => {
  // The part of the second moment beyond the probability 1e-9 is 11 × (1e-9)^(1/11), or 1.67. At 1/s, half of it is waiting.
  // The grid takes its value at 0.89e-9, which makes that 0.93.
  const delay = {
    law: pareto({ minimum: 1, shape: 2.2 }).spec,
    chance: 1,
    arriving: 1,
    most: Number.POSITIVE_INFINITY,
    isExact: false,
  };
  const needsRarest = (slack: number): boolean =>
    operationsToSee(delay, { value: 100, precision: slack / 100, level: 0.95 }) > 9e9;
  assert.deepEqual([0.9, 0.95].map(needsRarest), [true, false]);
});
