/** Tests the command line's help, text and JSON output, and exit codes. */
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative, resolve } from "node:path";
import { after, test } from "node:test";
import { SHARED_KEYS } from "../../../lib/core/settings/shared-settings.ts";
import { codePath } from "../../../lib/files/package-paths.ts";
import { protocolIndex } from "../../../lib/protocols/index.ts";
import { runCli } from "../../cli/cli.ts";
import { recordingTerminal } from "../../cli/commands/recording-terminal.ts";
import { endOf, startCommand, writeStudy } from "./command.fixture.ts";
import { holdJson } from "./json-shapes.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab cli ä "));
after(() => rmSync(folder, { recursive: true }));
// Skip the browser, which is slow. `lib/charts/export/export.campaign.test.ts` tests its output.
process.env["PROTOLAB_BROWSER"] = "none";
const COMMANDS = [
  "models",
  "protocols",
  "model",
  "simulate",
  "size",
  "sensitivity",
  "difference",
  "derive",
  "explain",
  "place",
  "holds",
  "crossover",
  "best",
  "sweep",
  "worker",
  "notebook",
  "export",
  "kernel",
  "check",
  "reproduce",
];

async function run(...argv: readonly string[]): Promise<{ code: number; out: string; err: string }> {
  const terminal = recordingTerminal();
  const code = await runCli(argv, terminal);
  return { code, ...terminal.written };
}

async function json<T>(...argv: readonly string[]): Promise<T> {
  const { code, out, err } = await run(...argv, "--json");
  assert.equal(code, 0, err);
  return JSON.parse(out) as T;
}

test("a keyword lists the matching models and protocols, but --json needs an exact name", async () => {
  const told = async (...input: string[]): Promise<[number, string[], string]> => {
    const terminal = recordingTerminal();
    const code = await runCli(input, terminal);
    const names = terminal.written.out.split("\n").map((line) => line.split(" ")[0]);
    return [code, names.slice(0, names.indexOf("")), terminal.written.err];
  };
  const [code, locking] = await told("models", "Locking");
  assert.equal(code, 0);
  assert.ok(locking.includes("twoPhaseLocking") && !locking.includes("commitBlocking"), locking.join());
  assert.deepEqual((await told("models", "kleinrock", "--json"))[0], 2);
  assert.deepEqual((await told("protocols", "ricart agrawala"))[1], ["mutex"]);
  // The papers' own terms match too, in American or British spelling.
  for (const [words, name] of [
    ["gray presumed-abort", "commitCosts"],
    ["truetime", "commitWait"],
    ["rumor karp", "rumourRounds"],
  ])
    assert.match((await run("models", words)).out, new RegExp(`^${name} `, "m"));
});

test("every command has help with an example, and help loads nothing heavy", async () => {
  const all = await run("--help");
  assert.equal(all.code, 0);
  for (const name of COMMANDS) {
    assert.match(all.out, new RegExp(`^ {2}${name}\\b`, "m"));
    const { code, out, err } = await run(name, "--help");
    assert.deepEqual([code, err], [0, ""], name);
    assert.ok(new RegExp(`^Examples?:\n  npx protolab ${name}`).test(out), out);
    assert.match(out, /[^\n]\n$/, name);
    assert.doesNotMatch(out, /\n\n\n/, name);
    assert.doesNotMatch(out, /default:\s+\[\]/, name);
  }
  assert.match((await run("simulate", "--help")).out, /rttMatrix +instead of nodes and rtt/);
  const nothing = await run();
  assert.equal(nothing.code, 2);
  assert.match(nothing.err, /Usage: protolab/);
  assert.deepEqual(closure(codePath("scripts/cli/cli.ts")), [
    "lib/core/errors.ts",
    "lib/core/limits.ts",
    "lib/core/name-hints.ts",
    "lib/core/settings/shared-settings.ts",
    "lib/core/settings/shared/load.ts",
    "lib/core/settings/shared/machine.ts",
    "lib/core/settings/shared/row.ts",
    "lib/core/settings/shared/run.ts",
    "lib/files/package-paths.ts",
    "lib/measure/progress/progress-line.ts",
    "lib/runs/file-error.ts",
    "lib/runs/killable.ts",
    "lib/scenario/settings/help.ts",
    "lib/views/export/version.ts",
    "scripts/cli/cli.ts",
    "scripts/cli/command-groups.ts",
    "scripts/cli/commands/command-errors.ts",
    "scripts/cli/commands/describe-error.ts",
    "scripts/cli/commands/json-shapes.ts",
    "scripts/cli/commands/lab-commands.ts",
    "scripts/cli/commands/notebook-commands.ts",
    "scripts/cli/commands/shared-options.ts",
    "scripts/cli/commands/simulate-commands.ts",
    "scripts/cli/commands/sweep-commands.ts",
    "scripts/cli/commands/terminal.ts",
    "scripts/cli/normalize-arguments.ts",
  ]);
});

