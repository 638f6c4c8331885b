/** Checks flow models against hand calculations, simulated message counts, and known distributions. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { exponential } from "../../core/distributions.ts";
import { disk, FREE_CPU } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms, us } from "../../core/units.ts";
import type { AnyModel } from "../../formula/model.ts";
import { epaxos, fastPaxos, mencius, pigPaxos, zab } from "../../protocols/builders.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { kthInStep } from "../consensus/decision.ts";
import { cutDelay, meanDelay, withoutGaps } from "../consensus/quorums/atoms.ts";
import { overtaken } from "../consensus/quorums/link-order.ts";
import { equal } from "../consensus/regions.fixture.ts";
import { modelNamed, models } from "../index.ts";
import { type Delays, FLOW_INPUTS } from "./flow-inputs.ts";
import { classesOf } from "./flow-latency.ts";
import { type FlowCosts, flowLoad } from "./flow-load.ts";
import { defineFlowModel } from "./flow-model.ts";
import { type Action, checkFlow, type Flow, HEADER, OPERATION } from "./message-flow.ts";

const near = (actual: number, expected: number, relative = 1e-9): void =>
  assert.ok(Math.abs(actual - expected) <= relative * expected, `got ${actual}, expected ${expected}`);

const beside = (replica: number, share = 1) => ({ replica, share, roundTrip: null });
/** A rate so low that operations never overlap. */
const SELDOM = 1e-9;

/** Nodes with 10 ms round trips. Receiving takes 10 µs, and sending takes 20 µs. */
const group = (n: number) => ({
  oneWay: equal(n, 0.005),
  arrivalRate: SELDOM,
  cpuReceive: us(10),
  cpuSend: us(20),
});
const microseconds = (...steps: readonly number[]): number =>
  steps.reduce((sum, step) => sum + step, 0) / 1e6;

test("Zab takes one round trip at the leader and two at a follower, matching a hand calculation", () => {
  const at = (replica: number) => models.zabCommitLatency({ ...group(5), clients: [beside(replica)] });
  // Receive, send two proposals, receive and ack at the follower, receive the ack, reply before the commits.
  near(at(0).commitLatency, 0.01 + microseconds(10, 40, 10, 20, 10, 20));
  // Receive and forward, then as above. The commit is the third of four sent. Then receive it and reply.
  near(at(3).commitLatency, 0.02 + microseconds(10, 20, 10, 40, 10, 20, 10, 60, 10, 20));
  near(at(3).propagation, 0.02);
  // Only one write is on the critical path, because the leader writes while its messages are in flight.
  const stored = models.zabCommitLatency({
    ...group(5),
    clients: [beside(0)],
    storage: disk.fsync(ms(2)),
  });
  near(stored.commitLatency, at(0).commitLatency + 0.002);
});

test("a Zab follower forwards a write with its payload", () => {
  const links = { payload: 100_000, headerBytes: 0, egressPerByte: 1e-8, cpuReceive: 0, cpuSend: 0 };
  const at = (replica: number) =>
    models.zabCommitLatency({ ...group(2), ...links, clients: [beside(replica)] });
  // A copy takes 1 ms. The leader sends one, and a follower first sends one to the leader.
  near(at(0).commitLatency, 0.011);
  near(at(1).commitLatency, 0.022);
});

