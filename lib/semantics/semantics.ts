/**
 * Semantics: the sequential specification of a data type (Herlihy & Wing, ACM TOPLAS 12(3), 1990, §2.3). It
 * defines the calls that clients can make, and their correct results when executed one at a time.
 *
 * One definition serves all components. Workloads and random walks generate calls from it, replicas apply
 * them, the checker searches for an order that explains the results, and diagrams print them.
 *
 * To add built-in semantics, add an entry to `shipped.ts`. Workloads, commands, checkers, the manual's table,
 * and the tests in `linearizable-calls.test.ts` pick it up from there. Users add their own with
 * `defineSemantics`.
 */
import { checkNestedKeys, DomainError, show, UsageError } from "../core/errors.ts";
import type { RandomStream } from "../core/random/random.ts";
import type { SemanticsSpec } from "../core/spec/system.ts";

/** JSON-like data, used for the arguments, states, and results of calls. */
export type Plain =
  null | boolean | number | string | readonly Plain[] | { readonly [name: string]: Plain | undefined };

/** The request context from which a call's arguments are generated. */
export interface Asker {
  /** The operation's ID. It is unique within a run, so it can serve as a unique value to write. */
  readonly id: number;
  readonly client: number;
  /**
   * The simulation time, in seconds. A random walk has no clock, so this field then holds the number of
   * actions taken so far.
   */
  readonly time: number;
  /** Key selection for multi-key calls. */
  readonly keys?: KeySelection;
}

/** Describes how a multi-key call selects its keys. */
export interface KeySelection {
  /** Number of keys per call. */
  readonly size: number;
  /** Fraction of the keys that are read but not written. */
  readonly reads: number;
  /** Number of keys in the workload. */
  readonly count?: number;
  /** Samples a key from the workload's key distribution. */
  key(): number;
}

/** The definition of one kind of call, such as `add` on a counter. */
export interface CallRule<State> {
  /** A short description of the call and its result, for tables. */
  readonly meaning?: string;
  /**
   * True if the call is read-only, in which case protocols serve it as a read. Use a function if this depends
   * on the arguments.
   */
  readonly reads?: true | ((...given: never[]) => boolean);
  /**
   * True if a result of `null` or `false` means that the state is unchanged, as when a lock is already held.
   * This speeds up history checking.
   */
  readonly refuses?: true;
  /**
   * True if the call's only argument is an opaque value that is stored and returned but never inspected, such
   * as a log entry. This speeds up checking long histories.
   */
  readonly carries?: true;
  /**
   * Computes the call's result from the state after the call. If this is defined, results are not cached, and
   * a retry gets a result based on the current state.
   */
  answerFrom?(state: State): Plain;
  /** Generates the arguments for a client's call. If absent, the call has no arguments. */
  draw?(random: RandomStream, asker: Asker): readonly unknown[];
  /**
   * Returns the new state and the call's result. This function must be pure and must not modify `state`.
   *
   * If the state is unchanged, return the same object. The checker then tries fewer orders for calls whose
   * result is unknown.
   */
  apply(state: State, ...given: never[]): readonly [state: State, answer: Plain];
}

/** The definition of a data type, as passed to `defineSemantics`. */
export interface SemanticsDefinition<State> {
  /** A name made of letters, digits, and dashes, such as `seat-map`. */
  readonly name: string;
  /** The initial state of each key. */
  readonly initial: State;
  /** True if calls span multiple keys. All keys then share one state, and every operation has key 0. */
  readonly together?: true;
  /** The calls by name, such as `{ add: { draw: …, apply: … }, get: { reads: true, apply: … } }`. */
  readonly calls: Readonly<Record<string, CallRule<State>>>;
}

type AnyRule = Omit<CallRule<unknown>, "apply" | "reads" | "answerFrom"> & {
  readonly reads?: true | ((...given: readonly unknown[]) => boolean);
  answerFrom?(state: unknown): Plain;
  apply(state: unknown, ...given: readonly unknown[]): readonly [state: unknown, answer: Plain];
};

/** An invocation of a data type's call with its arguments, such as `add(3)`. */
export class Call {
  readonly semantics: Semantics;
  readonly name: string;
  readonly given: readonly unknown[];
  private readonly rule: AnyRule;

  constructor(semantics: Semantics, name: string, given: readonly unknown[]) {
    this.semantics = semantics;
    this.name = name;
    this.given = given;
    this.rule = semantics.ruleOf(name);
  }

  /** Whether the call is read-only. */
  get reads(): boolean {
    const { reads = false } = this.rule;
    return typeof reads === "function" ? reads(...this.given) : reads;
  }

  /** Returns whether the call, given its result, certainly left the state unchanged. */
  changesNothing(answer: Plain | undefined): boolean {
    return this.reads || (this.rule.refuses === true && (answer === null || answer === false));
  }

