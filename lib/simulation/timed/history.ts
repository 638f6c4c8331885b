/**
 * Records the client history, with one row per operation.
 *
 * Rows are written to a chunk of typed arrays. A full chunk is passed to a sink, such as a checker or a file,
 * and then reused. A run of 10^7 operations therefore needs no more memory than one of 10^4. The `keep`
 * option retains every chunk and is meant for small runs.
 */

import type { Call, Plain } from "../../semantics/semantics.ts";

/** The outcomes of an operation: it succeeded, it definitely had no effect, or it may have had an effect. */
export const OUTCOMES = ["ok", "failed", "unknown"] as const;
export type Outcome = (typeof OUTCOMES)[number];
export const OK = 0;
export const FAILED = 1;
export const UNKNOWN = 2;

/**
 * Rows in a full chunk. That is about 100 KB, small enough to stay in the CPU cache along with the run's
 * data.
 */
const ROWS = 2048;
/** Initial number of rows. It is small because fuzzing makes thousands of short runs. */
const FIRST_ROWS = 256;

/**
 * A batch of finished operations in columnar form, with `rows` rows filled. Times are in seconds. `value` is
 * -1 for a read that found no value.
 */
export interface HistoryChunk {
  rows: number;
  readonly id: Float64Array;
  readonly client: Int32Array;
  readonly isRead: Uint8Array;
  readonly key: Int32Array;
  readonly value: Float64Array;
  readonly invoked: Float64Array;
  readonly completed: Float64Array;
  readonly outcome: Uint8Array;
  /** Position of the value written or read in the store's version order, or 0 if the store reports none. */
  readonly version: Float64Array;
  /** The call and result of each row. Empty if the workload has only plain reads and writes. */
  readonly called?: Called[];
}

/** A call and its result. `answer` is absent if no reply arrived. */
export interface Called {
  readonly call: Call;
  readonly answer?: Plain;
}

function newChunk(rows: number): HistoryChunk {
  return {
    rows: 0,
    id: new Float64Array(rows),
    client: new Int32Array(rows),
    isRead: new Uint8Array(rows),
    key: new Int32Array(rows),
    value: new Float64Array(rows),
    invoked: new Float64Array(rows),
    completed: new Float64Array(rows),
    outcome: new Uint8Array(rows),
    version: new Float64Array(rows),
    called: [],
  };
}

/** Returns a copy of the chunk with twice the capacity. */
function widened(chunk: HistoryChunk): HistoryChunk {
  const wider = newChunk(2 * chunk.id.length);
  for (const column of COLUMNS) wider[column].set(chunk[column]);
  wider.rows = chunk.rows;
  if (chunk.called !== undefined) for (const called of chunk.called) wider.called?.push(called);
  return wider;
}

const COLUMNS = [
  "id",
  "client",
  "isRead",
  "key",
  "value",
  "invoked",
  "completed",
  "outcome",
  "version",
] as const;

/**
 * Receives each full chunk of a history, in order of completion. The chunk is reused, so do not keep a
 * reference to it. No operation in a later chunk was invoked before `openSince`, in seconds.
 */
export type HistorySink = (chunk: HistoryChunk, openSince: number) => void;

/** Records finished operations. */
export class HistoryRecorder {
  /** Returns the earliest invocation time of any operation in flight. `Clients` sets this. */
  openSince: () => number = () => Number.NEGATIVE_INFINITY;
  /**
   * Returns the number of operations in flight. Every flush calls `openSince`, which scans all of them, so a
   * chunk grows to at least this many rows to amortize the scan.
   */
  open: () => number = () => 0;
  private chunk = newChunk(FIRST_ROWS);
  private readonly kept: HistoryChunk[] = [];
  private readonly keep: boolean;
  private readonly sink: HistorySink | null;

  constructor(options: { readonly keep: boolean; readonly sink?: HistorySink | undefined }) {
    this.keep = options.keep;
    this.sink = options.sink ?? null;
  }

  record(
    id: number,
    client: number,
    isRead: boolean,
    key: number,
    value: number,
    invoked: number,
    completed: number,
    outcome: number,
    version = 0,
    call?: Call,
    answer?: Plain,
  ): void {
    const chunk = this.chunk;
    const row = chunk.rows;
    chunk.id[row] = id;
    chunk.client[row] = client;
    chunk.isRead[row] = isRead ? 1 : 0;
    chunk.key[row] = key;
    chunk.value[row] = value;
    chunk.invoked[row] = invoked;
    chunk.completed[row] = completed;
    chunk.outcome[row] = outcome;
    chunk.version[row] = version;
    chunk.rows = row + 1;
    if (call !== undefined) chunk.called?.push(answer === undefined ? { call } : { call, answer });
    if (row + 1 === chunk.id.length) this.full();
  }

  private full(): void {
    if (this.chunk.rows < ROWS || this.chunk.rows < this.open()) this.chunk = widened(this.chunk);
    else this.flush();
  }

  /** True if all rows are retained. */
  get keeps(): boolean {
    return this.keep;
  }

  /** Passes the buffered rows to the sink. */
  flush(): void {
    if (this.chunk.rows === 0) return;
    if (this.sink !== null) this.sink(this.chunk, this.openSince());
    if (this.keep) {
      this.kept.push(this.chunk);
      this.chunk = newChunk(FIRST_ROWS);
    } else {
      this.chunk.rows = 0;
      if (this.chunk.called !== undefined) this.chunk.called.length = 0;
    }
  }

  /** Returns the retained rows as plain objects, in order of completion. Empty unless `keep` is set. */
  rows(): HistoryRow[] {
    const chunks = this.chunk.rows > 0 && this.keep ? [...this.kept, this.chunk] : this.kept;
    return chunks.flatMap((chunk) => Array.from({ length: chunk.rows }, (_, i) => rowOf(chunk, i)));
  }
}

/** One operation in a client history. Times are in seconds. */
export interface HistoryRow {
  readonly id: number;
  readonly client: number;
  readonly kind: "read" | "write";
  readonly key: number;
  readonly value: number;
  readonly invoked: number;
  readonly completed: number;
  readonly outcome: Outcome;
  /** Position (> 0) of the value written or read in the store's version order, if the store reports one. */
  readonly version?: number;
  /** The call, if the operation is not a plain read or write. `answer` is its result. */
  readonly call?: Call;
  readonly answer?: Plain;
}

function rowOf(chunk: HistoryChunk, i: number): HistoryRow {
  return {
    id: chunk.id[i]!,
    client: chunk.client[i]!,
    kind: chunk.isRead[i] === 1 ? "read" : "write",
    key: chunk.key[i]!,
    value: chunk.value[i]!,
    invoked: chunk.invoked[i]!,
    completed: chunk.completed[i]!,
    outcome: OUTCOMES[chunk.outcome[i]!]!,
    ...(chunk.version[i]! > 0 ? { version: chunk.version[i]! } : {}),
    ...chunk.called?.[i],
  };
}
