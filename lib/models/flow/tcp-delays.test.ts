import assert from "node:assert/strict";
import { test } from "node:test";
import { windowWait } from "./tcp-delays.ts";

test("on an idle connection, a message waits only for the round trips of its own further windows", () => {
  const waits = [40, 100, 250].map((bytes) => windowWait(0, bytes, 0.01, 100));
  assert.deepEqual(waits, [0, 0, 0.02]);
});
