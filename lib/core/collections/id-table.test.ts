import assert from "node:assert/strict";
import { test } from "node:test";
import { IdTable } from "./id-table.ts";

test("IDs with the same home slot are still found after the first is removed", () => {
  const table = new IdTable();
  const ids = [1, 1025, 2049];
  for (const [value, id] of ids.entries()) table.add(id, value);
  table.remove(1);
  assert.deepEqual(
    ids.map((id) => table.get(id)),
    [-1, 1, 2],
  );
});
