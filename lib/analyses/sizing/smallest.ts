/**
 * Capacity sizing: finds the lowest value of a parameter, such as the number of servers, that meets the
 * targets even during failures. With several parameters, finds the cheapest combination.
 *
 * An analytical model provides the starting point, so only candidates near the boundary need to be simulated.
 * All candidates use common random numbers, and each is simulated only until it clearly passes or fails.
 */

import { checkKeys, DomainError, show, UsageError } from "../../core/errors.ts";
import { checkNumber } from "../../core/settings/parameters.ts";
import { canonicalJson, type SystemSpec, type WorkloadSpec } from "../../core/spec/system.ts";
import type { Dimension, TimeInput } from "../../core/units.ts";
import type { PriceOptions } from "../../measure/costs/prices.ts";
import { machineCost } from "../../measure/costs/run-cost.ts";
import { studyRuns } from "../../measure/estimation/single-run.ts";
import { openRunner } from "../../measure/execution/backend.ts";
import { refuseForeign, refuseMeaningless } from "../../measure/metrics/metrics.ts";
import { SHARED_RUN_KEYS, type SharedRunOptions } from "../../measure/planning/analysis-options.ts";
import { checkListeners, JOB_KEYS, type JobOptions } from "../../measure/planning/job-options.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { forecast } from "../../measure/progress/forecast.ts";
import { runCounter } from "../../measure/progress/progress.ts";
import { stopSignal } from "../../measure/progress/stop-signal.ts";
import { rejectIdleSettings } from "../../protocols/idle-settings.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { factsSince, withResultOrigin } from "../../results/origin.ts";
import { checkSeed } from "../../runs/seeds.ts";
import { deploymentInfo } from "../../simulation/deployment.ts";
import { requireSamples } from "../sweep/default-metrics.ts";
import { type Candidates, type Range, readCandidates } from "./candidates.ts";
import { cheapestOf } from "./cheapest.ts";
import { longScheduleOf, runDayTrial } from "./day-trial.ts";
import { isShortSearch, type RunTrial, Search, type SizingProblem, type SizingSource } from "./decide.ts";
import { cheapestFleet, isFleet, remembering } from "./fleet.ts";
import { atPeak } from "./loads.ts";
import { readRequirements, type Targets } from "./requirements.ts";
import type { SizingAnswer } from "./result.ts";
import { isZoneFailure, readFailures } from "./scenarios.ts";
import { ServiceTimeControl } from "./service-control.ts";
import { runTrial, type TrialContext } from "./trials.ts";

/**
 * A machine price: a name from the price table, US dollars per hour, or an object that also prices traffic
 * and requests.
 */
export type Price = PriceOptions | NonNullable<PriceOptions["machine"]>;

/** The targets, failure scenarios, prices, and confidence level of a sizing search. */
export interface SizingOptions extends JobOptions, SharedRunOptions {
  /**
   * The targets (SLOs) to meet: a string such as `"clientLatency.p99 <= 100 ms"`, an array of such strings,
   * or an object such as `{ "clientLatency.p99": ms(100) }`.
   */
  readonly meet: Targets;
  /**
   * Failures during which the targets must still hold, such as `"1 server"`, `"1 zone"`, or `"Frankfurt"`.
   * `"1 server within 30 s"` allows 30 s to recover. Defaults to none.
   */
  readonly survive?: string | readonly string[];
  /**
   * How to size for a time-varying load. `"peak"` sizes for its highest rate. `"day"` checks the targets over
   * the whole schedule by sampling it, as `simulateDay` does. By default, every run simulates the whole
   * schedule. If it has over 2 million requests and all targets are on the client latency, the default is
   * `"day"`.
   */
  readonly during?: "peak" | "day";
  /**
   * Price per machine: a name such as `"aws/c7g.large@eu-central-1"`, or US dollars per hour. Pass a function
   * if the price depends on the candidate.
   */
  readonly price?: Price | ((point: never) => Price);
  /** Random seed, an integer from 0 to 2^53 − 1. The same seed gives the same result. */
  readonly seed: number;
  /**
   * If true, finds the highest value that meets the targets, such as the maximum request rate. Defaults to
   * false.
   */
  readonly highest?: boolean;
  /** Required probability that the result is correct. Defaults to 0.95. */
  readonly level?: number;
  /** Alias of `level`. */
  readonly confidence?: number;
  /**
   * Multiplier on the amount of simulation spent on a candidate whose metrics are close to a target. Defaults
   * to 1.
   */
  readonly effort?: number;
  /** Simulated time of each run. Defaults to the duration of a simulation, and otherwise to an automatic length. */
  readonly duration?: TimeInput;
}

