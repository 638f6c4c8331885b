/**
 * Read repair and anti-entropy, which make the replicas of `quorum-store` and `dynamo-store` converge.
 *
 * Source: DeCandia et al., "Dynamo", SOSP 2007, §4.7 and §5. In read repair, the coordinator waits briefly
 * for the remaining replies after responding, and then updates stale replicas. Push-pull anti-entropy follows
 * Demers et al., "Epidemic Algorithms for Replicated Database Maintenance", PODC 1987, §1.3.
 */
import type { Context, NodeId, Operation } from "../../simulation/protocol.ts";

/** A replica's state for one key. A higher version is newer. */
export interface Cell {
  readonly key: number;
  readonly version: number;
  readonly value: number;
  readonly bytes: number;
}

/** The version of a key that has never been written. */
export const NO_VERSION = -1;

export type QuorumStoreMessage =
  | { readonly kind: "put"; readonly id: number; readonly cell: Cell }
  /** A key that the run has not written has a value of `loadedBytes` from before it. */
  | { readonly kind: "get"; readonly id: number; readonly key: number; readonly loadedBytes: number }
  | { readonly kind: "stored"; readonly id: number }
  | { readonly kind: "found"; readonly id: number; readonly cell: Cell | null; readonly bytes: number }
  | RepairMessage;

export type RepairMessage =
  /** Pushes newer cells to a stale replica. There is no reply. */
  | { readonly kind: "repair"; readonly cells: readonly Cell[] }
  /**
   * Anti-entropy messages. `versions` lists the version of each of the sender's keys. The `cells` reply
   * carries the values that are newer at the responder, and lists the keys that the responder needs.
   */
  | { readonly kind: "versions"; readonly versions: ReadonlyMap<number, number> }
  | { readonly kind: "cells"; readonly cells: readonly Cell[]; readonly wanted: readonly number[] };

/** An operation that is waiting for a quorum of replies. */
export interface Pending {
  readonly operation: Operation;
  /** The replicas that have replied. Duplicate replies count once. */
  readonly answered: Set<NodeId>;
  /** For a read, the newest cell seen so far. For a write, the cell to store. */
  cell: Cell | null;
}

/**
 * Read repair state: the version that each replica returned for one read. Kept while more replies may arrive.
 */
export interface Repair {
  readonly since: number;
  readonly versions: Map<NodeId, number>;
  newest: Cell | null;
}

export interface QuorumStoreNode extends RepairedNode {
  readonly isReplica: boolean;
  readonly pending: Map<number, Pending>;
  /** Timestamp of the last version that this node created, in microseconds. */
  last: number;
  /** Number of reads for which replicas returned different versions. */
  disagreements: number;
}

/** The rules for version order, placement, and quorum size. Mutants override them. */
export interface QuorumStoreRules extends RepairRules {
  isNewer(cell: Cell, than: Cell | null | undefined): boolean;
  quorumSize(operation: Operation, settings: { readonly read: number; readonly write: number }): number;
}

/** The rules that a store must supply to the repair code. */
export interface RepairRules {
  /** Merges an incoming cell with the stored one. Returns `held` itself if nothing changes. */
  joined(cell: Cell, held: Cell | null | undefined): Cell;
  /** Whether a replica at `version` may be missing data that a replica at `other` has. */
  lacks(version: number, other: number): boolean;
  /** Returns the cell to send to a stale replica. */
  repairOf(newest: Cell): Cell;
  isHome(node: NodeId, key: number, group: { readonly nodes: number; readonly replicas: number }): boolean;
}

type Ctx = Context<{ readonly replicas: number; readonly antiEntropy: number }, RepairMessage, RepairRules>;

/** The node state that the repair code uses. */
export interface RepairedNode {
  readonly cells: Map<number, Cell>;
  /** Read repairs in progress, oldest first, by operation ID. */
  readonly repairs: Map<number, Repair>;
}

/**
 * Seconds that a coordinator waits for more replies to a read after the first reply. The Dynamo paper (§5)
 * says only "a small period of time."
 */
const REPAIR_WINDOW = 1;

/**
 * Records a replica's reply to a read, and sends the newest value to every replica that returned a stale
 * value.
 */
export function recordReadReply(
  node: RepairedNode,
  id: number,
  cell: Cell | null,
  from: NodeId,
  ctx: Ctx,
): void {
  const now = ctx.localTime();
  for (const [old, { since }] of node.repairs) {
    if (now - since <= REPAIR_WINDOW) break;
    node.repairs.delete(old);
  }
  const repair = node.repairs.get(id) ?? { since: now, versions: new Map<NodeId, number>(), newest: null };
  node.repairs.set(id, repair);
  repair.versions.set(from, cell?.version ?? NO_VERSION);
  if (cell !== null) repair.newest = ctx.rules.joined(cell, repair.newest);
  const { newest, versions } = repair;
  if (newest !== null)
    for (const [replica, version] of versions)
      if (ctx.rules.lacks(version, newest.version)) {
        ctx.send(replica, { kind: "repair", cells: [ctx.rules.repairOf(newest)] });
        versions.set(replica, newest.version);
      }
  if (versions.size === ctx.settings.replicas) node.repairs.delete(id);
}

