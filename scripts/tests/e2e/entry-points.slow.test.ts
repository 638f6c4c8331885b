/**
 * Checks that every entry point builds the same system and gives the same numbers for each protocol and
 * product.
 */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { few, thorough } from "../../../lib/cases.fixture.ts";
import { canonicalJson } from "../../../lib/core/spec/system.ts";
import {
  network,
  paxos,
  products,
  protocolIndex,
  type Result,
  scenario,
  study,
  workload,
} from "../../../lib/index.ts";
import { systemNamed } from "../../../lib/lab/explore/catalog.ts";
import { PRESETS } from "../../../lib/lab/explore/presets.ts";
import { settingsOf } from "../../../lib/lab/explore/settings.ts";
import { Explored } from "../../../lib/lab/explore/study.ts";
import { readState } from "../../../lib/lab/explore/table.ts";
import { productIndex } from "../../../lib/products/index.ts";
import { wordsOf } from "../../../lib/runs/slurm.ts";
import { runCli } from "../../cli/cli.ts";
import { recordingTerminal } from "../../cli/commands/recording-terminal.ts";
import { TOOLS } from "../../cli/mcp/tools.ts";
import { writeStudy } from "./command.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-entry-points-"));
after(() => rmSync(folder, { recursive: true }));

const NAMES = [...protocolIndex.keys(), ...productIndex.keys()];
const RUN = { seed: 1, workers: 1, progress: false } as const;
const plain = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

async function printed(words: readonly string[], code = 0): Promise<string> {
  const terminal = recordingTerminal();
  assert.equal(
    await runCli([...words, "--workers", "1", "--quiet"], terminal),
    code,
    `${words.join(" ")}: ${terminal.written.err}`,
  );
  return code === 0 ? terminal.written.out : terminal.written.err;
}

const json = async (...words: readonly string[]) => JSON.parse(await printed([...words, "--json"]));

/** Evaluates a printed script and returns one of its constants. */
function evaluated(script: string, name: "described" | "result") {
  const line = (constant: string): string =>
    script.split("\n").find((one) => one.startsWith(`const ${constant} =`)) ?? "";
  const run = name === "result" ? line(name).replace("seed: 1", "workers: 1, progress: false, seed: 1") : "";
  return new Function(
    "scenario",
    "study",
    `return (async () => { ${line("described")} ${run} return ${name}; })()`,
  )(scenario, study);
}

function describedBy(definition: Parameters<typeof study>[0]): string {
  const made = study(definition);
  return canonicalJson([made.systemAt({}), made.workloadAt({})]);
}

test("every command and MCP tool builds the same system as the library, for every protocol and product", async () => {
  const settings = { cpuSend: "7 us" };
  const faults = ["pause node=0 at=1s lasts=1ms"];
  const given = {
    settings,
    faults,
    over: { cores: "1,2" },
    find: ["cores=1:2"],
    meet: ["throughput >= 1/s"],
  };
  const all = { ...given, vary: { cores: "1:2" }, designs: ["cores=1", "cores=2"] };
  for (const system of NAMES) {
    const expected = describedBy(scenario(system, settings, faults) as never);
    // MCP tools run as command lines, so this tests both.
    for (const tool of ["simulate", "sweep", "size", "compare", "what_matters_most", "day"]) {
      const script = await printed([...TOOLS[tool].words({ ...all, system }), "--print-script"]);
      assert.equal(describedBy(await evaluated(script, "described")), expected, `${tool} ${system}`);
    }
  }
});

test("each product's typed builder gives the same settings and CPU costs as its scenario", () => {
  for (const [name, build] of Object.entries(products)) {
    // A builder keeps Kafka's own defaults, which are not those of a replicated topic.
    const own = name === "kafka" ? { partitions: 1, replicas: 1 } : {};
    const system = study(scenario(name.replace("S", "-s"), own)).systemAt({});
    const typed = build({ network: system.network, ...(system.disk === null ? {} : { disk: system.disk }) });
    assert.deepEqual(plain(typed.settings), plain(system.settings), name);
    const { cpuReceive } = productIndex.get(name.replace("S", "-s"))?.costs ?? {};
    if (cpuReceive !== undefined) assert.deepEqual(typed.cpu.receive, system.cpu.receive, name);
  }
});

