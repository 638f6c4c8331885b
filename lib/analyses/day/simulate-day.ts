/**
 * Estimates latency, losses, and cost over a whole day of changing load.
 *
 * The day is split into pieces (time slices). Constant-rate probes first find the load above which a backlog
 * carries over from one piece to the next. Several independent runs then simulate those pieces continuously,
 * and sample the rest. Days with few requests are simulated in full.
 */

import { DomainError, UsageError } from "../../core/errors.ts";
import { randomStreams } from "../../core/random/random.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { Warning } from "../../core/warning.ts";
import { billingSentence, isAutoscaled } from "../../measure/costs/run-cost.ts";
import { lostWorkOf } from "../../measure/diagnosis/lost-work.ts";
import { settingWarnings } from "../../measure/diagnosis/setup.ts";
import { runJob } from "../../measure/execution/job.ts";
import { isPermanent } from "../../measure/planning/fault-cycles.ts";
import type { JobOptions } from "../../measure/planning/job-options.ts";
import { rejectTimerFlood } from "../../measure/planning/timer-flood.ts";
import { forecast, type Watch } from "../../measure/progress/forecast.ts";
import { runCounter } from "../../measure/progress/progress.ts";
import type { DaySize } from "../../measure/progress/run-shape.ts";
import { rejectIdleSettings } from "../../protocols/idle-settings.ts";
import { findProtocol } from "../../protocols/index.ts";
import { factsSince, withResultOrigin } from "../../results/origin.ts";
import { inThisThread } from "../../runs/executor.ts";
import { seedOfRun } from "../../runs/seeds.ts";
import { profileOf } from "../../simulation/profile.ts";
import { NO_FAILURE, readFailures, type Scenario } from "../sizing/scenarios.ts";
import { type Staged, stage } from "../sizing/staging.ts";
import { DayEstimator } from "./estimates.ts";
import { type Bias, meanLatency, measuresOf, QUANTILES, withoutBiasedBounds } from "./measures.ts";
import { type DayPiece, requestsOf } from "./parts.ts";
import { type DayPlan, DEFAULT_RUNS, MIN_BUDGET, planDay } from "./plan.ts";
import type { Probed } from "./probe.ts";
import { buildDayResult, type DayAnswer, type DayData, type DayPartAnswer, type DayPoint } from "./result.ts";
import type { DayRun, DayTask } from "./run.ts";
import { type DayOptions, type DaySetup, setupOf } from "./setup.ts";
import { sizeOfProbe, sizeOfRuns } from "./size.ts";
import type { PieceTally } from "./stretch.ts";
import { ofSamples } from "./stretch.ts";
import { dayProbes, dayRuns } from "./task.ts";
import { Layout } from "./totals.ts";
import {
  backlogWarnings,
  capacityWarnings,
  cutWarnings,
  expiryWarning,
  lateFaultWarnings,
  lossWarnings,
} from "./warnings.ts";

export type { DayMeasure } from "./measures.ts";
export type { DayAnswer, DayPartAnswer } from "./result.ts";
export type { DayOptions } from "./setup.ts";

/** Maximum number of attempts. The day is replanned whenever a sampled piece has an unexpected backlog. */
const MAX_ATTEMPTS = 3;
/** Simulated time for which a sampled day is checked against the limit on timer events. */
const SAMPLED_SECONDS = 600;

/**
 * Simulates a day of changing load, and estimates its latency, losses, and cost.
 *
 * A day with few requests is simulated in full. A larger day is sampled, but its peaks, its backlogs, and its
 * cache warm-up are always simulated. Fault times are measured from the start of the day.
 * @throws DomainError if the workload is not a schedule, if a day with faults is too large to simulate in
 *   full, or if an option is out of range
 * @example
 * (await simulateDay({ system: balancer({ network: network.lan({ nodes: 3, rtt: 0 }), serviceTime: ms(10) }), workload: workload.schedule("load_llm_day#chat"), requests: 1e6, seed: 1, effort: 0.001, workers: 1, progress: false })).length; // => 86_400
 */
