/**
 * Tendermint BFT consensus. At each height, proposers rotate until a block gets a quorum of prevotes and then
 * a quorum of precommits.
 *
 * Source      Buchman, Kwon, Milosevic, "The latest gossip on BFT consensus", arXiv 1807.04938, Algorithm 1.
 *             Timeouts follow CometBFT.
 * Promises    With at most f Byzantine nodes out of 3f + 1, no two correct nodes decide different blocks at
 *             the same height. Operations are linearizable.
 * Assumes     Signatures cannot be forged. Messages may be lost, duplicated, or reordered.
 * Leaves out  Multi-hop gossip (votes are broadcast directly), membership changes, evidence and slashing,
 *             empty blocks, and the size and verification of state snapshots.
 *
 * A re-proposed block carries its quorum of prevotes, so receivers need not have seen those votes. A
 * Byzantine node proposes conflicting blocks or withholds them, and votes for every proposal.
 */

import { adaptiveTimeout } from "../../../simulation/adaptive-timeout.ts";
import { counted, observed } from "../../../simulation/custom-metrics.ts";
import type { NodeId, Protocol } from "../../../simulation/protocol.ts";
import { isSigned, signed, type Vote } from "../../parts/certificates.ts";
import { blockDemand } from "../block-use.ts";
import { bftDefaults, byzantineQuorum, chargeSignatures, maxFaulty } from "../ledger.ts";
import { boot, emptyDisk, store } from "./disk.ts";
import {
  type Ballot,
  type Block,
  type Ctx,
  type Disk,
  type Message,
  messageBytes,
  type Phase,
  type Proposal,
  parameters,
  proposerOf,
  type Replica,
  type Retransmission,
  recordBytes,
  type TendermintRecord,
  type TendermintRules,
  tendermintRules,
  type Voters,
} from "./state.ts";

type ConsensusMessage = Replica["said"][number];

function save(node: Replica, context: Ctx): void {
  const { height, round, step, locked, valid, said, unsaved } = node;
  const record: TendermintRecord = { height, round, step, locked, valid, said: [...said], ...unsaved };
  context.persist(record);
  node.unsaved = { blocks: [], adopted: null };
}

/**
 * Persists a vote or proposal, and then sends it to all nodes, including this node. Also keeps the message
 * for retransmission.
 */
function persistAndBroadcast(node: Replica, message: ConsensusMessage, context: Ctx): void {
  node.said.push(message);
  save(node, context);
  chargeSignatures(context, 1);
  context.broadcast(message);
  context.send(context.self, message);
}

/** Starts the current height if the node is idle and has pending transactions. */
function startIfIdle(node: Replica, context: Ctx): void {
  if (node.ledger.waiting.size === 0) return;
  armProgressTimer(node, context);
  if (node.step === "new") startRound(node, 0, context);
}

function armProgressTimer(node: Replica, context: Ctx): void {
  if (node.isTimerArmed) return;
  node.isTimerArmed = true;
  context.setTimer("gossip", context.settings.gossipInterval);
}

// Rounds.

const roundOf = (said: ConsensusMessage): number => (said.kind === "vote" ? said.round : said.proposal.round);

function startRound(node: Replica, round: number, context: Ctx): void {
  const { proposeTimeout, timeoutStep } = context.settings;
  node.round = round;
  node.step = "propose";
  node.said = node.said.filter((said) => roundOf(said) >= round - 1);
  node.counts.rounds++;
  if (round > 0) node.counts.lost++;
  node.waits.clear();
  for (const phase of ["prevote", "precommit"]) context.clearTimer(phase);
  context.setTimer("propose", proposeTimeout + round * timeoutStep, "adaptive");
  armProgressTimer(node, context);
  if (proposerOf(node.height, round, context.nodes) === context.self) propose(node, context);
  advance(node, context);
}

function propose(node: Replica, context: Ctx): void {
  const { height, round, valid } = node;
  if (context.isByzantine) {
    equivocate(node, context);
    return;
  }
  const block = valid?.of.block ?? newBlock(node, context);
  context.began("blockTime", block.id);
  persistAndBroadcast(
    node,
    { kind: "propose", proposal: { height, round, block, polka: valid, commit: {} } },
    context,
  );
}

/** Acts as a Byzantine proposer. Each node receives one of two blocks, both, or neither. */
function equivocate(node: Replica, context: Ctx): void {
  const { height, round } = node;
  for (let i = 0; i < 2; i++) {
    const proposal = { height, round, block: newBlock(node, context), polka: null, commit: {} };
    for (let to = 0; to < context.nodes; to++)
      if (context.random.integer(3) > 0) context.send(to, { kind: "propose", proposal });
  }
}

