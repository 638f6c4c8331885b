/** Presets for HAProxy and nginx, which map their documented settings to the `balancer` protocol. */
import { HAPROXY_BEHAVIOR, NGINX_BEHAVIOR } from "./balancer-behavior.ts";
import { balancerCalibration } from "./calibration.ts";
import type { Product } from "./product.ts";

const MEASURED =
  "18 of 18 means and medians, and 15 of 18 p99s, are predicted within 10%, for eight servers at 50% to 89% utilization (npx protolab reproduce load_balancers_measured)";

export const haproxy: Product = {
  name: "haproxy",
  title: "HAProxy, a load balancer",
  version: "2.6",
  protocol: "balancer",
  ...HAPROXY_BEHAVIOR,
  costs: { requestDelay: "0.42 ms" },
  calibration: balancerCalibration,
  costsSource:
    "latency added per request by sockets, the proxy, and scheduling, with new connections on both sides",
  measured: `${MEASURED}; the number of requests lost to a dead server is predicted within 6% (server_failure_measured)`,
};

export const nginx: Product = {
  name: "nginx",
  title: "nginx, a load balancer",
  version: "1.22",
  protocol: "balancer",
  ...NGINX_BEHAVIOR,
  // Only NGINX Plus has active health checks.
  behavior: { checkInterval: "0 s" },
  costs: { requestDelay: "0.46 ms" },
  calibration: balancerCalibration,
  costsSource:
    "latency added per request by sockets, the proxy, and scheduling, with new connections on both sides",
  measured: MEASURED,
};
