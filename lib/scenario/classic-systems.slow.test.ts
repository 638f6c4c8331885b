import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { scenario, study } from "protolab";
import { few } from "../cases.fixture.ts";
import { phaseOf } from "../simulation/settling.ts";

const RUN = { seed: 1, workers: 1, progress: false, histories: false } as const;
/** Clocks with the default uncertainty, whose cycle has more requests than a run may. */
const SLOW_CLOCKS = { rate: 1000, pollInterval: "1 h", maxDrift: 200e-6 / 120 };

test("the phases of any 20 pairs of runs leave no large gap in a node's cycle", () => {
  for (const node of [0, 1, 2, 7]) {
    const phases = Array.from({ length: 20 }, (_, run) =>
      Number(phaseOf({ index: 2 * run, middle: 0 }, node)),
    ).sort((a, b) => a - b);
    assert.ok(phases.every((phase, i) => phase >= 0 && (phases[i + 1] ?? phases[0] + 1) - phase < 0.1));
  }
});

for (const name of few(["commit-wait", "spanner"]))
  test(`runs of ${name} that cannot cover the clocks' cycle are spread over it`, async () => {
    const result = await study(scenario(name, SLOW_CLOCKS)).run({ ...RUN, runs: 13 });
    const [{ state, operations, warnings, comparisons }] = result.rows;
    assert.deepEqual([state, operations], ["steady", 5000]);
    assert.doesNotMatch(warnings.map(({ message }) => message).join(), /cycle/);
    assert.ok(Math.abs(Number(comparisons[0].error)) < 0.1, String(comparisons[0].error));
    assert.match(String(result.table({ verbose: true })), /spread over the phases/);
    // A replay checks that it repeats the run.
    const startOf = (run: number): number =>
      result.overTime("commitLatency", { run, until: 1, interval: 1 })[0].estimate;
    const first = startOf(2);
    const second = startOf(3);
    assert.ok(Math.abs(first / second - 1) > 0.1, `${first} and ${second}`);
  });

test("spread runs give the mean of runs that cover the cycle, within a narrow interval", async () => {
  const rowOf = async (more: { readonly duration?: string; readonly runs?: number }) =>
    (await study(scenario("commit-wait", { rate: 400, ...more })).run(RUN)).rows[0];
  const spread = await rowOf({});
  const whole = await rowOf({ duration: "30 s", runs: 5 });
  assert.deepEqual([spread.isSpread, whole.isSpread], [true, undefined]);
  const found = spread.measures.commitLatency ?? assert.fail();
  const truth = whole.measures.commitLatency ?? assert.fail();
  const text = `${found.mean} ± ${found.halfWidth} for ${truth.mean} ± ${truth.halfWidth}`;
  assert.ok(Math.abs(found.mean - truth.mean) <= Math.hypot(found.halfWidth, truth.halfWidth), text);
  assert.ok(found.n === 12 && found.halfWidth < 0.02 * found.mean, text);
});

test("an extreme of the clocks comes only from runs that cover their cycle, as does a median", async () => {
  const rowOf = async (measure: string) =>
    (await study(scenario("clock-sync", { rate: 400, measure })).run(RUN)).rows[0];
  const whole = await rowOf("uncertaintyP99");
  // The uncertainty grows evenly from 0.25 to 6.25 ms.
  assert.ok(Math.abs(Number(whole.measures["uncertaintyP99"]?.mean) / 0.00619 - 1) < 0.01);
  const { isSpread, measures } = await rowOf("uncertainty");
  assert.deepEqual([isSpread, measures["uncertaintyP99"], measures["clockError"]], [true, null, null]);
  assert.ok(Math.abs(Number(measures["uncertainty"]?.mean) / 0.00325 - 1) < 0.02);
  assert.equal((await rowOf("clientLatency.p50")).isSpread, undefined);
});

test("simulate covers the cycle, because it shows percentiles and the clocks' errors", () => {
  const command = ["scripts/protolab.mjs", "simulate", "clock-sync", "rate=400/s", "--seed", "1"];
  assert.match(execFileSync(process.execPath, command, { encoding: "utf8", stdio: "pipe" }), /^clock error/m);
});

test("runs that cannot form six pairs cover the cycle", async () => {
  const clocks = study(scenario("clock-sync", { rate: 400 }));
  const spread = [];
  for (const runs of [5, 12, 13]) spread.push((await clocks.run({ ...RUN, runs })).rows[0].isSpread);
  assert.deepEqual(spread, [undefined, true, undefined]);
});

test("stated quantiles get runs that cover the cycle", async () => {
  const result = await study(scenario("clock-sync", { rate: 400 })).run({ ...RUN, quantiles: [0.5] });
  assert.equal(result.rows[0].isSpread, undefined);
});

test("runs with a stated length or a fault are not spread, and warn", async () => {
  for (const [more, faults] of [
    [{ operations: 500 }, []],
    [{}, ["pause node=1 at=1s lasts=1ms"]],
  ] as const) {
    const settings = { ...SLOW_CLOCKS, timeout: "1 s", runs: 5, ...more };
    const [{ isSpread, warnings }] = (await study(scenario("commit-wait", settings, faults)).run(RUN)).rows;
    assert.equal(isSpread, undefined);
    assert.ok(
      warnings.some(({ code }) => code === "partial-cycle"),
      JSON.stringify(more),
    );
  }
});
