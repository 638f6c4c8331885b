/**
 * Checks that files written by released versions can still be read in full. They must never be regenerated.
 *
 * `data/golden/stored` was written by the first release (commit 67cb453). It holds a study's folder without its
 * charts and report, a complete and a truncated journal, and an executed notebook. Its subfolder `8065473` has
 * that release's result and journal of the same study, an imported deployment, and a testbed file. `b19407f` has a
 * calibration, and the list of written files from its folder. `faf54f4` has calibrations with and without a
 * distribution, and the result of a user's simulation. `a37526f7` has a calibration of format 2, a result with closed
 * forms, and a recovery copy of the executed notebook. `7044cb0a` has a result with closed forms, its journal, an
 * executed notebook, and results and calibrations with keys that have since been renamed. The last four have
 * `experiments.json`, for `stored-calibrations.slow.test.ts`. `0.7.0` has a result with an equation, listed steps, and
 * a role's load, its journal, and an executed notebook. `f5f6188b` has a result of reads and writes with listed items, its
 * journal, a result of PBFT, and a derived model.
 */
import assert from "node:assert/strict";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { after, test } from "node:test";
import type { Calibration } from "../../../lib/core/spec/calibration.ts";
import { removeIfUnedited } from "../../../lib/files/output-folder.ts";
import { WRITTEN_FILES } from "../../../lib/files/written-files.ts";
import { readDataFile } from "../../../lib/input/data-file.ts";
import { RecoveryCopies } from "../../../lib/lab/server/recovery-copies.ts";
import type { RunSummary } from "../../../lib/measure/estimation/task.ts";
import { joined, notebookText, parseNotebook, readNotebook } from "../../../lib/notebook/notebook-file.ts";
import { isOutOfDate } from "../../../lib/notebook/out-of-date.ts";
import { notebookReport } from "../../../lib/notebook/report/report.ts";
import { readJournal, storedRunAt } from "../../../lib/runs/journal.ts";
import { scenario } from "../../../lib/scenario/scenario.ts";
import { readStoredResult } from "../../../lib/study/stored-result.ts";
import { study } from "../../../lib/study/study.ts";
import { defaultFigures } from "../../../lib/views/plots/result-figure-set.ts";
import { runCli } from "../../cli/cli.ts";
import { recordingTerminal } from "../../cli/commands/recording-terminal.ts";

const STORED = join("data", "golden", "stored");
const LATER = join(STORED, "8065473");
const SHORT = { seed: 1, workers: 1, progress: false, runs: 5, operations: 200, warmUp: 20 };
const folder = mkdtempSync(join(tmpdir(), "protolab-stored-"));
after(() => rmSync(folder, { recursive: true }));

type Json = Record<string, unknown>;
const readJson = (path: string): Json => JSON.parse(readFileSync(path, "utf8")) as Json;

/** Asserts that `now` has every field of `before`, with the same value. Extra fields are allowed. */
function holds(now: unknown, before: unknown, path: string): void {
  if (before === null || typeof before !== "object") {
    assert.deepEqual(now, before, path);
    return;
  }
  assert.ok(now !== null && typeof now === "object", `${path} is gone`);
  for (const [name, value] of Object.entries(before)) {
    assert.ok(Object.hasOwn(now, name), `${path}.${name} is gone`);
    holds((now as Json)[name], value, `${path}.${name}`);
  }
}

test("a stored result keeps all its rows, settings, comparisons, figures, and provenance", () => {
  const path = join(STORED, "study", "result.json");
  const result = readStoredResult(path);
  const { format, ...now } = JSON.parse(JSON.stringify(result)) as Json;
  assert.equal(format, 1);
  holds(now, readJson(path), "result");
  assert.deepEqual(Object.keys(defaultFigures(result)), [
    "commitLatency",
    "comparison-leaderCommitLatency",
    "attribution",
  ]);
  const { started, ended, workers } = readJson(join(STORED, "study", "provenance.json"));
  assert.deepEqual(
    [result.facts.started.toISOString(), result.facts.ended.toISOString(), result.facts.workers],
    [started, ended, workers],
  );
  assert.match(result.table().toString(), /200 +1 KiB +11\.132 ± 0\.012 .* agrees/);
});

