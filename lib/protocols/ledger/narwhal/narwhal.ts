/**
 * Narwhal with Tusk or Bullshark. All nodes disseminate batches of transactions and certify them in rounds.
 * Each node derives the total order from the resulting DAG.
 *
 * Source      Danezis, Kokoris-Kogias, Sonnino, Spiegelman, "Narwhal and Tusk", EuroSys 2022; Spiegelman,
 *             Giridharan, Sonnino, Kokoris-Kogias, "Bullshark", CCS 2022, §5 (partially synchronous version).
 *             Header pacing follows facebookresearch/narwhal.
 * Promises    With at most f Byzantine nodes out of 3f + 1, no two correct nodes order different headers at
 *             the same position. Operations are linearizable.
 * Assumes     Signatures cannot be forged. Messages may be lost, duplicated, or reordered.
 * Leaves out  Tusk's common coin (leaders rotate, as in the original code), membership changes, and the
 *             size and verification of state snapshots.
 *
 * As in the original, headers have no weak links to older rounds. A node whose certificates always arrive
 * late is therefore never ordered, unless Bullshark's `headerDelay` is long enough to wait for it as leader.
 *
 * As in the original, rounds advance even without transactions. A Byzantine node proposes two headers per
 * round or none, votes for every header, sends its certificates to only some nodes, and ignores sync
 * requests.
 */
import { counted, observed } from "../../../simulation/custom-metrics.ts";
import type { Operation, Protocol } from "../../../simulation/protocol.ts";
import { bftDefaults, byzantineQuorum, DIGEST_BYTES } from "../ledger.ts";
import type { Batch } from "./dag.ts";
import { onCertificate, onHeader, onVote, propose } from "./headers.ts";
import { addToRecord, execute, save } from "./order.ts";
import {
  boot,
  emptyDisk,
  installSnapshot,
  onBatch,
  onBatchRequest,
  onCertificateRequest,
  onOffer,
  resend,
  store,
} from "./recovery.ts";
import {
  type Ctx,
  type Disk,
  type Message,
  messageBytes,
  type NarwhalRecord,
  type NarwhalRules,
  narwhalRules,
  parameters,
  type Replica,
  recordBytes,
} from "./state.ts";

/** Seals the pending client transactions into a batch and broadcasts it. */
function sealBatch(node: Replica, context: Ctx): void {
  context.clearTimer("batch");
  const { unsent: operations, unsentBytes: bytes } = node;
  if (operations.length === 0) return;
  const batch: Batch = { id: operations[0].id, by: context.self, operations, bytes };
  node.unsent = [];
  node.unsentBytes = 0;
  node.spreading.set(batch, { by: new Set(), isOld: false });
  node.batches.add(batch);
  addToRecord(node, "batches", batch);
  context.broadcast({ kind: "batch", batch });
  // This node's copy of the batch counts toward the quorum only once the copy is durable.
  save(node, context);
  context.send(context.self, { kind: "stored", batch });
}

function addToBatch(node: Replica, operation: Operation, context: Ctx): void {
  const isKnown = node.ledger.has(operation);
  if (!node.ledger.ask(operation, context) || isKnown) return;
  context.began("firstCommitTime", operation.id);
  node.unsent.push(operation);
  node.unsentBytes += DIGEST_BYTES + operation.bytes;
  if (node.unsentBytes >= context.settings.batchSize) sealBatch(node, context);
  else if (node.unsent.length === 1) context.setTimer("batch", context.settings.batchDelay);
}

const lastRound = (nodes: readonly Replica[]): number => Math.max(0, ...nodes.map(({ leader }) => leader));

/**
 * Narwhal, a DAG-based mempool, with Tusk or Bullshark for Byzantine fault-tolerant (BFT) ordering. Every
 * node disseminates transactions. It tolerates f Byzantine nodes out of 3f + 1.
 *
 * @example narwhal({ network: network.lan({ nodes: 4, rtt: ms(1) }), rule: "tusk" }).settings.headerDelay; // => 0.2
 */
