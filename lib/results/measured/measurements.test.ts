/** Measurements of a real system are read without guessing. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import type { PointValue } from "../../measure/planning/points.ts";
import { StudyResult } from "../../study/study-result.ts";
import { QUICK, withFastModel } from "../two-systems.fixture.ts";
import type { Measurement, MeasurementOptions } from "./measurements.ts";

const result = await withFastModel.run(QUICK);
const folder = mkdtempSync(join(tmpdir(), "measurements-"));
after(() => rmSync(folder, { recursive: true }));
const FAST = { at: { server: "Fast" } };

function read(text: string, options: MeasurementOptions = FAST): readonly Measurement[] {
  const path = join(folder, "real.csv");
  writeFileSync(path, text);
  return result.withMeasurements(path, options).measurements;
}

/** Returns each measurement's mean and bounds in milliseconds. */
const inMs = (list: readonly Measurement[]): (number | null)[][] =>
  list.map(({ mean, low, high }) =>
    [mean, low, high].map((x) => (x === null ? null : Number((1e3 * x).toFixed(3)))),
  );

test("columns are matched by name, and points need not have been swept", () => {
  assert.deepEqual(result.measurements, []);
  const rest = { low: null, high: null, count: 1, label: "measured" };
  assert.deepEqual(read("Server,Rate (req/s),latency (ms),p99_us\nfast,150,3.1,9000\n", {}), [
    { point: { server: "Fast", rate: 150 }, metric: "commitLatency", mean: 0.0031, ...rest },
    { point: { server: "Fast", rate: 150 }, metric: "commitLatency.p99", mean: 0.009, ...rest },
  ]);
});

test("usual spellings of a header name the same metric", () => {
  const spellings = {
    commitLatency: [
      "latency_ms",
      "avgLatencyMs",
      "Mean latency [ms]",
      "response time in ms",
      "commit_latency_msec",
    ],
    "commitLatency.p99": ["p99 (ms)", "latency_p99_ms", "99th percentile latency (ms)", "P99 Latency (ms)"],
    "commitLatency.p99.9": ["p999_ms", "p99.9 (ms)", "p99_9_ms"],
    "clientLatency.p50": ["median client latency (ms)", "clientLatency.p50 [ms]"],
  };
  for (const [metric, headers] of Object.entries(spellings))
    for (const header of headers) {
      const [one] = read(`rate,${header}\n100,2\n`);
      assert.deepEqual([one.metric, one.mean], [metric, 0.002], header);
    }
  assert.equal(read("rate,CPU utilization (%)\n100,0.5")[0].mean, 0.005);
  for (const header of ["throughput (kops/s)", "throughput_kops"])
    assert.equal(read(`rate,${header}\n100,2\n`)[0].mean, 2000);
});

test("every form of an error gives the same t interval", () => {
  // The mean of 9, 10, and 11 has the half-width t(0.975, 2) / √3 = 4.303 / 1.732 = 2.484.
  const files = [
    "rate,run,latency (ms)\n100,1,9\n100,2,10\n100,3,11",
    "rate,latency\n100,9 ms\n100,0.01 s\n100,11000us",
    "rate,latency (ms),stddev,n\n100,10,1,3",
    "rate,n,latency_ms,latency_ms_sem\n100,3,10,0.57735",
    "rate,latency (ms),low,high\n100,10,7.516,12.484",
    "rate,latency (ms),± (us)\n100,10,2484",
    "rate,latency_ms,error_ms\n100,10,2.484",
    ",rate,latency_ms\n0,100,9\n1,100,10\n,rate,latency_ms\n0,100,11",
    "rate,latency\n100,10 ± 2.484 ms",
    "rate,latency\n100,10ms +/- 2484us",
    "\ufeffTimes in ms\r\nrate;latency;ci95\r\n100;10,0;2,484\r\n",
  ];
  for (const file of files) assert.deepEqual(inMs(read(file)), [[10, 7.516, 12.484]], file);
  assert.equal(read(files[0])[0].count, 3);
});

