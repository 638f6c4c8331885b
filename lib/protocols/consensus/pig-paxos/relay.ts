/**
 * PigPaxos relay messages, relay state, and group assignment (Charapko, Ailijiang & Demirbas, "PigPaxos:
 * Devouring the Communication Bottlenecks in Distributed Consensus", SIGMOD 2021, §3).
 *
 * Relays change only how messages travel. The leader counts the same votes as in Multi-Paxos.
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import type { Accept, MultiPaxosNode } from "../multi-paxos/state.ts";
import { including, type NodeSet } from "../vote-sets.ts";

/** Sent by the leader to a relay, which forwards `accept` to its group and aggregates the votes. */
export interface Relay {
  readonly kind: "relay";
  readonly accept: Accept;
  /** The relay's group, including the relay itself. */
  readonly group: NodeSet;
}
/** An Accept that a relay forwards to a member of its group. */
export interface Forward {
  readonly kind: "forward";
  readonly accept: Accept;
  readonly leader: NodeId;
}
/** A group member's vote, sent to its relay. */
export interface RelayVote {
  readonly kind: "vote";
  readonly ballot: number;
  readonly slot: number;
  readonly leader: NodeId;
}
/** Aggregated votes, sent by a relay to the leader. */
export interface Votes {
  readonly kind: "votes";
  readonly ballot: number;
  readonly slot: number;
  readonly voters: NodeSet;
}

/** The votes that a relay has collected for one slot. */
export interface Aggregate {
  readonly ballot: number;
  readonly leader: NodeId;
  readonly group: NodeSet;
  voters: NodeSet;
  /** Whether the relay has already sent an early, partial reply (see `relaySlack`). */
  sentPartial: boolean;
  /** Local time at which the relay started collecting. */
  readonly since: number;
}

export interface PigPaxosNode extends MultiPaxosNode {
  /**
   * The votes that this relay is collecting, by slot. An entry is removed when the whole group has voted or
   * the relay times out.
   */
  readonly relayed: Map<number, Aggregate>;
  /** Whether the relay timer is running. */
  relaying: boolean;
  relayHappened: number;
  /** IDs of the operations that this node received in ballot `askedIn` and has not replied to. */
  readonly asked: Set<number>;
  askedIn: number;
}

/**
 * Bit flags for `PigPaxosNode.relayHappened`, which records notable events. The protocol's coverage
 * conditions (`sometimes`) read these flags to confirm that tests reach each event.
 */
export const WHOLE_GROUP = 1;
export const TIMED_OUT = 2;
export const LATE_VOTE = 4;

/**
 * Splits a leader's followers into groups of consecutive IDs and nearly equal size. With leader 0, seven
 * nodes, and two groups, the result is 0b0001110 and 0b1110000.
 */
export function relayGroups(leader: NodeId, nodes: number, groups: number): readonly NodeSet[] {
  const masks = new Array<NodeSet>(Math.min(groups, nodes - 1)).fill(0);
  let position = 0;
  for (let node = 0; node < nodes; node++) {
    if (node === leader) continue;
    const group = Math.floor((position * masks.length) / (nodes - 1));
    masks[group] = including(masks[group], node);
    position++;
  }
  return masks;
}

/** Groups a leader's followers by region. */
export function regionGroups(
  leader: NodeId,
  nodes: number,
  regionOf: (node: NodeId) => number,
): readonly NodeSet[] {
  const masks = new Map<number, NodeSet>();
  for (let node = 0; node < nodes; node++) {
    const region = regionOf(node);
    if (node !== leader) masks.set(region, including(masks.get(region) ?? 0, node));
  }
  return [...masks.values()];
}
