/**
 * The methods that build a study and ask questions of it. A study combines a system, a workload, a parameter
 * sweep, and the models to compare.
 *
 * Studies are immutable: `sweep`, `zip`, `filter`, and `compareWith` each return a new study.
 */

import type { BestOptions } from "../analyses/best/best.ts";
import type { BestResult } from "../analyses/best/best-result.ts";
import type { CrossoverOptions } from "../analyses/crossover/crossover.ts";
import type { CrossoverResult } from "../analyses/crossover/crossover-result.ts";
import type { DayAnswer } from "../analyses/day/result.ts";
import type { DayOptions } from "../analyses/day/setup.ts";
import type { Derivation } from "../analyses/derive/derivation.ts";
import type { PerRequest } from "../analyses/derive/per-request.ts";
import type { DesignComparison } from "../analyses/difference/result.ts";
import type { DifferenceOptions } from "../analyses/difference/session.ts";
import type { PlacementResult } from "../analyses/place/placement.ts";
import type { UncertainRange } from "../analyses/sensitivity/ranges.ts";
import type { SensitivityAnswer } from "../analyses/sensitivity/result.ts";
import type { SensitivityOptions } from "../analyses/sensitivity/sensitivity.ts";
import type { Range } from "../analyses/sizing/candidates.ts";
import type { SizingAnswer } from "../analyses/sizing/result.ts";
import type { SizingOptions } from "../analyses/sizing/smallest.ts";
import { type ColumnOptions, checkColumn } from "../analyses/sweep/read-column.ts";
import type { SearchRange } from "../analyses/where-it-holds/axis.ts";
import type { ValidityOptions } from "../analyses/where-it-holds/holds.ts";
import type { ValidityResult } from "../analyses/where-it-holds/holds-result.ts";
import { withUnitTexts } from "../core/cell-units.ts";
import { isFields, mapValues } from "../core/collections/records.ts";
import { checkNames, orElse, show, UsageError } from "../core/errors.ts";
import { calibrationOf } from "../core/spec/calibration.ts";
import { DERIVED } from "../formula/solvers.ts";
import { type Comparable, compareSpec, type PointFunctions } from "../measure/comparison/compare-spec.ts";
import type { ComparableModel, CompareOptions, CompareSpec } from "../measure/comparison/comparison.ts";
import { checkedForDerived } from "../measure/comparison/read-compare.ts";
import { isModelFile, ONLY_RUN_DERIVES } from "../measure/comparison/stated-model.ts";
import type { StudyTask, TaskResult } from "../measure/estimation/task.ts";
import { checkDefinition } from "../measure/planning/check-definition.ts";
import type { RunOptions, Seedless } from "../measure/planning/options.ts";
import type { PointPlan } from "../measure/planning/plan.ts";
import {
  type Axes,
  gridFactors,
  gridSize,
  type NumericPoint,
  type PointShape,
  replaceAxes,
  zipFactor,
} from "../measure/planning/points.ts";
import { warnOfTextComparisons } from "../measure/planning/text-comparisons.ts";
import { allOwnProtocols, type OwnProtocol, ownProtocol, withProtocols } from "../protocols/registry.ts";
import type { MeasurementOptions, MeasurementSource } from "../results/measured/measurements.ts";
import { copyingOnce } from "../runs/code/protocol-code.ts";
import type { Outcomes, Task } from "../runs/task.ts";
import { type Calibrations, savable } from "../views/export/calibration-file.ts";
import { StudyAnalyses } from "./analyses.ts";
import type { CalibrationRequest } from "./calibrate-study.ts";
import { withSeed } from "./chosen-seed.ts";
import type { DeriveOptions } from "./derive-study.ts";
import type { PlaceOptions } from "./place-study.ts";
import { fitStudy, runStudy } from "./run-study.ts";
import type { StudyOf } from "./scenario-study.ts";
import { withStudyColumns } from "./study-columns.ts";
import { type Parts, type StudyDefinition, StudyGrid } from "./study-grid.ts";
import type { StudyResult } from "./study-result.ts";
import type { GivenExecutor, OpenStudy } from "./sweep-run.ts";

/** Number of the latest own protocols that are copied before it is known whether a study needs them. */
const MAX_COPIED = 8;
/** A larger grid is not built just to learn its protocols. */
const MAX_BUILT = 10_000;

