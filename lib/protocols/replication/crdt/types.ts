/**
 * Data types whose replicas can always be merged: counters, sets and a register.
 *
 * Source: Shapiro, Preguiça, Baquero and Zawirski, "A comprehensive study of Convergent and Commutative Replicated Data Types",
 * INRIA RR-7506, 2011: registers §3.2, counters §3.1, sets §3.3. The observed-remove set keeps no removed tags: what the other
 * has seen and does not have was removed (Bieniusa et al., "An optimized conflict-free replicated set", INRIA RR-8083, 2012, §3).
 */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";

/** An update, told apart by its origin and its number there: what sets and registers hold. */
export interface Tag {
  readonly origin: NodeId;
  /** Of the updates of this key that its origin made, from 1. */
  readonly number: number;
  /** Microseconds of the origin's wall clock, and above all that it had seen of the key. */
  readonly time: number;
  /** The member, or the value. */
  readonly value: number;
  /** False for a member that is out, which only sets of the last writer keep. */
  readonly isIn: boolean;
  readonly bytes: number;
}

/** What a replica has of a key. Never changed, so that messages, disks and nodes share it. */
export interface KeyState {
  readonly type: TypeName;
  /** By origin: how many of its updates are in the content. */
  readonly clock: readonly number[];
  /** Tags in the order of `byTag`, or a counter's numbers: equal contents have equal parts. */
  readonly content: readonly (Tag | number)[];
}

/** What decides whether replicas converge, and to what. */
export interface CrdtRules {
  /** Of two totals of one origin: the one that has more of its updates in it. */
  joinedTotal(mine: number, theirs: number): number;
  /** Whether a replica has a tag already. */
  isHeld(tag: Tag, state: KeyState): boolean;
  /** Whether a replica that lacks a tag had seen it: then it was removed there. */
  isRemoved(tag: Tag, state: KeyState): boolean;
  /** Which of two writers is the last. */
  isLater(tag: Tag, than: Tag): boolean;
}

export const crdtRules: CrdtRules = {
  joinedTotal: (mine, theirs) => Math.max(mine, theirs),
  isHeld: (tag, { content }) => content.includes(tag),
  isRemoved: ({ origin, number }, { clock }) => number <= (clock[origin] ?? 0),
  // Two of one time: any order will do that is the same everywhere.
  isLater: (tag, than) => tag.time > than.time || (tag.time === than.time && tag.origin > than.origin),
};

export type TypeName = "register" | "G-counter" | "PN-counter" | "OR-set" | "LWW-set";

/** Rules of one type. */
interface DataType {
  /** The content after an update; the same one where nothing changes. */
  updated(state: KeyState, operation: Operation, tag: Tag, rules: CrdtRules): KeyState["content"];
  merged(mine: KeyState, theirs: KeyState, rules: CrdtRules): KeyState["content"];
  /** As its semantics have it: a total, members in order; of a register the value, −1 for none. */
  read(state: KeyState): unknown;
}

const byTag = (a: Tag | number, b: Tag | number): number =>
  (a as Tag).origin - (b as Tag).origin || (a as Tag).number - (b as Tag).number;
const tagsOf = ({ content }: KeyState): readonly Tag[] => content as readonly Tag[];

/** Of tags with the same value the last writer's. */
function withLast(tags: readonly Tag[], tag: Tag, isRival: (other: Tag) => boolean, rules: CrdtRules) {
  const rival = tags.find(isRival);
  if (rival === tag || (rival !== undefined && !rules.isLater(tag, rival))) return tags;
  return [...tags.filter((other) => other !== rival), tag].sort(byTag);
}

/** One total for each origin, which alone changes it; where there are decrements, those in the second half. */
const counter = (signs: 1 | 2): DataType => ({
  updated(state, { call }, { origin }) {
    const by = call === undefined ? 0 : Number(call.apply(0)[0]);
    if (by === 0 || (by < 0 && signs === 1)) return state.content;
    const content = state.content.slice() as number[];
    const place = signs * origin + (by < 0 ? 1 : 0);
    while (content.length <= place) content.push(0);
    content[place] += Math.abs(by);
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
      (sum, total, place) => (signs === 2 && place % 2 === 1 ? sum - total : sum + total),
      0,
    ),
});

const membersOf = (tags: readonly Tag[]): number[] =>
  [...new Set(tags.map(({ value }) => value))].sort((a, b) => a - b);

/** A remove takes out the tags that it has seen, so that an add at the same time wins. */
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

/** Keeps the last word on every member, in or out. */
const lastWriterSet: DataType = {
  updated: (state, _operation, tag, rules) =>
    withLast(tagsOf(state), tag, ({ value }) => value === tag.value, rules),
  merged: (mine, theirs, rules) =>
    tagsOf(theirs).reduce(
      (tags, tag) => withLast(tags, tag, ({ value }) => value === tag.value, rules),
      tagsOf(mine),
    ),
  read: (state) => membersOf(tagsOf(state).filter(({ isIn }) => isIn)),
};

const register: DataType = {
  updated: (state, _operation, tag, rules) => withLast(tagsOf(state), tag, () => true, rules),
  merged: (mine, theirs, rules) =>
    tagsOf(theirs).reduce((tags, tag) => withLast(tags, tag, () => true, rules), tagsOf(mine)),
  read: (state) => tagsOf(state)[0]?.value ?? -1,
};

export const dataTypes: Readonly<Record<TypeName, DataType>> = {
  register,
  "G-counter": counter(1),
  "PN-counter": counter(2),
  "OR-set": observedRemoveSet,
  "LWW-set": lastWriterSet,
};

/** A key that nobody has touched. */
export const untouched = (type: TypeName): KeyState => ({ type, clock: [], content: [] });

/** Both replicas' updates: the very state of one of them where the other has nothing new. */
export function merged(mine: KeyState, theirs: KeyState, rules: CrdtRules): KeyState {
  if (mine === theirs) return mine;
  const content = dataTypes[mine.type].merged(mine, theirs, rules);
  if (content === mine.content && hasSeen(mine, theirs)) return mine;
  if (hasSeen(theirs, mine) && isSame(content, theirs.content)) return theirs;
  const origins = Math.max(mine.clock.length, theirs.clock.length);
  const clock = Array.from({ length: origins }, (_, i) => Math.max(mine.clock[i] ?? 0, theirs.clock[i] ?? 0));
  return { type: mine.type, clock, content };
}

const isSame = (a: KeyState["content"], b: KeyState["content"]): boolean =>
  a.length === b.length && a.every((part, i) => part === b[i]);

/** Whether one state has every update of another. */
export const hasSeen = (state: KeyState | undefined, { clock }: KeyState): boolean =>
  clock.every((updates, origin) => updates <= (state?.clock[origin] ?? 0));

/** Strong eventual consistency: who has the same updates has the same content. */
export function areConsistent(a: KeyState, b: KeyState): boolean {
  if (a === b || !hasSeen(a, b) || !hasSeen(b, a)) return true;
  return isSame(a.content, b.content);
}

/** Bytes of a number; a tag has four besides its value. */
const NUMBER = 8;

/** Size on the wire and on disks. */
export const stateBytes = ({ clock, content }: KeyState): number =>
  content.reduce<number>(
    (sum, part) => sum + (typeof part === "number" ? NUMBER : 4 * NUMBER + part.bytes),
    NUMBER * (1 + clock.length),
  );
