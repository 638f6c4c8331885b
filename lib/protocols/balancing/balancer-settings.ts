/** The balancer's settings, with their defaults and validation. */
import { DomainError } from "../../core/errors.ts";
import { lawOfSetting, type ValuesOf } from "../../core/parameters.ts";
import type { SystemFacts } from "../../simulation/protocol.ts";
import { headerBytesSetting } from "../consensus/settings.ts";
import { refuseOtherNodes } from "../parts/role-counts.ts";
import { countSetting, serviceScvSetting, timeSetting } from "../setting-shapes.ts";
import { policies, policyNamed } from "./policies/index.ts";

export const balancerParameters = {
  policy: {
    kind: "choice",
    choices: policies.map((policy) => policy.name),
    default: "d-choices",
    meaning: "how a dispatcher chooses the server of a request",
  },
  servers: countSetting("servers; 0: all nodes except the dispatchers", 0),
  dispatchers: countSetting("dispatchers, the first nodes; each decides on its own", 1, 1),
  serviceTime: {
    varies: true,
    dimension: "time",
    above: 0,
    default: 1e-3,
    tex: "S",
    meaning: "service time of a request at a server of speed 1: its mean, or its distribution",
  },
  serviceScv: { ...serviceScvSetting, tex: "c_s^2" },
  workers: countSetting("requests that a server works on at a time; the others wait in its queue", 1, 1),
  fastServers: countSetting("number of faster servers: the first ones", 0),
  fastSpeed: {
    dimension: "one",
    above: 0,
    default: 1,
    meaning: "speed of the faster servers; the others have speed 1",
  },
  choices: { ...countSetting("servers that d-choices compares for each request", 2, 1), tex: "d" },
  replacement: { kind: "boolean", default: false, meaning: "whether d-choices may draw a server twice" },
  information: {
    kind: "choice",
    choices: ["default", "own", "reported"],
    default: "default",
    meaning:
      "load that a policy compares. own: open attempts of this dispatcher, as nginx and Envoy count them; reported: what servers report, including work whose client gave up",
  },
  reportInterval: timeSetting("time between a server's reports of its length; 0: after every change", 0),
  countOwn: {
    kind: "boolean",
    default: false,
    meaning: "whether a dispatcher adds the requests that it has sent since the last report",
  },
  decay: { ...timeSetting("decay time of peak-ewma's average", 10), source: "Finagle's default" },
  plannedRate: {
    dimension: "rate",
    min: 0,
    default: 0,
    meaning: "arrival rate that static-split is planned for",
  },
  controlInterval: timeSetting("time between two updates of the controller's shares", 1),
  fanOut: { ...countSetting("servers that each request needs an answer from", 1, 1), tex: "k" },
  hedgeDelay: timeSetting("time without an answer after which a second copy is sent; 0: never", 0),
  tied: {
    kind: "boolean",
    default: false,
    meaning: "whether two copies are sent at once; the server that begins first cancels the other copy",
  },
  cancel: { kind: "boolean", default: false, meaning: "whether an answer cancels the other copy" },
  tryTimeout: timeSetting("time after which a dispatcher gives up an attempt; 0: never", 0),
  retries: countSetting("further attempts after the first one", 0),
  retryBudget: {
    dimension: "one",
    min: 0,
    max: 1e9,
    default: 1e9,
    tex: "b",
    meaning: "retries allowed for each request on average; the default is no budget",
  },
  backoff: {
    ...timeSetting("longest pause before a first retry, twice as long before each further one; 0: none", 0),
    source: "Brooker 2015, Exponential Backoff and Jitter",
  },
  backoffJitter: {
    kind: "boolean",
    default: true,
    meaning:
      "whether that pause is drawn evenly from 0 to its longest (full jitter), or is always the longest",
  },
  abort: {
    kind: "boolean",
    default: false,
    meaning: "whether a server learns of attempts that were given up, and drops those that wait",
  },
  reconnects: countSetting(
    "further tries, each a second later, to connect to a server whose process was killed",
    0,
  ),
  redispatch: {
    kind: "boolean",
    default: false,
    meaning: "whether such a try goes to another server at once",
  },
  queueLimit: countSetting("limit of requests at a server, including those in service; 0: no limit", 0),
  inFlightLimit: countSetting("limit of open requests per dispatcher; 0: no limit", 0),
  ejectAfter: countSetting(
    "attempts given up in a row after which a server gets no more requests; 0: never",
    0,
  ),
  ejectFor: timeSetting("time for which such a server gets no requests", 10),
  checkInterval: timeSetting("time between two health checks of a server; 0: no health checks", 0),
  checkFall: {
    ...countSetting("failed health checks in a row after which a server gets no more requests", 3, 1),
    source: "HAProxy's default",
  },
  checkRise: {
    ...countSetting("successful health checks in a row after which it gets requests again", 2, 1),
    source: "HAProxy's default",
  },
  slowStart: timeSetting("time in which the share of a returning server grows to its full value", 0),
  coldTime: timeSetting("time for which a server is cold after its start", 0),
  coldFactor: { dimension: "one", min: 1, default: 1, meaning: "factor by which a cold server is slower" },
  autoscaler: {
    kind: "choice",
    choices: ["immediate", "kubernetes"],
    default: "immediate",
    meaning:
      "rule of the autoscaler. immediate: new metrics, no rest; kubernetes: old metrics and a window before servers are removed",
  },
  scaleInterval: timeSetting(
    "time between two decisions of the autoscaler; 0: no autoscaling, or 15 s with kubernetes",
    0,
  ),
  scaleTarget: {
    dimension: "one",
    above: 0,
    max: 1,
    default: 0.7,
    meaning: "target utilisation of the autoscaler",
  },
  scaleTolerance: {
    dimension: "one",
    min: 0,
    max: 10,
    default: 0.1,
    meaning: "relative distance from the target within which the autoscaler changes nothing",
    source: "Kubernetes' default",
  },
  scaleWindow: {
    ...timeSetting(
      "time for which kubernetes keeps the highest number wanted before it removes servers",
      300,
    ),
    source: "Kubernetes' default",
  },
  metricAge: {
    ...timeSetting("age of the metrics that kubernetes decides by", 60),
    source: "Cluster Autoscaler FAQ",
  },
  scaleDelay: timeSetting("time until a new server is ready", 0),
  scaleFrom: countSetting("servers in use at the start; 0: all", 0),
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
  refuseOtherNodes("balancer", ["dispatchers", s.dispatchers], s.servers, nodes);
  requireSetting(s.fastServers <= s.servers, `fastServers must be <= servers ${s.servers}`, s.fastServers);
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
    "least-loaded: reportInterval must be > 0 s (at 0 it is shortest-queue)",
    s.reportInterval,
  );
  requireSetting(
    s.policy !== "shortest-queue" || s.reportInterval === 0,
    "shortest-queue: reportInterval must be 0 s (above it is least-loaded)",
    s.reportInterval,
  );
  requireSetting(
    s.scaleInterval === 0 || s.dispatchers === 1,
    "autoscaling must have 1 dispatcher",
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
    ["serviceScv", lawOfSetting(s, "serviceTime") === null, "a mean serviceTime"],
    ["fastSpeed", s.fastServers > 0, "fastServers"],
    ["fastServers", s.fastSpeed !== 1, "a fastSpeed other than 1"],
    ["reportInterval", s.information === "reported", "reported information"],
    ["countOwn", s.information === "reported" && s.reportInterval > 0, "a reportInterval"],
    ["cancel", s.hedgeDelay > 0 || s.tied, "hedgeDelay or tied"],
    ["hedgeDelay", !s.tied, "no tied copies, which are sent at once"],
    ["retries", s.tryTimeout > 0 || s.queueLimit > 0, "tryTimeout or queueLimit"],
    ["retryBudget", s.retries > 0, "retries"],
    ["backoff", s.retries > 0, "retries"],
    ["abort", s.tryTimeout > 0, "tryTimeout"],
    ["redispatch", s.reconnects > 0, "reconnects"],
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
    ["scaleWindow", s.autoscaler === "kubernetes", "autoscaler kubernetes"],
    ["metricAge", s.autoscaler === "kubernetes", "autoscaler kubernetes"],
    ["scaleFrom", s.scaleInterval > 0, "scaleInterval"],
  ];
  for (const other of policies)
    for (const name of other.settings)
      needs.push([name, kind.settings.includes(name), `policy ${other.name}`]);
  for (const [name, works, need] of needs) {
    const parameter = balancerParameters[name];
    requireSetting(
      works || s[name] === parameter.default,
      `${name} must have ${need} to have an effect`,
      s[name],
    );
  }
}
