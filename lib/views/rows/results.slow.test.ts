/** Tests that the figures of results show their tables, also as records, after loading, and with a later model. */

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { sized } from "../../cases.fixture.ts";
import { unitFactor } from "../../charts/axis.ts";
import type { Chart } from "../../charts/chart.ts";
import { viewOf } from "../../charts/svg/view.ts";
import { asMimeBundle } from "../../notebook/mime.ts";
import { withShownModels } from "../../results/shown-models.ts";
import { formula } from "../../scenario/formula.ts";
import { type ScenarioSettings, scenario } from "../../scenario/scenario.ts";
import { costly } from "../../slow.fixture.ts";
import { loadResult } from "../../study/stored-result.ts";
import { study } from "../../study/study.ts";
import type { StudyResult } from "../../study/study-result.ts";
import { studyPlot } from "../plots/main-figure.ts";
import { assertClose, tracesNamed } from "../plots/plots.fixture.ts";
import { defaultFigures } from "../plots/result-figure-set.ts";
import { dataTable } from "../tables/data-table.ts";
import { plot } from "./plot.ts";

const RUN = { seed: 1, workers: 1, progress: false } as const;
const SHORT = { runs: 5, operations: 600, warmUp: 50 };
const subject = (names: string | string[], settings: ScenarioSettings, axes: object, faults: string[] = []) =>
  study(scenario(names, { ...SHORT, ...settings }, faults)).sweep(axes);
const grid = subject("raft", { clients: "leader" }, { nodes: [3, 5], rate: [100, 1000, 100_000] });
const result = await grid.run(RUN);

/** Returns every coordinate in a chart of times, in seconds. */
function timesIn(chart: Chart): number[] {
  const [, unit = ""] = /latency \[(.*?)\]/.exec(JSON.stringify(chart.layout)) ?? [];
  return viewOf(chart).traces.flatMap(({ x, y }) =>
    [...x, ...y].map((at) => Number(at) * unitFactor("test", unit, "time")),
  );
}

test("over random sweeps, the figure has every value and prediction of the table, and the export has that figure", async () => {
  let state = 7;
  const pick = <T>(list: readonly T[]): T => {
    state = (state * 48_271) % 2_147_483_647;
    return list[state % list.length];
  };
  const axes = [
    { nodes: [3, 5, 7] },
    { rtt: [0.001, 0.02] },
    { payload: [100, 1e4, 2e4] },
    { rate: [100, 500, 90_000] },
    { fsync: [1e-4, 1e-3] },
  ];
  for (let i = 0; i < sized(3, 100); i++) {
    const systems = pick([["raft"], ["chain"], ["raft", "multi-paxos"], ["zab"]]);
    const swept = Object.assign(
      {},
      ...Array.from({ length: pick([1, 2, 3]) - systems.length + 1 || 1 }, () => pick(axes)),
    );
    const measure = pick(["commitLatency", "clientLatency"]) + pick(["", ".p99", ".p50"]);
    const own = subject(systems, { measure }, swept);
    const one = (await (pick([0, 1, 2]) ? own : own.compareWith(`${measure} = 2 * rtt`)).run(
      RUN,
    )) as StudyResult;
    const chart = one.plot();
    const label = JSON.stringify([systems, swept, measure]);
    const drawn = timesIn(chart);
    for (const { estimate, prediction, state: outcome } of withShownModels(one).records())
      for (const value of outcome === "steady" ? [estimate, prediction].filter(Number.isFinite) : [])
        assert.ok(
          drawn.some((at) => Math.abs(at / value - 1) < 1e-9),
          `${label}: ${value}`,
        );
    assert.deepEqual(JSON.stringify(Object.values(defaultFigures(one))[0]), JSON.stringify(chart), label);
    assert.match(
      JSON.stringify(chart.layout),
      measure.includes(".") ? /(?:p99|median) c\w+ latency/ : /latency/,
    );
  }
});