export async function simulateDay(options: DayOptions): Promise<DayAnswer> {
  const { system, survive = [] } = options;
  const { load, within } = setupOf(options);
  const failures = readFailures(survive, system).flatMap((failure) => failure(system));
  // Reject settings that have no effect, but only if no failure is simulated. A setting such as a health
  // check may matter only during a failure.
  if (failures.length === 0) rejectIdleSettings([options]);
  const { requests: _, ...scaled } = options;
  const days: DayAnswer[] = [];
  const scenarios = failures.length === 0 ? [NO_FAILURE] : failures;
  const watch = dayForecast(options, () => scenarios.length - days.length - 1);
  for (const failure of scenarios)
    days.push(await simulateStaged(stageDay(failure, system, load, within ?? 0), scaled, watch));
  return days.reduce((worst, day) => (isWorse(day, worst) ? day : worst));
}

/** Starts one forecast for the probes and runs of one or more days. Each of those opens its own backend. */
function dayForecast(options: JobOptions, laterDays: () => number = () => 0): Watch {
  const name = dayRuns.where;
  const announce = (notice: string): void => runCounter(name, DEFAULT_RUNS, options).announce(notice);
  return forecast(inThisThread, { name, announce, laterDays }).watch;
}

/**
 * Returns whether the first result is worse than the second. A result is worse if it loses significantly more
 * requests, or if it loses about as many and has a higher p99 latency.
 */
function isWorse({ measures: one }: DayAnswer, { measures: other }: DayAnswer): boolean {
  if (one["answeredShare"].high < other["answeredShare"].low) return true;
  if (one["answeredShare"].low > other["answeredShare"].high) return false;
  return one["clientLatency.p99"]?.mean > other["clientLatency.p99"]?.mean;
}

type StagedDay = Staged & { readonly failure: string | null };

/**
 * Applies a failure scenario for the whole day. `limit` is the latency target in seconds, or 0 if there is
 * none.
 */
export function stageDay(
  scenario: Scenario,
  system: SystemSpec,
  workload: WorkloadSpec,
  limit: number,
): StagedDay {
  if (scenario.within !== null)
    throw new UsageError(
      `day: survive must not use "within", because the machines are down all day, got "${scenario.asked}"`,
    );
  const staged = stage(scenario, system, workload, limit);
  const added =
    staged.added.length === 0 ? "" : `, with ${new Intl.ListFormat("en-US").format(staged.added)}`;
  return { ...staged, failure: scenario.down.length === 0 ? null : `${scenario.text} all day${added}` };
}

/** Simulates a day for a system and workload that `stageDay` has prepared. */
export async function simulateStaged(
  { system, workload, failure }: StagedDay,
  given: Omit<DayOptions, "system" | "workload">,
  watch: Watch = dayForecast(given),
): Promise<DayAnswer> {
  const started = new Date();
  const options = { ...given, system, workload };
  const setup = setupOf(options);
  rejectTimerFlood(system, Math.min(setup.day.length, SAMPLED_SECONDS));
  const notes: Warning[] = [
    ...lateFaultWarnings(system, setup.day.length),
    ...settingWarnings(system, workload),
  ];
  const origin = { name: "day", cases: [{ system, workload }], added: failure === null ? [] : [failure] };
  const probed = await probe(setup, options, watch);
  const surprises: DayPiece[] = [];
  let simulated = probed.simulated;
  for (let attempt = 1; ; attempt++) {
    const plan = planOf(setup, probed, surprises);
    const { values: runs } = await runJob(dayRuns, taskOf(setup, probed, plan), options, null, watch);
    simulated += runs.reduce((sum, run) => sum + run.simulated, 0);
    const found = runs.flatMap((run) => run.surprises);
    const isCut = runs.some(({ cuts }) => cuts.length > 0);
    if (found.length === 0 || isCut || attempt === MAX_ATTEMPTS)
      return withResultOrigin(resultOf(setup, plan, runs, simulated, notes), {
        ...origin,
        facts: factsSince(started, options),
      });
    surprises.push(...found.map((index) => setup.pieces[index]));
  }
}

const planOf = (
  setup: DaySetup,
  probed: Pick<Probed, "safeRate" | "lead">,
  surprises: readonly DayPiece[],
): DayPlan =>
  planDay({
    ...setup,
    ...probed,
    surprises,
    capacity: setup.bottleneck?.capacity ?? null,
    isAutoscaled: isAutoscaled(setup.system),
  });

