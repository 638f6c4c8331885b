import assert from "node:assert/strict";
import { test } from "node:test";
import { FORMULA_STYLE, printed } from "./printer.ts";
import { termOf } from "./read-term.ts";
import { number, product, symbol } from "./terms.ts";

const timesX = (factor: number): string => printed(product([number(factor), symbol("x")]), FORMULA_STYLE);

test("a factor with a small divisor is a fraction", () => {
  assert.deepEqual([-1, 3, 0.5, -1.5, 2 / 3, 0.25, 1.75].map(timesX), [
    "-x",
    "3 * x",
    "x / 2",
    "-3 * x / 2",
    "2 * x / 3",
    "x / 4",
    "7 * x / 4",
  ]);
  assert.equal(timesX(3 + 1e-12), "3 * x");
});

test("two digits stay a decimal, apart from 1%, and more become a rarer fraction or a divisor of three digits", () => {
  assert.deepEqual([0.2, 0.37, 0.01].map(timesX), ["0.2 * x", "0.37 * x", "x / 100"]);
  for (const divisor of [6, 7, 8, 9, 11, 12, 16, 32, 64])
    assert.equal(timesX(5 / divisor), `5 * x / ${divisor}`);
  assert.deepEqual([1 / 1.23, -1 / 123, 1 / 1.234, 1.23456789].map(timesX), [
    "x / 1.23",
    "-x / 123",
    "0.810373 * x",
    "1.23457 * x",
  ]);
});

test("parentheses surround a sum in a product, several divisors, and a compound operand of a power", () => {
  for (const text of [
    "(a + b) * c / d",
    "1 / (a * b)",
    "1 / (2 * a)",
    "a / (b - c)",
    "(a * b)^(c + 1)",
    "a^2",
    "sqrt(a)^b",
    "a^(1 / 2)",
    "a - 2 * b",
    "max(a, b)",
  ])
    assert.equal(printed(termOf(text), FORMULA_STYLE), text);
});