test("records stay a table and a chart after filtering, grouping, and a derived column", () => {
  const five = result.records().filter((record) => record.nodes === 5);
  const own = five.map((record) => ({ ...record, inRtts: record.estimate / 0.0005 }));
  const textOf = (value: unknown): string =>
    String((asMimeBundle(value) as Record<string, unknown>)["text/plain"]);
  assert.match(
    textOf(own),
    /^nodes +rate \[1\/s\] +metric +estimate \[µs\] .* inRtts\n.*\n.* 1\.1\n.* 1\.102\n.*unstable .* –$/,
  );
  assert.match(textOf(own), / [+-]\d+(\.\d+)?% /, "the model's error is a signed percentage");
  assert.match(textOf({ 5: five }), /^5:\nnodes/);
  assert.deepEqual(Object.getOwnPropertySymbols({ ...five[0] }), []);
  assert.deepEqual(
    tracesNamed(plot(own, { y: "inRtts" }), "simulated")[0].y,
    own.slice(0, 2).map(({ inRtts }) => inRtts),
  );
  assert.deepEqual(plot(five).data, result.plot({ at: { nodes: 5 } }).data);
  const scaled = plot(five.map((record) => ({ ...record, estimate: 1000 * record.estimate })));
  assert.equal(scaled.layout.yaxis?.title?.text, "estimate", "an overwritten estimate has no unit");
});

test("a later model gets the verdicts that it would have had in the study, and one neutral line", async () => {
  for (const text of ["commitLatency = rtt", "commitLatency = rtt + k * nodes; k = ? us"]) {
    const model = formula("Naive", text);
    const later = result.compareWith(model);
    const before = await grid.compareWith(model).run(RUN);
    const judged = (one: typeof result): unknown[] =>
      one.records({ model: "naive" }).map(({ prediction, verdict }) => [prediction, verdict]);
    assert.deepEqual(judged(later), judged(before));
  }
  const lines = tracesNamed(
    result.compareWith(formula("Naive", "commitLatency = rtt")).plot(),
    "Naive · model",
  );
  assert.deepEqual(
    lines.map((one) => (one as { line?: { color: string } }).line?.color),
    ["#222222"],
  );
  assert.equal(result.study.compared.length, 1);
});

test("a crash sweep leads with the outage, also after it was loaded again", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-loaded-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const clients = { rate: 200, clients: "node 1", retry: "100 ms", warmUp: 0 };
  const crashed = await subject(["raft", "zab"], clients, { nodes: [3, 5] }, [
    "crash node=leader at=1s lasts=1s",
  ]).run(RUN);
  await crashed.export(folder, { formats: ["json"], onFile: () => {} });
  for (const one of [crashed, loadResult(folder)])
    assert.equal(one.plot().layout.yaxis?.title?.text, "mean outage [ms]");
  assert.deepEqual(loadResult(folder).table().cells, crashed.table().cells);
  assert.throws(() => loadResult(join(folder, "none")), /none: cannot be read/);
});

test("a default model that is flat along a setting leaves table and figure, but not the records", async () => {
  const timed = await subject("balancer", { servers: 20, rate: 200 }, { tryTimeout: [0.05, 0.1] }).run(RUN);
  assert.doesNotMatch(String(timed.table()), /verdict/);
  assert.deepEqual(
    timed.plot().data.filter(({ name }) => name?.includes("model")),
    [],
  );
  assert.deepEqual(withShownModels(timed).assumptions, timed.assumptions);
  assert.ok(timed.records().every(({ prediction }) => prediction > 0));
  const modes = await subject(
    "primary-backup",
    { fsync: "1 ms", rate: 100 },
    { mode: ["asynchronous", "synchronous"] },
  ).run(RUN);
  assert.match(String(modes.table()), /verdict/);
  assert.doesNotMatch(modes.plot().caption, /No model|ignores/);
});

test("two settings are pivoted into one LaTeX table, sizes keep their unit, and panels share their axis", async () => {
  const sizes = await subject(
    "raft",
    { rate: 10 },
    { nodes: [3, 5, 7], payload: ["100 kB", "200 kB"], rtt: [0.001, 0.1] },
  ).run(RUN);
  assert.match(JSON.stringify(sizes.plot()), /payload = 100 kB/);
  assert.equal(sizes.plot().layout.yaxis2?.matches, "y");
  const latex = result.table().latex();
  assert.equal(latex.match(/begin\{tabular/g)?.length, 1);
  assert.match(latex, /^100 & \S+ \$\\pm\$ \S+ & \S+ \$\\pm\$ \S+ \\\\$/m);
});

test("a loaded result draws a later formula only where it knows the system", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-loaded-"));
  t.after(() => rmSync(folder, { recursive: true }));
  await (await subject("raft", { rate: 100 }, { rtt: [0.001, 0.01, 0.05] }).run(RUN)).export(folder, {
    formats: ["json"],
    onFile: () => {},
  });
  const chart = loadResult(folder)
    .compareWith(formula("Later", "commitLatency = rtt"))
    .plot({ x: "rtt", yUnit: "ms" });
  const [{ x, y }] = tracesNamed(chart, "Later · model");
  assert.deepEqual(
    [x, y],
    [
      [1, 10, 50],
      [1, 10, 50],
    ],
  );
});