const KEYS = [
  "meet",
  "survive",
  "during",
  "price",
  "highest",
  "seed",
  "confidence",
  "effort",
  ...SHARED_RUN_KEYS,
];

/**
 * Finds the lowest value of a parameter that meets the targets, or the cheapest combination of several
 * parameters.
 * @param ranges the values to try for each parameter, such as `{ servers: [1, 200] }`
 * @throws UsageError or DomainError for invalid ranges or options, before anything is simulated
 */
export async function findSmallest(
  where: string,
  source: SizingSource,
  ranges: Readonly<Record<string, Range>>,
  options: SizingOptions,
): Promise<SizingAnswer> {
  const started = new Date();
  checkOptions(where, ranges, options);
  const from = await withPriceAndPeak(acrossZones(source, options), options);
  const all = Object.entries(ranges).map(([name, range]) =>
    readCandidates(where, name, range, source.unitOf(name)),
  );
  const sizesFleet = isFleet(all) && options.highest !== true;
  const largest = (one: Candidates): Candidates => ({ ...one, values: one.values.slice(-1) });
  const { count, others } = splitParameters(where, sizesFleet ? [all[0], ...all.slice(1).map(largest)] : all);
  const stated = others.map((fixed) => problemOf(where, from, count, fixed, options));
  const long = options.during === undefined ? longScheduleOf(stated[0]) : null;
  const problems = long?.isSampled ? stated.map((one) => withNote(one, long.note)) : stated;
  rejectUnusedParameters(where, from, all);
  const [{ points, requirements, confidence, failures }] = problems;
  // Reject settings that have no effect, but only if no failure is simulated. Some settings matter only
  // during a failure, so with failures they get a warning instead.
  if (failures.length === 0) rejectIdleSettings(casesOf(from, problems));
  if (problems.length > 1 && machineCost(from.systemAt(points[0])) === null)
    throw new UsageError(
      `${where}: price is missing; it is required to find the cheapest combination of several parameters`,
    );
  const { warn } = options;
  if (long?.isSampled === false) (warn ?? console.error)(`${where}: ${long.note}`);
  const protocols = [from.systemAt(points[0]).protocol];
  const runner = await openRunner(where, options, {
    work: studyRuns,
    protocols,
    isShort: isShortSearch(problems[0]),
  });
  const counter = runCounter("size", problems.length * points.length, options);
  let trials = 0;
  let simulated = 0;
  // A search simulates the result in each scenario, once more with headroom, and usually two other candidates.
  const usualTrials =
    (options.highest === true ? 1 : 2) * (1 + failures.length) + Math.min(2, points.length - 1);
  const later = (): number => Math.max(0, usualTrials - simulated - 1);
  const { executor, watch } = forecast(runner.executor, { name: "size", announce: counter.announce, later });
  try {
    const context: TrialContext = {
      requirements,
      seed: options.seed,
      // The result depends on two verdicts: the chosen candidate passes, and the previous one fails. Each
      // gets half of the allowed error probability.
      error: (1 - confidence) / 2,
      effort: options.effort ?? 1,
      stated: options,
      services: new ServiceTimeControl(options.seed),
      executor,
      codes: runner.codes,
      signal: stopSignal(options.signal),
    };
    const run: RunTrial = async (point, scenario) => {
      const trial = await (options.during === "day" || long?.isSampled
        ? runDayTrial(from, point, scenario, requirements, options, watch)
        : runTrial(from, point, scenario, context));
      if (trial.operations > 0) simulated++;
      counter.finished(++trials);
      return trial;
    };
    const solveOne = sizesFleet ? solveFleet : solve;
    const result = await (problems.length > 1 ? cheapestOf(problems, run) : solveOne(problems[0], run, all));
    const shown = result.answer ?? points[points.length - 1];
    const cases = [{ system: from.systemAt(shown), workload: from.workloadAt(shown) }];
    return withResultOrigin(result, { name: "size", facts: factsSince(started, options), cases });
  } finally {
    counter.end();
    await runner.close();
  }
}

