import assert from "node:assert/strict";
import { test } from "node:test";
import type * as Plotly from "plotly-types";
import { keepTicks } from "./pages/outputs/chart-ticks.ts";

/** Returns the changes of the layout after a zoom to a range, for an axis with ticks at 1, 10, and 1,000. */
function changesAt(range: number[], changes: Partial<Plotly.LayoutAxis> = {}): unknown[] {
  const xaxis = {
    tickmode: "array",
    tickvals: [1, 5, 10, 1000],
    ticktext: ["1", "", "10", "1,000"],
    range,
    ...changes,
  };
  const made: unknown[] = [];
  const plot = { layout: { xaxis }, on: (_event: string, listener: () => void) => listener() };
  const plotly = { relayout: (_plot: unknown, update: unknown) => made.push(update) };
  keepTicks(plotly as unknown as typeof Plotly, plot as unknown as Plotly.PlotlyHTMLElement);
  return made;
}

test("Plotly chooses the ticks once fewer than two labeled ones are in view, unless they are names", () => {
  const auto = [{ "xaxis.tickmode": "auto" }];
  assert.deepEqual([changesAt([1, 10]), changesAt([2, 10]), changesAt([1, 9])], [[], auto, auto]);
  assert.deepEqual([changesAt([1, 3], { type: "log" }), changesAt([2, 10], { type: "log" })], [[], auto]);
  assert.deepEqual(changesAt([2, 3], { ticktext: ["a", "b", "c", "d"] }), []);
});
