/**
 * Tests Mencius against hand-computed message counts and latencies, and checks load balance and failure
 * handling.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { quantile } from "simple-statistics";
import { deterministic } from "../../../core/distributions.ts";
import type { FaultSpec } from "../../../core/spec/fault-types.ts";
import { fault } from "../../../core/spec/faults.ts";
import { cpu, disk } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { Mbps, ms, us } from "../../../core/units.ts";
import { runPart } from "../../../fuzzing/campaign-part.ts";
import { erased } from "../../../simulation/protocol.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { buildSystem } from "../../system.ts";
import { mencius as typed } from "./mencius.ts";

const mencius = erased(typed);
const lan = (nodes: number) => networks.lan({ nodes, rtt: ms(10) });
const everyNode = (nodes: number): string[] => Array.from({ length: nodes }, (_, node) => `node ${node}`);

function run(operations: number, at: string, given: Record<string, unknown>, reads = 0) {
  const latencies: number[] = [];
  const system = buildSystem(mencius, { network: lan(3), ...given });
  const result = simulateRun(mencius, system, workload.deterministic(10, { clients: at, reads }), {
    seed: 1,
    operations,
    completion: (latency) => latencies.push(latency),
  });
  assert.equal(result.operations.failed, 0);
  return { result, latencies };
}

test("mencius: an operation costs a suggest, an accept, and a learn per peer, at any server", () => {
  // Heartbeats are 1000 s apart and skips are piggybacked on replies, so no other messages are sent.
  const quiet = { skipDelay: 1000, suspectAfter: 5000 };
  for (const nodes of [1, 2, 3, 5, 7]) {
    for (const at of ["node 0", `node ${nodes - 1}`]) {
      const sent = (operations: number): number =>
        run(operations, at, { network: lan(nodes), ...quiet }).result.messages.sent;
      assert.equal((sent(20) - sent(10)) / 10, 3 * (nodes - 1));
    }
  }
});

test("mencius: a commit takes the round trip to the farthest server, because every server must report its skips", () => {
  const network = networks.star({ rtts: [10, 20, 30, 40].map(ms) });
  const expect = (name: string, first: number, others: number): void => {
    const protocol = protocolNamed(name);
    const system = buildSystem(protocol, { network });
    const latencies: number[] = [];
    simulateRun(protocol, system, workload.deterministic(1, { clients: "node 0" }), {
      seed: 1,
      operations: 5,
      completion: (latency) => latencies.push(latency),
    });
    for (const [i, latency] of latencies.entries())
      assert.ok(Math.abs(latency - (i === 0 ? first : others)) < 1e-12, `${name}: ${latency}`);
    assert.equal(latencies.length, 5);
  };
  expect("mencius", 0.02, 0.04); // Slot 0 has no earlier slots to wait for.
  expect("zab", 0.02, 0.02); // A quorum of three needs only the second-nearest peer.
});

test("mencius: the owner's fsync overlaps with replication unless writeFirst is set, for both reads and writes", () => {
  const slow = { disk: disk.fsync(deterministic(ms(3))), skipDelay: 1000, suspectAfter: 5000 };
  for (const [writeFirst, expected] of [
    [false, 0.013],
    [true, 0.016],
  ] as const)
    for (const reads of [0, 1])
      for (const latency of run(20, "node 1", { ...slow, writeFirst }, reads).latencies)
        assert.ok(Math.abs(latency - expected) < 1e-12, `${latency}`);
});

slow(
  "mencius: a mostly idle server's fsync also overlaps with replication, however many slots the others use",
  () => {
    // About 20,000 slots pass per second, and an fsync takes 3 ms. The first 0.1 s is excluded, since no slots
    // are reserved yet.
    const network = lan(3);
    const system = buildSystem(mencius, { network, disk: disk.fsync(deterministic(ms(3))) });
    const { history } = simulateRun(
      mencius,
      system,
      workload.poisson(7000, { clients: [...new Array<string>(50).fill("node 0"), "node 1"] }),
      { seed: 1, operations: 7000, history: "keep" },
    );
    const seldom = history.filter(({ client, invoked }) => client === 50 && invoked > 0.1 && invoked < 0.9);
    assert.ok(seldom.length > 50);
    // A write on a busy disk can take two fsyncs. Writing before sending would add a third.
    for (const { invoked, completed } of seldom)
      assert.ok(completed - invoked < 0.0165 + 1e-9, `${completed - invoked}`);
  },
);

slow("mencius: with clients at every node, CPU load is even, whereas Zab's leader is the busiest", () => {
  const load = workload.poisson(2000, { clients: everyNode(5) });
  const busiest = (name: string): number => {
    const protocol = protocolNamed(name);
    const system = buildSystem(protocol, { network: lan(5), cpu: cpu({ receive: us(10) }) });
    const { cpu: utilisation } = simulateRun(protocol, system, load, {
      seed: 1,
      operations: 5000,
    }).utilisation;
    return Math.max(...utilisation) / (utilisation.reduce((sum, u) => sum + u, 0) / 5);
  };
  // An operation causes 1 + 3·4 receives. Mencius spreads them evenly, but Zab's leader handles 1 + 4.
  assert.ok(busiest("mencius") < 1.05, `${busiest("mencius")}`);
  assert.ok(busiest("zab") > 1.7, `${busiest("zab")}`);
});

test("mencius: a crashed server blocks the others until it is suspected and its slots are revoked", () => {
  const crash = {
    fault: "crash",
    node: 2,
    when: { times: "scheduled", at: 1, lasts: null, every: null, until: null },
  } as const;
  const suspectAfter = 0.3;
  const system = { ...buildSystem(mencius, { network: lan(3), suspectAfter }), faults: [crash] };
  const { history } = simulateRun(
    mencius,
    system,
    workload.deterministic(50, { clients: "node 0", timeout: 10 }),
    {
      seed: 1,
      operations: 200,
      history: "keep",
    },
  );
  const latencies = history.map((row) => ({ at: row.invoked, took: row.completed - row.invoked }));
  assert.ok(history.every((row) => row.outcome === "ok"));
  for (const { at, took } of latencies) {
    if (at < 0.98) assert.ok(Math.abs(took - 0.01) < 1e-9, `${took} at ${at}`);
    // Allow for `suspectAfter`, one heartbeat each to suspect and to start revoking, and the revocation's
    // round trips.
    else assert.ok(took < suspectAfter + 2 * 0.05 + 0.035, `${took} at ${at}`);
    if (at > 1 + suspectAfter + 0.15) assert.ok(took < 0.035, `${took} at ${at}`);
  }
  assert.ok(Math.max(...latencies.map(({ took }) => took)) > suspectAfter - 0.07);
});

test("mencius: invalid settings are rejected with a message that names both values", () => {
  const refuse = (given: Record<string, unknown>, message: string): void =>
    assert.throws(() => buildSystem(mencius, { network: lan(5), ...given }), { message });
  refuse({ quorum: 2 }, "mencius: quorum must be > nodes/2 = 2.5 so that any two quorums intersect, got 2");
  refuse({ skipDelay: 0.2, suspectAfter: 0.1 }, "mencius: skipDelay must be < suspectAfter 0.1 s, got 0.2 s");
});

test("mencius: a client's retry does not cause another suggestion", () => {
  // Nothing executes until server 2 is suspected, so each of the others gets a retry every 15 ms.
  const faults = [fault.crash({ node: 2, at: 0.5, lasts: 100 })];
  const system = buildSystem(mencius, { network: lan(3), faults });
  const load = workload.deterministic(50, { clients: "node 0", retry: ms(5), timeout: 60 });
  const { messages, operations } = simulateRun(mencius, system, load, { seed: 1, operations: 100 });
  // Two servers each suggest to two peers. The margin covers retransmissions and requests sent to server 2.
  const perOperation = messages.byKind.suggest / operations.issued;
  assert.ok(perOperation < 6, `${perOperation} messages per operation`);
});

/**
 * Returns the median latency in the 10 s before a fault and between times `from` and `to`. The load is 40/s
 * over three sites, 90, 150, and 230 ms apart. Clients at site B, where the faults occur, are excluded.
 */
