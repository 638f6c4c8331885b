/** Compares Nagle's algorithm with hand calculations. The one-way delay is 100 ms, so an ACK takes 200 ms. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { FaultSpec } from "../../../core/spec/fault-types.ts";
import { fault } from "../../../core/spec/faults.ts";
import { networks } from "../../../core/spec/networks.ts";
import { buildSystem } from "../../../protocols/system.ts";
import { type Context, erased, type Protocol } from "../../protocol.ts";
import { simulateRun } from "../run.ts";

interface Note {
  readonly kind: "note" | "other";
  readonly size: number;
}
interface Node {
  readonly got: [size: number, at: number][];
}

/** Sends messages from node 0 at the planned times (ms) and sizes. Returns their sizes and arrival times. */
const sender = (
  plan: readonly (readonly [at: number, size: number, kind?: "other"])[],
  faults: readonly FaultSpec[] = [],
) => {
  const protocol: Protocol<Record<never, never>, Node, Note> = {
    name: "sender",
    title: "sends",
    source: "made for this test",
    promises: "nothing",
    assumes: "nothing",
    leavesOut: "everything",
    parameters: {},
    entry: "any",
    boot(context) {
      if (context.self === 0) for (const [i, [at]] of plan.entries()) context.setTimer(`send${i}`, at / 1000);
      return { got: [] };
    },
    ready: () => true,
    request: () => {},
    timers: Object.fromEntries(
      plan.map(([, size, kind = "note" as const], i) => [
        `send${i}`,
        (_: Node, context: Context<unknown, Note>) => context.send(1, { kind, size }),
      ]),
    ),
    messages: {
      note: (node, { size }, _from, context) => node.got.push([size, Math.round(1000 * context.localTime())]),
      other: (node, { size }, _from, context) =>
        node.got.push([size, Math.round(1000 * context.localTime())]),
    },
    bytes: ({ size }) => size,
    nagle: () => ["note"],
    always: {},
    sometimes: {},
    outcome: (nodes) => ({ got: JSON.stringify(nodes[1].got) }),
  };
  const system = buildSystem(erased(protocol), { network: networks.lan({ nodes: 2, rtt: 0.2 }), faults });
  const run = simulateRun(erased(protocol), system, null, { seed: 1, maxSeconds: 5 });
  return JSON.parse(String(run.outcome.got)) as [number, number][];
};

test("small messages wait for the previous one's ACK and are then sent together", () => {
  const got = sender([
    [10, 100],
    [20, 200],
    [30, 300],
    [500, 400],
  ]);
  // The first message leaves at 10 ms and is acknowledged at 210 ms.
  assert.deepEqual(got, [
    [100, 110],
    [200, 310],
    [300, 310],
    [400, 600],
  ]);
});

test("a full packet is sent immediately with the buffered bytes, and the remainder waits", () => {
  const got = sender([
    [10, 100],
    [20, 200],
    [30, 2000],
    [40, 1444],
  ]);
  // The 200 and 2000 bytes fill one packet at 30 ms. The last 1444 bytes fill another, which completes the
  // 2000.
  assert.deepEqual(got, [
    [100, 110],
    [200, 130],
    [2000, 140],
    [1444, 310],
  ]);
});

test("other message kinds are not delayed", () => {
  const got = sender([
    [10, 100],
    [20, 200, "other"],
  ]);
  assert.deepEqual(got, [
    [100, 110],
    [200, 120],
  ]);
});

test("a duplicate leaves at the same time as the original", () => {
  const plan = [
    [10, 100],
    [20, 200],
    [30, 1300],
  ] as const;
  // The 1300 bytes fill the packet at 30 ms, which releases the 200-byte message and its duplicate.
  assert.deepEqual(
    sender(plan, [fault.duplication({ probability: 1 })]).filter(([size]) => size === 200),
    [
      [200, 130],
      [200, 130],
    ],
  );
});
