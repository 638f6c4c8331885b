import assert from "node:assert/strict";
import { test } from "node:test";
import { CustomCounts, counted, type OwnMeasure } from "./custom-metrics.ts";

/** @param early the number of blocks that the warm-up counts */
function copiesPerBlock(of: OwnMeasure["of"], copies: number, blocks = 10, early = 0): number {
  const protocol = {
    name: "store",
    isUserDefined: true,
    counts: (node: object) => node,
    measures: { copies: { of } },
  };
  const node = { copies: 0, blocks: early };
  const counts = new CustomCounts(protocol as never, [node]);
  counts.begin(0);
  Object.assign(node, { copies, blocks: early + blocks });
  return counts.measures(1)["copies"];
}

test("a part that is several times its whole is an error that names counted.per", () => {
  assert.throws(
    () => copiesPerBlock(counted.part("copies", "blocks"), 30),
    /got 3; for a ratio, use counted\.per /,
  );
  assert.equal(copiesPerBlock(counted.per("copies", "blocks"), 30), 3);
  assert.equal(copiesPerBlock(counted.part("copies", "blocks"), 11), 1.1);
});

test("a part may exceed its whole only through the edges of the measured window", () => {
  const part = counted.part("copies", "blocks");
  assert.throws(() => copiesPerBlock(part, 260, 200), /got 1\.3; for a ratio/);
  assert.throws(() => copiesPerBlock(part, 10_300, 10_000), /got 1\.03; for a ratio/);
  assert.equal(copiesPerBlock(part, 204, 200), 1.02);
  assert.equal(copiesPerBlock(part, 260, 200, 60), 1.3);
  assert.equal(copiesPerBlock(part, 30, 10, 20), 3);
});