test("export writes the same tables as the release did", async () => {
  const before = join(STORED, "study");
  const terminal = recordingTerminal();
  const words = ["export", before, "--out", folder, "--formats", "csv,parquet"];
  assert.equal(await runCli(words, terminal), 0, terminal.written.err);
  const [old, now] = [before, folder].map((where) => readDataFile(join(where, "rows.csv")));
  for (const [i, column] of old.columns.entries()) {
    const at = now.columns.indexOf(column);
    assert.ok(at >= 0, `column ${column} is gone`);
    const cells = (table: typeof old, place: number) => table.rows.map((row) => row.cells[place]);
    assert.deepEqual(cells(now, at), cells(old, i), column);
  }
  const columns = readJson(join(folder, "columns.json")) as unknown as Json[];
  // A column's description may change, but its name, type, and unit may not.
  for (const { meaning, ...column } of readJson(join(before, "columns.json")) as unknown as Json[]) {
    const same = columns.find(({ name }) => name === column["name"]);
    holds(same, column, `columns.json: ${column["name"]}`);
    assert.equal(typeof same?.["meaning"], typeof meaning);
  }
  const provenance = (where: string): string => readFileSync(join(where, "provenance.json"), "utf8");
  assert.equal(provenance(folder), provenance(before));
});

test("a result with a missing field or a newer format is rejected with a specific message", () => {
  const stored = readJson(join(STORED, "study", "result.json"));
  const path = join(folder, "result.json");
  const refuse = (value: unknown, message: RegExp): void => {
    writeFileSync(path, JSON.stringify(value));
    assert.throws(() => readStoredResult(path), { name: "DataError", message });
  };
  for (const field of Object.keys(stored)) {
    const { [field]: _, ...less } = stored;
    refuse(less, new RegExp(`result\\.json:1: must be a study result with the field ${field}, got `));
  }
  const [first, { seen: _, ...second }] = stored["rows"] as Json[];
  refuse({ ...stored, rows: [first, second] }, /must be a study result with the field rows\[1\]\.seen, got /);
  refuse(
    { ...stored, format: 2 },
    /result\.json: format must be at most 1, got 2: this file was written by a newer version of Protolab$/,
  );
  refuse({ ...stored, format: "new" }, /result\.json: format must be a whole number >= 1, got "new"$/);
  writeFileSync(path, JSON.stringify(stored));
  writeFileSync(join(folder, "columns.json"), '[{ "format": 2, "name": "rate" }]');
  assert.throws(() => readStoredResult(path), {
    message: /columns\.json: format must be at most 1, got 2/,
  });
});

test("a stored journal yields every run that was completely written", () => {
  const seen = ["whole", "cut"].map((name) => {
    const path = join(STORED, `${name}.journal`);
    const { places, damaged, isCut } = readJournal(path, null);
    const all = [...places.values()].map((place) => storedRunAt(path, place));
    const ended = all.map((one) => {
      assert.ok(one.is === "done");
      const { ok, latencies } = one.value as RunSummary;
      assert.equal(latencies.commitLatency.moments.count, ok);
      return ok;
    });
    return [all.length, damaged, isCut, ended.reduce((sum, ok) => sum + ok, 0)];
  });
  assert.deepEqual(seen, [
    [20, 0, false, 1500],
    [6, 0, true, 600],
  ]);
});

test("a study resumes from a released journal without altering its existing bytes", async () => {
  const journal = join(folder, "cut.journal");
  copyFileSync(join(STORED, "cut.journal"), journal);
  const terminal = recordingTerminal();
  // The study is a program, so it gets the changelog's upgrade step.
  const file = join(folder, "study.ts");
  writeFileSync(file, readFileSync(join(STORED, "study.ts"), "utf8").replaceAll("Replications:", "Runs:"));
  symlinkSync(resolve("node_modules"), join(folder, "node_modules"));
  const words = ["sweep", file, "--journal", journal, "--quiet", "--json"];
  assert.equal(await runCli(words, terminal), 0, terminal.written.err);
  assert.equal((JSON.parse(terminal.written.out) as Json)["complete"], true);
  assert.match(
    terminal.written.err,
    /^(?:\S.*cut\.journal: 6 runs from another version of the simulator will be repeated, because results may differ; the journal keeps both versions\n)?$/,
  );
  const before = readFileSync(join(STORED, "cut.journal"), "latin1");
  assert.ok(readFileSync(journal, "latin1").startsWith(before));
});

