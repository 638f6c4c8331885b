/** Builds a system, a workload, and run options from command-line settings. */

import { DomainError, refuseUnknown, show, UsageError } from "../core/errors.ts";
import { isData } from "../core/settings/data-settings.ts";
import { readParameter } from "../core/settings/parameters.ts";
import { preferredName, preferredNames, withStoredKeys } from "../core/settings/preferred-names.ts";
import { readSettings, type Settings, without } from "../core/settings/setting-texts.ts";
import { hasClients } from "../core/spec/no-clients.ts";
import type { Grouping, SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import { fileNotes, noteFile } from "../input/file-notes.ts";
import type { FileRecords } from "../input/record-file.ts";
import { buildSystem } from "../protocols/system.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { SHADOWABLE_SETTINGS, sharedSettingsOf, type UsualSettings } from "../simulation/shared-settings.ts";
import { readGroupings } from "../study/planning/groupings.ts";
import { MAX_OPERATIONS, type RunOptions, type WarmUp } from "../study/planning/options.ts";
import {
  faultDefaults,
  splitPaths,
  withDescription,
  withNodeNumbers,
  withReplicas,
  withStatedPaths,
} from "./deployment.ts";
import { readFaults } from "./fault-text.ts";
import { fileExists, fileText, recordsIn } from "./files.ts";
import { impliedLoad, readLoad } from "./load.ts";
import { impliedHardware, readCpu, readDisk, readMachineOverrides, readNetwork } from "./machines.ts";
import { SHARED_KEYS, type SharedKey } from "./names.ts";
import { nodesFor } from "./nodes.ts";
import { readPrices } from "./prices.ts";
import { isFile, SettingReader, type UsedSetting } from "./setting-reader.ts";
import { confirmTestbed, type TestbedSettings, testbedNetwork, withTestbed } from "./testbeds.ts";
import { settingText } from "./value-text.ts";

/** The seed, length, and number of runs. */
interface Run {
  readonly seed: number;
  /** Whether the seed was picked at random because the user gave none. */
  readonly seedChosen: boolean;
  /** Number of runs, or null to run until the precision is reached. */
  readonly replications: number | null;
  readonly precision: number | null;
  /** Measured operations per run, or null to derive the number from the network and the quantiles. */
  readonly operations: number | null;
  readonly warmUp: WarmUp | null;
  /** The metrics that the `precision` target applies to, or null for the study's default. */
  readonly measure: readonly string[] | null;
  readonly by: readonly Grouping[] | null;
  /**
   * In a run without clients, the maximum simulated time to wait for the events being timed, such as a leader
   * election. It is in seconds, or null for the study's default.
   */
  readonly horizon: number | null;
}

/** The complete input of one simulation. */
export interface SimulateInput extends Run {
  readonly protocol: AnyProtocol;
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
  /** Whether each run ends with a single decision, as in single-decree Paxos, and so has no steady state. */
  readonly decidesOnce: boolean;
  /** Every setting that was read, with the protocol's own settings first. */
  readonly used: readonly UsedSetting[];
  /** Notes for the user, such as assumptions made while reading input files. */
  readonly notes: readonly string[];
}

/**
 * Minimum number of runs, because a confidence interval needs several independent runs. A study that runs
 * until it reaches a target precision also starts with five.
 */
const MIN_RUNS = 5;

/**
 * Parses the `key=value` settings and the faults for a protocol.
 *
 * @throws UsageError for a setting that is unknown, repeated, or has no effect
 * @throws DomainError for an invalid value
 */
export function readSimulateInput(
  protocol: AnyProtocol,
  texts: readonly string[],
  faults: readonly string[] = [],
  where = "simulate",
): SimulateInput {
  const { settings, paths } = splitPaths(where, protocol, readSettings(where, "--set", texts));
  checkNames(where, protocol, settings);
  const { parameters } = protocol;
  const shadowed: string[] = SHADOWABLE_SETTINGS.filter((key) => Object.hasOwn(parameters, key));
  const sharedKeys = SHARED_KEYS.filter((key) => !shadowed.includes(key));
  const given = without(settings, shadowed);
  const { shared, testbed }: TestbedSettings =
    (given.testbed ?? "none") === "none" ? { shared: given } : withTestbed(where, given, protocol);
  const { own: read, tables } = withFiles(
    protocol,
    withStoredKeys(where, parameters, without(settings, sharedKeys)),
    settings["replay"],
  );
  const own = withDescription(where, protocol, read, paths, settings.cores);
  const implied = { ...testbed, ...impliedHardware(where, shared), ...impliedLoad(where, shared) };
  const defaults = {
    ...defaultsOf(protocol, implied, { ...shared, ...settings, ...own }),
    ...faultDefaults(protocol, faults),
    ...detectionDefaults(protocol, faults, shared),
  };
  const reader = new SettingReader(where, without(defaults as Settings, shadowed), shared);
  const stated = testbed
    ? testbedNetwork(reader, protocol, own)
    : readNetwork(reader, (usual) => nodesFor(protocol, own, usual));
  const network = withReplicas(protocol, own, stated);
  const machines = { network, cpu: readCpu(reader), disk: readDisk(reader) };
  const others = readMachineOverrides(reader, shared);
  const leaderIn = reader.text("leaderIn");
  const built = buildSystem(
    protocol,
    {
      ...machines,
      machines: others,
      faults:
        faults.length === 0
          ? []
          : readFaults(faults.map((fault) => withNodeNumbers(protocol, own, network, fault))),
      ...(leaderIn === undefined ? {} : { leaderIn }),
      ...ownDefaults(protocol, without(defaults as Settings, sharedKeys)),
      ...own,
    },
    true,
  );
  for (const { key, path, notes } of tables) {
    const records: object = Object(built.settings[key]);
    noteFile(records, path, notes);
    reader.notes.push(...fileNotes(records));
  }
  const system = readPrices(reader, built);
  const workload = readLoad(reader, system, tables.find(({ arrivals }) => arrivals)?.arrivals);
  if (testbed) confirmTestbed(reader, protocol, system);
  const decidesOnce = protocol.answers === "decision";
  const run = readRun(reader, decidesOnce ? network.placement.length : null, hasClients(workload));
  const position = ({ key }: UsedSetting): number => (SHARED_KEYS as readonly string[]).indexOf(key);
  const used = [...withStatedPaths(ownSettings(protocol, system, own), settings, paths), ...reader.used].sort(
    (a, b) => position(a) - position(b),
  );
  const notes = [
    ...(network.notes ?? []).map((note) => `rttMatrix: ${note}`),
    ...(reader.has("place") ? roleSites(protocol, system) : []),
    ...reader.notes,
  ];
  return { protocol, system, workload, ...run, decidesOnce, used, notes };
}

/** Combines a protocol's defaults with those that other settings imply. A protocol without clients gets none. */
function defaultsOf(protocol: AnyProtocol, implied: Settings, stated: Settings): UsualSettings {
  const usual = sharedSettingsOf(protocol, { ...implied, ...stated });
  return {
    ...usual,
    ...without(implied, [
      ...(usual.clients === "none" ? ["clients"] : []),
      ...Object.keys(protocol.parameters),
    ]),
  };
}

/** Makes the detection time the main metric if a node crashes, unless the user has fixed the length of the runs. */
const detectionDefaults = (
  { moments }: AnyProtocol,
  faults: readonly string[],
  stated: Settings,
): UsualSettings =>
  moments?.failureDetected && !("horizon" in stated) && faults.some((fault) => /^\s*crash\b/.test(fault))
    ? { measure: "failureDetectedAfterCrash" }
    : {};

function checkNames(where: string, { name, parameters }: AnyProtocol, settings: Settings): void {
  if (settings.reads !== undefined && /^[\d.+-]/.test(settings.reads))
    throw new UsageError(
      `${where}: the reads setting selects the protocol's read mode, got reads=${settings.reads}; use readShare for the fraction of reads`,
    );
  const names = Object.keys(settings).map((key) => preferredName(parameters, key));
  refuseUnknown(`${where} ${name}`, "setting", names, [...preferredNames(parameters), ...SHARED_KEYS]);
}

/** Selects the defaults that belong to the protocol's own settings, as text. */
const ownDefaults = ({ parameters }: AnyProtocol, defaults: object): Record<string, string> =>
  Object.fromEntries(
    Object.entries(defaults)
      .filter(([key]) => key in parameters)
      .map(([key, value]) => [key, String(value)]),
  );

/** Says where each role runs, if the nodes have several roles and are at several sites. */
function roleSites({ role }: AnyProtocol, { network, settings }: SystemSpec): string[] {
  const { sites, placement } = network;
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

/** Converts the run settings to study options. Omits unset options and a randomly picked seed. */
export function runOptionsOf(run: Run): Partial<RunOptions> {
  const { seed, seedChosen, replications, precision, operations, warmUp, measure, by, horizon } = run;
  const options = {
    seed: seedChosen ? null : seed,
    minReplications: replications,
    maxReplications: replications,
    precision,
    operations,
    warmUp,
    measure,
    by,
    horizon,
  };
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== null));
}

