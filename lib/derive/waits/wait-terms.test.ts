import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec } from "../../core/spec/system.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { termOf } from "../algebra/read-term.ts";
import type { System } from "../algebra/shorten.ts";
import { solved } from "../algebra/shorten.ts";
import { ONE, type Values, valueAt } from "../algebra/terms.ts";
import { basisFor, batchingFor, singleQueue } from "../bases.fixture.ts";
import { rivals } from "../behaviors.fixture.ts";
import {
  BATCHED,
  clientsAt,
  constant,
  copies,
  form,
  kind,
  LEADER,
  load,
  MACHINES,
  MIXED,
  READ,
  RING,
  role,
  structureFor,
  subjectFor,
  withCpu,
} from "../structures.fixture.ts";
import type { Basis } from "../terms/basis.ts";
import type { Subject } from "../trace/subject.ts";
import { queueWait, waitTermsOf } from "./wait-terms.ts";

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

test("several cores have Sakasegawa's wait", () => {
  // The exponent for seven cores is √16 − 1 = 3.
  const waitWith = (cores: number): number =>
    valueAt(termOf(queueWait("demand", cores)), { rate: 0.25, demand: 2 });
  assert.deepEqual([waitWith(1), waitWith(7)], [1, 0.25]);
  const basis = basisFor(structureFor({ read: READ }, subjectFor(withCpu({ cores: 7 }), { reads: 0.25 })));
  // Each core has 77.5/7 µs per request, and the waits of M/G/1 are not offered.
  nearMicros(waitsAt(basis, { rate: 3.5 / 77.5e-6 })("cpu"), [77.5 / 56, 77.5 / 28]);
});

/** Returns the rarities of a basis's waits, by their index. */
function raritiesOf(basis: Basis, more: System = {}): Record<string, number[]> {
  const known = { ...basis.demands.fixed, ...basis.demands.ofBatches, ...basis.idle.system, ...more };
  const groups = Map.groupBy(waitTermsOf(basis, known).terms, ({ index }) => index);
  return Object.fromEntries([...groups].map(([index, own]) => [index, own.map(({ rarity }) => rarity)]));
}

test("the textbook's waits rank before their variants, and a slowdown of the whole path ranks last", () => {
  assert.deepEqual(raritiesOf(basisFor(MIXED), { linkBurst: ONE }), {
    cpu: [0, 1, 0, 1],
    cpuAgain: [2],
    cpuPath: [1, 1, 2],
    link: [0, 1, 0, 1],
    linkAgain: [2],
    queue: [1, 3],
    out: [3, 3],
    send: [2],
    recv: [2],
    linkTurns: [2],
    round: [4],
    path: [5, 4],
  });
  const { busy, cpuPeers, cpu, replies, fsync, group, queue } = raritiesOf(
    basisFor(structureFor({ write: BATCHED }), batchingFor()),
    { syncLoad: ONE },
  );
  assert.deepEqual(
    [busy, cpuPeers, cpu, replies, fsync, group, queue],
    [[1, 2], [1, 1], [0, 1, 2], [1], [0, 1, 3], [1, 1], [1]],
  );
  const rivaled = basisFor(structureFor({ slow: form({ delay: 4 }) }, subjectFor(RING, clientsAt(0, 1))));
  const { slot, conflict } = raritiesOf({ ...rivaled, slots: 2 });
  assert.deepEqual([slot, conflict, raritiesOf(basisFor(singleQueue()))["queue"]], [[0, 0], [1], undefined]);
});

test("the link's wait counts once or twice beside that of the CPU's sends", () => {
  const write = kind(load(role("leader", { cpu: { cpuSend: 1 }, egress: { "bandwidth:payload": 5 } })));
  // The link takes 50 µs at ρ = 0.5, and so has the longer wait.
  nearMicros(waitsAt(basisFor(structureFor({ write })), { rate: 1e4 })("out"), [25, 50]);
});

test("only a protocol without a leader waits for its slowest sender", () => {
  const write = kind(load(LEADER), { ...copies(1), cpuSend: 1 });
  const slowestOf = (subject: Subject) => raritiesOf(basisFor(structureFor({ write }, subject)))["slowest"];
  assert.deepEqual(
    [slowestOf(subjectFor()), slowestOf(subjectFor(rivals(MACHINES), clientsAt(0, 1)))],
    [undefined, [2]],
  );
});
