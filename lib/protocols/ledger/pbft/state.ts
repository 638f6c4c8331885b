/** Settings, messages, node state, and safety rules for PBFT. */

import type { IdMap } from "../../../core/collections/id-map.ts";
import type { ParameterTable, ValuesOf } from "../../../core/settings/parameters.ts";
import type { StateMachine } from "../../../semantics/state-machine.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import type { Certificate, Certificates, Vote } from "../../parts/certificates.ts";
import { flagged } from "../../setting-shapes.ts";
import { bftSettings, DIGEST_BYTES, type Ledger, SIGNED_BYTES, sizeOf } from "../ledger.ts";

export const parameters = {
  viewTimeout: flagged(["zeroIsAutomatic", "isTimeout"], {
    dimension: "time",
    min: 0,
    default: 0,
    meaning:
      "timeout without progress. After one timeout, a node tries to catch up from its peers. After a second timeout, the node starts a view change. If 0, the timeout is derived from the longest round trip",
    source: "chosen for Protolab: 10 round trips, at least 100 ms",
  }),
  batchLimit: {
    dimension: "one",
    integer: true,
    min: 1,
    default: 10_000,
    meaning: "maximum number of operations per batch",
  },
  inFlight: {
    dimension: "one",
    integer: true,
    min: 1,
    default: 16,
    meaning: "maximum number of batches in flight; further operations wait for the next batch",
  },
  checkpointEvery: {
    dimension: "one",
    integer: true,
    min: 1,
    default: 128,
    meaning: "checkpoint interval, in batches",
    source: "Castro and Liskov, OSDI 1999, §7.1",
  },
  forwarding: {
    kind: "boolean",
    default: false,
    meaning:
      "clients use their nearest replica, which forwards requests to the primary; otherwise, clients send to the primary",
  },
  ...bftSettings,
} as const satisfies ParameterTable;

export type Settings = ValuesOf<typeof parameters>;

/**
 * The batch of requests at sequence number `slot`. The batch with ID 0 is a no-op. A signed vote for a batch
 * serves as the checkpoint message for that sequence number.
 */
export interface Batch {
  readonly slot: number;
  readonly id: number;
  readonly writes: readonly Operation[];
}

/**
 * A primary's assignment of a batch to a slot. A prepare message carries a signature on this object, and a
 * commit message carries a signature on the object's `commit` field.
 */
export interface Proposal {
  readonly view: number;
  readonly batch: Batch;
  readonly commit: object;
}

/** The content of a view-change message, with which a node abandons all views before `view`. */
export interface ViewChange {
  readonly view: number;
  readonly stable: Certificate<Batch> | null;
  readonly prepared: readonly Certificate<Proposal>[];
}

/** A proposal with the primary's signature. */
export interface PrePrepare {
  readonly proposal: Proposal;
  readonly vote: Vote<Proposal>;
}

export interface NewView {
  readonly kind: "newView";
  readonly view: number;
  readonly changes: readonly Vote<ViewChange>[];
  readonly proposals: readonly PrePrepare[];
}

export type Message =
  | { readonly kind: "request"; readonly operations: readonly Operation[] }
  | ({ readonly kind: "prePrepare" } & PrePrepare)
  | { readonly kind: "prepare"; readonly vote: Vote<Proposal> }
  | { readonly kind: "commit"; readonly proposal: Proposal; readonly vote: Vote<object> }
  /** A node's note to itself, which arrives once its prepared certificate is durable. */
  | { readonly kind: "saved"; readonly proposal: Proposal }
  | { readonly kind: "checkpoint"; readonly vote: Vote<Batch> }
  | {
      /**
       * A catch-up request, sent on timeout. `pending` has the digests of the sender's open client requests.
       */
      readonly kind: "ask";
      readonly done: number;
      readonly view: number;
      readonly pending: readonly Operation[];
    }
  | {
      readonly kind: "change";
      readonly vote: Vote<ViewChange>;
      readonly done: number;
      readonly pending: readonly Operation[];
    }
  | { readonly kind: "fetch"; readonly missing: readonly Operation[] }
  | NewView
  | {
      readonly kind: "state";
      /** The sender's last executed batch and resulting state, or null if the receiver is not behind. */
      readonly executed: Snapshot | null;
      /** The new-view message of the sender's view, or null if the receiver does not need it. */
      readonly begun: NewView | null;
    };

export interface Snapshot {
  readonly last: Batch;
  readonly machine: StateMachine;
}

/** The state that must survive a crash: the view, the accepted proposals, and the prepared certificates. */
export interface PbftRecord {
  readonly view: number;
  readonly isChanging: boolean;
  readonly begun: NewView | null;
  readonly stable: Certificate<Batch> | null;
  readonly accepted: readonly Proposal[];
  readonly prepared: readonly Certificate<Proposal>[];
  readonly executed: Snapshot | null;
}

export interface Disk {
  last: Omit<PbftRecord, "accepted" | "prepared">;
  readonly accepted: Map<number, Proposal>;
  readonly prepared: Map<number, Certificate<Proposal>>;
}

