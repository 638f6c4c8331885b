/** The settings of connections, and constants of Linux's TCP (`net/ipv4/tcp_bbr.c`). */
import { meanOf } from "../distributions.ts";
import { unknownName } from "../errors.ts";
import type { NetworkSpec, WorkloadSpec } from "./system.ts";

/** Payload bytes per Ethernet packet. */
const PACKET = 1448;
/** The initial congestion window of 10 packets (RFC 6928), in bytes. */
export const INITIAL_WINDOW = 10 * PACKET;
/** Bytes that a paced connection sends at once. A message of at most this size is not delayed. */
export const PACING_BURST = 2 * PACKET;
/** The factor by which BBR's pacing rate exceeds the measured delivery rate in its startup phase. */
export const STARTUP_GAIN = 2 / Math.LN2;

/** Whether a typical value is too large to be sent in one burst of packets. */
export const hasLargeValues = ({ payload }: WorkloadSpec): boolean => meanOf(payload) > PACING_BURST;

/** The choices for how connections use a link. */
export const CONNECTION_CHOICES = { linkSharing: ["fifo", "fair"], pacing: ["none", "bbr"] } as const;
export type ConnectionSettings = Pick<NetworkSpec, keyof typeof CONNECTION_CHOICES>;

/** Validates and returns the connection options that are given. */
export function connectionSettings(
  where: string,
  given: { readonly [Name in keyof ConnectionSettings]?: unknown },
): ConnectionSettings {
  const names = Object.keys(CONNECTION_CHOICES) as (keyof ConnectionSettings)[];
  return Object.fromEntries(
    names.flatMap((name) => {
      const [value, choices]: [unknown, readonly string[]] = [given[name], CONNECTION_CHOICES[name]];
      if (value === undefined) return [];
      if (!choices.includes(value as string)) throw unknownName(where, name, String(value), choices);
      return [[name, value]];
    }),
  );
}
