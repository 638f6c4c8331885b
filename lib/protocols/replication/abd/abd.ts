/**
 * The multi-writer ABD atomic register. Every operation takes two round trips to a majority of the replicas.
 *
 * Source: Attiya, Bar-Noy & Dolev, "Sharing Memory Robustly in Message-Passing Systems", JACM 42(1), 1995.
 * The multi-writer version follows Lynch & Shvartsman, "Robust emulation of shared memory using dynamic
 * quorum-acknowledged broadcasts", FTCS 1997.
 *
 * Promises: Each key is an atomic register, available while a majority of the replicas is up. There is no
 * leader, and safety does not depend on timeouts.
 *
 * Assumes: Nodes crash and recover, and persisted records are durable. Messages may be lost, duplicated, or
 * reordered, but not forged. A write that a client retries at another node is applied again.
 *
 * Leaves out: Reconfiguration (Lynch & Shvartsman's RAMBO) and quorums other than majorities.
 *
 * Phase 1 queries a majority for the highest tag. Phase 2 stores a value at a majority. A write stores its
 * own value under a higher tag. A read writes back the value that it found, so that no later read can miss
 * it. A tag consists of a counter and the ID of the write operation. Because each operation acts as a
 * separate writer, a node does not need to remember its writes across a crash.
 */

import { DomainError } from "../../../core/errors.ts";
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import { majority } from "../../../core/spec/system.ts";
import { partOf } from "../../../simulation/custom-metrics.ts";
import type { Context, NodeId, Operation, Protocol } from "../../../simulation/protocol.ts";
import { isBusy, isDue } from "../../consensus/retransmission.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { nodeCountSetting, timeoutSetting } from "../../setting-shapes.ts";
import { LEADERLESS } from "../../usual-load.ts";

const parameters = {
  replicas: nodeCountSetting(
    "number of nodes that store data, which are the lowest-numbered nodes. The other nodes only coordinate requests. 0 means that all nodes store data",
    "automatic",
  ),
  writeBack: {
    kind: "choice",
    choices: ["always", "if needed", "off"],
    default: "always",
    meaning:
      'when a read writes its result back to a majority. With "always", every read does. With "if needed", a read does so only if the replies differ. With "off", no read does, which gives a regular register that allows new-old inversions',
  },
  rpcTimeout: timeoutSetting(
    "timeout before a request is resent to replicas that have not replied; if 0, the timeout is derived from the longest round-trip time and the disk write time",
    "automatic",
  ),
  headerBytes: headerBytesSetting,
} as const;

type Settings = ValuesOf<typeof parameters>;

/** A replica's state for one key. Tags are ordered by `count`, then by `value` (the ID of the write). */
export interface Cell {
  readonly key: number;
  readonly count: number;
  readonly value: number;
  readonly bytes: number;
}

export type AbdMessage =
  /** Phase 1 of a write: requests the replica's tag. */
  | { readonly kind: "askTag"; readonly id: number; readonly key: number }
  | { readonly kind: "tag"; readonly id: number; readonly cell: Cell | null }
  /** Phase 1 of a read: requests the replica's tag and value. A key that the run has not written has a value of `loadedBytes`. */
  | { readonly kind: "get"; readonly id: number; readonly key: number; readonly loadedBytes: number }
  | { readonly kind: "found"; readonly id: number; readonly cell: Cell | null; readonly bytes: number }
  /** Phase 2 of both reads and writes. */
  | { readonly kind: "put"; readonly id: number; readonly cell: Cell }
  | { readonly kind: "stored"; readonly id: number }
  /** Sent by a replica to itself once a key's new tag and value are durable. */
  | { readonly kind: "kept"; readonly cell: Cell };

/** The coordinator's state for an operation in progress. */
export interface Pending {
  readonly operation: Operation;
  /** The current phase's request, and the replicas that have replied. Duplicate replies count once. */
  question: AbdMessage;
  answered: NodeId[];
  /**
   * The tagged value with the highest tag seen in phase 1. The `agreed` field records whether all replies had
   * the same tag.
   */
  newest: Cell | null;
  agreed: boolean;
  /** Number of retransmission timer ticks since the current phase began. */
  ticks: number;
}

interface AbdNode {
  readonly cells: Map<number, Cell>;
  /** The tagged values that are being written to disk but are not yet durable, by key. */
  readonly notYetDurable: Map<number, Cell>;
  readonly pending: Map<number, Pending>;
  // Counters for metrics and `sometimes` assertions.
  reads: number;
  writtenBack: number;
  disagreements: number;
  retransmissions: number;
}

type Ctx = Context<Settings, AbdMessage, AbdRules>;

