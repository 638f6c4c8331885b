/** The rules that isolation and atomicity depend on. Mutants override them one at a time. */
import type { AccessedKey, LocalTransaction, MessageOf, Mode, Running, Settings } from "./state.ts";

export interface StoreRules {
  /**
   * Returns the lock mode for one step of a transaction. `single` is true if the transaction has no other
   * steps.
   */
  mode(settings: Settings, writes: boolean, single: boolean): Mode;
  /**
   * Returns whether a server may prepare a transaction. The server must have held the transaction's locks
   * without interruption.
   */
  mayPrepare(txn: LocalTransaction, ticket: number): boolean;
  /** OCC: returns whether the value that was read is still current. */
  isUnchanged(touched: AccessedKey, value: number): boolean;
  /** OCC: returns whether the key's write lock, held by `writer` if any, conflicts with `attempt`. */
  conflicts(writer: number | undefined, attempt: number): boolean;
  /** Returns whether a vote belongs to the coordinator's current phase. */
  isAwaited(vote: MessageOf<"vote">, phase: Running["phase"]): boolean;
  /** Returns whether the transaction may still commit after this vote. */
  allows(yes: boolean): boolean;
  /** Returns whether a record is forced to disk before the vote or decision is sent. */
  isForced(what: "prepared" | "committing"): boolean;
}

export const storeRules: StoreRules = {
  mode({ concurrency, isolation }, writes, single) {
    if (!writes && isolation === "read-uncommitted") return "dirty";
    if (!writes && (single || isolation === "read-committed")) return "brief";
    if (concurrency === "optimistic") return "free";
    return writes ? "write" : "read";
  },
  mayPrepare: (txn, ticket) => txn.ticket === ticket,
  isUnchanged: ({ saw }, value) => saw === value,
  conflicts: (writer, attempt) => writer !== undefined && writer !== attempt,
  isAwaited: ({ on }, phase) => phase === (on === "prepare" ? "preparing" : "validating"),
  allows: (yes) => yes,
  isForced: () => true,
};
