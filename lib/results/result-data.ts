/** The data of a finished sweep, from which tables, charts, and files are built. */

import type { Calibration } from "../core/spec/calibration.ts";
import type { SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import type { Dimension } from "../core/units.ts";
import type { Note, Warning } from "../core/warning.ts";
import type { CompareSpec } from "../measure/comparison/comparison.ts";
import type { ComputedMetrics } from "../measure/metrics/computed-metrics.ts";
import type { MeasureReference } from "../measure/metrics/metrics.ts";
import type { RunSettings } from "../measure/planning/options.ts";
import type { PointShape } from "../measure/planning/points.ts";
import type { OwnProtocol } from "../protocols/registry.ts";
import type { ClosedForm } from "./closed-forms.ts";
import type { Measurement } from "./measured/measurements.ts";
import type { StudyRow } from "./row.ts";
import type { FixedSetting } from "./setup.ts";
import type { MeasuredPoints } from "./unsimulated.ts";

/** Metadata about how a study was run: its settings, completeness, and timing. */
export interface RunFacts {
  /** False if the study stopped before all points finished. */
  readonly complete: boolean;
  /** Number of planned points, including unfinished ones. */
  readonly points: number;
  readonly settings: RunSettings;
  readonly measures: readonly MeasureReference[];
  /** The fixed settings. Absent unless the study comes from a scenario. */
  readonly setup?: readonly FixedSetting[];
  readonly calibrations?: readonly Calibration[];
  /** The equations that the user wrote, fitted constants, and the reasons why default models are missing. */
  readonly notes?: readonly Note[];
  /** The texts of `notes`. */
  readonly modelNotes?: readonly string[];
  /** The user's protocols as they were when the study ran. Absent if there are none. */
  readonly protocols?: readonly OwnProtocol[];
  /** The points that were measured, but not simulated. Absent without measurements. */
  readonly measuredPoints?: MeasuredPoints;
  /** The columns that `withColumn` added. */
  readonly columns?: ComputedMetrics;
  /** The formulas that `compareWith("derived")` gave the sweep. */
  readonly closedForms?: readonly ClosedForm[];
  readonly workers: number;
  readonly started: Date;
  readonly ended: Date;
  /** The `provenance.json` of a stored result. Exporting it again does not change how its numbers were produced. */
  readonly provenance?: object;
}

/** The subject of a sweep. Charts build systems between the swept points to evaluate the models there. */
export interface StudyDescription {
  readonly name: string;
  readonly title: string;
  readonly compared: readonly CompareSpec[];
  readonly units?: Readonly<Record<string, Dimension>>;
  unitOf(parameter: string): Dimension;
  systemAt(point: PointShape): SystemSpec;
  workloadAt(point: PointShape): WorkloadSpec;
  settingsAt?(point: PointShape): PointShape;
}

/** The fields of a `StudyResult`, without its methods. */
export interface ResultData {
  readonly study: StudyDescription;
  readonly rows: readonly StudyRow[];
  readonly facts: RunFacts;
  readonly measurements: readonly Measurement[];
  readonly mainMeasure: MeasureReference;
  readonly complete: boolean;
  readonly warnings: readonly Warning[];
  readonly assumptions: readonly string[];
}
