import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import type { Chart } from "../../charts/chart.ts";
import { panels } from "../../charts/figures/panels.ts";
import { staticSvg } from "../../charts/svg/svg.ts";
import { asMimeBundle } from "../../notebook/mime.ts";
import { tracesNamed } from "../plots/plots.fixture.ts";
import { dataTable } from "../tables/data-table.ts";
import { isRows } from "./columns.ts";
import { plot } from "./plot.ts";
import { readRows } from "./read-rows.ts";
import { rowTable } from "./row-table.ts";

const rows = ["near", "far"].flatMap((site, i) =>
  [3, 5, 7].map((nodes) => ({
    site,
    nodes,
    cost: 10 * nodes + i,
    speedUp: nodes === 7 && i ? Number.NaN : nodes / (i + 1),
  })),
);
const pairs = (chart: Chart, name: string): unknown[] => tracesNamed(chart, name).map(({ x, y }) => [x, y]);
const textsOf = (chart: Chart): string[] =>
  [...staticSvg(chart).matchAll(/<text[^>]*>(.*?)<\/text>/g)].map(([, text]) => text);

test("the first columns give the axis and the series, and a gap gets a mark", () => {
  const chart = plot(rows);
  assert.deepEqual(pairs(chart, "near · simulated"), [
    [
      [3, 5, 7],
      [3, 5, 7],
    ],
  ]);
  assert.deepEqual(pairs(chart, "far · simulated"), [
    [
      [3, 5],
      [1.5, 2.5],
    ],
  ]);
  assert.deepEqual(tracesNamed(chart, "far without a value")[0].x, [7]);
  assert.deepEqual([chart.layout.xaxis?.title?.text, chart.layout.yaxis?.title?.text], ["nodes", "speed up"]);
});

test("an x axis of results keeps the series, in the order of the setting behind it", () => {
  const bent = ["a", "b"].flatMap((site) =>
    [9, 12, 11].map((served, users) => ({
      site,
      users,
      served: served + Number(site === "b") / 2,
      wait: users + 1,
    })),
  );
  assert.deepEqual(pairs(plot(bent, { x: "served", y: "wait" }), "a · simulated"), [
    [
      [9, 12, 11],
      [1, 2, 3],
    ],
  ]);
});

test("repeated rows are averaged, with Student's interval", () => {
  const runs = [1, 2].flatMap((size) => [1, 2, 3].map((run) => ({ size, run, wait: size * 10 + run })));
  const chart = plot(runs);
  assert.deepEqual(pairs(chart, "simulated"), [
    [
      [1, 2],
      [12, 22],
    ],
  ]);
  const { error_y } = chart.data.find((trace) => "error_y" in trace) as { error_y: { array: number[] } };
  // t(2) is 4.303, and the standard error is 1/√3.
  assert.equal(error_y.array[0].toFixed(3), "2.484");
  assert.match(chart.caption, /means of 3 rows/);
});

test("a unit in a column's name labels its values as they are", () => {
  const chart = plot([1, 2].map((step) => ({ step, "latency (ms)": 5 * step })));
  assert.deepEqual(
    [pairs(chart, "simulated"), chart.layout.yaxis?.title?.text],
    [
      [
        [
          [1, 2],
          [5, 10],
        ],
      ],
      "latency [ms]",
    ],
  );
});

