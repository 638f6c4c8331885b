/**
 * Searches for a linearization of calls on an object with any sequential specification: an order that
 * respects real time and in which each call returns the result that was observed.
 *
 * The search is from J. M. Wing & C. Gong, J. Parallel and Distributed Computing 17, 1993. Dead ends are
 * memoized by state and set of calls, as in G. Lowe, "Testing for linearizability", Concurrency and
 * Computation: Practice and Experience 29(4), 2017.
 *
 * Calls are tried in order of completion, which is close to log order, so a typical history needs one pass.
 * Dead ends are recorded only on backtracking, so large states are rarely serialized.
 *
 * A *pending* call, one that got no reply, may take effect at any later time or never. It is tried only after
 * the completed calls. Identical pending calls are interchangeable, so they are tried in invocation order.
 * The problem is NP-complete (Gibbons & Korach 1997), so the search has a step limit.
 */
import type { CheckedOperation } from "../../core/history-types.ts";
import type { Call, Plain } from "../../semantics/semantics.ts";
import { UnseenValues } from "../unseen-values.ts";
import { CALL_RULES, type CallRules } from "./call-rules.ts";

/** An operation that invoked a method of an object, such as a counter or a queue. Its `value` is unused. */
export interface CalledOperation extends CheckedOperation {
  readonly call: Call;
  /** The result. Absent if there was no reply or the result is irrelevant. */
  readonly answer?: Plain;
}

/**
 * The result of the search for a linearization. On a violation, `by` is the completion time at which the
 * history first stops being linearizable.
 */
export type CallSearch =
  | { readonly verdict: "linearizable" | "unknown"; readonly steps: number }
  | { readonly verdict: "violation"; readonly steps: number; readonly by: number };

/**
 * Searches for a linearization of the calls on one key.
 *
 * @param steps maximum number of calls to try before returning `unknown`
 */
export function searchCalls(
  operations: readonly CalledOperation[],
  steps: number,
  rules: CallRules = CALL_RULES,
): CallSearch {
  const { begins, ends } = rules;
  const completed = operations
    .filter(rules.isDone)
    .sort((a, b) => ends(a) - ends(b) || begins(a) - begins(b));
  const pending = operations.filter(rules.mayBeDone).sort((a, b) => begins(a) - begins(b));
  return new Search(completed, pending, rules).run(steps);
}

class Search {
  /** Completed calls in order of completion, followed by pending calls in order of invocation. */
  private readonly all: readonly CalledOperation[];
  private readonly completedCount: number;
  private readonly rules: CallRules;
  /** Invocation time of each call, and completion time of each completed call. */
  private readonly begins: Float64Array;
  private readonly ends: Float64Array;
  /** Entry i is the earliest invocation time among the completed calls at index i and later. */
  private readonly beginsFrom: Float64Array;
  /** For each pending call, the index of the previous identical pending call, or −1. */
  private readonly previousIdentical: Int32Array;
  private readonly done: Uint8Array;
  /** Index of the first completed call that has not been linearized. */
  private low = 0;
  private state: unknown;
  /** The linearization so far. The parallel stacks below hold the search state before each call. */
  private readonly order: number[] = [];
  private readonly states: unknown[] = [];
  private readonly lows: number[] = [];
  private readonly marks: UnseenValues["mark"][] = [];
  private readonly unseen = new UnseenValues();
  /**
   * For each linearized call, whether the call left the state unchanged. Backtracking does not try other
   * calls in the position of such a call.
   */
  private readonly free: boolean[] = [];
  private hasBacktracked = false;
  /** Pending calls whose argument is an opaque value, grouped by method name. */
  private readonly carrying: Readonly<Record<string, readonly CalledOperation[]>>;
  /** Memoized dead ends, indexed by the length of the linearization. */
  private readonly deadEnds: (Map<string, (readonly number[])[]> | undefined)[] = [];

  constructor(completed: readonly CalledOperation[], pending: readonly CalledOperation[], rules: CallRules) {
    this.all = [...completed, ...pending];
    this.rules = rules;
    this.begins = Float64Array.from(this.all, rules.begins);
    this.ends = Float64Array.from(completed, rules.ends);
    this.completedCount = completed.length;
    this.done = new Uint8Array(this.all.length);
    this.beginsFrom = new Float64Array(completed.length + 1).fill(Number.POSITIVE_INFINITY);
    for (let i = completed.length - 1; i >= 0; i--)
      this.beginsFrom[i] = Math.min(this.begins[i], this.beginsFrom[i + 1]);
    this.previousIdentical = new Int32Array(this.all.length).fill(-1);
    this.carrying = Object.fromEntries(
      [...new Set(pending.filter(({ call }) => call.carries).map(({ call }) => call.name))].map((name) => [
        name,
        pending.filter(({ call }) => call.name === name),
      ]),
    );
    const last = new Map<string, number>();
    for (const [i, { call }] of pending.entries()) {
      const text = rules.equivalenceKey(call);
      this.previousIdentical[completed.length + i] = last.get(text) ?? -1;
      last.set(text, completed.length + i);
    }
  }

