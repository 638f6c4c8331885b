/** The closed forms of a sweep, as plain data. */

export interface ClosedSymbol {
  /** The name in the equations' text. */
  readonly name: string;
  readonly tex: string;
  readonly meaning: string;
  /** The value or the range of a setting, such as `3 to 7`. Empty for a symbol that an equation defines. */
  readonly range: string;
}

/** The formulas that were derived for the points of a sweep that have the same structure. */
export interface ClosedForm {
  /** The system, and the swept settings that tell these points from the others. */
  readonly title: string;
  /** The ID under which rows compare the formulas. Null if there are none. */
  readonly model: string | null;
  /** The equations, one on each line, in the syntax of `formula`. */
  readonly text: string;
  /** The equations as an `aligned` environment that fits one column of a paper. */
  readonly latex: string;
  readonly symbols: readonly ClosedSymbol[];
  /** The metrics that the equations define. */
  readonly metrics: readonly string[];
  /** Sentences that say which formulas are missing, and why. */
  readonly missing: readonly string[];
}
