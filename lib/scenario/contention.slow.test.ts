/** Checks how collisions, lost heartbeats, and forks hurt protocols, in cases that no model covers. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { sized } from "../cases.fixture.ts";
import { costly } from "../slow.fixture.ts";
import { study } from "../study/study.ts";
import { type ScenarioSettings, scenario } from "./scenario.ts";
import { runOnce } from "./simulation/run-once.ts";

const RUN = { seed: 1, workers: 1, progress: false };

costly("collisions overload Fast Paxos at half of Raft's capacity", async () => {
  const machines = { nodes: 5, cpuReceive: "10 us", cpuSend: "10 us", fsync: "p50 0.5 ms, p99 3 ms" };
  const settings = { ...machines, rtt: "1 ms", jitter: 0.05, clients: "every node", rate: 5000 };
  const result = await study(scenario("fast-paxos", settings)).run({
    ...RUN,
    operations: sized(2000, 4000),
    maxRuns: 5,
  });
  assert.equal(result.record().state, "unstable");
});

test("PreVote prevents most elections that lost heartbeats cause", () => {
  const timers = { heartbeatInterval: "50 ms", electionTimeoutMin: "100 ms", electionTimeoutMax: "200 ms" };
  const elections = (preVote: boolean): number => {
    const settings = { ...timers, hardware: "ideal", nodes: 3, rtt: "2 ms", clients: "none", preVote };
    const lossy = scenario("raft", settings, ["loss probability=0.1"]);
    return runOnce(lossy, { seed: 1, maxSeconds: 300 }).faults.leaders.length - 1;
  };
  assert.ok(elections(false) > 30);
  assert.ok(elections(true) < 3);
});

costly("forks among the honest miners make a double spend likelier", async () => {
  const miners: ScenarioSettings = { hardware: "ideal", nodes: 7, miners: "[1,1,1,1,1,1]", checkTime: 0 };
  const attack = { attack: "double-spend", attackerShare: 0.3, confirmations: 4, interval: "4 s" };
  const result = await study(scenario("proof-of-work", { ...miners, ...attack }))
    .sweep({ rtt: ["2 ms", "2 s"] })
    .run({ ...RUN, horizon: "1 d", precision: 0.08, measure: "doubleSpendShare" });
  const [withoutForks, withForks] = result.records();
  assert.ok(withForks.isAbove(withoutForks), `${withForks} with forks, ${withoutForks} without`);
});
