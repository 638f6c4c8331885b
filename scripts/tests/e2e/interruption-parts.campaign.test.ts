/** Checks that a sweep split into parts gives byte-identical output, even if its processes are killed. */
import assert from "node:assert/strict";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { setTimeout as wait } from "node:timers/promises";
import { randomStreams } from "../../../lib/core/random/random.ts";
import { runCli } from "../../cli/cli.ts";
import { recordingTerminal } from "../../cli/commands/recording-terminal.ts";
import { endOf, startCommand, writeStudy } from "./command.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab parts "));
after(() => rmSync(folder, { recursive: true }));
process.env["PROTOLAB_BROWSER"] = "none";

const at = (...names: readonly string[]): string => join(folder, ...names);
const OPTIONS = "operations: 500, workers: 1";
const file = writeStudy(at("study.mts"), "Array.from({ length: 30 }, (_, i) => 10 + i)", OPTIONS);

async function ran(...words: readonly string[]): Promise<{ code: number; out: string; err: string }> {
  const terminal = recordingTerminal();
  return { code: await runCli([...words, "--quiet"], terminal), ...terminal.written };
}

const DATA = ["rows.csv", "rows.parquet", "columns.json", "result.json"];
const data = (of: string): readonly string[] => DATA.map((name) => readFileSync(join(of, name), "latin1"));

test("parts that are killed and restarted give the same bytes as an unsplit sweep", async () => {
  const parts = at("parts-of-three");
  const moments = randomStreams(26).stream("moments");
  const killed = [1, 2].map(async (part) => {
    const child = startCommand([
      "sweep",
      file,
      "--seed",
      "7",
      "--part",
      `${part}/3`,
      "--out",
      parts,
      "--quiet",
    ]);
    const journal = join(parts, "parts", `${part}.journal`);
    const bytes = Math.floor(moments.uniform() * 60_000);
    while (child.exitCode === null && !(existsSync(journal) && statSync(journal).size > bytes)) await wait(5);
    child.kill("SIGKILL");
    assert.equal(await endOf(child), null, `part ${part} was to be killed`);
  });
  await Promise.all(killed);
  // Once a part has started, the output folder holds the seed and a copy of the study.
  const copy = join(parts, "parts", "study.mjs");
  for (const part of [1, 2])
    assert.equal((await ran("sweep", copy, "--part", `${part}/3`, "--out", parts)).code, 0);
  const missing = await ran("collect", parts);
  assert.match(missing.err, /: 10 of 30 points are missing at least 50 runs, in part 3 of 3; /);

  const home = at("at home");
  cpSync(parts, home, { recursive: true });
  rmSync(parts, { recursive: true });
  assert.equal((await ran("collect", home, "--finish")).code, 0);
  const whole = at("whole");
  assert.equal((await ran("sweep", file, "--seed", "7", "--out", whole)).code, 0);
  assert.deepEqual(data(home), data(whole));
});
