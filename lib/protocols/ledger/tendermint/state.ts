/** What Tendermint's nodes hold, say and write, and the decisions that its safety rests on. */
import type { ParameterTable, ValuesOf } from "../../../core/parameters.ts";
import type { StateMachine } from "../../../semantics/state-machine.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import type { Certificate, Certificates, Vote } from "../../parts/certificates.ts";
import { DIGEST, type Ledger, SIGNED, signatureSettings, sizeOf } from "../ledger.ts";

const CONFIG = "CometBFT 0.38, config/config.go, DefaultConsensusConfig";

export const parameters = {
  proposeTimeout: {
    dimension: "time",
    min: 0,
    default: 3,
    meaning: "time that nodes wait for a proposal before they vote for none",
    source: CONFIG,
  },
  voteTimeout: {
    dimension: "time",
    min: 0,
    default: 1,
    meaning: "time that nodes wait for the rest of the votes once a quorum has voted, but not for one block",
    source: `${CONFIG}: timeout_prevote, timeout_precommit`,
  },
  timeoutStep: {
    dimension: "time",
    min: 0,
    default: 0.5,
    meaning: "time by which both grow with each further round",
    source: CONFIG,
  },
  commitWait: {
    dimension: "time",
    min: 0,
    default: 1,
    meaning: "time between a commit and the next height",
    source: `${CONFIG}: timeout_commit`,
  },
  gossipInterval: {
    dimension: "time",
    above: 0,
    default: 0.1,
    meaning: "time between two checks for progress",
    source: `${CONFIG}: peer_gossip_sleep_duration`,
  },
  resendDelay: {
    dimension: "time",
    min: 0,
    default: 0,
    meaning: "time without progress after which a node resends its votes; 0 follows the longest round trip",
    source: "own choice: 3 round trips and disk writes; CometBFT leaves retransmission to TCP",
  },
  blockLimit: {
    dimension: "one",
    integer: true,
    min: 1,
    default: 10_000,
    meaning: "most transactions in a block",
  },
  checkTime: {
    dimension: "time",
    min: 0,
    default: 0,
    meaning: "processor time to check each transaction of a proposed block before voting for it",
  },
  ...signatureSettings,
} as const satisfies ParameterTable;

export type Settings = ValuesOf<typeof parameters>;

export interface Block {
  readonly height: number;
  readonly id: number;
  readonly writes: readonly Operation[];
}

/** A block for a round. Votes for it are prevotes, votes for `commit` are precommits. */
export interface Proposal {
  readonly height: number;
  readonly round: number;
  readonly block: Block;
  /** The prevotes of an earlier round for the same block; null for a new one. */
  readonly polka: Certificate<Proposal> | null;
  readonly commit: object;
}

export type Phase = "prevote" | "precommit";

/** A vote of a round; for no block without a proposal. */
export interface Ballot {
  readonly kind: "vote";
  readonly phase: Phase;
  readonly height: number;
  readonly round: number;
  readonly proposal: Proposal | null;
  readonly vote: Vote<object>;
}

interface Proposed {
  readonly kind: "propose";
  readonly proposal: Proposal;
}

/** What all blocks before a height have made. */
export interface Executed {
  readonly height: number;
  readonly machine: StateMachine;
}

/** Sent by a node that makes no progress. Blocks and transactions travel as digests. */
export interface Again {
  readonly kind: "again";
  readonly height: number;
  /** The sender's votes and proposals of this round and the one before. */
  readonly said: readonly (Proposed | Ballot)[];
  /** Transactions that the sender's clients wait for. */
  readonly pending: readonly Operation[];
}

export type Message =
  | { readonly kind: "transactions"; readonly operations: readonly Operation[] }
  | Proposed
  | Ballot
  | Again
  | {
      readonly kind: "fetch";
      readonly operations: readonly Operation[];
      readonly proposals: readonly Proposal[];
    }
  | ({ readonly kind: "state" } & Executed);

/** `wait`: for the time between two heights; `new`: for transactions. */
export type Step = "wait" | "new" | "propose" | "prevote" | "precommit";

/** What a node must not forget while it works at a height. */
export interface Progress {
  readonly height: number;
  readonly round: number;
  readonly step: Step;
  readonly locked: Proposal | null;
  readonly valid: Certificate<Proposal> | null;
  readonly said: readonly (Proposed | Ballot)[];
}
export interface TendermintRecord extends Progress {
  /** Decided since the last record. */
  readonly blocks: readonly Block[];
  readonly adopted: Executed | null;
}
export interface Disk {
  last: Progress;
  machine: StateMachine;
}

/** Who has voted in a round, in each phase; for what is counted by certificates. */
export type Voters = Readonly<Record<Phase, Map<NodeId, Proposal | null>>>;

export interface Replica {
  readonly self: NodeId;
  readonly nodes: number;
  readonly ledger: Ledger;
  height: number;
  round: number;
  step: Step;
  /** The proposal that it has precommitted, and the latest that a quorum has prevoted. */
  locked: Proposal | null;
  valid: Certificate<Proposal> | null;
  /** The proposals of this height that have come, the first of a round before others of a lying proposer. */
  proposals: Proposal[];
  readonly rounds: Map<number, Voters>;
  /** Phases of this round in which it waits for the rest of the votes. */
  readonly waits: Set<Phase>;
  readonly prevotes: Certificates<Proposal>;
  readonly precommits: Certificates<object>;
  /** What it has said in this round and the one before. */
  said: (Proposed | Ballot)[];
  /** Messages of the next height, with their senders. */
  early: (readonly [Proposed | Ballot, NodeId])[];
  /** When it decided the last block, by its own clock. */
  decided: number | null;
  /** Whether it looks for progress now and then, and what the last look found. */
  isWatching: boolean;
  seen: string;
  /** Checks without progress since it last resent its votes. */
  stalls: number;
  made: number;
  unsaved: { blocks: Block[]; adopted: Executed | null };
  readonly counts: { blocks: number; rounds: number; lost: number; checked: number };
}

export interface TendermintRules {
  /** Whether a node may prevote a proposal, given the one that it is locked on. */
  mayPrevote(locked: Proposal | null, proposal: Proposal): boolean;
  /** Whose vote it is: one of each counts. */
  voterOf(vote: Vote<object>): unknown;
  /** Whether a node that restarts remembers what it has voted for. */
  readonly remembers: boolean;
}

export const tendermintRules: TendermintRules = {
  mayPrevote: (locked, { block, polka }) =>
    locked === null || locked.block === block || (polka !== null && polka.of.round >= locked.round),
  voterOf: ({ by }) => by,
  remembers: true,
};

export type Ctx = Context<Settings, Message, TendermintRules>;

export const proposerOf = (height: number, round: number, nodes: number): NodeId => (height + round) % nodes;

export function messageBytes(message: Message): number {
  switch (message.kind) {
    case "transactions":
      return SIGNED + sizeOf(message.operations);
    case "propose":
      return (
        SIGNED * (1 + (message.proposal.polka?.votes.length ?? 0)) + sizeOf(message.proposal.block.writes)
      );
    case "again":
      return SIGNED * (1 + message.said.length) + DIGEST * message.pending.length;
    case "fetch":
      return SIGNED + DIGEST * (message.operations.length + message.proposals.length);
    default:
      return SIGNED;
  }
}

export const recordBytes = ({ blocks, said }: TendermintRecord): number =>
  blocks.reduce((sum, { writes }) => sum + SIGNED + sizeOf(writes), 64 + SIGNED * said.length);