test("a stored notebook keeps its outputs, shows them in its report, and is rewritten unchanged", () => {
  const path = join(STORED, "executed.ipynb");
  const notebook = readNotebook(path);
  assert.equal(notebookText(notebook), readFileSync(path, "utf8"));
  const outputs = notebook.cells.map((cell) => (cell.cell_type === "code" ? cell.outputs.length : null));
  assert.deepEqual(outputs, [null, 0, 0, 0, 1, 1, 2, null]);
  const page = notebookReport(notebook, { folder: STORED });
  for (const text of [
    "Finding 1: a write takes 11.1 ms.",
    "A write on three nodes",
    "How long does a write take?",
  ])
    assert.ok(page.includes(text), text);
  const later = { ...notebook, metadata: { ...notebook.metadata, protolab: { format: 2 } } };
  assert.throws(() => parseNotebook(notebookText(later), "later.ipynb"), {
    name: "DataError",
    message:
      /^later\.ipynb:\d+: format must be at most 1, got 2: this file was written by a newer version of Protolab$/,
  });
});

test("a result of version 0.1.0 keeps its rows and warnings, and its journal of format 2 keeps its runs", () => {
  const path = join(LATER, "result.json");
  // The summary of the warnings labels each point anew, and now writes a size as it was typed.
  const released = JSON.parse(readFileSync(path, "utf8").replaceAll("value 977 KiB,", "value 1 MB,"));
  holds(JSON.parse(JSON.stringify(readStoredResult(path))), released, "result");
  const journal = join(LATER, "whole.journal");
  const { places, damaged, isCut } = readJournal(journal, null);
  const done = [...places.values()].filter((place) => storedRunAt(journal, place).is === "done");
  assert.deepEqual([done.length, damaged, isCut], [20, 0, false]);
});

test("a stored deployment and a stored testbed give the latencies that the release simulated", async () => {
  const warmUp = { rule: "fixed", operations: 20 } as const;
  const short = { operations: 200, warmUp, minRuns: 5, maxRuns: 5 };
  const stored = [
    [scenario(join(LATER, "shop.json"), { rate: "5/s" }), 0.1564152947219339],
    [
      scenario("raft", { testbed: join(LATER, "testbed.json"), jitterMode: "independent" }),
      // The release gave 0.6 ns more, because its waiting messages shared no packets.
      0.0046240698155475225,
    ],
  ] as const;
  for (const [definition, released] of stored) {
    const { rows } = await study(definition).run({ seed: 1, workers: 1, progress: false, ...short });
    const mean = rows[0].measures["clientLatency"]?.mean ?? Number.NaN;
    assert.ok(Math.abs(mean / released - 1) < 1e-9, `${definition.title}: ${mean} s`);
  }
});

test("stored calibrations give the values that they were fitted to, at their fitted points", async () => {
  const light = { rate: "10/s", rtt: "1 ms" };
  const stored = [
    ["b19407f/calibration.json", { users: 8, rtt: "1 ms" }],
    ["faf54f4/calibration.json", { users: 8, rtt: "1 ms" }],
    ["faf54f4/varying-calibration.json", light],
    ["a37526f7/varying-calibration.json", light],
    ["7044cb0a/calibration.json", { ...light, rpcTimeout: "300 ms", clients: "leader", keys: 1 }, "epaxos"],
  ] as const;
  for (const [name, settings, system = "raft"] of stored) {
    const calibration = join(STORED, name);
    const [{ format: _, ...fit }] = readJson(calibration) as unknown as (Calibration & Json)[];
    const cluster = study(
      scenario(system, { clients: "leader", ...settings, transport: "ideal", calibration }),
    );
    const measured = await cluster.run({ ...SHORT, measure: fit.metric });
    assert.deepEqual([...measured.calibrations], [fit], name);
    assert.equal(measured.records()[0].estimate?.toPrecision(9), fit.simulated.toPrecision(9), name);
    const swept = await cluster.sweep({ nodes: [3, 5] }).run({ ...SHORT, measure: fit.metric });
    assert.deepEqual(swept.calibrations[0].points, [{ nodes: 3 }], name);
    assert.deepEqual(
      swept.records().map(({ fitted }) => fitted),
      [true, undefined],
      name,
    );
  }
});

