/** Tests that a locked journal reports its owner, and that a stale lock is taken over. */
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";
import { slow } from "../slow.fixture.ts";
import { mm1Study } from "../study/study.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-lock-"));
after(() => rmSync(folder, { recursive: true }));
const journal = join(folder, "a.journal");
const lock = `${journal}.lock`;
const run = (): Promise<unknown> =>
  mm1Study([100]).run({ seed: 1, operations: 500, maxRuns: 5, workers: 1, progress: false, journal });

slow("only one process can use a journal at a time", async () => {
  writeFileSync(lock, `${process.ppid} ${hostname()}\n`);
  await assert.rejects(run(), {
    name: "DataError",
    message: `${journal}: journal is in use by process ${process.ppid}, and only one study can use it at a time; if that process is not running a study, delete ${lock}`,
  });
  assert.ok(!existsSync(journal), "the journal was not created");
  writeFileSync(lock, "7 elsewhere\n");
  await assert.rejects(run(), /in use by process 7 on elsewhere, /);
  writeFileSync(lock, `${2 ** 30} ${hostname()}\n`); // No system has a PID this large.
  await Promise.all([run(), run()]);
  assert.ok(!existsSync(lock));
  assert.match(readFileSync(journal, "utf8"), /^protolab journal /);
});
