/**
 * Checks the four session guarantees, which apply to stores that are not linearizable.
 *
 * Source: D. B. Terry, A. J. Demers, K. Petersen, M. J. Spreitzer, M. M. Theimer & B. B. Welch, "Session
 * guarantees for weakly consistent replicated data", Parallel and Distributed Information Systems 1994, §3. A
 * session is one client that issues one operation at a time. Each guarantee requires, for certain pairs of
 * operations in a session, that the second one's value is not older than the first one's. Keys are checked
 * separately, so ordering across keys is not checked.
 *
 * If the caller supplies the store's version order, it defines "older." Otherwise, the checker adds each
 * guarantee's ordering constraints in turn, in the order of `SESSION_GUARANTEES`. A guarantee is violated if
 * its constraints contradict those accepted so far. After one violation, violations of later guarantees may
 * be missed.
 *
 * Failed writes and reads with no reply are ignored. A write with an unknown outcome need not be visible, but
 * if it is, it must follow its session's earlier operations.
 */
import { checkNames, DomainError } from "../core/errors.ts";
import { type CheckedOperation, NO_VALUE } from "../core/history-types.ts";
import { checkHistory } from "./check-history.ts";
import { describeOperation, inOrder } from "./linearizability/witness.ts";
import { contradiction } from "./value-order.ts";

/** The four session guarantees, in the order checked, each with a description of its violation. */
export const SESSION_GUARANTEES = {
  "monotonic reads": "a client read a value older than one that it had already read",
  "monotonic writes": "a client's write was ordered before one of its own earlier writes",
  "writes follow reads": "a client's write was ordered before a value that it had already read",
  "read your writes": "a client read a value older than one that it had already written",
} as const;

/** The name of a session guarantee, as a key of `SESSION_GUARANTEES`. */
export type SessionGuarantee = keyof typeof SESSION_GUARANTEES;

const NAMES = Object.keys(SESSION_GUARANTEES) as SessionGuarantee[];

/** The result of checking one session guarantee. */
export interface SessionVerdict {
  readonly guarantee: SessionGuarantee;
  /** False only if a violation was found. Vacuously true if `judged` is 0. */
  readonly holds: boolean;
  /** Number of operation pairs checked. If it is 0, the history does not exercise this guarantee. */
  readonly judged?: number;
  /** Present on a violation: operations on one key that demonstrate it, in order of invocation. */
  readonly witness?: { readonly key: number; readonly operations: readonly CheckedOperation[] };
}

/** Options for `sessionGuarantees`. */
export interface SessionOptions {
  /** The version order of each key, oldest first. Must include every value that was acknowledged or read. */
  readonly versions?: ReadonlyMap<number, readonly number[]>;
}

/** An ordering constraint from two operations of a session: `older` must precede `newer` in version order. */
export interface Constraint {
  readonly guarantee: SessionGuarantee;
  readonly older: number;
  readonly newer: number;
  readonly operations: readonly [CheckedOperation, CheckedOperation];
}

/**
 * Returns the index of an operation's value in version order: −1 for `NO_VALUE`, undefined if it is missing.
 */
type Position = (operation: CheckedOperation) => number | undefined;

/**
 * Checks a history against monotonic reads, monotonic writes, writes follow reads, and read your writes.
 *
 * @param history completed operations in any order, with unique written values. Each `client` is a session.
 * @throws DomainError if the history is empty or malformed, a client's operations overlap, a value is written
 *   to a key twice, or a value is missing from `versions`
 * @example
 * sessionGuarantees([{ id: 0, client: 1, kind: "write", key: 0, value: 5, invoked: 0, completed: 1, outcome: "ok" }, { id: 1, client: 1, kind: "read", key: 0, value: -1, invoked: 2, completed: 3, outcome: "ok" }]).filter((judged) => !judged.holds).map((judged) => judged.guarantee); // => ["read your writes"]
 */
export function sessionGuarantees(
  history: readonly CheckedOperation[],
  options: SessionOptions = {},
): readonly SessionVerdict[] {
  checkNames("sessions", "option", Object.keys(options), ["versions"]);
  checkHistory("sessions", history);
  checkUnique(history);
  const position = options.versions === undefined ? null : positionsOf(options.versions);
  const broken = new Map<SessionGuarantee, SessionVerdict>();
  const judged = new Map<SessionGuarantee, number>();
  for (const [key, constraints] of constraintsByKey(history, position, judged)) {
    for (const [guarantee, shown] of position === null
      ? unsatisfiable(constraints)
      : violatedByOrder(constraints, position)) {
      if (broken.has(guarantee)) continue;
      const operations = inOrder([...new Set(shown.flatMap((constraint) => constraint.operations))]);
      broken.set(guarantee, { guarantee, holds: false, witness: { key, operations } });
    }
  }
  return NAMES.map((guarantee) => ({
    ...(broken.get(guarantee) ?? { guarantee, holds: true }),
    judged: judged.get(guarantee) ?? 0,
  }));
}

/**
 * Formats the result for one session guarantee as text, including the operations that show any violation.
 *
 * @example
 * describeSession({ guarantee: "monotonic reads", holds: true }); // => "monotonic reads hold"
 */
