/** Reads the shared settings of a system and its workload back under the names that users type. */
import { meanOf } from "../distributions.ts";
import { domainOf, LOAD_SETTINGS, type SharedKey } from "../settings/shared-settings.ts";
import { type Dimension, parseQuantity } from "../units.ts";
import { hasJitter } from "./one-way-delay.ts";
import { originOf } from "./origin.ts";
import { slowestSiteLink } from "./site-links.ts";
import type { SystemSpec, WorkloadSpec } from "./system.ts";
import { windowOf } from "./tcp.ts";

/** Represents an unlimited bandwidth, because models accept only finite numbers. */
const UNLIMITED = 1e30;

/** Returns the mean round-trip time between nodes, if it is the same for all pairs. */
function commonRtt({ network: { placement, oneWay, pairDelays } }: SystemSpec): number | undefined {
  if (pairDelays !== undefined) return undefined;
  const sites = [...new Set(placement)];
  const isShared = (site: number): boolean =>
    sites.length === 1 || placement.indexOf(site) !== placement.lastIndexOf(site);
  const all = sites.flatMap((from) =>
    sites.flatMap((to) =>
      from === to && !isShared(to) ? [] : meanOf(oneWay[from][to]) + meanOf(oneWay[to][from]),
    ),
  );
  return all.every((rtt) => Math.abs(rtt - all[0]) <= 1e-9 * rtt) ? all[0] : undefined;
}

/** Returns the mean CPU time to execute one command, in seconds. */
export const executionTime = ({ cpu }: Pick<SystemSpec, "cpu">): number =>
  cpu.execute ? meanOf(cpu.execute) : 0;

type Reader<Value> = (system: SystemSpec, workload: WorkloadSpec) => Value;

const VALUES: Readonly<Partial<Record<SharedKey, Reader<number | undefined>>>> = {
  nodes: (s) => s.network.placement.length,
  rtt: commonRtt,
  bandwidth: (s) => Math.min(s.network.egress ?? UNLIMITED, s.network.ingress ?? UNLIMITED),
  egress: (s) => s.network.egress ?? UNLIMITED,
  ingress: (s) => s.network.ingress ?? UNLIMITED,
  siteBandwidth: (s) => slowestSiteLink(s.network) ?? UNLIMITED,
  tcpWindow: (s) => (s.network.transport === "tcp" ? windowOf(s.network) : undefined),
  cpuReceive: (s) => meanOf(s.cpu.receive),
  cpuSend: (s) => meanOf(s.cpu.send),
  cpuRequest: (s) => meanOf(s.cpu.request ?? s.cpu.receive),
  cpuReply: (s) => meanOf(s.cpu.reply ?? s.cpu.send),
  cpuExecute: executionTime,
  cpuPerByte: (s) => s.cpu.perByte,
  cores: (s) => s.cpu.cores,
  fsync: (s) => (s.disk === null ? 0 : meanOf(s.disk.fsync)),
  diskBandwidth: (s) => s.disk?.bandwidth ?? UNLIMITED,
  rate: (_, { arrivals }) => ("rate" in arrivals ? arrivals.rate : undefined),
  load: (_, w) => w.load?.fraction,
  users: (_, { arrivals }) => (arrivals.process === "closed" ? arrivals.clients : undefined),
  think: (_, { arrivals }) => (arrivals.process === "closed" ? meanOf(arrivals.think) : undefined),
  payload: (_, w) => meanOf(w.payload),
  readShare: (_, w) => w.reads,
  keys: (_, w) => w.keys,
};

/** The dimension and the value of each shared setting. A distribution counts as its mean. */
export const SETTING_VALUES: Readonly<Record<string, readonly [Dimension, Reader<number | undefined>]>> =
  Object.fromEntries(
    Object.entries(VALUES).map(([key, read]) => [key, [domainOf(key as SharedKey).dimension, read]]),
  );

const DEFAULT_PAYLOAD = parseQuantity("payload", LOAD_SETTINGS.payload.default, "size");

/** The shared settings that a protocol may ignore, each with a test of whether it differs from its default. */
export const IS_GIVEN = {
  cores: (s) => s.cpu.cores > 1,
  cpuPerByte: (s) => s.cpu.perByte > 0,
  cpuExecute: (s) => [s, ...(s.machines ?? [])].some(({ cpu }) => cpu && executionTime({ cpu }) > 0),
  serialExecution: (s) => s.cpu.serialExecution === true,
  blockingExecution: (s) => s.cpu.blockingExecution === true,
  cpuDelay: (s) => s.cpu.delay !== undefined,
  groupCommit: (s) => [s, ...(s.machines ?? [])].some(({ disk }) => disk?.groupCommit === false),
  fsync: (s) => s.disk !== null && !originOf(s, "disk").isDefault,
  payload: (_, w) => ![0, DEFAULT_PAYLOAD].includes(meanOf(w.payload)),
  linkSharing: (s) => s.network.linkSharing === "fair",
  pacing: (s) => s.network.pacing === "bbr",
  jitterMode: (s) => s.network.jitterMode !== undefined && !hasJitter(s),
  jitterPeriod: (s) => s.network.jitterPeriod !== undefined,
  readDelay: (s) => s.cpu.readDelay !== undefined,
  loopback: (s) => s.cpu.loopback === true,
} satisfies Partial<Record<SharedKey, Reader<boolean>>>;

/** Returns the numeric settings from which a system was built, or undefined if it does not come from a scenario. */
export const settingTexts = (system: SystemSpec): Readonly<Record<string, string>> | undefined =>
  originOf(system, "network").texts;
