/**
 * Checks that automatic short runs do not lower the coverage of confidence intervals. Each case runs with and
 * without them on the seeds 1 to N, and a one-sided McNemar test at the 1% level compares the misses.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cpu, disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms, us } from "../../core/units.ts";
import { raft } from "../../protocols/builders.ts";
import type { StudyRow } from "../../results/row.ts";
import type { Interval } from "../../statistics/interval.ts";
import { FULL, MM1, queue, RARELY_SLOW, rowOf, STALLING } from "./short-runs.fixture.ts";

const Z_99 = 2.326;

const meanAndP99 = ({ measures: { clientLatency } }: StudyRow): (Interval | undefined)[] => [
  clientLatency ?? undefined,
  clientLatency?.quantiles.p99,
];

/** @param exact the true mean and p99. By default, they come from two million simulated operations. */
function testCoverage(name: string, system: SystemSpec, rate: number, seeds: number, exact?: number[]): void {
  test(`short runs keep the coverage for ${name}`, async (t) => {
    const load = workload.poisson(rate);
    const long = { seed: 0, operations: 400_000, maxRuns: 5 };
    const truths = exact ?? meanAndP99(await rowOf(system, load, long)).map((one) => Number(one?.mean));
    const covers = (row: StudyRow): number[] =>
      meanAndP99(row).map((one, i) =>
        Number(one !== undefined && one.low <= truths[i] && truths[i] <= one.high),
      );
    const counts = ["mean", "p99"].map((statistic) => ({ statistic, automatic: 0, full: 0, differing: 0 }));
    let short = 0;
    for (let seed = 1; seed <= seeds; seed++) {
      const row = await rowOf(system, load, { seed });
      const [automatic, full] = [row, await rowOf(system, load, { seed, ...FULL })].map(covers);
      short += Number(row.operations < FULL.minOperations);
      for (const [i, count] of counts.entries()) {
        count.automatic += automatic[i];
        count.full += full[i];
        count.differing += Number(automatic[i] !== full[i]);
      }
    }
    const text = `${short} of ${seeds} studies were short: ${JSON.stringify(counts)}`;
    t.diagnostic(text);
    for (const { automatic, full, differing } of counts)
      assert.ok(full - automatic <= Z_99 * Math.sqrt(differing), text);
  });
}

for (const [rate, seeds] of [
  [200, 200],
  [500, 200],
  [950, 30],
]) {
  const exact = [1, Math.log(100)].map((factor) => factor / (1000 - rate));
  testCoverage(`M/M/1 at ${rate / 10}% load`, MM1, rate, seeds, exact);
}
testCoverage("a queue with rare slow requests", queue(RARELY_SLOW), 200, 60);
testCoverage("a queue with rare stalls", STALLING, 200, 40);
testCoverage(
  "Raft with jitter and random fsync times",
  raft({
    network: networks.lan({ nodes: 3, rtt: ms(40), jitter: 0.02 }),
    cpu: cpu({ receive: us(20), send: us(5) }),
    disk: disk.fsync({ p50: ms(1), p99: ms(3) }),
  }),
  200,
  40,
);

test("a late collapse under retries is found as often as without short runs", async (t) => {
  // A rare slow request starts a retry storm.
  const system = queue(RARELY_SLOW);
  const load = workload.poisson(500, { retry: 0.015, timeout: 0.06 });
  let collapsed = 0;
  for (let seed = 1; seed <= 10; seed++) {
    const { state } = await rowOf(system, load, { seed, precision: 0.05, maxRuns: 6 });
    assert.equal(
      state,
      (await rowOf(system, load, { seed, precision: 0.05, maxRuns: 6, ...FULL })).state,
      `seed ${seed}`,
    );
    collapsed += Number(state !== "steady");
  }
  t.diagnostic(`${collapsed} of 10 studies collapsed`);
  assert.ok(collapsed > 0);
});
