import assert from "node:assert/strict";
import { test } from "node:test";
import { constant, RING, withCpu } from "../structures.fixture.ts";
import { atomsOf, atomValue, machineCosts, machineCostsOf } from "./costs.ts";

const RICH = {
  ...withCpu({ request: constant(3), reply: constant(4), perByte: 1e-9, delay: constant(0.5) }),
  disk: { fsync: constant(6), bandwidth: 32 },
};

test("bandwidths become seconds per byte, and client messages cost the same as others by default", () => {
  const usual = {
    delay: 0.001,
    fsync: 0,
    bandwidth: 1e-8,
    diskBandwidth: 0,
    cpuExecute: 0,
    cpuPerByte: 0,
    cpuSend: 20e-6,
    cpuReceive: 10e-6,
    cpuRequest: 10e-6,
    cpuReply: 20e-6,
  };
  assert.deepEqual(machineCosts(RING), usual);
  assert.deepEqual(machineCosts(RICH), {
    ...usual,
    delay: 0.501,
    fsync: 6,
    diskBandwidth: 0.25,
    cpuPerByte: 1e-9,
    cpuRequest: 3,
    cpuReply: 4,
  });
  assert.equal(
    machineCosts({ ...RING, network: { ...RING.network, egress: null, ingress: 4 } }).bandwidth,
    2,
  );
});

test("the delay is the mean over pairs of different nodes", () => {
  const oneWay = [
    [3, 10],
    [20, 99],
  ].map((row) => row.map(constant));
  const delay = (placement: number[]) =>
    machineCosts({ ...RING, network: { ...RING.network, oneWay, placement } }).delay;
  assert.deepEqual([delay([0, 0, 1]), delay([0])], [(3 + 10 + 20) / 3, 3]);
});

test("a formula has disk costs only if the protocol persists, and uncommon costs only if they are set", () => {
  const names = (...given: Parameters<typeof machineCostsOf>) =>
    machineCostsOf(...given)
      .map(({ name }) => name)
      .join(" ");
  assert.equal(names(RING, true), "delay fsync bandwidth cpuSend cpuReceive");
  assert.equal(names(RICH, false), "delay bandwidth cpuPerByte cpuSend cpuReceive cpuRequest cpuReply");
  assert.deepEqual(
    machineCostsOf(RICH, true)
      .filter(({ perByte }) => perByte)
      .map(({ name }) => name),
    ["bandwidth", "diskBandwidth", "cpuPerByte"],
  );
});

test("a cost per byte applies to the payload and the header separately", () => {
  const atoms = [true, false].flatMap((perByte) => atomsOf({ name: "cost", perByte }));
  assert.deepEqual(
    [...atoms, "other"].map((atom) => atomValue(atom, { cost: 2 }, 100, { header: 7, field: 4 })),
    [200, 14, 2, 0],
  );
});
