/** Narwhal's rounds. Each node proposes a header, collects votes for it, and broadcasts the certificate. */

import type { NodeId } from "../../../simulation/protocol.ts";
import type { Certificate, Vote } from "../../parts/certificates.ts";
import { type Bits, countBits, hasBit, noBits } from "../bits.ts";
import { byzantineQuorum, chargeSignatures, DIGEST_BYTES } from "../ledger.ts";
import { equivocate, randomPeers } from "./byzantine.ts";
import type { Header } from "./dag.ts";
import { addToRecord, decide, isSettled, lacks, requestBatch, save } from "./order.ts";
import { batchTimingId, type Ctx, headerOn, leaderOf, type Replica } from "./state.ts";

/**
 * Charges the CPU time for verifying another node's signature on a message. For a certificate, also charges
 * for its vote signatures, whose number is `votes`.
 */
function verifySignatures(node: Replica, from: NodeId, context: Ctx, votes = 0): void {
  if (from === context.self) return;
  chargeSignatures(context, 0, 1);
  context.compute(votes * context.settings.certificateTime);
  node.counts.checked += 1 + votes;
}

// Proposing.

/**
 * Returns whether the node may advance to the next round. In even rounds, Bullshark waits for the leader's
 * certificate. In odd rounds, Bullshark waits for enough votes for or against the previous round's leader.
 */
function mayAdvance(node: Replica, context: Ctx): boolean {
  const { round, dag } = node;
  if (context.settings.rule === "tusk" || round === 0) return true;
  if (round % 2 === 0) return dag.header(round, leaderOf(round, node)) !== undefined;
  const leader = node.sawLeader ? dag.header(round - 1, leaderOf(round - 1, node)) : undefined;
  return leader === undefined || isSettled(node, leader, context);
}

/**
 * Returns the parents for the next header, or null if the round has no quorum of certificates yet. With Tusk,
 * the parents are only the certificates that formed the first quorum, and later arrivals are left out.
 */
function parents({ dag, round }: Replica, { nodes, settings }: Ctx): Bits | null {
  if (round === 0) return noBits(nodes);
  const level = dag.get(round);
  if (level === undefined || level.first === null) return null;
  return settings.rule === "tusk" ? level.first : level.here.slice();
}

/**
 * Proposes a header once it is full or `headerDelay` has elapsed, provided that the node may advance to the
 * next round.
 */
export function propose(node: Replica, context: Ctx): void {
  const { headerSize, headerDelay } = context.settings;
  const isFull = DIGEST_BYTES * node.ready.length >= headerSize;
  if (!node.headerDelayElapsed && !isFull) return;
  const links = parents(node, context);
  if (links === null || !(node.headerDelayElapsed || mayAdvance(node, context))) return;
  node.headerDelayElapsed = false;
  context.setTimer("header", headerDelay);
  if (context.isByzantine) {
    equivocate(node, links, context);
    return;
  }
  const header = headerOn(node, links, node.ready, context);
  node.ready = [];
  const { round } = node;
  node.sawLeader = round > 0 && round % 2 === 0 && hasBit(links, leaderOf(round, node));
  node.round = header.round;
  node.counts.rounds++;
  node.own.set(header.round, header);
  for (const batch of header.batches) context.began("orderTime", batchTimingId(batch, context));
  context.began("certificateTime", header.id);
  node.dag.at(header.round).voted[context.self] = header;
  addToRecord(node, "votes", header);
  chargeSignatures(context, 1);
  save(node, context);
  context.broadcast({ kind: "header", header });
  context.send(context.self, { kind: "vote", vote: node.votes.sign(header, context) });
}

// Voting.

/** Requests a header's missing parent certificates. */
export function requestParents(node: Replica, { round, links }: Header, from: NodeId, context: Ctx): void {
  const { here, asked } = node.dag.at(round - 1);
  const missing = links.map((word, i) => word & ~here[i] & ~asked[i]);
  if (from === context.self || countBits(missing) === 0) return;
  for (let i = 0; i < missing.length; i++) asked[i] |= missing[i];
  context.send(from, { kind: "ask", round: round - 1, links: missing, top: node.dag.top });
}

