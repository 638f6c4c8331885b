/**
 * A shard map that a node updates incrementally, recording the owner and ownership epoch of each range of
 * positions.
 *
 * Source: Chang et al., "Bigtable", OSDI 2006, §5.1 (clients cache tablet locations and discover moves by
 * contacting the wrong server); Adya et al., "Slicer", OSDI 2016, §4 (assignment generation numbers). Every
 * ownership change has a unique epoch, so of two claims about a position, the one with the higher epoch is
 * newer.
 */
import type { NodeId } from "../../core/spec/system.ts";

/**
 * A shard: `owner` has owned the positions `first` … `end` − 1 since `epoch`. The initial assignment is epoch
 * 0.
 */
export interface Piece {
  readonly first: number;
  readonly end: number;
  readonly owner: NodeId;
  readonly epoch: number;
}

/** A sorted list of shards that covers all positions. */
export class ShardMap {
  private list: Piece[];

  constructor(pieces: readonly Piece[]) {
    this.list = [...pieces];
  }

  get pieces(): readonly Piece[] {
    return this.list;
  }

  /** Returns the shard that contains a position, using binary search. */
  at(position: number): Piece {
    const { list } = this;
    let low = 0;
    let high = list.length;
    while (high - low > 1) {
      const middle = (low + high) >>> 1;
      if (list[middle].first <= position) low = middle;
      else high = middle;
    }
    return list[low];
  }

  /** Whether a node owns every position in a range. */
  ownsAll(node: NodeId, first: number, end: number): boolean {
    for (let at = first; at < end; at = this.at(at).end) if (this.at(at).owner !== node) return false;
    return true;
  }

  /** Returns the highest epoch in a range. */
  newest(first: number, end: number): number {
    let newest = 0;
    for (let at = first; at < end; at = this.at(at).end) newest = Math.max(newest, this.at(at).epoch);
    return newest;
  }

  /**
   * Applies an ownership claim to each position for which the claim's epoch is newer than the map's. Returns
   * true if anything changed.
   */
  learn(claim: Piece): boolean {
    let changed = false;
    const next: Piece[] = [];
    for (const known of this.list) {
      const from = Math.max(known.first, claim.first);
      const to = Math.min(known.end, claim.end);
      if (from >= to || known.epoch >= claim.epoch) {
        next.push(known);
        continue;
      }
      changed = true;
      if (known.first < from) next.push({ ...known, end: from });
      next.push({ ...claim, first: from, end: to });
      if (to < known.end) next.push({ ...known, first: to });
    }
    if (changed) this.list = coalesce(next);
    return changed;
  }
}

/** Merges adjacent shards that have the same owner and epoch. */
function coalesce(pieces: readonly Piece[]): Piece[] {
  const list: Piece[] = [];
  for (const piece of pieces) {
    const last = list[list.length - 1];
    if (last !== undefined && last.owner === piece.owner && last.epoch === piece.epoch)
      list[list.length - 1] = { ...last, end: piece.end };
    else list.push(piece);
  }
  return list;
}
