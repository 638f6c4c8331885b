import assert from "node:assert/strict";
import { test } from "node:test";
import { fitConstants } from "../../formula/curve-fit.ts";
import { simulation } from "../../scenario/define-simulation.ts";
import { type ScenarioSettings, scenario } from "../../scenario/scenario.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import { predict } from "./comparison.ts";

const RUN = { seed: 1, workers: 1, progress: false, operations: 500, maxRuns: 5 } as const;

const near = (value: unknown, expected: number, tolerance = 1e-9): void =>
  assert.ok(Math.abs(Number(value) / expected - 1) <= tolerance, `${value} for ${expected}`);

function predicted(model: string, settings: ScenarioSettings = {}, system = "raft") {
  const subject = study(scenario(system, settings)).compareWith(model);
  return predict(subject.compared[0], {
    point: {},
    system: subject.systemAt({}),
    workload: subject.workloadAt({}),
  });
}

slow("an equation reads stated and default settings, and converts bytes to bits", () => {
  const latency = (text: string, settings: ScenarioSettings = {}) =>
    predicted(`commitLatency = ${text}`, settings).outputs?.commitLatency;
  near(latency("rtt + (nodes - 1) * payload / bandwidth", { nodes: 5 }), 5e-4 + (4 * 8192) / 1e9);
  near(latency("payload * bitsPerByte / bandwidth"), 8192 / 1e9);
  near(latency("1 MB / 8 Mbit/s + 2ms + 1 / (500/s) + 1e-1 * rtt + fsync"), 1.00405);
  near(latency("headerBytes / bandwidth"), 512e-9);
  near(latency("nodes * fsync", { testbed: "lan", fsync: "exponential(mean=2 ms)" }), 6e-3);
});

test("an equation has intermediate values, percentiles, and a condition for stability", () => {
  const text = "load = rate * serviceTime; load < 1; responseTime.p99 = log(100) * serviceTime / (1 - load)";
  near(
    predicted(text, { rate: 500, serviceTime: "1 ms" }, "station").outputs?.responseTimeP99,
    Math.log(100) * 2e-3,
  );
  assert.match(String(predicted(text, { rate: 1500, serviceTime: "1 ms" }, "station").unstable), /load/);
});

test("a faulty equation is rejected with its cause", () => {
  assert.throws(() => predicted("commitLatency = rtt + payload"), /adds time and size/);
  assert.throws(
    () => predicted("commitLatency = rate"),
    /has the unit 1\/s, but commitLatency has the unit s/,
  );
  assert.throws(() => predicted("commitLatency = rrt"), /did you mean "?rtt/);
  assert.throws(() => predicted("delay2 = rtt"), /must predict a metric/);
  assert.match(
    String(predicted("commitLatency = rtt", { testbed: "regions" }).inapplicable),
    /single value to rtt/,
  );
});

test("a shipped model without a reader takes the settings of the same names", () => {
  near(predicted("mm1", { rate: 750, serviceTime: "1 ms" }, "station").outputs?.responseTime, 4e-3);
});

slow("N8: an input that contradicts the point gets a warning, and the other inputs bind", async () => {
  const { rows } = await study(scenario("raft"))
    .sweep({ nodes: [3, 5] })
    .compareWith("commitLatency = nodes * rtt", { inputs: () => ({ nodes: 5 }) })
    .run(RUN);
  near(rows[0].comparisons[0].prediction, 2.5e-3);
  assert.match(rows[0].warnings[0].message, /given nodes = 5, but the simulation has 3/);
  assert.deepEqual(rows[1].warnings, []);
});

slow("a fitted constant is labeled, and each point is judged by the others", async () => {
  const subject = study(scenario("raft", { cpuSend: 0, cpuReceive: 0, bandwidth: "none" }));
  const result = await subject
    .sweep({ rtt: [0.001, 0.002] })
    .compareWith("commitLatency = c; c = ? ms")
    .run(RUN);
  near(result.rows[0].comparisons[0].prediction, 0.002, 1e-5);
  near(result.rows[1].comparisons[0].prediction, 0.001, 1e-5);
  // This value minimizes (c/1 − 1)² + (c/2 − 1)².
  near(result.rows[0].predictions[0].fitted?.c, 0.0012, 1e-5);
  assert.match(String(result.table({ verbose: true })), /LaTeX: T = c\nfitted: c = 1.2 ms \(1 ms to 2 ms\)/);
  await assert.rejects(
    subject.compareWith("commitLatency = c; c = ? ms").run(RUN),
    /at least 2 points, got 1/,
  );
});

test("a fit finds a constant behind a pole, and rejects constants that it cannot tell apart", () => {
  const wait = (time: number, rate: number): number =>
    rate * time < 1 ? time / (1 - rate * time) : Number.NaN;
  near(
    fitConstants(([time]) => [100, 300].map((rate) => wait(time, rate) / wait(0.003, rate) - 1), [1])?.[0],
    0.003,
    1e-6,
  );
  assert.equal(
    fitConstants(([a, b]) => [1, 2, 3].map((y) => (a + b) / y - 1), [1, 1]),
    null,
  );
});

test("a setting whose 0 selects an automatic value is not read as zero", () => {
  assert.match(
    String(predicted("commitLatency = serviceTime", {}, "station").inapplicable),
    /serviceTime; set it/,
  );
  assert.match(String(predicted("commitLatency = pipeline * rtt").inapplicable), /pipeline; set it/);
  near(
    predicted("commitLatency = serviceTime", { serviceTime: "2 ms" }, "station").outputs?.commitLatency,
    2e-3,
  );
  near(predicted("commitLatency = rtt + batchDelay").outputs?.commitLatency, 5e-4);
});

test("an equation is unstable where it gives a negative time", () => {
  const at = (rate: number) => predicted("commitLatency = 1 / (1000/s - rate)", { rate });
  near(at(500).outputs?.commitLatency, 0.002);
  assert.match(String(at(1200).unstable), /negative time/);
});

slow("runs that end before the first stall give no verdict", async () => {
  const { rows } = await study(scenario("raft", { stalls: "1 s every 6000 s" })).run(RUN);
  assert.equal(rows[0].comparisons[0].verdict, "undecided");
});

slow("a quantity that processes compute may be negative, and their waits may not", () => {
  const shop = simulation("shop", {}, (sim) => {
    const desk = sim.resource("desk");
    sim.arrivals(function* () {
      yield* desk.use(0.01);
      sim.record("slack [s]", -0.005);
    });
  });
  const unstableIn = (text: string): string | null => {
    const subject = study(scenario(shop)).compareWith(text);
    const at = { point: {}, system: subject.systemAt({}), workload: subject.workloadAt({}) };
    return predict(subject.compared[0], at).unstable;
  };
  assert.equal(unstableIn("slack = 5 ms - 10 ms"), null);
  assert.match(String(unstableIn("desk.wait = 5 ms - 10 ms")), /negative time/);
});
