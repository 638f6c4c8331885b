/**
 * A fast simulator for queues and load-balancing policies, for sweeps near saturation that need 10^8
 * requests.
 *
 * A regular study simulates every message, along with the network, faults, and histories. This simulator
 * omits all of those and runs the same policies about ten times faster. The two can also be used to
 * cross-check each other.
 */

import {
  type Distribution,
  type DistributionSpec,
  exponential,
  toDistribution,
} from "../../core/distributions.ts";
import { checkNames, DomainError, show, UnstableError } from "../../core/errors.ts";
import { checkNumber } from "../../core/settings/parameters.ts";
import { fileNotes } from "../../core/spec/file-notes.ts";
import { networks } from "../../core/spec/networks.ts";
import { parseQuantity, type RateInput, type TimeInput } from "../../core/units.ts";
import { type JobFacts, localJobFacts, runJob } from "../../measure/execution/job.ts";
import { checkListeners, JOB_KEYS, type JobOptions } from "../../measure/planning/job-options.ts";
import type { BalancerSettings } from "../../protocols/balancing/balancer-settings.ts";
import type { QueueTotals } from "../../protocols/balancing/queue-run.ts";
import { balancer } from "../../protocols/builders.ts";
import { withResultOrigin } from "../../results/origin.ts";
import { valueIn } from "../../runs/task.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import { asResult, type Result } from "../../views/common.ts";
import type { ExportedFiles } from "../../views/export/result-export.ts";
import type { RowExportOptions } from "../../views/export/row-export.ts";
import { type Metric, metricPlot, metricTable } from "../../views/metric-table.ts";
import type { FigureWords } from "../../views/plots/figure-text.ts";
import { type QueueTask, queueRuns, runQueueTask } from "./queue-task.ts";

/**
 * A group of parallel queues and its load-balancing policy. Policy settings are the same as for `balancer`.
 */
export interface QueueGroup {
  /** Total Poisson arrival rate across all queues. */
  readonly arrivalRate: RateInput;
  /** Service time on a server of speed 1: a distribution, or the mean of an exponential distribution. */
  readonly serviceTime: TimeInput | Distribution | DistributionSpec;
  /** Number of servers, each with its own queue. Defaults to 1. */
  readonly servers?: number;
  /** Number of workers per queue. Defaults to 1. A single queue with c workers is an M/G/c queue. */
  readonly workers?: number;
  /** Load-balancing policy. Defaults to `"random"`. */
  readonly policy?: BalancerSettings["policy"];
  readonly choices?: number;
  readonly replacement?: boolean;
  readonly fastServers?: number;
  readonly fastSpeed?: number;
  readonly plannedRate?: RateInput;
  readonly reportInterval?: TimeInput;
  readonly countOwn?: boolean;
  readonly decay?: TimeInput;
  readonly controlInterval?: TimeInput;
  /** Number of distinct keys for the `hash-affinity` policy. Requests pick one uniformly. Defaults to 1. */
  readonly keys?: number;
}

/** The seed, number, and length of the runs of `simulateQueues`. */
export interface QueueOptions {
  /** Random seed, an integer from 0 to 2^53 − 1. The same seed gives the same result. */
  readonly seed: number;
  /** Number of requests measured in each run. Defaults to 100,000. */
  readonly customers?: number;
  /** Number of independent runs, at least 2. Defaults to 10. */
  readonly replications?: number;
  /**
   * Number of unmeasured warm-up requests at the start of each run. Defaults to one eighth of `customers`.
   */
  readonly warmUp?: number;
}

const COLUMNS: Readonly<Record<keyof QueueTotals, readonly [unit: string, meaning: string]>> = {
  responseTime: ["s", "mean response time, including queueing and service"],
  waitingTime: ["s", "mean time in the queue, excluding service"],
  utilisation: ["", "fraction of time that a worker is busy"],
};

/**
 * Means with 95% confidence intervals across runs. Times are in seconds, and worker utilization is a
 * fraction.
 */
export interface QueueResult extends Result<QueueTotals> {
  readonly responseTime: Interval;
  /** Time spent waiting in the queue, excluding service. */
  readonly waitingTime: Interval;
  readonly utilisation: Interval;
  /** The results of the individual runs. */
  readonly replications: readonly QueueTotals[];
  /** Writes one row per run to a folder as CSV, Parquet, and JSON, with provenance metadata. */
  export(folder: string, options?: RowExportOptions): Promise<ExportedFiles>;
}

const WHERE = "queues";
const GROUP_KEYS = [
  "arrivalRate",
  "serviceTime",
  "servers",
  "workers",
  "policy",
  "choices",
  "replacement",
  "fastServers",
  "fastSpeed",
  "plannedRate",
  "reportInterval",
  "countOwn",
  "decay",
  "controlInterval",
  "keys",
];
const OPTION_KEYS = ["seed", "customers", "replications", "warmUp"];

const checkInteger = (name: string, value: number, min: number, max: number): number =>
  checkNumber(WHERE, name, value, { dimension: "one", integer: true, min, max });

/**
 * Simulates queues under a load-balancing policy, and returns mean times with confidence intervals.
 * @throws DomainError if a value is out of range, utilization is 100% or more, or a setting has no effect
 * @example
 * simulateQueues({ arrivalRate: 1, serviceTime: 0.5 }, { seed: 1, customers: 4000 }).replications.length; // => 10
 * Math.round(simulateQueues({ arrivalRate: 1, serviceTime: 0.5 }, { seed: 1 }).responseTime.mean); // => 1
 */
