/**
 * Checks the coverage of confidence intervals when a study starts with short runs. It must be 92% to 98% over
 * 400 seeds. The true mean comes from the Pollaczek–Khinchine formula for the queue, and from a million
 * simulated operations for wide-area Raft.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cpu, disk } from "../../core/spec/machines.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms, us } from "../../core/units.ts";
import { network } from "../../input/rtt/matrix.ts";
import { raft, station } from "../../protocols/builders.ts";
import { study } from "../../study/study.ts";
import type { RunOptions } from "../planning/options.ts";

const SEEDS = 400;
const QUIET: Omit<RunOptions, "seed"> = { histories: false, workers: 1, progress: false };

async function assertCovers(system: SystemSpec, rate: number, truth: number): Promise<void> {
  const one = study({ system, workload: workload.poisson(rate) });
  let covered = 0;
  let short = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
    const [{ measures, operations }] = (await one.run({ ...QUIET, seed, minOperations: 500 })).rows;
    const { low, high } = measures.clientLatency ?? assert.fail(`seed ${seed}`);
    if (low <= truth && truth <= high) covered++;
    if (operations < 5000) short++;
  }
  const share = covered / SEEDS;
  assert.ok(share >= 0.92 && share <= 0.98, `${100 * share}% cover ${truth}, ${short} of them short`);
}

for (const load of [0.1, 0.3, 0.5])
  test(`short runs give valid confidence intervals for M/D/1 at ${100 * load}% load`, () =>
    assertCovers(
      station({ network: network.lan({ nodes: 1, rtt: 0 }), cpu: cpu({ receive: ms(1) }) }),
      1000 * load,
      0.001 * (1 + load / 2 / (1 - load)),
    ));

for (const rate of [400, 4000])
  test(`short runs give valid confidence intervals for wide-area Raft at ${rate} operations per second`, async () => {
    const system = raft({
      network: network.lan({ nodes: 3, rtt: ms(80), jitter: 0.02 }),
      cpu: cpu({ receive: us(20), send: us(5) }),
      disk: disk.fsync({ p50: ms(1), p99: ms(6) }),
    });
    const [{ measures }] = (
      await study({ system, workload: workload.poisson(rate) }).run({
        ...QUIET,
        seed: 0,
        operations: 50_000,
        minRuns: 20,
      })
    ).rows;
    await assertCovers(system, rate, measures.clientLatency?.mean ?? assert.fail());
  });
