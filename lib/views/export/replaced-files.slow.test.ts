/** An export keeps the user's files. */
import assert from "node:assert/strict";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { BACKUPS } from "../../files/output-folder.ts";
import { WRITTEN_FILES } from "../../files/written-files.ts";
import { scenario } from "../../scenario/scenario.ts";
import { readStoredResult } from "../../study/stored-result.ts";
import { study } from "../../study/study.ts";
import type { StudyResult } from "../../study/study-result.ts";
import type { ExportOptions } from "./result-export.ts";

const root = mkdtempSync(join(tmpdir(), "protolab-replaced-"));

const RUN = { seed: 1, workers: 1, progress: false } as const;
const SHORT = { runs: 5, operations: 100, warmUp: 10 };
const QUIET_FORMATS = { formats: ["csv", "json", "tex", "svg"] } as const;
const QUIET = { ...QUIET_FORMATS, warn: () => {}, onFile: () => {} } as const;

const sweep = (names: string | string[], settings = {}) =>
  study(scenario(names, { ...SHORT, ...settings }))
    .sweep({ rate: [100, 200] })
    .run(RUN);
const chartsIn = (folder: string): string[] =>
  readdirSync(join(folder, "figures")).filter((name) => name.endsWith(".svg"));
const pair = await sweep(["raft", "chain"]);
const raft = await sweep("raft");

/** Exports a result, and returns the outcome with its messages. */
async function exported(result: Pick<StudyResult, "export">, folder: string, options: ExportOptions = {}) {
  const lines: string[] = [];
  const changes = await result.export(folder, { warn: (line) => lines.push(line), onFile() {}, ...options });
  return { ...changes, said: lines.join("\n") };
}
const textOf = (...path: string[]): string => readFileSync(join(...path), "utf8");
const whole = join(root, "whole");
await exported(pair, whole);
// A hook that is registered before a long `await` can run before the tests do.
after(() => rmSync(root, { recursive: true }));
/** Returns a copy of the folder that holds the full export of `pair`. */
function copyOfWhole(name: string): string {
  cpSync(whole, join(root, name), { recursive: true });
  return join(root, name);
}

test("a full export removes the unedited files of an earlier full export, and names them", async () => {
  const folder = copyOfWhole("replaced");
  for (const name of ["mine.svg", "clientLatency.pdf"]) writeFileSync(join(folder, "figures", name), "mine");
  const { removed, stale, backups, said } = await exported(raft, folder);
  assert.deepEqual(chartsIn(folder), [
    "commitLatency.svg",
    "comparison-leaderCommitLatency.svg",
    "latency-load.svg",
    "mine.svg",
  ]);
  assert.ok(removed?.includes(join(folder, "figures", "clientLatency.caption.tex")));
  assert.match(
    said,
    /^export: the previous result\.json is now .*\nexport: removed from .*figures\/clientLatency\.svg/,
  );
  assert.deepEqual(stale, [
    join(folder, "figures", "clientLatency.pdf"),
    join(folder, "figures", "mine.svg"),
  ]);
  assert.deepEqual(backups, [join(folder, BACKUPS, "1", "result.json")]);
  assert.equal(
    (await exported(raft, folder)).said,
    `export: still from another result in ${folder}: figures/clientLatency.pdf`,
  );
});

test("a folder of an older release loses nothing, and its charts are named each time", async () => {
  const unversioned = { result: "0", files: { "table.tex": null, "figures/clientLatency.svg": null } };
  for (const list of [undefined, unversioned]) {
    const folder = copyOfWhole(`older-${list === undefined}`);
    if (list === undefined) rmSync(join(folder, WRITTEN_FILES));
    else writeFileSync(join(folder, WRITTEN_FILES), JSON.stringify(list));
    const { removed, said } = await exported(raft, folder);
    assert.equal(removed, undefined);
    assert.ok(chartsIn(whole).every((name) => chartsIn(folder).includes(name)));
    assert.equal(textOf(folder, BACKUPS, "1", "result.json"), textOf(whole, "result.json"));
    for (const text of [said, (await exported(raft, folder, { formats: ["csv"] })).said])
      assert.match(text, /possibly stale: .*figures\/clientLatency\.svg/);
  }
});

test("two results put their named charts into one folder", async () => {
  const folder = join(root, "named");
  await exported(pair, folder, { formats: ["svg"], figures: { scaling: pair.plot() } });
  const { said } = await exported(raft, folder, { formats: ["svg"], figures: { load: raft.plot() } });
  assert.match(said, /still from another result in .*figures\/scaling\.svg/);
  await exported(raft, folder);
  assert.ok(["scaling.svg", "load.svg"].every((name) => chartsIn(folder).includes(name)));
});

