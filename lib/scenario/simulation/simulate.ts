/** Runs `protolab simulate`: a steady-state study, or independent runs of a protocol that decides once. */

import { setImmediate as nextTurn } from "node:timers/promises";
import { UsageError } from "../../core/errors.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { type Dimension, SI_UNIT } from "../../core/units.ts";
import { replicationSeed } from "../../runs/seeds.ts";
import { endpointOfMeasure } from "../../simulation/deployment.ts";
import { OK } from "../../simulation/timed/history.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import { LatencyHistogram } from "../../statistics/histogram.ts";
import { DEFAULT_LEVEL, type Interval, replicationInterval } from "../../statistics/interval.ts";
import { sectionedQuantile } from "../../statistics/quantiles.ts";
import { floodOf, overloadText } from "../../study/diagnosis/demand.ts";
import { settingWarnings } from "../../study/diagnosis/setup.ts";
import { causes } from "../../study/diagnosis/silence.ts";
import { hasMeans } from "../../study/diagnosis/state.ts";
import { meanInterval } from "../../study/estimation/estimates.ts";
import {
  countRequests,
  type EndedRequests,
  lossMessage,
  type RequestCounts,
} from "../../study/estimation/requests.ts";
import {
  deploymentMeasures,
  LATENCIES,
  measureInfo,
  measureNames,
  measureTitle,
  momentsAmong,
  quantileLabel,
} from "../../study/metrics/metrics.ts";
import type { IdlePart } from "../../study/planning/idle-machines.ts";
import { type RunOptions, readRunOptions } from "../../study/planning/options.ts";
import { horizonOf, runTimeLimit } from "../../study/planning/plan.ts";
import { pointKey } from "../../study/planning/points.ts";
import { LONG_SECONDS, longJobNotice } from "../../study/progress/progress.ts";
import { slowCause } from "../../study/progress/run-shape.ts";
import type { StudyRow } from "../../study/results/row.ts";
import { Study } from "../../study/study.ts";
import { comparisonOf, defaultModels } from "../default-models.ts";
import { defaultParts, withoutIdleDefaults } from "../idle-defaults.ts";
import { runOptionsOf, type SimulateInput } from "../input.ts";

/** A metric with its confidence interval, in SI units. */
export interface ShownMeasure {
  readonly name: string;
  readonly title: string;
  readonly dimension: Dimension;
  readonly unit: string;
  readonly estimate: Interval;
  readonly quantiles: Readonly<Record<string, Interval>>;
  /** True for a latency that has a steady mean although the system is overloaded. */
  readonly isIsolated?: true;
}

/** The results of one simulation, over all its runs. */
export interface SimulateOutcome
  extends Pick<StudyRow, "warnings" | "bottleneck" | "unfinished" | "predictions" | "comparisons"> {
  /**
   * How the simulation ended. The value is `steady` if a steady state was measured, and `decided` for a
   * protocol that decides only once, such as single-decree Paxos. Any other value explains why there is no
   * valid mean.
   */
  readonly state: string;
  readonly reason: string | null;
  readonly replications: number;
  /** Measured operations per run, or 0 without clients. */
  readonly operations: number;
  readonly warmUp: number;
  /**
   * Whether the requested precision was reached. Null if the number of runs was fixed or there is no valid
   * mean.
   */
  readonly precisionReached: boolean | null;
  /**
   * The first of the metrics that the `precision` target applies to. Absent for a protocol that decides once.
   */
  readonly measure?: string;
  /** Target half-width of the confidence interval, relative to the mean. */
  readonly precision: number;
  readonly measures: readonly ShownMeasure[];
  /** Mean latencies before the control variate adjustment. Present only if control variates were applied. */
  readonly unadjusted?: NonNullable<StudyRow["unadjusted"]>;
  /** The first run, which supplies the final state, message counts, and self-checks for the report. */
  readonly first: RunResult;
  /** Outcomes of the measured requests in all runs. */
  readonly requests: RequestCounts;
  /** Number of self-checks in all runs. All of them passed, because a failed check throws. */
  readonly audits: number;
}

const QUANTILES = [0.5, 0.9, 0.99] as const;
/**
 * The key that identifies a sweep point with no swept values. A simulation outside a sweep derives each run's
 * seed from this key.
 */
const KEY = pointKey({});

export interface SimulateOptions extends Pick<RunOptions, "workers" | "controlVariate"> {
  readonly signal: AbortSignal;
  /** Receives the fraction completed and a status line. */
  readonly progress: (fraction: number, text: string) => void;
  /** Receives the notice that the simulation will take more than a minute. */
  readonly note?: (text: string) => void;
  /** Wraps each long run on the calling thread, so that the caller can keep it interruptible. */
  readonly blocking?: <Result>(work: () => Result) => Promise<Result>;
}