test("a result of version 0.4.0 keeps its distributions, its computed column, and its protocol's metric", () => {
  const path = join(STORED, "faf54f4", "result.json");
  const result = readStoredResult(path);
  holds(JSON.parse(JSON.stringify(result)), readJson(path), "result");
  const [{ measures }] = readJson(path)["rows"] as { readonly measures: Record<string, { mean: number }> }[];
  assert.equal(result.record({ servers: 1 }, "stay").estimate, measures["stay"].mean);
  assert.match(String(result.table()), /doubled \[ms\] +stay \[ms\].*\n.*\n +1 +29 ± 13 +14\.3 ± 6\.3 /);
  // The simulation is not defined here, so the curves can only come from the field `kept`.
  assert.match(result.cdfPlot({ y: "stay" }).caption, /250 simulated samples/);
});

test("a result of version 0.5.0 keeps its closed forms, its lag, and its computed column", () => {
  const path = join(STORED, "a37526f7", "result.json");
  const stored = readJson(path);
  const result = readStoredResult(path);
  holds(JSON.parse(JSON.stringify(result)), stored, "result");
  holds(result.closedForms, stored["closedForms"], "closedForms");
  assert.ok(result.agrees({ metrics: "commitLatency" }));
  const [{ measures }] = stored["rows"] as { readonly measures: Record<string, { mean: number }> }[];
  for (const metric of ["replicaLag", "perNode"])
    assert.equal(result.record({ nodes: 3 }, metric).estimate, measures[metric].mean);
});

test("a result of version 0.6.0 keeps its rows and closed forms, and its journal keeps its runs", () => {
  const path = join(STORED, "7044cb0a", "result.json");
  const result = readStoredResult(path);
  holds(JSON.parse(JSON.stringify(result)), readJson(path), "result");
  holds(result.closedForms, readJson(path)["closedForms"], "closedForms");
  const journal = join(STORED, "7044cb0a", "whole.journal");
  const { places, damaged, isCut } = readJournal(journal, null);
  const done = [...places.values()].filter((place) => storedRunAt(journal, place).is === "done");
  assert.deepEqual([done.length, damaged, isCut], [10, 0, false]);
});

test("a result of version 0.7.0 keeps its equation, its steps, and a role's load; so do its journal and a notebook", () => {
  const path = join(STORED, "0.7.0", "result.json");
  const result = readStoredResult(path);
  holds(JSON.parse(JSON.stringify(result)), readJson(path), "result");
  assert.match(
    String(result.table()),
    /utilization of the busiest follower[\s\S]*formula: commitLatency = rtt/,
  );
  assert.equal(result.closedForms[0].items?.sections[0].title, "Steps of a write");
  const journal = join(STORED, "0.7.0", "whole.journal");
  const { places, damaged, isCut } = readJournal(journal, null);
  const done = [...places.values()].filter((place) => storedRunAt(journal, place).is === "done");
  assert.deepEqual([done.length, damaged, isCut], [10, 0, false]);
  const notebook = join(STORED, "0.7.0", "executed.ipynb");
  assert.equal(notebookText(readNotebook(notebook)), readFileSync(notebook, "utf8"));
  assert.match(notebookReport(readNotebook(notebook), { folder: STORED }), /<table[\s\S]*<svg/);
});

test("a result with listed items keeps them and its clients, whose writes crossed no link; its journal keeps its runs", () => {
  const path = join(STORED, "f5f6188b", "result.json");
  const result = readStoredResult(path);
  holds(JSON.parse(JSON.stringify(result)), readJson(path), "result");
  holds(result.closedForms, readJson(path)["closedForms"], "closedForms");
  assert.match(String(result.closedForms), /Steps of a write[\s\S]*Work of the leader/);
  const { readsCrossLink, writesCrossLink } = result.rows[0].workload;
  assert.deepEqual([readsCrossLink, writesCrossLink], [true, undefined]);
  // This chart simulates the runs again, and refuses any that differs.
  assert.ok(result.breakdownPlot().data.length > 0);
  const journal = join(STORED, "f5f6188b", "whole.journal");
  const { places, damaged, isCut } = readJournal(journal, null);
  const done = [...places.values()].filter((place) => storedRunAt(journal, place).is === "done");
  assert.deepEqual([done.length >= 10, done.length, damaged, isCut], [true, places.size, 0, false]);
});

test("a stored result of PBFT keeps the clients that trusted their nearest replica, so its runs repeat", () => {
  const path = join(STORED, "f5f6188b", "pbft-result.json");
  const result = readStoredResult(path);
  holds(JSON.parse(JSON.stringify(result)), readJson(path), "result");
  const { replies, forwarding } = result.rows[0].system.settings;
  assert.deepEqual([replies, forwarding], ["contact", true]);
  assert.ok(result.breakdownPlot().data.length > 0);
});