function newBlock(node: Replica, { settings, nodes, self }: Ctx): Block {
  node.made++;
  const writes = node.ledger.next(settings.blockLimit, NONE);
  return { height: node.height, id: node.made * nodes + self + 1, writes };
}

const NONE: ReadonlySet<number> = new Set();

function vote(node: Replica, phase: Phase, proposal: Proposal | null, context: Ctx): void {
  const { height } = node;
  const round = proposal?.round ?? node.round;
  const of = proposal === null ? { height, round } : phase === "prevote" ? proposal : proposal.commit;
  persistAndBroadcast(
    node,
    { kind: "vote", phase, height, round, proposal, vote: signed(of, context) },
    context,
  );
}

function votersOf(node: Replica, round: number): Voters {
  const voters = node.rounds.get(round) ?? { prevote: new Map(), precommit: new Map() };
  node.rounds.set(round, voters);
  return voters;
}

const hasNilQuorum = (votes: ReadonlyMap<NodeId, Proposal | null>, quorum: number): boolean =>
  votes.size >= quorum && [...votes.values()].filter((proposal) => proposal === null).length >= quorum;

/** Applies the rules of Algorithm 1 to the proposals and votes received so far. */
function advance(node: Replica, context: Ctx): void {
  const decided = node.proposals.find(({ commit }) => node.precommits.has(commit));
  if (decided !== undefined) decide(node, decided, context);
  if (node.step === "wait" || node.step === "new") return;
  const quorum = byzantineQuorum(context.nodes);
  const { prevote, precommit } = votersOf(node, node.round);
  const proposals = node.proposals.filter(({ round }) => round === node.round);
  if (node.step === "propose" && proposals.length > 0) {
    const [first] = proposals;
    node.step = "prevote";
    vote(node, "prevote", context.rules.mayPrevote(node.locked, first) ? first : null, context);
  }
  const polka = proposals.find((proposal) => node.prevotes.has(proposal)) ?? null;
  const isKnown = node.valid?.of === polka && node.valid.votes.length === node.prevotes.count(polka);
  if (polka !== null && !isKnown) node.valid = node.prevotes.get(polka);
  if (node.step === "prevote" && (polka !== null || hasNilQuorum(prevote, quorum))) {
    node.locked = polka ?? node.locked;
    node.step = "precommit";
    vote(node, "precommit", polka, context);
  }
  if (node.step === "prevote" && prevote.size >= quorum) startVoteTimeout(node, "prevote", context);
  if (precommit.size >= quorum) startVoteTimeout(node, "precommit", context);
}

/** Starts the timeout for the remaining votes after a quorum has voted without agreeing on a block. */
function startVoteTimeout(node: Replica, phase: Phase, context: Ctx): void {
  if (node.waits.has(phase)) return;
  node.waits.add(phase);
  context.setTimer(
    phase,
    context.settings.voteTimeout + node.round * context.settings.timeoutStep,
    "adaptive",
  );
}

function decide(node: Replica, { block }: Proposal, context: Ctx): void {
  context.claim("block", block.height, block.id);
  node.ledger.commit(block.writes, context.settings.blockLimit, context);
  node.unsaved.blocks.push(block);
  node.counts.blocks++;
  context.ended("blockTime", block.id);
  const now = context.localTime();
  if (node.decided !== null) context.observed("blockInterval", now - node.decided);
  node.decided = now;
  nextHeight(node, block.height + 1, context);
}

function nextHeight(node: Replica, height: number, context: Ctx): void {
  Object.assign(node, { height, round: 0, step: "wait", locked: null, valid: null, said: [], proposals: [] });
  node.rounds.clear();
  node.waits.clear();
  node.prevotes.forget((of) => of.height < height);
  node.precommits.forget(() => true);
  for (const name of ["propose", "prevote", "precommit"]) context.clearTimer(name);
  context.setTimer("commit", context.settings.commitWait);
  save(node, context);
}

// Messages.

function onConsensusMessage(node: Replica, message: ConsensusMessage, from: NodeId, context: Ctx): void {
  const { height } = message.kind === "vote" ? message : message.proposal;
  const isEarly = height === node.height + 1 || (height === node.height && node.step === "wait");
  if (isEarly) node.early.push([message, from]);
  if (height > node.height) armProgressTimer(node, context);
  if (height !== node.height || isEarly) return;
  if (node.step === "new") startRound(node, 0, context);
  if (message.kind === "vote") onVote(node, message, from, context);
  else onPropose(node, message.proposal, from, context);
  const round = roundOf(message);
  const { prevote, precommit } = votersOf(node, round);
  // Skip to a later round once f + 1 nodes have voted in it, because at least one of them is correct.
  const isLate =
    round > node.round && new Set([...prevote.keys(), ...precommit.keys()]).size > maxFaulty(context.nodes);
  if (isLate) startRound(node, round, context);
  else advance(node, context);
}

