import assert from "node:assert/strict";
import { test } from "node:test";
import { empirical } from "../core/distributions.ts";
import { measuredNotes } from "../core/spec/file-notes.ts";
import { networks } from "../core/spec/networks.ts";
import { predict } from "../derive/causal/sampling.ts";
import { settingWarnings } from "../measure/diagnosis/setup.ts";
import { near } from "../models/queueing/checks.fixture.ts";
import { slow } from "../slow.fixture.ts";
import { study } from "../study/study.ts";
import { defaultModels } from "./default-models.ts";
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

slow("no round trip takes longer than the two longest delays, and users keep the mean", async () => {
  const oneWay = empirical({ values: [0.005, 0.015] });
  const measure = ["commitLatency", "commitLatency.p99"];
  const options = { seed: 1, workers: 1, progress: false, runs: 5, operations: 6000, measure };
  for (const load of [{ rate: 200 }, { users: 4 }]) {
    const result = await study(scenario("raft", { nodes: 2, oneWay, ...load })).run(options);
    near(result.record({}, "commitLatency").estimate, 0.02, 0.05);
    near(result.record({}, "commitLatency.p99").estimate, 0.03, 0.005);
  }
});

slow("round trips with a frequent slow mode keep their range, their mean, and their quantiles", async () => {
  const rtt = empirical({ values: [0.01, 0.03], weights: [0.7, 0.3] });
  const measure = ["commitLatency", "commitLatency.p50", "commitLatency.p90", "commitLatency.p99"];
  const options = { seed: 1, workers: 1, progress: false, runs: 10, operations: 4000, measure };
  const result = await study(scenario("raft", { nodes: 2, rtt, rate: 100 })).run(options);
  for (const [i, seconds] of [0.016, 0.01, 0.03, 0.03].entries())
    near(result.record({}, measure[i]).estimate, seconds, i === 0 ? 0.05 : 0.01);
  assert.match(String(result.table()), /jitterPeriod=600 ms/);
});

slow("a rare slow mode does not strike twice in a round trip, and the default model follows", async () => {
  const measure = ["commitLatency", "commitLatency.p99.9"];
  const options = { seed: 1, workers: 1, progress: false, runs: 5, operations: 20_000, measure };
  const rtt = empirical({ values: [0.002, 0.04], weights: [0.9, 0.1] });
  const result = await study(scenario("raft", { nodes: 2, rtt, rate: 20 }))
    .compareWith("leaderCommitLatency")
    .run(options);
  const { estimate, prediction } = result.record({}, "commitLatency.p99.9");
  near(estimate, 0.04, 0.01);
  near(prediction, 0.04, 0.01);
});

slow("a model of a quorum follows a shared route, or does not apply", async () => {
  const rtt = empirical({ values: [0.01, 0.1], weights: [0.7, 0.3] });
  const store = study(scenario("quorum-store", { rtt, rate: 1 }));
  const { commit } = predict(store.systemAt({}), store.workloadAt({}));
  // The faster of two other replicas is slow with a probability of 0.3^2.
  near(commit.mean, 0.01 + 0.09 * 0.09, 0.03);
  const at = { point: {}, system: store.systemAt({}), workload: store.workloadAt({}) };
  assert.deepEqual(defaultModels([at], ["commitLatency"]), []);
});

test("a note says if no independent one-way delays add up to the stated round trips", () => {
  const notesWith = (slowShare: number): string[] => {
    const rtt = empirical({ values: [0.01, 0.03], weights: [1 - slowShare, slowShare] });
    const system = study(scenario("raft", { rtt, jitterMode: "continuous" })).systemAt({});
    return measuredNotes([{ system, workload: null }]).filter((note) => note.startsWith("rtt"));
  };
  assert.deepEqual(notesWith(0.02), []);
  assert.match(notesWith(0.1).join(), /0.2\d% of the simulated ones are far above 30 ms/);
  assert.match(notesWith(0.5).join(), /simulated p99 is 50 ms instead of 30 ms; set oneWay/);
});
