import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/spec/faults.ts";
import { readSystem } from "../../../scenario/systems.ts";
import { diagnose, UNDIAGNOSED, withMissedTails } from "../diagnose.ts";
import { evidenceOf } from "../evidence.ts";
import { findings } from "../rules.fixture.ts";
import { copies, run, runs, SCHEDULED, use } from "../runs.fixture.ts";
import type { Runs } from "../state.ts";
import * as relaxation from "./relaxation.ts";

const fewRelaxations = findings(relaxation.fewBusyPeriods, relaxation.rareWork);

/** Builds one run with batches, whose latencies show no trouble at all. */
function oneRun(words: string, busy: number, ok: number): Runs {
  const [name, ...settings] = words.split(" ");
  const { system, workload } = readSystem("x", name, settings);
  return runs({ resources: [use("CPU", busy)] }, { system, workload, wholes: [run({ ok })] });
}

const BURSTY = "station serviceTime=1ms serviceScv=25 rate=700/s";
const warns = (...given: Parameters<typeof oneRun>): boolean => fewRelaxations(oneRun(...given)).length > 0;

test("a run must span 400 relaxation times, even if it measured a low utilization", () => {
  // 400 × (1 + 1)/(1 − 0.95)² is 320,000.
  const busy = "station serviceTime=1ms serviceScv=1 rate=950/s";
  assert.deepEqual([warns(busy, 0.9, 319_000), warns(busy, 0.9, 321_000)], [true, false]);
  assert.match(fewRelaxations(oneRun(busy, 0.95, 25_000))[0].message, /about 320000 operations/);
  assert.equal(diagnose({ ...oneRun(busy, 0.95, 25_000), canLengthen: true }).state, "unsettled");
});

test("a heavy tail needs a run that meets its rare requests", () => {
  assert.deepEqual([warns(BURSTY, 0.7, 300_000), warns(BURSTY, 0.7, 1e9)], [true, false]);
});

test("a light load, or a queue that adds little to long paths, needs no longer run", () => {
  assert.equal(warns("station serviceTime=1ms serviceScv=1 rate=700/s", 0.7, 25_000), false);
  assert.equal(warns("raft rate=32000/s", 0.96, 25_000), true);
  assert.equal(warns("raft rtt=100ms rate=32000/s", 0.96, 25_000), false);
});

/** Builds independent runs of a fixed length. */
function independent(words: string, busy: number, ok: number, count = 5): Runs {
  const { wholes: _, ...one } = oneRun(words, busy, ok);
  return { ...one, summaries: copies(count, run({ ok, resources: [use("CPU", busy)] })), operations: ok };
}

const MM1 = "station serviceTime=1ms serviceScv=1 rate=800/s";
const adviceOf = (given: Runs): string | undefined => fewRelaxations(given)[0]?.message.split("; ")[1];

test("each independent run must span 80 relaxation times, however many there are", () => {
  // 80 × (1 + 1)/(1 − 0.8)² is 4,000.
  for (const count of [5, 50]) {
    assert.equal(adviceOf(independent(MM1, 0.8, 3990, count)), "measure about 4000 operations");
    assert.equal(adviceOf(independent(MM1, 0.8, 4010, count)), undefined);
  }
});

test("the advice exceeds the length that was too short, unless no length would do", () => {
  // 80 × (1 + 1)/(1 − 0.72)² is 2,040.8.
  const lighter = MM1.replace("800", "720");
  assert.equal(adviceOf(independent(lighter, 0.72, 2000)), "measure about 2100 operations");
  const full = MM1.replace("800", "1000");
  assert.equal(adviceOf(independent(full, 1, 1000)), "lower the rate");
  assert.equal(adviceOf(oneRun(full, 1, 1000)), "lower the rate");
});

test("independent runs must together meet the rare requests of a heavy tail", () => {
  assert.match(fewRelaxations(independent(BURSTY, 0.7, 300_000))[0].message, /the rare slow requests/);
  assert.match(fewRelaxations(independent(BURSTY, 0.7, 1000))[0].message, /the longest busy periods/);
  assert.equal(adviceOf(independent(BURSTY, 0.7, 300_000, 1000)), undefined);
});

