import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import type { Figure } from "../../charts/figure.ts";
import { staticSvg } from "../../charts/svg/svg.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { mm1 } from "../../models/queueing/mm1.ts";
import { figureBundle } from "../../notebook/mime.ts";
import { AS_FAST, QUICK, twoServers } from "../../results/two-systems.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { readStoredResult } from "../../study/stored-result.ts";
import { server } from "../../study/study.fixture.ts";
import { study } from "../../study/study.ts";
import { captionWarnings, pointLabel } from "./figure-text.ts";
import { assertSmooth } from "./plots.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-figures-"));
after(() => rmSync(folder, { recursive: true }));

const other = { id: "otherMetric", title: "Other metric", outputs: mm1.outputs, evaluate: mm1.evaluate };
/** The slow server saturates at 500/s, between the swept rates 200/s and 700/s. */
const result = await twoServers
  .compareWith(mm1, {
    ...AS_FAST,
    inputs: (p) => ({ arrivalRate: p.rate, serviceTime: ms(2) }),
    where: { server: "Slow" },
  })
  .compareWith(other, { ...AS_FAST, map: { clientLatency: "responseTime" } })
  .run(QUICK);
const ALONG_RATE = { x: "rate", y: "commitLatency" } as const;
const chart = result.plot(ALONG_RATE);

interface Trace {
  readonly name: string;
  readonly showlegend: boolean;
  readonly x: number[];
  readonly y: (number | null)[];
}
const tracesOf = ({ data }: Figure): Trace[] => data as unknown as Trace[];
const named = (figure: Figure, name: string): Trace | undefined =>
  tracesOf(figure).find((trace) => trace.name === name && !trace.showlegend);
const legendOf = (figure: Figure): string[] =>
  tracesOf(figure).flatMap((t) => (t.showlegend ? [t.name] : []));

test("a model is a dense curve that ends at its saturation point, without flattening the points", () => {
  const { x, y } = named(chart, "Slow · model") as Trace;
  assertSmooth(
    x.filter((rate) => rate < 400),
    (rate) => 1 / (500 - rate),
  );
  for (const [i, rate] of x.entries())
    if (rate < 499.9) assert.ok(Math.abs((Number(y[i]) * (500 - rate)) / 1000 - 1) < 1e-9, `${rate}`);
  const limit = chart.layout.shapes?.find((shape) => shape.name === "saturation");
  assert.ok(Math.abs(Number(limit?.x0) - 500) < 0.01, `${limit?.x0}`);
  const highest = Math.max(
    ...["Fast", "Slow"].flatMap((s) => named(chart, `${s} · simulated`)?.y.map(Number) ?? []),
  );
  assert.ok(highest > 0.35 * Number(chart.layout.yaxis?.range?.[1]));
});

test("the method names exactly the models that have a line, and no identifier appears", () => {
  assert.equal(named(chart, "Fast · model"), undefined);
  assert.ok(chart.method?.includes(`Lines show the model “${mm1.title}” for Slow. It saturates at 500/s.`));
  assert.doesNotMatch(
    staticSvg(chart) + chart.caption + chart.method,
    /Other metric|otherMetric|mm1|must be|commitLatency/,
  );
  assert.doesNotMatch(result.plot({ ...ALONG_RATE, models: false }).method ?? "", /model/);
  assert.deepEqual(legendOf(result.plot({ ...ALONG_RATE, width: "column" })).slice(0, 2), ["Fast", "Slow"]);
});

