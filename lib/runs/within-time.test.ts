/** Tests that a run on the main thread cannot keep signals waiting. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { withinTime } from "./within-time.ts";

test("work that never yields is terminated, and other work keeps its result or error", () => {
  const endless = (): number => {
    for (;;);
  };
  assert.equal(withinTime(20, endless), undefined);
  assert.equal(
    withinTime(60_000, () => 7),
    7,
  );
  assert.throws(() => withinTime(60_000, () => JSON.parse("{")), SyntaxError);
});
