/** Tests that the logs keep handling messages while they execute commands. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type ScenarioSettings, scenario, study } from "../index.ts";
import { protocolNamed } from "../protocols/index.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { splitDesign } from "./designs.ts";
import { readSystem } from "./systems.ts";

const RUN = { seed: 1, workers: 1, runs: 5, operations: 3000, warmUp: 500 } as const;

const run = (names: string | string[], settings: ScenarioSettings, options: object = {}) =>
  study(scenario(names, settings)).run({ ...RUN, ...options });

function assertNear(actual: unknown, expected: number, tolerance: number, what = ""): void {
  assert.ok(Math.abs(Number(actual) / expected - 1) <= tolerance, `${what}: ${actual}, not ${expected}`);
}

test("piggybacked commits cause no convoys at 70% load", async () => {
  const lan = await run(["raft", "zab"], { testbed: "lan", cpuExecute: "300 us", rate: 2100 });
  const [raft, zab] = lan.rows.map(({ measures }) => Number(measures.clientLatency?.mean));
  assert.ok(raft < zab && zab < 0.003, `${raft}, ${zab}`);
  assert.ok(lan.agrees(), String(lan.table()));
  const moderate = await run("raft", { cpuExecute: "100 us", rate: 5384 });
  assert.ok(moderate.agrees(), String(moderate.table()));
});

test("the output names blocking execution, and the commands that wait for Mencius's skips", async () => {
  const blocking = await run(
    "raft",
    { cpuExecute: "100 us", rate: 3000, blockingExecution: true },
    { operations: 1000 },
  );
  assert.match(String(blocking.table({ verbose: true })), /ignores.*blocking execution/);
  const mencius = await run(
    "mencius",
    { testbed: "lan", nodes: 5, cpuExecute: "300 us", rate: 1000 },
    { operations: 1000 },
  );
  assert.match(mencius.rows[0].comparisons[0].notRepresented.join(), /commands that wait for skipped slots/);
});

test("batches of commands do not cause elections", async () => {
  const settings = { cpuExecute: "300 us", batchMax: 64, rate: 2400, measure: "leaderChanges" };
  const { rows } = await run("raft", settings, { runs: 2, operations: 20_000 });
  assert.equal(rows[0].measures.leaderChanges?.mean, 0);
});

test("a closed loop keeps every replica executing", async () => {
  const settings = { nodes: 5, hardware: "ideal", cpuExecute: "250 us", users: 50, measure: "throughput" };
  const { rows } = await run(["raft", "multi-paxos", "pig-paxos", "zab"], settings, { runs: 2 });
  for (const { measures } of rows) assertNear(measures.throughput?.mean, 4000, 0.01);
});

test("HotStuff votes on the next block while it executes the last one", async () => {
  const { rows } = await run("hotstuff", { cpuExecute: "300 us", rate: 1500 }, { runs: 2, operations: 1500 });
  assert.ok(Number(rows[0].measures.commitLatency?.mean) < 0.007);
});

test("the capacity is that of the CPU, or of a serial state machine", async () => {
  for (const [settings, capacity] of [
    [{}, 1 / 130e-6],
    [{ cores: 2 }, 2 / 130e-6],
    [{ cores: 2, serialExecution: true, cpuExecute: "40 us" }, 1 / 40e-6],
    [{ machine: "node 2: cpuExecute=490us" }, 1 / 500e-6],
  ] as const) {
    const { rows } = await study(
      scenario("raft", { cpuExecute: "100 us", measure: "capacity", ...settings }),
    ).run({ seed: 1, workers: 1 });
    assertNear(rows[0].measures.capacity?.mean, capacity, 0.02, JSON.stringify(settings));
  }
});

test("a follower's growing backlog of commands is overload, although no client waits for it", async () => {
  for (const more of [{}, { cores: 2 }, { cores: 2, serialExecution: true }]) {
    const settings = { cpuExecute: "100 us", machine: "node 2: cpuExecute=2ms", rate: 2000, ...more };
    const { warnings } = await run("raft", settings);
    const overload = warnings.find(({ kind }) => kind === "overload");
    assert.match(String(overload?.message), /of node 2 is saturated/, JSON.stringify(more));
  }
});

test("without a cost of execution, and with blockingExecution, seeded latencies are those of 0.2.0", () => {
  for (const [text, expected] of [
    ["raft rate=2000/s fsync=1ms", 1.0107203767548207],
    ["zab testbed=lan users=20", 0.5701211817042672],
    ["epaxos testbed=lan rate=3000/s cores=2", 0.9098125911975228],
    ["raft cpuExecute=100us rate=5000/s blockingExecution=true", 0.7874105423250266],
    ["zab cpuExecute=300us testbed=lan rate=2000/s blockingExecution=true", 1.3703571628711382],
    [
      "multi-paxos cpuExecute=100us cores=4 serialExecution=true rate=7000/s blockingExecution=true",
      0.3834972736486112,
    ],
    ["primary-backup cpuExecute=100us fsync=1ms rate=2000/s blockingExecution=true", 1.9688785042716734],
  ] as const) {
    const { system: name = "", settings } = splitDesign(text);
    const released = text.includes("testbed") ? [] : ["transport=ideal", "clients=leader"];
    const { system, workload } = readSystem("x", name, [...settings, ...released]);
    let total = 0;
    const completion = (_commit: number, latency: number): void => {
      total += latency;
    };
    simulateRun(protocolNamed(name), system, workload, { seed: 1, warmUp: 100, operations: 500, completion });
    assert.equal(total, expected, text);
  }
});

test("a write that waits behind a backup's command waits that much less at the primary", async () => {
  const { rows } = await run("primary-backup", { cpuExecute: "1 ms", rate: 679 }, { operations: 6000 });
  assertNear(rows[0].measures.commitLatency?.mean, Number(rows[0].comparisons[0].prediction), 0.05);
});

test("one run finds a slow follower's growing backlog, as several runs do", async () => {
  const codesAt = async (load: number): Promise<unknown[]> => {
    const settings = { machine: "node 2: cpuReceive=200us", load };
    return (await run("raft", settings, { runs: 1, operations: 5000 })).warnings.map(({ code }) => code);
  };
  assert.ok((await codesAt(1.2)).includes("backlog"));
  assert.ok(!(await codesAt(1.2)).includes("unsettled"));
  assert.ok(!(await codesAt(0.97)).includes("backlog"));
});