/**
 * Simulates one system, and returns the outcome together with the input that was used. That input omits any
 * default settings that turned out to have no effect. The outcome is null if the signal aborted before there
 * was a result.
 */
export async function simulateOnce(
  requested: SimulateInput,
  options: SimulateOptions,
): Promise<{ readonly input: SimulateInput; readonly outcome: SimulateOutcome | null }> {
  if (options.controlVariate && requested.decidesOnce)
    throw new UsageError("simulate: --control-variate has no effect for a protocol that decides only once");
  return withoutIdleDefaults(requested, (input) =>
    (input.decidesOnce ? runDecisions : runSteady)(input, options),
  );
}

const directly = async <Result>(work: () => Result): Promise<Result> => work();

/**
 * Returns the default bandwidth limits of a system with several nodes. They are kept even if the links are idle
 * while requests are measured, because earlier messages may matter, such as those that synchronize clocks.
 */
function defaultLinks({ system, used }: SimulateInput): IdlePart[] {
  if (system.network.placement.length === 1) return [];
  const stated = used.filter((setting) => !setting.default).map(({ key }) => key);
  return defaultParts(stated).filter((part) => part === "egress" || part === "ingress");
}

async function runSteady(
  input: SimulateInput,
  { progress, note, blocking = directly, ...given }: SimulateOptions,
): Promise<SimulateOutcome | null> {
  const { system, workload, seed, replications, protocol, horizon } = input;
  const options: RunOptions = {
    seed,
    ...given,
    onProgress: ({ done, total, rate, secondsLeft, notice }) => {
      if (notice !== undefined) return note?.(notice);
      const left = secondsLeft === null ? "" : `, ${Math.ceil(secondsLeft)} s left`;
      const text = `${protocol.name}: run ${done} of about ${total}, ${Math.round(rate)} operations/s${left}`;
      progress(done / Math.max(1, total), text);
    },
    ...runOptionsOf(input),
  };
  const withClients = hasClients(workload);
  const flood = floodOf(system, workload);
  if (flood !== null)
    throw new UsageError(`simulate ${protocol.name}: rate is too high to simulate: ${overloadText(flood)}`);
  const [model] = withClients ? defaultModels([{ point: {}, system, workload }]) : [];
  const baseStudy = new Study(
    { system, ...(withClients ? { workload } : {}), name: protocol.name },
    { factors: [], filters: [], compared: [], defaultMachines: defaultLinks(input) },
  );
  const result = await (model === undefined
    ? baseStudy
    : baseStudy.compareWith(model.model, comparisonOf(model))
  ).run(options);
  const [row] = result.rows;
  if (row === undefined) return null;
  const moments = momentsAmong(result.facts.measures);
  // Apply the study's time limit. Without it, a run that serves no client would continue up to the event
  // limit.
  const maxSeconds = withClients
    ? runTimeLimit({ system, workload, operations: row.operations }, row.warmUp)
    : horizonOf(system, moments, horizon);
  const first = await blocking(() =>
    simulateRun(protocol, system, withClients ? workload : null, {
      seed: replicationSeed(seed, KEY, 0),
      ...(withClients ? { warmUp: row.warmUp, operations: row.operations } : {}),
      moments,
      ...(maxSeconds === null ? {} : { maxSeconds }),
    }),
  );
  return {
    state: row.state,
    reason: row.reason,
    warnings: row.warnings,
    bottleneck: row.bottleneck,
    unfinished: row.unfinished,
    predictions: row.predictions,
    comparisons: row.comparisons,
    replications: row.replications,
    operations: row.operations,
    warmUp: row.warmUp,
    precisionReached: replications === null && hasMeans(row.state) ? row.precisionReached : null,
    measure: result.mainMeasure.measure,
    precision: readRunOptions(options).precision,
    measures: measuresOf(row, protocol.name, result.facts.measures),
    ...(row.unadjusted === undefined ? {} : { unadjusted: row.unadjusted }),
    first,
    requests: countsOf(row),
    audits: row.replications * first.audits.length,
  };
}

const countsOf = ({ requests, answers, refused, unanswered }: RequestCounts): RequestCounts => ({
  requests,
  answers,
  refused,
  unanswered,
});

/**
 * Lists the metrics, with the requested ones first. If the system reached no steady state, its latencies are
 * still listed, and the report notes that they depend on the length of the run.
 */
