/** Tests that a chart draws everything it was given, and that its text describes what is drawn. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Chart } from "../../charts/chart.ts";
import { staticSvg } from "../../charts/svg/svg.ts";
import { workload } from "../../core/spec/workloads.ts";
import { mm1 } from "../../models/queueing/mm1.ts";
import { AS_FAST, QUICK, twoServers } from "../../results/two-systems.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { overlay } from "../../study/overlay.ts";
import { raftSystem, server } from "../../study/study.fixture.ts";
import { study } from "../../study/study.ts";
import { assertClose, tracesNamed } from "./plots.fixture.ts";

const SHORT = { ...QUICK, operations: 200 };
/** A tiny change of the rate that depends on every parameter, because a study rejects unused ones. */
const nudge = (point: object): number => 1e-6 * Buffer.from(JSON.stringify(point)).reduce((a, b) => a + b);
const queue = study({ system: server(), workload: (p) => workload.poisson(p.rate + nudge(p)) });
const grid = await queue
  .sweep({ store: ["etcd", "tikv"], nodes: [3, 5], rate: [100, 200] })
  .compareWith(mm1, AS_FAST)
  .run(SHORT);
const servers = await twoServers.run(QUICK);
const measured = servers.withMeasurements(
  ["2 ms", "2.5 ms", "3 ms"].map((commitLatency) => ({ server: "Slow", rate: 700, commitLatency })),
  { label: "etcd" },
);
const LATENCY = { x: "rate", y: "commitLatency" } as const;

const countPoints = ({ data }: Chart): number =>
  (data as { name?: string; x: unknown[]; showlegend?: boolean }[])
    .filter(({ name = "", showlegend }) => !showlegend && /simulated$/.test(name) && !name.includes("p99"))
    .reduce((sum, { x }) => sum + x.length, 0);

test("measurements are drawn with panels, with curves, and on an overlay", () => {
  for (const chart of [
    measured.plot({ ...LATENCY, panels: "server" }),
    measured.plot({ ...LATENCY, curves: { SLO: () => 0.003 } }),
    overlay({ A: measured }).plot({ ...LATENCY, series: "server" }),
  ]) {
    const stars = (chart.data as { name?: string; x: number[]; y: number[] }[]).filter(
      ({ name, x }) => name?.endsWith("etcd") && x[0] === 700,
    );
    assertClose(stars[0].y, [2.5]);
  }
});

slow("the default plot draws the whole sweep, or says what it leaves out", async () => {
  assert.equal(countPoints(grid.plot()), 8);
  assert.match(staticSvg(grid.plot()), />n = 5</);
  const run = { ...SHORT, operations: 100 };
  const series = await queue.sweep({ a: [1, 2], b: [1, 2], c: [1, 2], rate: [10, 20] }).run(run);
  assert.equal(countPoints(series.plot()), 16);
  const crowded = await queue.sweep({ a: [1, 2], nodes: [1, 2, 3, 4, 5], rate: [10, 20] }).run(run);
  assert.equal(countPoints(crowded.plot()), 20);
  const five = [1, 2, 3, 4, 5];
  const full = await queue.sweep({ a: five, nodes: five, rate: [10, 20] }).run({ ...run, operations: 20 });
  assert.match(
    staticSvg(full.plot()).replace(/<\/tspan><tspan[^>]*>/g, " "),
    /only 10 of 50 points are shown; other values of nodes are left out/,
  );
  assert.throws(
    () => crowded.tailPlot({ at: { rate: 10 } }),
    /cannot tell apart points that differ in a and nodes; select values with "at"/,
  );
});

test("a title changes nothing that is plotted", async () => {
  for (const result of [grid, servers, await queue.sweep({ rate: [100] }).run(SHORT)]) {
    const chart = result.plot({ title: "Queues" });
    assert.deepEqual(chart.data, result.plot().data);
    assert.match(staticSvg(chart), />Queues</);
  }
});

slow("scales and markers keep the points of the default chart", () => {
  for (const options of [{ xScale: "log" }, { yScale: "log" }, { knees: [] }] as const)
    assert.equal(countPoints(grid.plot(options)), countPoints(grid.plot()));
  assert.notEqual(staticSvg(grid.plot({ yScale: "log" })), staticSvg(grid.plot({ yScale: "linear" })));
});

