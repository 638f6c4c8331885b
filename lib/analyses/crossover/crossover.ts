/**
 * Finds where one system overtakes another. The crossings are solved from the two models. The simulation then
 * compares the systems on either side of each crossing and on a coarse grid, and locates any crossing that the
 * models misplace or miss.
 */

import { checkNames, DomainError, REJECTIONS, show, succeeds, UsageError } from "../../core/errors.ts";
import type { Direction } from "../../core/general-metrics.ts";
import { DIRECTIONS } from "../../core/general-metrics.ts";
import { differingField } from "../../core/spec/workloads.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { DERIVED } from "../../formula/solvers.ts";
import { CAPACITY_LEVEL } from "../../measure/capacity/saturation.ts";
import { valueIn } from "../../measure/estimation/estimates.ts";
import {
  isLatency,
  type MeasureReference,
  metricInfo,
  protocolsOf,
  readMetric,
  referenceText,
} from "../../measure/metrics/metrics.ts";
import { withOperations } from "../../measure/planning/plan.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { findProtocol } from "../../protocols/index.ts";
import { factsSince, withResultOrigin } from "../../results/origin.ts";
import { profileOf } from "../../simulation/profile.ts";
import { withProbing } from "../best/formulas.ts";
import { crossingEquation, type Meeting } from "../meeting/meeting.ts";
import { mainMetricOf } from "../sweep/default-metrics.ts";
import { type Axis, type Fineness, LOADS, quantityText, type Span } from "../where-it-holds/axis.ts";
import { FIRST_RATE, requireRate, simulatedCapacity } from "../where-it-holds/capacity.ts";
import { searchLine } from "../where-it-holds/line-search.ts";
import {
  checkFraction,
  checkOptions,
  readFineness,
  type SearchOptions,
  type Simulator,
  settingsOf,
  withSimulator,
} from "../where-it-holds/simulator.ts";
import { axisAt, caseAt, type Subject } from "../where-it-holds/subject.ts";
import { matchCrossings, predictedWinner, solveModels } from "./crossings.ts";
import { CrossoverResult, NO_MODEL } from "./crossover-result.ts";
import type { Winner } from "./duel.ts";
import { capacityDuel, type Duel, pairedDuel } from "./duel.ts";
import {
  checkModels,
  derivedModelOf,
  modelOf,
  readSides,
  type Side,
  type SideModel,
  type SideModels,
  WHERE,
} from "./sides.ts";

/** Options of `Study.crossover`. `grid` and `refine` default to 5 and 32. */
export interface CrossoverOptions extends SearchOptions {
  /** The swept parameter whose two values are the systems to compare. Defaults to the only swept parameter. */
  readonly between?: string;
  /**
   * The metric, such as `clientLatency.p99`, `utilization`, or `capacity`. Defaults to the mean client latency, because
   * commit latency ends at a different point in different protocols.
   */
  readonly measure?: string;
  /** Whether the `lower` or the `higher` value wins. Defaults to the metric's own direction. */
  readonly better?: Direction;
  /**
   * The model of both sides: a model, the name of a shipped one, or `"derived"`. Defaults to the compared model
   * that applies to a side, or else to the scenario's default model.
   */
  readonly model?: SideModels[string];
  /** The model of each side, by its value of `between`. It takes precedence over `model`. */
  readonly models?: SideModels;
  /** Relative distance from a crossing at which the simulation confirms it. Defaults to 0.1. */
  readonly margin?: number;
}

const CAPACITY = "capacity";
/** The models are scanned at 33 values, and their crossings are solved to about 10^-6 of the range. */
const MODEL_FINENESS: Fineness = { grid: 33, refine: 2 ** 15 };
/** With fewer runs, the paired differences could agree by chance. */
const MIN_RUNS = 10;
const DEFAULT_PRECISION = 0.002;
/** The validated inputs of a search. */
interface Prepared {
  readonly fineness: Fineness;
  readonly margin: number;
  readonly reference: ReturnType<typeof readComparedMetric>;
  /** Undefined for a quantity of processes without a direction, whose lower value is reported. */
  readonly better: Direction | undefined;
  readonly sides: ReturnType<typeof readSides>;
  readonly models: (SideModel | typeof DERIVED)[];
  /** The points of the first grid, for both sides. */
  readonly points: PointShape[];
}

