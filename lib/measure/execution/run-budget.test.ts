import assert from "node:assert/strict";
import { test } from "node:test";
import { workload } from "../../core/spec/workloads.ts";
import type { StudyRow } from "../../results/row.ts";
import type { Executor } from "../../runs/executor.ts";
import { study } from "../../study/study.ts";
import { UNDIAGNOSED } from "../diagnosis/diagnose.ts";
import { run } from "../diagnosis/runs.fixture.ts";
import { queue } from "../estimation/short-runs.fixture.ts";
import { type RunOptions, readRunOptions } from "../planning/options.ts";
import { affordableRuns, asRough } from "./run-budget.ts";

const affordable = (
  events: number[],
  ok: number,
  warmUp: number,
  options: Partial<RunOptions> = {},
): number =>
  affordableRuns(
    readRunOptions({ seed: 1, ...options }),
    events.map((count) => run({ events: count, ok })),
    warmUp,
  );

test("the runs of a point may take 8 million events, plus 100 for each request", () => {
  assert.equal(affordable([5e5, 15e5], 0, 0), 8);
  assert.equal(affordable([1e6 + 1], 0, 0), 7);
  assert.equal(affordable([1e6], 5000, 1000), 20);
  for (const events of [6e5, 1e5]) assert.equal(affordable([events], 5000, 1000), Number.POSITIVE_INFINITY);
});

test("another precision, limit on runs, or length lifts the budget", () => {
  for (const options of [{ precision: 0.04 }, { maxRuns: 100 }, { runs: 36 }, { operations: 5000 }])
    assert.equal(affordable([1e6], 0, 0, options), Number.POSITIVE_INFINITY, JSON.stringify(options));
});

test("a point without means gets no advice on its intervals", () => {
  assert.deepEqual(asRough({ ...UNDIAGNOSED, state: "unsettled" }, 13).warnings, []);
});

/** Returns the row of hand-made runs of 5000 requests, whose mean latencies are 1 s ± `swing` in turn. */
async function rowOf(events: number, swing: number, options: Partial<RunOptions> = {}): Promise<StudyRow> {
  const executor: Executor = {
    workers: 1,
    run: async (_work, { seeds, first }) =>
      seeds.map((_, i) => {
        const mean = 1 + swing * (-1) ** (first + i);
        const values = [...new Array<number>(999).fill(0), 1000 * mean];
        return { is: "done", value: run({ events, ok: 5000, values }) as never };
      }),
  };
  const subject = study({ system: queue(0.001), workload: workload.poisson(100) });
  const all = { seed: 1, minOperations: 5000, quantiles: [], progress: false, ...options };
  return (await subject.runWith(all, () => executor)).rows[0];
}

const summaryOf = ({ replications, precisionReached, warnings }: StudyRow): unknown[] => [
  replications,
  precisionReached,
  ...warnings.filter(({ code }) => code === "rough-result").map(({ message }) => message),
];

test("a point that spends its budget ends with a warning, but not before its minimum of runs", async () => {
  const advice = (runs: number): string =>
    `the result is rough, because it comes from only ${runs} expensive runs; set runs=${4 * runs} to halve its confidence intervals`;
  assert.deepEqual(summaryOf(await rowOf(1.6e6, 0.5)), [8, false, advice(8)]);
  assert.deepEqual(summaryOf(await rowOf(1e8, 0.5)), [5, false, advice(5)]);
  assert.deepEqual(summaryOf(await rowOf(1e8, 0.5, { minRuns: 7 })), [7, false, advice(7)]);
});

test("a point that is precise in time, or that reaches the usual limit, gets no such warning", async () => {
  assert.deepEqual(summaryOf(await rowOf(1e8, 0.001)), [5, true]);
  assert.deepEqual(summaryOf(await rowOf(1000, 0.5)), [200, false]);
});
