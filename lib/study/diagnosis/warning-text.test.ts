import assert from "node:assert/strict";
import { test } from "node:test";
import type { Warning } from "../../core/warning.ts";
import { mergeWarnings, warningMessages, warningSentences } from "./warning-text.ts";

const loss = (message: string): Warning => ({ kind: "losses", message });

test("a warning keeps its label unless every point has it", () => {
  const sources = [
    { label: "x", warnings: ["some", "all"].map(loss) },
    { label: "", warnings: ["all", "some"].map(loss) },
    { label: "z", warnings: [loss("all")] },
  ];
  assert.deepEqual(mergeWarnings(sources), ["all", "at x, some", "some"].map(loss));
  assert.deepEqual(mergeWarnings(sources, "while")[1], loss("while x, some"));
  assert.deepEqual(mergeWarnings([]), []);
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
