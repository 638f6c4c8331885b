/** Compares recorded traces with hand-computed ones. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../core/spec/networks.ts";
import { workload } from "../core/spec/workloads.ts";
import { raft } from "../protocols/builders.ts";
import { protocolNamed } from "../protocols/index.ts";
import { buildSystem } from "../protocols/system.ts";
import { erased, type Protocol } from "./protocol.ts";
import { simulateRun } from "./timed/run.ts";

interface Word {
  readonly kind: "word";
}

/** Node 0 sends this same object twice: at the start and 0.05 s later. */
const WORD: Word = { kind: "word" };
const repeater: Protocol<Record<never, never>, object, Word> = {
  name: "repeater",
  title: "says a word twice",
  source: "made for this test",
  promises: "nothing",
  assumes: "nothing",
  leavesOut: "everything",
  parameters: {},
  entry: "any",
  boot(ctx) {
    if (ctx.self === 0) {
      ctx.send(1, WORD);
      ctx.setTimer("again", 0.05);
    }
    return {};
  },
  ready: () => true,
  request: (_node, operation, ctx) => ctx.reply(operation, operation.id),
  timers: { again: (_node, ctx) => ctx.send(1, WORD) },
  messages: { word: () => {} },
  bytes: () => 1,
  always: {},
  sometimes: {},
};

test("a resent message is not confused with a copy that was sent before the window", () => {
  const system = buildSystem(erased(repeater), { network: networks.lan({ nodes: 2, rtt: 0.2 }) });
  const { trace } = simulateRun(erased(repeater), system, workload.deterministic(1, { clients: "node 0" }), {
    seed: 1,
    operations: 1,
    record: { from: 0.02, to: 0.5 },
  });
  const words = (trace?.messages ?? []).filter(({ kind }) => kind === "word");
  const rounded = words.map(({ sent, arrived, handled }) =>
    [sent, arrived, handled].map((time) => Math.round(1000 * (time ?? Number.NaN))),
  );
  assert.deepEqual(rounded, [[50, 150, 150]]);
});

test("a commit is labeled with its write's ID rather than its log index", () => {
  const system = raft({ network: networks.lan({ nodes: 3, rtt: 0.001 }) });
  const { trace } = simulateRun(protocolNamed("raft"), system, workload.poisson(100), {
    seed: 1,
    operations: 20,
    record: { from: 0, to: 1 },
  });
  const labels = (kind: string): string[] =>
    (trace?.marks ?? []).filter((mark) => mark.kind === kind).map(({ label }) => label);
  const answered = labels("answer");
  assert.ok(answered.length > 10, `${answered.length} replies`);
  assert.deepEqual(
    labels("commit").filter((label) => label.includes("write")),
    answered.map((write) => `committed ${write}`),
  );
});

test("only a write's request and a read's reply carry the value", () => {
  const system = raft({ network: networks.lan({ nodes: 3, rtt: 0.001 }) });
  const sizes = (reads: number): (number | undefined)[] => {
    const load = workload.poisson(100, { payload: 1000, reads, clients: "node 1" });
    const options = { seed: 1, operations: 20, record: { from: 0, to: 1 } };
    const messages = simulateRun(protocolNamed("raft"), system, load, options).trace?.messages ?? [];
    return [reads ? "read" : "write", "answer"].map(
      (kind) => messages.find((one) => one.kind === kind)?.bytes,
    );
  };
  assert.deepEqual(
    [sizes(0), sizes(1)],
    [
      [1064, 64],
      [64, 1064],
    ],
  );
});
