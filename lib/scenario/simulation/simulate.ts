/** Runs `protolab simulate`: a steady-state study, or independent runs of a protocol that decides once. */

import { runDecisions } from "../../analyses/experiments/decisions.ts";
import {
  directly,
  type ShownMetric,
  type SimulateOptions,
  type SimulateOutcome,
  UNSWEPT_KEY,
} from "../../analyses/experiments/single-system.ts";
import { UsageError } from "../../core/errors.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { SI_UNIT } from "../../core/units.ts";
import { floodOf, overloadText } from "../../measure/diagnosis/demand.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import type { RequestCounts } from "../../measure/estimation/requests.ts";
import {
  deploymentMetrics,
  LATENCIES,
  metricInfo,
  metricNames,
  metricTitle,
  momentsAmong,
} from "../../measure/metrics/metrics.ts";
import { DEFAULT_QUANTILES, type RunOptions, readRunOptions } from "../../measure/planning/options.ts";
import { horizonOf, runTimeLimit, timesOf } from "../../measure/planning/plan.ts";
import { timeLeft } from "../../measure/progress/progress.ts";
import type { StudyRow } from "../../results/row.ts";
import { seedOfRun } from "../../runs/seeds.ts";
import { endpointOfMeasure } from "../../simulation/deployment.ts";
import type { SpreadRun } from "../../simulation/settling.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { Study } from "../../study/study.ts";
import { defaultModels } from "../default-models.ts";
import { withoutIdleDefaults } from "../idle-defaults.ts";
import { runOptionsOf, type SimulateInput } from "../input.ts";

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
  if (requested.decidesOnce && requested.measure?.length)
    throw new UsageError("simulate: for a protocol that decides only once, measure works only in a sweep");
  return withoutIdleDefaults(requested, (input) =>
    (input.decidesOnce ? runDecisions : runSteady)(input, options),
  );
}

async function runSteady(
  input: SimulateInput,
  { progress, note, blocking = directly, ...given }: SimulateOptions,
): Promise<SimulateOutcome | null> {
  const { system, workload, seed, replications, protocol, horizon } = input;
  // The report has percentiles, which runs over parts of a cycle would leave imprecise.
  const maySpread = protocol.startsInCycle && input.operations === null && !input.duration;
  const options: RunOptions = {
    seed,
    ...(maySpread && { quantiles: DEFAULT_QUANTILES }),
    ...given,
    onProgress: ({ done, total, rate, fraction = 0, secondsLeft, notice }) => {
      if (notice !== undefined) return note?.(notice);
      const text = `${protocol.name}: run ${done} of about ${total}, ${Math.round(rate)} operations/s${timeLeft(secondsLeft)}`;
      progress(fraction, text);
    },
    ...runOptionsOf(input),
  };
  const withClients = hasClients(workload);
  const flood = floodOf(system, workload);
  if (flood !== null)
    throw new UsageError(`simulate ${protocol.name}: rate is too high to simulate: ${overloadText(flood)}`);
  const compared = defaultModels([{ ...input, point: {} }], input.measure ?? []);
  const result = await new Study(
    { system, ...(withClients ? { workload } : {}), name: protocol.name },
    { factors: [], filters: [], compared, hasDefaultModels: true },
  ).run(options);
  const [row] = result.rows;
  if (row === undefined) return null;
  const moments = momentsAmong(result.facts.measures);
  // Apply the study's time limit. Without it, a run that serves no client would continue up to the event
  // limit.
  const maxSeconds = withClients
    ? runTimeLimit({ system, workload, operations: row.operations }, row.warmUp)
    : horizonOf(system, moments, horizon ?? input.duration);
  const first = await blocking(() =>
    simulateRun(protocol, system, withClients ? workload : null, {
      seed: seedOfRun(seed, UNSWEPT_KEY, 0),
      ...(withClients ? { warmUp: row.warmUp, ...firstBatchOf(row) } : {}),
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
    ...(row.batches && { batches: row.batches }),
    operations: row.operations,
    ...timesOf(row),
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

/** Returns the length of a row's runs, or that of a batch, so that describing one long run does not double the wait. */
function firstBatchOf(
  row: StudyRow,
): Pick<StudyRow, "operations" | "duration" | "warmUpUntil"> & { spread?: SpreadRun } {
  const part = row.batches ? row.replications / row.batches : 1;
  const duration = row.duration && { duration: part * row.duration };
  const { isSpread, ...times } = timesOf(row);
  return {
    operations: Math.ceil(part * row.operations),
    ...times,
    ...duration,
    ...(isSpread && { spread: { index: 0, middle: 0 } }),
  };
}

const countsOf = ({ requests, answers, refused, unanswered, starved }: RequestCounts): RequestCounts => ({
  requests,
  answers,
  refused,
  unanswered,
  ...(starved === undefined ? {} : { starved }),
});

/**
 * Lists the metrics, with the requested ones first. If the system reached no steady state, its latencies are
 * still listed, and the report notes that they depend on the length of the run.
 */
function measuresOf(
  row: StudyRow,
  protocol: string,
  requested: readonly { readonly measure: string }[],
): ShownMetric[] {
  const named = deploymentMetrics(row.system);
  const names = [
    ...requested.map(({ measure }) => measure),
    ...named,
    ...metricNames(),
    ...Object.keys(row.measures),
  ];
  const endpoints = named.filter((name) => endpointOfMeasure(name) !== undefined);
  const isolated = row.state === "unstable" ? endpoints.filter((name) => row.measures[name]) : [];
  if (isolated.length > 0 && isolated.length === endpoints.length) isolated.push(...Object.keys(LATENCIES));
  return [...new Set(names)].flatMap((name) => {
    const estimate = row.measures[name] ?? row.transient?.[name as keyof typeof LATENCIES] ?? null;
    if (estimate === null) return [];
    const { dimension } = metricInfo(name, [protocol]);
    const title = metricTitle(name, [protocol]);
    const { quantiles, ...interval } = estimate;
    const shown = { name, title, dimension, unit: SI_UNIT[dimension], estimate: interval, quantiles };
    return [isolated.includes(name) ? { ...shown, isIsolated: true as const } : shown];
  });
}
