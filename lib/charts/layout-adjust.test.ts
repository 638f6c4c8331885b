import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { slow } from "../slow.fixture.ts";
import { isAsBuilt } from "./drawing.ts";
import type { Figure } from "./figure.ts";
import { seriesFigure } from "./figures/series.ts";
import { gridFigure, nodesFigure } from "./figures.fixture.ts";
import { drawAdjusted } from "./layout-adjust.ts";
import { isStaticLayout, mergeLayout } from "./layout-changes.ts";
import { clipLine } from "./svg/clip.ts";
import { staticSvg } from "./svg/svg.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-layout-"));
after(() => rmSync(folder, { recursive: true }));

const chart = seriesFigure({
  x: { name: "load" },
  y: { name: "cost" },
  note: "5% of a_b & more",
  series: [
    { name: "A", simulated: [1, 10, 100].map((y, i) => ({ x: i + 0.5, y, low: 0.9 * y, high: 1.1 * y })) },
  ],
});
const textsOf = (svg: string): string[] => [...svg.matchAll(/>([^<>\n]+)<\/text>/g)].map((match) => match[1]);
/** Returns the heights of the data points. Changed axes bring back the legend, whose sample is the last circle. */
const heightsOf = (svg: string): number[] =>
  [...svg.matchAll(/<circle cx="[\d.]+" cy="([\d.]+)"/g)].slice(0, -1).map((match) => Number(match[1]));

slow("a new range gets new ticks and hides the points outside it, without changing the original", () => {
  const svg = staticSvg(chart.withLayout({ yaxis: { range: [0, 14] } }));
  assert.equal(heightsOf(svg).length, 2);
  assert.ok(textsOf(svg).includes("12") && !textsOf(svg).includes("100"));
  assert.equal(heightsOf(staticSvg(chart.withLayout({ showlegend: true }))).length, 3);
  assert.deepEqual(gridFigure().withLayout({ xaxis: { range: [1, 2] } }).layout.xaxis2?.range, [1, 2]);
});

test("dtick spaces the ticks, in powers of ten on a log axis, and only a named step needs a browser", () => {
  const ticksOf = (yaxis: object): unknown => chart.withLayout({ yaxis }).layout.yaxis?.tickvals;
  assert.deepEqual(ticksOf({ range: [0, 0.35], dtick: 0.1 }), [0, 0.1, 0.2, 0.3]);
  assert.deepEqual(ticksOf({ range: [0, 100], dtick: 40, tick0: 50 }), [10, 50, 90]);
  assert.deepEqual(ticksOf({ type: "log", range: [-0.5, 4], dtick: 2 }), [1, 100, 10_000]);
  assert.ok(textsOf(staticSvg(chart.withLayout({ yaxis: { dtick: 35 } }))).includes("70"));
  assert.equal(chart.withLayout({ yaxis: { dtick: "D1" } }).layout.yaxis?.tickmode, "linear");
  assert.deepEqual(
    [35, "D1"].map((dtick) => isStaticLayout({ yaxis: { dtick } })),
    [true, false],
  );
  for (const dtick of [0, -1, 0.001])
    assert.throws(
      () => ticksOf({ dtick }),
      /layout\.yaxis\.dtick must be a positive number that gives <= 100 ticks/,
    );
});

test("dtick leaves the names on an axis alone", () => {
  const xaxis = { tickmode: "array", tickvals: [0, 1], ticktext: ["Raft", "EPaxos"], range: [-0.5, 1.5] };
  const draw = (): Figure => ({ ...chart, layout: mergeLayout(chart.layout, { xaxis }) });
  const { layout } = drawAdjusted("plot", { title: "Names" }, { xaxis: { dtick: 1 } }, draw);
  assert.deepEqual([layout.xaxis?.tickmode, layout.xaxis?.ticktext], ["array", xaxis.ticktext]);
});

