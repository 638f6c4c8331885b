/**
 * Elections measured: the leader crashes, the group detects it, elects another, and that one commits.
 *
 * Every election is a run of its own, with its own seed: results are independent, as their intervals assume. The crash
 * comes at a random time between two heartbeats, so what it finds is what a crash of any moment finds.
 */
import type { Chart } from "../../charts/chart.ts";
import { refuseMisplaced, UsageError } from "../../core/errors.ts";
import { fault } from "../../core/faults.ts";
import { NO_CLIENTS } from "../../core/no-clients.ts";
import { checkNumber } from "../../core/parameters.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/system.ts";
import { parseQuantity, type TimeInput } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { checkSeed, replicationSeed } from "../../runs/seeds.ts";
import type { Work } from "../../runs/task.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { shareOfRuns } from "../../statistics/counted.ts";
import { DEFAULT_LEVEL, type Interval, momentsInterval } from "../../statistics/interval.ts";
import { Moments } from "../../statistics/moments.ts";
import { settingWarnings } from "../diagnosis/setup.ts";
import { hereSince, type JobFacts, runJob } from "../job.ts";
import { checkListeners, JOB_KEYS, type JobOptions } from "../job-options.ts";
import { BaseResult, type Result } from "../results/common.ts";
import type { FigureWords } from "../results/figure-words.ts";
import { type Metric, metricPlot, metricTable, notesOf } from "../results/metric-table.ts";
import { withOrigin } from "../results/origin.ts";
import type { TextTable } from "../results/result-table.ts";
import { TimeSample } from "../results/time-sample.ts";
import {
  type Election,
  type ElectionTask,
  electionRuns,
  electionRunsOf,
  runElection,
  SETTLED,
} from "./election-run.ts";

export interface ElectionOptions {
  /** The group; faults of its own (cut links, slow disks) come on top of the crash. */
  readonly system: SystemSpec;
  /** How many elections. */
  readonly elections: number;
  readonly seed: number;
  /** Clients; without them everything but `firstAnswer` is measured. */
  readonly workload?: WorkloadSpec;
  /** The crash comes after this time; default: four heartbeat intervals. */
  readonly after?: TimeInput;
  /** … and within so much of it, uniformly; default: the protocol's `heartbeatInterval`. */
  readonly within?: TimeInput;
  /** A protocol that is not in the index: a variant. It must claim its leaders and know who leads. */
  readonly protocol?: AnyProtocol;
}

const WHERE = "elections";
const KEYS = ["system", "elections", "seed", "workload", "after", "within", "protocol"];

/** One election; times in seconds. */
export interface ElectionRow {
  readonly electionTime: number;
  readonly recovery: number;
  readonly unavailability: number;
  /** Null without clients. */
  readonly firstAnswer: number | null;
  readonly terms: number;
}

const COLUMNS: Readonly<Record<keyof ElectionRow, readonly [unit: string, meaning: string]>> = {
  electionTime: ["s", "from the crash until a node has become leader"],
  recovery: ["s", "from then until it has committed an entry of its term"],
  unavailability: ["s", "from the crash until then"],
  firstAnswer: ["s", "from the crash until a client has an answer of the new leader"],
  terms: ["", "terms until a leader was elected"],
};

type ElectionFacts = Omit<JobFacts, "seed"> & { readonly workload?: WorkloadSpec | undefined };

/** Elections of one group. */
export class ElectionResult extends BaseResult implements Result<ElectionRow> {
  readonly system: SystemSpec;
  readonly seed: number;
  /** From the crash until a node has become leader: detection, terms without a winner, votes. */
  readonly electionTime: TimeSample;
  /** From then until it has committed an entry of its own term. */
  readonly recovery: TimeSample;
  /** From the crash until then: nobody can be served meanwhile. */
  readonly unavailability: TimeSample;
  /** From the crash until a client has an answer of the new leader; null without clients. */
  readonly firstAnswer: TimeSample | null;
  /** One an election, in the order of their random numbers. */
  readonly rows: readonly ElectionRow[];
  private readonly termMoments: Moments;
  readonly warnings: readonly Warning[];

