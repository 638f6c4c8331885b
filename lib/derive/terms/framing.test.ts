import assert from "node:assert/strict";
import { test } from "node:test";
import type { NetworkSpec, SystemSpec } from "../../core/spec/system.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { definitionOf, modelOf } from "../print/definition.ts";
import { FormulaWriter } from "../print/formulas.ts";
import {
  constant,
  copies,
  kind,
  load,
  RING,
  role,
  structureFor,
  subjectFor,
  WORKLOAD,
} from "../structures.fixture.ts";
import { exactEquations } from "./limits.ts";
import type { Structure } from "./structure.ts";

const FRAMING = { payload: 1000, overhead: 50 };
const systemWith = (network: Partial<NetworkSpec>): SystemSpec => ({
  ...RING,
  network: { ...RING.network, ...network },
});
const TCP = systemWith({ transport: "tcp", framing: FRAMING });

/** The leader sends four copies, and a write waits for one copy and one small reply. A byte takes 10 ns. */
function structureOn(system: SystemSpec, cpuSend = 1): Structure {
  const leader = role("leader", { cpu: { cpuSend }, egress: copies(4) });
  const path = { "bandwidth:payload": 1, "bandwidth:header": 2 };
  return structureFor({ write: kind(load(leader), path) }, subjectFor(system));
}

const define = (structure: Structure): ReturnType<typeof definitionOf> =>
  definitionOf(structure, { ...exactEquations(structure, null), wait: "linkDemand" }, "It fits.");

/** Returns the bytes on a write's path, at the capacity, and in the link's demand. */
function bytesOn(system: SystemSpec, payload: number): number[] {
  const model = modelOf(define(structureOn(TCP, 0.01)));
  const inputs = model.fromSystem?.(system, { ...WORKLOAD, payload: constant(payload) });
  const { writeLatency, capacity, wait } = model(inputs ?? {});
  return [writeLatency, 1 / capacity, wait].map((seconds) => Number((seconds / 1e-8).toFixed(6)));
}

test("a lone message has its own packets, and the messages of a busy connection fill theirs", () => {
  assert.deepEqual(bytesOn(TCP, 160), [160 + 2 * 90, 4 * 210, 4 * 210]);
  assert.deepEqual(bytesOn(TCP, 1960), [1960 + 50 + 2 * 90, 4 * 2100, 4 * 2100]);
  assert.equal(bytesOn(TCP, 1961)[0], 1961 + 100 + 2 * 90);
});

test("the model reads the packets of the system to which it is applied", () => {
  assert.deepEqual(bytesOn(RING, 160), [240, 800, 800]);
  assert.deepEqual(bytesOn(systemWith({ framing: FRAMING }), 160), [340, 1000, 1000]);
  near(bytesOn(systemWith({ ...TCP.network, tcpAckBytes: 30 }), 160)[1], 4 * 170 * 1.08);
});

test("only a model that was derived without packets ignores framing", () => {
  assert.deepEqual(
    [TCP, RING].map((system) => define(structureOn(system)).ignores.includes("framing")),
    [false, true],
  );
});

test("packet headers can make the link the bottleneck", () => {
  // The CPU takes 42 µs. The link takes 41.6 µs without headers.
  const bottlenecks = [RING, TCP].map((system) => {
    const structure = structureOn(system, 2.1);
    return new FormulaWriter(structure).capacity(exactEquations(structure, null)).bottleneck;
  });
  assert.deepEqual(bottlenecks, ["the leader's CPU", "the leader's link"]);
});
