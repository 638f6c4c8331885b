import assert from "node:assert/strict";
import { test } from "node:test";
import { mean } from "simple-statistics";
import { cases } from "../../../cases.fixture.ts";
import { fault } from "../../../core/spec/faults.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import { campaign } from "../../../fuzzing/campaign.ts";
import { erased } from "../../../simulation/protocol.ts";
import { type RunResult, simulateRun } from "../../../simulation/timed/run.ts";
import { mysticeti as build } from "../../builders.ts";
import { mysticeti } from "./mysticeti.ts";

const lan = networks.lan({ nodes: 4, rtt: ms(1) });
const FREE = { signTime: 0, verifyTime: 0 };

function runOf(system: ReturnType<typeof build>, nodes: readonly number[], operations: number): RunResult {
  const load = workload.poisson(100, { clients: nodes.map((node) => `node ${node}`), timeout: 3 });
  return simulateRun(erased(mysticeti), system, load, { seed: 1, warmUp: 100, operations, history: "keep" });
}

const meanLatency = ({ history }: RunResult): number =>
  mean(
    history.filter(({ outcome }) => outcome === "ok").map(({ invoked, completed }) => completed - invoked),
  );

test("a leader's block commits after two more rounds, and any other block after three", () => {
  // A round takes 50 ms, and all blocks arrive 0.5 ms after it starts.
  for (const leaders of [1, 4]) {
    const run = runOf(build({ network: lan, leaders, ...FREE }), [0, 1, 2, 3], 3000);
    const time = ms(50) * (3 - leaders / 4) + ms(0.5);
    assert.ok(
      Math.abs(run.own["blockTime"] / time - 1) < 0.01,
      `${run.own["blockTime"]} s, expected ${time} s`,
    );
    // On average, a transaction waits half a round for its block.
    assert.ok(Math.abs(meanLatency(run) / (time + ms(25)) - 1) < 0.02, `${meanLatency(run)} s`);
    const { block, ...others } = run.messages.sentByKind;
    assert.ok(block > 0 && Object.values(others).every((count) => count === 0));
  }
});

test("nodes wait for an unresponsive leader in each of its rounds, but not for a killed one", () => {
  const withDead = (killed: boolean): RunResult => {
    const faults = [fault.crash({ node: 1, at: 0, killed })];
    return runOf(build({ network: lan, faults, leaders: 1, leaderTimeout: 1, ...FREE }), [0, 2, 3], 3000);
  };
  const silent = withDead(false);
  const killed = withDead(true);
  for (const { own } of [silent, killed]) assert.ok(Math.abs(own["skippedLeaderShare"] - 1 / 4) < 0.02);
  // Four rounds take 1.15 s, of which 1 s is the timeout. A transaction waits half of that on average, plus
  // two or three rounds.
  assert.ok(meanLatency(silent) > 0.55 && meanLatency(silent) < 0.85, `${meanLatency(silent)} s`);
  assert.ok(meanLatency(killed) < 0.2, `${meanLatency(killed)} s`);
});

test("a node that is down for longer than the retained rounds installs a snapshot and serves clients", () => {
  const faults = [fault.crash({ node: 3, at: 1, lasts: 5, killed: true })];
  const { history, messages } = runOf(build({ network: lan, faults }), [0, 1, 2, 3], 900);
  assert.ok(messages.sentByKind["state"] > 0);
  const served = history.filter(({ client, invoked }) => client === 3 && invoked > 6.5 && invoked < 9);
  assert.ok(served.length > 40 && served.every(({ outcome }) => outcome === "ok"));
});

test("f Byzantine nodes out of 3f + 1 cannot cause conflicting slot decisions, but f + 1 can", () => {
  const { walks, schedules } = campaign(erased(mysticeti), {
    walks: cases(300),
    schedules: cases(20),
    nodes: 4,
  });
  assert.equal(walks.violations + schedules.violations + schedules.stuck, 0);
  assert.ok(walks.sometimes["ordered"] > walks.tried / 10, `${walks.sometimes["ordered"]} order`);
  const tooMany = erased({ ...mysticeti, maxByzantine: () => 2 });
  const found = campaign(tooMany, { walks: 0, schedules: 100, nodes: 4, stopAtFirst: true });
  assert.equal(found.schedules.violation?.name, "slot");
});

test("more leaders than nodes are rejected", () => {
  assert.throws(() => build({ network: lan, leaders: 5 }), {
    message: "mysticeti: leaders must be <= nodes (4), got 5",
  });
});
