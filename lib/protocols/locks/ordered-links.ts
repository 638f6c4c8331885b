/**
 * Exactly-once FIFO links over a lossy, reordering network, as the classic algorithms assume.
 *
 * Each link numbers its messages. The receiver buffers early messages and drops duplicates. The sender keeps
 * a message until it is acknowledged. Acknowledgments are piggybacked on reverse traffic, so they usually add
 * no messages.
 */
import type { NodeId } from "../../simulation/protocol.ts";

export interface Numbered {
  /** Sequence number on the link. */
  readonly number: number;
  /** Cumulative acknowledgment: the number of messages that the sender has received from the other end. */
  readonly taken: number;
}

/** One end of a link. */
export interface Link<Letter extends Numbered> {
  sent: number;
  taken: number;
  /** The last acknowledgment sent to the other end. */
  lastAck: number;
  /** Messages that were sent but not acknowledged yet. */
  kept: Letter[];
  readonly early: Map<number, Letter>;
}

/** Returns the link to a node. Links are created on first use, because most nodes have few peers. */
export function linkTo<Letter extends Numbered>(links: Map<NodeId, Link<Letter>>, to: NodeId): Link<Letter> {
  const known = links.get(to);
  if (known !== undefined) return known;
  const link: Link<Letter> = { sent: 0, taken: 0, lastAck: 0, kept: [], early: new Map() };
  links.set(to, link);
  return link;
}

/** Discards the messages that the other end has acknowledged. */
export function dropAcknowledged<Letter extends Numbered>(link: Link<Letter>, taken: number): void {
  const { kept } = link;
  if (kept.length === 0 || kept[0].number >= taken) return;
  let gone = 1;
  while (gone < kept.length && kept[gone].number < taken) gone++;
  // Usually only one message is acknowledged. Unlike `splice`, `shift` allocates no array.
  if (gone === 1) kept.shift();
  else kept.splice(0, gone);
}
