import assert from "node:assert/strict";
import { test } from "node:test";
import { costly } from "../../slow.fixture.ts";
import { printed } from "../export/save-figure.ts";
import { allFigures } from "../figures.fixture.ts";
import { textCollisions } from "../overlaps.fixture.ts";
import { viewOf } from "../svg/view.ts";
import { panels } from "./panels.ts";
import { seriesFigure } from "./series.ts";

const chartOf = (name: string, series: readonly string[], text = {}) =>
  seriesFigure({
    title: `The ${name}`,
    note: "Means of 5 runs",
    x: { name: "nodes" },
    y: { name },
    series: series.map((one, i) => ({ name: one, simulated: [3, 5].map((x) => ({ x, y: x + i })) })),
    ...text,
  });

const latency = chartOf("latency", ["A", "B"], { method: "Seed 1" });
const capacity = chartOf("capacity", ["C", "B"], { method: "Seed 2", warning: "unsafe" });

test("panels have letters, their own axes and warnings, one legend, and one caption", () => {
  const figure = panels([latency, capacity]);
  const { traces, layout } = viewOf(figure);
  const texts = layout.annotations.map(({ text }) => text);
  assert.deepEqual(texts, ["(a) The latency", "(b) The capacity", "unsafe"]);
  const { xaxis, xaxis2, yaxis, yaxis2 } = layout.axes;
  assert.deepEqual([yaxis?.title?.text, yaxis2?.title?.text], ["latency", "capacity"]);
  assert.ok(Number(xaxis?.domain[1]) < Number(xaxis2?.domain[0]));
  assert.ok(yaxis?.domain.every((edge, i) => Math.abs(edge - Number(yaxis2?.domain[i])) < 0.005));
  const keys = traces.filter(({ showlegend }) => showlegend);
  assert.deepEqual(
    keys.map(({ name }) => name),
    ["A", "B", "C"],
  );
  assert.equal(new Set(keys.map(({ marker }) => marker.color)).size, 3);
  for (const { legendgroup, marker } of traces)
    assert.deepEqual(marker, keys.find(({ name }) => name === legendgroup)?.marker);
  assert.equal(figure.caption, "Means of 5 runs. Warning: (b) unsafe.");
  assert.equal(figure.method, "(a) Seed 1. (b) Seed 2.");
});

test("a series without a name has none of the legend's colors", () => {
  const { traces } = viewOf(panels([latency, chartOf("cost", [""])]));
  const alone = traces.find(({ xaxis }) => xaxis === "x2");
  assert.ok(traces.every(({ showlegend, marker }) => !showlegend || marker.color !== alone?.marker.color));
});

test("panels stack in a column, and take the options of other charts", () => {
  const figure = panels([latency, capacity], { title: "Both", titles: ["x", "y"], colors: { B: "black" } });
  const narrow = printed("test", figure, { width: "column", height: 500, title: false, fontSize: 9 }).figure;
  const { traces, layout } = viewOf(narrow);
  assert.ok(Number(layout.axes["yaxis2"]?.domain[1]) < Number(layout.axes["yaxis"]?.domain[0]));
  assert.ok(Math.abs(layout.height - 500) <= 2);
  assert.equal(layout.annotations[1].text, "(b) y");
  assert.equal(traces.find(({ name }) => name === "B")?.marker.color, "#000000");
  assert.match((narrow as typeof figure).caption, /^Both\. Means of 5 runs\./);
});

costly("no text collides in any kind of figure, alone or as a panel", () => {
  const all = Object.entries(allFigures());
  const pairs = all.map(([name, one]) => [`${name} as a panel`, panels([one, latency])] as const);
  for (const [name, chart] of [...all, ...pairs])
    for (const width of [860, "two columns", "column"])
      assert.deepEqual(textCollisions(printed("test", chart, { width }).figure), [], `${name}, ${width}`);
});

test("rejects what it cannot join", () => {
  assert.throws(() => panels([]), /panels: charts must/);
  assert.throws(
    () => panels([{ ...latency }]),
    /charts\[0\] must come from a plot method or a figure builder/,
  );
  assert.throws(() => panels([latency], { titles: [] }), /titles must be a list of 1 strings/);
  assert.throws(() => panels([latency], { columns: 4 }), /columns must be 1 to 3 at this width, got 4/);
});
