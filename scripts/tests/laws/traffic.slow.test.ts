/**
 * The law "traffic": the bytes sent are those received, lost, or in flight, and a link's bytes are its bandwidth times its
 * busy time. Counting them does not change a run.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault, protocolNamed, scenario, study } from "protolab";
import { sum } from "../../../lib/core/math/sum.ts";
import { hasClients } from "../../../lib/core/spec/no-clients.ts";
import type { SystemSpec } from "../../../lib/core/spec/system.ts";
import type { TimedEngine } from "../../../lib/simulation/timed/engine.ts";
import {
  BYTES,
  type EventSlots,
  INTS,
  MESSAGE,
  REALS,
  REQUEST,
  SENDING,
  TO,
} from "../../../lib/simulation/timed/event-slots.ts";
import { simulateRun, simulateWith } from "../../../lib/simulation/timed/run.ts";
import { assertAlike } from "./laws.fixture.ts";
import { lawSystems } from "./systems.fixture.ts";

const BANDWIDTH = 1e9;

/** Lists the sizes of the messages and requests that are on their way to a node, or wait for one of its cores. */
function pendingIn(engine: TimedEngine): number[] {
  const slots = Reflect.get(engine, "slots") as EventSlots;
  const sizes = [] as number[];
  slots.count((type, slot) => {
    if ([MESSAGE, REQUEST, SENDING].includes(type) && slots.ints[slot * INTS + TO] < engine.nodes)
      sizes.push(slots.reals[slot * REALS + BYTES]);
    return false;
  });
  return sizes;
}

function check(definition: ReturnType<typeof scenario>, faults: SystemSpec["faults"] = []): void {
  const subject = study(definition);
  const usual = subject.systemAt({});
  const load = subject.workloadAt({});
  const system = {
    ...usual,
    network: { ...usual.network, egress: BANDWIDTH, ingress: BANDWIDTH },
    ...(faults.length > 0 && { faults }),
  };
  const protocol = protocolNamed(system.protocol);
  const workload = hasClients(load) ? load : null;
  const options = { seed: 1, operations: 60, history: "off", maxSeconds: workload ? 600 : 20 } as const;
  const engines: TimedEngine[] = [];
  const run = simulateWith((engine) => engines.push(engine), protocol, system, workload, {
    ...options,
    traffic: true,
  });
  const plain = simulateRun(protocol, system, workload, options);
  assert.deepEqual([run.events, run.seconds, run.messages], [plain.events, plain.seconds, plain.messages]);
  const [{ network, nodes, cores }] = engines;
  const { sent, received } = (network.traffic as NonNullable<typeof network.traffic>).totals(0, 0, () => 1);
  const busy = (bytes: readonly number[]): number[] =>
    bytes.slice(0, nodes).map((one) => (8 * one) / BANDWIDTH);
  assertAlike(
    [busy(sent.bytes), busy(received.bytes)],
    [[...network.egressBusy].slice(0, nodes), [...network.ingressBusy].slice(0, nodes)],
    "busy time",
  );
  const pending = pendingIn(engines[0]);
  const missing = sum(sent.messages) - sum(received.messages) - run.messages.dropped;
  assert.ok(
    cores === null ? missing === pending.length : missing >= 0 && missing <= pending.length,
    `${missing} of ${pending.length}`,
  );
  const [out, arrived] = [sent, received].map(({ bytes, framing }) => sum(bytes) - sum(framing));
  if (missing === pending.length && run.messages.dropped === 0)
    assertAlike(out, arrived + sum(pending), "bytes");
  assert.equal(run.messages.dropped > 0, (system.faults ?? []).length > 0);
}

for (const [name, make] of lawSystems(4)) test(`${name} counts each byte once`, () => check(make()));

test("lost messages are sent, but not received", () =>
  check(scenario("raft", { timeout: "1 s" }), [fault.loss({ probability: 0.2, at: 0 })]));

test("remote clients count", () => check(scenario("raft", { testbed: "zones" })));
