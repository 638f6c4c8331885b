import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import { slow } from "../../slow.fixture.ts";
import { INPUTS } from "../algebra/symbols.ts";
import { typeset } from "../print/notation.ts";
import { countText } from "../terms/form-terms.ts";
import { type Count, CountFinder } from "./fitted-counts.ts";

const SIZES = [3, 4, 5, 6, 7, 8, 9, 10, 12, 13, 16, 17];
const finder = new CountFinder(SIZES.map((nodes) => ({ nodes })));
const countOf = (at: (n: number) => number): Count =>
  finder.find(SIZES.map((n) => ({ value: at(n), error: 0 })));

test("counts from papers are identified, and extrapolate to 100 nodes", () => {
  const cases: [text: string, at: (n: number) => number][] = [
    ["0", () => 0],
    ["2(n − 1)", (n) => 2 * n - 2],
    ["n + 2", (n) => n + 2],
    ["⌊n/2⌋ + 1", (n) => (n >> 1) + 1],
    ["2n·(n − 1)", (n) => 2 * n * (n - 1)],
    ["2⌊(n − 1)/3⌋ + 1", (n) => 2 * Math.floor((n - 1) / 3) + 1],
    ["2⌊log_2(n)⌋", (n) => 2 * (31 - Math.clz32(n))],
    ["(n − 1)/n", (n) => 1 - 1 / n],
  ];
  for (const [text, at] of cases) {
    const count = countOf(at);
    assert.equal(typeset(countText(count), INPUTS).text, text);
    assert.ok(count.isExact, text);
    for (let nodes = 3; nodes <= 100; nodes++)
      assert.ok(Math.abs(finder.at(count, { nodes }) - at(nodes)) < 1e-9, `${text} at ${nodes}`);
  }
});

test("work that the nodes share is an exact count over n, and periodic messages get their own term", () => {
  const textOf = (count: Count) => [typeset(countText(count), INPUTS).text, count.isExact];
  assert.deepEqual(textOf(countOf((n) => (3 * (n >> 1) + 2) / n)), ["(3⌊n/2⌋ + 2)/n", true]);
  assert.deepEqual(textOf(countOf((n) => 2 * (n >> 1) + ((n - 1) >> 1) / 8)), [
    "2⌊n/2⌋ + 0.125⌊(n − 1)/2⌋",
    false,
  ]);
});

test("a count with one step is not mistaken for a closed form", () => {
  const quorums = [3, 4, 5, 8, 8, 10, 12, 12, 16, 16];
  const shapes = SIZES.slice(2).map((nodes, i) => ({ nodes, fastQuorum: quorums[i] }));
  const count = new CountFinder(shapes).find(
    shapes.map(({ nodes }) => ({ value: nodes < 8 ? 4 : 5, error: 0 })),
  );
  assert.equal(count.isExact, false);
});

slow("random counts are never called exact", () => {
  const random = randomStreams(3).stream("counts");
  for (let i = 0; i < 10; i++) assert.equal(countOf((n) => n + random.integer(5)).isExact, false);
});

test("sampling noise does not hide a simple count", () => {
  const random = randomStreams(4).stream("noise");
  const count = finder.find(
    SIZES.map((n) => ({ value: 2 * (n - 1) + 0.1 * (random.uniform() - 0.5), error: 0.03 })),
  );
  assert.deepEqual(count, { parts: [{ factor: 2, term: "nodes - 1" }], isExact: true });
});

test("a setting that varies independently of the cluster size becomes a variable", () => {
  const shapes = SIZES.map((nodes, i) => ({ nodes, quorum: 2 + ((5 * i) % (nodes - 1)) }));
  const count = new CountFinder(shapes, ["quorum"]).find(
    shapes.map(({ quorum }) => ({ value: quorum - 1, error: 0 })),
  );
  assert.equal(countText(count), "quorum - 1");
});

test("typesetting keeps the meaning of quotients and differences", () => {
  const cases = [
    ["bandwidth / ((nodes - 1) * payload * bitsPerByte)", "b/((n − 1)·s)", "b/((n - 1)\\,s)"],
    ["nodes - (payload - header)", "n − (s − h)", "n - (s - h)"],
    ["1 / nodes * delay", "(1/n)·R/2", "(1/n)\\,R/2"],
    ["2 * 3 * fsync", "2·3·t_fsync", "2 \\cdot 3\\,t_{\\mathrm{fsync}}"],
  ];
  for (const [expression, text, latex] of cases)
    assert.deepEqual(typeset(expression, INPUTS), { text, latex });
});

test("noisy counts that scatter around a whole number are that number, although one error is understated", () => {
  const offsets = [0.2, -0.2, -0.5, 0.2, 0.1, -0.1, 0.3, 0.1, -0.2, 0.2, -0.1, 0];
  const measured = offsets.map((offset, i) => ({ value: 3 + offset, error: i === 2 ? 0.02 : 0.2 }));
  assert.deepEqual(finder.find(measured), { parts: [{ factor: 3, term: "1" }], isExact: true });
});