test("PigPaxos commits with the first group that completes a majority, whichever relay is chosen", () => {
  const { commitLatency, propagation } = models.pigPaxosCommitLatency({
    ...group(5),
    clients: [beside(0)],
    groups: 2,
  });
  // The leader, relay, follower, relay, and leader each receive and send once. The other group is one send
  // behind.
  near(commitLatency, 0.02 + microseconds(10, 20, 10, 20, 10, 20, 10, 20, 10, 20));
  near(propagation, 0.02);
  // With one follower per group, PigPaxos is Multi-Paxos.
  const links = Array.from({ length: 4 }, () => ({ out: 0.005, back: 0.005 }));
  const { arrivalRate, cpuReceive, cpuSend } = group(5);
  const plain = models.leaderCommitLatency({ links, arrivalRate, cpuReceive, cpuSend });
  const alone = models.pigPaxosCommitLatency({ ...group(5), clients: [beside(0)], groups: 4 });
  near(alone.commitLatency, plain.commitLatency);
  // One group of two: 10 + 20 ms through the near relay, or 30 + 20 ms through the far one.
  const oneWay = [
    [0, "5 ms", "15 ms"],
    ["5 ms", 0, "10 ms"],
    ["15 ms", "10 ms", 0],
  ];
  const far = models.pigPaxosCommitLatency({
    oneWay,
    clients: [beside(0)],
    quorum: 3,
    groups: 1,
    arrivalRate: SELDOM,
  });
  near(far.commitLatency, (0.03 + 0.05) / 2);
});

test("PigPaxos supports one group per region and relays that skip the slowest members", () => {
  // Two regions with round trips of 40 ms between them and 1 ms within. The leader's region has one follower.
  const placed = [0, 1, 0, 1, 1];
  const oneWay = placed.map((a) => placed.map((b) => (a === b ? "0.5 ms" : "20 ms")));
  const given = { oneWay, clients: [beside(0)], arrivalRate: SELDOM, regions: placed };
  near(models.pigPaxosCommitLatency(given).commitLatency, 0.041);
  // One vote from the other region is enough, so its relay does not wait for the two other members.
  near(models.pigPaxosCommitLatency({ ...given, relaySlack: 2 }).commitLatency, 0.04);
});

test("Mencius broadcasts the decision before it processes the last reply", () => {
  const { commitLatency } = models.menciusCommitLatency({ ...group(3), clients: [beside(0)] });
  // Receive, send one proposal, receive and reply at the peer, receive that reply, send two decisions,
  // receive the second reply, reply to the client.
  near(commitLatency, 0.01 + microseconds(10, 20, 10, 20, 10, 40, 10, 20));
});

test("Fast Paxos waits for a fast quorum, and the coordinator broadcasts before it replies", () => {
  const given = { ...group(5), fastQuorum: 4 };
  const own = models.fastPaxosCommitLatency({ ...given, clients: [beside(0)] });
  near(own.commitLatency, 0.01 + microseconds(10, 60, 10, 20, 10, 80, 20));
  // With another proposer, acceptors send their votes to the coordinator first.
  const other = models.fastPaxosCommitLatency({ ...given, clients: [beside(3)] });
  near(other.commitLatency, 0.01 + microseconds(10, 60, 10, 40, 10, 20));
  // A coordinator midway between the nodes notifies the proposer exactly when its own quorum completes.
  const line = [
    [0, 1, 1],
    [1, 0, 2],
    [1, 2, 0],
  ];
  const given3 = { oneWay: line, clients: [beside(1)], fastQuorum: 3, arrivalRate: SELDOM };
  near(models.fastPaxosCommitLatency(given3).commitLatency, 4);
});

/** Counts the messages per operation in the flow that a model builds for a system. */
function messagesOf(model: AnyModel, system: SystemSpec, load: WorkloadSpec): number {
  const given = model.fromSystem?.(system, load) as Record<string, unknown>;
  const own = Object.entries(model.inputs).filter(([name]) => !Object.hasOwn(FLOW_INPUTS, name));
  const read = ([name, input]: (typeof own)[number]) =>
    given[name] ?? ("default" in input ? input.default : undefined);
  const flowsOf = model.functions?.flowsOf.compute as (...args: unknown[]) => readonly Flow[];
  const delays = given.oneWay as Delays;
  const flows = flowsOf(delays, given.clients, ...own.map(read));
  const costs = { headerBytes: 0, payload: 0, replyPayload: 0, durable: false } as unknown as FlowCosts;
  const { links } = flowLoad(delays.length, classesOf(flows, given.clients as never, 1), costs);
  return links.flat().reduce((sum, { rate }) => sum + rate, 0);
}

