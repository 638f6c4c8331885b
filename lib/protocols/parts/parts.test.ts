import assert from "node:assert/strict";
import { test } from "node:test";
import { cpu, disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms, us } from "../../core/units.ts";
import { campaign } from "../../fuzzing/campaign.ts";
import type { AnyProtocol, MessageShape, NodeId } from "../../simulation/protocol.ts";
import { type SimulateOptions, simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { protocolNamed } from "../index.ts";
import { mutantNamed } from "../mutants.ts";
import { buildSystem } from "../system.ts";
import { Calls, Group } from "./calls.ts";
import { onlyPart } from "./only-part.fixture.ts";

/** Returns a run's results, excluding the internal messages that embedding adds. */
function told(protocol: AnyProtocol) {
  const latencies: number[] = [];
  const system = buildSystem(protocol, {
    network: networks.lan({ nodes: 3, rtt: ms(1), jitter: 0.2 }),
    cpu: cpu({ receive: us(20), send: us(5) }),
    disk: disk.fsync({ p50: ms(0.2), p99: ms(1) }),
  });
  const { messages, diskWrites, utilisation } = simulateRun(
    protocol,
    system,
    workload.poisson(1000, { reads: 0.3, keys: 5, clients: "node 0" }),
    { seed: 5, operations: 500, attribution: true, completion: (_c, latency) => latencies.push(latency) },
  );
  const { replied: _, rejected: __, onward: ___, ...byKind } = messages.byKind;
  return { latencies, byKind, sent: messages.sent, diskWrites, utilisation };
}

for (const name of ["raft", "multi-paxos", "flexible-paxos", "pig-paxos", "zab"])
  slow(`${name} gives exactly the same results embedded as on its own, with or without group tags`, () => {
    const alone = told(protocolNamed(name));
    for (const groups of [0, 1])
      assert.deepEqual(told(onlyPart(protocolNamed(name), 3, groups)), alone, `${groups} groups`);
  });

slow(
  "embedded epaxos, which replies between messages to itself, sends as many messages and has latency within 2%",
  () => {
    const alone = told(protocolNamed("epaxos"));
    const part = told(onlyPart(protocolNamed("epaxos")));
    const total = ({ latencies }: typeof alone): number =>
      latencies.reduce((sum, latency) => sum + latency, 0);
    assert.ok(Math.abs(part.sent / alone.sent - 1) < 0.002, `${part.sent} is not ${alone.sent}`);
    assert.ok(Math.abs(total(part) / total(alone) - 1) < 0.02, `${total(part)} is not ${total(alone)}`);
  },
);

/** Runs eight Raft groups on three nodes. */
function eight(options: Partial<SimulateOptions> = {}) {
  const protocol = onlyPart(protocolNamed("raft"), 3, 8);
  const network = networks.lan({ nodes: 3, rtt: ms(1), bandwidth: 1e9 });
  const system = buildSystem(protocol, { network, disk: disk.fsync(ms(1)) });
  const load = workload.poisson(1000, { keys: 8, payload: 1000, clients: "node 0" });
  return simulateRun(protocol, system, load, { seed: 1, operations: 800, ...options });
}

test("messages tagged with a group are counted and sized by their inner message", () => {
  const { messages, operations, utilisation } = eight();
  assert.equal(operations.ok, 800);
  // Each operation goes to two followers. The last few are still in flight at the end.
  assert.ok(Math.abs(messages.byKind.append / 1600 - 1) < 0.05, `${messages.byKind.append}`);
  // The leader's link carries 1000 values of 1000 bytes per second to each of two followers, and little else.
  assert.ok(Math.abs(Math.max(...utilisation.egress) / 0.016 - 1) < 0.25, `${utilisation.egress}`);
});

test("each group has its own election and timers, which the trace distinguishes", () => {
  const { trace } = eight({ record: { from: 0, to: 1 } });
  assert.ok(trace?.messages.some(({ kind }) => kind === "requestVote"));
  const fired = new Set(trace?.marks.flatMap(({ label }) => (/election/i.test(label) ? [label] : [])));
  assert.ok(fired.size >= 8, [...fired].join());
});

slow(
  "random walks of the enclosing protocol catch a bug in an embedded one through its invariants and claims",
  () => {
    const outside = { raft: ["R4", "R9", "R10"], "multi-paxos": ["P3"], zab: ["Z5"] };
    for (const [name, ids] of Object.entries(outside))
      for (const id of ids) {
        const { protocol } = mutantNamed(name, id);
        const { violation } = campaign(onlyPart(protocol), {
          walks: 5000,
          schedules: 0,
          stopAtFirst: true,
        }).walks;
        assert.ok(violation?.kind === "invariant" || violation?.kind === "claim", `${name} ${id}`);
      }
  },
);

test("a name used by both the enclosing and the embedded protocol is rejected", () => {
  const raft = protocolNamed("raft");
  const messages = { ...raft.messages, replied() {} };
  assert.throws(() => onlyPart({ ...raft, messages }), {
    name: "DomainError",
    message: "raft: messages must not reuse a name from an embedded protocol, got replied",
  });
});

/** Creates a caller whose context only records the destinations of its messages. */
function asker() {
  const sent: NodeId[] = [];
  const ctx = {
    send: (to: NodeId, _message: MessageShape): void => void sent.push(to),
    setTimer() {},
    barrier() {},
    backlog: () => 0,
  };
  return { sent, ctx, calls: new Calls("unanswered", 1) };
}

test("a call follows a redirect, and later calls go straight to that leader", () => {
  const { sent, ctx, calls } = asker();
  const group = new Group([4, 5, 6]);
  calls.ask(1, group, { kind: "first" }, ctx);
  calls.redirected(1, 6, ctx);
  assert.equal(calls.answered(1)?.again, false);
  calls.ask(2, group, { kind: "second" }, ctx);
  assert.deepEqual(sent, [4, 6, 6]);
  // A redirect loop is followed only a limited number of times.
  for (let i = 0; i < 20; i++) calls.redirected(2, i % 2 === 0 ? 5 : 6, ctx);
  assert.equal(sent.length, 6);
});

test("an unanswered call moves on to the next member, with exponential backoff", () => {
  const { sent, ctx, calls } = asker();
  calls.ask(1, new Group([4, 5, 6]), { kind: "first" }, ctx);
  const times: number[] = [];
  for (let look = 1; look <= 32; look++) {
    const before = sent.length;
    calls.look(ctx);
    if (sent.length > before) times.push(look);
  }
  assert.deepEqual(times, [2, 4, 8, 16, 32]);
  assert.deepEqual(sent, [4, 5, 6, 4, 5, 6]);
  assert.equal(calls.answered(1)?.again, true);
  assert.equal(calls.answered(1), undefined);
});

test("an embedded protocol keeps its bound on clock drift, its use of payloads, and its time scale", () => {
  const network = networks.lan({ nodes: 4, rtt: ms(1) });
  for (const name of ["chain", "narwhal"]) {
    const alone = protocolNamed(name);
    const { settings } = buildSystem(alone, { network });
    const declared = ({ driftBound, readsPayload, stay }: AnyProtocol): unknown[] => [
      driftBound?.(settings),
      readsPayload,
      stay?.(settings),
    ];
    for (const groups of [0, 2]) assert.deepEqual(declared(onlyPart(alone, 4, groups)), declared(alone));
  }
});
