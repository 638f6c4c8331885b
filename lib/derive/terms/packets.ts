/** Adds the headers of packets to the times on links. */

import { negated, sumOfCounts } from "../algebra/count-sums.ts";
import { termOf } from "../algebra/read-term.ts";
import {
  isNumber,
  number,
  product,
  replaced,
  substituted,
  sum,
  symbol,
  type Term,
  textOf,
  valueAt,
} from "../algebra/terms.ts";
import type { Values } from "../trace/inputs.ts";

/** Fraction of a time on a link that small messages must add before they get their own headers in the equations. */
const NOTABLE = 0.05;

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
const byMessage = (bytes: Term): Term => substituted(bytes, { header: termOf("header + packetHeader") });

/** Counts the factor for each message with a payload, and one packet for each other message. */
export function bytesOnWire(bytes: Term): Term {
  const [payloads, headers] = [1, 0].map((payload) =>
    sumOfCounts([
      substituted(bytes, { payload: number(payload), header: number(1 - payload), fieldSize: number(0) }),
    ]),
  );
  const others = sumOfCounts([headers, negated(payloads)]);
  // A client's request has no header in a protocol that states none, and its value leaves no other messages.
  if (isNumber(others) && valueAt(others, {}) < 0) return byFactor(bytes);
  return sum([
    product([payloads, termOf("(payload + header) * setupPackets")]),
    product([others, termOf("header + packetOverhead")]),
    substituted(bytes, { payload: number(0), header: number(0) }),
  ]);
}

/** Adds to each message the headers of its own packets. */
export const withOwnPackets = (term: Term): Term => onLinks(term, bytesOnWire);

/**
 * Returns a function that adds the headers to a term. One factor is enough for a time on a link, unless messages
 * without a value are a notable part of it.
 *
 * @param points the inputs, which have a `packetHeader` if every message fits one packet
 * @param demand the time of an unbatched request on the busiest link, if it has one
 */
export function withPackets(points: readonly Values[], demand: Term | undefined): (term: Term) => Term {
  if (!points.some((inputs) => inputs["setupPackets"] > 1)) return (term) => term;
  if (demand === undefined) return (term) => onLinks(term, byFactor);
  const exact = points.every((inputs) => "packetHeader" in inputs) ? byMessage : bytesOnWire;
  const isNotable = (bytes: Term): boolean =>
    points.some((inputs) => valueAt(exact(bytes), inputs) > (1 + NOTABLE) * valueAt(byFactor(bytes), inputs));
  return (term) => onLinks(term, (bytes) => (isNotable(bytes) ? exact : byFactor)(bytes));
}
