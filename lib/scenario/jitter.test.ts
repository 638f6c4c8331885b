import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../core/spec/networks.ts";
import { settingWarnings } from "../measure/diagnosis/setup.ts";
import { near } from "../models/queueing/checks.fixture.ts";
import { slow } from "../slow.fixture.ts";
import { study } from "../study/study.ts";
import { type ScenarioSettings, scenario } from "./scenario.ts";
import { specsOf } from "./specs.fixture.ts";

const modeOf = (settings: ScenarioSettings) => specsOf("raft", settings)[0].network.jitterMode;

test("a scenario's random delays are continuous on in-order links, and a builder's are independent", () => {
  for (const random of [
    { jitter: 0.2 },
    { rtt: "exponential(mean=5 ms)" },
    { testbed: "zones", jitter: 0.1 },
  ])
    assert.equal(modeOf(random), "continuous");
  assert.deepEqual(
    specsOf("raft", { jitter: 0.2, jitterMode: "continuous" }),
    specsOf("raft", { jitter: 0.2 }),
  );
  for (const other of [
    { jitter: 0 },
    { order: "datagram" },
    { jitterPeriod: 1 },
    { jitterMode: "independent" },
  ])
    assert.equal(modeOf({ jitter: 0.2, ...other }), undefined);
  assert.equal(networks.lan({ nodes: 3, rtt: 0.05, jitter: 0.2 }).jitterMode, undefined);
});

test("jitterMode must be known, excludes a period, and says if no delay is random", () => {
  assert.throws(() => modeOf({ jitter: 0.2, jitterMode: "smooth" }), /unknown jitterMode "smooth"/);
  const both = { jitter: 0.2, jitterMode: "continuous", jitterPeriod: 1 };
  assert.throws(() => modeOf(both), /jitterPeriod needs jitterMode=independent/);
  const warnings = (settings: ScenarioSettings): string =>
    settingWarnings(...specsOf("raft", settings))
      .map(({ message }) => message)
      .join();
  assert.match(warnings({ jitterMode: "continuous" }), /jitterMode has no effect/);
  assert.equal(warnings({ jitter: 0.2, nodes: 1 }), "");
});

slow("jitter gives Raft the same latency at any rate, as its model says", async () => {
  const settings = { rtt: "50 ms", jitter: 0.2, operations: 2000, warmUp: 500, measure: "commitLatency" };
  const { rows, warnings } = await study(scenario("raft", settings))
    .sweep({ rate: [20, 1000, 5000] })
    .run({ seed: 1, workers: 1, progress: false, runs: 5 });
  // The faster of two round trips takes 46 ms.
  for (const { measures, comparisons } of rows) {
    near(Number(measures["commitLatency"]?.mean), 0.046, 0.04);
    assert.notEqual(comparisons[0].verdict, "differs");
  }
  assert.deepEqual(warnings, []);
});
