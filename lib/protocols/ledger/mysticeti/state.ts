/** Settings, messages, log records, and node state for Mysticeti. */

import type { ParameterTable, ValuesOf } from "../../../core/settings/parameters.ts";
import { StateMachine } from "../../../semantics/state-machine.ts";
import type { Context, NodeId, Operation } from "../../../simulation/protocol.ts";
import { flagged } from "../../setting-shapes.ts";
import { bftSettings, DIGEST_BYTES, execute, type Ledger, SIGNED_BYTES } from "../ledger.ts";
import { type Block, Graph, type MysticetiRules, type Ref } from "./graph.ts";

const SUI = "MystenLabs/sui@006d704, consensus/config/src/parameters.rs";

export const parameters = {
  leaders: {
    dimension: "one",
    integer: true,
    min: 1,
    default: 2,
    meaning:
      "number of leaders per round; a leader's block commits one round sooner than other blocks, but every node waits for all of a round's leaders",
    source: "asonnino/mysticeti, results/results-96dee8d",
  },
  leaderTimeout: flagged(["isTimeout"], {
    dimension: "time",
    min: 0,
    default: 0.2,
    meaning: "maximum wait for a round's leaders once the round has blocks from a quorum",
    source: SUI,
  }),
  roundDelay: {
    dimension: "time",
    min: 0,
    default: 0.05,
    meaning: "minimum interval between a node's blocks",
    source: `${SUI}: min_round_delay`,
  },
  blockLimit: {
    dimension: "one",
    integer: true,
    min: 1,
    default: 10_000,
    meaning: "maximum number of transactions per block",
  },
  depth: {
    dimension: "one",
    integer: true,
    min: 4,
    default: 50,
    meaning:
      "garbage collection depth: number of rounds below a committed leader whose blocks can still be ordered",
    source: "chosen for Protolab, to match narwhal",
  },
  resendDelay: flagged(["zeroIsAutomatic"], {
    dimension: "time",
    min: 0,
    default: 0,
    meaning:
      "time without a new round after which a node announces its latest block again; 0 selects a default based on the longest round-trip time and the roundDelay setting",
    source: "chosen for Protolab: 10 round trips, at least 2 × roundDelay and 100 ms",
  }),
  ...bftSettings,
} as const satisfies ParameterTable;

export type Settings = ValuesOf<typeof parameters>;

/** A DAG and the state that results from executing its commits. */
export interface Snapshot {
  readonly graph: Graph;
  readonly machine: StateMachine;
}

export type Message =
  | { readonly kind: "block"; readonly block: Block }
  /** Announces the latest block of a node whose rounds have stalled. Nodes that lack the block fetch it. */
  | { readonly kind: "latest"; readonly ref: Ref }
  /**
   * Requests missing blocks. `top` is the sender's highest complete round, and `next` is the sender's first
   * unexecuted slot. The receiver uses these two fields to work out which other blocks the sender lacks.
   */
  | { readonly kind: "ask"; readonly missing: readonly Ref[]; readonly top: number; readonly next: number }
  | { readonly kind: "blocks"; readonly blocks: readonly Block[] }
  | { readonly kind: "state"; readonly snapshot: Snapshot }
  /** Signals that the sender's process was killed. */
  | { readonly kind: "closed" };

/**
 * The disk record that a node writes before it sends a block. The record holds that block and everything
 * received since the previous record.
 */
export interface MysticetiRecord {
  readonly adopted: Snapshot | null;
  readonly blocks: readonly Block[];
  readonly own: Block;
}

export interface Disk {
  graph: Graph;
  machine: StateMachine;
  last: Block | null;
}

export interface Replica {
  readonly ledger: Ledger;
  graph: Graph;
  /**
   * This node's latest block. `own` holds this node's nonempty blocks that have not been garbage-collected
   * yet.
   */
  last: Block | null;
  readonly own: Block[];
  readonly unsent: Operation[];
  /**
   * Blocks that are waiting for a parent, keyed by the first parent that is missing. The related field
   * `asked` holds the blocks that this node has requested, and the blocks that were missing at the last
   * progress check.
   */
  readonly waiting: Map<Ref, Set<Block>>;
  readonly asked: Set<Ref>;
  /** Nodes whose connections are closed. This node does not wait for their leader blocks. */
  readonly closed: Set<NodeId>;
  /** Whether `roundDelay` has passed since this node's latest block. */
  roundDelayElapsed: boolean;
  /**
   * The round that the leader timer is running for. `timedOutRound` holds the last round in which that timer
   * expired.
   */
  awaited: number;
  timedOutRound: number;
  /** This node's latest block as of the previous progress check. */
  before: Block | null;
  adopted: Snapshot | null;
  unsaved: Block[];
  readonly counts: { blocks: number; leaders: number; skipped: number; checked: number };
}

export type Ctx = Context<Settings, Message, MysticetiRules>;

/**
 * Creates this node's block for the next round. The block's ID stands in for its digest.
 *
 * @param twin 0 or 1 for the two extra blocks of a Byzantine node. It becomes the lowest bit of the ID.
 */
export function newBlock(
  graph: Graph,
  parents: Ref[],
  operations: Operation[],
  context: Ctx,
  twin?: number,
): Block {
  const { self: author, nodes, random } = context;
  const round = graph.top + 1;
  const id = ((round * nodes + author) * 2 ** 20 + random.integer(2 ** 20)) * 2 + (twin ?? 0);
  return graph.blockOn({ author, round, id, isTwin: twin !== undefined }, parents, operations);
}

export const emptyDisk = ({ leaders, depth }: Settings, nodes: number, rules: MysticetiRules): Disk => ({
  graph: new Graph({ nodes, leaders, depth, rules }),
  machine: new StateMachine(),
  last: null,
});

/**
 * Applies a record to the simulated disk. Like the node, the disk orders and executes blocks, so that old
 * rounds can be discarded from the stored state.
 */
export function store(disk: Disk, { adopted, blocks, own }: MysticetiRecord): void {
  if (adopted !== null) [disk.graph, disk.machine] = [adopted.graph.copy(), adopted.machine.copy()];
  const { graph, machine } = disk;
  for (const block of [...blocks, own]) {
    if (!graph.lacks(block.ref) || !graph.add(block)) continue;
    for (const commit of graph.commit())
      for (const { operations } of commit.blocks)
        for (const operation of operations) execute(machine, operation);
  }
  disk.last = own;
}

/** Size of a block reference (digest, author, and round), in bytes. */
const REF_BYTES = DIGEST_BYTES + 16;

const blockBytes = ({ parents, operations }: Block): number =>
  operations.reduce((sum, { bytes }) => sum + bytes, SIGNED_BYTES + REF_BYTES * parents.length);
const sumOf = (blocks: readonly Block[]): number => blocks.reduce((sum, one) => sum + blockBytes(one), 0);

export function messageBytes(message: Message): number {
  switch (message.kind) {
    case "block":
      return blockBytes(message.block);
    case "blocks":
      return sumOf(message.blocks);
    case "state":
      return SIGNED_BYTES + sumOf(message.snapshot.graph.after(0));
    case "ask":
      return SIGNED_BYTES + REF_BYTES * message.missing.length;
    default:
      return SIGNED_BYTES;
  }
}

export const recordBytes = ({ adopted, blocks, own }: MysticetiRecord): number =>
  blockBytes(own) + sumOf(blocks) + sumOf(adopted?.graph.after(0) ?? []);
