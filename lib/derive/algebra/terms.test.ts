import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import { loadMathjs } from "../../formula/mathjs.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { termOf } from "./read-term.ts";
import {
  approximate,
  call,
  isMarked,
  product,
  substituted,
  sum,
  symbol,
  textOf,
  unmarked,
  type Values,
  valueAt,
  ZERO,
} from "./terms.ts";

test("like terms are collected, and common factors cancel", () => {
  for (const [given, short] of [
    ["a + 2 * b + a", "2 * a + 2 * b"],
    ["a - (b + a)", "-b"],
    ["a * b / (2 * b)", "a / 2"],
    ["0.75 * a / b", "3 * a / (4 * b)"],
    ["(n - 1) * a / (n - 1)", "a"],
    ["max(a, max(b, a))", "max(a, b)"],
    ["min(a, a)", "a"],
    ["floor(5 / 2) * a + 0 * b", "2 * a"],
    ["2^3 * (a + b)^2", "8 * (a + b)^2"],
    ["1.37 * a - b / c", "1.37 * a - b / c"],
  ])
    assert.equal(textOf(termOf(given)), short);
});

test("a substitution restores the normal form", () => {
  const by = { delay: termOf("rtt / 2"), nodes: termOf("servers + 1") };
  assert.equal(textOf(substituted(termOf("2 * delay + (nodes - 1) * s"), by)), "rtt + servers * s");
});

const evaluated = (text: string, values: Values): number =>
  Number(loadMathjs().evaluate(text, { ...values }));

test("a term has the value of the expression that it was read from, and so has its text", () => {
  const random = randomStreams(1).stream("expressions");
  const pick = (choices: readonly string[]): string => choices[random.integer(choices.length)];
  const expression = (depth: number): string => {
    if (depth === 0) return pick(["a", "b", "c", "2", "0.5"]);
    const x = expression(depth - 1);
    const y = expression(random.integer(depth));
    return pick([
      ...["+", "-", "*"].map((op) => `(${x} ${op} ${y})`),
      `(${x} / (${y}^2 + 1))`,
      `max(${x}, ${y})`,
      `min(${x}, ${y})`,
      `(-${x})`,
    ]);
  };
  const values = { a: 1.3, b: 0.7, c: 2.9 };
  for (let i = 0; i < 300; i++) {
    const text = expression(4);
    const term = termOf(text);
    const wanted = evaluated(text, values);
    // The text has six digits of each factor.
    for (const found of [valueAt(term, values), evaluated(textOf(term), values)])
      assert.ok(Math.abs(found - wanted) <= 1e-4 * (1 + Math.abs(wanted)), `${text} → ${textOf(term)}`);
  }
});

test("a factor is a fraction if its divisor is small, or if its decimals would be long", () => {
  const written = (divisor: number): string => textOf(termOf(`x / ${divisor}`));
  for (const divisor of [2, 3, 4, 6, 7, 8, 9, 11, 12, 16, 32, 64])
    assert.equal(written(divisor), `x / ${divisor}`);
  assert.deepEqual([5, 25, 13].map(written), ["0.2 * x", "0.04 * x", "x / 13"]);
});

test("a sum does not begin with a negative number", () => {
  assert.deepEqual(["-2 + 2 * n", "1 - f"].map(termOf).map(textOf), ["2 * n - 2", "1 - f"]);
});

test("an approximate count keeps its mark in a sum, has its value, and is no like term of an exact one", () => {
  const count = approximate(termOf("nodes - 1"));
  const whole = sum([product([count, symbol("a")]), termOf("(nodes - 1) * a")]);
  assert.deepEqual([isMarked(whole), valueAt(whole, { nodes: 4, a: 2 })], [true, 12]);
  assert.equal(textOf(unmarked(whole)), "2 * (nodes - 1) * a");
  assert.equal(isMarked(approximate(ZERO)), false);
});

test("rounding allows for the error of a factor, and gives no negative zero", () => {
  const at = (text: string, x: number): number => valueAt(termOf(text), { x });
  assert.deepEqual(
    [
      at("floor(x)", 3 - 1e-12),
      at("floor(x)", 2.999),
      at("ceil(x)", 3 + 1e-12),
      at("ceil(x)", 3.001),
      at("ceil(x)", 0),
    ],
    [3, 2, 3, 4, 0],
  );
});

test("the quantile of a wait has a value only at a stable load", () => {
  const at = (busy: number, p: number): number =>
    valueAt(call("waitInServices", [symbol("busy"), symbol("p")]), { busy, p });
  // Within one service time, P(W ≤ t) = (1 − ρ) e^(ρt).
  near(at(0.5, 0.5 * Math.exp(0.25)), 0.5, 1e-4);
  assert.deepEqual([at(0, 0.9), at(-0.1, 0.9), at(1, 0.9)], [0, Number.NaN, Number.NaN]);
});
