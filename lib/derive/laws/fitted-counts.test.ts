import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import { slow } from "../../slow.fixture.ts";
import { typeset } from "../algebra/notation.ts";
import { SYMBOLS } from "../algebra/symbols.ts";
import { isMarked, number, type Term, textOf } from "../algebra/terms.ts";
import { CountFinder } from "./fitted-counts.ts";

const SIZES = [3, 4, 5, 6, 7, 8, 9, 10, 12, 13, 16, 17];
const finder = new CountFinder(SIZES.map((nodes) => ({ nodes })));
const countOf = (at: (n: number) => number): Term =>
  finder.find(SIZES.map((n) => ({ value: at(n), error: 0 })));

test("counts from papers are identified, and extrapolate to 100 nodes", () => {
  const cases: [text: string, at: (n: number) => number][] = [
    ["0", () => 0],
    ["2(n − 1)", (n) => 2 * n - 2],
    ["n + 2", (n) => n + 2],
    ["⌊n/2⌋ + 1", (n) => (n >> 1) + 1],
    ["2n·(n − 1)", (n) => 2 * n * (n - 1)],
    ["2⌈n/3⌉ − 1", (n) => 2 * Math.floor((n - 1) / 3) + 1],
    ["2⌊log_2(n + 1/2)⌋", (n) => 2 * (31 - Math.clz32(n))],
    ["(n − 1)/n", (n) => 1 - 1 / n],
  ];
  for (const [text, at] of cases) {
    const count = countOf(at);
    assert.equal(typeset(count, SYMBOLS).text, text);
    assert.ok(!isMarked(count), text);
    for (let nodes = 3; nodes <= 100; nodes++)
      assert.ok(Math.abs(finder.at(count, { nodes }) - at(nodes)) < 1e-9, `${text} at ${nodes}`);
  }
});

test("work that the nodes share is an exact count over n, and periodic messages give a fit", () => {
  const written = (count: Term) => [typeset(count, SYMBOLS).text, !isMarked(count)];
  assert.deepEqual(written(countOf((n) => (3 * (n >> 1) + 2) / n)), ["(3⌊n/2⌋ + 2)/n", true]);
  assert.deepEqual(written(countOf((n) => 2 * (n >> 1) + ((n - 1) >> 1) / 8)), ["2.11⌊n/2⌋", false]);
});

test("a count with one step is not mistaken for a closed form", () => {
  const quorums = [3, 4, 5, 8, 8, 10, 12, 12, 16, 16];
  const shapes = SIZES.slice(2).map((nodes, i) => ({ nodes, fastQuorum: quorums[i] }));
  const count = new CountFinder(shapes).find(
    shapes.map(({ nodes }) => ({ value: nodes < 8 ? 4 : 5, error: 0 })),
  );
  assert.ok(isMarked(count));
});

slow("random counts are never called exact", () => {
  const random = randomStreams(3).stream("counts");
  for (let i = 0; i < 10; i++) assert.ok(isMarked(countOf((n) => n + random.integer(5))));
});

test("sampling noise does not hide a simple count", () => {
  const random = randomStreams(4).stream("noise");
  const count = finder.find(
    SIZES.map((n) => ({ value: 2 * (n - 1) + 0.1 * (random.uniform() - 0.5), error: 0.03 })),
  );
  assert.equal(textOf(count), "2 * (nodes - 1)");
});

test("a setting that varies independently of the cluster size becomes a variable", () => {
  const shapes = SIZES.map((nodes, i) => ({ nodes, quorum: 2 + ((5 * i) % (nodes - 1)) }));
  const count = new CountFinder(shapes).find(shapes.map(({ quorum }) => ({ value: quorum - 1, error: 0 })));
  assert.equal(textOf(count), "quorum - 1");
});

test("noisy counts that scatter around a whole number are that number, although one error is understated", () => {
  const offsets = [0.2, -0.2, -0.5, 0.2, 0.1, -0.1, 0.3, 0.1, -0.2, 0.2, -0.1, 0];
  const measured = offsets.map((offset, i) => ({ value: 3 + offset, error: i === 2 ? 0.02 : 0.2 }));
  assert.deepEqual(finder.find(measured), number(3));
});
