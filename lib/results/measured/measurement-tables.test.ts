/** Result tables that were not written for Protolab load, and the result lists what was left out. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sampleFiles } from "../../input/sample-files.fixture.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { slow } from "../../slow.fixture.ts";
import { StudyResult } from "../../study/study-result.ts";
import { defaultFigures } from "../../views/plots/result-figure-set.ts";
import { QUICK, withFastModel } from "../two-systems.fixture.ts";
import type { MeasurementOptions } from "./measurements.ts";

const base = await withFastModel.run(QUICK);
const write = sampleFiles();
const RATES = [{ rate: 100 }, { rate: 200 }];

function load(
  text: string,
  options: MeasurementOptions = {},
  points: readonly PointShape[] = RATES,
): StudyResult {
  const rows = points.map((point) => ({ ...base.rows[0], point }));
  return new StudyResult(base.study, rows, base.facts).withMeasurements(write(text), options);
}

/** Returns each measurement as its point's values, its metric without the latency's name, and its mean. */
const values = (...input: Parameters<typeof load>): string[] =>
  load(...input).measurements.map(
    ({ point, metric, mean }) => `${Object.values(point)} ${metric.replace("commitLatency", "")} ${mean}`,
  );

test("a wide table with empty cells loads, and the result lists what was left out", () => {
  const text = [
    "date,rate,errors,mean_ms,stddev,min_ms,p99_ms,p95_ms",
    "2026-03-01,100,0,1.1,0.4,0.8,2.3,",
    "2026-03-02,200,4,1.7,0.5,0.9,,NaN",
    "2026-03-02,,4,1.9,0.5,0.9,3,",
  ].join("\n");
  assert.deepEqual(values(text), ["100  0.0011", "100 .p99 0.0023", "200  0.0017"]);
  const shown = String(load(text).table()).replace(/\s+/g, " ");
  assert.match(shown, /table\.csv: columns left out: "date", "errors", "stddev", "min_ms"/);
  assert.match(shown, /cells without a number left out: 2 in "p95_ms", 1 in "p99_ms"/);
  assert.match(shown, /rows without a parameter's value left out: 1 in "rate"/);
});

slow("rows that differ in a setting are not averaged, and each remedy works", () => {
  const text = "db,rate,max_ms,bytes,latency_ms\netcd,100,9,81234,1\netcd,100,7,80977,2\nzk,100,8,79001,6";
  assert.throws(
    () => load(text),
    /csv:4: rows of \{"rate":100\} differ in column "db" \("etcd" and "zk"\); .*--where db=etcd.*--skip db/,
  );
  assert.deepEqual(values(text, { where: { db: "etcd" } }), ["100  0.0015"]);
  assert.match(load(text, { where: { db: "etcd" } }).assumptions.join(), /1 of 3 rows left out by db=etcd/);
  assert.deepEqual(values(text, { columns: { db: null } }), ["100  0.003"]);
  assert.match(
    load(text, { columns: { db: null } }).assumptions.join(),
    /averaged rows that differ in "db", "max_ms", "bytes"/,
  );
  assert.throws(() => load(text, { where: { db: "redis" } }), /no row has db=redis .*"etcd", "zk"/);
  assert.throws(() => load("max_batch,rate,latency_ms\n1,100,1\n8,100,2"), /differ in column "max_batch"/);
  assert.throws(
    () => load("db,op,rate,latency_ms\na,get,100,1\na,put,100,2\nb,get,100,3"),
    /--where op=get --where db=a /,
  );
  assert.throws(
    () => load("net_latency,rate,latency_ms\n1,100,1\n8,100,2"),
    /differ in column "net_latency"/,
  );
  assert.deepEqual(values("f,rate,latency_ms\n0.50,100,1\n1,100,2", { where: { f: 0.5 } }), ["100  0.001"]);
});

test("select chooses among columns, and unit applies to times without one", () => {
  const text = "rate,median,p50,p99\n100,1,2,3";
  assert.throws(() => load(text), /both mean commitLatency.p50; .*--skip p50/);
  assert.deepEqual(values(text, { select: ["p50"], unit: "us" }), ["100 .p50 0.000002"]);
  assert.throws(() => load(text, { select: ["p90"] }), /unknown column "p90"/);
});

test("the usual headers of benchmarks name a metric", () => {
  for (const header of ["throughput (tx/s)", "tps", "tput", "throughput_ops_sec", "Requests/sec", "avg_thpt"])
    assert.deepEqual(values(`rate,${header}\n100,99`), ["100 throughput 99"], header);
  for (const header of ["ktps", "tput (Ktxn/s)"])
    assert.deepEqual(values(`rate,${header}\n100,2`), ["100 throughput 2000"], header);
  for (const header of ["99%", "99%-tile", "99th %ile", "lat_99", "tp99", "99% latency"])
    assert.deepEqual(values(`rate,${header}\n100,2ms`), ["100 .p99 0.002"], header);
  assert.throws(() => load("rate,put/s\n100,99"), /--rename put\/s=throughput/);
  assert.deepEqual(values("rate,tput,throughput (MB/s)\n100,99,7"), ["100 throughput 99"]);
});

test("clients match closed arrivals, and a protocol matches the system", () => {
  const closed = [{ arrivals: "closed:1" }, { arrivals: "closed:8" }];
  assert.deepEqual(values("clients,avg latency (ms)\n1,1.11\n8,1.25", {}, closed), [
    "closed:1  0.00111",
    "closed:8  0.00125",
  ]);
  const systems = [{ system: "multi-paxos" }, { system: "raft" }];
  assert.deepEqual(values("protocol,latency_ms\nMultiPaxos,1\nRaft,2\nRaft+,3", {}, systems), [
    "multi-paxos  0.001",
    "raft  0.002",
    "Raft+  0.003",
  ]);
});

test("a curve of latency against throughput has a point for each row", () => {
  const text = "clients,throughput,latency (ms)\n1,100,1.1\n2,190,1.2";
  assert.deepEqual(values(text), ["100 throughput 100", "100  0.0011", "190 throughput 190", "190  0.0012"]);
  assert.match(load(text).assumptions.join(), /rate of each row is taken to be its throughput/);
  assert.throws(() => load("db,tput,latency_ms\netcd,100,1\nzk,190,2"), /differ in column "db"/);
  assert.throws(() => load("get_tput,latency_ms\n100,1"), /--rename get_tput=throughput/);
});

test("measured latencies are drawn against their throughputs, for open and closed loops", () => {
  const text = "clients,tput,latency_ms\n1,123,1.1\n8,456,1.2";
  for (const points of [RATES, [{ arrivals: "closed:1" }, { arrivals: "closed:8" }]]) {
    const figure = defaultFigures(load(text, {}, points))["latency-throughput"];
    assert.match(JSON.stringify(figure.data), /"x":\[123,456\]/);
  }
});

test("a comment's unit applies only to the columns that it describes", () => {
  for (const comment of ["warm-up (s): 10", "duration in s", "p99 in ms"])
    assert.throws(
      () => load(`# ${comment}\nrate,mean,p99\n100,1.1,2`),
      /column "mean" needs a unit/,
      comment,
    );
  assert.deepEqual(values("# mean in us, p99 in ms\n# rate in kops/s\nrate,mean,p99\n0.1,900,2.5"), [
    "100  0.0009",
    "100 .p99 0.0025",
  ]);
});

test("the suggested filter has no condition that it does not need", () => {
  const text = "notes,db,rate,latency_ms\n,a,100,1\nagain,a,200,2\n,b,100,3\nslow,b,200,4";
  assert.throws(() => load(text), /choose rows with --where db=a \(/);
  assert.deepEqual(values(text, { where: { db: "a" } }), ["100  0.001", "200  0.002"]);
  const hosts = "host,db,rate,latency_ms\nh1,a,100,1\nh2,a,200,2\nh3,b,100,3\nh4,b,200,4";
  assert.throws(() => load(hosts), /column "db" .* choose rows with --where db=a \(/);
});

test("a comment may be the header, and other comments are not rows", () => {
  for (const gap of [", ", " ", "\t"]) {
    const text =
      "# op|rate|mean (ms)\n# git sha: 1f\nput|100|1\n# again, a, day, later\nput|100|1\nput|200|2";
    assert.deepEqual(values(text.replaceAll("|", gap)), ["100  0.001", "200  0.002"]);
  }
  assert.deepEqual(values("# rate mean_ms\n100 1\n200 2"), ["100  0.001", "200  0.002"]);
  assert.deepEqual(values("# a, b, c\nrun,rate,mean_ms\n#1,100,1\n# 2,100,9\n#3,100,3"), ["100  0.002"]);
});

test("a table without a header has numbered columns and keeps its first row", () => {
  const text = "# latency in ms\n100, 1.5, 7\n200, 2.5, 8";
  assert.throws(() => load(text), /csv:2: table has no header.*--rename 1=rate --rename 2=commitLatency/);
  assert.deepEqual(values(text, { columns: { 1: "rate", 2: "commitLatency" } }), [
    "100  0.0015",
    "200  0.0025",
  ]);
  assert.deepEqual(values("0,1\n100,2", { columns: { 0: "rate", 1: "mean_ms" } }), ["100  0.002"]);
  const systems = [{ system: "raft" }, { system: "zab" }];
  assert.deepEqual(values("protocol,1,2\nraft,5,6", { columns: { 2: "mean_ms" } }, systems), ["raft  0.006"]);
});

test("the suggested value of a parameter is readable and works", () => {
  const points = [{ rtt: 100 * 1e-6 }, { rtt: 200 * 1e-6 }];
  assert.throws(() => load("op,mean_ms\nput,1", {}, points), /--at rtt=100us /);
  assert.deepEqual(
    load("op,mean_ms\nput,1", { at: { rtt: "100us" } }, points).measurements[0].point,
    points[0],
  );
});

test("a one-way latency is a setting, and its error shows the point without rounding noise", () => {
  assert.throws(
    () => load("one_way_latency,mean_ms\n1,3\n2,5", {}, [{ rtt: 100 * 1e-6 }]),
    /rows of \{"rtt":0.0001\} differ in column "one_way_latency"/,
  );
});

slow("words that change nothing do not hide a metric, and advice names no unrelated column", () => {
  const header = "rate,Average write QPS,Average latency per request,Average server RSS";
  assert.deepEqual(values(`${header}\n100,99,1.5ms,50 MB`), ["100 throughput 99", "100  0.0015"]);
  assert.deepEqual(values("rate,write tput,throughput\n100,50,99"), ["100 throughput 99"]);
  assert.throws(
    () => values("rate,Average read QPS,RSS\n100,99,50 MB"),
    /--rename 'Average read QPS=throughput'/,
  );
  assert.throws(() => values("rate,Average server RSS\n100,50 MB"), /--rename '?COLUMN=/);
});

test("a rate is converted from the unit of its heading, comment, or cell", () => {
  for (const header of ["throughput (req/min)", "rpm", "tpmC", "throughput_per_min", "Requests per minute"])
    assert.deepEqual(values(`rate,${header}\n100,5940`), ["100 throughput 99"], header);
  assert.deepEqual(values("rate,throughput (x1000)\n100,0.099"), ["100 throughput 99"]);
  assert.deepEqual(values("rate (req/min),tput (req/min)\n6k,5.94k"), ["100 throughput 99"]);
  assert.deepEqual(values("# tput in requests per hour\nrate,tput\n100,356400"), ["100 throughput 99"]);
  assert.deepEqual(values("rate,tput\n1/min,1/min\n6000,5940"), ["100 throughput 99"]);
  assert.deepEqual(values("rate,put/min\n100,5940", { columns: { "put/min": "throughput" } }), [
    "100 throughput 99",
  ]);
});

test("an unknown unit of a rate is rejected, unless the new name states one", () => {
  for (const header of ["tput (req/month)", "tput (bogus)", "tput (x60)", "tput_MB_per_s"]) {
    const renamed = (name: string): string[] =>
      values(`rate,${header}\n100,99`, { columns: { [header]: name } });
    assert.throws(() => renamed("throughput"), /csv:2: column ".*" has unknown unit/, header);
    assert.deepEqual(renamed("throughput (1/s)"), ["100 throughput 99"]);
  }
  assert.throws(() => load("# tput in req/month\nrate,tput\n100,99"), /unknown unit "req\/month"/);
});

test("a row of merged titles above the header changes nothing", () => {
  const table = "rate,latency (ms),p99 (ms),throughput (ops/s)\n100,0.6,0.9,99\n200,0.7,1.1,198";
  for (const titles of ["Setup,Results,,", "Setup,Latency,,Load", ",Results,,"])
    assert.deepEqual(values(`${titles}\n${table}`), values(table), titles);
  assert.throws(() => load("rate,tput\n100,99\n200,a,b"), /row must have 2 fields, got 3$/);
});
