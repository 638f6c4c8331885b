/**
 * The atomic register of Attiya, Bar-Noy and Dolev, for many writers: two rounds with a majority for whatever is asked.
 *
 * Source      Attiya, Bar-Noy & Dolev, "Sharing Memory Robustly in Message-Passing Systems", JACM 42(1), 1995; many writers as
 *             in Lynch & Shvartsman, "Robust emulation of shared memory using dynamic quorum-acknowledged broadcasts", FTCS 1997
 * Promises    each key is an atomic register while a majority of the replicas is up: no leader, no timeout that safety rests on
 * Assumes     crash-recovery nodes; messages lost, repeated, reordered, never forged; persisted records are durable; a client
 *             that asks for a write again, at another node, has it written again
 * Leaves out  changing the replicas (Lynch & Shvartsman's RAMBO); quorums other than majorities
 *
 * The first round finds out the greatest tag that a majority knows, the second stores a value at a majority: the own one under a
 * greater tag, or, after a read, the one that was read, so that no later read can miss it. A tag is a count and the operation
 * that wrote: every operation is a writer of its own, which needs no memory of what a node wrote before it crashed.
 */
import { DomainError } from "../../../core/errors.ts";
import type { ValuesOf } from "../../../core/parameters.ts";
import { majority } from "../../../core/system.ts";
import { partOf } from "../../../simulation/own-measures.ts";
import type { Context, NodeId, Operation, Protocol } from "../../../simulation/protocol.ts";
import { isBusy, isDue } from "../../consensus/patience.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { countSetting, timeSetting } from "../../setting-shapes.ts";

const parameters = {
  replicas: countSetting("nodes that hold the data, the first ones; the others only ask them; 0 is all", 0),
  writeBack: {
    kind: "choice",
    choices: ["always", "if needed", "off"],
    default: "always",
    meaning:
      "whether a read stores what it returns at a majority: always; only if those that answered did not all hold it; off is a regular register, whose reads may go back (new-old inversion)",
  },
  patience: timeSetting(
    "time after which replicas that have not answered are asked again; 0 follows the longest round trip and the disk",
    0,
  ),
  headerBytes: headerBytesSetting,
} as const;

type Settings = ValuesOf<typeof parameters>;

/** What a replica holds of a key. The tag is `count`, and among equals `value`, the id of the operation that wrote it. */
export interface Cell {
  readonly key: number;
  readonly count: number;
  readonly value: number;
  readonly bytes: number;
}

export type AbdMessage =
  /** The first round of a write: which tag is the greatest? */
  | { readonly kind: "askTag"; readonly id: number; readonly key: number }
  | { readonly kind: "tag"; readonly id: number; readonly cell: Cell | null }
  /** That of a read: the value, too. */
  | { readonly kind: "get"; readonly id: number; readonly key: number }
  | { readonly kind: "found"; readonly id: number; readonly cell: Cell | null }
  /** The second round of both. */
  | { readonly kind: "put"; readonly id: number; readonly cell: Cell }
  | { readonly kind: "stored"; readonly id: number }
  /** To itself, once a cell is durable. */
  | { readonly kind: "kept"; readonly cell: Cell };

/** An operation in one of its rounds. */
export interface Pending {
  readonly operation: Operation;
  /** What the round asks, and who has answered: a replica that answers twice counts once. */
  question: AbdMessage;
  answered: NodeId[];
  /** The greatest that the first round has been told of, and whether all said the same. */
  newest: Cell | null;
  agreed: boolean;
  /** Looks since the round began. */
  looks: number;
}

interface AbdNode {
  readonly cells: Map<number, Cell>;
  /** Keys whose cell is on its way to the disk. */
  readonly unkept: Map<number, Cell>;
  readonly pending: Map<number, Pending>;
  // What has happened, for measures and `sometimes`.
  reads: number;
  writtenBack: number;
  disagreements: number;
  repeated: number;
}

type Ctx = Context<Settings, AbdMessage, AbdRules>;

