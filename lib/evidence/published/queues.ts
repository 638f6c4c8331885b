/**
 * Simulates classical queues with the engine's `station` protocol and Poisson arrivals.
 *
 * A run's mean wait is its mean response time minus its measured mean service time. Subtracting the
 * theoretical mean instead would leave the service times' sampling noise in the wait, and that noise
 * dominates at low load.
 */
import type { Distribution } from "../../core/distributions.ts";
import { DomainError } from "../../core/errors.ts";
import { cpu } from "../../core/spec/machines.ts";
import { workload } from "../../core/spec/workloads.ts";
import { network } from "../../input/rtt/matrix.ts";
import { studyRuns } from "../../measure/estimation/single-run.ts";
import type { RunSummary, StudyTask } from "../../measure/estimation/task.ts";
import { station } from "../../protocols/balancing/station.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { openBackend } from "../../runs/backends.ts";
import { runAll } from "../../runs/executor.ts";
import { seedOfRun } from "../../runs/seeds.ts";
import type { Outcomes } from "../../runs/task.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import type { ReproduceContext } from "./case.ts";

/** One queue configuration and arrival rate. */
export interface QueuePoint {
  /** Name from which the random seeds are derived. */
  readonly name: string;
  readonly service: Distribution;
  readonly arrivalRate: number;
  readonly servers: number;
  /** Total operations across all runs, before scaling by `effort`. */
  readonly operations: number;
}

/** A queue's mean response time and wait in seconds, with 95% confidence intervals. */
export interface QueueTimes {
  readonly timeInSystem: Interval;
  readonly wait: Interval;
}

const REPLICATIONS = 20;
const build = systemBuilder(station);

/** Simulates all points in parallel and returns their results in the same order. */
export async function simulateQueues(
  points: readonly QueuePoint[],
  context: ReproduceContext,
): Promise<QueueTimes[]> {
  const { signal, progress, workers, on } = context;
  const tasks = points.flatMap((point) =>
    Array.from({ length: REPLICATIONS }, (_, i) => taskOf(point, i, context)),
  );
  let done = 0;
  const finished = (): void => progress(++done / tasks.length);
  const backend = await openBackend({ work: studyRuns, on, workers, isShort: false, journal: null });
  const outcomes = await runAll(backend.executor, studyRuns, tasks, { signal, finished }).finally(() =>
    backend.close(),
  );
  signal.throwIfAborted();
  const runs = (outcomes as Outcomes<RunSummary>[]).map(([outcome], i) => {
    if (outcome.is === "done") return outcome.value;
    throw new DomainError(`reproduce: ${tasks[i].point}: a run did not finish: ${outcome.message}`);
  });
  return points.map((point, i) => timesOf(point, runs.slice(i * REPLICATIONS, (i + 1) * REPLICATIONS)));
}

function taskOf(point: QueuePoint, runIndex: number, { seed, effort }: ReproduceContext): StudyTask {
  const { name, service, arrivalRate, servers } = point;
  const operations = Math.ceil((point.operations * effort) / REPLICATIONS);
  return {
    kind: "measure",
    system: build({
      network: network.lan({ nodes: 1, rtt: 0 }),
      cpu: cpu({ receive: service, cores: servers }),
    }),
    workload: workload.poisson(arrivalRate),
    point: name,
    first: runIndex,
    seeds: [seedOfRun(seed, name, runIndex)],
    // At these loads, the transient from the empty start lasts a few thousand operations.
    warmUp: Math.max(5000, Math.ceil(operations / 20)),
    operations,
    attribution: false,
    histories: true,
    maxEvents: 1e10,
    maxSeconds: null,
  };
}

function timesOf({ servers }: QueuePoint, summaries: readonly RunSummary[]): QueueTimes {
  const times = summaries.map((r) => r.latencies.clientLatency.moments.mean);
  const services = summaries.map((r) => (servers * r.scalars.cpuUtilisation) / r.scalars.throughput);
  return {
    timeInSystem: replicationInterval(times),
    wait: replicationInterval(times.map((time, i) => time - services[i])),
  };
}