test("a derived model with items gives the released latencies, which hold for the clients of its release", async () => {
  const chain = scenario("chain", { payload: "4 kB", nodes: 4, rate: 2000, clients: "leader" });
  const { rows } = await study(chain)
    .compareWith(join(STORED, "f5f6188b", "chain-model.ts"))
    .run(SHORT);
  assert.deepEqual(
    rows[0].comparisons.map(({ prediction, verdict }) => [prediction?.toPrecision(12), verdict]),
    [
      ["0.000895738416558", "agrees"],
      ["0.00114697041656", "agrees"],
    ],
  );
});

test("results and calibrations with former keys get the present names, and their runs repeat", async () => {
  const read = (name: string) => readStoredResult(join(STORED, "7044cb0a", `${name}-result.json`));
  const log = read("log");
  const text = readFileSync(join(STORED, "7044cb0a", "log-result.json"), "utf8");
  holds(
    JSON.parse(JSON.stringify(log)),
    JSON.parse(text.replaceAll("untilConsumed", "endToEndLatency")),
    "log",
  );
  assert.match(log.cdfPlot({ y: "endToEndLatency" }).caption, /492 to 494 simulated/);

  const { maxBatchSize, kvCacheTokens, ...others } = read("llm").rows[0].system.settings;
  assert.deepEqual([maxBatchSize, kvCacheTokens, "memory" in others], [8, 20000, false]);
  const epaxos = read("epaxos");
  assert.deepEqual(
    epaxos.rows.map(({ system }) => system.settings.rpcTimeout),
    [0.1, 1],
  );
  // This chart simulates the runs again, and refuses any that differs.
  assert.ok(epaxos.breakdownPlot().data.length > 0);

  const calibration = join(STORED, "7044cb0a", "log-calibration.json");
  const { calibrations } = await study(
    scenario("log", { rate: "10/s", transport: "ideal", calibration }),
  ).run(SHORT);
  assert.deepEqual([calibrations[0].metric, calibrations[0].points], ["endToEndLatency", [{}]]);
});

test("a notebook of version 0.6.0 keeps its outputs and its mark, and a save only joins the lines of its picture", () => {
  const path = join(STORED, "7044cb0a", "executed.ipynb");
  const saved = notebookText(readNotebook(path));
  assert.equal(saved, readFileSync(path, "utf8").replace(/(?<="image\/png": )\[\s*(".*")\s*\]/, "$1"));
  assert.match(saved, /"image\/png": "iVBOR/);
  for (const notebook of [readNotebook(path), parseNotebook(saved, path)]) {
    const marked = notebook.cells.filter((cell) => cell.cell_type === "code" && isOutOfDate(cell));
    assert.deepEqual(
      marked.map(({ id }) => id),
      ["picture"],
    );
    assert.match(notebookReport(notebook, { folder: STORED }), /The default model agrees[\s\S]*base64,iVBOR/);
  }
});

test("a recovery copy of version 0.5.0 is offered with its edit and its outputs", () => {
  const own = mkdtempSync(join(folder, "recovered-"));
  const file = join(own, "notes.ipynb");
  const copies = join(own, ".protolab", "recovery", "notes.ipynb");
  mkdirSync(copies, { recursive: true });
  copyFileSync(join(STORED, "executed.ipynb"), file);
  copyFileSync(join(STORED, "a37526f7", "recovery-copy.ipynb"), join(copies, "tab.ipynb"));
  const [title, ...others] = new RecoveryCopies(file).read("tab")?.notebook.cells ?? [];
  assert.equal(joined(title.source), "# An unsaved title");
  assert.deepEqual(others, readNotebook(file).cells.slice(1));
});

test("a list of written files of version 0.3.0 still tells Protolab's files from edited ones", () => {
  const own = mkdtempSync(join(folder, "listed-"));
  const file = join(own, "calibration.json");
  const text = readFileSync(join(STORED, "b19407f", "calibration.json"), "utf8");
  const kept = [`${text} `, text].map((content) => {
    copyFileSync(join(STORED, "b19407f", "protolab-files.json"), join(own, WRITTEN_FILES));
    writeFileSync(file, content);
    removeIfUnedited(file);
    return existsSync(file);
  });
  assert.deepEqual(kept, [true, false]);
});