slow("flows have as many messages per operation as the simulation sends", () => {
  const net = networks.lan({ nodes: 5, rtt: ms(1) });
  const quiet = { heartbeatInterval: 1000, electionTimeoutMin: 10_000 };
  const silent = { skipDelay: 1000, suspectAfter: 10_000 };
  const cases: readonly (readonly [string, SystemSpec, string])[] = [
    ["zabCommitLatency", zab({ network: net, ...quiet }), "node 2"],
    ["zabCommitLatency", zab({ network: net, ...quiet }), "node 0"],
    ["pigPaxosCommitLatency", pigPaxos({ network: net, groups: 2, ...quiet }), "leader"],
    ["pigPaxosCommitLatency", pigPaxos({ network: net, groups: 2, relaySlack: 1, ...quiet }), "leader"],
    ["menciusCommitLatency", mencius({ network: net, ...silent }), "node 1"],
    ["fastPaxosCommitLatency", fastPaxos({ network: net, ...quiet }), "node 1"],
    ["fastPaxosCommitLatency", fastPaxos({ network: net, ...quiet }), "node 0"],
    ["leaderlessCommitLatency", epaxos({ network: net }), "node 1"],
  ];
  for (const [id, system, at] of cases) {
    const load = workload.poisson(100, { clients: [at], keys: 1_000_000 });
    // Startup messages and heartbeats are the same in both runs, so they cancel.
    const sentIn = (operations: number): number =>
      simulateRun(protocolNamed(system.protocol), { ...system, cpu: FREE_CPU }, load, { seed: 1, operations })
        .messages.sent;
    near((sentIn(300) - sentIn(100)) / 200, messagesOf(modelNamed(id), system, load), 0.01);
  }
});

test("overtaken matches the closed form for exponential delays", () => {
  const delay = cutDelay(exponential(1), "propagation");
  for (const rate of [0.1, 1, 10]) {
    // P(D > x) = e^−x · exp(−λ(x − 1 + e^−x)), integrated by Simpson's rule.
    const late = (x: number): number => Math.exp(-x - rate * (x - 1 + Math.exp(-x)));
    const steps = 4000;
    const end = 40;
    let sum = late(0) + late(end);
    for (let i = 1; i < steps; i++) sum += (i % 2 === 1 ? 4 : 2) * late((i * end) / steps);
    near(meanDelay(overtaken(delay, rate)), (sum * end) / steps / 3, 0.01);
  }
  assert.equal(overtaken(delay, 0), delay);
});

test("withoutGaps keeps the mean, and kthInStep compares votes at equal quantiles", () => {
  const zero = new Float64Array(2);
  const parts = { propagation: Float64Array.of(1, 2), disk: zero, diskWait: zero, slotWait: zero };
  const two = { values: Float64Array.of(1, 2), weights: Float64Array.of(0.5, 0.5), parts };
  const filled = withoutGaps(two);
  assert.ok(filled.values.length > 200);
  near(meanDelay(filled), 1.5);
  near(meanDelay({ ...filled, values: filled.parts.propagation }), 1.5);
  // One delay is 1 or 2, and the other is always 1.4. The minimum is 1 or 1.4, and the maximum is 1.4 or 2.
  const sure = { ...two, values: Float64Array.of(1.4), weights: Float64Array.of(1) };
  const voters = [
    { offset: 0, delay: two },
    { offset: 0, delay: sure },
  ];
  near(kthInStep(voters, 1).mean, 1.2);
  near(kthInStep(voters, 2).mean, 1.7);
  assert.deepEqual(kthInStep(voters, 1).byVoter, [0.5, 0.5]);
});