test("an author renames, orders, limits, annotates, and strips a figure", () => {
  const timed = { y: "cost", yDimension: "time" } as const;
  const chart = plot(rows, {
    ...timed,
    headings: { near: "Local" },
    order: ["far"],
    yRange: ["0 s", "2 min"],
    target: { y: "1 min" },
    yLabel: "Wait (s)",
  });
  assert.deepEqual(
    chart.data.flatMap((trace) => ("showlegend" in trace && trace.showlegend ? trace.name : [])),
    ["far", "Local"],
  );
  assert.deepEqual([chart.layout.yaxis?.range, chart.layout.yaxis?.title?.text], [[0, 120], "Wait (s)"]);
  assert.ok(textsOf(chart).some((text) => text.includes("target: 60 s")));
  const noted = textsOf(plot(rows, { layout: { annotations: [{ x: 4, y: 6, text: "knee" }] } }));
  for (const text of ["knee", "near", "far"]) assert.ok(noted.includes(text), text);
  assert.equal(plot(rows, { title: false, subtitle: false, note: false }).layout.margin?.t, 12);
  assert.throws(
    () => plot(rows, { ...timed, yRange: [0.001, 0.002] }),
    /yRange must fit the values, 30 s to 71 s/,
  );
});

test("a name keeps its color from figure to figure", () => {
  const named = (...names: string[]): Chart =>
    plot(names.flatMap((queue, i) => [1, 2, 3].map((load) => ({ queue, load, wait: load + i }))));
  const colorOf = (chart: Chart): unknown =>
    (tracesNamed(chart, "third · simulated")[0] as { line?: { color: string } }).line?.color;
  assert.equal(colorOf(named("first", "second", "third")), colorOf(named("third", "first")));
});

test("edge marks follow a new range, and exponents that were meant as values are refused", () => {
  const chart = plot(rows, { yScale: "log" });
  assert.deepEqual(
    tracesNamed(chart.withLayout({ yaxis: { range: [0, 2] } }), "far without a value")[0].y,
    [100],
  );
  assert.throws(() => chart.withLayout({ yaxis: { range: [0.5, 10] } }), /powers of ten .* yRange/);
});

test("plain Plotly lines with a gap become a chart that joins panels", () => {
  const own = { data: [{ x: [1, 2, 3], y: [1, Number.NaN, 3] }], layout: {} };
  assert.match(staticSvg(panels([plot(rows), own, plot(own)])), /\(c\)/);
});

test("a mistake gets one line", () => {
  assert.throws(() => plot(rows, { y: "speedup" }), /unknown column "speedup".*speedUp/);
  assert.throws(() => plot(rows, { y: "site" }), /column "site" must hold numbers, got "near"/);
  assert.throws(() => plot(["a", "b"] as never), /needs a list of flat objects/);
});

test("flat objects are a table, with a dash for NaN and an elided middle", () => {
  assert.deepEqual([rows, [], [1], [{ a: [1] }], [new Date()]].map(isRows), [
    true,
    false,
    false,
    false,
    false,
  ]);
  assert.deepEqual(rowTable(rows).cells.slice(4), [
    ["far", "5", "51", "2.5"],
    ["far", "7", "71", "–"],
  ]);
  const long = rowTable(Array.from({ length: 100 }, (_, step) => ({ step })));
  assert.deepEqual([long.cells.length, long.cells[20], long.cells[21]], [41, ["…"], ["80"]]);
});

test("a file with decimal commas and gaps is read as rows", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-rows-"));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "a.csv"), "\ufeffsite;wait (ms);warm\r\nnear;1,5;TRUE\r\nfar;;FALSE\r\n");
  assert.deepEqual(readRows(join(folder, "a.csv")), [
    { site: "near", "wait (ms)": 1.5, warm: true },
    { site: "far", "wait (ms)": Number.NaN, warm: false },
  ]);
});

test("dates and ISO timestamps become the elapsed time", () => {
  const start = Date.UTC(2026, 0, 2, 3, 4);
  for (const form of [
    (at: number) => new Date(at),
    (at: number) => new Date(at).toISOString().slice(0, 19),
  ]) {
    const chart = plot(
      [0, 30, 90].map((second) => ({ time: form(start + 1000 * second), served: second + 1 })),
    );
    assert.deepEqual(pairs(chart, "simulated"), [
      [
        [0, 30, 90],
        [1, 31, 91],
      ],
    ]);
    assert.equal(chart.layout.xaxis?.title?.text, "time since 2026-01-02 03:04 UTC [s]");
  }
});

