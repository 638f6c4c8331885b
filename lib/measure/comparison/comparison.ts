/**
 * Evaluates analytical models at the points of a study, before the runs. `verdicts.ts` compares them afterward.
 *
 * A model and the simulator share nothing but the description of the system, so each is an independent check of
 * the other.
 */

import { DomainError } from "../../core/errors.ts";
import { withEqualMachines } from "../../core/spec/equal-machines.ts";
import { type Feature, omittedBy } from "../../core/spec/features.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { InputTable, Quantity } from "../../formula/model-types.ts";
import { unrepresented } from "../../protocols/declarations.ts";
import { protocolNamed } from "../../protocols/index.ts";
import type { Tolerance, Verdict } from "../../statistics/verdict.ts";
import { UTILIZATION } from "../metrics/load-metrics.ts";
import { LATENCY_NAMES, type MeasureReference, quantileOfLabel, referenceText } from "../metrics/metrics.ts";
import { unsampledDemands } from "../planning/offered-load.ts";
import { built, type PointPlan } from "../planning/plan.ts";
import { errorAtPoint } from "../planning/point-function.ts";
import type { PointSelector } from "../planning/point-selector.ts";
import { type PointShape, pointKey } from "../planning/points.ts";
import { boundInputs, contradictions } from "./bound-inputs.ts";
import { ignoredSettings } from "./ignored-settings.ts";
import { hasInferredCoverage, unreadFeatures } from "./inferred-coverage.ts";
import { isBatching, majorGap } from "./major-gap.ts";
import {
  closedLoopOf,
  IDLE_RATE,
  latencyOf,
  type Metrics,
  type OpenModel,
  stabilityLimit,
  withClosedLoops,
} from "./operational-laws.ts";
import { predictedMetrics, quantileOutput, withImpliedMetrics } from "./predicted-metrics.ts";
import { withRandomTrips } from "./random-trips.ts";
import { sharesBatches, withSharedBatches } from "./shared-batches.ts";
import { cycleWithSharedWrites, sharesWrites } from "./shared-writes.ts";
import { someOutputs } from "./some-outputs.ts";
import { loadsIn } from "./stated-loads.ts";
import {
  commitsAsFast,
  dependsOnHardware,
  followerCapacity,
  followerLoad,
  type OnHardware,
  sparesQuorum,
  waitsForOtherDisk,
} from "./unequal-machines.ts";

/** Relative error within which a model agrees with the simulation, unless the user states a tolerance. */
export const DEFAULT_TOLERANCE = 0.1;
/** Above this node count, a default model of requests could take longer than the simulation. */
export const MAX_NODES = 50;
/** The limit for a model whose inputs are no list of links. */
const MAX_NODES_IN_POOL = 1000;

type Case = Pick<PointPlan, "point" | "system" | "workload">;
type Answer = ReturnType<ComparableModel["evaluate"]>;
/** A result that may account for one more feature than its model does. */
type Extended = Answer & { readonly covers?: Feature };

/** The interface that a study requires of a model. Every built-in model implements it. */
export interface ComparableModel {
  readonly id: string;
  readonly title: string;
  /** The name that the user gave to equations or a function. Tables show it instead of the ID. */
  readonly label?: string | undefined;
  readonly outputs: Readonly<Record<string, Quantity>>;
  readonly covers?: readonly Feature[];
  readonly ignores?: readonly Feature[];
  readonly predicts?: Readonly<Record<string, string>>;
  readonly loads?: readonly string[];
  /** The outputs of equations that have the name of a load, but are not judged on it, by metric. */
  readonly unjudged?: Readonly<Record<string, string>>;
  readonly functions?: object;
  readonly inputs?: InputTable;
  /** The equations and the constants to fit, if the user wrote the model as a line of text. */
  readonly text?: string;
  readonly unknowns?: readonly string[];
  latex?(): string;
  /** Returns the names that a function of the point reads. */
  namesRead?(inputs: object): readonly string[];
  evaluate(
    inputs: never,
  ):
    | { readonly stable: true; readonly outputs: Readonly<Record<string, number>> }
    | { readonly stable: false; readonly reason: string };
  fromSystem?(system: SystemSpec, workload: WorkloadSpec): object;
}

/** The model output that predicts a metric, with the tolerance for that comparison. */
export interface Predicted {
  readonly output: string;
  readonly tolerance: Tolerance;
}

