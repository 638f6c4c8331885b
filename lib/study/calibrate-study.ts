/** Implements `Study.calibrate`: runs one point with different costs until it meets a measured value. */
import { DomainError, refuseUnknown, show, UsageError } from "../core/errors.ts";
import { type NumberParameter, readNumber } from "../core/settings/numbers.ts";
import { RUN_SETTINGS } from "../core/settings/shared-settings.ts";
import { canonicalJson } from "../core/spec/system.ts";
import { type Dimension, formatQuantity } from "../core/units.ts";
import type { Note } from "../core/warning.ts";
import { listed } from "../core/words.ts";
import { type Case, numericSetting, settingAt } from "./comparison/bound-inputs.ts";
import { metricInfo, readMetric, referenceText, statisticTitle } from "./metrics/metrics.ts";
import type { RunOptions } from "./planning/options.ts";
import { readSelector } from "./planning/point-selector.ts";
import { type PointShape, valuesOfParameter } from "./planning/points.ts";
import { announceBeforeRuns } from "./progress/progress.ts";
import type { Calibration } from "./results/calibration.ts";
import { LOADS } from "./results/measurement-names.ts";
import type { StudyRow } from "./results/row.ts";
import { pointText } from "./results/row-warnings.ts";
import type { Study } from "./study.ts";
import { searchRoot } from "./sweep/root-search.ts";
import { simulatedAt } from "./tables/estimate-tables.ts";
import { quantityText } from "./tables/format.ts";

/** The arguments of one call of `Study.calibrate`. */
export type CalibrationRequest = readonly [
  costs: string | readonly string[],
  target: Readonly<Record<string, number | string>>,
  at: PointShape,
];

/** Returns the study with further fixed settings and, if a point is given, with only that point. */
export type Variant = (settings: PointShape, point?: PointShape) => Study<PointShape>;

const WHERE = "calibrate";
/** The relative errors at which a search ends, and above which it has failed. */
const [AIM, LIMIT] = [0.005, 0.02];
/** Most passes over calibrations that affect each other. */
const MAX_PASSES = 8;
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
  const setupAt = (own: Study<PointShape>, one: PointShape): string =>
    canonicalJson([own.systemAt(one), own.workloadAt(one)].map((spec) => ({ ...spec, origin: null })));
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
  refuseUnknown(`${WHERE} ${system.protocol}`, "numeric setting", costs, [...new Set(known)]);
  const swept = costs.find((name) => name in point);
  if (swept !== undefined)
    throw new UsageError(`${WHERE}: ${swept} must be either fitted or swept, got both`);
  if (new Set(costs.map((name) => declared(name)?.dimension)).size !== 1)
    throw new UsageError(`${WHERE}: costs that share one value must have one dimension, got ${show(costs)}`);
  return declared(costs[0]) as NumberParameter;
}

