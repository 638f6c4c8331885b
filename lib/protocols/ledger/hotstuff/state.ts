/** Settings, messages, node state, and safety rules for HotStuff. */

import type { ParameterTable, ValuesOf } from "../../../core/settings/parameters.ts";
import type { StateMachine } from "../../../semantics/state-machine.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import type { Certificate, Certificates, Vote } from "../../parts/certificates.ts";
import { flagged } from "../../setting-shapes.ts";
import { bftSettings, byzantineQuorum, DIGEST_BYTES, type Ledger, SIGNED_BYTES, sizeOf } from "../ledger.ts";

const YIN = "Yin et al., HotStuff, PODC 2019";

export const parameters = {
  chain: {
    dimension: "one",
    integer: true,
    min: 2,
    max: 3,
    default: 3,
    meaning: "number of consecutive certified views needed to commit a block (2-chain or 3-chain rule)",
    source: `${YIN}, §5: 3; Gelashvili et al., Jolteon and Ditto, FC 2022: 2`,
  },
  viewTimeout: flagged(["zeroIsAutomatic", "isTimeout"], {
    dimension: "time",
    min: 0,
    default: 0,
    meaning: "timeout after which nodes abandon a view; 0 derives it from the longest round trip",
    source: "chosen for Protolab: 10 round trips, at least 100 ms; a view takes about one round trip",
  }),
  blockInterval: {
    dimension: "time",
    min: 0,
    default: 0,
    meaning: "how long a leader batches transactions before proposing a block",
  },
  blockLimit: {
    dimension: "one",
    integer: true,
    min: 1,
    default: 10_000,
    meaning: "maximum number of transactions per block",
  },
  spread: {
    kind: "choice",
    choices: ["leader", "everyone"],
    default: "leader",
    meaning:
      "how transactions are disseminated: the leader includes them in its blocks (leader), or each node broadcasts its own clients' transactions and blocks contain only digests (everyone)",
  },
  batchDelay: {
    dimension: "time",
    min: 0,
    default: 0,
    meaning: "how long a node batches transactions before broadcasting them",
  },
  noDelay: {
    kind: "boolean",
    default: true,
    meaning:
      "whether transactions are sent with TCP_NODELAY; if not, Nagle's algorithm holds the tail of a batch until the previous batch to that node is acknowledged",
    source: "asonnino/hotstuff, network/src/reliable_sender.rs, does not set it",
  },
  ...bftSettings,
} as const satisfies ParameterTable;

export type Settings = ValuesOf<typeof parameters>;

/** A reference to a block, which is the subject of a vote or certificate. */
export interface Ref {
  readonly view: number;
  readonly height: number;
  readonly id: number;
  /** Height of the latest nonempty block among this block and its ancestors. */
  readonly full: number;
}

/** The content of a timeout message: the abandoned view and the sender's highest certificate. */
export interface Timeout {
  readonly view: number;
  readonly best: Certificate<Ref>;
}
/** A timeout certificate (TC): a quorum of timeouts, which lets the next view start without a QC. */
export type TimeoutCertificate = readonly Vote<Timeout>[];

export interface Block {
  readonly ref: Ref;
  readonly parent: Certificate<Ref>;
  readonly proof: TimeoutCertificate | null;
  readonly writes: readonly Operation[];
}

export const GENESIS: Certificate<Ref> = { of: { view: 0, height: 0, id: 0, full: 0 }, votes: [] };

export type Message =
  | { readonly kind: "transactions"; readonly operations: readonly Operation[] }
  | { readonly kind: "propose"; readonly block: Block }
  | { readonly kind: "vote"; readonly vote: Vote<Ref> }
  | {
      readonly kind: "late";
      readonly vote: Vote<Timeout>;
      readonly proof: TimeoutCertificate | null;
      /** The sender's committed height. */
      readonly done: number;
      /** Digests of the transactions that the sender's clients are waiting for. */
      readonly pending: readonly Operation[];
    }
  | { readonly kind: "ask"; readonly done: number; readonly missing: readonly Operation[] }
  | {
      readonly kind: "state";
      readonly done: Ref;
      /** A state snapshot, or null if the receiver has already executed as many blocks. */
      readonly machine: StateMachine | null;
      readonly blocks: readonly Block[];
      /**
       * The sender's highest quorum certificate. Together with the timeout certificate, if there is one, it
       * justifies the sender's view.
       */
      readonly best: Certificate<Ref>;
      readonly proof: TimeoutCertificate | null;
    };