/** The rules that atomicity depends on. Mutants override them. */
export interface AbdRules {
  /** Compares tags. The order must be total, even across writers. */
  isNewer(cell: Cell, than: Cell | null | undefined): boolean;
  /** Whether the tagged value in a phase 1 reply replaces the newest one seen so far. */
  adopts(cell: Cell, newest: Cell | null): boolean;
  /** Returns the tagged value that a write stores, given the newest one found in phase 1. */
  written(operation: Operation, newest: Cell | null): Cell;
  /** Returns the quorum size. Any two quorums must intersect. */
  quorumSize(settings: Settings): number;
  /** Whether a read must write back its result before returning. */
  mustWriteBack(pending: Pending, settings: Settings): boolean;
  /** Persists a key's tag and value, so that an acknowledged value survives a crash. */
  keep(cell: Cell, ctx: Ctx): void;
}

/** The tag of a key that has never been written. */
const INITIAL_TAG = { count: 0, value: -1 } as const;

const isNewer: AbdRules["isNewer"] = (cell, than) => {
  const { count, value } = than ?? INITIAL_TAG;
  return cell.count > count || (cell.count === count && cell.value > value);
};

export const abdRules: AbdRules = {
  isNewer,
  adopts: isNewer,
  written: ({ id, key, bytes }, newest) => ({ key, count: (newest?.count ?? 0) + 1, value: id, bytes }),
  quorumSize: ({ replicas }) => majority(replicas),
  mustWriteBack: ({ agreed }, { writeBack }) =>
    writeBack === "always" || (writeBack === "if needed" && !agreed),
  keep: (cell, ctx) => ctx.persist(cell),
};

/** Starts a phase by sending its request to every replica. */
function startPhase(pending: Pending, question: AbdMessage, ctx: Ctx): void {
  pending.question = question;
  pending.answered = [];
  pending.ticks = 0;
  for (let replica = 0; replica < ctx.settings.replicas; replica++) ctx.send(replica, question);
}

/** Resends each overdue request to the replicas that have not replied. */
function retransmit(node: AbdNode, ctx: Ctx): void {
  const { rpcTimeout, replicas } = ctx.settings;
  if (node.pending.size === 0) return;
  ctx.setTimer("again", rpcTimeout, "adaptive");
  if (isBusy(ctx.backlog(), rpcTimeout)) return;
  for (const [id, pending] of node.pending) {
    if (!isDue(++pending.ticks, 2)) continue;
    if (!ctx.isAwaited(pending.operation)) {
      node.pending.delete(id);
      continue;
    }
    node.retransmissions++;
    for (let replica = 0; replica < replicas; replica++)
      if (!pending.answered.includes(replica)) ctx.send(replica, pending.question);
  }
}

function recordReply(pending: Pending, from: NodeId, ctx: Ctx): boolean {
  if (!pending.answered.includes(from)) pending.answered.push(from);
  return pending.answered.length >= ctx.rules.quorumSize(ctx.settings);
}
function replyToClient(node: AbdNode, { operation, newest }: Pending, ctx: Ctx): void {
  node.pending.delete(operation.id);
  ctx.reply(operation, operation.kind === "read" ? (newest?.value ?? -1) : operation.id);
}

function request(node: AbdNode, operation: Operation, ctx: Ctx): void {
  const { id, key, kind, bytes } = operation;
  // The operation is already in progress. The timer retransmits its requests until the operation completes.
  if (node.pending.has(id)) return;
  if (node.pending.size === 0) ctx.setTimer("again", ctx.settings.rpcTimeout, "adaptive");
  const question: AbdMessage =
    kind === "read" ? { kind: "get", id, key, loadedBytes: bytes } : { kind: "askTag", id, key };
  const pending = { operation, question, answered: [], newest: null, agreed: true, ticks: 0 };
  node.pending.set(id, pending);
  startPhase(pending, question, ctx);
}
/** Handles a phase 1 reply. Once a quorum has replied, starts phase 2 or completes the read. */
function handleQueryReply(node: AbdNode, id: number, cell: Cell | null, from: NodeId, ctx: Ctx): void {
  const pending = node.pending.get(id);
  if (pending === undefined || pending.question.kind === "put") return;
  const { operation, newest, answered } = pending;
  if (answered.length > 0 && (cell?.count !== newest?.count || cell?.value !== newest?.value))
    pending.agreed = false;
  if (cell !== null && ctx.rules.adopts(cell, newest)) pending.newest = cell;
  if (!recordReply(pending, from, ctx)) return;
  if (!pending.agreed) node.disagreements++;
  if (operation.kind === "write") pending.newest = ctx.rules.written(operation, pending.newest);
  else {
    node.reads++;
    pending.newest ??= { key: operation.key, ...INITIAL_TAG, bytes: operation.bytes };
    if (!ctx.rules.mustWriteBack(pending, ctx.settings)) {
      replyToClient(node, pending, ctx);
      return;
    }
    node.writtenBack++;
  }
  startPhase(pending, { kind: "put", id, cell: pending.newest as Cell }, ctx);
}
/** Handles a phase 2 acknowledgment. */
function handleStoreAck(node: AbdNode, id: number, from: NodeId, ctx: Ctx): void {
  const pending = node.pending.get(id);
  if (pending?.question.kind === "put" && recordReply(pending, from, ctx)) replyToClient(node, pending, ctx);
}

