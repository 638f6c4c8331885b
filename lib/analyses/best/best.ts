/** Finds the best value of a setting from a formula, for each point of a sweep, and checks it by simulation. */

import { checkKeys, checkNames, DomainError, show, UsageError } from "../../core/errors.ts";
import { DIRECTIONS, type Direction } from "../../core/general-metrics.ts";
import { CAPACITY_LEVEL } from "../../measure/capacity/saturation.ts";
import type { ComparableModel } from "../../measure/comparison/comparison.ts";
import {
  type MeasureReference,
  type MetricName,
  metricInfo,
  protocolsOf,
  readMetric,
  referenceText,
  refuseForeign,
} from "../../measure/metrics/metrics.ts";
import { SHARED_RUN_KEYS } from "../../measure/planning/analysis-options.ts";
import { checkListeners, JOB_KEYS } from "../../measure/planning/job-options.ts";
import { MIN_RUNS } from "../../measure/planning/options.ts";
import { type PointShape, pointKey } from "../../measure/planning/points.ts";
import { factsSince, withResultOrigin } from "../../results/origin.ts";
import { optimumEquation } from "../meeting/meeting.ts";
import type { Span } from "../where-it-holds/axis.ts";
import { requireRate } from "../where-it-holds/capacity.ts";
import { checkFraction, type SearchOptions, settingsOf, withSimulator } from "../where-it-holds/simulator.ts";
import { caseAt, predictorOf, type Subject } from "../where-it-holds/subject.ts";
import { BestResult, type Solved } from "./best-result.ts";
import { candidatesAt, WHERE } from "./candidates.ts";
import {
  type Choice,
  type Formulas,
  formulasOf,
  predictedBy,
  type Question,
  withProbing,
} from "./formulas.ts";
import { optimumIn } from "./open-end.ts";
import { withOptimum } from "./optimum.ts";
import { searchFrom } from "./search.ts";
import { type Goal, signOf, trialOf } from "./trial.ts";

/** Options of `Study.best`. `level` defaults to 0.95. */
export interface BestOptions extends Omit<SearchOptions, "over" | "precision" | "grid" | "refine"> {
  /** The metric, such as `commitLatency` or `utilization(role=leader)`. Defaults to `capacity`. */
  readonly measure?: MetricName;
  /** Whether the `lower` or the `higher` value is better. Defaults to the metric's own direction. */
  readonly better?: Direction;
  /** A formula, its text, or `"derived"`. Defaults to the study's compared model, or else to a derived formula. */
  readonly model?: ComparableModel | string;
  /** The fraction by which another simulated value may be better. Defaults to 0.03. */
  readonly tolerance?: number;
}

const KEYS = ["seed", "measure", "better", "model", "tolerance", ...SHARED_RUN_KEYS, ...JOB_KEYS];

function directionOf(
  reference: MeasureReference,
  stated: Direction | undefined,
  protocols: string[],
): Direction {
  checkNames(WHERE, "value of better", stated === undefined ? [] : [String(stated)], DIRECTIONS);
  const better = stated ?? metricInfo(reference.measure, protocols).better;
  if (better !== undefined) return better;
  throw new UsageError(
    `${WHERE}: ${referenceText(reference)} has no direction; say which value is better, with better: "lower" or "higher" (--better in a command)`,
  );
}

/** Lists the sweep's points without the setting. If it is swept and has no range, its swept values are the candidates. */
function choicesOf(from: Subject, given: Span): Choice[] {
  const { name } = given;
  const swept = [...new Set(from.points.flatMap((point) => point[name] ?? []))];
  if (given.values.length === 0 && !swept.every((value) => typeof value === "number"))
    throw new UsageError(`${WHERE}: ${name} must be a number, got ${show(swept[0])}`);
  const isSwept = given.values.length === 0 && swept.length > 1;
  const span = isSwept ? { ...given, values: swept.map(Number).sort((a, b) => a - b), isList: true } : given;
  const points = new Map(from.points.map(({ [name]: _, ...point }) => [pointKey(point), point]));
  if (points.size === 0) throw new UsageError(`${WHERE}: the study must have at least 1 point, got 0`);
  return [...points.values()].map((point) => ({ point, ...candidatesAt(from, point, span) }));
}