export interface Replica {
  readonly self: NodeId;
  readonly nodes: number;
  readonly ledger: Ledger;
  view: number;
  /** True during a view change, from abandoning the previous view until `view` starts. */
  isChanging: boolean;
  begun: NewView | null;
  /** The latest accepted proposal for each slot. `prepared` has the latest prepared certificate. */
  readonly accepted: Map<number, Proposal>;
  readonly prepared: Map<number, Certificate<Proposal>>;
  /** Committed batches that are waiting for earlier slots before they execute. */
  readonly committed: Map<number, Batch>;
  readonly prepares: Certificates<Proposal>;
  readonly commits: Certificates<object>;
  /** The proposals for which this node has voted to commit, but whose prepared certificate is not yet durable. */
  readonly saving: Set<Proposal>;
  readonly checkpoints: Certificates<Batch>;
  stable: Certificate<Batch> | null;
  readonly changes: Map<NodeId, Vote<ViewChange>>;
  /** The last executed batch, or null if there is none. */
  last: Batch | null;
  /** The slot for the next batch. */
  next: number;
  /** At the primary, the operations that have been proposed but not executed. */
  proposed: IdMap<Operation>;
  made: number;
  hasRequestedSync: boolean;
  unsaved: { accepted: Proposal[]; prepared: Certificate<Proposal>[]; executed: Snapshot | null };
  readonly counts: { batches: number; views: number; checked: number };
}

export interface PbftRules {
  /** Returns whether a node may accept a proposal, given the last one that it accepted for that slot. */
  mayAccept(before: Proposal | undefined, proposal: Proposal): boolean;
  /** Returns the prepared certificates to include in a view-change message. */
  carried(prepared: readonly Certificate<Proposal>[]): readonly Certificate<Proposal>[];
  /** Returns whether the new view prefers `one` to `other`, when both were prepared for the same slot. */
  wins(one: Proposal, other: Proposal): boolean;
  /** Returns the identity under which a vote is counted. Only one vote per identity counts. */
  voterOf(vote: Vote<object>): unknown;
}

export const pbftRules: PbftRules = {
  mayAccept: (before, { view }) => before === undefined || before.view < view,
  carried: (prepared) => prepared,
  wins: (one, other) => one.view > other.view,
  voterOf: ({ by }) => by,
};

export type Ctx = Context<Settings, Message, PbftRules>;

export const primaryOf = (view: number, nodes: number): NodeId => view % nodes;

export const isPrimary = ({ self, nodes, view }: Replica): boolean => primaryOf(view, nodes) === self;

export const slotOf = (batch: Batch | null | undefined): number => batch?.slot ?? 0;

/**
 * Returns the starting state of a new view: the latest stable checkpoint and the prepared batches after it,
 * with no-ops in any gaps.
 */
export function newViewState(
  changes: readonly Vote<ViewChange>[],
  rules: PbftRules,
): { stable: Certificate<Batch> | null; batches: Batch[] } {
  let stable: Certificate<Batch> | null = null;
  for (const { of } of changes) if (slotOf(of.stable?.of) > slotOf(stable?.of)) stable = of.stable;
  const base = slotOf(stable?.of);
  const best = new Map<number, Proposal>();
  for (const { of } of changes)
    for (const { of: proposal } of of.prepared) {
      const { slot } = proposal.batch;
      const other = best.get(slot);
      if (slot > base && (other === undefined || rules.wins(proposal, other))) best.set(slot, proposal);
    }
  const batches = Array.from({ length: Math.max(base, ...best.keys()) - base }, (_, i) => {
    const slot = base + i + 1;
    return best.get(slot)?.batch ?? { slot, id: 0, writes: [] };
  });
  return { stable, batches };
}

const votesIn = (change: ViewChange): number =>
  (change.stable?.votes.length ?? 0) + change.prepared.reduce((sum, { votes }) => sum + votes.length, 0);

const newViewBytes = ({ changes, proposals }: NewView): number =>
  SIGNED_BYTES * (1 + proposals.length + changes.reduce((sum, { of }) => sum + 1 + votesIn(of), 0));

export function messageBytes(message: Message): number {
  switch (message.kind) {
    case "request":
      return SIGNED_BYTES + sizeOf(message.operations);
    case "prePrepare":
      return SIGNED_BYTES + sizeOf(message.proposal.batch.writes);
    case "ask":
      return SIGNED_BYTES + DIGEST_BYTES * message.pending.length;
    case "fetch":
      return SIGNED_BYTES + DIGEST_BYTES * message.missing.length;
    case "change":
      return SIGNED_BYTES * (1 + votesIn(message.vote.of)) + DIGEST_BYTES * message.pending.length;
    case "newView":
      return newViewBytes(message);
    case "state":
      return SIGNED_BYTES + (message.begun === null ? 0 : newViewBytes(message.begun));
    default:
      return SIGNED_BYTES;
  }
}

export const recordBytes = ({ accepted, prepared }: PbftRecord): number =>
  accepted.reduce((sum, { batch }) => sum + SIGNED_BYTES + sizeOf(batch.writes), 64) +
  prepared.reduce((sum, { votes }) => sum + SIGNED_BYTES * votes.length, 0);
