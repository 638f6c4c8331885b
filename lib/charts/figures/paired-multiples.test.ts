import assert from "node:assert/strict";
import { test } from "node:test";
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
  const panel = { series: [{ series: "a", simulated, model, agrees: false }] };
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
  const panel = { series: [{ series: "a", simulated: model.slice(0, 2), model, missing: [3] }] };
  const pairs = [{ heading: [], shortHeading: [], panels: [panel, panel] as const }];
  const chart = pairedMultiples({ x: { name: "rate" }, y: [{ name: "cost" }, { name: "load" }], pairs });
  const word = viewOf(chart).traces.find(({ name }) => name === "a without a value");
  const top = Number(chart.layout.yaxis?.range?.[1]);
  assert.ok(Number(word?.y[0]) < 0.1 * top, `${word?.y} of ${top}`);
});