type Abd = Protocol<typeof parameters, AbdNode, AbdMessage, Map<number, Cell>, AbdRules>;

/** Message handlers for the replica role. */
const replica: Pick<Abd["messages"], "askTag" | "get" | "put" | "kept"> = {
  askTag(node, { id, key }, from, ctx) {
    ctx.send(from, { kind: "tag", id, cell: node.cells.get(key) ?? null });
  },
  get(node, { id, key, loadedBytes }, from, ctx) {
    // A read may skip the write-back, so reply only once the value is durable.
    if (ctx.settings.writeBack !== "always" && node.notYetDurable.has(key)) ctx.barrier();
    const cell = node.cells.get(key) ?? null;
    ctx.send(from, { kind: "found", id, cell, bytes: cell?.bytes ?? loadedBytes });
  },
  put(node, { id, cell }, from, ctx) {
    if (ctx.rules.isNewer(cell, node.cells.get(cell.key))) {
      node.cells.set(cell.key, cell);
      node.notYetDurable.set(cell.key, cell);
      ctx.rules.keep(cell, ctx);
      ctx.send(ctx.self, { kind: "kept", cell });
    } else if (node.notYetDurable.has(cell.key)) ctx.barrier();
    ctx.send(from, { kind: "stored", id });
  },
  kept({ notYetDurable }, { cell }) {
    if (notYetDurable.get(cell.key) === cell) notYetDurable.delete(cell.key);
  },
};

/**
 * The ABD protocol: leaderless quorum replication that makes each key an atomic (linearizable) register.
 *
 * @example abd({ network: network.lan({ nodes: 5, rtt: ms(1) }), writeBack: "if needed" }).settings.replicas; // => 5
 */
export const abd: Abd = {
  name: "abd",
  title: "ABD: an atomic register without a leader",
  source: "Attiya, Bar-Noy & Dolev, JACM 42(1), 1995; Lynch & Shvartsman, FTCS 1997",
  promises: "each key is an atomic register while a majority of the replicas is up",
  assumes:
    "messages are never forged; persisted records are durable; clients do not retry a write, which would write it twice",
  leavesOut: "reconfiguration; quorums other than majorities",
  parameters,
  nodeLimit: "fleetNodes",
  rules: abdRules,
  defaults: LEADERLESS,
  entry: "any",
  traits: ({ replicas }) => ({ copies: replicas }),
  answers: ({ writeBack }) => (writeBack === "off" ? "eventual" : "register"),
  noWriteRetry: true,
  derive: (settings, { nodes, longestRtt, write }) => ({
    ...settings,
    replicas: settings.replicas || nodes,
    rpcTimeout: settings.rpcTimeout || Math.max(0.05, 2 * longestRtt + 5 * write),
  }),
  check({ replicas }, nodes) {
    if (replicas > nodes) throw new DomainError(`abd: replicas must be <= nodes ${nodes}, got ${replicas}`);
  },
  durable: {
    empty: () => new Map(),
    store(cells, record, rules) {
      const cell = record as Cell;
      if (rules.isNewer(cell, cells.get(cell.key))) cells.set(cell.key, cell);
    },
  },
  boot: (_ctx, disk) => ({
    cells: new Map(disk),
    notYetDurable: new Map(),
    pending: new Map(),
    reads: 0,
    writtenBack: 0,
    disagreements: 0,
    retransmissions: 0,
  }),
  ready: () => true,
  request,
  timers: { again: retransmit },
  messages: {
    ...replica,
    tag: (node, { id, cell }, from, ctx) => handleQueryReply(node, id, cell, from, ctx),
    found: (node, { id, cell }, from, ctx) => handleQueryReply(node, id, cell, from, ctx),
    stored: (node, { id }, from, ctx) => handleStoreAck(node, id, from, ctx),
  },
  bytes: (message, { headerBytes }) =>
    headerBytes +
    (message.kind === "put" ? message.cell.bytes : message.kind === "found" ? message.bytes : 0),
  recordBytes: (record, { headerBytes }) => headerBytes + (record as Cell).bytes,
  always: {},
  sometimes: {
    replicasDisagreed: (nodes) => nodes.some(({ disagreements }) => disagreements > 0),
    askedAgain: (nodes) => nodes.some(({ retransmissions }) => retransmissions > 0),
  },
  describe: ({ cells, pending }) => `${cells.size} keys, ${pending.size} operations in progress`,
  counts: ({ reads, writtenBack }) => ({ answeredReads: reads, writtenBack }),
  measures: {
    writeBackShare: {
      dimension: "one",
      title: "reads written back",
      better: "lower",
      meaning: "fraction of reads that needed a second round trip to write back their result",
      of: partOf("writtenBack", "answeredReads"),
    },
  },
};
