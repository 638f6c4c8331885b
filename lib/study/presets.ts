/** The link between a study and the scenario that it was made from. */
import type { CompareSpec } from "./estimation/comparison.ts";
import type { IdlePart } from "./idle-machines.ts";
import type { RunOptions } from "./options.ts";
import type { GridFactor, PointShape, PointValue } from "./points.ts";
import type { Source } from "./results/origin.ts";

/** One call of a method of `Study`, as data. */
export interface StudyQuestion {
  readonly method: "run" | "size" | "sensitivity" | "difference" | "day";
  /** The method's ranges or designs. */
  readonly subject?: Readonly<Record<string, unknown>>;
  readonly options: object;
  /** The swept parameters. */
  readonly factors?: readonly GridFactor[];
  /** A method that was given a function or a model, which cannot be printed: "filter". */
  readonly unprintable?: string | undefined;
}

/** Defaults that a scenario brings to its study. The study's own options and models replace them. */
export interface StudyPresets {
  /** Parameters that are swept before any others. */
  readonly axes: Readonly<Record<string, readonly PointValue[]>>;
  /** The seed that the scenario states, if any. */
  readonly seed?: number;
  /** Returns the defaults for a sweep over these points. */
  at(
    points: readonly PointShape[],
    seed?: number,
  ): {
    readonly run: Partial<RunOptions>;
    readonly compared: readonly CompareSpec[];
    /** Parts of the machines that the user did not state, and that are therefore not rejected if they are idle. */
    readonly machines: readonly IdlePart[];
  };
  /** Returns the default options of any method but `run`. `point` is one of the points that it will simulate. */
  optionsFor(question: StudyQuestion, point: PointShape): object;
  /** Returns the command and the program that repeat a question. */
  source(question: StudyQuestion): Source;
}
