/**
 * Checks the coverage of confidence intervals with control variates. The accepted range is the central 97% of
 * the binomial distribution for a true coverage of 95%.
 *
 * The true mean comes from the Erlang C formula for four servers. Raft has no exact model, so it uses the
 * mean over all seeds.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cpu, disk } from "../../core/spec/machines.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms, us } from "../../core/units.ts";
import { network } from "../../input/rtt/matrix.ts";
import { models } from "../../models/index.ts";
import { raft, station } from "../../protocols/builders.ts";
import type { Interval } from "../../statistics/interval.ts";
import { study } from "../../study/study.ts";

const QUEUE = { seeds: 200, least: 184, most: 196 };
const RAFT = { seeds: 100, least: 91, most: 99 };

async function intervalsOf(system: SystemSpec, rate: number, seeds: number): Promise<Interval[]> {
  const one = study({ system, workload: workload.poisson(rate) });
  const intervals: Interval[] = [];
  for (let seed = 1; seed <= seeds; seed++) {
    const { rows } = await one.run({
      seed,
      precision: 0.05,
      operations: 5000,
      warmUp: { rule: "fixed", operations: 1000 },
      maxRuns: 1000,
      histories: false,
      workers: 1,
      progress: false,
      controlVariate: true,
    });
    const [{ measures, transient }] = rows;
    intervals.push(measures.clientLatency ?? transient?.clientLatency ?? assert.fail(`seed ${seed}`));
  }
  return intervals;
}

function assertCovers(
  intervals: readonly Interval[],
  truth: number,
  { seeds, least, most }: typeof QUEUE,
): void {
  const covered = intervals.filter(({ low, high }) => low <= truth && truth <= high).length;
  assert.ok(covered >= least && covered <= most, `${covered} of ${seeds} cover ${truth}`);
}

for (const load of [0.9, 0.95])
  test(`control variates give valid confidence intervals for M/M/4 at ${100 * load}% load`, async () => {
    const serviceTime = ms(10);
    const system = station({ network: network.lan({ nodes: 1, rtt: 0 }), servers: 4, serviceTime });
    const arrivalRate = (4 * load) / serviceTime;
    const { responseTime } = models.mmc({ arrivalRate, serviceTime, servers: 4 });
    assertCovers(await intervalsOf(system, arrivalRate, QUEUE.seeds), responseTime, QUEUE);
  });

for (const load of [0.9, 0.95])
  test(`control variates give valid confidence intervals for Raft at ${100 * load}% load`, async () => {
    const system = raft({
      network: network.lan({ nodes: 5, rtt: ms(1), jitter: 0.05 }),
      cpu: cpu({ receive: us(20), send: us(5) }),
      disk: disk.fsync({ p50: ms(1), p99: ms(6) }),
    });
    const intervals = await intervalsOf(system, load / us(125), RAFT.seeds);
    assertCovers(
      intervals,
      intervals.reduce((sum, { mean }) => sum + mean / RAFT.seeds, 0),
      RAFT,
    );
  });
