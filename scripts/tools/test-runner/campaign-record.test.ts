import assert from "node:assert/strict";
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import {
  currentRevision,
  openParts,
  RECORD,
  type Revision,
  readRecord,
  recordPart,
} from "./campaign-record.ts";
import { git } from "./changed-files.ts";
import type { BatchResult } from "./results.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-campaign-"));
after(() => rmSync(folder, { recursive: true }));

const revisionOf = (code: string, manual = "first"): Revision => ({
  commit: `at ${code}`,
  withoutManual: code,
  withManual: `${code} ${manual}`,
});

const passOf = (title: string): BatchResult => ({
  batch: { title, files: [] },
  passed: 1,
  failed: [],
  skipped: [],
  notRun: [],
});

test("a part is open unless its latest run passed whole, and a pass on another source is listed", () => {
  const path = join(folder, "record.jsonl");
  const ran = (title: string, source: string, outcome: Partial<BatchResult> = {}): void => {
    recordPart({ ...passOf(title), ...outcome }, revisionOf(source), path);
  };
  ran("fixed", "old", { failed: ["a"] });
  ran("broken", "old");
  ran("older", "old");
  ran("removed", "old", { failed: ["a"] });
  ran("fixed", "new");
  ran("broken", "new", { failed: ["a"] });
  ran("partial", "new", { skipped: ["a"] });
  ran("empty", "new", { passed: 0 });
  const parts = ["fixed", "broken", "older", "partial", "empty", "added"];
  const { unpassed, older } = openParts(parts, readRecord(path), revisionOf("new"));
  assert.deepEqual(
    unpassed.map(({ part, result }) => `${part} ${result}`),
    ["broken failed", "partial skipped", "empty skipped", "added missing"],
  );
  assert.deepEqual(older, [
    { part: "older", result: "passed", commit: "at old", source: "old", cpuSeconds: 0 },
  ]);
  appendFileSync(path, "=======\n");
  assert.throws(() => readRecord(path), /record\.jsonl:7: must be JSON, got =======$/);
});

test("an entry has the CPU seconds of all its tests, to a tenth", () => {
  const path = join(folder, "costs.jsonl");
  const costs = [
    { file: "a.ts", test: "first", seconds: 1.52 },
    { file: "a.ts", test: "second", seconds: 30 },
    { file: "a.ts", seconds: 0.21 },
  ];
  recordPart({ ...passOf("a"), costs }, revisionOf("code"), path);
  assert.equal(readRecord(path)[0].cpuSeconds, 31.7);
});

test("a change to the manual makes only its readers stale, and a change to the code all parts", () => {
  const path = join(folder, "stale.jsonl");
  const parts = ["lib/protocols/consensus/raft/raft", "scripts/tools/docs/snippets"];
  for (const part of parts) recordPart(passOf(part), revisionOf("code"), path);
  const staleAt = (revision: Revision): string[] =>
    openParts(parts, readRecord(path), revision).older.map(({ part }) => part);
  assert.deepEqual(staleAt(revisionOf("code")), []);
  assert.deepEqual(staleAt(revisionOf("code", "edited")), ["scripts/tools/docs/snippets"]);
  assert.deepEqual(staleAt(revisionOf("edited")), parts);
});

test("an edit changes the hashes that cover its file, but a commit or the record changes none", (t) => {
  const root = process.cwd();
  t.after(() => process.chdir(root));
  process.chdir(folder);
  const commit = (): void => {
    git("add", ".");
    git(
      ...["user.name=test", "user.email=test@localhost", "commit.gpgSign=false"].flatMap((one) => [
        "-c",
        one,
      ]),
      "commit",
      "-m",
      "test",
    );
  };
  git("init");
  writeFileSync("a.ts", "1");
  commit();
  const changedBy = (change: () => void): string[] => {
    const before = currentRevision();
    change();
    const after = currentRevision();
    return (["commit", "withoutManual", "withManual"] as const).filter((key) => before[key] !== after[key]);
  };
  const changedByWriting = (path: string): string[] =>
    changedBy(() => {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, "2");
    });
  assert.deepEqual(changedByWriting("a.ts"), ["withoutManual", "withManual"]);
  assert.deepEqual(changedByWriting("docs/a.md"), ["withManual"]);
  assert.deepEqual(changedByWriting(RECORD), []);
  assert.deepEqual(changedBy(commit), ["commit"]);
});
