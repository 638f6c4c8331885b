import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { LOCAL } from "../behaviors.fixture.ts";
import { constant, MIXED, RING, structureFor, subjectFor, withCpu } from "../structures.fixture.ts";
import type { Point } from "../trace/subject.ts";
import { coveredPoint, describes } from "./range.ts";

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