const ownAmong = (names: readonly unknown[]): OwnProtocol[] =>
  [...new Set(names)].flatMap((name) => ownProtocol(String(name)) ?? []);

/** Applies the units of the rows among some options, such as `at`, or among the designs of a comparison. */
const withRowUnits = <Given extends object>(given: Given): Given =>
  isFields(given) ? (mapValues(given, withUnitTexts) as Given) : given;

export type { StudyDefinition };

/** A custom backend that runs up to `workers` tasks at a time. */
export interface StudyRunner {
  readonly workers: number;
  run(task: StudyTask, signal?: AbortSignal): Promise<TaskResult>;
}

/**
 * A parameter sweep over a system and a workload. Create one with `study`.
 *
 * Its points are the Cartesian product of all `sweep` axes and `zip` groups, minus those that a filter drops.
 * The first axis varies slowest.
 */
export class Study<P extends PointShape = NumericPoint> extends StudyGrid<P> {
  protected with(parts: Partial<Parts>): Study<P> {
    return new Study(this.definition, { ...this.parts, ...parts });
  }

  /**
   * Adds axes to the grid, such as `{ nodes: [3, 5], rtt: ["1 ms", "10 ms"] }`.
   */
  sweep(axes: Axes<P>): Study<P> {
    return this.with({ factors: [...this.parts.factors, ...gridFactors(this.read(axes))] });
  }

  /**
   * Adds parameters that vary together. For example, `{ nodes: [3, 5], quorum: [2, 3] }` gives two points.
   */
  zip(axes: Axes<P>): Study<P> {
    return this.with({ factors: [...this.parts.factors, zipFactor(this.read(axes))] });
  }

  /**
   * Replaces the values of swept parameters. If the study was created from a scenario, this can also sweep
   * any other setting.
   *
   * @throws UsageError for an unknown parameter
   */
  resweep(axes: Axes<P>): Study<P> {
    const { factors } = this.parts;
    const replaced = gridFactors(this.read(axes));
    if (this.definition.presets === undefined)
      checkNames(
        "study",
        "swept parameter",
        Object.keys(axes),
        factors.flatMap(({ names }) => names),
      );
    return this.with({ factors: replaceAxes(factors, replaced) });
  }

  /** Keeps only the points for which `keep` returns true. */
  filter(keep: (point: P) => boolean): Study<P> {
    if (typeof keep !== "function")
      throw new UsageError(`study: filter needs a function such as (p) => p.rate < 200, got ${show(keep)}`);
    const numeric = this.parts.factors.flatMap(({ names, values }) =>
      names.filter((_, i) => values[i].every((value) => typeof value === "number")),
    );
    warnOfTextComparisons(String(keep), (name) => numeric.includes(name));
    return this.with({ filters: [...this.parts.filters, keep as (point: PointShape) => boolean] });
  }

  /**
   * Adds an analytical model to compare with the simulation. Call it once per model.
   *
   * @param given a `formula` or its text, such as `"commitLatency = rtt + fsync + k; k = ? us"`, where `?` is fitted.
   *   It may also be a model, a file that exports one, or a shipped one by name, such as `"quorumLatency(quorum=2)"`.
   *   With `"derived"`, the run first derives short formulas for the latency, the load, and the capacity.
   */
  compareWith(given: ComparableModel | string, options?: CompareOptions<P>): Study<P>;
  /**
   * Adds a function of the point that returns the main metric in SI units, such as `(p) => p.rtt + p.fsync`, or one
   * for each metric, such as `{ throughput: (p) => 1000 * p.servers }`.
   */
  compareWith(given: PointFunctions<P>, options?: CompareOptions<P>): Study<P>;
  compareWith(given: Comparable<P>, options: CompareOptions<P> = {}): Study<P> {
    const { modelFiles = [], compared } = this.parts;
    if (given === DERIVED) return this.with({ toDerive: checkedForDerived(options) });
    if (typeof given === "string" && isModelFile(given))
      return this.with({ modelFiles: [...modelFiles, [given, options as CompareOptions<never>]] });
    const own = this.namedProtocols();
    const read = (): CompareSpec => compareSpec(this, given, options, own, this.definition.units);
    const spec = this.parts.columns
      ? withProtocols(own, () => withStudyColumns(this.opened, [], read))
      : read();
    return this.with({ compared: [...compared, spec] });
  }

