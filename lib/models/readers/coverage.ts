/** Sets of features that several models list in `covers`. */
import type { Feature } from "../../core/spec/features.ts";

/** The mean time that a message takes between its nodes, if the receiver's link is no bottleneck. */
export const SEND_COSTS: readonly Feature[] = [
  ...(["client distance", "in-order links", "delay of messages"] as const),
  ...(["payload size", "headers", "framing", "egress bandwidth", "cpu"] as const),
];

/** The features that `Traffic` accounts for. */
export const TRAFFIC_FEATURES: readonly Feature[] = [
  ...SEND_COSTS,
  "unequal links",
  "ingress bandwidth",
  "cores",
];

/** The features that a message flow accounts for. */
export const FLOW_FEATURES: readonly Feature[] = [
  ...TRAFFIC_FEATURES,
  ...(["payload spread", "jitter", "shared links", "TCP window"] as const),
  ...(["cost of requests", "delay of requests", "disk", "disk bandwidth"] as const),
];

/** The mix of operations. It cannot matter if all of them take the same path, as through one log. */
export const ANY_OPERATIONS: readonly Feature[] = ["reads", "uneven keys"];

/** The costs that a user can include in a service time. A queueing model with such an input omits none by itself. */
export const SERVICE_COSTS: readonly Feature[] = [...FLOW_FEATURES, ...ANY_OPERATIONS];
