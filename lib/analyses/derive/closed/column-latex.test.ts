import assert from "node:assert/strict";
import { test } from "node:test";
import { termOf, textOf } from "../../../derive/closed/algebra.ts";
import { fitsColumn, linesOf, partToName } from "./column-latex.ts";

const NAMES = [..."abcdefghijklmnopq"];
const NOTATION = Object.fromEntries([..."Tz", ...NAMES].map((name) => [name, name]));
const LONG = NAMES.join(" + ");

test("a short equation takes one line, and a long sum continues with its sign", () => {
  assert.equal(linesOf({ T: termOf("a + b / c") }, NOTATION)["T"].replaceAll(" ", ""), "T&=a+\\frac{b}{c}");
  for (const sign of ["+", "-"]) {
    const lines = linesOf({ T: termOf(NAMES.join(` ${sign} `)) }, NOTATION)["T"].split(" \\\\\n");
    assert.equal(lines.length, 2);
    assert.ok(lines[1].startsWith(`&\\quad {} ${sign}`), lines[1]);
    assert.equal(lines.join("").replace(/\\quad|[^a-z]/g, ""), NAMES.join(""));
  }
});

test("a fraction that is too wide cannot be broken, so its numerator gets a name", () => {
  assert.ok(fitsColumn(termOf(LONG), NOTATION));
  const wide = termOf(`(${LONG}) / z`);
  assert.ok(!fitsColumn(wide, NOTATION));
  assert.equal(textOf(partToName(wide, NOTATION) ?? wide), LONG);
});
