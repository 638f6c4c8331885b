import assert from "node:assert/strict";
import { test } from "node:test";
import type { Annotations, Layout, LayoutAxis } from "plotly-types";
import { near, within } from "../../models/queueing/checks.fixture.ts";
import { viewOf } from "../svg/view.ts";
import { pairedMultiples } from "./paired-multiples.ts";

/** Returns the marks of a simulated line whose model is `factor` times too high, and does not count as agreeing. */
function drawnWith(factor: number): { mode: string; dash: unknown; tooltip: unknown } {
  const simulated = [1, 2, 4].map((x) => ({
    x,
    y: x * x,
    low: x * x - 0.1,
    high: x * x + 0.1,
    settings: "n = 3",
  }));
  const model = [1, 2, 3, 4].map((x) => ({ x, y: factor * x * x }));
  const panel = { series: [{ name: "a", simulated, model, agrees: false }] };
  const pairs = [{ heading: [], shortHeading: [], panels: [panel, panel] as const }];
  const chart = pairedMultiples({ x: { name: "rate" }, y: [{ name: "cost" }, { name: "load" }], pairs });
  const named = (name: string) =>
    viewOf(chart).traces.find((trace) => trace.name === name) ?? assert.fail(name);
  const points = named("a · simulated");
  return { mode: points.mode, dash: named("a · model").line.dash, tooltip: points.text?.[1] };
}

test("points are joined only if no curve passes by them, and a wrong model is dashed either way", () => {
  assert.deepEqual([drawnWith(1.08).mode, drawnWith(2).mode], ["markers", "lines+markers"]);
  assert.notEqual(drawnWith(1.08).dash, "solid");
  assert.equal(drawnWith(1.08).dash, drawnWith(2).dash);
});

test("a point's tooltip has its settings, its value with the interval, and the prediction", () => {
  const lines = ["simulated", "n = 3", "rate 2", "cost 4", "95% interval 3.9 to 4.1", "model 8"];
  assert.equal(drawnWith(2).tooltip, lines.join("<br>"));
});

test("a point without a value is marked at the bottom, away from the curve that rises there", () => {
  const model = [1, 2, 3].map((x) => ({ x, y: x ** 4 }));
  const panel = { series: [{ name: "a", simulated: model.slice(0, 2), model, missing: [3] }] };
  const pairs = [{ heading: [], shortHeading: [], panels: [panel, panel] as const }];
  const chart = pairedMultiples({ x: { name: "rate" }, y: [{ name: "cost" }, { name: "load" }], pairs });
  const word = viewOf(chart).traces.find(({ name }) => name === "a without a value");
  const top = Number(chart.layout.yaxis?.range?.[1]);
  assert.ok(Number(word?.y[0]) < 0.1 * top, `${word?.y} of ${top}`);
});

const PANEL = { series: [{ name: "a", model: [1, 2, 3].map((x) => ({ x, y: x })) }] };

function layoutOf(count: number, width: number, heading = ["n = 3"]): Partial<Layout> {
  const pair = { heading, shortHeading: ["3"], panels: [PANEL, PANEL] as const };
  const pairs = Array.from({ length: count }, () => pair);
  return pairedMultiples({ x: { name: "rate" }, y: [{ name: "cost" }, { name: "load" }], pairs, width })
    .layout;
}

const axisOf = (layout: Partial<Layout>, letter: "x" | "y", panel: number): Partial<LayoutAxis> =>
  Reflect.get(layout, `${letter}axis${panel === 0 ? "" : panel + 1}`);

/** Returns the start and the end of a panel along an axis, in pixels from the plot's lower left corner. */
function extentOf(layout: Partial<Layout>, letter: "x" | "y", panel: number): number[] {
  const { width = 0, height = 0, margin: { l = 0, r = 0, t = 0, b = 0 } = {} } = layout;
  const size = letter === "x" ? width - l - r : height - t - b;
  return (axisOf(layout, letter, panel).domain ?? []).map((fraction) => fraction * size);
}

