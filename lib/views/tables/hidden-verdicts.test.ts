import assert from "node:assert/strict";
import { test } from "node:test";
import { readMetric } from "../../measure/metrics/metrics.ts";
import type { ResultData } from "../../results/result-data.ts";
import { hiddenVerdictNotes } from "./hidden-verdicts.ts";

const shown = ["commitLatency", "utilization"].map((name) => readMetric("test", name));

function notesOf(verdicts: readonly string[], spared = shown.slice(1)): string[] {
  const comparisons = shown.map(({ measure }, i) => ({
    model: "mine",
    measure,
    verdict: verdicts[i],
    error: null,
  }));
  const result = { study: { compared: [{ model: { id: "mine" } }] }, rows: [{ comparisons }] };
  return hiddenVerdictNotes(result as unknown as ResultData, shown, spared).map(({ text }) => text);
}

test("an undecided load without a verdict column gets a note, unless the table shows another reason", () => {
  assert.deepEqual(notesOf(["agrees", "undecided"]), [
    "mine is undecided on utilization at 1 of 1 point, which no column shows",
  ]);
  assert.deepEqual(notesOf(["agrees", "undecided"], []), []);
  assert.deepEqual(notesOf(["agrees", "differs"]), []);
  assert.deepEqual(notesOf(["undecided", "undecided"]), []);
});
