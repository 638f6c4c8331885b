import assert from "node:assert/strict";
import { test } from "node:test";
import { mapValues } from "../../core/collections/records.ts";
import { NamedCounts, type Shape } from "../algebra/named-counts.ts";
import { valueAt } from "../algebra/terms.ts";
import { namedSizes } from "./role-sizes.ts";

const SHAPES = [2, 3, 4, 5].flatMap((k) => [20, 27, 41].map((nodes) => ({ k, nodes })));

/** Returns the named sizes in a cluster of 100 nodes with k = 10. */
function namedFor(sizesAt: (shape: Shape) => Record<string, number>, settings = ["k"]) {
  const sizes = new Map(SHAPES.map((shape) => [shape, new Map(Object.entries(sizesAt(shape)))]));
  return mapValues(namedSizes(sizes, settings, new NamedCounts()), (term) =>
    valueAt(term, { nodes: 100, k: 10 }),
  );
}

test("only a size in both the cluster size and a setting is named, after the message that marks its nodes", () => {
  const sizesAt = ({ nodes, k }: Shape) => ({
    leader: 1,
    relay: k,
    voter: nodes >> 1,
    "follower that receives copy": nodes - k - 1,
  });
  assert.deepEqual([namedFor(sizesAt), namedFor(sizesAt, [])], [{ n_copy: 89 }, {}]);
});

test("one role without a law has the remaining nodes, but two have no size", () => {
  assert.deepEqual(
    namedFor(({ nodes, k }) => ({ proxy: 3 * k, leaf: nodes - 3 * k })),
    { n_leaf: 70 },
  );
  assert.deepEqual(
    namedFor(({ nodes, k }) => ({ proxy: 3 * k, spare: nodes % 3, leaf: nodes - 3 * k - (nodes % 3) })),
    {},
  );
});
