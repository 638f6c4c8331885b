/**
 * Indexes the versions in a transaction history. For each version, records the transaction that wrote it and
 * whether it was that transaction's final write to the key.
 */
import { DomainError } from "../../core/errors.ts";
import { type CheckedTransaction, NO_VALUE } from "../../core/history-types.ts";

/** The writer of a key's initial value. */
export const NO_TRANSACTION = -1;

/**
 * The state of one key. It maps each value to its version, and records how the current transaction, `by`, has
 * accessed the key.
 */
export interface KeyState {
  readonly key: number;
  readonly versions: Map<number, number>;
  by: number;
  /** The versions that transaction `by` last read and last wrote, or −1. */
  read: number;
  wrote: number;
}

export class Versions {
  private readonly keys = new Map<number, KeyState>();
  readonly key: number[] = [];
  readonly value: number[] = [];
  readonly writer: number[] = [];
  readonly isLast: boolean[] = [];

  /**
   * @param transactions the transactions, which are identified by their index in this list
   * @throws DomainError if a value is written to the same key twice
   */
  constructor(where: string, transactions: readonly CheckedTransaction[]) {
    for (let by = 0; by < transactions.length; by++) {
      for (const { kind, key, value } of transactions[by].accesses) {
        const at = this.keyOf(key, by);
        if (kind === "read") continue;
        if (at.versions.has(value))
          throw new DomainError(`${where}: values of key ${key} must be unique, got ${value} twice`);
        if (at.wrote >= 0) this.isLast[at.wrote] = false;
        at.wrote = this.add(at, value, by);
      }
    }
    for (const at of this.keys.values()) at.by = NO_TRANSACTION;
  }

  /** Number of keys. */
  get size(): number {
    return this.keys.size;
  }

  /**
   * Returns a key's state for transaction `by`. Callers must finish one transaction before starting the next.
   */
  keyOf(key: number, by: number): KeyState {
    let at = this.keys.get(key);
    if (at === undefined) {
      at = { key, versions: new Map(), by, read: -1, wrote: -1 };
      this.keys.set(key, at);
      this.add(at, NO_VALUE, NO_TRANSACTION);
    }
    if (at.by !== by) {
      at.by = by;
      at.read = at.wrote = -1;
    }
    return at;
  }

  private add(at: KeyState, value: number, writer: number): number {
    const version = this.value.length;
    at.versions.set(value, version);
    this.key.push(at.key);
    this.value.push(value);
    this.writer.push(writer);
    this.isLast.push(true);
    return version;
  }
}
