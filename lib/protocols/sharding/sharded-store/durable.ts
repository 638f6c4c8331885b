/** The durable state of a sharded store node. */
import { IdSet } from "../../../core/collections/id-set.ts";
import type { DurableState } from "../../../simulation/protocol.ts";
import type { Piece } from "../shard-map.ts";
import type { Cell, Migrate, ShardRecord } from "./messages.ts";
import type { ShardedStoreSettings } from "./settings.ts";

/**
 * A node's disk: its values, the IDs of applied writes, its ownership changes, and the monitor's migration
 * plans.
 */
export interface ShardDisk {
  readonly cells: Map<number, Cell>;
  readonly applied: IdSet;
  /** The shards that this node has acquired or given away, oldest first. */
  readonly changes: Piece[];
  /** Shards handed over but not yet confirmed by the target, by epoch. */
  readonly leaving: Map<number, Piece>;
  /** The monitor's pending migrations by epoch, and its completed ones. */
  readonly planned: Map<number, Migrate>;
  readonly done: Piece[];
  lastEpoch: number;
}

export const shardDurable: DurableState<ShardedStoreSettings, ShardDisk> = {
  empty: () => ({
    cells: new Map(),
    applied: new IdSet(),
    changes: [],
    leaving: new Map(),
    planned: new Map(),
    done: [],
    lastEpoch: 0,
  }),
  store(disk, given) {
    const record = given as ShardRecord;
    switch (record.kind) {
      case "wrote":
        disk.cells.set(record.key, { key: record.key, value: record.id, version: record.version });
        disk.applied.add(record.id);
        return;
      case "staged":
        return;
      case "gave":
        disk.changes.push(record.piece);
        disk.leaving.set(record.piece.epoch, record.piece);
        return;
      case "took":
        disk.changes.push(record.piece);
        for (const cell of record.cells) disk.cells.set(cell.key, cell);
        disk.applied.merge(record.applied);
        return;
      case "dropped":
        disk.leaving.delete(record.epoch);
        for (const key of record.keys) disk.cells.delete(key);
        return;
      case "planned":
        disk.planned.set(record.move.epoch, record.move);
        disk.lastEpoch = Math.max(disk.lastEpoch, record.move.epoch);
        return;
      case "done": {
        const move = disk.planned.get(record.epoch);
        if (move === undefined) return;
        disk.planned.delete(record.epoch);
        disk.done.push({ first: move.first, end: move.end, owner: move.to, epoch: move.epoch });
      }
    }
  },
};
