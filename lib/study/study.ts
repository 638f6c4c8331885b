/**
 * A study: a system, a load, a sweep, the models to compare, and then a run.
 *
 * A study is a value: `sweep`, `zip`, `filter` and `compareWith` give a new one and leave the old as it was.
 */

import { DomainError, refuseMisplaced, refuseUnknown, show, UsageError } from "../core/errors.ts";
import { NO_CLIENTS } from "../core/no-clients.ts";
import type { SystemSpec, WorkloadSpec } from "../core/system.ts";
import { type Dimension, SI_UNIT } from "../core/units.ts";
import { rejectIdleSettings } from "../protocols/idle-settings.ts";
import { protocolCodes } from "../runs/code/protocol-code.ts";
import { type Executor, inThisThread } from "../runs/executor.ts";
import { openPlace } from "../runs/places.ts";
import type { Outcomes, Task } from "../runs/task.ts";
import { atOnce, inTurns } from "../runs/turns.ts";
import type { DayAnswer } from "./day/day-answer.ts";
import type { DayOptions } from "./day/day-setup.ts";
import { clientsFirst, measuresOfAsked, measuresOfUnasked } from "./default-measures.ts";
import {
  type ComparableModel,
  type CompareOptions,
  type CompareSpec,
  type Prediction,
  predictAll,
  readCompare,
  refuseInapplicable,
} from "./estimation/comparison.ts";
import { type MeasureReference, momentsAmong, refuseForeign } from "./estimation/measures.ts";
import { longReplications, replications } from "./estimation/replication.ts";
import type { ReplicationTask, TaskResult } from "./estimation/task.ts";
import type { IdlePart } from "./idle-machines.ts";
import { readJournal, readOn } from "./job-options.ts";
import { overriding, quantilesWith, type RunOptions, type RunSettings, readRunOptions } from "./options.ts";
import { askedAt, requireSpec } from "./own-function.ts";
import type { DesignComparison } from "./paired/design-answer.ts";
import type { DifferenceOptions } from "./paired/session.ts";
import { dealt, partOf } from "./part.ts";
import {
  type PointBuilder,
  type PointPlan,
  planPoints,
  refuseIdleParameters,
  refuseStrangeMoments,
} from "./plan.ts";
import {
  type Axes,
  expandPoints,
  type GridFactor,
  gridFactors,
  gridSize,
  type NumericPoint,
  type PointShape,
  replaceAxes,
  withQuantities,
  zipFactor,
} from "./points.ts";
import type { StudyPresets } from "./presets.ts";
import { Questions } from "./questions.ts";
import { withSource } from "./results/origin.ts";
import { StudyResult } from "./results/result.ts";
import { runPlans } from "./schedule.ts";
import type { SensitivityAnswer } from "./sensitivity/answer.ts";
import type { UncertainRange } from "./sensitivity/ranges.ts";
import type { SensitivityOptions } from "./sensitivity/sensitivity.ts";
import type { SizingAnswer } from "./sizing/answer.ts";
import type { Range } from "./sizing/candidates.ts";
import type { SizingOptions } from "./sizing/smallest.ts";
import { LONG_STUDY, leastOperations, ROUGH_SPEED, refuseLargeGrid } from "./study-size.ts";

/** What is studied. `P` is the type of a point: numbers by name unless the functions say otherwise. */
export interface StudyDefinition<P extends PointShape> {
  /** The system, or how to make it from a point. */
  readonly system: SystemSpec | ((point: P) => SystemSpec);
  /**
   * The load, or how to make it from a point. Without one nobody asks, and each replication lasts until the moments that the
   * protocol measures have come: until everybody knows, say.
   */
  readonly workload?: WorkloadSpec | ((point: P) => WorkloadSpec);
  /** Short name for files and progress; default `study`. */
  readonly name?: string;
  /** The question in words, for titles. */
  readonly title?: string;
  /** Units of swept parameters whose names do not tell: `{ wait: "time" }`. */
  readonly units?: Readonly<Record<string, Dimension>>;
  /** Defaults that come with the description. `scenario` sets them. */
  readonly presets?: StudyPresets;
}

