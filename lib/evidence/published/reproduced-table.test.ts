/** Checks that the committed table of reproduced cases is complete and self-consistent. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { packagePath } from "../../files/package-paths.ts";
import { slow } from "../../slow.fixture.ts";
import { verdict } from "../../statistics/verdict.ts";
import type { ReproducedCase } from "./case.ts";
import { REPRODUCTIONS } from "./index.ts";
import { readReproducedTable, reproducedTable } from "./reproduced-table.ts";

const rows = readReproducedTable(packagePath("data/golden/reproduced.csv"));
test("the committed table has every reproduction, and each verdict follows from its numbers", () => {
  assert.deepEqual(
    [...new Set(rows.map(({ table }) => table))],
    REPRODUCTIONS.map(({ table }) => table),
  );
  for (const row of rows) {
    const { table, measure, low, high, published, tolerance } = row;
    if (row.verdict === "calibration") continue;
    // Add a little slack, because the stored tolerance has already been rounded once.
    const given = verdict({ low, high }, published, { absolute: tolerance * (1 + 1e-12) });
    assert.equal(row.verdict, given, `${table}, ${row.case}, ${measure}`);
    if (row.verdict === "differs")
      assert.ok(row.note !== undefined, `${table}, ${row.case} differs but has no note`);
  }
});

slow("rejects a malformed table with its file and line", () => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-reproduced-"));
  const path = join(folder, "r.csv");
  const one: ReproducedCase = {
    table: "t",
    case: "n 3, q 2",
    measure: "wait [s]",
    published: 7.25,
    ours: 7,
    low: 6.5,
    high: 7.5,
    tolerance: 1,
    verdict: "agrees",
  };
  const refuses = (from: string, to: string, message: RegExp): void => {
    writeFileSync(path, reproducedTable([one]).replace(from, to));
    assert.throws(() => readReproducedTable(path), message);
  };
  try {
    writeFileSync(path, reproducedTable(rows));
    assert.deepEqual(readReproducedTable(path), rows);
    refuses(",agrees,", ",right,", /r\.csv:2: verdict must be one of agrees, .*, got right$/);
    refuses("7.25", "much", /r\.csv:2: published must be a number, got "much"$/);
    refuses("7.25", "", /r\.csv:2: published must be a number, got ""$/);
    refuses("tolerance", "width", /tolerance/);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
