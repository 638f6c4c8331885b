import assert from "node:assert/strict";
import { test } from "node:test";
import { solved } from "../algebra/shorten.ts";
import { symbol, textOf, ZERO } from "../algebra/terms.ts";
import { formsFor } from "../bases.fixture.ts";
import {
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
  withCpu,
} from "../structures.fixture.ts";
import { waitInputsOf } from "../waits/wait-inputs.ts";
import { limitsOf, mixed, mixesReads } from "./limits.ts";
import type { Structure } from "./structure.ts";

/** Checks values at 1000 requests per second. `undefined` means that there is no such equation. */
function assertValues(structure: Structure, expected: Record<string, number | undefined>): void {
  const { basis, system } = formsFor(structure);
  const values = solved({ ...system, ...waitInputsOf(basis) }, { ...basis.situations[0].inputs, rate: 1000 });
  for (const [name, value] of Object.entries(expected))
    assert.equal(values[name]?.toPrecision(9), value?.toPrecision(9), name);
}

test("the busiest resource sets the capacity", () => {
  assertValues(structureFor(), {
    writeLatency: 0.002,
    cpuDemand: 100e-6,
    linkDemand: 41.6e-6,
    capacity: 1e4,
    utilization: 0.1,
    syncLoad: undefined,
    unbatchedDemand: undefined,
  });
  assertValues(structureFor({ slow: form({ delay: 4 }) }), { slowPathLatency: 0.004 });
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
  assertValues(MIXED, {
    idleLatency: 0.0015025,
    cpuDemand: 77.5e-6,
    linkDemand: 31.2e-6,
    capacity: 1 / 77.5e-6,
  });
  assert.deepEqual(
    [mixed(MIXED, () => symbol("a")), mixed(MIXED, (one) => (one === READ ? symbol("a") : ZERO))].map(textOf),
    ["a", "readShare * a"],
  );
});