function hasHeights(layout: Partial<Layout>, heights: readonly number[]): void {
  for (const [panel, height] of heights.entries()) {
    const [bottom, top] = extentOf(layout, "y", panel);
    within(top - bottom, height, 1);
  }
}

test("pairs stand in equal columns 20 px apart, with the taller panel above", () => {
  const layout = layoutOf(3, 900);
  hasHeights(layout, [220, 220, 220, 150, 150, 150]);
  const columns = [0, 1, 2].map((panel) => extentOf(layout, "x", panel));
  for (const i of [1, 2]) {
    near(columns[i][0] - columns[i - 1][1], 20);
    near(columns[i][1] - columns[i][0], columns[0][1]);
  }
  near(Number(axisOf(layout, "x", 2).domain?.[1]), 1);
  near(extentOf(layout, "y", 0)[0] - extentOf(layout, "y", 3)[1], 20);
  within(extentOf(layout, "y", 3)[0], 0, 1e-9);
  assert.deepEqual(extentOf(layout, "x", 4), columns[1]);
});

test("only the outer panels have labels and titles, and the axes of one quantity zoom together", () => {
  const layout = layoutOf(2, 900);
  const axes = (letter: "x" | "y"): Partial<LayoutAxis>[] =>
    [0, 1, 2, 3].map((panel) => axisOf(layout, letter, panel));
  const marks = ({ showticklabels, title }: Partial<LayoutAxis>): number =>
    Number(showticklabels !== false) + Number(Boolean(title?.text));
  assert.deepEqual(
    [axes("x").map(marks), axes("y").map(marks)],
    [
      [0, 0, 2, 2],
      [2, 0, 2, 0],
    ],
  );
  assert.deepEqual(
    axes("y").map(({ matches }) => matches),
    [undefined, "y", undefined, "y3"],
  );
  assert.deepEqual([axes("x")[0].matches, axes("x")[2].matches], [undefined, "x"]);
});

test("a single pair stands side by side if the figure is wide, and four pairs wrap if it is narrow", () => {
  const single = layoutOf(1, 900);
  hasHeights(single, [250, 250]);
  assert.ok(
    extentOf(single, "x", 1)[0] - extentOf(single, "x", 0)[1] > 20 + 52,
    "room for the second y axis",
  );
  assert.deepEqual(
    [axisOf(single, "x", 0).showticklabels, axisOf(single, "y", 1).showticklabels].includes(false),
    false,
  );
  hasHeights(layoutOf(1, 340), [150, 105]);
  hasHeights(layoutOf(3, 340), [150, 150, 150, 105]);
  const wrapped = layoutOf(4, 340);
  hasHeights(wrapped, [150, 150, 105, 105, 150, 150, 105, 105]);
  // The gap holds the tick labels above it, and a heading of one line.
  near(extentOf(wrapped, "y", 2)[0] - extentOf(wrapped, "y", 4)[1], 34 + 4 + 16);
});

test("a heading sits above its pair, in the first form that fits", () => {
  const notesOf = (layout: Partial<Layout>): Partial<Annotations>[] =>
    (layout.annotations ?? []).filter(({ text }) => /3$/.test(String(text)));
  const parts = ["bandwidth = 1 Gbit/s", "n = 3"];
  const layout = layoutOf(2, 900, parts);
  assert.deepEqual(
    notesOf(layout).map(({ text, x, y, xshift, yshift, font }) => [text, x, y, xshift, yshift, font?.size]),
    [0, 1].map((panel) => [parts.join(", "), axisOf(layout, "x", panel).domain?.[0], 1, 0, 4, 12]),
  );
  assert.equal(notesOf(layoutOf(5, 900, parts))[0].text, parts.join("<br>"));
  assert.equal(notesOf(layoutOf(3, 340, parts))[0].text, "3");
});
