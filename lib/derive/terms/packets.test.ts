import assert from "node:assert/strict";
import { test } from "node:test";
import type { NetworkSpec, SystemSpec } from "../../core/spec/system.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { termOf } from "../algebra/read-term.ts";
import { namesIn, textOf, type Values, valueAt } from "../algebra/terms.ts";
import { formsFor } from "../bases.fixture.ts";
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
import { bytesOnWire, packetInputs, packetsAt, withOwnPackets } from "./packets.ts";
import type { Structure } from "./structure.ts";

const LARGE = {
  payload: 900,
  header: 100,
  bandwidth: 1,
  setupPackets: 1.125,
  cpuPerByte: 1,
  packetHeaders: 125,
  packetPayload: 999,
};
const SMALL = { ...LARGE, packetPayload: 1000 };

function bytesOf(demand: string, points: readonly Values[], term = demand): number {
  return Math.round(valueAt(packetsAt(points, termOf(demand)).alone(termOf(term)), points[0]));
}

test("a message without a header gets the factor of its packets, at any cluster size", () => {
  const time = withOwnPackets(termOf("nodes * payload / bandwidth"));
  near(valueAt(time, { ...LARGE, nodes: 8 }), 8 * 900 * 1.125);
});

test("messages without a value get their own packets if they share the busiest link with the values", () => {
  const mixed = "(payload + 4 * header) / bandwidth";
  assert.equal(bytesOf(mixed, [SMALL]), 900 + 4 * 225);
  assert.equal(bytesOf(mixed, [SMALL], "header * cpuPerByte + header / bandwidth"), 100 + 225);
  assert.equal(bytesOf(mixed, [SMALL, LARGE]), 1125 + 3 * 225);
});

test("one factor serves a link that carries mostly values, but not the votes on another link", () => {
  const values = "(40 * payload + 41 * header) / bandwidth";
  assert.equal(bytesOf(values, [SMALL]), Math.round(40_100 * 1.125));
  assert.equal(bytesOf(values, [SMALL], "8 * header / bandwidth"), 8 * 225);
});

test("a value without a header takes no header away from the other messages", () => {
  assert.equal(
    textOf(withOwnPackets(termOf("(3 * payload + 2 * header) / bandwidth"))),
    "(3 * payload + 2 * header) * setupPackets / bandwidth",
  );
});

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
  definitionOf(formsFor(structure, { wait: "linkDemand" }), "It fits.");

/** Returns the bytes on a write's path, at the capacity, and in the link's demand. */
function bytesOn(system: SystemSpec, payload: number, derivedOn = system): number[] {
  const model = modelOf(define(structureOn(derivedOn, 0.01)));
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
  assert.deepEqual(bytesOn(RING, 160, TCP), [240, 800, 800]);
  assert.deepEqual(bytesOn(systemWith({ framing: FRAMING }), 160), [340, 1000, 1000]);
  assert.throws(() => bytesOn(systemWith({ framing: FRAMING }), 160, TCP), /sharesPackets/);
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
    return new FormulaWriter(formsFor(structure)).capacity().bottleneck;
  });
  assert.deepEqual(bottlenecks, ["the leader's CPU", "the leader's link"]);
});

test("small messages get their own packets once those add more than 5% to the time", () => {
  // Each message without a value takes 225 bytes, of which the factor gives half.
  const bytesWith = (values: number): number =>
    bytesOf(`(${values} * payload + ${values + 1} * header) / bandwidth`, [SMALL]);
  assert.equal(bytesWith(1), 1125 + 225);
  assert.equal(bytesWith(2), Math.round(2100 * 1.125));
  assert.equal(
    textOf(packetsAt([SMALL], undefined).alone(termOf("header / bandwidth"))),
    "header * setupPackets / bandwidth",
  );
});

test("messages without a header are told from a count that is negative only in tiny clusters", () => {
  const hasOwnPackets = (bytes: string): boolean =>
    namesIn(bytesOnWire(termOf(bytes))).includes("packetHeaders");
  assert.deepEqual(
    ["5 * payload + nodes * header", "nodes * payload / 5 + header", "nodes * payload / 3 + header"].map(
      hasOwnPackets,
    ),
    [true, true, false],
  );
});

test("only framed TCP shares packets, and counts the bytes of acknowledgments", () => {
  const networks = [
    {},
    { transport: "tcp", tcpAckBytes: 30 },
    { framing: FRAMING, tcpAckBytes: 30 },
    { transport: "tcp", framing: FRAMING, tcpAckBytes: 30 },
  ] as const;
  assert.deepEqual(
    networks.map((one) => Object.values(packetInputs(one))),
    [
      [1, 0, 0, 0],
      [1, 0, 0, 0],
      [1000, 50, 0, 0],
      [1000, 50, 30, 1],
    ],
  );
});