test("Explore builds the same system as the equivalent command, and accepts old slider names", async () => {
  const systems = [...Object.keys(PRESETS), "pbft", "etcd"].map(systemNamed);
  for (const explored of systems.filter(({ axis }) => axis === "rate")) {
    const state = readState(`system=${explored.id}`);
    const set = Object.entries(settingsOf(explored, state.values)).map((pair) => pair.join("="));
    const script = await printed(["simulate", explored.scenario, ...set, "rate=50/s", "--print-script"]);
    const page = new Explored(state);
    assert.equal(
      describedBy(await evaluated(script, "described")),
      canonicalJson([page.system, page.load(50)]),
      explored.id,
    );
  }
  assert.deepEqual(
    readState("system=balancer&service=3ms&spread=0"),
    readState("system=balancer&serviceTime=3ms&serviceScv=0"),
  );
});

for (const name of few(
  ["etcd", "paxos", "balancer", "clock-sync", ...NAMES].filter((one, i, all) => all.indexOf(one) === i),
  4,
))
  test(`${name}: simulate, sweep, and the library give the same numbers`, async () => {
    const hasClients = study(scenario(name)).workloadAt({}).arrivals.process !== "closed";
    const settings = { runs: 5, seed: 1, ...(hasClients ? { operations: 100, warmUp: 20 } : {}) };
    const set = Object.entries(settings).map((pair) => pair.join("="));
    const made = study(scenario(name, settings));
    const [row] = (await made.run(RUN)).rows;
    const { measures } = await json("simulate", name, ...set);
    const shared = Object.keys(measures).filter((key) => row.measures[key] != null);
    assert.ok(shared.length > 0);
    for (const key of shared)
      assert.ok(
        Math.abs(measures[key].mean - Number(row.measures[key]?.mean)) <=
          1e-12 * Math.abs(measures[key].mean),
        key,
      );
    const { rows } = await json("sweep", name, "--over", "cpuSend=7us", ...set);
    assert.deepEqual(rows, plain((await made.sweep({ cpuSend: ["7 us"] }).run(RUN)).rows));
  });

test("a result's printed command and script both reproduce it", async () => {
  const queue = study(scenario("station", { serviceTime: 0.001, rate: 500 }));
  const paired = { ...RUN, precision: 0.5, operations: 400 };
  const short = {
    ...RUN,
    operations: 200,
    warmUp: { rule: "fixed", operations: 20 },
    minRuns: 6,
    maxRuns: 6,
  } as const;
  const crashed = scenario(["raft", "zab"], { timeout: "1 s" }, ["crash node=2 at=0s"]);
  const results: readonly (readonly [Result, string])[] = [
    [
      await study(crashed)
        .sweep({ rtt: [0.001, 1 / 300] })
        .run(short),
      "rows",
    ],
    [
      await queue.size(
        { rate: [100, 900] },
        { ...RUN, highest: true, meet: "clientLatency <= 1.5 ms", effort: 0.05 },
      ),
      "tried",
    ],
    [await queue.sensitivity({ rate: [400, 600], serviceTime: "±10%" }, paired), "effects"],
    [
      await queue.difference({ "servers=1": { servers: 1 }, "servers=2": { servers: 2 } }, paired),
      "differences",
    ],
    [
      await study(scenario("station", { serviceTime: "1 ms", schedule: "0 s=2/s,10 min=4/s" })).day({
        ...RUN,
        within: 0.002,
      }),
      "timeline",
    ],
  ];
  for (const [result, field] of results) {
    const expected = plain(Reflect.get(result, field));
    assert.deepEqual(
      (await json(...wordsOf(result.toCommand()).slice(2)))[field],
      expected,
      result.toCommand(),
    );
    assert.deepEqual(
      plain((await evaluated(result.toScript(), "result"))[field]),
      expected,
      result.toScript(),
    );
  }
  const filtered = await queue
    .sweep({ rate: [1, 2] })
    .filter(({ rate }) => rate === 2)
    .run(short);
  assert.throws(() => filtered.toScript(), /a study with filter cannot be printed/);
});

