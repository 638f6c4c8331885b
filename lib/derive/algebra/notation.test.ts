import assert from "node:assert/strict";
import { test } from "node:test";
import { settingSymbol } from "../../formula/field-symbols.ts";
import { inputName } from "../algebra/symbols.ts";
import { definingTerm } from "./named-counts.ts";
import { typeset } from "./notation.ts";
import { termOf } from "./read-term.ts";
import { SYMBOLS } from "./symbols.ts";
import { approximate } from "./terms.ts";

test("powers, signs, and logarithms get only the parentheses that they need", () => {
  for (const [expression, text] of [
    ["(rate * fsync) ^ 2 + nodes ^ 3", "(λ·t_fsync)² + n³"],
    ["delay", "R/2"],
    ["2 * delay", "R"],
    ["3 * delay", "3R/2"],
    ["rate * fsync * rate * fsync ^ 2", "λ²·t_fsync³"],
    ["bandwidth / ((nodes - 1) * payload)", "b/((n − 1)·s)"],
    ["2 * fsync + 2 * payload", "2·t_fsync + 2s"],
    ["2 * (nodes - 1) * delay", "(n − 1)·R"],

    ["-(nodes + 1) * delay", "−(n + 1)·R/2"],
    ["rate / nodes ^ 2", "λ/n²"],
    ["floor(log(nodes) / log(3)) * delay", "⌊log_3(n)⌋·R/2"],
    ["log(nodes) / 2 + 2 / log(nodes)", "ln(n)/2 + 2/ln(n)"],
    ["fsync * (nodes - 1)", "t_fsync·(n − 1)"],
  ])
    assert.equal(typeset(termOf(expression), SYMBOLS).text, text);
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

test("listed values are printed with their sizes, and a mark is not printed", () => {
  const values = definingTerm({
    kind: "listed",
    values: [
      [5, 2],
      [9, 2],
    ],
  });
  assert.deepEqual(typeset(values, SYMBOLS), {
    text: "2, 2 at n = 5, 9",
    latex: "2, 2 \\text{ at } n = 5, 9",
  });
  assert.equal(typeset(approximate(termOf("nodes - 1")), SYMBOLS).text, "n − 1");
});
