import assert from "node:assert/strict";
import { test } from "node:test";
import { peersAmong } from "./peers.ts";

test("the rivals are the resources above an eighth of the highest load, the busiest first", () => {
  const peers = peersAmong([0.25, 0.05, 0.5, 0.125], [0, 0.05, 0.5, 0.01], String);
  assert.deepEqual(peers, { keys: ["2", "0", "3"], first: [0.5, 0.25, 0.125], second: [0.5, 0, 0.01] });
  const equal = new Array<number>(1001).fill(0.25);
  assert.equal(peersAmong(equal, equal, String).keys.length, 1000);
});