slow("options draw whenever the default chart does, and keep its layout", async () => {
  const crowded = await queue.sweep({ a: [1, 2, 3, 4], nodes: [3, 5, 7], rate: [100, 200] }).run(SHORT);
  for (const result of [crowded, grid]) {
    for (const options of [{ models: true }, { transient: false }, { x: undefined as never }])
      assert.deepEqual(result.plot(options).data, result.plot().data);
    for (const options of [{ models: false }, { along: "swept" }, { y: "clientLatency" }] as const)
      assert.equal(countPoints(result.plot(options)), countPoints(result.plot()));
  }
  const single = await queue.sweep({ rate: [100] }).run(SHORT);
  assert.equal(single.plot({ yScale: "log" }).layout.xaxis?.type, "log");
  assert.match(staticSvg(single.plot({ y: "throughput" })), />throughput \[/);
  assert.equal(single.plot({ xScale: "log" }).layout.xaxis?.type, "log");
  for (const options of [{ y: "commitLatency.p50" }, { quantiles: ["p50"] }])
    assert.match(staticSvg(single.plot(options)), />median response time</);
  assert.match(staticSvg(single.plot({ y: ["commitLatency", "clientLatency"] })), /client latency</);
  assert.throws(() => single.plot({ y: "comitLatency" }), /did you mean "?commitLatency/);
  assert.equal(countPoints(crowded.plot({ x: "rate" })), countPoints(crowded.plot()));
  assert.throws(() => single.plot({ titel: "A" } as never), /did you mean "?title/);
});

test("a single point is drawn with its model", async () => {
  const single = await queue
    .sweep({ rate: [100] })
    .compareWith(mm1, AS_FAST)
    .run(SHORT);
  assert.match(staticSvg(single.plot()), /Diamonds: model/);
  assert.doesNotMatch(staticSvg(single.plot({ models: false })), /Diamonds: model/);
});

test("a dot plot that cannot tell points apart does not suggest panels", () => {
  assert.throws(() => grid.plot({ x: "store", series: "nodes" }), /select values with "at"; for example/);
});

test("a metric gives the same chart as a list that holds only that metric", () => {
  const alone = grid.plot(LATENCY);
  const inList = grid.plot({ x: "rate", y: ["commitLatency"] });
  assert.equal(countPoints(alone), 8);
  assert.deepEqual([alone.data, alone.caption], [inList.data, inList.caption]);
  assert.match(alone.method ?? "", /runs of 200 operations after a warm-up of \d+/);
});

test("panels can show the points without a steady state", () => {
  const options = { ...LATENCY, panels: "server" };
  const chart = servers.plot({ ...options, transient: true });
  assert.deepEqual([servers.plot(options), chart].map(countPoints), [5, 6]);
  assert.match(staticSvg(chart), /values depend on the run length/);
  assert.doesNotMatch(chart.caption, /not shown/);
});

test("systems that are swept over different rates get separate lines", async () => {
  const result = await queue
    .zip({ store: ["etcd", "etcd", "tikv", "tikv"], rate: [10, 20, 30, 40] })
    .run(SHORT);
  for (const y of ["commitLatency", ["commitLatency"]])
    assert.deepEqual(tracesNamed(result.plot({ x: "rate", y }), "tikv · simulated")[0].x, [30, 40]);
});

slow(
  "panels show rival models, unless there are too few line styles or the caller gives curves",
  async () => {
    const withModels = (count: number) =>
      Array.from({ length: count }, (_, i) => ({ ...mm1, id: `copy${i}`, title: `Model ${i}` }))
        .reduce(
          (all, model) => all.compareWith(model, AS_FAST),
          queue.sweep({ nodes: [3, 5], rate: [10, 20] }),
        )
        .run(SHORT);
    const countModels = ({ method = "" }: Chart): number => method.split("Lines show the model").length - 1;
    const two = await withModels(2);
    const nine = await withModels(9);
    assert.equal(countModels(two.plot({ ...LATENCY, panels: "nodes" })), 2);
    assert.equal(countModels(two.plot({ ...LATENCY, curves: { SLO: () => 0.003 } })), 1);
    assert.equal(countModels(nine.plot(LATENCY)), 1);
  },
);

test("an error about overlapping points suggests an option that works", () => {
  for (const draw of [
    (extra: object) => grid.errorMap({ x: "rate", y: "nodes", ...extra }),
    (extra: object) => grid.plot({ x: "rate", series: "nodes", ...extra }),
  ]) {
    assert.throws(() => draw({}), /for example,? \{ at: \{ store: "(etcd|tikv)" \} \}$/);
    assert.ok(draw({ at: { store: "etcd" } }).data.length > 0);
  }
});

test("the standard plots give each combination of parameters a series", () => {
  const load = grid.latencyThroughputPlot({ y: "commitLatency" });
  assert.equal(tracesNamed(load, "tikv, n = 5 · simulated")[0].x.length, 2);
  assert.equal(tracesNamed(load, "M/M/1 queue · model").length, 1, "all series share the model");
  const tail = grid.tailPlot({ at: { rate: 200 } });
  assert.equal(tracesNamed(tail, "etcd, n = 5 · simulated").length, 1);
  const { tickvals = [], ticktext = [] } = tail.layout.xaxis ?? {};
  assertClose([tickvals[ticktext.indexOf("90")]], [10]);
});

test("a single cluster size is the only tick", async () => {
  const result = await study({ system: (p) => raftSystem(p.nodes), workload: workload.closed(1) })
    .sweep({ nodes: [3] })
    .run({ ...SHORT, operations: 60 });
  assert.deepEqual(result.scalingPlot({ x: "nodes" }).layout.xaxis?.tickvals, [3]);
});

test("the method calls a point hidden only if it is", () => {
  for (const extra of [{}, { panels: "server" }]) {
    const throughput = servers.plot({ x: "rate", y: "throughput", ...extra });
    assert.equal(countPoints(throughput), 6);
    assert.match(JSON.stringify(throughput.layout.annotations), /Triangles at the edge: overloaded/);
    assert.match(
      throughput.method ?? "",
      /No steady state at [^;]*, where the backlog grows without bound\./,
    );
    assert.match(servers.plot({ ...LATENCY, ...extra }).method ?? "", /No simulated value at /);
  }
});

test("the method describes the error bars of points and of stars separately", () => {
  for (const extra of [{}, { curves: {} }]) {
    assert.match(
      measured.plot({ ...LATENCY, ...extra }).method ?? "",
      /Error bars of simulated points show .* over 5 runs.*Error bars of stars are based on 3 measured runs/,
    );
    const { caption, method = "" } = measured.plot({
      ...LATENCY,
      ...extra,
      at: { server: "Slow", rate: 700 },
    });
    assert.match(method, /Error bars of stars/);
    assert.doesNotMatch(caption + method, /5 runs|simulated points/);
  }
});

slow("a narrow figure has no generated title, and its caption suits a paper", async () => {
  const free = await study({
    system: { ...raftSystem(3), network: { ...raftSystem(3).network, egress: null, ingress: null } },
    workload: (p) => workload.poisson(p.rate),
  })
    .sweep({ rate: [10, 20] })
    .run({ ...SHORT, operations: 60 });
  const width = "column";
  for (const chart of [
    free.plot({ curves: { SLO: () => 0.003 }, width }),
    free.plot({ model: () => 0.001, width }),
    free.tailPlot({ width }),
    free.latencyThroughputPlot({ width }),
  ]) {
    assert.ok(!chart.layout.title?.text);
    assert.match(chart.method ?? "", / free here\./);
  }
  const labeled = free.plot({ curves: {}, yLabel: "etcd latency", width });
  assert.match(labeled.caption, /^etcd latency by rate\./);
});

test("the figure and its method give a saturation point in the same unit", async () => {
  const result = await study({
    system: server(),
    workload: (p) => workload.poisson(10 + nudge(p)),
  })
    .sweep({ payload: [2 ** 20, 3 * 2 ** 20] })
    .compareWith(mm1, {
      ...AS_FAST,
      inputs: (p) => ({ arrivalRate: 10, serviceTime: p.payload / 31_250_000 }),
    })
    .run(SHORT);
  for (const extra of [{}, { curves: {} }]) {
    const chart = result.plot({ x: "payload", y: "commitLatency", ...extra });
    assert.match(staticSvg(chart), /saturation: 2\.98 MiB/);
    assert.match(chart.method ?? "", /saturates at 2\.98 MiB/);
  }
});