  /**
   * Declares a computed column, as `StudyResult.withColumn` adds one. It becomes the main metric. A later `compareWith`
   * can predict it, and `calibrate`, `difference`, `sensitivity`, `crossover`, `size`, and `whereItHolds` can name it.
   */
  withColumn(equations: string, options: ColumnOptions = {}): Study<P> {
    checkColumn(equations, options);
    return this.with({ columns: [...(this.parts.columns ?? []), [equations, { ...options }]] });
  }

  /**
   * Adds measurements of a real system to the study's results, like `StudyResult.withMeasurements`. The file
   * is read and checked before the first run, and its percentiles are simulated too.
   */
  withMeasurements(source: MeasurementSource, options: MeasurementOptions = {}): Study<P> {
    return this.with({ measured: [...(this.parts.measured ?? []), [source, options]] });
  }

  /**
   * Fits costs to one measured value before the study runs, and gives them to every system. Tables and charts label
   * the fitted point, and show no error for it. Several calls are fitted together, in any order.
   *
   * @param costs numeric settings of a scenario that get one common value, such as `["cpuSend", "cpuReceive"]`
   * @param target a metric and its value, such as `{ capacity: "40200/s" }` or `{ "clientLatency.p99": "4 ms" }`
   * @param at the settings at which it was measured, such as `{ system: "multi-paxos" }`. They need not be swept.
   */
  calibrate(costs: CalibrationRequest[0], target: CalibrationRequest[1], at: PointShape = {}): Study<P> {
    if (this.definition.presets?.with === undefined)
      throw new UsageError(
        "study: calibrate needs a study of a scenario, got a system that was built in code",
      );
    return this.with({
      toFit: [...(this.parts.toFit ?? []), [costs, withUnitTexts(target), withUnitTexts(at)]],
    });
  }

  /**
   * Fits the costs of all `calibrate` calls, without running the sweep. Pass the result to any scenario as the setting
   * `calibration`. It includes any fits that this scenario already has.
   *
   * @throws UsageError for an invalid request; DomainError if no values meet the targets
   */
  async fitCosts(options: Partial<RunOptions> = {}): Promise<Calibrations> {
    if (!this.parts.toFit?.length)
      throw new UsageError("study: fitCosts needs at least 1 call of calibrate, got 0");
    const seeded = withSeed(options, this.statedSeed) as RunOptions;
    const fits = await withStudyColumns(this.opened, [], () => fitStudy(this.opened, seeded));
    return savable([...calibrationOf(this.systemAt(this.points()[0])).fits, ...fits]);
  }

  /**
   * Simulates every point until its confidence intervals reach the requested precision, and compares the
   * results with the models. Call it as `await ….run({ seed: 1 })`. Without a seed, it picks one and prints it.
   *
   * @returns the result. If the signal aborts, it contains only the finished points and has `complete:
   *   false`.
   * @throws UsageError for an unknown option, or a journal without a seed
   * @throws DomainError for an invalid option, grid, or system, or a parameter that has no effect
   * @throws WorkerError if a task loses its worker twice. The error's `result` contains the other points.
   */
  async run(options: Partial<RunOptions> = {}): Promise<StudyResult<P>> {
    return this.runWith(withSeed(options, this.statedSeed) as RunOptions, null);
  }

  /**
   * Like `run`, but executes the runs on a custom backend.
   *
   * @param given the backend, or null for the default one
   * @param onPlanned called once all points are planned
   */
  runOn(options: RunOptions, given: StudyRunner | null, onPlanned?: () => void): Promise<StudyResult<P>> {
    const run = (_work: unknown, task: Task, signal?: AbortSignal): Promise<Outcomes<never>> =>
      (given as StudyRunner).run(task as StudyTask, signal) as Promise<Outcomes<never>>;
    return this.runWith(options, given && { workers: given.workers, run }, onPlanned);
  }

  /**
   * Like `run`, but uses the given executor.
   *
   * @param given an executor, a function that wraps the default executor, or null for the default executor
   * @param onPlanned called with all points after planning and before any simulation
   */
  runWith(
    options: RunOptions,
    given: GivenExecutor,
    onPlanned: (plans: readonly PointPlan[]) => void = () => {},
  ): Promise<StudyResult<P>> {
    return this.now(
      () => withStudyColumns(this.opened, [], () => runStudy(this.opened, options, given, onPlanned)),
      this.namedProtocols() ?? this.builtProtocols(),
    );
  }

