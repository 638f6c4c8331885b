import assert from "node:assert/strict";
import { test } from "node:test";
import { assertClose, tracesNamed } from "../../views/plots/plots.fixture.ts";
import type { Agreement } from "./agreement.ts";
import { rangeAxis } from "./axis.ts";
import { ValidityResult } from "./holds-result.ts";
import type { Line } from "./regions.ts";
import { checked, claimFor, interval, lineOf, lineThrough, RATE } from "./search.fixture.ts";

type Found = ConstructorParameters<typeof ValidityResult>[0];

const resultOf = (lines: Line[], changes: Partial<Found> = {}) =>
  new ValidityResult({
    claim: claimFor(),
    axes: [RATE],
    lines,
    checked: [...new Set(lines.flatMap(({ samples }) => samples.map(([, one]) => one)))].reverse(),
    missed: [],
    ignored: [],
    operations: 9,
    level: 0.99,
    seed: 1,
    ...changes,
  });
const along = (marks: string, changes: Partial<Found> = {}) => resultOf([lineOf(marks)], changes);

/** A result on a grid of three rates and three cluster sizes. */
function onGrid(verdictAt: (rate: number, nodes: number) => Agreement, most = 5, isInteger = true) {
  const axis = rangeAxis(
    { name: "nodes", dimension: "one", scale: "linear" },
    [3, most],
    { grid: 3, refine: 4 },
    isInteger,
  );
  const cells = axis.grid.map((nodes) =>
    RATE.grid.map((rate) => checked(rate, verdictAt(rate, nodes), rate / 1000, { point: { rate, nodes } })),
  );
  return resultOf(
    [
      ...axis.grid.map((at, i) => ({ ...lineThrough(...cells[i]), at })),
      ...RATE.grid.map(
        (at, j): Line => ({ axis, at, samples: axis.grid.map((nodes, i) => [nodes, cells[i][j]]) }),
      ),
    ],
    { axes: [RATE, axis] },
  );
}

test("the extent counts only decided points, and overload is not agreement", () => {
  assert.deepEqual(
    ["=?", "=+", "=!", "?+", "??"].map((marks) => along(marks).holds),
    ["everywhere", "partly", "partly", "nowhere", "undecided"],
  );
  assert.match(along("++").headline, /^mm1Latency is not within 10% .* anywhere from/);
  assert.match(along("==").headline, /^mm1Latency is within 10% .* over the whole range.*200\/s\.$/);
});

test("a boundary names the points on both of its sides", () => {
  const shared = { parameter: "rate", bottleneck: null };
  assert.deepEqual(along("?==!").boundaries, [
    { ...shared, holds: "above", inside: { rate: 200 }, outside: null, beyond: "undecided" },
    { ...shared, holds: "below", inside: { rate: 300 }, outside: { rate: 400 }, beyond: "overloaded" },
  ]);
});

test("undecided points cause a warning unless a boundary's bracket contains them", () => {
  assert.deepEqual(along("+?=?+").warnings, []);
  assert.match(
    along("=?+?").warnings[0].message,
    /^1 point is undecided, such as rate = 400\/s: the confidence/,
  );
  assert.match(along("=??").warnings[0].message, /^2 points are undecided, such as rate = 200/);
  assert.match(JSON.stringify(along("=??").plot().layout), /2 points are undecided/);
});

test("only points with an estimate pass on their warnings", () => {
  const warnings = (error: number | null) =>
    resultOf([
      lineThrough({ ...checked(100, "outside", error), warnings: [{ kind: "losses", message: "lost" }] }),
    ]).warnings.length;
  assert.deepEqual([warnings(0.5), warnings(null)], [1, 0]);
});

test("ignored features are listed among the assumptions", () => {
  assert.equal(along("=", { ignored: ["jitter"] }).assumptions[0], "mm1Latency ignores: jitter.");
  assert.match(along("=").assumptions[0], /grid of 3 points/);
});