function measuresOf(
  row: StudyRow,
  protocol: string,
  requested: readonly { readonly measure: string }[],
): ShownMeasure[] {
  const named = deploymentMeasures(row.system);
  const names = [
    ...requested.map(({ measure }) => measure),
    ...named,
    ...measureNames(),
    ...Object.keys(row.measures),
  ];
  const endpoints = named.filter((name) => endpointOfMeasure(name) !== undefined);
  const isolated = row.state === "unstable" ? endpoints.filter((name) => row.measures[name]) : [];
  if (isolated.length > 0 && isolated.length === endpoints.length) isolated.push(...Object.keys(LATENCIES));
  return [...new Set(names)].flatMap((name) => {
    const estimate = row.measures[name] ?? row.transient?.[name as keyof typeof LATENCIES] ?? null;
    if (estimate === null) return [];
    const { dimension } = measureInfo(name, [protocol]);
    const title = measureTitle(name, [protocol]);
    const { quantiles, ...interval } = estimate;
    const shown = { name, title, dimension, unit: SI_UNIT[dimension], estimate: interval, quantiles };
    return [isolated.includes(name) ? { ...shown, isIsolated: true as const } : shown];
  });
}

/**
 * Empty analysis results for a protocol that decides only once, such as single-decree Paxos. Its runs have no
 * bottleneck analysis and no model to compare with.
 */
const NO_FINDINGS = { bottleneck: null, unfinished: {}, predictions: [], comparisons: [] } as const;

/** Number of decisions between yields to the event loop, which let the abort signal fire. */
const YIELD_INTERVAL = 25;

/**
 * Maximum number of simulation events per operation. Without this limit, a run would never end if dueling
 * proposers retry faster than a round trip.
 */
const MAX_EVENTS_PER_OPERATION = 1e5;

/** After a decision with more events, the abort signal gets a chance to fire at once. */
const LONG_DECISION_EVENTS = 1e4;

/** A run that ends with a decision, its latencies, and the number of requests with each outcome. */
interface Decision extends Readonly<Record<"commit" | "client" | "ends", number[]>> {
  readonly run: RunResult;
}

function decideOnce(
  { protocol, system, workload, seed }: SimulateInput,
  i: number,
  warmUp: number,
  operations: number,
): Decision {
  const [commit, client]: [number[], number[]] = [[], []];
  const ends = [0, 0, 0];
  const run = simulateRun(protocol, system, workload, {
    seed: replicationSeed(seed, KEY, i),
    warmUp,
    operations,
    maxEvents: MAX_EVENTS_PER_OPERATION * (warmUp + operations),
    completion: (commitLatency, clientLatency, _isRead, outcome) => {
      ends[outcome]++;
      if (outcome !== OK) return;
      commit.push(commitLatency);
      client.push(clientLatency);
    },
  });
  return { run, commit, client, ends };
}

/** Seconds after which the speed of decisions is no longer dominated by compilation. */
const SETTLED_SECONDS = 2;

/** Returns a function that takes the number of finished decisions, and announces a long simulation once. */
function decisionTimer(
  { protocol, system }: SimulateInput,
  runs: number,
  note: SimulateOptions["note"],
): (done: number) => void {
  const begun = performance.now();
  let start = { elapsed: 0, done: 0 };
  let isTold = false;
  return (done) => {
    const elapsed = (performance.now() - begun) / 1000;
    if (elapsed < SETTLED_SECONDS) start = { elapsed, done };
    const seconds = (elapsed - start.elapsed) / (done - start.done);
    if (isTold || elapsed < 2 * SETTLED_SECONDS || seconds * runs < LONG_SECONDS || done === runs) return;
    isTold = true;
    const job = { shape: { system }, pulse: null, seconds, points: 1, runs, purpose: null };
    note?.(
      longJobNotice(protocol.name, seconds * runs, "known", slowCause({ ...job, runsDecidedBy: "runs" })),
    );
  };
}

