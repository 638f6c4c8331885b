/**
 * The monitor role. The monitor keeps the authoritative shard map, plans migrations, and resends each
 * migration command until the migration completes.
 *
 * Each migration's epoch is persisted before it is announced, so no two migrations share an epoch. Migrations
 * are never aborted. If the source or the target is down, the migration resumes when both are up again.
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import { layoutOf, type ShardLayout } from "../shard-layout.ts";
import { type Piece, ShardMap } from "../shard-map.ts";
import type { ShardDisk } from "./durable.ts";
import { planMove } from "./load.ts";
import type { Migrate, PieceLoad, ShardContext } from "./messages.ts";
import type { ShardRules } from "./rules.ts";

export class MonitorNode {
  readonly map: ShardMap;
  /** Pending migrations, in epoch order. */
  readonly planned: Map<number, Migrate>;
  lastEpoch: number;
  /** Local times of the first planned migration and the last completed one, or −1 if there is none yet. */
  firstPlan = -1;
  lastDone = -1;
  done = 0;
  private readonly rules: ShardRules;
  private readonly layout: ShardLayout;
  /**
   * Each server's latest load report. `reports` counts each server's reports since the shard map last
   * changed. The count matters because the first report after a change still includes earlier load.
   */
  private readonly loads = new Map<NodeId, readonly PieceLoad[]>();
  private readonly reports = new Map<NodeId, number>();

  constructor(context: ShardContext, disk: ShardDisk | null) {
    const { settings } = context;
    this.rules = context.rules;
    this.layout = layoutOf(settings);
    this.map = new ShardMap(this.layout.pieces(settings.startServers));
    for (const piece of disk?.done ?? []) this.map.learn(piece);
    this.planned = new Map(disk?.planned);
    this.lastEpoch = disk?.lastEpoch ?? 0;
    if (settings.planInterval > 0) context.setTimer("plan", settings.planInterval);
    if (this.planned.size > 0) context.setTimer("order", settings.copyRetry);
  }

  report(from: NodeId, pieces: readonly PieceLoad[]): void {
    this.loads.set(from, pieces);
    this.reports.set(from, (this.reports.get(from) ?? 0) + 1);
  }

  /**
   * Plans a rebalancing move, provided that no migration is pending and every server has sent a fresh report.
   */
  plan(context: ShardContext): void {
    const { settings } = context;
    context.setTimer("plan", settings.planInterval);
    if (this.planned.size > 0) return;
    for (let i = 0; i < settings.servers; i++) if ((this.reports.get(settings.routers + i) ?? 0) < 2) return;
    const move = planMove(this.loads, settings.imbalance);
    if (move !== null) this.order(move.first, move.end, move.to, context);
  }

  /**
   * Persists and starts a migration. Does nothing if the range has several owners or overlaps a pending
   * migration.
   */
  order(first: number, end: number, to: NodeId, context: ShardContext): void {
    const { owner } = this.map.at(first);
    if (owner === to || !this.map.ownsAll(owner, first, end)) return;
    for (const move of this.planned.values()) if (move.first < end && first < move.end) return;
    const move: Migrate = { kind: "migrate", first, end, epoch: ++this.lastEpoch, to };
    this.planned.set(move.epoch, move);
    if (this.firstPlan < 0) this.firstPlan = context.localTime();
    this.rules.savePlan({ kind: "planned", move }, context);
    if (this.planned.size <= context.settings.moves) context.send(owner, move);
    context.setTimer("order", context.settings.copyRetry);
  }

  /** Reshards to a new number of servers, moving every range to its owner under the `placement` setting. */
  resize(servers: number, context: ShardContext): void {
    const wanted = new ShardMap(this.layout.pieces(servers));
    let first = 0;
    while (first < this.layout.positions) {
      const has = this.map.at(first);
      const want = wanted.at(first);
      const end = Math.min(has.end, want.end);
      if (has.owner !== want.owner) this.order(first, end, want.owner, context);
      first = end;
    }
  }

  /** Resends the commands for the active migrations. */
  resendCommands(context: ShardContext): void {
    let left = context.settings.moves;
    for (const move of this.planned.values()) {
      if (left-- === 0) break;
      context.barrier();
      context.send(this.map.at(move.first).owner, move);
    }
    if (this.planned.size > 0) context.setTimer("order", context.settings.copyRetry);
  }

  taken(piece: Piece, context: ShardContext): void {
    if (!this.planned.delete(piece.epoch)) return;
    context.persist({ kind: "done", epoch: piece.epoch });
    this.map.learn(piece);
    this.done++;
    this.lastDone = context.localTime();
    this.reports.clear();
    // Start the next queued migration, which now fits within the limit on concurrent migrations (the `moves`
    // setting).
    let left = context.settings.moves;
    for (const move of this.planned.values())
      if (left-- === 1) context.send(this.map.at(move.first).owner, move);
  }
}
