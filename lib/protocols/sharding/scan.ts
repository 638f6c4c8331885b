/**
 * Range scans. A scan of consecutive keys is split into one sub-request per shard, and completes when all
 * sub-requests have completed.
 *
 * With range partitioning, a scan touches one or two servers. With hash partitioning, nearly every key in the
 * scan is on a different server (DeWitt and Gray, "Parallel database systems", CACM 35(6), 1992, §2.3).
 */

import type { Operation } from "../../simulation/protocol.ts";
import type { Piece } from "./shard-map.ts";

/** A client request, which may have several parts in flight. */
export interface Request {
  readonly operation: Operation;
  /** Number of keys still waiting for a reply. */
  left: number;
  /** The value of the first key. */
  value: number;
}

/** The keys of one request that fall in the same shard and are requested together. */
export interface Part {
  readonly request: Request;
  readonly keys: readonly number[];
}

/** Returns the keys that an operation touches: a single key, or the whole span of a scan. */
export const keysRead = ({ key, span = 1 }: Operation): number[] =>
  Array.from({ length: span }, (_, i) => key + i);

/** Groups keys by shard, in order of each group's first key. */
export function byPiece(keys: readonly number[], pieceOf: (key: number) => Piece): (readonly number[])[] {
  if (keys.length === 1) return [keys];
  const parts = Map.groupBy(keys, (key) => pieceOf(key));
  return [...parts.values()];
}
