import assert from "node:assert/strict";
import { test } from "node:test";
import type { FaultSpec } from "../../core/spec/fault-types.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { constant, WORKLOAD } from "../structures.fixture.ts";
import { actionOf, crashOf, FOREVER, onLine, slowdownOf } from "./graphs.fixture.ts";
import { breaksCapacity, costsOf, kindsOf, lastingTargets, machinesOf } from "./machines.ts";
import type { Action } from "./replay.ts";

const LINE = onLine([0, 1, 1, 2]);
/** A byte takes one second on a link, and half a second on a CPU or a disk. */
const SYSTEM: SystemSpec = {
  ...LINE,
  settings: { headerBytes: 10 },
  network: { ...LINE.network, egress: 8 },
  cpu: {
    ...LINE.cpu,
    send: constant(20),
    receive: constant(10),
    request: constant(3),
    reply: constant(4),
    perByte: 0.5,
  },
  disk: { fsync: constant(9), bandwidth: 16 },
};
const MESSAGE = { ...actionOf("send", 0, 1, 6), cpu: { before: 1, after: 2 } };

function timesOf(
  action: Action,
  system: Partial<SystemSpec> = {},
  { kind = "write" as "read" | "write", isRemote = true, load = {} as Partial<WorkloadSpec> } = {},
): number[] {
  const workload = { ...WORKLOAD, payload: constant(100), ...load };
  const { before, transfer, after } = costsOf({ ...SYSTEM, ...system }, workload, kind, isRemote)(action);
  return [before, transfer, after];
}

test("a message costs CPU time at both ends, including its bytes and its handlers", () => {
  assert.deepEqual(timesOf(MESSAGE), [20 + 3 + 1, 6, 10 + 3 + 2]);
});

test("the slower link decides the transfer time, and each packet adds its overhead", () => {
  const transfer = (network: object, machines: SystemSpec["machines"] = []) =>
    timesOf(MESSAGE, { network: { ...SYSTEM.network, ...network }, machines })[1];
  assert.deepEqual(
    [transfer({ ingress: 4 }), transfer({ ingress: 16 }), transfer({ egress: null })],
    [12, 6, 0],
  );
  assert.equal(transfer({ framing: { payload: 4, overhead: 5 } }), 6 + 2 * 5);
  assert.equal(transfer({}, [{ nodes: [0], egress: 48 }]), 1);
  assert.equal(transfer({}, [{ nodes: [1], ingress: 2 }]), 24);
});

test("the payload travels with the request of a write, and with the reply to a read", () => {
  assert.deepEqual(timesOf(actionOf("request")), [0, 110, 3 + 55]);
  assert.deepEqual(timesOf(actionOf("reply")), [4 + 5, 10, 0]);
  assert.deepEqual(timesOf(actionOf("request"), {}, { kind: "read" }), [0, 10, 3 + 5]);
  assert.deepEqual(timesOf(actionOf("reply"), {}, { kind: "read" }), [4 + 55, 110, 0]);
  assert.deepEqual(timesOf(actionOf("reply"), { settings: {} }), [4, 0, 0]);
});

test("a local request has no bytes, unless it takes the loopback or is a write that crosses the link", () => {
  const local = (system: Partial<SystemSpec>, options: Parameters<typeof timesOf>[2] = {}) =>
    timesOf(actionOf("request"), system, { isRemote: false, ...options });
  const load = { writesCrossLink: true } as const;
  assert.deepEqual(local({}), [0, 0, 3]);
  assert.deepEqual(local({ cpu: { ...SYSTEM.cpu, loopback: true } }), [0, 0, 58]);
  assert.deepEqual(local({}, { load }), [0, 110, 58]);
  assert.deepEqual(local({}, { load, kind: "read" }), [0, 0, 3]);
  assert.deepEqual(local({}, { load: { ...load, payload: constant(0) } }), [0, 0, 3]);
});

test("a disk write takes the time of its bytes, and a slow node stretches only its own CPU time and work", () => {
  const faults = [slowdownOf("slow node", 0, 3), slowdownOf("slow node", 1, 2)];
  assert.deepEqual(timesOf(actionOf("disk", 0, 0, 6), { faults }), [0, 3, 0]);
  assert.deepEqual(timesOf(actionOf("work", 0, 0, 6), { faults }), [0, 18, 0]);
  assert.deepEqual(timesOf(MESSAGE, { faults }), [3 * 24, 6, 2 * 15]);
});

test("only a scheduled fault without an end has lasting targets", () => {
  const targets = (changes: object, settings = {}) =>
    lastingTargets({ ...SYSTEM, settings }, { ...crashOf(2), ...changes } as FaultSpec);
  assert.deepEqual([targets({}), targets({ fault: "pause" })], [[2], [2]]);
  for (const when of [{ lasts: 1 }, { until: 1 }, { times: "random" }])
    assert.deepEqual(targets({ when: { ...FOREVER, ...when } }), []);
  assert.deepEqual([targets({ fault: "clock" }), targets({ node: "random" })], [[], []]);
  assert.deepEqual(
    [{}, { initialLeader: 3 }, { initialLeader: -1 }].map((settings) =>
      targets({ node: "leader" }, settings),
    ),
    [[0], [3], [0]],
  );
  assert.deepEqual(
    [{}, { site: "b" }, { nodes: [0, 2] }].map((some) => targets({ node: "each", ...some }).join()),
    ["0,1,2,3", "1,2", "0,2"],
  );
});

test("slowdowns of one kind multiply, and only a crash takes a node down", () => {
  const faults = [
    slowdownOf("slow node", 0, 3),
    slowdownOf("slow node", 0, 2),
    slowdownOf("slow disk", 1, 5),
    crashOf(2),
  ];
  assert.deepEqual(
    machinesOf({ ...SYSTEM, faults }).map(
      ({ cpuFactor, diskFactor, isDown }) => `${cpuFactor} ${diskFactor} ${isDown}`,
    ),
    ["6 1 false", "1 5 false", "1 1 true", "1 1 false"],
  );
});

test("a workload lists only the kinds of request that occur", () => {
  assert.deepEqual(
    [0, 0.25, 1].map((reads) => kindsOf({ ...WORKLOAD, reads }).join(" ")),
    ["write,1", "write,0.75 read,0.25", "read,1"],
  );
});

test("unequal machines, serial execution on several cores, and lasting faults break the capacity formula", () => {
  const breaks = (changes: Partial<SystemSpec>) => breaksCapacity({ ...SYSTEM, ...changes });
  const cpu = (cores: number, serialExecution: boolean) => ({
    cpu: { ...SYSTEM.cpu, cores, serialExecution },
  });
  const passing = { ...crashOf(1), when: { ...FOREVER, lasts: 1 } };
  assert.deepEqual([{}, cpu(1, true), cpu(2, false), { faults: [passing] }].map(breaks), [
    false,
    false,
    false,
    false,
  ]);
  assert.deepEqual([{ machines: [] }, cpu(2, true), { faults: [crashOf(1)] }].map(breaks), [
    true,
    true,
    true,
  ]);
});
