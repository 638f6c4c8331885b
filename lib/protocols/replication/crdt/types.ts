/**
 * The convergent data types: G-counter, PN-counter, OR-set, LWW-set, and LWW register.
 *
 * Source: Shapiro, Preguiça, Baquero, and Zawirski, "A comprehensive study of Convergent and Commutative
 * Replicated Data Types", INRIA RR-7506, 2011 (counters §3.1, registers §3.2, sets §3.3). The OR-set has no
 * tombstones. If a replica has seen a tag but no longer holds it, the tag was removed (Bieniusa et al., "An
 * optimized conflict-free replicated set", INRIA RR-8083, 2012, §3).
 */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";

/** An update held in a set or register, uniquely identified by `origin` and `number`. */
export interface Tag {
  readonly origin: NodeId;
  /** Sequence number among the origin's updates to this key, starting at 1. */
  readonly number: number;
  /**
   * Wall-clock time of the update at the node where it originated, in microseconds. If necessary, the time is
   * raised to exceed every timestamp that the node holds for the key.
   */
  readonly time: number;
  /** The set element or register value. */
  readonly value: number;
  /** False for a removal. Only LWW-sets store such tombstones. */
  readonly isIn: boolean;
  readonly bytes: number;
}

/** A replica's state for one key. It is immutable, so messages, disks, and nodes can share it. */
export interface KeyState {
  readonly type: TypeName;
  /** Version vector: the number of updates from each origin that the content reflects. */
  readonly clock: readonly number[];
  /**
   * For a set or register, its tagged updates, sorted with `byTag`. For a counter, its totals per origin. The
   * order is canonical, so two states can be compared element by element.
   */
  readonly content: readonly (Tag | number)[];
}

/** The merge rules that convergence depends on. Mutants override them. */
export interface CrdtRules {
  /**
   * Merges two replicas' values of the total that one node has added to a counter. Returns the value that
   * reflects more updates.
   */
  joinedTotal(mine: number, theirs: number): number;
  /** Whether a replica already holds a tag. */
  isHeld(tag: Tag, state: KeyState): boolean;
  /**
   * Whether a replica that lacks a tag (a uniquely identified update) has seen the tag before, which means
   * that the tag was removed.
   */
  isRemoved(tag: Tag, state: KeyState): boolean;
  /** Whether `tag` beats `than` under last-writer-wins. */
  isLater(tag: Tag, than: Tag): boolean;
}

export const crdtRules: CrdtRules = {
  joinedTotal: (mine, theirs) => Math.max(mine, theirs),
  isHeld: (tag, { content }) => content.includes(tag),
  isRemoved: ({ origin, number }, { clock }) => number <= (clock[origin] ?? 0),
  // Any tie-break works, as long as all replicas use the same one.
  isLater: (tag, than) => tag.time > than.time || (tag.time === than.time && tag.origin > than.origin),
};

export type TypeName = "register" | "G-counter" | "PN-counter" | "OR-set" | "LWW-set";

/** The operations of one CRDT. */
interface DataType {
  /** Returns the content after an update, or the same array if nothing changes. */
  updated(state: KeyState, operation: Operation, tag: Tag, rules: CrdtRules): KeyState["content"];
  merged(mine: KeyState, theirs: KeyState, rules: CrdtRules): KeyState["content"];
  /** Returns a counter's total, a set's sorted elements, or a register's value (−1 if never written). */
  read(state: KeyState): unknown;
}

const byTag = (a: Tag | number, b: Tag | number): number =>
  (a as Tag).origin - (b as Tag).origin || (a as Tag).number - (b as Tag).number;
const tagsOf = ({ content }: KeyState): readonly Tag[] => content as readonly Tag[];

/** Adds `tag` to `tags`. If `tag` conflicts with an existing tag, keeps only the later of the two. */
function keepLatest(tags: readonly Tag[], tag: Tag, isRival: (other: Tag) => boolean, rules: CrdtRules) {
  const rival = tags.find(isRival);
  if (rival === tag || (rival !== undefined && !rules.isLater(tag, rival))) return tags;
  const others = tags.filter((other) => other !== rival);
  return others.length === 0 ? [tag] : [...others, tag].sort(byTag);
}

/**
 * A counter with one total per origin. A PN-counter (`signs` = 2) stores each origin's decrements after its
 * increments.
 */
