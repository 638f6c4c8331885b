/**
 * Tests the replicated log: hand-computed latencies and message counts, stalled followers, and records lost
 * in a failover.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/spec/faults.ts";
import { cpu, disk } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { buildSystem } from "../../system.ts";

const log = protocolNamed("log");
const system = (settings: object) =>
  buildSystem(log, { network: networks.lan({ nodes: 5, rtt: ms(1) }), ...settings });
/** A light load from a producer that is not a broker. */
const quiet = workload.deterministic(10, { clients: "node 3" });

/** Returns the distinct operation latencies, in milliseconds. */
function latencies(settings: object, load = quiet): number[] {
  const seen = new Set<number>();
  const completion = (commit: number): void => void seen.add(Number((1000 * commit).toFixed(6)));
  simulateRun(log, system(settings), load, { seed: 1, operations: 50, warmUp: 5, completion });
  return [...seen];
}

test("produce latency is zero, one, or two round trips depending on acks, plus linger", () => {
  assert.deepEqual(latencies({ acks: "none" }), [0]);
  assert.deepEqual(latencies({ acks: "leader" }), [1]);
  // Four hops: producer to leader, leader to followers, their next fetch, and the acknowledgment.
  assert.deepEqual(latencies({ acks: "all" }), [2]);
  assert.deepEqual(latencies({ acks: "all", replicas: 1 }), [1]);
  assert.deepEqual(latencies({ acks: "all", linger: ms(5) }), [7]);
  // A full batch does not linger.
  const full = workload.deterministic(10, { clients: "node 3", payload: 16384 });
  assert.deepEqual(latencies({ acks: "all", linger: ms(5) }, full), [2]);
});

test("a batch costs two messages for the producer, two for each follower, and two for the consumer", () => {
  for (const replicas of [1, 2, 3]) {
    const settings = { replicas, resend: 1000, heartbeatInterval: 1000, brokerSession: 1e4 };
    const { messages } = simulateRun(log, system(settings), quiet, { seed: 1, operations: 100 });
    const { produce, produced, fetched, fetch, polled, poll } = messages.sentByKind;
    assert.deepEqual([produce, produced, fetched], [100, 100, 100 * (replicas - 1)]);
    // Each follower and the consumer fetch once before the first batch. Messages after the last batch may be
    // cut off.
    assert.equal(fetch, 100 * (replicas - 1) + (replicas - 1));
    assert.ok(polled >= 99 && poll >= 99 && poll <= 101, `${polled}, ${poll}`);
  }
});

slow(
  "a follower that cannot fetch blocks writes for 30 to 45 s; a dead one blocks them for its 9 s session",
  () => {
    const load = workload.poisson(20, { clients: "node 3", timeout: 100 });
    const pause = (kind: "Cut" | "Pause", at: number): number => {
      const when = { at, lasts: 100 };
      const faults = [
        kind === "Cut" ? fault.cut({ links: [[1, 0]], ...when }) : fault.pause({ node: 1, ...when }),
      ];
      const moments = [`writesGoOnAfter${kind}`];
      const run = simulateRun(log, system({ faults }), load, { seed: 1, operations: 2200, moments });
      return run.own[moments[0]];
    };
    for (const at of [20, 25, 29, 32, 40]) {
      const seconds = pause("Cut", at);
      assert.ok(seconds >= 30 && seconds <= 46, `cut at ${at} s: ${seconds} s`);
    }
    // The controller checks eight times per session.
    const seconds = pause("Pause", 20);
    assert.ok(seconds >= 7 && seconds <= 10.5, `${seconds} s`);
  },
);

slow("a leader crash loses unreplicated records with acks=leader, but none with acks=all", () => {
  const lost = (acks: string): number => {
    const faults = [fault.crash({ node: 0, at: 1, lasts: 1 })];
    const soon = { brokerSession: 0.5, heartbeatInterval: 0.1 };
    const load = workload.poisson(2000, { clients: "node 3", timeout: 30 });
    const run = simulateRun(log, system({ acks, faults, ...soon }), load, { seed: 1, operations: 5000 });
    assert.deepEqual([run.outcome.epoch, run.operations.ok >= 5000], [1, true]);
    return run.own.lostRecords;
  };
  assert.equal(lost("all"), 0);
  assert.ok(lost("leader") > 0);
});