function onPropose(node: Replica, proposal: Proposal, from: NodeId, context: Ctx): void {
  const { height, round, block, polka } = proposal;
  if (from !== proposerOf(height, round, context.nodes) || block.height !== height) return;
  if (node.proposals.includes(proposal)) return;
  verifySignatures(node, from, 1 + (polka?.votes.length ?? 0), context);
  const isProven =
    polka === null || (polka.of.block === block && polka.of.round < round && node.prevotes.holds(polka));
  if (!isProven) return;
  context.compute(block.writes.length * context.settings.checkTime);
  node.proposals.push(proposal);
  for (const operation of block.writes) node.ledger.addFromPeer(operation);
  if (context.isByzantine)
    for (const phase of ["prevote", "precommit"] as const) vote(node, phase, proposal, context);
}

function onVote(
  node: Replica,
  { phase, round, proposal, vote: seen }: Ballot,
  from: NodeId,
  context: Ctx,
): void {
  const { [phase]: votes } = votersOf(node, round);
  if (votes.has(seen.by) && votes.get(seen.by) === proposal) return;
  verifySignatures(node, from, 1, context);
  const of = proposal === null ? seen.of : phase === "prevote" ? proposal : proposal.commit;
  if (!isSigned(seen) || seen.of !== of || (proposal !== null && proposal.round !== round)) return;
  votes.set(seen.by, proposal);
  if (proposal === null) return;
  if (phase === "prevote") node.prevotes.add(seen as Vote<Proposal>);
  else node.precommits.add(seen);
}

function verifySignatures(node: Replica, from: NodeId, signatures: number, context: Ctx): void {
  if (from === context.self) return;
  chargeSignatures(context, 0, signatures);
  node.counts.checked += signatures;
}

/**
 * Retransmits if this node has made no progress. It resends its votes in full, and its proposals and pending
 * transactions as digests.
 */
function gossip(node: Replica, context: Ctx): void {
  const { height, round, step, ledger, said } = node;
  node.isTimerArmed = false;
  if (ledger.waiting.size === 0 && (step === "wait" || step === "new")) return;
  const now = `${height}/${round}/${step}`;
  const { gossipInterval, resendDelay } = context.settings;
  node.stalls = now === node.seen && step !== "wait" ? node.stalls + 1 : 0;
  if (node.stalls * gossipInterval >= adaptiveTimeout(Math.max(gossipInterval, resendDelay), context)) {
    node.stalls = 0;
    const again = { kind: "again", height, said: [...said], pending: ledger.own } as const;
    context.broadcast(again);
    // After a restart, this node must also count its own votes again.
    context.send(context.self, again);
  }
  node.seen = now;
  armProgressTimer(node, context);
}

/**
 * Handles a retransmission from a stalled node. Counts that node's votes, and fetches any of its proposals
 * and transactions that this node lacks.
 */
function onRetransmission(
  node: Replica,
  { height, said, pending }: Retransmission,
  from: NodeId,
  context: Ctx,
): void {
  startIfIdle(node, context);
  if (height < node.height && !context.isByzantine)
    context.send(from, { kind: "state", height: node.height, machine: node.ledger.machine.copy() });
  const proposals: Proposal[] = [];
  for (const message of said) {
    if (message.kind === "vote" || from === context.self) onConsensusMessage(node, message, from, context);
    else if (height === node.height && !node.proposals.includes(message.proposal))
      proposals.push(message.proposal);
  }
  const operations = node.ledger.missing(pending);
  if (operations.length + proposals.length > 0) context.send(from, { kind: "fetch", operations, proposals });
}

const maxHeight = (nodes: readonly Replica[]): number => Math.max(0, ...nodes.map(({ height }) => height));

/**
 * Tendermint (CometBFT), a Byzantine fault-tolerant (BFT) consensus protocol that decides one block at a time
 * and pauses between blocks. It tolerates f Byzantine nodes out of 3f + 1.
 *
 * @example tendermint({ network: network.lan({ nodes: 4, rtt: ms(1) }) }).settings.commitWait; // => 1
 */