/** Runs replications, some at a time. */
export interface ReplicationRunner {
  readonly workers: number;
  run(task: ReplicationTask, signal?: AbortSignal): Promise<TaskResult>;
}

/** Units of parameters by the names that are usual for them. */
const USUAL_UNITS: readonly (readonly [RegExp, Dimension])[] = [
  [/bandwidth|egress|ingress/i, "bandwidth"],
  [/rate|throughput/i, "rate"],
  [/payload|bytes|size/i, "size"],
  [/rtt|delay|latency|fsync|timeout|think|interval|seconds|time$/i, "time"],
];

/** The grid and everything else that a study has collected. */
interface Parts {
  readonly factors: readonly GridFactor[];
  readonly filters: readonly ((point: PointShape) => boolean)[];
  readonly compared: readonly CompareSpec[];
  /** Parts of the machines that may be idle. Absent until the presets have been applied. */
  readonly defaultMachines?: readonly IdlePart[];
}

/**
 * A study of one system under one load over the points of a sweep. Made by `study`.
 *
 * Points are the product of all `sweep` axes and `zip` groups, the first varying slowest, less what filters drop.
 */
export class Study<P extends PointShape = NumericPoint> {
  readonly name: string;
  readonly title: string;
  private readonly definition: StudyDefinition<P>;
  private readonly parts: Parts;

  constructor(definition: StudyDefinition<P>, parts?: Parts) {
    const { name = "study", title = name, units = {}, presets } = definition;
    for (const [parameter, unit] of Object.entries(units))
      refuseUnknown("study", `unit of ${parameter}`, [String(unit)], Object.keys(SI_UNIT));
    this.definition = definition;
    this.parts = parts ?? { factors: gridFactors(presets?.axes ?? {}), filters: [], compared: [] };
    this.name = name;
    this.title = title;
  }

  private with(parts: Partial<Parts>): Study<P> {
    return new Study(this.definition, { ...this.parts, ...parts });
  }

  /** Crosses the grid with more axes: `{ rate: perSecond.logspace(10, 1000, 5), payload: [KiB(1), MiB(1)] }`. */
  sweep(axes: Axes<P>): Study<P> {
    return this.with({ factors: [...this.parts.factors, ...gridFactors(this.read(axes))] });
  }

  /** Crosses the grid with parameters that go together: `{ nodes: [3, 5], quorum: [2, 3] }` is two points. */
  zip(axes: Axes<P>): Study<P> {
    return this.with({ factors: [...this.parts.factors, zipFactor(this.read(axes))] });
  }

  /**
   * Replaces the values of swept parameters. In a study of a scenario, it can also sweep any other setting.
   *
   * @throws UsageError for a parameter that the study does not have
   */
  resweep(axes: Axes<P>): Study<P> {
    const { factors } = this.parts;
    const replaced = gridFactors(this.read(axes));
    if (this.definition.presets === undefined)
      refuseUnknown(
        "study",
        "swept parameter",
        Object.keys(axes),
        factors.flatMap(({ names }) => names),
      );
    return this.with({ factors: replaceAxes(factors, replaced) });
  }

  /** In a scenario, `"10 ms"` and 0.01 must be the same point, so that both get the same random numbers. */
  private read(axes: Axes<P>): Record<string, unknown> {
    const given = axes as Record<string, unknown>;
    return this.definition.presets === undefined ? given : withQuantities(given, (name) => this.unitOf(name));
  }

  /** Keeps the points for which `keep` is true. */
  filter(keep: (point: P) => boolean): Study<P> {
    if (typeof keep !== "function")
      throw new UsageError(`study: filter needs a function such as (p) => p.rate < 200, got ${show(keep)}`);
    return this.with({ filters: [...this.parts.filters, keep as (point: PointShape) => boolean] });
  }