test("two parameters are described along the one that crosses the boundary most often", () => {
  const byRate = onGrid((rate) => (rate < 600 ? "inside" : "outside"));
  assert.match(byRate.headline, /at nodes = 3, up to rate = 500.*; at nodes = 5, up to/);
  assert.match(byRate.details.join("\n"), /^At nodes = 4, it holds up to rate = 500.*\nAt rate = 900/);
  const bySize = onGrid((_, nodes) => (nodes < 5 ? "inside" : "outside"));
  assert.match(bySize.headline, /at rate = 100\/s, up to nodes = 4.*; at rate = 900\/s, up to/);
  assert.match(onGrid(() => "inside").headline, /as follows: at nodes = 3/);
  assert.deepEqual(
    byRate.rows.slice(2, 4).map(({ point }) => point),
    [
      { rate: 900, nodes: 3 },
      { rate: 100, nodes: 4 },
    ],
  );
});

test("the claim is limited to the tested values if a count was skipped", () => {
  const isLimited = (most: number, isInteger: boolean) =>
    onGrid(() => "inside", most, isInteger).headline.endsWith("that were tested.");
  assert.deepEqual(
    [isLimited(5, true), isLimited(6, true), isLimited(7, true), isLimited(7, false)],
    [false, true, true, false],
  );
});

test("the table distinguishes an unstable model from one that does not apply", () => {
  const table = resultOf([
    lineThrough(
      checked(100, "outside", 0.5, {
        bottleneck: { resource: "CPU", utilization: interval(0.3, 0.1), demand: null },
      }),
      checked(200, "overloaded", null, { predicted: null, state: "unstable" }),
      checked(300, "inapplicable", null, { predicted: null, state: null }),
    ),
  ]).table();
  const { cells } = table;
  assert.match(cells[0].join(), /^100,30%,10,15(\.00)? ± 0.25,\+50(\.0+)?%,differs,5$/);
  assert.match(table.markdown(), /\| differs \|/);
  assert.match(table.csv(), /,outside,5\r?$/m);
  assert.deepEqual(cells.slice(1).map(String), [
    "200,,unstable,unstable,,overloaded,5",
    "300,,,,,inapplicable,5",
  ]);
});

test("the chart shows the error in percent, and the wider of the two tolerances", () => {
  for (const [absolute, band] of [
    [2, 20],
    [0.5, 10],
  ]) {
    const chart = along("=-!", { claim: { ...claimFor(), tolerance: { relative: 0.1, absolute } } }).plot();
    assertClose(tracesNamed(chart, "simulated")[0].y, [5, -25]);
    assertClose(tracesNamed(chart, "")[0].y, [...Array(4).fill(band), ...Array(4).fill(-band)]);
    assert.match(JSON.stringify(chart), /holds up to/);
  }
  assert.throws(() => along("!").plot(), /no point has both/);
});

test("the map labels cells that have no verdict", () => {
  const map = (verdict: Agreement) =>
    JSON.stringify(onGrid((rate) => (rate < 600 ? "inside" : verdict)).plot()).replaceAll("<br>", " ");
  assert.match(map("inapplicable"), /does not apply/);
  assert.match(map("overloaded"), /overloaded/);
  assert.doesNotMatch(map("outside"), /does not apply|overloaded|steady|percentage of capacity/);
});

test("the table converts values to the units of its columns", () => {
  const axis = { ...RATE, dimension: "size" } as const;
  const line = { ...lineThrough(checked(2048, "outside", null, { predicted: 0.003 })), axis };
  assert.deepEqual(
    resultOf([line], { axes: [axis] })
      .table()
      .cells[0].slice(0, 3),
    ["2", "", "3"],
  );
});

test("a cell without an error names the side that is unstable", () => {
  const map = (predicted: number | null) => {
    const line = lineThrough(
      checked(100, "inside", 0, { point: { rate: 100, polls: 0 } }),
      checked(500, "outside", null, { point: { rate: 500, polls: 0 }, predicted, state: "unstable" }),
    );
    return JSON.stringify(resultOf([line], { axes: [RATE, { ...RATE, name: "polls" }] }).plot());
  };
  assert.match(map(null), /model unstable/);
  assert.doesNotMatch(map(10), /model unstable/);
});
