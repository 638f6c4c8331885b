import assert from "node:assert/strict";
import { test } from "node:test";
import type { RunSummary } from "../../measure/estimation/task.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { COMMIT, LIMITED, running, runWith, STATION, UNUSED } from "../where-it-holds/search.fixture.ts";
import { capacityDuel, pairedDuel } from "./duel.ts";

const [FAST, SLOW, OVERLOADED] = [0.001, 0.002, 0.02].map((serviceTime) => ({ serviceTime }));

/** Compares a first side that always takes 10 ms with a second one. */
async function against(second: (index: number) => RunSummary) {
  let runs = 0;
  const on = running((i, { system }) => {
    runs = Math.max(runs, i + 1);
    return system.settings.serviceTime === FAST.serviceTime ? runWith(0.01) : second(i);
  });
  return { ...(await pairedDuel(on, [FAST, SLOW], COMMIT, 0.01)), runs };
}

/** After five runs, the half-width of the difference is 4.6/√5 = 2.06 times the noise. */
const noisy = (ms: number, noise: number) =>
  against((i) => runWith((ms + noise * [1, -1, 1, -1, 0][i % 5]) / 1000));

test("the lower latency wins as soon as the difference has a clear sign", async () => {
  for (const [ms, expected] of [
    [13, 0],
    [7, 1],
  ]) {
    const { winner, difference, simulated, overloaded, runs } = await noisy(ms, 1);
    assert.deepEqual([winner, overloaded, runs], [expected, [false, false], 5]);
    near(Number(difference?.mean), (ms - 10) / 1000);
    near(Number(simulated[1]?.low), (ms - 2.059) / 1000, 1e-4);
    near(Number(simulated[1]?.high), (ms + 2.059) / 1000, 1e-4);
  }
});

test("an unclear difference gets more runs, unless it is already within the precision", async () => {
  for (const ms of [9.98, 10.02]) {
    const { winner, runs } = await noisy(ms, 0.045);
    assert.deepEqual([winner, runs], [null, 5]);
  }
  assert.ok((await noisy(10, 0.055)).runs > 5);
  const slower = await noisy(11.9, 1);
  const faster = await noisy(8.1, 1);
  assert.deepEqual([slower.winner, faster.winner, slower.runs], [0, 1, faster.runs]);
});

test("a side that loses requests is beaten, however fast its replies are", async () => {
  for (const losses of [
    { ok: 480, unknown: 20 },
    { ok: 0, failed: 500, halves: null },
  ]) {
    const { winner, overloaded, simulated, difference, warnings } = await against(() =>
      runWith(0.002, losses),
    );
    assert.deepEqual(
      [winner, overloaded, simulated[1], difference, warnings[1]],
      [0, [false, true], null, null, []],
    );
  }
});

test("a side whose latency has not settled neither wins nor loses", async () => {
  const { winner, overloaded, simulated, warnings } = await against((i) =>
    runWith(0.002, { halves: [0.003 + i * 1e-6, 0.001] }),
  );
  assert.deepEqual(
    [winner, overloaded, simulated[1], warnings[1][0].kind],
    [null, [false, false], null, "short-run"],
  );
});

test("a proven overload loses without a run, and two of them tie", async () => {
  const one = await pairedDuel(
    running(() => runWith(0.01)),
    [OVERLOADED, FAST],
    COMMIT,
    0.01,
  );
  assert.deepEqual([one.winner, one.overloaded], [1, [true, false]]);
  const both = await pairedDuel(UNUSED, [OVERLOADED, OVERLOADED], COMMIT, 0.01);
  assert.deepEqual([both.winner, both.overloaded], [null, [true, true]]);
});

test("the higher capacity wins only if the two brackets are disjoint", async () => {
  for (const [limit, expected] of [
    [300, 0],
    [500, null],
    [900, 1],
  ] as const) {
    const {
      winner,
      difference,
      overloaded,
      simulated: [a, b],
    } = await capacityDuel(LIMITED, STATION, [{ limit: 500 }, { limit }]);
    assert.ok(a && b);
    assert.deepEqual([winner, overloaded], [expected, [false, false]]);
    assert.deepEqual(difference, { mean: b.mean - a.mean, low: b.low - a.high, high: b.high - a.low });
  }
});

test("the higher value wins if that is the better direction", async () => {
  const on = running((i, { system }) =>
    runWith((system.settings.serviceTime === FAST.serviceTime ? 0.01 : 0.013) + i / 1e4),
  );
  assert.equal((await pairedDuel(on, [FAST, SLOW], COMMIT, 0.01, "higher")).winner, 1);
  assert.equal((await pairedDuel(on, [FAST, SLOW], COMMIT, 0.01, "lower")).winner, 0);
  assert.equal((await pairedDuel(on, [FAST, OVERLOADED], COMMIT, 0.01, "higher")).winner, 0);
});
