/**
 * An online checker of session guarantees, for stores with linearizable writes and possibly stale reads.
 *
 * It checks monotonic reads and read your writes (Terry et al., "Session guarantees for weakly consistent
 * replicated data", PDIS 1994, §3). The other two guarantees follow from linearizable writes.
 *
 * Each write must use its own ID as its value, as simulated writes do. For each key, a session has a *floor*:
 * the latest invocation time of any write that it has made or read. Reading a value whose write completed
 * before the floor is a violation. Concurrent writes are left unordered, so the checker is sound but not
 * complete.
 *
 * A session may have concurrent operations, as open-loop clients at one location do. One operation follows
 * another only if it was invoked after the other completed.
 *
 * The monitor retains the writes among the latest `MAX_WRITES` IDs, and a floor for each session and key. A
 * read is checked once every operation invoked before it completed has been reported, so an operation that
 * never completes delays all later checks.
 */
import { DomainError, show } from "../core/errors.ts";
import { type CheckedOperation, NO_VALUE, type OperationColumns } from "../core/history-types.ts";

const OUTCOMES: readonly CheckedOperation["outcome"][] = ["ok", "failed", "unknown"];
/** Number of writes retained (about 8 MB). Must be a power of two. */
const MAX_WRITES = 2 ** 18;
const INITIAL_CAPACITY = 256;
/** Exclusive upper bound on keys, so that a session and a key can be packed into one number. */
const KEY_LIMIT = 2 ** 24;

/** A violation of a session guarantee that `SessionMonitor` found. */
export interface SessionViolation {
  readonly key: number;
  readonly client: number;
  /** IDs of the operations that demonstrate the violation. The offending read is last. */
  readonly operations: readonly number[];
  /** One-sentence description that names those operations. */
  readonly message: string;
}

/** The final result of a `SessionMonitor`. */
export interface SessionMonitorResult {
  /** `unknown` if no operation could be checked. */
  readonly verdict: "hold" | "violation" | "unknown";
  /** Number of operations processed. Processing stops at the first violation. */
  readonly operations: number;
  /**
   * Number of reads that were not checked because the monitor had already discarded the write whose value
   * they returned.
   */
  readonly unjudged: number;
  readonly violation?: SessionViolation;
}

/**
 * A lower bound on how stale a session's reads of one key may be. From time `since`, the session must not
 * read a value whose write completed before time `began`.
 */
interface Floor {
  readonly since: number;
  readonly began: number;
  /** ID of the operation that established this staleness bound. */
  readonly by: number;
  readonly wrote: boolean;
  /**
   * The staleness bound that this bound replaced. The older bound is kept as long as reads invoked before
   * `since` may still need checking.
   */
  before: Floor | null;
}

type Row = Pick<CheckedOperation, "id" | "client" | "kind" | "key" | "value" | "invoked" | "completed">;

/**
 * Checks incrementally whether a history of reads and writes satisfies the session guarantees.
 *
 * @example
 * ((monitor) => (monitor.take({ id: 0, client: 1, kind: "write", key: 0, value: 0, invoked: 0, completed: 1, outcome: "ok" }), monitor.take({ id: 1, client: 1, kind: "read", key: 0, value: -1, invoked: 2, completed: 3, outcome: "ok" }), monitor.finish().violation?.message))(new SessionMonitor()); // => "key 0: read your writes violated: read 1 of client 1 returned nothing, after its write 0"
 */
export class SessionMonitor {
  violation: SessionViolation | null = null;
  private rows = 0;
  private answered = 0;
  private unjudged = 0;
  /** Successful operations that have yet to be checked, in no particular order. */
  private waiting: Row[] = [];
  /** The latest staleness bound (`Floor`) for each session and key. */
  private readonly floors = new Map<number, Floor>();
  /**
   * Keys of the `floors` map whose staleness bound has been raised since their superseded bounds were last
   * dropped.
   */
  private readonly raised = new Set<number>();
  // Ring buffer of writes, indexed by ID modulo its length: ID, key, invocation time, and completion time.
  private ids = new Float64Array(INITIAL_CAPACITY).fill(-1);
  private keys = new Int32Array(INITIAL_CAPACITY);
  private began = new Float64Array(INITIAL_CAPACITY);
  private ended = new Float64Array(INITIAL_CAPACITY);