  /** Adds a model to compare with. Several models may be compared. */
  compareWith(model: ComparableModel, options: CompareOptions<P>): Study<P> {
    const spec = readCompare(model, options);
    if (this.parts.compared.some((other) => other.model.id === model.id))
      throw new UsageError(`study: compareWith ${model.id} must be stated once, got it twice`);
    return this.with({ compared: [...this.parts.compared, spec] });
  }

  /** All points, in order. */
  points(): P[] {
    return atOnce(expandPoints(this.parts.factors, this.parts.filters)) as P[];
  }

  /** The system at a point, which need not be one of the sweep. */
  systemAt(point: P): SystemSpec {
    const { system } = this.definition;
    if (typeof system !== "function") return requireSpec("system", system, {});
    return requireSpec(
      "system",
      askedAt("system", point, () => system(point)),
      point,
    );
  }

  /** The load at a point, which need not be one of the sweep. */
  workloadAt(point: P): WorkloadSpec {
    const { workload = NO_CLIENTS } = this.definition;
    if (typeof workload !== "function") return requireSpec("workload", workload, {});
    return requireSpec(
      "workload",
      askedAt("workload", point, () => workload(point)),
      point,
    );
  }

  /** The models compared, and how. */
  get compared(): readonly CompareSpec[] {
    return this.parts.compared;
  }

  /** Unit of a swept parameter: stated, or told by its name, else a plain number. */
  unitOf(parameter: string): Dimension {
    const stated = this.definition.units?.[parameter];
    return stated ?? USUAL_UNITS.find(([name]) => name.test(parameter))?.[1] ?? "one";
  }

  /** The seed that the study's scenario states, if any. */
  get statedSeed(): number | undefined {
    return this.definition.presets?.seed;
  }

  /**
   * Simulates all points until every interval is within the precision, asks the models, and compares.
   *
   * @throws UsageError without a seed or for unknown options; DomainError for options, grids and systems that cannot
   * be, and for parameters that have no effect; WorkerError when a worker is lost twice: its `result` has the other points
   * @returns the result; when the signal aborts, what is finished, with `complete: false`
   */
  run(options: RunOptions): Promise<StudyResult<P>> {
    return this.runWith(options, null);
  }

  /**
   * As `run`, its replications run by a function of yours.
   *
   * @param given how many tasks run at a time, and what runs one; null: as `run`
   * @param onPlanned called once all points are planned
   */
  runOn(
    options: RunOptions,
    given: ReplicationRunner | null,
    onPlanned?: () => void,
  ): Promise<StudyResult<P>> {
    const run = (_work: unknown, task: Task, signal?: AbortSignal): Promise<Outcomes<never>> =>
      (given as ReplicationRunner).run(task as ReplicationTask, signal) as Promise<Outcomes<never>>;
    return this.runWith(options, given && { workers: given.workers, run }, onPlanned);
  }

  /**
   * As `run`, on a given executor.
   *
   * @param given an executor, or what makes one of that which would be chosen
   * @param onPlanned called with all points once they are planned: from then on there is something to be kept
   */
  async runWith(
    options: RunOptions,
    given: Executor | ((chosen: Executor) => Executor) | null,
    onPlanned: (plans: readonly PointPlan[]) => void = () => {},
  ): Promise<StudyResult<P>> {
    const { presets } = this.definition;
    if (presets !== undefined && this.parts.defaultMachines === undefined) {
      refuseLargeGrid(this.parts.factors, readRunOptions({ ...options, seed: 0 }));
      const { factors, filters, compared } = this.parts;
      const defaults = presets.at(this.points(), options?.seed);
      const preset = this.with({
        defaultMachines: defaults.machines,
        compared: compared.length > 0 ? compared : defaults.compared,
      });
      const unprintable = filters.length > 0 ? "filter" : compared.length > 0 ? "compareWith" : undefined;
      const result = await preset.runWith(overriding(defaults.run, options), given, onPlanned);
      return withSource(result, presets.source({ method: "run", options, factors, unprintable }));
    }
    return this.runAsStated(options, given, onPlanned);
  }

