/** Tests settings, faults, and models that are functions of the point. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import { scenario } from "../scenario.ts";
import { runOnce } from "../simulation/run-once.ts";

const short = { seed: 1, operations: 200, maxRuns: 5, workers: 1, progress: false };
const distant = scenario("raft", (p) => ({ hardware: "ideal", rate: 100, oneWay: p.kilometers / 200_000 }));
const sweep = study(distant).sweep({ kilometers: [100, 400], nodes: [5] });

slow("a function computes settings from any swept name, and swept settings still apply", async () => {
  const result = await sweep.run(short);
  assert.deepEqual(result.records().map(String), ["1 ms", "4 ms"]);
  assert.equal(result.rows[0].system.network.placement.length, 5);
  assert.ok(result.agrees());
  const { rate, oneWay } = result.records()[1];
  assert.deepEqual([rate, oneWay], [100, 0.002]);
  const { isComputed, value } = result.facts.setup?.find(({ name }) => name === "oneWay") ?? {};
  assert.deepEqual([isComputed, value], [true, undefined]);
  assert.throws(() => result.toCommand(), /computed settings cannot be printed/);
});

test("a function replaces or omits a swept setting, and may choose the system and the faults", () => {
  const nodesWith = (nodes?: number): number =>
    scenario("raft", () => ({ nodes })).system({ nodes: 5 }).network.placement.length;
  assert.deepEqual([nodesWith(7), nodesWith()], [7, 3]);
  const chosen = scenario(
    "raft",
    (p) => ({ system: p.name }),
    (p) => [`crash node=1 at=${p.at}s`],
  );
  assert.deepEqual(
    chosen.system({ name: "zab", at: 2 }),
    scenario("zab", {}, ["crash node=1 at=2s"]).system(),
  );
});

test("mistakes in computed settings are rejected", async () => {
  assert.throws(() => distant.system({ miles: 1 }), /oneWay is NaN at .*sweep every parameter/);
  assert.throws(() => scenario("raft", () => ({ nodse: 5 })).system(), /unknown setting "nodse"/);
  await assert.rejects(sweep.sweep({ paylaod: [1, 2] }).run(short), /paylaod/);
  await assert.rejects(sweep.sweep({ paylaod: [1] }).run(short), /unknown setting "paylaod"/);
  const lengths = study(scenario("raft", (p) => ({ warmUp: p.nodes }))).sweep({ nodes: [3, 5] });
  await assert.rejects(lengths.run(short), /warmUp applies to the whole run/);
  assert.throws(() => scenario("raft", { oneWay: 1, rtt: 1 }).system(), /rtt has no effect with oneWay/);
  assert.throws(() => scenario("raft", { hardware: "fast" }).system(), /hardware must be ideal/);
});

slow("functions of the point are compared like models", async () => {
  const result = await sweep
    .compareWith({ commitLatency: (p) => 2 * p.oneWay })
    .compareWith({ commitLatency: (p) => (p.kilometers > 100 ? null : 0.002) })
    .compareWith({ commitLatency: () => Infinity })
    .withMeasurements([{ kilometers: 100, commitLatency: 0.004 }])
    .run(short);
  const verdicts = (model: string) => result.records({ model }).map(({ verdict }) => verdict);
  assert.deepEqual(["formula", "formula2", "formula3"].map(verdicts), [
    ["agrees", "agrees"],
    ["differs", null],
    ["differs", "differs"],
  ]);
  assert.ok(result.differs({ model: "formula2" }) && !result.differs({ model: "formula" }));
  assert.equal(result.lowest().measuredError.toFixed(3), "-0.750");
});

slow("in a sweep of the load, a function also gets the rate and the capacity", async () => {
  const result = await study(scenario("raft", { hardware: "ideal", cpuRequest: "1 ms" }))
    .sweep({ load: [0.25] })
    .compareWith({ throughput: (p) => p.rate, cpuUtilisation: (p) => p.rate / p.capacity })
    .run(short);
  assert.equal(result.record({}, "throughput").prediction.toFixed(0), "250");
  assert.equal(result.record({}, "cpuUtilisation").prediction.toFixed(3), "0.250");
});

test("one run reports a metric under its documented name", () => {
  const { own } = runOnce(scenario("kafka", { work: "50 ms", rate: 1 }), { seed: 1, operations: 20 });
  assert.ok(own.endToEndLatency > 0.05 && own.endToEndLatency < 0.1, `${own.endToEndLatency}`);
});

test("one run without a seed asks for one", () => {
  assert.throws(() => runOnce(scenario("raft"), undefined as never), /runOnce needs a seed and a length/);
});

test("one run keeps its history, and ideal hardware keeps a stated cost", () => {
  const single = scenario("raft", { hardware: "ideal", oneWay: "1 ms", cpuRequest: "3 ms", users: 1 });
  const { invoked, completed } = runOnce(single, { seed: 1, operations: 5 }).history[3];
  assert.equal((completed - invoked).toFixed(6), "0.005000");
});

slow("a difference in guarantees that is intended is no warning", async () => {
  const result = await study(scenario(["raft", "pbft"], { rate: 100 })).run(short);
  assert.match(result.plot().caption, /Warning: the systems differ/);
  assert.doesNotMatch(result.plot({ unequal: true }).caption, /Warning: the systems differ/);
  assert.match(JSON.stringify(result.plot({ unequal: true })), /The systems differ in tolerated faults/);
});

test("the time to a failure may be a distribution", () => {
  const { faults } = scenario("raft", {}, ["crash node=1 mttf=uniform(min=3s,max=4s) mttr=1s"]).system();
  assert.match(JSON.stringify(faults), /"mttf":{"distribution":"uniform","min":3,"max":4}/);
});

slow("a function that gives a negative time predicts overload", async () => {
  const { rows } = await sweep.compareWith({ commitLatency: (p) => 1 / (200 - p.kilometers) }).run(short);
  assert.deepEqual(
    rows.map(({ predictions }) => predictions[0].unstable),
    [null, "unstable: formula gives a negative time"],
  );
});

slow("runs that are too short for a saturated queue do not refute its exact model", async () => {
  const pool = { hardware: "ideal", rtt: 0, policy: "round-robin", servers: 10, warmUp: 6000 };
  const result = await study(
    scenario({ "round robin": "balancer" }, (p) => ({ ...pool, rate: p.u * 10_000 })),
  )
    .sweep({ u: [0.99] })
    .compareWith({ commitLatency: () => 0.05515 }) // E₁₀/M/1
    .run({ ...short, seed: 21, operations: 30_000, commonRandomNumbers: true, precision: 0.08, maxRuns: 8 });
  const { state, high, verdict } = result.record();
  assert.deepEqual([state, high < 0.04, verdict], ["steady", true, "undecided"]);
});
