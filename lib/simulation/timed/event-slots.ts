/**
 * A pool of event records stored in typed arrays. The event queue holds only slot numbers.
 *
 * Typed arrays keep the garbage collector out of the event loop. Only the message itself is an object.
 */

/** The last bit of a message reaches the receiver's NIC. */
export const MESSAGE = 0;
/** A message has passed through the receiver's NIC and reaches the CPU. */
export const PASSED = 1;
/** A core finishes the receive processing of a job. */
export const TAKEN_IN = 2;
/** A core becomes free after sending its job's messages. */
export const CORE_FREE = 3;
/** A timer has fired, and its handler is waiting for the CPU. */
export const TIMER = 4;
/** A disk write completes. */
export const WRITTEN = 5;
/** A client request reaches a node's NIC. */
export const REQUEST = 6;
/** A client request has passed through the NIC and reaches the CPU. */
export const REQUEST_PASSED = 7;
/** A reply reaches its client. */
export const ANSWER = 8;
/** A rejection reaches its client. */
export const REFUSAL = 9;
/** A client times out. */
export const TIMEOUT = 10;

/** A fault begins or ends. */
export const FAULT = 11;
/** A client that has received no reply retries its request. */
export const RETRY = 12;
/** A canceled event, such as one that a crash invalidated. It has no effect. */
export const DEAD = 13;
/** The last bit of a message may have left the sender's shared link. */
export const SENDING = 14;
/** Like `SENDING`, for a reply to a client. */
export const REPLYING = 15;
/** A window that measures by time starts. */
export const WINDOW = 16;
/** A window that measures by time takes a load sample, or ends. */
export const CHECKPOINT = 17;
/** A command is ready to execute, and reaches the CPU. */
export const EXECUTE = 18;
/** An action is due that belongs to no node, such as waking a process. */
export const RESUME = 19;
/** The rates of the transfers on some fair links may change. */
export const RATES = 20;
/** An unused slot. */
const IDLE = 21;

/**
 * Event queue entries at or above this value are not slot numbers. The entry `THINKING + user` marks the end
 * of a closed-loop client's think time. There can be 100,000 such clients, and giving each client a slot
 * would only add cache misses.
 */
export const THINKING = 2 ** 30;

/**
 * Event queue entries from this value up to `THINKING` are not slot numbers. The entry `TIMERS + index`
 * refers to a row of the timer table, which already holds all the timer's data.
 */
export const TIMERS = 2 ** 29;

const FIRST_CAPACITY = 256;
const NONE = -1;
/**
 * Length of the largest array that `renewed` copies. For arrays of 2^14 entries or more, V8 allocates
 * separate memory pages for each copy. Those allocations took half the time of a run with 10,000 messages in
 * flight.
 */
const MAX_COPIED_LENGTH = 2 ** 12;

/**
 * Returns a fresh copy of a small array, or a large array unchanged. Copying periodically keeps the array in
 * V8's young generation. In the old generation, the write barrier on each store costs about 5% of a run.
 */
export function renewed<Entry>(entries: Entry[]): Entry[] {
  return entries.length <= MAX_COPIED_LENGTH ? entries.slice() : entries;
}

/** Offsets of a slot's integer fields. They are adjacent so that an event touches one cache line. */
export const TYPE = 0;
export const TO = 1;
export const FROM = 2;
/** The tracer step that caused this event, if tracing is on. */
export const TRACE = 3;
/** Number of integer fields per slot. Access them as `ints[slot * INTS + TYPE]`. */
export const INTS = 4;

/** Offsets of a slot's floating-point fields. */
export const BYTES = 0;
/** When the message's first bit reaches the NIC. Other event types store their own time or value here. */
export const FIRST_BIT = 1;
/** The bytes that a message saves on the wire by sharing a packet. */
export const SAVED = 2;
export const REALS = 3;

/**
 * Initial values for fields whose arrays grow. The constructor then replaces them by growing once. V8 treats
 * a field as constant until it first changes, and then discards all optimized code that reads the field.
 */
