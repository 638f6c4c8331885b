/** What HotStuff's nodes hold, say and write, and the decisions that its safety rests on. */
import type { ParameterTable, ValuesOf } from "../../../core/parameters.ts";
import type { StateMachine } from "../../../semantics/state-machine.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import type { Certificate, Certificates, Vote } from "../../parts/certificates.ts";
import { byzantineQuorum, DIGEST, type Ledger, SIGNED, signatureSettings, sizeOf } from "../ledger.ts";

const YIN = "Yin et al., HotStuff, PODC 2019";

export const parameters = {
  chain: {
    dimension: "one",
    integer: true,
    min: 2,
    max: 3,
    default: 3,
    meaning: "views in a row that commit a block",
    source: `${YIN}, §5: 3; Gelashvili et al., Jolteon and Ditto, FC 2022: 2`,
  },
  viewTimeout: {
    dimension: "time",
    min: 0,
    default: 0,
    meaning: "time after which nodes give a view up; 0 follows the longest round trip",
    source: "own choice: 10 round trips, at least 100 ms; a view takes about one",
  },
  blockInterval: {
    dimension: "time",
    min: 0,
    default: 0,
    meaning: "how long a leader gathers transactions before it proposes a block",
  },
  blockLimit: {
    dimension: "one",
    integer: true,
    min: 1,
    default: 10_000,
    meaning: "most transactions in a block",
  },
  spread: {
    kind: "choice",
    choices: ["leader", "everyone"],
    default: "leader",
    meaning:
      "who sends the transactions: leaders in their blocks, or each node those that it was asked for, so that blocks hold digests",
  },
  batchDelay: {
    dimension: "time",
    min: 0,
    default: 0,
    meaning: "how long a node gathers transactions before it passes them on",
  },
  noDelay: {
    kind: "boolean",
    default: true,
    meaning:
      "whether transactions are passed on at once (TCP_NODELAY); else the end of a batch waits until the last batch to the same node is acknowledged",
    source: "asonnino/hotstuff, network/src/reliable_sender.rs, does not set it",
  },
  ...signatureSettings,
} as const satisfies ParameterTable;

export type Settings = ValuesOf<typeof parameters>;

/** What a certificate names of a block. */
export interface Ref {
  readonly view: number;
  readonly height: number;
  readonly id: number;
  /** Height of the last block with transactions on the way to it, itself included. */
  readonly full: number;
}

/** A node has given up a view. */
export interface Late {
  readonly view: number;
  readonly best: Certificate<Ref>;
}
/** Why a view may begin though the one before has no certificate: a quorum had given that up. */
export type Proof = readonly Vote<Late>[];

export interface Block {
  readonly ref: Ref;
  readonly parent: Certificate<Ref>;
  readonly proof: Proof | null;
  readonly writes: readonly Operation[];
}

export const FIRST: Certificate<Ref> = { of: { view: 0, height: 0, id: 0, full: 0 }, votes: [] };

export type Message =
  | { readonly kind: "transactions"; readonly operations: readonly Operation[] }
  | { readonly kind: "propose"; readonly block: Block }
  | { readonly kind: "vote"; readonly vote: Vote<Ref> }
  | {
      readonly kind: "late";
      readonly vote: Vote<Late>;
      readonly proof: Proof | null;
      /** Height up to which the sender has executed. */
      readonly done: number;
      /** Digests of the transactions that the sender's clients wait for. */
      readonly pending: readonly Operation[];
    }
  | { readonly kind: "ask"; readonly done: number; readonly missing: readonly Operation[] }
  | {
      readonly kind: "state";
      readonly done: Ref;
      /** Absent where the other node has executed as much. */
      readonly machine: StateMachine | null;
      readonly blocks: readonly Block[];
      /** Why it is in its view. */
      readonly best: Certificate<Ref>;
      readonly proof: Proof | null;
    };

/** What must outlive a crash: whatever a node has voted for, and on what grounds. */
export interface Stored {
  readonly view: number;
  readonly voted: number;
  readonly locked: number;
  readonly best: Certificate<Ref>;
  /** Why the node is in its view: others that are behind need it. */
  readonly proof: Proof | null;
  readonly done: Ref;
}
/** Blocks since the last record, and a state that was taken over. */
export interface HotStuffRecord extends Stored {
  readonly blocks: readonly Block[];
  readonly adopted: { readonly done: Ref; readonly machine: StateMachine } | null;
}
export interface Disk {
  last: Stored;
  machine: StateMachine;
  readonly blocks: Map<Ref, Block>;
  /** Up to where `machine` has executed. */
  done: Ref;
}

export interface Replica {
  readonly ledger: Ledger;
  /** Blocks that are not committed yet, and the last that is. */
  readonly blocks: Map<Ref, Block>;
  readonly certificates: Certificates<Ref>;
  /** Who has given up which view. */
  readonly lates: Map<number, Map<NodeId, Vote<Late>>>;
  /** The certificate of the highest view. */
  best: Certificate<Ref>;
  proof: Proof | null;
  view: number;
  voted: number;
  locked: number;
  /** The last committed block. */
  done: Ref;
  /** Last view in which this node proposed, and in which it asked for what it had missed. */
  proposed: number;
  asked: number;
  /** Blocks made here. */
  made: number;
  /** Whether the time to gather transactions is over. */
  isReady: boolean;
  /** Transactions that the others do not know yet. */
  unsent: Operation[];
  /** A block to vote for once what it names has arrived. */
  held: { readonly block: Block; readonly from: NodeId } | null;
  unsaved: Block[];
  adopted: HotStuffRecord["adopted"];
  readonly counts: { views: number; lost: number; blocks: number; checked: number };
}

export interface HotStuffRules {
  /** Whether a node may vote for a block. */
  mayVote(node: Pick<Replica, "voted" | "locked">, block: Block, chain: number): boolean;
  /** Whether the first of some certified blocks in a row is committed by the certificate of the last. */
  commits(first: Ref, last: Ref, chain: number): boolean;
  /** Whose vote it is: one of each counts. */
  voterOf(vote: Vote<Ref>): unknown;
}

/** A block that follows a view without a certificate has at least the best one that its proof shows. */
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

/** Whether a quorum has given up a view. */
export function isProof(proof: Proof | null, view: number, nodes: number): boolean {
  if (proof === null || proof.some(({ of }) => of.view !== view)) return false;
  return new Set(proof.map(({ by }) => by)).size >= byzantineQuorum(nodes);
}

export function messageBytes(message: Message, { spread }: Settings): number {
  const bytesOf = ({ parent, proof, writes }: Block): number =>
    SIGNED * (2 + parent.votes.length + (proof?.length ?? 0)) +
    (spread === "leader" ? sizeOf(writes) : DIGEST * writes.length);
  switch (message.kind) {
    case "transactions":
      return SIGNED + sizeOf(message.operations);
    case "propose":
      return bytesOf(message.block);
    case "late":
      return (
        SIGNED * (1 + message.vote.of.best.votes.length + (message.proof?.length ?? 0)) +
        DIGEST * message.pending.length
      );
    case "ask":
      return SIGNED + DIGEST * message.missing.length;
    case "state":
      return message.blocks.reduce(
        (sum, block) => sum + bytesOf(block),
        SIGNED * (1 + message.best.votes.length + (message.proof?.length ?? 0)),
      );
    default:
      return SIGNED;
  }
}

export const recordBytes = ({ blocks, proof }: HotStuffRecord): number =>
  blocks.reduce(
    (sum, { parent, writes }) => sum + SIGNED * (1 + parent.votes.length) + sizeOf(writes),
    64 + SIGNED * (proof?.length ?? 0),
  );
