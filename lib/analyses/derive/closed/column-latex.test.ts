import assert from "node:assert/strict";
import { test } from "node:test";
import { termOf } from "../../../derive/algebra/read-term.ts";
import { textOf } from "../../../derive/algebra/terms.ts";
import { near } from "../../../models/queueing/checks.fixture.ts";
import { fitsColumn, linesOf, partToName, widthOf } from "./column-latex.ts";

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

test("a term's width adds its letters, operators, digits, and brackets, and a fraction is as wide as its wider side", () => {
  const widthIn = (text: string): number => widthOf(termOf(text), { ...NOTATION, T: "\\tau_{\\mathrm{io}}" });
  const letter = 0.62;
  const factor = letter + 0.2;
  const pair = 2 * letter + 1.25;
  near(widthIn("T"), letter + 2 * 0.38);
  near(widthIn("a + b"), pair);
  near(widthIn("12 * a * b"), 1 + 2 * factor);
  near(widthIn("a * (b + c)"), factor + pair + 0.2 + 1.1);
  near(widthIn("(a + b) / c"), pair + 0.2);
  near(widthIn("(a + b) / 2"), pair + 0.2);
  near(widthIn("a / (4 * b * c)"), 0.5 + 2 * factor + 0.2);
  near(widthIn("a ^ b"), factor + 0.7 * letter);
  near(widthIn("max(a, b)"), 2 * (letter + 0.5) + 1.1 + 2);
  near(widthIn("floor(a)"), letter + 0.5 + 1.1);
});
