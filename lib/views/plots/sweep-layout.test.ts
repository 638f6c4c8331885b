import assert from "node:assert/strict";
import { test } from "node:test";
import type { PointValue } from "../../measure/planning/points.ts";
import { sweepLayout } from "./sweep-layout.ts";

function layoutOf(axes: Record<string, PointValue[]>, series?: string) {
  const points = Object.entries({ ...axes, rate: [1, 2] }).reduce<Record<string, PointValue>[]>(
    (all, [name, values]) => all.flatMap((point) => values.map((value) => ({ ...point, [name]: value }))),
    [{}],
  );
  return sweepLayout(
    points.map((point) => ({ point })),
    "rate",
    series,
  );
}

test("the cluster size gets the colors, in any order and with any number of values", () => {
  const wanted = { series: "nodes", panels: ["bandwidth"], at: {} };
  assert.deepEqual(layoutOf({ nodes: [3, 5], bandwidth: [1, 2, 3, 4] }), wanted);
  assert.deepEqual(layoutOf({ bandwidth: [1, 2], nodes: [3, 5] }), wanted);
});

test("systems come first, unless they leave too many panels", () => {
  assert.equal(layoutOf({ nodes: [3, 5, 7], system: ["a", "b"] }).series, "system");
  assert.deepEqual(layoutOf({ system: ["a", "b"], nodes: [3, 5, 7], bandwidth: [1, 2] }), {
    series: "nodes",
    panels: ["system", "bandwidth"],
    at: {},
  });
});

test("among other settings, the one with the most values gets the colors, unless the caller chose", () => {
  const axes = { payload: [1, 2], fsync: [1, 2, 3] };
  assert.equal(layoutOf(axes).series, "fsync");
  assert.deepEqual(layoutOf(axes, "payload"), { series: "payload", panels: ["fsync"], at: {} });
  assert.deepEqual(layoutOf({}), { panels: [], at: {} });
});

test("a sweep with too many combinations keeps the first values of its last setting", () => {
  assert.deepEqual(layoutOf({ nodes: [3, 5, 7], bandwidth: [1, 2, 3], payload: [1, 2] }), {
    series: "nodes",
    panels: ["bandwidth"],
    at: { payload: [1] },
  });
  const nodes = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
  assert.deepEqual(layoutOf({ nodes }).at, { nodes: nodes.slice(0, 8) });
});