  /**
   * Processes a chunk of completed operations, which may be in any order.
   *
   * @param openSince lower bound, in seconds, on the invocation time of every operation in later chunks
   */
  add(chunk: OperationColumns, openSince: number): void {
    for (let row = 0; row < chunk.rows; row++)
      this.take({
        id: chunk.id[row],
        client: chunk.client[row],
        kind: chunk.isRead[row] === 1 ? "read" : "write",
        key: chunk.key[row],
        value: chunk.value[row],
        invoked: chunk.invoked[row],
        completed: chunk.completed[row],
        outcome: OUTCOMES[chunk.outcome[row]],
      });
    this.checkCompleted(openSince);
  }

  /**
   * Records one operation, to be checked by a later `add` or `finish`.
   *
   * @throws DomainError if the key is outside 0 to 2^24 − 1, or the operation ends before it begins
   */
  take(operation: CheckedOperation): void {
    const { id, kind, key, invoked, completed, outcome } = operation;
    if (this.violation !== null) return;
    if (!(key >= 0 && key < KEY_LIMIT))
      throw new DomainError(`session monitor: key must be >= 0 and < ${KEY_LIMIT}, got ${show(key)}`);
    if (!(completed >= invoked))
      throw new DomainError(
        `session monitor: operation ${id} must end at or after ${show(invoked)} s, got ${show(completed)} s`,
      );
    this.rows++;
    // The end time is Infinity if the outcome is unknown, and NaN if the write failed.
    if (kind === "write") {
      const end =
        outcome === "ok" ? completed : outcome === "unknown" ? Number.POSITIVE_INFINITY : Number.NaN;
      this.recordWrite(id, key, invoked, end);
    }
    if (outcome !== "ok") return;
    this.answered++;
    this.waiting.push(operation);
  }

  /**
   * Checks the remaining operations and returns the verdict.
   *
   * @param inProgress operations that were still in progress when the run ended
   */
  finish(inProgress: readonly CheckedOperation[] = []): SessionMonitorResult {
    for (const { id, kind, key, invoked } of inProgress)
      if (kind === "write") this.recordWrite(id, key, invoked, Number.POSITIVE_INFINITY);
    this.checkCompleted(Number.POSITIVE_INFINITY);
    const { rows: operations, unjudged, violation } = this;
    if (violation !== null) return { verdict: "violation", operations, unjudged, violation };
    return { verdict: this.answered > unjudged ? "hold" : "unknown", operations, unjudged };
  }

  /**
   * Checks the operations that completed before `openSince`. Every write that those operations could have
   * read has already been reported to the monitor.
   */
  private checkCompleted(openSince: number): void {
    const later: Row[] = [];
    const due: Row[] = [];
    let last = Number.NEGATIVE_INFINITY;
    let inOrder = true;
    let earliest = openSince; // Earliest invocation time of any operation that will be checked later.
    for (const row of this.waiting) {
      if (row.completed < openSince) {
        inOrder &&= row.completed > last;
        last = row.completed;
        due.push(row);
      } else {
        if (row.invoked < earliest) earliest = row.invoked;
        later.push(row);
      }
    }
    this.waiting = later;
    if (!inOrder) due.sort((a, b) => a.completed - b.completed || a.id - b.id);
    for (const row of due) {
      if (this.violation !== null) return;
      if (row.kind === "read") this.checkRead(row);
      else this.raise(row, row.invoked);
    }
    for (const name of this.raised) this.forgetBefore(name, earliest);
    this.raised.clear();
  }

