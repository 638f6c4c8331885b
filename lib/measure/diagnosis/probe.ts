/** Simulates a few requests without faults, to see what a system does for them. */

import { Memo } from "../../core/collections/memo.ts";
import { orElse } from "../../core/errors.ts";
import { silently } from "../../core/silently.ts";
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

/** A short run, with the longest time for which a request waited, in seconds. */
export type Probe = RunResult & { readonly longest: number };

/** Returns undefined if the run fails. The study's own runs report any error. */
export function probe(
  { system, workload }: Probed,
  changes: Partial<WorkloadSpec> = {},
  operations = 200,
  warmUp = 0,
  latencies: number[] = [],
): Probe | undefined {
  const completion = (_commit: number, latency: number): unknown => latencies.push(latency);
  const requests = { ...workload, arrivals: ARRIVALS, ...changes };
  return orElse([Error], undefined, () => {
    const options = { ...OPTIONS, operations, warmUp, completion };
    const run = silently(() =>
      simulateRun(probedProtocol(system), { ...system, faults: [] }, requests, options),
    );
    const unserved = (run.unserved ?? []).map(({ seconds }) => seconds);
    return { ...run, longest: Math.max(0, ...latencies, ...unserved) };
  });
}

const alone = new WeakMap<SystemSpec, Memo<number[]>>();

/** Returns the latencies of requests that meet no other, in seconds. They are fewer if the run reaches its limit. */
export function loneTimes({ system, workload }: Probed, count = 200): number[] {
  const known = alone.get(system) ?? new Memo<number[]>(2);
  alone.set(system, known);
  const arrivals = { ...ARRIVALS, clients: 1 };
  return known.get(JSON.stringify([count, { ...workload, arrivals }]), () => {
    const latencies: number[] = [];
    probe({ system, workload }, { arrivals }, count, 0, latencies);
    return latencies;
  });
}
