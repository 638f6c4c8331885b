/** Checks on M/G/1 queues that runs of a fixed length either cover the exact value or warn that they are too short. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario } from "../../scenario/scenario.ts";
import { proportionInterval } from "../../statistics/interval.ts";
import { study } from "../../study/study.ts";

const SEEDS = Array.from({ length: 200 }, (_, i) => 1001 + i);
/** The coverage that studies without a warning must not be shown to miss. */
const LEAST_COVERAGE = 0.9;

/** Returns the Pollaczek-Khinchine mean, or the exponential p99 of an M/M/1 queue, in service times. */
const exactOf = (load: number, scv: number, statistic: string): number =>
  statistic === "p99" ? Math.log(100) / (1 - load) : 1 + (load * (1 + scv)) / (2 * (1 - load));

for (const [load, serviceScv, operations, statistic] of [
  [0.8, 1, 1000, "p99"],
  [0.8, 1, 2000, "p99"],
  [0.8, 1, 4000, "p99"],
  [0.8, 1, 4000, "mean"],
  [0.5, 4, 2000, "mean"],
  [0.3, 25, 5000, "mean"],
] as const)
  test(`the ${statistic} of 5 runs of ${operations} operations, at a load of ${load} and an SCV of ${serviceScv}`, async (t) => {
    const exact = exactOf(load, serviceScv, statistic);
    const measure = statistic === "mean" ? "clientLatency" : "clientLatency.p99";
    const queue = study(scenario("station", { serviceTime: "1 s", serviceScv, rate: load }));
    const [quiet, warned] = [0, 1].map(() => ({ studies: 0, covered: 0, refuted: 0 }));
    for (const seed of SEEDS) {
      const lengths = { runs: 5, operations, warmUp: operations / 10 };
      const [row] = (await queue.run({ seed, measure, ...lengths, workers: 1, progress: false })).rows;
      const latency = row.measures.clientLatency;
      const interval = statistic === "mean" ? latency : latency?.quantiles.p99;
      if (!interval) continue;
      const group = row.warnings.some(({ kind }) => kind === "short-run") ? warned : quiet;
      group.studies++;
      group.covered += Number(interval.low <= exact && exact <= interval.high);
      group.refuted += Number(row.comparisons.some(({ verdict }) => verdict === "differs"));
    }
    const text = JSON.stringify({ quiet, warned });
    t.diagnostic(text);
    assert.ok(quiet.studies + warned.studies > SEEDS.length / 2, text);
    assert.ok(
      quiet.studies === 0 || proportionInterval(quiet.covered, quiet.studies).high >= LEAST_COVERAGE,
      text,
    );
    assert.ok(quiet.refuted + warned.refuted <= 0.02 * SEEDS.length, text);
  });
