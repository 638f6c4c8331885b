/**
 * The initial layout of a sharded store. The layout maps each key to a position (the key itself or its hash
 * slot), and each position to its first owner. It depends only on the settings, so every node can compute it
 * without communication.
 */
import { DomainError } from "../../core/errors.ts";
import type { NodeId } from "../../core/spec/system.ts";
import { hashKey } from "./placement/key-hash.ts";
import type { Placement } from "./placement/placement.ts";
import { placements } from "./placements.ts";
import type { Piece } from "./shard-map.ts";
import type { ShardedStoreSettings } from "./sharded-store/settings.ts";

/**
 * A separate seed for hashing keys to slots, independent of the hash that assigns slots to nodes. Sharing one
 * hash would leave some slots empty.
 */
const SLOT_SEED = 0x51ab;

/**
 * Maps keys to the positions 0 … `positions` − 1. A position is the key itself under range sharding, and a
 * hash slot otherwise.
 */
export interface ShardLayout {
  readonly positions: number;
  positionOf(key: number): number;
  /** Returns the number of keys at positions `first` … `end` − 1. */
  keysIn(first: number, end: number): number;
  /** Returns the initial shards when the data is spread over the first `servers` servers. */
  pieces(servers: number): readonly Piece[];
}

const known = new WeakMap<ShardedStoreSettings, ShardLayout>();

/** Returns the layout for a store's settings, cached per settings object. */
export function layoutOf(settings: ShardedStoreSettings): ShardLayout {
  const found = known.get(settings);
  if (found !== undefined) return found;
  const layout = settings.placement === "range" ? rangeLayout(settings) : slotLayout(settings);
  known.set(settings, layout);
  return layout;
}

function checkedKey(key: number, keySpace: number): number {
  if (key < keySpace) return key;
  throw new DomainError(
    `sharded-store: keySpace must be greater than every key, including ${key}, got ${keySpace}`,
  );
}

const serversFrom = (routers: number, servers: number): NodeId[] =>
  Array.from({ length: servers }, (_, i) => routers + i);

function rangeLayout({ keySpace, routers }: ShardedStoreSettings): ShardLayout {
  return {
    positions: keySpace,
    positionOf: (key) => checkedKey(key, keySpace),
    keysIn: (first, end) => end - first,
    pieces: (servers) => placements.ranges({ nodes: serversFrom(routers, servers), keys: keySpace }).ranges,
  };
}

function slotLayout({ keySpace, slots, routers, placement }: ShardedStoreSettings): ShardLayout {
  const slotOf = Int32Array.from({ length: keySpace }, (_, key) => hashKey(key, SLOT_SEED) % slots);
  // Prefix sums of the keys per slot, so that counting the keys in a range takes one subtraction.
  const below = new Int32Array(slots + 1);
  for (const slot of slotOf) below[slot + 1]++;
  for (let i = 1; i <= slots; i++) below[i] += below[i - 1];
  return {
    positions: slots,
    positionOf: (key) => slotOf[checkedKey(key, keySpace)],
    keysIn: (first, end) => below[end] - below[first],
    pieces(servers) {
      const placed = placedBy(placement, serversFrom(routers, servers));
      const list: Piece[] = [];
      for (let slot = 0; slot < slots; slot++) {
        const owner = placed(slot);
        const last = list[list.length - 1];
        if (last?.owner === owner) list[list.length - 1] = { ...last, end: slot + 1 };
        else list.push({ first: slot, end: slot + 1, owner, epoch: 0 });
      }
      return list;
    },
  };
}

/**
 * Returns a function that maps a hash slot to its owner. Modulo placement uses the slot number without
 * hashing it again, as real slot tables do, so every node gets the same number of slots.
 */
function placedBy(name: string, nodes: readonly NodeId[]): (slot: number) => NodeId {
  if (name === "modulo") return (slot) => nodes[slot % nodes.length];
  const build = placements[name as "ring" | "rendezvous" | "jump"];
  const placement: Placement = build({ nodes });
  return (slot) => placement.owner(slot);
}
