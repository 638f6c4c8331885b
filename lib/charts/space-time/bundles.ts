/**
 * Bundles messages into shared arrows when there are too many to draw individually.
 *
 * A bundle contains the messages with the same link, kind, and fate that were sent in the same time slot. The
 * slot width is the smallest round value (1, 2, or 5 times a power of ten seconds) that satisfies the arrow
 * limit.
 */
import type { ViewMessage } from "./input.ts";

/** A single message, or a bundle of messages drawn at their mean times. */
export interface Arrow {
  /** Indexes of the messages in the trace. */
  readonly members: readonly number[];
  readonly from: number;
  readonly to: number;
  readonly kind: string;
  readonly bytes: number;
  readonly fate: ViewMessage["fate"];
  readonly quorum: boolean;
  readonly sent: number;
  readonly left: number;
  readonly end: number;
  /** Whether the message reached its receiver, even if it was never handled. */
  readonly arrived: boolean;
  readonly handled: number | null;
}

/** All arrows of a diagram. */
export interface Arrows {
  readonly arrows: readonly Arrow[];
  /** Slot width in seconds, or 0 if messages are not bundled. */
  readonly slot: number;
  /**
   * True if the number of arrows exceeds the limit even when messages are bundled over the whole time window.
   */
  readonly tooMany: boolean;
}

/**
 * Returns at most `most` arrows, one per message if possible. Otherwise, bundles the messages by time slot,
 * using the narrowest slot that keeps the number of arrows within `most`.
 */
export function arrowsOf(messages: readonly ViewMessage[], most: number, span: number): Arrows {
  if (messages.length <= most)
    return { arrows: messages.map((message) => toArrow([message])), slot: 0, tooMany: false };
  for (let slot = roundUp(span / most); slot < 4 * span; slot = roundUp(slot * 1.01)) {
    const groups = groupMessages(messages, slot, most);
    if (groups !== undefined) return { arrows: groups.map(toArrow), slot, tooMany: false };
  }
  return { arrows: [], slot: span, tooMany: true };
}

/** Rounds up to 1, 2, or 5 times a power of ten. */
function roundUp(value: number): number {
  const power = 10 ** Math.floor(Math.log10(value));
  return Number((power * ([1, 2, 5].find((m) => m * power >= value) ?? 10)).toPrecision(3));
}

/**
 * Groups messages by time slot, link, kind, and fate (such as delivered or lost). Returns undefined if there
 * are more than `most` groups.
 */
function groupMessages(
  messages: readonly ViewMessage[],
  slot: number,
  most: number,
): ViewMessage[][] | undefined {
  const groups = new Map<string, ViewMessage[]>();
  for (const message of messages) {
    const { from, to, kind, fate = "", arrived } = message;
    const key = `${Math.floor(message.sent / slot)} ${from} ${to} ${fate} ${arrived === null} ${kind}`;
    const group = groups.get(key);
    if (group !== undefined) group.push(message);
    else if (groups.set(key, [message]).size > most) return undefined;
  }
  return [...groups.values()];
}

function toArrow(group: readonly ViewMessage[]): Arrow {
  const [first] = group;
  const mean = (of: (message: ViewMessage) => number) =>
    group.reduce((sum, message) => sum + of(message), 0) / group.length;
  return {
    members: group.map((message) => message.index),
    from: first.from,
    to: first.to,
    kind: first.kind,
    bytes: mean((message) => message.bytes),
    fate: first.fate,
    // Do not highlight a bundle, because it cannot show which message completed the quorum.
    quorum: group.length === 1 && first.quorum,
    sent: mean((message) => message.sent),
    left: mean((message) => message.left),
    end: mean((message) => message.end),
    arrived: first.arrived !== null,
    handled: group.some((message) => message.handled === null)
      ? null
      : mean((message) => message.handled as number),
  };
}
