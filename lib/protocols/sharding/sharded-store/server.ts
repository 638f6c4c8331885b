/**
 * The server role: a request queue with one worker, the data of the shards it owns, and its incoming and
 * outgoing migrations.
 */

import { IdSet } from "../../../core/collections/id-set.ts";
import type { Distribution } from "../../../core/distributions.ts";
import { serviceOf } from "../../../core/spec/service-distribution.ts";
import type { NodeId } from "../../../simulation/protocol.ts";
import { Fifo } from "../../balancing/fifo.ts";
import { layoutOf, type ShardLayout } from "../shard-layout.ts";
import { ShardMap } from "../shard-map.ts";
import { confirm, handOver, OutgoingMove } from "./copy.ts";
import type { ShardDisk } from "./durable.ts";
import { loadsOf } from "./load.ts";
import type { Cell, Chunk, Handover, Migrate, ShardContext, ShardRequest } from "./messages.ts";
import type { ShardRules } from "./rules.ts";
import type { ShardedStoreSettings } from "./settings.ts";

export type Outgoing = OutgoingMove;

/** The data received so far for an incoming migration. */
export interface Staged {
  readonly parts: Set<number>;
  readonly cells: Map<number, Cell>;
}

/** A queued request and its sender. */
export interface Waiting {
  readonly ask: ShardRequest;
  readonly from: NodeId;
}

const NEVER_WRITTEN = { value: -1, version: 0 } as const;

export class ServerNode {
  readonly self: NodeId;
  readonly settings: ShardedStoreSettings;
  readonly layout: ShardLayout;
  readonly rules: ShardRules;
  /**
   * This server's shard map. It records the shards that this server owns, and the new owner of each shard
   * that this server gave away. Only migrations to or from this server update the map.
   */
  readonly map: ShardMap;
  readonly cells: Map<number, Cell>;
  readonly applied: IdSet;
  /** Outgoing migrations in the order requested. Only the first is active. */
  outgoing: OutgoingMove[] = [];
  /** Data received for incoming migrations, by epoch. */
  readonly staged = new Map<number, Staged>();
  readonly queue = new Fifo<Waiting>();
  serving: Waiting | null = null;
  /** Number of requests for each position (key or hash slot) since the last load report. */
  readonly touched = new Map<number, number>();
  readonly counts = {
    served: 0,
    refused: 0,
    parked: 0,
    repeated: 0,
    sentBytes: 0,
    rewritten: 0,
    taken: 0,
    foreign: 0,
  };
  private readonly queued = new Set<number>();
  private readonly service: Distribution;

  constructor(context: ShardContext, disk: ShardDisk | null) {
    const { settings, self } = context;
    this.self = self;
    this.settings = settings;
    this.rules = context.rules;
    this.layout = layoutOf(settings);
    this.map = new ShardMap(this.layout.pieces(settings.startServers));
    this.service = serviceOf(settings);
    this.cells = new Map(disk?.cells);
    this.applied = disk?.applied.copy() ?? new IdSet();
    for (const piece of disk?.changes ?? []) this.map.learn(piece);
    // Resume unconfirmed handovers. They must be resent until the target replies.
    for (const { first, end, owner, epoch } of disk?.leaving.values() ?? []) {
      const out = new OutgoingMove(this, { kind: "migrate", first, end, epoch, to: owner });
      out.handingOver = true;
      this.outgoing.push(out);
    }
    if (this.outgoing.length > 0) context.setTimer("copy", settings.copyRetry);
    if (settings.planInterval > 0) context.setTimer("report", settings.planInterval);
  }

  // ---- Client requests

  take(ask: ShardRequest, from: NodeId, context: ShardContext): void {
    const { settings } = this;
    if (this.queued.has(ask.ticket)) return; // A duplicate of a request that is already queued.
    if (!this.admits(ask, from, context)) return;
    if (settings.serviceTime === 0) {
      this.serve({ ask, from }, context);
      return;
    }
    this.queued.add(ask.ticket);
    context.queued(ask);
    if (this.serving === null) this.begin({ ask, from }, context);
    else this.queue.push({ ask, from });
  }

  finish(context: ShardContext): void {
    const { serving } = this;
    if (serving === null) return;
    this.serving = null;
    this.queued.delete(serving.ask.ticket);
    this.serve(serving, context);
    if (this.queue.length > 0) this.begin(this.queue.shift(), context);
  }

  private begin(waiting: Waiting, context: ShardContext): void {
    this.serving = waiting;
    const more = waiting.ask.keys.length - 1;
    const seconds = this.service.sample(context.random) + more * this.settings.scanTime;
    context.work("served", seconds, waiting.ask);
  }

