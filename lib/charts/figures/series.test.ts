import assert from "node:assert/strict";
import { test } from "node:test";
import type { Figure } from "../figure.ts";
import { nodesFigure, payloadFigure, quantileFigure } from "../figures.fixture.ts";
import { plainLines } from "../text.ts";
import { cdfFigure } from "./cdf.ts";
import { type SeriesFigureInput, seriesFigure } from "./series.ts";
import type { SeriesInput } from "./series-input.ts";

interface Trace {
  readonly name: string;
  readonly mode: string;
  readonly x: (number | null)[];
  readonly y: (number | null)[];
  readonly fill?: string;
  readonly line: { readonly color: string; readonly width: number; readonly dash?: string };
  readonly marker: { readonly symbol: string; readonly color: string; readonly size: number };
  readonly legendgroup: string;
  readonly showlegend: boolean;
  readonly text: string[];
  readonly error_y?: { readonly array: number[]; readonly arrayminus: number[] };
}

function traces(figure: Figure, word: string): Trace[] {
  return (figure.data as unknown as Trace[]).filter(
    (trace) => trace.name.includes(word) && !trace.showlegend,
  );
}

function figureOf(series: readonly SeriesInput[], extra: Partial<SeriesFigureInput> = {}): Figure {
  const axes = { x: { name: "rate", dimension: "rate" }, y: { name: "latency", dimension: "time" } } as const;
  return seriesFigure({ title: "A finding", ...axes, series, ...extra });
}

const subtitleOf = ({ layout }: Figure): string => plainLines(layout.annotations?.[0].text ?? "").join(" ");

const labelsOf = ({ layout }: Figure): unknown[] =>
  (layout.annotations ?? []).flatMap((note) => ("name" in note && note.name === "label" ? [note.text] : []));

const point = (x: number, y: number, half: number) => ({ x, y, low: y - half, high: y + half });

test("simulated points are markers in display units, and a model that misses some is a dashed line of the same color", () => {
  const figure = figureOf([
    { name: "a", simulated: [point(1, 0.01, 0.001), point(2, 0.02, 0.002)], model: [{ x: 1, y: 0.011 }] },
    { name: "b", simulated: [point(1, 0.03, 0.001)] },
  ]);
  const [simulated] = traces(figure, "a · simulated");
  const [model] = traces(figure, "a · model");
  assert.deepEqual(simulated.y, [10, 20]);
  assert.match(simulated.mode, /markers/);
  assert.equal(simulated.line.dash, undefined);
  assert.equal(model.line.dash, "3px,2.5px");
  assert.equal(model.mode, "lines");
  assert.equal(model.line.color, simulated.marker.color);
  assert.notEqual(traces(figure, "b · simulated")[0].line.color, simulated.line.color);
  assert.notEqual(traces(figure, "b · simulated")[0].marker.symbol, simulated.marker.symbol);
});

test("confidence intervals are error bars, and a point without an interval has none", () => {
  const simulated = [
    { x: 1, y: 2, low: 1.5, high: 3 },
    { x: 2, y: 4 },
  ];
  const [trace] = traces(figureOf([{ simulated }]), "simulated");
  assert.deepEqual(
    [trace.error_y?.arrayminus, trace.error_y?.array],
    [
      [0.5, 0],
      [1, 0],
    ],
  );
  assert.match(trace.text[1], /no interval/);
});

test("a long line has a closed band instead of error bars, which a point without an interval breaks", () => {
  const simulated = Array.from({ length: 50 }, (_, x) => (x === 1 ? { x, y: 2 } : point(x, 2, 1)));
  const figure = figureOf([{ simulated }]);
  const [bar, band] = traces(figure, "interval");
  assert.deepEqual([bar.x, bar.y, bar.fill], [[0, 0], [3, 1], undefined]);
  assert.equal(band.fill, "toself");
  assert.deepEqual(band.y, [...Array(48).fill(3), ...Array(48).fill(1)]);
  assert.equal(traces(figure, "simulated")[0].error_y, undefined);
});

