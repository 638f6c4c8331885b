/**
 * Load-based rebalancing: the load reports that servers send, and the monitor's choice of which shard to
 * move.
 *
 * Source: Adya et al., "Slicer", OSDI 2016, §4.4 (split hot ranges, merge cold ones, and move load from the
 * hottest server to the coldest); Chang et al., "Bigtable", OSDI 2006, §5 (ranges split as they grow).
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import type { PieceLoad } from "./messages.ts";
import type { ServerNode } from "./server.ts";

/**
 * Adjacent shards are merged in a load report if together they get less than this fraction of the server's
 * requests.
 */
const COLD_FRACTION = 0.02;

type Hits = readonly (readonly [position: number, count: number])[];

/**
 * Returns the request count of each of a server's shards since its last report. Adjacent cold shards are
 * reported as one, so a range that was split while hot can move as a unit again.
 */
export function loadsOf({ map, touched, self }: ServerNode): PieceLoad[] {
  const hits: Hits = [...touched].sort(([a], [b]) => a - b);
  const total = sumOf(hits);
  const list: { first: number; end: number; hits: Hits }[] = [];
  let from = 0;
  for (const { first, end, owner } of map.pieces) {
    let to = from;
    while (to < hits.length && hits[to][0] < end) to++;
    const inside = hits.slice(from, to);
    from = to;
    if (owner !== self) continue;
    const last = list[list.length - 1];
    if (last?.end === first && sumOf(last.hits) + sumOf(inside) < COLD_FRACTION * total)
      list[list.length - 1] = { first: last.first, end, hits: [...last.hits, ...inside] };
    else list.push({ first, end, hits: inside });
  }
  return list.map((piece) => ({ first: piece.first, end: piece.end, ...bestSplit(piece.hits, piece.first) }));
}

const sumOf = (hits: Hits): number => hits.reduce((sum, [, count]) => sum + count, 0);

/** Finds the split point that divides the requests most evenly. */
function bestSplit(hits: Hits, first: number): Pick<PieceLoad, "count" | "left" | "middle"> {
  const count = sumOf(hits);
  let left = 0;
  let middle = first;
  let sum = 0;
  for (const [position, hit] of hits) {
    if (position > first && Math.abs(2 * sum - count) < Math.abs(2 * left - count)) {
      left = sum;
      middle = position;
    }
    sum += hit;
  }
  return { count, left, middle };
}

/** A range of positions to move to another server. */
export interface PlannedMove {
  readonly first: number;
  readonly end: number;
  readonly to: NodeId;
}

/**
 * Returns the move that best evens out the load between the hottest and the coldest server. Returns null if
 * the hottest server exceeds the mean load by no more than the `imbalance` setting. Also returns null if no
 * move would help, as with a single hot key.
 */
export function planMove(
  loads: ReadonlyMap<NodeId, readonly PieceLoad[]>,
  imbalance: number,
): PlannedMove | null {
  const totals = [...loads].map(([node, pieces]) => ({
    node,
    pieces,
    load: pieces.reduce((sum, piece) => sum + piece.count, 0),
  }));
  const mean = totals.reduce((sum, { load }) => sum + load, 0) / totals.length;
  const byLoad = totals.sort((a, b) => b.load - a.load || a.node - b.node);
  const hot = byLoad[0];
  const cold = byLoad[byLoad.length - 1];
  if (totals.length < 2 || hot.load <= (1 + imbalance) * mean) return null;
  const gap = hot.load - cold.load;
  let best: PlannedMove | null = null;
  // A move is worthwhile only if it lowers the higher of the two servers' loads by at least a tenth of the
  // difference between those loads.
  let miss = 0.4 * gap;
  const consider = (first: number, end: number, load: number): void => {
    const off = Math.abs(load - gap / 2);
    if (off >= miss) return;
    miss = off;
    best = { first, end, to: cold.node };
  };
  for (const { first, end, count, left, middle } of hot.pieces) {
    consider(first, end, count);
    if (middle <= first) continue;
    consider(first, middle, left);
    consider(middle, end, count - left);
  }
  return best;
}
