/**
 * Sensitivity analysis: ranks parameters by how much a metric changes as each one spans its range.
 *
 * Points are either simulated with common random numbers or evaluated with an analytical model.
 */

import { DomainError, show } from "../../core/errors.ts";
import type { Dimension } from "../../core/units.ts";
import type { CompareSpec } from "../../measure/comparison/comparison.ts";
import type { PrecisionTarget } from "../../measure/execution/point-run.ts";
import { referenceText } from "../../measure/metrics/metrics.ts";
import { rejectUnusedParameters } from "../../measure/planning/plan.ts";
import type { PointShape, PointValue } from "../../measure/planning/points.ts";
import { factsSince, withResultOrigin } from "../../results/origin.ts";
import { MOST_INPUTS } from "../../statistics/variance-shares.ts";
import { targetHalfWidthOf } from "../difference/differences.ts";
import {
  type Difference,
  type DifferenceOptions,
  type PairedSystems,
  readDifference,
  Session,
} from "../difference/session.ts";
import { hasOneLatency } from "../sweep/default-metrics.ts";
import { modelEvaluator } from "./by-model.ts";
import { simulationEvaluator } from "./by-simulation.ts";
import { effectsOf, pointsOf, swingOf, warningsOf } from "./effects.ts";
import type { Evaluator, Outcomes } from "./evaluator.ts";
import { cornersOf, sharesOf, unusedParameters } from "./interactions.ts";
import { readRanges, type UncertainParameter, type UncertainPoint, type UncertainRange } from "./ranges.ts";
import { SensitivityAnswer } from "./result.ts";

/** Options of a sensitivity analysis. */
export interface SensitivityOptions extends DifferenceOptions {
  /**
   * Base values of the parameters, to which ranges such as `"±20%"` refer. Each defaults to the middle of
   * its range.
   */
  readonly at?: Readonly<Record<string, PointValue>>;
  /**
   * Whether to simulate. If false, the system's analytical model is used instead, which takes milliseconds.
   * Defaults to true.
   */
  readonly simulate?: boolean;
  /**
   * Whether to estimate Sobol' indices: the fraction of the variance that each parameter explains, alone and
   * with interactions. This takes thousands of runs or model evaluations. Defaults to false.
   */
  readonly interactions?: boolean;
}

/** The parts of a study that a sensitivity analysis needs. */
export interface SensitivitySource extends PairedSystems {
  readonly compared: readonly CompareSpec[];
  unitOf(parameter: string): Dimension;
}

const WHERE = "study: sensitivity";
const KEYS = ["at", "simulate", "interactions"];
/**
 * Maximum number of parameters for which Sobol' indices are estimated by simulation. More parameters would
 * take hours.
 */
const MAX_SIMULATED_PARAMETERS = 6;

/** Varies each parameter over its range and reports the effects on the requested metrics. */
export async function findSensitivity(
  from: SensitivitySource,
  ranges: Readonly<Record<string, UncertainRange>>,
  options: SensitivityOptions,
): Promise<SensitivityAnswer> {
  const started = new Date();
  // Invalid options are reported before the ranges are read.
  readDifference(WHERE, options, 1, KEYS);
  const { at = {}, simulate = true, interactions = false } = options;
  for (const [name, value] of Object.entries({ simulate, interactions }))
    if (typeof value !== "boolean")
      throw new DomainError(`${WHERE}: ${name} must be true or false, got ${show(value)}`);
  const accepts = (point: PointShape): boolean => isValidPoint(from, point);
  const uncertain = readRanges(WHERE, ranges, at, (name) => from.unitOf(name), accepts);
  const { parameters, centre } = uncertain;
  if (parameters.length > MOST_INPUTS)
    throw new DomainError(
      `${WHERE}: at most ${MOST_INPUTS} parameters can be varied, got ${parameters.length}`,
    );
  if (simulate && interactions && parameters.length > MAX_SIMULATED_PARAMETERS)
    throw new DomainError(
      `${WHERE}: interactions can be simulated for at most ${MAX_SIMULATED_PARAMETERS} parameters, got ${parameters.length}`,
    );
  const subject = { systems: [from.systemAt(centre)], workload: from.workloadAt(centre) };
  const difference = readDifference(WHERE, options, parameters.length, KEYS, subject);
  const { references, level, settings, precision } = difference;
  const evaluator = await evaluatorOf(from, uncertain, difference, options);
  try {
    const points = pointsOf(uncertain);
    const outcomes = await evaluator.outcomes(points, (found) =>
      swingsOf(found, parameters.length, precision),
    );
    if (!simulate) await refuseUnused(from, uncertain, outcomes, evaluator);
    const effects = references.flatMap((reference, i) =>
      effectsOf(parameters, referenceText(reference), outcomes[i]),
    );
    const skipCorners = parameters.length === 1 || outcomes[0].value(0) === null;
    const corners = skipCorners
      ? null
      : await cornersOf(evaluator, uncertain, effects.slice(0, parameters.length), precision);
    const wantsIndices = interactions && corners !== null;
    const overload = corners?.highest.reason ?? corners?.lowest.reason ?? null;
    const cases = [{ system: from.systemAt(centre), workload: from.workloadAt(centre) }];
    const result = new SensitivityAnswer({
      ...uncertain,
      effects,
      corners,
      warnings: warningsOf(parameters, outcomes[0]),
      shares: wantsIndices
        ? (overload ?? (await sharesOf(evaluator, uncertain, settings.seed, level)))
        : null,
      centres: references.map((reference, i) => [referenceText(reference), outcomes[i].value(0)] as const),
      models: evaluator.models,
      protocol: from.systemAt(centre).protocol,
      isOneLatency: options.measure === undefined && hasOneLatency(cases),
      level,
      seed: settings.seed,
    });
    return withResultOrigin(result, { name: "sensitivity", facts: factsSince(started, options), cases });
  } finally {
    await evaluator.close();
  }
}

