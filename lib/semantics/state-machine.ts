/**
 * The replicated state machine used by all log protocols: a key-value store that applies each write once.
 *
 * A retried write must not be applied twice (Ongaro, "Consensus: Bridging Theory and Practice", 2014, §6.3).
 * Operation IDs are unique within a run, so one set of applied IDs covers all client sessions. The set is
 * part of the replicated state. A write too old for the set to track is neither applied nor acknowledged, as
 * if its session had expired.
 *
 * Plain reads and writes are the common case, so their values are stored in compact numeric arrays. Other
 * semantics keep their states in `calls`.
 */
import { IdSet } from "../core/collections/id-set.ts";
import { ValueStore } from "../core/collections/value-store.ts";
import { CallStates } from "./call-states.ts";
import type { Call, Plain } from "./semantics.ts";

/** The fields of a write that a state machine needs. The value written is the write's ID. */
export interface Write {
  readonly id: number;
  readonly key: number;
  readonly bytes: number;
  readonly call?: Call;
}

/** The fields of a client request that are needed to reply to it. */
interface Asked extends Write {
  readonly kind: "read" | "write";
}
interface Replier<Operation> {
  reply(operation: Operation, value: number, seen?: number, answer?: Plain): void;
}

/** A key-value state machine for replicated logs, with deduplication of retried writes. */
export class StateMachine {
  values = new ValueStore();
  applied = new IdSet();
  /** Number of writes that this state reflects. */
  writes = 0;
  /**
   * Total size of all values, in bytes. Tracked only if `measured` is set, for protocols that write
   * snapshots.
   */
  bytes = 0;
  /** The states and cached results of calls, or null before the first call. */
  calls: CallStates | null = null;
  private sizes: ValueStore | null;

  /** @param measured whether to track the total size of all values */
  constructor(measured = false) {
    this.sizes = measured ? new ValueStore() : null;
  }

  /** Applies a write or call without checking for duplicates. */
  write(write: Write): void {
    const { key, id, bytes } = write;
    this.writes++;
    if (write.call === undefined) this.values.set(key, id);
    else {
      this.calls ??= new CallStates();
      this.calls.apply(id, key, write.call);
    }
    if (this.sizes === null) return;
    this.bytes += bytes - Math.max(0, this.sizes.get(key));
    this.sizes.set(key, bytes);
  }

  /** Applies a write unless it has already been applied or is too old to check. */
  writeOnce(write: Write): void {
    if (this.applied.addNew(write.id)) this.write(write);
  }

  /**
   * Replies to a client, either for a write that has been applied or for a read of the current state. A
   * retried call gets its original result, or no reply if that result is no longer cached.
   *
   * @param seen this state's position in the version order, for protocols that allow stale reads
   */
  answer<Operation extends Asked>(operation: Operation, context: Replier<Operation>, seen = 0): void {
    const { id, key, kind, call } = operation;
    if (call === undefined) {
      context.reply(operation, kind === "write" ? id : this.values.get(key), seen);
      return;
    }
    const answer =
      kind === "write" ? this.calls?.answerTo(id, key, call) : call.apply(this.calls?.states.get(key))[1];
    if (answer !== undefined) context.reply(operation, id, seen, answer);
  }

  /** Returns an independent copy. */
  copy(): StateMachine {
    const copy = new StateMachine();
    copy.values = this.values.copy();
    copy.applied = this.applied.copy();
    copy.writes = this.writes;
    copy.bytes = this.bytes;
    copy.calls = this.calls?.copy() ?? null;
    copy.sizes = this.sizes?.copy() ?? null;
    return copy;
  }
}
