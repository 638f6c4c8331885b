/** Tests client handlers, timers with values, default sizes, and permanent crashes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { playScript } from "../fuzzing/play-script.ts";
import { assertTakes, FIVE_SITES, runOwn } from "../scenario/own-run.fixture.ts";
import type { Operation } from "../simulation/protocol.ts";
import { estimateBytes } from "./complete-protocol.ts";
import { defineProtocol } from "./define-protocol.ts";

const everyone = defineProtocol({
  name: "everyone",
  answers: "none",
  boot: () => ({}),
  bytes: (_message: { kind: "ping"; op: Operation } | { kind: "pong"; op: Operation }) => 64,
  messages: { ping: (_node, { op }, from, context) => context.send(from, { kind: "pong", op: { ...op } }) },
  client: {
    boot: () => new Map<number, Set<number>>(),
    request(votes, op, context) {
      if (!votes.has(op.id)) votes.set(op.id, new Set());
      context.broadcast({ kind: "ping", op });
    },
    messages: {
      pong(votes, { op }, from, context) {
        if (votes.get(op.id)?.add(from).size === context.nodes) context.reply(op, op.id);
      },
    },
  },
});
const REMOTE = ["rtt=10ms", "clients=LAN"];

test("a client collects replies that carry copies of its operation, on any kind of machine", () => {
  assertTakes(runOwn(everyone, [FIVE_SITES]), 160);
  for (const more of [[], ["cores=4"], ["transport=tcp"], ["bandwidth=none"], ["retry=1s"]])
    assertTakes(runOwn(everyone, [...REMOTE, ...more]), 10);
  assert.equal(runOwn(everyone, REMOTE, [], { attribution: true }).untraced, 0);
});

test("nodes pay for a remote client's messages as for requests and replies", () => {
  assertTakes(runOwn(everyone, [...REMOTE, "cpuRequest=1ms", "cpuReply=2ms", "cpuSend=7ms"]), 13);
});

test("a remote client suffers partitions and losses, and retries", () => {
  assert.equal(runOwn(everyone, [...REMOTE, "timeout=1s"], ["isolation node=2 at=0s"]).operations.ok, 0);
  const { latencies } = runOwn(everyone, [...REMOTE, "retry=100ms"], ["loss probability=0.2"]);
  assert.ok(latencies.length >= 20 && Math.max(...latencies) > 110);
});

const holdBack = defineProtocol({
  name: "hold-back",
  answers: "none",
  boot: () => ({ waiting: new Map<number, Operation>(), released: [] as number[] }),
  describe: ({ released }) => released.join(),
  request(node, op, context) {
    node.waiting.set(op.id, op);
    context.setTimer(`release/${op.id}`, 0.001);
    context.setTimer(`release/${op.id}`, 2.5);
    context.setTimer(`never/${op.id}`, 0.001);
    context.clearTimer(`never/${op.id}`);
  },
  timers: {
    never: () => assert.fail("a cleared timer fired"),
    release(node, context, id = -1) {
      node.released.push(id);
      context.reply(node.waiting.get(id) as Operation, id);
    },
  },
  messages: {},
});

test("timers with values run side by side, and can be restarted and cleared", () => {
  for (const cores of [1, 2]) assertTakes(runOwn(holdBack, [`cores=${cores}`]), 2500);
  const played = playScript(
    holdBack.protocol,
    "write 1; write 1; fire 1 release/1; fire 1 never/0; fire 1 release/0",
  );
  assert.deepEqual([played.states[1], played.skipped], ["1,0", ["fire 1 never/0"]]);
});

test("a pause delays such timers, and a crash without durable state cancels them for good", () => {
  const { history } = runOwn(holdBack, [], ["pause node=0 at=2s lasts=5s"]);
  assert.ok(history.every(({ completed }) => completed >= 7));
  assert.equal(runOwn(holdBack, ["timeout=9s"], ["crash node=0 at=2s"]).operations.ok, 0);
  assertTakes(runOwn(holdBack, ["timeout=9s"], ["crash node=2 at=0s"]), 2500);
  assert.throws(
    () => runOwn(holdBack, ["timeout=9s"], ["crash node=2 at=0s lasts=1s"]),
    /needs crash recovery/,
  );
});

test("default sizes count payloads at any depth", () => {
  const op = { kind: "write", bytes: 1000 };
  const cycle: Record<string, unknown> = { op };
  cycle.self = cycle;
  for (const body of [
    op,
    { op },
    { entries: [{ term: 1, op }] },
    { log: new Map([[1, new Set([op])]]) },
    { cycle },
    cycle,
  ])
    assert.equal(estimateBytes(body), 1064);
  assert.equal(estimateBytes({ all: [op, { ...op }, { ...op, kind: "read" }] }), 2064);
});

test("default sizes count strings and lists of numbers that exceed a header", () => {
  assert.equal(
    estimateBytes({ kind: "go", text: "x".repeat(100), in: { clock: Array(10).fill(0) }, few: [1] }),
    244,
  );
});

test("a message to a node that does not exist is an error that names it", () => {
  const stray = defineProtocol({
    name: "stray",
    boot: () => ({}),
    request: (_node, _op, context) => context.send(3, { kind: "go" }),
    messages: { go() {} },
  });
  for (const costs of [[], ["bandwidth=none", "cpuSend=0ms", "cpuReceive=0ms"]])
    assert.throws(() => runOwn(stray, costs), /go was sent to node 3, but there are only 3 nodes/);
});
