import assert from "node:assert/strict";
import { test } from "node:test";
import { settingSymbol } from "../formula/field-symbols.ts";
import { typeset } from "./notation.ts";
import { INPUTS, inputName } from "./symbols.ts";

test("powers, signs, and logarithms get only the parentheses that they need", () => {
  for (const [expression, text] of [
    ["(rate * delay) ^ 2 + nodes ^ 3", "(λ·δ)² + n^3"],
    ["-(nodes + 1) * delay", "(−(n + 1))·δ"],
    ["rate / nodes ^ 2", "λ/n²"],
    ["log(nodes) / log(3) * delay", "log_3(n)·δ"],
    ["log(nodes) / 2 + 2 / log(nodes)", "ln(n)/2 + 2/ln(n)"],
    ["fsync * (nodes - 1)", "t_fsync·(n − 1)"],
  ])
    assert.equal(typeset(expression, INPUTS).text, text);
});

test("a setting keeps its name unless that is taken or is no valid symbol", () => {
  assert.deepEqual(["quorum", "delay", "wait", "f", "e", "max-lag"].map(inputName), [
    "quorum",
    "delaySetting",
    "waitSetting",
    "f",
    "eSetting",
    "maxlagSetting",
  ]);
  assert.deepEqual(
    [
      settingSymbol("quorum", "one", ""),
      settingSymbol("lag", "time", ""),
      settingSymbol("lag", "one", ""),
    ].map(({ text }) => text),
    ["q", "t_lag", "lag"],
  );
});