async function solve(question: SizingProblem, run: RunTrial): Promise<SizingAnswer> {
  const search = new Search(question, run);
  await search.find();
  return search.explain();
}

/** Finds the replicas of several services, and explains the result in terms of the first. */
export async function solveFleet(
  question: SizingProblem,
  run: RunTrial,
  all: readonly Candidates[],
): Promise<SizingAnswer> {
  const once = remembering(run);
  const best = await cheapestFleet(question, all, once);
  const { name } = question;
  const points = question.points
    .map((point) => ({ ...best, [name]: point[name] }))
    .filter((point) => point[name] <= best[name]);
  return solve({ ...question, points, isOneOfMany: true }, once);
}

function checkOptions(where: string, ranges: unknown, options: SizingOptions): void {
  if (ranges === null || typeof ranges !== "object" || Object.keys(ranges).length === 0)
    throw new UsageError(`${where} needs a parameter such as { servers: [1, 200] }, got ${show(ranges)}`);
  if (options === null || typeof options !== "object")
    throw new UsageError(`${where} needs the options "meet" and "seed", got ${show(options)}`);
  checkKeys(where, "option", options, [...KEYS, ...JOB_KEYS]);
  checkListeners(where, options);
  if (options.seed === undefined)
    throw new UsageError(`${where}: seed is missing (an integer from 0 to 2^53 - 1)`);
  checkSeed(options.seed);
  const { level, confidence, effort = 1, during } = options;
  if (level !== undefined && confidence !== undefined)
    throw new UsageError(`${where}: level and confidence are aliases, so only one may be given, got both`);
  checkNumber(where, level === undefined ? "confidence" : "level", level ?? confidence ?? 0.95, {
    dimension: "one",
    above: 0.5,
    below: 1,
  });
  checkNumber(where, "effort", effort, { dimension: "one", above: 0, max: 1000 });
  if (during !== undefined && during !== "peak" && during !== "day")
    throw new UsageError(`${where}: the "during" option must be "peak" or "day", got ${show(during)}`);
}

/** Wraps a study so that a deployment that must survive the loss of a zone has replicas in all of them. */
export function acrossZones(source: SizingSource, { survive = [] }: SizingOptions): SizingSource {
  if (![survive].flat().some(isZoneFailure)) return source;
  return {
    compared: source.compared,
    unitOf: (name) => source.unitOf(name),
    workloadAt: (point) => source.workloadAt(point),
    systemAt(point) {
      const system = source.systemAt(point);
      const network = protocolNamed(system.protocol).deployment?.spread(system.settings, system.network);
      return network === undefined ? system : { ...system, network };
    },
  };
}

/** Wraps a study to apply the `price` option, and to use the peak load if `during` is "peak". */
export async function withPriceAndPeak(
  source: SizingSource,
  { price, during }: SizingOptions,
): Promise<SizingSource> {
  const unitOf = (name: string): Dimension => source.unitOf(name);
  const workloadAt: SizingSource["workloadAt"] =
    during === "peak" ? (point) => atPeak(source.workloadAt(point)) : (point) => source.workloadAt(point);
  const { compared } = source;
  if (price === undefined)
    return { compared, unitOf, workloadAt, systemAt: (point) => source.systemAt(point) };
  const { withPrices } = await import("../../measure/costs/prices.ts");
  return {
    compared,
    unitOf,
    workloadAt,
    systemAt(point) {
      const given = typeof price === "function" ? price(point as never) : price;
      return withPrices(source.systemAt(point), typeof given === "object" ? given : { machine: given });
    },
  };
}

