import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { solved } from "../algebra/shorten.ts";
import { textOf, type Values, valueAt } from "../algebra/terms.ts";
import { batchingFor, nearValues, situationFor } from "../bases.fixture.ts";
import { BATCHED, kind, LEADER, load, MIXED, READ, role, structureFor } from "../structures.fixture.ts";
import type { Batching } from "./batching.ts";
import { demandsOf, keepUpSizes, withWindow } from "./demands.ts";

const INPUTS = situationFor().inputs;
const LIMITED = demandsOf(structureFor({ write: BATCHED }), batchingFor({ limit: "batch" }), INPUTS);

test("the capacity is the inverse of the highest demand", () => {
  const { fixed } = demandsOf(structureFor(), null, INPUTS);
  nearValues(solved(fixed, INPUTS), { cpuDemand: 100e-6, linkDemand: 41.6e-6, capacity: 1e4 });
  nearValues(solved(fixed, { ...INPUTS, payload: 4960 }), { capacity: 1 / 200e-6 });
});

test("a queue's demand is that of its busiest node, and a mix of those of a write and a read", () => {
  const follower = role("follower", { cpu: { cpuSend: 1 } });
  const write = kind(load(follower, LEADER));
  const read = kind(load(role("follower", {}), ...READ.saturated.roles));
  const { fixed } = demandsOf({ ...MIXED, write, read }, null, INPUTS);
  const values = solved(fixed, { ...INPUTS, readShare: 0.25 });
  nearValues(values, { cpuOfWrite: 100e-6, cpuOfRead: 10e-6, cpuDemand: 77.5e-6 });
  assert.equal("cpuOfRead" in demandsOf({ ...MIXED, read: MIXED.write }, null, INPUTS).fixed, false);
});

test("a batch shares the work that a request needs only when it is alone", () => {
  const values = solved(
    { ...LIMITED.fixed, ...LIMITED.ofBatches },
    { ...INPUTS, batch: 9, batchRequests: 3 },
  );
  nearValues(values, { cpuPerRequest: 10e-6, cpuPerBatch: 90e-6, cpuDemand: 40e-6, capacity: 1 / 20e-6 });
  const unlimited = demandsOf(structureFor({ write: BATCHED }), batchingFor(), INPUTS);
  nearValues(solved(unlimited.fixed, INPUTS), { capacity: 1e5 });
});

test("a TCP window becomes a resource once it is half as busy as the busiest machine", () => {
  // A window of 100 messages holds each for a hundredth of the round trip.
  const at = (setupWindow: number): Values => ({ ...INPUTS, batch: 9, tcpWindow: 104_000, setupWindow });
  const plain = demandsOf(structureFor(), null, INPUTS);
  assert.equal(withWindow(plain, [at(0.0049)]), plain);
  assert.equal(withWindow(plain, [at(0.02), INPUTS]), plain);
  nearValues(solved(withWindow(plain, [at(0.0051)]).fixed, at(0.02)), { capacity: 5000 });
  const batched = withWindow(LIMITED, [at(0.02)]).fixed;
  nearValues(solved(batched, at(0.02)), { capacity: 5000 });
  nearValues(solved(batched, at(0.001)), { capacity: 5e4 });
});

test("a resource that is lighter at every point does not size the batches", () => {
  // At λ = 50,000/s, half of the CPU's time remains for batches of 90 µs, so each holds 9 requests.
  const inputs = { ...INPUTS, batch: 9, rate: 5e4 };
  const sizes = keepUpSizes(LIMITED, "rate", [inputs]);
  assert.equal(sizes.length, 1);
  near(valueAt(sizes[0], solved(LIMITED.fixed, inputs)), 9);
  assert.equal(keepUpSizes(LIMITED, "rate", [inputs, { ...inputs, payload: 1e4 }]).length, 2);
});

test("the busiest role of a batching protocol is chosen at the size that its timer or its limit gives, or else at 8", () => {
  // The leader takes 10 + 90/k µs per request in batches of k, and a follower a constant time.
  const isLeader = (micros: number, batching: Partial<Batching>, inputs: Values = {}): boolean => {
    const follower = role("follower", { cpu: { cpuSend: micros / 20 } });
    const write = { ...kind(load(LEADER, follower)), saturated: load(...READ.saturated.roles, follower) };
    return (
      textOf(
        demandsOf(structureFor({ write }), batchingFor(batching), { ...INPUTS, ...inputs }).fixed[
          "cpuPerRequest"
        ],
      ) === "cpuReceive"
    );
  };
  assert.deepEqual([isLeader(21, {}), isLeader(22, {})], [true, false]);
  for (const [batching, inputs] of [
    [{ timer: "linger" }, { linger: 0.02 }],
    [{ limit: "batch" }, { batch: 3 }],
  ] as const)
    assert.deepEqual([isLeader(39, batching, inputs), isLeader(41, batching, inputs)], [true, false]);
  assert.equal(isLeader(22, { timer: "linger" }, { linger: 0.02, rate: 0 }), false);
});

test("a role that is busiest only in full batches still limits the capacity", () => {
  const follower = role("follower", { cpu: { cpuSend: 1 } });
  const write = { ...kind(load(LEADER, follower)), saturated: load(...READ.saturated.roles, follower) };
  nearValues(solved(demandsOf(structureFor({ write }), batchingFor(), INPUTS).fixed, INPUTS), {
    cpuPerRequest: 10e-6,
    capacity: 5e4,
  });
});
