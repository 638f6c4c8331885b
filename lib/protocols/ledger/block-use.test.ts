import assert from "node:assert/strict";
import { test } from "node:test";
import { BlockUse, blockDemand } from "./block-use.ts";

test("the time between commits counts by how full the blocks are, unless the chain was idle", () => {
  const use = new BlockUse();
  use.committed(5, 25, 10, 1);
  assert.deepEqual([use.state.busy, use.state.waiting], [0, 15]);
  use.committed(10, 20, 10, 2);
  use.committed(5, 5, 10, 4);
  use.committed(10, 10, 10, 60);
  assert.deepEqual([use.state.busy, use.state.waiting], [2, 0]);
});

test("paced blocks are full at their limit per interval", () => {
  assert.equal(blockDemand(20, 5, 0.125)[0].utilization, 0.5);
});
