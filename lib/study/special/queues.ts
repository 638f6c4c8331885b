/**
 * Queues and balancing policies without messages: for the sweeps near saturation that need 10^8 customers.
 *
 * A study simulates every message of a balancer, with its network, faults and histories. Where a question has none of
 * these in it, the same policies before the same queues run here at ten times the speed, and one may hold one against
 * the other.
 */

import {
  type Distribution,
  type DistributionSpec,
  exponential,
  toDistribution,
} from "../../core/distributions.ts";
import { DomainError, refuseUnknown, show } from "../../core/errors.ts";
import { networks } from "../../core/networks.ts";
import { checkNumber } from "../../core/parameters.ts";
import { parseQuantity, type RateInput, type TimeInput } from "../../core/units.ts";
import type { BalancerSettings } from "../../protocols/balancing/balancer-settings.ts";
import type { QueueTotals } from "../../protocols/balancing/queue-run.ts";
import { balancer } from "../../protocols/builders.ts";
import { valueIn } from "../../runs/task.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import { hereSince, type JobFacts, runJob } from "../job.ts";
import { checkListeners, JOB_KEYS, type JobOptions } from "../job-options.ts";
import { asResult, type Result } from "../results/common.ts";
import type { FigureWords } from "../results/figure-words.ts";
import { type Metric, metricPlot, metricTable } from "../results/metric-table.ts";
import { withOrigin } from "../results/origin.ts";
import type { ExportedFiles } from "../results/result-export.ts";
import type { RowExportOptions } from "../results/row-export.ts";
import { type QueueTask, queueRuns, runQueueTask } from "./queue-task.ts";

/** Queues in parallel, and who chooses among them. Settings of a policy are those of the balancer. */
export interface QueueGroup {
  /** Poisson arrivals at all queues together. */
  readonly arrivalRate: RateInput;
  /** Service at a server of speed 1: a mean (then exponential), or a law. */
  readonly serviceTime: TimeInput | Distribution | DistributionSpec;
  /** Queues; default 1. */
  readonly servers?: number;
  /** Workers of each queue; default 1. One queue of c workers is M/G/c. */
  readonly workers?: number;
  /** Default random. */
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
  /** Keys that requests draw from uniformly, for hash-affinity; default 1. */
  readonly keys?: number;
}

/** How much to simulate. */
export interface QueueOptions {
  /** Whole number from 0 to 2^53 − 1; the same seed gives the same numbers. */
  readonly seed: number;
  /** Customers measured in each replication; default 100,000. */
  readonly customers?: number;
  /** At least 2; default 10. */
  readonly replications?: number;
  /** Customers of each replication that come first and are not measured; default an eighth of `customers`. */
  readonly warmUp?: number;
}

const COLUMNS: Readonly<Record<keyof QueueTotals, readonly [unit: string, meaning: string]>> = {
  responseTime: ["s", "mean time in queue and service"],
  waitingTime: ["s", "mean time in queue, service excluded"],
  utilisation: ["", "share of time a worker was busy"],
};

