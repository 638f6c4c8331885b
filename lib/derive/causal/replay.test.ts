import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec } from "../../core/spec/system.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { constant, MACHINES } from "../structures.fixture.ts";
import { type Program, programmed } from "../trace/programs.fixture.ts";
import { onLine } from "./graphs.fixture.ts";
import { quickStream, Replay, type Trial } from "./replay.ts";

const DISK = { fsync: constant(1), bandwidth: null };

function trialOf(program: Program, changes: Partial<Trial> = {}, machines: Partial<SystemSpec> = {}): Trial {
  const system = programmed(program, { network: onLine([0, 1, 3]).network, ...machines });
  return {
    protocol: protocolNamed(system.protocol),
    system,
    delays: [
      [0, 5, 1],
      [7, 0, 1],
      [2, 1, 0],
    ],
    entry: 0,
    kind: "write",
    payload: 100,
    keys: 10_000,
    variant: 0,
    warmUp: 1,
    budget: { calls: 1e6 },
    ...changes,
  };
}

const namesOf = ({ actions }: Replay): string[] => [...actions].map(({ name }) => name.trim());

/** Replays a trial without the completion of some actions, which are given by their position in the recording. */
function withholding(trial: Trial, ...ids: number[]): Replay {
  const actions = [...new Replay(trial).actions];
  const named = Map.groupBy(actions, ({ name }) => name);
  return new Replay(trial, { named, withheld: new Set(ids.map((id) => actions[id])) });
}

test("only the last request is recorded, with the cause and the size of each action", () => {
  assert.deepEqual(
    [...new Replay(trialOf({})).actions].map(({ id, name, size, cause }) => [
      id,
      name.trim(),
      size,
      cause?.id,
    ]),
    [
      [0, "request 0 0", 0, undefined],
      [1, "send 0 1 ping", 40, 0],
      [2, "send 1 0 pong", 40, 1],
      [3, "reply 0 0", 0, 2],
    ],
  );
});

test("the variant selects the key and the number of earlier requests, which have other keys", () => {
  const keys: number[] = [];
  new Replay(
    trialOf({ request: (_node, { key }) => void keys.push(key) }, { variant: 4, warmUp: 2, keys: 3000 }),
  );
  assert.deepEqual(keys, [31, 2022, 1013, 4]);
});

test("a withheld message starts but causes nothing", () => {
  assert.deepEqual(namesOf(withholding(trialOf({}), 1)), ["request 0 0", "send 0 1 ping"]);
});

test("a replay tells messages of one name apart by their content, and drops those that were not recorded", () => {
  const trial = trialOf({
    request(_node, operation, context) {
      for (const size of [1, 2]) context.send(size, { kind: "ping", operation });
    },
    pong(_node, { operation }, from, context) {
      if (context.self === 0) context.send(1, { kind: "pong", operation, size: from });
    },
  });
  const sizes = (replay: Replay) =>
    [...replay.actions].filter(({ name }) => name === "send 0 1 pong").map(({ size }) => size);
  assert.deepEqual([sizes(withholding(trial)), sizes(withholding(trial, 1))], [[1, 2], [2]]);
  const [request] = new Replay(trial).actions;
  const script = { named: new Map([[request.name, [request]]]), withheld: new Set<never>() };
  assert.deepEqual(namesOf(new Replay(trial, script)), ["request 0 0"]);
});

test("earlier requests see the delays in miniature, and the recorded one sees equal links", () => {
  const arrivals: number[][] = [];
  new Replay(
    trialOf({
      request: (_node, operation, context) => context.broadcast({ kind: "ping", operation }),
      ping: (_node, _message, _from, context) => void arrivals.push([context.self, context.localTime()]),
    }),
  );
  assert.deepEqual(
    arrivals.map(([node, time]) => `${node} at ${Math.round(1e6 * time)}`),
    ["2 at 100", "1 at 500", "1 at 501", "2 at 501"],
  );
});

test("CPU time belongs to the arrival until the handler acts, and then to the next action", () => {
  const program: Program = {
    request(_node, operation, context) {
      context.compute(1);
      context.execute(3);
      context.send(1, { kind: "ping", operation });
      context.compute(2);
      context.compute(4);
      context.send(2, { kind: "ping", operation });
      context.reply(operation, operation.id);
    },
    ping() {},
  };
  const cpu = { ...MACHINES.cpu, execute: constant(10) };
  const times = (machines: Partial<SystemSpec>) =>
    [...new Replay(trialOf(program, {}, machines)).actions].map(
      ({ cpu: own }) => `${own.before} ${own.after}`,
    );
  assert.deepEqual(times({ cpu }), ["0 31", "0 0", "6 0", "0 0"]);
  const own = (node: number, time: number) => ({ nodes: [node], cpu: { ...cpu, execute: constant(time) } });
  assert.equal(times({ cpu, machines: [own(0, 5), own(0, 20), own(1, 7)] })[0], "0 61");
});

const STORING: Program = {
  recordBytes: () => 7,
  request(_node, operation, context) {
    context.persist({ kind: "first" });
    context.send(1, { kind: "ping", operation });
    context.persist({ kind: "second" });
    context.reply(operation, operation.id);
  },
  ping() {},
};

