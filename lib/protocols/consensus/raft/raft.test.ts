/** Tests Raft's features in timed runs: hand-computed latencies, bounded memory, and rejected settings. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { deterministic } from "../../../core/distributions.ts";
import { fault } from "../../../core/spec/faults.ts";
import { disk } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import type { AnyProtocol } from "../../../simulation/protocol.ts";
import { type SimulateOptions, simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { buildSystem, type Machines } from "../../system.ts";
import { applyConfiguration } from "./config.ts";
import { always } from "./invariants.ts";
import { sendHeartbeat } from "./replication.ts";
import { type Ctx, lastIndex, type RaftMessage, type RaftNode } from "./state.ts";

const raft = protocolNamed("raft");
const lan = (nodes: number) => networks.lan({ nodes, rtt: ms(10) });
const near = (got: number, want: number): void =>
  assert.ok(Math.abs(got - want) < 1e-9, `${got}, not ${want}`);

/** Returns a Raft variant that exposes its nodes for inspection after a run. */
function watched(): { readonly protocol: AnyProtocol; readonly nodes: RaftNode[] } {
  const nodes: RaftNode[] = [];
  const boot: AnyProtocol["boot"] = (ctx, durable) => {
    const node = raft.boot(ctx, durable);
    nodes[ctx.self] = node as RaftNode;
    return node;
  };
  return { protocol: { ...raft, boot }, nodes };
}

function run(
  given: Machines & Readonly<Record<string, unknown>>,
  load: ReturnType<typeof workload.poisson>,
  options: Omit<SimulateOptions, "seed">,
) {
  return simulateRun(raft, buildSystem(raft, given), load, { seed: 1, history: "keep", ...options });
}

test("a read costs a round trip plus an fsync through the log, a round trip with ReadIndex, and nothing with a lease", () => {
  const latency = (reads: string): number => {
    const given = { network: lan(3), disk: disk.fsync(deterministic(ms(4))), reads };
    const latencies: number[] = [];
    // At one operation per second, heartbeats renew the lease between reads.
    run(given, workload.deterministic(1, { reads: 1 }), {
      operations: 5,
      completion: (at) => latencies.push(at),
    });
    for (const other of latencies.slice(1)) near(other, latencies[1]);
    return latencies[1];
  };
  near(latency("log"), ms(10) + ms(4));
  near(latency("readIndex"), ms(10));
  near(latency("lease"), 0);
});

slow(
  "heartbeats take no pipeline slot, so stop-and-wait is an M/D/1 queue with a service time of one round trip",
  () => {
    // At 50/s and 10 ms each, utilization is 50%, so Pollaczek-Khinchine gives a 5 ms wait and 15 ms in total.
    // If heartbeats took the slot, the mean would be 17 ms.
    const latencies: number[] = [];
    const given = { network: lan(3), pipeline: 1, heartbeatInterval: ms(20) };
    run(given, workload.poisson(50), {
      operations: 40_000,
      history: "off",
      completion: (at) => latencies.push(at),
    });
    const mean = latencies.reduce((sum, at) => sum + at, 0) / latencies.length;
    assert.ok(Math.abs(mean - ms(15)) < ms(0.25), `${mean * 1e3} ms`);
  },
);

test("PreVote adds one round trip to an election", () => {
  const opened = (preVote: boolean): number =>
    Math.min(
      ...run({ network: lan(3), preVote }, workload.closed(1), { operations: 3 }).history.map(
        (row) => row.invoked,
      ),
    );
  near(opened(false), ms(20)); // One round trip for the votes, and one for the first entry.
  near(opened(true), ms(30));
});

slow("a leadership transfer delays a request by at most an election, a retry, and a round trip", () => {
  const at = { at: "2 s" } as const;
  const faults = [fault.command({ node: 0, command: "transfer", argument: 1, ...at })];
  const { history, operations } = run(
    { network: lan(3), faults },
    workload.deterministic(1000, { clients: "node 2", retry: "30 ms" }),
    { operations: 4000 },
  );
  assert.equal(operations.failed, 0);
  // TimeoutNow takes 5 ms, the votes 10 ms, and the first entry 5 ms to reach the old leader, which then
  // redirects clients. A retry adds at most 30 ms.
  const slowest = Math.max(
    ...history.filter((row) => row.outcome === "ok").map((row) => row.completed - row.invoked),
  );
  assert.ok(slowest > 0.025 && slowest < 0.08, `${slowest}`);
});

