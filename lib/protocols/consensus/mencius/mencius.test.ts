/** Mencius' cost, computed by hand: messages an operation, the farthest round trip, an even load, a failure. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { quantile } from "simple-statistics";
import { runPart } from "../../../campaign/campaign-part.ts";
import { deterministic } from "../../../core/distributions.ts";
import type { FaultSpec } from "../../../core/fault-types.ts";
import { fault } from "../../../core/faults.ts";
import { cpu, disk } from "../../../core/machines.ts";
import { networks } from "../../../core/networks.ts";
import { Mbps, ms, us } from "../../../core/units.ts";
import { workload } from "../../../core/workloads.ts";
import { erased } from "../../../simulation/protocol.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";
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

test("mencius: an operation costs suggest, accept and learn for each other server, whoever is asked", () => {
  // One beat in a thousand seconds: nothing else is sent, and skips ride along with the answers.
  const quiet = { skipDelay: 1000, suspectAfter: 5000 };
  for (const nodes of [1, 2, 3, 5, 7]) {
    for (const at of ["node 0", `node ${nodes - 1}`]) {
      const sent = (operations: number): number =>
        run(operations, at, { network: lan(nodes), ...quiet }).result.messages.sent;
      assert.equal((sent(20) - sent(10)) / 10, 3 * (nodes - 1));
    }
  }
});

test("mencius: every server must say what it skipped: a commit takes the farthest round trip, not the quorum's", () => {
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
  expect("mencius", 0.02, 0.04); // nothing comes before slot 0
  expect("zab", 0.02, 0.02); // a quorum of three of five: the second nearest
});

test("mencius: a server writes beside the others, or by setting before them; a read costs as much", () => {
  const slow = { disk: disk.fsync(deterministic(ms(3))), skipDelay: 1000, suspectAfter: 5000 };
  for (const [writeFirst, expected] of [
    [false, 0.013],
    [true, 0.016],
  ] as const)
    for (const reads of [0, 1])
      for (const latency of run(20, "node 1", { ...slow, writeFirst }, reads).latencies)
        assert.ok(Math.abs(latency - expected) < 1e-12, `${latency}`);
});

test("mencius: a server that is asked seldom writes beside the others too, however many slots they use", () => {
  // 20,000 slots a second pass while a disk takes 3 ms; of the first, before anything is known of the disk, it may be later.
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
  // A write takes up to two turns of the disk where others are under way; a third would be its own before it sends.
  for (const { invoked, completed } of seldom)
    assert.ok(completed - invoked < 0.0165 + 1e-9, `${completed - invoked}`);
});

test("mencius: with clients everywhere all processors do the same work, where Zab's leader does the most", () => {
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
  // An operation is taken in 1 + 3·4 times, as messages or as a request: evenly, or 1 + 4 of them by Zab's leader.
  assert.ok(busiest("mencius") < 1.05, `${busiest("mencius")}`);
  assert.ok(busiest("zab") > 1.7, `${busiest("zab")}`);
});

test("mencius: a server that stays down stops the others until it is suspected and its slots are revoked", () => {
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
    // It is suspected at the beat after `suspectAfter`, and its slots are revoked at one of the others'; two round trips.
    else assert.ok(took < suspectAfter + 2 * 0.05 + 0.035, `${took} at ${at}`);
    if (at > 1 + suspectAfter + 0.15) assert.ok(took < 0.035, `${took} at ${at}`);
  }
  assert.ok(Math.max(...latencies.map(({ took }) => took)) > suspectAfter - 0.07);
});

test("mencius: settings that cannot be are refused with both values named", () => {
  const refuse = (given: Record<string, unknown>, message: string): void =>
    assert.throws(() => buildSystem(mencius, { network: lan(5), ...given }), { message });
  refuse({ quorum: 2 }, "mencius: quorum must be > nodes/2 = 2.5 so that any two quorums meet, got 2");
  refuse({ skipDelay: 0.2, suspectAfter: 0.1 }, "mencius: skipDelay must be < suspectAfter 0.1 s, got 0.2 s");
});

test("mencius: a server that is asked again suggests nothing anew", () => {
  // Until server 2 is suspected nothing is executed, and each of the others is asked every 15 ms.
  const faults = [fault.crash({ node: 2, at: 0.5, lasts: 100 })];
  const system = buildSystem(mencius, { network: lan(3), faults });
  const load = workload.deterministic(50, { clients: "node 0", retry: ms(5), timeout: 60 });
  const { messages, operations } = simulateRun(mencius, system, load, { seed: 1, operations: 100 });
  // Two servers suggest it, to two others; what is suggested again after a watch, or was asked of server 2, is in the rest.
  const perOperation = messages.byKind.suggest / operations.issued;
  assert.ok(perOperation < 6, `${perOperation} messages for an operation`);
});

/**
 * Median latencies at 40/s, asked everywhere over 90, 150 and 230 ms: in the 10 s before a fault, and between two moments.
 * Clients of B, where the faults are, stay there and do not count.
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

test("mencius: what was lost is asked for after a round trip or two, not after a suspicion", () => {
  const { before, during } = mediansUnder(fault.loss({ probability: 0.05, at: 10, lasts: 5 }), 10, 15);
  // One in twenty messages lost, some are awaited by most operations; a suspicion takes 2 s.
  assert.ok(during < 3 * before, `${during} s, ${before} s before`);
});

test("mencius: the others go on without a server that hears nobody, though it lives", () => {
  const deaf = fault.isolation({ node: 1, way: "in", at: 10, lasts: 30 });
  // It is heard, so that it takes twice as long until it is suspected, 4.2 s.
  const { before, during } = mediansUnder(deaf, 15, 25);
  assert.ok(during < 3 * before, `${during} s, ${before} s before`);
});

test("what is slow is not sent again and again: values of 1 MB go through at two thirds of the bandwidth", () => {
  // 80 ms a copy at 100 Mbit/s, two copies an operation, 4 operations a second; answers take another 100 ms.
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

test("mencius: a server that crashes twice in a row still has what others dropped because it had it", () => {
  // In this schedule a server stopped again before it had gone through its log: a slot was chosen anew, as a no-op.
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
