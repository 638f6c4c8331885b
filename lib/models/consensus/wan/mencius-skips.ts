/**
 * The skipped slots that a Mencius server has yet to learn of, if proposals rarely overlap.
 *
 * A server skips its slots when it sees a later proposal. It tells another server only in its own proposals, in its votes
 * for that server's proposals, and in heartbeats (Mao, Junqueira, and Marzullo, OSDI 2008, §4.4).
 */
import { sum } from "../../../core/math/sum.ts";
import { allBut } from "../../flow/message-flow.ts";

/** The proposals of a cluster. */
export interface Proposals {
  /** Each server's fraction of the proposals. */
  readonly shares: readonly number[];
  /** Proposals per second at all servers. */
  readonly rate: number;
  /** Seconds between a server's heartbeats. */
  readonly skipDelay: number;
}

/** Number of ages at which a command's probability of being held is evaluated. */
const AGES = 64;
/** Mean gaps between a server's proposals after which no command is still held there. */
const LONGEST_HOLD = 12;

/**
 * Returns the probability that `observer` already knows of all slots of `peer` before a new slot of `proposer`.
 *
 * The previous slot must lie between the peer's turn and the proposer's. The peer must also have reported since, or the
 * same must hold for that slot.
 */
function isKnown(
  { shares, rate, skipDelay }: Proposals,
  proposer: number,
  peer: number,
  observer: number,
): number {
  const perBeat = rate * skipDelay;
  const hasBeaten = perBeat > 0 ? -Math.expm1(-perBeat) / perBeat : 1;
  let known = 0;
  for (let owner = peer; owner !== proposer; owner = (owner + 1) % shares.length)
    known += shares[owner] * (owner === peer || owner === observer ? 1 : hasBeaten + (1 - hasBeaten) * known);
  return known;
}

/** Returns the probability that a proposer needs no skip from a given peer. It is the mean over proposals and peers. */
export function knownSkips(proposals: Proposals): number {
  const { shares } = proposals;
  const known = shares.map(
    (share, server) =>
      share * sum(allBut(server, shares.length).map((peer) => isKnown(proposals, server, peer, server))),
  );
  return sum(known) / Math.max(1, shares.length - 1);
}

/** Returns the mean number of `proposer`'s commands that wait for skips at `server` when that server proposes. */
function heldAt(proposals: Proposals, server: number, proposer: number): number {
  const { shares, rate, skipDelay } = proposals;
  const peers = allBut(server, shares.length).filter((peer) => peer !== proposer);
  const unknown = peers.map((peer) => 1 - isKnown(proposals, proposer, peer, server));
  const step = Math.min(skipDelay, LONGEST_HOLD / (rate * shares[server])) / AGES;
  let held = 0;
  for (let i = 0; i < AGES; i++) {
    const age = (i + 0.5) * step;
    const isSilent = (one: number): number => Math.exp(-rate * shares[one] * age);
    const isReleased = peers.reduce(
      (all, peer, p) => all * (1 - unknown[p] * isSilent(peer) * (1 - age / skipDelay)),
      1,
    );
    held += rate * shares[proposer] * step * isSilent(server) * (1 - isReleased);
  }
  return held;
}

/**
 * Returns the mean number of earlier commands that the votes for a proposal release at its server.
 *
 * Such a command lacks the skip of some peer. Since then, that peer has sent neither a proposal nor a heartbeat, and the
 * server has not proposed.
 */
export function heldCommands(proposals: Proposals): number {
  const { shares } = proposals;
  const proposers = [...shares.keys()].filter((server) => shares[server] > 0);
  return sum(
    proposers.flatMap((server) =>
      proposers.map((other) => (other === server ? 0 : shares[server] * heldAt(proposals, server, other))),
    ),
  );
}
