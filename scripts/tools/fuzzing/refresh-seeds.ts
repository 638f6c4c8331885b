/**
 * Replaces the seeds in `data/golden/mutants.csv` that no longer catch their mutants. Any change to a
 * protocol's messages or timers can shift its random draws. Detection rates are not measured again.
 *
 * Usage: `npx tsx scripts/tools/fuzzing/refresh-seeds.ts [PROTOCOL...]`
 */
import { readFileSync, writeFileSync } from "node:fs";
import { packagePath } from "../../../lib/files/package-paths.ts";
import { partCode } from "../../../lib/fuzzing/campaign-code.ts";
import { type MutantRow, mutantTable, parseMutantTable } from "./mutant-table.ts";

const { runPart } = partCode();
const path = packagePath("data/golden/mutants.csv");
const protocols = process.argv.slice(2);

/** Returns the recorded seed if it still catches the mutant, else the first one that does, or null. */
function validSeed(row: MutantRow, kind: "walks" | "schedules", recorded: number | null): number | null {
  if (recorded === null) return null;
  const part = { protocol: row.protocol, mutant: row.id, nodes: 3, settings: {}, walks: 0, schedules: 0 };
  const search = (from: number, count: number): number | null =>
    runPart({ ...part, from, [kind]: count, stopAtFirst: true })[kind].first;
  const seed = search(recorded, 1) ?? search(0, row[kind]);
  if (seed !== recorded)
    console.log(`${row.protocol} ${row.id}, ${kind}: ${recorded} -> ${seed ?? `none of ${row[kind]}`}`);
  return seed;
}

function refreshed(row: MutantRow): MutantRow {
  const walkFirst = validSeed(row, "walks", row.walkFirst);
  const scheduleFirst = validSeed(row, "schedules", row.scheduleFirst);
  if (row.class === "safety" && walkFirst === null && scheduleFirst === null) {
    console.error(`${row.protocol} ${row.id} is no longer caught; measure its row again with more runs`);
    process.exitCode = 1;
    return row;
  }
  // A search without a result has tried every seed, so it has measured a rate of 0.
  return {
    ...row,
    walkFirst,
    walkRate: walkFirst === null ? 0 : row.walkRate,
    scheduleFirst,
    scheduleRate: scheduleFirst === null ? 0 : row.scheduleRate,
  };
}

const rows = parseMutantTable(readFileSync(path, "utf8"), path).map((row) =>
  protocols.length === 0 || protocols.includes(row.protocol) ? refreshed(row) : row,
);
writeFileSync(path, mutantTable(rows));
