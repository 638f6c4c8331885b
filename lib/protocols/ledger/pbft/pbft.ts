/**
 * Practical Byzantine Fault Tolerance (PBFT). A primary orders requests, and the nodes agree on that order in
 * two all-to-all phases, prepare and commit.
 *
 * Source      Castro and Liskov, "Practical Byzantine Fault Tolerance", OSDI 1999, §4
 * Promises    With at most f Byzantine nodes out of 3f + 1, no two correct nodes execute different batches at
 *             the same sequence number. Operations are linearizable.
 * Assumes     Signatures cannot be forged. Messages may be lost, duplicated, or reordered.
 * Leaves out  The read-only optimization, tentative execution, digests in place of replies, and the
 *             size and verification of state snapshots.
 *
 * A client sends its request to the primary, which it learns from the replies. It retries at a backup, which forwards it.
 *
 * A node that makes no progress first tries to catch up from its peers. If that fails, it starts a view
 * change.
 *
 * A Byzantine primary assigns one slot to conflicting batches or withholds proposals. Byzantine nodes vote
 * for every proposal, and may omit their prepared certificates from a view change.
 */
import { IdMap } from "../../../core/collections/id-map.ts";
import { counted, observed } from "../../../simulation/custom-metrics.ts";
import type { Protocol } from "../../../simulation/protocol.ts";
import { Certificates, isSigned } from "../../parts/certificates.ts";
import { bftDefaults, byzantineQuorum, Ledger } from "../ledger.ts";
import {
  accept,
  addToMempool,
  adoptStableCheckpoint,
  advance,
  execute,
  fetchMissing,
  propose,
  resetViewTimer,
  sendSync,
  verifySignatures,
} from "./order.ts";
import {
  type Ctx,
  type Disk,
  isPrimary,
  type Message,
  messageBytes,
  type PbftRecord,
  type PbftRules,
  type Proposal,
  parameters,
  pbftRules,
  primaryOf,
  type Replica,
  recordBytes,
  slotOf,
} from "./state.ts";

import { onNewView, onTimer, onViewChange } from "./views.ts";

function store(disk: Disk, { accepted, prepared, ...last }: PbftRecord): void {
  disk.last = { ...last, executed: last.executed ?? disk.last.executed };
  for (const proposal of accepted) disk.accepted.set(proposal.batch.slot, proposal);
  for (const certificate of prepared) disk.prepared.set(certificate.of.batch.slot, certificate);
  for (const kept of [disk.accepted, disk.prepared])
    for (const slot of kept.keys()) if (slot <= slotOf(last.stable?.of)) kept.delete(slot);
}

function boot({ self, nodes, rules }: Ctx, disk: Disk | null): Replica {
  const ledger = new Ledger("limit of batches in flight");
  const { executed = null, ...last } = disk?.last ?? {
    view: 0,
    isChanging: false,
    begun: null,
    stable: null,
  };
  if (executed !== null) ledger.machine = executed.machine.copy();
  const quorum = byzantineQuorum(nodes);
  const accepted = new Map(disk?.accepted);
  const open = [...accepted.values()].filter(({ batch }) => batch.slot > slotOf(executed?.last));
  return {
    self,
    nodes,
    ledger,
    ...last,
    accepted,
    prepared: new Map(disk?.prepared),
    committed: new Map(),
    prepares: new Certificates<Proposal>(quorum, rules.voterOf),
    commits: new Certificates<object>(quorum, rules.voterOf),
    saving: new Set(),
    checkpoints: new Certificates(quorum),
    changes: new Map(),
    last: executed?.last ?? null,
    proposed: new IdMap(open.flatMap(({ batch }) => batch.writes)),
    next: Math.max(slotOf(executed?.last), slotOf(last.stable?.of), ...accepted.keys()) + 1,
    // Keeps batch IDs unique across restarts.
    made: disk === null ? 0 : 2 ** 20 * (last.view + 1) + accepted.size,
    hasRequestedSync: false,
    unsaved: { accepted: [], prepared: [], executed: null },
    counts: { batches: 0, views: 0, checked: 0 },
  };
}

/**
 * Practical Byzantine Fault Tolerance (PBFT), a consensus protocol with a stable primary that changes only in
 * a view change. It tolerates f Byzantine nodes out of 3f + 1.
 *
 * @example pbft({ network: network.lan({ nodes: 4, rtt: ms(1) }) }).settings.checkpointEvery; // => 128
 */
