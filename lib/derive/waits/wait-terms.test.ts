import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec } from "../../core/spec/system.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { solved } from "../algebra/shorten.ts";
import { type Values, valueAt } from "../algebra/terms.ts";
import { basisFor, batchingFor, singleQueue } from "../bases.fixture.ts";
import {
  BATCHED,
  clientsAt,
  constant,
  form,
  kind,
  load,
  MIXED,
  RING,
  role,
  structureFor,
  subjectFor,
} from "../structures.fixture.ts";
import type { Basis } from "../terms/basis.ts";
import { waitTermsOf } from "./wait-terms.ts";

/** Returns the values of a basis's waits that share an index, in their order. */
function waitsAt(basis: Basis, inputs: Values): (index: string) => number[] {
  const { demands, idle, capacity, utilization } = basis;
  const known = { ...demands.fixed, ...demands.ofBatches, ...idle.system, capacity, utilization };
  const { system, terms } = waitTermsOf(basis, known);
  const values = solved(system, { ...basis.situations[0].inputs, ...inputs });
  return (index) => terms.filter((one) => one.index === index).map(({ term }) => valueAt(term, values));
}

function nearMicros(seconds: readonly number[], expected: readonly number[]): void {
  assert.equal(seconds.length, expected.length);
  for (const [i, value] of expected.entries()) near(1e6 * seconds[i], value);
}

test("a queue offers the waits of M/D/1 and M/M/1", () => {
  // S = 30 µs and ρ = 0.6, so ρS/(1 − ρ) = 45 µs.
  const waits = waitsAt(basisFor(singleQueue()), { rate: 2e4 });
  nearMicros(waits("cpu"), [22.5, 45]);
  nearMicros(waits("cpuAgain"), [13.5]);
  nearMicros(waits("cpuPath"), [22.5, 45, 9]);
  nearMicros(waits("path"), [18, 45]);
  for (const absent of ["link", "slot", "fsync", "busy", "conflict"]) nearMicros(waits(absent), []);
});

test("reads and writes of different cost offer the wait of Pollaczek and Khinchine", () => {
  const wait = (0.01 * (0.75 * 100 ** 2 + 0.25 * 10 ** 2)) / (2 * (1 - 0.775));
  nearMicros(waitsAt(basisFor(MIXED), { rate: 1e4 })("cpu").slice(2), [wait, 0.75 * wait]);
});

test("a limit on the requests in flight is a queue with that many servers", () => {
  const waits = (slots: number): number[] =>
    waitsAt({ ...basisFor(structureFor()), slots }, { rate: 5000, slots })("slot");
  nearMicros(waits(1), [1000, 2000]);
  // Sakasegawa's exponent for seven servers is √16 − 1 = 3.
  nearMicros(waits(7), [250 / 7, 500 / 7]);
});

test("a request of a batch waits for half of the others, or for all", () => {
  const basis = basisFor(structureFor({ write: BATCHED }), batchingFor());
  const waits = waitsAt(basis, { rate: 1e4, batchRequests: 3 });
  nearMicros(waits("cpuPeers"), [10, 20]);
  // A batch takes 90 + 3 × 10 µs, so ρ = 0.4.
  nearMicros(waits("busy"), [24, 48]);
});

test("a write waits for an fsync at one disk, or at each disk on its path", () => {
  const system = { ...RING, disk: { fsync: constant(1e-3), bandwidth: null } } as SystemSpec;
  const waits = (fsync: number): number[] => {
    const write = kind(load(role("leader", { cpu: { cpuSend: 1 } }, 1)), { fsync });
    return waitsAt(basisFor(structureFor({ write }, subjectFor(system))), { rate: 1000 })("fsync");
  };
  const rest = 500 / (1 + Math.exp(-1));
  // The CPU is busy for 2% of the time, so half of the released requests take 1% of an fsync.
  nearMicros(waits(1), [rest, 500, 505]);
  nearMicros(waits(2), [rest, 500, 505, 2 * rest, 1000, 1010]);
});

test("only the clients of several locations conflict", () => {
  const waits = (...sites: number[]): number[] => {
    const structure = structureFor({ slow: form({ delay: 4 }) }, subjectFor(RING, clientsAt(...sites)));
    return waitsAt(basisFor(structure), { rate: 1000 })("conflict");
  };
  nearMicros(waits(0), []);
  nearMicros(waits(0, 1), [2000 * (1 - Math.exp(-1))]);
});