test("bad input gets a clear error", () => {
  const given = { ...group(5), clients: [beside(0)] };
  for (const [call, message] of [
    [
      () => models.pigPaxosCommitLatency({ ...given, groups: 5 }),
      /pigPaxosCommitLatency: groups 5 must be <= size\(oneWay\) - 1 4/,
    ],
    [
      () => models.pigPaxosCommitLatency({ ...given, groups: 2, leader: 1 }),
      /pigPaxosCommitLatency: clients must use node 1, got 0/,
    ],
    [
      () => models.zabCommitLatency({ ...given, leader: 5 }),
      /zabCommitLatency: leader 5 must be < size\(oneWay\) 5/,
    ],
    [
      () => models.menciusCommitLatency({ ...given, quorum: 6 }),
      /menciusCommitLatency: quorum 6 must be <= /,
    ],
    [
      () =>
        models.zabCommitLatency.fromSystem?.(
          epaxos({ network: networks.lan({ nodes: 3, rtt: 1 }) }),
          workload.poisson(1),
        ),
      /zabCommitLatency: protocol must be zab, got "epaxos"/,
    ],
  ] as const)
    assert.throws(call, message);
});

slow("a custom flow models chain replication, and invalid flows are rejected", () => {
  const along = (at: number, nodes: number): Action[] => [
    { persist: OPERATION },
    at < nodes - 1 ? { send: OPERATION, to: at + 1, does: along(at + 1, nodes) } : { answer: true },
  ];
  const chain = defineFlowModel({
    id: "chain",
    title: "Chain replication",
    cites: ["van Renesse and Schneider, OSDI 2004, §3"],
    assumes: ["the head receives requests, and the tail replies"],
    ignores: [],
    own: {},
    flows: (nodes) => [{ at: 0, does: along(0, nodes), quorums: [] }],
    requires: [],
    view: "0",
  });
  const given = { ...group(4), clients: [beside(0)] };
  near(chain(given).commitLatency, 0.015 + microseconds(10, 20, 10, 20, 10, 20, 10, 20));
  near(chain({ ...given, storage: disk.fsync(ms(2)) }).disk, 0.008);
  assert.match(chain.latex(), /T_c/);
  const answer: Action = { answer: true };
  const vote: Action = { vote: "all" };
  const all = (needed: number, does: readonly Action[]): Flow["quorums"] => [
    { name: "all", at: 0, needed, does },
  ];
  for (const [flow, message] of [
    [{ at: 5, does: [answer], quorums: [] }, "chain: node must be 0 to 2, got 5"],
    [
      { at: 0, does: [{ send: HEADER, to: 3, does: [answer] }], quorums: [] },
      "chain: node must be 0 to 2, got 3",
    ],
    [{ at: 0, does: [], quorums: [] }, "chain: flow must reply to the client exactly once, got 0 replies"],
    [
      { at: 0, does: [answer, answer], quorums: [] },
      "chain: flow must reply to the client exactly once, got 2 replies",
    ],
    [
      { at: 0, does: [vote], quorums: all(2, [answer]) },
      'chain: quorum "all" needs 2 votes but can receive at most 1',
    ],
    [
      { at: 0, does: [{ vote: "al" }], quorums: all(1, [answer]) },
      'chain: unknown quorum "al" (known: all; did you mean all?)',
    ],
  ] as const)
    assert.throws(() => checkFlow("chain", 3, flow as Flow), { message });
});

test("Mencius waits for the disks of all other servers, but not for the proposer's", () => {
  const { commitLatency } = models.menciusCommitLatency({
    oneWay: [0, 1, 2].map(() => [0, 0, 0]),
    clients: [beside(0)],
    arrivalRate: 1e-6,
    storage: { fsync: { distribution: "exponential", mean: 1 }, bandwidth: null },
  });
  // The mean of the slowest of two is 1 + 1/2. That of three would be 1.83.
  assert.ok(Math.abs(commitLatency - 1.5) < 0.015, `${commitLatency}`);
});