export function simulateQueues(given: QueueGroup, options: QueueOptions): QueueResult {
  const started = new Date();
  checkNames(WHERE, "option", Object.getOwnPropertyNames(options), OPTION_KEYS);
  const task = taskOf(given, options);
  const runs = runQueueTask(task).map(valueIn);
  return resultOf(task, runs, localJobFacts(started));
}

/**
 * Runs `simulateQueues` in parallel, with support for a journal, cancellation, and progress reports. The
 * results are identical.
 * @param options.workers number of simulation threads, not to be confused with `given.workers` (workers per
 *   queue)
 * @throws the same errors as `simulateQueues`, or the signal's reason if it is aborted
 * @example
 * (await runQueues({ arrivalRate: 1, serviceTime: 0.5 }, { seed: 1, customers: 4000, workers: 1 })).replications.length; // => 10
 */
export async function runQueues(given: QueueGroup, options: QueueOptions & JobOptions): Promise<QueueResult> {
  checkNames(WHERE, "option", Object.getOwnPropertyNames(options), [...OPTION_KEYS, ...JOB_KEYS]);
  checkListeners(WHERE, options);
  const task = taskOf(given, options);
  const { values, ...facts } = await runJob(queueRuns, task, options);
  return resultOf(task, values, facts);
}

/** Validates the settings and options, and builds the task. */
function taskOf(given: QueueGroup, options: QueueOptions): QueueTask {
  checkNames(WHERE, "setting", Object.getOwnPropertyNames(given), GROUP_KEYS);
  const { seed, customers = 100_000, replications = 10 } = options;
  const { arrivalRate, serviceTime, servers = 1, workers = 1, keys = 1, policy = "random", ...rest } = given;
  checkInteger("servers", servers, 1, 1e6);
  const service = serviceDistribution(serviceTime);
  const settings = balancer({
    network: networks.lan({ nodes: servers + 1, rtt: 0 }),
    serviceTime: service.mean,
    policy,
    ...rest,
  }).settings as unknown as BalancerSettings;
  const group = {
    settings,
    arrivalRate: rateOf(arrivalRate),
    workers: checkInteger("workers", workers, 1, 1e4),
    keys: checkInteger("keys", keys, 1, 1e9),
    seed: checkInteger("seed", seed, 0, Number.MAX_SAFE_INTEGER),
    customers: checkInteger("customers", customers, 1, 1e10),
    warmUp: checkInteger("warmUp", options.warmUp ?? Math.ceil(customers / 8), 0, 1e10),
  };
  checkSupported({ ...group, service });
  const count = checkInteger("replications", replications, 2, 1e6);
  const seeds = Array.from({ length: count }, (_, runIndex) => runIndex);
  return { kind: "replication", point: policy, first: 0, seeds, group, service: service.spec };
}

/** Builds the result. Only the estimates are enumerable, so printing and deep equality ignore the methods. */
function resultOf(
  { group, service }: QueueTask,
  rows: readonly QueueTotals[],
  given: Omit<JobFacts, "seed">,
): QueueResult {
  const over = (measure: keyof QueueTotals): Interval => replicationInterval(rows.map((run) => run[measure]));
  const numbers = {
    responseTime: over("responseTime"),
    waitingTime: over("waitingTime"),
    utilisation: over("utilisation"),
    replications: rows,
  };
  const metrics: Metric[] = [
    ["response time", "time", numbers.responseTime],
    ["waiting time", "time", numbers.waitingTime],
    ["utilization", "one", numbers.utilisation],
  ];
  const result = asResult(numbers, {
    rows,
    warnings: [],
    table: () => metricTable(metrics, []),
    plot: (words?: FigureWords) =>
      metricPlot(["Response time and waiting time", "mean time"], metrics, [], words),
  });
  const facts = { ...given, seed: group.seed };
  return withResultOrigin(result, {
    name: WHERE,
    facts,
    cases: [],
    added: fileNotes(service),
    inputs: { group, service },
    columns: COLUMNS,
  });
}

function serviceDistribution(given: QueueGroup["serviceTime"]): Distribution {
  if (typeof given !== "number" && typeof given !== "string")
    return toDistribution("queues: serviceTime", given);
  const mean = parseQuantity("queues: serviceTime", given, "time");
  const rule = { dimension: "time", above: 0 } as const;
  return exponential(checkNumber(WHERE, "serviceTime", mean, rule));
}

function rateOf(given: RateInput): number {
  const rule = { dimension: "rate", above: 0 } as const;
  return checkNumber(WHERE, "arrivalRate", parseQuantity("queues: arrivalRate", given, "rate"), rule);
}

/** Rejects unsupported combinations of settings, and loads that have no steady state. */
function checkSupported(run: {
  readonly settings: BalancerSettings;
  readonly arrivalRate: number;
  readonly service: Distribution;
  readonly workers: number;
  readonly keys: number;
}): void {
  const { settings, arrivalRate, service, workers, keys } = run;
  if (workers > 1 && ["peak-ewma", "controller"].includes(settings.policy))
    throw new DomainError(`queues: workers must be 1 for ${settings.policy}, got ${workers}`);
  if (keys > 1 && settings.policy !== "hash-affinity")
    throw new DomainError(
      `queues: the keys setting has no effect unless policy is hash-affinity, got keys = ${show(keys)}`,
    );
  const { servers, fastServers, fastSpeed } = settings;
  const capacity = (workers * (servers + fastServers * (fastSpeed - 1))) / service.mean;
  if (!(arrivalRate < capacity))
    throw new UnstableError(
      `queues: unstable, utilization must be < 1, got ${(arrivalRate / capacity).toPrecision(4)}`,
    );
}
