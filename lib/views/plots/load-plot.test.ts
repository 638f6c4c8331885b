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
  assertClose(ends, [9, 9, 0.2, 0.4]);
  assert.ok("latency-load" in defaultFigures(result));
  assert.throws(() => result.loadPlot({ yScale: "log" } as object), /loadPlot: unknown option/);
});

test("loadPlot needs no option of the run, but an export has the figure only if the load was measured", async () => {
  const result = await raft.run(RUN);
  const loads = viewOf(result.loadPlot()).traces.filter(({ yaxis }) => yaxis === "y2");
  const measured = result.rows.map(({ measures }) => measures.utilization?.mean);
  assert.ok(loads.some(({ y }) => String(y) === String(measured)));
  assert.ok(!("latency-load" in defaultFigures(result)));
});

test("a sweep of fractions of the capacity is drawn against the rate", async () => {
  const station = study(scenario("station", { serviceTime: "10 ms" })).sweep({ load: [0.2, 0.5] });
  const { traces } = viewOf((await station.run(RUN)).loadPlot());
  const highest = Math.max(...traces.flatMap(({ x }) => x as number[]));
  assert.ok(highest > 45 && highest < 55, String(highest));
});