/**
 * Merges a cell into the store and persists any change. Returns the stored cell before and after the merge.
 */
export function mergeCell(
  { cells }: Pick<RepairedNode, "cells">,
  cell: Cell,
  ctx: Pick<Ctx, "rules" | "persist">,
): readonly [before: Cell | undefined, now: Cell] {
  const before = cells.get(cell.key);
  const now = ctx.rules.joined(cell, before);
  if (now !== before) {
    cells.set(cell.key, now);
    ctx.persist(now);
  }
  return [before, now];
}

/**
 * Compares a peer's list of key versions with the local store. Sends the peer the values that are newer here,
 * and requests the values that are newer there.
 */
function exchange(node: RepairedNode, versions: ReadonlyMap<number, number>, from: NodeId, ctx: Ctx): void {
  const { rules } = ctx;
  const group = { nodes: ctx.nodes, replicas: ctx.settings.replicas };
  const cells = [...node.cells.values()].filter(
    ({ key, version }) =>
      rules.lacks(versions.get(key) ?? NO_VERSION, version) && rules.isHome(from, key, group),
  );
  const wanted = [...versions].flatMap(([key, version]) =>
    rules.lacks(node.cells.get(key)?.version ?? NO_VERSION, version) ? [key] : [],
  );
  if (cells.length > 0 || wanted.length > 0) ctx.send(from, { kind: "cells", cells, wanted });
}

/** Starts the anti-entropy timer at a random offset, so that replicas do not run in lockstep. */
export function beginAntiEntropy(ctx: Ctx): void {
  const { antiEntropy, replicas } = ctx.settings;
  if (antiEntropy > 0 && ctx.self < replicas && replicas > 1)
    ctx.setTimer("antiEntropy", ctx.random.uniform() * antiEntropy);
}

export const repairTimers = {
  antiEntropy({ cells }: RepairedNode, ctx: Ctx): void {
    const { antiEntropy, replicas } = ctx.settings;
    const other = ctx.random.integer(replicas - 1);
    const versions = new Map([...cells].map(([key, { version }]) => [key, version]));
    ctx.send(other < ctx.self ? other : other + 1, { kind: "versions", versions });
    ctx.setTimer("antiEntropy", antiEntropy);
  },
} as const;

type Of<Kind extends RepairMessage["kind"]> = Extract<RepairMessage, { kind: Kind }>;

/** Returns the handlers for repair messages, given a function that merges a cell into the store. */
export const repairHandlers = <Node extends RepairedNode>(
  takes: (node: Node, cell: Cell, ctx: Ctx) => unknown,
) => ({
  repair(node: Node, { cells }: Of<"repair">, _from: NodeId, ctx: Ctx): void {
    for (const cell of cells) takes(node, cell, ctx);
  },
  versions: (node: Node, { versions }: Of<"versions">, from: NodeId, ctx: Ctx): void =>
    exchange(node, versions, from, ctx),
  cells(node: Node, { cells, wanted }: Of<"cells">, from: NodeId, ctx: Ctx): void {
    for (const cell of cells) takes(node, cell, ctx);
    // The peer may request a key that this node advertised but has since lost in a crash.
    const requested = wanted.flatMap((key) => node.cells.get(key) ?? []);
    if (requested.length > 0) ctx.send(from, { kind: "repair", cells: requested });
  },
});

const versionOf = ({ cells }: RepairedNode, key: number): number => cells.get(key)?.version ?? NO_VERSION;

/** Counts the keys for which replicas have different versions. */
export function divergentKeys(nodes: readonly QuorumStoreNode[]): number {
  const replicas = nodes.filter(({ isReplica }) => isReplica);
  const keys = new Set(replicas.flatMap(({ cells }) => [...cells.keys()]));
  const differs = (key: number): boolean =>
    replicas.some((one) => versionOf(one, key) !== versionOf(replicas[0], key));
  return [...keys].filter(differs).length;
}

/**
 * Recovery condition: for each key, every live replica has at least the newest version that existed at the
 * time of the fault.
 */
export function replicasAgree(atFault: readonly QuorumStoreNode[]) {
  const newest = new Map<number, number>();
  for (const { cells } of atFault)
    for (const [key, { version }] of cells) newest.set(key, Math.max(version, newest.get(key) ?? NO_VERSION));
  return (nodes: readonly QuorumStoreNode[]): boolean =>
    nodes.every(
      (node) => !node.isReplica || [...newest].every(([key, version]) => versionOf(node, key) >= version),
    );
}

/** Size in bytes of a digest entry (a key and its version). */
const DIGEST_ENTRY_BYTES = 16;
const totalCellBytes = (cells: readonly Cell[]): number => cells.reduce((sum, { bytes }) => sum + bytes, 0);

/** Returns a message's payload size in bytes, excluding the header. */
export function bytesOf(message: QuorumStoreMessage | RepairMessage): number {
  if ("bytes" in message) return message.bytes;
  if ("cell" in message) return message.cell?.bytes ?? 0;
  if ("versions" in message) return DIGEST_ENTRY_BYTES * message.versions.size;
  if (!("cells" in message)) return 0;
  return (
    totalCellBytes(message.cells) + ("wanted" in message ? DIGEST_ENTRY_BYTES * message.wanted.length : 0)
  );
}
