/**
 * Backtracking search for a schedule that explains all reads, for histories with an unknown version order.
 *
 * The problem is NP-complete (C. H. Papadimitriou, "The serializability of concurrent database updates", JACM
 * 26(4), 1979), so the search has a step limit. Under serializability, each transaction executes at a single
 * instant. Under snapshot isolation, it reads at one instant and writes at a later one, and overlapping
 * transactions must not write the same key.
 *
 * The search prunes in two ways: it never overwrites a version that has yet to be read, and it memoizes dead
 * ends.
 */
import { type CheckedTransaction, NO_VALUE } from "../../core/history-types.ts";
import type { IsolationRules } from "./rules.ts";

/** Constraints on a schedule. */
export interface ScheduleOptions {
  /**
   * If true, each transaction executes at a single instant. Otherwise, it has separate start and commit
   * points.
   */
  readonly serial: boolean;
  /** Whether the schedule must respect real-time order. */
  readonly strict: boolean;
  readonly steps: number;
}

/** The search result. `none` means that the search was exhaustive and found no valid schedule. */
export interface Schedule {
  readonly found: "order" | "none" | "unknown";
  readonly steps: number;
}

/** The externally visible reads and writes of a transaction, as (key, value) pairs. */
interface Task {
  readonly invoked: number;
  readonly ended: number;
  /**
   * The transaction's reads of keys that it had not yet written. Null if it read two different versions of
   * one key.
   */
  readonly reads: readonly (readonly [key: number, value: number])[] | null;
  readonly writes: readonly (readonly [key: number, value: number])[];
  readonly replaced: readonly (readonly [key: number, value: number])[];
}

function taskOf(transaction: CheckedTransaction, rules: IsolationRules): Task {
  const reads = new Map<number, number>();
  const writes = new Map<number, number>();
  const replaced: [number, number][] = [];
  let isRepeatable = true;
  for (const access of transaction.accesses) {
    const { kind, key, value } = access;
    if (kind === "write") {
      if (access.replaced !== undefined && !writes.has(key)) replaced.push([key, access.replaced]);
      writes.set(key, value);
    } else if (!writes.has(key)) {
      isRepeatable &&= (reads.get(key) ?? value) === value;
      reads.set(key, value);
    }
  }
  const { invoked } = transaction;
  const ended = rules.ended(transaction);
  return { invoked, ended, reads: isRepeatable ? [...reads] : null, writes: [...writes], replaced };
}

const IDLE = 0;
const OPEN = 1;
const DONE = 2;

/** Kinds of moves, in the order tried: run a transaction atomically, commit an open one, or begin one. */
const MOVES = ["whole", "end", "begin"] as const;

/** An applied move, with the overwritten values that are needed to undo it. */
interface AppliedMove {
  readonly at: number;
  readonly move: (typeof MOVES)[number];
  readonly before: readonly (readonly [key: number, value: number])[];
}

class Search {
  private readonly tasks: readonly Task[];
  private readonly options: ScheduleOptions;
  private readonly rules: IsolationRules;
  private readonly state: Uint8Array;
  private readonly store = new Map<number, number>();
  /**
   * For each version, keyed by `"key value"`, the number of remaining reads and overwrites that require it.
   */
  private readonly needed = new Map<string, number>();
  private readonly deadEnds = new Set<string>();
  /** Index of the first unfinished transaction, in order of completion. */
  private first = 0;
  private steps = 0;

  constructor(transactions: readonly CheckedTransaction[], options: ScheduleOptions, rules: IsolationRules) {
    this.tasks = transactions.map((one) => taskOf(one, rules)).sort((a, b) => a.ended - b.ended);
    this.options = options;
    this.rules = rules;
    this.state = new Uint8Array(this.tasks.length);
    for (const { reads, replaced } of this.tasks) this.need([...(reads ?? []), ...replaced], 1);
  }

  run(): Schedule {
    const { tasks } = this;
    if (tasks.some(({ reads }) => reads === null)) return { found: "none", steps: 0 };
    const made: AppliedMove[] = [];
    // Moves are numbered. `next` is the first one that has not been tried from the current state.
    let next = 0;
    while (this.first < tasks.length) {
      const move = this.firstMove(next);
      if (this.steps > this.options.steps) return { found: "unknown", steps: this.steps };
      if (move !== null) {
        made.push(this.applyMove(move));
        next = this.isKnownDeadEnd() ? Number.POSITIVE_INFINITY : 0;
        continue;
      }
      if (next !== Number.POSITIVE_INFINITY) this.deadEnds.add(this.encodeState());
      const last = made.pop();
      if (last === undefined) return { found: "none", steps: this.steps };
      this.undo(last);
      next = this.numberOf(last.at, last.move) + 1;
    }
    return { found: "order", steps: this.steps };
  }

