/** Tests what a study of one run, or of short runs, reports. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type ScenarioSettings, scenario } from "../../../scenario/scenario.ts";
import { study } from "../../../study/study.ts";

const oneRun = (name: string, settings: ScenarioSettings, seed: number) =>
  study(scenario(name, { runs: 1, ...settings })).run({ seed, workers: 1, progress: false });

test("one run that missed the long busy periods says that it is too short", async () => {
  const bursty = { serviceTime: "1 ms", serviceScv: 25, rate: 700, operations: 25_000 };
  const { rows, warnings } = await oneRun("station", bursty, 2);
  // The Pollaczek-Khinchine formula gives 31.33 ms.
  assert.ok(Number(rows[0].measures.clientLatency?.high) < 0.03133);
  assert.ok(warnings.some(({ kind }) => kind === "short-run"));
});

test("one run has a latency for every site", async () => {
  const settings = { testbed: "regions", nodes: 5, by: "site", operations: 5000, users: 500 };
  const { rows } = await oneRun("multi-paxos", settings, 1);
  const sites = Object.entries(rows[0].measures).filter(([name]) => name.startsWith("clientLatency("));
  assert.equal(sites.filter(([, estimate]) => Number(estimate?.mean) > 0).length, 5);
});

test("five short runs that miss the exact percentile say so, and do not refute the exact model", async () => {
  const { rows } = await study(scenario("station", { serviceTime: "10 ms" }))
    .sweep({ rate: [80] })
    .run({ seed: 1, runs: 5, operations: 1000, warmUp: 100, measure: "clientLatency.p99", progress: false });
  const [{ measures, comparisons, warnings }] = rows;
  // The response time of this M/M/1 queue is exponential, with a rate of 20 per second.
  assert.ok(Number(measures.clientLatency?.quantiles.p99.high) < Math.log(100) / 20);
  assert.equal(comparisons.find(({ measure }) => measure === "clientLatency.p99")?.verdict, "undecided");
  assert.match(warnings.find(({ code }) => code === "few-busy-periods")?.message ?? "", /4000 operations/);
});
