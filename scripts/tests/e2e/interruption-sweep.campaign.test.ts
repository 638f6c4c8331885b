/**
 * Checks that an interrupted or killed sweep keeps its finished work, and that the next run resumes from it.
 */
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { setTimeout as wait } from "node:timers/promises";
import { runCli } from "../../cli/cli.ts";
import { recordingTerminal } from "../../cli/commands/recording-terminal.ts";
import { endOf, startCommand, writeStudy } from "./command.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab interruption "));
after(() => rmSync(folder, { recursive: true }));

process.env["PROTOLAB_BROWSER"] = "none";

/** Reads the result that a sweep wrote. */
const storedIn = (path: string): Stored =>
  JSON.parse(readFileSync(join(path, "result.json"), "utf8")) as Stored;

interface Stored {
  readonly complete: boolean;
  readonly points: number;
  readonly rows: readonly { readonly point: { readonly rate: number } }[];
}

test("an interrupted sweep keeps its finished points, which match an uninterrupted run", async () => {
  const at = (name: string): string => join(folder, name);
  const options = "operations: 500, workers: 1";
  const endless = writeStudy(at("endless.mts"), "Array.from({ length: 400 }, (_, i) => 10 + i)", options);
  const child = startCommand(["sweep", endless, "--seed", "1", "--out", at("stopped")]);
  // The first progress line appears when the sweep is 10% done.
  child.stderr?.once("data", () => child.kill("SIGINT"));
  assert.equal(await endOf(child), 130);
  const { complete, points, rows } = storedIn(at("stopped"));
  assert.deepEqual([complete, points], [false, 400]);
  assert.ok(rows.length > 10 && rows.length < 400, `${rows.length} points`);
  assert.ok(!readdirSync(at("stopped"), { recursive: true }).some((name) => String(name).endsWith(".tmp")));
  // A point's result depends only on the point and the seed, so points can be rerun separately.
  const some = rows.slice(0, 3);
  const rates = JSON.stringify(some.map(({ point }) => point.rate));
  const again = writeStudy(at("again.mts"), rates, options);
  const { code } = await runToEnd("sweep", again, "--seed", "1", "--out", at("again"), "--quiet");
  assert.equal(code, 0);
  assert.equal(JSON.stringify(storedIn(at("again")).rows), JSON.stringify(some));
});

test("a killed sweep resumes from its journal and writes the same files as an uninterrupted one", async () => {
  const at = (name: string): string => join(folder, name);
  const file = writeStudy(
    at("killed.mts"),
    "Array.from({ length: 16 }, (_, i) => 10 + i)",
    "operations: 500, workers: 2",
  );
  const words = ["sweep", file, "--seed", "1", "--quiet"];
  const journal = at("killed.journal");
  const child = startCommand([...words, "--journal", journal, "--out", at("never")]);
  while (child.exitCode === null && (!existsSync(journal) || statSync(journal).size < 20_000)) await wait(20);
  child.kill("SIGKILL");
  assert.equal(await endOf(child), null);
  assert.ok(!existsSync(at("never")));
  const killed = at("killed");
  const whole = at("whole");
  assert.equal((await runToEnd(...words, "--journal", journal, "--out", killed)).code, 0);
  assert.equal((await runToEnd(...words, "--out", whole)).code, 0);
  for (const name of readdirSync(whole).filter((one) => /\.(csv|parquet)$/.test(one)))
    assert.deepEqual(readFileSync(join(killed, name)), readFileSync(join(whole, name)), name);
  const { rows } = storedIn(killed);
  assert.equal(JSON.stringify(rows), JSON.stringify(storedIn(whole).rows));
});

async function runToEnd(...words: readonly string[]): Promise<{ code: number; err: string }> {
  const terminal = recordingTerminal();
  return { code: await runCli(words, terminal), err: terminal.written.err };
}