  run(steps: number): CallSearch {
    let taken = 0;
    let furthest = 0;
    let from = 0;
    while (this.low < this.completedCount) {
      const next = this.tryFrom(from);
      if (next >= 0) {
        if (++taken > steps) return { verdict: "unknown", steps };
        if (this.low > furthest) furthest = this.low;
        from = this.isKnownDeadEnd() ? this.backtrack() : 0;
        continue;
      }
      if (this.order.length === 0) return { verdict: "violation", steps: taken, by: this.ends[furthest] };
      this.recordDeadEnd();
      from = this.backtrack();
    }
    return { verdict: "linearizable", steps: taken };
  }

  /**
   * Linearizes the first eligible call at index `from` or later and returns its index, or −1 if there is
   * none.
   */
  private tryFrom(from: number): number {
    const { all, completedCount, begins, beginsFrom, done, previousIdentical } = this;
    const end = this.ends[this.low]; // Any call invoked after this time must follow call `low`.
    let i = Math.max(from, this.low);
    // Try the calls that leave the state unchanged first. This takes an extra pass over the calls, which pays
    // off only once the search has backtracked.
    if (this.hasBacktracked && from === 0)
      for (let j = i; j < completedCount && beginsFrom[j] <= end; j++)
        if (done[j] === 0 && begins[j] <= end && this.take(j, true)) return j;
    for (; i < completedCount && beginsFrom[i] <= end; i++)
      if (done[i] === 0 && begins[i] <= end && this.take(i)) return i;
    for (i = Math.max(i, completedCount); i < all.length && begins[i] <= end; i++)
      if (done[i] === 0 && (previousIdentical[i] < 0 || done[previousIdentical[i]] === 1) && this.take(i))
        return i;
    return -1;
  }

  /**
   * Appends call `i` to the linearization if possible. A completed call must return its observed result. A
   * pending call (one with no reply) must change the state.
   */
  private take(i: number, onlyNoOp = false): boolean {
    const { call, answer } = this.all[i];
    const { state, unseen, rules } = this;
    const { mark } = unseen;
    const isDone = i < this.completedCount;
    const applied = !isDone && call.carries ? this.withPlaceholder(call) : call;
    const [after, given] = applied.apply(state);
    const fits = isDone
      ? answer === undefined || rules.matchesResult(given, answer, unseen)
      : after !== state;
    const isNoOp = isDone && unseen.mark[1] === mark[1] && rules.changesNothing(call, answer);
    if (!fits || (onlyNoOp && !isNoOp)) {
      unseen.backTo(mark);
      return false;
    }
    this.marks.push(mark);
    this.free.push(isNoOp);
    this.order.push(i);
    this.states.push(state);
    this.lows.push(this.low);
    this.done[i] = 1;
    this.state = after;
    while (this.low < this.completedCount && this.done[this.low] === 1) this.low++;
    return true;
  }

  /**
   * Returns a copy of the call whose argument is a placeholder for a value that no client has observed yet.
   */
  private withPlaceholder({ semantics, name }: Call): Call {
    return semantics.call(
      name,
      this.unseen.create(this.carrying[name], this.rules.latestInvocation(this.ends[this.low])),
    );
  }

  /** Undoes the last linearized call. Returns the index from which to try alternatives. */
  private backtrack(): number {
    const i = this.order.pop() as number;
    this.state = this.states.pop();
    this.low = this.lows.pop() as number;
    this.unseen.backTo(this.marks.pop() as UnseenValues["mark"]);
    this.done[i] = 0;
    this.hasBacktracked = true;
    return this.free.pop() === true ? this.all.length : i + 1;
  }

  private recordDeadEnd(): void {
    const { length } = this.order;
    const deadEnds = this.deadEnds[length] ?? new Map<string, (readonly number[])[]>();
    this.deadEnds[length] = deadEnds;
    const { text, bounds } = this.key();
    const known = deadEnds.get(text);
    if (known === undefined) deadEnds.set(text, [bounds]);
    else known.push(bounds);
  }

  private isKnownDeadEnd(): boolean {
    const deadEnds = this.deadEnds[this.order.length];
    if (deadEnds === undefined) return false;
    const { text, bounds } = this.key();
    return deadEnds.get(text)?.some((known) => bounds.every((by, i) => by <= known[i])) === true;
  }

  /** Returns the memoization key: the set of linearized calls and the resulting state. */
  private key(): ReturnType<UnseenValues["key"]> {
    const { all, completedCount, beginsFrom, done, ends, low } = this;
    const beyond: number[] = [low];
    const end = low < completedCount ? ends[low] : 0;
    for (let i = low; i < completedCount && beginsFrom[i] <= end; i++) if (done[i] === 1) beyond.push(i);
    for (let i = completedCount; i < all.length; i++) if (done[i] === 1) beyond.push(i);
    const { text, bounds } = this.unseen.key(this.state);
    return { text: this.rules.memo(beyond.join(" "), text), bounds };
  }
}
