/**
 * Reads the facts that a protocol declares about itself and its settings, so that generic code names neither.
 *
 * A user's protocol may predate a declaration. Only then is the fact inferred from a name or a help text.
 */

import type { ParameterTable } from "../core/settings/parameters.ts";
import type { SettingFlags } from "../core/settings/setting-flags.ts";
import { type Feature, ignoredFeatures } from "../core/spec/features.ts";
import type { SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { PROTOCOL_FEATURES, type Traits } from "../simulation/traits.ts";
import { conditionsOf } from "./conditions/index.ts";
import { findProtocol } from "./index.ts";

const COUNT_KEYS = [
  "servers",
  "dispatchers",
  "routers",
  "startServers",
  "scaleFrom",
  "fastServers",
  "fanOut",
  "choices",
  "replicas",
  "groups",
  "members",
  "masters",
  "services",
  "participants",
  "toleratedFaults",
  "acks",
];

/** The flags of a user's setting that states none. The manual states these rules. */
const INFERRED: Readonly<Record<keyof SettingFlags, (table: ParameterTable, key: string) => boolean>> = {
  zeroIsAutomatic: (table, key) =>
    /\b0 (uses|derives|selects|means(?! instant| none| no (?!limit|timeout)))\b/.test(table[key].meaning),
  countsNodes: (_, key) => COUNT_KEYS.includes(key),
  isTimeout: (_, key) => /timeout|^lease$|suspectAfter|recoverAfter/i.test(key),
  isCost: () => false,
};

/** Returns whether the setting with this stored key has a flag. Returns false if the protocol has no such setting. */
export function hasFlag(
  { parameters, isUserDefined }: AnyProtocol,
  key: string,
  flag: keyof SettingFlags,
): boolean {
  if (!Object.hasOwn(parameters, key)) return false;
  return (
    (parameters[key] as SettingFlags)[flag] ?? (isUserDefined === true && INFERRED[flag](parameters, key))
  );
}

/** Returns the traits of a system. There are none if its protocol is not loaded, as with some stored results. */
export function traitsOf({ protocol: name, settings, network }: SystemSpec): Traits {
  const protocol = findProtocol(name);
  const traits = protocol?.traits?.(settings, network.placement.length) ?? {};
  if (!protocol?.isUserDefined) return traits;
  return {
    quorumsOverlap: Number(settings.read) + Number(settings.write) > Number(settings.replicas),
    ...traits,
  };
}

/**
 * Returns the features that a system and workload use but a model does not represent.
 *
 * @param busiest the model's estimate of the highest CPU utilization, if it has one
 * @returns members of `FEATURES`, or an empty list if the model represents every feature in use
 * @throws UsageError if the model lists an unknown feature
 */
export function unrepresented(
  model: Parameters<typeof ignoredFeatures>[0],
  system: SystemSpec,
  workload: WorkloadSpec,
  busiest = 0,
): Feature[] {
  const { proneTo = [] } = traitsOf(system);
  const absent: Feature[] = PROTOCOL_FEATURES.filter((feature) => !proneTo.includes(feature));
  const active = system.disk === null || usesDisk(system, workload) ? system : { ...system, disk: null };
  return ignoredFeatures(model, active, workload, busiest).filter((feature) => !absent.includes(feature));
}

/** Whether the protocol may write to a disk with these settings. Machines can have a disk that it never uses. */
function usesDisk(system: SystemSpec, workload: WorkloadSpec): boolean {
  const protocol = findProtocol(system.protocol);
  const { settings, network } = system;
  const setup = { system, workload, settings, nodes: network.placement.length, maySaturate: true };
  const conditions = (protocol && conditionsOf(protocol).fsync) ?? [];
  return conditions.every((one) => !("holds" in one) || one.holds(setup));
}
