import assert from "node:assert/strict";
import { test } from "node:test";
import { isEnoughText, isNotEnoughText, type SizedParameter, valueText } from "./value-text.ts";

const servers: SizedParameter = { name: "servers", dimension: "one", highest: false };
const textsOf = (more: Partial<SizedParameter>, value: number | string) =>
  [valueText, isEnoughText, isNotEnoughText].map((text) => text({ ...servers, ...more }, value));

test("a count agrees with its noun and verb", () => {
  assert.deepEqual(textsOf({}, 1), ["1 server", "1 is enough", "1 is not enough"]);
  assert.deepEqual(textsOf({}, 2), ["2 servers", "2 are enough", "2 are not enough"]);
});

test("a quantity has a unit, and the highest value is fine or too much", () => {
  assert.deepEqual(textsOf({ name: "reads", dimension: "rate", highest: true }, 5), [
    "reads = 5/s",
    "5/s is fine",
    "5/s is too much",
  ]);
});

test("any other value keeps its name", () => {
  assert.deepEqual(textsOf({}, 2.5)[1], "servers = 2.5 is enough");
  assert.deepEqual(textsOf({ name: "write" }, 2)[1], "write = 2 is enough");
  assert.deepEqual(textsOf({ name: "delay", dimension: "time" }, "none")[1], "delay = none is enough");
});
