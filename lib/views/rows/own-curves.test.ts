import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { Chart } from "../../charts/chart.ts";
import { viewOf } from "../../charts/svg/view.ts";
import { formula, plot } from "../../index.ts";
import { assertClose } from "../plots/plots.fixture.ts";

const law = formula("Law", "commitLatency = nodes * 1 ms");
const rowsIn = (name: string, unit: number) =>
  [7, 3, 5].map((nodes) => ({ nodes, [name]: nodes / 1000 / unit }));

/** Returns the first and the last height of each model's line. */
const endsOf = (chart: Chart): number[] =>
  viewOf(chart)
    .traces.filter(({ name, y }) => /model$/.test(name) && y[0] !== null)
    .flatMap(({ y }) => [y[0], y.at(-1)] as number[]);

function printedBy(context: TestContext): () => string {
  const { mock } = context.mock.method(console, "error", () => undefined);
  return () => mock.calls.map((call) => call.arguments[0]).join("\n");
}

test("a formula, a function, and a model lie on the rows in every unit, also in a scatter plot", (context) => {
  const printed = printedBy(context);
  const columns = { latency: 1, "latency (s)": 1, "latency (ms)": 1e-3, "latency (us)": 1e-6 };
  for (const [name, unit] of Object.entries(columns))
    for (const scatter of [false, true]) {
      const own = (point: Readonly<Record<string, number>>): number => point["nodes"] / 1000 / unit;
      for (const lines of [{ curves: { Law: law } }, { curves: { Law: own } }, { model: own }])
        assertClose(endsOf(plot(rowsIn(name, unit), { ...lines, scatter, yUnit: "ms" })), [3, 7]);
    }
  assert.equal(printed(), "");
});

test("the unit of the x axis does not change what a curve receives", () => {
  const rows = [1, 2, 4].map((rtt) => ({ "rtt (ms)": rtt, "latency (ms)": 2 * rtt }));
  const curves = {
    Own: (point: Readonly<Record<string, number>>) => 2 * point["rtt (ms)"],
    Law: formula("commitLatency = 2 * rtt"),
  };
  assertClose(endsOf(plot(rows, { curves, xLabel: "rtt (us)" })), [2, 8, 2, 8]);
});

test("a formula reads the other columns, and follows each series", () => {
  const rows = [3, 5].flatMap((nodes) =>
    [1, 2].map((size) => ({
      nodes,
      "payload (kB)": size,
      "bandwidth (Mbit/s)": 8,
      "latency (ms)": nodes * size,
    })),
  );
  const curves = { Law: formula("utilization = 1\ncommitLatency = nodes * payload / bandwidth") };
  const chart = plot(rows, { x: "payload (kB)", y: "latency (ms)", series: "nodes", curves });
  assertClose(endsOf(chart), [3, 6, 5, 10]);
});

test("a function that still converts to the axis's unit gets a warning", (context) => {
  const printed = printedBy(context);
  plot(rowsIn("latency (s)", 1), { yUnit: "ms", curves: { Old: (point) => point["nodes"] } });
  assert.match(printed(), /the curve Old misses the rows by the conversion of an axis/);
});

test("a curve that cannot be drawn says why", (context) => {
  printedBy(context);
  const rows = rowsIn("latency (s)", 1);
  const chart = plot(rows, { curves: { Typo: (point) => point["node"] * 2 } });
  assert.match(chart.caption, /the curve Typo is not drawn, because it returned NaN/);
  assert.throws(
    () => plot(rows, { curves: { Law: formula("commitLatency = rtt") } }),
    /needs a value of rtt/,
  );
  assert.throws(
    () => plot(rows, { curves: { Law: formula("utilization = nodes / 9") } }),
    /result in the unit of latency/,
  );
});

test("a formula's result may have any name, and a share may be in percent", () => {
  const rows = [1, 2].map((nodes) => ({ nodes, "delay (ms)": nodes, "utilization (%)": 10 * nodes }));
  const curves = (text: string) => ({ Law: formula(text) });
  assertClose(
    endsOf(
      plot(rows, { x: "nodes", y: "delay (ms)", series: false, curves: curves("delay = nodes * 1 ms") }),
    ),
    [1, 2],
  );
  const load = {
    x: "nodes",
    y: "utilization (%)",
    series: false,
    curves: curves("utilization = nodes / 10"),
  } as const;
  assertClose(endsOf(plot(rows, load)), [10, 20]);
});

const bySize = ["small", "large"].flatMap((size, i) =>
  [1, 2].map((nodes) => ({ size, copies: 1 + 2 * i, nodes, "latency (ms)": (1 + 2 * i) * nodes })),
);
const OF_SIZES = { x: "nodes", y: "latency (ms)", series: "size" };

test("a function that differs between the series has a line for each, also in a scatter plot", () => {
  const curves = { Own: (point: Readonly<Record<string, number>>) => point["copies"] * point["nodes"] };
  for (const scatter of [false, true])
    assertClose(endsOf(plot(bySize, { ...OF_SIZES, curves, scatter })), [1, 2, 3, 6]);
  assertClose(endsOf(plot(bySize, { ...OF_SIZES, curves: { Same: (point) => point["nodes"] } })), [1, 2]);
});

test("a baseline and a transform apply to a formula", () => {
  const rows = rowsIn("latency (ms)", 1e-3);
  assertClose(endsOf(plot(rows, { curves: { Law: law }, baseline: { nodes: 3 } })), [1, 7 / 3]);
  assertClose(endsOf(plot(rows, { curves: { Law: law }, transform: (value) => 2 * value })), [6, 14]);
});

test("a curve that would zigzag through a scatter plot asks for a series, and the rows keep their unit", (context) => {
  printedBy(context);
  const rows = [3, 5].flatMap((nodes) =>
    [1, 2].map((size) => ({ nodes, "payload (kB)": size, "latency (ms)": nodes })),
  );
  const options = { x: "payload (kB)", y: "latency (ms)", scatter: true, curves: { Law: law } };
  const chart = plot(rows, options);
  assert.match(chart.caption, /the curve Law is not drawn, because it reads another column/);
  assert.match(JSON.stringify(chart.layout.xaxis?.title), /payload .kB/);
  const split = plot(rows, { ...options, series: "nodes" });
  assertClose(endsOf(split), [3, 3, 5, 5]);
  assert.doesNotMatch(JSON.stringify(split.layout), /simulation/);
});