async function probe(setup: DaySetup, options: DayOptions, watch: Watch): Promise<Probed> {
  const { system, load, pieces, settle, lead, overloadRate, budget, seed } = setup;
  const affordable = options.before === undefined ? Math.max(budget, MIN_BUDGET) / DEFAULT_RUNS : null;
  const task = {
    kind: "day probe",
    point: "",
    first: 0,
    seeds: [seedOfRun(seed, "day probe", 0)],
    system: setup.hasEvents ? { ...system, faults: system.faults?.filter(isPermanent) ?? [] } : system,
    load,
    pieces,
    settle,
    lead,
    overloadRate,
    affordable,
    day: sizeOfProbe(setup, planOf(setup, { safeRate: Number.POSITIVE_INFINITY, lead }, [])),
    capacity: setup.bottleneck?.capacity ?? null,
  };
  const { onProgress: _, ...quiet } = options;
  return (await runJob(dayProbes, task, { ...quiet, progress: false }, null, watch)).values[0];
}

function partIndexes({ pieces, parts }: DaySetup): number[] {
  const partOf = pieces.map(() => 0);
  for (const [part, { pieces: members }] of parts.entries())
    for (const { index } of members) partOf[index] = part;
  return partOf;
}

function taskOf(
  setup: DaySetup,
  { lead, normalBacklog }: Probed,
  plan: DayPlan,
): DayTask & { readonly day: DaySize } {
  const { system, load, pieces, limit, within, expiry, settle, seed } = setup;
  const random = randomStreams(seed).stream("pieces of the day");
  return {
    kind: "day run",
    point: "",
    first: 0,
    system,
    load,
    pieces,
    plan,
    lead,
    normalBacklog,
    limit,
    within,
    seeds: Array.from({ length: plan.runs }, (_, run) => seedOfRun(seed, "day", run)),
    day: sizeOfRuns(setup, plan, lead),
    partOf: partIndexes(setup),
    offsets: plan.strata.map(() => random.uniform()),
    jitter: Math.max(0, Math.min(expiry, lead - settle - expiry)),
  };
}

/** Puts the system's main quantity first. A time that is never negative also gets percentiles and a chart. */
function resultOf(...[setup, plan, runs, ...others]: Parameters<typeof dataOf>): DayAnswer {
  const data = dataOf(setup, plan, runs, ...others);
  const { main = "" } = profileOf(findProtocol(setup.system.protocol));
  const own = data.measures[main];
  if (own === undefined) return buildDayResult(data);
  const sampled = runs.map((run) => ({
    ...run,
    followed: run.followed.map(ofSamples),
    sampled: run.sampled.map(ofSamples),
  }));
  const tallies = runs.flatMap((run) => [...run.followed, ...run.sampled]);
  if (tallies.some((one) => one.hasNegative) || !tallies.some((one) => one.samples))
    return buildDayResult({ ...data, main, measures: { [main]: own, ...data.measures } });
  const { measures, timeline, parts } = dataOf(setup, plan, sampled, ...others);
  const tails = Object.keys(QUANTILES).map((name) => [
    `${main}.${name}`,
    { ...measures[`clientLatency.${name}`], title: `${own.title}, ${name}` },
  ]);
  return buildDayResult({
    ...data,
    main,
    measures: { [main]: own, ...Object.fromEntries(tails), ...data.measures },
    timeline: data.timeline.map((point, i) => ({ ...point, main: timeline[i].clientLatency })),
    parts: data.parts.map((part, i) => ({ ...part, main: { ...parts[i].clientLatency, p99: parts[i].p99 } })),
  });
}

