import assert from "node:assert/strict";
import { test } from "node:test";
import { difference, summandsOf, sumOfCounts } from "./count-sums.ts";
import { termOf } from "./read-term.ts";
import { textOf } from "./terms.ts";

const added = (...counts: string[]): string => textOf(sumOfCounts(counts.map(termOf)));

test("a number times a sum is multiplied out, but no other product is", () => {
  const split = (text: string): string[] => summandsOf(termOf(text)).map(textOf);
  assert.deepEqual(split("2 * (a + 3 * (b - 1)) + c"), ["2 * a", "6 * b", "-6", "c"]);
  for (const text of ["(a + b) * c", "(a + b) / c"]) assert.deepEqual(split(text), [text]);
});

test("a sum has its positive terms first and its constant last, unless that would begin with a minus", () => {
  assert.deepEqual(
    [added("1", "-k", "n"), added("-k", "1"), added("1", "n"), added("1", "-k", "-n")],
    ["n - k + 1", "1 - k", "n + 1", "-k - n + 1"],
  );
});

test("a common factor goes in front only if it leaves a subtraction of whole numbers", () => {
  assert.deepEqual(
    [added("2 * n", "-2"), added("2 * n", "-4 * k"), added("n / 2", "-1 / 2")],
    ["2 * (n - 1)", "2 * (n - 2 * k)", "(n - 1) / 2"],
  );
  assert.deepEqual(
    [added("2 * n", "2"), added("2 * n", "-3"), added("2", "-4 * k"), added("-2 * n", "-4 * k")],
    ["2 * n + 2", "2 * n - 3", "2 - 4 * k", "-2 * n - 4 * k"],
  );
});

test("fractions with the same denominator become one", () => {
  assert.deepEqual(
    [added("k / n", "1 / n"), added("(n - 1) / n", "1 / n"), added("1", "k / n", "k / n")],
    ["(k + 1) / n", "1", "2 * k / n + 1"],
  );
});

test("a difference cancels like terms, and their rounding errors", () => {
  assert.equal(textOf(difference(termOf("2 * (n - 1)"), termOf("n - 2"))), "n");
  assert.deepEqual([added("0.1 * n", "0.2 * n", "-0.3 * n"), added()], ["0", "0"]);
});
