/** Settings, messages, node state, and safety rules for Narwhal. */

import type { ParameterTable, ValuesOf } from "../../../core/settings/parameters.ts";
import type { StateMachine } from "../../../semantics/state-machine.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import type { Certificate, Certificates, Vote } from "../../parts/certificates.ts";
import { flagged } from "../../setting-shapes.ts";
import { type Bits, countBits } from "../bits.ts";
import { bftSettings, DIGEST_BYTES, type Ledger, maxFaulty, SIGNED_BYTES } from "../ledger.ts";
import type { Batch, Dag, Header } from "./dag.ts";

const MEASURED = "facebookresearch/narwhal@727530c, benchmark/data/paper-data, the runs of Tusk";

export const parameters = {
  rule: {
    kind: "choice",
    choices: ["tusk", "bullshark"],
    default: "bullshark",
    meaning:
      "commit rule: tusk commits a leader three rounds after the leader's round; bullshark waits for the leader's certificate and commits the leader one round later",
    source: "Danezis et al., EuroSys 2022, §5; Spiegelman et al., CCS 2022, §5",
  },
  batchSize: {
    dimension: "size",
    above: 0,
    default: 500_000,
    meaning: "batch size at which a node broadcasts its pending transactions",
    source: MEASURED,
  },
  batchDelay: {
    dimension: "time",
    min: 0,
    default: 0.2,
    meaning: "maximum time that a node waits to fill a batch",
    source: MEASURED,
  },
  headerSize: {
    dimension: "size",
    min: 0,
    default: 1000,
    meaning:
      "total size of batch digests (32 bytes each) at which a node proposes a header without waiting for headerDelay",
    source: MEASURED,
  },
  headerDelay: {
    dimension: "time",
    above: 0,
    default: 0.2,
    meaning:
      "maximum interval between a node's headers, provided that the node has a quorum of certificates; also used as Bullshark's leader timeout, so a value below a distant node's round time starves that node's clients",
    source: `${MEASURED}; the Bullshark runs used 5 s`,
  },
  proposesAgain: {
    kind: "boolean",
    default: true,
    meaning:
      "whether a node proposes its batches again if their header is never ordered; if not, those transactions are lost",
    source: "facebookresearch/narwhal drops such batches, but its successor in Sui does not",
  },
  depth: {
    dimension: "one",
    integer: true,
    min: 4,
    default: 50,
    meaning:
      "garbage collection depth: number of rounds below a committed leader whose headers can still be ordered",
    source: "facebookresearch/narwhal, gc_depth",
  },
  resendDelay: flagged(["zeroIsAutomatic"], {
    dimension: "time",
    min: 0,
    default: 0,
    meaning:
      "time without a new round after which a node resends its latest certificates; 0 selects a default based on the longest round-trip time and the headerDelay setting",
    source: "chosen for Protolab: 10 round trips, at least 2 × headerDelay",
  }),
  noDelay: {
    kind: "boolean",
    default: false,
    meaning:
      "whether messages are sent with TCP_NODELAY; if not, Nagle's algorithm holds back a header, vote, certificate, or the tail of a batch until the previous one on its connection is acknowledged",
    source: "facebookresearch/narwhal, network/src/reliable_sender.rs, sets no option",
  },
  ...bftSettings,
  certificateTime: {
    dimension: "time",
    min: 0,
    default: 19.4e-6,
    meaning: "CPU time per signature to batch-verify a certificate",
    source: "ed25519-dalek 0.8, README: 620.7 us for 32 signatures",
  },
} as const satisfies ParameterTable;

export type Settings = ValuesOf<typeof parameters>;

/**
 * The headers that are ordered when a leader commits. `first` is the position of the first of these headers
 * in the total order.
 */
export interface Commit {
  readonly leader: Header;
  readonly headers: readonly Header[];
  readonly first: number;
  /** All rounds up to and including round `floor` are garbage-collected after the commit. */
  readonly floor: number;
}