/** Simulates independent runs that each end with a decision. Returns null if fewer than two finished. */
async function runDecisions(
  input: SimulateInput,
  { progress, note, signal, blocking = directly }: SimulateOptions,
): Promise<SimulateOutcome | null> {
  const { protocol, system, workload } = input;
  const replications = input.replications ?? 1000;
  const operations = input.operations ?? system.network.placement.length;
  const warmUp = input.warmUp?.rule === "fixed" ? input.warmUp.operations : 0;
  const samples = { commitLatency: [] as number[][], clientLatency: [] as number[][] };
  const messages: number[] = [];
  const ended: EndedRequests[] = [];
  const numbers = new Map<string, number[]>();
  let first: RunResult | undefined;
  const decide = (i: number): Decision => decideOnce(input, i, warmUp, operations);
  const decided = decisionTimer(input, replications, note);
  let isLong = true;
  for (let i = 0; i < replications && !signal.aborted; i++) {
    const decision: Decision = isLong ? await blocking(() => decide(i)) : decide(i);
    const { run, commit, client, ends } = decision;
    isLong = run.events > LONG_DECISION_EVENTS;
    first ??= run;
    samples.commitLatency.push(commit);
    samples.clientLatency.push(client);
    messages.push(run.messages.sent);
    const [ok, failed, unknown] = ends;
    const issued = Math.min(operations, Math.max(0, run.operations.issued - warmUp));
    ended.push({ ok, failed, unknown, open: issued - ok - failed - unknown });
    for (const [key, value] of Object.entries(run.outcome))
      if (typeof value === "number") numbers.set(key, [...(numbers.get(key) ?? []), value]);
    if (isLong || i % YIELD_INTERVAL === YIELD_INTERVAL - 1) await nextTurn();
    decided(i + 1);
    progress((i + 1) / replications, `${protocol.name}: decision ${i + 1} of ${replications}`);
  }
  const done = messages.length;
  if (first === undefined || done < 2) return null;
  const latencies = [
    latency("commitLatency", samples.commitLatency),
    latency("clientLatency", samples.clientLatency),
  ].filter((measure): measure is ShownMeasure => measure !== null);
  const requests = countRequests(ended);
  const { state, reason } = stateOf(requests, latencies.length > 0, system);
  return {
    state,
    reason,
    warnings: [
      ...(reason === null ? [] : [{ kind: "losses", message: reason } as const]),
      ...settingWarnings(system, workload),
    ],
    ...NO_FINDINGS,
    replications: done,
    operations,
    warmUp,
    precisionReached: null,
    precision: 0,
    measures: [...latencies, ...outcomeMeasures(messages, numbers)],
    first,
    requests,
    audits: done * first.audits.length,
  };
}

/** Returns metrics for the messages per decision and for each numeric outcome field that all runs report. */
const outcomeMeasures = (
  messages: readonly number[],
  numbers: ReadonlyMap<string, readonly number[]>,
): ShownMeasure[] => [
  dimensionlessMeasure("messagesPerDecision", "messages per decision", messages),
  ...[...numbers]
    .filter(([, values]) => values.length === messages.length)
    .map(([key, values]) => dimensionlessMeasure(key, key, values)),
];

/**
 * Builds a dimensionless metric from one value per run. The interval is clipped at 0 for nonnegative values.
 */
const dimensionlessMeasure = (name: string, title: string, values: readonly number[]): ShownMeasure => ({
  name,
  title,
  dimension: "one",
  unit: "1",
  estimate: meanInterval(values, DEFAULT_LEVEL),
  quantiles: {},
});

/** Classifies the runs by whether all, some, or none of the requests succeeded. */
function stateOf(
  requests: RequestCounts,
  isDecided: boolean,
  system: SimulateInput["system"],
): Pick<SimulateOutcome, "state" | "reason"> {
  if (!isDecided)
    return { state: "no answers", reason: ["no request succeeded", ...causes(system)].join("; ") };
  if (requests.answers === requests.requests) return { state: "decided", reason: null };
  return { state: "partly answered", reason: lossMessage(requests) };
}

/** Number of groups that the runs are split into for quantile intervals. See `sectionedQuantile`. */
const SECTIONS = 10;

/**
 * Estimates a latency. Operations within a run are correlated, so the mean's interval uses per-run means, and
 * the quantiles' intervals use groups of runs.
 */
function latency(name: keyof typeof LATENCIES, runs: readonly (readonly number[])[]): ShownMeasure | null {
  const { title, dimension } = LATENCIES[name];
  const means = runs
    .filter((run) => run.length > 0)
    .map((run) => run.reduce((a, b) => a + b, 0) / run.length);
  if (means.length < 2) return null;
  const size = Math.floor(runs.length / SECTIONS);
  const sections = Array.from({ length: SECTIONS }, (_, i) => runs.slice(i * size, (i + 1) * size).flat());
  const least = Math.min(...sections.map((section) => section.length));
  const quantiles: Record<string, Interval> = {};
  for (const p of QUANTILES) {
    if (least * Math.min(p, 1 - p) < 5 - 1e-9) continue;
    quantiles[quantileLabel(p)] = sectionedQuantile(
      sections.map((section) => LatencyHistogram.of(section)),
      p,
    );
  }
  return {
    name,
    title,
    dimension,
    unit: SI_UNIT[dimension],
    estimate: replicationInterval(means),
    quantiles,
  };
}
