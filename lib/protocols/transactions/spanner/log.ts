/**
 * The replicated state machine of a Spanner group. It holds the current leader's token, the timestamped
 * versions of each key, and the two-phase commit state. It runs on any built-in log protocol.
 *
 * Each entry carries its leader's fencing token and has no effect once another leader has taken over. A
 * leader can therefore keep its locks in memory. If its entry takes effect, the locks were still valid.
 *
 * The state also records the end of the leader's lease. The next leader assigns only later timestamps
 * (disjoint leases; Corbett et al., OSDI 2012, §4.1.1).
 */
import { type Plain, Semantics } from "../../../semantics/semantics.ts";
import { SharedArray } from "../../../semantics/shared-array.ts";
import type { NodeId } from "../../../simulation/protocol.ts";

export interface Version {
  readonly at: number;
  readonly value: number;
}

/** A key that a transaction has locked. */
export interface LockedKey {
  readonly key: number;
  readonly writes: boolean;
}

/** Returns the keys that a transaction writes. */
export const writtenKeys = (touched: readonly LockedKey[]): number[] =>
  touched.filter(({ writes }) => writes).map(({ key }) => key);

/** A record about one attempt of a transaction. Groups keep these in arrays, which are cheap to copy. */
interface AttemptRecord {
  readonly attempt: number;
}

/** A participant's prepare record, with its prepare timestamp (`at`) and the coordinator group. */
export interface PrepareRecord extends AttemptRecord {
  readonly at: number;
  readonly touched: readonly LockedKey[];
  readonly coordinator: number;
}

/** A commit that some participant groups may not have logged yet. */
export interface OpenCommit extends AttemptRecord {
  readonly at: number;
  readonly to: readonly number[];
}

export interface GroupState {
  /** Highest entry ID so far. */
  readonly last: number;
  /** Fencing token of the current leader, or 0 before the first leader. */
  readonly token: number;
  /** End of the previous leader's lease. The current leader must assign later timestamps. */
  readonly floor: number;
  readonly until: number;
  readonly versions: SharedArray<readonly Version[]>;
  readonly promised: readonly PrepareRecord[];
  readonly open: readonly OpenCommit[];
}

/** A command in a group's log. */
export type Command =
  | { readonly what: "reign" }
  | { readonly what: "lease" }
  | ({ readonly what: "promise" } & PrepareRecord)
  | {
      readonly what: "commit";
      readonly attempt: number;
      readonly at: number;
      readonly writes: readonly number[];
      readonly to: readonly number[];
    }
  /** Applies the coordinator's decision at a participant. `at` is the commit timestamp, or 0 to abort. */
  | { readonly what: "settle"; readonly attempt: number; readonly at: number }
  /** The coordinator's decision to abort, with the client and participants to notify. */
  | {
      readonly what: "deny";
      readonly attempt: number;
      readonly client: NodeId | null;
      readonly to: readonly number[];
    };

export interface Entry {
  readonly command: Command;
  readonly id: number;
  readonly token: number;
  /** End of the leader's lease, as a timestamp. */
  readonly until: number;
  /** Commits that all participants have logged, and that can be garbage-collected. */
  readonly finished: readonly number[];
}

const UNWRITTEN: readonly Version[] = [{ at: Number.NEGATIVE_INFINITY, value: -1 }];
export const EMPTY: GroupState = {
  last: 0,
  token: 0,
  floor: 0,
  until: 0,
  versions: new SharedArray(UNWRITTEN),
  promised: [],
  open: [],
};

/** Number of versions kept per key. A read that needs an older version restarts its transaction. */
const MAX_VERSIONS = 1 << 5;

/**
 * Looks up a transaction attempt's commit timestamp in the stored versions of a key that the attempt writes.
 * `since` is a lower bound on that timestamp.
 * @returns the timestamp, null if the attempt did not commit, or NaN if versions newer than `since` have been
 *   discarded
 */
export function committedAt(
  { versions }: GroupState,
  attempt: number,
  key: number,
  since: number,
): number | null {
  const kept = versions.get(key);
  const own = kept.find(({ value }) => value === attempt);
  return own?.at ?? (kept[0].at > since ? Number.NaN : null);
}

/**
 * Returns the version of a key that is visible at a timestamp, or null if that version has been discarded.
 */
export function versionAt({ versions }: GroupState, key: number, at: number): Version | null {
  const kept = versions.get(key);
  for (let index = kept.length - 1; index >= 0; index--) if (kept[index].at <= at) return kept[index];
  return null;
}

function withWrites(
  versions: GroupState["versions"],
  keys: readonly number[],
  at: number,
  value: number,
): GroupState["versions"] {
  const version = { at, value };
  return keys.reduce((all, key) => {
    const kept = all.get(key);
    const next = kept.slice(kept.length < MAX_VERSIONS ? 0 : 1);
    next.push(version);
    return all.with(key, next);
  }, versions);
}

/** Returns an attempt's record, or undefined if it has none. */
export const recordOf = <T extends AttemptRecord>(records: readonly T[], attempt: number): T | undefined =>
  records.find((record) => record.attempt === attempt);

/** Returns a copy of `records` in which `added` replaces its attempt's record, or else comes last. */
function withRecord<T extends AttemptRecord>(records: readonly T[], added: T): readonly T[] {
  const old = recordOf(records, added.attempt);
  return old === undefined ? [...records, added] : records.map((record) => (record === old ? added : record));
}

const without = <T extends AttemptRecord>(
  records: readonly T[],
  attempts: readonly number[],
): readonly T[] =>
  attempts.length === 0 ? records : records.filter(({ attempt }) => !attempts.includes(attempt));

/** Returns the state after applying an entry. */
function applyEntry(state: GroupState, { command, id, token, until: given, finished }: Entry): GroupState {
  const last = Math.max(state.last, id);
  if (command.what === "reign") return { ...state, last, token: id, floor: state.until };
  if (token !== state.token) return { ...state, last };
  let { versions, promised } = state;
  let open = without(state.open, finished);
  let until = Math.max(state.until, given);
  if (command.what === "promise") promised = withRecord(promised, command);
  else if (command.what === "commit") {
    const { attempt, at, writes, to } = command;
    if (to.length > 0) open = withRecord(open, command);
    versions = withWrites(versions, writes, at, attempt);
    until = Math.max(until, at);
  } else if (command.what === "settle") {
    const { attempt, at } = command;
    const touched = recordOf(promised, attempt)?.touched ?? [];
    promised = without(promised, [attempt]);
    if (at > 0) {
      versions = withWrites(versions, writtenKeys(touched), at, attempt);
      until = Math.max(until, at);
    }
  }
  // List the fields explicitly, because an object spread would dominate this function's cost.
  return { last, token, floor: state.floor, until, versions, promised, open };
}

const asPlain = (state: GroupState): Plain => state as unknown as Plain;

/** The group's state machine. Each call returns the whole state, which is cheap because it is immutable. */
export const groupLog = new Semantics(
  {
    name: "spanner-group",
    initial: EMPTY,
    calls: {
      state: { reads: true, apply: (state) => [state, asPlain(state as GroupState)] },
      enter: {
        answerFrom: (state) => asPlain(state as GroupState),
        apply: (state, entry: Entry) => [applyEntry(state as GroupState, entry), null],
      },
    },
  },
  "spanner-group",
);
