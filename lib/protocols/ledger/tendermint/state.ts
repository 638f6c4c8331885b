/** Settings, messages, node state, and safety rules for Tendermint. */

import type { ParameterTable, ValuesOf } from "../../../core/settings/parameters.ts";
import type { StateMachine } from "../../../semantics/state-machine.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import type { Certificate, Certificates, Vote } from "../../parts/certificates.ts";
import { flagged } from "../../setting-shapes.ts";
import { bftSettings, DIGEST_BYTES, type Ledger, SIGNED_BYTES, sizeOf } from "../ledger.ts";

const CONFIG = "CometBFT 0.38, config/config.go, DefaultConsensusConfig";

export const parameters = {
  proposeTimeout: flagged(["isTimeout"], {
    dimension: "time",
    min: 0,
    default: 3,
    meaning: "how long a node waits for a proposal before it prevotes nil",
    source: CONFIG,
  }),
  voteTimeout: flagged(["isTimeout"], {
    dimension: "time",
    min: 0,
    default: 1,
    meaning: "how long a node waits for more votes after a quorum has voted without agreeing on a block",
    source: `${CONFIG}: timeout_prevote, timeout_precommit`,
  }),
  timeoutStep: flagged(["isTimeout"], {
    dimension: "time",
    min: 0,
    default: 0.5,
    meaning: "amount added to proposeTimeout and voteTimeout in each successive round",
    source: CONFIG,
  }),
  commitWait: {
    dimension: "time",
    min: 0,
    default: 1,
    meaning: "delay between committing a block and starting the next height",
    source: `${CONFIG}: timeout_commit`,
  },
  gossipInterval: {
    dimension: "time",
    above: 0,
    default: 0.1,
    meaning: "interval between progress checks",
    source: `${CONFIG}: peer_gossip_sleep_duration`,
  },
  resendDelay: flagged(["zeroIsAutomatic"], {
    dimension: "time",
    min: 0,
    default: 0,
    meaning:
      "time without progress after which a node resends its votes; 0 means a value derived from the longest round trip and the disk write time",
    source: "chosen for Protolab: 3 round trips and disk writes; CometBFT leaves retransmission to TCP",
  }),
  blockLimit: {
    dimension: "one",
    integer: true,
    min: 1,
    default: 10_000,
    meaning: "maximum number of transactions per block",
  },
  checkTime: {
    dimension: "time",
    min: 0,
    default: 0,
    meaning: "CPU time to validate each transaction of a proposed block before voting",
  },
  ...bftSettings,
} as const satisfies ParameterTable;

export type Settings = ValuesOf<typeof parameters>;

export interface Block {
  readonly height: number;
  readonly id: number;
  readonly writes: readonly Operation[];
}

/** A block proposed in a round. A prevote signs this object, and a precommit signs its `commit` field. */
export interface Proposal {
  readonly height: number;
  readonly round: number;
  readonly block: Block;
  /** A quorum of prevotes for this block from an earlier round, or null if the block is new. */
  readonly polka: Certificate<Proposal> | null;
  readonly commit: object;
}

export type Phase = "prevote" | "precommit";

/** A prevote or precommit. A null `proposal` is a vote for nil. */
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

/** A snapshot of the state after all blocks below `height`. */
export interface Snapshot {
  readonly height: number;
  readonly machine: StateMachine;
}

/** A retransmission from a node that is making no progress. Blocks and transactions are sent as digests. */
export interface Retransmission {
  readonly kind: "again";
  readonly height: number;
  /** The sender's votes and proposals from the current and previous rounds. */
  readonly said: readonly (Proposed | Ballot)[];
  /** Transactions that the sender's clients are waiting for. */
  readonly pending: readonly Operation[];
}

export type Message =
  | { readonly kind: "transactions"; readonly operations: readonly Operation[] }
  | Proposed
  | Ballot
  | Retransmission
  | {
      readonly kind: "fetch";
      readonly operations: readonly Operation[];
      readonly proposals: readonly Proposal[];
    }
  | ({ readonly kind: "state" } & Snapshot);

/**
 * A node's step in a round. In the `wait` step, the node pauses for `commitWait` after committing a block. In
 * the `new` step, it waits for transactions.
 */
export type Step = "wait" | "new" | "propose" | "prevote" | "precommit";

/** The consensus state for the current height, which must survive a crash. */
export interface Progress {
  readonly height: number;
  readonly round: number;
  readonly step: Step;
  readonly locked: Proposal | null;
  readonly valid: Certificate<Proposal> | null;
  readonly said: readonly (Proposed | Ballot)[];
}
export interface TendermintRecord extends Progress {
  /** Blocks decided since the previous record. */
  readonly blocks: readonly Block[];
  readonly adopted: Snapshot | null;
}
export interface Disk {
  last: Progress;
  machine: StateMachine;
}

/** A round's votes, by phase and voter. Quorums for a specific block are counted in `Certificates`. */
export type Voters = Readonly<Record<Phase, Map<NodeId, Proposal | null>>>;

export interface Replica {
  readonly self: NodeId;
  readonly nodes: number;
  readonly ledger: Ledger;
  height: number;
  round: number;
  step: Step;
  /** The proposal that this node is locked on. `valid` is the latest prevote quorum (polka) for a block. */
  locked: Proposal | null;
  valid: Certificate<Proposal> | null;
  /** Proposals received at this height, in arrival order. A Byzantine proposer may send several per round. */
  proposals: Proposal[];
  readonly rounds: Map<number, Voters>;
  /** Phases of this round for which the vote timeout has been started. */
  readonly waits: Set<Phase>;
  readonly prevotes: Certificates<Proposal>;
  readonly precommits: Certificates<object>;
  /** This node's votes and proposals from the current and previous rounds. */
  said: (Proposed | Ballot)[];
  /** Buffered messages for the next height, with their senders. */
  early: (readonly [Proposed | Ballot, NodeId])[];
  /** Local time of the last decision, in seconds. */
  decided: number | null;
  /** Whether the progress timer is running. `seen` summarizes the state at the previous check. */
  isTimerArmed: boolean;
  seen: string;
  /** Number of checks without progress since the last retransmission. */
  stalls: number;
  made: number;
  unsaved: { blocks: Block[]; adopted: Snapshot | null };
  readonly counts: { blocks: number; rounds: number; lost: number; checked: number };
}

export interface TendermintRules {
  /** Returns whether a node may prevote for a proposal, given the proposal that it is locked on. */
  mayPrevote(locked: Proposal | null, proposal: Proposal): boolean;
  /** Returns the identity under which a vote is counted. Only one vote per identity counts. */
  voterOf(vote: Vote<object>): unknown;
  /** Whether a node recovers its votes and its lock after a restart. */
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
      return SIGNED_BYTES + sizeOf(message.operations);
    case "propose":
      return (
        SIGNED_BYTES * (1 + (message.proposal.polka?.votes.length ?? 0)) +
        sizeOf(message.proposal.block.writes)
      );
    case "again":
      return SIGNED_BYTES * (1 + message.said.length) + DIGEST_BYTES * message.pending.length;
    case "fetch":
      return SIGNED_BYTES + DIGEST_BYTES * (message.operations.length + message.proposals.length);
    default:
      return SIGNED_BYTES;
  }
}

export const recordBytes = ({ blocks, said }: TendermintRecord): number =>
  blocks.reduce((sum, { writes }) => sum + SIGNED_BYTES + sizeOf(writes), 64 + SIGNED_BYTES * said.length);
