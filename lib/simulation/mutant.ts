/**
 * Classifies a mutant: a known bug that is injected into a correct protocol to test the checkers. A mutant
 * replaces one of the protocol's `rules`. It is never an `if` inside the protocol.
 *
 * - `safety`: some checker must detect it.
 * - `liveness`: it never causes a wrong decision, but it stops progress.
 * - `scripted`: it is so rarely triggered that only a scripted scenario exposes it.
 * - `equivalent`: no run can distinguish it from the correct protocol.
 */
import type { SemanticsSpec } from "../core/spec/system.ts";
import type { AnyProtocol } from "./protocol.ts";

export type MutantClass = "safety" | "liveness" | "scripted" | "equivalent";

/** A protocol with one known bug injected. */
export interface Mutant {
  /** Short identifier from the literature or from Protolab's own list, such as `R1` or `P6`. */
  readonly id: string;
  /** Descriptive name, such as `commit-prior-term`. */
  readonly name: string;
  /** Citation for the rule that the mutant breaks. */
  readonly source: string;
  readonly kind: MutantClass;
  /** Why an `equivalent` mutant is undetectable, or why random testing misses a `scripted` one. */
  readonly reason?: string;
  readonly protocol: AnyProtocol;
  /** Non-default settings to use when searching for the bug. */
  readonly settings?: Readonly<Record<string, number | boolean | string>>;
  /** The kind of calls that clients make during the search. Defaults to reads and writes. */
  readonly semantics?: SemanticsSpec;
  /** Cluster size for the search. Defaults to 3. */
  readonly nodes?: number;
  /** Name of the scenario that exposes the bug. */
  readonly scenario?: string;
}