test("after joint consensus grows the cluster, a commit waits for three of five nodes instead of two of three", () => {
  const network = networks.star({ rtts: [10, 20, 40, 80].map(ms) });
  const faults = [fault.command({ node: "leader", command: "members", argument: 31, at: "3 s" })];
  const latencies: number[] = [];
  run({ network, members: 3, faults }, workload.deterministic(10), {
    operations: 100,
    completion: (commit) => latencies.push(commit),
  });
  near(latencies[10], ms(10));
  near(latencies[90], ms(20));
});

test("with CheckQuorum, a partitioned leader steps down", () => {
  const faults = [fault.isolation({ node: 0, at: "1 s", lasts: "2 s" })];
  const seen = (checkQuorum: boolean) =>
    run(
      { network: lan(3), checkQuorum, faults },
      workload.deterministic(20, { clients: "node 1", retry: "400 ms" }),
      {
        operations: 100,
      },
    ).seen;
  assert.ok(seen(true).includes("leaderLostQuorum"));
  assert.ok(!seen(false).includes("leaderLostQuorum"));
});

slow(
  "a leader is never silent for longer than its heartbeat interval, even after an election or an entry",
  () => {
    // With a 120 ms timeout and a heartbeat every 100 ms, skipping one heartbeat would trigger an election.
    const patience = {
      heartbeatInterval: ms(100),
      electionTimeoutMin: ms(120),
      electionTimeoutMax: ms(130),
    };
    for (const reads of ["log", "readIndex", "lease"]) {
      for (const rate of [3, 7.3, 40]) {
        const { protocol, nodes } = watched();
        const system = buildSystem(protocol, { network: lan(3), reads, ...patience });
        simulateRun(protocol, system, workload.poisson(rate, { reads: 0.5 }), {
          seed: 1,
          operations: 300,
          maxSeconds: 150,
          history: "off",
        });
        for (const { term } of nodes) assert.equal(term, 1, `${reads}, ${rate} operations per second`);
      }
    }
  },
);

test("an idle leader sends each follower one heartbeat per interval", () => {
  const { messages } = simulateRun(
    raft,
    buildSystem(raft, { network: lan(3), heartbeatInterval: ms(100) }),
    null,
    {
      seed: 1,
      maxSeconds: 10,
    },
  );
  // Two vote requests and two votes, then an append and its reply per follower at 0.01, 0.11, …, 9.91 s.
  assert.equal(messages.sent, 4 + 2 * 2 * 100);
});

test("clock drift beyond the lease's bound is rejected unless unsafe is set", () => {
  const drifting = (drift: number, given: Record<string, unknown> = {}) => {
    const faults = [fault.clock({ node: 0, at: 0, drift })];
    return () => buildSystem(raft, { network: lan(3), faults, ...given });
  };
  assert.doesNotThrow(drifting(0.5));
  assert.doesNotThrow(drifting(0.5, { reads: "readIndex" }));
  assert.doesNotThrow(drifting(-0.1, { reads: "lease" }));
  assert.doesNotThrow(drifting(0.5, { reads: "lease", unsafe: true }));
  assert.doesNotThrow(drifting(0.2, { reads: "lease", clockDriftBound: 0.2 }));
  assert.throws(drifting(-0.11, { reads: "lease" }), {
    message:
      "raft: clock: drift must be within ±0.1 for leases to be safe (set unsafe to allow more), got -0.11",
  });
  assert.throws(drifting(0.011, { reads: "lease", clockDriftBound: 0.01 }), {
    message:
      "raft: clock: drift must be within ±0.01 for leases to be safe (set unsafe to allow more), got 0.011",
  });
});

slow("logs stay short, with or without snapshots", () => {
  for (const snapshotAfter of [0, 200]) {
    const { protocol, nodes } = watched();
    const system = buildSystem(protocol, { network: lan(3), snapshotAfter });
    simulateRun(protocol, system, workload.poisson(2000), { seed: 1, operations: 20_000, history: "off" });
    for (const { log } of nodes) assert.ok(log.end > 20_000 && log.length < 500, `${log.length} entries`);
  }
});

