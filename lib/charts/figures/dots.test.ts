import assert from "node:assert/strict";
import { test } from "node:test";
import { printed } from "../export/save-figure.ts";
import { textCollisions } from "../overlaps.fixture.ts";
import { viewOf } from "../svg/view.ts";
import { type DotsFigureInput, dotsFigure } from "./dots.ts";

const SITES = ["Washington DC", "Frankfurt", "Tokyo", "Dallas", "London"];
const estimates = (i: number) =>
  SITES.map((_, x) => ({ x, y: 1 + x + i, low: 0.9 + x + i, high: 1.1 + x + i }));
const sites = (options: Partial<DotsFigureInput> = {}) =>
  dotsFigure({
    name: "site",
    names: SITES,
    x: { name: "latency", dimension: "time" },
    series: [..."ABCDEFGH"].map((series, i) => ({
      name: series,
      simulated: estimates(i),
      model: estimates(i).map(({ x, y }) => ({ x, y })),
    })),
    ...options,
  });

test("a series that has only a model gets one legend entry, a tick in its color", () => {
  const points = [{ x: 0, y: 1 }];
  const series = [
    { name: "runs", simulated: points, model: points },
    { name: "limit", model: points },
  ];
  const { traces } = viewOf(sites({ series }));
  const keys = traces.filter(({ showlegend }) => showlegend);
  assert.deepEqual(
    keys.map(({ name, marker }) => [name, marker.symbol]),
    [
      ["runs", "circle"],
      ["limit", "line-ns-open"],
    ],
  );
  assert.equal(traces.at(-1)?.line.color, keys[1].marker.color);
});

test("40 bars stand upright in a column, with swatches, no visible markers, and ticks no wider than a bar", () => {
  const { figure } = printed("test", sites({ bars: true, note: "5 runs" }), { width: "column" });
  const { traces, layout } = viewOf(figure);
  assert.equal(layout.axes["yaxis"]?.title?.text, "latency [s]");
  assert.ok(layout.height < 0.7 * layout.width, `${layout.height}`);
  assert.deepEqual(textCollisions(figure), []);
  const bars = traces.filter(({ fill }) => fill === "toself");
  assert.equal(bars.length, 40);
  assert.ok(traces.every(({ showlegend, type }) => showlegend === (type === "bar")));
  assert.ok(traces.every(({ mode, marker }) => mode !== "markers" || marker.color === "rgba(0,0,0,0)"));
  const span = ({ x }: (typeof traces)[number], to: number): number => Math.abs(Number(x[to]) - Number(x[0]));
  assert.ok(span(traces[traces.length - 1], 1) <= span(bars[0], 2) + 1e-9);
});

test("bars stay horizontal for long names, and for options that refer to an axis", () => {
  const metricAxis = (options: Partial<DotsFigureInput>): string =>
    sites(options).layout.xaxis?.title?.text?.endsWith("[s]") ? "x" : "y";
  const names = SITES.map((site) => `${site} behind a long and winding description`);
  assert.equal(metricAxis({ bars: true, names, width: "column" }), "x");
  assert.equal(metricAxis({ bars: true, xLabel: "delay" }), "x");
  assert.equal(metricAxis({ bars: "horizontal" }), "x");
  assert.equal(metricAxis({ bars: "vertical", yLabel: "delay" }), "y");
  assert.throws(
    () => sites({ bars: "up" as never }),
    /bars must be true, false, vertical, or horizontal, got "up"/,
  );
});

test("rows leave most of a column to the plot, and have a title only if their names need one", () => {
  const names = SITES.map((site) => `haproxy roundrobin, 89%, 4 workers, ${site}`);
  const { layout } = sites({ names, width: 378 });
  assert.ok(Number(layout.margin?.l) < 0.5 * 378);
  assert.equal(layout.yaxis?.title, undefined);
  assert.equal(sites({ names: [..."12345"] }).layout.yaxis?.title?.text, "site");
  assert.equal(sites({ yLabel: "region" }).layout.yaxis?.title?.text, "region");
});
