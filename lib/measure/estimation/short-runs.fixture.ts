/** Queues on which short runs are tempting, because only a rough estimate is requested. */
import { type DistributionInput, exponential, mixture } from "../../core/distributions.ts";
import { cpu } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { ms } from "../../core/units.ts";
import { station } from "../../protocols/builders.ts";
import type { StudyRow } from "../../results/row.ts";
import { study } from "../../study/study.ts";
import type { RunOptions } from "../planning/options.ts";

/** Turns short runs and the early end of overloads off. */
export const FULL = { minOperations: 5000 };

export const queue = (receive: DistributionInput, more: Parameters<typeof cpu>[0] = {}): SystemSpec =>
  station({ network: networks.lan({ nodes: 1, rtt: 0 }), cpu: cpu({ receive, ...more }) });

export const MM1 = queue(exponential(ms(1)));
/** One request in 5000 takes 30 ms instead of 1 ms. */
export const RARELY_SLOW = mixture([
  { weight: 0.9998, of: ms(1) },
  { weight: 0.0002, of: ms(30) },
]);
export const STALLING = queue(ms(1), { stalls: { lasts: "30 ms", every: "10 s" } });

export async function rowOf(
  system: SystemSpec,
  workload: WorkloadSpec,
  options: Partial<RunOptions> = {},
): Promise<StudyRow> {
  const quiet = {
    seed: 1,
    precision: 0.4,
    measure: "clientLatency",
    histories: false,
    workers: 1,
    progress: false,
  };
  return (await study({ system, workload }).run({ ...quiet, ...options })).rows[0];
}
