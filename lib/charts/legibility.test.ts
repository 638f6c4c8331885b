/** Marks, labels, and axes stay readable at the width of a column, and in gray. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { rowName } from "./axis.ts";
import type { Figure } from "./figure.ts";
import { attributionFigure } from "./figures/attribution.ts";
import { dotsFigure } from "./figures/dots.ts";
import { panels } from "./figures/panels.ts";
import { seriesFigure } from "./figures/series.ts";
import type { SeriesInput } from "./figures/series-input.ts";
import { timelineFigure } from "./figures/timeline.ts";
import { viewOf } from "./svg/view.ts";
import { linearTicks, requestedTickCount } from "./ticks.ts";

const AXES = { x: { name: "x" }, y: { name: "y" }, width: "column" } as const;
const through = (...ys: number[]) => ys.map((y, i) => ({ x: i + 1, y }));
const lines = (series: SeriesInput[], more = {}) => seriesFigure({ ...AXES, series, ...more });
const simulatedIn = (figure: Figure) =>
  viewOf(figure).traces.filter(({ name }) => name?.endsWith("simulated"));
const leadersOf = ({ layout }: Figure) => layout.shapes?.filter(({ name }) => name === "leader") ?? [];

const breakdown = attributionFigure({
  y: { name: "latency" },
  groups: [{ label: "Raft", simulated: { wait: 0.01, cpu: 0.01, disk: 1 } }],
  colors: { wait: "#111111", cpu: "#eeeeee", disk: "#777777" },
});

test("a series that another one covers gets larger marks", () => {
  const [below, above] = simulatedIn(lines([..."ab"].map((name) => ({ name, simulated: through(1, 2) }))));
  assert.ok(Number(below.marker.size) >= Number(above.marker.size) + 4);
});

test("a breakdown keeps its colors in a panel, and a leader ties each name to its part", () => {
  const joined = panels([lines([{ name: "Raft", simulated: through(1, 2) }]), breakdown]);
  const bars = viewOf(joined).traces.filter(({ type }) => type === "bar");
  assert.deepEqual(
    bars.flatMap(({ marker }) => marker.color),
    ["#111111", "#eeeeee", "#777777"],
  );
  assert.equal(leadersOf(breakdown).filter(({ line }) => Number(line?.width) < 2).length, 3);
});

test("a displaced label has a leader, and a target's label never covers a mark", () => {
  const close = [..."abc"].map((name, i) => ({ name, simulated: through(1 + 0.1 * i, 5 + 0.1 * i) }));
  assert.ok(leadersOf(lines(close, { width: 860 })).length > 0);
  const merged = [..."abc"].map((name, i) => ({ name, simulated: through(1 + 0.05 * i, 5) }));
  assert.deepEqual(leadersOf(lines(merged, { width: 860 })), []);
  const zigzag = through(...Array.from({ length: 20 }, (_, i) => 1 + 2 * (i % 2)));
  const texts = lines([{ simulated: zigzag }], { target: { y: 2 } }).layout.annotations?.map(
    ({ text }) => text,
  );
  assert.deepEqual(texts, ["Dashed: target: 2."]);
});

test("no word is broken, and an axis has at least two ticks", () => {
  assert.equal(rowName("least-connections, rate = 400/s", 378), "least-connections,\nrate = 400/s");
  assert.ok(linearTicks([-36, 30], requestedTickCount([-36, 30], 3, 5)).length >= 2);
});

test("points that their model misses are connected", () => {
  const modeOf = (...ys: number[]) =>
    simulatedIn(lines([{ simulated: through(1, 2, 3), model: through(...ys) }]))[0].mode;
  assert.deepEqual(
    [modeOf(1, 2, 3), modeOf(1, 1.2, 1.4), modeOf(1, 2)],
    ["markers", "lines+markers", "lines+markers"],
  );
});

test("a lone bar is centered on its name, and wordy rows get no title", () => {
  const series = [0, 1].map((x) => ({ name: `s${x}`, simulated: [{ x, y: 1 }] }));
  const input = { name: "case", x: { name: "y" }, series, bars: "horizontal" } as const;
  const chart = dotsFigure({ ...input, names: ["100 B from one client", "many clients", "reads"] });
  const [bar] = viewOf(chart).traces.filter(({ fill }) => fill);
  assert.ok(Math.abs(Number(bar.y[0]) + Number(bar.y[2])) < 1e-9);
  assert.equal(chart.layout.yaxis?.title, undefined);
});

test("a timeline has a band only for a single line, and its axis covers the band", () => {
  const line = through(1, 2).map((point) => ({ ...point, low: 0, high: 5 }));
  const [one, two] = [["a"], ["a", "b"]].map((names) =>
    timelineFigure({
      x: { name: "time" },
      names,
      panels: [{ y: { name: "y" }, lines: names.map(() => line) }],
      event: { label: "crash", from: 1, to: 1 },
    }),
  );
  assert.ok(Number(one.layout.yaxis?.range?.[1]) >= 5);
  assert.deepEqual(
    viewOf(two).traces.filter(({ fill }) => fill),
    [],
  );
});

test("lines that end in one point are labeled where they are apart", () => {
  const { layout } = lines([
    { name: "high", simulated: through(9, 8, 6, 1) },
    { name: "low", simulated: through(3, 2, 1.5, 1) },
  ]);
  const labels = layout.annotations?.filter((note) => "name" in note && note.name === "label") ?? [];
  assert.deepEqual(
    labels.map(({ text, x }) => [text, Number(x) < 3.95]),
    [
      ["high", true],
      ["low", true],
    ],
  );
  assert.equal(layout.showlegend, false);
});

test("a prediction on a bar is a white diamond, and an error bar has caps", () => {
  const series = [{ simulated: [{ x: 0, y: 2, low: 1, high: 3 }], model: [{ x: 0, y: 2.5 }] }];
  const { traces } = viewOf(dotsFigure({ name: "n", names: ["a"], x: { name: "y" }, series, bars: true }));
  const diamond = traces.find(({ marker }) => marker.symbol === "diamond");
  assert.deepEqual([diamond?.y, diamond?.marker.color], [[2.5], "#ffffff"]);
  assert.ok(traces.some(({ y }) => y.join() === "1,3,,1,1,,3,3,"));
});
