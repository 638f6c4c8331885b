/** A measurement stands beside the quantity that it measured, or is rejected. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sampleFiles } from "../../input/sample-files.fixture.ts";
import type { Axes, PointShape } from "../../measure/planning/points.ts";
import { type ScenarioSettings, scenario } from "../../scenario/scenario.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import type { StudyResult } from "../../study/study-result.ts";
import { comparedMeasurements } from "../../views/tables/table-lines.ts";
import type { MeasurementOptions } from "./measurements.ts";

const write = sampleFiles();
const run = (settings: ScenarioSettings, axes: Axes<PointShape>, system = "raft"): Promise<StudyResult> =>
  study(scenario(system, { runs: 5, operations: 60, warmUp: 10, ...settings }))
    .sweep(axes)
    .run({ seed: 1, workers: 1, progress: false });
const read = (result: StudyResult, text: string, options?: MeasurementOptions): string[] =>
  result.withMeasurements(write(text), options).measurements.map(({ metric, mean }) => `${metric} ${mean}`);

const plain = await run({ conflictRate: 0.1, thrifty: true }, { rate: [100, 200] });
const REGIONS = { testbed: "regions", measure: "clientLatency", readShare: 0.5 };
const PER_SITE = "site,latency_ms,tput\nFrankfurt,175,33\ntokyo,230,33\nall,160,99";

slow("a peak is compared with the capacity", async () => {
  const result = await run({ measure: "capacity", cpuReceive: "1 ms" }, { cores: [1] }, "station");
  for (const header of ["throughput (kops/s)", "max throughput (kops/s)", "peak_ktps"]) {
    const table = write(`clients,${header}\n64,0.9`);
    const [{ metric, simulated }] = comparedMeasurements(result.withMeasurements(table));
    assert.deepEqual([metric, simulated], ["capacity", result.rows[0].measures.capacity?.mean], header);
  }
  assert.deepEqual(read(result, "tput,latency_ms\n900,70"), ["capacity 900"]);
  assert.throws(() => read(plain, "rate,max throughput\n100,9"), /is a peak.*measure=capacity/);
  assert.throws(() => read(plain, "tput\n900", { at: { rate: 100 } }), /exceeds the study's rate of 100\/s/);
});

slow("the latency of a site is compared with that site's, in tables and charts", async () => {
  const result = await run({ ...REGIONS, by: "site" }, { rate: [100] });
  assert.deepEqual(read(result, PER_SITE), [
    "clientLatency(Frankfurt) 0.175",
    "clientLatency(Tokyo) 0.23",
    "clientLatency 0.16",
    "throughput 99",
  ]);
  const measured = result.withMeasurements(write(PER_SITE), { where: { site: "Tokyo" } });
  assert.equal(
    comparedMeasurements(measured)[0].simulated,
    result.rows[0].measures["clientLatency(Tokyo)"]?.mean,
  );
  assert.match(JSON.stringify(measured.plot().data), /\[230\]/);
  assert.deepEqual(read(result, "clientLatency(Tokyo) (ms),Washington DC p99 (ms)\n230,95"), [
    "clientLatency(Tokyo) 0.23",
    "clientLatency(Washington DC).p99 0.095",
  ]);
  assert.throws(() => read(result, "site,latency_ms\nOslo,1"), /"Oslo", but the study has only .*Tokyo/);
  assert.throws(() => read(result, "op,latency_ms\nget,1"), /run it with by=site,kind/);
});

slow("a table and a study must be split alike", async () => {
  const whole = await run(REGIONS, {});
  const both = await run({ ...REGIONS, by: "site,kind" }, {});
  assert.throws(() => read(whole, PER_SITE, { where: { site: "Tokyo" } }), /run it with by=site/);
  assert.throws(() => read(whole, "read_latency_ms\n1"), /only some requests; run the study with by=kind/);
  assert.deepEqual(read(whole, "site,latency_ms\nA,1\nB,3", { columns: { site: null } }), [
    "clientLatency 0.002",
  ]);
  assert.deepEqual(read(both, "region,get_ms,put_ms\nTokyo,1,2"), [
    "clientLatency(Tokyo reads) 0.001",
    "clientLatency(Tokyo writes) 0.002",
  ]);
  assert.throws(() => read(both, PER_SITE), /run the study with by=site, got site,kind/);
});

slow("a column must not contradict a stated or a default setting", () => {
  const table = (header: string, cell: string): string => `${header},rate,latency_ms\n${cell},100,1`;
  for (const [header, same, other, setting] of [
    ["nodes", "3", "5", "nodes=3"],
    ["num_replicas", "3", "5", "nodes=3"],
    ["value size (B)", "1000", "16", "payload=1 KiB"],
    ["rtt", "0.5", "80 ms", "rtt=500 us"],
    ["conflict_rate", "10", "2", "conflictRate=0.1"],
    ["batchMax", "1", "8", "batchMax=1"],
    ["thrifty", "yes", "no", "thrifty=true"],
    ["protocol", "Raft", "EPaxos", "system=raft"],
    ["op", "put", "get", "only writes"],
  ]) {
    assert.deepEqual(read(plain, table(header, same)), ["commitLatency 0.001"], header);
    assert.throws(() => read(plain, table(header, other)), new RegExp(`csv:2: .* the study has ${setting};`));
    assert.equal(read(plain, table(header, other), { columns: { [header]: null } }).length, 1);
  }
});

slow("a rate is not a load, and a percentage is not a fraction", async () => {
  const loads = await run({ cpuReceive: "1 ms" }, { load: [0.1, 0.5] }, "station");
  assert.throws(() => read(loads, "rate,latency_ms\n3000,1"), /has rates, but the study sweeps load/);
  assert.throws(() => read(loads, "load,latency_ms\n50,1"), /--rename 'load=load \(%\)'/);
  const conflicts = await run({}, { conflictRate: [0, 0.02] });
  const text = "conflict_rate,latency_ms\n0,90\n2,95";
  assert.throws(() => read(conflicts, text), /csv:3: column "conflict_rate" must be >= 0 and <= 1, got 2/);
  const renamed = conflicts.withMeasurements(write(text), { columns: { conflict_rate: "conflictRate (%)" } });
  assert.deepEqual(renamed.measurements[1].point, { conflictRate: 0.02 });
});

test("a nested header is read, or its last keys are suggested", () => {
  assert.deepEqual(read(plain, "input.rate,output.latency.median_ms\n100,0.6"), ["commitLatency.p50 0.0006"]);
  assert.throws(() => read(plain, "rate,my_output.latency.median_ms\n100,1"), /median_ms=commitLatency.p50/);
});