slow("at column width, a figure is at most 3 in tall, and its plot at least 2.5 by 1.25 in", async () => {
  const both = result.plot({ ...ALONG_RATE, quantiles: ["mean", "p99"] });
  for (const figure of [chart, both, result.plot({ ...ALONG_RATE, title: "Slow saturates first" })]) {
    const svg = readFileSync(await figure.save(join(folder, "column.svg"), { width: "column" }), "utf8");
    const numbers = (pattern: RegExp): number[] => (pattern.exec(svg) ?? []).slice(1).map(Number);
    const [width, height] = numbers(/viewBox="0 0 (\d+) (\d+)"/);
    const [across, down] = numbers(/<rect x="[1-9]\d*" y="\d+" width="(\d+)" height="(\d+)"/);
    const inch = width / 3.5;
    assert.ok(height <= 3 * inch && across >= 2.5 * inch && down >= 1.25 * inch, `${[height, across, down]}`);
  }
});

test("export writes column-width figures with captions, and a stored result uses the swept points", async () => {
  await result.export(folder, { formats: ["svg", "json"], onFile: () => {} });
  const read = (end: string): string =>
    readFileSync(join(folder, "figures", `${result.mainMeasure.measure}.${end}`), "utf8");
  assert.match(read("svg"), /^<svg [^>]*width="336"/);
  assert.match(read("caption.tex"), /^[A-Z][a-z ]+ by rate\. .*95\\% confidence intervals/);
  const stored = readStoredResult(join(folder, "result.json")).plot(ALONG_RATE);
  assert.deepEqual(named(stored, "Slow · model")?.x, [100, 200, 700]);
  assert.doesNotMatch(stored.caption, /saturates/);
});

test("labels and warnings spell identifiers as words", () => {
  const point = { protocol: "multi-paxos", nodes: 3, batchSize: "4 KiB", rate: 200 };
  const label = pointLabel(result.study, point, Object.keys(point));
  assert.equal(label, "Multi-Paxos, n = 3, batch size = 4 KiB, rate = 200/s");
  const warnings = [{ kind: "no-effect", message: "maxBatchSize has no effect at 200 1/s" }] as const;
  assert.equal(
    captionWarnings([{ label: "", warnings }])[0].message,
    "max batch size has no effect at 200/s",
  );
});

test("a caption has one clause for warnings that differ only in a number", () => {
  const points = [2, 3, 4].map((count) => ({
    label: `read = ${count}`,
    warnings: [
      { kind: "assumption", code: "jitter-period", message: `${count} replies were reordered` } as const,
    ],
  }));
  assert.equal(captionWarnings(points).length, 1);
});

test("notebooks show the caption as text", () => {
  assert.match(String(figureBundle(chart)["text/html"]), /<p [^>]*>Error bars show 95%[^<]*<\/p><details>/);
});

test("measurements are drawn at their own x values, and only for the plotted metric", () => {
  const measured = result.withMeasurements([
    { server: "Slow", rate: 50, commitLatency: "2.5 ± 0.5 ms", clientLatency: "9 ms" },
  ]);
  const figure = measured.plot(ALONG_RATE);
  const points = named(figure, "Slow · measured");
  assert.deepEqual([points?.x, points?.y], [[50], [2.5]]);
  assert.equal(named(figure, "Slow · model")?.x[0], 50);
  assert.match(staticSvg(figure), /Stars: measured/);
  assert.equal(named(measured.plot({ ...ALONG_RATE, at: { server: "Fast" } }), "measured"), undefined);
  const dots = tracesOf(
    measured.plot({ x: "server", y: "commitLatency", at: { rate: [50, 100] }, series: "rate" }),
  );
  assert.ok(dots.some(({ x }) => x.length === 1 && x[0] === 2.5));
});

