/** Tests the replicated log under faults: lost records, failover times, and rebalances. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../../cases.fixture.ts";
import { randomStreams } from "../../../core/random/random.ts";
import type { FaultSpec } from "../../../core/spec/fault-types.ts";
import { fault } from "../../../core/spec/faults.ts";
import { disk } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import type { AnyProtocol } from "../../../simulation/protocol.ts";
import { drawSwarm } from "../../../simulation/timed/faults/swarm.ts";
import { type RunResult, simulateRun } from "../../../simulation/timed/run.ts";
import { protocolNamed } from "../../index.ts";
import { buildSystem } from "../../system.ts";

const log = protocolNamed("log");
const system = (settings: object, nodes = 5) =>
  buildSystem(log, { network: networks.lan({ nodes, rtt: ms(1) }), ...settings });

/** Writes 50 records per second for the given time. */
function write(settings: object, seconds: number): RunResult {
  const load = workload.deterministic(50, { clients: "node 3", timeout: 60 });
  return simulateRun(log, system(settings), load, { seed: 1, operations: 50 * seconds });
}

function assertLost({ own, unfinished }: RunResult, expected: number): void {
  assert.ok(Math.abs(own.lostRecords - expected) < 0.005, `lost ${own.lostRecords}, expected ${expected}`);
  assert.ok(unfinished.endToEndLatency <= 2, `${unfinished.endToEndLatency} records look like a backlog`);
}

test("with acks=none, records sent to a dead or unreachable leader are lost", () => {
  const faults = [fault.crash({ node: 0, at: 5 })];
  assertLost(write({ acks: "none", faults }, 20), 8.5 / 20);
  assertLost(write({ acks: "none", faults, consumers: 0 }, 20), 8.5 / 20);
  // The run ends before the failover.
  assertLost(write({ acks: "none", faults }, 10), 5 / 10);
  assertLost(write({ acks: "none", faults: [fault.cut({ links: [[3, 0]], at: 5 })] }, 20), 15 / 20);
});

test("with acks=leader, unreplicated records are lost whether or not the old leader returns", () => {
  const links = [0, 1].map((i): [number, number] => [0, i + 1]);
  const forGood = [fault.cut({ links, at: 4 }), fault.crash({ node: 0, at: 6 })];
  assertLost(write({ acks: "leader", faults: forGood }, 20), 2 / 20);
  const forAWhile = [fault.cut({ links, at: 4, lasts: 2 }), fault.crash({ node: 0, at: 6, lasts: 15 })];
  assertLost(write({ acks: "leader", faults: forAWhile }, 30), 2 / 30);
  assertLost(write({ acks: "all", faults: forAWhile }, 30), 0);
});

test("unread records on the only replica are lost only if it never returns", () => {
  const lost = (lasts?: number): number => {
    const crash = fault.crash({ node: 0, at: 4, ...(lasts === undefined ? {} : { lasts }) });
    const faults = [fault.pause({ node: 4, at: 3, lasts: 2 }), crash];
    return write({ replicas: 1, faults }, 10).own.lostRecords;
  };
  assert.ok(Math.abs(lost() - 1 / 4) < 0.01, `${lost()}`);
  assert.equal(lost(1000), 0);
});

/** Runs the log and records which operations were consumed, independently of the log's own audit. */
function runAndWatchConsumers(settings: object, seed: number): { result: RunResult; consumed: Set<number> } {
  const consumed = new Set<number>();
  const worked: AnyProtocol["timers"][string] = (node, context) => {
    const ended = (name: string, id: number): void => void (name === "endToEndLatency" && consumed.add(id));
    log.timers.worked(
      node,
      new Proxy(context, { get: (real, key) => (key === "ended" ? ended : bound(real, key)) }),
    );
  };
  // Clients write for 10 s. The rest of the run lets the log recover and the consumers catch up.
  const rates = [0, 10, 10.1, 30, 31].map((at) => ({ at, rate: at <= 10 || at > 30 ? 25 : 0 }));
  const load = workload.schedule(rates, { clients: ["node 2", "node 3"], keys: 4, timeout: 3 });
  const watched = { ...log, timers: { ...log.timers, worked } };
  const options = { seed, operations: 1000, maxSeconds: 20, maxEvents: 1e5, history: "keep" } as const;
  return { result: simulateRun(watched, system(settings), load, options), consumed };
}