/** Execution progress: the round of the last executed leader, and the total number of headers executed. */
export interface Progress {
  readonly round: number;
  readonly ordered: number;
}

export type Message =
  | { readonly kind: "batch"; readonly batch: Batch }
  /**
   * Announces the digest of a batch that the receiver has not acknowledged. The receiver acknowledges the
   * batch or fetches it.
   */
  | { readonly kind: "offer"; readonly batch: Batch }
  | { readonly kind: "stored"; readonly batch: Batch }
  | { readonly kind: "header"; readonly header: Header }
  | { readonly kind: "vote"; readonly vote: Vote<Header> }
  | { readonly kind: "certificate"; readonly certificate: Certificate<Header> }
  | { readonly kind: "certificates"; readonly certificates: readonly Certificate<Header>[] }
  | {
      readonly kind: "ask";
      /**
       * The round of the requested certificates, whose authors are listed in `links`. The sender also wants
       * all certificates of the rounds between `top`, which is the sender's highest round, and `round`.
       */
      readonly round: number;
      readonly links: Bits;
      readonly top: number;
    }
  /** Requests a batch. `done` is the round of the last leader that the sender has executed. */
  | { readonly kind: "askBatch"; readonly batch: Batch; readonly done: number }
  | {
      readonly kind: "state";
      readonly done: Progress;
      readonly machine: StateMachine;
      readonly dag: Dag;
    };

/** A log record: headers voted for (including this node's own), acknowledged batches, and certificates. */
export interface NarwhalRecord {
  readonly votes: readonly Header[];
  readonly batches: readonly Batch[];
  readonly certificates: readonly Certificate<Header>[];
  /** Commits executed since the previous record. */
  readonly commits: readonly Commit[];
  readonly adopted: Snapshot | null;
}
export interface Snapshot {
  readonly done: Progress;
  readonly machine: StateMachine;
  readonly dag: Dag;
}
export interface Disk {
  done: Progress;
  machine: StateMachine;
  dag: Dag;
  readonly batches: Set<Batch>;
  readonly executed: Commit[];
}

export interface Replica {
  readonly ledger: Ledger;
  readonly dag: Dag;
  readonly votes: Certificates<Header>;
  /** The leader rotation. */
  readonly leaders: readonly NodeId[];
  /**
   * The round from which this node's next header takes its parents. This is never earlier than the last round
   * in which this node proposed.
   */
  round: number;
  /** Whether `headerDelay` has elapsed. `sawLeader` is true if the latest header referenced a leader. */
  headerDelayElapsed: boolean;
  sawLeader: boolean;
  /** This node's headers that have not been ordered yet, keyed by round. */
  readonly own: Map<number, Header>;
  /** Batches that a quorum has stored and that are not in a header yet. */
  ready: Batch[];
  /**
   * This node's batches that a quorum has not yet stored. Each batch maps to the nodes that have stored it.
   */
  readonly spreading: Map<Batch, { readonly by: Set<NodeId>; isOld: boolean }>;
  /** Batches stored locally. `wanted` has the batches that were requested. */
  readonly batches: Set<Batch>;
  readonly wanted: Set<Batch>;
  /** Executed commits whose batches are kept for lagging nodes, oldest first. */
  readonly executed: Commit[];
  unsent: Operation[];
  unsentBytes: number;
  /**
   * Round of the last committed leader. `ordered` counts ordered headers, and `queue` has the commits that
   * are waiting for batches.
   */
  leader: number;
  ordered: number;
  readonly queue: Commit[];
  done: Progress;
  /** The value of `round` at the previous progress check. */
  before: number;
  unsaved: NarwhalRecord | null;
  readonly counts: {
    rounds: number;
    headers: number;
    leaders: number;
    skipped: number;
    checked: number;
  };
}