test("a node that was down for a long time catches up from a snapshot", () => {
  const faults = [fault.crash({ node: 2, at: "1 s", lasts: "2 s" })];
  const { seen } = run(
    { network: lan(3), snapshotAfter: 50, faults },
    workload.deterministic(200, { retry: "400 ms" }),
    { operations: 1000 },
  );
  assert.ok(seen.includes("snapshotInstalled"));
});

test("a snapshot carries the configuration as of its index, even while a newer one is uncommitted", () => {
  const { protocol, nodes } = watched();
  const system = buildSystem(protocol, { network: lan(3), snapshotAfter: 4 });
  simulateRun(protocol, system, workload.closed(1), { seed: 1, operations: 20 });
  const [leader] = nodes;
  const { lead, term } = leader;
  assert.ok(lead !== null && leader.log.first > 1);

  // The joint configuration is committed but not yet compacted, and the final one is uncommitted.
  const joint = { voters: 0b111, quorum: 2, next: 0b110, nextQuorum: 2 };
  const final = { voters: 0b110, quorum: 2, next: 0, nextQuorum: 0 };
  leader.log.append({ term, operation: null, config: joint });
  leader.commit = lastIndex(leader);
  leader.log.append({ term, operation: null, config: final });
  applyConfiguration(leader, final, lastIndex(leader));

  const sent: RaftMessage[] = [];
  const ctx = { localTime: () => 0, send: (_to: number, m: RaftMessage) => sent.push(m) } as unknown as Ctx;
  lead.nextIndex[2] = 1;
  sendHeartbeat(leader, lead, 2, ctx);
  const [snapshot] = sent;
  assert.ok(snapshot.kind === "installSnapshot");
  assert.deepEqual([snapshot.index, snapshot.config], [leader.commit, joint]);
});

slow("a restarted follower catches up under load and returns to pipelined replication", () => {
  const away = fault.crash({ node: 2, at: "1 s", lasts: "1 s" });
  const messages = (faults: readonly (typeof away)[]): number => {
    const { messages: sent, operations } = run(
      { network: lan(3), faults },
      workload.deterministic(1000, { timeout: "9 s" }),
      {
        operations: 6000,
      },
    );
    return sent.sent / operations.issued;
  };
  // An operation takes four messages, or two during the sixth of the run when the node is down. Staying in
  // probing mode would average 2.4.
  const before = messages([]);
  const after = messages([away]);
  assert.ok(before > 3.98, `${before}`);
  assert.ok(after > before - 2 / 6 - 0.05, `${after}`);
});

test("invalid settings are rejected, and so are unsafe ones unless unsafe is set", () => {
  const build = (given: Record<string, unknown>) => () => buildSystem(raft, { network: lan(3), ...given });
  assert.throws(build({ reads: "lease", clockDriftBound: 0 }), {
    message:
      "raft: clockDriftBound must be > 0 with lease reads (real clocks drift; set unsafe to allow it), got 0",
  });
  assert.doesNotThrow(build({ reads: "lease", clockDriftBound: 0, unsafe: true }));
  assert.throws(build({ members: 4 }), { message: "raft: members must be <= nodes 3, got 4" });
  assert.throws(build({ members: 2, initialLeader: 2 }), {
    message: "raft: initialLeader must be < nodes 2, got 2",
  });
  assert.throws(build({ clockDriftBound: 1 }), {
    message: "raft: clockDriftBound must be >= 0 and < 1, got 1",
  });
  assert.throws(build({ reads: "leese" }), { message: /unknown reads "leese".*did you mean lease\?/ });
});

test("a decreasing term in a long backlog is found, also after the backlog has passed a check", () => {
  const { protocol, nodes } = watched();
  simulateRun(protocol, buildSystem(raft, { network: lan(3) }), workload.poisson(10), {
    seed: 1,
    operations: 5,
  });
  const [leader] = nodes;
  const entry = (term: number) => ({ term, operation: null, config: null });
  const holds = (): boolean => always["logTermsMonotonic"](nodes, leader);
  for (let i = 0; i < 200; i++) leader.log.append(entry(leader.term));
  assert.ok(holds());
  const middle = leader.log.end - 100;
  leader.log.set(middle, entry(leader.term - 1));
  assert.ok(!holds(), "an overwritten entry");
  leader.log.set(middle, entry(leader.term));
  assert.ok(holds());
  leader.log.append(entry(leader.term - 1));
  assert.ok(!holds(), "the first new entry");
});
