/** Chooses the timeout and the retries of clients whose requests a fault can lose. */
import { longestRtt } from "../../../core/spec/longest-rtt.ts";
import type { SystemSpec, WorkloadSpec } from "../../../core/spec/system.ts";
import { type AnyProtocol, forbidsWriteRetry } from "../../protocol.ts";

/** The factor by which a client's wait exceeds the time of a healthy request. */
const MARGIN = 10;
const SHORTEST_WAIT = 1;
/** The timeout of clients that retry, in retry intervals. Unlimited retries could turn a failover into a retry storm. */
export const RETRIES_PER_TIMEOUT = 2;

/**
 * Returns the seconds after which a client gives up on a node. They are too many to affect healthy requests.
 *
 * @param longest the longest time that a healthy request is known to take, in seconds
 */
export function clientWait(
  protocol: AnyProtocol,
  { settings, network }: SystemSpec,
  longest: number,
): number {
  const stay = protocol.stay?.(settings) ?? 0;
  return Math.max(SHORTEST_WAIT, MARGIN * Math.max(longest, stay, longestRtt(network, "sites")));
}

/** Whether a retry cannot apply a write twice. */
export const mayRetry = (protocol: AnyProtocol, { settings }: SystemSpec, { reads }: WorkloadSpec): boolean =>
  reads === 1 || !forbidsWriteRetry(protocol, settings);
