/** The settings and omissions of HAProxy and nginx. */
import { DomainError } from "../core/errors.ts";
import { nativeDuration, secondsIn } from "./durations.ts";
import { sizeLimit } from "./limits.ts";
import type { Assignments, Omission, Product, ProductSetting, SettingLookup } from "./product.ts";
import { booleanAs, freeBytes, hasFault, smallMessages } from "./shared.ts";

type Behavior = Pick<Product, "settings" | "simulated" | "notSimulated">;

const HAPROXY = "HAProxy 2.6 configuration manual";
const UPSTREAM = "nginx, ngx_http_upstream_module";
const PROXY = "nginx, ngx_http_proxy_module";

/** Hashing methods hash the request's key. Many keys stand for many clients or URLs. */
const HASHING: Assignments = { policy: "hash-affinity", keys: "10000" };
const onOff = booleanAs("on", "off");

const isZero = (text: string): boolean => text !== "" && Number.parseFloat(text) === 0;
const isPositive = (text: string): boolean => text !== "" && !isZero(text);

const HASH_INPUT: Omission = {
  what: "client addresses, URLs, and headers",
  effect:
    "a hashing method hashes the request's key instead, so set keys and popularity to match your traffic",
  when: ({ system, setting }) => system.settings.policy === "hash-affinity" && setting("keys") === "",
};

const PAUSED_KERNEL: Omission = {
  what: "the kernel of a paused server, which still accepts connections",
  effect: "connection attempts and TCP health checks fail during the pause, although the real ones succeed",
  when: (question) =>
    Number(question.system.settings.connectTimeout) + Number(question.system.settings.checkInterval) > 0 &&
    hasFault(question, ({ fault }) => fault === "pause"),
};

