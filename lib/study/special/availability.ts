/**
 * Availability measured: nodes crash and come back at random, leaders are replaced, and the time in service is counted.
 *
 * Service needs a quorum of nodes that are up and a leader that has committed in its term. Each replication is a run of
 * its own; its first tenth is left out, since all nodes begin up.
 */
import type { Chart } from "../../charts/chart.ts";
import { meanOf } from "../../core/distributions.ts";
import { refuseMisplaced, UsageError } from "../../core/errors.ts";
import { NO_CLIENTS } from "../../core/no-clients.ts";
import { checkNumber } from "../../core/parameters.ts";
import type { SystemSpec } from "../../core/system.ts";
import { parseQuantity, type TimeInput } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { checkSeed, replicationSeed } from "../../runs/seeds.ts";
import { countedInterval } from "../../statistics/counted.ts";
import { DEFAULT_LEVEL, type Interval } from "../../statistics/interval.ts";
import { settingWarnings } from "../diagnosis/setup.ts";
import { hereSince, type JobFacts, runJob } from "../job.ts";
import { checkListeners, JOB_KEYS, type JobOptions } from "../job-options.ts";
import { BaseResult, type Result } from "../results/common.ts";
import type { FigureWords } from "../results/figure-words.ts";
import { type Metric, metricPlot, metricTable, notesOf } from "../results/metric-table.ts";
import { withOrigin } from "../results/origin.ts";
import type { TextTable } from "../results/result-table.ts";
import {
  type AvailabilityTask,
  availabilityRuns,
  type Shares,
  sharesOfRun,
  WARM_UP,
} from "./availability-run.ts";

export interface AvailabilityOptions {
  /** The group with its faults: `fault.crash({ node: "each", mttf, mttr })`. */
  readonly system: SystemSpec;
  /** Virtual time of each replication. */
  readonly span: TimeInput;
  /** Independent runs; default 10. */
  readonly replications?: number;
  readonly seed: number;
}

const WHERE = "availability";
const KEYS = ["system", "span", "replications", "seed"];

/** One replication: shares of its time, and failovers a second. */
export interface AvailabilityRow {
  readonly unavailability: number;
  readonly quorumUnavailability: number;
  readonly failoverUnavailability: number;
  readonly failoverRate: number;
}

const COLUMNS: Readonly<Record<keyof AvailabilityRow, readonly [unit: string, meaning: string]>> = {
  unavailability: ["", "share of time without service"],
  quorumUnavailability: ["", "share of time with fewer nodes up than a quorum"],
  failoverUnavailability: ["", "share of time with a quorum up and no node that serves"],
  failoverRate: ["1/s", "leaders that ceased while a quorum stayed up"],
};

/** Mean seconds that a crashed node is away, of the longest crashes. */
const repairTime = ({ faults = [] }: SystemSpec): number =>
  Math.max(
    ...faults.map(({ fault, when }) => {
      if (fault !== "crash") return 0;
      return when.times === "random" ? meanOf(when.mttr) : (when.lasts ?? Number.POSITIVE_INFINITY);
    }),
  );

/** Availability of one group over its replications. */
export class AvailabilityResult extends BaseResult implements Result<AvailabilityRow> {
  readonly system: SystemSpec;
  /** One a replication. */
  readonly rows: readonly AvailabilityRow[];
  /** Measured of each replication, in seconds. */
  readonly #seconds: number;
  readonly warnings: readonly Warning[];

  constructor(
    system: SystemSpec,
    runs: readonly Shares[],
    span: number,
    facts: JobFacts = { ...hereSince(new Date()), seed: Number.NaN },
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
    withOrigin(this, { name: WHERE, facts, cases: [{ system, workload: null }], columns: COLUMNS });
    const message = "no outage occurred, so the unavailability is only bounded; simulate a longer span";
    const sawNone = this.rows.every(({ unavailability }) => unavailability <= 0);
    this.warnings = [
      ...(sawNone ? [{ kind: "short-run", message } as const] : []),
      ...settingWarnings(system, NO_CLIENTS),
    ];
  }