/** Options for comparing a model with the simulation. */
export interface CompareOptions<P> {
  /** The name of equations or of a function, for tables and legends. Defaults to "Formula". */
  readonly name?: string;
  /**
   * Largest difference that counts as agreement, chosen before the runs. A value of 0.05 means 5% of the
   * prediction. Defaults to 10%.
   */
  readonly tolerance?: Tolerance;
  /**
   * Maps each metric to the model output that predicts it: `{ clientLatency: "responseTime",
   * "commitLatency.p99": "quantile" }`. An entry can have its own tolerance: `{ "commitLatency.p99": {
   * output: "quantile", tolerance: 0.1 } }`. By default, each output is compared with the metric of the same
   * name.
   */
  readonly map?: Readonly<Record<string, string | Predicted>>;
  /**
   * Returns the model's inputs at a point. A required input that is left out comes from the system, or from
   * the setting of the same name and dimension.
   */
  readonly inputs?: (point: P, system: SystemSpec, workload: WorkloadSpec) => object;
  /**
   * Limits the model to some points, such as `{ protocol: "Hermes" }`, `{ nodes: [3, 5] }`, or `(p) => p.rate
   * < 1000`. Other points get no prediction from it. Defaults to all points.
   */
  readonly where?: PointSelector<P>;
  /** Extends a formula of the response time at a `rate` to closed-loop users, as default models are extended. */
  readonly closedLoop?: boolean;
}

/** A validated `compareWith` call: the model and its comparison options. */
export interface CompareSpec {
  readonly model: ComparableModel;
  readonly tolerance: Tolerance;
  readonly map: readonly ({ readonly reference: MeasureReference } & Predicted)[];
  readonly inputs: ((point: PointShape, system: SystemSpec, workload: WorkloadSpec) => object) | null;
  /** The only protocols with which the model is compared. Present only for a default model. */
  readonly protocols?: readonly string[];
  readonly closedLoop?: true;
  /** True if the user gave no `map`, so that the study may add the metrics that it measures. */
  readonly mapsByName?: boolean;
  /** Returns the comparison for another metric. Present only for a function that predicts the study's main metric. */
  readonly forMetric?: (metric: string) => CompareSpec;
  /** Reads the equations again, with the names of the protocols in scope, for a study of these metrics. */
  readonly reread?: (measured?: readonly string[]) => CompareSpec;
  /** Whether the model is compared at a point. Absent if it is compared at all points. */
  readonly where?: (point: PointShape) => boolean;
}

/** A model's prediction for one point. */
export interface Prediction {
  readonly model: string;
  /** All model outputs, or null if the model is unstable or does not apply at this point. */
  readonly outputs: Readonly<Record<string, number>> | null;
  /** The loads that a user's model states without being judged on them, by metric. Absent if there are none. */
  readonly loads?: Readonly<Record<string, number>>;
  /** Why the model has no steady state, or null. */
  readonly unstable: string | null;
  /** The capacity of a model that is unstable at the point's rate. Absent unless that metric is compared. */
  readonly capacity?: number;
  /** Why the model does not apply, or null. */
  readonly inapplicable: string | null;
  /** Features that the system uses but the model ignores. */
  readonly notRepresented: readonly Feature[];
  /** Protocol settings that were changed and that the model does not read. Absent if there are none. */
  readonly ignoredSettings?: readonly string[];
  /** Describes each explicit input that contradicts the simulated point. Absent if there are none. */
  readonly contradictions?: readonly string[];
  /** The constants that were fitted to all points, in SI units. Absent if there are none. */
  readonly fitted?: Readonly<Record<string, number>>;
}

/** Lists the features and settings of a system that a prediction ignores. */
export const ignoredBy = (prediction: Prediction | undefined): string[] => [
  ...(prediction?.notRepresented ?? []),
  ...(prediction?.ignoredSettings ?? []),
];

/** The result of comparing one metric with one model at one point. */
export interface Comparison {
  readonly model: string;
  /** Name of the metric, such as `commitLatency` or `commitLatency.p99`. */
  readonly measure: string;
  /** Predicted value in SI units, or null if the model is unstable or does not apply. */
  readonly prediction: number | null;
  /** Why the model has no steady state, or null. */
  readonly unstable: string | null;
  /**
   * Relative error, (simulated − prediction)/|prediction|. Null if either value is missing, or if the metric
   * is a latency and too many requests were not served.
   */
  readonly error: number | null;
  /** Null if the model does not apply. */
  readonly verdict: Verdict | null;
  /** Features that the system uses but the model ignores. */
  readonly notRepresented: readonly Feature[];
}