test("a line does not bridge a gap, in any of several columns", () => {
  const holed = [1, 2, 3, 4].map((step) => ({
    step,
    first: step,
    second: step === 3 ? Number.NaN : 2 * step,
  }));
  const chart = plot(holed, { y: ["first", "second"] });
  assert.deepEqual(pairs(chart, "second · simulated"), [
    [
      [1, 2],
      [2, 4],
    ],
    [[4], [8]],
  ]);
  assert.deepEqual(tracesNamed(chart, "without a value")[0].x, [3]);
});

test("steady growth stays straight, and growth by factors gets a log axis", () => {
  const scalesOf = (xs: number[], ys: number[]): unknown[] => {
    const { xaxis, yaxis } = plot(xs.map((step, i) => ({ step, value: ys[i] }))).layout;
    return [xaxis?.type, yaxis?.type];
  };
  const steps = Array.from({ length: 120 }, (_, i) => i + 1);
  assert.deepEqual(scalesOf(steps, steps), ["linear", "linear"]);
  assert.deepEqual(scalesOf([2, 4, 6], [10, 798, 1336]), ["linear", "linear"]);
  assert.deepEqual(scalesOf([2, 4, 6], [10, 120, 1336]), ["linear", "log"]);
  assert.deepEqual(scalesOf([1, 10, 100, 1000], [1, 10, 100, 1000]), ["log", "log"]);
});

