/**
 * Shared conditions for detecting settings that have no effect, and helpers for writing more.
 *
 * A *requirement* must hold for a setting to have any effect. A *shortfall* describes why a setting has less
 * effect than a user would expect.
 */

import { type DistributionSpec, distributionFrom, meanOf } from "../../core/distributions.ts";
import type { ParameterTable, ValuesOf } from "../../core/settings/parameters.ts";
import type { FaultSpec } from "../../core/spec/fault-types.ts";
import { longestRtt } from "../../core/spec/longest-rtt.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { hasJitter } from "../../core/spec/one-way-delay.ts";
import { slowestSiteLink } from "../../core/spec/site-links.ts";
import type { WorkloadSpec } from "../../core/spec/system.ts";
import type { Conditions, Requirement, Setup, Shortfall } from "../../simulation/conditions.ts";

export type SettingsOf<P extends { readonly parameters: ParameterTable }> = ValuesOf<P["parameters"]>;
export type ConditionsOf<P extends { readonly parameters: ParameterTable }> = Conditions<SettingsOf<P>>;

/** Builds a requirement that depends only on the protocol's other settings. */
export const given = <Settings>(
  unless: string,
  holds: (settings: Settings) => boolean,
): Requirement<Settings> => ({ unless, holds: ({ settings }) => holds(settings) });

export const anyOf = <Settings>(...all: readonly Requirement<Settings>[]): Requirement<Settings> => ({
  unless: all.map(({ unless }) => unless).join(" or "),
  holds: (setup) => all.some((one) => one.holds(setup)),
});

/**
 * Makes an unmet requirement an error instead of a warning. Use this function for every setting added since
 * the last release.
 */
export const rejecting = <Settings>(requirement: Requirement<Settings>): Requirement<Settings> => ({
  ...requirement,
  rejects: true,
});

export const hasFault = ({ system }: Setup<unknown>, test: (fault: FaultSpec) => boolean): boolean =>
  system.faults?.some(test) ?? false;

export const faults: Requirement<unknown> = {
  unless: "a fault is injected",
  holds: (setup) => hasFault(setup, () => true),
};

export const peers: Requirement<unknown> = {
  unless: "there is more than one node",
  holds: ({ nodes }) => nodes > 1,
};

export const clients: Requirement<unknown> = {
  unless: "there are clients",
  holds: ({ workload }) => hasClients(workload),
};

export const disk: Requirement<unknown> = {
  unless: "the nodes have a disk (fsync)",
  holds: ({ system }) => system.disk !== null || (system.machines?.some((one) => "disk" in one) ?? false),
};

/**
 * Returns whether the workload of any client role passes `test`. Always returns true for a workload with
 * custom semantics. In such a workload, the mix of reads and writes depends on the calls that clients make
 * and cannot be seen in the settings.
 */
const someLoad = (workload: WorkloadSpec, test: (load: WorkloadSpec) => boolean): boolean =>
  hasClients(workload) &&
  ((workload.semantics ?? "transaction") !== "transaction" ||
    (workload.roles?.map(({ load }) => load) ?? [workload]).some(test));

export const reads: Requirement<unknown> = {
  unless: "the workload has reads (readShare)",
  holds: ({ workload }) => someLoad(workload, (load) => load.reads > 0),
};

export const writes: Requirement<unknown> = {
  unless: "the workload has writes",
  holds: ({ workload }) => someLoad(workload, (load) => load.reads < 1),
};

export const semantics = (name: string): Requirement<unknown> => ({
  unless: `semantics=${name}`,
  holds: ({ workload: { semantics: used } }) => used === name || typeof used === "object",
});

/** Returns whether any client is placed at a site instead of on a node, and so has its own network link. */
const hasSiteClients = ({ clients: all }: WorkloadSpec): boolean =>
  all.some(({ at }) => !/^(?:leader|node \d+)$/.test(at));

/** Returns whether the values of any client cross a node's link. */
const usesClientLinks = (workload: WorkloadSpec): boolean =>
  hasSiteClients(workload) || workload.writesCrossLink === true || workload.readsCrossLink === true;

const costsPerByte = ({ system }: Setup<unknown>): boolean =>
  system.cpu.perByte > 0 || system.machines !== undefined;

