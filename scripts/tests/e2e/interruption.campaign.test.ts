/** Tests Ctrl-C in the `notebook`, `reproduce`, `check`, `policies`, `bench`, and `export` commands. */

import assert from "node:assert/strict";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { setTimeout as wait } from "node:timers/promises";
import { thorough } from "../../../lib/cases.fixture.ts";
import { findBrowser } from "../../../lib/charts/export/browser.ts";
import { failedFile } from "../../../lib/notebook/notebook-run.ts";
import { runCli } from "../../cli/cli.ts";
import { type RecordingTerminal, recordingTerminal } from "../../cli/commands/recording-terminal.ts";
import { Interrupted } from "../../cli/commands/terminal.ts";
import { runTool } from "../../tools/measuring-tools.ts";
import { LOADS, POLICIES, type PolicyCase } from "../../tools/policies/cases.ts";
import { runGrid } from "../../tools/policies/run-grid.ts";
import { descendantsOf, endOf, leftOf, startCommand, writeCells } from "./command.fixture.ts";
import { holdJson } from "./json-shapes.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab interruption "));
after(() => rmSync(folder, { recursive: true }));

const browser = findBrowser();
// Only the last test needs a browser.
process.env["PROTOLAB_BROWSER"] = "none";

/** Returns a terminal that sends Ctrl-C as soon as the progress line contains `word`. */
function pressedAt(word: string): RecordingTerminal {
  const terminal = recordingTerminal();
  const watch = (text: string): void => {
    if (text.includes(word)) terminal.controller.abort(new Interrupted("SIGINT"));
  };
  return {
    ...terminal,
    status: watch,
    err(text) {
      terminal.err(text);
      watch(text);
    },
  };
}

test("an interrupted notebook writes its partial outputs to separate files and leaves the originals unchanged", async () => {
  const begun = join(folder, "begun");
  const copy = join(folder, "copy.ipynb");
  const report = join(folder, "report");
  mkdirSync(report);
  const whole = [copy, join(report, "slow.html")]; // Outputs of an earlier, complete run.
  for (const path of whole) writeFileSync(path, "whole");
  const file = writeCells(
    join(folder, "slow.ipynb"),
    "console.log('first');",
    `import { writeFileSync } from "node:fs";\nconsole.log('second');\nwriteFileSync(${JSON.stringify(begun)}, "");\nawait new Promise((done) => setTimeout(done, 300_000));`,
    "console.log('third');",
  );
  const before = readFileSync(file);
  const child = startCommand(["notebook", file, "--out", copy, "--report", report]);
  while (!existsSync(begun) && child.exitCode === null) await wait(100);
  const started = descendantsOf(child.pid as number);
  if (process.platform !== "win32") assert.ok(started.length > 0, "the kernel is a process of its own");
  child.kill("SIGINT");
  assert.equal(await endOf(child), 130);
  assert.deepEqual(await leftOf(started), []);
  assert.deepEqual(readFileSync(file), before);
  type Outputs = { readonly cells: readonly { readonly outputs: readonly Record<string, unknown>[] }[] };
  for (const path of whole) assert.equal(readFileSync(path, "utf8"), "whole");
  const { cells } = JSON.parse(readFileSync(failedFile(copy), "utf8")) as Outputs;
  assert.deepEqual(
    cells.map(({ outputs }) => outputs.map((one) => one["ename"] ?? one["text"])),
    [[["first\n"]], [["second\n"], "Interrupted"], []],
  );
  assert.match(readFileSync(join(report, "slow.failed.html"), "utf8"), /first/);
  assert.ok(!readdirSync(folder, { recursive: true }).some((name) => String(name).endsWith(".tmp")));
});

