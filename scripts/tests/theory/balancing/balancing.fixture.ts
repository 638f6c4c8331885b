/** Helpers that simulate load balancers with fixed seeds and summarize the runs. */
import type { SystemSpec, WorkloadSpec } from "../../../../lib/core/spec/system.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { network } from "../../../../lib/input/rtt/matrix.ts";
import { balancer } from "../../../../lib/protocols/builders.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import type { AnyProtocol } from "../../../../lib/simulation/protocol.ts";
import { type RunResult, simulateRun } from "../../../../lib/simulation/timed/run.ts";
import { type Interval, replicationInterval } from "../../../../lib/statistics/interval.ts";

type Settings = Omit<Parameters<typeof balancer>[0], "network">;

/**
 * Builds a balancer with a mean service time of 1 s and no network delay, so that times are multiples of the
 * service time.
 */
export function balanced(servers: number, settings: Settings): SystemSpec {
  const nodes = servers + Number(settings.dispatchers ?? 1);
  return balancer({ network: network.lan({ nodes, rtt: 0 }), serviceTime: 1, ...settings });
}

export interface Measured {
  readonly time: Interval;
  /** Response times from all runs, in order. */
  readonly times: readonly number[];
  readonly runs: readonly RunResult[];
  readonly sum: (count: string) => number;
}

export interface Length {
  readonly operations: number;
  readonly replications?: number;
  readonly load?: WorkloadSpec;
  readonly protocol?: AnyProtocol;
}

export function measure(system: SystemSpec, rate: number, length: Length): Measured {
  const times: number[] = [];
  const means: number[] = [];
  const runs = Array.from({ length: length.replications ?? 10 }, (_, seed) => {
    let sum = 0;
    let count = 0;
    const run = simulateRun(
      length.protocol ?? protocolNamed("balancer"),
      system,
      length.load ?? workload.poisson(rate),
      {
        seed,
        warmUp: Math.ceil(length.operations / 8),
        operations: length.operations,
        history: "off",
        completion(time, _client, _read, outcome) {
          if (outcome !== 0) return;
          sum += time;
          count++;
          times.push(time);
        },
      },
    );
    means.push(sum / count);
    return run;
  });
  const sum = (name: string): number => runs.reduce((total, run) => total + Number(run.outcome[name]), 0);
  return { time: replicationInterval(means), times, runs, sum };
}

/** Returns the empirical p-quantile. */
export function quantile(values: readonly number[], p: number): number {
  const sorted = Float64Array.from(values).sort((a, b) => a - b);
  return sorted[Math.ceil(p * sorted.length) - 1];
}
