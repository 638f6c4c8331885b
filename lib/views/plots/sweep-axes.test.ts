import assert from "node:assert/strict";
import { test } from "node:test";
import { parameterScale } from "./sweep-axes.ts";

test("evenly spaced values get a linear axis, and values that grow by factors a logarithmic one", () => {
  assert.equal(parameterScale([1, 250, 500, 750, 1000], "one", {}), "linear");
  assert.equal(parameterScale([1, 10, 100, 1000], "one", {}), "log");
});
