/** Checks that the load of a role follows it from node to node. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type ScenarioSettings, scenario, study } from "../../index.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { specsOf } from "../../scenario/specs.fixture.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { simulateSeries } from "../../simulation/timed/time-series.ts";

const RUN = { seed: 1, runs: 5, duration: "4 s", warmUp: 0, workers: 1, progress: false } as const;
const CLIENTS = { retry: "100 ms", timeout: "2 s", rate: 200 };

async function loads(
  system: string,
  settings: ScenarioSettings,
  faults: string[],
  measure: string[],
): Promise<number[]> {
  const result = await study(scenario(system, { ...CLIENTS, ...settings }, faults)).run({ ...RUN, measure });
  return measure.map((name) => result.record({}, name).estimate);
}

test("a leader and a follower have their usual loads, whenever the leader crashes", async () => {
  const measure = [
    "utilization(role=leader)",
    "utilization(role=follower)",
    "cpuUtilisation",
    "egressUtilisation",
    "receivedDataRate(role=follower)",
  ];
  const usual = await loads("raft", { nodes: 5 }, [], measure);
  for (const at of ["1.9s", "3.4s"]) {
    const found = await loads("raft", { nodes: 5 }, [`crash node=leader at=${at}`], measure);
    for (const [i, load] of found.entries()) near(load, usual[i], 0.15);
  }
});

test("the role goes to the new leader, while the old one is cut off or has restarted", async () => {
  const measure = ["utilization(role=leader)", "sentMessageRate(role=leader)"];
  for (const system of ["multi-paxos", "zab"]) {
    const usual = await loads(system, { nodes: 5 }, [], measure);
    for (const fault of ["isolation node=leader at=1s", "crash node=leader at=1s lasts=1s"]) {
      const found = await loads(system, { nodes: 5 }, [fault], measure);
      for (const [i, load] of found.entries()) near(load, usual[i], 0.2);
    }
  }
});

test("the entry node and the leader of PBFT, a chain, and EPaxos are not the node that crashed", async () => {
  const measure = ["utilization(role=entry node)", "cpuUtilisation"];
  for (const [system, settings] of [
    ["pbft", { nodes: 4 }],
    ["chain", { nodes: 4 }],
    ["epaxos", { nodes: 5, clients: "node 0" }],
  ] as const) {
    const usual = await loads(system, settings, [], measure);
    const [entry, leader] = await loads(system, settings, ["crash node=0 at=0.2s"], measure);
    near(leader, usual[1], 0.2);
    // The clients of a chain may settle on a node behind the head, which has more to do.
    if (system === "chain") assert.ok(entry > 0.9 * usual[0] && entry < 2 * usual[0], `${entry}`);
    else near(entry, usual[0], 0.2);
  }
});

test("a node keeps its own load, and a node that takes a role has none of it before", async () => {
  const measure = ["utilization(node=0)", "utilization(role=leader)"];
  const [first, leader] = await loads("raft", { nodes: 5 }, ["crash node=0 at=1s"], measure);
  near(first, leader / 4, 0.15);
});

test("each interval of a time plot has the leader of its own time", () => {
  const [system, workload] = specsOf("raft", { nodes: 5, ...CLIENTS }, ["crash node=0 at=1s"]);
  const grid = { interval: 1, count: 3, wanted: [] };
  const options = { seed: 1, operations: 1000 };
  const { slices } = simulateSeries(protocolNamed("raft"), system, workload, options, grid, () => {});
  assert.equal(slices[0].counters.byRole, undefined);
  const { byRole, utilisation } = slices[2].counters;
  assert.equal(utilisation.cpu[0], 0);
  near(Number(byRole?.ofLeader.cpu[0]), Math.max(...utilisation.cpu), 1e-9);
});

test("an election without a fault moves the role too, in every batch", () => {
  const [system, workload] = specsOf("raft", { nodes: 5, initialLeader: -1, rate: 200 });
  const moved = [1, 2, 3, 4].flatMap((seed) => {
    const batches = { count: 2, onBorder() {} };
    const run = simulateRun(protocolNamed("raft"), system, workload, { seed, operations: 200, batches });
    return run.outcome["leader"] === 0 ? [] : (run.batches ?? []);
  });
  assert.ok(moved.length > 0);
  for (const { byRole, utilisation } of moved)
    near(Number(byRole?.ofLeader.cpu[0]), Math.max(...utilisation.cpu), 1e-9);
});

test("leaders that rotate move no role", () => {
  for (const name of ["hotstuff", "tendermint"]) {
    const [system, workload] = specsOf(name, { rate: 100 });
    assert.equal(
      simulateRun(protocolNamed(name), system, workload, { seed: 1, operations: 1000 }).byRole,
      undefined,
    );
  }
});
