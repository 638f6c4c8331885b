import assert from "node:assert/strict";
import { test } from "node:test";
import { edgesOf, regionsOf } from "./regions.ts";
import { lineOf } from "./search.fixture.ts";

const edges = (marks: string): string[] =>
  edgesOf(lineOf(marks)).map(
    ({ holds, inside, beyond }) => `${holds} ${inside[0]}, not ${beyond?.[0] ?? "known"}`,
  );

test("undecided points do not split a region, and the ends of the range are no edges", () => {
  assert.deepEqual(regionsOf(lineOf("=?=")), [{ from: null, to: null }]);
  assert.deepEqual(regionsOf(lineOf("+?!")), []);
});

test("an edge pairs the last point inside with the nearest decided point beyond it", () => {
  assert.deepEqual(edges("+?==?!+"), ["above 300, not 100", "below 400, not 600"]);
  assert.deepEqual(edges("=+-="), ["below 100, not 200", "above 400, not 300"]);
  assert.deepEqual(edges("?=?"), ["above 200, not known", "below 200, not known"]);
});
