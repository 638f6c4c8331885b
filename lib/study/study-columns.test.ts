import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, study } from "../index.ts";
import { near } from "../models/queueing/checks.fixture.ts";
import { slow } from "../slow.fixture.ts";

const RUN = { seed: 1, workers: 1, progress: false } as const;
const WAIT = "wait = responseTime - serviceTime";
const QUEUE = study(scenario("station", { serviceTime: "5 ms", rate: 100 }));
const WAITING = QUEUE.withColumn(WAIT, { better: "lower" });

/** The mean wait of an M/M/1 queue. */
const waitOf = (serviceTime: number, rate = 100): number =>
  (rate * serviceTime ** 2) / (1 - rate * serviceTime);

function assertCovers(interval: { low: number; high: number } | null | undefined, value: number): void {
  assert.ok(
    interval && interval.low <= value && value <= interval.high,
    `${JSON.stringify(interval)}, ${value}`,
  );
}

test("a column of the study is the column of its result, and a formula can predict it", async () => {
  const options = { ...RUN, runs: 5, operations: 500, warmUp: 100 };
  const formula = "wait = rate * serviceTime^2 / (1 - rate * serviceTime)";
  const [declared] = (await WAITING.compareWith(formula).run(options)).rows;
  const [added] = (await QUEUE.run(options)).withColumn(WAIT).compareWith(formula).rows;
  assert.deepEqual(declared.measures.wait, added.measures.wait);
  const onWait = ({ comparisons }: typeof added) => comparisons.filter(({ measure }) => measure === "wait");
  assert.deepEqual(onWait(declared), onWait(added));
  near(Number(onWait(declared)[0].prediction), waitOf(0.005));
});

test("a column stays in its study", async () => {
  await WAITING.run({ ...RUN, runs: 2, operations: 100 });
  await assert.rejects(async () => QUEUE.run({ ...RUN, measure: "wait" }), /unknown metric "wait"/);
});

test("a column without a direction needs one in a target and in a crossover", async () => {
  const undirected = QUEUE.withColumn(WAIT);
  await assert.rejects(
    async () => undirected.size({ servers: [1, 4] }, { ...RUN, meet: { wait: "1 ms" } }),
    /wait has no direction; begin its limit with <= or >=/,
  );
  await assert.rejects(
    async () =>
      undirected.sweep({ servers: [1, 2] }).crossover({ ...RUN, over: { rate: [10, 100] }, measure: "wait" }),
    /wait has no direction; say which value wins/,
  );
  assert.throws(() => QUEUE.withColumn(WAIT, { better: "less" as never }), /unknown value of better "less"/);
});

slow("the difference and the sensitivity of a column cover those of queueing theory", async () => {
  const designs = { slow: { serviceTime: 0.005 }, fast: { serviceTime: 0.004 } };
  const { differences } = await WAITING.difference(designs, { ...RUN, measure: "wait" });
  assertCovers(differences[0].difference, waitOf(0.004) - waitOf(0.005));
  const { rows } = await WAITING.sensitivity({ serviceTime: [0.004, 0.006] }, { ...RUN, measure: "wait" });
  assertCovers(rows[0].swing, waitOf(0.006) - waitOf(0.004));
});

slow("a target on a column follows its direction", async () => {
  // With 1, 2, and 3 servers, Erlang's formula gives waits of 5, 0.33, and 0.03 ms.
  const short = await WAITING.size({ servers: [1, 4] }, { ...RUN, meet: { wait: "0.1 ms" } });
  assert.deepEqual(short.answer, { servers: 3 });
  const useful = QUEUE.withColumn("useful = serviceTime / responseTime", { better: "higher" });
  const high = await useful.size({ servers: [1, 4] }, { ...RUN, meet: { useful: 0.8 } });
  assert.deepEqual(high.answer, { servers: 2 });
});

slow("a formula for a column holds where it is right", async () => {
  // The formula omits the factor 1 / (1 - utilization), which is 1.05 and 2.5.
  const { rows } = await WAITING.compareWith("wait = rate * serviceTime^2", { tolerance: 0.4 }).whereItHolds({
    ...RUN,
    over: { rate: [10, 120] },
    grid: 2,
    refine: 1,
  });
  assert.deepEqual([rows[0].verdict, rows.at(-1)?.verdict], ["inside", "outside"]);
});

slow("a cost fitted to a column serves a study without that column", async () => {
  const calibration = await WAITING.calibrate("serviceTime", { wait: waitOf(0.004) }).fitCosts(RUN);
  const fitted = study(
    scenario("station", { rate: 100, calibration: JSON.parse(JSON.stringify(calibration)) }),
  );
  near(Number(fitted.systemAt({}).settings.serviceTime), 0.004, 0.05);
  assert.match(String((await fitted.run({ ...RUN, runs: 2, operations: 100 })).table()), /Fitted to a wait/);
});

slow("a column is the main metric for a function, for measurements, and for the precision", async () => {
  const subject = WAITING.compareWith(() => waitOf(0.005)).withMeasurements([{ "wait (ms)": 5.2 }]);
  const result = await subject.run({ ...RUN, precision: 0.04 });
  const [{ comparisons, measures }] = result.rows;
  assert.deepEqual(
    comparisons.map(({ measure, verdict }) => [measure, verdict]),
    [["wait", "agrees"]],
  );
  assert.ok(Number(measures.wait?.halfWidth) <= 0.04 * waitOf(0.005), String(measures.wait?.halfWidth));
  assert.equal(result.measurements[0].metric, "wait");
});

slow("a column and a formula can name the latency of one site", async () => {
  const sites = study(scenario("raft", { testbed: "regions", rate: 100, operations: 300, by: "site" }));
  const result = await sites.compareWith("clientLatency(Tokyo) = 1 s").run({ ...RUN, runs: 5 });
  const [{ comparisons, measures }] = result.withColumn("half = clientLatency(Tokyo) / 2").rows;
  assert.deepEqual([comparisons[0].measure, comparisons[0].verdict], ["clientLatency(Tokyo)", "differs"]);
  near(Number(measures.half?.mean), Number(measures["clientLatency(Tokyo)"]?.mean) / 2);
  assert.throws(() => result.withColumn("each = dataRate / nodes"), /did not measure dataRate; add it to/);
});

test("a column can read only the metrics that its study's systems have", async () => {
  const foreign = QUEUE.withColumn("twice = 2 * leaderChanges");
  await assert.rejects(async () => foreign.run(RUN), /unknown setting "leaderChanges"/);
});

slow("whyItDiffers finds the omission behind a column", async () => {
  const busy = study(scenario("raft", { rate: 20_000, operations: 2000 })).withColumn(
    "extra = commitLatency - rtt",
  );
  const result = await busy.compareWith("extra = 50 us").run({ ...RUN, runs: 5 });
  assert.ok(
    (await result.whyItDiffers({ workers: 1, progress: false })).rows.some(({ features }) =>
      features.includes("queueing"),
    ),
  );
});