test("interrupted reproduce and check commands print their finished results as valid JSON", async () => {
  const tables = ["queue_erlang_c", "queue_forkjoin_nelson_tantawi"];
  const reproduce = pressedAt("queue_forkjoin");
  assert.equal(await runCli(["reproduce", ...tables, "--json"], reproduce), 130);
  const rows = JSON.parse(reproduce.written.out) as { readonly table: string }[];
  assert.deepEqual([...new Set(rows.map(({ table }) => table))], ["queue_erlang_c"]);
  const check = pressedAt("% raft");
  const little = ["--walks", "21000", "--schedules", "0", "--workers", "1", "--json"];
  assert.equal(await runCli(["check", "paxos", "raft", ...little], check), 130);
  const counted = JSON.parse(check.written.out) as { readonly protocol: string }[];
  holdJson("check", counted);
  assert.deepEqual(
    counted.map(({ protocol }) => protocol),
    ["paxos"],
  );
});

test("an interrupted policies command evaluates its finished points, which match an uninterrupted run", async () => {
  const policies = ["random", "round-robin"].map(
    (name) => POLICIES.find(({ policy }) => policy === name) as PolicyCase,
  );
  const small = { policies, sizes: [2], loads: LOADS.slice(0, 1), effort: 0.02, messages: false, workers: 1 };
  const stop = new AbortController();
  const part = await runGrid({
    ...small,
    signal: stop.signal,
    progress: (_, text) => void (text.startsWith("round-robin") && stop.abort(new Interrupted("SIGINT"))),
  });
  const all = await runGrid({ ...small, signal: new AbortController().signal });
  assert.deepEqual([part.complete, part.points, all.complete, all.rows.length], [false, 2, true, 2]);
  assert.deepEqual([part.rows, part.orders, all.orders.length], [all.rows.slice(0, 1), [], 1]);
  const early = recordingTerminal();
  early.controller.abort(new Interrupted("SIGTERM"));
  assert.equal(await runTool(["policies", "random", "--workers", "1"], early), 143);
  assert.equal(early.written.out, "stopped: 0 of 12 points are finished\n");
});

thorough("an interrupted bench command reports its finished workloads", async () => {
  const file = join(folder, "bench", "rows.json");
  const words = ["bench", "random", "event-queue", "--quick", "--runs", "1"];
  const stopped = pressedAt("event-queue");
  assert.equal(await runTool([...words, "--out", file], stopped), 130);
  assert.match(stopped.written.out, /^workload .*\nrandom .*\nstopped: 1 of 2 workloads are finished\n/s);
  assert.ok(stopped.written.out.includes(file), stopped.written.out);
  const rows = JSON.parse(readFileSync(file, "utf8")) as { readonly workload: string }[];
  assert.deepEqual([...new Set(rows.map(({ workload }) => workload))], ["random"]);
});

test("an interrupted export reports the files written and leaves no browser running", {
  skip: browser === undefined ? "no Chromium on this machine" : false,
}, async () => {
  process.env["PROTOLAB_BROWSER"] = browser?.path;
  const figures = join(folder, "figures");
  const drawn = join(folder, "drawn");
  mkdirSync(figures);
  const figure = JSON.stringify({ data: [{ x: [1, 2], y: [1, 3] }], layout: {}, config: {} });
  for (let i = 0; i < 300; i++) writeFileSync(join(figures, `f${i}.json`), figure);
  const child = startCommand(["export", figures, "--formats", "svg,png", "--out", drawn]);
  let out = "";
  child.stdout?.on("data", (text) => {
    out += String(text);
  });
  while (
    child.exitCode === null &&
    !(existsSync(drawn) && readdirSync(drawn).some((f) => f.endsWith(".png")))
  )
    await wait(50);
  const started = descendantsOf(child.pid as number);
  child.kill("SIGINT");
  assert.equal(await endOf(child), 130);
  const files = readdirSync(drawn).filter((name) => name !== ".protolab-files.json");
  assert.ok(files.length < 600 && !files.some((name) => name.endsWith(".tmp")), `${files.length} files`);
  assert.match(out, new RegExp(`stopped: ${files.length} files were written`));
  if (process.platform !== "win32") assert.ok(started.length > 0);
  assert.deepEqual(await leftOf(started), []);
});