  private checkRead(row: Row): void {
    const { id, client, key, value, invoked, completed } = row;
    const floor = this.floorOf(row, invoked);
    const description = `read ${id} of client ${client} returned`;
    if (value === NO_VALUE) {
      if (floor !== null) this.violate(row, floor, `${description} nothing`);
      return;
    }
    const at = this.slotOf(value);
    if (this.ids[at] !== value) {
      if (this.ids[at] > value) this.unjudged++;
      else this.reportInvalidRead(row, `${description} ${value}, which was never written`);
      return;
    }
    const began = this.began[at];
    if (this.keys[at] !== key)
      this.reportInvalidRead(row, `${description} ${value}, which was not written to this key`);
    else if (Number.isNaN(this.ended[at]))
      this.reportInvalidRead(row, `${description} ${value}, whose write had failed`);
    else if (began > completed) this.reportInvalidRead(row, `${description} ${value} before it was written`);
    else if (floor !== null && this.ended[at] < floor.began)
      this.violate(row, floor, `${description} ${value}`);
    else this.raise(row, began);
  }

  /**
   * Returns the staleness bound (`Floor`) that applied to the row's session and key at `time`, or null if
   * there was none.
   */
  private floorOf({ client, key }: Row, time: number): Floor | null {
    let floor = this.floors.get(client * KEY_LIMIT + key) ?? null;
    while (floor !== null && floor.since > time) floor = floor.before;
    return floor;
  }

  /**
   * Raises the session's staleness bound (`Floor`) to `began`. The new bound applies once the operation has
   * completed.
   */
  private raise({ id, client, key, kind, completed }: Row, began: number): void {
    const name = client * KEY_LIMIT + key;
    const before = this.floors.get(name) ?? null;
    if (before !== null && began <= before.began) return;
    this.floors.set(name, { since: completed, began, by: id, wrote: kind === "write", before });
    if (before !== null) this.raised.add(name);
  }

  /** Drops the staleness bounds (`Floor`) of one session and key that were superseded before `earliest`. */
  private forgetBefore(name: number, earliest: number): void {
    let needed = this.floors.get(name) ?? null;
    while (needed !== null && needed.since > earliest) needed = needed.before;
    if (needed !== null) needed.before = null;
  }

  private violate(row: Row, { by, wrote }: Floor, description: string): void {
    const [guarantee, before] = wrote ? ["read your writes", "write"] : ["monotonic reads", "read"];
    const { key, client, id } = row;
    const message = `key ${key}: ${guarantee} violated: ${description}, after its ${before} ${by}`;
    this.violation = { key, client, operations: [by, id], message };
  }

  private reportInvalidRead({ key, client, id }: Row, description: string): void {
    this.violation = { key, client, operations: [id], message: `key ${key}: ${description}` };
  }

  private slotOf(id: number): number {
    return id & (this.ids.length - 1);
  }

  private recordWrite(id: number, key: number, began: number, ended: number): void {
    let at = this.slotOf(id);
    while (this.ids[at] >= 0 && this.ids.length < MAX_WRITES) {
      this.grow();
      at = this.slotOf(id);
    }
    if (this.ids[at] > id) return; // Too old to retain.
    this.ids[at] = id;
    this.keys[at] = key;
    this.began[at] = began;
    this.ended[at] = ended;
  }

  private grow(): void {
    const { ids, keys, began, ended } = this;
    const size = 2 * ids.length;
    this.ids = new Float64Array(size).fill(-1);
    this.keys = new Int32Array(size);
    this.began = new Float64Array(size);
    this.ended = new Float64Array(size);
    for (let from = 0; from < ids.length; from++) {
      if (ids[from] < 0) continue;
      const at = this.slotOf(ids[from]);
      this.ids[at] = ids[from];
      this.keys[at] = keys[from];
      this.began[at] = began[from];
      this.ended[at] = ended[from];
    }
  }
}
