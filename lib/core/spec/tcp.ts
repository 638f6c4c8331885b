/** The settings of connections, and constants of Linux's TCP (`net/ipv4/tcp_bbr.c`). */

import { meanOf } from "../distributions.ts";
import { DomainError, show, UsageError, unknownName } from "../errors.ts";
import { checkNumber } from "../settings/parameters.ts";
import { domainOf, MACHINE_SETTINGS, PACKET } from "../settings/shared-settings.ts";
import { parseQuantity, type SizeInput } from "../units.ts";
import type { NetworkSpec, SystemSpec, WorkloadSpec } from "./system.ts";

export { PACKET };

/**
 * Overhead in bytes: Ethernet header 14, checksum 4, preamble 8, gap 12, IP 20, TCP 20, and TCP timestamps
 * 12. The payload is the 1,500 B MTU minus 52 B for IP and TCP.
 */
export const ETHERNET = { payload: PACKET, overhead: 90 } as const;
/** Bytes in flight with Linux's default send buffer of 4 MiB, as measured. The buffer also holds metadata. */
export const DEFAULT_WINDOW = 3 * 2 ** 20;
/** An estimate of the packets that a connection queues at once, and that are therefore not interleaved. */
export const UNSPLIT_PACKETS = 4;
/** The initial congestion window of 10 packets (RFC 6928), in bytes. */
export const INITIAL_WINDOW = 10 * PACKET;
/** Bytes that a paced connection sends at once. A message of at most this size is not delayed. */
export const PACING_BURST = 2 * PACKET;
/** The factor by which BBR's pacing rate exceeds the measured delivery rate in its startup phase. */
export const STARTUP_GAIN = 2 / Math.LN2;

/** Whether a typical value is too large to be sent in one burst of packets. */
export const hasLargeValues = ({ payload }: WorkloadSpec): boolean => meanOf(payload) > PACING_BURST;

/** The choices for how connections use a link. */
export const CONNECTION_CHOICES = {
  linkSharing: MACHINE_SETTINGS.linkSharing.choices,
  pacing: MACHINE_SETTINGS.pacing.choices,
  transport: MACHINE_SETTINGS.transport.choices,
} as const;
export type ConnectionSettings = Pick<NetworkSpec, keyof typeof CONNECTION_CHOICES>;

/** Validates and returns the connection options that are given. */
export function connectionSettings(
  where: string,
  given: { readonly [Name in keyof ConnectionSettings]?: unknown },
): ConnectionSettings {
  const names = Object.keys(CONNECTION_CHOICES) as (keyof ConnectionSettings)[];
  return Object.fromEntries(
    names.flatMap((name) => {
      const value: unknown = given[name];
      const choices: readonly string[] = CONNECTION_CHOICES[name];
      if (value === undefined) return [];
      if (!choices.includes(value as string)) throw unknownName(where, name, String(value), choices);
      return [[name, value]];
    }),
  );
}

/** The options of a network builder that describe TCP. */
export interface TcpOptions {
  /**
   * `tcp` interleaves connections, adds packet headers, and limits each connection by its window. The default,
   * `ideal`, does none of these.
   */
  readonly transport?: "ideal" | "tcp";
  /** The most bytes that a TCP connection sends per round trip. Defaults to 3 MiB. */
  readonly tcpWindow?: SizeInput;
  /** The part of `headerBytes` that stands for a TCP acknowledgment, which a shared packet counts once. Defaults to 0. */
  readonly tcpAckBytes?: SizeInput;
  /** Whether new and idle TCP connections begin with a small window. Defaults to false. */
  readonly tcpSlowStart?: boolean;
  /** Probability that a TCP packet between nodes is lost and sent again. Defaults to 0. */
  readonly packetLoss?: number;
}

export const TCP_OPTIONS = ["tcpWindow", "tcpAckBytes", "tcpSlowStart", "packetLoss"] as const;
export type TcpSettings = Pick<NetworkSpec, (typeof TCP_OPTIONS)[number]>;

/** Validates and returns the options that need `transport: "tcp"`. */
export function tcpSettings(where: string, given: TcpOptions): TcpSettings {
  const { transport, tcpWindow, tcpAckBytes = 0, tcpSlowStart = false, packetLoss = 0 } = given;
  const stated = TCP_OPTIONS.find((name) => given[name] !== undefined);
  if (stated !== undefined && transport !== "tcp")
    throw new UsageError(`${where}: ${stated} has no effect without transport=tcp`);
  if (typeof tcpSlowStart !== "boolean")
    throw new DomainError(`${where}: tcpSlowStart must be true or false, got ${show(tcpSlowStart)}`);
  const bytes = tcpWindow === undefined ? null : parseQuantity(`${where}: tcpWindow`, tcpWindow, "size");
  const ack = parseQuantity(`${where}: tcpAckBytes`, tcpAckBytes, "size");
  return {
    ...(bytes === null ? {} : { tcpWindow: checkNumber(where, "tcpWindow", bytes, domainOf("tcpWindow")) }),
    ...(checkNumber(where, "tcpAckBytes", ack, domainOf("tcpAckBytes")) > 0 ? { tcpAckBytes: ack } : {}),
    ...(tcpSlowStart ? { tcpSlowStart } : {}),
    ...(checkNumber(where, "packetLoss", packetLoss, domainOf("packetLoss")) > 0 ? { packetLoss } : {}),
  };
}

/** Whether a node's connections share its outgoing link fairly. */
export const sharesLinks = ({ linkSharing, transport }: NetworkSpec): boolean =>
  linkSharing === undefined ? transport === "tcp" : linkSharing === "fair";

/** Returns the size of the largest message that leaves a link in one piece, or -1 if every message is split. */
export function unsplitBytes(network: NetworkSpec): number {
  if (!sharesLinks(network)) return Number.POSITIVE_INFINITY;
  return network.framing === undefined ? -1 : UNSPLIT_PACKETS * network.framing.payload;
}

/** Returns the most bytes that a connection sends per round trip. */
export const windowOf = ({ transport, tcpWindow = DEFAULT_WINDOW }: NetworkSpec): number =>
  transport === "tcp" ? tcpWindow : Number.POSITIVE_INFINITY;

/** Returns the fraction of a typical message's bytes on the wire that it saves if a backlog fills the packets. */
export function packetSavings({ network, settings }: SystemSpec, workload: WorkloadSpec): number {
  const { transport, framing, tcpAckBytes = 0 } = network;
  if (transport !== "tcp" || framing === undefined) return 0;
  const { payload, overhead } = framing;
  const bytes = meanOf(workload.payload) + Number(settings["headerBytes"] ?? 0);
  const alone = bytes + overhead * Math.max(1, Math.ceil(bytes / payload));
  const shared = Math.max(0, bytes - tcpAckBytes) * (1 + (overhead + tcpAckBytes) / payload);
  return shared < alone ? 1 - shared / alone : 0;
}