  private interval(measure: keyof AvailabilityRow, level = DEFAULT_LEVEL): Interval {
    const isRate = measure === "failoverRate";
    // Time is lost an outage at a time: if none was seen, the next one may take as long as a repair does.
    const among = this.#seconds / (isRate ? 1 : Math.min(repairTime(this.system), this.#seconds));
    const runs = this.rows.map((row) => ({ events: Math.max(0, row[measure]) * among, among }));
    return countedInterval(runs, { isShare: !isRate, isTime: !isRate }, level) as Interval;
  }

  /** Share of time without service. */
  unavailability(level?: number): Interval {
    return this.interval("unavailability", level);
  }

  /** Share of time with fewer nodes up than a quorum. */
  quorumUnavailability(level?: number): Interval {
    return this.interval("quorumUnavailability", level);
  }

  /** Share of time with a quorum up and nobody that serves. */
  failoverUnavailability(level?: number): Interval {
    return this.interval("failoverUnavailability", level);
  }

  /** Leaders that ceased while a quorum stayed up, per second. */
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
 * Runs a group with faults for a long virtual time and measures the share of it in which requests are served.
 *
 * @throws UsageError for a system without crashes; DomainError for a span that is not > 0 s
 * @example
 * availability({ system: raft({ network: network.lan({ nodes: 3, rtt: ms(1) }), faults: [fault.crash({ node: "each", mttf: "100 s", mttr: "1 s" })] }), span: "500 s", replications: 2, seed: 1 }).unavailability().mean < 0.05; // => true
 */
export function availability(options: AvailabilityOptions): AvailabilityResult {
  refuseMisplaced(WHERE, "option", options, KEYS);
  const started = new Date();
  const task = taskOf(options);
  const runs = task.seeds.map((seed) => sharesOfRun(task, seed));
  return new AvailabilityResult(options.system, runs, task.span, {
    ...hereSince(started),
    seed: options.seed,
  });
}

/**
 * `availability` on all cores, with a journal, a signal and progress; returns the same numbers.
 *
 * @throws as `availability`; UsageError for unknown options; the signal's reason when it aborts
 * @example
 * (await runAvailability({ system: raft({ network: network.lan({ nodes: 3, rtt: ms(1) }), faults: [fault.crash({ node: "each", mttf: "100 s", mttr: "1 s" })] }), span: "500 s", replications: 2, seed: 1, workers: 1 })).unavailability().mean < 0.05; // => true
 */
export async function runAvailability(
  options: AvailabilityOptions & JobOptions,
): Promise<AvailabilityResult> {
  refuseMisplaced(WHERE, "option", options, [...KEYS, ...JOB_KEYS]);
  checkListeners(WHERE, options);
  const task = taskOf(options);
  const { values, ...facts } = await runJob(availabilityRuns, task, options);
  return new AvailabilityResult(options.system, values, task.span, { ...facts, seed: options.seed });
}

/** Checks what is asked; every replication gets a seed. */
function taskOf(options: AvailabilityOptions): AvailabilityTask {
  const { system } = options;
  protocolNamed(system.protocol);
  if (!(system.faults ?? []).some(({ fault }) => fault === "crash"))
    throw new UsageError(`${WHERE}: system must have a crash among its faults, got none`);
  const span = parseQuantity(`${WHERE}: span`, options.span, "time");
  checkNumber(WHERE, "span", span, { dimension: "time", above: 0, meaning: "span" });
  const rule = { dimension: "one", integer: true, min: 2, meaning: "how many" } as const;
  const replications = checkNumber(WHERE, "replications", options.replications ?? 10, rule);
  const seed = checkSeed(options.seed);
  const seeds = Array.from({ length: replications }, (_, i) => replicationSeed(seed, WHERE, i));
  return { kind: "replication", point: system.protocol, first: 0, seeds, system, span };
}