async function evaluatorOf(
  from: SensitivitySource,
  uncertain: UncertainPoint,
  difference: Difference,
  options: SensitivityOptions,
): Promise<Evaluator> {
  if (options.simulate === false) return modelEvaluator(WHERE, from, uncertain.centre, difference);
  refuseIdle(from, uncertain);
  return simulationEvaluator(
    await Session.open(WHERE, from, pointsOf(uncertain), difference, options),
    difference,
  );
}

/** Returns true if a valid system and workload can be built at a point. */
function isValidPoint(from: PairedSystems, point: PointShape): boolean {
  try {
    from.systemAt(point);
    from.workloadAt(point);
    return true;
  } catch {
    return false;
  }
}

/**
 * Returns each parameter's swing, which is the change in the metric over the parameter's range, and the
 * half-width to which it must be estimated. All half-widths are relative to the largest swing, because a
 * small swing needs no more absolute precision than a large one.
 */
function swingsOf(outcomes: Outcomes, parameters: number, precision: number): PrecisionTarget[] {
  const swings = Array.from({ length: parameters }, (_, i) =>
    swingOf(outcomes, [1 + 2 * i, 2 + 2 * i]),
  ).filter((swing): swing is NonNullable<typeof swing> => swing !== null);
  const largest = Math.max(0, ...swings.map(({ mean }) => mean));
  const targetHalfWidth = targetHalfWidthOf(precision, largest, outcomes.value(0)?.mean ?? 0);
  return swings.map((difference) => ({ difference, targetHalfWidth }));
}

/**
 * Rejects a parameter that changes neither the system nor the workload, which usually means that it is
 * misspelled.
 */
function refuseIdle(from: SensitivitySource, uncertain: UncertainPoint): void {
  rejectUnusedParameters(pointsOf(uncertain), {
    system: (point) => from.systemAt(point),
    workload: (point) => from.workloadAt(point),
  });
}

/**
 * Rejects parameters that have no effect, in an analysis that uses a model instead of a simulation. A model
 * may ignore a system's settings or take inputs of its own. A parameter is therefore rejected only if it
 * leaves the model's result, the system, and the workload all unchanged.
 */
async function refuseUnused(
  from: SensitivitySource,
  uncertain: UncertainPoint,
  outcomes: readonly Outcomes[],
  evaluator: Evaluator,
): Promise<void> {
  const { parameters } = uncertain;
  const hasNoEffect = (_: UncertainParameter, i: number): boolean =>
    outcomes.every((one) => one.change(1 + 2 * i, 2 + 2 * i)?.mean === 0);
  const candidates = parameters.filter(hasNoEffect);
  if (candidates.length === 0) return;
  const unread = await unusedParameters(evaluator, uncertain, candidates);
  if (unread.length > 0) refuseIdle(from, { ...uncertain, parameters: unread });
}
