import assert from "node:assert/strict";
import { test } from "node:test";
import type { Chart } from "../chart.ts";
import { dotsFigure } from "./dots.ts";
import { seriesFigure } from "./series.ts";
import type { SeriesInput } from "./series-input.ts";

const point = (x: number, y: number) => ({ x, y, low: y - 0.0012, high: y + 0.0012 });
const curve = (y: number) => [0, 1].map((x) => ({ x, y }));

/** Two series, each with its own model and a rival, and one formula that belongs to neither. */
const SERIES: readonly SeriesInput[] = [
  { series: "a", simulated: [point(0, 2.7207), point(1, 3)], model: curve(2.705), modelName: "own" },
  { series: "a", measure: "rival", model: curve(4) },
  { series: "b", simulated: [point(0, 5), point(1, 6)], model: curve(7), modelName: "own" },
  { series: "b", measure: "rival", model: curve(8) },
  { series: "common", model: curve(9), isShared: true },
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
