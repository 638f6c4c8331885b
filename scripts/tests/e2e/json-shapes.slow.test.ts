/**
 * Checks the JSON output of the commands that `cli.slow.test.ts` and `interruption.campaign.test.ts` do not cover.
 */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { runCli } from "../../cli/cli.ts";
import { recordingTerminal } from "../../cli/commands/recording-terminal.ts";
import { holdJson } from "./json-shapes.fixture.ts";

// Skip the slow browser. `lib/charts/export/export.campaign.test.ts` tests chart rendering.
process.env["PROTOLAB_BROWSER"] = "none";

async function held(command: string, words: readonly string[], index = 0): Promise<unknown> {
  const terminal = recordingTerminal();
  const code = await runCli([command, ...words, "--json"], terminal);
  assert.equal(code, 0, terminal.written.err);
  const value: unknown = JSON.parse(terminal.written.out);
  holdJson(command, value, index);
  return value;
}

test("the JSON of sweep, export, reproduce --list, and a replayed walk has the documented fields", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-json-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const study = join(folder, "study.ts");
  writeFileSync(
    study,
    `import { models, network, raft, study, workload } from "protolab";
const system = raft({ network: network.lan({ nodes: 3, rtt: "10 ms" }) });
export const load = study({ system, workload: (p) => workload.poisson(p.rate) }).sweep({ rate: [10] })
  .compareWith(models.leaderCommitLatency, { tolerance: 0.05 });
export const run = { seed: 1, operations: 100, attribution: true, warmUp: { rule: "fixed", operations: 100 }, minRuns: 5, maxRuns: 5, workers: 1 };
`,
  );
  const swept = (await held("sweep", [study, "--quiet", "--out", folder])) as {
    units: Record<string, string>;
  };
  const { rate, commitLatency, cpuUtilisation } = swept.units;
  assert.deepEqual([rate, commitLatency, cpuUtilisation], ["1/s", "s", "1"]);
  await held("export", [folder, "--formats", "csv"]);
  await held("reproduce", ["--list"], 1);
  await held("check", ["paxos", "--mutant", "P5", "--seed", "44"], 1);
});

test("fit prints the documented JSON and recovers the parameters that generated the data", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-fit-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const [latencies, scaling] = ["latency.txt", "scaling.csv"].map((name) => join(folder, name));
  const quantiles = Array.from({ length: 500 }, (_, i) => -2 * Math.log1p(-(i + 0.5) / 500));
  writeFileSync(latencies, quantiles.join("\n"));
  const rows = [1, 2, 4, 8, 16].map(
    (n) => `${n};${String((100 * n) / (1 + 0.1 * (n - 1))).replace(".", ",")}`,
  );
  writeFileSync(scaling, `Nodes;Requests/s\n${rows.join("\n")}`);
  const { laws } = (await held("fit", ["latency", latencies])) as {
    laws: { law: string; setting: string }[];
  };
  assert.equal(laws[0].law, "exponential");
  assert.match(laws[0].setting, /^exponential\(mean=(?:1\.99\d*|2) ms\)$/);
  const { contention } = (await held("fit", ["usl", scaling], 1)) as { contention: number };
  assert.ok(Math.abs(contention - 0.1) < 1e-6, `${contention}`);
  const [one, many] = ["one.txt", "many.txt"].map((name) => join(folder, name));
  writeFileSync(one, "latency average = 0.900 ms\ntps = 1111.111 (without initial connection time)\n");
  writeFileSync(many, "latency average = 0.800 ms\ntps = 20000 (without initial connection time)\n");
  const { settings } = (await held("fit", ["postgres", one, many], 2)) as { settings: object };
  assert.deepEqual(settings, { cpuRequest: "50 us", cpuReply: "0 s", requestDelay: "850 us", fsync: "none" });
});

test("day prints JSON and text, and rejects invalid settings", async () => {
  const asked = ["balancer", "--set", "schedule=load_llm_day#chat", "--set", "nodes=3", "--set", "seed=1"];
  const few = [
    "--requests",
    "2e6",
    "--set",
    "serviceTime=50 ms",
    "--workers",
    "1",
    "--quiet",
    "--effort",
    "0.001",
  ];
  const words = [...asked, ...few, "--within", "200 ms"];
  const { requests, pieceLength } = (await held("day", words)) as { requests: number; pieceLength: number };
  assert.deepEqual([Math.round(requests), pieceLength], [2e6, 120]);
  const told = async (...more: string[]): Promise<readonly [number, string]> => {
    const terminal = recordingTerminal();
    const code = await runCli(["day", ...more], terminal);
    return [code, terminal.written.out + terminal.written.err];
  };
  const [code, text] = await told(...words);
  assert.equal(code, 0);
  assert.match(text, /^balancer: 2,000,000 requests in 24 h\n\d+ of 720 pieces of 2 min simulated in 6 runs/);
  assert.match(text, /\nhighest load +7\.\d%/);
  assert.deepEqual(await told("balancer"), [
    2,
    "protolab: day: schedule is missing (the day's load, such as schedule=load_llm_day#chat)\n",
  ]);
  assert.deepEqual(await told(...asked, "--set", "runs=5"), [
    2,
    "protolab: day: runs has no effect here; use --effort to simulate more or fewer requests\n",
  ]);
});

test("the shape check rejects both undocumented and missing fields", () => {
  const told = [{ notebook: "a", ok: true, error: null, seconds: 1, findings: [], files: ["b"] }];
  holdJson("notebook", told);
  const { ok: _, ...less } = told[0];
  assert.throws(
    () => holdJson("notebook", [less]),
    /notebook\[\]\.ok is documented in --help but not printed/,
  );
  assert.throws(
    () => holdJson("notebook", [{ ...told[0], more: 1 }]),
    /notebook\[\]\.more is printed but not documented/,
  );
  assert.throws(
    () => holdJson("notebook", [{ ...told[0], seconds: {} }]),
    /seconds must be documented with its fields/,
  );
});

test("failing walks and schedules print a command that reproduces the same trace hash", async () => {
  const counts = ["--walks", "20", "--schedules", "5", "--workers", "1", "--quiet"];
  const campaign = recordingTerminal();
  const words = ["check", "zab", "--mutant", "Z14", "--nodes", "3", "--set", "heartbeatInterval=40 ms"];
  assert.equal(await runCli([...words, ...counts], campaign), 0);
  const told = [...campaign.written.err.matchAll(/^replay: npx protolab (.*?) {2}# trace ([0-9a-f]{8})$/gm)];
  assert.equal(told.length, 2, campaign.written.err);
  for (const [i, [, command, hash]] of told.entries()) {
    assert.match(command, [/ --seed \d+$/, / --schedule \d+$/][i]);
    const again = recordingTerminal();
    const argv = [...command.matchAll(/"([^"]*)"|(\S+)/g)].map(([, quoted, plain]) => quoted ?? plain);
    assert.equal(await runCli(argv, again), 0, again.written.err);
    assert.ok(again.written.out.split("\n")[0].endsWith(`, trace ${hash}`), again.written.out);
  }
  await held("check", ["zab", "--mutant", "Z14", "--schedule", "0"], 2);
});

test("--schedule cannot be combined with --seed or --mutants", async () => {
  for (const [option, ...value] of [["--seed", "1"], ["--mutants"]]) {
    const terminal = recordingTerminal();
    assert.equal(await runCli(["check", "raft", "--schedule", "1", option, ...value], terminal), 2);
    const { out, err } = terminal.written;
    assert.deepEqual([out, err], ["", `protolab: check: --schedule cannot be combined with ${option}\n`]);
  }
});
