/**
 * Checks the committed mutant table: every mutant has a row, every detectable mutant was caught, and a
 * falling detection rate is reported. The seeds and rates date from the commit that wrote the table, and may
 * differ once a protocol changes.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { packagePath } from "../../../lib/files/package-paths.ts";
import { mutantIndex } from "../../../lib/protocols/mutants.ts";
import { fallen, type MutantRow, mutantTable, parseMutantTable } from "./mutant-table.ts";

const path = packagePath("data/golden/mutants.csv");
const text = readFileSync(path, "utf8");
const rows = parseMutantTable(text, path);

test("the committed table has exactly one row for each known bug", () => {
  const protocols = new Set(rows.map(({ protocol }) => protocol));
  const known = [...mutantIndex]
    .filter(([protocol]) => protocols.has(protocol))
    .flatMap(([protocol, list]) => list.map(({ id, name, kind }) => `${protocol} ${id} ${name} ${kind}`));
  assert.deepEqual(
    rows.map(({ protocol, id, name, class: kind }) => `${protocol} ${id} ${name} ${kind}`).sort(byText),
    known.sort(byText),
  );
  for (const protocol of ["raft", "paxos", "multi-paxos", "epaxos", "mencius", "zab", "fast-paxos"])
    assert.ok(protocols.has(protocol), protocol);
  assert.equal(mutantTable(rows), text); // Parsing loses no information.
});

test("every safety bug was caught, and no equivalent mutant was flagged", () => {
  for (const row of rows) {
    const name = `${row.protocol} ${row.id}`;
    const caught = row.walkRate > 0 || row.scheduleRate > 0;
    const catches = Math.max(
      row.walkRate * row.walks,
      row.schedules * Math.max(row.scheduleRate, row.stuckRate),
    );
    // 30 detections are enough to estimate a rate. Rarer bugs need the full number of runs.
    assert.ok(catches >= 30 || (row.walks >= 200_000 && row.schedules >= 2000), name);
    if (row.class === "safety") assert.ok(caught, `${name} was not caught`);
    if (row.class === "equivalent") assert.ok(!caught && row.stuckRate === 0, `${name} is not equivalent`);
    if (row.class === "liveness")
      assert.ok(!caught && row.stuckRate > 0, `${name} must cause stuck runs and no safety violations`);
  }
});

test("a halved detection rate is reported for walks, schedules, and stuck runs, but noise is not", () => {
  const before: MutantRow = {
    protocol: "raft",
    id: "R2",
    name: "vote-not-persisted",
    class: "safety",
    walks: 200_000,
    walkFirst: 0,
    walkRate: 0.01,
    schedules: 20_000,
    scheduleFirst: 0,
    scheduleRate: 0.05,
    stuckRate: 0.1,
  };
  assert.deepEqual(fallen([before], [before]), []);
  assert.deepEqual(fallen([before], [{ ...before, walkRate: 0.0051 }]), []);
  assert.deepEqual(fallen([before], [{ ...before, walkRate: 0.004 }]), [
    "raft R2: detection rate for walks must be at least half of the recorded 0.01, got 0.004 in 200000 runs",
  ]);
  assert.match(
    fallen([before], [{ ...before, scheduleRate: 0.02 }])[0],
    /detection rate for schedules must be/,
  );
  assert.match(
    fallen([before], [{ ...before, stuckRate: 0 }])[0],
    /detection rate for stuck schedules must be/,
  );
  // 20 walks are too few to detect a change in a 1% rate.
  assert.deepEqual(fallen([before], [{ ...before, walks: 20, walkRate: 0 }]), []);
  // A new mutant has no recorded rate to compare with.
  assert.deepEqual(fallen([], [before]), []);
});

test("a malformed table is rejected with its file and line", () => {
  const refuse = (lines: string, message: RegExp): void =>
    assert.throws(() => parseMutantTable(lines, "a.csv"), { message });
  refuse("protocol,id\n", /^a\.csv:1: header must be protocol,id,name,class/);
  refuse(`${text.split("\n")[0]}\nraft,R1\n`, /^a\.csv:2: row must have 13 cells, got 2$/);
});

function byText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