test("messages and replies wait for the preceding disk write, and writes complete in order", () => {
  const trial = trialOf(STORING, {}, { disk: DISK });
  const started = ["request 0 0", "disk 0 0 first", "disk 0 0 second"];
  assert.deepEqual(namesOf(withholding(trial)), [...started, "send 0 1 ping", "reply 0 0"]);
  assert.deepEqual(namesOf(withholding(trial, 2)), [...started, "send 0 1 ping"]);
  assert.deepEqual(namesOf(withholding(trial, 1)), started);
  assert.equal([...new Replay(trial).actions][1].size, 7);
});

test("only a node with a disk writes", () => {
  assert.deepEqual(
    [0, 1].map(
      (node) => new Replay(trialOf(STORING, {}, { machines: [{ nodes: [node], disk: DISK }] })).actions.size,
    ),
    [5, 3],
  );
});

test("a message to oneself is no action, and waits for an earlier write only behind a barrier", () => {
  const replies = (hasBarrier: boolean) => {
    const program: Program = {
      request(_node, operation, context) {
        context.send(0, { kind: "pong", operation });
        context.persist({ kind: "entry" });
      },
      pong(_node, { operation }, _from, context) {
        if (hasBarrier) context.barrier();
        context.reply(operation, operation.id);
      },
    };
    return namesOf(withholding(trialOf(program, {}, { disk: DISK }), 1)).slice(2);
  };
  assert.deepEqual([replies(false), replies(true)], [["reply 0 0"], []]);
});

test("a timer without a delay is work, and any other is frozen", () => {
  const after = (delay: number) =>
    namesOf(
      new Replay(
        trialOf({
          request(node, operation, context) {
            node.waiting.push(operation);
            context.setTimer("flush", delay);
          },
          timers: {
            flush({ waiting }, context) {
              for (const operation of waiting.splice(0)) context.reply(operation, operation.id);
            },
          },
        }),
      ),
    ).slice(1);
  assert.deepEqual([after(0), after(1e-9)], [["work 0 0 flush", "reply 0 0"], []]);
});

/** Node 0 ticks every three seconds, and the others every two. The cluster is ready after some ticks in all. */
const ticking = (ticks: number): Trial =>
  trialOf({
    boot(context) {
      context.setTimer("tick", context.self === 0 ? 3 : 2);
      context.setTimer("canceled", 1);
      context.clearTimer("canceled");
      return { count: 0, waiting: [] };
    },
    ready: (nodes) => nodes.reduce((all, node) => all + (node?.count ?? 0), 0) >= ticks,
    request() {},
    timers: {
      canceled: () => assert.fail("a canceled timer must not fire"),
      tick(node, context) {
        node.count++;
        context.setTimer("tick", context.self === 0 ? 3 : 2);
      },
    },
  });

test("timers fire in the order of their deadlines until the cluster is ready, but not without end", () => {
  assert.deepEqual(
    [0, 2, 3, 4, 800].map((ticks) => new Replay(ticking(ticks)).localTime()),
    [0, 2, 3, 4, 600],
  );
  assert.throws(() => new Replay(ticking(1200)), /never becomes ready/);
  assert.throws(() => new Replay(trialOf({ ready: () => false })), /never becomes ready/);
});

test("every handler call is taken from the budget", () => {
  // Each of the two requests has four actions, but only the recorded reply is one.
  assert.equal(new Replay(trialOf({}, { budget: { calls: 7 } })).actions.size, 4);
  assert.throws(() => new Replay(trialOf({}, { budget: { calls: 6 } })), /too many messages/);
});

test("a protocol that never stops sending is given up after 50,000 calls", () => {
  const budget = { calls: 1e6 };
  const pong: Program["pong"] = (_node, { operation }, from, context) =>
    context.send(from, { kind: "ping", operation });
  assert.throws(() => new Replay(trialOf({ pong }, { budget })), /never stops sending/);
  assert.equal(1e6 - budget.calls, 50_000);
});

test("a replay notes whether a handler has looked up a distance or a region", () => {
  const first = new Replay(trialOf({}));
  const second = new Replay(trialOf({}));
  assert.deepEqual([first.readsGeography, first.roundTripTo(1), first.readsGeography], [false, 5 + 7, true]);
  assert.deepEqual([second.regionOf(2), second.readsGeography], [3, true]);
});

test("handlers see an idle node of normal speed, and a reply quorum only if there is one", () => {
  const replay = new Replay(trialOf({}));
  assert.deepEqual(
    [replay.backlog(), replay.slowness(), replay.isAwaited(), replay.replyQuorum],
    [0, 1, true, undefined],
  );
  assert.equal(new Replay(trialOf({ replyQuorum: () => 2 })).replyQuorum, 2);
});

test("streams repeat, and the first draws of neighboring seeds and indexes are uniform", () => {
  assert.equal(quickStream(3, 4).uniform(), quickStream(3, 4).uniform());
  for (const streamOf of [(i: number) => quickStream(i), (i: number) => quickStream(0, i)]) {
    const draws = Array.from({ length: 1000 }, (_, i) => streamOf(i).uniform());
    assert.equal(new Set(draws).size, 1000);
    near(draws.filter((draw) => draw < 0.25).length, 250, 0.15);
  }
});