/** One calibration: its validated request, and the value that was found last. */
class Fit {
  readonly costs: readonly string[];
  readonly metric: string;
  readonly point: PointShape;
  readonly fixed: PointShape;
  /** The target and its point, as in `a capacity of 40200/s at nodes 3`. */
  readonly goal: string;
  value = Number.NaN;
  private simulated = Number.NaN;
  private readonly target: number;
  private readonly dimension: Dimension;
  private readonly domain: NumberParameter;
  private readonly first: number;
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
    const [point, study] = [this.point, variant(this.fixed)];
    const measured = { point, system: study.systemAt(point), workload: study.workloadAt(point) };
    const protocols = [measured.system.protocol];
    this.domain = domainOf(this.costs, measured, study);
    this.dimension = metricInfo(reference.measure, protocols).dimension;
    const rule = { dimension: this.dimension, above: 0, meaning: this.metric };
    this.target = readNumber(WHERE, this.metric, entry[1], rule, true);
    if (this.metric === "throughput" && measured.workload.arrivals.process !== "closed")
      throw new UsageError(
        `${WHERE}: the throughput equals the rate that you set; fit the capacity, or set users`,
      );
    const own = settingAt(measured, this.costs[0], this.domain.dimension) ?? 0;
    this.first = own > 0 && own < 1e29 ? own : TYPICAL[this.domain.dimension];
    const [one, other] = [1, 2].map((factor) =>
      variant(this.settings(factor * this.first)).settingsAt(point),
    );
    const fixed = this.costs.find((name) => one[name] === other[name]);
    if (fixed !== undefined)
      throw new UsageError(`${WHERE}: ${fixed} cannot be fitted, because its design sets it`);
    const place = pointText({ study }, point, this.points.length > 1 ? LOADS : []);
    this.goal = `a ${statisticTitle(reference, protocols)} of ${quantityText(this.target, this.dimension, 6)}${place && ` at ${place}`}`;
  }

  /** Returns the costs at a value, as a user would type them. It is empty before the first search. */
  settings(value = this.value): PointShape {
    const text = formatQuantity(value, this.domain.dimension, 12);
    return Number.isNaN(value) ? {} : Object.fromEntries(this.costs.map((name) => [name, text]));
  }

  private text(value: number): string {
    return `${this.costs.join(" = ")} = ${this.settings(value)[this.costs[0]]}`;
  }

  /** Searches for the value, and returns whether it changed. */
  async search(rowAt: (settings: PointShape) => Promise<StudyRow>): Promise<boolean> {
    const { first, target, value: before } = this;
    const { dimension, integer, min = 0, above = 0, max = Infinity, below = Infinity } = this.domain;
    const low = Math.max(first / REACH, min, above * 1.001, integer ? 1 : 0);
    const high = Math.min(first * REACH, max, below * 0.999);
    const isRate = this.dimension === "rate";
    const allowed = (value: number): number =>
      Number(Math.min(high, Math.max(low, integer ? Math.round(value) : value)).toPrecision(4));
    const resultAt = async (value: number): Promise<number> =>
      simulatedAt(await rowAt(this.settings(value)), readMetric(WHERE, this.metric))?.mean ??
      (isRate ? 0 : Infinity);
    const errorAt = async (value: number): Promise<number> => Math.log((await resultAt(value)) / target);
    const { value, error } = await searchRoot({
      start: before || first,
      rises: isRate === ["bandwidth", "rate"].includes(dimension),
      // A later pass must not chase the noise that the first one accepted.
      tolerance: before ? Math.max(2 * AIM, Math.abs(Math.log(this.simulated / target))) : AIM,
      allowed,
      errorAt,
    });
    [this.value, this.simulated] = [value, await resultAt(value)];
    if (Math.abs(error) > LIMIT) {
      const { limitedBy, reason } = await rowAt(this.settings());
      const closest = Number.isFinite(error)
        ? `the closest is ${quantityText(this.simulated, this.dimension)}, with ${this.text(value)}${limitedBy ? `, limited by ${limitedBy}` : ""}`
        : `no trial has an estimate: ${reason ?? "the runs are too short for it"}`;
      throw new DomainError(`${WHERE}: no value of ${listed(this.costs)} gives ${this.goal}; ${closest}`);
    }
    if (!before && value === allowed(first) && 2 * value <= high && Math.abs(await errorAt(2 * value)) <= AIM)
      throw new DomainError(
        `${WHERE}: ${this.goal} does not determine ${listed(this.costs)}; twice the value gives it too`,
      );
    return value !== before;
  }

  get outcome(): Calibration & { readonly note: Note } {
    const { costs, value, metric, target, simulated, points, goal } = this;
    const text = `Fitted to ${goal}: ${this.text(value)}`;
    const settings = Object.fromEntries(costs.map((name) => [name, value]));
    return { settings, metric, target, simulated, points, note: { code: "calibration", text, brief: text } };
  }
}

/**
 * Fits each request's costs in turn, and repeats that until all targets are met at once.
 *
 * @throws UsageError for an invalid request, before any run; DomainError for a target that cannot be reached
 */
export async function calibrate(
  requests: readonly CalibrationRequest[],
  variant: Variant,
  given: RunOptions,
): Promise<{ readonly settings: PointShape; readonly outcomes: readonly Fit["outcome"][] }> {
  const { journal: _, part: __, onProgress: ___, ...options } = given;
  const fits = requests.map((request) => new Fit(variant, request));
  const twice = fits.flatMap(({ costs }) => costs).find((name, i, all) => all.indexOf(name) < i);
  if (twice !== undefined) throw new UsageError(`${WHERE}: ${twice} must be fitted once, got it twice`);
  const fitted = (): PointShape => Object.assign({}, ...fits.map((fit) => fit.settings()));
  const rows = new Map<string, StudyRow>();
  let announced = performance.now();
  const rowOf = async ({ metric, point, goal }: Fit, settings: PointShape): Promise<StudyRow> => {
    const key = canonicalJson([metric, point, settings]);
    if (performance.now() - announced > NOTICE_EVERY_MS) {
      announceBeforeRuns(`${WHERE}: trial ${rows.size + 1}, for ${goal}`, 1, 1, given);
      announced = performance.now();
    }
    const row =
      rows.get(key) ??
      (await variant(settings, point).run({ ...options, measure: metric, progress: false })).rows[0];
    options.signal?.throwIfAborted();
    rows.set(key, row);
    return row;
  };
  for (let pass = 0; pass < MAX_PASSES; pass++) {
    let hasChanged = false;
    for (const fit of fits)
      hasChanged =
        (await fit.search((own) => rowOf(fit, { ...fit.fixed, ...fitted(), ...own }))) || hasChanged;
    if (!hasChanged) return { settings: fitted(), outcomes: fits.map(({ outcome }) => outcome) };
  }
  throw new DomainError(
    `${WHERE}: ${listed(fits.map(({ goal }) => goal))} cannot be met together; fit each cost to the target that depends on it most`,
  );
}
