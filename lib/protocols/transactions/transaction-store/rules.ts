/** What isolation and atomicity rest on, in a store of transactions. */
import type { Mode, Running, Said, Settings, Touched, Visitor } from "./state.ts";

export interface StoreRules {
  /** How a step takes its key; `single`: the transaction has no other. */
  mode(settings: Settings, writes: boolean, single: boolean): Mode;
  /** Whether a server may promise to commit: it has held its locks since they were taken. */
  mayPrepare(visitor: Visitor, ticket: number): boolean;
  /** Optimistic: whether what was read still holds. */
  isUnchanged(touched: Touched, value: number): boolean;
  /** Optimistic: whether it matters that somebody else is about to write it. */
  minds(writer: number | undefined, attempt: number): boolean;
  /** Whether a vote answers what the coordinator waits for. */
  isAwaited(vote: Said<"vote">, phase: Running["phase"]): boolean;
  /** Whether the transaction may still commit after a vote. */
  allows(yes: boolean): boolean;
  /** Whether the promise is written down before it is given. */
  isForced(what: "prepared" | "committing"): boolean;
}

export const storeRules: StoreRules = {
  mode({ concurrency, isolation }, writes, single) {
    if (!writes && isolation === "read-uncommitted") return "dirty";
    if (!writes && (single || isolation === "read-committed")) return "brief";
    if (concurrency === "optimistic") return "free";
    return writes ? "write" : "read";
  },
  mayPrepare: (visitor, ticket) => visitor.ticket === ticket,
  isUnchanged: ({ saw }, value) => saw === value,
  minds: (writer, attempt) => writer !== undefined && writer !== attempt,
  isAwaited: ({ on }, phase) => phase === (on === "prepare" ? "preparing" : "validating"),
  allows: (yes) => yes,
  isForced: () => true,
};