const counter = (signs: 1 | 2): DataType => ({
  updated(state, { call }, { origin }) {
    const by = call === undefined ? 0 : Number(call.apply(0)[0]);
    if (by === 0 || (by < 0 && signs === 1)) return state.content;
    const content = state.content.slice() as number[];
    const index = signs * origin + (by < 0 ? 1 : 0);
    while (content.length <= index) content.push(0);
    content[index] += Math.abs(by);
    return content;
  },
  merged({ content }, theirs, { joinedTotal }) {
    const mine = content as readonly number[];
    const size = Math.max(mine.length, theirs.content.length);
    const joined = Array.from({ length: size }, (_, i) =>
      joinedTotal(mine[i] ?? 0, (theirs.content[i] as number | undefined) ?? 0),
    );
    return joined.length === mine.length && joined.every((total, i) => total === mine[i]) ? mine : joined;
  },
  read: ({ content }) =>
    (content as readonly number[]).reduce(
      (sum, total, index) => (signs === 2 && index % 2 === 1 ? sum - total : sum + total),
      0,
    ),
});

const membersOf = (tags: readonly Tag[]): number[] =>
  [...new Set(tags.map(({ value }) => value))].sort((a, b) => a - b);

/** An add-wins set. A remove deletes only the tags that it has observed, so a concurrent add survives. */
const observedRemoveSet: DataType = {
  updated(state, _operation, tag) {
    const others = tagsOf(state).filter(({ value }) => value !== tag.value);
    if (tag.isIn) return [...others, tag].sort(byTag);
    return others.length === state.content.length ? state.content : others;
  },
  merged(mine, theirs, rules) {
    const kept = tagsOf(mine).filter((tag) => theirs.content.includes(tag) || !rules.isRemoved(tag, theirs));
    const added = tagsOf(theirs).filter(
      (tag) => !rules.isHeld(tag, mine) && (mine.content.includes(tag) || !rules.isRemoved(tag, mine)),
    );
    if (added.length === 0 && kept.length === mine.content.length) return mine.content;
    return [...kept, ...added].sort(byTag);
  },
  read: (state) => membersOf(tagsOf(state)),
};

/** A last-writer-wins set, which keeps the latest add or remove of each element. */
const lastWriterSet: DataType = {
  updated: (state, _operation, tag, rules) =>
    keepLatest(tagsOf(state), tag, ({ value }) => value === tag.value, rules),
  merged: (mine, theirs, rules) =>
    tagsOf(theirs).reduce(
      (tags, tag) => keepLatest(tags, tag, ({ value }) => value === tag.value, rules),
      tagsOf(mine),
    ),
  read: (state) => membersOf(tagsOf(state).filter(({ isIn }) => isIn)),
};

const register: DataType = {
  updated: (state, _operation, tag, rules) => keepLatest(tagsOf(state), tag, () => true, rules),
  merged: (mine, theirs, rules) =>
    tagsOf(theirs).reduce((tags, tag) => keepLatest(tags, tag, () => true, rules), tagsOf(mine)),
  read: (state) => tagsOf(state)[0]?.value ?? -1,
};

export const dataTypes: Readonly<Record<TypeName, DataType>> = {
  register,
  "G-counter": counter(1),
  "PN-counter": counter(2),
  "OR-set": observedRemoveSet,
  "LWW-set": lastWriterSet,
};

/** Returns the state of a key that has never been updated. */
export const initialState = (type: TypeName): KeyState => ({ type, clock: [], content: [] });

/** Merges two states. If one state already includes the other, returns that same object instead of a copy. */
export function merged(mine: KeyState, theirs: KeyState, rules: CrdtRules): KeyState {
  if (mine === theirs) return mine;
  const content = dataTypes[mine.type].merged(mine, theirs, rules);
  if (content === mine.content && hasSeen(mine, theirs)) return mine;
  if (hasSeen(theirs, mine) && isSame(content, theirs.content)) return theirs;
  const [longer, shorter] = mine.clock.length < theirs.clock.length ? [theirs, mine] : [mine, theirs];
  const clock = longer.clock.map((updates, origin) => Math.max(updates, shorter.clock[origin] ?? 0));
  return { type: mine.type, clock, content };
}

const isSame = (a: KeyState["content"], b: KeyState["content"]): boolean =>
  a.length === b.length && a.every((part, i) => part === b[i]);

/** Whether `state` reflects every update that the second argument reflects. */
export const hasSeen = (state: KeyState | undefined, { clock }: KeyState): boolean =>
  clock.every((updates, origin) => updates <= (state?.clock[origin] ?? 0));

/** Checks strong eventual consistency: states with the same updates must have the same content. */
export function areConsistent(a: KeyState, b: KeyState): boolean {
  if (a === b || !hasSeen(a, b) || !hasSeen(b, a)) return true;
  return isSame(a.content, b.content);
}

/** Size of a number in bytes. A tag takes four numbers plus its value. */
const NUMBER_BYTES = 8;

/** Returns the size of a state in bytes, in a message or on disk. */
export const stateBytes = ({ clock, content }: KeyState): number =>
  content.reduce<number>(
    (sum, part) => sum + (typeof part === "number" ? NUMBER_BYTES : 4 * NUMBER_BYTES + part.bytes),
    NUMBER_BYTES * (1 + clock.length),
  );
