/** The balancer's settings, with their defaults and validation. */
import { DomainError } from "../../core/errors.ts";
import { lawOfSetting, type ValuesOf } from "../../core/settings/parameters.ts";
import type { SystemFacts } from "../../simulation/protocol.ts";
import { headerBytesSetting } from "../consensus/settings.ts";
import { checkRoleCounts } from "../parts/role-counts.ts";
import {
  countSetting,
  nodeCountSetting,
  serviceScvSetting,
  timeoutSetting,
  timeSetting,
} from "../setting-shapes.ts";
import { policies, policyNamed } from "./policies/index.ts";
import { WEIGHTED } from "./policies/weighted.ts";

export const balancerParameters = {
  policy: {
    kind: "choice",
    choices: policies.map((policy) => policy.name),
    default: "d-choices",
    meaning: "load-balancing policy: how a dispatcher picks the server for each request",
  },
  servers: nodeCountSetting(
    "number of servers (backends or pods); 0 means all nodes except the dispatchers",
    "automatic",
  ),
  dispatchers: nodeCountSetting(
    "number of dispatchers (load balancers), starting from node 0; each one decides independently",
    1,
    1,
  ),
  serviceTime: {
    isCost: true,
    varies: true,
    dimension: "time",
    above: 0,
    default: 1e-3,
    tex: "S",
    meaning: "service time of a request on a server of speed 1, as a mean or a distribution",
  },
  serviceScv: { ...serviceScvSetting, tex: "c_s^2" },
  workers: countSetting(
    "number of requests that a server processes concurrently; the rest wait in its queue",
    1,
    1,
  ),
  fastServers: nodeCountSetting("number of servers that run at `fastSpeed`, starting from the first", 0),
  fastSpeed: {
    dimension: "one",
    above: 0,
    default: 1,
    meaning: "relative speed of the first `fastServers` servers; the others have speed 1",
  },
  weights: {
    kind: "list",
    of: { dimension: "one", above: 0, meaning: "weight of a server" },
    default: [],
    meaning:
      "relative fraction of the traffic for each server, such as [3, 1]; servers beyond the list have weight 1",
  },
  backups: countSetting(
    "number of backup servers, which are the last ones; they get requests only while no other server is available",
    0,
  ),
  choices: {
    ...nodeCountSetting(
      "number of servers that the d-choices policy compares for each request; 2 gives the power of two choices",
      2,
      1,
    ),
    tex: "d",
  },
  replacement: {
    kind: "boolean",
    default: false,
    meaning:
      "whether the d-choices policy samples with replacement, so that it may pick the same server twice",
  },
  information: {
    kind: "choice",
    choices: ["default", "own", "reported"],
    default: "default",
    meaning:
      'load signal that the policy uses: "own" is the number of requests that this dispatcher has outstanding, as in nginx and Envoy; "reported" is the queue length that servers report, including work whose client timed out',
  },
  reportInterval: timeSetting("interval between a server's queue length reports; 0 reports every change", 0),
  countOwn: {
    kind: "boolean",
    default: false,
    meaning:
      "whether a dispatcher corrects a server's reported load by adding the requests that the dispatcher has sent to that server since the report",
  },
  decay: {
    ...timeSetting("decay time of the moving average in the peak-ewma policy", 10),
    source: "Finagle's default",
  },
  plannedRate: {
    dimension: "rate",
    min: 0,
    default: 0,
    meaning: "arrival rate that the static-split policy is optimized for",
  },
  controlInterval: timeSetting(
    "interval at which the policy named controller updates its traffic weights",
    1,
  ),
  fanOut: {
    ...nodeCountSetting("fan-out: number of servers that must reply to each request", 1, 1),
    tex: "k",
  },
  hedgeDelay: timeSetting(
    "time without a reply after which a hedged request is sent to a second server; 0 disables hedging",
    0,
  ),
  tied: {
    kind: "boolean",
    default: false,
    meaning:
      "whether to use tied requests: copies are sent to two servers at once, and the server that starts its copy first cancels the other copy",
  },
  cancel: {
    kind: "boolean",
    default: false,
    meaning: "whether the first reply cancels the other copy of a hedged or tied request",
  },
  tryTimeout: timeoutSetting(
    "per-try timeout after which a dispatcher abandons an attempt; 0 means no timeout",
    "automatic",
  ),
  retries: countSetting("maximum number of retries after the first attempt", 0),
  retryBudget: {
    dimension: "one",
    min: 0,
    max: 1e9,
    default: 1e9,
    tex: "b",
    meaning: "retry budget: average number of retries allowed per request; unlimited by default",
  },
  backoff: {
    ...timeSetting(
      "exponential backoff: maximum delay before the first retry; the maximum doubles for each later retry; 0 retries immediately",
      0,
    ),
    source: "Brooker 2015, Exponential Backoff and Jitter",
  },
  backoffJitter: {
    kind: "boolean",
    default: true,
    meaning:
      "whether the backoff delay is uniformly random between 0 and its maximum (full jitter), instead of always the maximum",
  },
  abort: {
    kind: "boolean",
    default: false,
    meaning: "whether timed-out attempts are canceled, so that a server drops those still in its queue",
  },
  connectTimeout: timeoutSetting(
    "time after which a connection to an unresponsive server fails; tryTimeout then applies only to connections that the server accepted; 0 means no timeout",
    "automatic",
  ),
  reconnects: countSetting(
    "number of times to retry a failed connection; a server refuses connections if its process was killed, and the retry then waits for one second",
    0,
  ),
  redispatch: {
    kind: "boolean",
    default: false,
    meaning: "whether a failed connection is retried immediately on another server",
  },
  nextServer: {
    kind: "choice",
    choices: ["never", "errors", "timeouts", "always"],
    default: "never",
    meaning:
      "which failed attempts are passed at once to a server that the request has not tried: refused or closed connections (errors), timeouts, or both (always)",
    source: "nginx, proxy_next_upstream",
  },
  nextServerTries: countSetting(
    "maximum number of servers that `nextServer` tries, including the first; 0 means all",
    "automatic",
  ),
  serverLimit: countSetting(
    "maximum number of requests that a dispatcher has outstanding at one server; further requests wait at the dispatcher; 0 means no limit",
    "automatic",
  ),
  queueTimeout: timeoutSetting(
    "time after which a request that waits at a dispatcher is rejected; 0 means no timeout",
    "automatic",
  ),
  queueLimit: countSetting(
    "maximum number of requests at a server, including those in service; further requests are rejected; 0 means no limit",
    "automatic",
  ),
  inFlightLimit: countSetting(
    "maximum number of in-flight requests per dispatcher; further requests are rejected (load shedding); 0 means no limit",
    "automatic",
  ),
  ejectAfter: countSetting(
    "outlier detection: number of consecutive timeouts after which a server is ejected; 0 disables ejection",
    0,
  ),
  ejectFor: timeSetting("time for which an ejected server receives no requests", 10),
  maxFails: countSetting(
    "passive health checks: number of failed attempts within `failTimeout` after which a server is skipped; 0 disables these checks",
    0,
  ),
  failTimeout: timeoutSetting("time for which passive health checks skip a server", 10, "nginx's default"),
  checkInterval: timeSetting("interval between health checks of each server; 0 disables health checks", 0),
  checkFall: {
    ...countSetting("number of consecutive failed health checks after which a server is marked down", 3, 1),
    source: "HAProxy's default",
  },
  checkRise: {
    ...countSetting(
      "number of consecutive successful health checks after which a server is marked up again",
      2,
      1,
    ),
    source: "HAProxy's default",
  },
  slowStart: timeSetting(
    "slow start: time over which a new or recovered server ramps up to its full share of traffic",
    0,
  ),
  coldTime: timeSetting("warm-up time for which a server runs slowly after it starts (cold start)", 0),
  coldFactor: {
    dimension: "one",
    min: 1,
    default: 1,
    meaning: "slowdown factor for a server during its `coldTime`",
  },
  autoscaler: {
    kind: "choice",
    choices: ["immediate", "kubernetes"],
    default: "immediate",
    meaning:
      'autoscaling algorithm: "immediate" acts on fresh metrics with no cooldown; "kubernetes" models the Horizontal Pod Autoscaler (HPA), with delayed metrics and a scale-down stabilization window',
  },
  scaleInterval: timeSetting(
    "interval between autoscaler decisions; 0 means 15 s for the kubernetes autoscaler, and disables the immediate autoscaler",
    "automatic",
  ),
  scaleTarget: {
    dimension: "one",
    above: 0,
    max: 1,
    default: 0.7,
    meaning: "target utilization of the autoscaler",
  },
  scaleTolerance: {
    dimension: "one",
    min: 0,
    max: 10,
    default: 0.1,
    meaning: "relative deviation from the target utilization within which the autoscaler does nothing",
    source: "Kubernetes' default",
  },
  scaleWindow: {
    ...timeSetting(
      "scale-down stabilization window: the kubernetes autoscaler keeps the highest pod count recommended within this time",
      300,
    ),
    source: "Kubernetes' default",
  },
  metricAge: {
    ...timeSetting("age of the metrics that the kubernetes autoscaler acts on", 60),
    source: "Cluster Autoscaler FAQ",
  },
  scaleDelay: timeSetting(
    "startup time of a new server or pod, from the scale-up decision until it is ready",
    0,
  ),
  scaleFrom: nodeCountSetting("initial number of servers when autoscaling; 0 means all servers", "automatic"),
  headerBytes: headerBytesSetting,
} as const;