/** What atomicity rests on. */
export interface AbdRules {
  /** Tags are in one order, whoever made them. */
  isNewer(cell: Cell, than: Cell | null | undefined): boolean;
  /** Whether an answer of the first round replaces what is known from those before. */
  adopts(cell: Cell, newest: Cell | null): boolean;
  /** What a write stores, after the greatest tag that its first round found. */
  written(operation: Operation, newest: Cell | null): Cell;
  /** Any two majorities meet. */
  answersNeeded(settings: Settings): number;
  /** Whether a read must store what it returns before it does. */
  mustWriteBack(pending: Pending, settings: Settings): boolean;
  /** What a replica has told of must outlive its crash. */
  keep(cell: Cell, ctx: Ctx): void;
}

/** Of a key that was never written. */
const NOTHING = { count: 0, value: -1 } as const;

const isNewer: AbdRules["isNewer"] = (cell, than) => {
  const { count, value } = than ?? NOTHING;
  return cell.count > count || (cell.count === count && cell.value > value);
};

export const abdRules: AbdRules = {
  isNewer,
  adopts: isNewer,
  written: ({ id, key, bytes }, newest) => ({ key, count: (newest?.count ?? 0) + 1, value: id, bytes }),
  answersNeeded: ({ replicas }) => majority(replicas),
  mustWriteBack: ({ agreed }, { writeBack }) =>
    writeBack === "always" || (writeBack === "if needed" && !agreed),
  keep: (cell, ctx) => ctx.persist(cell),
};

/** Begins a round. */
function askAll(pending: Pending, question: AbdMessage, ctx: Ctx): void {
  pending.question = question;
  pending.answered = [];
  pending.looks = 0;
  for (let replica = 0; replica < ctx.settings.replicas; replica++) ctx.send(replica, question);
}

/** Asks those again that have not answered for long. */
function askAgain(node: AbdNode, ctx: Ctx): void {
  const { patience, replicas } = ctx.settings;
  if (node.pending.size === 0) return;
  ctx.setTimer("again", patience, "adaptive");
  if (isBusy(ctx.backlog(), patience)) return;
  for (const [id, pending] of node.pending) {
    if (!isDue(++pending.looks, 2)) continue;
    if (ctx.isAwaited?.(pending.operation) === false) {
      node.pending.delete(id);
      continue;
    }
    node.repeated++;
    for (let replica = 0; replica < replicas; replica++)
      if (!pending.answered.includes(replica)) ctx.send(replica, pending.question);
  }
}

function isAnswered(pending: Pending, from: NodeId, ctx: Ctx): boolean {
  if (!pending.answered.includes(from)) pending.answered.push(from);
  return pending.answered.length >= ctx.rules.answersNeeded(ctx.settings);
}
function answer(node: AbdNode, { operation, newest }: Pending, ctx: Ctx): void {
  node.pending.delete(operation.id);
  ctx.reply(operation, operation.kind === "read" ? (newest?.value ?? -1) : operation.id);
}

function request(node: AbdNode, operation: Operation, ctx: Ctx): void {
  const { id, key, kind } = operation;
  if (node.pending.has(id)) return; // it is being asked for until there is an answer
  if (node.pending.size === 0) ctx.setTimer("again", ctx.settings.patience, "adaptive");
  const question: AbdMessage = kind === "read" ? { kind: "get", id, key } : { kind: "askTag", id, key };
  const pending = { operation, question, answered: [], newest: null, agreed: true, looks: 0 };
  node.pending.set(id, pending);
  askAll(pending, question, ctx);
}
/** An answer of the first round. */
function found(node: AbdNode, id: number, cell: Cell | null, from: NodeId, ctx: Ctx): void {
  const pending = node.pending.get(id);
  if (pending === undefined || pending.question.kind === "put") return;
  const { operation, newest, answered } = pending;
  if (answered.length > 0 && (cell?.count !== newest?.count || cell?.value !== newest?.value))
    pending.agreed = false;
  if (cell !== null && ctx.rules.adopts(cell, newest)) pending.newest = cell;
  if (!isAnswered(pending, from, ctx)) return;
  if (!pending.agreed) node.disagreements++;
  if (operation.kind === "write") pending.newest = ctx.rules.written(operation, pending.newest);
  else {
    node.reads++;
    pending.newest ??= { key: operation.key, ...NOTHING, bytes: 0 };
    if (!ctx.rules.mustWriteBack(pending, ctx.settings)) {
      answer(node, pending, ctx);
      return;
    }
    node.writtenBack++;
  }
  askAll(pending, { kind: "put", id, cell: pending.newest as Cell }, ctx);
}
/** An answer of the second. */
function stored(node: AbdNode, id: number, from: NodeId, ctx: Ctx): void {
  const pending = node.pending.get(id);
  if (pending?.question.kind === "put" && isAnswered(pending, from, ctx)) answer(node, pending, ctx);
}

