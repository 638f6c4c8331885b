/** The messages and disk records of the sharded store's routers, servers, and monitor. */

import type { IdSet } from "../../../core/collections/id-set.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import type { Piece } from "../shard-map.ts";
import type { ShardRules } from "./rules.ts";
import type { ShardedStoreSettings } from "./settings.ts";

/** An immutable stored value. `version` counts the writes to its key. */
export interface Cell {
  readonly key: number;
  readonly value: number;
  readonly version: number;
}

/**
 * A request that a router sends to a shard's owner, as listed in the router's map. `epoch` is the shard's
 * ownership epoch in that map.
 */
export interface ShardRequest {
  readonly kind: "ask";
  readonly operation: Operation;
  /** The operation's keys that fall in this shard. */
  readonly keys: readonly number[];
  /** The router's ID for this request. */
  readonly ticket: number;
  readonly epoch: number;
}

/** The monitor's command to migrate a range to the server `to`. Each migration has a unique epoch. */
export interface Migrate {
  readonly kind: "migrate";
  readonly first: number;
  readonly end: number;
  readonly epoch: number;
  readonly to: NodeId;
}

/**
 * One chunk of a migration. It holds either a range of the shard's data, or values that were overwritten
 * after their range was sent.
 */
export interface Chunk {
  readonly kind: "chunk";
  readonly epoch: number;
  readonly part: number;
  readonly cells: readonly Cell[];
  readonly bytes: number;
}

/**
 * Sent once the source has stopped serving. Carries the last dirty values and lists the data that the target
 * must have.
 */
export interface Handover {
  readonly kind: "handover";
  readonly first: number;
  readonly end: number;
  readonly epoch: number;
  /** Number of chunks that the target must have received. */
  readonly parts: number;
  readonly cells: readonly Cell[];
  /** Every written key, with its version. */
  readonly manifest: readonly Cell[];
  /** IDs of the applied writes, so that the target can deduplicate retries. */
  readonly applied: IdSet;
  readonly bytes: number;
}

/** A shard's request count, and the split point (`middle`) that divides those requests most evenly. */
export interface PieceLoad {
  readonly first: number;
  readonly end: number;
  readonly count: number;
  /** Number of requests to positions below `middle`. It is 0 if the shard has no useful split point. */
  readonly left: number;
  readonly middle: number;
}

export type ShardMessage =
  | ShardRequest
  | {
      readonly kind: "answer";
      readonly ticket: number;
      readonly value: number;
      /** The key's version at the time of the reply. */
      readonly version: number;
      readonly bytes: number;
    }
  /**
   * Rejects a request that reached the wrong server or had a stale epoch. `piece` is the server's entry for
   * that shard.
   */
  | { readonly kind: "moved"; readonly ticket: number; readonly piece: Piece }
  | Migrate
  | Chunk
  | { readonly kind: "chunkTaken"; readonly epoch: number; readonly part: number }
  | Handover
  | {
      readonly kind: "missing";
      readonly epoch: number;
      readonly parts: readonly number[];
      readonly keys: readonly number[];
    }
  | { readonly kind: "taken"; readonly piece: Piece }
  | { readonly kind: "load"; readonly pieces: readonly PieceLoad[] };

export type ShardRecord =
  | {
      readonly kind: "wrote";
      readonly key: number;
      readonly id: number;
      readonly version: number;
      readonly bytes: number;
    }
  /** A chunk stored in a staging file until the handover adds it to the store. */
  | { readonly kind: "staged"; readonly bytes: number }
  | { readonly kind: "gave"; readonly piece: Piece }
  | {
      readonly kind: "took";
      readonly piece: Piece;
      readonly cells: readonly Cell[];
      readonly applied: IdSet;
      readonly bytes: number;
    }
  | { readonly kind: "dropped"; readonly epoch: number; readonly keys: readonly number[] }
  | { readonly kind: "planned"; readonly move: Migrate }
  | { readonly kind: "done"; readonly epoch: number };

export type ShardContext = Context<ShardedStoreSettings, ShardMessage, ShardRules>;