const pointsOf = (sides: Prepared["sides"], name: string, value: number): PointShape[] =>
  sides.map(({ point }) => ({ ...point, [name]: value }));

export function prepare(from: Subject, given: Span, options: CrossoverOptions): Prepared {
  checkOptions(WHERE, options, ["between", "model", "models", "margin", "better"]);
  const fineness = readFineness(WHERE, options, { grid: 5, refine: 32 });
  const margin = checkFraction(WHERE, "margin", options.margin ?? 0.1);
  const sides = readSides(from, given.name, options.between);
  const { models: stated = {} } = options;
  checkModels(sides, stated);
  const pointsAt = (value: number): PointShape[] => pointsOf(sides, given.name, value);
  const isAuto = given.values.length === 0;
  const bases = sides.map(({ point }) => point);
  const { grid } = axisAt(
    WHERE,
    from,
    bases,
    isAuto ? { ...given, values: [FIRST_RATE, 2 * FIRST_RATE] } : given,
    fineness,
  );
  const systems = pointsAt(grid[0]).map((point) => from.systemAt(point));
  const measure = options.measure ?? mainMetricOf(systems, from.workloadAt(pointsAt(grid[0])[0]));
  const reference = readComparedMetric(measure, given.name);
  const better = directionOf(reference, options.better, protocolsOf(systems.map((system) => ({ system }))));
  checkWorkloads(from, sides, pointsAt(grid[0]), isAuto || reference === null);
  const models = sides.map((side, i) => {
    const model = stated[side.key] ?? options.model;
    const own = grid.map((value) => pointsAt(value)[i]);
    return model === DERIVED ? DERIVED : modelOf(from, side, own, reference, model);
  });
  return { fineness, margin, reference, better, sides, models, points: grid.flatMap(pointsAt) };
}

/** Returns the model of each side, after deriving those that the call asks for. */
async function modelsOn(
  axis: Axis,
  from: Subject,
  { sides, models, reference, points }: Prepared,
  options: CrossoverOptions,
): Promise<SideModel[]> {
  const stated = models.filter((model) => model !== DERIVED);
  if (stated.length === models.length) return stated;
  const protocols = protocolsOf(points.map((point) => caseAt(from, point)));
  return withProbing(WHERE, protocols, options, async (probing) => {
    const all: SideModel[] = [];
    for (const [i, model] of models.entries())
      all.push(model === DERIVED ? await derivedModelOf(from, sides[i], axis, reference, probing) : model);
    return all;
  });
}

/** The models' crossing lies within this fraction of the value that was solved. */
const SOLVED_TO = 0.002;

function equationAt(
  from: Subject,
  sides: Prepared["sides"],
  models: readonly SideModel[],
  name: string,
  value: number,
): Meeting | null {
  // A count's crossing is the first value with the new winner.
  const isStep = Number.isInteger(value);
  const points = pointsOf(
    sides,
    name,
    isStep || succeeds(REJECTIONS, () => caseAt(from, pointsOf(sides, name, value)[0]))
      ? value
      : Math.round(value),
  );
  const both = models.flatMap(({ predictor }, i) =>
    predictor ? { ...predictor, at: caseAt(from, points[i]) } : [],
  );
  const low = Math.min(value * (1 - SOLVED_TO), isStep ? value - 1 : value);
  return crossingEquation(both, { name, low, high: value * (1 + SOLVED_TO) });
}

/** Fraction of the client latency by which commit latency may differ and still count as the same. */
const SAME_LATENCY = 0.01;

