/**
 * Exactly-once FIFO links over a lossy, reordering network, as the classic algorithms assume.
 *
 * Each link numbers its messages. The receiver buffers early messages and drops duplicates. The sender keeps
 * a message until it is acknowledged. Acknowledgments are piggybacked on reverse traffic, so they usually add
 * no messages.
 */
import { SlidingLog } from "../../core/collections/sliding-log.ts";
import type { NodeId } from "../../simulation/protocol.ts";

export interface Numbered {
  /** Sequence number on the link. */
  readonly number: number;
  /** Cumulative acknowledgment: the number of messages that the sender has received from the other end. */
  readonly taken: number;
}

/** One end of a link. */
export interface Link<Letter extends Numbered> {
  taken: number;
  /** The last acknowledgment sent to the other end. */
  lastAck: number;
  /** Unacknowledged messages, indexed by sequence number. `kept.end` is the number of messages sent. */
  readonly kept: SlidingLog<Letter>;
  /** Messages that arrived out of order, by sequence number. Null until the first one does. */
  early: Map<number, Letter> | null;
}

/** Returns the link to a node. Links are created on first use, because most nodes have few peers. */
export function linkTo<Letter extends Numbered>(links: Link<Letter>[], to: NodeId): Link<Letter> {
  links[to] ??= { taken: 0, lastAck: 0, kept: new SlidingLog(0), early: null };
  return links[to];
}
