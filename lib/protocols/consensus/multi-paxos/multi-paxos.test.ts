/**
 * Tests Multi-Paxos against hand-computed values for failover time, reconfiguration, and election messages.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/spec/faults.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import { type SimulateOptions, simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { buildSystem } from "../../system.ts";
import { multiPaxosOnRequest } from "./multi-paxos.ts";

const protocol = protocolNamed("multi-paxos");
const RTTS = [ms(10), ms(20), ms(30), ms(40)];

function run(
  given: Record<string, unknown>,
  load = workload.deterministic(100),
  more: Partial<SimulateOptions> = {},
) {
  const network = networks.lan({ nodes: 3, rtt: ms(10) });
  const system = buildSystem(protocol, { network, ...given });
  const result = simulateRun(protocol, system, load, { seed: 1, operations: 200, history: "keep", ...more });
  return { ...result, history: result.history.filter((row) => row.outcome !== "unknown") };
}

test("failover starts one timeout after the last heartbeat and takes one round of phase 1", () => {
  // Node 0 sends a heartbeat every 50 ms, and crashes just after the one at 960 ms. That one arrives
  // at 965 ms, so both followers time out at 1165 ms. Node 2 has the higher ballot, and node 1 promises it.
  const crash = fault.crash({ node: 0, at: 0.9705, lasts: 10 });
  const { trace, history } = run(
    {
      heartbeatInterval: 0.05,
      electionTimeoutMin: 0.2,
      electionTimeoutMax: 0.2,
      faults: [{ ...crash, when: { ...crash.when, phase: "worst" } }],
    },
    workload.deterministic(1, { clients: "node 1", timeout: 2, retry: 0.1 }),
    { operations: 2, record: { from: 0.99, to: 1.3 } },
  );
  const messages = trace?.messages ?? [];
  const sent = (kind: string, from: number): readonly number[] =>
    messages.filter((m) => m.kind === kind && m.from === from).map((m) => m.sent);
  const near = (times: readonly number[], expected: number): void =>
    assert.ok(times.length > 0 && times.every((time) => Math.abs(time - expected) < 1e-9), `${times}`);
  near(sent("prepare", 1), 1.165);
  near(sent("prepare", 2).slice(0, 2), 1.165); // Later ones are retries to node 0, which never promises.
  near(sent("promise", 1), 1.17);
  near(sent("refused", 2), 1.17);
  const leads = messages.find((m) => m.kind === "promise" && m.to === 2);
  assert.ok(Math.abs((leads?.handled ?? 0) - 1.175) < 1e-9, `${leads?.handled}`);
  assert.ok(history.every((row) => row.outcome === "ok"));
});

test("an election takes one prepare per peer and one promise per node, and no prepares follow", () => {
  for (const nodes of [2, 3, 5]) {
    const { messages, outcome } = run({ network: networks.lan({ nodes, rtt: ms(1) }) });
    assert.equal(messages.byKind.prepare, nodes - 1);
    assert.equal(messages.byKind.promise, nodes); // Includes the leader's own.
    assert.equal(messages.byKind.learn, 0);
    assert.equal(outcome.leader, 0);
  }
});

test("a new configuration takes effect after alpha slots: shrinking to the three nearest nodes cuts latency from 20 to 10 ms", () => {
  const { history } = run(
    {
      network: networks.star({ rtts: RTTS }),
      alpha: 4,
      faults: [fault.command({ command: "regroup", argument: 0b00111, node: 0, at: 1.005 })],
    },
    workload.deterministic(100),
  );
  for (const { invoked, completed } of history) {
    // The configuration is chosen by 1.025 s, and the no-ops that activate it take another 20 ms.
    if (invoked > 0.98 && invoked < 1.06) continue;
    const latency = completed - invoked;
    assert.ok(Math.abs(latency - (invoked < 1 ? 0.02 : 0.01)) < 1e-9, `${latency} at ${invoked}`);
  }
});

test("without alpha, reconfiguration is ignored, and nodes beyond members do not count toward quorums", () => {
  const command = fault.command({ command: "regroup", argument: 0b001, node: 0, at: 0.5 });
  const same = run({ network: networks.star({ rtts: RTTS }), faults: [command] }).history;
  for (const { invoked, completed } of same)
    assert.ok(Math.abs(completed - invoked - 0.02) < 1e-9, `${completed} ${invoked}`);
  const three = run({ network: networks.star({ rtts: RTTS }), members: 3 }).history;
  for (const { invoked, completed } of three) assert.ok(Math.abs(completed - invoked - 0.01) < 1e-9);
});

slow("a restarted node catches up from the log, or from a snapshot if the slots were dropped", () => {
  const watched = { ...protocol, sometimes: { ...protocol.sometimes, ...multiPaxosOnRequest } };
  const seen = (keep: number, lasts: number): readonly string[] => {
    const network = networks.lan({ nodes: 3, rtt: ms(1) });
    const faults = [fault.crash({ node: 2, at: 0.5, lasts })];
    const system = buildSystem(protocol, { network, keep, faults });
    const load = workload.deterministic(1000, { timeout: 1 });
    return simulateRun(watched as typeof protocol, system, load, { seed: 1, operations: 4000 }).seen;
  };
  assert.ok(seen(0, 1).includes("nodeCaughtUp") && !seen(0, 1).includes("stateTransferred"));
  assert.ok(seen(100, 1).includes("stateTransferred"));
});

test("lost accepts are retransmitted, so every operation completes", () => {
  const { history, messages } = run(
    { faults: [fault.loss({ probability: 0.2 })], heartbeatInterval: 0.05 },
    workload.deterministic(20, { timeout: 5 }),
    { operations: 400 },
  );
  assert.ok(history.length >= 400 && history.every((row) => row.outcome === "ok"));
  assert.ok(messages.dropped > 100);
});

test("a leader is never silent for longer than its heartbeat interval, even after an election or a proposal", () => {
  // With a 120 ms timeout and a heartbeat every 100 ms, skipping one heartbeat would trigger an election.
  const patience = { heartbeatInterval: ms(100), electionTimeoutMin: ms(120), electionTimeoutMax: ms(130) };
  for (const rate of [3, 7.3, 40]) {
    const { messages } = run(patience, workload.poisson(rate), { operations: 300 });
    assert.equal(messages.byKind.prepare, 2, `${rate} operations per second`); // Only the first election.
  }
  const idle = run(patience, workload.deterministic(0.01), { operations: 1 }).messages.byKind.heartbeat;
  assert.equal(idle, 2 * 1001); // One per follower every 0.1 s, starting at 0.01 s.
});

test("with checkQuorum, a leader that cannot receive steps down, and a follower that cannot receive does not disrupt", () => {
  const slowest = (deaf: number, checkQuorum: boolean): number => {
    const faults = [fault.isolation({ node: deaf, way: "in", at: 1, lasts: 2 })];
    const load = workload.deterministic(50, { clients: "LAN", timeout: 20, retry: 0.1 });
    const { history } = run({ faults, checkQuorum }, load);
    assert.ok(history.every((row) => row.outcome === "ok"));
    return Math.max(...history.map((row) => row.completed - row.invoked));
  };
  // Without checkQuorum, the leader's heartbeats block failover for 2 s, and the follower's prepares depose
  // the leader.
  assert.ok(slowest(0, false) > 1.9);
  assert.ok(slowest(0, true) < 1);
  assert.ok(slowest(2, false) > 0.1);
  assert.ok(slowest(2, true) < 0.05);
});

test("invalid settings are rejected with a message that names both values", () => {
  const network = networks.lan({ nodes: 5, rtt: ms(1) });
  const refuse = (given: Record<string, unknown>, message: string): void =>
    assert.throws(() => buildSystem(protocol, { network, ...given }), { message });
  refuse({ members: 6 }, "multi-paxos: members must be <= nodes 5, got 6");
  refuse({ members: 3, quorum: 4 }, "multi-paxos: quorum must be <= nodes 3, got 4");
  refuse(
    { quorum: 2 },
    "multi-paxos: quorum must be > nodes/2 = 2.5 so that any two quorums intersect, got 2",
  );
  refuse({ initialLeader: 5 }, "multi-paxos: initialLeader must be < nodes 5, got 5");
  refuse(
    { heartbeatInterval: 0.2, electionTimeoutMin: 0.1 },
    "multi-paxos: heartbeatInterval must be < electionTimeoutMin 0.1 s, got 0.2 s",
  );
  refuse(
    { electionTimeoutMin: 0.3, electionTimeoutMax: 0.2 },
    "multi-paxos: electionTimeoutMin must be <= electionTimeoutMax 0.2 s, got 0.3 s",
  );
});
