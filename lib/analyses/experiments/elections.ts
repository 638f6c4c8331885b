/**
 * Measures leader failover: the leader crashes, the cluster detects it and elects a new leader, and that
 * leader commits an entry.
 *
 * Each election is a separate run with its own seed, so the samples are independent, as the confidence
 * intervals assume. The crash happens at a uniformly random time between two heartbeats, as a real crash
 * would.
 */

import type { Chart } from "../../charts/chart.ts";
import { checkKeys, UsageError } from "../../core/errors.ts";
import { checkNumber } from "../../core/settings/parameters.ts";
import { RUN_SETTINGS } from "../../core/settings/shared-settings.ts";
import { fault } from "../../core/spec/faults.ts";
import { NO_CLIENTS } from "../../core/spec/no-clients.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { parseQuantity, type TimeInput } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { settingWarnings } from "../../measure/diagnosis/setup.ts";
import { type JobFacts, localJobFacts, runJob } from "../../measure/execution/job.ts";
import { checkListeners, JOB_KEYS, type JobOptions } from "../../measure/planning/job-options.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { withResultOrigin } from "../../results/origin.ts";
import { TimeSample } from "../../results/time-sample.ts";
import { checkSeed, seedOfRun } from "../../runs/seeds.ts";
import type { Work } from "../../runs/task.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { shareOfRuns } from "../../statistics/counted.ts";
import { DEFAULT_LEVEL, type Interval, momentsInterval } from "../../statistics/interval.ts";
import { Moments } from "../../statistics/moments.ts";
import { BaseResult, type Result } from "../../views/common.ts";
import { type Metric, metricPlot, metricTable, notesOf } from "../../views/metric-table.ts";
import type { FigureWords } from "../../views/plots/figure-text.ts";
import type { TextTable } from "../../views/tables/text-table.ts";
import {
  type Election,
  type ElectionTask,
  electionRuns,
  electionRunsOf,
  HEARTBEATS_BEFORE_CRASH,
  runElection,
} from "./election-run.ts";

/** Options of `elections` and `runElections`. */
export interface ElectionOptions {
  /**
   * The cluster. Its own faults, such as broken links or slow disks, apply in addition to the leader crash.
   */
  readonly system: SystemSpec;
  /** Number of elections to simulate, at least 2. */
  readonly elections: number;
  readonly seed: number;
  /** Client load. It is needed only to measure `firstAnswer`. */
  readonly workload?: WorkloadSpec;
  /** Earliest time of the crash. Defaults to four times `within`. */
  readonly after?: TimeInput;
  /**
   * Length of the window in which the crash time is drawn uniformly. Defaults to the `heartbeatInterval`
   * setting.
   */
  readonly within?: TimeInput;
  /**
   * An unregistered protocol to run instead, such as a modified Raft. It must define `leads` and report each
   * new leader with `ctx.claim`.
   */
  readonly protocol?: AnyProtocol;
}

const WHERE = "elections";
const KEYS = ["system", "elections", "seed", "workload", "after", "within", "protocol"];

/** The result of one election. Times are in seconds. */
export interface ElectionRow {
  readonly electionTime: number;
  readonly recovery: number;
  readonly unavailability: number;
  /** Time from the crash to the first successful reply under the new leader. Null without a workload. */
  readonly firstAnswer: number | null;
  readonly terms: number;
}

const COLUMNS: Readonly<Record<keyof ElectionRow, readonly [unit: string, meaning: string]>> = {
  electionTime: ["s", "time from the crash until a new leader is elected"],
  recovery: ["s", "time from the election until the new leader commits an entry in its term"],
  unavailability: ["s", "time from the crash until the new leader's first commit"],
  firstAnswer: ["s", "time from the crash to the first successful reply under the new leader"],
  terms: ["", "number of terms needed to elect a leader"],
};

type ElectionFacts = Omit<JobFacts, "seed"> & { readonly workload?: WorkloadSpec | undefined };

/** The measured leader elections of one cluster. */
export class ElectionResult extends BaseResult implements Result<ElectionRow> {
  readonly system: SystemSpec;
  readonly seed: number;
  /** Time from the crash until a new leader is elected, including failure detection and any split votes. */
  readonly electionTime: TimeSample;
  /** Time from the election until the new leader commits an entry in its own term. */
  readonly recovery: TimeSample;
  /** Time from the crash until the new leader's first commit. No requests are served during this time. */
  readonly unavailability: TimeSample;
  /** Time from the crash to the first successful reply under the new leader. Null without a workload. */
  readonly firstAnswer: TimeSample | null;
  /** One row per election, in a reproducible order. */
  readonly rows: readonly ElectionRow[];
  private readonly termMoments: Moments;
  readonly warnings: readonly Warning[];

  constructor(
    system: SystemSpec,
    seed: number,
    elections: readonly Election[],
    withClients: boolean,
    facts: ElectionFacts = localJobFacts(new Date()),
  ) {
    super();
    this.system = system;
    this.seed = seed;
    const { workload = null, ...job } = facts;
    withResultOrigin(this, {
      name: WHERE,
      facts: { ...job, seed },
      cases: [{ system, workload }],
      columns: COLUMNS,
    });
    // Each run draws its own crash time. The time 0 avoids the warning about faults at a fixed time.
    const faults = [...(system.faults ?? []), fault.crash({ node: "leader", at: 0 })];
    this.warnings = settingWarnings({ ...system, faults }, workload ?? NO_CLIENTS);
    this.rows = elections.map(({ elected, serves, answered, terms }) => ({
      electionTime: elected,
      recovery: serves - elected,
      unavailability: serves,
      firstAnswer: withClients ? answered : null,
      terms,
    }));
    this.electionTime = new TimeSample(elections.map(({ elected }) => elected));
    this.recovery = new TimeSample(elections.map(({ elected, serves }) => serves - elected));
    this.unavailability = new TimeSample(elections.map(({ serves }) => serves));
    this.firstAnswer = withClients ? new TimeSample(elections.map(({ answered }) => answered)) : null;
    this.termMoments = Moments.of(elections.map(({ terms }) => terms));
  }