test("a study rejects a stream of requests to single-decree Paxos, whose later requests cost nothing", async () => {
  const system = paxos({ network: network.lan({ nodes: 3, rtt: "1 ms" }) });
  await assert.rejects(
    study({ system, workload: workload.poisson(100) }).run(RUN),
    /paxos decides one value per run/,
  );
  const [row] = (await study({ system, workload: workload.closed(1) }).run(RUN)).rows;
  // One proposer needs two round trips.
  assert.ok(Math.abs(Number(row.measures.commitLatency?.mean) - 0.002) < 1e-9);
});

test("--set and --over override the values that a study file sweeps", async () => {
  const file = writeStudy(join(folder, "study.mts"), "[100, 200]", "operations: 100, seed: 1");
  const { rows } = await json("sweep", file);
  assert.deepEqual((await json("sweep", file, "--set", "rate=200/s")).rows, [rows[1]]);
  const { rows: others } = await json("sweep", file, "--over", "rate=100/s,300/s", "runs=6");
  assert.deepEqual(
    others.map((row: { point: object; replications: number }) => [row.point, row.replications]),
    [
      [{ rate: 100 }, 6],
      [{ rate: 300 }, 6],
    ],
  );
  assert.match(
    await printed(["sweep", file, "nodes=5"], 2),
    /unknown swept parameter "nodes" \(known: rate\)/,
  );
});

const FLEET = [
  "balancer",
  "servers=2",
  "policy=random",
  "serviceTime=10ms",
  "schedule=0 s=10/s,10 min=10/s",
  "seed=1",
];

test("a fault in a simulated day occurs at its scheduled time", async () => {
  const { measures, timeline } = await json(
    "day",
    ...FLEET,
    "timeout=1s",
    "--fault",
    "crash node=1 at=4min lasts=2min",
  );
  // Half of the requests are lost for one fifth of the day.
  assert.ok(measures.answeredShare.low < 0.9 && measures.answeredShare.high > 0.9);
  assert.deepEqual(
    timeline.map(({ lostShare }: { lostShare: number }) => Math.round(10 * lostShare)),
    [0, 0, 5, 0, 0],
  );
  const large = [...FLEET, "timeout=1s", "--fault", "crash node=1 at=4min", "--requests", "1e9"];
  assert.match(await printed(["day", ...large], 1), /a day with faults must have at most/);
});

thorough("day --survive and size --during day agree with M/M/1", async () => {
  const busy = FLEET.map((word) => word.replaceAll("=10/s", "=50/s"));
  const { measures, assumptions } = await json(
    "day",
    ...busy,
    "--survive",
    "1 server",
    "--effort",
    "0.02",
    "rtt=0s",
  );
  // One server with a capacity of 100/s has a mean latency of 1 / (100 − 50) s.
  assert.ok(Math.abs(measures.clientLatency.mean / 0.02 - 1) < 0.05, JSON.stringify(measures.clientLatency));
  assert.match(assumptions[0], /^1 server is down all day, with health checks/);
  // The mean latency is 13.3 ms with two servers and 12 ms with three.
  const find = [
    "--find",
    "servers=1:4",
    "--meet",
    "clientLatency <= 16 ms",
    "--during",
    "day",
    "--effort",
    "0.02",
  ];
  const { answer } = await json(
    "size",
    ...busy.filter((word) => word !== "servers=2"),
    ...find,
    "--survive",
    "1 server",
  );
  assert.deepEqual(answer, { servers: 3 });
});