test("switching an axis to log fits its range to the data, and switching back restores a linear one", () => {
  const log = chart.withLayout({ yaxis: { type: "log" } });
  const [a, b, c] = heightsOf(staticSvg(log));
  assert.ok(Math.abs(a - b - (b - c)) < 0.05 && a - b > 100, `${[a, b, c]}`);
  assert.deepEqual(log.withLayout({ yaxis: { type: "linear" } }).layout.yaxis, chart.layout.yaxis);
});

test("titles, size, font size, and legend position are saved without a browser, also at column width", async () => {
  const adjusted = chart.withLayout({
    title: "Mine",
    xaxis: { title: "Offered" },
    legend: { x: 0.02, y: 0.98 },
  });
  assert.ok(isAsBuilt(adjusted));
  const svg = readFileSync(await adjusted.save(join(folder, "a.svg"), { width: "column" }), "utf8");
  assert.ok(textsOf(svg).includes("Mine") && textsOf(svg).includes("Offered"));
  const [, x, y] = (/<text x="([\d.]+)" y="([\d.]+)"[^>]*>A</.exec(svg) ?? []).map(Number);
  assert.ok(x < 130 && y < 90, `${x} ${y}`);
  const large = staticSvg(chart.withLayout({ font: { size: 18 }, width: 900, height: 600 }));
  assert.match(large, /^<svg [^>]*width="900" height="600"/);
  assert.ok([...large.matchAll(/font-size="([\d.]+)"/g)].every((match) => Number(match[1]) >= 18));
});

test("a change that the static renderer cannot draw is left to Plotly, at the requested size", async () => {
  const changed = chart.withLayout({ xaxis: { tickangle: 45 } });
  assert.equal(changed.layout.xaxis?.tickangle, 45);
  assert.ok(!isAsBuilt(changed));
  const file = await changed.save(join(folder, "c.json"), { width: "column", fontSize: 6 });
  const { layout } = JSON.parse(readFileSync(file, "utf8")) as typeof chart;
  assert.deepEqual([layout.width, layout.xaxis?.tickfont?.size], [336, 8]);
});

test("invalid layout changes are rejected", () => {
  const cases: readonly (readonly [object, RegExp])[] = [
    [{ yaxis: { range: [1] } }, /layout\.yaxis\.range must be two different numbers, got \[1\]$/],
    [{ yaxis: { type: "log", range: [1, 100] } }, /must be powers of ten on a log axis/],
    [{ yaxis3: { type: "log" } }, /layout\.yaxis3 must be one of xaxis, yaxis$/],
    [{ font: { size: 0 } }, /layout\.font\.size must be 5 to 48 pixels, got 0$/],
  ];
  for (const [changes, message] of cases) assert.throws(() => nodesFigure().withLayout(changes), message);
});

test("the note is not drawn, and save writes it as a caption in plain text and LaTeX", async () => {
  const svg = readFileSync(await chart.save(join(folder, "b.svg")), "utf8");
  assert.doesNotMatch(svg.replace(/<desc\b.*?<\/desc>/s, ""), /a_b/);
  assert.equal(
    readFileSync(join(folder, "b.caption.txt"), "utf8"),
    "5% of a_b & more. Error bars: 95% CI.\n",
  );
  assert.equal(
    readFileSync(join(folder, "b.caption.tex"), "utf8"),
    "5\\% of a\\_b \\& more. Error bars: 95\\% CI.%\n",
  );
});

test("a line that leaves the plot is cut at the edge", () => {
  const box = { left: 0, top: 0, width: 10, height: 10 };
  const parts = clipLine(box, [
    [0, 5],
    [2, 5],
    [4, -5],
    [6, 5],
  ]);
  assert.deepEqual(
    parts.map((point) => point?.map((at) => Math.abs(Math.round(at)))),
    [undefined, [0, 5], [2, 5], [3, 0], undefined, [5, 0], [6, 5]],
  );
});