export type BalancerTable = typeof balancerParameters;
export type BalancerSettings = ValuesOf<BalancerTable>;

/** Fills in the settings whose defaults depend on the node count, the policy, or the autoscaler. */
export function deriveBalancer(given: BalancerSettings, { nodes }: SystemFacts): BalancerSettings {
  const { reads } = policyNamed(given.policy);
  const usual = reads === "reported" ? "reported" : "own";
  const servers = given.servers === 0 ? Math.max(0, nodes - given.dispatchers) : given.servers;
  // With a single server, d-choices cannot sample two.
  const isOnly = servers === 1 && given.policy === "d-choices" && !given.replacement;
  return {
    ...given,
    servers,
    scaleInterval: given.autoscaler === "kubernetes" ? given.scaleInterval || 15 : given.scaleInterval,
    choices: isOnly && given.choices === balancerParameters.choices.default ? 1 : given.choices,
    information: given.information === "default" ? usual : given.information,
  };
}

function requireSetting(holds: boolean, rule: string, got: unknown): void {
  if (!holds) throw new DomainError(`balancer: ${rule}, got ${String(got)}`);
}

/** Rejects invalid settings, and settings that would have no effect on the result. */
export function checkBalancer(s: BalancerSettings, nodes: number): void {
  checkRoleCounts("balancer", ["dispatchers", s.dispatchers], s.servers, nodes);
  requireSetting(s.fastServers <= s.servers, `fastServers must be <= servers ${s.servers}`, s.fastServers);
  requireSetting(s.backups < s.servers, `backups must be < servers ${s.servers}`, s.backups);
  requireSetting(
    s.weights.length <= s.servers,
    `weights must have at most ${s.servers} values, one per server`,
    s.weights.length,
  );
  requireSetting(
    s.weights.length === 0 || Object.hasOwn(WEIGHTED, s.policy),
    `policy must be one of ${Object.keys(WEIGHTED).join(", ")} with weights`,
    s.policy,
  );
  requireSetting(s.backups === 0 || s.scaleInterval === 0, "backups must be 0 when autoscaling", s.backups);
  requireSetting(s.serverLimit === 0 || !s.tied, "serverLimit must be 0 with tied requests", s.serverLimit);
  requireSetting(s.fanOut <= s.servers, `fanOut must be <= servers ${s.servers}`, s.fanOut);
  requireSetting(s.scaleFrom <= s.servers, `scaleFrom must be <= servers ${s.servers}`, s.scaleFrom);
  requireSetting(
    s.policy !== "d-choices" || s.replacement || s.choices <= s.servers,
    `choices must be <= servers ${s.servers} without replacement`,
    s.choices,
  );
  requireSetting(
    s.policy !== "static-split" || s.plannedRate > 0,
    "static-split: plannedRate must be > 0 /s",
    s.plannedRate,
  );
  requireSetting(
    s.policy !== "least-loaded" || s.reportInterval > 0,
    "least-loaded: reportInterval must be > 0 s (use shortest-queue for instant reports)",
    s.reportInterval,
  );
  requireSetting(
    s.policy !== "shortest-queue" || s.reportInterval === 0,
    "shortest-queue: reportInterval must be 0 s (use least-loaded for periodic reports)",
    s.reportInterval,
  );
  requireSetting(
    s.scaleInterval === 0 || s.dispatchers === 1,
    "dispatchers must be 1 when autoscaling",
    s.dispatchers,
  );
  checkInformation(s);
  rejectIneffectiveSettings(s);
}