/** Returns the project files that a file imports statically, directly or indirectly. */
function closure(file: string, seen = new Set<string>()): string[] {
  if (!seen.has(file)) {
    seen.add(file);
    const text = readFileSync(file, "utf8");
    for (const [, specifier] of text.matchAll(/^(?:import|export) (?!type )[^;]*? from "(\.[^"]+)"/gm))
      closure(resolve(dirname(file), specifier), seen);
  }
  return [...seen].map((path) => relative(codePath(), path)).sort((a, b) => (a < b ? -1 : 1));
}

test("models and protocols are listed and described, as text and as JSON", async () => {
  type Listed = Record<string, unknown> & { readonly name: string; readonly inputs: readonly object[] };
  const listed = await json<Listed[]>("models");
  assert.ok(listed.some(({ name }) => name === "leaderCommitLatency"));
  holdJson("models", listed);
  holdJson("models", [await json<Listed>("models", "mm1")]);
  const text = (await run("models", "mm1")).out;
  assert.match(text, /utilisation = arrivalRate \* serviceTime/);
  assert.match(text, /Kleinrock/);
  // Required and optional inputs are marked, including non-numeric ones.
  const leader = (await run("models", "leaderCommitLatency")).out;
  assert.match(leader, /\n +links +required .*\n(.*\n)+ +storage +none /);
  type Protocol = Record<string, unknown> & { readonly parameters: readonly Record<string, unknown>[] };
  const raft = await json<Protocol>("protocols", "raft");
  holdJson("protocols", [raft]);
  const timeout = raft.parameters.find(({ name }) => name === "electionTimeoutMin");
  assert.deepEqual(timeout?.["unit"], "s");
  assert.match((await run("protocols", "raft")).out, /electionTimeoutMin +0 s +>= 0 s/);
});

test("model accepts and prints units, and a grid marks unstable points", async () => {
  const words = ["model", "mm1", "--set", "arrivalRate=0.8 1/ms", "serviceTime=1 ms"];
  type Point = { readonly outputs: Record<string, { readonly value: number; readonly unit: string }> };
  const point = await json<Point>(...words);
  holdJson("model", point);
  const { outputs } = point;
  assert.equal(outputs["waitingTime"].unit, "s");
  assert.ok(Math.abs(outputs["waitingTime"].value - 0.004) < 1e-15);
  const text = (await run(...words)).out;
  assert.match(text, /waitingTime +4 ms/);
  assert.match(text, /waitingTime = utilisation/);
  const unequal = [
    "model",
    "quorumLatencyUnequal",
    "--set",
    "roundTrips=10 ms, uniform(min=20 ms, max=30 ms), 1 s, 2 s",
  ];
  const quorum = (await json<Point>(...unequal)).outputs["latency"];
  assert.ok(Math.abs(quorum.value - 0.025) < 1e-7, "the second of 10, 20 to 30, 1000 and 2000 ms");
  type Grid = { readonly rows: readonly { readonly stable: boolean; readonly point: object }[] };
  const grid = await json<Grid>(
    "model",
    "mm1",
    "--set",
    "serviceTime=1 ms",
    "--grid",
    "arrivalRate=10 1/s:1000 1/s:3log",
  );
  holdJson("model", grid, 1);
  assert.deepEqual(
    grid.rows.map(({ point, stable }) => [point, stable]),
    [
      [{ arrivalRate: 10 }, true],
      [{ arrivalRate: 100 }, true],
      [{ arrivalRate: 1000 }, false],
    ],
  );
});