test("rare requests do not matter to a median, or if a wide interval hides their effect", () => {
  const heavy = independent(BURSTY, 0.7, 300_000);
  const asking = (...statistics: string[]): string | undefined =>
    adviceOf({
      ...heavy,
      measures: statistics.map((statistic) => ({ measure: "clientLatency", statistic })),
    });
  assert.deepEqual([asking("p50"), asking("p50", "p99")], [undefined, adviceOf(heavy)]);
  const around = (by: number): string | undefined => {
    const summaries = [-1, -1, 0, 1, 1].map((sign) => run({ ok: 300_000, values: [1 + sign * by] }));
    return adviceOf({ ...heavy, summaries });
  };
  // The intervals have a half-width of 12% and 87%.
  assert.deepEqual([around(0.1), around(0.7)], [adviceOf(heavy), undefined]);
});

test("independent runs get no warning if they may still grow, or estimate no steady state", () => {
  const short = independent(MM1, 0.8, 1000);
  const warned = (more: Partial<Runs>): boolean => fewRelaxations({ ...short, ...more }).length > 0;
  assert.deepEqual([{ operations: 10 }, { operations: 9 }].map(warned), [true, false]);
  assert.deepEqual([{ canLengthen: true }, SCHEDULED].map(warned), [false, false]);
});

const pareto = (shape: number): Runs => ({
  ...independent(`station serviceTime=pareto(shape=${shape},minimum=0.5ms) rate=500/s`, 0.4, 200_000),
  measures: [{ measure: "clientLatency", statistic: "mean" }],
});

test("a power law needs more requests than a study can have, unless it asks only for percentiles", () => {
  assert.equal(adviceOf(pareto(2.2)), "a percentile is more reliable than the mean");
  assert.match(String(adviceOf(pareto(1.5))), /^the work has an infinite variance/);
  assert.match(String(adviceOf(pareto(2.6))), /^measure about/);
  assert.deepEqual(
    fewRelaxations({ ...pareto(2.6), measures: [{ measure: "clientLatency", statistic: "p99" }] }),
    [],
  );
  assert.deepEqual(fewRelaxations(pareto(3.2)), []);
});

test("faults and schedules do not hide a power law, and a schedule adds no warning to a lighter tail", () => {
  const warned = (shape: number, more: Partial<Runs>): boolean =>
    fewRelaxations({ ...pareto(shape), summaries: copies(5, run({ ok: 100 })), ...more }).length > 0;
  const faults = [fault.pause({ node: 0, at: 1, lasts: 1 })];
  const paused = (shape: number): boolean =>
    warned(shape, { ...pareto(shape), system: { ...pareto(shape).system, faults } });
  assert.deepEqual([1.8, 2.2, 3.2].map(paused), [true, true, false]);
  assert.deepEqual([warned(3.2, {}), warned(3.2, SCHEDULED)], [true, false]);
  assert.ok(warned(2.2, { ...SCHEDULED, summaries: pareto(2.2).summaries }));
});

test("runs of an automatic length get that warning once, and only if they have a mean", () => {
  const automatic = evidenceOf({ ...pareto(2.2), canLengthen: true });
  const warned = withMissedTails(UNDIAGNOSED, automatic);
  assert.deepEqual(
    warned.warnings.map(({ code }) => code),
    ["few-busy-periods"],
  );
  assert.deepEqual(withMissedTails(warned, automatic), warned);
  assert.deepEqual(withMissedTails({ ...UNDIAGNOSED, state: "unsettled" }, automatic).warnings, []);
});

test("a queue that is never idle has the utilization of its pool", () => {
  const one = independent("station serviceTime=1ms serviceScv=1 rate=500/s", 1, 1000);
  const shownFor = (busy: number): string | undefined => {
    const resources = [use("CPU", busy, { pool: { size: 100, utilization: 0.9 } })];
    return fewRelaxations({ ...one, summaries: copies(5, run({ ok: 1000, resources })) })[0]?.message.split(
      ",",
    )[0];
  };
  assert.deepEqual([1, 0.95].map(shownFor), ["with a utilization of 90%", "with a utilization of 95%"]);
});
