/** Presets for HAProxy and nginx, which map their documented settings to the `balancer` protocol. */
import { balancerCalibration } from "./calibration.ts";
import type { Product, ProductSetting } from "./product.ts";

const HAPROXY = "HAProxy 2.6 configuration manual";
const NGINX = "nginx, ngx_http_upstream_module";
const MEASURED =
  "18 of 18 means and medians, and 15 of 18 p99s, are predicted within 10%, for eight servers at 50% to 89% utilization (npx protolab reproduce load_balancers_measured)";

const check = (meaning: string, fallback: string, as: string): ProductSetting => ({
  meaning,
  default: fallback,
  source: `${HAPROXY}, 5.2`,
  as,
});

export const haproxy: Product = {
  name: "haproxy",
  title: "HAProxy, a load balancer",
  version: "2.6",
  protocol: "balancer",
  settings: {
    balance: {
      meaning: "load-balancing algorithm",
      default: "roundrobin",
      source: `${HAPROXY}, 4.2 balance`,
      as: {
        roundrobin: { policy: "round-robin" },
        leastconn: { policy: "least-connections" },
        // HAProxy samples with replacement, so both choices may be the same server.
        random: { policy: "d-choices", choices: "2", replacement: "true" },
        "random(2)": { policy: "d-choices", choices: "2", replacement: "true" },
      },
    },
    inter: { ...check("interval between health checks of a server", "2 s", "checkInterval"), unit: "ms" },
    fall: check("consecutive failed health checks before a server is marked down", "3", "checkFall"),
    rise: check("consecutive successful health checks before a server is marked up again", "2", "checkRise"),
    redispatch: {
      meaning:
        "whether a refused connection is retried immediately on another server, instead of on the same server a second later",
      default: "off",
      source: `${HAPROXY}, 4.2 option redispatch; src/backend.c: immediate with roundrobin`,
      as: { off: {}, on: { redispatch: "true" } },
    },
    abortonclose: {
      meaning: "whether a waiting request is aborted when its client disconnects",
      default: "off",
      source: `${HAPROXY}, 4.2 option abortonclose`,
      as: { off: {}, on: { abort: "true" } },
    },
  },
  // HAProxy's `retries` (default 3) counts connection attempts, so it maps to `reconnects`. Protolab's own
  // `retries` setting counts resent requests.
  costs: { requestDelay: "0.42 ms", reconnects: "3" },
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
  settings: {
    upstream: {
      meaning: "load-balancing method",
      default: "round_robin",
      source: NGINX,
      as: {
        round_robin: { policy: "round-robin" },
        least_conn: { policy: "least-connections" },
        random: { policy: "random" },
        "random two": { policy: "d-choices", choices: "2" },
      },
    },
  },
  costs: { requestDelay: "0.46 ms" },
  calibration: balancerCalibration,
  costsSource:
    "latency added per request by sockets, the proxy, and scheduling, with new connections on both sides",
  measured: MEASURED,
};
