/** The columns of the table of shared settings, and the domains that several rows have. */
import type { Dimension } from "../../units.ts";
import type { NumberParameter } from "../numbers.ts";

/** Declares a shared setting. The bounds of a number are in SI units. */
export interface SharedRow extends Pick<NumberParameter, "integer" | "min" | "above" | "max" | "below"> {
  readonly meaning: string;
  /** The default, in command-line syntax. Absent if there is none. */
  readonly default?: string;
  /** Present if the setting is a number. */
  readonly dimension?: Dimension;
  /** Whether a distribution may replace the number. */
  readonly varies?: true;
  readonly choices?: readonly string[];
  /** Present if the setting lists several items. It gives the dimension of those that are numbers. */
  readonly listOf?: Dimension;
  /** Whether the setting may give a value for each of several names, as in `Tokyo=2,London=1`. */
  readonly byName?: true;
  /** Whether the value may be the path of a file. */
  readonly readsFile?: true;
  /** Other ways to state the same thing. Stating this setting cancels those of a testbed or a protocol. */
  readonly replaces?: readonly string[];
  /** The option of `cpu` that holds the value. Scenarios, products, and `cpu` itself then pass it on. */
  readonly cpu?: string;
  /** Present if `machine` may set it for single nodes. It names the part of the machine. */
  readonly perNode?: "cpu" | "disk" | "link";
  /**
   * Whether a protocol's own setting of the same name takes precedence. Every new setting needs this, so that
   * users' protocols keep working.
   */
  readonly shadowable?: true;
  /** Whether the setting decides most results, so that a result states it even at its default. */
  readonly decisive?: true;
}

export type Rows = Readonly<Record<string, SharedRow>>;

export const COUNT = { dimension: "one", integer: true, min: 1 } as const;
export const FRACTION = { dimension: "one", min: 0, max: 1 } as const;
export const PERIOD = { dimension: "time", above: 0 } as const;
export const DURATION = { dimension: "time", min: 0, varies: true, readsFile: true } as const;
