import assert from "node:assert/strict";
import { test } from "node:test";
import { type ScenarioSettings, scenario } from "../../scenario/scenario.ts";
import { study } from "../../study/study.ts";
import { spreadDemand, wouldSpreadLoad } from "./entry-nodes.ts";

const QUIET = { seed: 1, workers: 1, progress: false } as const;

async function codesOf(name: string, settings: ScenarioSettings): Promise<unknown[]> {
  const described = scenario(name, { hold: "14 ms", ...settings });
  const { warnings } = await study(described).run({ ...QUIET, runs: 5, operations: 400, warmUp: 100 });
  return warnings.map(({ code }) => code);
}

test("the default users of a lock compete for it, because they are at every node", async () => {
  assert.deepEqual(await codesOf("redlock", { users: 20 }), []);
});

test("a lock gets no such warning if it is mostly free, has one user, or is fair anyway", async () => {
  assert.deepEqual(await codesOf("redlock", { rate: 5 }), []);
  assert.deepEqual(await codesOf("redlock", { users: 1 }), []);
  assert.deepEqual(await codesOf("redlock", { users: 20, clients: "node 0" }), []);
  assert.deepEqual(await codesOf("lock-service", { users: 20 }), []);
});

test("a short run tells whether clients at every node would spread the load", () => {
  const spreads = ([name, readShare]: readonly [string, number]): boolean => {
    const described = scenario(name, { readShare });
    return wouldSpreadLoad({ system: described.system(), workload: described.workload() });
  };
  const leaderless = ["epaxos", "mencius", "multi-raft", "dynamo-store", "quorum-store", "abd", "crdt"];
  for (const name of [...leaderless, "craq", "zab"])
    assert.ok(!spreads([name, 1]), `${name} has them by default`);
  const zab = scenario("zab");
  const spreadsWith = (reads: number): boolean =>
    wouldSpreadLoad({ system: zab.system(), workload: { ...zab.workload(), reads } });
  assert.deepEqual([spreadsWith(0), spreadsWith(1)], [false, true]);
  for (const name of ["raft", "multi-paxos", "chain"]) assert.ok(!spreads([name, 0]), name);
});

test("a size whose users starve misses a target that all its served requests meet", async () => {
  const described = scenario("redlock", { hold: "14 ms", users: 6, clients: "every node" });
  const sized = await study(described).size({ nodes: [3] }, { ...QUIET, meet: ["clientLatency.p50 <= 1 s"] });
  assert.equal(sized.answer, null);
  assert.match(String(sized), /2 of 6 users/);
});

test("clients are no handicap for servers behind a router", () => {
  const store = {
    placement: "rendezvous",
    hardware: "ideal",
    serviceTime: "1 ms",
    keys: 1000,
    keySpace: 1000,
  };
  for (const nodes of [3, 6, 9, 13, 17]) {
    const described = scenario("sharded-store", { ...store, nodes, rtt: "0.1 ms", readShare: 0.9 });
    assert.equal(spreadDemand({ system: described.system(), workload: described.workload() }), 1);
  }
});