test("infinite bounds, and negative ones on a log axis, are drawn to the edge", () => {
  const y = { name: "latency", dimension: "time", scale: "log" } as const;
  const wide = { x: 1, y: 0.01, low: -1, high: Number.POSITIVE_INFINITY };
  const figure = figureOf([{ simulated: [wide, { ...wide, x: 2, y: 0.02 }] }], { y });
  const [{ error_y }] = traces(figure, "simulated");
  const [low, high] = (figure.layout.yaxis?.range ?? []).map((end: number) => 10 ** end);
  assert.ok(Math.abs(10 + Number(error_y?.array[0]) - high) < 1e-9);
  assert.ok(Math.abs(10 - Number(error_y?.arrayminus[0]) - low) < 1e-9);
  assert.deepEqual(JSON.parse(JSON.stringify(figure)), figure);
});

test("an unstable range breaks the model's line, and only its known part is shaded", () => {
  const figure = nodesFigure();
  const [model] = traces(figure, "model");
  assert.equal(model.y[6], null);
  const shade = figure.layout.shapes?.find((shape) => shape.name === "unstable");
  assert.deepEqual([shade?.x0, shade?.x1], [9, figure.layout.xaxis?.range?.[1]]);
  assert.ok(!figure.layout.shapes?.some((shape) => shape.name === "saturation"));
  assert.equal(figure.layout.annotations?.at(-1)?.text, "model unstable");
  const [marks] = traces(figure, "model unstable");
  assert.deepEqual(marks.x, [9]);
  assert.match(marks.text[0], /utilisation 1\.01/);
});

test("an unstable start is shaded from the left edge", () => {
  const model = [
    { x: 1, unstable: "utilisation 3.00" },
    { x: 2, unstable: "utilisation 1.20" },
    { x: 4, y: 0.1 },
  ];
  const { layout } = figureOf([{ model }]);
  const shade = layout.shapes?.find((shape) => shape.name === "unstable");
  assert.deepEqual([shade?.x0, shade?.x1], [layout.xaxis?.range?.[0], 2]);
});

test("measurements have their own marker, error bars, and name in the subtitle", () => {
  const figure = figureOf([
    { simulated: [point(1, 2, 0.5)], measured: [point(3, 8, 1)], measuredName: "etcd" },
  ]);
  const [measured] = traces(figure, "etcd");
  assert.deepEqual([measured.x, measured.y, measured.error_y?.array], [[3], [8], [1]]);
  assert.notEqual(measured.marker.symbol, traces(figure, "simulated")[0].marker.symbol);
  assert.match(subtitleOf(figure), /Stars: measured \(etcd\)/);
  assert.ok(Number(figure.layout.yaxis?.range?.[1]) > 9);
  assert.throws(() => figureOf([{ measured: [{ x: 1, y: Number.NaN }] }]), /measured\[0\]\.y must be finite/);
});

test("draws a model that is unstable everywhere", () => {
  const figure = figureOf([{ model: [{ x: 1, unstable: "utilisation 2" }] }]);
  assert.equal(traces(figure, "unstable").length, 1);
  assert.equal(traces(figure, "model").length, 1);
});

test("a knee and a target are lines with labels", () => {
  const figure = payloadFigure();
  const knee = figure.layout.shapes?.find((shape) => shape.name === "knee");
  assert.deepEqual([knee?.x0, knee?.x1, knee?.type], [560, 560, "line"]);
  const label = figure.layout.annotations?.find((note) => note.text === "knee at 100 KiB: 560/s");
  assert.ok(Math.abs(Number(label?.x) - Math.log10(560)) < 1e-12); // Plotly expects log10 here.
  const target = (figure.data as unknown as Trace[]).find((trace) => trace.name === "target: 200 ms");
  assert.deepEqual([target?.y, target?.showlegend], [[200, 200], false]);
  assert.ok(labelsOf(figure).includes("target: 200 ms"));
  const label200 = figure.withLayout({ yaxis: { type: "linear" } }).layout.annotations?.at(-1);
  assert.ok(Math.abs(Number(label200?.y) - 200) < 1e-6, "the label follows a change of scale");
  const long = figureOf([{ simulated: [point(1, 2, 1)] }], {
    width: 300,
    target: { y: 1, label: "long ".repeat(12) },
  });
  assert.match(subtitleOf(long), /Dashed: long long/);
});