export interface NarwhalRules {
  /** Returns whether a node may vote for a header, given its earlier vote for that author and round. */
  mayVote(before: Header | undefined, header: Header): boolean;
  /** Returns whether a leader commits when this many certificates reference it. */
  commits(support: number, nodes: number): boolean;
  /**
   * Returns whether an uncommitted earlier leader must be ordered before the leader that is committing.
   * `isLinked` is true if the DAG has a path from the committing leader to the earlier one.
   */
  comesFirst(isLinked: boolean): boolean;
  /** Returns the identity under which a vote is counted. Only one vote per identity counts. */
  voterOf(vote: Vote<Header>): unknown;
}

export const narwhalRules: NarwhalRules = {
  mayVote: (before, header) => before === undefined || before === header,
  commits: (support, nodes) => support > maxFaulty(nodes),
  comesFirst: (isLinked) => isLinked,
  voterOf: ({ by }) => by,
};

export type Ctx = Context<Settings, Message, NarwhalRules>;

/**
 * Returns the order in which nodes take turns as leader. The original Tusk implementation has no common coin,
 * and instead rotates leaders in the order of their public keys (`consensus/src/lib.rs`). That order is
 * random, but the same at all nodes throughout a run.
 */
export function leaderOrder(context: Ctx): readonly NodeId[] {
  const order = Array.from({ length: context.nodes }, (_, node) => node);
  if (context.settings.rule !== "tusk") return order;
  const random = context.lots(0);
  const keys = order.map(() => random.uniform());
  return order.sort((a, b) => keys[a] - keys[b]);
}

/** Returns the leader of an even round. */
export const leaderOf = (round: number, { leaders }: Replica): NodeId =>
  leaders[(round / 2) % leaders.length];

/**
 * Returns the ID of a batch's `orderTime` measurement, which is the same in every header that includes the
 * batch. After a client's retry, batches of different nodes can have the same `id`.
 */
export const batchTimingId = ({ id, by }: Batch, { nodes }: Ctx): number => id * nodes + by;

/** Creates this node's header for the next round. */
export const headerOn = (
  { round }: Replica,
  links: Bits,
  batches: readonly Batch[],
  { self, nodes, random }: Ctx,
): Header => ({
  author: self,
  round: round + 1,
  batches,
  links,
  parents: countBits(links),
  // The ID acts as a digest, so it must differ between headers.
  id: ((round + 1) * nodes + self) * 2 ** 20 + random.integer(2 ** 20),
});

/**
 * Field sizes in bytes, as the authors' implementation serializes them (`primary/src/messages.rs`, with keys
 * as text). The sizes determine which messages share a packet.
 */
const KEY = 52;
const SIGNATURE = 64;
const COUNT = 8;
const VOTE = KEY + SIGNATURE;
const headerBytes = ({ batches, parents }: Header): number =>
  VOTE + DIGEST_BYTES + 3 * COUNT + 4 + (DIGEST_BYTES + 4) * batches.length + DIGEST_BYTES * parents;
const certificateBytes = ({ of, votes }: Certificate<Header>): number =>
  headerBytes(of) + COUNT + VOTE * votes.length;
const sumOf = (certificates: readonly Certificate<Header>[]): number =>
  certificates.reduce((sum, one) => sum + certificateBytes(one), SIGNED_BYTES);

export function messageBytes(message: Message): number {
  switch (message.kind) {
    case "batch":
      return SIGNED_BYTES + message.batch.bytes;
    case "header":
      return headerBytes(message.header);
    case "certificate":
      return certificateBytes(message.certificate);
    case "vote":
      return VOTE + KEY + DIGEST_BYTES + COUNT + 4;
    case "certificates":
      return sumOf(message.certificates);
    case "state":
      return sumOf(message.dag.after(0));
    default:
      return SIGNED_BYTES;
  }
}

export const recordBytes = ({ votes, batches, certificates, adopted }: NarwhalRecord): number =>
  votes.reduce((sum, header) => sum + headerBytes(header), 64) +
  batches.reduce((sum, { bytes }) => sum + bytes, 0) +
  sumOf(certificates) +
  (adopted === null ? 0 : sumOf(adopted.dag.after(0)));
