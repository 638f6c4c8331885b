/** Checks that commands and scripts keep a copy of the work that they replace. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { BACKUPS } from "../../../lib/files/output-folder.ts";
import { runCli } from "../../cli/cli.ts";
import { recordingTerminal } from "../../cli/commands/recording-terminal.ts";
import { scratchFolder } from "../laws/laws.fixture.ts";
import { inFile, writeCells } from "./editor.fixture.ts";

/** Runs a command that must succeed, and returns its messages. */
async function succeeds(...words: readonly string[]): Promise<string> {
  const terminal = recordingTerminal();
  assert.equal(await runCli(words, terminal), 0, terminal.written.err);
  return terminal.written.err;
}

test("an edit that is saved while its notebook runs survives in a copy", async (t) => {
  t.mock.method(console, "error", () => {});
  for (const isInPlace of [true, false]) {
    const folder = scratchFolder(t);
    const file = join(folder, "draft.ipynb");
    const edited = join(folder, "edited");
    writeCells(edited, { a: "'second draft'" });
    const copy = `copyFileSync(${JSON.stringify(edited)}, ${JSON.stringify(file)})`;
    writeCells(file, { a: `import { copyFileSync } from "node:fs"; ${copy}; 6 * 7` });
    const said = await succeeds("notebook", file, ...(isInPlace ? ["--in-place"] : ["--out", file]));
    const backup = join(folder, BACKUPS, "1", "draft.ipynb");
    assert.deepEqual([inFile(file)[0][1], inFile(backup)[0][0]], ["42", "'second draft'"]);
    if (isInPlace) assert.ok(said.includes(backup), said);
  }
});

test("a report is copied when another notebook of the same name replaces it", async (t) => {
  t.mock.method(console, "error", () => {});
  const folder = scratchFolder(t);
  const file = join(folder, "untitled.ipynb");
  const report = async (cells: Readonly<Record<string, string>>): Promise<string> => {
    writeCells(file, cells);
    await succeeds("notebook", file, "--report", folder);
    return readFileSync(join(folder, "untitled.html"), "utf8");
  };
  await report({ first: "1" });
  const first = await report({ first: "2" });
  assert.equal(existsSync(join(folder, BACKUPS)), false);
  renameSync(file, join(folder, "kept.ipynb"));
  await report({ second: "3" });
  assert.equal(readFileSync(join(folder, BACKUPS, "1", "untitled.html"), "utf8"), first);
});

test("a sweep keeps the result.json of its other settings, and a copy of every file of another system's", async (t) => {
  const folder = scratchFolder(t);
  const short = ["runs=5", "operations=50", "warmUp=5", "--seed", "1", "--workers", "1", "--out", folder];
  await succeeds("sweep", "raft", "--over", "nodes=3,5", ...short);
  const first = readFileSync(join(folder, "result.json"), "utf8");
  await succeeds("sweep", ...short.slice(3), "raft", "--over", "nodes=3,7", ...short.slice(0, 3));
  assert.deepEqual(readdirSync(join(folder, BACKUPS, "1")), ["result.json"]);
  assert.equal(readFileSync(join(folder, BACKUPS, "1", "result.json"), "utf8"), first);
  const result = readFileSync(join(folder, "result.json"), "utf8");
  const figures = readdirSync(join(folder, "figures"));
  await succeeds("sweep", ...short.slice(3), "chain", "--over", "nodes=3,4", ...short.slice(0, 3));
  assert.equal(readFileSync(join(folder, BACKUPS, "2", "result.json"), "utf8"), result);
  assert.deepEqual(readdirSync(join(folder, BACKUPS, "2", "figures")), figures);
});

test("a script replaces its own file, and keeps a copy of another script's", (t) => {
  const folder = scratchFolder(t);
  symlinkSync(resolve("node_modules"), join(folder, "node_modules"));
  const run = (name: string, value: number): void => {
    const code = `import { dataTable } from "protolab"; await dataTable([{ n: ${value} }]).save("t.csv");`;
    writeFileSync(join(folder, name), code);
    execFileSync(process.execPath, [name], { cwd: folder, stdio: "pipe" });
  };
  run("a.mjs", 1);
  run("a.mjs", 2);
  run("b.mjs", 3);
  assert.deepEqual(readdirSync(join(folder, BACKUPS)), ["1"]);
  assert.match(readFileSync(join(folder, BACKUPS, "1", "t.csv"), "utf8"), /^2\s*$/m);
});
