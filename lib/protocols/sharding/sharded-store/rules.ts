/**
 * The safety rules of the sharded store. Each mutant reproduces a known bug by overriding them.
 *
 * Sources: Adya et al., "Slicer", OSDI 2016, §4.5 (at most one owner per key); Clark et al., "Live migration
 * of virtual machines", NSDI 2005, §3 (pre-copy migration); Ongaro 2014, §6.3 (deduplicating retries).
 */
import { IdSet } from "../../../core/collections/id-set.ts";
import type { FrontCache } from "../front-cache.ts";
import type { Cell, Handover, Migrate, ShardContext, ShardRecord, ShardRequest } from "./messages.ts";
import type { Outgoing, ServerNode, Staged } from "./server.ts";

export interface ShardRules {
  /**
   * Whether a server may serve a request. The server must own the key's position (the key itself or its hash
   * slot), and the request's epoch must not be stale.
   */
  serves(server: ServerNode, position: number, ask: ShardRequest): boolean;
  /**
   * Whether a server checks that it owns a key twice: when the request arrives, and again when the request is
   * served.
   */
  readonly rechecksOwnership: boolean;
  /**
   * Whether a server may start a migration. The server must own the whole range, and the command's epoch must
   * be newer than the ownership epoch of every part of the range.
   */
  mayGive(server: ServerNode, order: Migrate): boolean;
  /**
   * Stops serving a shard. Before the handover, the source server must stop serving the shard and persist
   * that fact with `saveGave`.
   */
  stopServing(server: ServerNode, out: Outgoing): void;
  saveGave(server: ServerNode, out: Outgoing, context: ShardContext): void;
  /** Marks a key written during the copy as dirty, so that it is copied again. */
  noteWrite(out: Outgoing, key: number): void;
  /**
   * Whether the target may accept a handover. The handover's epoch must be newer than the ownership epoch of
   * every part of the range.
   */
  mayTake(server: ServerNode, handover: Handover): boolean;
  /** Returns the chunks and keys that the handover requires but the target lacks. */
  lacks(
    staged: Staged,
    handover: Handover,
  ): { readonly parts: readonly number[]; readonly keys: readonly number[] };
  saveTook(record: Extract<ShardRecord, { kind: "took" }>, context: ShardContext): void;
  /** Returns the deduplication state (the IDs of applied writes) that migrates with the data. */
  appliedOf(server: ServerNode): IdSet;
  /**
   * Whether the source may delete a key after a handover. The source must keep the key if the key has since
   * migrated back.
   */
  mayDrop(server: ServerNode, key: number, epoch: number): boolean;
  /** Whether a write is a retry that must not be applied again. */
  isRepeated(server: ServerNode, id: number): boolean;
  saveWrite(record: Extract<ShardRecord, { kind: "wrote" }>, context: ShardContext): void;
  /**
   * Delays a reply until earlier writes are durable, so that no client sees a value that a crash could roll
   * back.
   */
  beforeReply(context: ShardContext): void;
  /** Persists the monitor's plan before it is announced. */
  savePlan(record: Extract<ShardRecord, { kind: "planned" }>, context: ShardContext): void;
  /** Whether a router updates its map when a server rejects a stale route. */
  readonly followsMap: boolean;
  /** Invalidates a key in the front cache before its write is sent to a server. */
  dropWritten(front: FrontCache, key: number): void;
  /**
   * Whether a server's reply may be stored in the front cache. `newest` is true if no write to the key is in
   * flight and no other reply has shown a newer version.
   */
  mayFill(newest: boolean): boolean;
  /** Whether a hit in the front cache completes the request without contacting a server. */
  readonly hitsEndInFront: boolean;
}

export const shardRules: ShardRules = {
  serves(server, position, ask) {
    const piece = server.map.at(position);
    return piece.owner === server.self && ask.epoch >= piece.epoch;
  },
  rechecksOwnership: true,
  mayGive: ({ self, map }, { first, end, epoch }) =>
    map.ownsAll(self, first, end) && map.newest(first, end) < epoch,
  stopServing(server, { order: { first, end, epoch, to } }) {
    server.map.learn({ first, end, owner: to, epoch });
  },
  saveGave(_server, { order: { first, end, epoch, to } }, context) {
    context.persist({ kind: "gave", piece: { first, end, owner: to, epoch } });
  },
  noteWrite(out, key) {
    out.dirtyKeys.add(key);
  },
  mayTake: ({ map }, { first, end, epoch }) => map.newest(first, end) < epoch,
  lacks(staged, { parts, manifest }) {
    const lost: number[] = [];
    for (let part = 0; part < parts; part++) if (!staged.parts.has(part)) lost.push(part);
    const stale = (cell: Cell): boolean => staged.cells.get(cell.key)?.version !== cell.version;
    return { parts: lost, keys: manifest.filter(stale).map((cell) => cell.key) };
  },
  saveTook(record, context) {
    context.persist(record);
  },
  appliedOf: (server) => server.applied.copy(),
  mayDrop: (server, key, epoch) => {
    const piece = server.map.at(server.layout.positionOf(key));
    return piece.owner !== server.self && piece.epoch >= epoch;
  },
  isRepeated: (server, id) => server.applied.has(id) || server.applied.forgets(id),
  saveWrite(record, context) {
    context.persist(record);
  },
  beforeReply(context) {
    context.barrier();
  },
  savePlan(record, context) {
    context.persist(record);
  },
  followsMap: true,
  dropWritten(front, key) {
    front.drop(key);
  },
  mayFill: (newest) => newest,
  hitsEndInFront: true,
};

/** Returns empty deduplication state, for the mutant that does not migrate it. */
export const nothingApplied = (): IdSet => new IdSet();
