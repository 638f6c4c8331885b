/**
 * Raft's persistent state (Raft paper, Figure 2 and §7).
 *
 * Entries that the node has dropped are folded into a state machine stored beside the log. The simulated
 * disk's memory use therefore depends on the retained log, not on the length of the run.
 */

import { StateMachine } from "../../../semantics/state-machine.ts";
import type { DurableState, NodeId } from "../../../simulation/protocol.ts";
import type { RaftRules } from "./rules.ts";
import type { Settings } from "./settings.ts";
import { bytesOf, type Configuration, type Entry, type InstallSnapshot, type RaftNode } from "./state.ts";

export interface RaftRecord {
  readonly term: number;
  readonly votedFor: NodeId;
  /** Index at which to truncate the log and append `entries`. If 0, the log is unchanged. */
  readonly from: number;
  readonly entries: readonly Entry[];
  /**
   * Entries through this index may be compacted, that is, applied to the stored state machine and removed
   * from the stored log.
   */
  readonly fold: number;
  /** A snapshot from the leader, which replaces all entries through its index. */
  readonly snapshot: InstallSnapshot | null;
  /** Size of the snapshot in bytes, if the node took it locally. Otherwise 0. */
  readonly stateBytes: number;
}

export interface RaftDurable {
  term: number;
  votedFor: NodeId;
  /**
   * The state machine after applying the entries through index `base`. `baseTerm` and `config` are the term
   * and the configuration at that index. `log[0]` is entry `base + 1`.
   */
  machine: StateMachine;
  base: number;
  baseTerm: number;
  config: Configuration | null;
  readonly log: Entry[];
  readonly sessions: boolean;
}

/**
 * Builds a disk record. Every record includes the term, the vote, and the index of the last dropped entry.
 */
export function recordOf(node: RaftNode, from: number, entries: readonly Entry[]): RaftRecord {
  const { term, votedFor } = node;
  return { term, votedFor, from, entries, fold: node.log.first - 1, snapshot: null, stateBytes: 0 };
}

/** Returns the size of a record on disk, in bytes. */
export function recordBytes(record: RaftRecord, settings: Settings): number {
  const state = record.snapshot === null ? record.stateBytes : record.snapshot.machine.bytes;
  return settings.headerBytes + bytesOf(record.entries) + state;
}

/**
 * Minimum number of log entries to compact at once. Compaction is batched because removing an array's prefix
 * takes linear time.
 */
const MIN_FOLD_BATCH = 64;

function fold(disk: RaftDurable, upTo: number, rules: RaftRules): void {
  const count = Math.min(upTo - disk.base, disk.log.length);
  for (let i = 0; i < count; i++) {
    const { term, operation, config } = disk.log[i];
    disk.baseTerm = term;
    if (config !== null) disk.config = config;
    if (operation?.kind !== "write") continue;
    if (disk.sessions && rules.isRepeated(disk.machine, operation)) continue;
    if (disk.sessions) disk.machine.applied.add(operation.id);
    disk.machine.write(operation);
  }
  disk.log.splice(0, count);
  disk.base += count;
}

function install(disk: RaftDurable, snapshot: InstallSnapshot): void {
  disk.log.splice(0, Math.max(0, snapshot.index - disk.base));
  disk.machine = snapshot.machine.copy();
  disk.base = snapshot.index;
  disk.baseTerm = snapshot.lastTerm;
  disk.config = snapshot.config;
}

export const durable: DurableState<Settings, RaftDurable, RaftRules> = {
  empty: (settings) => ({
    term: 0,
    votedFor: -1,
    machine: new StateMachine(settings.snapshotAfter > 0),
    base: 0,
    baseTerm: 0,
    config: null,
    log: [],
    sessions: settings.sessions,
  }),
  store(disk, record, rules) {
    const { term, votedFor, from, entries, fold: upTo, snapshot } = record as RaftRecord;
    disk.term = term;
    disk.votedFor = votedFor;
    if (snapshot !== null) install(disk, snapshot);
    if (from > 0) {
      const kept = Math.max(0, from - disk.base - 1);
      if (kept < disk.log.length) disk.log.length = kept;
      for (const entry of entries) disk.log.push(entry);
    }
    if (upTo - disk.base >= MIN_FOLD_BATCH) fold(disk, upTo, rules);
  },
};