  private numberOf = (at: number, move: AppliedMove["move"]): number =>
    MOVES.indexOf(move) * this.tasks.length + at;

  /** Returns the first legal move whose number is at least `from`, or null. */
  private firstMove(from: number): Pick<AppliedMove, "at" | "move"> | null {
    const { length } = this.tasks;
    const kinds = this.options.serial ? 1 : MOVES.length;
    for (let number = from; number < kinds * length; number++) {
      const at = number % length;
      if (at < this.first) {
        number += this.first - at - 1;
        continue;
      }
      const move = MOVES[Math.floor(number / length)];
      if (++this.steps > this.options.steps) return null;
      if (this.state[at] === (move === "end" ? OPEN : IDLE) && this.isPossible(at, move)) return { at, move };
    }
    return null;
  }

  private isPossible(at: number, move: AppliedMove["move"]): boolean {
    const { invoked, reads, writes, replaced } = this.tasks[at];
    if (move !== "end") {
      if (this.options.strict && this.isEarly(at, invoked)) return false;
      if (!(reads ?? []).every(([key, value]) => this.valueOf(key) === value)) return false;
    }
    if (move === "begin") return true;
    if (!replaced.every(([key, value]) => this.valueOf(key) === value)) return false;
    const own = [...(move === "whole" ? (reads ?? []) : []), ...replaced];
    const isFree = ([key]: readonly [number, number]): boolean => {
      const value = this.valueOf(key);
      const mine = own.filter(([other, version]) => other === key && version === value).length;
      return (this.needed.get(`${key} ${value}`) ?? 0) <= mine;
    };
    return writes.every(isFree) && (this.options.serial || !this.overlaps(at));
  }

  /** Returns true if an unfinished transaction must precede this one in real time. */
  private isEarly(at: number, invoked: number): boolean {
    const other = this.first === at ? this.nextUnfinished(at + 1) : this.first;
    return other < this.tasks.length && this.rules.precedes(this.tasks[other].ended, invoked);
  }

  private nextUnfinished(from: number): number {
    let at = from;
    while (at < this.tasks.length && this.state[at] === DONE) at++;
    return at;
  }

  /**
   * Returns true if another open transaction writes a key that transaction `at` also writes. The two
   * transactions could not both commit.
   */
  private overlaps(at: number): boolean {
    const keys = new Set(this.tasks[at].writes.map(([key]) => key));
    return this.tasks.some(
      ({ writes }, other) =>
        other !== at && this.state[other] === OPEN && writes.some(([key]) => keys.has(key)),
    );
  }

  private applyMove({ at, move }: Pick<AppliedMove, "at" | "move">): AppliedMove {
    const { reads, writes, replaced } = this.tasks[at];
    if (move !== "end") this.need(reads ?? [], -1);
    if (move === "begin") {
      this.state[at] = OPEN;
      return { at, move, before: [] };
    }
    this.need(replaced, -1);
    const before = writes.map(([key]) => [key, this.valueOf(key)] as const);
    for (const [key, value] of writes) this.store.set(key, value);
    this.state[at] = DONE;
    this.first = this.nextUnfinished(this.first);
    return { at, move, before };
  }

  private undo({ at, move, before }: AppliedMove): void {
    const { reads, replaced } = this.tasks[at];
    this.state[at] = move === "end" ? OPEN : IDLE;
    if (move !== "end") this.need(reads ?? [], 1);
    if (move === "begin") return;
    this.need(replaced, 1);
    for (const [key, value] of before) this.store.set(key, value);
    this.first = Math.min(this.first, at);
  }

  private need(versions: Task["replaced"], by: number): void {
    for (const [key, value] of versions)
      this.needed.set(`${key} ${value}`, (this.needed.get(`${key} ${value}`) ?? 0) + by);
  }

  private valueOf = (key: number): number => this.store.get(key) ?? NO_VALUE;

  /**
   * Returns true if the current search state is a known dead end. Encoding the state is costly, so it is
   * skipped while no dead end has been recorded.
   */
  private isKnownDeadEnd = (): boolean => this.deadEnds.size > 0 && this.deadEnds.has(this.encodeState());

  private encodeState(): string {
    this.steps += this.tasks.length;
    const held = [...this.store].filter(([, value]) => value !== NO_VALUE).sort(([a], [b]) => a - b);
    return `${this.state.join("")} ${held.join(" ")}`;
  }
}

/** Searches for a valid schedule of committed transactions. */
export const searchSchedule = (
  transactions: readonly CheckedTransaction[],
  options: ScheduleOptions,
  rules: IsolationRules,
): Schedule => new Search(transactions, options, rules).run();
