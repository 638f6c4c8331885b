/**
 * Adds the headers of packets to a derived model.
 *
 * Probes count the bytes of messages on links without packets. The model puts the sizes on the wire in their place. A lone
 * message has its own packets. On a busy TCP connection, messages fill each other's packets.
 */
import { mapValues } from "../../core/collections/records.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { termOf } from "../algebra/read-term.ts";
import { partsOf, replaced, substituted, symbol, type Term, textOf } from "../algebra/terms.ts";
import { packetInputs } from "../print/derived-inputs.ts";
import type { Equations } from "./limits.ts";

/** Each fixed size stands for one message, and so for its first packet. */
const SIZES: Equations = {
  wirePayload: "payload + packetHeaders * max(0, ceil((payload + header) / packetPayload) - 1)",
  wireHeader: "header + packetHeaders",
  fullPacketFactor: "1 + (packetHeaders + packetAck) / packetPayload",
  busyPayload: "sharesPackets * fullPacketFactor * payload + (1 - sharesPackets) * wirePayload",
  busyHeader: "sharesPackets * fullPacketFactor * (header - packetAck) + (1 - sharesPackets) * wireHeader",
};

const ALONE: Readonly<Record<string, Term>> = {
  payload: symbol("wirePayload"),
  header: symbol("wireHeader"),
};
const BUSY: Readonly<Record<string, Term>> = { payload: symbol("busyPayload"), header: symbol("busyHeader") };

/** The equations that describe a link with a backlog. */
const OF_BUSY_LINK: readonly string[] = ["linkDemand", "linkTurnDemand", "unbatchedDemand", "capacity"];

const isOfLink = (term: Term): boolean =>
  term.kind === "product" && partsOf(term).some((part) => textOf(part) === "bandwidth");

/** Replaces the sizes in the times and the rates of links. Those of CPUs and disks stay. */
function onWire(text: string, sizes: Readonly<Record<string, Term>>): string {
  // The listed values of a count are no term.
  if (text.includes("?")) return text;
  const term = termOf(text);
  const framed = textOf(replaced(term, (part) => (isOfLink(part) ? substituted(part, sizes) : undefined)));
  return framed === textOf(term) ? text : framed;
}

/** Returns equations that count packet headers, if the system has them. They need the `packetInputs`. */
export const withFraming = ({ network }: SystemSpec, equations: Equations): Equations =>
  network.framing === undefined
    ? equations
    : {
        ...SIZES,
        ...mapValues(equations, (text, name) => onWire(text, OF_BUSY_LINK.includes(name) ? BUSY : ALONE)),
      };

/** Like `withFraming`, but with the system's own packets in place of the inputs. */
export const withOwnFraming = (system: SystemSpec, equations: Equations): Equations => ({
  ...mapValues(packetInputs(system), String),
  ...withFraming(system, equations),
});