test("metrics differ in marker fill with several series, and in color with one", () => {
  const two = quantileFigure();
  const [p50] = traces(two, "1 KiB · p50 · simulated");
  const [p99] = traces(two, "1 KiB · p99 · simulated");
  assert.equal(p50.line.color, p99.line.color);
  assert.equal(p99.marker.symbol, `${p50.marker.symbol}-open`);
  const one = figureOf(
    ["p50", "p99"].map((measure, i) => ({ measure, simulated: [point(1, 0.01 * (i + 1), 0.001)] })),
  );
  const [a, b] = traces(one, "simulated");
  assert.notEqual(a.line.color, b.line.color);
});

test("the legend has only the series, and the subtitle explains the marks", () => {
  const names = (payloadFigure().data as unknown as Trace[])
    .filter((trace) => trace.showlegend)
    .map((trace) => trace.name);
  assert.deepEqual(names, ["payload = 1 KiB", "payload = 100 KiB", "payload = 1 MiB"]);
  assert.match(
    subtitleOf(payloadFigure()),
    /Solid lines: simulation\. Dashed lines: model\. Error bars: 95% CI\./,
  );
});

test("series are labeled at their lines, unless the labels would collide or the user asks for the legend", () => {
  const lines = (gap: number): SeriesInput[] =>
    [..."abcde"].map((series, i) => ({
      name: series,
      simulated: [1, 2].map((x) => ({ x, y: 1 + gap * i })),
    }));
  const apart = figureOf(lines(1));
  assert.deepEqual([labelsOf(apart), apart.layout.showlegend], [[..."abcde"], false]);
  for (const figure of [figureOf(lines(0)), figureOf(lines(1), { layout: { showlegend: true } })])
    assert.deepEqual([labelsOf(figure), figure.layout.showlegend], [[], true]);
});

test("points can be labeled as measured, and other labels are rejected", () => {
  const series = [{ name: "a", simulated: [point(1, 0.01, 0.001)] }];
  const names = (figureOf(series, { points: "measured" }).data as unknown as Trace[]).map((t) => t.name);
  assert.ok(names.includes("a · measured"), names.join(", "));
  assert.ok(!names.some((name) => name.includes("simulated")), names.join(", "));
  assert.throws(
    () => figureOf(series, { points: "guessed" as "measured" }),
    /^UsageError: seriesFigure: points must be simulated or measured, got "guessed"$/,
  );
});

test("a second model has its own dash pattern and legend entry", () => {
  const model = [
    { x: 1, y: 0.01 },
    { x: 2, y: 0.02 },
  ];
  const lines = ["a", "b"].flatMap((series): SeriesInput[] => [
    { name: series, simulated: [point(1, 0.01, 0.001), point(2, 0.02, 0.001)], model },
    { name: series, measure: "rule of thumb", model },
  ]);
  const shown = (figureOf(lines).data as unknown as Trace[]).filter((trace) => trace.showlegend);
  assert.deepEqual(
    shown.map((trace) => trace.name),
    ["a", "b", "model", "rule of thumb"],
  );
  const named = lines.map((line) => (line.measure === undefined ? { ...line, modelName: "queue" } : line));
  assert.ok(figureOf(named).data.some((trace) => trace.name === "queue"));
  const dashes = traces(figureOf(lines), "model").map((trace) => trace.line.dash);
  assert.deepEqual(
    dashes,
    ["a", "b"].flatMap(() => shown.slice(-2).map((trace) => trace.line.dash)),
    "each series' models use the legend's dash patterns",
  );
  assert.equal(new Set(dashes).size, 2);
});

test("all series have markers of one size", () => {
  const figure = figureOf(
    [..."abc"].map((series, i) => ({ name: series, simulated: [point(1, 1 + i, 0.1)] })),
  );
  assert.equal(new Set(traces(figure, "simulated").map((trace) => trace.marker.size)).size, 1);
});