test("a chart of another result leaves the data and its provenance", async () => {
  const folder = copyOfWhole("added");
  const { said } = await exported(raft, folder, { formats: ["svg"], figures: { more: raft.plot() } });
  for (const name of ["result.json", "rows.csv", "table.tex", "numbers.tex", "provenance.json"]) {
    assert.equal(textOf(folder, name), textOf(whole, name));
    assert.ok(said.includes(name));
  }
});

test("the full export of another kind of result removes none of a sweep's files", async () => {
  const folder = copyOfWhole("kinds");
  const effects = await study(scenario("raft")).sensitivity({ rtt: ["1 ms", "2 ms"] }, RUN);
  assert.equal((await effects.export(folder, { warn() {}, onFile() {} })).removed, undefined);
  assert.equal(textOf(folder, "result.json"), textOf(whole, "result.json"));
  assert.equal(textOf(folder, BACKUPS, "1", "rows.csv"), textOf(whole, "rows.csv"));
});

test("a user's files are copied before they are overwritten, and no copy replaces another", async () => {
  const folder = join(root, "paper");
  mkdirSync(folder);
  writeFileSync(join(folder, "rows-measured.csv"), "mine");
  for (const number of ["1", "2"]) {
    writeFileSync(join(folder, "references.bib"), `@book{mine${number}}`);
    const copy = join(folder, BACKUPS, number, "references.bib");
    assert.ok((await exported(raft, folder, { formats: ["csv", "tex"] })).said.includes(copy));
  }
  assert.deepEqual(
    [
      textOf(folder, "rows-measured.csv"),
      ...["1", "2"].map((n) => textOf(folder, BACKUPS, n, "references.bib")),
    ],
    ["mine", "@book{mine1}", "@book{mine2}"],
  );
});

test("a stored result counts as the same one, and keeps its provenance", async () => {
  const folder = copyOfWhole("again");
  const { said } = await exported(readStoredResult(join(folder, "result.json")), folder, QUIET_FORMATS);
  assert.equal(said, "");
  assert.equal(textOf(folder, "provenance.json"), textOf(whole, "provenance.json"));
});

test("saving a chart or a table copies only edited and unknown files", async (t) => {
  const folder = join(root, "saved");
  const lines: string[] = [];
  t.mock.method(console, "error", (line: string) => lines.push(line));
  const save = (result: typeof raft) =>
    Promise.all([result.plot().save(join(folder, "x.svg")), result.table().save(join(folder, "x.tex"))]);
  await save(pair);
  await save(raft);
  assert.deepEqual(lines, []);
  writeFileSync(join(folder, "x.caption.tex"), "My own caption.");
  await save(raft);
  const copy = join(folder, BACKUPS, "1", "x.caption.tex");
  assert.deepEqual(
    [lines, textOf(copy)],
    [[`Note: the previous x.caption.tex is now ${copy}`], "My own caption."],
  );
});

const hasOtherDevice = existsSync("/dev/shm") && statSync("/dev/shm").dev !== statSync(root).dev;
test("charts arrive in a linked folder, also on another file system", async (t) => {
  const folder = join(root, "linked");
  const linked = mkdtempSync(join(hasOtherDevice ? "/dev/shm" : root, "figs-"));
  t.after(() => rmSync(linked, { recursive: true }));
  mkdirSync(folder);
  symlinkSync(linked, join(folder, "figures"));
  await exported(raft, folder, { formats: ["svg"] });
  await exported(pair, folder, { formats: ["svg"] });
  assert.deepEqual(chartsIn(folder), ["clientLatency.svg", "commitLatency.svg", ...chartsIn(whole).slice(1)]);
  assert.equal(textOf(linked, "clientLatency.svg"), textOf(whole, "figures", "clientLatency.svg"));
});

test("an export does not judge a model that the table rules out", async () => {
  const folder = join(root, "ruled-out");
  const batching = { fsync: "4 ms", groupCommit: false, batchMax: 32, rate: 800 };
  const result = await study(scenario("raft", { ...SHORT, ...batching }))
    .sweep({ pipeline: [2, 16] })
    .run(RUN);
  await result.export(folder, QUIET);
  assert.equal(result.record({ pipeline: 2 }).model, null);
  assert.deepEqual(
    chartsIn(folder).filter((name) => name.startsWith("comparison")),
    [],
  );
  assert.doesNotMatch(textOf(folder, "rows.csv"), /commitLatency_verdict/);
});

test("an export says why it omits a chart", async () => {
  const result = await study(
    scenario("raft", { ...SHORT, rate: 100, retry: "1 s" }, ["crash node=1 at=1h"]),
  ).run(RUN);
  const lines: string[] = [];
  await result.export(join(root, "omitted"), { ...QUIET, warn: (line) => lines.push(line) });
  assert.match(lines.join("\n"), /^export: no chart timeline: \w/);
});