  /** Whether the call treats its argument as an opaque value. */
  get carries(): boolean {
    return this.rule.carries === true;
  }

  /** Whether `answerFrom` can compute the call's result from the state after the call. */
  get tellsFromState(): boolean {
    return this.rule.answerFrom !== undefined;
  }
  /**
   * Computes the call's result from the state after the call. Returns undefined if the call's definition has
   * no `answerFrom` function.
   */
  answerFrom(state: unknown): Plain | undefined {
    return this.rule.answerFrom?.(state);
  }

  /** Returns the new state and the result. A state of `undefined` means the initial state. */
  apply(state: unknown): readonly [state: unknown, answer: Plain] {
    return this.rule.apply(state === undefined ? this.semantics.initial : state, ...this.given);
  }

  /** Formats the call for diagrams and counterexamples, such as `add(3)`. */
  toString(): string {
    return `${this.name}(${this.given.map((part) => JSON.stringify(part)).join(", ")})`;
  }

  toJSON(): object {
    return { semantics: this.semantics.name, name: this.name, given: this.given };
  }
}

/** A data type's sequential specification: the calls that clients can make and their correct results. */
export class Semantics {
  readonly name: string;
  readonly initial: unknown;
  /** Whether calls span multiple keys, which then share one state. */
  readonly together: boolean;
  readonly calls: Readonly<Record<string, AnyRule>>;
  /** The serializable form, which is passed to workers and saved in files. */
  readonly spec: SemanticsSpec;
  private readonly reading: readonly string[];
  private readonly writing: readonly string[];

  constructor({ name, initial, together, calls }: SemanticsDefinition<unknown>, spec: SemanticsSpec) {
    this.name = name;
    this.initial = initial;
    this.together = together === true;
    this.calls = calls as unknown as Readonly<Record<string, AnyRule>>;
    this.spec = spec;
    const names = Object.keys(calls);
    this.reading = names.filter((call) => calls[call].reads !== undefined);
    this.writing = names.filter((call) => calls[call].reads !== true);
  }

  /** Whether any call can be read-only. */
  get canRead(): boolean {
    return this.reading.length > 0;
  }

  /**
   * Returns the definition of the named call.
   *
   * @throws UsageError if there is no such call
   */
  ruleOf(call: string): AnyRule {
    if (Object.hasOwn(this.calls, call)) return this.calls[call];
    throw new UsageError(
      `${this.name}: call must be ${Object.keys(this.calls).join(", ")}, got ${show(call)}`,
    );
  }

  /** Creates a call by name, as in `counter.call("add", 3)`. */
  call(name: string, ...given: readonly unknown[]): Call {
    return new Call(this, name, given);
  }

  /**
   * Generates a random call. If `reads` is true, the call is chosen uniformly from the read-only calls.
   * Otherwise, it is chosen from the calls that update the state. If the data type has no calls of the
   * requested kind, the other kind is used.
   */
  draw(reads: boolean, random: RandomStream, asker: Asker): Call {
    const names =
      (reads && this.reading.length > 0) || this.writing.length === 0 ? this.reading : this.writing;
    const name = names.length === 1 ? names[0] : names[random.integer(names.length)];
    return new Call(this, name, this.calls[name].draw?.(random, asker) ?? []);
  }
}

const CALL_FIELDS = ["meaning", "reads", "refuses", "carries", "answerFrom", "draw", "apply"];

/** Validates a definition, and throws at the first problem. */
export function checkDefinition(definition: SemanticsDefinition<unknown>): void {
  const where = "defineSemantics";
  if (definition === null || typeof definition !== "object")
    throw new UsageError(`${where}: definition must be { name, initial, calls }, got ${show(definition)}`);
  const { name, initial, calls } = definition;
  if (typeof name !== "string" || !/^[A-Za-z][A-Za-z0-9]*(?:-[A-Za-z0-9]+)*$/.test(name))
    throw new DomainError(
      `${where}: name must be letters, digits and dashes such as "seat-map", got ${show(name)}`,
    );
  if (initial === undefined)
    throw new DomainError(`${name}: the field initial must be the initial state of a key, got undefined`);
  if (calls === null || typeof calls !== "object" || Object.keys(calls).length === 0)
    throw new DomainError(`${name}: calls must be an object with at least one call, got ${show(calls)}`);
  for (const [call, rule] of Object.entries(calls)) {
    if (!/^\w+$/.test(call))
      throw new DomainError(`${name}: each call name must be a single word, got ${show(call)}`);
    checkNestedKeys(name, `calls.${call}`, rule, CALL_FIELDS);
    for (const part of ["apply", "draw"] as const)
      if (typeof rule?.[part] !== "function" && (part === "apply" || rule?.draw !== undefined))
        throw new DomainError(`${name}: ${part} of ${call} must be a function, got ${show(rule?.[part])}`);
  }
}
