import assert from "node:assert/strict";
import { test } from "node:test";
import type { ResourceUse } from "../../simulation/timed/load-watch.ts";
import { endsAt, lan, PLAIN, startsAt, use } from "../diagnosis/runs.fixture.ts";
import { isGathering, luckOf, requestsPerVisit } from "./flow-balance.ts";
import { capacityIn, type SaturatedResult, type SaturatedRun } from "./saturated-run.ts";

const result = (resources: ResourceUse[], decisive = 2): SaturatedResult =>
  ({ load: { resources }, measured: 3000, throughput: 100, latency: { mean: 2, decisive } }) as never;

test("visits are rare if the latencies show it beyond the round trips, or if a busy queue counts few", () => {
  assert.deepEqual(
    [7.9, 40].map((decisive) => requestsPerVisit(result([], decisive), PLAIN)),
    [1, 20],
  );
  endsAt(10, (rtt) => requestsPerVisit(result([], 40), { ...PLAIN, network: lan(3, rtt) }) > 1);
  const at = (busy: number, more = {}): number =>
    requestsPerVisit(result([use("db", busy, { arrived: 30, ...more })]), PLAIN);
  assert.deepEqual([at(0.24), at(0.26), at(1, { pool: { size: 10, utilization: 1 } })], [1, 100, 10]);
});

test("users gather if a fifth of them move to a resource that never rests", () => {
  const gathers = (name: string, late: number, busy = 1, middle = late): boolean =>
    isGathering(result([use(name, busy, { initial: 1, backlog: [middle, late, 99] })]), 100, PLAIN);
  startsAt(21, (late) => gathers("db", late));
  startsAt(1.2, (late) => gathers("CPU", late));
  assert.deepEqual([gathers("db", 50, 0.98), gathers("db", 50, 1, 1)], [false, false]);
});

test("the capacity of an overloaded queue in the background is the part of the rate that leaves it", () => {
  const run = { background: { name: "db", role: null } } as SaturatedRun;
  assert.equal(
    capacityIn(run, result([use("db", 1, { arrived: 500, initial: 20, backlog: [70, 95, 120] })])),
    80,
  );
});

test("a run with equal latencies owes nothing to chance, and one with 100 visits up to 30%", () => {
  assert.deepEqual(
    [2, 62].map((decisive) => luckOf(result([], decisive)).toFixed(3)),
    ["0.000", "0.300"],
  );
});
