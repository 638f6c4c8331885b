/** Tests the standard plots against the rows of the result and against queueing theory. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Figure } from "../../charts/figure.ts";
import { staticSvg } from "../../charts/svg/svg.ts";
import { fault } from "../../core/spec/faults.ts";
import { workload } from "../../core/spec/workloads.ts";
import { mm1 } from "../../models/queueing/mm1.ts";
import { slow } from "../../slow.fixture.ts";
import { overlay } from "../../study/overlay.ts";
import { mm1Study, raftSystem, server } from "../../study/study.fixture.ts";
import { study } from "../../study/study.ts";
import { assertClose, assertSmooth, tracesNamed } from "./plots.fixture.ts";
import { binned } from "./timeline-plot.ts";

const RUN = {
  seed: 1,
  workers: 1,
  progress: false,
  minRuns: 5,
  maxRuns: 5,
  operations: 600,
  warmUp: { rule: "fixed", operations: 100 },
} as const;
const queue = await mm1Study([200, 500, 3000]).run({ ...RUN, quantiles: [0.5, 0.9, 0.99] });
const steady = queue.rows.slice(0, 2);

test("latency is drawn against the achieved throughput, and the model up to its saturation point", () => {
  const chart = queue.latencyThroughputPlot();
  const [simulated] = tracesNamed(chart, "simulated");
  assertClose(
    simulated.x,
    steady.map(({ measures }) => measures.throughput?.mean ?? 0),
  );
  assertClose(
    simulated.y,
    steady.map(({ measures }) => 1e3 * (measures.clientLatency?.mean ?? 0)),
  );
  const [model] = tracesNamed(chart, "model");
  const stable = model.x.filter((rate) => rate < 999.9);
  assertSmooth(
    stable.filter((rate) => rate < 800),
    (rate) => 1 / (1000 - rate),
  );
  assertClose(
    model.y.slice(0, stable.length),
    stable.map((rate) => 1e3 / (1000 - rate)),
  );
  assert.match(chart.method ?? "", /Lines show the model “[^”]+”, which saturates at 1,000\/s\./);
  assertClose([Number(chart.layout.shapes?.find(({ name }) => name === "saturation")?.x0)], [1000], 1e-4);
});

slow("the CDF replays the study's runs, and shows the model's whole distribution", () => {
  const chart = queue.cdfPlot({ at: { rate: 500 } });
  const [empirical] = tracesNamed(chart, "Station");
  const median = empirical.x[empirical.y.findIndex((p) => p >= 0.5)];
  assertClose([median], [1e3 * (steady[1].measures.clientLatency?.quantiles.p50.mean ?? 0)], 0.02);
  const [model] = tracesNamed(chart, "Station · model");
  assertClose(
    model.y,
    model.x.map((latency) => 1 - Math.exp(-latency / 2)),
    1e-6,
  );
  assert.equal(queue.cdfPlot({ tail: true, runs: 2 }).layout.yaxis?.type, "log");
});

test("the tail plot has a point for each percentile, and a curve for the model", () => {
  const chart = queue.tailPlot({ at: { rate: 500 } });
  const [simulated] = tracesNamed(chart, "simulated");
  assertClose(simulated.x, [2, 10, 100]);
  assertClose(
    simulated.y,
    Object.values(steady[1].measures.clientLatency?.quantiles ?? {}).map(({ mean }) => 1e3 * mean),
  );
  const [model] = tracesNamed(chart, "model");
  // The curve is straight on the logarithmic axis, so it needs only the coarse samples.
  assert.ok(model.x.length > 12);
  assertClose(
    model.y,
    model.x.map((oneIn) => 2 * Math.log(oneIn)),
    1e-3,
  );
});

slow("a replayed breakdown equals the one of a traced study", async () => {
  const traced = await mm1Study([500]).run({ ...RUN, attribution: true });
  const replayed = queue.breakdownPlot({ at: { rate: 500 } });
  for (const part of ["CPU wait", "CPU time", "interval of the total"])
    assertClose(tracesNamed(replayed, part)[0].y, tracesNamed(traced.breakdownPlot(), part)[0].y);
  const { cpuWait } = traced.attribution({ rate: 500 }).parts;
  assertClose(tracesNamed(replayed, "CPU wait")[0].y, [1e3 * cpuWait.mean]);
});

slow("the scaling plot finds the parameter that sets the number of nodes", async () => {
  const result = await study({
    system: (p) => raftSystem(p.nodes),
    workload: (p) => workload.closed(p.users),
  })
    .sweep({ users: [1, 2], nodes: [3, 5] })
    .run({ ...RUN, operations: 60, quantiles: [0.5] });
  const [line] = tracesNamed(result.scalingPlot(), "users = 2 · simulated");
  assert.deepEqual(line.x, [3, 5]);
  assertClose(
    line.y,
    [3, 5].map((nodes) => result.at({ users: 2, nodes }).measures.throughput?.mean ?? 0),
  );
  assert.equal(tracesNamed(result.latencyThroughputPlot(), "n = 5 · simulated")[0].x.length, 2);
});

slow("the timeline shows a pause as an outage and then a backlog", async () => {
  const paused = (at: number) =>
    study({
      system: { ...server(), faults: [fault.pause({ node: 0, at, lasts: 0.5 })] },
      workload: workload.poisson(200),
    }).run(RUN);
  const chart = overlay({ early: await paused(1), late: await paused(1.5) }).timelinePlot({
    interval: "250 ms",
  });
  for (const name of ["early", "late"]) {
    const [throughput, latency] = tracesNamed(chart, name);
    const start = throughput.x.findIndex((time) => time > 0);
    assert.deepEqual(throughput.y.slice(start, start + 2), [0, 0]);
    // A request that is sent during the pause waits for its end.
    assertClose(latency.y.slice(start, start + 2), [400, 200], 0.2);
    // The 100 requests of the pause and 50 new ones are served in the next interval.
    assertClose([throughput.y[start - 1], throughput.y[start + 2]], [200, 600], 0.2);
    assert.ok(latency.y[start] > 100 * latency.y[start - 1]);
  }
  const shade = chart.layout.shapes?.find(({ type }) => type === "rect");
  assert.deepEqual([shade?.x0, shade?.x1], [0, 0.5]);
  assert.match(staticSvg(chart), />pause</);
  const never = await paused(1000);
  assert.throws(() => never.timelinePlot(), /no fault began while clients sent requests/);
});

test("an interval's latency is the mean over runs of each run's statistic", () => {
  const run = (...latencies: number[]) => ({ replies: latencies.map((latency) => ({ at: 0.5, latency })) });
  const runs = [run(1, 2, 9), run(4), run()];
  assertClose([binned(runs, [0], 2, 0.5, 0.95).latency[0]?.y ?? 0], [3]);
  const { latency, throughput } = binned(runs, [0], 2, undefined, 0.95);
  assertClose([latency[0]?.y ?? 0, throughput[0]?.y ?? 0], [4, 2 / 3]);
});

slow("measurements appear in every plot whose axes can hold them", () => {
  const measured = queue
    .withMeasurements([
      { rate: 500, clientLatency: "2.5 ± 0.5 ms", "clientLatency.p99": "11 ms", throughput: 480 },
    ])
    .withMeasurements([{ rate: 100, clientLatency: "1.5 ms" }]);
  const stars = (chart: Figure, name = "measured"): number[] =>
    tracesNamed(chart, name).flatMap(({ x, y }) => [...x, ...y]);
  const load = measured.latencyThroughputPlot();
  assertClose(stars(load), [100, 480, 1.5, 2.5]);
  assert.equal(tracesNamed(load, "model")[0].x[0], 100);
  assert.match(load.caption, /Stars .* drawn at the offered rate/);
  const one = { at: { rate: 500 } };
  assertClose(stars(measured.tailPlot(one)), [100, 11]);
  assertClose(stars(measured.cdfPlot({ ...one, runs: 2 }), "Station · measured"), [11, 0.99]);
  assertClose(stars(measured.breakdownPlot({ ...one, runs: 2 })).slice(1), [2.5]);
  const both = overlay({ a: queue, b: measured });
  assertClose(stars(both.plot(), "b · measured"), [100, 500, 1.5, 2.5]);
  assertClose(stars(both.plot({ panels: "system", y: "clientLatency.p99" })), [500, 11]);
  assert.doesNotMatch(both.plot({ at: { system: "a" } }).method ?? "", /Stars/);
});

test("`where` limits a model's line, and a narrow plot moves its title into the caption", async () => {
  const result = await study({ system: server(), workload: (p) => workload.poisson(p.rate) })
    .sweep({ rate: [100, 500] })
    .compareWith(mm1, {
      inputs: (p) => ({ arrivalRate: p.rate, serviceTime: 0.001 }),
      map: { clientLatency: "responseTime" },
      tolerance: 0.1,
      where: (p) => p.rate >= 300,
    })
    .run({ ...RUN, operations: 200 });
  for (const chart of [
    result.latencyThroughputPlot({ y: "clientLatency" }),
    result.plot({ y: ["clientLatency"] }),
  ]) {
    const [{ x, y }] = tracesNamed(chart, "model");
    const drawn = x.filter((_, i) => y[i] !== null);
    assertClose([drawn[0], drawn[drawn.length - 1]], [300, 500], 1e-4);
    assert.match(
      chart.withLayout({ width: 336 }).caption,
      /^\w[\w ]+ by (rate|throughput)\. .*Solid lines: simulation\./,
    );
  }
});

test("a plot that the study cannot give says what is missing", () => {
  assert.throws(() => queue.scalingPlot(), /scalingPlot needs a sweep over the number of nodes/);
  assert.throws(() => queue.timelinePlot(), /timelinePlot needs a fault at every point/);
  assert.throws(() => queue.cdfPlot({ at: { rate: 3000 } }), /cdfPlot needs a steady point/);
  assert.throws(() => queue.cdfPlot({ y: "throughput" }), /y must have a value for each request/);
  assert.throws(() => queue.latencyThroughputPlot({ at: { rate: 200 } }), /needs a sweep over the load/);
  assert.throws(() => queue.tailPlot({ serie: "rate" } as never), /serie.*series/);
  assert.throws(() => queue.plot({ y: ["clientLatency", "throughput"] }), /must have the same dimension/);
});

test("an overlay draws each result as a series or a panel, with transformed values and own curves", () => {
  const both = overlay({ a: queue, b: queue });
  const chart = both.plot({
    at: { rate: [200, 500] },
    transform: (latency, p) => (p.system === "b" ? 0.01 - latency : latency),
    curves: { bound: (p) => p.rate * 1e-5 },
  });
  const [[a], [b], [bound]] = ["a · simulated", "b · simulated", "bound · model"].map((name) =>
    tracesNamed(chart, name),
  );
  assertClose(
    b.y,
    a.y.map((latency) => 10 - latency),
  );
  assertClose(
    bound.y,
    bound.x.map((rate) => rate / 100),
  );
  assertClose(tracesNamed(chart, "b · model")[0].y.slice(0, 1), [10 - 1.25]);
  const panels = both.plot({ panels: "system", y: ["clientLatency", "clientLatency.p99"] });
  assert.equal(tracesNamed(panels, "p99 · simulated").length, 2);
  assert.throws(() => overlay({ a: queue }, { name: "rate" }), /rate is already a parameter/);
  assert.throws(
    () => overlay([{ result: queue }, { result: queue }]).plot(),
    /several results have the same parameter values/,
  );
  assert.throws(() => overlay({ a: Promise.resolve(queue) as never }), /add await/);
});