test("the columns option renames and skips columns", () => {
  const columns = { load: "rate", "t (ms)": "clientLatency", host: null };
  const [one] = read("load,t (ms),host\n100,2,a", { ...FAST, columns, label: "EC2" });
  assert.deepEqual(
    [one.point, one.metric, one.mean, one.label],
    [{ server: "Fast", rate: 100 }, "clientLatency", 0.002, "EC2"],
  );
});

test("rows in code use SI units, and a second experiment needs its own label", () => {
  const rows = [{ server: "Slow", rate: 100, commitLatency: 0.002, p99_ms: 7 }];
  const once = result.withMeasurements(rows);
  assert.deepEqual(
    inMs(once.measurements).map(([mean]) => mean),
    [2, 7],
  );
  assert.throws(() => once.withMeasurements(rows), /twice; give each experiment its own label/);
  assert.equal(once.withMeasurements(once.measurements, { label: "again" }).measurements.length, 4);
});

test("whatever would need a guess gets one line with the file and line", () => {
  const mistakes: readonly (readonly [string, RegExp])[] = [
    ["rate,latency\n100,2", /:2: column "latency" needs a unit/],
    ["rate,latency (ms)\n100,timeout", /:1: table must have at least 1 measurement, got none/],
    ["rate,latency (ms)\n100,slow", /:2: .* must be a number, got "slow"/],
    ["rate,latency (ms)\n100,<1", /:2: .* must be a number/],
    ["rate,latency (ms)\n100,-1", /:2: .* must be >= 0/],
    ["rate,latency (MB)\n100,1", /:2: .* must be a time/],
    ["rate,throughpt\n100,2", /:1: .* metric.*did you mean throughput.*--rename throughpt=throughput/],
    ["rate,min latency (ms)\n100,2", /:1: table must have a column for a metric/],
    ["rate,latency_ms,mean_ms\n100,2,2", /:1: .* both mean commitLatency/],
    ["latency (ms)\n2", /:1: the swept parameter rate needs a column/],
    ["rate\n2", /:1: table must have a column for a metric/],
    ["rate,latency_ms,sd,n\n100,2,1,1", /:2: column "n" must be an integer >= 2/],
    ["rate,latency_ms,low,high\n100,2,3,4", /:2: .* between its bounds/],
    ["rate,latency_ms,±\n100,2,1\n100,3,1", /:3: a point with a stated error or count must have one row/],
    ["rate,n,latency_ms\n100,3,2\n100,5,3", /:3: a point with a stated error or count/],
    [
      "rate,latency_ms,p99_ms,sd,n\n100,1,2,1,3",
      /:1: column "sd" may belong to commitLatency or commitLatency.p99/,
    ],
    ["rate,cpuUtilisation\n100,45", /:2: .* must be a fraction or have the unit %/],
    ["rate,latency_ms\n", /:2: table must have at least 1 row/],
  ];
  for (const [file, message] of mistakes)
    assert.throws(
      () => read(file),
      new RegExp(`^DataError: [^\\n]*real\\.csv${message.source}[^\\n]*$`),
      file,
    );
});

test("latency is ambiguous in a study of two latencies", async () => {
  const both = await withFastModel
    .resweep({ server: ["Fast", "Slow"], rate: [100] })
    .run({ ...QUICK, measure: ["clientLatency", "commitLatency"] });
  assert.throws(
    () => both.withMeasurements([{ latency_ms: 1 }], FAST),
    /may mean commitLatency or clientLatency/,
  );
});

/** Returns a result that sweeps one parameter. */
const sweeping = (name: string, values: readonly PointValue[]): StudyResult =>
  new StudyResult(
    result.study,
    values.map((value) => ({ ...result.rows[0], point: { [name]: value } })),
    result.facts,
  );

