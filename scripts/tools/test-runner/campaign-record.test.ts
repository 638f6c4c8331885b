import assert from "node:assert/strict";
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { currentRevision, openParts, RECORD, readRecord, recordPart } from "./campaign-record.ts";
import { git } from "./changed-files.ts";
import type { BatchResult } from "./results.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-campaign-"));
after(() => rmSync(folder, { recursive: true }));

test("a part is open unless its latest run passed whole, and a pass on another source is listed", () => {
  const path = join(folder, "record.jsonl");
  const ran = (title: string, source: string, outcome: Partial<BatchResult> = {}): void => {
    const result = {
      batch: { title, files: [] },
      passed: 1,
      failed: [],
      skipped: [],
      notRun: [],
      ...outcome,
    };
    recordPart(result, { commit: `at ${source}`, source }, path);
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
  const { unpassed, older } = openParts(parts, readRecord(path), "new");
  assert.deepEqual(
    unpassed.map(({ part, result }) => `${part} ${result}`),
    ["broken failed", "partial skipped", "empty skipped", "added missing"],
  );
  assert.deepEqual(older, [{ part: "older", result: "passed", commit: "at old", source: "old" }]);
  appendFileSync(path, "=======\n");
  assert.throws(() => readRecord(path), /record\.jsonl:7: must be JSON, got =======$/);
});

test("the hash of the source changes with an uncommitted edit, but not with a commit or the record", (t) => {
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
  const first = currentRevision();
  writeFileSync("a.ts", "2");
  const edited = currentRevision();
  assert.deepEqual([edited.commit === first.commit, edited.source === first.source], [true, false]);
  mkdirSync(dirname(RECORD), { recursive: true });
  writeFileSync(RECORD, "\n");
  commit();
  const last = currentRevision();
  assert.deepEqual([last.commit === edited.commit, last.source === edited.source], [false, true]);
});
