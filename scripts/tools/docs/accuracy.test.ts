/** Checks the statements about accuracy against the recorded comparisons. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { evidenceOf } from "../../../lib/evidence/published/evidence.ts";
import { readReproducedTable } from "../../../lib/evidence/published/reproduced-table.ts";
import { classify, errorsOf, GROUPS, tally } from "../../../lib/evidence/published/tally.ts";
import { publishedTable } from "../../../lib/input/published-table.ts";
import { slow } from "../../../lib/slow.fixture.ts";
import { accuracySummary, reproducedTotals } from "./accuracy.ts";
import { SCORED_APART } from "./real-systems.ts";

const predictions = classify(readReproducedTable("data/golden/reproduced.csv")).filter(
  GROUPS["simulations against published measurements"],
);

slow("a table with rows that were excluded for their results is not a blind test", () => {
  const blind = predictions.filter(({ table }) =>
    evidenceOf(publishedTable(table)).caveats.every(({ kind }) => kind === "omitted" || kind === "assumed"),
  );
  assert.equal(/Only (\d+) values were blind/.exec(reproducedTotals())?.[1], `${tally(blind).counted}`);
});

slow("the summary counts the systems whose scores are not stored value by value", () => {
  for (const { name, agree, values } of SCORED_APART)
    assert.ok(accuracySummary().includes(`${agree} of ${values}`), name);
});

slow("the weak spots state the largest error of two-chain HotStuff", () => {
  const largest = Math.max(...errorsOf(predictions.filter((one) => one.case.startsWith("HotStuff 2-chain"))));
  const stated = /two chained rounds, latencies are up to (\S+) too low/.exec(
    readFileSync("docs/accuracy.md", "utf8"),
  );
  assert.equal(stated?.[1], `${Math.round(100 * largest)}%`);
});
