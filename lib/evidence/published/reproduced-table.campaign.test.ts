/** Checks that the committed table of reproduced cases still matches the models. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { packagePath } from "../../files/package-paths.ts";
import type { ReproducedCase } from "./case.ts";
import { REPRODUCTIONS } from "./index.ts";
import { readReproducedTable } from "./reproduced-table.ts";

const rows = readReproducedTable(packagePath("data/golden/reproduced.csv"));
const isFormula = ({ measure, ours, low, high }: ReproducedCase): boolean =>
  low === ours && high === ours && !measure.includes("simulated");

test("the models still give the values in the committed table", async () => {
  const { signal } = new AbortController();
  const context = { seed: 1, effort: 1, workers: 1, signal, progress: () => {} };
  const tables = REPRODUCTIONS.filter(({ table }) => rows.filter((r) => r.table === table).every(isFormula));
  assert.ok(tables.length >= 5, tables.map(({ table }) => table).join(", "));
  for (const reproduction of tables) {
    const { table } = reproduction;
    const before = rows.filter((row) => row.table === table);
    const now = await reproduction.run(context);
    assert.equal(now.length, before.length, table);
    for (const [i, one] of now.entries()) {
      const { ours, low: _low, high: _high, ...rest } = one;
      const { ours: committed, low: _from, high: _to, ...expected } = before[i];
      assert.deepEqual(rest, expected);
      assert.ok(Math.abs(ours - committed) <= 1e-9 * Math.abs(committed), `${table}: ${ours}, ${committed}`);
    }
  }
});
