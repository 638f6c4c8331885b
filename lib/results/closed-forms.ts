/** The closed forms of a sweep, as plain data. */
import type { ItemList } from "../formula/item-list.ts";

export interface ClosedSymbol {
  /** The name in the equations' text. */
  readonly name: string;
  readonly tex: string;
  readonly meaning: string;
  /** The value or the range of a setting, such as `3 to 7`. Empty for a symbol that an equation defines. */
  readonly range: string;
  /** For a symbol that the setup determines, its values and the swept settings that have them, such as `13 ms at nodes=3`. */
  readonly values?: readonly string[];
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
  /** The equations with a count that has no exact form. They are written with ≈. */
  readonly approximate?: readonly string[];
  /** The constants that were fitted to probes, with their values. */
  readonly fitted?: Readonly<Record<string, number>>;
  /** The steps of a request and the work of each role, which the equations add up. Absent if requests wait for timers. */
  readonly items?: ItemList;
  /** The metrics that the equations define. */
  readonly metrics: readonly string[];
  /** Sentences that say which formulas are missing, and why. */
  readonly missing: readonly string[];
}
