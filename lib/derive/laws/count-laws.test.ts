import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import type { Shape } from "../algebra/named-counts.ts";
import { termOf } from "../algebra/read-term.ts";
import { type Term, textOf, valueAt } from "../algebra/terms.ts";
import { screenedFor } from "../structures.fixture.ts";
import { CountLaws, type Found } from "./count-laws.ts";
import { CountFinder } from "./fitted-counts.ts";
import type { Sample } from "./laws.ts";
import type { Shapes } from "./shapes.ts";

const WISH = { letter: "k", index: "vote", meaning: "votes" };
const ofSizes = (...sizes: number[]): Shape[] => sizes.map((nodes) => ({ nodes }));
const SIZES = ofSizes(5, 3, 4, 6, 7, 8, 9, 10, 11, 12, 15, 22, 28, 37);
const GROUPS = [2, 3, 4, 5].flatMap((k) =>
  [3, 7].flatMap((m) => [1, 2].map((more) => ({ k, nodes: k * m + more }))),
);

type Count = (shape: Shape) => number;
const samplesOf = (count: Count, shapes = SIZES, error = 0): Sample[] =>
  shapes.map((shape) => ({ shape, value: count(shape), error }));
const textIn = (found: Found | null): string | null => found && textOf(found.term);

/** The first shape is the user's. */
function lawsAt(shapes = SIZES, listed = shapes) {
  const screened = screenedFor();
  const { counts } = screened.subject;
  const known: Partial<Shapes> = {
    screened,
    finder: new CountFinder(shapes),
    swept: shapes.slice(0, 1),
    listed,
  };
  const at = (term: Term | undefined, shape: Shape): number =>
    term ? valueAt(term, counts.at(shape)) : Number.NaN;
  return { laws: new CountLaws(known as Shapes), counts, at };
}

const rootOf: Count = ({ nodes }) => Math.floor(Math.sqrt(nodes));

test("a plain law is written out, and a count without a law gets none", () => {
  const { laws, counts } = lawsAt();
  assert.equal(
    textIn(
      laws.find(
        samplesOf(({ nodes }) => nodes - 1),
        WISH,
      ),
    ),
    "nodes - 1",
  );
  assert.equal(
    laws.find(
      samplesOf(({ nodes }) => (nodes * 3) % 7),
      WISH,
    ),
    null,
  );
  assert.equal(counts.all.size, 0);
});

test("an unusual term gets one name, which includes the offset of its first use unless that has a factor", () => {
  const written = (...uses: [factor: number, offset: number][]) => {
    const { laws, at } = lawsAt();
    const terms = uses.map(
      ([factor, offset]) =>
        laws.find(
          samplesOf((shape) => factor * rootOf(shape) + offset),
          WISH,
        )?.term,
    );
    return [termOf("k_vote"), ...terms].map((term) => at(term, { nodes: 100 }));
  };
  assert.deepEqual(written([1, 2], [3, 1]), [12, 12, 31]);
  assert.deepEqual(written([3, 1], [1, 2]), [10, 31, 12]);
});

test("an unusual law needs five exact values, unless all values are exact", () => {
  const shapes = ofSizes(4, 9, 16, 36, 100, 3, 8, 15, 35, 99);
  const isFound = (exact: number, all = shapes.length) => {
    const samples = samplesOf(rootOf, shapes.slice(0, all)).map((one, i) => ({
      ...one,
      error: i < exact ? 0 : 0.01,
    }));
    return lawsAt(shapes).laws.find(samples, WISH) !== null;
  };
  assert.deepEqual([isFound(5), isFound(4), isFound(4, 4)], [true, false, true]);
});

test("a mean is a whole total over all nodes, or over all but one or two", () => {
  const { laws, at } = lawsAt();
  const counts: Count[] = [
    ({ nodes }) => 3 / nodes,
    ({ nodes }) => (nodes >> 1) / (nodes - 1),
    ({ nodes }) => 1 / (nodes - 2),
  ];
  for (const count of counts)
    near(at(laws.find(samplesOf(count), WISH)?.term, { nodes: 100 }), count({ nodes: 100 }));
});

test("a mean may be a total over a setting, or over its product with the cluster size", () => {
  const { laws, at } = lawsAt(GROUPS);
  const far = { nodes: 100, k: 30 };
  const counts: Count[] = [({ k }) => 1 / k, ({ nodes, k }) => 2 / (nodes * k)];
  for (const count of counts) near(at(laws.find(samplesOf(count, GROUPS), WISH)?.term, far), count(far));
});

test("a mean over the members of a role needs the law of their number", () => {
  const { laws, at } = lawsAt();
  const members = SIZES.map(({ nodes }) => (nodes >> 1) + 1);
  const samples = samplesOf(({ nodes }) => 1 / ((nodes >> 1) + 1));
  assert.equal(laws.find(samples, WISH), null);
  near(at(laws.find(samples, WISH, members)?.term, { nodes: 100 }), 1 / 51);
});

