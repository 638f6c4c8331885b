/** A caption names the points that have a warning. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { captionWarnings } from "./figure-text.ts";

test("a warning names its points unless all have it, and points without a warning count", () => {
  const warnings = [{ kind: "assumption", message: "it is odd" }] as const;
  const caption = (warned: number): string[] =>
    captionWarnings(
      [1, 2, 3, 4, 5].map((n) => ({
        label: `n = ${n}`,
        warnings: n <= warned ? warnings : [],
      })),
    ).map(({ message }) => message);
  assert.deepEqual([0, 2, 4, 5].map(caption), [
    [],
    ["at n = 1 and 2, it is odd"],
    ["at 4 of 5 points, it is odd"],
    ["it is odd"],
  ]);
});
