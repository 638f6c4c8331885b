/** Presets for HAProxy and nginx, which map their documented settings to the `balancer` protocol. */
import { balancerCalibration } from "./calibration.ts";
import type { Product, ProductSetting } from "./product.ts";

const HAPROXY = "HAProxy 2.6 configuration manual";
const NGINX = "nginx, ngx_http_upstream_module";
const MEASURED =
  "18 of 18 means and medians within 10 %, 15 of 18 99th percentiles: eight servers at 50 to 89 % load (npx protolab reproduce load_balancers_measured)";

const check = (meaning: string, fallback: string, as: string): ProductSetting => ({
  meaning,
  default: fallback,
  source: `${HAPROXY}, 5.2`,
  as,
});

export const haproxy: Product = {
  name: "haproxy",
  title: "HAProxy in front of servers",
  version: "2.6",
  protocol: "balancer",
  settings: {
    balance: {
      meaning: "algorithm by which a server is chosen",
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
    inter: { ...check("time between two health checks of a server", "2 s", "checkInterval"), unit: "ms" },
    fall: check("failed checks in a row after which a server is down", "3", "checkFall"),
    rise: check("passed checks in a row after which it is up again", "2", "checkRise"),
    redispatch: {
      meaning:
        "whether a refused connection is tried at another server at once, or a second later at the same one",
      default: "off",
      source: `${HAPROXY}, 4.2 option redispatch; src/backend.c: at once with roundrobin`,
      as: { off: {}, on: { redispatch: "true" } },
    },
    abortonclose: {
      meaning: "whether a server learns that the client of a waiting request has gone",
      default: "off",
      source: `${HAPROXY}, 4.2 option abortonclose`,
      as: { off: {}, on: { abort: "true" } },
    },
  },
  // HAProxy's `retries` (default 3) counts connection attempts, so it maps to `reconnects`. Protolab's own
  // `retries` setting counts resent requests.
  costs: { requestDelay: "0.42 ms", reconnects: "3" },
  calibration: balancerCalibration,
  costsSource: "time that sockets, proxy and scheduling added per request, new connections on both sides",
  measured: `${MEASURED}; requests lost to a dead server within 6 % (server_failure_measured)`,
};

export const nginx: Product = {
  name: "nginx",
  title: "nginx in front of servers",
  version: "1.22",
  protocol: "balancer",
  settings: {
    upstream: {
      meaning: "method by which a server is chosen",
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
  costsSource: "time that sockets, proxy and scheduling added per request, new connections on both sides",
  measured: MEASURED,
};
