import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec } from "../../core/spec/system.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { solved } from "../algebra/shorten.ts";
import type { Values } from "../algebra/terms.ts";
import { batchingFor, nearValues, situationFor } from "../bases.fixture.ts";
import {
  type Counts,
  constant,
  copies,
  form,
  kind,
  LEADER,
  load,
  MIXED,
  READ,
  RING,
  structureFor,
  subjectFor,
  WRITE,
  withCpu,
} from "../structures.fixture.ts";
import type { Batching } from "./batching.ts";
import { idleOf, mayNeedDelays } from "./idle.ts";
import type { Structure } from "./structure.ts";

const idleAt = (structure: Structure, inputs: Values = {}, batching: Batching | null = null): Values => {
  const situation = situationFor(structure.screened.subject, inputs);
  return solved(idleOf(structure, batching, [situation]).system, situation.inputs);
};

const withPaths = (...paths: Counts[]): Structure =>
  structureFor({ write: { ...WRITE, paths: paths.map(form) } });

test("the idle latency is the longest path, with its time on each kind of queue", () => {
  const structure = withPaths({ delay: 2, cpuSend: 3, ...copies(1) }, { delay: 1, cpuSend: 10 });
  nearValues(idleAt(structure), {
    idleLatency: 2070.4e-6,
    cpuOnPath: 60e-6,
    linkOnPath: 10.4e-6,
    clientTrip: 0,
  });
  nearValues(idleAt(structure, { cpuSend: 0.001 }), { idleLatency: 0.011 });
  nearValues(idleAt(MIXED), { writeLatency: 0.002, readLatency: 10e-6, idleLatency: 1502.5e-6 });
});

test("the measured delays replace the counted ones if they differ by more than 2%", () => {
  const write = {
    ...WRITE,
    paths: [form({ delay: 1 }), form({ delay: 2, cpuSend: 1 })],
    toClient: form({ delay: 4 }),
  };
  const structure = structureFor({ write });
  const counted = idleAt(structure, { setupPath: 0.00203, setupClient: 0.00406 });
  nearValues(counted, { idleLatency: 0.00202, clientTrip: 0.004 });
  const measured = idleAt(structure, { setupPath: 0.00205, setupClient: 0.0041 });
  nearValues(measured, { idleLatency: 0.00207, clientTrip: 0.0041 });
});

test("the counted delays of a mix are the mean over reads and writes", () => {
  const structure = { ...MIXED, read: kind(READ.saturated, { delay: 6 }) };
  const countsDelays = (setupPath: number): boolean =>
    idleOf(structure, null, [situationFor(MIXED.screened.subject, { setupPath })]).countsDelays;
  assert.deepEqual([0.002, 0.003, 0.006].map(countsDelays), [false, true, false]);
});

test("a batch carries the payloads of all its requests, and reads only if they join it", () => {
  const one = kind(load(LEADER), { "bandwidth:payload": 1 });
  const at = (hasReads: boolean): Values =>
    idleAt({ ...MIXED, write: one, read: { ...one } }, { batchRequests: 3 }, batchingFor({ hasReads }));
  nearValues(at(false), { writeLatency: 30e-6, readLatency: 10e-6 });
  nearValues(at(true), { writeLatency: 30e-6, readLatency: 30e-6 });
});

test("a read pays the client's delay for reads, or else that of any request", () => {
  const tripWith = (cpu: Partial<SystemSpec["cpu"]>): number =>
    idleAt(structureFor({ read: READ }, subjectFor(withCpu(cpu), { reads: 0.25 })))["clientTrip"];
  near(tripWith({ requestDelay: constant(0.004) }), 0.004);
  near(tripWith({ requestDelay: constant(0.004), readDelay: constant(0.008) }), 0.005);
  near(tripWith({ readDelay: constant(0.008) }), 0.002);
});

test("delays are probed only if they are random or differ", () => {
  const needsDelays = (changes: Partial<SystemSpec["network"]>): boolean =>
    mayNeedDelays(situationFor(subjectFor({ ...RING, network: { ...RING.network, ...changes } })));
  assert.equal(needsDelays({}), false);
  assert.equal(needsDelays({ oneWay: [[{ distribution: "exponential", mean: 0.001 }]] }), true);
});