slow(
  "when a consumer leaves and rejoins, eager pauses all partitions, and cooperative only those that move",
  () => {
    const pauses = (rebalance: string): number => {
      const faults = [fault.crash({ node: 4, at: 2, lasts: 6 })];
      const settings = {
        rebalance,
        faults,
        partitions: 4,
        consumers: 2,
        consumerSession: 1,
        heartbeatInterval: 0.2,
      };
      const load = workload.poisson(50, { clients: "node 2", keys: 4, timeout: 30 });
      let count = 0;
      const observation = (name: string): void => void (name === "consumerPause" && count++);
      simulateRun(log, system(settings), load, { seed: 2, operations: 700, observation });
      return count;
    };
    // With eager, the survivor pauses its two partitions and later all four. With cooperative, it only hands
    // two back.
    assert.deepEqual([pauses("eager"), pauses("cooperative")], [6, 2]);
  },
);

slow("records that a crashed consumer processed but did not commit are read again", () => {
  const repeated = (commitInterval: number): number => {
    const faults = [fault.crash({ node: 4, at: 5.45, lasts: 1 })];
    const load = workload.deterministic(100, { clients: "node 3", timeout: 30 });
    return simulateRun(log, system({ commitInterval, faults }), load, { seed: 1, operations: 1000 }).own
      .repeatedRecords;
  };
  // The last commit is at 5 s or 5.4 s, so 45 or 5 of the 1000 records are read again.
  const shares = [repeated(5), repeated(0.6)];
  assert.ok(Math.abs(shares[0] - 0.045) < 0.003 && Math.abs(shares[1] - 0.005) < 0.003, `${shares}`);
});

test("a slow batch is sent only once to the leader, each follower, and the consumer", () => {
  const network = networks.lan({ nodes: 5, rtt: ms(0.5), bandwidth: 20e6 });
  const load = workload.poisson(0.5, { clients: "node 3", payload: 1e6, timeout: 60 });
  const { operations, utilisation, seconds } = simulateRun(log, system({ network }), load, {
    seed: 1,
    operations: 100,
  });
  assert.equal(operations.unknown, 0);
  const copies = (node: number): number => (utilisation.egress[node] * seconds) / 0.4 / operations.issued;
  assert.ok(copies(3) < 1.03 && copies(0) < 3.09, `${copies(3)} and ${copies(0)} copies of each batch`);
});

slow("pollRecords does not limit how much a consumer fetches per round trip, but fetchBytes does", () => {
  const endToEndLatency = (settings: object): number => {
    const network = networks.lan({ nodes: 5, rtt: ms(80), bandwidth: 1e9 });
    const given = {
      network,
      cpu: cpu({ receive: 5e-6, send: 5e-6 }),
      recordsPerRequest: 50,
      batchSize: 1e6,
      linger: ms(20),
      inFlight: 20,
      ...settings,
    };
    const load = workload.poisson(200, { clients: "node 3", payload: 5000 });
    return simulateRun(log, system(given), load, { seed: 1, operations: 3000 }).own.endToEndLatency;
  };
  assert.ok(Math.abs(endToEndLatency({}) - 0.29) < 0.03, `${endToEndLatency({})} s`);
  assert.ok(endToEndLatency({ fetchBytes: 50_000 }) > 2);
});

test("produce throughput is limited by the leader's disk with acks=leader, and by the link with acks=none", () => {
  const load = workload.closed(4, { clients: "node 3", payload: 1e5, think: ms(1) });
  const rate = (settings: object): number =>
    simulateRun(log, system({ replicas: 1, consumers: 0, ...settings }), load, { seed: 1, operations: 300 })
      .throughput;
  const network = networks.lan({ nodes: 5, rtt: ms(1), bandwidth: "1 MB/s" });
  const rates = [
    rate({ acks: "leader", disk: disk.fsync(0, { bandwidth: "1 MB/s" }) }),
    rate({ acks: "none", network }),
  ];
  for (const found of rates) assert.ok(Math.abs(found - 10) < 0.2, `${rates}`);
});

test("invalid settings are rejected", () => {
  const refused = (settings: object, message: string): void =>
    void assert.throws(() => system(settings), { message });
  refused({ brokers: 6 }, "log: brokers must be <= nodes 5, got 6; set nodes=6 or more");
  refused({ replicas: 4 }, "log: replicas must be <= brokers 3, got 4; set brokers=4 or more");
  refused({ minInSync: 4 }, "log: minInSync must be <= replicas 3, got 4; set replicas=4 or more");
  refused({ consumers: 6 }, "log: consumers must be <= nodes 5, got 6; set nodes=6 or more");
});
