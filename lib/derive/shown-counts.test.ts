import assert from "node:assert/strict";
import { test } from "node:test";
import { fromFourNodes, withNumbers } from "./shown-counts.ts";
import { count, kind, load, RING, role, structureFor, subjectFor, WRITE } from "./structures.fixture.ts";

const SPECIAL = "min(nodes - 1, 3)";
const rough = { ...count({ [SPECIAL]: 1 }), isExact: false };
const sending = (cpuSend: string | number) =>
  kind(load(role("leader", { cpu: { cpuSend, cpuReceive: rough }, worker: { cpuSend: 1 } })));
const shortened = (nodes: number, write = sending(SPECIAL)) =>
  fromFourNodes(
    structureFor(
      { write, read: write },
      subjectFor({ ...RING, network: { ...RING.network, placement: new Array(nodes).fill(0) } }),
    ),
  );

test("an exact count that differs only for three nodes is shortened for users of larger clusters", () => {
  const found = shortened(4);
  assert.deepEqual([found?.write, found?.read], [sending(3), sending(3)]);
  assert.equal(found?.write.alone, found?.write.saturated);
  assert.deepEqual(
    found?.finder.shapes.map(({ nodes }) => nodes),
    [5, 4, 6, 7, 9, 12],
  );
  assert.equal(shortened(4, { ...sending(SPECIAL), alone: null })?.write.alone, null);
  assert.deepEqual([shortened(3), shortened(4, WRITE)], [null, null]);
});

test("beside a fitted curve, a fractional count becomes a number, but a logarithm stays", () => {
  const curve = { ...count({ "sqrt(nodes)": 0.8 }), isExact: false, sample: 1.79 };
  const depth = count({ "floor(log(nodes) / log(2))": 2 });
  const cpu = { cpuSend: curve, cpuReceive: count({ nodes: 0.25 }), cpuReply: depth };
  const shown = withNumbers(structureFor({ write: kind(load(role("leader", { cpu }))) }));
  const { cpuSend, cpuReceive, cpuReply } = shown?.write.saturated.roles[0].busy.cpu ?? {};
  assert.deepEqual(
    [cpuSend.parts, cpuReceive.parts],
    [1.79, 1.25].map((factor) => [{ factor, term: "1" }]),
  );
  assert.deepEqual(cpuReply, depth);
});
