/** Defaults that a description of a system brings to its study. */
import type { CompareSpec } from "./estimation/comparison.ts";
import type { IdlePart } from "./idle-machines.ts";
import type { RunOptions } from "./options.ts";
import type { PointShape, PointValue } from "./points.ts";

/** Defaults that a scenario brings to its study. The study's own options and models replace them. */
export interface StudyPresets {
  /** Parameters that are swept before any others. */
  readonly axes: Readonly<Record<string, readonly PointValue[]>>;
  /** Returns the defaults for a sweep over these points. */
  at(points: readonly PointShape[]): {
    readonly run: Partial<RunOptions>;
    readonly compared: readonly CompareSpec[];
    /** Parts of the machines that the user did not state, and that are therefore not rejected if they are idle. */
    readonly machines: readonly IdlePart[];
  };
}
