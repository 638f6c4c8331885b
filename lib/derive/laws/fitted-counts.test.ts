import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { typeset } from "../algebra/notation.ts";
import { SYMBOLS } from "../algebra/symbols.ts";
import { isMarked, isZero, number, type Term, textOf } from "../algebra/terms.ts";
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

/** Finds a count at some sizes, of which the first is the user's, and returns its value by size. */
function fitOf(
  sizes: number[],
  at: (n: number) => number,
  { swept = undefined as number[] | undefined, error = 0 } = {},
) {
  const own = new CountFinder(
    sizes.map((nodes) => ({ nodes })),
    swept,
  );
  const count = own.find(sizes.map((n, i) => ({ value: at(n), error: i === 0 ? 0 : error })));
  return (nodes: number): number => own.at(count, { nodes });
}
const isMatch = (fit: (n: number) => number, at: (n: number) => number, nodes: number): boolean =>
  Math.abs(fit(nodes) / at(nodes) - 1) < 0.01;

test("noise of up to three standard errors around zero is no count, whatever its sign", () => {
  const few = new CountFinder([3, 4, 5].map((nodes) => ({ nodes })));
  const isNothing = (value: number) => isZero(few.find([3, 4, 5].map(() => ({ value, error: 0.1 }))));
  assert.deepEqual([0.3, -0.3, 0.31].map(isNothing), [true, true, false]);
});

test("a fit weighs the user's sizes four times, and large or noisy values less", () => {
  const at = (n: number): number => (n === 9 ? 4 : 8);
  // A weight is 1 / (value + a quarter of the largest + ten standard errors), and counts squared.
  const meanWith = (...weights: number[]) =>
    8 - (4 * (4 / 6) ** 2) / weights.reduce((all, one) => all + one ** 2, (4 / 6) ** 2);
  near(fitOf([9, 3, 30], at)(50), meanWith(1 / 10, 1 / 10), 0.002);
  near(fitOf([9, 3, 30], at, { error: 0.2 })(50), meanWith(1 / 12, 1 / 12), 0.002);
  near(fitOf([9, 3, 30], at, { swept: [3, 30] })(50), meanWith(4 / 10, 4 / 10), 0.002);
});

test("a fit has two terms from four sizes on, and three from nine on unless it is for a sweep", () => {
  const sizes = [3, 4, 6, 9, 14, 21, 30, 41, 50];
  const line = (n: number): number => 1.23 * n + 17.7;
  assert.deepEqual(
    [3, 4].map((length) => isMatch(fitOf(sizes.slice(-length), line), line, 1000)),
    [false, true],
  );
  const curve = (n: number): number => 0.0713 * n * (n - 1) + 3.31 * n + 41.7;
  assert.deepEqual(
    [fitOf(sizes, curve), fitOf(sizes.slice(1), curve), fitOf(sizes, curve, { swept: [3] })].map((fit) =>
      isMatch(fit, curve, 1000),
    ),
    [true, false, false],
  );
});

test("a positive count may fall only if it stays positive up to four times the largest size, and never in a sweep", () => {
  const isLine = (start: number, swept?: number[]) => {
    const line = (n: number): number => start - 1.1 * n;
    return isMatch(fitOf([5, 3, 10, 20], line, { swept }), line, 50);
  };
  assert.deepEqual([isLine(90.3), isLine(85.3), isLine(7.7), isLine(90.3, [5])], [true, false, true, false]);
});

test("an unusual term needs exact counts", () => {
  const rootWith = (error: number) =>
    finder.lawOf(SIZES.map((n) => ({ value: 10 * Math.floor(Math.sqrt(n)), error })));
  assert.deepEqual(
    [0.004, 0.005].map((error) => rootWith(error) !== null),
    [true, false],
  );
});
