import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec } from "../../core/spec/system.ts";
import { termOf } from "../algebra/read-term.ts";
import { batchingFor, formsFor } from "../bases.fixture.ts";
import { scripted } from "../behaviors.fixture.ts";
import type { Threshold } from "../laws/laws.ts";
import {
  BATCHED,
  constant,
  copies,
  FINDER,
  kind,
  LEADER,
  load,
  MIXED,
  READ,
  RING,
  role,
  screenedFor,
  structureFor,
  subjectFor,
  withCpu,
} from "../structures.fixture.ts";
import type { Batching } from "../terms/batching.ts";
import type { Structure } from "../terms/structure.ts";
import { definitionOf, modelOf } from "./definition.ts";
import { modelFile } from "./model-file.ts";

const define = (structure: Structure, batching: Batching | null = null) =>
  definitionOf(formsFor(structure, { wait: "cpuDemand" }, batching), "It fits.");
const plain = define(structureFor());

test("a model has only the symbols that its outputs need, each with its range", () => {
  assert.deepEqual(
    [plain.id, Object.keys(plain.between), Object.keys(plain.outputs)],
    [
      "derivedTestRing",
      ["cpuDemand", "linkDemand", "idleLatency"],
      ["commitLatency", "writeLatency", "wait", "capacity", "utilization"],
    ],
  );
  assert.equal(plain.equations.length, 8);
  assert.equal(plain.scope.inputs.join(" "), "nodes rate payload delay bandwidth cpuSend cpuReceive");
  const { nodes, bandwidth, delay, readShare, header } = define(MIXED).inputs;
  assert.deepEqual(
    [nodes.min, nodes.integer, bandwidth.above, delay.min, delay.max, readShare.max, header.default],
    [3, true, 0, 0, undefined, 1, 40],
  );
});

test("a model of lone requests applies only below 90% utilization", () => {
  const batched = define(structureFor({ write: BATCHED }), batchingFor());
  assert.deepEqual(
    [plain.requires, batched.requires, plain.stable],
    [[], ["rate * unbatchedDemand < 0.9"], ["utilization < 1"]],
  );
  assert.match(modelFile(batched), /hardly batches.*requires: \["rate \* unbatchedDemand < 0.9"\]/s);
  assert.doesNotMatch(modelFile(plain), /hardly batches|requires/);
});

test("on a shared link, a model of several copies applies only to payloads that are sent like its own", () => {
  const network = { ...RING.network, transport: "tcp", framing: { payload: 1000, overhead: 50 } } as const;
  const definedAt = (value: number, sent: number, system: SystemSpec = { ...RING, network }) => {
    const write = kind(load(role("leader", { cpu: { cpuSend: 1 }, egress: copies(sent) })));
    return define(
      structureFor({ write }, subjectFor(system, { payload: { distribution: "deterministic", value } })),
    );
  };
  // Four packets hold 3,936 bytes besides a header.
  const small = definedAt(3936, 2);
  const large = definedAt(3937, 2);
  assert.deepEqual(
    [small, large, definedAt(3936, 1), definedAt(3936, 2, RING)].map(({ requires }) =>
      requires.filter((one) => one.startsWith("payload")),
    ),
    [["payload <= unsplitPayload"], ["payload > unsplitPayload"], [], []],
  );
  const inputs = { rate: 1, payload: 3937, delay: 1, bandwidth: 1e9, cpuSend: 1e-6 };
  assert.throws(() => modelOf(small)(inputs), /payload 3937 must be <= unsplitPayload 3936/);
  assert.ok(modelOf(large)(inputs)["capacity"] > 0);
  assert.deepEqual([small.represents, definedAt(1e5, 2).represents], [undefined, ["shared links"]]);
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

test("a model requires the condition of its paths only if it has the inputs for it", () => {
  const requiresOf = (text: string) =>
    define(structureFor({ range: { term: { term: termOf(text) }, least: 4 } as Threshold })).requires;
  assert.deepEqual([requiresOf("nodes - 1"), requiresOf("nodes - groups")], [["nodes - 1 >= 4"], []]);
});

test("a model starts at the smallest cluster that it describes, and a window bounds its stable rates", () => {
  assert.equal(define(structureFor({ others: [FINDER.shapes[1]] })).inputs["nodes"].min, 4);
  const forms = formsFor(structureFor());
  assert.deepEqual(definitionOf({ ...forms, basis: { ...forms.basis, slots: 2 } }, "").stable, [
    "rate < capacity",
  ]);
});

test("a measured delay is an input with a default of four digits, which no system supplies", () => {
  const given = subjectFor();
  const subject = { ...given, at: { ...given.at, costs: { ...given.at.costs, fixedDelay: 0.00123456 } } };
  const { inputs, scope } = define(structureFor({ write: kind(load(LEADER), { fixedDelay: 1 }) }, subject));
  assert.deepEqual([inputs["fixedDelay"].default, scope.inputs.includes("fixedDelay")], [0.001235, false]);
});

test("a constant keeps its name only if it has no unit", () => {
  const { equations } = definitionOf(
    formsFor(structureFor(), { fitted1: "3", batchWait: "0", wait: "fitted1 * cpuDemand + batchWait" }),
    "",
  );
  assert.deepEqual(
    equations
      .filter((one) => /^(wait|fitted1|batchWait) /.test(one))
      .sort((a, b) => a.localeCompare(b, "en")),
    ["fitted1 = 3", "wait = fitted1 * cpuDemand"],
  );
});

test("listed counts fix a setting that is an input, and so does one fsync per record", () => {
  const system = {
    ...scripted(() => ({}), { width: 3 }),
    disk: { fsync: constant(1), bandwidth: null, groupCommit: false },
  };
  const subject = { ...subjectFor(system), variables: ["width"] };
  const cpuSend = subject.counts.define(
    { letter: "K", index: "up", meaning: "" },
    { kind: "listed", values: [[5, 2]] },
  );
  const { fixed } = define(
    structureFor({ write: kind(load(LEADER), { delay: "width", cpuSend }) }, subject),
  ).scope;
  assert.deepEqual([fixed?.["width"], fixed?.["groupCommit"]], [3, "false"]);
});