test("models are the solid lines only if each passes through all points of its series", () => {
  const simulated = [1, 2, 3].map((x) => point(x, x, 0.1));
  const model = simulated.map(({ x, y }) => ({ x, y }));
  const saturated = { simulated, model: [...model, { x: 4, unstable: "full" }], overloaded: [4] };
  const styleBeside = (other: SeriesInput): string[] => {
    const figure = figureOf([
      { name: "a", simulated, model },
      { name: "b", ...other },
    ]);
    return [traces(figure, "a · simulated")[0].mode, traces(figure, "a · model")[0].line.dash].map(String);
  };
  for (const other of [{ simulated, model }, saturated])
    assert.deepEqual(styleBeside(other), ["markers", "solid"]);
  for (const other of [
    { simulated },
    { simulated, model, agrees: false },
    { simulated, model, missing: [4] },
    { simulated, model, overloaded: [4] },
    { simulated, model: model.slice(0, 2), modelGaps: [3] },
    { simulated, model: [...model.slice(0, 2), { x: 3, y: 2 }] },
  ])
    assert.deepEqual(styleBeside(other), ["lines+markers", "3px,2.5px"], JSON.stringify(other));
});

test("points are sorted by x", () => {
  const figure = figureOf([{ simulated: [point(3, 0.03, 0.001), point(1, 0.01, 0.001)] }]);
  assert.deepEqual(traces(figure, "simulated")[0].x, [1, 3]);
});

test("errors identify the invalid point", () => {
  const good = point(1, 0.01, 0.001);
  const cases: readonly [readonly SeriesInput[], RegExp][] = [
    [[], /^DomainError: seriesFigure: series must contain at least one series, got \[\]$/],
    [
      [{ name: "a" }],
      /^DomainError: seriesFigure: series\[0\] must contain at least one simulated or model point, got none$/,
    ],
    [
      [{ simulated: [good, { x: 2, y: Number.NaN }] }],
      /series\[0\]\.simulated\[1\]\.y must be finite, got NaN$/,
    ],
    [
      [{ model: [{ x: Number.POSITIVE_INFINITY, y: 1 }] }],
      /series\[0\]\.model\[0\]\.x must be finite, got Infinity$/,
    ],
    [
      [{ simulated: [{ ...good, high: 0.005 }] }],
      /interval must contain the estimate 0\.01, got 0\.009\d* to 0\.005$/,
    ],
    [[{ simulated: [{ x: 1, y: 1, low: 0 }] }], /interval must have both low and high/],
    [[{ simulated: [{ ...good, low: Number.NaN }] }], /interval must have both low and high/],
    [[{ model: [{ x: 1, unstable: "" }] }], /model\[0\]\.unstable must be a non-empty reason, got ""/],
    [
      [{ simulated: [good] }, { simulated: [good] }],
      /each pair of series and measure must be unique, got \["",""\] twice/,
    ],
    [
      Array.from({ length: 9 }, (_, i) => ({ name: `${i}`, simulated: [good] })),
      /seriesFigure: a panel must have 1 to 8 series .* got 9/,
    ],
    [
      ["a", "b"].flatMap((series) =>
        ["1", "2", "3", "4"].map((measure) => ({ name: series, measure, simulated: [good] })),
      ),
      /a chart with several series can show at most 3 metrics/,
    ],
  ];
  for (const [series, message] of cases) assert.throws(() => figureOf(series), message);
  assert.throws(
    () => figureOf([{ simulated: [good] }], { level: 100 }),
    /level must be a percentage between 0 and 100, got 100/,
  );
  assert.throws(
    () => figureOf([{ simulated: [{ x: 0, y: 1 }] }], { x: { name: "rate", scale: "log" } }),
    /^DomainError: seriesFigure: x: rate must be > 0 on a log axis, got 0$/,
  );
});

test("figures take the option names of the other figures and of a result's plots", () => {
  const x = { name: "x" };
  const lines = (line: SeriesInput): unknown =>
    seriesFigure({ title: "t", x, y: { name: "y" }, series: [{ ...line, simulated: [{ x: 1, y: 1 }] }] })
      .data;
  assert.notDeepEqual(lines({ name: "Raft" }), lines({}));
  const cdf = (options: object): unknown =>
    cdfFigure({ title: "t", x, series: [{ name: "run", samples: [1, 2, 3] }], ...options }).data;
  assert.notDeepEqual(cdf({ tail: true }), cdf({}));
});
