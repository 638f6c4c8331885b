/** Describes a study: its definition, its points, and the system and workload at each point. */

import type { ColumnOptions } from "../analyses/sweep/read-column.ts";
import { inspect } from "../charts/display-symbols.ts";
import { withUnitTexts } from "../core/cell-units.ts";
import { mapValues } from "../core/collections/records.ts";
import { checkNames } from "../core/errors.ts";
import { NO_CLIENTS } from "../core/spec/no-clients.ts";
import type { SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import { type Dimension, SI_UNIT } from "../core/units.ts";
import type { CompareOptions, CompareSpec } from "../measure/comparison/comparison.ts";
import type { IdlePart } from "../measure/planning/idle-machines.ts";
import { callAtPoint, requireSpec } from "../measure/planning/point-function.ts";
import {
  type Axes,
  expandPoints,
  type GridFactor,
  gridFactors,
  type PointShape,
  withQuantities,
} from "../measure/planning/points.ts";
import { unitByName } from "../measure/planning/units-by-name.ts";
import type { ClosedForm } from "../results/closed-forms.ts";
import type { MeasurementOptions, MeasurementSource } from "../results/measured/measurements.ts";
import { setupNotes } from "../results/setup.ts";
import { atOnce } from "../runs/yielding.ts";
import type { CalibrationRequest } from "./calibrate-study.ts";
import type { StudyPresets } from "./presets.ts";

/**
 * The system and workload of a study. `P` is the type of a point, whose parameters are numbers by default.
 */
export interface StudyDefinition<P extends PointShape> {
  /** The system, or a function that builds it from a point. */
  readonly system: SystemSpec | ((point: P) => SystemSpec);
  /**
   * The workload, or a function that builds it from a point. Without a workload, there are no clients, and
   * each run lasts until its recovery conditions are reached, such as all nodes having detected a failure.
   */
  readonly workload?: WorkloadSpec | ((point: P) => WorkloadSpec);
  /** Short name for files and the progress line. Defaults to `study`. */
  readonly name?: string;
  /** Title for charts and reports. Defaults to the name. */
  readonly title?: string;
  /** Dimensions of swept parameters that cannot be inferred from their names, such as `{ wait: "time" }`. */
  readonly units?: Readonly<Record<string, Dimension>>;
  /** Default options, models, and axes. `scenario` sets this field. */
  readonly presets?: StudyPresets;
}

/** The state that a study's builder methods accumulate. */
export interface Parts {
  readonly factors: readonly GridFactor[];
  readonly filters: readonly ((point: PointShape) => boolean)[];
  readonly compared: readonly CompareSpec[];
  /** The paths of models, which are loaded when the study runs, with their options. */
  readonly modelFiles?: readonly (readonly [string, CompareOptions<never>])[];
  /** The options of `compareWith("derived")`, and the formulas once they are derived. */
  readonly toDerive?: CompareOptions<never> | undefined;
  readonly closedForms?: readonly ClosedForm[];
  readonly measured?: readonly (readonly [MeasurementSource, MeasurementOptions])[];
  /** The arguments of each call of `withColumn`. */
  readonly columns?: readonly (readonly [equations: string, options: ColumnOptions])[];
  /** The calibrations that are still to be done. */
  readonly toFit?: readonly CalibrationRequest[];
  /** True if the run only evaluates the models at the measurements. */
  readonly skipsSimulation?: boolean;
  /** Hardware settings that are allowed to have no effect. Absent until the presets have been applied. */
  readonly defaultMachines?: readonly IdlePart[];
  /** True if a scenario chose the models, so that the user has not tied the study to a metric. */
  readonly hasDefaultModels?: boolean;
}

/** A larger grid is not expanded just to display it. */
const MAX_DESCRIBED_POINTS = 10_000;

/** Returns the setup line of a scenario at some points, without simulating. Returns nothing if there is none. */
export function setupLines(
  { presets }: Pick<StudyDefinition<PointShape>, "presets">,
  points: readonly PointShape[],
): string[] {
  if (presets === undefined || points.length === 0) return [];
  try {
    if (!presets.needsCapacities?.(points[0])) return setupNotes(presets.setup?.(points));
    // The defaults are known only once the system is built, which would measure its capacity.
    const stated = Object.entries(presets.stated?.(points[0]) ?? {}).filter(([name]) => !(name in points[0]));
    return setupNotes(stated.map(([name, value]) => ({ name, text: String(value) })));
  } catch {
    // The settings may depend on a later sweep. If they are invalid, running the study reports it.
    return [];
  }
}

/** The members of `Study` that describe it without simulating anything. */
export abstract class StudyGrid<P extends PointShape> {
  readonly name: string;
  readonly title: string;
  protected readonly definition: StudyDefinition<P>;
  protected readonly parts: Parts;

  constructor(definition: StudyDefinition<P>, parts?: Parts) {
    const { name = "study", title = name, units = {}, presets } = definition;
    for (const [parameter, unit] of Object.entries(units))
      checkNames("study", `unit of ${parameter}`, [String(unit)], Object.keys(SI_UNIT));
    this.definition = definition;
    this.parts = parts ?? { factors: gridFactors(presets?.axes ?? {}), filters: [], compared: [] };
    this.name = name;
    this.title = title;
  }

  /** Normalizes a scenario's values, so that `"10 ms"` and 0.01 are the same point and get the same seeds. */
  protected read(axes: Axes<P>): Record<string, unknown> {
    const given = axes as Record<string, unknown>;
    if (this.definition.presets === undefined) return given;
    return withQuantities(given, (name) => this.unitOf(name));
  }

  /** Returns all points, in sweep order. */
  points(): P[] {
    return atOnce(expandPoints(this.parts.factors, this.parts.filters)) as P[];
  }

  /** Returns a point with the settings that its scenario states or computes, in SI units. */
  settingsAt(given: P): PointShape {
    const texts = withUnitTexts(given);
    const point =
      texts === given
        ? given
        : (mapValues(
            this.read(mapValues(texts, (one) => [one]) as never),
            (one) => (one as unknown[])[0],
          ) as P);
    const stated = Object.entries(this.definition.presets?.stated?.(point) ?? {});
    const read = stated.map(([name, value]) => [
      name,
      (this.read({ [name]: [value] } as never)[name] as unknown[])[0],
    ]);
    return { ...Object.fromEntries(read), ...point };
  }

  /** Builds the system for a point, which need not be part of the sweep. */
  systemAt(point: P): SystemSpec {
    const { system } = this.definition;
    if (typeof system !== "function") return requireSpec("system", system, {});
    return requireSpec(
      "system",
      callAtPoint("system", point, () => system(withUnitTexts(point))),
      point,
    );
  }

  /** Builds the workload for a point, which need not be part of the sweep. */
  workloadAt(point: P): WorkloadSpec {
    const { workload = NO_CLIENTS } = this.definition;
    if (typeof workload !== "function") return requireSpec("workload", workload, {});
    return requireSpec(
      "workload",
      callAtPoint("workload", point, () => workload(withUnitTexts(point))),
      point,
    );
  }

  /** The models to compare, with their tolerances and metrics. */
  get compared(): readonly CompareSpec[] {
    return this.parts.compared;
  }

  /**
   * Returns a parameter's dimension, taken from `units` or inferred from its name. Defaults to dimensionless.
   */
  unitOf(parameter: string): Dimension {
    return this.definition.units?.[parameter] ?? unitByName(parameter);
  }

  /** The dimension of each swept parameter and, in a scenario, of each setting. */
  get units(): Readonly<Record<string, Dimension>> {
    const swept = this.parts.factors.flatMap(({ names }) => names.map((name) => [name, this.unitOf(name)]));
    return { ...Object.fromEntries(swept), ...this.definition.units };
  }

  /** Describes the study in a console or a notebook: its points, its fixed settings, and how to run it. */
  [inspect.custom](): string {
    const { factors } = this.parts;
    const size = factors.reduce((product, { values }) => product * values[0].length, 1);
    const points = size <= MAX_DESCRIBED_POINTS ? this.points() : [];
    const count = size <= MAX_DESCRIBED_POINTS ? points.length : `up to ${size}`;
    const swept = factors.length === 0 ? "" : ` over ${factors.flatMap(({ names }) => names).join(", ")}`;
    const head = `Study of ${this.title}: ${count} ${count === 1 ? "point" : "points"}${swept}`;
    return [head, ...setupLines(this.definition, points), "Run it with await ….run()"].join("\n");
  }

  /** The seed that the study's scenario states, if any. A function of the point must give all points the same one. */
  get statedSeed(): number | undefined {
    const { presets } = this.definition;
    if (presets?.seed !== undefined || presets?.seedAt === undefined) return presets?.seed;
    const [seed, ...others] = new Set(this.points().map(presets.seedAt));
    return others.length === 0 ? seed : undefined;
  }
}
