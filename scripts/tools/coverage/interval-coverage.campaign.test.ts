/**
 * Checks that default studies cover 95% where their runs are skewed, and they need more than the first five. The cost
 * is limited too, because any rule covers with enough runs.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sized } from "../../../lib/cases.fixture.ts";
import { sum } from "../../../lib/core/math/sum.ts";
import { inThisThread } from "../../../lib/runs/executor.ts";
import { simulation } from "../../../lib/scenario/define-simulation.ts";
import { scenario } from "../../../lib/scenario/scenario.ts";
import { study } from "../../../lib/study/study.ts";
import { countCovered, countingRequests } from "./coverage-by-seed.ts";
import { type Coverage, measureCoverage, studiesIn } from "./interval-coverage.ts";

/** Requests of three studies, one at each load, under a rule without any correction. It is the mean of 300 seeds. */
const UNCORRECTED_REQUESTS = 623_000;

const shareOf = (rows: readonly Coverage[]): number =>
  sum(rows.map(({ covered }) => covered)) / sum(rows.map(studiesIn));

test("the intervals of an M/M/1 queue cover at 50%, 70%, and 85% load, for little more work", async (context) => {
  const seeds = sized(100, 2000);
  const rows = await measureCoverage({
    loads: [0.5, 0.7, 0.85],
    seeds,
    executor: inThisThread,
    signal: new AbortController().signal,
    progress: () => {},
  });
  const [means, tails] = ["mean", "p99"].map((name) => rows.filter(({ statistic }) => statistic === name));
  for (const { load, statistic, covered } of [...means, ...tails])
    context.diagnostic(`${statistic} at load ${load}: ${covered} of ${seeds}`);
  for (const row of means) assert.ok(shareOf([row]) >= sized(0.9, 0.935), `load ${row.load}`);
  assert.ok(shareOf(means) >= 0.94, `mean: ${shareOf(means)}`);
  assert.ok(shareOf(tails) >= 0.93, `p99: ${shareOf(tails)}`);
  const requests = sum(means.map((row) => row.requests)) / seeds;
  assert.ok(requests <= 1.2 * UNCORRECTED_REQUESTS, `${requests} requests`);
});

test("the intervals of Raft behind a busy link contain the mean of long runs", async (context) => {
  // Each write takes the leader's link for 0.67 ms, so it is 70% busy.
  const settings = { nodes: 3, bandwidth: "100 Mbit/s", payload: "4 kB", transport: "ideal", rate: 1050 };
  const raft = study(scenario("raft", settings));
  const options = { progress: false, histories: false };
  const lengths = { runs: 10, operations: sized(50_000, 300_000) };
  const long = await raft.runWith({ ...options, ...lengths, seed: 0 }, inThisThread);
  const truth = long.rows[0].measures.commitLatency ?? assert.fail("the long runs have no mean");
  const seeds = sized(50, 300);
  const counting = countingRequests(inThisThread);
  const intervals = [];
  for (let seed = 1; seed <= seeds; seed++) {
    const { rows } = await raft.runWith({ ...options, seed }, counting);
    intervals.push(rows[0].measures.commitLatency ?? assert.fail(`seed ${seed} has no mean`));
  }
  const { covered } = countCovered(intervals, truth.mean);
  context.diagnostic(
    `${covered} of ${seeds} contain ${truth.mean} ± ${truth.halfWidth} s, in ${counting.requests} requests`,
  );
  assert.ok(covered >= sized(0.88, 0.92) * seeds, `${covered} of ${seeds}`);
});

const delayedQueue = simulation("delayed-queue", { rate: "850/s", delay: "0 s" }, (sim) => {
  const server = sim.resource("server");
  sim.arrivals(function* () {
    yield* server.use("exponential(mean=1 ms)");
    yield* sim.sleep(sim.settings.delay);
  });
});

// With these delays, the runs' means vary by about 6% and 8%. Correlated runs are kept up to 7.5%.
for (const delay of [0.013, 0.007])
  test(`the intervals of an M/M/1 queue at 85% load cover if a fixed delay of ${delay} s follows it`, async (context) => {
    const queue = study(scenario(delayedQueue, { delay }));
    const seeds = sized(50, 600);
    const counting = countingRequests(inThisThread);
    const intervals = [];
    for (let seed = 1; seed <= seeds; seed++) {
      const { rows } = await queue.runWith({ progress: false, seed }, counting);
      intervals.push(rows[0].measures.clientLatency ?? assert.fail(`seed ${seed} has no mean`));
    }
    const { covered } = countCovered(intervals, delay + 1 / (1000 - 850));
    context.diagnostic(`${covered} of ${seeds}, in ${counting.requests} requests`);
    assert.ok(covered >= sized(0.88, 0.93) * seeds, `${covered} of ${seeds}`);
  });