/** Maximum number of parameter combinations. Each may need one or more simulations. */
const MAX_COMBINATIONS = 1000;

/**
 * Picks the parameter to search (the first numeric one with several values), and lists all combinations of
 * the others.
 */
export function splitParameters(
  where: string,
  all: readonly Candidates[],
): { readonly count: Candidates; readonly others: readonly PointShape[] } {
  const count = all.find(({ isOrdered, values }) => isOrdered && values.length > 1) ?? all[0];
  let others: PointShape[] = [{}];
  for (const { name, values } of all.filter((one) => one !== count))
    others = others.flatMap((point) => values.map((value) => ({ ...point, [name]: value })));
  if (others.length > MAX_COMBINATIONS)
    throw new DomainError(
      `${where}: the parameters must have at most ${MAX_COMBINATIONS} combinations, got ${others.length}`,
    );
  return { count, others };
}

export function problemOf(
  where: string,
  from: SizingSource,
  { name, values, isOrdered }: Candidates,
  fixed: PointShape,
  { meet, survive, highest = false, level = 0.95, confidence = level }: SizingOptions,
): SizingProblem {
  const inOrder = highest ? [...values].reverse() : values;
  const points = inOrder.map((value) => ({ [name]: value, ...fixed }));
  const system = from.systemAt({ [name]: values[values.length - 1], ...fixed });
  const failures = survive === undefined ? [] : readFailures(survive, system);
  const requirements = readRequirements(where, meet, system.protocol);
  const named = requirements
    .map(({ reference }) => reference)
    .filter(({ measure }) => deploymentInfo(measure));
  refuseForeign(where, named, [{ protocol: system.protocol, system, workload: from.workloadAt(points[0]) }]);
  refuseMeaningless(
    where,
    requirements.map(({ reference }) => reference),
    [{ protocol: system.protocol, system, workload: from.workloadAt(points[0]) }],
  );
  requireSamples(
    where,
    requirements.map(({ reference }) => reference),
    { system, workload: from.workloadAt(points[0]) },
  );
  return {
    notes: [...new Set(requirements.flatMap(({ notes = [] }) => notes))],
    from,
    name,
    points,
    isOrdered,
    highest,
    requirements,
    failures,
    confidence,
  };
}

/** Rejects a parameter that affects neither the system nor the workload. */
function rejectUnusedParameters(where: string, from: SizingSource, all: readonly Candidates[]): void {
  const [first, last] = [0, -1].map((at) =>
    Object.fromEntries(all.map(({ name, values }) => [name, values.at(at) as PointShape[string]])),
  );
  const made = (point: PointShape): string => canonicalJson([from.systemAt(point), from.workloadAt(point)]);
  for (const { name, values } of all) {
    if (values.length === 1 || made(first) !== made({ ...first, [name]: last[name] })) continue;
    throw new DomainError(
      `${where}: ${name} has no effect, because ${String(first[name])} and ${String(last[name])} give the same system and workload`,
    );
  }
}

/** Lazily yields the system and workload of the first and last candidate of each sizing problem. */
function* casesOf(
  from: SizingSource,
  problems: readonly SizingProblem[],
): Generator<{ system: SystemSpec; workload: WorkloadSpec }> {
  for (const { points } of problems)
    for (const point of [points[0], points[points.length - 1]])
      yield { system: from.systemAt(point), workload: from.workloadAt(point) };
}

const withNote = (problem: SizingProblem, note: string): SizingProblem => ({
  ...problem,
  notes: [...(problem.notes ?? []), note],
});
