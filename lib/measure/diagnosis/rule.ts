/** The form of a rule of the diagnosis. */
import type { WarningCode, WarningDetails } from "../../core/warning-codes.ts";
import type { Evidence } from "./evidence.ts";
import type { Regime } from "./regime.ts";
import type { LoadState, Steadiness } from "./state.ts";

export interface Finding extends WarningDetails, Omit<Steadiness, "state" | "reason"> {
  readonly message: string;
  /** Follows the message. For runs that are too short, it defaults to the way to lengthen them. */
  readonly advice?: string;
}

/** What a check found: a message, a finding, a list of them, or a falsy value for nothing. */
export type Found = string | Finding | false | null | undefined | readonly Found[];

export interface Rule {
  /** Its row in `warning-codes.ts` has the scope, the caption, and the effect on a verdict. */
  readonly code: WarningCode;
  readonly regimes: readonly Regime[];
  /**
   * - A state: the first such rule with a finding decides the point's state.
   * - `lengthen`: the point is unsettled while its runs can grow, and otherwise in doubt.
   * - `doubt`: a point that has means gets a warning. Only the first finding of each code counts.
   * - `warn`: each finding is a warning, in any state.
   */
  readonly effect: LoadState | "lengthen" | "doubt" | "warn";
  /** @param state is final for the effects `doubt` and `warn` */
  check(evidence: Evidence, state: LoadState): Found;
}

export const findingsIn = (found: Found): Finding[] =>
  [found as string | Finding]
    .flat()
    .filter(Boolean)
    .map((one) => (typeof one === "string" ? { message: one } : one));

/** Joins a finding and its advice. A caption states only the first. */
export const advising = (finding: string, advice: string, details?: WarningDetails): Finding => ({
  message: `${finding}; ${advice}`,
  finding,
  ...details,
});
