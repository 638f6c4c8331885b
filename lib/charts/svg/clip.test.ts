import assert from "node:assert/strict";
import { test } from "node:test";
import type { Box } from "./axes.ts";
import { clipLine } from "./clip.ts";
import type { Point } from "./marks.ts";

const BOX = { left: 10, top: 20, width: 30, height: 40 } as Box;

const clipped = (...points: Point[]): string =>
  clipLine(BOX, points)
    .map((point) => point?.map((value) => Number(value.toFixed(1))).join() ?? "|")
    .join(" ");

test("a line is cut at each edge, and starts a new part where it comes back", () => {
  assert.equal(clipped([0, 30], [50, 55]), "| 10,35 40,50");
  assert.equal(clipped([20, 0], [30, 80]), "| 22.5,20 27.5,60");
  assert.equal(clipped([20, 30], [30, 30], [50, 40], [30, 50]), "| 20,30 30,30 40,35 | 40,45 30,50");
});

test("a line along an edge stays, and one that passes beside an edge or a corner is dropped", () => {
  assert.equal(clipped([10, 20], [40, 20], [40, 60], [10, 60], [10, 20]), "| 10,20 40,20 40,60 10,60 10,20");
  for (const x of [9.99, 40.01]) assert.equal(clipped([x, 30], [x, 50]), "");
  for (const y of [19.99, 60.01]) assert.equal(clipped([15, y], [35, y]), "");
  assert.equal(clipped([0, 25], [15, 10]), "");
});
