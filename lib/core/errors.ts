/**
 * Error classes for problems that a user can cause, and helpers that format their messages.
 *
 * Messages have the form `where: name must be X, got Y`. The prefix names the model, protocol, file, or
 * command, and the value is printed as the user would write it. Only this module knows that form: other code
 * reads the fields `where`, `line`, and `problem`. Scripts exit with code 1 on `DomainError` and `DataError`,
 * and with code 2 on `UsageError`.
 */

import damerauLevenshtein from "damerau-levenshtein";
import { belongsTo, synonym } from "./name-hints.ts";

/** Removes floating-point noise from a message, so that 3 · 0.05 prints as 0.15, not 0.15000000000000002. */
const withPlainNumbers = (message: string): string =>
  message.replace(/\d+\.\d{13,}/g, (text) => {
    const short = String(Number(Number(text).toPrecision(12)));
    return text.length - short.length > 6 ? short : text;
  });

/** Maximum number of stack frames. V8's default of 10 often ends before the user's own call. */
const MAX_FRAMES = 100;

/** The location of an error. If it has `where`, the error's message is only the problem. */
interface LocatedOptions extends ErrorOptions {
  readonly where?: string;
  readonly line?: number;
}

/** An error with a location, and with a stack trace that reaches the code that called the library. */
export class LocatedError extends Error {
  /** The model, protocol, command, or file that the message starts with. Empty if there is none. */
  declare readonly where: string;
  /** The line in that file. */
  declare readonly line: number | undefined;
  /** The message without its location. */
  declare readonly problem: string;

  constructor(message = "", options: LocatedOptions = {}) {
    const { where, line, problem } =
      options.where === undefined ? partsOf(message) : { ...options, problem: message };
    const prefix = `${options.where}${line === undefined ? "" : `:${line}`}: `;
    const limit = Error.stackTraceLimit;
    // Unlike an assignment, `Reflect.set` does not throw if `Error` is frozen.
    Reflect.set(Error, "stackTraceLimit", Math.max(limit, MAX_FRAMES));
    try {
      super(options.where === undefined ? message : prefix + message, options);
    } finally {
      Reflect.set(Error, "stackTraceLimit", limit);
    }
    // Like `message`, these are not enumerable, so that a printed error does not repeat them.
    for (const [key, value] of Object.entries({ where, line, problem }))
      Object.defineProperty(this, key, { value, writable: true, configurable: true });
  }
}