export function describeSession({ guarantee, witness, judged }: SessionVerdict): string {
  if (judged === 0) return `${guarantee}: nothing to check`;
  if (witness === undefined) return `${guarantee} hold`;
  return [
    `key ${witness.key}: ${guarantee} violated: ${SESSION_GUARANTEES[guarantee]}`,
    ...witness.operations.map((operation) => `  ${describeOperation(operation)}`),
  ].join("\n");
}

function checkUnique(history: readonly CheckedOperation[]): void {
  const written = new Set<string>();
  for (const { kind, key, value } of history) {
    if (kind === "read") continue;
    if (written.has(`${key} ${value}`))
      throw new DomainError(`sessions: values of key ${key} must be unique, got ${value} twice`);
    written.add(`${key} ${value}`);
  }
}

function positionsOf(versions: ReadonlyMap<number, readonly number[]>): Position {
  const byKey = new Map<number, Map<number, number>>();
  for (const [key, values] of versions) byKey.set(key, new Map(values.map((value, i) => [value, i])));
  return ({ key, value }) => (value === NO_VALUE ? -1 : byKey.get(key)?.get(value));
}

/**
 * A session's latest read and latest write of a key. If the version order is known, these are instead the
 * read and the write with the newest values.
 */
interface Past {
  read: CheckedOperation | null;
  write: CheckedOperation | null;
}

function constraintsByKey(
  history: readonly CheckedOperation[],
  position: Position | null,
  judged: Map<SessionGuarantee, number>,
): Map<number, Constraint[]> {
  const addConstraint = (
    found: Constraint[],
    guarantee: SessionGuarantee,
    before: CheckedOperation | null,
    operation: CheckedOperation,
  ): void => {
    if (before === null) return;
    judged.set(guarantee, (judged.get(guarantee) ?? 0) + 1);
    const older = before.value;
    const newer = operation.value;
    if (older !== newer) found.push({ guarantee, older, newer, operations: [before, operation] });
  };
  const constraints = new Map<number, Constraint[]>();
  for (const operations of sessionsOf(history)) {
    const past = new Map<number, Past>();
    for (const operation of operations) {
      const isRead = operation.kind === "read";
      if (operation.outcome === "failed" || (isRead && operation.outcome === "unknown")) continue;
      if (position !== null && position(operation) === undefined) {
        if (operation.outcome === "unknown") continue; // The write never took effect.
        throw new DomainError(
          `sessions: versions of key ${operation.key} must include every value acknowledged or read, but ${operation.value} is missing`,
        );
      }
      const here = past.get(operation.key) ?? { read: null, write: null };
      past.set(operation.key, here);
      const found = constraints.get(operation.key) ?? [];
      constraints.set(operation.key, found);
      addConstraint(found, isRead ? "monotonic reads" : "writes follow reads", here.read, operation);
      addConstraint(found, isRead ? "read your writes" : "monotonic writes", here.write, operation);
      if (operation.outcome !== "ok") continue;
      if (isRead) here.read = newest(here.read, operation, position);
      else here.write = newest(here.write, operation, position);
    }
  }
  return constraints;
}

/**
 * Picks which of `before` and `operation` the session's later operations are compared with. If the version
 * order is known, picks the operation with the newer value. Otherwise, picks `operation`, because the
 * monotonic reads or monotonic writes guarantee already orders `operation` after `before`.
 */
function newest(
  before: CheckedOperation | null,
  operation: CheckedOperation,
  position: Position | null,
): CheckedOperation {
  if (before === null || position === null) return operation;
  return (position(before) as number) > (position(operation) as number) ? before : operation;
}

/** Groups operations by client, in order of invocation. Throws if a client's operations overlap. */
function sessionsOf(history: readonly CheckedOperation[]): CheckedOperation[][] {
  const sessions = new Map<number, CheckedOperation[]>();
  for (const operation of inOrder(history)) {
    const session = sessions.get(operation.client);
    if (session === undefined) {
      sessions.set(operation.client, [operation]);
      continue;
    }
    const before = session[session.length - 1];
    if (operation.invoked < before.completed) {
      throw new DomainError(
        `sessions: client ${operation.client} must do one operation at a time, got ${operation.id} invoked at ${operation.invoked} s before ${before.id} ended at ${before.completed} s`,
      );
    }
    session.push(operation);
  }
  return [...sessions.values()];
}

/** Returns, for each guarantee, the first constraint that the known version order violates. */
function violatedByOrder(
  constraints: readonly Constraint[],
  position: Position,
): Map<SessionGuarantee, Constraint[]> {
  const found = new Map<SessionGuarantee, Constraint[]>();
  for (const constraint of constraints) {
    const [before, after] = constraint.operations;
    if (found.has(constraint.guarantee)) continue;
    if ((position(before) as number) > (position(after) as number))
      found.set(constraint.guarantee, [constraint]);
  }
  return found;
}

/** Returns the guarantees that no version order can satisfy, each with a set of contradictory constraints. */
function unsatisfiable(constraints: readonly Constraint[]): Map<SessionGuarantee, readonly Constraint[]> {
  const found = new Map<SessionGuarantee, readonly Constraint[]>();
  let accepted: readonly Constraint[] = [];
  for (const guarantee of NAMES) {
    const own = constraints.filter((constraint) => constraint.guarantee === guarantee);
    const shown = contradiction(accepted, own);
    if (shown === null) accepted = [...accepted, ...own];
    else found.set(guarantee, shown);
  }
  return found;
}
