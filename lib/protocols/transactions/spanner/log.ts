/**
 * What a group's log says: who may write to it, versions by timestamp, and what was promised and decided.
 *
 * It is the state machine of every shipped log, asked by calls. Each entry bears the token of the leader that wrote it, and says nothing once
 * another has begun to reign: so whoever leads by the log's own reckoning may keep locks in memory, and be sure of them when an entry
 * of its own comes back. Until when a leader may give timestamps stands there too; the next one gives later ones (Corbett et al., OSDI
 * 2012, §4.1.1, disjoint leases).
 */
import { type Plain, Semantics } from "../../../semantics/semantics.ts";
import { SharedArray } from "../../../semantics/shared-array.ts";
import type { NodeId } from "../../../simulation/protocol.ts";

export interface Version {
  readonly at: number;
  readonly value: number;
}

/** A key that a transaction has locked. */
export interface Touched {
  readonly key: number;
  readonly writes: boolean;
}

/** What a participant has promised: not before `at`, and as its coordinator's group says. */
export interface Promised {
  readonly at: number;
  readonly touched: readonly Touched[];
  readonly coordinator: number;
}

/** A commit that not all of its groups have logged. */
export interface Open {
  readonly at: number;
  readonly to: readonly number[];
}

export interface GroupState {
  /** The greatest id of an entry. */
  readonly last: number;
  /** Whose entries count; 0: nobody's yet. */
  readonly token: number;
  /** Timestamps up to here were another's to give. */
  readonly floor: number;
  readonly until: number;
  readonly versions: SharedArray<readonly Version[]>;
  readonly promised: ReadonlyMap<number, Promised>;
  readonly open: ReadonlyMap<number, Open>;
}

/** All that is done at a group for good. */
export type Deed =
  | { readonly what: "reign" }
  | { readonly what: "lease" }
  | ({ readonly what: "promise"; readonly attempt: number } & Promised)
  | {
      readonly what: "commit";
      readonly attempt: number;
      readonly at: number;
      readonly writes: readonly number[];
      readonly to: readonly number[];
    }
  /** A participant has heard the decision; at 0 it aborts. */
  | { readonly what: "settle"; readonly attempt: number; readonly at: number }
  /** The group that decides will not commit it, and tells who has asked. */
  | {
      readonly what: "deny";
      readonly attempt: number;
      readonly client: NodeId | null;
      readonly to: readonly number[];
    };

export interface Entry {
  readonly deed: Deed;
  readonly id: number;
  readonly token: number;
  /** The leader may give timestamps up to here. */
  readonly until: number;
  /** Commits that all groups have logged by now. */
  readonly finished: readonly number[];
}

const UNWRITTEN: readonly Version[] = [{ at: Number.NEGATIVE_INFINITY, value: -1 }];
export const EMPTY: GroupState = {
  last: 0,
  token: 0,
  floor: 0,
  until: 0,
  versions: new SharedArray(UNWRITTEN),
  promised: new Map(),
  open: new Map(),
};

/** Versions of a key that are kept: whoever asks for older ones is not answered, or begins again. */
const VERSIONS = 1 << 5;

/**
 * When an attempt that writes a key was committed, had it been so later than `since`; null: it was not; NaN: nobody knows any more.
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

/** The value of a key at a timestamp; null where that is forgotten. */
export function versionAt({ versions }: GroupState, key: number, at: number): Version | null {
  const kept = versions.get(key);
  for (let place = kept.length - 1; place >= 0; place--) if (kept[place].at <= at) return kept[place];
  return null;
}

function written(
  versions: GroupState["versions"],
  keys: readonly number[],
  at: number,
  value: number,
): GroupState["versions"] {
  const version = { at, value };
  return keys.reduce((all, key) => {
    const kept = all.get(key);
    const next = kept.slice(kept.length < VERSIONS ? 0 : 1);
    next.push(version);
    return all.with(key, next);
  }, versions);
}

function without<T>(map: ReadonlyMap<number, T>, keys: readonly number[]): ReadonlyMap<number, T> {
  if (!keys.some((key) => map.has(key))) return map;
  const less = new Map(map);
  for (const key of keys) less.delete(key);
  return less;
}

/** The state after an entry. */
function after(state: GroupState, { deed, id, token, until: given, finished }: Entry): GroupState {
  const last = Math.max(state.last, id);
  if (deed.what === "reign") return { ...state, last, token: id, floor: state.until };
  if (token !== state.token) return { ...state, last };
  let { versions, promised } = state;
  let open = without(state.open, finished);
  let until = Math.max(state.until, given);
  if (deed.what === "promise") promised = new Map(promised).set(deed.attempt, deed);
  else if (deed.what === "commit") {
    const { attempt, at, writes, to } = deed;
    if (to.length > 0) open = new Map(open).set(attempt, deed);
    versions = written(versions, writes, at, attempt);
    until = Math.max(until, at);
  } else if (deed.what === "settle") {
    const { attempt, at } = deed;
    const touched = promised.get(attempt)?.touched ?? [];
    promised = without(promised, [attempt]);
    if (at > 0) {
      const keys = touched.flatMap(({ key, writes }) => (writes ? [key] : []));
      versions = written(versions, keys, at, attempt);
      until = Math.max(until, at);
    }
  }
  // Spelled out: spreading takes longer than all the rest.
  return { last, token, floor: state.floor, until, versions, promised, open };
}

const asPlain = (state: GroupState): Plain => state as unknown as Plain;

/** Every entry is answered with the whole state after it: it is never changed, so that costs nothing. */
export const groupLog = new Semantics(
  {
    name: "spanner-group",
    initial: EMPTY,
    calls: {
      state: { reads: true, apply: (state) => [state, asPlain(state as GroupState)] },
      enter: {
        answerFrom: (state) => asPlain(state as GroupState),
        apply: (state, entry: Entry) => [after(state as GroupState, entry), null],
      },
    },
  },
  "spanner-group",
);
