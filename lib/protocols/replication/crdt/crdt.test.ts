import assert from "node:assert/strict";
import { test } from "node:test";
import { RandomStream } from "../../../core/random/random.ts";
import { fault } from "../../../core/spec/faults.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import { semanticsOf } from "../../../semantics/index.ts";
import type { Operation } from "../../../simulation/protocol.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { crdt } from "../../builders.ts";
import { protocolNamed } from "../../index.ts";
import { requireCalls } from "../../require-calls.ts";
import { crdtRules, dataTypes, initialState, type KeyState, merged, type TypeName } from "./types.ts";

/** Returns the states of three replicas of one key after random updates and merges. */
function replicas(type: TypeName, random: RandomStream): KeyState[] {
  const states = [0, 1, 2].map(() => initialState(type));
  for (let time = 1; time <= 25; time++) {
    const origin = random.integer(3);
    const state = states[origin];
    if (random.integer(3) === 0) {
      states[origin] = merged(state, states[random.integer(3)], crdtRules);
      continue;
    }
    const isIn = random.integer(3) > 0;
    const by = type === "G-counter" || isIn ? 2 : -1;
    const call = semanticsOf("counter").call("add", by);
    const number = (state.clock[origin] ?? 0) + 1;
    const tag = { origin, number, time: time >> 2, value: random.integer(3), isIn, bytes: 0 };
    const content = dataTypes[type].updated(state, { call } as Operation, tag, crdtRules);
    if (content === state.content) continue;
    const clock = [0, 1, 2].map((i) => (i === origin ? number : (state.clock[i] ?? 0)));
    states[origin] = { type, clock, content };
  }
  return states;
}

slow(
  "merging is idempotent, commutative, and associative, and returns the same object if nothing is new",
  () => {
    const random = new RandomStream(1, 2, 3, 4);
    const join = (a: KeyState, b: KeyState): KeyState => merged(a, b, crdtRules);
    const plain = ({ clock, content }: KeyState) => ({ clock: [0, 1, 2].map((i) => clock[i] ?? 0), content });
    for (const type of Object.keys(dataTypes) as TypeName[])
      for (let i = 0; i < 300; i++) {
        const [a, b, c] = replicas(type, random);
        const all = join(join(a, b), c);
        assert.equal(join(a, a), a);
        assert.equal(join(all, b), all);
        assert.deepEqual(plain(join(a, b)), plain(join(b, a)), type);
        assert.deepEqual(plain(all), plain(join(a, join(b, c))), type);
      }
  },
);

test("a concurrent add beats a remove in an OR-set; the later one wins in an LWW-set", () => {
  const tag = (origin: number, number: number, time: number, isIn: boolean) => ({
    origin,
    number,
    time,
    isIn,
    value: 7,
    bytes: 0,
  });
  const after = (state: KeyState, made: ReturnType<typeof tag>): KeyState => ({
    type: state.type,
    clock: [0, 1].map((i) => (i === made.origin ? made.number : (state.clock[i] ?? 0))),
    content: dataTypes[state.type].updated(state, {} as Operation, made, crdtRules),
  });
  const members = (type: TypeName): unknown => {
    const both = after(initialState(type), tag(0, 1, 1, true));
    const added = after(both, tag(0, 2, 2, true));
    const removed = after(both, tag(1, 1, 3, false));
    return dataTypes[type].read(merged(added, removed, crdtRules));
  };
  assert.deepEqual([members("OR-set"), members("LWW-set")], [[7], []]);
});

type Given = Omit<Parameters<typeof crdt>[0], "network">;

/** Runs a counter on three nodes at 20 requests per second for 20 s. Node 2 is partitioned for 5 s. */
function counted(given: Given, keys = 1) {
  const faults = [fault.partition({ groups: [[0, 1], [2]], at: 5, lasts: 5 })];
  return simulateRun(
    protocolNamed("crdt"),
    crdt({ network: networks.lan({ nodes: 3, oneWay: ms(1) }), gossip: 0.5, faults, ...given }),
    workload.deterministic(20, {
      reads: 0.5,
      keys,
      semantics: "counter",
      timeout: 1,
      clients: ["node 0", "node 1", "node 2"],
    }),
    { seed: 1, operations: 400, history: "keep" },
  );
}

test("replicas reply immediately during a partition, and the counter catches up afterward", () => {
  const { history, messages } = counted({});
  assert.ok(history.every(({ outcome, invoked, completed }) => outcome === "ok" && completed === invoked));
  // Three replicas each gossip twice per second. During the 5 s partition, two thirds of the messages are
  // lost.
  const heard = 3 * 2 * (20 - (2 / 3) * 5);
  assert.ok(Math.abs(messages.byKind.states - heard) <= 8, `${messages.byKind.states} messages`);
  const adds = (until: number): number =>
    history.filter(({ kind, completed }) => kind === "write" && completed <= until).length;
  const reads = history.filter(({ kind }) => kind === "read");
  const missed = reads.map(({ invoked, answer }) => adds(invoked) - Number(answer));
  assert.ok(missed.every((count) => count >= 0));
  const worst = (from: number, to: number): number =>
    Math.max(...reads.flatMap(({ invoked }, i) => (invoked >= from && invoked < to ? [missed[i]] : [])));
  assert.ok(worst(9, 10) > 15 && worst(14, 20) <= 15, `${worst(9, 10)} and ${worst(14, 20)} updates behind`);
});

test("deltas use much less bandwidth than full states when there are many keys", () => {
  const bytesOf = (given: Given): number => {
    const { own } = counted(given, 200);
    return own.gossipTraffic;
  };
  const states = bytesOf({});
  const deltas = bytesOf({ deltas: true });
  assert.ok(deltas < states / 3, `${deltas} and ${states} bit/s`);
});

test("data types that cannot be merged are rejected", () => {
  const protocol = protocolNamed("crdt");
  assert.throws(() => requireCalls("simulate", protocol, {}, { semantics: "lock" }), {
    message:
      /^simulate: semantics must be reads and writes, counter, set on crdt, got lock; protocols that support other semantics: raft, /,
  });
});
