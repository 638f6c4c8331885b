import assert from "node:assert/strict";
import { test } from "node:test";
import type { Shape } from "../algebra/named-counts.ts";
import { textOf } from "../algebra/terms.ts";
import { lawTerms } from "./dictionary.ts";
import { widestThreshold } from "./laws.ts";

const ALL = [5, 8, 13].flatMap((nodes) => Array.from({ length: nodes - 1 }, (_, i) => ({ nodes, k: i + 1 })));

function conditionFor(isBad: (shape: Shape) => boolean): string | null {
  const good = ALL.filter((shape) => !isBad(shape));
  const found = widestThreshold(lawTerms(["k"]), { nodes: 5, k: 2 }, good, ALL.filter(isBad));
  return found && `${textOf(found.term.term)} >= ${found.least}`;
}

test("the range of a setting is the plainest condition that admits the most", () => {
  assert.equal(
    conditionFor(({ k }) => k === 1),
    "k >= 2",
  );
  assert.equal(
    conditionFor(({ nodes, k }) => k > nodes / 2),
    "floor(nodes / 2) - k >= 0",
  );
});

test("there is no range if every value is described, or if the user's own is not", () => {
  assert.deepEqual([conditionFor(() => false), conditionFor(({ k }) => k === 2)], [null, null]);
});
