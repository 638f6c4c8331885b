import assert from "node:assert/strict";
import { test } from "node:test";
import type { Warning } from "../../core/warning.ts";
import { copies, interval } from "../../measure/diagnosis/runs.fixture.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import type { SearchFindings } from "./facts.ts";
import { SizingAnswer } from "./result.ts";
import { NO_FAILURE } from "./scenarios.ts";
import { crashOf, findings, MEAN, need, P90, trial, verdict } from "./sizing.fixture.ts";

const resultOf = (more: Partial<SearchFindings>) => new SizingAnswer(findings(more));
const warning = (kind: Warning["kind"], message: string): Warning => ({ kind, message });

test("the confidence is the requested one, unless the doubts of the deciding trials add up to more", () => {
  const confidenceOf = (pass: number, miss: number, index: number | null = 4) =>
    resultOf({
      index,
      needs: copies(2, need(trial(5, { doubt: pass }))),
      misses: [trial(4, { doubt: miss })],
    }).confidence;
  assert.deepEqual(confidenceOf(0.02, 0.029), 0.95);
  near(confidenceOf(0.02, 0.031), 0.949);
  assert.deepEqual(confidenceOf(0.7, 0.5), 0);
  assert.deepEqual(confidenceOf(0.5, 0.25, null), 0.75);
});

test("only an exact model is reported", () => {
  const formula = { model: "m", title: "", value: 3, note: null, ignores: [] };
  assert.deepEqual(
    [true, false].map((isExact) => resultOf({ formula: { ...formula, index: 2, isExact } }).formula),
    [formula, null],
  );
});

test("warnings are dropped if the failure scenarios make them irrelevant", () => {
  const always = warning("no-effect", "always idle");
  const needs = [
    need(trial(5, { warnings: [always, warning("no-effect", "idle until a crash")] })),
    need(trial(5, { scenario: crashOf(1), warnings: [always, warning("no-effect", "idle after it")] })),
  ];
  assert.deepEqual(
    resultOf({ needs }).warnings.map(({ message }) => message),
    ["always idle", "while node 1 is down, idle after it"],
  );
});

test("the reasons do not repeat losses and overloads as warnings", () => {
  const warnings = [
    warning("overload", "the CPU is full"),
    { ...warning("losses", "2% were rejected"), code: "lost-requests" },
    warning("assumption", "no stalls"),
  ];
  const { reasons } = resultOf({
    needs: [need(trial(5, { warnings, failure: "the CPU is full" })), need(trial(5, { warnings }))],
    notes: ["A note."],
    billed: "A bill.",
  });
  assert.deepEqual(reasons.slice(2), ["A note.", "Warning: no stalls.", "A bill."]);
});

test("rows give each trial's estimates, and mark extra load", () => {
  const judgements = [verdict(P90, { estimate: interval(2, 1, 4) }), verdict(MEAN, { estimate: undefined })];
  const [plain, loaded] = resultOf({
    trials: [trial(5, { judgements }), trial(5, { scenario: { ...NO_FAILURE, load: 1.1 } })],
  }).rows;
  assert.deepEqual(plain.measured, { "clientLatency.p90": { mean: 2, low: 1, high: 4 } });
  assert.deepEqual(
    [plain.scenario, loaded.scenario],
    ["nothing is down", "nothing is down, with 10% more load"],
  );
});

test("the table shows the size that each scenario needs or allows", () => {
  const result = resultOf({ needs: [need(trial(5), 2), need(trial(6, { scenario: crashOf(1) }), null)] });
  assert.deepEqual([result.answer, resultOf({ index: null }).answer], [{ servers: 5 }, null]);
  assert.match(result.table().markdown(), /needs.*measured with 5 servers.*3 servers.*no candidate passes/s);
  assert.match(
    resultOf({ sought: { ...findings().sought, highest: true } })
      .table()
      .markdown(),
    /allows/,
  );
});

test("other warnings from the failure-free scenario are kept", () => {
  const needs = [
    need(trial(5, { warnings: [warning("short-run", "too short")] })),
    need(trial(5, { scenario: crashOf(1) })),
  ];
  assert.deepEqual(resultOf({ needs }).warnings, [
    {
      ...warning("short-run", "while nothing is down, too short"),
      at: { label: "nothing is down", message: "too short" },
    },
  ]);
});