export async function findCrossover(
  from: Subject,
  given: Span,
  options: CrossoverOptions,
): Promise<CrossoverResult> {
  const started = new Date();
  const prepared = prepare(from, given, options);
  const { fineness, margin, reference, better, sides, points } = prepared;
  const pointsAt = (value: number): PointShape[] => pointsOf(sides, given.name, value);
  const bases = sides.map(({ point }) => point);
  const measured = reference ?? readMetric(WHERE, "clientLatency");
  const settings = settingsOf(WHERE, options, measured, MIN_RUNS, from.systemAt(points[0]));
  return withSimulator({ where: WHERE, from, points, settings, options }, async (on) => {
    const span = given.values.length === 0 ? await upToCapacity(on, from, given, bases) : given;
    const [axis, fine] = [fineness, MODEL_FINENESS].map((one) => axisAt(WHERE, from, bases, span, one));
    const models = await modelsOn(fine, from, prepared, options);
    const warnings =
      reference === null ? [] : await checkMeaning(on, sides, models, pointsAt(axis.grid[0]), reference);
    const predictions = new Map<number, (number | null)[]>();
    const predictedAt = (value: number): (number | null)[] => {
      on.context.signal?.throwIfAborted();
      const found = predictions.get(value) ?? pointsAt(value).map((point, i) => models[i].valueAt(point));
      predictions.set(value, found);
      return found;
    };
    // An unstable model loses in either direction. Only a capacity can itself be infinite.
    const worst =
      better === "higher" && reference !== null ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
    const winnerAt = (value: number): Winner =>
      predictedWinner(
        predictedAt(value).map((one) => (one === Number.POSITIVE_INFINITY ? worst : one)),
        better === "higher",
      );
    const { solved, samples } = await solveModels(fine, winnerAt, margin);
    const duel = async (value: number): Promise<Duel & { readonly value: number }> => ({
      value,
      ...(await (reference === null
        ? capacityDuel(on, from, pointsAt(value))
        : pairedDuel(on, pointsAt(value), reference, options.precision ?? DEFAULT_PRECISION, better))),
    });
    const start = [...axis.grid, ...solved.flatMap(({ low, high }) => [low, high])];
    const duels = await searchLine(axis, start, duel, (a, b) => {
      const isAtCrossing = solved.some(({ low, high }) => low <= a.value && b.value <= high);
      const isAsPredicted = [a, b].every(
        ({ value, winner }) => winner === null || winner === winnerAt(value),
      );
      return isOpen(a, b) && !(isAtCrossing && isAsPredicted);
    });
    const result = new CrossoverResult({
      sides,
      models: models.map(({ spec }) => spec?.model.id ?? NO_MODEL),
      protocols: pointsAt(axis.grid[0]).map((point) => from.systemAt(point).protocol),
      axis,
      reference,
      isDirected: better !== undefined,
      crossings: matchCrossings(solved, duels).map((one) => {
        const equation = one.predicted !== null && equationAt(from, sides, models, given.name, one.predicted);
        return { ...one, ...(equation && { equation }) };
      }),
      duels: duels.map(([value, one]) => ({
        ...one,
        predicted: predictedAt(value),
        expected: winnerAt(value),
      })),
      curve: [...fine.grid, ...solved.map(({ value }) => fine.nearest(value))].map((at) => [
        at,
        predictedAt(at),
      ]),
      expected: samples.map(([, winner]) => winner),
      warnings,
      unfair: from.fairness?.(points) ?? [],
      operations: on.operations(),
      level: reference === null ? CAPACITY_LEVEL : settings.level,
      seed: settings.seed,
    });
    const cases = duels.flatMap(([value]) => pointsAt(value).map((point) => caseAt(from, point)));
    return withResultOrigin(result, { name: WHERE, facts: factsSince(started, options), cases });
  });
}

/**
 * Whether the winner may change between two values. Next to a tie, bisection continues only while the winner's
 * lead is wide, because a closer value would be another tie.
 */
export function isOpen(a: Duel, b: Duel): boolean {
  if (a.winner === b.winner) return false;
  if (a.winner !== null && b.winner !== null) return true;
  const [won, tied] = a.winner === null ? [b, a] : [a, b];
  if (tied.difference === null) return false;
  const width = tied.difference.high - tied.difference.low;
  return won.difference === null || Math.abs(won.difference.mean) > 4 * width;
}

/** Returns the metric to compare, or null for capacity. */
function readComparedMetric(measure: string, searched: string): MeasureReference | null {
  if (measure !== CAPACITY) return readMetric(WHERE, measure);
  if (searched !== "rate") return null;
  throw new UsageError(`${WHERE}: capacity does not depend on rate; search another parameter`);
}