export const bytesCost: Requirement<unknown> = {
  unless: "bytes cost time or money (bandwidth, cpuPerByte, diskBandwidth, or traffic)",
  holds(setup) {
    const { network, disk: drive, prices } = setup.system;
    const isCharged =
      (network.egress ?? network.ingress ?? slowestSiteLink(network)) !== null ||
      prices?.perByte !== undefined;
    const hasLinks = setup.nodes > 1 || usesClientLinks(setup.workload);
    const isHeld = (network.pacing === "bbr" || network.transport === "tcp") && setup.nodes > 1;
    return (isCharged && hasLinks) || isHeld || costsPerByte(setup) || (drive?.bandwidth ?? null) !== null;
  },
};

/**
 * Warns that extra cores give no speedup if messages cost no CPU time. The warning does not claim that extra
 * cores have no effect at all, because they can still reorder simultaneous events.
 */
export const freeCpu: Shortfall<unknown> = {
  shortfall(setup) {
    const { receive, send, request = receive, reply = send } = setup.system.cpu;
    const hasCost = costsPerByte(setup) || [receive, send, request, reply].some((time) => meanOf(time) > 0);
    return hasCost ? null : "more cores give no speedup, because messages cost no CPU time";
  },
};

const randomDelays: Requirement<unknown> = {
  unless: "messages cross links with random delays (jitter, or a distribution as rtt)",
  holds: ({ system, nodes, workload }) => hasJitter(system) && (nodes > 1 || hasSiteClients(workload)),
};

/** Conditions for the settings of connections and clients, which apply to every protocol. */
export const CONNECTION_CONDITIONS: Conditions<object> = {
  linkSharing: [
    {
      unless: "the outgoing bandwidth is limited",
      holds: ({ system }) =>
        system.network.egress !== null ||
        system.machines !== undefined ||
        system.network.siteLinks?.sharing === "shared",
    },
  ],
  pacing: [peers],
  jitterMode: [randomDelays],
  jitterPeriod: [randomDelays],
  readDelay: [reads],
  loopback: [
    { unless: "bytes cost CPU time (cpuPerByte)", holds: costsPerByte },
    {
      unless: "clients are on a node, as with clients=leader",
      holds: ({ workload }) => workload.writesCrossLink !== true || workload.reads > 0,
    },
  ],
};

/** Returns whether any client may send a request to a node other than node 0. */
export const hasClientsElsewhere = (setup: Setup<unknown>): boolean =>
  setup.workload.retry !== undefined ||
  faults.holds(setup) ||
  setup.workload.clients.some(({ at }) => at !== "leader" && at !== "node 0");

/**
 * Builds the condition under which the `payload` setting has an effect, for a protocol whose internal
 * messages do not carry the payload.
 *
 * @param serves the nodes that serve clients. Clients at other nodes are redirected over the network.
 */
export const clientLinks = (serves: "any node" | "node 0"): Requirement<unknown> => ({
  unless: "clients reach the system over the network, because messages between its nodes carry no payload",
  holds: (setup) =>
    (costsPerByte(setup) && reads.holds(setup)) ||
    usesClientLinks(setup.workload) ||
    setup.workload.retry !== undefined ||
    (serves === "node 0" ? hasClientsElsewhere(setup) : faults.holds(setup)),
});

/** A delay, in seconds, that can plausibly occur in any system with clients. */
const PLAUSIBLE_DELAY = 1;
/**
 * Safety factor for estimating the longest delay. To allow for queueing and tail latency, a job is assumed to
 * take up to this many times the sum of its mean service time and its standard deviation.
 */
const QUEUE_MARGIN = 500;
/**
 * Number of round trips that the estimate of the longest delay allows for, since a failure detector's probe
 * can take several steps.
 */
const ROUND_TRIPS = 10;
/** A generous estimate of a message's size without its payload. */
const MESSAGE_BYTES = 1000;

/**
 * Returns a practical upper bound on message delay, in seconds, assuming no faults and no saturated resource.
 */
