import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import {
  atRate,
  BATCHED,
  copies,
  form,
  kind,
  LEADER,
  load,
  MIXED,
  READ,
  RING,
  role,
  structureFor,
  subjectFor,
  WRITE,
  withCpu,
} from "../structures.fixture.ts";
import { expectedAt, valuesAt } from "./evaluation.ts";
import { exactEquations, limitsOf, mixed, mixesReads, staysUnbatched } from "./limits.ts";
import type { Structure } from "./structure.ts";

/** Checks values at 1000 requests per second. `undefined` means that there is no such equation. */
function assertValues(
  structure: Structure,
  expected: Record<string, number | undefined>,
  inFlight: number | null = null,
): void {
  const values = valuesAt(structure, exactEquations(structure, inFlight), structure.screened.typical, 1000);
  for (const [name, value] of Object.entries(expected))
    assert.equal(values[name]?.toPrecision(9), value?.toPrecision(9), name);
}

test("the busiest resource, or a limit on requests in flight, sets the capacity", () => {
  assertValues(structureFor(), {
    writeLatency: 0.002,
    cpuDemand: 100e-6,
    linkDemand: 41.6e-6,
    capacity: 1e4,
    utilization: 0.1,
    syncLoad: undefined,
    idleLatency: undefined,
    unbatchedDemand: undefined,
  });
  assertValues(structureFor({ slow: form({ delay: 4 }) }), { capacity: 2000, slowPathLatency: 0.004 }, 4);
  assertValues(structureFor({}, subjectFor(withCpu({ cores: 2 }))), { cpuDemand: 50e-6, capacity: 2e4 });
  assertValues(structureFor({}, subjectFor(withCpu({ cores: 4 }))), { capacity: 1 / 41.6e-6 });
});

test("each demand is that of the busiest role, and cores do not speed up a worker", () => {
  const system = { ...withCpu({ cores: 2 }), disk: { fsync: RING.cpu.send, bandwidth: 8e6 } };
  const follower = role(
    "follower",
    { cpu: { cpuReceive: 30 }, worker: { cpuSend: 3 }, disk: { "diskBandwidth:header": 2 } },
    3,
  );
  assertValues(structureFor({ write: kind(load(LEADER, follower)) }, subjectFor(system)), {
    cpuDemand: 150e-6,
    workerDemand: 60e-6,
    diskDemand: 80e-6,
    syncLoad: 0.06,
  });
});

test("a resource is omitted if another of its kind is at least as busy at every size", () => {
  const all = load(
    role("a", { cpu: { cpuSend: 1 }, ingress: copies(2) }),
    LEADER,
    { ...LEADER, role: "twin" },
    role("b", { worker: { cpuSend: 1 }, ingress: copies(3) }),
  );
  assert.deepEqual(
    limitsOf(structureFor(), () => all).map((one) => `${one.role} ${one.resource}`),
    ["leader cpu", "leader egress", "b worker", "b ingress"],
  );
});

test("reads are mixed in only if the protocol and the workload both have them", () => {
  assert.deepEqual([MIXED, { ...MIXED, read: null }, structureFor({ read: READ })].map(mixesReads), [
    true,
    false,
    false,
  ]);
  assertValues(
    MIXED,
    { idleLatency: 0.0015025, cpuDemand: 77.5e-6, linkDemand: 31.2e-6, capacity: 2 / 0.0015025 },
    2,
  );
  assert.deepEqual(
    [mixed(MIXED, () => "a"), mixed(MIXED, (one) => (one === READ ? "a" : "0"))],
    ["a", "readShare * a"],
  );
  near(expectedAt(MIXED, exactEquations(MIXED, null), MIXED.screened.typical).idleLatency, 0.0015025);
});

test("a batching protocol is modeled by lone requests until they would use 85% of a resource", () => {
  const [light, heavy] = [8400, 8600].map((rate) =>
    structureFor({ write: BATCHED }, subjectFor(RING, atRate(rate))),
  );
  assertValues(light, { capacity: 1e5, cpuDemand: 100e-6, utilization: 0.1, unbatchedDemand: undefined });
  assertValues(heavy, { capacity: 1e5, cpuDemand: 10e-6, utilization: 0.01, unbatchedDemand: 100e-6 });
  assert.deepEqual(
    [WRITE, { ...WRITE, alone: null }].map((write) => staysUnbatched(structureFor({ write }))),
    [false, false],
  );
  const { capacity, fullRate, messages } = expectedAt(
    light,
    exactEquations(light, null),
    light.screened.typical,
  );
  assert.deepEqual([capacity, fullRate, messages].map(Math.round), [1e5, 1e4, 5]);
});
