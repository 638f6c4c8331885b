/**
 * The rules by which the linearizability checker interprets a history of method calls.
 *
 * As with `REGISTER_RULES`, mutation tests replace one rule at a time and must detect each change.
 */
import type { Call, Plain } from "../../semantics/semantics.ts";
import { Placeholder, type UnseenValues } from "../unseen-values.ts";
import type { CalledOperation } from "./call-search.ts";

export interface CallRules {
  /** Returns true if the call definitely took effect. */
  isDone(operation: CalledOperation): boolean;
  /** Returns true if the call got no reply but may have changed the state. False for read-only calls. */
  mayBeDone(operation: CalledOperation): boolean;
  /** Returns the earliest time at which the call can take effect, in seconds. */
  begins(operation: CalledOperation): number;
  /** Returns the latest time at which a completed call can take effect, in seconds. */
  ends(operation: CalledOperation): number;
  /**
   * Returns true if the result from the sequential specification matches the result that the client observed.
   * `unseen` holds placeholders for values that no client has observed yet, and a match may bind them to
   * values.
   */
  matchesResult(given: unknown, answer: Plain | undefined, unseen: UnseenValues): boolean;
  /**
   * Returns true if a call with this result cannot have changed the state. The search then need not try other
   * calls in this call's position.
   */
  changesNothing(call: Call, answer: Plain | undefined): boolean;
  /**
   * Returns a key that is equal for interchangeable calls. If several pending calls (calls with no reply)
   * have the same key, the search tries them only in the order in which they were invoked.
   */
  equivalenceKey(call: Call): string;
  /**
   * Returns the latest possible invocation time of a call whose argument is known to have taken effect before
   * time `end`.
   */
  latestInvocation(end: number): number;
  /**
   * Returns the memoization key of a search state, given the set of linearized calls and the object's state.
   */
  memo(order: string, state: string): string;
}

export const CALL_RULES: CallRules = {
  isDone: ({ outcome }) => outcome === "ok",
  mayBeDone: ({ outcome, call }) => outcome === "unknown" && !call.reads,
  begins: ({ invoked }) => invoked,
  ends: ({ completed }) => completed,
  matchesResult,
  changesNothing: (call, answer) => call.changesNothing(answer),
  equivalenceKey: (call) => (call.carries ? call.name : String(call)),
  latestInvocation: (end) => end,
  memo: (order, state) => `${order} ${state}`,
};

function matchesResult(a: unknown, b: Plain | undefined, unseen: UnseenValues): boolean {
  if (a === b) return true;
  if (a instanceof Placeholder) return unseen.resolve(a, b);
  if (a === null || b === null || typeof a !== "object" || typeof b !== "object") return false;
  if (Array.isArray(a) || Array.isArray(b))
    return (
      Array.isArray(a) &&
      Array.isArray(b) &&
      a.length === b.length &&
      a.every((part, i) => matchesResult(part, b[i], unseen))
    );
  const [left, right] = [a, b] as Readonly<Record<string, Plain | undefined>>[];
  const names = Object.keys(left);
  return (
    names.length === Object.keys(right).length &&
    names.every((name) => matchesResult(left[name], right[name], unseen))
  );
}