test("a law that is exact only for equal groups says which division it needs", () => {
  const shapes = [2, 3, 4, 5].flatMap((k) =>
    [3, 7].flatMap((m) => [0, 1].map((more) => ({ k, nodes: k * m + more }))),
  );
  for (const spared of [0, 1]) {
    const samples = samplesOf(({ nodes, k }) => ((nodes - spared) % k === 0 ? k : k + (-1) ** nodes), shapes);
    const found = lawsAt(shapes).laws.find(samples, WISH);
    assert.deepEqual([textIn(found), found?.equalGroups], ["k", { setting: "k", spared }]);
  }
});

test("a law may miss clusters of up to six nodes by a minor amount, if ten larger ones follow it", () => {
  const lawOf = (odd: number, tolerated: number, shapes = SIZES) => {
    const samples = samplesOf(({ nodes }) => (nodes === odd ? nodes + 2 : nodes), shapes);
    return textIn(lawsAt().laws.beyondSmallest(samples, WISH, (_, miss) => miss <= tolerated));
  };
  assert.deepEqual(
    [lawOf(6, 2), lawOf(6, 1), lawOf(7, 2), lawOf(6, 2, SIZES.slice(0, -1))],
    ["nodes", null, null, null],
  );
});

test("beyond the smallest clusters, only a plain law counts", () => {
  const { laws } = lawsAt();
  assert.equal(
    laws.beyondSmallest(samplesOf(rootOf), WISH, () => true),
    null,
  );
  const shapes = GROUPS.filter(({ nodes }) => nodes > 6);
  assert.notEqual(
    lawsAt(shapes).laws.beyondSmallest(
      samplesOf(({ k }) => k * (k - 1), shapes),
      WISH,
      () => true,
    ),
    null,
  );
});

test("a duration has a law in its own unit, unless it is noisy", () => {
  const { laws, at } = lawsAt();
  const count: Count = ({ nodes }) => 0.37 * (nodes - 1);
  near(at(laws.inAnyUnit(samplesOf(count), WISH)?.term, { nodes: 101 }), 37);
  assert.equal(laws.inAnyUnit(samplesOf(count, SIZES, 0.01), WISH), null);
});

test("a unit must exceed a ten-thousandth of the longest duration", () => {
  const { laws } = lawsAt();
  const isFound = (offset: number) =>
    laws.inAnyUnit(
      samplesOf(({ nodes }) => 0.125 * (nodes + offset)),
      WISH,
    ) !== null;
  assert.deepEqual([isFound(8000), isFound(12_000)], [true, false]);
});

test("a bound is named as one, if the counts are whole and it is close at the user's shape", () => {
  const count: Count = ({ nodes }) => (nodes === 5 ? 3 : nodes - 1);
  const { laws, counts, at } = lawsAt();
  const boundOf = (samples: Sample[], tolerated: number) =>
    laws.bound(samples, WISH, (shape, miss) => shape === SIZES[0] && miss <= tolerated);
  assert.equal(boundOf(samplesOf(count), 0.5), null);
  assert.equal(
    boundOf(
      samplesOf((shape) => count(shape) + 0.5),
      1,
    ),
    null,
  );
  assert.equal(boundOf(samplesOf(count, SIZES, 0.1), 1), null);
  assert.equal(at(boundOf(samplesOf(count), 1)?.term, { nodes: 100 }), 99);
  const [{ name, meaning, definition }] = counts.all.values();
  assert.deepEqual([name, meaning, definition.kind], ["k_voteMax", "votes, at most", "bound"]);
});

test("listed values are those at the user's settings, by size and with three digits", () => {
  const listedAt = (own: Shape[]) => {
    const { laws, counts } = lawsAt(SIZES, own);
    return counts.all.get(
      textOf(
        laws.listed(
          samplesOf(({ nodes }) => nodes / 3, SIZES.slice(0, 3)),
          WISH,
        ),
      ),
    );
  };
  assert.deepEqual(listedAt(SIZES.slice(0, 2)), {
    name: "K_vote",
    meaning: "votes, as traced",
    definition: {
      kind: "listed",
      values: [
        [3, 1],
        [5, 1.67],
      ],
    },
  });
  assert.deepEqual(listedAt([])?.definition, {
    kind: "listed",
    values: [
      [3, 1],
      [4, 1.33],
      [5, 1.67],
    ],
  });
});

test("only a law that is neither a number nor a symbol gets a name", () => {
  const { laws } = lawsAt();
  assert.deepEqual(
    ["3", "nodes", "nodes - 1"].map((text) => textOf(laws.named(termOf(text), WISH))),
    ["3", "nodes", "k_vote"],
  );
});

test("a gate is 0 below a threshold and 1 from it on, and is listed if no term separates the shapes", () => {
  const { laws, at } = lawsAt();
  const gate = laws.gate(ofSizes(6, 9), ofSizes(3, 5), WISH);
  assert.deepEqual(
    ofSizes(2, 5, 6, 50).map((shape) => at(gate, shape)),
    [0, 0, 1, 1],
  );
  const listed = laws.gate(ofSizes(9, 4), ofSizes(5), WISH);
  assert.deepEqual(
    [textOf(listed), ...ofSizes(4, 5, 9).map((shape) => at(listed, shape))],
    ["K_vote", 1, 0, 1],
  );
});
