/** Compares the default models of systems other than consensus and replication with their simulations. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { modelNamed } from "../models/index.ts";
import { study } from "../study/study.ts";
import { defaultModels } from "./default-models.ts";
import { type ScenarioSettings, scenario } from "./scenario.ts";
import { readSystem } from "./systems.ts";

const CRASH = "crash node=1 at=5s";
const DETECTION = "measure=failureDetectedAfterCrash horizon=20s runs=40";
const SHORT = "operations=300 warmUp=100";
const LOCAL = "clients=every node";
const FAST_POLLS = "pollInterval=30ms maxDrift=0.02";

const CASES: readonly (readonly [system: string, model: string, settings: string, fault?: string])[] = [
  ["balancer", "balancedLatency", "rate=1400/s operations=3000"],
  ["sharded-store", "shardedLatency", "popularity=zipf:0.99 rate=600/s operations=1500"],
  ["llm-serving", "batchedAnswers", `servers=2 rate=10/s ${SHORT}`],
  ["job-scheduler", "jobTime", "operations=50 warmUp=5"],
  ["prometheus", "alertDelay", "horizon=3h"],
  ["block-store", "blockRecovery", "nodes=9 blocks=50 horizon=900s", CRASH],
  ["two-phase-commit", "twoPhaseCommitFlow", `rtt=4ms payload=64KiB rate=50/s bandwidth=200Mbit/s ${SHORT}`],
  ["two-phase-commit", "twoPhaseCommitFlow", `nodes=6 replicas=3 coordinator=one clients=leader ${SHORT}`],
  ["transaction-store", "transactionLatency", `bandwidth=100Mbit/s rate=6000/s ${SHORT}`],
  ["transaction-store", "transactionLatency", `concurrency=optimistic rate=8000/s ${SHORT}`],
  [
    "transaction-store",
    "transactionLatency",
    `nodes=2 payload=4kB bandwidth=10Mbit/s rate=200/s operations=800 ${LOCAL} transport=ideal`,
  ],
  [
    "transaction-store",
    "transactionLatency",
    `payload=8kB bandwidth=16Mbit/s rate=150/s operations=1500 ${LOCAL} transport=ideal`,
  ],
  [
    "spanner",
    "transactionLatency",
    `${FAST_POLLS} nodes=2 payload=8kB bandwidth=16Mbit/s rate=5/s ${SHORT} ${LOCAL}`,
  ],
  ["percolator", "transactionLatency", `rate=8000/s ${SHORT}`],
  ["calvin", "transactionLatency", `rate=4000/s ${SHORT}`],
  ["spanner", "transactionLatency", `${FAST_POLLS} rate=1000/s ${SHORT}`],
  ["commit-wait", "commitWait", `${FAST_POLLS} ${SHORT}`],
  ["saga", "saga", `stepTime=1ms rate=100/s ${SHORT}`],
  ["mutex", "mutualExclusion", `measure=messagesPerEntry ${SHORT}`],
  ["lock-service", "lockLatency", `nodes=7 replicas=3 rtt=4ms rate=15/s ${SHORT}`],
  ["redlock", "lockLatency", `nodes=7 rtt=4ms rate=15/s clients=leader ${SHORT}`],
  ["gossip", "rumourSpread", "nodes=4 runs=200"],
  ["rumour-mongering", "rumorLifetime", "nodes=16 interest=2 runs=40"],
  ["failure-detector", "failureDetectorQuality", DETECTION, CRASH],
  ["swim", "swimDetection", `nodes=7 ${DETECTION}`, CRASH],
  ["clock-sync", "stationLatency", `rate=40000/s ${SHORT}`],
  ["causal-messages", "slowestSender", "nodes=7 messages=20 runs=20"],
  ["proof-of-work", "chainForks", "measure=propagationTime horizon=3h"],
  ["proof-of-stake", "stakeFinality", "nodes=8 slotsPerEpoch=4 horizon=20min"],
];

for (const [system, model, text, fault] of CASES)
  test(`${model} is the default for ${system} ${text}, and is within 10%`, async () => {
    const settings = Object.fromEntries(text.split(/ (?=\w+=)/).map((pair) => pair.split("=")));
    const described = scenario(system, { runs: 5, ...settings }, fault === undefined ? [] : [fault]);
    const { rows } = await study(described).run({ seed: 1, workers: 1, progress: false, warn() {} });
    const own = rows[0].comparisons.filter((one) => one.model === model);
    assert.notEqual(own.length, 0);
    for (const one of own) assert.ok(Math.abs(one.error ?? 1) < 0.1, JSON.stringify(one));
  });

test("transactionLatency is no default where large values or Calvin's bursts keep a link busy", () => {
  const modelsOf = (system: string, settings: ScenarioSettings): string[] => {
    const described = study(scenario(system, settings));
    const at = { point: {}, system: described.systemAt({}), workload: described.workloadAt({}) };
    return defaultModels([at], ["commitLatency"]).map(({ model }) => model.id);
  };
  const large = { payload: "8 kB", bandwidth: "16 Mbit/s" };
  assert.deepEqual(modelsOf("transaction-store", { ...large, rate: 15 }), ["transactionLatency"]);
  assert.deepEqual(modelsOf("transaction-store", { ...large, rate: 16 }), []);
  assert.deepEqual(modelsOf("calvin", { bandwidth: "100 Mbit/s", rate: 750 }), ["transactionLatency"]);
  assert.deepEqual(modelsOf("calvin", { bandwidth: "100 Mbit/s", rate: 780 }), []);
});

function predict(name: string, protocol: string, settings: string): Readonly<Record<string, number>> {
  const { system, workload } = readSystem("test", protocol, settings.split(" "));
  const model = modelNamed(name);
  return model(model.fromSystem?.(system, workload) ?? {});
}

test("a closed-loop station gets exact mean value analysis", () => {
  const results = [10, 20, 40].map((users) =>
    predict("closedMva", "station", `serviceTime=50ms think=1s arrivals=closed:${users}`),
  );
  assert.deepEqual(
    results.map(({ responseTime }) => responseTime.toPrecision(3)),
    ["0.0822", "0.189", "1.00"],
  );
  assert.equal(results[2].throughput.toFixed(1), "20.0");
});

test("a model says why it does not apply, or which resource is overloaded", () => {
  for (const [model, system, settings, message] of [
    ["closedMva", "station", "serviceTime=1ms serviceScv=0 arrivals=closed:2", /must be exponential/],
    ["stakeFinality", "proof-of-stake", "offline=0.4", /two thirds/],
    ["transactionLatency", "percolator", "prewrites=parallel", /prewrites must be sequential/],
    ["transactionLatency", "transaction-store", "rate=30000/s", /utilization/],
    ["balancedLatency", "balancer", "bandwidth=5Mbit/s", /messageLoad/],
  ] as const)
    assert.throws(() => predict(model, system, settings), { message });
});
