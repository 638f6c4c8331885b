/** A model is scored at every measurement, with or without a simulation. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { sampleFiles } from "../../input/sample-files.fixture.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { scenario } from "../../scenario/scenario.ts";
import { readStoredResult } from "../../study/stored-result.ts";
import { study } from "../../study/study.ts";
import { tracesNamed } from "../plots/plots.fixture.ts";

const RUN = { seed: 1, workers: 1, progress: false, runs: 1, operations: 1000, warmUp: 200 };
const LAN = { testbed: "lan", fsync: "none", payload: "16 B", users: 50, measure: "throughput" };
const MEASURED = [
  { nodes: 3, throughput: 20_000 },
  { nodes: 5, throughput: 13_000 },
  { nodes: 7, throughput: 9500 },
];

test("a point that was only measured gets the model's value and error", async () => {
  const result = await study(scenario("raft", LAN))
    .sweep({ nodes: [3, 5] })
    .calibrate("cpuSend,cpuReceive", { throughput: 20_000 }, { nodes: 3 })
    .withMeasurements(MEASURED)
    .run(RUN);
  for (const own of [result, readStoredResult(sampleFiles()(JSON.stringify(result)))]) {
    // The leader handles 2n messages, so the throughput is 60,000/n per second.
    assert.match(String(own.table()), /7 +not simulated +85\d\d .* 9500 +-(9\.\d+|10(\.\d+)?)%/);
    assert.match(own.table().latex(), /^7 &.*& 8,?5\d\d &/m);
    const score = own.score();
    const [model, simulation] = score.summary;
    assert.deepEqual([model.points, simulation.points], [2, 1]);
    near(model.meanError, (1 / 13 + (1 - 60 / 7 / 9.5)) / 2, 0.07);
    near(simulation.largestError, 1 / 13, 0.07);
    assert.match(String(score), /3 +20000 .* fitted +fitted.*leaves out 1 fitted/s);
  }
});

test("a formula is scored without any simulation", async () => {
  const swept = study(scenario("raft", LAN))
    .sweep({ nodes: [3] })
    .compareWith({ throughput: (p) => 60_000 / p.nodes }, { name: "Leader" });
  const never = { workers: 1, run: () => assert.fail("simulated") };
  const result = await swept.withMeasurements(MEASURED).runOn({ seed: 1, simulate: false }, never);
  const { summary, cells } = result.score();
  assert.deepEqual(
    summary.map(({ source, points }) => [source, points]),
    [["Leader", 3]],
  );
  near(summary[0].meanError, (1 / 13 + (1 - 60 / 7 / 9.5)) / 3, 1e-9);
  near(summary[0].largestError, 1 - 60 / 7 / 9.5, 1e-9);
  assert.deepEqual(cells[1].slice(0, 3), ["5", "13000", "12000"]);
  assert.equal(String(result.table()), String(result.score()));
  await assert.rejects(swept.run({ seed: 1, simulate: false }), /needs measurements/);
});

test("a score has the default model of each measured metric, and counts the points where it is unstable", async () => {
  const measured = [100, 60_000].map((rate) => ({ rate, commitLatency: 0.001, "commitLatency.p99": 0.001 }));
  const result = await study(scenario("raft", { rtt: "2 ms" }))
    .sweep({ rate: [100] })
    .withMeasurements(measured)
    .run({ seed: 1, simulate: false });
  const score = result.score();
  assert.deepEqual(
    score.summary.map(({ metric }) => metric),
    ["commitLatency", "commitLatency.p99"],
  );
  for (const { meanError } of score.summary) near(meanError, 1, 0.1);
  assert.match(String(score), /60000 .* unstable.*no steady state at 1 of 2 measurements/s);
  const drawn = (name: string): unknown => tracesNamed(result.plot(), `${name} · simulated`)[0].y;
  assert.deepEqual(drawn("measured"), [1, 1]);
  near((drawn("model") as number[])[0], 2, 0.05);
});

test("a score is one LaTeX table, whose printed summary also compares at the shared points", async () => {
  const measured = [
    [0.002, 0.0025],
    [0.01, 0.01],
    [0.08, 0.16],
  ].map(([rtt, commitLatency]) => ({ rtt, commitLatency }));
  let result = await study(scenario("raft", { hardware: "ideal", rate: 1 }))
    .sweep({ rtt: ["2 ms", "10 ms"] })
    .withMeasurements(measured)
    .run({ ...RUN, runs: 5, operations: 20, warmUp: 5 });
  for (const factor of [2, 3, 4, 5, 6]) {
    const visible = result
      .score()
      .latex()
      .replace(/^%.*\n/gm, "");
    assert.equal(visible.match(/\\toprule/g)?.length, 1);
    assert.match(visible, /\b80 & .*\$-\$50\\%/s);
    assert.match(visible, /Model: mean error 23.3\\%, largest 50\\%, at 3 of 3/);
    assert.match(
      visible,
      /at the 2 shared measurements of mean commit latency: model 10\\%, .*simulation 10\\%/,
    );
    result = result.compareWith(`commitLatency = ${factor} * rtt`, { name: `Times ${factor}` });
  }
});
