/** Connects a study to the scenario that it was created from. */

import type { Calibration } from "../core/spec/calibration.ts";
import type { SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import type { CompareSpec } from "../measure/comparison/comparison.ts";
import type { IdlePart } from "../measure/planning/idle-machines.ts";
import type { ReadRunOptions, RunOptions } from "../measure/planning/options.ts";
import type { PointPlan } from "../measure/planning/plan.ts";
import type { GridFactor, PointShape, PointValue } from "../measure/planning/points.ts";
import type { Source } from "../results/origin.ts";
import type { FixedSetting } from "../results/setup.ts";
import type { StudyDefinition } from "./study-grid.ts";

/** A call to one of the methods of `Study`, described as data. */
export interface StudyQuestion {
  readonly method:
    | "run"
    | "size"
    | "sensitivity"
    | "difference"
    | "day"
    | "whereItHolds"
    | "crossover"
    | "best"
    | "perRequest"
    | "place"
    | "derive";
  /** The ranges or designs that were passed to the method. */
  readonly subject?: Readonly<Record<string, unknown>>;
  readonly options: object;
  /** The swept parameters. */
  readonly factors?: readonly GridFactor[];
  /**
   * The name of a `Study` method, such as "filter", that was called with a function or a model. Such a call
   * cannot be printed as a command or a script.
   */
  readonly unprintable?: string | undefined;
}

/** A system whose nodes may move to other sites of its network. */
export interface Unplaced {
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
  /** The sites that may get nodes. Defaults to all. */
  readonly sites?: readonly string[];
  /** The sites of the table that the network omits, because they get neither nodes nor clients. */
  readonly omitted?: readonly string[];
  /** False if the delay within a site applies only to clients. */
  readonly canShare?: boolean;
}

/** Defaults that a scenario supplies to its study. The study's own options and models override them. */
export interface StudyPresets {
  /** Parameters that are swept before any others. */
  readonly axes: Readonly<Record<string, readonly PointValue[]>>;
  /** Returns the names of the systems, once the user's own are registered under them. */
  systems?(): readonly string[];
  /** The seed that the scenario states, if any. */
  readonly seed?: number;
  /** Returns the seed that the scenario's function states at a point, if any. Absent without such a function. */
  readonly seedAt?: (point: PointShape) => number | undefined;
  /** Returns the defaults for a sweep over these points. */
  at(
    points: readonly PointShape[],
    seed?: number,
    measure?: RunOptions["measure"],
  ): {
    readonly run: ReadRunOptions;
    /** Chooses the default models, in steps. */
    models(): Generator<void, readonly CompareSpec[]>;
    /** See `defaultMachines`. */
    readonly machines: readonly IdlePart[];
  };
  /** Returns the hardware that has the scenario's defaults at all points. It is accepted even if it has no effect. */
  defaultMachines?(points: readonly PointShape[]): readonly IdlePart[];
  /** Returns the settings that the user stated or computed for a point. */
  stated?(point: PointShape): PointShape;
  /** Returns the same scenario with further fixed settings and fitted costs, which replace its own. */
  with?(settings: PointShape, fits?: readonly Calibration[]): StudyDefinition<PointShape>;
  /** Whether a point has a crash by default, which these metrics do not need. */
  hasNeedlessCrash?(point: PointShape, metrics: readonly string[]): boolean;
  /** Whether trial runs show that a setting takes only whole numbers. */
  isCount?(name: string): boolean;
  /** Whether building a point's workload measures the system's capacity. */
  needsCapacities?(point: PointShape): boolean;
  /** Says why no default model predicts a metric at a point. */
  whyNoModel?(at: Pick<PointPlan, "point" | "system" | "workload">, metric: string): string;
  /**
   * Returns the default options for any method other than `run`. `point` is one of the points to be
   * simulated.
   */
  optionsFor(question: StudyQuestion, point: PointShape): object;
  /**
   * Returns the settings that are fixed at these points.
   *
   * @param varied further settings that vary, which the points do not show
   */
  setup?(points: readonly PointShape[], varied?: readonly string[]): readonly FixedSetting[];
  /** Returns the settings of named points, including those of the points themselves. */
  setupOfDesigns?(designs: Readonly<Record<string, PointShape>>): readonly FixedSetting[];
  /** Returns the settings that give named points one workload, if their systems' defaults differ. */
  loadOfDesigns?(designs: Readonly<Record<string, PointShape>>): PointShape;
  /** Builds the system at a point for `place`. */
  unplaced?(point: PointShape, excluded?: readonly string[]): Unplaced;
  /** Returns the shell command and the script that reproduce a call. */
  source(question: StudyQuestion): Source;
}
