import assert from "node:assert/strict";
import { test } from "node:test";
import { scripted } from "./behaviors.fixture.ts";
import { definitionOf } from "./definition.ts";
import { exactEquations } from "./equations.ts";
import { modelFile } from "./model-file.ts";
import type { Structure } from "./structure.ts";
import {
  BATCHED,
  kind,
  LEADER,
  load,
  MIXED,
  READ,
  screenedFor,
  structureFor,
  subjectFor,
  withCpu,
} from "./structures.fixture.ts";

const define = (structure: Structure) =>
  definitionOf(structure, { ...exactEquations(structure, null), wait: "cpuDemand" }, "It fits.");
const plain = define(structureFor());

test("a model has only the symbols that its outputs need, each with its range", () => {
  assert.deepEqual(
    [plain.id, Object.keys(plain.between), Object.keys(plain.outputs)],
    ["derivedTestRing", ["cpuDemand"], ["writeLatency", "wait", "capacity", "utilization"]],
  );
  assert.equal(plain.equations.length, 5);
  assert.equal(plain.scope.inputs.join(" "), "nodes rate payload delay bandwidth cpuSend cpuReceive");
  const { nodes, bandwidth, delay, readShare, header } = define(MIXED).inputs;
  assert.deepEqual(
    [nodes.min, nodes.integer, bandwidth.above, delay.min, delay.max, readShare.max, header.default],
    [3, true, 0, 0, undefined, 1, 40],
  );
});

test("a model of lone requests applies only below 90% utilization", () => {
  const batched = define(structureFor({ write: BATCHED }));
  assert.deepEqual(
    [plain.requires, batched.requires, plain.stable],
    [[], ["utilization < 0.9"], ["utilization < 1"]],
  );
  assert.match(modelFile(batched), /hardly batches.*requires: \["utilization < 0.9"\]/s);
  assert.doesNotMatch(modelFile(plain), /hardly batches|requires/);
});

test("a model ignores reads and other features that its probes did not have", () => {
  assert.deepEqual(
    [MIXED, { ...MIXED, read: null }, structureFor(), structureFor({ read: READ })].map((one) =>
      define(one).ignores.includes("reads"),
    ),
    [false, false, true, true],
  );
  assert.ok(plain.ignores.includes("batching"));
});

test("settings are fixed unless they are inputs or have no effect", () => {
  const shared = { cores: 1, clients: "leader" };
  assert.deepEqual(plain.scope.fixed, { ...shared, cpuPerByte: 0 });
  assert.deepEqual(
    define(
      structureFor({
        screened: screenedFor(subjectFor(withCpu({ perByte: 1e-9 })), { dependsOnKeys: true }),
      }),
    ).scope.fixed,
    { ...shared, keys: 1 },
  );
  const subject = subjectFor(scripted(() => ({}), { width: 3 }));
  assert.deepEqual(
    [2, "width"].map(
      (delay) => define(structureFor({ write: kind(load(LEADER), { delay }) }, subject)).scope.fixed?.width,
    ),
    [3, undefined],
  );
});
