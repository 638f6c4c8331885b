/** Checks that the commands and the library produce the same numbers. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { codePath } from "../../../lib/files/package-paths.ts";
import { closeWorkers } from "../../../lib/runs/threads.ts";
import { scenario } from "../../../lib/scenario/scenario.ts";
import { study } from "../../../lib/study/study.ts";
import { runCli } from "../cli.ts";
import { recordingTerminal } from "./recording-terminal.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-by-name-"));
after(() => rmSync(folder, { recursive: true, force: true }));
after(closeWorkers);
process.env["PROTOLAB_BROWSER"] = "none";

const SHORT = ["seed=1", "operations=300", "warmUp=50", "runs=5", "--workers", "1", "--quiet"];
const SETTINGS = { seed: 1, operations: 300, warmUp: 50, runs: 5 };

async function run(...words: string[]): Promise<{ code: number; out: string; err: string }> {
  const terminal = recordingTerminal();
  return { code: await runCli(words, terminal), ...terminal.written };
}

async function json(...words: string[]): Promise<Record<string, unknown>> {
  const { code, out, err } = await run(...words, "--json");
  assert.equal(code, 0, err);
  return JSON.parse(out);
}

const plain = (value: unknown): unknown => JSON.parse(JSON.stringify(value));
const OPTIONS = { seed: 1, workers: 1, progress: false } as const;

test("simulate shows the model and matches a study of the same scenario", async () => {
  const [row] = (await study(scenario("etcd", { ...SETTINGS, rtt: "10 ms" })).run(OPTIONS)).rows;
  const { comparisons } = await json("simulate", "etcd", "rtt=10ms", ...SHORT);
  assert.deepEqual([comparisons, row.comparisons[0].verdict], [plain(row.comparisons), "agrees"]);
  const { out } = await run("simulate", "raft", ...SHORT);
  assert.match(
    out,
    /\nmodel leaderCommitLatency, tolerance 10%\n {2}commit latency +5\d\d\S* us +error .* agrees\n/,
  );
});

test("a sweep produces the same rows in one run, in parts, and through the library", async () => {
  const store = join(folder, "my-store.ts");
  cpSync("scripts/cli/new-project/my-store.ts", store);
  const words = ["sweep", `raft,${store}`, "--over", "rate=200/s,400/s", ...SHORT];
  const { rows } = (await json(...words)) as { rows: unknown[] };
  const out = join(folder, "parts");
  for (const part of ["1/2", "2/2"]) await json(...words, "--part", part, "--out", out);
  assert.deepEqual((await json("collect", out, "--workers", "1", "--quiet")).rows, rows);
  assert.match(readFileSync(join(out, "parts", "sweep.ts"), "utf8"), /scenario\(\["raft", own1\], /);
  const library = await study(scenario(["raft", "my-store"], SETTINGS))
    .sweep({ rate: [200, 400] })
    .run(OPTIONS);
  assert.deepEqual([rows.length, plain(library.rows)], [4, rows]);
});

test("difference, sensitivity, and check accept a product", async () => {
  const quick = ["seed=1", "operations=300", "precision=0.5", "--workers", "1", "--quiet"];
  const slower = await run("difference", "etcd", "--design", "nodes=3", "--design", "nodes=9", ...quick);
  assert.match(slower.out, /^nodes=9 is .* slower than nodes=3/);
  const varied = await run("sensitivity", "etcd", "--vary", "rtt=±20%", "--no-simulate", ...quick);
  assert.match(varied.out, /rtt/, varied.err);
  const checked = await run(
    "check",
    "etcd",
    "--walks",
    "20",
    "--schedules",
    "0",
    "--workers",
    "1",
    "--quiet",
  );
  assert.match(checked.out, /^raft\n +20 walks +0 violations/);
});

test("model --over sweeps and plots a model without simulating", async () => {
  const file = join(folder, "mm1.svg");
  const over = ["--over", "arrivalRate=500/s,900/s,1200/s", "--plot", "responseTime", "--out", file];
  const { rows } = (await json("model", "mm1", "serviceTime=1ms", ...over)) as {
    rows: { outputs: { responseTime: number } | null }[];
  };
  assert.deepEqual(
    rows.map(({ outputs }) => outputs?.responseTime.toFixed(4)),
    ["0.0020", "0.0100", undefined],
  );
  assert.match(readFileSync(file, "utf8"), /response time \[ms\]/);
});

test("an invalid sweep is rejected with the cause", async () => {
  for (const [words, expected] of [
    [["raft"], /^protolab: sweep: --over is missing/],
    [["raft", "--over", "rate=1/s,2/s", "rate=5/s"], /rate must be either set or swept/],
    [["zab,station", "--over", "nodes=3,5", "preVote=true"], /sweep zab, station: unknown setting "preVote"/],
    [["raft", "--over", "rtt=1,2", "seed=1"], /^protolab: sweep: rtt needs a unit/],
    [["study.ts", "--set", "rate=5/s", "--part", "1/2", "--out", folder], /put the settings in study\.ts/],
  ] as const)
    assert.match((await run("sweep", ...words)).err, expected);
});

test("a printed sweep keeps its seed and options, and gives the same rows", async () => {
  const small = ["operations=300", "warmUp=50", "--workers", "1", "--quiet"];
  for (const [i, stated] of [["seed=4"], ["--seed", "4", "--precision", "0.3"]].entries()) {
    const words = ["sweep", "raft", "--over", "nodes=3,5", ...small, ...stated];
    const file = join(folder, `printed-${i}.mts`);
    const library = JSON.stringify(codePath("lib/index.ts"));
    writeFileSync(file, (await run(...words, "--print-script")).out.replace('"protolab"', library));
    const direct = await json(...words);
    const printed = await json("sweep", file, "--workers", "1");
    assert.deepEqual([printed["settings"], printed["rows"]], [direct["settings"], direct["rows"]]);
  }
});

test("a sweep still writes its files if the reader of its output has left", () => {
  const out = join(folder, "piped");
  const command = `"$0" scripts/protolab.mjs sweep raft --over nodes=3,5 ${SHORT.join(" ")} --out "$1" | true`;
  execFileSync("sh", ["-c", command, process.execPath, out], { timeout: 120_000 });
  assert.equal(
    readFileSync(join(out, "rows.csv"), "utf8")
      .trim()
      .split("\n")
      .filter((line) => /^\d/.test(line)).length,
    2,
  );
});

test("a sweep of a file with a system says that --over is missing", async () => {
  const file = join(folder, "only-system.mjs");
  writeFileSync(
    file,
    'import { simulation } from "protolab";\nexport default simulation("only-system", {}, function* () {});\n',
  );
  const { code, err } = await run("sweep", file);
  assert.equal(code, 2);
  assert.match(err, /exports a system and no study; add --over/);
});

test("size takes a sweep's run options as flags", async () => {
  const journal = join(folder, "size.jsonl");
  const question = ["size", "station", "--find", "servers=1:2", "--meet", "clientLatency <= 5 ms", "seed=1"];
  const short = ["serviceTime=1ms", "rate=100/s", "--operations", "200", "--warm-up", "50", "--workers", "1"];
  const { tried } = await json(...question, ...short, "--runs", "6", "--on", "threads", "--journal", journal);
  assert.equal((tried as { operations: number }[])[0].operations, 6 * 250);
  assert.notEqual(readFileSync(journal, "utf8"), "");
  const { code, err } = await run(...question, ...short, "--runs", "3", "--on", "2s", "arrivals=on-off");
  assert.equal(code, 0, err);
  assert.match(err, /size: runs=3 has no effect/);
});
