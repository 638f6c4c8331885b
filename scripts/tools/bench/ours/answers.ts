/**
 * Times whole studies on one thread, from their definition to the result rows. Variants:
 *
 * - `plain` and `controlled` estimate Raft's mean latency to ±2% at a load of `size` percent. Only
 *   `controlled` uses control variates.
 * - `full` and `brief` estimate Raft's mean latency over a WAN to ±5%, at `size` different request rates.
 *   `full` uses full-length runs, and `brief` tries short runs first.
 * - `alone` and `points` simulate many points of `size` operations each. `alone` calls the simulator
 *   directly, and `points` runs a study.
 */
import { exponential } from "../../../../lib/core/distributions.ts";
import { cpu, disk } from "../../../../lib/core/spec/machines.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { linspace, ms, us } from "../../../../lib/core/units.ts";
import type { RunOptions } from "../../../../lib/measure/planning/options.ts";
import { raft, station } from "../../../../lib/protocols/builders.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import type { StudyRow } from "../../../../lib/results/row.ts";
import { simulateOneOfMany } from "../../../../lib/runs/long-runs.ts";
import { study } from "../../../../lib/study/study.ts";
import { childArguments, report } from "../child.ts";
import { latencyOf } from "./run-study.ts";

const { variant, size, operations: answers, seed } = childArguments();
const singleThreaded: RunOptions = { seed, workers: 1, histories: false, progress: false };
const machine = {
  cpu: cpu({ receive: us(20), send: us(5) }),
  disk: disk.fsync({ p50: ms(1), p99: ms(6) }),
};
const meanOf = (values: readonly number[]): number => values.reduce((sum, x) => sum + x / values.length, 0);

/**
 * Returns Raft's mean latency under load. With five nodes, the leader spends 125 µs of CPU time per
 * operation.
 */
async function loadedRaft(controlVariate: boolean): Promise<number> {
  const system = raft({ network: networks.lan({ nodes: 5, rtt: ms(1), jitter: 0.05 }), ...machine });
  const one = study({ system, workload: workload.poisson(size / 100 / us(125)) });
  const precise = { precision: 0.02, operations: 5000, maxRuns: 1000, controlVariate };
  const rows: StudyRow[] = [];
  for (let i = 0; i < answers; i++)
    rows.push((await one.run({ ...singleThreaded, ...precise, seed: seed * answers + i })).rows[0]);
  return meanOf(rows.map(latencyOf));
}

async function distantRaft(more: Partial<RunOptions>): Promise<number> {
  const system = raft({ network: networks.lan({ nodes: 5, rtt: ms(80), jitter: 0.02 }), ...machine });
  const loads = study({
    system,
    workload: (p: { readonly rate: number }) => workload.poisson(p.rate),
  }).sweep({ rate: linspace(100, 4000, size) });
  const means: number[] = [];
  for (let i = 0; i < answers / size; i++) {
    const { rows } = await loads.run({ ...singleThreaded, ...more, seed: seed * answers + i });
    means.push(meanOf(rows.map((row) => row.measures.commitLatency?.mean ?? Number.NaN)));
  }
  return meanOf(means);
}

/** Runs per point. A study requires at least five. */
const REPLICATIONS = 5;
const queue = station({
  network: networks.lan({ nodes: 1, rtt: 0 }),
  cpu: cpu({ receive: exponential(ms(1)) }),
});
const rates = linspace(100, 500, answers);

function simulatedAlone(): number {
  const protocol = protocolNamed("station");
  let sum = 0;
  let count = 0;
  for (const [i, rate] of rates.entries())
    for (let replication = 0; replication < REPLICATIONS; replication++)
      simulateOneOfMany(protocol, queue, workload.poisson(rate), {
        seed: (seed * answers + i) * REPLICATIONS + replication,
        warmUp: 0,
        operations: size / REPLICATIONS,
        history: "off",
        completion: (latency) => {
          sum += latency;
          count++;
        },
      });
  return sum / count;
}

async function asStudy(): Promise<number> {
  const { rows } = await study({
    system: queue,
    workload: (p: { readonly rate: number }) => workload.poisson(p.rate),
  })
    .sweep({ rate: rates })
    .run({
      ...singleThreaded,
      operations: size / REPLICATIONS,
      warmUp: { rule: "fixed", operations: 0 },
      maxRuns: REPLICATIONS,
    });
  return meanOf(rows.map(latencyOf));
}

const VARIANTS: Readonly<Record<string, () => number | Promise<number>>> = {
  plain: () => loadedRaft(false),
  controlled: () => loadedRaft(true),
  full: () => distantRaft({ minOperations: 5000 }),
  brief: () => distantRaft({ minOperations: 500 }),
  alone: simulatedAlone,
  points: asStudy,
};

const begun = performance.now();
const mean = await VARIANTS[variant]();
report("answers", variant, answers, (performance.now() - begun) / 1e3, mean);
process.exit(0);
