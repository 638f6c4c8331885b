/**
 * Code shared by the BFT protocols: quorum sizes, signature costs, the mempool, and the state machine.
 *
 * Every replica replies once it has executed a request, and the client waits for f + 1 replies. Even Byzantine
 * replicas reply only after executing, so clients count the replies without comparing them.
 */

import { IdMap } from "../../core/collections/id-map.ts";
import type { ParameterTable } from "../../core/settings/parameters.ts";
import { StateMachine } from "../../semantics/state-machine.ts";
import type { Context, MessageShape, Operation } from "../../simulation/protocol.ts";
import { flagged } from "../setting-shapes.ts";
import { LEADERLESS } from "../usual-load.ts";
import { BlockUse } from "./block-use.ts";

/** Returns f, the number of Byzantine nodes tolerated, which is the largest f with 3f + 1 <= `nodes`. */
export const maxFaulty = (nodes: number): number => Math.floor((nodes - 1) / 3);

/** Returns the quorum size, n - f. Any two quorums share at least one correct node. */
export const byzantineQuorum = (nodes: number): number => nodes - maxFaulty(nodes);

/** Size of a signature together with the header that it signs, in bytes. */
export const SIGNED_BYTES = 100;
export const DIGEST_BYTES = 32;

/** Returns the size in bytes of transactions that are sent with their payloads. */
export const sizeOf = (operations: readonly Operation[]): number =>
  operations.reduce((sum, { bytes }) => sum + DIGEST_BYTES + bytes, 0);

const DALEK =
  "ed25519-dalek 0.7, README: 15.6 us to sign and 46.0 us to verify on an Intel i9-7900X at 3.3 GHz";

/** The settings of all BFT protocols: the replies, and the CPU cost of signatures. */
export const bftSettings = {
  replies: {
    kind: "choice",
    choices: ["quorum", "contact"],
    default: "quorum",
    meaning:
      "the replies that a client waits for: f + 1 from any replicas, which all reply (quorum), or only that of the replica that received its request, which it trusts (contact)",
  },
  signTime: flagged(["isCost"], {
    dimension: "time",
    min: 0,
    default: 15.6e-6,
    meaning: "CPU time to sign a message",
    source: DALEK,
  }),
  verifyTime: flagged(["isCost"], {
    dimension: "time",
    min: 0,
    default: 46e-6,
    meaning: "CPU time to verify one signature; a certificate has one signature per voter",
    source: DALEK,
  }),
} as const satisfies ParameterTable;

/** Protocol fields shared by all BFT protocols. */
export const bftDefaults = {
  defaults: { nodes: 4, ...LEADERLESS },
  entry: "any",
  traits: (_: unknown, nodes: number) => ({ copies: nodes }),
  maxByzantine: maxFaulty,
  replyQuorum: (nodes: number, { replies }: { readonly replies: string }) =>
    replies === "quorum" ? maxFaulty(nodes) + 1 : 1,
  walkLength: 500,
  readsPayload: true,
  calls: true,
  executes: true,
  replicatedLog: {
    progress: ({ ledger }: { readonly ledger: Ledger }) => ({ applied: ledger.machine.writes }),
  },
  resources: ({ ledger }: { readonly ledger: Ledger }) => [ledger.blocks.state],
  ready: () => true,
} as const;

type Signing = Context<{ readonly signTime: number; readonly verifyTime: number }, MessageShape>;

/** Spends the CPU time to create `made` signatures and verify `checked` signatures. */
export const chargeSignatures = (context: Signing, made: number, checked = 0): void =>
  context.compute(made * context.settings.signTime + checked * context.settings.verifyTime);

type Replies = Pick<Context<never, MessageShape>, "reply" | "replyQuorum" | "execute">;

/** A replica's mempool and state machine. */
export class Ledger {
  machine = new StateMachine();
  /** The mempool: transactions that are known but not executed, by ID, oldest first. */
  readonly waiting = new IdMap<Operation>();
  readonly blocks: BlockUse;
  /** Requests from local clients that await a reply. */
  private readonly clientRequests = new IdMap<Operation>();

  /** @param limit the name of the limit on the transactions in progress */
  constructor(limit?: string) {
    this.blocks = new BlockUse(limit);
  }

  /**
   * Accepts a client's request. Returns false if the request was already executed. In that case, the client
   * gets a reply at once, unless the replica no longer remembers the execution.
   */
  ask(operation: Operation, context: Replies): boolean {
    const { applied } = this.machine;
    if (applied.has(operation.id)) this.machine.answer(operation, context);
    if (applied.mayHave(operation.id)) return false;
    this.clientRequests.add(operation);
    this.waiting.add(operation);
    return true;
  }

  /** Adds a transaction received from another node. Returns false if it is already known. */
  addFromPeer(operation: Operation): boolean {
    if (this.has(operation)) return false;
    this.waiting.add(operation);
    return true;
  }

  /** Returns whether a transaction is pending or already executed. */
  has({ id }: Operation): boolean {
    return this.waiting.has(id) || this.machine.applied.mayHave(id);
  }

  /**
   * Returns the transactions in `named` that this node must fetch. Timeout messages list transactions by
   * digest only, because most receivers already have the contents.
   */
  missing(named: readonly Operation[]): readonly Operation[] {
    return named.filter((operation) => !this.has(operation));
  }

  /** Requests from local clients that await a reply. */
  get own(): readonly Operation[] {
    return this.clientRequests.oldest();
  }

  /** Returns up to `limit` of the oldest pending transactions, skipping the IDs in `excluded`. */
  next(limit: number, excluded: Pick<ReadonlySet<number>, "has">): readonly Operation[] {
    return this.waiting.oldest(limit, excluded);
  }

  /** Executes a block's transactions and replies to their clients. */
  execute(operations: readonly Operation[], context: Replies): void {
    for (const operation of operations) {
      const isOwed = this.takeOwedReply(operation.id, context);
      if (operation.kind === "write" || isOwed) context.execute(1);
      execute(this.machine, operation);
      this.waiting.take(operation.id);
      if (isOwed) this.machine.answer(operation, context);
    }
  }

  /** Executes a block of a chain whose blocks in progress hold at most `room` transactions, and measures their use. */
  commit(operations: readonly Operation[], room: number, context: Replies & { localTime(): number }): void {
    this.blocks.committed(operations.length, this.waiting.size, room, context.localTime());
    this.execute(operations, context);
  }

  /** Installs a snapshot from a node that is ahead, and replies to the requests that it covers. */
  adopt(machine: StateMachine, context: Replies): void {
    const covered = this.waiting.oldest().filter(({ id }) => machine.applied.mayHave(id));
    const owed = covered.filter(({ id }) => this.takeOwedReply(id, context));
    this.machine = machine.copy();
    for (const { id } of covered) this.waiting.take(id);
    for (const operation of owed) this.machine.answer(operation, context);
  }

  /** Returns whether this replica must reply to a request that it is about to execute, and forgets a local one. */
  private takeOwedReply(id: number, { replyQuorum }: Replies): boolean {
    const isLocal = this.clientRequests.take(id) !== undefined;
    return isLocal || (replyQuorum !== undefined && !this.machine.applied.mayHave(id));
  }
}

/** Applies an operation at most once. Reads are recorded too, so that they are not proposed again. */
export function execute(machine: StateMachine, operation: Operation): void {
  if (operation.kind === "write") machine.writeOnce(operation);
  else machine.applied.addNew(operation.id);
}