/** Means with their 95 % intervals over replications, in seconds; the utilisation of a worker is a share. */
export interface QueueResult extends Result<QueueTotals> {
  readonly responseTime: Interval;
  /** Time in queue, service excluded. */
  readonly waitingTime: Interval;
  readonly utilisation: Interval;
  /** Of each replication. */
  readonly replications: readonly QueueTotals[];
  /** Writes one row a replication into a folder, as CSV, Parquet and JSON, with their provenance. */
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

const whole = (name: string, value: number, min: number, max: number): number =>
  checkNumber(WHERE, name, value, { dimension: "one", integer: true, min, max, meaning: name });

/**
 * Simulates queues under a balancing policy and gives means with their intervals.
 *
 * @throws DomainError for values outside their domain, a load of 1 or more, settings that have no effect
 * @example
 * simulateQueues({ arrivalRate: 1, serviceTime: 0.5 }, { seed: 1, customers: 4000 }).replications.length; // => 10
 * Math.round(simulateQueues({ arrivalRate: 1, serviceTime: 0.5 }, { seed: 1 }).responseTime.mean); // => 1
 */
export function simulateQueues(given: QueueGroup, options: QueueOptions): QueueResult {
  const started = new Date();
  refuseUnknown(WHERE, "option", Object.getOwnPropertyNames(options), OPTION_KEYS);
  const task = taskOf(given, options);
  const runs = runQueueTask(task).map(valueIn);
  return resultOf(task, runs, hereSince(started));
}

/**
 * `simulateQueues` on all cores, with a journal, a signal and progress; returns the same numbers.
 *
 * @param options.workers threads that simulate; the workers of a queue stand in the group
 * @throws as `simulateQueues`; the signal's reason when it aborts
 * @example
 * (await runQueues({ arrivalRate: 1, serviceTime: 0.5 }, { seed: 1, customers: 4000, workers: 1 })).replications.length; // => 10
 */
export async function runQueues(given: QueueGroup, options: QueueOptions & JobOptions): Promise<QueueResult> {
  refuseUnknown(WHERE, "option", Object.getOwnPropertyNames(options), [...OPTION_KEYS, ...JOB_KEYS]);
  checkListeners(WHERE, options);
  const task = taskOf(given, options);
  const { values, ...facts } = await runJob(queueRuns, task, options);
  return resultOf(task, values, facts);
}

/** Checks what is asked. */
function taskOf(given: QueueGroup, options: QueueOptions): QueueTask {
  refuseUnknown(WHERE, "setting", Object.getOwnPropertyNames(given), GROUP_KEYS);
  const { seed, customers = 100_000, replications = 10 } = options;
  const { arrivalRate, serviceTime, servers = 1, workers = 1, keys = 1, policy = "random", ...rest } = given;
  whole("servers", servers, 1, 1e6);
  const service = serviceLaw(serviceTime);
  const settings = balancer({
    network: networks.lan({ nodes: servers + 1, rtt: 0 }),
    serviceTime: service.mean,
    policy,
    ...rest,
  }).settings as unknown as BalancerSettings;
  const group = {
    settings,
    arrivalRate: rateOf(arrivalRate),
    workers: whole("workers", workers, 1, 1e4),
    keys: whole("keys", keys, 1, 1e9),
    seed: whole("seed", seed, 0, Number.MAX_SAFE_INTEGER),
    customers: whole("customers", customers, 1, 1e10),
    warmUp: whole("warmUp", options.warmUp ?? Math.ceil(customers / 8), 0, 1e10),
  };
  refuse({ ...group, service });
  const count = whole("replications", replications, 2, 1e6);
  const seeds = Array.from({ length: count }, (_, replication) => replication);
  return { kind: "replication", point: policy, first: 0, seeds, group, service: service.spec };
}

/** The numbers are all that is seen of a result: it prints and compares as them. */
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
    plot: (words?: FigureWords) => metricPlot(["Time in the queues", "mean time"], metrics, [], words),
  });
  const facts = { ...given, seed: group.seed };
  return withOrigin(result, { name: WHERE, facts, cases: [], inputs: { group, service }, columns: COLUMNS });
}

function serviceLaw(given: QueueGroup["serviceTime"]): Distribution {
  if (typeof given !== "number" && typeof given !== "string")
    return toDistribution("queues: serviceTime", given);
  const mean = parseQuantity("queues: serviceTime", given, "time");
  const rule = { dimension: "time", above: 0, meaning: "mean service" } as const;
  return exponential(checkNumber(WHERE, "serviceTime", mean, rule));
}

function rateOf(given: RateInput): number {
  const rule = { dimension: "rate", above: 0, meaning: "arrivals" } as const;
  return checkNumber(WHERE, "arrivalRate", parseQuantity("queues: arrivalRate", given, "rate"), rule);
}

/** What cannot run here, and loads without a steady state. */
function refuse(run: {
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
    throw new DomainError(`queues: keys must have policy hash-affinity to have an effect, got ${show(keys)}`);
  const { servers, fastServers, fastSpeed } = settings;
  const capacity = (workers * (servers + fastServers * (fastSpeed - 1))) / service.mean;
  if (!(arrivalRate < capacity))
    throw new DomainError(
      `queues: unstable, utilisation must be < 1, got ${(arrivalRate / capacity).toPrecision(4)}`,
    );
}
