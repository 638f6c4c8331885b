/** Builds a system, a workload, and run options from settings. */

import { isData } from "../core/settings/data-settings.ts";
import { readSettings, type Settings } from "../core/settings/setting-texts.ts";
import { SHARED_KEYS } from "../core/settings/shared-settings.ts";
import { fileNotes, withAttachedNotes, withFileNotes, withNotes } from "../core/spec/file-notes.ts";
import { hasClients } from "../core/spec/no-clients.ts";
import { withOrigin } from "../core/spec/origin.ts";
import { realPlacement } from "../core/spec/real-sites.ts";
import type { SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import type { Product } from "../products/product.ts";
import { buildSystem } from "../protocols/system.ts";
import { profileOf } from "../simulation/profile.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { withNodeNumbers, withReplicas, withStatedPaths } from "./deployment.ts";
import { usualFaults } from "./fault-defaults.ts";
import { readFaults } from "./fault-text.ts";
import { readLoad } from "./load.ts";
import { readCpu, readDisk, readMachineOverrides, readNetwork, withJitterMode } from "./machines.ts";
import { masterNotes, nodesFor, withMasters } from "./nodes.ts";
import { readPrices } from "./prices.ts";
import { withProcessFacts } from "./processes/input.ts";
import type { UsedSetting } from "./setting-reader.ts";
import { countedByNodes, mergeSettings } from "./settings/merge.ts";
import type { TableFile } from "./settings/own-files.ts";
import { type Run, readRun } from "./settings/run-settings.ts";
import { withNumericSettings } from "./settings/stated-values.ts";
import { testbedNetwork, testbedNotes } from "./testbeds.ts";
import { settingText } from "./value-text.ts";

export { runOptionsOf } from "./settings/run-settings.ts";

/** The complete input of one simulation. */
export interface SimulateInput extends Run {
  readonly protocol: AnyProtocol;
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
  /** Whether each run ends with a single decision, as in single-decree Paxos, and so has no steady state. */
  readonly decidesOnce: boolean;
  /** The settings of the user and the testbed's file, before a product translates them. */
  readonly stated: Settings;
  /** Every setting that was read, with the protocol's own settings first. */
  readonly used: readonly UsedSetting[];
  /** Notes for the user, such as assumptions made while reading input files. */
  readonly notes: readonly string[];
}

/** Attaches the notes on a file to the setting that holds its data, or to all settings if that is a number. */
function attachNotes({ settings }: SystemSpec, { key, path, notes }: TableFile): string[] {
  const value: unknown = settings[key];
  const holder = typeof value === "object" && value !== null ? value : settings;
  const named = notes.map((note) => `${path}: ${note}`);
  withFileNotes(holder, [...fileNotes(holder), ...named]);
  return named;
}

/**
 * Parses the settings, by name or as `key=value` strings, and the faults for a protocol.
 *
 * @param common the default workload of a sweep of several systems
 * @throws UsageError for a setting that is unknown, repeated, or has no effect
 * @throws DomainError for an invalid value
 */
export function readSimulateInput(
  protocol: AnyProtocol,
  texts: readonly string[] | Settings,
  faults: readonly string[] = [],
  where = "simulate",
  product?: Product,
  common: Settings = {},
): SimulateInput {
  const given = settingsOf(where, texts);
  const merged = mergeSettings(where, protocol, given, faults, product, common);
  const { reader, stated, own, paths, tables, hasTestbed } = merged;
  const { masters = 0 } = protocol;
  const defaultNodes = (usual: number): number => nodesFor(protocol, own, usual + masters) - masters;
  const servers = hasTestbed
    ? testbedNetwork(reader, protocol, defaultNodes)
    : readNetwork(reader, defaultNodes);
  const network = withReplicas(protocol, own, withMasters(withJitterMode(reader, servers), masters));
  const machines = { network, cpu: readCpu(reader), disk: readDisk(reader) };
  const others = readMachineOverrides(reader);
  const leaderIn = reader.text("leaderIn");
  const ownSettingTexts = { ...merged.ownDefaults, ...own };
  const allFaults = [...usualFaults(reader), ...faults];
  const built = buildSystem(
    protocol,
    {
      ...machines,
      machines: others,
      faults:
        allFaults.length === 0
          ? []
          : readFaults(allFaults.map((fault) => withNodeNumbers(protocol, own, network, fault))),
      ...(leaderIn === undefined ? {} : { leaderIn }),
    },
    true,
    ownSettingTexts,
  );
  reader.notes.push(...tables.flatMap((table) => attachNotes(built, table)));
  const isDefault = built.disk !== null && !reader.has("fsync");
  const system = readPrices(reader, isDefault ? withOrigin(built, "disk", { isDefault }) : built);
  const workload = readLoad(reader, system, tables.find(({ arrivals }) => arrivals)?.arrivals);
  const onTestbed = hasTestbed ? testbedNotes(reader, protocol, system) : [];
  const decidesOnce = protocol.answers === "decision";
  const usual = readRun(reader, decidesOnce ? proposalsOf(system, workload) : null, hasClients(workload));
  // Drop the protocol's default number of operations, so that the study can measure whole cycles. Keep the
  // default for measure=capacity, which uses separate runs.
  const isOwnLength = !reader.has("operations") && usual.measure?.join() !== "capacity";
  const run = isOwnLength && protocol.cycle?.(system.settings) ? { ...usual, operations: null } : usual;
  const counted = countedByNodes(protocol, stated, product);
  if (counted !== undefined) reader.setDefault("nodes", String(system.settings[counted]));
  const position = ({ key }: UsedSetting): number => (SHARED_KEYS as readonly string[]).indexOf(key);
  const shared = reader.used.filter(({ key }) => run === usual || key !== "operations");
  const used = [...withStatedPaths(ownSettings(protocol, system, own), given, paths), ...shared].sort(
    (a, b) => position(a) - position(b),
  );
  const notes = [
    ...(network.notes ?? []).map((note) => `rttMatrix: ${note}`),
    ...(reader.has("place") ? roleSites(protocol, system) : []),
    ...reader.notes,
  ];
  const noted = withAttachedNotes(withNotes(system, "network", [...masterNotes(protocol), ...onTestbed]));
  const input = {
    protocol,
    system: noted,
    workload: withAttachedNotes(workload),
    ...run,
    decidesOnce,
    stated,
    used,
    notes,
  };
  return withProcessFacts({ ...input, system: withNumericSettings(input) });
}

export const settingsOf = (where: string, given: readonly string[] | Settings): Settings =>
  Array.isArray(given) ? readSettings(where, "--set", given) : (given as Settings);

/** Says where each role runs, if the nodes have several roles and are at several sites. */
function roleSites({ role }: AnyProtocol, { network, settings }: SystemSpec): string[] {
  const { sites } = network;
  const placement = realPlacement(network);
  if (role === undefined || new Set(placement).size < 2) return [];
  const counts = new Map<string, Map<string, number>>();
  for (const [node, site] of placement.entries()) {
    const name = role(node, settings);
    const ofRole = counts.get(name) ?? new Map<string, number>();
    counts.set(name, ofRole.set(sites[site], (ofRole.get(sites[site]) ?? 0) + 1));
  }
  const parts = [...counts].map(([name, at]) => `${name} ${[...at].map((pair) => pair.join("=")).join(",")}`);
  return counts.size < 2 ? [] : [`placement: ${parts.join("; ")}`];
}

/**
 * Lists the protocol's own settings, with derived defaults resolved (for example, a quorum of 3 for 4 nodes).
 */
function ownSettings(protocol: AnyProtocol, system: SystemSpec, given: Settings): UsedSetting[] {
  return Object.entries(protocol.parameters).map(([key, p]) => {
    const set = Object.hasOwn(given, key);
    const asWritten = set && !isData(p);
    const text = asWritten
      ? given[key]
      : (profileOf(protocol).ownDefaults[key] ?? settingText(system.settings[key], p));
    return { key, name: key, text, default: !set };
  });
}

/** Returns the number of proposals in a run of a protocol that decides once: one per node, unless there are fewer users. */
function proposalsOf({ network }: SystemSpec, { arrivals }: WorkloadSpec): number {
  return Math.min(
    network.placement.length,
    "clients" in arrivals ? arrivals.clients : Number.POSITIVE_INFINITY,
  );
}
