/**
 * Adds the headers of packets to the times on links. Probes count the bytes of messages without them.
 *
 * A lone message has its own packets. On a busy TCP connection, messages fill each other's packets.
 */

import type { NetworkSpec } from "../../core/spec/system.ts";
import { negated, sumOfCounts } from "../algebra/count-sums.ts";
import { termOf } from "../algebra/read-term.ts";
import type { System } from "../algebra/shorten.ts";
import {
  isNumber,
  namesIn,
  number,
  product,
  replaced,
  substituted,
  sum,
  symbol,
  type Term,
  textOf,
  type Values,
  valueAt,
  ZERO,
} from "../algebra/terms.ts";

/** Fraction of a time on a link that small messages must add before they get their own headers in the equations. */
const NOTABLE = 0.05;

const LARGE_COUNT = 1000;

/** Returns the inputs that describe a network's packets. Without framing, they add no bytes. */
export function packetInputs({ framing, transport, tcpAckBytes = 0 }: Partial<NetworkSpec>): Values {
  const { payload = 1, overhead = 0 } = framing ?? {};
  const sharesPackets = transport === "tcp" && framing !== undefined;
  return {
    packetPayload: payload,
    packetHeaders: overhead,
    packetAck: sharesPackets ? tcpAckBytes : 0,
    sharesPackets: Number(sharesPackets),
  };
}

/** Rewrites the bytes in each time that a term spends on a link. */
const onLinks = (term: Term, rewrite: (bytes: Term) => Term): Term =>
  replaced(term, (part) =>
    part.kind === "product" && part.under.some((one) => textOf(one) === "bandwidth")
      ? product([rewrite(product([part, symbol("bandwidth")]))], [symbol("bandwidth")])
      : undefined,
  );

/** Counts the same bytes on the wire for each byte of any message. */
const byFactor = (bytes: Term): Term => product([bytes, symbol("setupPackets")]);

/** Counts one packet for each message. */
const byMessage = (bytes: Term): Term => substituted(bytes, { header: termOf("header + packetHeaders") });

/** Counts the factor for each message with a payload, and one packet for each other message. */
export function bytesOnWire(bytes: Term): Term {
  const [payloads, headers] = [1, 0].map((payload) =>
    sumOfCounts([
      substituted(bytes, { payload: number(payload), header: number(1 - payload), fieldSize: number(0) }),
    ]),
  );
  const others = sumOfCounts([headers, negated(payloads)]);
  // Messages without a header leave a negative number of others, at least in a large cluster.
  const large = Object.fromEntries(namesIn(others).map((name) => [name, LARGE_COUNT]));
  if (valueAt(others, large) < (isNumber(others) ? 0 : -LARGE_COUNT / 4)) return byFactor(bytes);
  return sum([
    product([payloads, termOf("(payload + header) * setupPackets")]),
    product([others, termOf("header + packetHeaders")]),
    substituted(bytes, { payload: number(0), header: number(0) }),
  ]);
}

/** Adds to each message the headers of its own packets. */
export const withOwnPackets = (term: Term): Term => onLinks(term, bytesOnWire);

/** Counts full packets, which carry no acknowledgment for each of their messages. */
const inFullPackets = (bytes: Term, ack: Term): Term =>
  product([
    symbol("fullPacketFactor"),
    substituted(bytes, { header: sum([symbol("header"), negated(ack)]) }),
  ]);

/** The functions that add the headers to a term, for an idle link and for the demand on a link. */
export interface Packets {
  /** The equations of the factors that they use, unless the inputs have those. */
  readonly system: System;
  alone(term: Term): Term;
  busy(term: Term): Term;
}

const NO_PACKETS: Packets = { system: {}, alone: (term) => term, busy: (term) => term };

/** Returns the packets of a formula that must hold for any payload, and up to a link's capacity. */
export function packetsAnywhere(network: NetworkSpec): Packets {
  if (network.framing === undefined) return NO_PACKETS;
  const system = {
    setupPackets: termOf("1 + ceil((payload + header) / packetPayload) * packetHeaders / (payload + header)"),
    fullPacketFactor: termOf("1 + (packetHeaders + packetAck) / packetPayload"),
  };
  const { sharesPackets, packetAck } = packetInputs(network);
  const ack = packetAck > 0 ? symbol("packetAck") : ZERO;
  const busy = sharesPackets
    ? (term: Term) => onLinks(term, (bytes) => inFullPackets(bytes, ack))
    : withOwnPackets;
  return { system, alone: withOwnPackets, busy };
}

/**
 * Returns the packets of a formula for some points. One factor is enough for a time on a link, unless messages
 * without a value are a notable part of it.
 *
 * @param demand the time of an unbatched request on the busiest link, if it has one
 */
export function packetsAt(points: readonly Values[], demand: Term | undefined): Packets {
  if (!points.some((inputs) => inputs["setupPackets"] > 1)) return NO_PACKETS;
  const fitsOne = points.every(({ payload, header, packetPayload }) => payload + header <= packetPayload);
  const exact = fitsOne ? byMessage : bytesOnWire;
  const isNotable = (bytes: Term): boolean =>
    demand !== undefined &&
    points.some((inputs) => valueAt(exact(bytes), inputs) > (1 + NOTABLE) * valueAt(byFactor(bytes), inputs));
  const alone = (term: Term): Term => onLinks(term, (bytes) => (isNotable(bytes) ? exact : byFactor)(bytes));
  return { system: {}, alone, busy: alone };
}