/** A default model reads one kind of machine. A user's equations may name the shared settings, so they keep those. */
const seenBy = ({ protocols }: CompareSpec, { point, system, workload }: Case): Case => ({
  point,
  system: protocols === undefined ? system : withEqualMachines(system),
  workload,
});

const excludedText = ({ id }: ComparableModel, point: PointShape): string =>
  `the where option of ${id} excludes ${pointKey(point)}`;

/**
 * Returns a model's inputs at a point. Inputs given by the user take precedence over those derived from the
 * system.
 * @throws DomainError if `where` excludes the point, or if the inputs must be derived from a workload whose
 *   roles have different arrival processes
 */
export function inputsOf(spec: CompareSpec, one: Case): object | undefined {
  const { inputs, model, where } = spec;
  const { point, system, workload } = seenBy(spec, one);
  if (where?.(point) === false) throw new DomainError(excludedText(model, point));
  const given = inputs?.(point, system, workload);
  if (given == null && workload.arrivals.process === "mixed")
    throw new DomainError(
      `${model.id}: all roles must have the same arrival process, got mixed arrivals. Pass the model's inputs explicitly`,
    );
  return boundInputs(model, { point, system, workload }, given ?? null);
}

/**
 * Evaluates a model at a point. If the model throws a DomainError, the prediction records it as the reason
 * why the model does not apply.
 * @param tolerated major omissions that do not rule a default model out
 * @throws UsageError if an input has an unknown name
 */
export function predict(spec: CompareSpec, stated: Case, tolerated: readonly string[] = []): Prediction {
  const found = predictAt(spec, stated, tolerated);
  const map = spec.map.filter(({ reference }) => reference.measure === "capacity");
  if (found.unstable === null || map.length === 0) return found;
  // A capacity does not depend on the rate.
  const workload: WorkloadSpec = { ...stated.workload, arrivals: { process: "poisson", rate: IDLE_RATE } };
  const point = { ...stated.point, ...("rate" in stated.point && { rate: IDLE_RATE }) };
  const capacity = predictAt({ ...spec, map }, { ...stated, point, workload }, tolerated).outputs?.[
    map[0].output
  ];
  return capacity === undefined ? found : { ...found, capacity };
}

function predictAt(spec: CompareSpec, stated: Case, tolerated: readonly string[]): Prediction {
  const plan = seenBy(spec, stated);
  const { model } = spec;
  const { point, system, workload } = plan;
  const declared =
    (spec.closedLoop ?? spec.protocols?.includes(system.protocol)) && solvesClosedLoop(spec, plan)
      ? withClosedLoops(model, workload.arrivals, solvesSharedBatches(spec, plan))
      : model;
  let names = Object.keys(model.inputs ?? {});
  let added: Feature | undefined;
  const ignoredAt = (busiest?: number): Feature[] =>
    hasInferredCoverage(spec)
      ? unreadFeatures(spec, spec.closedLoop ? [...names, "users", "think"] : names, system, workload)
      : unrepresented(declared, system, workload, busiest).filter((feature) => feature !== added);
  const notRepresented = ignoredAt();
  const empty = { model: model.id, outputs: null, unstable: null, inapplicable: null, notRepresented };
  if (spec.where?.(point) === false)
    return { ...empty, notRepresented: [], inapplicable: excludedText(model, point) };
  if (spec.protocols?.includes(system.protocol) === false)
    return {
      ...empty,
      notRepresented: [],
      inapplicable: `${model.id} does not model ${system.protocol}`,
    };
  try {
    const isUnequal = spec.protocols !== undefined && notRepresented.includes("unequal machines");
    const result: Extended = isUnequal ? onUnequalMachines(spec, plan, tolerated) : answerOf(spec, plan);
    added = result.covers;
    const unread = ignoredSettings(system, workload, (watched) =>
      solvesClosedLoop(spec, plan)
        ? openModel(spec, { ...plan, system: watched })(1)
        : evaluated(spec, { ...plan, system: watched }),
    );
    // Explicit inputs may reflect a protocol setting although the model never reads the setting itself.
    const given = spec.inputs?.(point, system, workload) ?? null;
    const wrong = contradictions(model, plan, given ?? {});
    names = [...(model.namesRead?.(given ?? {}) ?? names)];
    const known = {
      ...empty,
      notRepresented: ignoredAt(),
      ...(unread.length > 0 && given === null && { ignoredSettings: unread }),
      ...(wrong.length > 0 && { contradictions: wrong }),
    };
    const omitted = ignoredBy(known).filter((name) => !tolerated.includes(name));
    const gap =
      spec.protocols === undefined ? undefined : majorGap(spec, omitted, workload, result.stable, system);
    if (gap !== undefined) return { ...empty, inapplicable: `${model.id} does not model ${gap}` };
    if (!result.stable) return { ...known, unstable: result.reason };
    const { outputs } = result;
    // An equation in one line has no stability condition, but a queue's formula changes its sign at saturation.
    if (
      model.text &&
      spec.map.some(({ output }) => outputs[output] < 0 && model.outputs[output].dimension === "time")
    )
      return { ...known, unstable: "unstable: the equation gives a negative time" };
    // Some ignored features matter only at high CPU utilization.
    const busiest = outputs.busiestCpu ?? outputs.cpuUtilisation ?? 0;
    const loads = loadsIn(spec, outputs);
    return { ...known, outputs, ...(loads && { loads }), notRepresented: ignoredAt(busiest) };
  } catch (error) {
    if (error instanceof DomainError) return { ...empty, inapplicable: error.message };
    throw errorAtPoint(`inputs of ${model.id}`, point, error);
  }
}

