import assert from "node:assert/strict";
import { test } from "node:test";
import { confirms } from "./utilization-law.ts";

test("a capacity needs a second trial with the same bottleneck and nearly the same value", () => {
  const agrees = (capacity: number, name: string, earlier = name): boolean =>
    confirms({ capacity, limit: { name: earlier } }, { capacity: 1000, limit: { name } }, 0.01);
  assert.deepEqual(
    [agrees(1009, "disk"), agrees(1011, "disk"), agrees(1000, "disk", "CPU")],
    [true, false, false],
  );
  assert.deepEqual([agrees(981, "CPU"), agrees(979, "CPU")], [true, false]);
});