/** Splits a message that was given together with its location. */
function partsOf(message: string): Pick<LocatedError, "where" | "line" | "problem"> {
  const [prefix = "", where = "", line] = /^([^"\n]*?)(?::(\d+))?: /.exec(message) ?? [];
  return { where, line: line === undefined ? line : Number(line), problem: message.slice(prefix.length) };
}

/** Thrown if a value is out of range or parameters are inconsistent with each other. */
export class DomainError extends LocatedError {
  override readonly name = "DomainError";

  constructor(message = "", options?: LocatedOptions) {
    super(withPlainNumbers(message), options);
  }
}

/** Thrown if a value is requested from a model that has no steady state. */
export class UnstableError extends DomainError {}

/** Thrown if a run violates an invariant of its protocol, or contradicts a claim. */
export class ViolationError extends DomainError {
  readonly broken: { readonly kind: "invariant" | "claim"; readonly name: string };

  constructor(where: string, broken: ViolationError["broken"], must: string) {
    super(`${broken.kind} ${broken.name} ${must}`, { where });
    this.broken = broken;
  }
}

/** Thrown on an incorrect call, such as an unknown parameter, an unknown model, or a missing argument. */
export class UsageError extends LocatedError {
  override readonly name = "UsageError";
}

/** Thrown if a list or a range stands where one value belongs. */
export class SeveralValuesError extends UsageError {}

/** Thrown if a data file, notebook, or journal has invalid content. The message starts with `path:line:`. */
export class DataError extends LocatedError {
  override readonly name = "DataError";
}

/** Thrown if a run reaches a limit on events, queue length, or virtual time before it finishes. */
export class LimitError extends LocatedError {
  override readonly name = "LimitError";
}

/** Thrown if a run reaches its limit on events. */
export class EventLimitError extends LimitError {
  /** The simulated time that the run had reached, in seconds. */
  readonly reached: number;

  constructor(message: string, reached: number) {
    super(message);
    this.reached = reached;
  }
}

/**
 * Thrown if a run breaks a rule of the simulator itself, such as an audit. No result of that system can be trusted, so
 * no probe or search continues after it.
 */
export class EngineError extends LocatedError {
  override readonly name = "EngineError";
}

/** An error as plain data, which workers can send and journals can store. */
export type ErrorData = Readonly<Pick<Error, "name" | "message"> & Partial<Pick<ViolationError, "broken">>>;

/** The classes of the errors that a user's input can cause. */
export const USER_ERRORS = [UsageError, DataError, DomainError, EngineError];

/** The classes of the errors that reject a name or a value. */
export const REJECTIONS = [UsageError, DomainError];

type ErrorClass = new (...given: never[]) => Error;

/** Returns the result of `attempt`, or `fallback` if it throws an error of an expected class other than `EngineError`. */
export function orElse<Value, const Fallback>(
  expected: readonly ErrorClass[],
  fallback: Fallback,
  attempt: () => Value,
): Value | Fallback {
  try {
    return attempt();
  } catch (error) {
    const isExpected = expected.some((kind) => error instanceof kind);
    if (isExpected && !(error instanceof EngineError)) return fallback;
    throw error;
  }
}

/** Whether `attempt` ends without an error of an expected class. */
export const succeeds = (expected: readonly ErrorClass[], attempt: () => unknown): boolean =>
  orElse(expected, null, () => [attempt()]) !== null;

/** Whether an error rejects a name or a value. */
export const isRejection = (error: unknown): error is DomainError | UsageError =>
  REJECTIONS.some((kind) => error instanceof kind);

/** Returns the message of anything that was thrown. */
export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** Returns the message of anything that was thrown, without the location that Protolab's errors start with. */
export const problemOf = (error: unknown): string =>
  error instanceof LocatedError ? error.problem : messageOf(error);

/**
 * Formats a value for an error message, as the user would write it.
 *
 * Strings are quoted. Strings and JSON longer than 60 characters are truncated.
 */
export function show(value: unknown): string {
  if (typeof value === "string")
    return JSON.stringify(value.length > 60 ? `${value.slice(0, 57)}...` : value);
  if (typeof value === "bigint") return `${value}n`;
  if (Object.is(value, -0)) return "-0";
  if (value === null || typeof value !== "object") return String(value);
  if (typeof (value as { toString: unknown }).toString === "function" && !Array.isArray(value)) {
    const text = String(value);
    if (!text.startsWith("[object")) return text;
  }
  const json = JSON.stringify(value) ?? String(value);
  return json.length > 60 ? `${json.slice(0, 57)}...` : json;
}

/** Most characters of a name that are compared. The memory for a distance grows with the square of the length. */
const MAX_COMPARED = 100;

/** Returns the edit distance, counting a swap of adjacent characters as one edit. */
const editDistance = (a: string, b: string): number =>
  damerauLevenshtein(a.slice(0, MAX_COMPARED), b.slice(0, MAX_COMPARED)).steps;

/** Returns the known name that is closest to a misspelled one, or `undefined` if none is close. */
export function nearest(name: string, known: readonly string[]): string | undefined {
  let best: string | undefined;
  let least = Number.POSITIVE_INFINITY;
  for (const candidate of known) {
    const d = editDistance(name.toLowerCase(), candidate.toLowerCase());
    if (d < least) {
      least = d;
      best = candidate;
    }
  }
  return least <= Math.max(2, Math.floor(Math.min(name.length, MAX_COMPARED) / 3)) ? best : undefined;
}

/**
 * Throws if any of `names` is not in `known`.
 *
 * The message looks like `mm1: unknown parameter "lamda" (known: lambda, mu; did you mean lambda?)`. Names
 * such as `__proto__` and `constructor` get no special treatment.
 *
 * @throws UsageError for the first unknown name
 */
export function checkNames(
  where: string,
  what: string,
  names: Iterable<string>,
  known: readonly string[],
): void {
  for (const name of names) {
    if (known.includes(name)) continue;
    throw unknownName(where, what, name, known);
  }
}

/** Returns a `UsageError` for an unknown name, listing the known names and suggesting the closest one. */
export function unknownName(
  where: string,
  what: string,
  name: string,
  known: readonly string[],
  note?: string,
): UsageError {
  // JavaScript callers and JSON files can supply any value as a name.
  const near = typeof name === "string" ? (synonym(name, known) ?? nearest(name, known)) : undefined;
  return unknownNameError(
    where,
    what,
    name,
    known,
    [note, near && `did you mean ${near}?`].filter(Boolean).join("; ") || undefined,
  );
}

/**
 * Throws if an options object has an unknown key, and says so if the key belongs to a different call.
 *
 * The message looks like `raft: unknown parameter "nodes" (known: …; nodes belongs to network.lan({ nodes,
 * rtt }))`.
 *
 * @throws UsageError for the first unknown key
 */
export function checkKeys(where: string, what: string, given: object, known: readonly string[]): void {
  for (const name of Object.getOwnPropertyNames(given)) {
    if (known.includes(name)) continue;
    const elsewhere = synonym(name, known) === undefined ? belongsTo(name) : undefined;
    if (elsewhere === undefined) throw unknownName(where, what, name, known);
    throw unknownNameError(where, what, name, known, elsewhere);
  }
}

/**
 * Throws unless a nested option is an object whose keys are all known.
 *
 * The message looks like `workload: unknown option of clients[0] "reads" (known: at, share; …)`.
 *
 * @throws UsageError for the first unknown key
 * @throws DomainError if `given` is not an object
 */
export function checkNestedKeys(where: string, part: string, given: unknown, known: readonly string[]): void {
  if (given === null || typeof given !== "object" || Array.isArray(given))
    throw new DomainError(`${where}: ${part} must be { ${known.join(", ")} }, got ${show(given)}`);
  checkKeys(where, `option of ${part}`, given, known);
}

function unknownNameError(
  where: string,
  what: string,
  name: string,
  known: readonly string[],
  help: string | undefined,
): UsageError {
  const list = known.length === 0 ? "none" : shortList(String(name), known);
  return new UsageError(
    `${where}: unknown ${what} ${show(name)} (known: ${list}${help === undefined ? "" : `; ${help}`})`,
  );
}

/** If there are more known names than this, an error lists only the closest ones. */
const MAX_NAMES_LISTED = 30;
const CLOSEST_NAMES_LISTED = 8;

function shortList(name: string, known: readonly string[]): string {
  if (known.length <= MAX_NAMES_LISTED) return known.join(", ");
  const wanted = name.toLowerCase();
  const distanceTo = (one: string): number =>
    one.toLowerCase().includes(wanted) ? 0 : editDistance(wanted, one.toLowerCase());
  const nearby = known.map((one) => [distanceTo(one), one] as const).sort(([a], [b]) => a - b);
  return `${nearby
    .slice(0, CLOSEST_NAMES_LISTED)
    .map(([, one]) => one)
    .join(", ")} and ${known.length - CLOSEST_NAMES_LISTED} more`;
}
