/** Applies single rules to hand-made runs. */

import { findingsOf } from "./diagnose.ts";
import { evidenceOf } from "./evidence.ts";
import type { Finding, Rule } from "./rule.ts";
import type { LoadState, Runs } from "./state.ts";

export const findings =
  (...rules: readonly Rule[]) =>
  (runs: Runs, state?: LoadState): Finding[] =>
    rules.flatMap((rule) => findingsOf(rule, evidenceOf(runs), state));

/** Returns a function that gives the first message of some rules, or null. */
export const message =
  (...rules: readonly Rule[]) =>
  (runs: Runs): string | null =>
    findings(...rules)(runs)[0]?.message ?? null;
