import assert from "node:assert/strict";
import { test } from "node:test";
import type { Column } from "../../measure/metrics/computed-metrics.ts";
import { type ColumnScope, readColumn, readColumns } from "./read-column.ts";

const SCOPE: ColumnScope = {
  parameters: ["nodes"],
  protocols: ["raft"],
  units: { nodes: "one" },
  metrics: ["commitLatency"],
  hasMetric: (measure) => ["commitLatency", "throughput"].includes(measure),
};

const columnOf = (text: string): Column => readColumn(SCOPE, text, {});

test("a column reads metrics and settings, and has no value where one is missing", () => {
  const { name, dimension, unit, computation } = columnOf("perNode = commitLatency.p99 / nodes");
  assert.deepEqual([name, dimension, unit], ["perNode", "time", undefined]);
  assert.deepEqual(computation.reads, [{ measure: "commitLatency", statistic: "p99" }]);
  assert.deepEqual(
    [6, Number.NaN].map((latency) => computation.valueAt({ nodes: 3 }, [latency])),
    [2, Number.NaN],
  );
});

test("bytes per second become a bandwidth, and a unit without a name goes into the title", () => {
  const { dimension, computation } = columnOf("goodput = throughput * 10 B");
  assert.deepEqual([dimension, computation.valueAt({}, [3])], ["bandwidth", 240]);
  assert.match(columnOf("square = commitLatency ^ 2").title, /\[s.*2\]$|\[s²\]$/);
  assert.equal(columnOf("inFlight = throughput * commitLatency").unit, undefined);
});

test("a column cannot take the name of a swept setting, or read a load that was not measured", () => {
  assert.throws(() => columnOf("nodes = 2 * commitLatency"), /already a metric or a swept setting/);
  assert.throws(() => columnOf("twice = 2 * sentDataRate"), /did not measure sentDataRate/);
  const columns = readColumns(SCOPE, [
    ["twice = 2 * commitLatency", {}],
    ["more = 3 * twice", {}],
  ]);
  assert.deepEqual(columns.get("more")?.inputs, [{ measure: "commitLatency", statistic: "mean" }]);
});

test("metrics whose labels differ only outside ASCII are different inputs", () => {
  const scope = { ...SCOPE, hasMetric: () => true };
  for (const [near, far] of [
    ["clientLatency(Москва)", "clientLatency(Казань)"],
    ["clientLatency(Αθήνα).p99", "clientLatency(Σπάρτη).p99"],
    ["utilization(role=cache (EU))", "utilization(role=缓存 (EU))"],
  ]) {
    const { computation, meaning } = readColumn(scope, `gap = ${far} - ${near}`, {});
    assert.deepEqual([computation.valueAt({}, [5, 2]), meaning], [3, `gap = ${far} - ${near}`]);
  }
});
