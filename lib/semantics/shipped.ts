/** The built-in semantics. See `CallRule` in `semantics.ts` for the meaning of each field. */

import type { SemanticsDefinition } from "./semantics.ts";
import { SharedList } from "./shared-list.ts";
import { transaction } from "./transaction.ts";

/** Type-checks a definition against its own state type, and then erases that type. */
const define = <State>(definition: SemanticsDefinition<State>): SemanticsDefinition<unknown> =>
  definition as unknown as SemanticsDefinition<unknown>;

/** Number of distinct values, lock owners, and set members. It is small so that clients conflict. */
const DISTINCT_VALUES = 4;

const counter = define<number>({
  name: "counter",
  initial: 0,
  calls: {
    add: {
      meaning: "adds a number; returns the new total",
      draw: () => [1],
      apply: (total, by: number) => [total + by, total + by],
    },
    get: { meaning: "returns the total", reads: true, apply: (total) => [total, total] },
  },
});

/**
 * A compare-and-set register, as in Jepsen's tests. It models the most common use of etcd transactions and of
 * Redis WATCH.
 */
const casRegister = define<number | null>({
  name: "cas-register",
  initial: null,
  calls: {
    write: {
      meaning: "sets the value; returns null",
      draw: (random) => [random.integer(DISTINCT_VALUES)],
      apply: (_, value: number) => [value, null],
    },
    cas: {
      refuses: true,
      meaning:
        "sets a new value if the current value equals the expected value; returns whether the value was set",
      draw: (random) => [random.integer(DISTINCT_VALUES), random.integer(DISTINCT_VALUES)],
      apply: (now, old: number, value: number) => (now === old ? [value, true] : [now, false]),
    },
    read: { meaning: "returns the value", reads: true, apply: (now) => [now, now] },
  },
});

/** A lock's owner and the fencing token of the latest grant. */
interface Lock {
  readonly owner: number | null;
  readonly token: number;
}

/**
 * A lock with fencing tokens, which let a resource reject writes from a stale holder (Kleppmann, "How to do
 * distributed locking", 2016; sequencers in Burrows, "The Chubby lock service", OSDI 2006, §2.4).
 */
const lock = define<Lock>({
  name: "lock",
  initial: { owner: null, token: 0 },
  calls: {
    acquire: {
      refuses: true,
      meaning:
        "acquires the lock for an owner and returns the fencing token; returns the existing token if that owner already holds the lock, or null if another owner holds the lock",
      draw: (random) => [random.integer(DISTINCT_VALUES)],
      apply(held, owner: number) {
        if (held.owner === owner) return [held, held.token];
        if (held.owner !== null) return [held, null];
        return [{ owner, token: held.token + 1 }, held.token + 1];
      },
    },
    release: {
      refuses: true,
      meaning: "releases the lock; returns whether the owner held it",
      draw: (random) => [random.integer(DISTINCT_VALUES)],
      apply: (held, owner: number) =>
        held.owner === owner ? [{ owner: null, token: held.token }, true] : [held, false],
    },
    holder: {
      meaning: "returns the current owner, or null",
      reads: true,
      apply: (held) => [held, held.owner],
    },
  },
});

interface Lease extends Lock {
  readonly until: number;
}

/**
 * Lease duration, in seconds. Randomized checking has no clock, so there the unit is one action. Clients
 * round their timestamps down to integers.
 */
const LEASE_DURATION = 5;

/**
 * A lease (Gray & Cheriton, "Leases", SOSP 1989). Each call carries the time, because replicas would diverge
 * if the state machine read a clock.
 */
const lease = define<Lease>({
  name: "lease",
  initial: { owner: null, token: 0, until: 0 },
  calls: {
    acquire: {
      refuses: true,
      meaning:
        "acquires or renews the lease for an owner, given a start time and a duration; returns its fencing token, or null if another owner holds an unexpired lease",
      draw: (random, { time }) => [random.integer(2), Math.floor(time), LEASE_DURATION],
      apply(held, owner: number, time: number, length: number) {
        if (time < held.until && held.owner !== owner && held.owner !== null) return [held, null];
        const renews = time < held.until && held.owner === owner;
        const token = renews ? held.token : held.token + 1;
        return [{ owner, token, until: renews ? Math.max(held.until, time + length) : time + length }, token];
      },
    },
    release: {
      refuses: true,
      meaning: "releases the lease; returns whether the owner still held it",
      draw: (random, { time }) => [random.integer(2), Math.floor(time)],
      apply: (held, owner: number, time: number) =>
        held.owner === owner && time < held.until ? [{ ...held, owner: null }, true] : [held, false],
    },
  },
});

/** Maximum number of log entries that one poll returns. */
const MAX_POLL_ENTRIES = 4;

const log = define<SharedList<number>>({
  name: "log",
  initial: new SharedList<number>(),
  calls: {
    append: {
      meaning: "appends an entry; returns its offset",
      carries: true,
      draw: (_, { id }) => [id],
      apply: (entries, entry: number) => [entries.with(entry), entries.length],
    },
    poll: {
      meaning: "returns up to 4 entries starting at an offset; a negative offset counts from the end",
      reads: true,
      draw: (random) => [-1 - random.integer(MAX_POLL_ENTRIES)],
      apply: (entries, from: number) => [
        entries,
        entries.slice(from, (from < 0 ? Math.max(0, entries.length + from) : from) + MAX_POLL_ENTRIES),
      ],
    },
  },
});

const queue = define<{ readonly waiting: SharedList<number>; readonly last: number }>({
  name: "queue",
  initial: { waiting: new SharedList<number>(), last: 0 },
  calls: {
    enqueue: {
      meaning: "appends an element; returns its sequence number",
      carries: true,
      draw: (_, { id }) => [id],
      apply: ({ waiting, last }, element: number) => [
        { waiting: waiting.with(element), last: last + 1 },
        last + 1,
      ],
    },
    dequeue: {
      refuses: true,
      meaning: "removes and returns the first element, or returns null if the queue is empty",
      apply: (held) =>
        held.waiting.length === 0
          ? [held, null]
          : [{ ...held, waiting: held.waiting.withoutFirst() }, held.waiting.slice(0, 1)[0]],
    },
  },
});

const set = define<readonly number[]>({
  name: "set",
  initial: [],
  calls: {
    add: {
      refuses: true,
      meaning: "adds a member; returns whether it is new",
      draw: (random) => [random.integer(DISTINCT_VALUES)],
      apply: (members, member: number) =>
        members.includes(member) ? [members, false] : [[...members, member].sort((a, b) => a - b), true],
    },
    remove: {
      refuses: true,
      meaning: "removes a member; returns whether it was present",
      draw: (random) => [random.integer(DISTINCT_VALUES)],
      apply: (members, member: number) =>
        members.includes(member) ? [members.filter((other) => other !== member), true] : [members, false],
    },
    contains: {
      meaning: "returns whether a member is present",
      reads: true,
      draw: (random) => [random.integer(DISTINCT_VALUES)],
      apply: (members, member: number) => [members, members.includes(member)],
    },
  },
});

/** All built-in semantics, in display order. */
export const SHIPPED: readonly SemanticsDefinition<unknown>[] = [
  counter,
  casRegister,
  lock,
  lease,
  log,
  queue,
  set,
  define(transaction),
];