const evaluated = (spec: CompareSpec, one: Case): Answer => spec.model.evaluate(inputsOf(spec, one) as never);

/**
 * Returns the means that a model predicts, as a function of the rate of Poisson arrivals.
 *
 * @param only the one metric to compute. A latency can take minutes very close to saturation.
 */
function openModel(spec: CompareSpec, one: Case, only?: string): OpenModel {
  const pairs = Object.entries(predictedMetrics(spec.model)).filter(([metric]) =>
    only ? metric === only : !metric.includes("."),
  );
  const names = [...new Set(pairs.map(([, name]) => name))];
  return (rate, clients = one.workload.clients) => {
    const workload: WorkloadSpec = { ...one.workload, clients, arrivals: { process: "poisson", rate } };
    const outputs = someOutputs(spec.model, inputsOf(spec, { ...one, workload }) ?? {}, names);
    return outputs && Object.fromEntries(pairs.map(([metric, name]) => [metric, outputs[name]]));
  };
}

/** Whether a point has a closed loop, and a model of the latency knows only open ones. */
export function lacksClosedLoop(model: ComparableModel, { system, workload }: Case): boolean {
  if (!hasClients(workload) || workload.arrivals.process !== "closed") return false;
  if (!LATENCY_NAMES.some((name) => name in predictedMetrics(model))) return false;
  if (protocolNamed(system.protocol).answers === "decision") return false;
  try {
    model.fromSystem?.(system, workload);
    return omittedBy(model).includes("non-Poisson arrivals");
  } catch (error) {
    return error instanceof DomainError;
  }
}

/** A default model is extended to closed loops. A user who names a model wants its own numbers, unless they ask. */
const solvesClosedLoop = ({ protocols, model, closedLoop }: CompareSpec, one: Case): boolean =>
  closedLoop
    ? hasClients(one.workload) && one.workload.arrivals.process === "closed"
    : protocols !== undefined && lacksClosedLoop(model, one);

/** Returns NaN if the model stops applying before it saturates, or if it ignores the batches that would form. */
function impliedCapacity(spec: CompareSpec, one: Case): number {
  if (unrepresented(spec.model, one.system, one.workload).some(isBatching)) return Number.NaN;
  try {
    return stabilityLimit(openModel(spec, one, "capacity"));
  } catch (error) {
    if (error instanceof DomainError) return Number.NaN;
    throw error;
  }
}

/** Returns the bound that shared fsyncs put on the cycle of closed-loop users, if they share any. */
function shortestCycle(spec: CompareSpec, one: Case): Parameters<typeof closedLoopOf>[3] {
  const { system, workload } = one;
  if (!sharesWrites(system, workload)) return undefined;
  return (cycle, at) => {
    const [stated, inMemory] = [system, { ...system, disk: null }].map((other) =>
      latencyOf(openModel(spec, { ...one, system: other })(IDLE_RATE, [{ at, share: 1 }])),
    );
    return cycleWithSharedWrites(system, workload, cycle, stated - inMemory);
  };
}