  private async runAsStated(
    options: RunOptions,
    given: Executor | ((chosen: Executor) => Executor) | null,
    onPlanned: (plans: readonly PointPlan[]) => void,
  ): Promise<StudyResult<P>> {
    const started = new Date();
    const settings = readRunOptions(options);
    const journal = readJournal("study", options);
    const part = partOf(options);
    const on = readOn("study", options);
    refuseLargeGrid(this.parts.factors, settings);
    const usual = settings.measures ?? this.defaultMeasures();
    const references = [...usual, ...this.compared.flatMap((spec) => spec.map.map((m) => m.reference))];
    const quantiles = quantilesWith(settings, references);
    const known = { settings: { ...settings, quantiles }, started };
    const moments = momentsAmong(references);
    const planned = await this.plan(known.settings, moments, options.signal);
    if (planned === null) {
      const points = gridSize(this.parts.factors);
      return new StudyResult<P>(this, [], {
        ...known,
        measures: usual,
        complete: false,
        points,
        workers: 1,
        ended: new Date(),
      });
    }
    onPlanned(planned.plans);
    const facts = { ...known, measures: settings.measures ?? clientsFirst(usual, planned.plans) };
    const { predictions } = planned;
    refuseForeign("study", references, planned.plans);
    refuseStrangeMoments(moments, planned.plans);
    const plans = part === null ? planned.plans : dealt(planned.plans, part.of)[part.number - 1];
    const { warn } = options;
    const protocols = new Set(plans.map((plan) => plan.protocol));
    const { codes, portable } = await protocolCodes("study", protocols, { journal, warn });
    const operations = leastOperations(plans, settings);
    const isShort = operations < ROUGH_SPEED / 2;
    const need = { work: replications, on, workers: settings.workers, isShort, journal, warn };
    const chosen = portable ? null : inThisThread;
    const place = await openPlace(need, typeof given === "function" ? chosen : (given ?? chosen));
    const executor = typeof given === "function" ? given(place.executor) : place.executor;
    try {
      for (const i of this.compared.keys()) refuseInapplicable(predictions.map((list) => list[i]));
      const { rows, complete, lost } = await runPlans(plans, {
        name: this.name,
        settings: facts.settings,
        measures: facts.measures,
        compared: this.compared,
        predictions,
        defaultMachines: this.parts.defaultMachines ?? [],
        executor,
        codes,
        work: operations >= LONG_STUDY * executor.workers ? longReplications : replications,
        options,
      });
      const result = new StudyResult<P>(this, rows as never, {
        ...facts,
        complete,
        points: plans.length,
        workers: executor.workers,
        ended: new Date(),
      });
      if (lost !== undefined) throw Object.defineProperty(lost, "result", { value: result });
      return result;
    } finally {
      await place.close();
    }
  }

  /**
   * Finds the lowest value of a parameter that meets the targets, such as the fewest servers. With several parameters, it
   * finds the cheapest combination: the first range of numbers is searched for every combination of the others.
   *
   * @param ranges the values that each parameter may take: `{ servers: [1, 200] }`, or as text, `{ timeout: "10 ms:1 s" }`
   * @throws UsageError for unknown metrics and options; DomainError for invalid values
   */
  size(ranges: Readonly<Record<string, Range | string>>, options: SizingOptions): Promise<SizingAnswer> {
    return this.questions.size("size", ranges, options);
  }

  /** The same as `size`. */
  smallest(range: Readonly<Record<string, Range>>, options: SizingOptions): Promise<SizingAnswer> {
    return this.questions.size("study: smallest", range, options);
  }

  /** The same as `size`. */
  cheapest(ranges: Readonly<Record<string, Range>>, options: SizingOptions): Promise<SizingAnswer> {
    return this.questions.size("study: cheapest", ranges, options);
  }

