import assert from "node:assert/strict";
import { test } from "node:test";
import {
  delayWithinSite,
  nodesAtSite,
  numberedNames,
  occupiedSites,
  realSiteNames,
  realSites,
} from "./real-sites.ts";
import type { NetworkSpec } from "./system.ts";

const SPLIT = { sites: ["Tokyo", "Oslo", "Tokyo 2", "Lima"], placement: [0, 1, 2], partOf: [0, 1, 0, 3] };

test("a site that was split counts once, and its name covers all of its servers", () => {
  assert.deepEqual([realSites(SPLIT), occupiedSites(SPLIT)], [["Tokyo", "Oslo", "Lima"], 2]);
  assert.deepEqual(realSiteNames(SPLIT), ["Tokyo", "Oslo", "Tokyo"]);
  assert.deepEqual(
    ["Tokyo", "Tokyo 2", "Lima"].map((name) => nodesAtSite(SPLIT, name)),
    [[0, 2], [2], []],
  );
  assert.deepEqual(numberedNames(["a", "b", "a", "a"]), ["a", "b", "a 2", "a 3"]);
});

test("the delay within a site is that to node 0's first neighbor, or else to itself", () => {
  const oneWay = [0, 1, 2].map((from) => [0, 1, 2].map((to) => `${from} to ${to}`));
  const delayWith = (placement: number[]): unknown =>
    delayWithinSite({ ...SPLIT, placement, oneWay } as unknown as NetworkSpec);
  assert.deepEqual(
    [
      [0, 1, 2],
      [0, 2],
      [0, 1],
    ].map(delayWith),
    ["0 to 2", "0 to 2", "0 to 0"],
  );
});
