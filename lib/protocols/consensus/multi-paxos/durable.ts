/**
 * The persistent state of a Multi-Paxos node, and recovery from it.
 *
 * Safety requires persisting promises and accepted values. Slots that are no longer needed are folded into a
 * stored state machine, so the simulated disk's memory use depends on the retained slots, not on the length
 * of the run.
 */
import { SlidingLog } from "../../../core/collections/sliding-log.ts";
import { StateMachine } from "../../../semantics/state-machine.ts";
import type { DurableState } from "../../../simulation/protocol.ts";
import { newBatching } from "../batching.ts";
import { writtenBytes } from "../commands.ts";
import { RetransmitTimer } from "../retransmission.ts";
import { firstNodes, type NodeSet } from "../vote-sets.ts";
import { configuration, type MultiPaxosRules, withNewConfiguration } from "./rules.ts";
import {
  type Accept,
  type BulkAccept,
  CHOSEN,
  type Configuration,
  type Ctx,
  type Learned,
  type MultiPaxosNode,
  type Settings,
  type StateTransfer,
} from "./state.ts";

type MultiPaxosRecord =
  Accept | BulkAccept | Learned | StateTransfer | { readonly kind: "promised"; readonly ballot: number };

export interface MultiPaxosDurable {
  promised: number;
  /** The accepted values of the slots that have not yet been compacted into `machine`. */
  accepted: SlidingLog<Accept>;
  /** `machine` and `configs` reflect all slots below `base`. */
  base: number;
  machine: StateMachine;
  configs: readonly Configuration[];
  /** The leader of ballot `toldBy` reported that all slots below `told` are chosen. */
  told: number;
  toldBy: number;
  held: number;
  readonly settings: Settings;
}

/** Returns the initial configuration, in which nodes 0 to `members` - 1 vote. */
const initialConfigs = (settings: Settings, rules: MultiPaxosRules): readonly Configuration[] => [
  configuration(0, firstNodes(settings.members), settings, rules),
];

/**
 * Minimum number of log slots to compact into the stored state machine at once, when the `keep` setting is 0.
 */
const MIN_FOLD_BATCH = 64;

function put(disk: MultiPaxosDurable, accept: Accept): void {
  if (accept.slot >= disk.accepted.first && disk.accepted.get(accept.slot)?.ballot !== CHOSEN)
    disk.accepted.set(accept.slot, accept);
}

/**
 * Applies the slots below `upTo` to the stored state machine. Stops at the first slot whose stored value is
 * not known to be chosen.
 */
function fold(disk: MultiPaxosDurable, upTo: number, rules: MultiPaxosRules): void {
  while (disk.base < upTo) {
    const accept = disk.accepted.get(disk.base);
    if (accept === undefined || !rules.isChosen(accept, disk.toldBy, disk.held)) break;
    disk.base++;
    for (const operation of accept.operations) {
      if (operation.kind === "read" || rules.isRepeated(disk.machine, operation)) continue;
      disk.machine.applied.add(operation.id);
      disk.machine.write(operation);
    }
    if (accept.members !== 0) disk.configs = withNewConfiguration(disk.configs, accept, disk.settings, rules);
  }
  disk.accepted.dropBefore(disk.base);
}

export const durable: DurableState<Settings, MultiPaxosDurable, MultiPaxosRules> = {
  empty: (settings, _nodes, rules) => ({
    promised: -1,
    accepted: new SlidingLog<Accept>(0),
    base: 0,
    machine: new StateMachine(settings.keep > 0),
    configs: initialConfigs(settings, rules),
    told: 0,
    toldBy: -1,
    held: 0,
    settings,
  }),
  store(disk, stored, rules) {
    const record = stored as MultiPaxosRecord;
    if (record.kind === "promised") {
      disk.promised = Math.max(disk.promised, record.ballot);
    } else if (record.kind === "learned") {
      for (const entry of record.entries) put(disk, entry);
    } else if (record.kind === "bulkAccept") {
      for (const entry of record.entries) durable.store(disk, entry, rules);
    } else if (record.kind === "state") {
      if (record.chosen <= disk.base) return;
      disk.base = record.chosen;
      disk.machine = record.machine.copy();
      disk.configs = record.configs;
      if (disk.accepted.end <= disk.base) disk.accepted = new SlidingLog<Accept>(disk.base);
      else disk.accepted.dropBefore(disk.base);
    } else {
      put(disk, record);
      disk.promised = Math.max(disk.promised, record.ballot);
      disk.held = Math.max(disk.held, record.held);
      if (record.ballot >= disk.toldBy) {
        disk.told = record.ballot > disk.toldBy ? record.chosen : Math.max(disk.told, record.chosen);
        disk.toldBy = record.ballot;
      }
      const { keep } = disk.settings;
      const foldableUpTo = keep === 0 ? disk.held : Math.max(disk.held, disk.told - keep);
      if (foldableUpTo - disk.base >= (keep === 0 ? MIN_FOLD_BATCH : 1)) fold(disk, foldableUpTo, rules);
    }
  },
};

/**
 * Creates a node, restoring it from `disk` after a crash. The caller then reapplies the slots known to be
 * chosen.
 */
export function newNode(disk: MultiPaxosDurable | null, ctx: Ctx): MultiPaxosNode {
  const { settings, nodes } = ctx;
  const accepted = new SlidingLog<Accept>(disk?.accepted.first ?? 0);
  if (disk !== null) {
    for (let slot = accepted.first; slot < disk.accepted.end; slot++) {
      const accept = disk.accepted.get(slot);
      if (accept !== undefined) accepted.set(slot, accept);
    }
  }
  const limits = [settings.pipeline, settings.alpha].filter((most) => most > 0);
  return {
    id: ctx.self,
    promised: disk?.promised ?? -1,
    savedPromise: disk?.promised ?? -1,
    accepted,
    role: "acceptor",
    leader: disk === null ? settings.initialLeader : -1,
    heardAt: ctx.localTime(),
    patience: 0,
    promises: 0,
    votes: new SlidingLog<NodeSet>(0),
    next: 0,
    fill: 0,
    holds: new Array<number>(nodes).fill(0),
    stalled: new Array<number>(nodes).fill(0),
    heard: 0,
    heardBefore: 0,
    silent: 0,
    answered: 0,
    answeredAt: 0,
    pending: [],
    batching: newBatching(),
    isBatching: false,
    thrift: null,
    deferred: [],
    chosen: disk?.base ?? 0,
    resends: new RetransmitTimer(1),
    chosenBefore: 0,
    told: 0,
    held: disk?.held ?? 0,
    window: Math.min(Number.POSITIVE_INFINITY, ...limits),
    lastBroadcastAt: Number.NEGATIVE_INFINITY,
    lastCheckAt: Number.NEGATIVE_INFINITY,
    electedAt: Number.NEGATIVE_INFINITY,
    machine: disk?.machine.copy() ?? new StateMachine(settings.keep > 0),
    configs: disk?.configs ?? initialConfigs(settings, ctx.rules),
    happened: 0,
    timesLed: 0,
  };
}

/** Returns the size of a record on disk, in bytes. */
export function recordBytes(stored: object, settings: Settings): number {
  const record = stored as MultiPaxosRecord;
  const header = settings.headerBytes;
  if (record.kind === "accept") return header + writtenBytes(record.operations);
  if (record.kind === "learned" || record.kind === "bulkAccept")
    return header + record.entries.reduce((sum, entry) => sum + writtenBytes(entry.operations), 0);
  return record.kind === "state" ? header + record.machine.bytes : header;
}
