/**
 * Checks that a sweep on a real Slurm matches a single-threaded run, even if one part fails and another is
 * killed.
 */
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as wait } from "node:timers/promises";
import { runCli } from "../../cli/cli.ts";
import { recordingTerminal } from "../../cli/commands/recording-terminal.ts";
import { writeStudy } from "./command.fixture.ts";
import { lacksSlurm, startSlurm } from "./slurm.fixture.ts";

test("a 200-point sweep survives a failed part, a killed part, and an interrupted client", {
  skip: lacksSlurm(),
  timeout: 600_000,
}, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-slurm-"));
  const stop = await startSlurm(folder);
  t.after(async () => {
    await stop();
    rmSync(folder, { recursive: true });
  });
  process.env["PROTOLAB_BROWSER"] = "none";
  const at = (...names: readonly string[]): string => join(folder, ...names);
  const file = writeStudy(
    at("study.mts"),
    "Array.from({ length: 200 }, (_, i) => 10 + i)",
    "operations: 500",
  );
  const failed = at("failed");
  writeFileSync(
    file,
    `import { existsSync, writeFileSync } from "node:fs";
if (process.env.SLURM_ARRAY_TASK_ID === "2" && !existsSync(${JSON.stringify(failed)})) {
  writeFileSync(${JSON.stringify(failed)}, "");
  throw new Error("no luck");
}
${readFileSync(file, "utf8")}`,
  );
  const out = at("swept");
  const words = ["sweep", file, "--seed", "7", "--on", "slurm", "--parts", "6", "--out", out];

  const leaving = recordingTerminal();
  const left = runCli(words, leaving);
  const lock = at("swept", "parts", "1.journal.lock");
  while (!existsSync(lock)) await wait(20);
  process.kill(Number(readFileSync(lock, "utf8").split(" ")[0]), "SIGKILL");
  leaving.controller.abort();
  assert.equal(await left, 130);
  const [, job] = /^job (\d+): 6 of 6 parts submitted, seed 7$/m.exec(leaving.written.err) ?? [];
  assert.match(leaving.written.err, new RegExp(`^job ${job} is still running; .*"scancel ${job}"$`, "m"));

  const terminal = recordingTerminal();
  assert.equal(await runCli(words, terminal), 0, terminal.written.err);
  assert.doesNotMatch(terminal.written.err, /submitted/);
  const log = (part: number): string => readFileSync(at("swept", "parts", `${part}.log`), "utf8");
  assert.match(log(2), /no luck.*part 2\/6/s);
  assert.match(log(1), /Killed.*part 1\/6/s);

  const whole = at("whole");
  assert.equal(
    await runCli(["sweep", file, "--seed", "7", "--workers", "1", "--out", whole], recordingTerminal()),
    0,
  );
  for (const name of ["rows.csv", "rows.parquet", "columns.json", "result.json"])
    assert.deepEqual(readFileSync(join(out, name)), readFileSync(join(whole, name)), name);
});
