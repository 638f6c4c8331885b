/** Measures how often confidence intervals from batches contain the true mean and p99. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { mean } from "simple-statistics";
import { countCovered } from "../../../scripts/tools/coverage/coverage-by-seed.ts";
import { scenario, study } from "../../index.ts";
import type { StudyRow } from "../../results/row.ts";
import { proportionInterval } from "../../statistics/interval.ts";
import type { Estimate } from "../estimation/estimates.ts";

/** The least coverage that default studies of an M/M/1 queue should have at any load. */
const USUAL = 0.935;

async function rowsOf(system: string, settings: Record<string, string | number>, seeds: number) {
  const rows: StudyRow[] = [];
  for (let seed = 1; seed <= seeds; seed++)
    rows.push(...(await study(scenario(system, settings)).run({ seed, progress: false, workers: 1 })).rows);
  return rows;
}

function assertCovers(t: TestContext, estimates: readonly Estimate[], truth: Record<"mean" | "p99", number>) {
  for (const statistic of ["mean", "p99"] as const) {
    const intervals = estimates.map((one) => (statistic === "mean" ? one : one.quantiles.p99));
    const { covered } = countCovered(intervals, truth[statistic]);
    t.diagnostic(`${statistic}: ${covered} of ${estimates.length}`);
    assert.ok(proportionInterval(covered, estimates.length).high >= USUAL, `${statistic}: ${covered}`);
  }
}

const latenciesIn = (rows: readonly StudyRow[]): Estimate[] =>
  rows.flatMap(({ measures }) => measures.clientLatency ?? []);

for (const load of [0.5, 0.9, 0.95]) {
  test(`runs=1 covers the response times of an M/M/1 queue at ${100 * load}% load`, async (t) => {
    const estimates = latenciesIn(await rowsOf("station", { serviceTime: 1, rate: load, runs: 1 }, 200));
    assert.ok(estimates.length >= 190);
    assertCovers(t, estimates, { mean: 1 / (1 - load), p99: Math.log(100) / (1 - load) });
  });

  test(`a study that may choose one long run covers Raft on long paths at ${100 * load}% load`, async (t) => {
    const settings = { rtt: "150 ms", cpuReceive: "exponential(mean=25 us)", cpuSend: "25 us", load };
    const rows = await rowsOf("raft", settings, 80);
    t.diagnostic(`${rows.filter(({ batches }) => batches).length} of ${rows.length} studies took one run`);
    const estimates = latenciesIn(rows);
    // The average of all studies is nine times as precise as one of them.
    const p99 = mean(estimates.map(({ quantiles }) => quantiles.p99.mean));
    assertCovers(t, estimates, { mean: mean(estimates.map((one) => one.mean)), p99 });
  });
}