  /** Returns the user's protocols that the study or some designs name. They are unknown if a function builds the system. */
  private namedProtocols(designs: Readonly<Record<string, P>> = {}): OwnProtocol[] | undefined {
    const { presets, system } = this.definition;
    const fixed = presets?.systems?.() ?? (typeof system === "function" ? undefined : [system.protocol]);
    const swept = this.parts.factors.flatMap(({ names, values }) => values[names.indexOf("system")] ?? []);
    const designed = Object.values(designs ?? {}).map((design) => design?.["system"]);
    return fixed && ownAmong([...fixed, ...swept, ...designed]);
  }

  /** Returns the user's protocols at the study's points, with the start of any ranges. If a point is invalid, planning reports that. */
  private builtProtocols(ranges?: unknown): OwnProtocol[] | undefined {
    const starts = mapValues(isFields(ranges) ? ranges : {}, (range) => [range].flat()[0]);
    if (allOwnProtocols().length === 0 || gridSize(this.parts.factors) > MAX_BUILT) return undefined;
    return orElse([Error], undefined, () =>
      ownAmong(this.points().map((point) => this.systemAt({ ...starts, ...point }).protocol)),
    );
  }

  /**
   * Answers a question with the values that the variables of the user's protocols have at this call.
   *
   * @param own the only protocols of the user's whose metrics count
   */
  private now<Answer>(ask: () => Answer, own = this.namedProtocols()): Answer {
    const { presets, system } = this.definition;
    // A function may build any of the user's protocols.
    const built = (): string[] =>
      typeof system === "function"
        ? allOwnProtocols()
            .slice(-MAX_COPIED)
            .map(({ protocol }) => protocol.name)
        : [system.protocol];
    return copyingOnce(presets?.systems?.() ?? built(), () => withProtocols(own, ask));
  }

  private get opened(): OpenStudy<P> {
    const { definition, parts } = this;
    const copy = (changed: Partial<Parts>, own = definition): OpenStudy<P> =>
      new Study(own, { ...parts, ...changed }).opened;
    return { study: this, definition, parts, copy };
  }

  /**
   * Finds the lowest value of a parameter that meets the targets, such as the fewest servers. With several
   * parameters, finds the cheapest combination by searching the first numeric range for every combination of
   * the others.
   *
   * @param ranges the range of each parameter, such as `{ servers: [1, 200] }` or `{ timeout: "10 ms:1 s" }`
   * @throws UsageError for unknown metrics and options; DomainError for invalid values
   */
  size(
    ranges: Readonly<Record<string, Range | string>>,
    options: Seedless<SizingOptions>,
  ): Promise<SizingAnswer> {
    return this.now(() => this.analyses.size(ranges, withRowUnits(options)));
  }

  /**
   * Ranks parameters by how much each one changes a metric over its range.
   *
   * @param ranges the range of each uncertain parameter, such as `{ rate: [800, 1200] }` or `{ rate: "±20%"
   *   }`
   * @throws UsageError for unknown metrics and options; DomainError for invalid values
   */
  sensitivity(
    ranges: Readonly<Record<string, UncertainRange>>,
    options: Seedless<SensitivityOptions> = {},
  ): Promise<SensitivityAnswer> {
    return this.now(() => this.analyses.sensitivity(ranges, withRowUnits(options)));
  }

  /**
   * Compares each design with the first one, using common random numbers.
   *
   * @param designs a point for each design, such as `{ three: { nodes: 3 }, five: { nodes: 5 } }`
   * @throws UsageError for fewer than two designs, or for designs with different workloads
   */
  difference(
    designs: Readonly<Record<string, P>>,
    options: Seedless<DifferenceOptions> = {},
  ): Promise<DesignComparison> {
    return this.now(
      () => this.analyses.difference(withRowUnits(designs), options),
      this.namedProtocols(designs),
    );
  }

  /**
   * Estimates the latencies, lost requests, and costs of a whole day. The workload must be a schedule.
   *
   * @throws UsageError if the study has more than one point, and any error that `simulateDay` throws
   */
  day(options: Seedless<Omit<DayOptions, "system" | "workload">> = {}): Promise<DayAnswer> {
    return this.now(() => this.analyses.day(options));
  }