/** Whether a default model of batches is extended to the closed-loop users who share them. */
const solvesSharedBatches = (spec: CompareSpec, one: Case): boolean =>
  spec.model.covers?.includes("batch delay") === true &&
  sharesBatches(one.system, one.workload) &&
  solvesClosedLoop(spec, one);

function closedLoop(spec: CompareSpec, one: Case, users: Parameters<typeof closedLoopOf>[1]): Metrics {
  const { system, workload } = one;
  return solvesSharedBatches(spec, one)
    ? withSharedBatches(system, workload, users, (other) => openModel(spec, { ...one, system: other }))
    : closedLoopOf(openModel(spec, one), users, workload.clients, shortestCycle(spec, one));
}

/**
 * Evaluates a default model of equal machines, and lets the slowest follower bound its capacity and its load.
 *
 * @throws DomainError if the other hardware decides the result in another way
 */
function onUnequalMachines(spec: CompareSpec, one: Case, tolerated: readonly string[]): Extended {
  const { model, map } = spec;
  const answer = answerOf(spec, one);
  const on: OnHardware = (system, load) => {
    const idle: WorkloadSpec = { ...one.workload, arrivals: { process: "poisson", rate: IDLE_RATE } };
    const found =
      load === "idle"
        ? evaluated(spec, { ...one, system, workload: idle })
        : answerOf(spec, { ...one, system });
    return found.stable ? found.outputs : null;
  };
  const { capacity, throughput, [UTILIZATION]: load } = withImpliedMetrics(model);
  const isSpared = sparesQuorum(one.system) && !waitsForOtherDisk(one.system, one.workload);
  const limit =
    isSpared && "followerUtilisation" in model.outputs ? followerCapacity(one.system, on) : undefined;
  if (limit !== undefined) {
    const { arrivals } = one.workload;
    const covered = { covers: "unequal machines" } as const;
    const served = answer.stable ? answer.outputs[throughput] : 0;
    const rate = "rate" in arrivals ? arrivals.rate : served;
    if (rate >= limit)
      return { ...covered, stable: false, reason: "unstable: the slowest follower cannot keep up" };
    const known = commitsAsFast(one.system, on) ? { ...answer, ...covered } : answer;
    if (!answer.stable) return known;
    const outputs = { ...answer.outputs };
    if (capacity in outputs) outputs[capacity] = Math.min(limit, outputs[capacity]);
    if (load in outputs)
      outputs[load] = Math.max(outputs[load], Math.min(1, followerLoad(one.system, on, rate / limit)));
    return { ...known, stable: true, outputs };
  }
  const names = map.map(({ output }) => output).filter((output) => !isSpared || output === capacity);
  if (names.length > 0 && !tolerated.includes("unequal machines") && dependsOnHardware(one.system, names, on))
    throw new DomainError(`${model.id} does not model unequal machines`);
  return answer;
}

/** Evaluates a model that gives any quantile of a latency. */
function quantileAt(spec: CompareSpec, one: Case, latency: string, probability: number): number | undefined {
  const output = quantileOutput(latency);
  return someOutputs(spec.model, { ...inputsOf(spec, one), probability }, [output])?.[output];
}