/** Evaluates the formula of one point at every value, and between those around its optimum. */
function solve(question: Question, choice: Choice, specAt: Formulas[number], goal: Goal): Solved {
  const { from, name, reference } = question;
  const at = (value: number): PointShape => ({ ...choice.point, [name]: value });
  const known = new Map<number, number | null>();
  const predict = (value: number): number | null => {
    const spec = specAt(value);
    if (spec && !known.has(value)) known.set(value, predictedBy(spec, question, at(value)));
    return known.get(value) ?? null;
  };
  const costAt = (value: number): number | null => {
    const predicted = predict(value);
    return predicted && signOf(goal.better) * predicted;
  };
  const values = withOptimum(choice.values, choice.between, costAt, goal.tolerance);
  const { optimum, needed } = optimumIn(values, choice.end, costAt, goal.tolerance);
  const curve = { ...choice, values, predict, predicted: values.map(predict), ...(needed && { needed }) };
  const spec = optimum && specAt(values[optimum.first]);
  if (optimum === undefined || spec === undefined) return { ...curve, equation: null };
  const { first, last } = optimum;
  const output = predictorOf(spec, reference)?.output;
  // A formula that stays flat meets its limit at the first of those values.
  const bracket = { name, low: values[first - 1], high: values[last + 1] ?? values[first + 1] };
  const isInside = output !== undefined && bracket.low !== undefined && bracket.high !== undefined;
  const equation = isInside
    ? optimumEquation({ spec, output, at: caseAt(from, at(values[first])) }, bracket)
    : null;
  return { ...curve, optimum, equation, model: spec.model };
}

/** Solves every point. It starts again with wider ranges while a formula improves beyond an end that Protolab chose. */
async function solveAll(
  question: Question,
  span: Span,
  goal: Goal,
  formulasFor: (question: Question) => Promise<Formulas>,
): Promise<Solved[]> {
  const formulas = await formulasFor(question);
  const solved = question.choices.map((choice, i) => solve(question, choice, formulas[i], goal));
  if (solved.every(({ needed }) => needed === undefined)) return solved;
  const choices = solved.map(({ point, needed }, i) =>
    needed === undefined
      ? question.choices[i]
      : { point, ...candidatesAt(question.from, point, span, needed) },
  );
  return solveAll({ ...question, choices }, span, goal, formulasFor);
}

/** @throws DomainError if the formula prefers no value at any point */
function requireOptimum({ name, reference }: Question, solved: readonly Solved[]): void {
  const metric = referenceText(reference);
  if (solved.every(({ optimum }) => optimum === undefined))
    throw new DomainError(
      `${WHERE}: the formula gives no ${metric} for any value of ${name}, because it is overloaded or does not apply`,
    );
  if (solved.every(({ predicted }) => new Set(predicted).size < 2))
    throw new DomainError(
      `${WHERE}: the formula's ${metric} does not change with ${name}; sweep that setting instead`,
    );
}

export async function findBest(from: Subject, span: Span, options: BestOptions): Promise<BestResult> {
  const started = new Date();
  const { name } = span;
  checkKeys(WHERE, "option", options, KEYS);
  checkListeners(WHERE, options);
  const tolerance = checkFraction(WHERE, "tolerance", options.tolerance ?? 0.03);
  const reference = readMetric(WHERE, options.measure ?? "capacity");
  const choices = choicesOf(from, span);
  const cases = choices.map(({ point, values }) =>
    caseAt(from, { ...point, [name]: values[values.length >> 1] }),
  );
  refuseForeign(
    WHERE,
    [reference],
    cases.map((one) => ({ ...one, protocol: one.system.protocol })),
  );
  const protocols = protocolsOf(cases);
  const goal: Goal = { reference, tolerance, better: directionOf(reference, options.better, protocols) };
  const isCapacity = reference.measure === "capacity";
  if (isCapacity) for (const { point } of cases) requireRate(WHERE, from, point);
  const measured = isCapacity ? readMetric(WHERE, "clientLatency") : reference;
  const settings = settingsOf(WHERE, { level: 0.95, ...options }, measured, MIN_RUNS, cases[0].system);
  const question = { from, name, reference, choices };
  const solved = await withProbing(WHERE, protocols, options, (probing) =>
    solveAll(question, span, goal, (asked) => formulasOf(asked, options.model, probing)),
  );
  requireOptimum(question, solved);
  const pointsOf = ({ point }: Solved, values: readonly number[]): PointShape[] =>
    values.map((value) => ({ ...point, [name]: value }));
  const starts = solved.map(({ values, optimum }) =>
    [...new Set(optimum ? [optimum.first, ...optimum.tried] : [])].map((i) => values[i]),
  );
  const points = solved.flatMap((one, i) => pointsOf(one, starts[i]));
  return withSimulator({ where: WHERE, from, points, settings, options }, async (on) => {
    const findings = await Promise.all(
      solved.map(
        (one, i) =>
          one.optimum &&
          searchFrom(starts[i], one, goal, (values) => trialOf(on, from, pointsOf(one, values), goal)),
      ),
    );
    const result = new BestResult({
      ...goal,
      name,
      protocols,
      solved,
      findings,
      unitOf: from.unitOf,
      operations: on.operations(),
      level: isCapacity ? CAPACITY_LEVEL : settings.level,
      seed: settings.seed,
    });
    const all = points.map((point) => caseAt(from, point));
    return withResultOrigin(result, { name: WHERE, facts: factsSince(started, options), cases: all });
  });
}
