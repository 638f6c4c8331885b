import assert from "node:assert/strict";
import { test } from "node:test";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { mergeWarnings, warningMessages, warningSentences } from "./warning-text.ts";

const loss = (message: string): Warning => ({ kind: "losses", message });

test("a warning keeps its label unless every point has it", () => {
  const sources = [
    { label: "x", warnings: ["some", "all"].map(loss) },
    { label: "", warnings: ["all", "some"].map(loss) },
    { label: "z", warnings: [loss("all")] },
  ];
  const at = { label: "x", message: "some" };
  assert.deepEqual(mergeWarnings(sources), [loss("all"), { ...loss("at x, some"), at }, loss("some")]);
  assert.deepEqual(mergeWarnings(sources, "while")[1], { ...loss("while x, some"), at });
  assert.deepEqual(mergeWarnings([]), []);
});

test("a merge keeps the fields of a warning, and adds its point", () => {
  const lost = { ...loss("some"), code: "lost-requests", metrics: ["clientLatency"], fraction: 0.5 };
  const point = { rate: 200 };
  const sources = [
    { label: "rate 200/s", point, warnings: [lost] },
    { label: "rate 100/s", warnings: [] },
  ];
  assert.deepEqual(mergeWarnings(sources), [
    { ...lost, message: "at rate 200/s, some", at: { label: "rate 200/s", point, message: "some" } },
  ]);
});

test("each kind shows two messages by default, and counts the rest", () => {
  const three = ["a", "b", "c"].map(loss);
  assert.deepEqual(warningMessages([loss("a"), { kind: "overload", message: "x" }, loss("b")]), [
    "a",
    "b",
    "x",
  ]);
  assert.deepEqual(warningMessages(three), ["a", "b (and 1 more warning of this kind)"]);
  assert.deepEqual(warningSentences(three, 1), ["Warning: a (and 2 more warnings of this kind)."]);
});

test("each cause gets one sentence with its number of points, and advice is a note", () => {
  const sentences = warningSentences(
    mergeWarnings(
      [1, 2, 3, 4].map((rate) => ({
        label: `rate ${rate}`,
        point: { rate },
        warnings: [
          ...(rate > 1 ? [warningOf("ideal-transport", "use TCP")] : []),
          ...(rate > 2 ? [warningOf("too-short", `measure ${rate} more`)] : []),
          ...(rate > 3 ? [warningOf("unsettled", "wait")] : []),
        ],
      })),
    ),
  );
  assert.deepEqual(sentences, [
    "Warning: at rate 3, measure 3 more (2 points have such a warning).",
    "Warning: at rate 4, wait.",
    "Note: at 3 points, use TCP.",
  ]);
});