function dataOf(
  setup: DaySetup,
  plan: DayPlan,
  runs: readonly DayRun[],
  simulated: number,
  idle: readonly Warning[],
): DayData {
  const { system, day, pieces, within, expiry, lead, bottleneck, seed } = setup;
  const pieceLength = pieces[0].to;
  const tallies = runs.flatMap(({ followed, sampled }) => [...followed, ...sampled]);
  const layout = new Layout(tallies, system.network.placement.length);
  const strata = plan.strata.map((_, i) =>
    runs.map(({ sampled }) => ({ totals: layout.totalsOf([sampled[i]]), weight: sampled[i].weight })),
  );
  const estimator = new DayEstimator(
    runs.map(({ followed }) => layout.totalsOf(followed)),
    strata,
  );
  if (estimator.day.get("requests") === 0)
    throw new DomainError(
      `simulateDay: no requests arrived, because the schedule averages only ${day.whole} requests in total`,
    );
  const isFull = strata.flat().every(({ weight }) => weight === 0);
  const missesExpiry = !isFull && lead < expiry;
  const reasons = runs.flatMap(({ cuts }) => cuts.map(({ reason }) => reason));
  const isSurprised = runs.some(({ surprises }) => surprises.length > 0);
  const bias: Bias = {
    mayBeTooLow: missesExpiry || isSurprised || reasons.some((reason) => reason !== "cold caches"),
    mayBeTooHigh: missesExpiry || reasons.includes("cold caches"),
  };
  const measures = measuresOf({ estimator, runs, system, pieceLength, within, expected: day.whole }, bias);
  const byPiece = summedByPiece(tallies.flatMap((tally) => tally.pieces));
  const timeline = byPiece.map(
    ({ index, requests, answered, seconds }): DayPoint => ({
      at: pieces[index].from,
      clientLatency: answered === 0 ? null : seconds / answered,
      lostShare: requests === 0 ? 0 : 1 - answered / requests,
    }),
  );
  return {
    requests: day.whole,
    length: day.length,
    simulated,
    pieceLength,
    runs: runs.length,
    isFull,
    measures,
    parts: setup.parts.map((_, part) => partResult(setup, part, { runs, layout, bias })),
    timeline,
    warnings: [
      ...capacityWarnings(pieces, day, bottleneck),
      ...backlogWarnings(runs, day.length),
      ...lossWarnings(estimator.day, byPiece, pieceLength),
      ...lostWorkOf(system, (name) => measures[name]?.mean ?? 0),
      ...cutWarnings(runs, pieceLength),
      ...(missesExpiry ? [expiryWarning(expiry, lead)] : []),
      ...idle,
    ],
    billed: billingSentence(system, measures["serversInUse"]?.mean),
    seed,
  };
}

/** Sums each piece's tallies across runs, and returns them in chronological order. */
function summedByPiece(tallies: readonly PieceTally[]): PieceTally[] {
  const sums = new Map<number, PieceTally>();
  for (const tally of tallies) {
    const sum = sums.get(tally.index);
    if (sum === undefined) sums.set(tally.index, { ...tally });
    else
      for (const key of ["requests", "answered", "rejected", "timedOut", "inTime", "seconds"] as const)
        sum[key] += tally[key];
  }
  return [...sums.values()].sort((a, b) => a.index - b.index);
}

function partResult(
  { parts, day }: DaySetup,
  part: number,
  { runs, layout, bias }: { readonly runs: readonly DayRun[]; readonly layout: Layout; readonly bias: Bias },
): DayPartAnswer {
  const { name, pieces } = parts[part];
  const members = new Set(pieces.map(({ index }) => index));
  const samples = runs.map(({ sampled }) =>
    sampled.map((one) => (members.has(one.pieces[0]?.index) ? one : null)),
  );
  const strata = samples[0]
    .map((_, i) => samples.map((ofRun) => ofRun[i]))
    .filter((stratum) => stratum.some((one) => one !== null))
    .map((stratum) =>
      stratum.map((one) => ({ totals: layout.totalsOf(one ? [one] : []), weight: one?.weight ?? 0 })),
    );
  const followed = runs.map((run) => run.followed[part]);
  const estimator = new DayEstimator(
    followed.map((tally) => layout.totalsOf([tally])),
    strata,
  );
  const simulated = [...followed, ...samples.flat()].flatMap((tally) => tally?.pieces ?? []);
  const busiest = pieces.reduce((most, one) => (one.requests > most.requests ? one : most));
  const expected = requestsOf(pieces);
  const requests = estimator.day.get("requests");
  return {
    name,
    share: expected / day.whole,
    pieces: pieces.length,
    simulated: new Set(simulated.map(({ index }) => index)).size,
    rate: expected / pieces.length / (busiest.to - busiest.from),
    clientLatency: withoutBiasedBounds(estimator.mean(meanLatency), bias),
    p99: estimator.day.quantile(0.99),
    lostShare: requests === 0 ? 0 : 1 - estimator.day.get("answered") / requests,
    busiestAt: busiest.from,
  };
}
