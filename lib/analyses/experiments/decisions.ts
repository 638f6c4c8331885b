/**
 * Measures a protocol that decides only once, such as single-decree Paxos. Each run has only a few operations,
 * so this runner pools many runs for a quantile and avoids a study's overhead per run.
 */

import { setImmediate as yieldToEventLoop } from "node:timers/promises";
import { EventLimitError } from "../../core/errors.ts";
import { formatQuantity, SI_UNIT } from "../../core/units.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { settingWarnings } from "../../measure/diagnosis/setup.ts";
import { causes } from "../../measure/diagnosis/silence.ts";
import { meanInterval } from "../../measure/estimation/estimates.ts";
import {
  countRequests,
  type EndedRequests,
  lossWarning,
  type RequestCounts,
} from "../../measure/estimation/requests.ts";
import { LATENCIES, quantileLabel } from "../../measure/metrics/metrics.ts";
import type { WarmUp } from "../../measure/planning/options.ts";
import { LONG_SECONDS, longJobNotice } from "../../measure/progress/progress.ts";
import { slowCause } from "../../measure/progress/run-shape.ts";
import type { StudyRow } from "../../results/row.ts";
import { seedOfRun } from "../../runs/seeds.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { OK } from "../../simulation/timed/history.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import { LatencyHistogram } from "../../statistics/histogram.ts";
import { DEFAULT_LEVEL, type Interval, replicationInterval } from "../../statistics/interval.ts";
import { sectionedQuantile } from "../../statistics/quantiles.ts";
import {
  directly,
  type ShownMetric,
  type SimulateOptions,
  type SimulateOutcome,
  UNSWEPT_KEY,
} from "./single-system.ts";

/** The system and the run lengths. A null length selects the default. */
interface DecisionInput extends Pick<StudyRow, "system" | "workload"> {
  readonly protocol: AnyProtocol;
  readonly seed: number;
  readonly replications: number | null;
  readonly operations: number | null;
  readonly warmUp: WarmUp | null;
}

const QUANTILES = [0.5, 0.9, 0.99] as const;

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
  { protocol, system, workload, seed }: DecisionInput,
  i: number,
  warmUp: number,
  operations: number,
): Decision {
  const commit: number[] = [];
  const client: number[] = [];
  const ends = [0, 0, 0];
  const run = simulateRun(protocol, system, workload, {
    seed: seedOfRun(seed, UNSWEPT_KEY, i),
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

/** Simulates one decision. If it never comes, the error names the likely cause. */
function decideOrExplain(input: DecisionInput, i: number, warmUp: number, operations: number): Decision {
  try {
    return decideOnce(input, i, warmUp, operations);
  } catch (error) {
    const { backOff } = input.system.settings;
    if (!(error instanceof EventLimitError) || typeof backOff !== "number") throw error;
    const longer = formatQuantity(backOff * input.system.network.placement.length, "time");
    throw new EventLimitError(
      `${error.message}; dueling proposers keep preempting each other, so try a longer retryDelay or backOff="${longer}"`,
      error.reached,
    );
  }
}

/** Seconds after which the speed of decisions is no longer dominated by compilation. */
const SETTLED_SECONDS = 2;

/** Returns a function that takes the number of finished decisions, and announces a long simulation once. */
function decisionTimer(
  { protocol, system }: DecisionInput,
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
export async function runDecisions(
  input: DecisionInput,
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
  const decide = (i: number): Decision => decideOrExplain(input, i, warmUp, operations);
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
    if (isLong || i % YIELD_INTERVAL === YIELD_INTERVAL - 1) await yieldToEventLoop();
    decided(i + 1);
    progress((i + 1) / replications, `${protocol.name}: decision ${i + 1} of ${replications}`);
  }
  const done = messages.length;
  if (first === undefined || done < 2) return null;
  const latencies = [
    latency("commitLatency", samples.commitLatency),
    latency("clientLatency", samples.clientLatency),
  ].filter((measure): measure is ShownMetric => measure !== null);
  const requests = countRequests(ended);
  const { state, reason } = stateOf(requests, latencies.length > 0, system);
  return {
    state,
    reason,
    warnings: [
      ...(state === "partly answered" ? [lossWarning(requests)] : []),
      ...(state === "no answers" ? [warningOf("no-answers", `${reason}`)] : []),
      ...settingWarnings(system, workload),
    ],
    ...NO_FINDINGS,
    replications: done,
    operations,
    warmUp,
    precisionReached: null,
    precision: 0,
    measures: [...latencies, ...outcomeMetrics(messages, numbers)],
    first,
    requests,
    audits: done * first.audits.length,
  };
}

/** Returns metrics for the messages per decision and for each numeric outcome field that all runs report. */
const outcomeMetrics = (
  messages: readonly number[],
  numbers: ReadonlyMap<string, readonly number[]>,
): ShownMetric[] => [
  dimensionlessMetric("messagesPerDecision", "messages per decision", messages),
  ...[...numbers]
    .filter(([, values]) => values.length === messages.length)
    .map(([key, values]) => dimensionlessMetric(key, key, values)),
];

/**
 * Builds a dimensionless metric from one value per run. The interval is clipped at 0 for nonnegative values.
 */
const dimensionlessMetric = (name: string, title: string, values: readonly number[]): ShownMetric => ({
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
  system: DecisionInput["system"],
): Pick<SimulateOutcome, "state" | "reason"> {
  if (!isDecided)
    return { state: "no answers", reason: ["no request succeeded", ...causes(system)].join("; ") };
  if (requests.answers === requests.requests) return { state: "decided", reason: null };
  return { state: "partly answered", reason: lossWarning(requests).message };
}

/** Number of groups that the runs are split into for quantile intervals. See `sectionedQuantile`. */
const SECTIONS = 10;

/**
 * Estimates a latency. Operations within a run are correlated, so the mean's interval uses per-run means, and
 * the quantiles' intervals use groups of runs.
 */
function latency(name: keyof typeof LATENCIES, runs: readonly (readonly number[])[]): ShownMetric | null {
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
