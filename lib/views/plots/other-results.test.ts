/** Tests the charts of model sweeps and of results that are not studies. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { elections } from "../../analyses/experiments/elections.ts";
import { simulateQueues } from "../../analyses/experiments/queues.ts";
import { publishedTable } from "../../evidence/published/table-plot.ts";
import { mm1 } from "../../models/queueing/mm1.ts";
import { mmc } from "../../models/queueing/mmc.ts";
import { slow } from "../../slow.fixture.ts";
import { overlay } from "../../study/overlay.ts";
import { raftSystem } from "../../study/study.fixture.ts";
import { sweepModel } from "./model-sweep.ts";
import { assertClose, assertSmooth, tracesNamed } from "./plots.fixture.ts";

test("a model sweep is a smooth curve for each series", () => {
  const chart = sweepModel(mm1, { arrivalRate: [100, 200, 400], serviceTime: [0.001, 0.002] }).plot({
    y: "responseTime",
  });
  const [curve] = tracesNamed(chart, "service time = 2 ms · model");
  assertSmooth(curve.x, (rate) => 1 / (500 - rate));
  assertClose(
    curve.y,
    curve.x.map((rate) => 1e3 / (500 - rate)),
  );
  assert.throws(
    () => sweepModel(mm1, { arrivalRate: [1, 2] }, { serviceTime: 0.1 }).plot({ y: "response" }),
    /responseTime/,
  );
});

test("a model sweep marks the saturation point, and can keep to the swept values", () => {
  const sweep = sweepModel(mm1, { arrivalRate: [100, 500, 1700] }, { serviceTime: 0.001 });
  const limit = sweep.plot({ y: "responseTime" }).layout.shapes?.find(({ name }) => name === "saturation");
  assertClose([Number(limit?.x0)], [1000], 1e-4);
  const swept = sweep.plot({ y: "responseTime", along: "swept" });
  const [{ x, y }] = tracesNamed(swept, "model");
  assert.deepEqual(
    x.filter((_, i) => y[i] !== null),
    [100, 500],
  );
  assert.deepEqual(tracesNamed(swept, "model unstable")[0].x, [1700]);
  assert.deepEqual(
    sweep.rows.map(({ outputs }) => outputs?.utilisation),
    [0.1, 0.5, undefined],
  );
});

test("counts stay whole", () => {
  const along = (servers: number[]) =>
    tracesNamed(sweepModel(mmc, { servers }, { arrivalRate: 1, serviceTime: 0.5 }).plot(), "model")[0].x;
  assert.deepEqual(along([3, 5, 9]), [3, 4, 5, 6, 7, 8, 9]);
  const many = along([1, 100]);
  assert.ok(many.length > 30 && many.every(Number.isInteger));
});

slow("results of one point each are drawn over the parameters that the caller gives", () => {
  const entries = [3, 5].map((nodes) => ({
    point: { nodes },
    result: elections({ system: raftSystem(nodes), elections: 20, seed: 1 }),
  }));
  const chart = overlay(entries).plot({ quantiles: ["mean", "p50"] });
  assertClose(
    tracesNamed(chart, "p50 · simulated")[0].y,
    entries.map(({ result }) => 1e3 * result.electionTime.quantile(0.5).mean),
  );
  const [terms] = tracesNamed(overlay(entries).plot({ y: "terms" }), "simulated");
  assertClose(
    terms.y,
    entries.map(({ result }) => result.terms().mean),
  );
  const queue = simulateQueues({ arrivalRate: 1, serviceTime: 0.5 }, { seed: 1, customers: 200 });
  assert.throws(() => overlay({ a: entries[0].result, b: queue }), /must be of the same kind/);
  assert.throws(() => overlay(entries).plot({ y: "lossRate" }), /electionTime/);
});

test("a published table is drawn in the units that its columns name", () => {
  const table = publishedTable("redis_failover_measured");
  const chart = table.plot({
    x: "down_after_ms",
    y: "outage_mean_s",
    series: "failure",
    model: (row) => row.down_after_ms / 1000 + 1,
  });
  const killed = table.rows.filter(({ failure }) => failure === "kill");
  const [measured] = tracesNamed(chart, "kill · measured");
  assertClose(
    measured.x,
    killed.map((row) => Number(row.down_after_ms) / 1000),
  );
  assertClose(
    measured.y,
    killed.map((row) => Number(row.outage_mean_s)),
  );
  assertClose(
    tracesNamed(chart, "kill · model")[0].y,
    measured.x.map((seconds) => seconds + 1),
  );
});
