import assert from "node:assert/strict";
import { test } from "node:test";
import { settingSymbol } from "../../formula/field-symbols.ts";
import { INPUTS, inputName } from "../algebra/symbols.ts";
import { typeset } from "./notation.ts";

test("powers, signs, and logarithms get only the parentheses that they need", () => {
  for (const [expression, text] of [
    ["(rate * fsync) ^ 2 + nodes ^ 3", "(λ·t_fsync)² + n^3"],
    ["delay + 2 * delay + 3 * delay + 4 * delay", "R/2 + R + 3R/2 + 2R"],
    ["2 * (nodes - 1) * delay", "(n − 1)·R"],
    ["nodes <= 4 ? 1 : 2.5", "1 if n ≤ 4, else 2.5"],
    ["-(nodes + 1) * delay", "(−(n + 1))·R/2"],
    ["rate / nodes ^ 2", "λ/n²"],
    ["log(nodes) / log(3) * delay", "log_3(n)·R/2"],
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