/** @throws UsageError if neither the call nor the metric says which value wins */
function directionOf(
  reference: MeasureReference | null,
  stated: Direction | undefined,
  protocols: readonly string[],
): Direction | undefined {
  checkNames(WHERE, "value of better", stated === undefined ? [] : [String(stated)], DIRECTIONS);
  if (reference === null) {
    if (stated !== "lower") return "higher";
    throw new UsageError(`${WHERE}: better must be higher for the capacity, got "lower"`);
  }
  const better = stated ?? metricInfo(reference.measure, protocols).better;
  if (better !== undefined || reference.measure in profileOf(findProtocol(protocols[0])).quantities)
    return better;
  throw new UsageError(
    `${WHERE}: ${referenceText(reference)} has no direction; say which value wins, with better: "lower" or "higher" (--better in a command)`,
  );
}

function checkWorkloads(
  from: Subject,
  [first, second]: readonly Side[],
  points: readonly PointShape[],
  variesRate: boolean,
): void {
  if (variesRate) for (const point of points) requireRate(WHERE, from, point);
  const [a, b] = points.map((point) => from.workloadAt(point));
  const odd = differingField(a, b);
  if (odd !== undefined)
    throw new UsageError(
      `${WHERE}: ${first.name} and ${second.name} must have the same workload, but differ in ${odd}: ${show(a[odd])} and ${show(b[odd])}`,
    );
}

/** Returns the range of rates up to the higher capacity, so that it includes the overload of the other side. */
export async function upToCapacity(
  on: Simulator,
  from: Subject,
  span: Span,
  bases: readonly PointShape[],
): Promise<Span> {
  const found = await Promise.all(bases.map((point) => simulatedCapacity(on, from, point)));
  const [least, most] = found.map(({ mean }) => mean).sort((a, b) => a - b);
  return { ...span, values: [LOADS[0] * least, LOADS[1] * most].map((rate) => Number(rate.toPrecision(3))) };
}

/**
 * Checks by a short simulation that the compared latency means the same on both sides.
 * @returns a warning if commit latency is compared, but leaves out more of the client latency on one side
 * @throws DomainError if a model predicts only commit latency, and that is not the latency that clients see
 */
export async function checkMeaning(
  on: Simulator,
  sides: readonly Side[],
  models: readonly SideModel[],
  points: readonly PointShape[],
  { measure }: MeasureReference,
): Promise<Warning[]> {
  if (!isLatency(measure)) return [];
  if (measure === "clientLatency" && !models.some(({ usesCommitLatency }) => usesCommitLatency)) return [];
  const latencies = await Promise.all(
    points.map(async (point) => {
      const plan = on.plan(point);
      const { summaries } = await on.sample(withOperations(plan, Math.min(plan.operations, 200)), 2);
      const mean = (name: string): number =>
        summaries.length === 0 ? 0 : valueIn(summaries[0], readMetric(WHERE, name));
      return { client: mean("clientLatency"), gap: mean("clientLatency") - mean("commitLatency") };
    }),
  );
  const gapText = (i: number): string =>
    latencies[i].gap > 0 ? quantityText(latencies[i].gap, "time") : "no";
  const odd = latencies.findIndex(
    ({ client, gap }, i) => models[i].usesCommitLatency && gap > SAME_LATENCY * client,
  );
  if (odd >= 0)
    throw new DomainError(
      `${WHERE}: ${models[odd].spec?.model.id} must predict clientLatency, because clients of ${sides[odd].name} wait ${gapText(odd)} longer than its commit latency`,
    );
  const [a, b] = latencies;
  if (measure === "clientLatency" || !(Math.abs(a.gap - b.gap) > SAME_LATENCY * Math.min(a.client, b.client)))
    return [];
  const message = `commit latency does not mean the same on both sides: clients wait ${gapText(0)} longer with ${sides[0].name}, and ${gapText(1)} longer with ${sides[1].name}; compare clientLatency instead`;
  return [warningOf("unequal-latencies", message)];
}
