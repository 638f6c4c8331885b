import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { Shape } from "../algebra/named-counts.ts";
import { termOf } from "../algebra/read-term.ts";
import type { Term } from "../algebra/terms.ts";
import { LOCAL, rounds, scripted } from "../behaviors.fixture.ts";
import {
  constant,
  kind,
  LEADER,
  load,
  MACHINES,
  MIXED,
  RING,
  roughly,
  screenedFor,
  structureFor,
  subjectFor,
  withCpu,
} from "../structures.fixture.ts";
import type { Point, Subject } from "../trace/subject.ts";
import { coveredPoint, describes, mostTelling, withOneSharing } from "./range.ts";

test("a derivation covers other costs and sizes, but no other kind of load, and no reads that it lacks", () => {
  const covered = (
    system: SystemSpec,
    workload: Partial<WorkloadSpec> = {},
    structure = structureFor(),
  ): Point | null => {
    const point = coveredPoint(structure.screened, subjectFor(system, workload));
    return point && describes(structure, point) ? point : null;
  };
  assert.equal(covered(withCpu({ send: constant(0.5) }))?.costs["cpuSend"], 0.5);
  assert.deepEqual(covered({ ...RING, network: { ...RING.network, placement: [0, 0, 0] } })?.shape, {
    nodes: 3,
  });
  assert.equal(covered(RING, { arrivals: { process: "closed", clients: 1, think: constant(0) } }), null);
  assert.equal(covered(withCpu({ cores: 2 })), null);
  assert.equal(covered(LOCAL), null);
  assert.equal(covered(RING, {}, structureFor({ others: [{ nodes: 5 }] })), null);
  assert.equal(covered(RING, { reads: 0.5 }), null);
  assert.equal(covered(RING, { reads: 0.5 }, MIXED)?.reads, 0.5);
});

const sized = (nodes: number, system = RING, workload: Partial<WorkloadSpec> = {}): Subject =>
  subjectFor({ ...system, network: { ...system.network, placement: Array(nodes).fill(0) } }, workload);

test("the derivation is at the median size among the points with the most costs and features", () => {
  const sizeOf = (...subjects: Subject[]): number => mostTelling(subjects).at.shape.nodes;
  assert.equal(sizeOf(sized(9), sized(3), sized(7), sized(5), sized(11)), 7);
  assert.equal(sizeOf(sized(3), sized(4, RING, { reads: 0.5 }), sized(5), sized(6), sized(7)), 4);
  const batching = (nodes: number, batch: number): Subject => sized(nodes, rounds({ ...MACHINES, batch }));
  assert.equal(sizeOf(batching(3, 2), batching(4, 1), batching(5, 1)), 3);
});

test("small messages share the formulas of large ones if all copies leave within a tenth of the delay", () => {
  const small = (payload: number): Subject => ({
    ...subjectFor(RING, { payload: constant(payload) }),
    sendsWhole: true,
  });
  const wholes = (...subjects: Subject[]): boolean[] =>
    withOneSharing(subjects).map(({ sendsWhole }) => sendsWhole);
  // Five copies of 2,000 bytes take 100 µs.
  assert.deepEqual(
    [wholes(small(1990), subjectFor()), wholes(small(2010), subjectFor()), wholes(small(1990))],
    [[false, false], [true, false], [true]],
  );
});

const WIDE = scripted(() => ({}), { width: 3, effort: 1 });
const withSettings = (settings: object): Subject =>
  subjectFor({ ...WIDE, settings: { ...WIDE.settings, ...settings } });

test("a derivation covers other values of its variables and times, but not 0, and no other value of a fixed setting", () => {
  const given = subjectFor(WIDE);
  const varied = { ...given, variables: ["width"], at: { ...given.at, shape: { nodes: 5, width: 3 } } };
  const shapeAt = (subject: Subject, settings: object) =>
    coveredPoint(screenedFor(subject), withSettings(settings))?.shape;
  assert.deepEqual(
    [shapeAt(varied, { width: 4 }), shapeAt(varied, { width: 0 }), shapeAt(given, { width: 4 })],
    [{ nodes: 5, width: 4 }, undefined, undefined],
  );
  assert.deepEqual([shapeAt(given, { effort: 2 }), shapeAt(given, { effort: 0 })], [{ nodes: 5 }, undefined]);
  const timed = { ...given, costs: [...given.costs, { name: "effort", setting: "effort", perByte: false }] };
  assert.deepEqual(
    [2, 0].map((effort) => coveredPoint(screenedFor(timed), withSettings({ effort }))?.costs["effort"]),
    [2, undefined],
  );
});

test("a cost that the derivation lacks is not covered, and other keys only if they do not matter", () => {
  const durable = subjectFor({ ...RING, disk: { fsync: constant(1e-3), bandwidth: null } });
  const isCovered = (other: Subject, screened = screenedFor()): boolean =>
    coveredPoint(screened, other) !== null;
  assert.deepEqual(
    [
      isCovered(durable),
      isCovered(durable, screenedFor(durable)),
      isCovered(subjectFor(withCpu({ perByte: 1e-9 }))),
    ],
    [false, true, false],
  );
  assert.deepEqual(
    [false, true].map((dependsOnKeys) =>
      isCovered(subjectFor(RING, { keys: 9 }), screenedFor(subjectFor(), { dependsOnKeys })),
    ),
    [true, false],
  );
});

test("a count without a law describes only its listed sizes and settings, and a law only where it has a value", () => {
  const subject = { ...subjectFor(WIDE), variables: ["width"] };
  const describedBy = (delay: Term, shape: Shape, needsLatency = true): boolean => {
    const write = { ...kind(load(LEADER), { delay }), items: { paths: [], roles: [] } };
    return describes(
      structureFor({ write, listed: [{ nodes: 5, width: 3 }] }, subject),
      { ...subject.at, shape },
      needsLatency,
    );
  };
  const shapes = [
    { nodes: 5, width: 3 },
    { nodes: 5, width: 1 },
    { nodes: 6, width: 3 },
  ];
  assert.deepEqual(
    shapes.map((shape) => describedBy(roughly(2), shape)),
    [true, false, false],
  );
  assert.equal(describedBy(roughly(2), shapes[2], false), true);
  const levels = subject.counts.define(
    { letter: "k", index: "levels", meaning: "" },
    { kind: "law", term: termOf("log(nodes) / log(width)") },
  );
  assert.deepEqual(
    shapes.map((shape) => describedBy(levels, shape)),
    [true, false, true],
  );
});
