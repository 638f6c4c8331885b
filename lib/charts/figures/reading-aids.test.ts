import assert from "node:assert/strict";
import { test } from "node:test";
import { pairedMultiples } from "./paired-multiples.ts";
import type { PanelInput } from "./series-input.ts";

/** Two series, of which the second is `factor` times the first. */
const panelOf = (xs: readonly number[], factor: number, error: number): PanelInput => ({
  series: [1, factor].map((times, i) => ({
    name: `s${i}`,
    simulated: xs.map((x, at) => {
      const y = times * (at + 1);
      return { x, y, low: y * (1 - error), high: y * (1 + error) };
    }),
  })),
});

function captionOf({ factor = 2, error = 0.3, far = 1, scale = "linear" as "linear" | "log" }): string {
  const pairs = [1, far].map((stretch, i) => {
    const panel = panelOf([stretch, 2 * stretch, 3 * stretch], factor, error);
    return { heading: [`column ${i}`], shortHeading: [`${i}`], panels: [panel, panel] as const };
  });
  const y = [{ name: "latency", scale }, { name: "load" }] as const;
  return pairedMultiples({ x: { name: "rate" }, y, pairs, note: "Two series." }).caption.replace(
    " Error bars: 95% CI.",
    "",
  );
}

test("a caption names what small panels hide, and only that", () => {
  assert.equal(captionOf({}), "Two series.");
  assert.equal(captionOf({ scale: "log" }), "Two series. The scale is logarithmic for latency.");
  assert.equal(captionOf({ far: 10 }), "Two series. The columns have different x ranges.");
  assert.equal(captionOf({ factor: 1 }), "Two series. Where series coincide, the markers behind are larger.");
  assert.equal(captionOf({ error: 0.001 }), "Two series. All error bars are smaller than the markers.");
  assert.equal(captionOf({ error: 0.03 }), "Two series. Most error bars are smaller than the markers.");
});
