/** Implements `Study.calibrate`: runs one point with different costs until it meets a measured value. */

import { searchJointly } from "../analyses/sweep/joint-search.ts";
import { searchRoot, type Trial } from "../analyses/sweep/root-search.ts";
import { withMean } from "../core/distributions/scaled.ts";
import type { Distribution } from "../core/distributions.ts";
import { checkNames, DomainError, show, UsageError } from "../core/errors.ts";
import { type NumberParameter, readNumber } from "../core/settings/numbers.ts";
import { RUN_SETTINGS } from "../core/settings/shared-settings.ts";
import { type Calibration, experimentOf } from "../core/spec/calibration.ts";
import { canonicalJson } from "../core/spec/system.ts";
import { type Dimension, formatQuantity } from "../core/units.ts";
import { listed } from "../core/words.ts";
import { type Case, lawAt, numericSetting, settingAt } from "../measure/comparison/bound-inputs.ts";
import { metricInfo, readMetric, referenceText, statisticTitle } from "../measure/metrics/metrics.ts";
import type { RunOptions } from "../measure/planning/options.ts";
import { readSelector } from "../measure/planning/point-selector.ts";
import { type PointShape, valuesOfParameter } from "../measure/planning/points.ts";
import { announceBeforeRuns } from "../measure/progress/progress.ts";
import { rejectIdleSettings } from "../protocols/idle-settings.ts";
import { LOADS } from "../results/measured/measurement-names.ts";
import type { StudyRow } from "../results/row.ts";
import { simulatedAt } from "../results/row-estimates.ts";
import { pointText } from "../results/row-warnings.ts";
import { quantityText } from "../views/tables/format.ts";
import type { Study } from "./study.ts";

/** The arguments of one call of `Study.calibrate`. */
export type CalibrationRequest = readonly [
  costs: string | readonly string[],
  target: Readonly<Record<string, number | string>>,
  at: PointShape,
];

/** Returns the study with further fixed settings and fitted costs and, if a point is given, with only that point. */
export type Variant = (
  settings: PointShape,
  fits?: readonly Calibration[],
  point?: PointShape,
) => Study<PointShape>;

const WHERE = "calibrate";
/** The relative errors at which a search ends, and above which it has failed. */
const AIM = 0.005;
const LIMIT = 0.02;
/** Most rounds of single and joint searches for calibrations that affect each other. */
const MAX_ROUNDS = 3;
const NOTICE_EVERY_MS = 5000;
/** The first value of a cost that is 0 or unlimited. A search goes at most `REACH` times higher or lower. */
const TYPICAL: Readonly<Record<Dimension, number>> = {
  time: 1e-4,
  timePerByte: 1e-9,
  bandwidth: 1e9,
  size: 1024,
  rate: 1000,
  one: 1,
};
const REACH = 1e4;

/** Identifies what a study simulates at a point, whichever settings led to it. */
const setupAt = (study: Study<PointShape>, point: PointShape): string =>
  canonicalJson([study.systemAt(point), study.workloadAt(point)].map((spec) => ({ ...spec, origin: null })));

/** Returns the measured point, its settings that are not swept, and the swept points that are the same experiment. */
function pointsFor(
  variant: Variant,
  at: PointShape,
  isCapacity: boolean,
): [PointShape, PointShape, PointShape[]] {
  const study = variant({});
  const all = study.points();
  const swept = Object.fromEntries(Object.entries(at).filter(([name]) => name in all[0]));
  const matching = all.filter(readSelector(`${WHERE}: at`, swept, (name) => study.unitOf(name)));
  const pool = matching.length > 0 ? matching : all;
  const open = Object.keys(all[0]).find(
    (name) =>
      !(name in at) && !(isCapacity && LOADS.includes(name)) && valuesOfParameter(pool, name).length > 1,
  );
  if (open !== undefined)
    throw new UsageError(`${WHERE}: say which ${open} was measured, as in at ${open}=${pool[0][open]}`);
  const point = { ...pool[0], ...at };
  // As mere values of the point, these would lose against a function that computes the settings.
  const fixed = Object.fromEntries(
    Object.entries(at).filter(([name]) => !(name in swept) && name !== "system"),
  );
  const isSwept = matching.length > 0 && setupAt(variant(fixed), point) === setupAt(study, pool[0]);
  return isSwept ? [pool[0], {}, matching] : [point, fixed, []];
}