test("a blank cell and a value beyond the axis are written as words, not drawn as markers", () => {
  const chart = plot(rows, { yRange: [2, 6] });
  assert.deepEqual(
    textsOf(chart).filter((text) => /^n\/a|^\(/.test(text)),
    ["(7)", "n/a", "(1.5)"],
  );
  assert.notEqual(
    tracesNamed(chart, "near above the axis")[0].y[0],
    tracesNamed(chart, "far without a value")[0].y[0],
  );
  assert.match(chart.caption, /2 of 5 points lie beyond the axis/);
  assert.doesNotMatch(plot(rows).caption, /beyond/);
});

test("long lines over time get bands without markers, which stop at a gap", () => {
  const series = [3, 5].flatMap((nodes) =>
    Array.from({ length: 60 }, (_, step) => {
      const estimate = nodes === 5 && step === 10 ? Number.NaN : nodes + step / 10;
      return { nodes, time: step + nodes / 10, estimate, low: estimate - 1, high: estimate + 1 };
    }),
  );
  const chart = plot(series, { x: "time", y: "estimate", series: "nodes" });
  assert.deepEqual(
    ["simulated", "interval"].map((part) => tracesNamed(chart, `5 · ${part}`).map(({ x }) => x.length)),
    [
      [10, 49],
      [20, 98],
    ],
  );
  assert.doesNotMatch(JSON.stringify(chart.data), /error_y|markers"/);
  assert.match(JSON.stringify(chart.layout), /Bands: low to high/);
});

test("a scatter plot draws every row, unconnected", () => {
  const waits = ["read", "write"].flatMap((kind, i) =>
    [1, 1, 2].map((size, j) => ({ kind, size, wait: 10 * i + j })),
  );
  const chart = plot(waits, { scatter: true });
  assert.deepEqual(pairs(chart, "write · simulated"), [
    [
      [1, 1, 2],
      [10, 11, 12],
    ],
  ]);
  assert.equal((tracesNamed(chart, "read · simulated")[0] as { mode?: string }).mode, "markers");
  assert.throws(() => plot(waits, { x: "kind", scatter: true }), /scatter needs a column of numbers for x/);
});

test("bare numbers are drawn over their index", () => {
  assert.deepEqual(pairs(plot([3, 1, 4]), "simulated"), [
    [
      [0, 1, 2],
      [3, 1, 4],
    ],
  ]);
});

test("categories that span a wide range get dots on a log axis, in the order of at", () => {
  const reads = Object.entries({ lan: 0.25, zones: 2, regions: 202 }).map(([testbed, wait]) => ({
    testbed,
    wait,
  }));
  const { xaxis, yaxis } = plot(reads, { at: { testbed: ["regions", "lan", "zones"] } }).layout;
  assert.deepEqual([xaxis?.type, yaxis?.ticktext], ["log", ["regions", "LAN", "zones"]]);
});

test("a figure can be half a column wide, and a notebook shows plain lines with a gap as an image", () => {
  assert.equal(plot(rows, { width: "1.65 in" }).layout.width, 158);
  const own = { data: [{ x: [1, 2, 3], y: [1, Number.NaN, 3] }], layout: {} };
  assert.match(JSON.stringify(asMimeBundle(own)), /<svg/);
});

test("an object of columns is drawn like its rows", () => {
  assert.deepEqual(pairs(plot({ nodes: [3, 5], cost: [1, 2] }), "simulated"), [
    [
      [3, 5],
      [1, 2],
    ],
  ]);
  assert.throws(() => plot({ nodes: [3, 5], cost: [1] }), /one length, got 2 for nodes and 1 for cost/);
});

test("a steep rise over a logarithmic axis gets a logarithmic axis too", () => {
  const scaleOf = (cost: number[]): unknown => plot({ size: [1, 10, 100], cost }).layout.yaxis?.type;
  assert.equal(scaleOf([1, 2, 10]), "log");
  assert.equal(scaleOf([1, 2, 3]), "linear");
});

test("long names in a column stay whole in the legend, and a long axis title gets two lines", () => {
  const batches = [1, 4].flatMap((maximumBatchSize) => [1, 2, 3].map((x) => ({ x, maximumBatchSize, y: 1 })));
  const yLabel = "time from the crash until a leader is elected";
  const { data, layout } = plot(batches, { x: "x", yLabel, width: 336 });
  const names = data.flatMap((trace) => ("showlegend" in trace && trace.showlegend ? trace.name : []));
  assert.deepEqual([layout.legend?.title?.text, ...names], ["maximum batch size", "1", "4"]);
  assert.match(JSON.stringify(layout.yaxis?.title), /<br>.*"size":11/);
});

test("a file's milliseconds stay milliseconds in a table, and every interval is saved as numbers", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-units-"));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "in.csv"), "rate,latency [ms],lost [%]\n100,2.5,3\n");
  assert.deepEqual(dataTable(readRows(join(folder, "in.csv"))).cells, [["100", "2.5", "3"]]);
  const cells = ["5 ± 1", "6 (5 to 9)", "7"].map((p99) => ({ p99, error: "-1.5%" }));
  await dataTable(cells).save(join(folder, "out.csv"));
  assert.deepEqual(readFileSync(join(folder, "out.csv"), "utf8").trim().split("\r\n"), [
    "p99,p99 ±,p99 low,p99 high,error",
    "5,1,,,-1.5%",
    "6,,5,9,-1.5%",
    "7,,,,-1.5%",
  ]);
});

test("Unix times become the elapsed time only if their heading says what they are", () => {
  const axisOf = (name: string, options = {}) => {
    const rows = [0, 13, 26, 39].map((at) => ({ [name]: 1_700_000_400 + at, throughput: 9000 + at }));
    const { title, ticktext } = plot(rows, { x: name, ...options }).layout.xaxis ?? {};
    return [title?.text, ticktext?.[0]];
  };
  assert.equal(axisOf("unix_ts")[0], "time since 2023-11-14 22:20 UTC [s]");
  assert.deepEqual(axisOf("sequence"), ["sequence", "1,700,000,400"]);
  assert.equal(axisOf("unix_ts", { xRange: [1_700_000_400, 1_700_000_440] })[0], "unix ts");
});
