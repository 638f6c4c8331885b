import assert from "node:assert/strict";
import { test } from "node:test";
import { carry, withUnitTexts } from "./cell-units.ts";

test("a number that carries a unit becomes text, and everything else stays", () => {
  const row = { rtt: 600, nodes: 3 };
  assert.equal(withUnitTexts(row), row);
  assert.equal(withUnitTexts(null), null);
  carry(row, "rtt", { unit: { text: "us", dimension: "time", factor: 1e-6 } });
  assert.deepEqual(Object.entries(withUnitTexts(row)), Object.entries({ rtt: "600 us", nodes: 3 }));
});
