/**
 * Relays of PigPaxos: how an accept reaches the followers, and how their votes come back together.
 *
 * Source: Charapko, Ailijiang & Demirbas, "PigPaxos: Devouring the Communication Bottlenecks in Distributed Consensus",
 * SIGMOD 2021, §3. Nothing here decides anything: the leader counts the same votes of the same nodes.
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import type { Accept, MultiPaxosNode } from "../multi-paxos/state.ts";
import { including, type NodeSet } from "../vote-sets.ts";

/** To a relay: pass this on to its group, and gather the answers. */
export interface Relay {
  readonly kind: "relay";
  readonly accept: Accept;
  /** The relay's group as a bit mask, the relay among it. */
  readonly group: NodeSet;
}
/** From a relay to one of its group. */
export interface Forward {
  readonly kind: "forward";
  readonly accept: Accept;
  readonly leader: NodeId;
}
/** From one of a group to its relay: it has accepted. */
export interface RelayVote {
  readonly kind: "vote";
  readonly ballot: number;
  readonly slot: number;
  readonly leader: NodeId;
}
/** From a relay to the leader: who has accepted, as a bit mask. */
export interface Votes {
  readonly kind: "votes";
  readonly ballot: number;
  readonly slot: number;
  readonly voters: NodeSet;
}

/** Answers a relay is gathering for a slot. */
export interface Gathering {
  readonly ballot: number;
  readonly leader: NodeId;
  readonly group: NodeSet;
  voters: NodeSet;
  /** The leader has had an answer for a part of the group. */
  isTold: boolean;
  /** By the relay's clock. */
  readonly since: number;
}

export interface PigPaxosNode extends MultiPaxosNode {
  /** What this node gathers as a relay, by slot; emptied as groups answer or patience ends. */
  readonly relayed: Map<number, Gathering>;
  /** The relay timer runs. */
  relaying: boolean;
  relayHappened: number;
  /** Ids of the operations that it has taken in as the leader of a ballot and not answered yet; and that ballot. */
  readonly asked: Set<number>;
  askedIn: number;
}

/** What can happen to a relay, as bits: for `sometimes`. */
export const [WHOLE_GROUP, TIMED_OUT, LATE_VOTE] = [1, 2, 4];

/** Groups of a leader's followers, as equal as can be, neighbours by number together: a mask each, 0b0001110 and 0b1110000 of six. */
export function relayGroups(leader: NodeId, nodes: number, groups: number): readonly NodeSet[] {
  const masks = new Array<NodeSet>(Math.min(groups, nodes - 1)).fill(0);
  let place = 0;
  for (let node = 0; node < nodes; node++) {
    if (node === leader) continue;
    const group = Math.floor((place * masks.length) / (nodes - 1));
    masks[group] = including(masks[group], node);
    place++;
  }
  return masks;
}

/** Groups of a leader's followers by the region they stand in, as masks. */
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
