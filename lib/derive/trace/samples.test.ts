import assert from "node:assert/strict";
import { test } from "node:test";
import type { RandomStream } from "../../core/random/random.ts";
import { screenedFor, subjectFor } from "../structures.fixture.ts";
import { pointNear } from "./samples.ts";

function draw(uniform: number, fsync = 0) {
  const given = subjectFor();
  const typical = {
    ...given.at,
    costs: { delay: 8, fsync: 8, handlerTime: 8, linger: 8, fixedDelay: 8, unused: 8 },
  };
  const costs = [
    ...["delay", "fsync", "handlerTime", "fixedDelay"].map((name) => ({ name, perByte: false })),
    { name: "linger", setting: "linger", perByte: false },
  ];
  const subject = {
    ...given,
    costs,
    handler: { name: "handlerTime", value: 8, only: null },
    at: { ...typical, costs: { ...typical.costs, fsync, unused: 0 } },
  };
  return pointNear(screenedFor(subject, { typical }), { nodes: 3 }, {
    uniform: () => uniform,
  } as RandomStream);
}

test("machine costs vary by a factor of 4, and the payload and the protocol's times by a factor of 2", () => {
  assert.deepEqual(draw(1).costs, {
    delay: 32,
    fsync: 32,
    handlerTime: 16,
    linger: 16,
    fixedDelay: 8,
    unused: 0,
  });
  assert.deepEqual([draw(0).costs.delay, draw(0).payload, draw(1).payload], [2, 500, 2000]);
});

test("a system without a disk has none in half of the draws", () => {
  assert.deepEqual(
    [draw(0.49), draw(0.5), draw(0, 8)].map(({ costs }) => costs.fsync),
    [0, 8, 2],
  );
});