export const narwhal: Protocol<typeof parameters, Replica, Message, Disk, NarwhalRules> = {
  name: "narwhal",
  title: "Narwhal with Tusk or Bullshark: Byzantine fault-tolerant consensus on a certified DAG",
  source: "Danezis et al., Narwhal and Tusk, EuroSys 2022; Spiegelman et al., Bullshark, CCS 2022",
  promises:
    "with at most f Byzantine nodes out of 3f + 1, correct nodes order the same headers; operations are linearizable",
  assumes: "signatures cannot be forged; messages may be lost, duplicated, or reordered",
  leavesOut:
    "HotStuff as the consensus protocol on top of Narwhal; several workers per validator; Tusk's common coin for choosing leaders; membership changes; the size of state snapshots",
  parameters,
  nodeLimit: "groupNodes",
  ...bftDefaults,
  walkLength: 1000,
  rules: narwhalRules,
  derive: (settings, { longestRtt }) => ({
    ...settings,
    resendDelay: settings.resendDelay || Math.max(2 * settings.headerDelay, 10 * longestRtt),
  }),
  durable: {
    empty: (_, nodes) => emptyDisk(nodes),
    store: (disk, record) => store(disk, record as NarwhalRecord),
  },
  boot,
  request: addToBatch,
  timers: {
    batch: sealBatch,
    header(node, context) {
      node.headerDelayElapsed = true;
      propose(node, context);
    },
    resend,
  },
  messages: {
    header: (node, { header }, from, context) => onHeader(node, header, from, context),
    vote: (node, { vote }, from, context) => onVote(node, vote, from, context),
    certificate: (node, { certificate }, from, context) => onCertificate(node, certificate, from, context),
    batch(node, { batch }, _from, context) {
      onBatch(node, batch, context);
      execute(node, context);
      save(node, context);
    },
    offer: (node, { batch }, _from, context) => onOffer(node, batch, context),
    stored(node, { batch }, from, context) {
      const stored = node.spreading.get(batch);
      if (stored === undefined) return;
      stored.by.add(from);
      if (stored.by.size < byzantineQuorum(context.nodes)) return;
      node.spreading.delete(batch);
      node.ready.push(batch);
      propose(node, context);
    },
    certificates(node, { certificates }, from, context) {
      for (const certificate of certificates) onCertificate(node, certificate, from, context);
    },
    ask: (node, message, from, context) => onCertificateRequest(node, message, from, context),
    askBatch: (node, message, from, context) => onBatchRequest(node, message, from, context),
    state: (node, message, _from, context) => installSnapshot(node, message, context),
  },
  stay: ({ batchDelay, headerDelay }) => batchDelay + 5 * headerDelay,
  bytes: messageBytes,
  nagle: ({ noDelay }) => (noDelay ? [] : ["header", "vote", "certificate", "batch"]),
  // Workers and primaries have separate sockets. An acknowledgment returns on the socket that brought its batch,
  // so it does not wait behind the batches of its own sender.
  secondConnection: ["batch"],
  recordBytes: (record) => recordBytes(record as NarwhalRecord),
  always: {},
  sometimes: {
    ordered: (nodes) => nodes.some(({ counts }) => counts.headers > 4),
    leaderSkipped: (nodes) => nodes.some(({ counts }) => counts.skipped > 0),
  },
  recoveryConditions: {
    ordersOn: (atFault) => {
      const before = lastRound(atFault);
      return (nodes) => lastRound(nodes) > before + 2;
    },
  },
  describe: ({ round, leader, ordered }) =>
    `in round ${round}, last leader of round ${leader}, ${ordered} headers ordered`,
  counts: ({ counts }) => ({ ...counts }),
  measures: {
    firstCommitTime: observed({
      title: "time to the first commit",
      better: "lower",
      meaning:
        "time from a transaction's arrival at a node until the first node commits it, which Narwhal's authors call end-to-end latency",
    }),
    orderTime: observed({
      title: "time to order a batch",
      better: "lower",
      meaning: "time from the first header that includes a batch until the first node commits it",
    }),
    certificateTime: observed({
      title: "time to certify a header",
      better: "lower",
      meaning: "time from a header's proposal until its author has a quorum of votes",
    }),
    skippedLeaderShare: {
      dimension: "one",
      title: "skipped leaders",
      better: "lower",
      meaning: "fraction of leader slots that were skipped",
      of: counted.part("skipped", "leaders"),
    },
    signaturesPerHeader: {
      dimension: "one",
      title: "signatures verified per header",
      better: "lower",
      meaning: "number of signatures that a node verifies per ordered header",
      of: counted.per("checked", "headers"),
    },
  },
};