/** Returns the declaration of the first cost. All of them must be numbers that the study can set together. */
function domainOf(
  costs: readonly string[],
  { system, point }: Case,
  study: Study<PointShape>,
): NumberParameter {
  const declared = (name: string): NumberParameter | undefined => numericSetting(system.protocol, name);
  const known = [...Object.keys(study.units), ...costs].filter(
    (name) => declared(name) && !(name in RUN_SETTINGS),
  );
  checkNames(`${WHERE} ${system.protocol}`, "numeric setting", costs, [...new Set(known)]);
  const swept = costs.find((name) => name in point);
  if (swept !== undefined)
    throw new UsageError(`${WHERE}: ${swept} must be either fitted or swept, got both`);
  if (new Set(costs.map((name) => declared(name)?.dimension)).size !== 1)
    throw new UsageError(`${WHERE}: costs that share one value must have one dimension, got ${show(costs)}`);
  return declared(costs[0]) as NumberParameter;
}

/** One calibration: its validated request, and the range of its value. */
class Fit {
  readonly costs: readonly string[];
  readonly metric: string;
  readonly point: PointShape;
  readonly fixed: PointShape;
  /** The target and its point, as in `a capacity of 40200/s at nodes 3`. */
  readonly goal: string;
  /** The value at which searches start. */
  readonly first: number;
  private readonly target: number;
  private readonly dimension: Dimension;
  private readonly isHigherBetter: boolean;
  private readonly domain: NumberParameter;
  /** The costs that vary, with their stated distributions. */
  private readonly laws: readonly (readonly [string, Distribution])[];
  private readonly points: readonly PointShape[];

  constructor(variant: Variant, [costs, given, at]: CalibrationRequest) {
    const [entry, ...others] = Object.entries(typeof given === "object" ? (given ?? {}) : {});
    if (entry === undefined || others.length > 0 || typeof at !== "object" || at === null)
      throw new UsageError(
        `${WHERE} needs costs, one target, and its point, as in ("fsync", { capacity: "920/s" }, { nodes: 3 }), got ${show([costs, given, at])}`,
      );
    const reference = readMetric(WHERE, entry[0]);
    this.costs = String(costs).split(/\s*,\s*/);
    this.metric = referenceText(reference);
    [this.point, this.fixed, this.points] = pointsFor(variant, at, this.metric === "capacity");
    const point = this.point;
    const study = variant(this.fixed);
    const measured = { point, system: study.systemAt(point), workload: study.workloadAt(point) };
    const protocols = [measured.system.protocol];
    this.domain = domainOf(this.costs, measured, study);
    const { dimension, better = dimension === "rate" ? "higher" : "lower" } = metricInfo(
      reference.measure,
      protocols,
    );
    this.dimension = dimension;
    this.isHigherBetter = better === "higher";
    const rule = { dimension: this.dimension, above: 0, meaning: this.metric };
    this.target = readNumber(WHERE, this.metric, entry[1], rule, true);
    if (this.metric === "throughput" && measured.workload.arrivals.process !== "closed")
      throw new UsageError(
        `${WHERE}: the throughput equals the rate that you set; fit the capacity, or set users`,
      );
    this.laws = this.costs.flatMap((name) => {
      const law = lawAt(measured, name);
      return law && law.variance > 0 ? [[name, law] as const] : [];
    });
    const own = settingAt(measured, this.costs[0], this.domain.dimension) ?? 0;
    this.first = own > 0 && own < 1e29 ? own : TYPICAL[this.domain.dimension];
    const [one, other] = [1, 2].map((factor) =>
      variant({}, [this.trial(factor * this.first)]).settingsAt(point),
    );
    const fixed = this.costs.find((name) => one[name] === other[name]);
    if (fixed !== undefined)
      throw new UsageError(`${WHERE}: ${fixed} cannot be fitted, because its design sets it`);
    const place = pointText({ study }, point, this.points.length > 1 ? LOADS : []);
    this.goal = `a ${statisticTitle(reference, protocols)} of ${quantityText(this.target, this.dimension, 6)}${place && ` at ${place}`}`;
  }

