/** Reads the numeric settings of a system and its workload back under the names that users type. */
import { meanOf } from "../distributions.ts";
import type { Dimension } from "../units.ts";
import type { SystemSpec, WorkloadSpec } from "./system.ts";

/** Represents an unlimited bandwidth, because models accept only finite numbers. */
const UNLIMITED = 1e30;

/** Returns the mean round-trip time between nodes, if it is the same for all pairs. */
function commonRtt({ network: { placement, oneWay } }: SystemSpec): number | undefined {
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

type Reader = readonly [Dimension, (system: SystemSpec, workload: WorkloadSpec) => number | undefined];

/** The dimension and the value of each shared setting. A distribution counts as its mean. */
export const SETTING_VALUES: Readonly<Record<string, Reader>> = {
  nodes: ["one", (s) => s.network.placement.length],
  rtt: ["time", commonRtt],
  bandwidth: ["bandwidth", (s) => Math.min(s.network.egress ?? UNLIMITED, s.network.ingress ?? UNLIMITED)],
  egress: ["bandwidth", (s) => s.network.egress ?? UNLIMITED],
  ingress: ["bandwidth", (s) => s.network.ingress ?? UNLIMITED],
  cpuReceive: ["time", (s) => meanOf(s.cpu.receive)],
  cpuSend: ["time", (s) => meanOf(s.cpu.send)],
  cpuRequest: ["time", (s) => meanOf(s.cpu.request ?? s.cpu.receive)],
  cpuReply: ["time", (s) => meanOf(s.cpu.reply ?? s.cpu.send)],
  cpuPerByte: ["timePerByte", (s) => s.cpu.perByte],
  cores: ["one", (s) => s.cpu.cores],
  fsync: ["time", (s) => (s.disk === null ? 0 : meanOf(s.disk.fsync))],
  diskBandwidth: ["bandwidth", (s) => s.disk?.bandwidth ?? UNLIMITED],
  rate: ["rate", (_, { arrivals }) => ("rate" in arrivals ? arrivals.rate : undefined)],
  load: ["one", (_, w) => w.load?.fraction],
  users: ["one", (_, { arrivals }) => (arrivals.process === "closed" ? arrivals.clients : undefined)],
  think: ["time", (_, { arrivals }) => (arrivals.process === "closed" ? meanOf(arrivals.think) : undefined)],
  payload: ["size", (_, w) => meanOf(w.payload)],
  readShare: ["one", (_, w) => w.reads],
  keys: ["one", (_, w) => w.keys],
};

/** The key is the network, which copies of a system share. */
const texts = new WeakMap<object, Readonly<Record<string, string>>>();

/** Remembers the settings from which a scenario built a system. */
export function withSettingTexts(system: SystemSpec, settings: Readonly<Record<string, string>>): void {
  texts.set(system.network, settings);
}

/** Returns the settings from which a system was built, or undefined if it does not come from a scenario. */
export const settingTexts = (system: SystemSpec): Readonly<Record<string, string>> | undefined =>
  texts.get(system.network);