  constructor(
    system: SystemSpec,
    seed: number,
    elections: readonly Election[],
    withClients: boolean,
    facts: ElectionFacts = hereSince(new Date()),
  ) {
    super();
    this.system = system;
    this.seed = seed;
    const { workload = null, ...job } = facts;
    withOrigin(this, {
      name: WHERE,
      facts: { ...job, seed },
      cases: [{ system, workload }],
      columns: COLUMNS,
    });
    const faults = [...(system.faults ?? []), fault.crash({ node: "leader", at: 1 })];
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

  /** Mean number of terms until a leader was elected. */
  terms(level = DEFAULT_LEVEL): Interval {
    return momentsInterval(this.termMoments, level, "terms");
  }

  /** Share of elections whose first term elected nobody. */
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
    return metricPlot(
      ["Recovery from a crash of the leader", "mean time"],
      this.metrics(),
      this.warnings,
      words,
    );
  }
}

/**
 * Crashes the leader of a group again and again, each time in a separate run.
 *
 * @throws DomainError when no leader stands at the crash, or nobody succeeds it; UsageError for a protocol that does
 * not tell its leaders
 * @example
 * elections({ system: raft({ network: network.lan({ nodes: 3, oneWay: 0 }), electionTimeoutMin: ms(150), electionTimeoutMax: ms(150.001), heartbeatInterval: ms(75) }), elections: 20, seed: 1 }).electionTime.quantile(0.5).mean > ms(75); // => true
 */
export function elections(options: ElectionOptions): ElectionResult {
  refuseMisplaced(WHERE, "option", options, KEYS);
  const started = new Date();
  const { protocol, task } = planElections(options);
  const measured = task.seeds.map((seed) => runElection(protocol, task, seed));
  return resultOf(options, measured, hereSince(started));
}

/**
 * `elections` on all cores, with a journal, a signal and progress; returns the same numbers.
 *
 * A protocol given by value stays in this thread, and a line says so; one of `defineProtocol` goes everywhere by its name.
 *
 * @throws as `elections`; UsageError for unknown options; the signal's reason when it aborts
 * @example
 * (await runElections({ system: raft({ network: network.lan({ nodes: 3, rtt: ms(1) }) }), elections: 20, seed: 1, workers: 1 })).count; // => 20
 */
export function runElections(options: ElectionOptions & JobOptions): Promise<ElectionResult> {
  return electionsOn(electionRuns, options);
}

/** The same, run by a work that knows the protocol given by value: then it runs everywhere. */
export async function electionsOn(
  work: Work<ElectionTask, Election>,
  options: ElectionOptions & JobOptions,
): Promise<ElectionResult> {
  refuseMisplaced(WHERE, "option", options, [...KEYS, ...JOB_KEYS]);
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

/** Checks what is asked; every election gets a seed. */
function planElections(options: ElectionOptions): {
  readonly protocol: AnyProtocol;
  readonly task: ElectionTask;
} {
  const { system, workload = null } = options;
  const protocol = options.protocol ?? protocolNamed(system.protocol);
  if (protocol.leads === undefined)
    throw new UsageError(`${WHERE}: protocol must have a leader to crash, got ${protocol.name}`);
  const seed = checkSeed(options.seed);
  const rule = { dimension: "one", integer: true, min: 2, meaning: "how many" } as const;
  const count = checkNumber(WHERE, "elections", options.elections, rule);
  const interval = Number(system.settings.heartbeatInterval ?? Number.NaN);
  const within =
    options.within === undefined ? interval : parseQuantity(`${WHERE}: within`, options.within, "time");
  if (!(within >= 0))
    throw new UsageError(
      `${WHERE}: within must be given, since ${protocol.name} has no setting heartbeatInterval`,
    );
  const after =
    options.after === undefined ? SETTLED * within : parseQuantity(`${WHERE}: after`, options.after, "time");
  const seeds = Array.from({ length: count }, (_, i) => replicationSeed(seed, "election", i));
  const point = system.protocol;
  return { protocol, task: { kind: "election", point, first: 0, seeds, system, workload, after, within } };
}
