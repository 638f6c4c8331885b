/** Tests runs that must cover whole cycles against closed forms. The tolerances are stated in each test. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { thorough } from "../../cases.fixture.ts";
import type { StudyRow } from "../../results/row.ts";
import { scenario } from "../../scenario/scenario.ts";
import { costly } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import type { PointShape } from "./points.ts";
import { defaultLengths } from "./run-lengths.ts";

const QUIET = { seed: 1, workers: 1, progress: false, runs: 5 } as const;

async function rowOf(
  name: string,
  settings: PointShape,
  faults: string[] = [],
  options = {},
): Promise<StudyRow> {
  return (await study(scenario(name, settings, faults)).run({ ...QUIET, ...options })).rows[0];
}

function assertNear({ measures }: StudyRow, metric: string, exact: number, tolerance: number): void {
  const mean = measures[metric]?.mean ?? Number.NaN;
  assert.ok(Math.abs(mean / exact - 1) < tolerance, `${metric}: ${mean} for ${exact}`);
}

const codesOf = ({ warnings }: StudyRow): unknown[] => warnings.map(({ code }) => code);

costly("a closed loop measures a whole cycle of the clock, after the first one", async () => {
  // The wait grows from 0.53 ms by 0.4 ms per second for 10 s, and 4 users send 4 / wait requests per second.
  const row = await rowOf("commit-wait", { users: 4, pollInterval: "10 s" });
  assertNear(row, "throughput", (4 / 4e-3) * Math.log(4.55 / 0.55), 0.03);
  assert.deepEqual([row.state, row.duration, codesOf(row)], ["steady", 10, []]);
});

test("an open loop sees the mean wait of a later cycle, also with a stated length", async () => {
  for (const length of [{}, { duration: "30 s" }, { operations: 3000 }])
    assertNear(await rowOf("commit-wait", { rate: 100 }, [], length), "commitLatency", 6.55e-3, 0.03);
});

test("a cycle that takes too many requests is named, with the duration that covers it", async () => {
  const row = await rowOf("commit-wait", { users: 64, pollInterval: "1 h" });
  assert.match(row.warnings[0].message, /cycle of 1 h.*set duration to a multiple of 1 h/);
});

test("a schedule with an idle phase has its mean rate, wherever that phase lies", async () => {
  for (const schedule of ["0 s=0/s,1 s=0/s,1 s=2000/s,2 s=2000/s", "0 s=2000/s,1 s=2000/s,1 s=0/s,2 s=0/s"]) {
    const row = await rowOf("raft", { schedule, every: "2 s" });
    assertNear(row, "throughput", 1000, 0.04);
    assertNear(row, "cpuUtilisation", 0.03, 0.05);
    assert.deepEqual([row.state, codesOf(row)], ["steady", []]);
  }
});

const SERVER = { nodes: 1, cpuReceive: "500 us", cpuSend: "500 us" };

costly("a closed loop loses the time of stalls and of recurring pauses", async () => {
  const stalled = await rowOf("raft", { ...SERVER, users: 8, stalls: "1 s every 10 s" }, [], { runs: 40 });
  assertNear(stalled, "throughput", 900, 0.04);
  assertNear(stalled, "clientLatency", 8 / 900, 0.04);
  const paused = await rowOf("raft", { ...SERVER, users: 8 }, ["pause node=0 at=50s lasts=2s every=20s"]);
  assertNear(paused, "throughput", 900, 0.005);
  assert.deepEqual([...codesOf(stalled), ...codesOf(paused)], []);
});

test("a rate is total requests over total time, even if most runs meet no stall", async () => {
  const options = { runs: 400, operations: 100, warmUp: 8 };
  const row = await rowOf("raft", { ...SERVER, users: 8, stalls: "0.5 s every 1 s" }, [], options);
  assertNear(row, "throughput", 500, 0.15);
});

test("the capacity includes a recurring fault, or says that it could not", async () => {
  const capacityWith = (every: string): Promise<StudyRow> =>
    rowOf("raft", { ...SERVER, measure: "capacity" }, [`pause node=0 at=5s lasts=1s every=${every}`]);
  assertNear(await capacityWith("10s"), "capacity", 900, 0.01);
  const { warnings } = await capacityWith("100h");
  assert.ok(warnings.some(({ message }) => /^the capacity may be too high: the pause fault/.test(message)));
});

thorough("the capacity of locks that are held during a commit wait covers the clock's cycle", async () => {
  const settings = { keys: 1, transactionSize: 1, readShare: 0, pollInterval: "2 s", maxDrift: 0.005 };
  const { measures } = await rowOf("spanner", { ...settings, measure: "capacity" });
  // Each transaction holds the only lock for at least the wait, which grows from 0.5 ms to 20.5 ms.
  const bound = Math.log(20.5 / 0.5) / 20e-3;
  const capacity = measures.capacity?.mean ?? Number.NaN;
  assert.ok(capacity < bound && capacity > 0.6 * bound, `${capacity} for at most ${bound}`);
});

test("duration measures the requests of that time, and its warm-up ends before a fault", async () => {
  const paced = await rowOf("raft", { rate: 100, arrivals: "deterministic", duration: "2.005 s" });
  assert.deepEqual([paced.duration, paced.operations], [2.005, 201]);
  const closed = await rowOf(
    "raft",
    { ...SERVER, clients: "leader", users: 1 },
    ["pause node=0 at=0.2s lasts=1s"],
    {
      duration: 4,
    },
  );
  assertNear(closed, "throughput", 750, 0.005);
  await assert.rejects(
    rowOf("raft", { rate: 1, duration: 5 }),
    /long enough for 10 requests, got 5 s for about 5/,
  );
  await assert.rejects(rowOf("raft", { operations: 50, duration: 5 }), /give only one/);
});

costly(
  "a burst that drains is steady wherever it lies in the period, and a lasting overload is not",
  async () => {
    const burst = (from: number, rate: number): string =>
      `0 s=0/s,${from} s=0/s,${from} s=${rate}/s,${from + 1} s=${rate}/s,${from + 1} s=0/s`;
    const rowAt = (from: number, rate: number): Promise<StudyRow> =>
      rowOf("raft", { ...SERVER, schedule: burst(from, rate), every: "6 s" });
    for (const from of [1, 5]) {
      // The request that arrives t seconds into the burst waits for 2 t.
      const row = await rowAt(from, 3000);
      assert.equal(row.state, "steady");
      assertNear(row, "throughput", 500, 0.03);
      assertNear(row, "clientLatency", 1, 0.05);
    }
    for (const from of [1, 5]) assert.equal((await rowAt(from, 6600)).state, "unstable");
    const stateOf = async (rate: number): Promise<string> =>
      (await rowOf("raft", { ...SERVER, schedule: burst(5, rate), every: "6 s", duration: "18 s" })).state;
    assert.deepEqual([await stateOf(3000), await stateOf(9000)], ["steady", "unstable"]);
  },
);

test("a rate at the capacity is told to be lowered, and retries put the client latency first", async () => {
  const { state, reason } = await rowOf("raft", { ...SERVER, rate: 999 });
  assert.equal(state, "unsettled");
  assert.match(String(reason), /CPU of node 0 is 99\.9% of its capacity, .* lower the rate/);
  const retrying = await study(scenario("raft", { retry: "500 ms", operations: 100 })).run(QUIET);
  assert.equal(retrying.mainMeasure.measure, "clientLatency");
});

test("the runs at a load outlast the requests that were in flight when the capacity was confirmed", () => {
  const described = study(scenario("pbft", { testbed: "lan", rate: 50_000 }));
  const lengthsWith = (measured: object) => {
    const load = { fraction: 0.5, capacity: 100_000, ...measured };
    return defaultLengths(described.systemAt({}), { ...described.workloadAt({}), load });
  };
  assert.deepEqual(lengthsWith({}), { warmUp: 1000, operations: 5000 });
  assert.deepEqual(lengthsWith({ inFlight: 4000 }), { warmUp: 12_000, operations: 20_000 });
});

thorough("PBFT's batches absorb a load below its capacity, however long they take to grow", async () => {
  const clients = { testbed: "lan", forwarding: true, replies: "contact" } as const;
  const { rows } = await study(scenario("pbft", { ...clients, nodes: 7, load: 0.7 })).run({
    seed: 1,
    workers: 1,
    progress: false,
    warn() {},
  });
  assert.equal(rows[0].state, "steady");
  assert.equal(rows[0].replications, 5);
  // Closed loops stall at about 100,000/s until their batches grow further.
  assert.ok(Number(rows[0].rate) > 0.7 * 150_000, `${rows[0].rate}/s`);
  assertNear(rows[0], "throughput", Number(rows[0].rate), 0.01);
});
