import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec } from "../../core/spec/system.ts";
import { LOCAL, scripted } from "../../derive/behaviors.fixture.ts";
import { WORKLOAD } from "../../derive/structures.fixture.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateSeries, type TimeSeries } from "./time-series.ts";

/** Runs three intervals of 10 ms, with a request every millisecond. */
function seriesOf(system: SystemSpec): TimeSeries {
  const workload = { ...WORKLOAD, arrivals: { process: "deterministic", rate: 1000 } } as const;
  const options = { seed: 1, warmUp: 0, operations: 1000, traffic: true };
  const grid = { interval: 0.01, count: 3, wanted: ["commitLatency"] };
  return simulateSeries(protocolNamed(system.protocol), system, workload, options, grid, () => {});
}

test("each interval has its own requests, samples, and utilization", () => {
  const { slices, quantities } = seriesOf(LOCAL);
  assert.equal(slices.length, 3);
  const { values, samples, outcomes, counters } = slices[2];
  assert.deepEqual(
    [outcomes, Object.keys(samples), samples["commitLatency"].length],
    [{ ok: 10, failed: 0, unanswered: 0 }, ["commitLatency"], 10],
  );
  near(values["throughput"], 1000);
  near(values["cpu.utilization(node=0)"], 0.03);
  near(Number(counters.load.busiest), 0.03);
  near(counters.seconds, 0.01);
  assert.deepEqual([counters.issued, counters.load.from, counters.traffic?.length], [10, 0.02, 2]);
  assert.deepEqual(
    ["utilization", "waiting"].map((name) => quantities[`cpu.${name}(node=0)`].dimension),
    ["one", "time"],
  );
});

test("the counters of an interval leave out all earlier ones", () => {
  const { slices } = seriesOf(scripted(() => ({ notices: 2 })));
  assert.equal(slices[2].counters.messages, 20);
  assert.equal(slices[2].counters.events, slices[1].counters.events);
  near(slices[2].values["cpu.utilization(node=2)"], 0.02);
});

test("an overloaded CPU is always busy, and its queue grows by the excess work", () => {
  const { slices } = seriesOf(scripted(() => ({ compute: 0.00197 })));
  const queues = slices.map(({ values }) => values["cpu.waiting(node=0)"]);
  near(queues[2] - queues[1], 0.01);
  near(slices[2].values["cpu.utilization(node=0)"], 1);
});
