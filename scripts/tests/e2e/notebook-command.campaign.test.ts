/**
 * Tests `protolab notebook`: saving outputs, reports, running several notebooks, and charts without a
 * browser.
 */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { runCli } from "../../cli/cli.ts";
import { recordingTerminal } from "../../cli/commands/recording-terminal.ts";
import { writeCells } from "./command.fixture.ts";
import { holdJson } from "./json-shapes.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab cli ä "));
after(() => rmSync(folder, { recursive: true }));
async function run(...argv: readonly string[]): Promise<{ code: number; out: string; err: string }> {
  const terminal = recordingTerminal();
  const code = await runCli(argv, terminal);
  return { code, ...terminal.written };
}

test("notebook: a broken notebook does not stop the next one, and findings are reported", async () => {
  const broken = join(folder, "broken.ipynb");
  writeFileSync(broken, "{");
  const fine = writeCells(
    join(folder, "fine.ipynb"),
    '#plet nodes = 3;\nlet reportFolder = "";',
    "console.log('Finding 1: ' + nodes + ' nodes');\nconsole.log(reportFolder.length > 0);",
  );
  const report = join(folder, "report");
  type Done = {
    readonly ok: boolean;
    readonly findings: readonly string[];
    readonly files: readonly string[];
  };
  const words = ["-p", "nodes=5", "--report", report, "--json"];
  const { code, out, err } = await run("notebook", broken, fine, ...words);
  assert.equal(code, 2);
  assert.match(err, /broken\.ipynb:1: must be JSON/);
  const done = JSON.parse(out) as Done[];
  holdJson("notebook", done);
  const [first, second] = done;
  assert.equal(first.ok, false);
  assert.deepEqual([second.ok, second.findings], [true, ["Finding 1: 5 nodes"]]);
  const page = join(report, "fine", "fine.html");
  assert.deepEqual(second.files, [page]);
  assert.match(readFileSync(page, "utf8"), /Finding 1: 5 nodes/);
});

test("notebook: --in-place saves only successful runs, and without it the command says that outputs were not kept", async () => {
  const whole = writeCells(join(folder, "whole.ipynb"), "console.log('Finding 1: seven')");
  const failing = writeCells(
    join(folder, "failing.ipynb"),
    "const fail = () => {\n\n  throw new Error('no');\n};",
    "console.log(1);\nfail();",
  );
  const before = readFileSync(failing);
  const lost = await run("notebook", whole);
  assert.equal(lost.code, 0, lost.err);
  assert.match(
    lost.out,
    /^Finding 1: seven\n.*finished after [\d.]+ s\n\nOutputs were not saved\. Use --in-place .*--out FILE/,
  );
  const kept = await run("notebook", whole, failing, "--in-place");
  assert.equal(kept.code, 1);
  assert.match(kept.out, /\ndata +\S.*whole\.ipynb\n$/);
  assert.match(kept.err, /failing\.ipynb: cell 2 \(c2\) line 2, thrown in cell 1 line 3: Error: no\n/);
  assert.match(readFileSync(whole, "utf8"), /"Finding 1: seven\\n"/);
  assert.deepEqual(readFileSync(failing), before, "a notebook whose run fails keeps what it had");
});

test("notebook: --in-place with --report does not save the injected parameter cell", async () => {
  const path = writeCells(join(folder, "both.ipynb"), '#plet reportFolder = "own";', "reportFolder");
  const page = join(folder, "both");
  const { code, err } = await run("notebook", path, "--in-place", "--report", page);
  assert.equal(code, 0, err);
  const { cells } = JSON.parse(readFileSync(path, "utf8"));
  const counts = cells.map(({ execution_count, outputs }: { execution_count: number; outputs: object[] }) => [
    execution_count,
    ...outputs.map((output) => (output as { execution_count: number }).execution_count),
  ]);
  assert.deepEqual(counts, [[1], [2, 2]]);
  assert.match(readFileSync(join(page, "both.html"), "utf8"), /reportFolder = /);
});

test("notebook: a report ends with how to open it", async () => {
  const drawn = writeCells(
    join(folder, "drawn.ipynb"),
    '#plet reportFolder = "";',
    "import { writeFileSync } from 'node:fs';\nwriteFileSync(reportFolder + '/chart.svg', '<svg/>');",
  );
  const report = join(folder, "drawn");
  mkdirSync(report);
  const { code, out } = await run("notebook", drawn, "--report", report);
  assert.equal(code, 0);
  assert.match(out, /\nTo edit the notebook .*: npx protolab lab\nOpen .*drawn\.html in a browser .*\n$/);
});

test("notebook: a shipped notebook is found by its name, and a false claim is not reported as a crash", async () => {
  const named = await run("notebook", "near-or-far", "-p", "site=3");
  assert.match(named.err, /applications.near-or-far\.ipynb: unknown parameter "site"/);
  const refuted = writeCells(
    join(folder, "refuted.ipynb"),
    'import { claim } from "protolab";',
    '#kclaim("one exceeds two", 1 > 2); claim("one wins", true);\n({ data: [{ type: "bar", x: ["a"], y: [1] }], layout: {} });',
  );
  const { code, out, err } = await run("notebook", refuted, "--report", join(folder, "refuted"));
  assert.notEqual(code, 0);
  assert.match(out, /finished with false claims/);
  assert.match(out, /No longer holds: one exceeds two.\n.*wording assumes.*\nFinding 2: One wins/);
  assert.match(err, /one exceeds two/);
  assert.doesNotMatch(err, /FalseClaim/);
});
