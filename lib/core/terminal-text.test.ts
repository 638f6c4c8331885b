import assert from "node:assert/strict";
import { test } from "node:test";
import { columns, paragraph } from "./terminal-text.ts";

test("columns align by the width of their text on the screen", () => {
  const rows = ["東京", "Sa\u0303o", "👩‍👩‍👧", "µs ±"].map((name) => [name, "1"]);
  assert.deepEqual(columns(rows), ["東京  1", "Sa\u0303o   1", "👩‍👩‍👧    1", "µs ±  1"]);
  assert.deepEqual(paragraph("東", "東京 ".repeat(7), 4, 30), [
    `東  ${"東京 ".repeat(6).trim()}`,
    "    東京",
  ]);
});