function balance(value: string): Assignments {
  const draws = /^random(?:\((\d+)\))?$/.exec(value);
  // HAProxy samples with replacement, so both choices may be the same server.
  if (draws !== null) return { policy: "d-choices", choices: draws[1] ?? "2", replacement: "true" };
  if (value === "roundrobin" || value === "static-rr") return { policy: "round-robin" };
  if (value === "leastconn" || value === "first") return { policy: "least-connections" };
  if (/^(?:source|uri|url_param|hdr|rdp-cookie|hash)(?:$|[ (])/.test(value)) return HASHING;
  throw new DomainError(
    `haproxy: balance must be one of roundrobin, static-rr, leastconn, first, random, random(N), source, uri, url_param, hdr(NAME), rdp-cookie, hash, got ${value}`,
  );
}

const check = (meaning: string, fallback: string, as: string): ProductSetting => ({
  meaning,
  default: fallback,
  source: `${HAPROXY}, 5.2`,
  needs: "servers have health checks (check=on, and inter > 0)",
  applies: (setting) =>
    setting("check") === "on" &&
    (as === "checkInterval" || isPositive(setting("checkInterval") || setting("inter"))),
  as,
});

const timeout = (
  kind: string,
  meaning: string,
  as: ProductSetting["as"],
  ...old: string[]
): ProductSetting => ({
  meaning,
  unit: "ms",
  source: `${HAPROXY}, 4.2 timeout ${kind}`,
  aliases: [`timeout ${kind}`, `timeout_${kind}`, ...old],
  normalize: nativeDuration,
  as,
});

function retries(value: string, setting: SettingLookup): Assignments {
  const causes = setting("retry-on").split(/[\s,]+/);
  const has = (cause: string): boolean => causes.includes(cause) || causes.includes("all-retryable-errors");
  const resends = has("response-timeout") && isPositive(setting("tryTimeout") || setting("timeout-server"));
  // A request that is sent again after a timeout is also sent again after a failed connection.
  return resends ? { retries: value, reconnects: "0" } : { reconnects: has("conn-failure") ? value : "0" };
}

const reconnects = (setting: SettingLookup): string =>
  setting("reconnects") || retries(setting("retries"), setting)["reconnects"];

export const HAPROXY_BEHAVIOR: Behavior = {
  settings: {
    balance: {
      meaning: "load-balancing algorithm",
      default: "roundrobin",
      source: `${HAPROXY}, 4.2 balance`,
      choices: ["roundrobin", "leastconn", "random", "random(2)", "source"],
      as: balance,
    },
    check: {
      meaning: "whether servers have health checks; off for a file whose servers lack the keyword",
      default: "on",
      source: `${HAPROXY}, 5.2`,
      normalize: onOff,
      as: { on: {}, off: {} },
    },
    inter: {
      ...check("interval between health checks of a server", "2 s", "checkInterval"),
      unit: "ms",
      normalize: nativeDuration,
    },
    fall: check("consecutive failed health checks before a server is marked down", "3", "checkFall"),
    rise: check("consecutive successful health checks before a server is marked up again", "2", "checkRise"),
    retries: {
      meaning: "number of times that a request is retried after a failure that retry-on names",
      default: "3",
      source: `${HAPROXY}, 4.2 retries`,
      as: retries,
    },
    "retry-on": {
      meaning:
        "failures that are retried; conn-failure, response-timeout, and all-retryable-errors are simulated",
      default: "conn-failure",
      source: `${HAPROXY}, 4.2 retry-on`,
      choices: ["conn-failure", "none", "all-retryable-errors"],
      as: () => ({}),
    },
    redispatch: {
      meaning:
        "whether a failed connection is retried immediately on another server, instead of on the same server",
      default: "off",
      source: `${HAPROXY}, 4.2 option redispatch; src/backend.c: immediate unless the algorithm hashes`,
      normalize: (value) => (/^-?[1-9]\d*$/.test(value) ? "on" : onOff(value)),
      needs: "failed connections are retried (retries)",
      applies: (setting) => isPositive(reconnects(setting)),
      as: { off: {}, on: { redispatch: "true" } },
    },
    "timeout-connect": timeout(
      "connect",
      "time after which a connection attempt fails",
      "connectTimeout",
      "contimeout",
    ),
    "timeout-server": timeout(
      "server",
      "time after which a request without a response fails",
      "tryTimeout",
      "srvtimeout",
    ),
    maxconn: {
      meaning: "maximum number of concurrent requests per server; further requests wait in HAProxy's queue",
      source: `${HAPROXY}, 5.2 maxconn`,
      as: (value, setting): Assignments => ({
        serverLimit: value,
        ...(isZero(value) ? {} : { queueTimeout: setting("timeout-connect") || "0 s" }),
      }),
    },
    "timeout-queue": {
      ...timeout(
        "queue",
        "time after which a request in the queue fails; defaults to timeout-connect",
        "queueTimeout",
      ),
      needs: "maxconn is set",
      applies: (setting) => isPositive(setting("serverLimit") || setting("maxconn")),
    },
    abortonclose: {
      meaning:
        "whether a waiting request is aborted when its client disconnects, which a client does after tryTimeout; this saves work only if servers drop such requests (abandonedWork)",
      default: "off",
      source: `${HAPROXY}, 4.2 option abortonclose`,
      normalize: onOff,
      needs: "clients disconnect (tryTimeout) and servers drop their requests (abandonedWork=drop)",
      applies: (setting) => isPositive(setting("tryTimeout")) && setting("abandonedWork") === "drop",
      as: { off: {}, on: { abort: "true" } },
    },
    abandonedWork: {
      meaning:
        "what your servers do with a queued request whose connection was closed; many real servers finish it",
      default: "drop",
      source: "a property of the servers, not a setting of HAProxy",
      needs: "abortonclose=on and tryTimeout is set",
      as: { drop: {}, finish: {} },
    },
  },
  simulated: [
    "the balancing algorithms, with weights and backup servers",
    "health checks",
    "refused and timed-out connections, with retries and redispatch",
    "response timeouts",
    "per-server connection limits, with a queue and its timeout",
  ],
  notSimulated: [
    HASH_INPUT,
    PAUSED_KERNEL,
    freeBytes(),
    smallMessages("haproxy", "HTTP headers, and the opening of connections"),
    {
      what: "balance first",
      effect: "it is simulated like leastconn, which uses all servers",
      when: ({ setting }) => setting("balance") === "first",
    },
    {
      what: "retries and queues that stay with the server that a hash chose",
      effect:
        "a request goes to another server instead of waiting for its own, so the simulation can hide an overloaded server",
      when: ({ system: { settings } }) =>
        settings.policy === "hash-affinity" && (settings.redispatch === true || settings.serverLimit !== 0),
    },
    {
      what: "disconnects caused by the clients' timeout setting",
      effect: "abortonclose aborts only requests that reach tryTimeout",
      when: ({ setting }) => setting("abortonclose") === "on" && isPositive(setting("timeout")),
    },
    {
      what: "sticky sessions",
      effect: "each request is balanced independently",
      settings: ["cookie", "stick", "use-server"],
    },
    {
      what: "other timings and kinds of health checks",
      effect: "every check uses inter, also as its timeout",
      settings: ["fastinter", "downinter", "observe", "agent-check"],
    },
    {
      what: "the contents of health checks",
      effect: "every running server passes them, even if the real check selects only a primary",
      settings: ["port", "tcp-check", "external-check"],
    },
    {
      what: "dynamic connection limits and bounded queues",
      effect: "only maxconn limits a server",
      settings: ["minconn", "maxqueue"],
    },
    {
      what: "TLS, keep-alive, ACLs, and rate limits",
      effect: "every request costs the same and goes to one backend",
      settings: ["rate-limit", "http-reuse", "http-keep-alive"],
    },
  ],
};

function method(value: string): Assignments {
  const [name, count] = value.split(/\s+/);
  if (name === "round_robin") return { policy: "round-robin" };
  if (name === "least_conn" || name === "least_time") return { policy: "least-connections" };
  if (name === "random" && count === undefined) return { policy: "random" };
  if (name === "random" && count === "two") return { policy: "d-choices", choices: "2" };
  if (name === "ip_hash" || name === "hash") return HASHING;
  throw new DomainError(
    `nginx: upstream must be one of round_robin, least_conn, random, random two, ip_hash, hash, got ${value}`,
  );
}

function nextUpstream(value: string): Assignments {
  const causes = value.split(/[\s,]+/);
  const unknown = causes.find(
    (cause) =>
      !/^(?:off|error|timeout|invalid_header|http_\d+|non_idempotent|not_found|invalid_response)$/.test(
        cause,
      ),
  );
  if (unknown !== undefined)
    throw new DomainError(
      `nginx: proxy_next_upstream must be off or a list such as "error timeout", got ${unknown}`,
    );
  const [errors, timeouts] = ["error", "timeout"].map(
    (cause) => causes.includes(cause) && !causes.includes("off"),
  );
  return { nextServer: errors ? (timeouts ? "always" : "errors") : timeouts ? "timeouts" : "never" };
}

const nginxTime = (
  meaning: string,
  fallback: string,
  source: string,
  as: ProductSetting["as"],
): ProductSetting => ({
  meaning,
  default: fallback,
  unit: "s",
  source,
  normalize: nativeDuration,
  as,
});

/** Whether nginx's own retries apply. Protolab's `retries` and `ejectAfter` settings replace them. */
const hasOwnRetries = (setting: SettingLookup): boolean => setting("retries") + setting("ejectAfter") === "";
const OWN_RETRIES = { needs: "retries and ejectAfter are unset", applies: hasOwnRetries };

export const NGINX_BEHAVIOR: Behavior = {
  settings: {
    upstream: {
      meaning: "load-balancing method",
      default: "round_robin",
      source: UPSTREAM,
      choices: ["round_robin", "least_conn", "random", "random two", "ip_hash"],
      as: method,
    },
    max_fails: {
      meaning: "number of failed attempts within fail_timeout after which a server is skipped; 0 never skips",
      default: "1",
      source: UPSTREAM,
      ...OWN_RETRIES,
      as: "maxFails",
    },
    fail_timeout: {
      ...nginxTime("time for which a failed server is skipped", "10 s", UPSTREAM, "failTimeout"),
      needs: "max_fails > 0",
      applies: (setting) => hasOwnRetries(setting) && isPositive(setting("maxFails") || setting("max_fails")),
    },
    proxy_next_upstream: {
      meaning: "failures after which a request is passed to the next server: error, timeout, or off",
      default: "error timeout",
      source: PROXY,
      choices: ["error timeout", "error", "off"],
      ...OWN_RETRIES,
      as: nextUpstream,
    },
    proxy_next_upstream_tries: {
      meaning: "maximum number of servers that a request tries; 0 means all",
      default: "0",
      source: PROXY,
      needs: "requests are passed to the next server (proxy_next_upstream)",
      applies: (setting) =>
        hasOwnRetries(setting) &&
        (setting("nextServer") || nextUpstream(setting("proxy_next_upstream"))["nextServer"]) !== "never",
      as: "nextServerTries",
    },
    proxy_connect_timeout: nginxTime(
      "time after which a connection attempt fails",
      "60 s",
      PROXY,
      (value, setting, isStated): Assignments => {
        // `tryTimeout` alone covers an attempt from its start.
        const [connect, read] = [value, setting("proxy_read_timeout")].map((text) =>
          secondsIn("nginx: timeout", text),
        );
        const isCovered = setting("tryTimeout") === "" ? connect === read : !isStated;
        return isCovered ? {} : { connectTimeout: value };
      },
    ),
    proxy_read_timeout: nginxTime(
      "time after which an attempt without a response fails",
      "60 s",
      PROXY,
      "tryTimeout",
    ),
    ...sizeLimit("client_max_body_size", { default: "1m", source: "nginx, ngx_http_core_module" }),
  },
  simulated: [
    "the balancing methods, with weights and backup servers",
    "passive health checks",
    "passing a request to the next server after an error or a timeout",
  ],
  notSimulated: [
    HASH_INPUT,
    PAUSED_KERNEL,
    freeBytes(),
    smallMessages("nginx", "HTTP headers, and the opening of connections"),
    {
      what: "least_time",
      effect: "it is simulated like least_conn",
      when: ({ setting }) => setting("upstream").includes("least_time"),
    },
    {
      what: "HTTP methods and status codes",
      effect:
        "every request may be passed to the next server, although nginx does not resend a POST by default",
    },
    {
      what: "connection limits",
      effect: "a server gets any number of requests",
      settings: ["max_conns", "queue", "limit_conn", "limit_req"],
    },
    {
      what: "the overall time limit for retries",
      effect: "only the number of tries is limited",
      settings: ["proxy_next_upstream_timeout"],
    },
    {
      what: "features of NGINX Plus and other modules",
      effect: "only passive checks apply, and no session is sticky",
      settings: ["health_check", "slow_start", "sticky", "fair"],
    },
    {
      what: "separate worker processes",
      effect: "all requests share one balancer state, as with the zone directive",
    },
    {
      what: "TLS, keep-alive, and caching",
      effect: "every request costs the same and reaches a server",
      settings: ["proxy_cache", "fastcgi_cache", "keepalive"],
    },
    {
      what: "bandwidth limits",
      effect: "responses are sent at the speed of the link",
      settings: ["limit_rate"],
    },
  ],
};