test("a count takes each integer that can be built, `where` interrupts the line, and legends read n = 13", async () => {
  const counted = await study({
    system: server(),
    workload: (p) => {
      if (p.nodes === 14) throw new Error("not supported");
      return workload.poisson(p.rate * p.nodes);
    },
  })
    .sweep({ nodes: [13, 19], rate: [10] })
    .compareWith(mm1, {
      ...AS_FAST,
      inputs: (p) => ({ arrivalRate: p.rate * p.nodes, serviceTime: ms(1) }),
      where: (p) => p.nodes !== 17,
    })
    .run(QUICK);
  const { x, y } = named(counted.plot({ x: "nodes" }), "model") as Trace;
  assert.deepEqual(x, [13, 15, 16, 17, 18, 19]);
  assert.deepEqual(
    x.filter((_, i) => y[i] === null),
    [17],
  );
  const measured = counted.withMeasurements([{ nodes: 13, rate: 10, commitLatency: "2 ms" }]);
  assert.deepEqual(named(measured.plot({ x: "nodes", y: "commitLatency" }), "measured")?.x, [13]);
  const narrow = counted.plot({ x: "rate", width: "column" });
  assert.deepEqual(legendOf(narrow).slice(0, 2), ["n = 13", "n = 19"]);
});

slow("a warning says why measurements are not drawn", async () => {
  const warning = ({ layout }: Figure): string =>
    JSON.stringify(layout).replaceAll("<br>", " ").replace(/\s+/g, " ");
  const client = result.withMeasurements([{ server: "Slow", rate: 100, clientLatency: "9 ms" }]);
  const lacking =
    /the measurements are not shown, because they have no mean response time, only mean client latency/i;
  assert.match(warning(client.plot(ALONG_RATE)), lacking);
  assert.match(warning(client.plot({ ...ALONG_RATE, panels: "server" })), lacking);
  for (const options of [{ y: "clientLatency" }, { at: { server: "Fast" } }])
    assert.doesNotMatch(warning(client.plot({ ...ALONG_RATE, ...options })), /are not shown, because/);
  const closed = await study({ system: server(), workload: (p) => workload.closed(p.clients) })
    .sweep({ clients: [1, 2] })
    .withMeasurements([{ clients: 1, commitLatency: "2 ms" }])
    .run(QUICK);
  assert.match(
    warning(closed.latencyThroughputPlot({ y: "commitLatency" })),
    /they have no throughput, only/,
  );
});

test("in a dot plot, the models of different systems share one mark, and the method ties each to its system", async () => {
  const both = await twoServers
    .resweep({ server: ["Fast", "Slow"], rate: [100] })
    .compareWith(mm1, { ...AS_FAST, where: { server: "Fast" } })
    .compareWith(other, { ...AS_FAST, where: { server: "Slow" } })
    .run(QUICK);
  for (const figure of [
    both.plot({ x: "server", y: "commitLatency", quantiles: ["mean", "p99"], bars: false }),
    both.plot({ x: "server", y: ["commitLatency"], bars: false }),
  ]) {
    assert.match(staticSvg(figure), /Ticks: model/);
    assert.equal(
      tracesOf(figure).filter(({ x }) => x.length === 6 && x[0] === x[1] && x[0] === x[3]).length,
      1,
    );
    assert.ok(
      figure.method?.includes(`“${mm1.title}” for Fast. Lines show the model “Other metric” for Slow.`),
      String(figure.method),
    );
  }
});

test("without x, a chart uses the same axis as the default chart", () => {
  assert.deepEqual(result.plot({ y: "commitLatency" }), chart);
  assert.deepEqual(result.plot({ yScale: "log" }).layout.xaxis, result.plot().layout.xaxis);
});

test("with one series and two models, the legend names each model", async () => {
  const both = await twoServers
    .resweep({ server: ["Fast"], rate: [100, 200] })
    .compareWith(mm1, AS_FAST)
    .compareWith(other, AS_FAST)
    .run(QUICK);
  const figure = both.plot(ALONG_RATE);
  const first = mm1.title;
  const second = "Other metric";
  assert.deepEqual(legendOf(figure), [first, second]);
  const dashOf = (name: string): unknown =>
    (figure.data.find((trace) => trace.name === name) as { line: { dash: string } }).line.dash;
  assert.notEqual(dashOf(first), dashOf(second));
  assert.match(
    staticSvg(both.plot({ ...ALONG_RATE, quantiles: ["mean", "p99"] })),
    /Filled: mean\. Open: p99/,
  );
});