/** The safety state that must survive a crash. */
export interface SafetyState {
  readonly view: number;
  readonly voted: number;
  readonly locked: number;
  readonly best: Certificate<Ref>;
  /**
   * The timeout certificate that started the current view, if any. Lagging nodes need the certificate to
   * catch up.
   */
  readonly proof: TimeoutCertificate | null;
  readonly done: Ref;
}
/** A log record: the safety state, the blocks added since the last record, and any installed snapshot. */
export interface HotStuffRecord extends SafetyState {
  readonly blocks: readonly Block[];
  readonly adopted: { readonly done: Ref; readonly machine: StateMachine } | null;
}
export interface Disk {
  last: SafetyState;
  machine: StateMachine;
  readonly blocks: Map<Ref, Block>;
  /** The last block that `machine` has executed. */
  done: Ref;
}

export interface Replica {
  readonly ledger: Ledger;
  /** The uncommitted blocks and the last committed one. */
  readonly blocks: Map<Ref, Block>;
  readonly certificates: Certificates<Ref>;
  /** Timeout messages received, by view and sender. */
  readonly timeouts: Map<number, Map<NodeId, Vote<Timeout>>>;
  /** The certificate with the highest view (highQC). */
  best: Certificate<Ref>;
  proof: TimeoutCertificate | null;
  view: number;
  voted: number;
  locked: number;
  /** The last committed block. */
  done: Ref;
  /**
   * The last view in which this node proposed a block. `asked` holds the last view in which this node
   * requested missing data from a peer.
   */
  proposed: number;
  asked: number;
  /** Counter for the IDs of blocks that this node creates. */
  made: number;
  /** Whether the leader's batching interval (`blockInterval`) has elapsed. */
  isReady: boolean;
  /** Transactions from local clients that have not been broadcast yet. */
  unsent: Operation[];
  /** A proposal to vote for once its parent and transactions have arrived. */
  held: { readonly block: Block; readonly from: NodeId } | null;
  unsaved: Block[];
  adopted: HotStuffRecord["adopted"];
  readonly counts: { views: number; lost: number; blocks: number; checked: number };
}

export interface HotStuffRules {
  /** Returns whether a node may vote for a block. */
  mayVote(node: Pick<Replica, "voted" | "locked">, block: Block, chain: number): boolean;
  /**
   * Returns whether certifying block `last` commits block `first`. `first` and `last` are the oldest and
   * newest blocks of a chain of certified blocks.
   */
  commits(first: Ref, last: Ref, chain: number): boolean;
  /** Returns the identity under which a vote is counted. Only one vote per identity counts. */
  voterOf(vote: Vote<Ref>): unknown;
}

/**
 * Returns whether a block's parent is at least as recent as every quorum certificate reported in the block's
 * timeout certificate.
 */
const followsProof = ({ parent, proof }: Block): boolean =>
  proof?.every(({ of }) => of.best.of.view <= parent.of.view) ?? true;

export const hotStuffRules: HotStuffRules = {
  mayVote: ({ voted, locked }, block, chain) =>
    block.ref.view > voted && (chain === 2 ? followsProof(block) : block.parent.of.view >= locked),
  commits: (first, last, chain) => last.view - first.view === chain - 1,
  voterOf: ({ by }) => by,
};

export type Ctx = Context<Settings, Message, HotStuffRules>;

export const leaderOf = (view: number, nodes: number): NodeId => view % nodes;

/** Returns whether `proof` holds timeouts for `view` from a quorum of distinct nodes. */
export function isTimeoutCertificate(proof: TimeoutCertificate | null, view: number, nodes: number): boolean {
  if (proof === null || proof.some(({ of }) => of.view !== view)) return false;
  return new Set(proof.map(({ by }) => by)).size >= byzantineQuorum(nodes);
}

export function messageBytes(message: Message, { spread }: Settings): number {
  const bytesOf = ({ parent, proof, writes }: Block): number =>
    SIGNED_BYTES * (2 + parent.votes.length + (proof?.length ?? 0)) +
    (spread === "leader" ? sizeOf(writes) : DIGEST_BYTES * writes.length);
  switch (message.kind) {
    case "transactions":
      return SIGNED_BYTES + sizeOf(message.operations);
    case "propose":
      return bytesOf(message.block);
    case "late":
      return (
        SIGNED_BYTES * (1 + message.vote.of.best.votes.length + (message.proof?.length ?? 0)) +
        DIGEST_BYTES * message.pending.length
      );
    case "ask":
      return SIGNED_BYTES + DIGEST_BYTES * message.missing.length;
    case "state":
      return message.blocks.reduce(
        (sum, block) => sum + bytesOf(block),
        SIGNED_BYTES * (1 + message.best.votes.length + (message.proof?.length ?? 0)),
      );
    default:
      return SIGNED_BYTES;
  }
}

export const recordBytes = ({ blocks, proof }: HotStuffRecord): number =>
  blocks.reduce(
    (sum, { parent, writes }) => sum + SIGNED_BYTES * (1 + parent.votes.length) + sizeOf(writes),
    64 + SIGNED_BYTES * (proof?.length ?? 0),
  );
