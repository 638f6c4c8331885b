/**
 * Finds the region in which a model agrees with the simulation.
 *
 * The search simulates a coarse grid, and then bisects every edge of the grid whose ends get different
 * verdicts. It therefore finds any number of boundaries, as long as the grid separates them.
 */

import { DomainError, UsageError } from "../../core/errors.ts";
import {
  type ComparableModel,
  type CompareSpec,
  ignoredBy,
  predict,
} from "../../measure/comparison/comparison.ts";
import { usualMap } from "../../measure/comparison/predicted-metrics.ts";
import type { MeasureReference } from "../../measure/metrics/metrics.ts";
import { LATENCY_NAMES, readMetric, referenceText } from "../../measure/metrics/metrics.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { factsSince, withResultOrigin } from "../../results/origin.ts";
import { type Tolerance, verdict } from "../../statistics/verdict.ts";
import { type Checked, type Claim, checkPoint } from "./agreement.ts";
import { type Axis, LOADS, rangeAxis, type Span } from "./axis.ts";
import { FIRST_RATE, requireRate, simulatedCapacity } from "./capacity.ts";
import { ValidityResult } from "./holds-result.ts";
import { searchLine } from "./line-search.ts";
import { type MissedComponent, missedComponent } from "./missed-component.ts";
import { edgesOf, type Line } from "./regions.ts";
import {
  checkOptions,
  readFineness,
  type SearchOptions,
  type Simulator,
  settingsOf,
  withSimulator,
} from "./simulator.ts";
import {
  axisAt,
  caseAt,
  defaultModelsFor,
  fixedPoint,
  predictorOf,
  type Subject,
  specOf,
} from "./subject.ts";

/**
 * Options of `Study.whereItHolds`. `grid` and `refine` default to 9 and 16 for one parameter, and to 7 and 8 for
 * two.
 */
export interface ValidityOptions extends SearchOptions {
  /**
   * The model: one that was passed to `compareWith`, the name of a shipped model, equations, or any model with
   * `fromSystem`. Defaults to the compared model, or else to the scenario's default model.
   */
  readonly model?: ComparableModel | string;
  /** Largest difference that counts as agreement. Defaults to the tolerance of `compareWith`, or else to 0.05. */
  readonly tolerance?: Tolerance;
  /** The metric, such as `clientLatency.p99`. Defaults to the first metric that the model predicts. */
  readonly measure?: string;
}

const WHERE = "whereItHolds";
const DEFAULT_TOLERANCE = 0.05;
const FINENESS = [
  { grid: 9, refine: 16 },
  { grid: 7, refine: 8 },
];
const MIN_RUNS = 5;
/** Maximum number of boundaries at which the missed component is traced. */
const MAX_TRACED = 3;

export async function findValidity(
  from: Subject,
  spans: readonly Span[],
  options: ValidityOptions,
): Promise<ValidityResult> {
  const started = new Date();
  checkOptions(WHERE, options, ["model", "tolerance"]);
  const fineness = readFineness(WHERE, options, FINENESS[spans.length - 1]);
  const names = spans.map(({ name }) => name);
  const fixed = fixedPoint(WHERE, from, names);
  const base = {
    ...fixed,
    ...Object.fromEntries(spans.map((one) => [one.name, one.values[0] ?? FIRST_RATE])),
  };
  const isRelative = spans[0].values.length === 0;
  if (isRelative) requireRate(WHERE, from, base);
  const axes = spans.map((span) => {
    if (span.values.length > 0) return axisAt(WHERE, from, [base], span, fineness);
    axisAt(WHERE, from, [base], { ...span, values: [FIRST_RATE, 2 * FIRST_RATE] }, fineness);
    return rangeAxis({ name: "rate", dimension: "rate", scale: "linear" }, LOADS, fineness);
  });
  const pointAt = (values: readonly number[]): PointShape => ({
    ...fixed,
    ...Object.fromEntries(names.map((name, i) => [name, values[i]])),
  });
  const points = gridOf(axes).map(([x, y]) => pointAt([isRelative ? FIRST_RATE : x, y]));
  const claim = claimOf(from, points, options);
  const settings = settingsOf(WHERE, options, claim.reference, MIN_RUNS, from.systemAt(points[0]));
  return withSimulator({ where: WHERE, from, points, settings, options }, async (on) => {
    const capacityAt = once((y: number) => simulatedCapacity(on, from, pointAt([FIRST_RATE, y])));
    const check = once(async (x: number, y: number) => {
      const rate = isRelative ? Number((x * (await capacityAt(y)).mean).toPrecision(4)) : x;
      return checkPoint(on, claim, pointAt([rate, y]), isRelative ? x : null);
    });
    const lines = await searchGrid(axes, check);
    const missed = await traceBoundaries(on, claim, lines);
    const checked = [...new Set(lines.flatMap(({ samples }) => samples.map(([, one]) => one)))];
    const result = new ValidityResult({
      claim,
      axes,
      lines,
      checked,
      missed,
      ignored: [...new Set(checked.flatMap(({ prediction }) => ignoredBy(prediction)))],
      operations: on.operations(),
      level: settings.level,
      seed: settings.seed,
    });
    const cases = checked.map(({ plan: { system, workload } }) => ({ system, workload }));
    return withResultOrigin(result, { name: WHERE, facts: factsSince(started, options), cases });
  });
}

const gridOf = ([first, second]: readonly Axis[]): number[][] =>
  (second?.grid ?? [0]).flatMap((y) => first.grid.map((x) => [x, y]));

/** Caches a function of numbers, so that two lines share the point at which they cross. */
function once<Given extends number[], T>(compute: (...given: Given) => T): (...given: Given) => T {
  const known = new Map<string, T>();
  return (...given) => {
    const key = given.join();
    if (!known.has(key)) known.set(key, compute(...given));
    return known.get(key) as T;
  };
}