/** Evaluates a model, and adds the compared metrics that follow from its outputs. */
function answerOf(spec: CompareSpec, one: Case): Answer {
  const { model, map, protocols } = spec;
  if (protocols === undefined && !spec.closedLoop && map.every(({ output }) => output in model.outputs))
    return evaluated(spec, one);
  const { system, workload } = one;
  const { arrivals } = workload;
  const mostNodes =
    "servers" in (model.inputs ?? {}) && !("oneWay" in (model.inputs ?? {})) ? MAX_NODES_IN_POOL : MAX_NODES;
  if (protocols !== undefined && hasClients(workload) && system.network.placement.length > mostNodes)
    throw new DomainError(
      `${model.id} is slow above ${mostNodes} nodes, so it is compared only if --model or compareWith names it`,
    );
  const names = withImpliedMetrics(model);
  const asOutputs = (metrics: Metrics): Metrics =>
    Object.fromEntries(
      Object.entries(metrics).flatMap(([metric, value]) =>
        metric in names && Number.isFinite(value) ? [[names[metric], value]] : [],
      ),
    );
  const loop =
    arrivals.process === "closed" && solvesClosedLoop(spec, one) && closedLoop(spec, one, arrivals);
  const answer: Answer = loop ? { stable: true, outputs: asOutputs(loop) } : evaluated(spec, one);
  if (!answer.stable) return answer;
  const lacks = (metric: string): boolean =>
    !(names[metric] in answer.outputs) && map.some(({ output }) => output === names[metric]);
  const served = 1 - (answer.outputs[names.failedShare] ?? 0);
  const load = model.loads && Math.max(...model.loads.map((name) => answer.outputs[name]));
  const rate = "rate" in arrivals ? arrivals.rate : answer.outputs[names.throughput];
  const implied = {
    ...(lacks("throughput") && "rate" in arrivals && { throughput: arrivals.rate * served }),
    ...(lacks("capacity") && { capacity: impliedCapacity(spec, one) * served }),
    ...(load !== undefined && !mayFillOthers(one, rate, load) && { [UTILIZATION]: load }),
  };
  const quantiles = map.flatMap(({ reference: { measure, statistic }, output }) => {
    const probability = quantileOfLabel(statistic);
    const general = quantileOutput(measure);
    if (probability === undefined || output in answer.outputs || !(general in answer.outputs)) return [];
    if (protocols !== undefined && answer.outputs.roughTail === 1) return [];
    return [[output, quantileAt(spec, one, measure, probability)]];
  });
  const outputs = { ...answer.outputs, ...asOutputs(implied), ...Object.fromEntries(quantiles) };
  if (protocols === undefined) return { stable: true, outputs };
  const commitP99 = (): number | undefined =>
    outputs[names["commitLatency.p99"]] ?? quantileAt(spec, one, "commitLatency", 0.99);
  return { stable: true, outputs: withRandomTrips(outputs, map, one, commitP99) };
}

/** Evaluates every model at every point, yielding once per point. */
export function* predictAll(
  plans: readonly PointPlan[],
  compared: readonly CompareSpec[],
): Generator<void, (readonly Prediction[])[]> {
  const none: readonly Prediction[] = [];
  if (compared.length === 0) return plans.map(() => none);
  const all: (readonly Prediction[])[] = [];
  for (const plan of plans) {
    yield;
    const point = built(plan);
    all.push(compared.map((spec) => predict(spec, point)));
  }
  return all;
}

/** Whether a disk, a state machine, a link between sites, or a pipeline may be busier than a model's `load` at a rate. */
export function mayFillOthers({ system, workload }: Case, rate: number, load: number): boolean {
  const { disk, cpu, network } = system;
  return (
    (disk !== null && (disk.groupCommit === false || disk.bandwidth !== null)) ||
    cpu.serialExecution === true ||
    network.siteLinks !== undefined ||
    unsampledDemands(system, workload).some(({ utilization }) => utilization * rate > load)
  );
}

/** Adds the measured metrics that a model predicts, unless the user has mapped its outputs. */
export function withMeasured(spec: CompareSpec, measures: readonly MeasureReference[]): CompareSpec {
  if (spec.forMetric && measures.length > 0) return spec.forMetric(referenceText(measures[0]));
  if (spec.mapsByName !== true) return spec;
  const { model, map, tolerance } = spec;
  const own = predictedMetrics(model);
  // A model whose inputs are explicit does not see a change of the rate.
  const outputs = spec.inputs === null && model.text === undefined ? withImpliedMetrics(model) : own;
  const added = measures.flatMap((reference) => {
    const output = outputs[referenceText(reference)];
    const isMapped = map.some((one) => referenceText(one.reference) === referenceText(reference));
    return output === undefined || isMapped ? [] : [{ reference, output, tolerance }];
  });
  return added.length === 0 ? spec : { ...spec, map: [...map, ...added] };
}

/** Returns a comparison that also covers some metrics, if its equations or its outputs predict them. */
export const forMetrics = (spec: CompareSpec, measures: readonly MeasureReference[]): CompareSpec =>
  withMeasured(spec.reread?.(measures.map(({ measure }) => measure)) ?? spec, measures);

/** Throws a DomainError if a model applies to none of the points. */
export function refuseInapplicable(predictions: readonly Prediction[]): void {
  const reasons = predictions.map((prediction) => prediction.inapplicable);
  if (reasons.length > 0 && reasons.every((reason) => reason !== null))
    throw new DomainError(
      `study: ${predictions[0].model} must apply to at least one point, got 0 of ${reasons.length}: ${reasons[0]}`,
    );
}