function bound(target: object, key: string | symbol): unknown {
  const value: unknown = Reflect.get(target, key);
  return typeof value === "function" ? value.bind(target) : value;
}

test("on random fault schedules, lost records are exactly those that were acknowledged and never consumed", () => {
  const lostBy = { all: 0, leader: 0, none: 0 };
  // With seed 878, a follower diverges at an offset that the leader has already dropped.
  for (const seed of [878, ...Array(cases(150)).keys()]) {
    const random = randomStreams(seed).stream("schedule");
    const acks = (["all", "leader", "none"] as const)[seed % 3];
    const faults: FaultSpec[] = drawSwarm(log, random, { nodes: 5, until: 10, patience: 0.6 });
    const { result, consumed } = runAndWatchConsumers(
      {
        acks,
        faults,
        replicas: 1 + random.integer(3),
        partitions: 1 + random.integer(3),
        consumers: 1 + random.integer(2),
        disk: random.integer(2) === 0 ? null : disk.fsync(ms(5)),
        heartbeatInterval: 0.2,
        brokerSession: 0.6,
        consumerSession: 1,
        lagLimit: 2,
      },
      seed,
    );
    const acknowledged = result.history.filter(({ outcome }) => outcome === "ok");
    const lost = acknowledged.filter(({ id }) => !consumed.has(id)).length;
    assert.equal(result.tallies.lostRecords.events, lost, `seed ${seed}`);
    lostBy[acks] += lost;
  }
  assert.ok(lostBy.all === 0 && lostBy.leader > 0 && lostBy.none > 0, JSON.stringify(lostBy));
});

/** Returns the longest produce latency, after checking that every request got a reply. */
function longestWait(settings: object, nodes: number, producer: number): number {
  let longest = 0;
  const completion = (latency: number): void => {
    longest = Math.max(longest, latency);
  };
  const load = workload.deterministic(20, { clients: `node ${producer}`, timeout: 30 });
  const run = simulateRun(log, system(settings, nodes), load, { seed: 1, operations: 500, completion });
  assert.equal(run.operations.unknown, 0);
  return longest;
}

test("writes resume 7 to 10.1 s after any broker crashes, regardless of the crash time", () => {
  for (const node of [0, 1, 2])
    for (const at of [5, 5.99, 7.3, 10.01]) {
      const seconds = longestWait({ faults: [fault.crash({ node, at })] }, 5, 3);
      assert.ok(seconds >= 7 && seconds <= 10.13, `node ${node} at ${at} s: ${seconds} s`);
    }
});

test("the controller stays available whichever brokers fail", () => {
  const failures: [FaultSpec, nodes: number, producer: number][] = [
    [fault.crash({ node: 2, at: 5 }), 3, 1],
    [fault.crash({ node: 1, at: 5 }), 2, 0],
    [fault.crash({ node: [0, 2], at: 5 }), 5, 3],
    [fault.pause({ node: 2, at: 5, lasts: 100 }), 5, 3],
    [fault.isolation({ node: 2, at: 5 }), 5, 3],
    [fault.partition({ groups: [[0, 2]], at: 5 }), 5, 3],
  ];
  for (const [failure, nodes, producer] of failures) {
    const seconds = longestWait({ faults: [failure] }, nodes, producer);
    assert.ok(seconds >= 7 && seconds <= 10.13, `${JSON.stringify(failure)}: ${seconds} s`);
  }
});

test("an eager rebalance stops each consumer until the last one has sent its next heartbeat", () => {
  const pauses = (rebalance: string): number[] => {
    const faults = [fault.crash({ node: 6, at: 5 })];
    const group = system({ rebalance, faults, partitions: 6, consumers: 3, consumerSession: 6 }, 7);
    const load = workload.poisson(2, { clients: "node 3", keys: 600, timeout: 30 });
    const seen: number[] = [];
    const observation = (name: string, value: number): void =>
      void (name === "consumerPause" && seen.push(value));
    for (let seed = 0; seed < 40; seed++)
      simulateRun(log, group, load, { seed, operations: 60, observation });
    return seen;
  };
  // One of the two surviving consumers waits for the other. On average, their heartbeats are a third of the 2
  // s interval apart.
  const eager = pauses("eager");
  const mean = eager.reduce((sum, pause) => sum + pause, 0) / eager.length;
  assert.ok(Math.abs(mean - 1 / 3) < 0.12, `${mean} s`);
  assert.deepEqual(pauses("cooperative"), []);
});