  /** Returns the fit at a value that has not been simulated yet. */
  trial(value: number): Calibration {
    const { costs, metric, target, points } = this;
    const settings = Object.fromEntries(costs.map((name) => [name, value]));
    const distributions = Object.fromEntries(
      this.laws.map(([name, law]) => [name, withMean(law, value).spec]),
    );
    return {
      settings,
      ...(this.laws.length > 0 && { distributions }),
      metric,
      target,
      simulated: target,
      points,
    };
  }

  text(value: number): string {
    return `${this.costs.join(" = ")} = ${formatQuantity(value, this.domain.dimension, 12)}${this.laws.length > 0 ? " on average" : ""}`;
  }

  /** Returns the nearest value that a search may try. */
  allowed(value: number): number {
    const { integer, min = 0, above = 0, max = Infinity, below = Infinity } = this.domain;
    const low = Math.max(this.first / REACH, min, above * 1.001, integer ? 1 : 0);
    const high = Math.min(this.first * REACH, max, below * 0.999);
    return Number(Math.min(high, Math.max(low, integer ? Math.round(value) : value)).toPrecision(4));
  }

  resultIn(row: StudyRow): number {
    return simulatedAt(row, readMetric(WHERE, this.metric))?.mean ?? (this.isHigherBetter ? 0 : Infinity);
  }

  errorIn(row: StudyRow): number {
    return Math.log(Math.max(0, this.resultIn(row)) / this.target);
  }

  /** Describes the trial that came closest. */
  closest(value: number, row: StudyRow): string {
    const { limitedBy, reason } = row;
    return Number.isFinite(this.resultIn(row)) && this.resultIn(row) !== 0
      ? `the closest is ${quantityText(this.resultIn(row), this.dimension)}, with ${this.text(value)}${limitedBy ? `, limited by ${limitedBy}` : ""}`
      : `no trial has an estimate: ${reason ?? "the runs are too short for it"}`;
  }

  /** Searches for the value that meets this target alone. */
  async search(start: number, rowAt: (value: number) => Promise<StudyRow>): Promise<Trial> {
    const allowed = (value: number): number => this.allowed(value);
    const errorAt = async (value: number): Promise<number> => this.errorIn(await rowAt(value));
    const rises = this.isHigherBetter === ["bandwidth", "rate"].includes(this.domain.dimension);
    const { value, error } = await searchRoot({ start, rises, tolerance: AIM, allowed, errorAt });
    const isUntested =
      Math.abs(error) <= LIMIT && value === allowed(this.first) && allowed(2 * value) > 1.99 * value;
    if (isUntested && Math.abs(await errorAt(2 * value)) <= AIM)
      throw new DomainError(
        `${WHERE}: ${this.goal} does not determine ${listed(this.costs)}; twice the value gives it too`,
      );
    return { value, error };
  }
}

/** The value of each fit. NaN leaves its costs as the scenario has them. */
type Values = readonly number[];
type RowAt = (fit: Fit, values: Values) => Promise<StudyRow>;

const trialsAt = (fits: readonly Fit[], values: Values): Calibration[] =>
  fits.flatMap((fit, i) => (Number.isNaN(values[i]) ? [] : fit.trial(values[i])));

/** Returns a function that simulates the point of a fit, and remembers the row. */
function simulator(fits: readonly Fit[], variant: Variant, given: RunOptions): RowAt {
  const { journal: _, part: __, onProgress: ___, ...options } = given;
  const rows = new Map<string, StudyRow>();
  let announced = performance.now();
  return async ({ metric, point, fixed, goal }, values) => {
    const trial = variant(fixed, trialsAt(fits, values), point);
    // A cost that this point does not have leaves its row as it is.
    const key = canonicalJson([metric, point, setupAt(trial, point)]);
    if (performance.now() - announced > NOTICE_EVERY_MS) {
      announceBeforeRuns(`${WHERE}: trial ${rows.size + 1}, for ${goal}`, 1, 1, given);
      announced = performance.now();
    }
    const row = rows.get(key) ?? (await trial.run({ ...options, measure: metric, progress: false })).rows[0];
    options.signal?.throwIfAborted();
    rows.set(key, row);
    return row;
  };
}