function checkInformation(s: BalancerSettings): void {
  const { reads } = policyNamed(s.policy);
  if (reads === "either" || reads === "nothing") return;
  requireSetting(s.information === reads, `information must be ${reads} for ${s.policy}`, s.information);
}

/** Rejects a setting that was changed from its default but has no effect without some other setting. */
function rejectIneffectiveSettings(s: BalancerSettings): void {
  const kind = policyNamed(s.policy);
  const needs: [keyof BalancerSettings, boolean, string][] = [
    ["serviceScv", lawOfSetting(s, "serviceTime") === null, "a serviceTime given as a mean"],
    ["fastSpeed", s.fastServers > 0, "fastServers"],
    ["fastServers", s.fastSpeed !== 1, "a fastSpeed other than 1"],
    ["reportInterval", s.information === "reported", "reported information"],
    ["countOwn", s.information === "reported" && s.reportInterval > 0, "a reportInterval"],
    ["cancel", s.hedgeDelay > 0 || s.tied, "hedgeDelay or tied"],
    ["hedgeDelay", !s.tied, "tied: false"],
    ["retries", s.tryTimeout > 0 || s.queueLimit > 0, "tryTimeout or queueLimit"],
    ["retryBudget", s.retries > 0, "retries"],
    ["backoff", s.retries > 0, "retries"],
    ["abort", s.tryTimeout > 0, "tryTimeout"],
    ["redispatch", s.reconnects > 0, "reconnects"],
    ["nextServerTries", s.nextServer !== "never", "nextServer"],
    ["queueTimeout", s.serverLimit > 0, "serverLimit"],
    ["failTimeout", s.maxFails > 0, "maxFails"],
    ["backoffJitter", s.backoff > 0, "a backoff"],
    ["ejectAfter", s.tryTimeout > 0, "tryTimeout"],
    ["ejectFor", s.ejectAfter > 0, "ejectAfter"],
    ["checkFall", s.checkInterval > 0, "checkInterval"],
    ["checkRise", s.checkInterval > 0, "checkInterval"],
    ["coldFactor", s.coldTime > 0, "coldTime"],
    ["coldTime", s.coldFactor > 1, "a coldFactor above 1"],
    ["scaleTarget", s.scaleInterval > 0, "scaleInterval"],
    ["scaleDelay", s.scaleInterval > 0, "scaleInterval"],
    ["scaleTolerance", s.scaleInterval > 0, "scaleInterval"],
    ["scaleWindow", s.autoscaler === "kubernetes", 'autoscaler: "kubernetes"'],
    ["metricAge", s.autoscaler === "kubernetes", 'autoscaler: "kubernetes"'],
    ["scaleFrom", s.scaleInterval > 0, "scaleInterval"],
  ];
  for (const other of policies)
    for (const name of other.settings)
      needs.push([name, kind.settings.includes(name), `policy ${other.name}`]);
  for (const [name, works, need] of needs) {
    const parameter = balancerParameters[name];
    requireSetting(
      works || s[name] === parameter.default,
      `${name} must be used with ${need} to have an effect`,
      s[name],
    );
  }
}