export const pbft: Protocol<typeof parameters, Replica, Message, Disk, PbftRules> = {
  name: "pbft",
  title: "PBFT: Byzantine fault-tolerant consensus with a stable primary",
  source: "Castro and Liskov, Practical Byzantine Fault Tolerance, OSDI 1999",
  promises:
    "with at most f Byzantine nodes out of 3f + 1, correct nodes execute the same batches; operations are linearizable",
  assumes: "signatures cannot be forged; messages may be lost, duplicated, or reordered",
  leavesOut:
    "the read-only optimization; tentative execution; digests in place of replies; the size of state snapshots",
  roleNames: { leader: "primary", follower: "backup", "to request": "primary", "to prePrepare": "backup" },
  parameters,
  nodeLimit: "groupNodes",
  ...bftDefaults,
  // One primary orders all requests, so its clients stay there.
  defaults: { nodes: bftDefaults.defaults.nodes },
  rules: pbftRules,
  derive: (settings, { longestRtt }) => ({
    ...settings,
    viewTimeout: settings.viewTimeout || Math.max(0.1, 10 * longestRtt),
  }),
  durable: {
    empty: () => ({
      last: { view: 0, isChanging: false, begun: null, stable: null, executed: null },
      accepted: new Map(),
      prepared: new Map(),
    }),
    store: (disk, record) => store(disk, record as PbftRecord),
  },
  boot,
  request(node, operation, context) {
    const wasIdle = node.ledger.waiting.size === 0;
    if (!node.ledger.ask(operation, context)) return;
    if (wasIdle) resetViewTimer(node, context);
    if (isPrimary(node)) propose(node, context);
    else context.send(primaryOf(node.view, context.nodes), { kind: "request", operations: [operation] });
  },
  timers: { view: onTimer },
  messages: {
    request(node, { operations }, _from, context) {
      addToMempool(node, operations, context);
      propose(node, context);
    },
    prePrepare(node, { proposal, vote }, from, context) {
      const { view, batch } = proposal;
      const isCurrent = view === node.view && !node.isChanging && from === primaryOf(view, context.nodes);
      if (!isCurrent || !isSigned(vote) || vote.of !== proposal || vote.by !== from) return;
      const { checkpointEvery } = context.settings;
      const base = slotOf(node.stable?.of);
      if (batch.slot <= base || batch.slot > base + 2 * checkpointEvery) return;
      verifySignatures(node, 1, context);
      if (context.isByzantine || context.rules.mayAccept(node.accepted.get(batch.slot), proposal))
        accept(node, { proposal, vote }, context);
    },
    prepare(node, { vote }, _from, context) {
      if (vote.of.batch.slot <= slotOf(node.stable?.of) || node.prepares.has(vote.of)) return;
      verifySignatures(node, 1, context);
      node.prepares.add(vote);
      advance(node, vote.of, context);
    },
    commit(node, { proposal, vote }, _from, context) {
      if (proposal.batch.slot <= slotOf(node.stable?.of) || node.commits.has(proposal.commit)) return;
      verifySignatures(node, 1, context);
      if (vote.of === proposal.commit) node.commits.add(vote);
      advance(node, proposal, context);
    },
    saved(node, { proposal }, _from, context) {
      node.saving.delete(proposal);
      advance(node, proposal, context);
    },
    checkpoint(node, { vote }, from, context) {
      if (vote.of.slot <= slotOf(node.stable?.of)) return;
      if (from !== context.self) verifySignatures(node, 1, context);
      adoptStableCheckpoint(node, node.checkpoints.add(vote), from, context);
      propose(node, context);
    },
    fetch: (_node, { missing }, from, context) =>
      context.send(from, { kind: "request", operations: missing }),
    ask(node, { done, view, pending }, from, context) {
      fetchMissing(node, pending, from, context);
      sendSync(node, from, done, view, context);
      propose(node, context);
    },
    change: onViewChange,
    newView: onNewView,
    state(node, { executed, begun }, from, context) {
      if (executed !== null && executed.last.slot > slotOf(node.last)) {
        node.last = executed.last;
        node.ledger.adopt(executed.machine, context);
        for (const slot of node.committed.keys()) if (slot <= executed.last.slot) node.committed.delete(slot);
        node.unsaved.executed = executed;
        node.next = Math.max(node.next, executed.last.slot + 1);
        node.hasRequestedSync = false;
        resetViewTimer(node, context);
      }
      if (begun !== null) onNewView(node, begun, from, context);
      execute(node, context);
      propose(node, context);
    },
  },
  bytes: messageBytes,
  recordBytes: (record) => recordBytes(record as PbftRecord),
  leads: (node) => isPrimary(node) && !node.isChanging,
  always: {},
  sometimes: {
    executed: (nodes) => nodes.some(({ counts }) => counts.batches > 1),
    viewChanged: (nodes) => nodes.some(({ counts }) => counts.views > 0),
  },
  recoveryConditions: {
    executesOn: (atFault) => {
      const before = Math.max(0, ...atFault.map(({ last }) => slotOf(last)));
      return (nodes) => Math.max(0, ...nodes.map(({ last }) => slotOf(last))) > before + 1;
    },
  },
  describe: ({ view, isChanging, last, next }) =>
    `${isChanging ? "changing to" : "in"} view ${view}, ${slotOf(last)} batches executed, next ${next}`,
  counts: ({ counts }) => ({ ...counts }),
  measures: {
    batchTime: observed({
      title: "time to commit a batch",
      better: "lower",
      meaning: "time from a batch's pre-prepare until the first node executes it",
    }),
    viewChangesPerBatch: {
      dimension: "one",
      title: "view changes per batch",
      better: "lower",
      meaning: "number of view changes that a node completes per executed batch",
      of: counted.per("views", "batches"),
    },
    signaturesPerBatch: {
      dimension: "one",
      title: "signatures verified per batch",
      better: "lower",
      meaning: "number of signatures that a node verifies per executed batch",
      of: counted.per("checked", "batches"),
    },
  },
};
