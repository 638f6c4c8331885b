import assert from "node:assert/strict";
import { test } from "node:test";
import { plot } from "../../index.ts";
import type { Chart } from "../chart.ts";
import { dotsFigure } from "./dots.ts";
import { laidOut } from "./plain-plotly.ts";
import { seriesFigure } from "./series.ts";
import type { SeriesInput } from "./series-input.ts";

const point = (x: number, y: number) => ({ x, y, low: y - 0.0012, high: y + 0.0012 });
const curve = (y: number) => [0, 1].map((x) => ({ x, y }));

/** Two series, each with its own model and a rival, and one formula that belongs to neither. */
const SERIES: readonly SeriesInput[] = [
  { name: "a", simulated: [point(0, 2.7207), point(1, 3)], model: curve(2.705), modelName: "own" },
  { name: "a", measure: "rival", model: curve(4) },
  { name: "b", simulated: [point(0, 5), point(1, 6)], model: curve(7), modelName: "own" },
  { name: "b", measure: "rival", model: curve(8) },
  { name: "common", model: curve(9), isShared: true },
];

const FORMS: Readonly<Record<string, () => Chart>> = {
  lines: () => seriesFigure({ x: { name: "rate" }, y: { name: "cost" }, series: SERIES }),
  dots: () => dotsFigure({ name: "site", names: ["p", "q"], x: { name: "cost" }, series: SERIES }),
  bars: () =>
    dotsFigure({ name: "site", names: ["p", "q"], x: { name: "cost" }, series: SERIES, bars: true }),
};

for (const [form, draw] of Object.entries(FORMS))
  test(`with ${form}, a tooltip resolves the interval and has every prediction, and each mark has its legend's group`, () => {
    const traces = draw().data as { text?: string[]; hovertext?: string[]; legendgroup?: string }[];
    const tooltip = traces
      .flatMap(({ text, hovertext }) => hovertext ?? text ?? [])
      .find((one) => /2\.72/.test(one));
    const values = ["cost 2.7207", "95% interval 2.7195 to 2.7219", "own 2.705", "rival 4", "common 9"];
    assert.deepEqual(tooltip?.split("<br>").slice(2), values);
    assert.ok(traces.every(({ legendgroup }) => legendgroup !== undefined));
  });

test("a user's own rows are not called simulated, and keep six digits", () => {
  const rows = [1, 2].map((x) => ({ x, y: 1000.25 + x / 10 }));
  const tooltips = (plot(rows, { x: "x", y: "y" }).data as { text?: string[] }[]).flatMap(
    ({ text }) => text ?? [],
  );
  assert.deepEqual(tooltips, ["x 1<br>y 1,000.35<br>no interval", "x 2<br>y 1,000.45<br>no interval"]);
});

test("all bars of a plain Plotly series hide together, and state their values", () => {
  const data = ["A", "B"].map((name, i) => ({ type: "bar", name, x: ["p", "q"], y: [1 + i, 5] }));
  const bars = laidOut(data)?.data as { legendgroup: string; text: string }[];
  assert.deepEqual(
    bars.filter(({ legendgroup }) => legendgroup === bars[2].legendgroup).map(({ text }) => text),
    ["B, p: 2", "B, q: 5"],
  );
});