  /**
   * Ranks parameters by how far each one moves a metric over its range.
   *
   * @param ranges both ends of each uncertain parameter, `{ rate: [800, 1200] }`, or `"±20%"` around its value
   * @throws UsageError for unknown metrics and options; DomainError for invalid values
   */
  sensitivity(
    ranges: Readonly<Record<string, UncertainRange>>,
    options: SensitivityOptions,
  ): Promise<SensitivityAnswer> {
    return this.questions.sensitivity(ranges, options);
  }

  /**
   * Compares designs with the first one, on common random numbers.
   *
   * @param designs a point for each design: `{ three: { nodes: 3 }, five: { nodes: 5 } }`
   * @throws UsageError for fewer than two designs, or designs with different loads
   */
  difference(designs: Readonly<Record<string, P>>, options: DifferenceOptions): Promise<DesignComparison> {
    return this.questions.difference(designs, options);
  }

  /**
   * Estimates the latencies, losses, and costs of a whole day. The workload must be a schedule.
   *
   * @throws as `simulateDay`; UsageError for a study of several points
   */
  day(options: Omit<DayOptions, "system" | "workload">): Promise<DayAnswer> {
    return this.questions.day(options);
  }

  private get questions(): Questions {
    return new Questions(this as never, this.definition.presets);
  }

  /** Every point with what the models say of it; null when the signal aborts first. */
  private async plan(
    settings: RunSettings,
    moments: readonly string[],
    signal: AbortSignal | undefined,
  ): Promise<{ readonly plans: PointPlan[]; readonly predictions: (readonly Prediction[])[] } | null> {
    const builder: PointBuilder = {
      system: (point) => this.systemAt(point as P),
      workload: (point) => this.workloadAt(point as P),
    };
    try {
      const points = await inTurns(expandPoints(this.parts.factors, this.parts.filters), signal);
      // First what is wrong at a point: to parameters a point that is refused looks like any other.
      const plans = await inTurns(planPoints(points, builder, settings, settings.quantiles, moments), signal);
      refuseIdleParameters(points, builder);
      rejectIdleSettings(plans);
      return { plans, predictions: await inTurns(predictAll(plans, this.compared), signal) };
    } catch (error) {
      if (signal?.aborted) return null;
      throw error;
    }
  }

  private defaultMeasures(): MeasureReference[] {
    if (this.definition.workload === undefined && this.compared.length === 0) {
      const [point] = this.points();
      const own = point === undefined ? [] : measuresOfUnasked(this.systemAt(point).protocol);
      if (own.length > 0) return own;
    }
    return measuresOfAsked(this.compared);
  }
}

const KEYS = ["system", "workload", "name", "title", "units", "presets"];

/**
 * Defines a study.
 *
 * @param definition a system and a workload, or functions from a point to them
 * @example
 * study({ system: raft({ network: network.lan({ nodes: 3, rtt: ms(1) }) }), workload: (p) => workload.poisson(p.rate) }).sweep({ rate: [100, 200] }).points(); // => [{ rate: 100 }, { rate: 200 }]
 */
export function study<P extends PointShape = NumericPoint>(definition: StudyDefinition<P>): Study<P> {
  if (definition === null || typeof definition !== "object")
    throw new UsageError(`study: definition must be { system, workload }, got ${show(definition)}`);
  refuseMisplaced("study", "field", definition, KEYS);
  for (const part of ["system", "workload"] as const) {
    const given: unknown = definition[part];
    if (part === "workload" && given === undefined) continue;
    if (given === null || (typeof given !== "object" && typeof given !== "function"))
      throw new UsageError(`study: ${part} must be given, got ${show(given)}`);
  }
  const { name } = definition;
  if (name !== undefined && !/^[A-Za-z0-9][\w. -]*$/.test(name))
    throw new DomainError(`study: name must be letters, digits, spaces, dots and dashes, got ${show(name)}`);
  return new Study(definition);
}