/**
 * Votes for a header if its parents and batches are present. Otherwise, buffers the header and requests the
 * missing parents and batches.
 */
function tryVote(node: Replica, header: Header, from: NodeId, context: Ctx): void {
  const { dag } = node;
  const { round, author, batches } = header;
  if (round <= dag.floor || (round > 1 && header.parents < byzantineQuorum(context.nodes))) return;
  const level = dag.at(round);
  if (!context.isByzantine) {
    const isLinked = dag.hasParents(header);
    const missing = batches.filter((batch) => lacks(node, batch));
    if (!isLinked) requestParents(node, header, from, context);
    for (const batch of missing) requestBatch(node, batch, from, context);
    if (!isLinked || missing.length > 0) {
      if (!level.headers.includes(header)) level.headers.push(header);
      return;
    }
    if (!context.rules.mayVote(level.voted[author], header)) return;
  }
  level.voted[author] = header;
  addToRecord(node, "votes", header);
  chargeSignatures(context, 1);
  save(node, context);
  context.send(author, { kind: "vote", vote: node.votes.sign(header, context) });
}

export function onHeader(node: Replica, header: Header, from: NodeId, context: Ctx): void {
  if (from !== header.author) return;
  verifySignatures(node, from, context);
  tryVote(node, header, from, context);
}

/** Tries again to vote for the headers of a round that were buffered because of missing dependencies. */
export function retryHeaders(node: Replica, round: number, context: Ctx): void {
  const level = node.dag.get(round);
  if (level === undefined || level.headers.length === 0) return;
  const { headers } = level;
  level.headers = [];
  for (const header of headers) tryVote(node, header, header.author, context);
}

export function onVote(node: Replica, vote: Vote<Header>, from: NodeId, context: Ctx): void {
  const { of } = vote;
  if (of.author !== context.self || of.round <= node.dag.floor || node.votes.has(of)) return;
  verifySignatures(node, from, context);
  const certificate = node.votes.add(vote);
  if (certificate === null) return;
  context.ended("certificateTime", of.id);
  // A Byzantine node sends its certificate to only some nodes.
  if (context.isByzantine)
    for (const to of randomPeers(context)) context.send(to, { kind: "certificate", certificate });
  else context.broadcast({ kind: "certificate", certificate });
  context.send(context.self, { kind: "certificate", certificate });
}

// Certificates.

/** Adds a certificate to the DAG, or buffers it until its ancestors arrive. */
function accept(node: Replica, certificate: Certificate<Header>, from: NodeId, context: Ctx): void {
  const { dag } = node;
  const { round, author } = certificate.of;
  if (round <= dag.floor || dag.header(round, author) !== undefined) return;
  if (!dag.hasParents(certificate.of)) {
    const { waiting } = dag.at(round);
    if (!waiting.includes(certificate)) waiting.push(certificate);
    requestParents(node, certificate.of, from, context);
    return;
  }
  const level = dag.add(certificate, byzantineQuorum(context.nodes));
  addToRecord(node, "certificates", certificate);
  if (level.first !== null && round > node.round) {
    node.round = round;
    node.sawLeader = false;
  }
  decide(node, round, context);
  const next = dag.get(round + 1);
  if (next === undefined) return;
  const { waiting } = next;
  if (waiting.length > 0) {
    next.waiting = [];
    for (const one of waiting) accept(node, one, one.of.author, context);
  }
  retryHeaders(node, round + 1, context);
}

/**
 * Handles a received certificate. The certificate is persisted together with this node's next vote or header,
 * so that a durable record never references a certificate that a crash could lose.
 */
export function onCertificate(
  node: Replica,
  certificate: Certificate<Header>,
  from: NodeId,
  context: Ctx,
): void {
  const { round, author } = certificate.of;
  if (round <= node.dag.floor || node.dag.header(round, author) !== undefined) return;
  verifySignatures(node, from, context, certificate.votes.length);
  if (!node.votes.holds(certificate)) return;
  accept(node, certificate, from, context);
  propose(node, context);
}