export const NO_INTS: Int32Array = new Int32Array(0);
export const NO_REALS: Float64Array = new Float64Array(0);

export class EventSlots {
  ints = NO_INTS;
  reals = NO_REALS;
  body: (object | null)[] = [];
  private capacity = 0;
  /** Head of the free list, which is linked through the `TRACE` field and ends with -1. */
  private free = NONE;

  constructor() {
    this.grow();
  }

  /** Allocates a slot. `bytes` and `firstBit` go into its floating-point fields. */
  take(type: number, to: number, from: number, body: object | null, bytes: number, firstBit: number): number {
    if (this.free === NONE) this.grow();
    const slot = this.free;
    const { ints, reals } = this;
    this.free = ints[slot * INTS + TRACE];
    ints[slot * INTS] = type;
    ints[slot * INTS + TO] = to;
    ints[slot * INTS + FROM] = from;
    reals[slot * REALS] = bytes;
    reals[slot * REALS + FIRST_BIT] = firstBit;
    reals[slot * REALS + SAVED] = 0;
    this.body[slot] = body;
    return slot;
  }

  /** Allocates a slot for a message on the fast path, where its size and first-bit time are never read. */
  takeMessage(to: number, from: number, body: object): number {
    if (this.free === NONE) this.grow();
    const slot = this.free;
    const { ints } = this;
    const at = slot * INTS;
    this.free = ints[at + TRACE];
    ints[at + TYPE] = MESSAGE;
    ints[at + TO] = to;
    ints[at + FROM] = from;
    this.body[slot] = body;
    return slot;
  }

  release(slot: number): void {
    const at = slot * INTS;
    this.ints[at] = IDLE;
    this.ints[at + TRACE] = this.free;
    this.free = slot;
  }

  /** Releases a slot, and returns its body. */
  takeBody(slot: number): object | null {
    const body = this.body[slot];
    this.body[slot] = null;
    this.release(slot);
    return body;
  }

  /** Reallocates the array of message bodies to reduce garbage-collection overhead (see `renewed`). */
  renew(): void {
    this.body = renewed(this.body);
  }

  type(slot: number): number {
    return this.ints[slot * INTS];
  }

  setType(slot: number, type: number): void {
    this.ints[slot * INTS] = type;
  }

  /** Counts the allocated slots that satisfy a predicate. */
  count(wanted: (type: number, slot: number) => boolean): number {
    let found = 0;
    for (let slot = 0; slot < this.capacity; slot++) {
      const type = this.type(slot);
      if (type !== IDLE && wanted(type, slot)) found++;
    }
    return found;
  }

  /** Returns the allocated slots whose destination is `to`, in ascending order. */
  sentTo(to: number): number[] {
    const { ints } = this;
    const found: number[] = [];
    for (let at = TO; at < ints.length; at += INTS)
      if (ints[at] === to && ints[at - TO] !== IDLE) found.push((at - TO) / INTS);
    return found;
  }

  private grow(): void {
    const old = this.capacity;
    this.capacity = Math.max(FIRST_CAPACITY, 2 * old);
    this.ints = grown(this.ints, new Int32Array(this.capacity * INTS));
    this.reals = grown(this.reals, new Float64Array(this.capacity * REALS));
    this.body = padded(this.body, this.capacity);
    this.addFree(old, this.capacity);
  }

  /** Adds a range of slots to the free list so that the lowest is allocated first. */
  private addFree(from: number, to: number): void {
    for (let slot = to - 1; slot >= from; slot--) this.release(slot);
  }
}

/** Copies `from` into the start of the longer array `to`, and returns `to`. */
export function grown<A extends Int32Array | Float64Array>(from: A, to: A): A {
  to.set(from);
  return to;
}

/** Returns a copy of an array, padded with nulls to the given length. */
export function padded<Entry>(entries: readonly (Entry | null)[], length: number): (Entry | null)[] {
  const longer = new Array<Entry | null>(length).fill(null);
  for (let i = 0; i < entries.length; i++) longer[i] = entries[i];
  return longer;
}