/** Parses only run settings, such as `seed` and `runs`, and returns the study options that they specify. */
export function readRunSettings(where: string, settings: Settings): Partial<RunOptions> {
  const { precision, ...options } = runOptionsOf(
    readRun(new SettingReader(where, {}, settings), null, !("horizon" in settings)),
  );
  return precision === undefined || !("precision" in settings) ? options : { ...options, precision };
}

/** A table setting that was read from a file, and the notes on how it was read. */
interface TableFile extends FileRecords {
  readonly key: string;
  readonly path: string;
}

/**
 * Replaces file names in a protocol's settings with the contents of those files, as JSON. This applies to list
 * and table settings, and to string settings whose value ends in `.json`.
 */
function withFiles(
  { parameters }: AnyProtocol,
  given: Settings,
  replay: string | undefined,
): { readonly own: Settings; readonly tables: readonly TableFile[] } {
  const tables: TableFile[] = [];
  const read = ([key, text]: readonly [string, string]): [string, string] => {
    const p = parameters[key];
    const mayBeFile =
      p?.kind === "list" || p?.kind === "table" || (p?.kind === "text" && text.endsWith(".json"));
    if (!mayBeFile || !(fileExists(text) || (p.kind === "table" && isFile(text)))) return [key, text];
    if (p.kind !== "table") return [key, fileText(text)];
    const table = recordsIn(text, p, replay);
    tables.push({ key, path: text, ...table });
    return [key, table.json];
  };
  return { own: Object.fromEntries(Object.entries(given).map(read)), tables };
}

