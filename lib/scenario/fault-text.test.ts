import assert from "node:assert/strict";
import { test } from "node:test";
import { readFaults } from "./fault-text.ts";

test("a time may have a space before its unit", () => {
  assert.deepEqual(
    readFaults(["crash at=2 s node=1 lasts=500 ms"]),
    readFaults(["crash at=2s node=1 lasts=500ms"]),
  );
});