test("simulate paxos ends with the value that every node agrees on", async () => {
  const words = ["simulate", "paxos", "--set", "nodes=3", "--set", "quorum=2", "--set", "seed=7"];
  const { code, out } = await run(...words);
  assert.equal(code, 0);
  const last = out.trimEnd().split("\n").at(-1) ?? "";
  assert.match(last, /^Value: [012] \(proposed by node [012]\)$/);
  assert.equal((await run(...words)).out, out, "the same seed gives the same bytes");
  type Simulated = { readonly outcome: Record<string, unknown>; readonly replications: number };
  const { outcome, replications } = await json<Simulated>(...words);
  assert.equal(`Value: ${outcome["Value"]}`, last);
  assert.equal(replications, 1000);
});

test("simulate reports each metric's unit, mean, interval, and quantiles, and prints a random seed", async () => {
  const words = ["simulate", "raft", "nodes=5", "rtt=10 ms", "fsync=1 ms", "runs=5", "operations=500"];
  type Estimate = Record<string, unknown> & {
    readonly mean: number;
    readonly quantiles: Record<string, object>;
  };
  type Simulated = Record<string, unknown> & {
    readonly seed: number;
    readonly measures: Record<string, Estimate>;
    readonly audits: { readonly checked: number; readonly hold: boolean };
  };
  const result = await json<Simulated>(...words);
  holdJson("simulate", result);
  const latency = result.measures["commitLatency"];
  assert.equal(latency["unit"], "s");
  assert.ok(latency.mean > 0.011 && latency.mean < 0.0125, "a round trip of 10 ms and a write of 1 ms");
  assert.ok("p50" in latency.quantiles);
  assert.deepEqual(result.audits.hold, true);
  assert.ok(result.audits.checked >= 5 * 4);
  const text = (await run(...words, `seed=${result.seed}`, "--verbose")).out;
  assert.match(text, /commit latency \[ms\] +11\.\d+ ± 0\.\d+ +11\.\d+ ms \(/);
  assert.match(text, /quorum +3 +\(default\)/);
  assert.match(text, /all 25 self-checks passed\nleader: 0\nterm: 1\ncommitted: /);
  const chosen = await run(...words);
  assert.match(chosen.err, /^seed \d+ \(chosen\)\n/);
});

test("simulate accepts RTT matrices, star networks, bursts, closed loops, and multiple cores", async () => {
  const short = ["seed=1", "runs=5", "operations=100", "--quiet"];
  const matrix = [
    "rttMatrix=data/rtt/ibm-cloud-regions-2026.csv",
    "place=Frankfurt=2,Tokyo=1",
    "within=1 ms",
  ];
  const cases = [
    ["multi-paxos", ...matrix, "leaderIn=Tokyo", "clients=Frankfurt", "rate=50 1/s"],
    ["multi-paxos", "rtts=10 ms,20 ms,30 ms,40 ms", "order=datagram", "jitter=0.2"],
    ["raft", "arrivals=on-off", "on=1 s", "off=2 s", "egress=1 Gbit/s", "ingress=2 Gbit/s"],
    ["raft", "arrivals=closed:8", "think=lognormal(p50=1 ms, p99=6 ms)", "fsync=p50 1 ms, p99 6 ms"],
    ["station", "cores=2", "arrivals=deterministic", "warmUp=mser-5"],
  ];
  for (const words of cases) {
    const { code, err } = await run("simulate", ...words, ...short);
    assert.deepEqual([code, err], [0, ""], words.join(" "));
  }
});

test("reproduce prints the documented fields, and a model's value has a zero-width interval", async () => {
  type Row = Record<string, unknown> & { readonly ours: number; readonly low: number; readonly high: number };
  const tables = ["dissecting_load_formula", "zookeeper_throughput", "quorum_availability"];
  const rows = await json<Row[]>("reproduce", ...tables);
  holdJson("reproduce", rows);
  assert.deepEqual(
    [...new Set(rows.map((row) => row["table"]))].sort((a, b) => (String(a) < String(b) ? -1 : 1)),
    ["dissecting_load_formula", "quorum_availability", "zookeeper_throughput"],
  );
  for (const { ours, low, high } of rows) assert.ok(low === ours && high === ours);
  assert.deepEqual([...new Set(rows.map((row) => row["verdict"]))], ["agrees", "calibration"]);
  const text = (await run("reproduce", "zookeeper_throughput")).out;
  assert.match(text, /source +Hunt et al\. USENIX ATC 2010/);
  assert.match(
    text,
    /6 numbers from 1 table: 6 agree, 0 differ, 0 undecided; 4 more were used for calibration and do not count as evidence\n/,
  );
});

test("reproduce --update rewrites only the named table, and the summary names the kind of evidence", async () => {
  const committed = readFileSync(codePath("data/golden/reproduced.csv"), "utf8");
  const file = join(folder, "reproduced.csv");
  const update = (): ReturnType<typeof run> => run("reproduce", "nakamoto_confirmations", "--update", file);
  assert.match((await update()).err, /reproduced\.csv: cannot be read/);
  writeFileSync(file, committed.replace(/^nakamoto_confirmations,.*\n/m, ""));
  assert.match((await update()).out, /others' formulas and simulators: 8 of 8 agree/);
  assert.equal(readFileSync(file, "utf8"), committed);
});

test("export regenerates the same files that sweep wrote", async () => {
  const first = join(folder, "first");
  const second = join(folder, "second");
  const words = ["--seed", "7", "--out", first, "--quiet"];
  const swept = await run(
    "sweep",
    writeStudy(join(folder, "three.mts"), "[10, 20, 40]", "operations: 100"),
    ...words,
  );
  assert.equal(swept.code, 0, swept.err);
  assert.match(swept.out, /three: seed 7\n/);
  for (const name of ["report.html", "rows.csv", "rows.parquet", "result.json", "provenance.json"])
    assert.ok(existsSync(join(first, name)), name);
  const written = await run("export", first, "--out", second, "--formats", "csv,parquet,html");
  assert.equal(written.code, 0, written.err);
  for (const name of ["report.html", "rows.csv", "rows.parquet", "columns.json", "provenance.json"])
    assert.deepEqual(readFileSync(join(second, name)), readFileSync(join(first, name)), name);
  const blocked = await run("export", first, "--out", join(first, "rows.csv"), "--formats", "csv");
  assert.equal(blocked.code, 1);
  assert.match(blocked.err, /^protolab: .*rows\.csv.*: cannot be written \(.*rows\.csv is a file\)/);
  // A bad output path must fail before the long-running work starts.
  for (const words of [
    ["reproduce", "--out", join(first, "rows.csv", "x")],
    ["check", "--out", folder],
    ["sweep", join(folder, "three.mts"), "--seed", "1", "--out", ""],
  ])
    assert.match(
      (await run(...words)).err,
      /^protolab: .*: (cannot be written|must be a file, got a folder|must be a path, got "")/,
    );
});

test("kernel prints, installs, and removes the kernelspec", async () => {
  const at = join(folder, "kernel");
  const spec = await run("kernel", "spec");
  assert.equal((JSON.parse(spec.out) as { language: string }).language, "typescript");
  const installed = (await run("kernel", "install", "--folder", at)).out;
  assert.equal(installed.split("\n")[0], `Kernel: ${join(at, "kernel.json")}`);
  assert.match(installed, /\nIn Jupyter or VS Code, select the kernel Protolab \(TypeScript\)\.\n$/);
  assert.equal(readFileSync(join(at, "kernel.json"), "utf8"), spec.out);
  assert.equal(
    (await run("kernel", "uninstall", "--folder", at)).out,
    `Removed: ${join(at, "kernel.json")}\n`,
  );
  assert.equal((await run("kernel", "uninstall", "--folder", at)).out, "No kernel was installed.\n");
});

test("a closed pipe is not an error, but a full disk is", async () => {
  const left = startCommand(["models", "--json"]);
  left.stdout?.once("data", () => left.stdout?.destroy());
  assert.equal(await endOf(left), 0);
  if (!existsSync("/dev/full")) return;
  const full = startCommand(["protocols"], openSync("/dev/full", "w"));
  let err = "";
  full.stderr?.on("data", (chunk: Buffer) => {
    err += chunk.toString();
  });
  assert.equal(await endOf(full), 1);
  assert.match(err, /^protolab: output cannot be written \(ENOSPC/);
});

test("no protocol setting has the same name as a shared setting", () => {
  for (const [name, { parameters }] of protocolIndex)
    for (const key of Object.keys(parameters))
      assert.ok(!(SHARED_KEYS as readonly string[]).includes(key), `${name}: ${key}`);
});
