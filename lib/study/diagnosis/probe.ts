/** Simulates a few requests without faults, to see what a system does for them. */
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { probedProtocol } from "../../runs/code/protocol-code.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";

export const PROBE_USERS = 50;
const ARRIVALS = {
  process: "closed",
  clients: PROBE_USERS,
  think: { distribution: "deterministic", value: 0 },
} as const;
const OPTIONS = { seed: 1, maxEvents: 1e5, history: "off" } as const;

/** A system with the workload that it serves. */
export interface Probed {
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
}

/** A short run, with the longest time for which a request waited and the mean latency, both in seconds. */
export type Probe = RunResult & { readonly longest: number; readonly latency: number };

/** Returns undefined if the run fails. The study's own runs report any error. */
export function probe(
  { system, workload }: Probed,
  changes: Partial<WorkloadSpec> = {},
  operations = 200,
  warmUp = 0,
): Probe | undefined {
  let [longest, total, count] = [0, 0, 0];
  const completion = (_commit: number, latency: number): void => {
    longest = Math.max(longest, latency);
    total += latency;
    count++;
  };
  const requests = { ...workload, arrivals: ARRIVALS, ...changes };
  try {
    const options = { ...OPTIONS, operations, warmUp, completion };
    const run = simulateRun(probedProtocol(system), { ...system, faults: [] }, requests, options);
    const unserved = (run.unserved ?? []).map(({ seconds }) => seconds);
    return { ...run, longest: Math.max(longest, ...unserved), latency: total / Math.max(1, count) };
  } catch {
    return undefined;
  }
}

/** Returns the mean latency of a request that meets no other, in seconds, or 0 if none is answered. */
export const loneLatency = (probed: Probed): number =>
  probe(probed, { arrivals: { ...ARRIVALS, clients: 1 } })?.latency ?? 0;