export const tendermint: Protocol<typeof parameters, Replica, Message, Disk, TendermintRules> = {
  name: "tendermint",
  title: "Tendermint: Byzantine fault-tolerant consensus, one block at a time",
  source: "Buchman, Kwon, Milosevic, The latest gossip on BFT consensus, arXiv 1807.04938, Algorithm 1",
  promises:
    "with at most f Byzantine nodes out of 3f + 1, correct nodes decide the same blocks; operations are linearizable",
  assumes: "signatures cannot be forged; messages may be lost, duplicated, or reordered",
  leavesOut:
    "multi-hop gossip; membership changes; slashing; empty blocks; the size of state snapshots; the costs and limits of a deployed chain (by default, transactions take no time to check and the network is a LAN, so latency is far lower; set checkTime, blockLimit, and rtt)",
  roleNames: { leader: "proposer", node: "validator", "entry node": "validator", "other node": "validator" },
  parameters,
  nodeLimit: "groupNodes",
  ...bftDefaults,
  rules: tendermintRules,
  derive: (settings, { longestRtt, write }) => ({
    ...settings,
    resendDelay: settings.resendDelay || 3 * (longestRtt + write),
  }),
  demands: ({ blockLimit, commitWait }, { rate }) => blockDemand(rate, blockLimit, commitWait),
  stay: ({ commitWait }) => commitWait,
  durable: {
    empty: emptyDisk,
    store: (disk, record) => store(disk, record as TendermintRecord),
  },
  boot,
  request(node, operation, context) {
    if (!node.ledger.ask(operation, context)) return;
    context.broadcast({ kind: "transactions", operations: [operation] });
    startIfIdle(node, context);
  },
  timers: {
    gossip,
    commit(node, context) {
      node.step = "new";
      startIfIdle(node, context);
      const early = node.early.splice(0);
      for (const [message, from] of early) onConsensusMessage(node, message, from, context);
    },
    propose(node, context) {
      if (node.step !== "propose") return;
      node.step = "prevote";
      vote(node, "prevote", null, context);
      advance(node, context);
    },
    prevote(node, context) {
      if (node.step !== "prevote") return;
      node.step = "precommit";
      vote(node, "precommit", null, context);
      advance(node, context);
    },
    precommit: (node, context) => startRound(node, node.round + 1, context),
  },
  messages: {
    transactions(node, { operations }, _from, context) {
      for (const operation of operations) node.ledger.addFromPeer(operation);
      startIfIdle(node, context);
    },
    propose: onConsensusMessage,
    vote: onConsensusMessage,
    again: onRetransmission,
    fetch(_node, { operations, proposals }, from, context) {
      if (operations.length > 0) context.send(from, { kind: "transactions", operations });
      for (const proposal of proposals) context.send(from, { kind: "propose", proposal });
    },
    state(node, { height, machine }, _from, context) {
      if (height <= node.height) return;
      node.ledger.adopt(machine, context);
      node.unsaved = { blocks: [], adopted: { height, machine } };
      nextHeight(node, height, context);
    },
  },
  bytes: messageBytes,
  recordBytes: (record) => recordBytes(record as TendermintRecord),
  rotatesLeader: true,
  leads: ({ self, nodes, height, round }) => proposerOf(height, round, nodes) === self,
  always: {},
  sometimes: {
    decided: (nodes) => nodes.some(({ counts }) => counts.blocks > 0),
    roundLost: (nodes) => nodes.some(({ counts }) => counts.lost > 0),
  },
  recoveryConditions: {
    blocksGoOn: (atFault) => {
      const before = maxHeight(atFault);
      return (nodes) => maxHeight(nodes) > before + 1;
    },
  },
  describe: ({ height, round, step, locked }) =>
    `height ${height}, round ${round}, ${step}${locked === null ? "" : `, locked on the block of round ${locked.round}`}`,
  counts: ({ counts }) => ({ ...counts }),
  measures: {
    blockTime: observed({
      title: "time to commit a block",
      better: "lower",
      meaning: "time from the first proposal of a nonempty block until the first node commits it",
    }),
    blockInterval: observed({
      title: "block interval",
      better: "lower",
      meaning: "time between consecutive decisions at a node",
    }),
    lostRoundShare: {
      dimension: "one",
      title: "failed rounds",
      better: "lower",
      meaning: "fraction of rounds that were retries after an earlier round at the same height failed",
      of: counted.part("lost", "rounds"),
    },
    signaturesPerBlock: {
      dimension: "one",
      title: "signatures verified per block",
      better: "lower",
      meaning: "number of signatures that a node verifies per committed block",
      of: counted.per("checked", "blocks"),
    },
  },
};
