/**
 * Least connections: picks the server with the fewest outstanding requests from this dispatcher.
 *
 * This matches nginx's least_conn, and Envoy's LEAST_REQUEST over all hosts. With one dispatcher, it is
 * join-the-shortest-queue with information that is one network delay old. Multiple dispatchers do not see
 * each other's requests.
 */
import { leastOf } from "./levels.ts";
import type { PolicyKind } from "./policy.ts";

export const leastConnections: PolicyKind = {
  name: "least-connections",
  source: "nginx, ngx_http_upstream_module: least_conn",
  reads: "own",
  settings: [],
  create: leastOf,
};
