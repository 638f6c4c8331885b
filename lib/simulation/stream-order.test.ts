/** Tests that messages on a stream link are handled in order, regardless of the number of cores. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { exponential } from "../core/distributions.ts";
import type { FaultSpec } from "../core/spec/fault-types.ts";
import { fault } from "../core/spec/faults.ts";
import { cpu } from "../core/spec/machines.ts";
import { networks } from "../core/spec/networks.ts";
import { workload } from "../core/spec/workloads.ts";
import { raft } from "../protocols/builders.ts";
import { protocolNamed } from "../protocols/index.ts";
import { buildSystem } from "../protocols/system.ts";
import { slow } from "../slow.fixture.ts";
import { type AnyProtocol, erased, type Protocol } from "./protocol.ts";
import { simulateRun } from "./timed/run.ts";

interface Numbered {
  readonly kind: "numbered";
  readonly number: number;
}

/** Nodes 0 and 1 each send a sequence number to node 2 every millisecond, and node 2 logs them. */
const counting: Protocol<Record<never, never>, { sent: number; heard: number[][] }, Numbered> = {
  name: "counting",
  title: "numbers",
  source: "made for this test",
  promises: "nothing",
  assumes: "nothing",
  leavesOut: "everything",
  parameters: {},
  entry: "any",
  boot(ctx) {
    if (ctx.self < 2) ctx.setTimer("next", 0.001);
    return { sent: 0, heard: [[], []] };
  },
  ready: () => true,
  request: () => {},
  timers: {
    next(node, ctx) {
      ctx.send(2, { kind: "numbered", number: node.sent++ });
      ctx.setTimer("next", 0.001);
    },
  },
  messages: {
    numbered: (node, { number }, from) => {
      node.heard[from].push(number);
    },
  },
  bytes: () => 0,
  always: {},
  sometimes: {},
  durable: { empty: () => ({}), store: () => {} },
  outcome: (nodes) => ({ heard: JSON.stringify(nodes[2].heard) }),
};

/** Returns the numbers that node 2 received from each sender in one second. */
function heard(order: "stream" | "datagram", faults: readonly FaultSpec[] = []): number[][] {
  const network = networks.lan({ nodes: 3, rtt: 0.001, order });
  const processor = cpu({ receive: exponential(0.001), cores: 4 });
  const system = buildSystem(erased(counting) as AnyProtocol, { network, faults, cpu: processor });
  const { outcome, audits } = simulateRun(erased(counting), system, null, { seed: 1, maxSeconds: 1 });
  assert.ok(audits.every(({ holds }) => holds));
  return JSON.parse(String(outcome.heard)) as number[][];
}

const inOrder = (numbers: readonly number[]): boolean =>
  numbers.every((number, i) => i === 0 || number > numbers[i - 1]);

test("with four cores, messages are handled in order on streams but not on datagram links", () => {
  for (const numbers of heard("stream")) {
    assert.ok(numbers.length > 950, "all four cores are used");
    assert.deepEqual(numbers, [...numbers.keys()]);
  }
  assert.ok(!heard("datagram").every(inOrder));
  const faults = [
    fault.crash({ node: 2, at: 0.1, lasts: 0.05, every: 0.2 }),
    fault.pause({ node: 2, at: 0.18, lasts: 0.05, every: 0.1 }),
  ];
  for (const numbers of heard("stream", faults)) assert.ok(numbers.length > 0 && inOrder(numbers));
});

slow("Raft with 100 kB values over 50 Mbit/s sustains 13/s of a possible 15.6/s on one or two cores", () => {
  for (const cores of [1, 2]) {
    const system = raft({
      network: networks.lan({ nodes: 5, rtt: 0.02, egress: "50 Mbit/s" }),
      cpu: cpu({ receive: 79e-6, send: 79e-6, perByte: 10.7e-9, cores }),
    });
    const run = simulateRun(protocolNamed("raft"), system, workload.poisson(13, { payload: 100_000 }), {
      seed: 1,
      operations: 500,
      maxEvents: 1e6,
    });
    assert.ok(Math.abs(run.throughput / 13 - 1) < 0.1, `${cores} cores: ${run.throughput}`);
    assert.ok(
      run.messages.sent < 500 * 4 * 5,
      `${run.messages.sent} messages, which suggests repeated retransmissions`,
    );
  }
});