test("a derived column keeps its records' warnings, and every requested percentile is drawn", async () => {
  const settings = { transport: "tcp", rate: 100, measure: "commitLatency.p50,commitLatency.p99" };
  const lossy = await subject("raft", settings, { packetLoss: [0.01, 0.02, 0.04] }).run(RUN);
  const own = lossy.records().map((record) => ({ ...record, doubled: 2 * record.estimate }));
  assert.match(plot(own, { y: "doubled" }).caption, /Warning: latencies are lower bounds/);
  assert.deepEqual(
    dataTable(own)
      .columns.map(({ heading }) => heading)
      .slice(0, 2),
    ["packetLoss", "metric"],
  );
  for (const name of ["p50", "p99"])
    assert.equal(tracesNamed(lossy.plot(), `${name} · simulated`)[0].x.length, 3);
});

test("errors are drawn in percent", () => {
  const records = result.records();
  assertClose(
    tracesNamed(plot(records, { y: "error" }), "5 · simulated")[0].y,
    records.slice(3, 5).map(({ error }) => 100 * error),
  );
});

test("the legend tells a user's model from the default one", () => {
  const chart = result.compareWith(formula("Naive", "commitLatency = rtt")).plot({ at: { nodes: 3 } });
  const keys = viewOf(chart).traces.filter(({ showlegend }) => showlegend);
  assert.deepEqual(
    keys.map(({ name }) => name),
    ["default model", "Naive"],
  );
  const dashes = ["model", "Naive · model"].map(
    (name) => viewOf(chart).traces.find((one) => one.name === name)?.line.dash,
  );
  assert.deepEqual(
    keys.map(({ line }) => line.dash),
    dashes,
  );
  assert.notEqual(dashes[0], dashes[1]);
});

test("the groups of by=site are named as clients", async () => {
  const settings = { testbed: "regions", rate: 100, by: "site" };
  const bySite = await subject("raft", settings, { payload: [100, 1000, 10_000] }).run(RUN);
  assert.equal(tracesNamed(bySite.plot(), "clients in Tokyo · simulated")[0].x.length, 3);
});

test("an unsettled point is marked, and its value does not set the scale", () => {
  const [first, second, ...others] = result.rows;
  const rows = [first, { ...second, state: "unsettled" }, ...others];
  const chart = studyPlot(Object.create(result, { rows: { value: rows } }), { at: { nodes: 3 } });
  assert.deepEqual(
    ["simulated", "without a value"].map((name) => tracesNamed(chart, name)[0].x),
    [[100], [1000]],
  );
});

costly("the chart of errors has every point that the table compares", async () => {
  const settings = { testbed: "regions", nodes: 5, rate: 100, measure: "clientLatency.p99" };
  const both = await subject(["raft", "epaxos"], settings, { conflictRate: [0, 0.1, 1] }).run(RUN);
  const drawn = viewOf(both.comparisonPlot()).traces.flatMap(({ mode, x }) => (mode === "markers" ? x : []));
  assertClose(
    drawn.map(Number),
    withShownModels(both)
      .records()
      .flatMap(({ error, verdict }) => (verdict === null ? [] : 100 * error)),
  );
});

test("a table with measurements and their errors stays whole in a column", async () => {
  const closed = await subject(["raft", "chain"], { users: 4 }, { nodes: [3, 5] }).run(RUN);
  const measured = closed.withMeasurements(
    closed
      .records({ metrics: "throughput" })
      .map(({ system, nodes, estimate }) => ({ system, nodes, throughput: 1.02 * estimate })),
  );
  const latex = measured.table({ columns: ["throughput", "measured", "error"] }).latex({ width: "column" });
  assert.equal(latex.match(/begin\{tabular\}\{/g)?.length, 1);
});