type Abd = Protocol<typeof parameters, AbdNode, AbdMessage, Map<number, Cell>, AbdRules>;

/** What a replica answers. */
const replica: Pick<Abd["messages"], "askTag" | "get" | "put" | "kept"> = {
  askTag(node, { id, key }, from, ctx) {
    ctx.send(from, { kind: "tag", id, cell: node.cells.get(key) ?? null });
  },
  get(node, { id, key }, from, ctx) {
    // A read that does not write back relies on what it is told to be held.
    if (ctx.settings.writeBack !== "always" && node.unkept.has(key)) ctx.barrier();
    ctx.send(from, { kind: "found", id, cell: node.cells.get(key) ?? null });
  },
  put(node, { id, cell }, from, ctx) {
    if (ctx.rules.isNewer(cell, node.cells.get(cell.key))) {
      node.cells.set(cell.key, cell);
      node.unkept.set(cell.key, cell);
      ctx.rules.keep(cell, ctx);
      ctx.send(ctx.self, { kind: "kept", cell });
    } else if (node.unkept.has(cell.key)) ctx.barrier();
    ctx.send(from, { kind: "stored", id });
  },
  kept({ unkept }, { cell }) {
    if (unkept.get(cell.key) === cell) unkept.delete(cell.key);
  },
};

/**
 * Replicas that keep every key as an atomic register, without a leader.
 * @example abd({ network: network.lan({ nodes: 5, rtt: ms(1) }), writeBack: "if needed" }).settings.replicas; // => 5
 */
export const abd: Abd = {
  name: "abd",
  title: "ABD: an atomic register without a leader",
  source: "Attiya, Bar-Noy & Dolev, JACM 42(1), 1995; Lynch & Shvartsman, FTCS 1997",
  promises: "each key is an atomic register while a majority of the replicas is up",
  assumes:
    "messages are never forged; persisted records are durable; clients do not retry a write, which would write it twice",
  leavesOut: "changing the replicas; quorums other than majorities",
  parameters,
  rules: abdRules,
  entry: "any",
  answers: ({ writeBack }) => (writeBack === "off" ? "eventual" : "register"),
  asksOnce: true,
  derive: (settings, { nodes, longestRtt, write }) => ({
    ...settings,
    replicas: settings.replicas || nodes,
    patience: settings.patience || Math.max(0.05, 2 * longestRtt + 5 * write),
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
    unkept: new Map(),
    pending: new Map(),
    reads: 0,
    writtenBack: 0,
    disagreements: 0,
    repeated: 0,
  }),
  ready: () => true,
  request,
  timers: { again: askAgain },
  messages: {
    ...replica,
    tag: (node, { id, cell }, from, ctx) => found(node, id, cell, from, ctx),
    found: (node, { id, cell }, from, ctx) => found(node, id, cell, from, ctx),
    stored: (node, { id }, from, ctx) => stored(node, id, from, ctx),
  },
  bytes: (message, { headerBytes }) =>
    headerBytes + (message.kind === "put" || message.kind === "found" ? (message.cell?.bytes ?? 0) : 0),
  recordBytes: (record, { headerBytes }) => headerBytes + (record as Cell).bytes,
  always: {},
  sometimes: {
    replicasDisagreed: (nodes) => nodes.some(({ disagreements }) => disagreements > 0),
    askedAgain: (nodes) => nodes.some(({ repeated }) => repeated > 0),
  },
  describe: ({ cells, pending }) => `${cells.size} keys, ${pending.size} operations under way`,
  counts: ({ reads, writtenBack }) => ({ answeredReads: reads, writtenBack }),
  measures: {
    writeBackShare: {
      dimension: "one",
      title: "reads written back",
      meaning: "share of the reads that stored what they returned: a second round",
      of: partOf("writtenBack", "answeredReads"),
    },
  },
};