function longestDelay({ system: { network, cpu, disk: drive }, workload }: Setup<unknown>): number {
  const scale = (spec: DistributionSpec | undefined): number => {
    const { mean, variance } = spec === undefined ? { mean: 0, variance: 0 } : distributionFrom(spec);
    return mean + Math.sqrt(variance);
  };
  const limits = [network.egress, network.ingress, slowestSiteLink(network), drive?.bandwidth];
  const perByte = limits.reduce<number>((sum, bits) => sum + (bits ? 8 / bits : 0), cpu.perByte);
  const times = [cpu.receive, cpu.send, cpu.request, cpu.reply, cpu.delay, drive?.fsync].map(scale);
  const service = times.reduce(
    (sum, time) => sum + time,
    (scale(workload.payload) + MESSAGE_BYTES) * perByte,
  );
  const jitter = network.oneWay.flat().reduce((most, link) => Math.max(most, scale(link) - meanOf(link)), 0);
  const delay = ROUND_TRIPS * longestRtt(network, "nodes") + QUEUE_MARGIN * (service + jitter);
  return hasClients(workload) ? Math.max(PLAUSIBLE_DELAY, delay) : delay;
}

/**
 * Builds the condition under which a setting has an effect, for a setting that matters only after a node is
 * suspected or declared dead.
 *
 * @param slack how late a message must be, in seconds, to cause a suspicion
 */
export const failure = <Settings>(slack: (settings: Settings) => number): Requirement<Settings> => ({
  unless: faults.unless,
  holds: (setup) =>
    faults.holds(setup) ||
    setup.maySaturate ||
    setup.system.machines !== undefined ||
    slack(setup.settings) <= longestDelay(setup),
});

const replicated = anyOf<{ readonly replicas: number }>(
  given("replicas > 1", (s) => s.replicas > 1),
  faults,
);

/** Conditions shared by protocols in which each group keeps a replicated log. */
export const LOG_GROUPS = {
  log: [anyOf(disk, replicated)],
  heartbeatInterval: [replicated],
  electionTimeoutMin: [replicated],
  electionTimeoutMax: [replicated],
};

export const batching = given<{ readonly batchMax: number }>("batchMax > 1", (s) => s.batchMax > 1);

type ContactSettings = Readonly<Record<"batchMax" | "batchDelay", number>> & {
  readonly initialLeader?: number;
};

/** Warns if batching before the leader is unlikely to relieve the leader. */
export const contactServers: Shortfall<ContactSettings> = {
  shortfall(setup) {
    const { batchMax, batchDelay, initialLeader = 0 } = setup.settings;
    if (!hasClientsElsewhere(setup) && initialLeader === 0)
      return 'with batchAt=contact, one server collects all batches, because all clients are at node 0; set clients="every node"';
    return batchMax > 1 && batchDelay === 0
      ? "with batchAt=contact, a server that is not busy forwards each request alone; set batchDelay"
      : null;
  },
};

export const BATCHES = { batchDelay: [rejecting(batching)] };

/** Conditions for batching in protocols whose servers forward requests even without batches. */
export const FORWARDED_BATCHES = { ...BATCHES, batchAt: [rejecting(batching), contactServers] };

export const keysText = (keys: number): string =>
  `the workload has only ${keys} ${keys === 1 ? "key" : "keys"}`;

/** Returns a warning if the workload has too few keys to reach all `count` partitions, or else null. */
export function tooFewKeys(workload: WorkloadSpec, count: number, noun: string): string | null {
  const { keys } = workload;
  if (!hasClients(workload) || keys >= count) return null;
  const used = keys === 1 ? "1" : `at most ${keys}`;
  return `requests go to ${used} of ${count} ${noun}, because ${keysText(keys)}; set keys`;
}

/**
 * Builds a warning for a setting that spreads keys over partitions, groups, or servers. The warning applies
 * if the workload has too few keys to reach every partition, group, or server.
 */
export const keysFor = <Settings>(
  noun: string,
  count: (settings: Settings) => number,
): Shortfall<Settings> => ({
  shortfall: ({ settings, workload }) => tooFewKeys(workload, count(settings), noun),
});

/**
 * Builds a warning that the `cores` setting affects only message handling, for a protocol whose work does not
 * run on the simulated CPU.
 */
export const workElsewhere = <Settings>(
  instead: string,
  hasWork: (settings: Settings) => boolean = () => true,
): Shortfall<Settings> => ({
  shortfall: ({ settings }) =>
    hasWork(settings) ? `cores applies only to sending and receiving messages, because ${instead}` : null,
});
