import assert from "node:assert/strict";
import { test } from "node:test";
import { CustomCounts, counted, type OwnMeasure } from "./custom-metrics.ts";

function copiesPerBlock(of: OwnMeasure["of"], copies: number): number {
  const protocol = {
    name: "store",
    isUserDefined: true,
    counts: (node: object) => node,
    measures: { copies: { of } },
  };
  return new CustomCounts(protocol as never, [{ copies, blocks: 10 }]).measures(1)["copies"];
}

test("a part that is several times its whole is an error that names counted.per", () => {
  assert.throws(
    () => copiesPerBlock(counted.part("copies", "blocks"), 30),
    /got 3; for a ratio, use counted\.per /,
  );
  assert.equal(copiesPerBlock(counted.per("copies", "blocks"), 30), 3);
  assert.equal(copiesPerBlock(counted.part("copies", "blocks"), 11), 1.1);
});