function mediansUnder(faulty: FaultSpec, from: number, to: number): { before: number; during: number } {
  const rtt = [
    [0, 90, 150],
    [90, 0, 230],
    [150, 230, 0],
  ].map((row) => row.map(ms));
  const sites = ["A", "B", "C"];
  const network = networks.fromMatrix({ sites, rtt, place: { A: 1, B: 1, C: 1 }, jitter: 0.05 });
  const system = buildSystem(mencius, { network, faults: [faulty] });
  const load = workload.poisson(40, { clients: sites, timeout: 60 });
  const { history } = simulateRun(mencius, system, load, { seed: 1, operations: 1000, history: "keep" });
  const median = (from: number, to: number): number => {
    const within = history.filter(({ client, invoked }) => client !== 1 && invoked >= from && invoked < to);
    return quantile(
      within.map((row) => row.completed - row.invoked),
      0.5,
    );
  };
  return { before: median(0, 10), during: median(from, to) };
}

test("mencius: a lost message is fetched within a round trip or two, without waiting for a suspicion", () => {
  const { before, during } = mediansUnder(fault.loss({ probability: 0.05, at: 10, lasts: 5 }), 10, 15);
  // At 5% loss, most operations wait for some lost message. A suspicion would take 2 s.
  assert.ok(during < 3 * before, `${during} s, ${before} s before`);
});

slow("mencius: the others make progress without a server that can send but not receive", () => {
  const deaf = fault.isolation({ node: 1, way: "in", at: 10, lasts: 30 });
  // Its heartbeats still arrive, so suspecting it takes twice as long (4.2 s).
  const { before, during } = mediansUnder(deaf, 15, 25);
  assert.ok(during < 3 * before, `${during} s, ${before} s before`);
});

slow("slow transfers are not retransmitted: 1 MB values get through at two thirds of the bandwidth", () => {
  // Each copy takes 80 ms at 100 Mbit/s, with two copies per operation and 4 operations per second. Replies
  // take another 100 ms.
  const network = networks.lan({ nodes: 3, rtt: ms(100), bandwidth: Mbps(100) });
  for (const name of ["raft", "multi-paxos", "zab", "mencius", "epaxos"]) {
    const protocol = protocolNamed(name);
    const system = buildSystem(protocol, { network });
    const load = workload.poisson(4, { clients: "LAN", payload: 1e6 });
    const options = { seed: 1, operations: 1e6, history: "off", maxSeconds: 100 } as const;
    const { operations, utilisation } = simulateRun(protocol, system, load, options);
    assert.ok(operations.inProgress < 10, `${name}: ${operations.inProgress} of ${operations.issued} open`);
    assert.ok(utilisation.egress[0] < 0.75, `${name}: ${utilisation.egress[0]}`);
  }
});

slow("mencius: a server that crashes twice in a row keeps the slots that its peers dropped", () => {
  // In this schedule, a server crashes again before replaying its log. If it lost its progress, a chosen slot
  // would be decided again as a no-op.
  const part = {
    protocol: "mencius",
    mutant: null,
    nodes: 3,
    settings: {},
    walks: 0,
    from: 1412,
    schedules: 1,
  };
  const { schedules } = runPart(part);
  assert.deepEqual([schedules.tried, schedules.first], [1, null]);
});