/**
 * Fits each cost to its own target, which suffices if the costs do not affect each other's targets. Otherwise, solves
 * for all of them together. Returns the best values that were found.
 */
async function solve(fits: readonly Fit[], rowAt: RowAt): Promise<Values> {
  const errorsAt = async (values: Values): Promise<number[]> => {
    const errors: number[] = [];
    for (const fit of fits) errors.push(fit.errorIn(await rowAt(fit, values)));
    return errors;
  };
  const errorAt = async (values: Values): Promise<number> =>
    Math.max(...(await errorsAt(values)).map(Math.abs));
  const allowed = (values: Values): Values => values.map((value, i) => fits[i].allowed(value));
  let values: Values = fits.map(() => Number.NaN);
  for (let round = 0; round < MAX_ROUNDS; round++) {
    const before = values;
    for (const [i, fit] of fits.entries()) {
      const withOwn = (value: number): Values => values.map((other, j) => (j === i ? value : other));
      const start = values[i] || fit.first;
      const { value, error } = await fit.search(start, (own) => rowAt(fit, withOwn(own)));
      // A failed search ends at an extreme value, where a joint search would find no slope.
      values = withOwn(Math.abs(error) <= LIMIT || fits.length === 1 ? value : fit.allowed(start));
    }
    if (fits.length === 1 || (await errorAt(values)) <= 2 * AIM) break;
    values = await searchJointly({ start: values, tolerance: AIM, allowed, errorsAt });
    if ((await errorAt(values)) <= LIMIT || String(values) === String(before)) break;
  }
  return values;
}

/**
 * Fits the costs of all requests, so that all targets are met at once.
 *
 * @throws UsageError for an invalid request, before any run; DomainError for a target that cannot be reached
 */
export async function calibrate(
  requests: readonly CalibrationRequest[],
  variant: Variant,
  options: RunOptions,
): Promise<Calibration[]> {
  const fits = requests.map((request) => new Fit(variant, request));
  const costs = fits.flatMap((fit) => fit.costs);
  const twice = costs.find((name, i) => costs.indexOf(name) < i);
  if (twice !== undefined) throw new UsageError(`${WHERE}: ${twice} must be fitted once, got it twice`);
  const caseOf = ({ point }: Fit, study: Study<PointShape>): Case => ({
    point,
    system: study.systemAt(point),
    workload: study.workloadAt(point),
  });
  const stated = Object.assign({}, ...fits.map((fit) => fit.trial(fit.allowed(fit.first)).settings));
  rejectIdleSettings(fits.map((fit) => caseOf(fit, variant({ ...fit.fixed, ...stated }))));
  const rowAt = simulator(fits, variant, options);
  const values = await solve(fits, rowAt);
  const outcomes: Calibration[] = [];
  for (const [i, fit] of fits.entries()) {
    const row = await rowAt(fit, values);
    if (Math.abs(fit.errorIn(row)) > LIMIT) {
      const [noun, verb] = fits.length === 1 ? ["value", "gives"] : ["values", "give"];
      throw new DomainError(
        `${WHERE}: no ${noun} of ${listed(costs)} ${verb} ${listed(fits.map(({ goal }) => goal))}; ${fit.closest(values[i], row)}`,
      );
    }
    const { system, workload } = caseOf(fit, variant(fit.fixed, trialsAt(fits, values)));
    outcomes.push({
      ...fit.trial(values[i]),
      simulated: fit.resultIn(row),
      text: `Fitted to ${fit.goal}: ${fit.text(values[i])}`,
      experiment: experimentOf(system, workload, fit.metric),
    });
  }
  return outcomes;
}
