/** The shape of `result.json`, as a reader gets it. */
import { sharedRow } from "../../core/settings/shared-settings.ts";
import type { Calibration } from "../../core/spec/calibration.ts";
import { type Dimension, dimensionOfSiUnit } from "../../core/units.ts";
import type { Note } from "../../core/warning.ts";
import type { RunSettings } from "../../measure/planning/options.ts";
import type { ClosedForm } from "../../results/closed-forms.ts";
import type { StudyRow } from "../../results/row.ts";
import type { FixedSetting } from "../../results/setup.ts";
import type { Tolerance } from "../../statistics/verdict.ts";
import type { ComparedMeasurement } from "../tables/table-lines.ts";
import type { Standalone } from "./standalone.ts";

export interface ResultFile {
  readonly study: string;
  readonly title: string;
  readonly complete: boolean;
  readonly points: number;
  readonly settings: Omit<RunSettings, "measures" | "warmUp" | "workers"> & {
    readonly measures: readonly string[];
    /** The rule in words. */
    readonly warmUp: string;
    /** Null for the default rule. */
    readonly warmUpRule: RunSettings["warmUp"];
  };
  /** True if the user named no metric. */
  readonly hasDefaultMeasures?: true;
  readonly setup?: readonly FixedSetting[];
  readonly calibrations?: readonly Calibration[];
  readonly closedForms?: readonly ClosedForm[];
  readonly modelNotes?: readonly string[];
  readonly notes: readonly Note[];
  readonly units: Readonly<Record<string, string>>;
  readonly compared: readonly {
    readonly model: string;
    readonly title: string;
    readonly label?: string;
    /** The user's equations. Absent for other models. */
    readonly text?: string;
    readonly latex?: string;
    readonly protocols?: readonly string[];
    readonly tolerance: Tolerance;
    readonly map: Readonly<Record<string, string>>;
    readonly tolerances: Readonly<Record<string, Tolerance>>;
  }[];
  readonly measurements?: readonly Partial<ComparedMeasurement>[];
  readonly measurementNotes?: readonly string[];
  readonly standalone: Standalone;
  readonly rows: readonly StudyRow[];
}

/** Returns the dimensions that a file states for its fixed and swept settings. */
export const statedDimensions = ({
  setup = [],
  units,
  rows,
  measurements,
}: Pick<ResultFile, "setup" | "units" | "rows" | "measurements">): Record<string, Dimension> =>
  Object.fromEntries([
    ...setup.map(({ name, unit }) => [
      name,
      unit === undefined ? (sharedRow(name)?.dimension ?? "one") : dimensionOfSiUnit(unit),
    ]),
    ...Object.keys((rows[0] ?? measurements?.[0])?.point ?? {}).map((name) => [
      name,
      dimensionOfSiUnit(units[name]),
    ]),
  ]);
