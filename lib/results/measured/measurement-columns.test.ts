import assert from "node:assert/strict";
import { test } from "node:test";
import {
  type MeasuredScope,
  type MeasurementColumns,
  readMeasurementColumns,
} from "./measurement-columns.ts";

const SCOPE = {
  swept: new Map([
    ["nodes", [3]],
    ["rate", [1]],
  ]),
  metrics: ["commitLatency", "clientLatency", "throughput", "capacity"],
  main: [{ measure: "commitLatency", statistic: "mean" }],
  protocols: ["raft"],
  cases: new Map(),
  by: [],
  groups: { site: ["Oslo"], kind: ["writes"], role: [], tag: [] },
} as unknown as MeasuredScope;

const columnsOf = (headers: string, scope: Partial<MeasuredScope> = {}, options = {}): MeasurementColumns =>
  readMeasurementColumns("table", { ...SCOPE, ...scope }, headers.split(","), options);

/** Writes each metric with the indexes of its value and of its spreads. */
const metricsOf = (headers: string, scope: Partial<MeasuredScope> = {}): string[] =>
  columnsOf(headers, scope).metrics.map(({ metric, value, spreads, group = {} }) =>
    [
      metric,
      ...Object.values(group),
      value.index,
      ...Object.entries(spreads).map(([name, { index }]) => `${name}=${index}`),
    ].join(" "),
  );

const mainOf = (...measures: string[]): Partial<MeasuredScope> => ({
  main: measures.map((measure) => ({ measure, statistic: "mean" })),
});

test("columns are sorted into parameters, row numbers, metrics, and the rest", () => {
  const { parameters, numbering, leftOut, unread, notes } = columnsOf(
    ",replicas,trial,latency,host,rate,os",
    {},
    { columns: { os: null } },
  );
  const indexes = [[...parameters.values()], numbering, leftOut, unread].map((all) =>
    all.map(({ index }) => index),
  );
  assert.deepEqual([indexes, notes], [[[1, 5], [0, 2], [4, 6], [4]], ['column "replicas" read as nodes']]);
  assert.deepEqual(columnsOf("replicas,latency").parameters.get("nodes")?.index, 0);
  assert.deepEqual(metricsOf("latency per request,write QPS"), ["commitLatency 0", "throughput 1"]);
});

test("a spread belongs to the metric that it names, or to the one before it, and a count to all", () => {
  assert.deepEqual(metricsOf("latency,stddev,throughput,stddev,runs"), [
    "commitLatency 0 stddev=1 count=4",
    "throughput 2 stddev=3 count=4",
  ]);
  assert.deepEqual(metricsOf("latency,throughput,latency low,latency high"), [
    "commitLatency 0 low=2 high=3",
    "throughput 1",
  ]);
  assert.deepEqual(metricsOf("latency,min,margin"), ["commitLatency 0 halfWidth=2"]);
  for (const headers of ["latency,stddev", "latency,low", "latency,memory,margin"])
    assert.deepEqual(metricsOf(headers), ["commitLatency 0"]);
  assert.throws(() => metricsOf("latency,throughput,margin"), /may belong to commitLatency or throughput/);
  assert.throws(() => metricsOf("latency,margin,low,high"), /both give the interval/);
  assert.throws(() => metricsOf("latency,mean latency"), /both mean commitLatency; keep the first/);
});

test("a plain latency is the one that another column names, or else the study's default", () => {
  const both = mainOf("commitLatency", "clientLatency");
  assert.deepEqual(metricsOf("client latency,p99", { ...both, plainLatency: "commitLatency" }), [
    "clientLatency 0",
    "clientLatency.p99 1",
  ]);
  assert.deepEqual(metricsOf("latency", { ...both, plainLatency: "clientLatency" }), ["clientLatency 0"]);
  assert.throws(
    () => metricsOf("latency", both),
    /may mean commitLatency or clientLatency; .*latency=clientLatency/,
  );
});

test("a throughput without a load is the capacity, if the study measures only that", () => {
  const peak = mainOf("capacity");
  assert.deepEqual(metricsOf("throughput,commit latency", peak), ["capacity 0"]);
  assert.deepEqual(columnsOf("throughput", peak).notes, ['column "throughput" read as capacity']);
  assert.deepEqual(metricsOf("throughput,peak throughput", peak), ["capacity 1"]);
  assert.deepEqual(metricsOf("rate,throughput", peak), ["throughput 1"]);
});

test("a header may name a group of requests, the longest name first", () => {
  const groups = { ...SCOPE.groups, site: ["East US", "East US 2"], kind: ["reads", "writes"] };
  const split = { ...mainOf("commitLatency", "clientLatency"), groups };
  assert.deepEqual(metricsOf("East US 2 p99,East US", { ...split, by: ["site"] }), [
    "clientLatency.p99 East US 2 0",
    "clientLatency East US 1",
  ]);
  assert.deepEqual(metricsOf("reads,get_ms", { ...split, by: ["kind"] }), ["clientLatency reads 1"]);
  const unitOf = (header: string): string | undefined =>
    columnsOf(header, { ...split, by: ["site"] }).metrics[0].value.unit;
  assert.deepEqual(["p99 East US", "east_us_ms", "east_us_us"].map(unitOf), [undefined, "ms", "us"]);
  assert.throws(() => metricsOf("read_p99_ms", split), /run the study with by=kind/);
});

test("a table without a metric gets a guess at one", () => {
  assert.throws(() => metricsOf("server.latency.p99,host"), /did you mean commitLatency\.p99\?/);
  assert.throws(
    () => metricsOf("zzz"),
    ({ message }: Error) => /zzz=commitLatency/.test(message) && !/did you mean/.test(message),
  );
});