/** Searches every line of the grid. The lines along the first parameter come first. */
export function searchGrid(
  axes: readonly Axis[],
  check: (x: number, y: number) => Promise<Checked>,
): Promise<Line[]> {
  const [first, second] = axes;
  const line = async (
    axis: Axis,
    at: number,
    evaluate: (value: number) => Promise<Checked>,
  ): Promise<Line> => ({
    axis,
    at,
    samples: await searchLine(axis, axis.grid, evaluate, isOpen),
  });
  return Promise.all([
    ...(second?.grid ?? [0]).map((y) => line(first, y, (x) => check(x, y))),
    ...(second === undefined ? [] : first.grid.map((x) => line(second, x, (y) => check(x, y)))),
  ]);
}

/** Whether a point between two neighbors could locate a boundary better. */
export function isOpen({ row: a }: Checked, { row: b }: Checked): boolean {
  // If the model is too high at one point and too low at the next, its error may pass through zero.
  if (a.verdict === b.verdict) return a.verdict === "outside" && (a.error ?? 0) * (b.error ?? 0) < 0;
  if (a.verdict !== "undecided" && b.verdict !== "undecided")
    return a.verdict === "inside" || b.verdict === "inside";
  // Halving the distance to the boundary takes four times the runs. If the decided neighbor already needed
  // many, a closer point would stay undecided.
  const decided = a.verdict === "undecided" ? b : a;
  return decided.error !== null && decided.runs <= 2 * MIN_RUNS;
}

/** Traces the first point outside some of the boundaries, or the closest miss if the model holds nowhere. */
export async function traceBoundaries(
  on: Simulator,
  claim: Claim,
  lines: readonly Line[],
): Promise<MissedComponent[]> {
  const closest = (samples: Line["samples"], wanted: string): Checked | undefined =>
    samples
      .map(([, one]) => one)
      .filter(({ row }) => row.verdict === wanted && row.error !== null)
      .sort((a, b) => Math.abs(a.row.error ?? 0) - Math.abs(b.row.error ?? 0))[0];
  const all = lines.flatMap((line) =>
    edgesOf(line).flatMap(({ beyond }) =>
      beyond?.[1].row.error == null ? [] : [[beyond[1], closest(line.samples, "inside")] as const],
    ),
  );
  const samples = lines.flatMap((line) => line.samples);
  const miss = all.length === 0 ? closest(samples, "outside") : undefined;
  const spread = Array.from({ length: MAX_TRACED }, (_, i) => (i * (all.length - 1)) / (MAX_TRACED - 1));
  const chosen = miss
    ? [[miss, closest(samples, "inside")] as const]
    : all.filter((_, i) => spread.map(Math.round).includes(i));
  const found = await Promise.all(
    [...new Map(chosen)].map(([one, best]) => missedComponent(on, claim, one, best)),
  );
  return found.filter((one): one is MissedComponent => one !== null);
}

/** Picks the model, the metric, and the tolerance. */
export function claimOf(from: Subject, points: readonly PointShape[], options: ValidityOptions): Claim {
  const asked = options.measure === undefined ? null : readMetric(WHERE, options.measure);
  const spec = modelOf(from, points, options.model, asked);
  const { id, outputs } = spec.model;
  const usual = spec.map[0] ? referenceText(spec.map[0].reference) : usualMap(spec.model)[0]?.[0];
  const reference = asked ?? readMetric(WHERE, usual ?? LATENCY_NAMES[0]);
  const measure = referenceText(reference);
  const predictor = predictorOf(spec, reference);
  if (predictor === undefined)
    throw new UsageError(
      `${WHERE}: ${id} must predict ${measure}, but its outputs are ${Object.keys(outputs).join(", ")}`,
    );
  const mapped = spec.map.find((one) => referenceText(one.reference) === measure) ?? spec;
  const tolerance =
    options.tolerance ?? (from.compared.includes(spec) ? mapped.tolerance : DEFAULT_TOLERANCE);
  verdict({ low: 1, high: 1 }, 1, tolerance);
  const relative = (typeof tolerance === "number" ? tolerance : tolerance.relative) ?? 0;
  return { ...predictor, reference, tolerance, precision: options.precision ?? relative / 10 };
}

function modelOf(
  from: Subject,
  points: readonly PointShape[],
  given: ValidityOptions["model"],
  asked: MeasureReference | null,
): CompareSpec {
  const named = from.compared.find(({ model }) => model === given || model.id === given);
  const own =
    given === undefined ? from.compared : [named ?? specOf(WHERE, given, from.units, asked?.measure)];
  const [usual] = own.length > 0 ? [] : defaultModelsFor(from, points, asked);
  if (usual !== undefined) return usual;
  const specs = own.length > 0 ? own : from.defaultModels(points);
  if (specs.length === 0)
    throw new UsageError(
      `${WHERE}: ${from.systemAt(points[0]).protocol} has no default model for these settings; name a model`,
    );
  const reasonAt = (spec: CompareSpec, point: PointShape): string | null =>
    predict(spec, caseAt(from, point)).inapplicable;
  const usable = specs.filter((spec) => points.some((point) => reasonAt(spec, point) === null));
  if (usable.length === 0)
    throw new DomainError(
      `${WHERE}: ${specs[0].model.id} must apply somewhere in the range: ${reasonAt(specs[0], points[0])}`,
    );
  if (usable.length > 1)
    throw new UsageError(
      `${WHERE}: model must name one of the compared models (${usable.map(({ model }) => model.id).join(", ")})`,
    );
  return usable[0];
}
