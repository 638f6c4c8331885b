import assert from "node:assert/strict";
import { test } from "node:test";
import { deterministic, uniform } from "../distributions.ts";
import { longestRtt } from "./longest-rtt.ts";

test("longestRtt adds both directions, between nodes or between all sites", () => {
  const ways = [
    [5, 1, 10],
    [2, 7, 20],
    [30, 40, 9],
  ].map((row) => row.map((mean) => deterministic(mean).spec));
  ways[0][1] = uniform(0, 2).spec;
  // Site 0 to 1 takes 1 on average, and the way back takes 2. Within site 0, the round trip is 2 · 5.
  assert.equal(longestRtt({ oneWay: ways, placement: [0, 1] }, "nodes"), 3);
  assert.equal(longestRtt({ oneWay: ways, placement: [0, 0, 1] }, "nodes"), 10);
  assert.equal(longestRtt({ oneWay: ways, placement: [2, 0] }, "nodes"), 40);
  assert.equal(longestRtt({ oneWay: ways, placement: [1] }, "nodes"), 0);
  assert.equal(longestRtt({ oneWay: ways, placement: [0, 1] }, "sites"), 60);
});