  get count(): number {
    return this.electionTime.count;
  }

  /** Returns the mean number of terms needed to elect a leader, with its confidence interval. */
  terms(level = DEFAULT_LEVEL): Interval {
    return momentsInterval(this.termMoments, level, "terms");
  }

  /** Returns the fraction of elections whose first term produced no leader, with its confidence interval. */
  firstSplit(level = DEFAULT_LEVEL): Interval {
    return shareOfRuns(
      this.rows.map(({ terms }) => terms > 1),
      level,
    ) as Interval;
  }

  private metrics(): Metric[] {
    return [
      ["election time", "time", this.electionTime.mean()],
      ["from the election to the first commit", "time", this.recovery.mean()],
      ["unavailability", "time", this.unavailability.mean()],
      ["time to the first reply", "time", this.firstAnswer?.mean() ?? null],
      ["terms", "one", this.terms()],
    ];
  }

  table(): TextTable {
    return metricTable(this.metrics(), notesOf(this));
  }

  plot(words?: FigureWords): Chart {
    return metricPlot(["Recovery from a leader crash", "mean time"], this.metrics(), this.warnings, words);
  }
}

/**
 * Measures failover time by crashing a cluster's leader in each of many independent runs.
 * @throws DomainError if there is no leader to crash, or if no new leader commits an entry
 * @throws UsageError if the protocol has no leader
 * @example
 * elections({ system: raft({ network: network.lan({ nodes: 3, oneWay: 0 }), electionTimeoutMin: ms(150), electionTimeoutMax: ms(150.001), heartbeatInterval: ms(75) }), elections: 20, seed: 1 }).electionTime.quantile(0.5).mean > ms(75); // => true
 */
export function elections(options: ElectionOptions): ElectionResult {
  checkKeys(WHERE, "option", options, KEYS);
  const started = new Date();
  const { protocol, task } = planElections(options);
  const measured = task.seeds.map((seed) => runElection(protocol, task, seed));
  return resultOf(options, measured, localJobFacts(started));
}

/**
 * Runs `elections` in parallel, with support for a journal, cancellation, and progress reports. The results
 * are identical.
 *
 * A protocol passed in the `protocol` option runs only in the calling thread, with a warning. Protocols
 * created with `defineProtocol` are found by name, and run on any worker.
 * @throws the same errors as `elections`, or the signal's reason if it is aborted
 * @example
 * (await runElections({ system: raft({ network: network.lan({ nodes: 3, rtt: ms(1) }) }), elections: 20, seed: 1, workers: 1 })).count; // => 20
 */
export function runElections(options: ElectionOptions & JobOptions): Promise<ElectionResult> {
  return electionsOn(electionRuns, options);
}

/**
 * Like `runElections`, but with a custom worker entry point, so that an unregistered protocol can run in
 * parallel.
 */
export async function electionsOn(
  work: Work<ElectionTask, Election>,
  options: ElectionOptions & JobOptions,
): Promise<ElectionResult> {
  checkKeys(WHERE, "option", options, [...KEYS, ...JOB_KEYS]);
  checkListeners(WHERE, options);
  const { protocol, task } = planElections(options);
  const isVariant = options.protocol !== undefined && work === electionRuns;
  const { values, ...facts } = isVariant
    ? await runJob(electionRunsOf(protocol), task, options, protocol.name)
    : await runJob(work, task, options);
  return resultOf(options, values, facts);
}

const resultOf = (
  { system, seed, workload }: ElectionOptions,
  measured: readonly Election[],
  facts: ElectionFacts,
): ElectionResult =>
  new ElectionResult(system, seed, measured, workload !== undefined, { ...facts, workload });

/** Validates the options and derives a seed for each election. */
function planElections(options: ElectionOptions): {
  readonly protocol: AnyProtocol;
  readonly task: ElectionTask;
} {
  const { system, workload = null } = options;
  const protocol = options.protocol ?? protocolNamed(system.protocol);
  if (protocol.leads === undefined)
    throw new UsageError(`${WHERE}: protocol must have a leader to crash, got ${protocol.name}`);
  const seed = checkSeed(options.seed);
  const rule = { dimension: "one", integer: true, min: 2, max: RUN_SETTINGS.runs.max } as const;
  const count = checkNumber(WHERE, "elections", options.elections, rule);
  const interval = Number(system.settings.heartbeatInterval ?? Number.NaN);
  const within =
    options.within === undefined ? interval : parseQuantity(`${WHERE}: within`, options.within, "time");
  if (!(within >= 0))
    throw new UsageError(
      `${WHERE}: the "within" option is required, because ${protocol.name} has no heartbeatInterval setting`,
    );
  const after =
    options.after === undefined
      ? HEARTBEATS_BEFORE_CRASH * within
      : parseQuantity(`${WHERE}: after`, options.after, "time");
  const seeds = Array.from({ length: count }, (_, i) => seedOfRun(seed, "election", i));
  const point = system.protocol;
  return { protocol, task: { kind: "election", point, first: 0, seeds, system, workload, after, within } };
}
