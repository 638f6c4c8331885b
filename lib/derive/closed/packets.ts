/** Adds the headers of packets to the times on links. */
import type { Values } from "../inputs.ts";
import { replaced, substituted, type Term, termOf, textOf, valueAt } from "./algebra.ts";

/** Fraction of a demand that small messages must add before they get their own headers in the equations. */
const NOTABLE = 0.05;

/** Counts the same bytes on the wire for each byte of any message. */
const byFactor = (term: Term): Term => substituted(term, { bandwidth: termOf("bandwidth / setupPackets") });

/** Counts one packet for each message. */
const byMessage = (term: Term): Term =>
  replaced(term, (part) =>
    part.kind === "product" && part.under.some((one) => textOf(one) === "bandwidth")
      ? substituted(part, { header: termOf("header + packetHeader") })
      : undefined,
  );

/**
 * Returns a function that adds the headers to a term. One factor is enough, unless the busiest link also carries many
 * messages without a value, as it does if every node both leads and votes.
 *
 * @param points the inputs, which have a `packetHeader` if every message fits one packet
 * @param demand the time of an unbatched request on the busiest link, if it has one
 */
export function withPackets(points: readonly Values[], demand: Term | undefined): (term: Term) => Term {
  if (!points.some((inputs) => inputs["setupPackets"] > 1)) return (term) => term;
  if (demand === undefined || !points.every((inputs) => "packetHeader" in inputs)) return byFactor;
  const isNotable = (inputs: Values): boolean =>
    valueAt(byMessage(demand), inputs) > (1 + NOTABLE) * valueAt(byFactor(demand), inputs);
  return points.some(isNotable) ? byMessage : byFactor;
}
