/** Default charts fit one column of a paper, and keep the meaning of a user's titles and coordinates. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { captionOf, methodOf } from "../../charts/caption.ts";
import { printed } from "../../charts/export/save-figure.ts";
import type { Figure } from "../../charts/figure.ts";
import { panels } from "../../charts/figures/panels.ts";
import { textCollisions } from "../../charts/overlaps.fixture.ts";
import { staticSvg } from "../../charts/svg/svg.ts";
import { viewOf } from "../../charts/svg/view.ts";
import { scenario, simulation, study } from "../../index.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { tracesNamed } from "./plots.fixture.ts";

const QUIET = { seed: 1, workers: 1, progress: false, runs: 5 };
const RUN = { ...QUIET, operations: 100, warmUp: 10 };

const inColumn = (chart: Figure, options = {}): Figure =>
  printed("test", chart, { width: "column", ...options }).figure;
const axisOf = (figure: Figure, key = "yaxis"): string => {
  const { title, type } = viewOf(figure).layout.axes[key] ?? assert.fail(key);
  return `${title?.text}, ${type}`;
};

test("coordinates restore the linear axis and its unit, unless the user chose the scale", async (t) => {
  const { mock } = t.mock.method(console, "error", () => {});
  const result = await study(
    scenario("raft", { clients: "leader", rate: 5, rtt: "0.1 ms", transport: "ideal" }),
  )
    .sweep({ payload: ["100 B", "10 kB", "200 kB"] })
    .run({ ...RUN, operations: 20 });
  const chart = result.plot({ models: false });
  const yaxis = { range: [0, 6] };
  const linear = "mean commit latency [ms], linear";
  const log = "mean commit latency [µs], log";
  const kept = [
    chart.withLayout({ xaxis: yaxis, annotations: [{ text: "a", x: 1, y: 0.5, yref: "paper" }] }),
    chart.withLayout({ yaxis: { ...yaxis, type: "log" } }),
    result.plot({ models: false, yScale: "log" }).withLayout({ yaxis }),
  ];
  for (const figure of [chart, ...kept]) assert.equal(axisOf(figure), log);
  assert.equal(mock.callCount(), 0);
  for (const layout of [
    { yaxis },
    { yaxis: { range: [0, 20] } },
    { annotations: [{ text: "a", x: 1, y: 2 }] },
  ])
    for (const figure of [chart.withLayout(layout), inColumn(chart, { layout })])
      assert.equal(axisOf(figure), linear);
  assert.deepEqual(chart.withLayout({ yaxis }).layout.yaxis?.range, [0, 6]);
  const joined = panels([chart, chart]).withLayout({ yaxis2: yaxis });
  assert.deepEqual([axisOf(joined), axisOf(joined, "yaxis2")], [log, linear]);
  assert.equal(mock.callCount(), 1);
  assert.match(mock.calls[0].arguments[0], /is now linear.*yScale: "log"/);
});

test("a chart with the user's own title keeps its metric after a crash", async () => {
  const result = await study(
    scenario("raft", { rate: 100, timeout: "1 s" }, ["crash node=2 at=0.3s lasts=0.3s"]),
  )
    .sweep({ nodes: [3, 5] })
    .run(RUN);
  assert.match(axisOf(result.plot({ title: "Client latency", x: "nodes" })), /client latency/);
  assert.match(axisOf(result.plot({ title: false })), /outage/);
});

test("a legend and overload leave a figure within 3 in, and its caption within 60 words", async () => {
  const result = await study(scenario("raft", { payload: 10_000, transport: "ideal" }))
    .sweep({ bandwidth: ["50 Mbit/s", "100 Mbit/s", "200 Mbit/s"], rate: [100, 250, 1000] })
    .run({ ...RUN, operations: 300, warmUp: 100 });
  const figure = inColumn(result.plot());
  const { width, height } = viewOf(figure).layout;
  const caption = captionOf(figure);
  assert.ok((3.5 * height) / width <= 3, `${height} px`);
  assert.equal(staticSvg(figure).match(/>bandwidth/g)?.length, 1);
  assert.deepEqual(textCollisions(figure), []);
  assert.ok(caption.split(" ").length <= 60, caption);
  assert.match(caption, /payload = 10 kB.*Triangles: overloaded. n\/a: runs too short.*1 circled point/);
  assert.match(methodOf(figure), /No simulated value at bandwidth = 50.*rate = 250\/s \(circled\)/);
});

test("a sweep that is overloaded everywhere draws its marks", async () => {
  const result = await study(scenario("raft", { payload: 10_000, bandwidth: "10 Mbit/s" }))
    .sweep({ rate: [1000, 2000] })
    .run(RUN);
  for (const chart of [result.plot(), result.plot({ x: "rate", models: false })]) {
    assert.deepEqual(tracesNamed(chart, "overloaded")[0].x, [1000, 2000]);
    assert.match(staticSvg(inColumn(chart)), /Triangles: overloaded/);
  }
});

const cache = simulation("column-cache", { size: 10, prefetch: ["none", "some"] }, (sim) => {
  const percent = sim.settings.size + (sim.settings.prefetch === "some" ? 20 : 0);
  for (let i = 0; i < 100; i++) sim.record("hit", i < percent);
});
const hits = await study(cache)
  .sweep({ size: [0, 10, 20], prefetch: ["none", "some"] })
  .run(QUIET);

test("a figure names the setting of its series, and shows a fraction in percent as the table does", (t) => {
  t.mock.method(console, "error", () => {});
  const chart = hits.plot();
  for (const figure of [chart, inColumn(chart), inColumn(hits.plot({ x: "size", panels: "prefetch" }))])
    assert.match(staticSvg(figure), />prefetch( = some)?</);
  assert.equal(axisOf(chart), "hit [%], linear");
  near(Number(tracesNamed(chart, "some · simulated")[0].y[0]), 20, 1e-9);
  assert.equal(axisOf(chart.withLayout({ yaxis: { range: [0, 1] } })), "hit, linear");
});

test("on a log axis, a fraction that was never seen is drawn as its upper bound", () => {
  const bound = 100 * hits.records()[0].high;
  for (const [options, letter] of [
    [{ x: "size" }, "y"],
    [{ x: "size", panels: "prefetch" }, "y"],
    [{ x: "prefetch" }, "x"],
  ] as const) {
    const figure = inColumn(hits.plot({ ...options, yScale: "log" }));
    const [mark] = viewOf(figure).traces.filter(({ name }) => name?.endsWith("upper bound"));
    near(Number(mark[letter][0]), bound, 1e-9);
    assert.ok(10 ** Number(figure.layout[`${letter}axis`]?.range?.[0]) < bound);
    assert.match(captionOf(figure), /none seen/);
  }
});
