/**
 * Dispatches the `size`, `sensitivity`, `difference`, and `day` methods of `Study`, and applies a scenario's
 * defaults to them.
 */

import type { BestOptions } from "../analyses/best/best.ts";
import type { CrossoverOptions } from "../analyses/crossover/crossover.ts";
import type { DayOptions } from "../analyses/day/setup.ts";
import type { DesignComparison } from "../analyses/difference/result.ts";
import type { DifferenceOptions, PairedSystems } from "../analyses/difference/session.ts";
import { dimensionOf, lawsAround, type UncertainRange } from "../analyses/sensitivity/ranges.ts";
import type { SensitivityOptions } from "../analyses/sensitivity/sensitivity.ts";
import { lastOf, parseRange, type Range } from "../analyses/sizing/candidates.ts";
import type { SizingSource } from "../analyses/sizing/decide.ts";
import type { SizingOptions } from "../analyses/sizing/smallest.ts";
import type { SearchRange, Span } from "../analyses/where-it-holds/axis.ts";
import type { ValidityOptions } from "../analyses/where-it-holds/holds.ts";
import type { SearchOptions } from "../analyses/where-it-holds/simulator.ts";
import type { Case, Subject as Searched } from "../analyses/where-it-holds/subject.ts";
import { isFields, mapValues } from "../core/collections/records.ts";
import { withMean } from "../core/distributions/scaled.ts";
import type { Distribution } from "../core/distributions.ts";
import { checkNames, DomainError, show, UsageError } from "../core/errors.ts";
import type { SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import { differingField } from "../core/spec/workloads.ts";
import { type Dimension, SI_UNIT } from "../core/units.ts";
import { fairnessWarnings, sweepFairness } from "../measure/diagnosis/fairness.ts";
import { declaredColumns } from "../measure/metrics/computed-metrics.ts";
import { mergeRunOptions, type Seedless } from "../measure/planning/options.ts";
import type { GridFactor, PointShape } from "../measure/planning/points.ts";
import { resultOriginOf, withResultOrigin, withSource } from "../results/origin.ts";
import { type FixedSetting, setupNotes } from "../results/setup.ts";
import { atOnce } from "../runs/yielding.ts";
import { withSeed } from "./chosen-seed.ts";
import type { DeriveOptions } from "./derive-study.ts";
import type { PlaceOptions } from "./place-study.ts";
import type { StudyPresets, StudyQuestion } from "./presets.ts";
import type { Study } from "./study.ts";
import { withColumnsAt, withColumnsInViews } from "./study-columns.ts";

type Subject<Value> = Readonly<Record<string, Value>>;

/** Calls a function with the study's columns in scope. They may read the parameters that the analysis varies. */
type WithColumns = <Answer>(varied: readonly string[], call: () => Answer) => Answer;

export class StudyAnalyses {
  private readonly study: Study<PointShape>;
  private readonly presets: StudyPresets | undefined;
  private readonly factors: readonly GridFactor[];
  private readonly withColumns: WithColumns;

  constructor(
    study: Study<PointShape>,
    presets: StudyPresets | undefined,
    factors: readonly GridFactor[],
    withColumns: WithColumns,
  ) {
    this.withColumns = withColumns;
    this.factors = factors;
    this.study = study;
    this.presets = presets;
  }

  async size(given: Subject<Range | string>, options: Seedless<SizingOptions>) {
    const where = "size";
    const { findSmallest } = await import("../analyses/sizing/smallest.ts");
    const ranges: Record<string, Range> = {};
    const units: Record<string, Dimension> = {};
    for (const [name, range] of Object.entries(isFields(given) ? given : {}))
      if (typeof range === "string") [ranges[name], units[name]] = parseRange(where, name, range);
      else ranges[name] = range;
    const point = this.withUnits(mapValues(ranges, lastOf), units);
    return this.runWithPresets({ method: "size", subject: given, options }, point, (all: SizingOptions) =>
      findSmallest(where, this.sourceWith(units), isFields(given) ? ranges : (given as never), all),
    );
  }

  async sensitivity(ranges: Subject<UncertainRange>, options: Seedless<SensitivityOptions>) {
    const { findSensitivity } = await import("../analyses/sensitivity/sensitivity.ts");
    return this.runWithPresets(
      { method: "sensitivity", subject: ranges, options },
      {},
      (given: SensitivityOptions) => {
        const laws =
          this.presets === undefined ? {} : lawsAround(ranges, given.at, (name) => this.study.unitOf(name));
        const all = {
          ...given,
          ...(given.at && { at: { ...given.at, ...mapValues(laws, ({ mean }) => mean) } }),
        };
        const units = Object.entries(this.presets === undefined ? {} : { ...all.at, ...ranges }).flatMap(
          ([name, range]) =>
            [all.at?.[name], range]
              .flat()
              .flatMap((text) => dimensionOf(text) ?? [])
              .slice(0, 1)
              .map((unit) => [name, unit]),
        );
        return findSensitivity(this.sourceWith(Object.fromEntries(units), laws), ranges, all);
      },
    );
  }

  async difference(designs: Subject<PointShape>, options: Seedless<DifferenceOptions>) {
    const { comparePaired } = await import("../analyses/difference/designs.ts");
    const given = Object.values(isFields(designs) ? designs : {});
    if (given.length < 2 || !given.every(isFields))
      throw new UsageError(
        `difference needs two designs, such as { A: { nodes: 3 }, B: { nodes: 5 } }, got ${show(designs)}`,
      );
    const { study } = this;
    const load = this.presets?.loadOfDesigns?.(designs);
    const points = mapValues(designs, (point) => ({ ...load, ...point }));
    const [first] = Object.values(points);
    return this.runWithPresets(
      { method: "difference", subject: designs, options },
      first,
      async (all: DifferenceOptions) => {
        const workload = study.workloadAt(first);
        const cases = mapValues(points, (point) => ({
          system: study.systemAt(point),
          workload: study.workloadAt(point),
        }));
        const named = Object.entries(cases).map(([name, one]) => ({ name, ...one }));
        const odd = named.find((one) => differingField(one.workload, workload) !== undefined);
        if (odd !== undefined)
          throw new UsageError(
            `difference: all designs must have the same workload, got a different one for ${show(odd.name)}`,
          );
        const systems = mapValues(cases, ({ system }) => system);
        const more = {
          unfair: fairnessWarnings([named]),
          defaultMachines: this.presets?.defaultMachines?.(Object.values(points)),
          workloads: mapValues(cases, (one) => one.workload),
        };
        const compare = (): Promise<DesignComparison> => comparePaired(systems, { ...all, workload }, more);
        return withSetup(
          await withColumnsAt(({ design }) => designs[String(design)], compare),
          this.presets?.setupOfDesigns?.(points),
        );
      },
    );
  }

  async day(options: Seedless<Omit<DayOptions, "system" | "workload">>) {
    const { simulateDay } = await import("../analyses/day/simulate-day.ts");
    const { study } = this;
    const [point, ...others] = study.points();
    if (others.length > 0) throw new UsageError(`day: the study must have 1 point, got ${others.length + 1}`);
    return this.runWithPresets(
      { method: "day", subject: point, options },
      point,
      (all: Omit<DayOptions, "system" | "workload">) =>
        simulateDay({ ...all, system: study.systemAt(point), workload: study.workloadAt(point) }),
    );
  }

  async derive(options: DeriveOptions) {
    return this.atFirstPoint("derive", options, (await import("./derive-study.ts")).deriveFrom);
  }

  async perRequest(options: DeriveOptions) {
    return this.atFirstPoint("perRequest", options, (await import("./derive-study.ts")).perRequestFrom);
  }

  async place(options: PlaceOptions) {
    const { findPlacements } = await import("./place-study.ts");
    const { study, presets, factors } = this;
    if (!isFields(options)) throw new UsageError(`place: options must be an object, got ${show(options)}`);
    const contenders = study.points().map((point) => {
      const one = presets?.unplaced?.(point, [options.exclude ?? []].flat().map(String)) ?? {
        system: study.systemAt(point),
        workload: study.workloadAt(point),
      };
      const labels = Object.entries(point).map(([key, value]) =>
        key === "system" ? value : `${key}=${value}`,
      );
      return { ...one, name: labels.join(" ") || (presets ? study.title : one.system.protocol) };
    });
    const result = await findPlacements(contenders, { seed: study.statedSeed ?? 1, ...options });
    return withSource(result, presets?.source({ method: "place", options, factors }));
  }

  private atFirstPoint<Result extends object>(
    method: "derive" | "perRequest",
    options: DeriveOptions,
    deriveFrom: (system: SystemSpec, workload: WorkloadSpec, options: DeriveOptions) => Promise<Result>,
  ): Promise<Result> {
    const { study } = this;
    if (!isFields(options as unknown))
      throw new UsageError(`derive: options must be an object, got ${show(options)}`);
    const [first = {}] = study.points();
    if (this.presets === undefined)
      checkNames(
        "derive",
        "parameter in at",
        this.factors.length === 0 ? [] : Object.keys(options.at ?? {}),
        Object.keys(first),
      );
    const point = { ...first, ...options.at };
    const at = Object.keys(point).length === 0 ? {} : { at: point };
    return this.runWithPresets({ method, options: { ...options, ...at } }, point, (all: DeriveOptions) =>
      deriveFrom(study.systemAt(point), study.workloadAt(point), all),
    );
  }

  async whereItHolds(options: Seedless<ValidityOptions>) {
    const { findValidity } = await import("../analyses/where-it-holds/holds.ts");
    return this.search("whereItHolds", options, 2, findValidity);
  }

  async crossover(options: Seedless<CrossoverOptions>) {
    const { findCrossover } = await import("../analyses/crossover/crossover.ts");
    return this.search("crossover", options, 1, async (from, [span], all: CrossoverOptions) => {
      const { name, values, unit } = span;
      const ends = values.map((value) => this.withUnits({ [name]: value }, unit ? { [name]: unit } : {}));
      const points = from.points.flatMap((point) =>
        (ends.length > 0 ? ends : [{}]).map((end) => ({ ...point, ...end })),
      );
      // A search for the capacity varies the rate too.
      const varied = all.measure === "capacity" ? [name, "rate"] : [name];
      return withSetup(await findCrossover(from, span, all), this.presets?.setup?.(points, varied));
    });
  }

  async best(setting: string | Subject<SearchRange>, options: Seedless<BestOptions>) {
    const { findBest } = await import("../analyses/best/best.ts");
    const { AUTO, readSpans } = await import("../analyses/where-it-holds/axis.ts");
    const subject = typeof setting === "string" ? { [setting]: AUTO } : setting;
    const [[name, range] = [], ...more] = Object.entries(isFields(subject) ? subject : {});
    if (name === undefined || more.length > 0 || !isFields(options))
      throw new UsageError(
        `best needs one setting, such as "relays" or { relays: [1, 20] }, and then its options, got ${show(setting)}`,
      );
    const [span] =
      range === AUTO ? [{ name, unit: undefined, values: [], isList: false }] : readSpans("best", subject, 1);
    const { from, first } = this.searched([span]);
    const question = { method: "best", subject, options, factors: this.factors } as const;
    return this.runWithPresets(question, first, async (all: BestOptions) => {
      const result = await findBest(from, span, all);
      const points = resultOriginOf(result).cases.map((one) => (one as Case).point);
      const stated = points.map((point) => this.withUnits(point, span.unit ? { [name]: span.unit } : {}));
      return withSetup(
        result,
        this.presets?.setup?.(stated, result.measure === "capacity" ? [name, "rate"] : [name]),
      );
    });
  }

  /** Runs a search over at most `most` parameters. */
  private async search<Options extends SearchOptions, Result extends object>(
    method: "whereItHolds" | "crossover",
    options: Pick<SearchOptions, "over">,
    most: 1 | 2,
    find: (from: Searched, spans: readonly Span[], options: Options) => Promise<Result>,
  ): Promise<Result> {
    const { readSpans } = await import("../analyses/where-it-holds/axis.ts");
    const spans = readSpans(method, options?.over, most);
    const { from, first } = this.searched(spans);
    const factors = this.factors.filter(({ names }) => !spans.some(({ name }) => names.includes(name)));
    return this.runWithPresets({ method, options, factors }, first, (all: Options) => find(from, spans, all));
  }

  /** Returns the view of the study that a search of some ranges needs, and the first point of that search. */
  private searched(spans: readonly Span[]): { readonly from: Searched; readonly first: PointShape } {
    const { study, presets } = this;
    const units = Object.fromEntries(spans.flatMap(({ name, unit }) => (unit ? [[name, unit]] : [])));
    const points = study.points();
    const source = this.sourceWith(units);
    const caseAt = (point: PointShape) => {
      const system = source.systemAt(point);
      return { point, system, protocol: system.protocol, workload: source.workloadAt(point) };
    };
    const from: Searched = {
      ...source,
      points,
      units: { ...study.units, ...units },
      fairness: (at) => sweepFairness(at.map(caseAt)),
      defaultModels: (at, measure) => {
        const stated = at.map((point) => this.withUnits(point, units));
        return presets ? atOnce(presets.at(stated, undefined, measure).models()) : [];
      },
    };
    const starts = spans.flatMap(({ name, values }) => (values.length > 0 ? [[name, values[0]]] : []));
    return { from, first: this.withUnits({ ...points[0], ...Object.fromEntries(starts) }, units) };
  }

  private runWithPresets<Options, Result extends object>(
    given: StudyQuestion,
    point: PointShape,
    run: (options: Options) => Promise<Result>,
  ): Promise<Result> {
    const { at = {} } = (given.options ?? {}) as Pick<SensitivityOptions, "at">;
    const ranges = ["sensitivity", "best"].includes(given.method) ? given.subject : {};
    const varied = Object.keys({ ...point, ...at, ...ranges });
    return this.withColumns(varied, async () =>
      withColumnsInViews(await this.runWithDefaults(given, point, run)),
    );
  }

  private async runWithDefaults<Options, Result extends object>(
    given: StudyQuestion,
    point: PointShape,
    run: (options: Options) => Promise<Result>,
  ): Promise<Result> {
    const { presets, study } = this;
    // A derivation has a default seed, so that its fitted factors do not change from call to call.
    const derives = given.method === "derive" || given.method === "perRequest";
    const question = derives ? given : { ...given, options: withSeed(given.options, study.statedSeed) };
    if (presets === undefined) return run(question.options as Options);
    const unprintable =
      study.compared.length > 0 ? "compareWith" : declaredColumns().length > 0 ? "withColumn" : undefined;
    const defaults = presets.optionsFor(question, point) as Pick<SensitivityOptions, "at">;
    const { at } = (question.options ?? {}) as typeof defaults;
    const options = {
      ...(derives || given.method === "day"
        ? { ...defaults, ...question.options }
        : mergeRunOptions(defaults as object, question.options ?? {})),
      ...(defaults.at && { at: { ...defaults.at, ...at } }),
    };
    return withSource(await run(options as Options), presets.source({ ...question, unprintable }));
  }

  /**
   * Returns a view of the study that uses the units parsed from range strings such as "10 ms:1 s".
   *
   * @param laws the settings whose values are the means of distributions with these shapes
   */
  private sourceWith(
    units: Subject<Dimension>,
    laws: Subject<Distribution> = {},
  ): SizingSource & PairedSystems {
    const { study, presets } = this;
    const settingsAt = (point: PointShape): PointShape => {
      // Searches learn from this error that a setting takes whole steps.
      for (const [name, value] of Object.entries(point))
        if (typeof value === "number" && !Number.isInteger(value) && presets?.isCount?.(name))
          throw new DomainError(`${name} must be an integer, got ${value}`);
      const scaled = mapValues(laws, (law, name) => JSON.stringify(withMean(law, Number(point[name])).spec));
      return this.withUnits({ ...point, ...scaled }, units);
    };
    return {
      compared: study.compared,
      unitOf: (name) => units[name] ?? study.unitOf(name),
      systemAt: (point) => study.systemAt(settingsAt(point)),
      workloadAt: (point) => study.workloadAt(settingsAt(point)),
      defaultMachines: (points) => presets?.defaultMachines?.(points.map(settingsAt)) ?? [],
    };
  }

  /**
   * Appends units to a scenario's values. This matters for presets of real products. A preset reads a bare
   * number in the unit that the product's documentation uses, which may not be the SI unit.
   */
  private withUnits(point: PointShape, units: Subject<Dimension>): PointShape {
    if (this.presets === undefined) return point;
    return mapValues(point, (value, name) =>
      typeof value !== "number" || units[name] === undefined
        ? value
        : `${value}${units[name] === "one" ? "" : ` ${SI_UNIT[units[name]]}`}`,
    );
  }
}

/** Adds a scenario's setup line to the assumptions of a result. */
function withSetup<Result extends object>(result: Result, setup?: readonly FixedSetting[]): Result {
  const origin = resultOriginOf(result);
  return withResultOrigin(result, { ...origin, added: [...setupNotes(setup), ...(origin.added ?? [])] });
}
