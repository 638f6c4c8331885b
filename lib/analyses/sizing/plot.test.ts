import assert from "node:assert/strict";
import { test } from "node:test";
import type { Warning } from "../../core/warning.ts";
import type { SearchFindings } from "./facts.ts";
import { sizingPlot } from "./plot.ts";
import { NO_FAILURE } from "./scenarios.ts";
import { crashOf, findings, trial } from "./sizing.fixture.ts";

const chartOf = (more: Partial<SearchFindings>, warnings: Warning[] = []) =>
  JSON.stringify(sizingPlot(findings({ trials: [trial(4), trial(5)], ...more }), warnings));

test("overloaded trials, headroom trials, and trials without an estimate are not plotted", () => {
  for (const more of [
    { failure: "overload" },
    { scenario: { ...NO_FAILURE, load: 1.1 } },
    { judgements: [] },
  ])
    assert.throws(() => chartOf({ trials: [trial(5, more)] }), /nothing to plot/);
});

test("the chart marks the result and shows warnings only if there are any", () => {
  assert.match(chartOf({}), /"x":\[4,5\]/);
  assert.match(chartOf({}), /needed: \d/);
  assert.doesNotMatch(chartOf({ index: null }), /needed: \d/);
  assert.match(chartOf({}, [{ kind: "assumption", message: "no stalls" }]), /no stalls/i);
});

test("each of the first eight scenarios gets a line", () => {
  const chart = chartOf({
    trials: [...Array(9).keys()].map((node) => trial(5, { scenario: crashOf(node) })),
  });
  assert.deepEqual(
    [0, 7, 8].map((node) => chart.includes(`node ${node} is down`)),
    [true, true, false],
  );
});

test("candidates that are not all numbers are plotted as categories", () => {
  assert.match(chartOf({ trials: [trial("x"), trial(5)] }), /"ticktext":\["x","5"\]/);
});

test("the chart names the first target and the confidence level", () => {
  assert.match(chartOf({ targets: ["first", "second"] }), /Candidates for first/);
  assert.match(chartOf({}), /\b(?<!\.)95%/);
});