  /**
   * Finds where a model agrees with the simulation, over one or two parameters, and what it misses elsewhere.
   *
   * @throws UsageError for unknown options, or if no single model is given; DomainError for invalid ranges
   */
  whereItHolds(options: Seedless<ValidityOptions>): Promise<ValidityResult> {
    return this.now(
      () => this.analyses.whereItHolds(withRowUnits(options)),
      this.namedProtocols() ?? this.builtProtocols(options?.over),
    );
  }

  /**
   * Solves two systems' models for the values at which one overtakes the other, and confirms them by simulation.
   *
   * @throws UsageError unless the study sweeps two systems with the same workload
   */
  crossover(options: Seedless<CrossoverOptions>): Promise<CrossoverResult> {
    const all = this.parts.toDerive ? { model: DERIVED, ...options } : options;
    return this.now(() => this.with({ toDerive: undefined }).analyses.crossover(withRowUnits(all)));
  }

  /**
   * Finds the value of a setting with the highest capacity, or the best value of another metric, for each point. It
   * searches a written or derived formula, checks it by simulation across the range, and goes on by simulation where it is wrong.
   *
   * @param setting its name and its range, such as `{ batchDelay: "0 ms:5 ms" }`. A count needs only its name.
   * @throws UsageError for unknown settings, metrics, and options; DomainError if no formula depends on the setting
   */
  best(
    setting: string | Readonly<Record<string, SearchRange>>,
    options: Seedless<BestOptions> = {},
  ): Promise<BestResult> {
    const all = this.parts.toDerive ? { model: DERIVED, ...options } : options;
    return this.now(() => this.with({ toDerive: undefined }).analyses.best(setting, all));
  }

  /**
   * Derives formulas for the latency, the load, and the capacity from the protocol's code, and validates them on
   * points that the derivation did not use. The study's first point is the operating point.
   *
   * @throws DomainError if the system has no clients, or if its requests get no reply
   */
  derive(options: DeriveOptions = {}): Promise<Derivation> {
    return this.now(() => this.analyses.derive(withRowUnits(options)));
  }

  /**
   * Shows the messages, bytes, and disk writes per request at each role, and the capacity that follows. Each derived
   * formula is compared with its simulated value at the study's first point.
   *
   * @throws DomainError if the system has no steady stream of requests
   */
  perRequest(options: DeriveOptions = {}): Promise<PerRequest> {
    return this.now(() => this.analyses.perRequest(withRowUnits(options)));
  }

  /**
   * Finds the sites and roles of the nodes that minimize the clients' latency, for each point of the study. It
   * searches with formulas derived from the protocol's code, and simulates the best few placements.
   *
   * @throws UsageError for impossible constraints; DomainError if the protocol's requests wait for timers
   */
  place(options: PlaceOptions = {}): Promise<PlacementResult> {
    return this.now(() => this.analyses.place(withRowUnits(options)));
  }

  protected get analyses(): StudyAnalyses {
    const [file] = this.parts.modelFiles ?? [];
    if (file !== undefined)
      throw new UsageError(
        `study: only run loads a model's file; import the model from ${file[0]}, and pass it to compareWith`,
      );
    if (this.parts.toDerive) throw new UsageError(ONLY_RUN_DERIVES);
    if (this.parts.toFit?.length)
      throw new UsageError(
        "study: only run calibrates; pass the result of await study.fitCosts() to scenario as the setting calibration",
      );
    return new StudyAnalyses(this as never, this.definition.presets, this.parts.factors, (varied, call) =>
      withStudyColumns(this.opened, varied, call),
    );
  }
}

/**
 * Creates a study of a scenario, which can then be swept, compared with models, and run.
 *
 * The values of a point are untyped, so a sweep can mix numbers, strings, and booleans. To have them checked,
 * annotate the point: `(p: { rate: number }) => …`.
 *
 * @param definition a scenario, a system and a workload, or functions that build them from a point
 * @example
 * study(scenario(["raft", "zab"], { rtt: "1 ms" })).sweep({ rate: [100, 200] }).points().length; // => 4
 */
export function study<
  // biome-ignore lint/suspicious/noExplicitAny: the sweep comes later, and no other type allows both `p.n * 2` and `p.name === "Zab"`
  P extends PointShape = Readonly<Record<string, any>>,
  Settings = unknown,
>(definition: StudyDefinition<P> & { readonly settingTypes?: Settings }): StudyOf<P, Settings> {
  checkDefinition(definition);
  return new Study(definition) as never;
}
