/** Estimates the packet headers that small messages save while they wait on one TCP connection. */
import type { NetworkSpec } from "../../core/spec/system.ts";
import { UNSPLIT_PACKETS } from "../../core/spec/tcp.ts";
import type { FlowCosts, FlowLoad } from "./flow-load.ts";

type Packets = Pick<FlowCosts, "packetBytes" | "packetHeader">;

/** Reads the sizes of a full packet and its headers, which include an acknowledgment that is counted once per packet. */
export const packetsOf = ({ transport, framing, tcpAckBytes = 0 }: NetworkSpec): Packets =>
  transport === "tcp" && framing !== undefined
    ? { packetBytes: framing.payload + framing.overhead, packetHeader: framing.overhead + tcpAckBytes }
    : {};

/** Returns the bytes that a message saves in a backlog, in proportion to the room that its last packet leaves unused. */
export function mostSaved(wireBytes: number, { packetBytes = 0, packetHeader = 0 }: Packets): number {
  const packets = wireBytes / packetBytes;
  const saved = packets <= UNSPLIT_PACKETS ? (Math.ceil(packets) - packets) * packetHeader : 0;
  // Inputs that were typed by hand may leave the headers out of a message's size.
  return Math.min(saved, wireBytes);
}

/** An outgoing link, if no message shared a packet. */
export interface UnsharedLink {
  /** Messages per second on a typical message's connection. */
  readonly perConnection: number;
  readonly busy: number;
  /** The part of `busy` that a backlog saves. */
  readonly spare: number;
  /** The sum over its jobs of their rate times the square of their time. */
  readonly square: number;
}

const BISECTIONS = 30;

/**
 * Returns the probability that a message joins a waiting packet. Such a packet collects the messages that its
 * connection gets during the mean wait. The savings shorten that wait, so the probability is a fixed point.
 */
export function sharingProbability({ perConnection, busy, spare, square }: UnsharedLink): number {
  const isBelow = (probability: number): boolean => {
    const idle = 1 - busy + probability * spare;
    const joining = (perConnection * square) / (2 * idle);
    return idle <= 0 || probability < joining / (1 + joining);
  };
  let low = 0;
  for (let step = 1; step <= BISECTIONS; step++) if (isBelow(low + 2 ** -step)) low += 2 ** -step;
  return low;
}

/**
 * Returns the mean bytes that a flow's message between nodes saves at the busiest outgoing link.
 *
 * @param load the load without any savings
 */
export function savedBytes({ nodes, links }: FlowLoad, costs: FlowCosts): number {
  const busiest = nodes.reduce((best, { egress }, i) => (egress > nodes[best].egress ? i : best), 0);
  const rate = links[busiest].reduce((sum, link) => sum + link.rate, 0);
  if (rate === 0) return 0;
  const spare = nodes
    .flatMap(({ received }) => received.filter(({ sender }) => sender === busiest))
    .reduce((sum, one) => sum + one.rate * mostSaved(one.bytes, costs), 0);
  const probability = sharingProbability({
    perConnection: links[busiest].reduce((sum, link) => sum + link.rate ** 2, 0) / rate,
    busy: nodes[busiest].egress,
    spare: spare * costs.egressPerByte,
    square: nodes[busiest].egressSquare,
  });
  return (probability * spare) / rate;
}