/**
 * Lists the protocol's own settings, with derived defaults resolved (for example, a quorum of 3 for 4 nodes).
 */
function ownSettings(protocol: AnyProtocol, system: SystemSpec, given: Settings): UsedSetting[] {
  return Object.entries(protocol.parameters).map(([key, p]) => {
    const set = Object.hasOwn(given, key);
    const asWritten = set && !isData(p);
    const text = asWritten ? given[key] : settingText(system.settings[key], p);
    return { key, name: preferredName(protocol.parameters, key), text, default: !set };
  });
}

/**
 * Parses the run settings.
 *
 * @param decision default number of operations per run if the protocol decides once, and null otherwise
 */
function readRun(reader: SettingReader, decision: number | null, withClients: boolean): Run {
  const { where } = reader;
  const seed = readSeed(where, reader.text("seed"));
  const count = { dimension: "one", integer: true, min: MIN_RUNS } as const;
  const name = reader.has("runs") ? "runs" : "replications";
  if (name === "runs" && reader.has("replications"))
    throw new UsageError(`${where}: the settings runs and replications are aliases, so give only one`);
  const replications = reader.number(name, count) ?? null;
  if (replications !== null) reader.rejectIfSet(["precision"], `with ${name}`);
  const fraction = { dimension: "one", above: 0, below: 1 } as const;
  const precision = replications === null ? (reader.number("precision", fraction) ?? null) : null;
  if (decision !== null)
    reader.rejectIfSet(["measure", "by", "horizon"], "for a protocol that decides only once");
  const length = { dimension: "one", integer: true, min: 1, max: MAX_OPERATIONS } as const;
  // A run with clients ends after a number of operations, and a run without clients ends at a time limit
  // (`horizon`). Only one of these limits applies, so ignore the protocol's default for the other limit. If
  // the user explicitly set the limit that does not apply, pass it on so that the study rejects it.
  const applies = (key: SharedKey): boolean => reader.has(key) || withClients === (key !== "horizon");
  const defaultOperations = decision === null ? undefined : String(decision);
  return {
    seed: seed ?? chooseSeed(),
    seedChosen: seed === null,
    replications,
    precision,
    operations: applies("operations")
      ? (reader.number("operations", length, defaultOperations) ?? null)
      : null,
    warmUp: applies("warmUp") ? readWarmUp(where, reader.text("warmUp")) : null,
    measure: reader.text("measure")?.split(",") ?? null,
    by: reader.text("by") === undefined ? null : readGroupings(where, String(reader.text("by"))),
    horizon: applies("horizon") ? (reader.number("horizon", { dimension: "time", above: 0 }) ?? null) : null,
  };
}

/** Picks a random seed. */
export const chooseSeed = (): number => Math.floor(Math.random() * 2 ** 47);

/** Parses a seed. Returns null if none was given. */
export function readSeed(where: string, text: string | undefined): number | null {
  if (text === undefined) return null;
  // The error quotes the original string, because converting it to a number would round 2^53 + 1 to 2^53.
  const seed = /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (Number.isSafeInteger(seed)) return seed;
  throw new DomainError(
    `${where}: seed must be an integer >= 0 and <= ${Number.MAX_SAFE_INTEGER}, got ${text}`,
  );
}

function readWarmUp(where: string, text: string | undefined): WarmUp | null {
  if (text === undefined) return null;
  if (text === "mser-5") return { rule: "mser-5" };
  if (!/^[\d.+-]/.test(text))
    throw new DomainError(`${where}: warmUp must be a number of operations or mser-5, got ${show(text)}`);
  const rule = {
    dimension: "one",
    integer: true,
    min: 0,
    max: MAX_OPERATIONS,
    meaning: "warm-up",
  } as const;
  return { rule: "fixed", operations: readParameter(where, "warmUp", text, rule, true) as number };
}
