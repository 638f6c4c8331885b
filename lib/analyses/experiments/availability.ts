/**
 * Measures the availability of a cluster whose nodes crash and restart at random.
 *
 * The cluster is available when a quorum of nodes is up and a leader has committed an entry in its term. The
 * first 10% of each run is discarded, because all nodes start out healthy.
 */

import type { Chart } from "../../charts/chart.ts";
import { meanOf } from "../../core/distributions.ts";
import { checkKeys, UsageError } from "../../core/errors.ts";
import { checkNumber } from "../../core/settings/parameters.ts";
import { RUN_SETTINGS } from "../../core/settings/shared-settings.ts";
import { NO_CLIENTS } from "../../core/spec/no-clients.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { parseQuantity, type TimeInput } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { settingWarnings } from "../../measure/diagnosis/setup.ts";
import { type JobFacts, localJobFacts, runJob } from "../../measure/execution/job.ts";
import { checkListeners, JOB_KEYS, type JobOptions } from "../../measure/planning/job-options.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { withResultOrigin } from "../../results/origin.ts";
import { checkSeed, seedOfRun } from "../../runs/seeds.ts";
import { countedInterval } from "../../statistics/counted.ts";
import { DEFAULT_LEVEL, type Interval } from "../../statistics/interval.ts";
import { BaseResult, type Result } from "../../views/common.ts";
import { type Metric, metricPlot, metricTable, notesOf } from "../../views/metric-table.ts";
import type { FigureWords } from "../../views/plots/figure-text.ts";
import type { TextTable } from "../../views/tables/text-table.ts";
import {
  type AvailabilityTask,
  availabilityRuns,
  type RunAvailability,
  simulateAvailability,
  WARM_UP,
} from "./availability-run.ts";

/** Options of `availability` and `runAvailability`. */
export interface AvailabilityOptions {
  /** The cluster, including its crash faults, such as `fault.crash({ node: "each", mttf, mttr })`. */
  readonly system: SystemSpec;
  /** Simulated duration of each run. */
  readonly span: TimeInput;
  /** Number of independent runs, at least 2. Defaults to 10. */
  readonly replications?: number;
  readonly seed: number;
}

const WHERE = "availability";
const KEYS = ["system", "span", "replications", "seed"];

/** One run's downtime, as fractions of the measured time, and its failovers per second. */
export interface AvailabilityRow {
  readonly unavailability: number;
  readonly quorumUnavailability: number;
  readonly failoverUnavailability: number;
  readonly failoverRate: number;
}

const COLUMNS: Readonly<Record<keyof AvailabilityRow, readonly [unit: string, meaning: string]>> = {
  unavailability: ["", "fraction of time without service"],
  quorumUnavailability: ["", "fraction of time without a quorum of live nodes"],
  failoverUnavailability: ["", "fraction of time with a quorum but no serving leader"],
  failoverRate: ["1/s", "rate at which leaders stop serving while a quorum is up"],
};

/** Returns the largest mean time to repair (MTTR) among the system's crash faults, in seconds. */
const repairTime = ({ faults = [] }: SystemSpec): number =>
  Math.max(
    ...faults.map(({ fault, when }) => {
      if (fault !== "crash") return 0;
      return when.times === "random" ? meanOf(when.mttr) : (when.lasts ?? Number.POSITIVE_INFINITY);
    }),
  );

/** The measured availability of a cluster, with confidence intervals across runs. */
export class AvailabilityResult extends BaseResult implements Result<AvailabilityRow> {
  readonly system: SystemSpec;
  /** One row per run. */
  readonly rows: readonly AvailabilityRow[];
  /** Measured duration of each run, excluding warm-up, in seconds. */
  readonly #seconds: number;
  readonly warnings: readonly Warning[];

  constructor(
    system: SystemSpec,
    runs: readonly RunAvailability[],
    span: number,
    facts: JobFacts = { ...localJobFacts(new Date()), seed: Number.NaN },
  ) {
    super();
    this.system = system;
    this.#seconds = (1 - WARM_UP) * span;
    this.rows = runs.map(({ quorum, service, failovers }) => ({
      unavailability: 1 - service,
      quorumUnavailability: 1 - quorum,
      failoverUnavailability: quorum - service,
      failoverRate: failovers,
    }));
    withResultOrigin(this, { name: WHERE, facts, cases: [{ system, workload: null }], columns: COLUMNS });
    const message =
      "no outage occurred, so there is only an upper bound on unavailability; simulate a longer span";
    const sawNone = this.rows.every(({ unavailability }) => unavailability <= 0);
    this.warnings = [
      ...(sawNone ? [warningOf("no-outage", message)] : []),
      ...settingWarnings(system, NO_CLIENTS),
    ];
  }

