/** The types that give the study of a scenario its completions. */

import type { ColumnOptions } from "../analyses/sweep/read-column.ts";
import type { SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import type { PointFunctions } from "../measure/comparison/compare-spec.ts";
import type { ComparableModel, CompareOptions } from "../measure/comparison/comparison.ts";
import type { Axes, PointShape } from "../measure/planning/points.ts";
import type { AnyPoint } from "../views/plots/sweep-options.ts";
import type { Study, StudyDefinition } from "./study.ts";

/** The definition that `scenario` returns. */
export interface ScenarioDefinition<Settings> extends StudyDefinition<PointShape> {
  /** Builds the system, for experiments such as `runElections`. */
  readonly system: (point?: PointShape) => SystemSpec;
  readonly workload: (point?: PointShape) => WorkloadSpec;
  /** Carries the type of the settings to `study`. It has no value. */
  readonly settingTypes?: Settings;
}

/** A point of a scenario. Quantities are numbers in SI units, even if the sweep wrote them with a unit. */
export type SweptPoint<Name extends string> = AnyPoint & { readonly [Key in Name]?: AnyPoint[string] };

/** The values to sweep for each setting. `Name` captures the names. */
export type SettingAxes<Settings, Name extends string> = Axes<PointShape> & {
  readonly [Key in keyof Settings]?: readonly Settings[Key][] | undefined;
} & { readonly [Key in Name]?: unknown };

/** The study of a scenario. Editors complete its settings, and the swept names in its points. */
export interface ScenarioStudy<Settings, Swept extends string = never> extends Study<SweptPoint<Swept>> {
  sweep<Name extends keyof Settings & string>(
    axes: SettingAxes<Settings, Name>,
  ): ScenarioStudy<Settings, Swept | Name>;
  sweep(axes: Axes<AnyPoint>): ScenarioStudy<Settings, Swept>;
  zip<Name extends keyof Settings & string>(
    axes: SettingAxes<Settings, Name>,
  ): ScenarioStudy<Settings, Swept | Name>;
  zip(axes: Axes<AnyPoint>): ScenarioStudy<Settings, Swept>;
  withColumn(equations: string, options?: ColumnOptions): ScenarioStudy<Settings, Swept>;
  compareWith(
    given: ComparableModel | string,
    options?: CompareOptions<SweptPoint<Swept>>,
  ): ScenarioStudy<Settings, Swept>;
  compareWith(
    given: PointFunctions<SweptPoint<Swept>>,
    options?: CompareOptions<SweptPoint<Swept>>,
  ): ScenarioStudy<Settings, Swept>;
}

/** Like `NoInfer`, which the kernel's compiler lacks. */
type Uninferred<Type> = [Type][Type extends unknown ? 0 : never];

export type StudyOf<P extends PointShape, Settings> = keyof Settings extends never
  ? Study<P>
  : ScenarioStudy<Uninferred<Settings>>;
