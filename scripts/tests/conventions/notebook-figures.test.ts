/** Checks that the notebooks get their figures from results, which is how users should make theirs. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";

/** The public functions that draw a figure from points. */
const BUILDERS = /\b(?:(?:series|dots|cdf|heatmap|comparison|attribution|tornado)Figure|smallMultiples)\s*\(/;
const MAX_BY_HAND = 12;

function codeOf(path: string): string {
  const { cells } = JSON.parse(readFileSync(path, "utf8")) as {
    cells: { cell_type: string; source: string | string[] }[];
  };
  return cells.flatMap(({ cell_type, source }) => (cell_type === "code" ? source : [])).join("\n");
}

test(`at most ${MAX_BY_HAND} notebooks build figures by hand`, () => {
  const notebooks = readdirSync("notebooks", { recursive: true, encoding: "utf8" }).filter(
    (path) => path.endsWith(".ipynb") && !path.includes(".ipynb_checkpoints"),
  );
  assert.ok(notebooks.length > 40, `only ${notebooks.length} notebooks found`);
  const byHand = notebooks.filter((path) => BUILDERS.test(codeOf(`notebooks/${path}`)));
  assert.ok(byHand.length <= MAX_BY_HAND, `${byHand.length} notebooks call a builder: ${byHand.join(", ")}`);
});

test("the notebook of `npm start` exports every figure at the width of a paper", () => {
  const code = codeOf("notebooks/consensus/commit-latency.ipynb");
  const calls = code.split(".export(").slice(1);
  assert.ok(calls.length > 0);
  for (const call of calls)
    assert.match(call, /inColumn\(|figureWidth: "(?:column|two columns)"|figures: \{\}/);
  if (code.includes("inColumn(")) assert.match(code, /const inColumn = .*figureWidth: "column"/);
});
