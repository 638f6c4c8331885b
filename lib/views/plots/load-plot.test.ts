import assert from "node:assert/strict";
import { test } from "node:test";
import { viewOf } from "../../charts/svg/view.ts";
import { scenario, study } from "../../index.ts";
import { assertClose } from "./plots.fixture.ts";
import { defaultFigures } from "./result-figure-set.ts";

const RUN = { seed: 1, runs: 2, operations: 200, warmUp: 20, workers: 1, progress: false, warn() {} };
const LINKS = {
  hardware: "ideal",
  transport: "ideal",
  rtt: "2 ms",
  bandwidth: "100 Mbit/s",
  payload: "12.5 kB",
};
const raft = study(scenario("raft", { ...LINKS, arrivals: "deterministic" })).sweep({ rate: [100, 200] });

test("latency and load are two panels, in which a line means the same", async () => {
  // The latency's formula is far off, and the load's is right.
  const result = await raft
    .compareWith("commitLatency = 9 ms\nutilization = rate * (nodes - 1) * payload / bandwidth")
    .run({ ...RUN, measure: ["commitLatency", "utilization"] });
  const { traces } = viewOf(result.loadPlot());
  const models = traces.filter(({ line }) => ![undefined, "solid"].includes(line.dash));
  assert.deepEqual([...new Set(models.map(({ yaxis }) => yaxis))], ["y", "y2"]);
  const ends = models.flatMap(({ y }) => [y[0], y.at(-1)]) as number[];
  assertClose(ends, [9, 9, 20, 40]);
  assert.ok("latency-load" in defaultFigures(result));
  assert.throws(() => result.loadPlot({ yScale: "log" } as object), /loadPlot: unknown option/);
});

test("the load needs no option of the run, in a figure or in an export", async () => {
  const result = await raft.run(RUN);
  const [simulated] = viewOf(result.loadPlot()).traces.filter(
    ({ yaxis, mode }) => yaxis === "y2" && mode.includes("markers"),
  );
  assertClose(
    simulated.y as number[],
    result.rows.map(({ measures }) => 100 * Number(measures.utilization?.mean)),
  );
  assert.ok("latency-load" in defaultFigures(result));
});

test("the default model's load is drawn up to its saturation", async () => {
  const result = await study(scenario("raft", LINKS))
    .sweep({ rate: [100, 200, 600] })
    .run(RUN);
  const [model] = viewOf(result.loadPlot()).traces.filter(
    ({ yaxis, name, y }) => yaxis === "y2" && /model$/.test(name) && y.length > 2,
  );
  assert.ok(Math.abs(Number(model.y[0]) - 20) < 1, String(model.y));
  const loads = viewOf(result.loadPlot()).traces.filter(
    ({ yaxis, name }) => yaxis === "y2" && /simulated$/.test(name),
  );
  assert.deepEqual([...new Set(loads.flatMap(({ x }) => x))], [100, 200]);
});

test("each bandwidth has a column, with the latency above a linear load, and each size a color", async () => {
  const { bandwidth: _, ...links } = LINKS;
  const axes = { bandwidth: [1e8, 1e10], nodes: [3, 5], rate: [20, 200] };
  const result = await study(scenario("raft", links))
    .sweep(axes)
    .run({ ...RUN, operations: 60 });
  for (const width of [860, 380]) {
    const chart = result.loadPlot({ width });
    const { xaxis, xaxis2, xaxis3, xaxis4, yaxis, yaxis3, yaxis4 } = chart.layout;
    assert.deepEqual([xaxis3?.domain, xaxis4?.domain], [xaxis?.domain, xaxis2?.domain]);
    assert.ok(Number(yaxis3?.domain?.[1]) < Number(yaxis?.domain?.[0]));
    assert.deepEqual([yaxis3?.type, yaxis3?.range?.[0], yaxis4?.matches], ["linear", 0, "y3"]);
    const drawn = viewOf(chart).traces.filter(({ mode, x }) => mode.includes("markers") && x[0] !== null);
    const colors = (axis: string): unknown[] => [
      ...new Set(drawn.filter(({ yaxis }) => yaxis === axis).map(({ legendgroup }) => legendgroup)),
    ];
    for (const axis of ["y", "y2", "y3", "y4"]) assert.deepEqual(colors(axis), ["3", "5"]);
    // Five nodes send four copies of 12.5 kB, which fill 100 Mbit/s for 4 ms.
    const loads = drawn.filter((one) => one.yaxis === "y3" && one.legendgroup === "5").flatMap(({ y }) => y);
    assert.ok(Math.abs(Number(loads[0]) / 8 - 1) < 0.3, String(loads));
  }
});

test("a sweep of fractions of the capacity is drawn against the rate", async () => {
  const station = study(scenario("station", { serviceTime: "10 ms" })).sweep({ load: [0.2, 0.5] });
  const { traces } = viewOf((await station.run(RUN)).loadPlot());
  const highest = Math.max(...traces.flatMap(({ x }) => x as number[]));
  assert.ok(highest > 45 && highest < 55, String(highest));
});

test("measured latencies are not called hidden because they lack a load", async () => {
  const result = (await raft.run(RUN)).withMeasurements([{ rate: 100, commitLatency: 0.003 }]);
  const { caption } = result.loadPlot();
  assert.doesNotMatch(caption, /not shown/);
  assert.equal(caption.match(/confidence intervals/g)?.length, 1, caption);
});

test("the caption says what is busy, also if that differs between the points", async () => {
  const captionWith = async (payload: number[]): Promise<string> =>
    (
      await study(scenario("raft", { rate: 100, transport: "ideal" }))
        .sweep({ payload })
        .run(RUN)
    ).loadPlot().caption;
  assert.match(await captionWith([100, 200]), /The busiest resource is the CPU of node 0/);
  assert.match(await captionWith([100, 20_000]), /Utilization is of each point's busiest resource/);
});