/** Returns the values that a file's cells give to a parameter. */
function valuesRead(header: string, swept: readonly PointValue[], ...cells: string[]): PointValue[] {
  const name = header.split(" ")[0];
  const path = join(folder, "one.csv");
  writeFileSync(path, [`${header},latency (ms)`, ...cells.map((cell) => `${cell},1.1`)].join("\n"));
  return sweeping(name, swept)
    .withMeasurements(path)
    .measurements.map(({ point }) => point[name]);
}

test("counts, fractions, and booleans match their swept values", () => {
  for (const name of ["nodes", "clients", "n", "batchSize"])
    assert.deepEqual(valuesRead(name, [3, 5], "3", "7"), [3, 7]);
  assert.deepEqual(valuesRead("readShare", [0, 0.5], "0", "50%"), [0, 0.5]);
  assert.deepEqual(valuesRead("batching", [false, true], "TRUE", "0"), [true, false]);
  assert.deepEqual(valuesRead("batching", [false, true], "no", "yes"), [false, true]);
  assert.throws(() => valuesRead("batching", [false, true], "maybe"), /:2: .* must be true or false/);
  const nodes = sweeping("nodes", [3, 5]);
  for (const one of [
    nodes.withMeasurements([{ nodes: 3, messagesPerOperation: "4" }]),
    nodes.withMeasurements([{ messagesPerOperation: 4 }], { at: { nodes: 3 } }),
  ])
    assert.deepEqual(
      one.measurements.map(({ point, mean }) => [point, mean]),
      [[{ nodes: 3 }, 4]],
    );
});

test("quantities that were swept as text match in any unit", () => {
  const sizes = ["1 KiB", "64 KiB"];
  assert.deepEqual(valuesRead("payload (B)", sizes, "1024", "65536", "32768", "1500"), [
    ...sizes,
    "32 KiB",
    "1500 B",
  ]);
  assert.deepEqual(valuesRead("payload", sizes, "1024", "64KiB"), sizes);
  assert.deepEqual(valuesRead("wait (us)", ["1 ms", "off"], "1000", "OFF", "auto"), ["1 ms", "off", "auto"]);
  assert.deepEqual(valuesRead("version", ["3.1", "3.2"], "3.10"), ["3.10"]);
  assert.throws(() => valuesRead("payload", sizes, "64"), /:2: column "payload" needs a unit/);
  assert.throws(() => valuesRead("payload (ms)", sizes, "64"), /:2: .* must be a size/);
});

test("a run column must identify runs, and an unnamed first column must number the rows", () => {
  const file = (header: string, cells: string): string =>
    [`${header},rate,latency_ms`, ...cells.split("|").map((cell) => `${cell},100,3`)].join("\n");
  for (const runs of ["1|2|10", "run-9|run-10|run-10b", "A|B|C", "9f3ac1|77b0de|123456", "-5|7|81234"])
    assert.equal(read(file("run", runs))[0].count, 3, runs);
  for (const summary of ["Average", "StDev", "Mittelwert", "mean of 2", "p99", "95% CI", "1-2", "n", ""])
    assert.throws(
      () => read(`rate,trial,latency_ms\n100,1,3\n100,2,3\n100,${summary},3`),
      new RegExp(
        `real\\.csv:4: column "trial" must identify a run, such as 1, got "?${summary}.*delete the row`,
      ),
    );
  for (const index of ["0|1|2", "7|2|40", "0|0|0"]) assert.equal(read(file("", index))[0].count, 3, index);
  for (const labels of ["etcd|ZooKeeper", "mean|std|max", "0|1|std", "3|3|5|5", "0.5|0.99"])
    assert.throws(
      () => read(file("", labels)),
      /csv:\d: the unnamed first column must hold row numbers/,
      labels,
    );
  assert.equal(read(file("", "Fast|Slow"), { columns: { "": "server" } }).length, 2);
  assert.equal(read(file("run", "cold|warm"), { ...FAST, columns: { run: null } })[0].count, 2);
});