  private serve({ ask, from }: Waiting, context: ShardContext): void {
    // The shard may have migrated while the request was queued.
    if (this.rules.rechecksOwnership && !this.admits(ask, from, context)) return;
    const { operation, keys, ticket } = ask;
    const [key] = keys;
    const { id } = operation;
    this.counts.served++;
    if (this.settings.planInterval > 0) for (const each of keys) this.touch(this.layout.positionOf(each));
    if (keys.length > 1) this.noteForeign(keys);
    const cell = this.cells.get(key);
    if (operation.kind === "read") {
      this.rules.beforeReply(context);
      const { value, version } = cell ?? NEVER_WRITTEN;
      context.send(from, { kind: "answer", ticket, value, version, bytes: operation.bytes * keys.length });
      return;
    }
    let version = cell?.version ?? 0;
    if (this.rules.isRepeated(this, id)) {
      this.counts.repeated++;
      if (this.applied.forgets(id)) return; // Too old to know whether it was applied, so do not reply.
      this.rules.beforeReply(context);
    } else {
      version++;
      this.cells.set(key, { key, value: id, version });
      this.applied.add(id);
      const position = this.layout.positionOf(key);
      for (const out of this.outgoing) if (out.covers(position)) this.rules.noteWrite(out, key);
      this.rules.saveWrite({ kind: "wrote", key, id, version, bytes: operation.bytes }, context);
    }
    context.send(from, { kind: "answer", ticket, value: id, version, bytes: 0 });
  }

  /**
   * Counts the keys of a scan that this server does not own. An invariant checks that the count stays 0,
   * because the history checker sees only a scan's first key.
   */
  private noteForeign(keys: readonly number[]): void {
    for (const key of keys)
      if (this.map.at(this.layout.positionOf(key)).owner !== this.self) this.counts.foreign++;
  }

  private touch(position: number): void {
    this.touched.set(position, (this.touched.get(position) ?? 0) + 1);
  }

  /**
   * Whether this server may serve all of a request's keys. If not, either holds the request until the shard's
   * handover ends, or redirects the request.
   */
  private admits(ask: ShardRequest, from: NodeId, context: ShardContext): boolean {
    const position = this.firstUnservedPosition(ask);
    if (position < 0) return true;
    const out = this.outgoing.find((move) => move.handingOver && move.covers(position));
    if (out !== undefined) {
      out.parked.push({ ask, from });
      this.counts.parked++;
      return false;
    }
    this.counts.refused++;
    context.send(from, { kind: "moved", ticket: ask.ticket, piece: this.map.at(position) });
    return false;
  }

  /**
   * Returns the first position (key or hash slot) in a request that this server may not serve, or −1 if there
   * is none.
   */
  private firstUnservedPosition(ask: ShardRequest): number {
    for (const key of ask.keys) {
      const position = this.layout.positionOf(key);
      if (!this.rules.serves(this, position, ask)) return position;
    }
    return -1;
  }

  // ---- Outgoing migrations

  migrate(order: Migrate, context: ShardContext): void {
    const { first, end, epoch, to } = order;
    if (this.outgoing.some((out) => out.order.epoch === epoch)) return; // Already queued or in progress.
    if (this.rules.mayGive(this, order)) {
      this.outgoing.push(new OutgoingMove(this, order));
      if (this.outgoing.length > 1) return; // The new migration starts when the earlier migrations finish.
      this.outgoing[0].advance(context);
      context.setTimer("copy", this.outgoing[0].pause);
    } else if (this.map.newest(first, end) >= epoch && !this.map.ownsAll(this.self, first, end)) {
      // The migration has already finished, but the monitor missed the confirmation.
      context.send(0, { kind: "taken", piece: { first, end, owner: to, epoch } });
    }
  }

  /** Handles the copy timer: sends the next rate-limited chunk, or retransmits unacknowledged messages. */
  copy(context: ShardContext): void {
    const [out] = this.outgoing;
    if (out === undefined) return;
    out.onTimer(context);
    context.setTimer("copy", out.pause);
  }

  chunkTaken(epoch: number, part: number, context: ShardContext): void {
    const [out] = this.outgoing;
    if (out?.order.epoch === epoch) out.acknowledged(part, context);
  }

  missing(epoch: number, parts: readonly number[], keys: readonly number[], context: ShardContext): void {
    const out = this.outgoing.find((move) => move.order.epoch === epoch);
    if (out?.handingOver) out.repair(parts, keys, context);
  }

  /**
   * Handles the target's confirmation: deletes the data, redirects parked requests, and starts the next
   * migration.
   */
  taken(epoch: number, context: ShardContext): void {
    const out = this.outgoing.find((move) => move.order.epoch === epoch);
    if (out === undefined || !out.handingOver) return;
    const keys = confirm(this, out);
    for (const { ask, from } of out.parked) this.take(ask, from, context);
    this.outgoing[0]?.advance(context);
    context.persist({ kind: "dropped", epoch, keys });
  }

  // ---- Incoming migrations

  chunk({ epoch, part, cells, bytes }: Chunk, from: NodeId, context: ShardContext): void {
    const staged = this.stagedFor(epoch);
    if (!staged.parts.has(part)) context.persist({ kind: "staged", bytes });
    staged.parts.add(part);
    for (const cell of cells) {
      const held = staged.cells.get(cell.key);
      if (held === undefined || held.version <= cell.version) staged.cells.set(cell.key, cell);
    }
    context.barrier();
    context.send(from, { kind: "chunkTaken", epoch, part });
  }

  handover(message: Handover, from: NodeId, context: ShardContext): void {
    handOver(this, message, from, context);
  }

  stagedFor(epoch: number): Staged {
    const known = this.staged.get(epoch);
    if (known !== undefined) return known;
    const staged = { parts: new Set<number>(), cells: new Map<number, Cell>() };
    this.staged.set(epoch, staged);
    return staged;
  }

  report(context: ShardContext): void {
    context.send(0, { kind: "load", pieces: loadsOf(this) });
    this.touched.clear();
    context.setTimer("report", this.settings.planInterval);
  }
}