  private interval(measure: keyof AvailabilityRow, level = DEFAULT_LEVEL): Interval {
    const isRate = measure === "failoverRate";
    // Downtime comes in whole outages, so measure downtime in units of the repair time. If no outage was
    // observed, the upper confidence bound then allows for an unobserved outage as long as a full repair.
    const among = this.#seconds / (isRate ? 1 : Math.min(repairTime(this.system), this.#seconds));
    const runs = this.rows.map((row) => ({ events: Math.max(0, row[measure]) * among, among }));
    return countedInterval(runs, { isShare: !isRate, isTime: !isRate }, level) as Interval;
  }

  /** Returns the fraction of time without service, with its confidence interval. */
  unavailability(level?: number): Interval {
    return this.interval("unavailability", level);
  }

  /** Returns the fraction of time without a quorum of live nodes, with its confidence interval. */
  quorumUnavailability(level?: number): Interval {
    return this.interval("quorumUnavailability", level);
  }

  /** Returns the fraction of time with a quorum but no serving leader, with its confidence interval. */
  failoverUnavailability(level?: number): Interval {
    return this.interval("failoverUnavailability", level);
  }

  /**
   * Returns the number of failovers per second, with its confidence interval. It counts only leaders that
   * stopped serving while a quorum was still up.
   */
  failoverRate(level?: number): Interval {
    return this.interval("failoverRate", level);
  }

  private metrics(): Metric[] {
    return [
      ["unavailability", "one", this.unavailability()],
      ["without a quorum", "one", this.quorumUnavailability()],
      ["during failovers", "one", this.failoverUnavailability()],
      ["failovers", "rate", this.failoverRate()],
    ];
  }

  table(): TextTable {
    return metricTable(this.metrics(), notesOf(this));
  }

  plot(words?: FigureWords): Chart {
    return metricPlot(["Time without service", "fraction of time"], this.metrics(), this.warnings, words);
  }
}

/**
 * Simulates a cluster with crash faults over a long period, and measures the fraction of time it is
 * unavailable.
 * @throws UsageError if the system has no crash fault
 * @throws DomainError if `span` is not positive
 * @example
 * availability({ system: raft({ network: network.lan({ nodes: 3, rtt: ms(1) }), faults: [fault.crash({ node: "each", mttf: "100 s", mttr: "1 s" })] }), span: "500 s", replications: 2, seed: 1 }).unavailability().mean < 0.05; // => true
 */
export function availability(options: AvailabilityOptions): AvailabilityResult {
  checkKeys(WHERE, "option", options, KEYS);
  const started = new Date();
  const task = taskOf(options);
  const runs = task.seeds.map((seed) => simulateAvailability(task, seed));
  return new AvailabilityResult(options.system, runs, task.span, {
    ...localJobFacts(started),
    seed: options.seed,
  });
}

/**
 * Runs `availability` in parallel, with support for a journal, cancellation, and progress reports. The
 * results are identical.
 * @throws the same errors as `availability`, or the signal's reason if it is aborted
 * @example
 * (await runAvailability({ system: raft({ network: network.lan({ nodes: 3, rtt: ms(1) }), faults: [fault.crash({ node: "each", mttf: "100 s", mttr: "1 s" })] }), span: "500 s", replications: 2, seed: 1, workers: 1 })).unavailability().mean < 0.05; // => true
 */
export async function runAvailability(
  options: AvailabilityOptions & JobOptions,
): Promise<AvailabilityResult> {
  checkKeys(WHERE, "option", options, [...KEYS, ...JOB_KEYS]);
  checkListeners(WHERE, options);
  const task = taskOf(options);
  const { values, ...facts } = await runJob(availabilityRuns, task, options);
  return new AvailabilityResult(options.system, values, task.span, { ...facts, seed: options.seed });
}

/** Validates the options and derives a seed for each run. */
function taskOf(options: AvailabilityOptions): AvailabilityTask {
  const { system } = options;
  protocolNamed(system.protocol);
  if (!(system.faults ?? []).some(({ fault }) => fault === "crash"))
    throw new UsageError(`${WHERE}: system must have at least one crash fault, got none`);
  const span = parseQuantity(`${WHERE}: span`, options.span, "time");
  checkNumber(WHERE, "span", span, { dimension: "time", above: 0 });
  const rule = { dimension: "one", integer: true, min: 2, max: RUN_SETTINGS.runs.max } as const;
  const replications = checkNumber(WHERE, "replications", options.replications ?? 10, rule);
  const seed = checkSeed(options.seed);
  const seeds = Array.from({ length: replications }, (_, i) => seedOfRun(seed, WHERE, i));
  return { kind: "replication", point: system.protocol, first: 0, seeds, system, span };
}
