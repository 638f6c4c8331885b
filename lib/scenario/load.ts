/** Builds a workload from settings: the arrival process, the operations, and the clients' locations. */

import { bisect } from "simple-statistics";
import { DomainError, show, UsageError, unknownName } from "../core/errors.ts";
import { type PopularitySpec, popularity } from "../core/random/key-popularity.ts";
import { namesIn } from "../core/settings/names-in.ts";
import { readParameter } from "../core/settings/parameters.ts";
import { readSettings, type Settings } from "../core/settings/setting-texts.ts";
import { NEAR_EVERY_NODE, NEAR_LEADER } from "../core/settings/shared/load.ts";
import { domainOf, LOAD_SETTINGS } from "../core/settings/shared-settings.ts";
import { changes } from "../core/spec/features.ts";
import { fileNotes, noteFile } from "../core/spec/file-notes.ts";
import { hasPerByteCost } from "../core/spec/machines.ts";
import { NO_CLIENTS } from "../core/spec/no-clients.ts";
import { withOrigin } from "../core/spec/origin.ts";
import type { ClientSpec, SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import { type WorkloadOptions, withUnstated, workload } from "../core/spec/workloads.ts";
import type { ParsedTimes } from "../input/load/arrival-file.ts";
import { loadAt, saturationOf } from "../measure/execution/capacities.ts";
import { protocolNamed } from "../protocols/index.ts";
import { serversOf } from "../protocols/usual-load.ts";
import { withClientFailover } from "./fault-defaults.ts";
import { replayedLoad, scheduledLoad } from "./files.ts";
import type { SettingReader } from "./setting-reader.ts";
import { YCSB } from "./settings/presets.ts";

type LoadKey = keyof typeof LOAD_SETTINGS;

const PROCESSES = ["poisson", "deterministic", "on-off", "closed"] as const;
/** A higher load is more likely a percentage without its sign. */
const MAX_LOAD = 4;

/** Returns the defaults that other workload settings imply. A skewed choice of keys needs many keys. */
export function impliedLoad(where: string, given: Settings): Settings {
  // The default rate may overload the system, which would distract from its capacity.
  const load: Settings = given.measure?.split(",").includes("capacity") ? { load: "10%" } : {};
  const length: Settings = given.measure === "capacity" ? { operations: "1000" } : {};
  return { ...load, ...length, ...impliedKeys(where, given) };
}

function impliedKeys(where: string, given: Settings): Settings {
  const name = given.ycsb?.toLowerCase() ?? "none";
  if (Object.hasOwn(YCSB, name)) return YCSB[name];
  if (name !== "none") throw unknownName(where, "YCSB workload", given.ycsb, Object.keys(YCSB));
  const isSkewed =
    "conflictRate" in given || "zipfExponent" in given || given.popularity?.startsWith("latest");
  return isSkewed || "scanLength" in given ? { keys: String(LOAD_SETTINGS.keys.max) } : {};
}

/** Names the settings that drive the work of a system without clients: its own rates, or else its intervals. */
function insteadOfRate({ protocol }: SystemSpec): string {
  const { parameters } = protocolNamed(protocol);
  const having = (wanted: string): string[] =>
    Object.entries(parameters).flatMap(([key, one]) =>
      "dimension" in one && one.dimension === wanted ? key : [],
    );
  const intervals = having("time").filter((name) => /interval|period|round|heartbeat|slotTime/i.test(name));
  const [names = ["nodes"]] = [having("rate"), intervals].filter(({ length }) => length > 0);
  return `to change its work, set ${names.slice(0, 3).join(" or ")}`;
}

/**
 * Reads the workload. With `clients=none`, rejects all other workload settings.
 *
 * @param paired the times of `replay`, if they were already read together with a trace of requests
 */
export function readLoad(reader: SettingReader, system: SystemSpec, paired?: ParsedTimes): WorkloadSpec {
  if (reader.text("clients") === undefined) {
    const others = (Object.keys(LOAD_SETTINGS) as LoadKey[]).filter((key) => key !== "clients");
    reader.rejectIfSet(["rate", "load"], `without clients; ${insteadOfRate(system)}`);
    reader.rejectIfSet(others, "without clients");
    return NO_CLIENTS;
  }
  reader.text("ycsb");
  const isDefault = (key: LoadKey, text: string): boolean =>
    !reader.has(key) && reader.defaultFor(key) === text;
  const requests = withClientFailover(reader, system, readRequests(reader, system, paired));
  const isNear = [NEAR_LEADER, NEAR_EVERY_NODE].includes(reader.text("clients") ?? "");
  const readsCrossLink = isNear && requests.reads > 0;
  const failsOver = reader.text("clients") === NEAR_EVERY_NODE && (system.faults ?? []).length > 0;
  const near = {
    ...(readsCrossLink && { readsCrossLink }),
    ...(isNear && { writesCrossLink: true as const }),
    ...(failsOver && { failsOver }),
  };
  const load = atLoad(reader, system, { ...requests, ...near });
  const usual = withOrigin(load, "keys", {
    isUsual: !reader.has("keys") && !reader.has("testbed") && requests.popularity === undefined,
  });
  return withUnstated(withOrigin(usual, "clients", { isUsual: !reader.has("clients") }), {
    clients: isDefault("clients", NEAR_LEADER),
    keys: isDefault("keys", "1"),
  });
}

function loadOf(reader: SettingReader): number | undefined {
  const load = reader.number("load");
  if (load === undefined) return undefined;
  reader.rejectIfSet(["rate"], "with load");
  if (load <= MAX_LOAD) return load;
  throw new DomainError(
    `${reader.where}: load must be a fraction of the capacity up to ${MAX_LOAD}, such as 0.7 or 70%, got ${load}`,
  );
}

/** Sets the rate to a fraction of the capacity, if the setting `load` applies. */
function atLoad(reader: SettingReader, system: SystemSpec, requests: WorkloadSpec): WorkloadSpec {
  const { arrivals } = requests;
  const fraction = arrivals.process === "closed" || changes(requests) ? undefined : loadOf(reader);
  if (fraction === undefined || arrivals.process === "closed") return requests;
  // Only `measure=capacity` implies a load, which then shares the metric's search.
  const load = loadAt(saturationOf(system, requests, reader.has("load")), fraction);
  const rate = Number((fraction * load.capacity).toPrecision(12));
  return { ...requests, arrivals: { ...arrivals, rate }, load };
}

function readRequests(reader: SettingReader, system: SystemSpec, paired?: ParsedTimes): WorkloadSpec {
  const clients = readClients(reader, system);
  if (reader.has("replay") || reader.has("schedule")) return readVaryingLoad(reader, system, clients, paired);
  reader.rejectIfSet(["speed"], "without replay");
  reader.rejectIfSet(["every"], "without schedule");
  const [process, users] = readArrivals(reader, clients.length);
  if (process !== "closed") reader.rejectIfSet(["think"], `with arrivals=${process}`);
  else
    reader.rejectIfSet(
      ["rate", "load"],
      "with closed arrivals, because each user waits for a reply before sending again; set users instead",
    );
  if (process !== "on-off") reader.rejectIfSet(["on", "off"], `with arrivals=${process}`);
  const options = readWorkloadOptions(reader, system, clients);
  if (process === "closed")
    return workload.closed(users, { ...options, think: reader.distribution("think") ?? 0 });
  const rate = loadOf(reader) ?? reader.number("rate") ?? 0;
  if (process === "deterministic") return workload.deterministic(rate, options);
  if (process === "poisson") return workload.poisson(rate, options);
  const on = reader.number("on") ?? 0;
  const off = reader.number("off") ?? 0;
  return workload.onOff(rate, { on, off }, options);
}

/** Reads a replayed trace (`replay`) or a time-varying rate (`schedule`). */
function readVaryingLoad(
  reader: SettingReader,
  system: SystemSpec,
  clients: Clients,
  paired: ParsedTimes | undefined,
): WorkloadSpec {
  const { where } = reader;
  const replayed = reader.has("replay");
  reader.rejectIfSet(
    ["arrivals", "load", "users", "on", "off", "think"],
    `with ${replayed ? "replay" : "schedule"}`,
  );
  reader.rejectIfSet(
    replayed ? ["rate", "schedule", "every"] : ["speed"],
    replayed ? "with replay" : "with schedule",
  );
  const options = readWorkloadOptions(reader, system, clients);
  const noted = (load: WorkloadSpec): WorkloadSpec => {
    reader.notes.push(...fileNotes(load.arrivals));
    return load;
  };
  if (replayed) {
    const path = reader.text("replay") ?? "";
    const speed = reader.number("speed") ?? 1;
    const load = replayedLoad(paired?.times ?? path, { ...options, speed });
    if (paired !== undefined) noteFile(load.arrivals, path, paired.notes);
    return noted(load);
  }
  const text = reader.text("schedule") ?? "";
  const every = reader.number("every");
  const rate = reader.has("rate") ? reader.text("rate") : undefined;
  const given = {
    ...options,
    ...(every === undefined ? {} : { every }),
    ...(rate === undefined ? {} : { rate }),
  };
  if (!/^[^#]*=/.test(text)) return noted(scheduledLoad(text, given));
  const entries = text
    .split(",")
    .flatMap((part) => Object.entries(readSettings(`${where}: schedule`, "each entry", [part.trim()])));
  return scheduledLoad(
    entries.map(([at, rate]) => ({ at, rate })),
    given,
  );
}

/**
 * Returns the arrival process and the number of closed-loop users, which defaults to one per client location.
 */
function readArrivals(
  reader: SettingReader,
  locationCount: number,
): readonly [(typeof PROCESSES)[number], number] {
  const { where } = reader;
  const users = reader.number("users");
  if (users !== undefined) {
    if (reader.text("arrivals", "closed") !== "closed") reader.rejectIfSet(["arrivals"], "with users");
    return ["closed", users];
  }
  const text = reader.text("arrivals") ?? "poisson";
  const [name, count, ...rest] = text.split(":");
  const process = PROCESSES.find((known) => known === name);
  if (process === undefined)
    throw unknownName(where, "arrivals", name, [...PROCESSES.slice(0, 3), "closed:N"]);
  if (count === undefined) return [process, locationCount];
  if (process !== "closed" || rest.length > 0)
    throw new UsageError(
      `${where}: arrivals must be ${PROCESSES.slice(0, 3).join(", ")}, or closed:N, got ${show(text)}`,
    );
  return [process, readParameter(where, "N in arrivals=closed:N", count, domainOf("users"), true) as number];
}

type Clients = readonly (string | ClientSpec)[];

function readClients(reader: SettingReader, system: SystemSpec): Clients {
  const { sites, placement } = system.network;
  const nodes = placement.map((_, node) => `node ${node}`);
  const text = reader.text("clients") ?? NEAR_LEADER;
  if (text === NEAR_LEADER) return ["leader"];
  if (text === NEAR_EVERY_NODE)
    return serversOf(protocolNamed(system.protocol), system.settings, placement.length).map(
      (node) => nodes[node],
    );
  if (text === "every node") return nodes;
  if (text === "every site") return [...sites];
  if (/^\d+$/.test(text) && !sites.includes(text))
    throw new UsageError(
      `${reader.where}: clients must name locations, got ${text}; for a number of closed-loop clients, use arrivals=closed:${text} or users=${text}`,
    );
  const entries = namesIn(text, [...sites, ...nodes, "leader"]).map((entry) => entry.split(/\s*=\s*/));
  const locations = entries.map(([location]) => location);
  for (const location of locations) {
    if (reader.has("place") && !/^(leader|node )/.test(location) && !sites.includes(location))
      throw new UsageError(
        `${reader.where}: client location "${location}" is not in place; for a site without nodes, add ${location}=0`,
      );
    if (location !== "leader" && !nodes.includes(location) && !sites.includes(location))
      throw unknownName(reader.where, "client location", location, [
        "leader",
        "every node",
        NEAR_LEADER,
        NEAR_EVERY_NODE,
        ...nodes,
        ...sites,
      ]);
  }
  const weights = entries.map(([, weight = 1]) => Number(weight));
  if (!weights.every((weight) => weight > 0))
    throw new UsageError(`${reader.where}: weights of clients must be numbers above 0, got ${text}`);
  const total = weights.reduce((sum, weight) => sum + weight);
  return locations.map((at, i) => ({ at, share: weights[i] / total }));
}

function readWorkloadOptions(reader: SettingReader, system: SystemSpec, clients: Clients): WorkloadOptions {
  // Default to a payload of 0 B if no link, CPU, or disk has a per-byte cost. A nonzero payload would then
  // have no effect, and the study would reject it.
  const payload = reader.distribution(
    "payload",
    hasPerByteCost(system) || reader.has("payload") ? undefined : "0 B",
  );
  const timeout = reader.number("timeout");
  const retry = reader.number("retry");
  const semantics = reader.has("semantics") ? reader.text("semantics") : undefined;
  const keys = reader.number("keys") ?? 1;
  const [transactionSize, longest] = (["transactionSize", "scanLength"] as const).map((key) => {
    const count = reader.number(key, undefined, reader.has(key) && key === "scanLength" ? { max: keys } : {});
    if (reader.has(key) || count === undefined || count <= keys) return count;
    throw new DomainError(
      `${reader.where}: the default ${key} of ${count} exceeds keys=${keys}; set either one`,
    );
  });
  const ofKeys = readPopularity(reader, keys, transactionSize);
  return {
    payload: payload ?? 0,
    reads: reader.number("readShare") ?? 0,
    keys,
    popularity: longest === undefined ? ofKeys : popularity.scan(ofKeys, { longest, inserts: true }),
    clients,
    ...(timeout === undefined ? {} : { timeout }),
    ...(retry === undefined ? {} : { retry }),
    ...(semantics === undefined ? {} : { semantics }),
    ...(transactionSize === undefined ? {} : { transactionSize }),
  };
}

/** The most numbers that may follow the name of each distribution. */
const ARGUMENT_COUNTS = new Map(Object.entries({ uniform: 0, zipf: 1, scrambled: 1, hot: 2, latest: 1 }));

/** Returns the probability of the shared key in each draw with which a fraction of the transactions includes it. */
function shareOfDraws(fraction: number, keys: number, size: number): number {
  if (size === 1 || size >= keys || fraction === 0 || fraction === 1) return fraction;
  // A key that the transaction already has is drawn again.
  const missProbability = (share: number): number =>
    Array.from({ length: size }, (_, i) => (1 - share) * (1 - i / (keys - 1))).reduce(
      (all, other) => (all * other) / (other + share),
      1,
    );
  return bisect((share) => 1 - missProbability(share) - fraction, 0, fraction, 100, 1e-12);
}

/** Parses a key distribution, such as `zipf:0.99` or `hot:0.9:10`. */
function readPopularity(reader: SettingReader, keys: number, size = 1): PopularitySpec {
  const { where } = reader;
  const skew = (key: "conflictRate" | "zipfExponent"): number | undefined => {
    if (keys === 1) reader.rejectIfSet([key], "with keys=1");
    const value = reader.number(key);
    if (value !== undefined) reader.rejectIfSet(LOAD_SETTINGS[key].replaces, `with ${key}`);
    return value;
  };
  const share = skew("conflictRate");
  const exponent = skew("zipfExponent");
  if (share !== undefined) return popularity.hot(keys, { share: shareOfDraws(share, keys, size) });
  const zipf = (name: string | undefined, skew: number): PopularitySpec =>
    name === "latest"
      ? popularity.latest(popularity.zipf(keys, skew))
      : popularity[name === "scrambled" ? name : "zipf"](keys, skew);
  if (exponent !== undefined) return zipf(reader.sources.replaced?.popularity, exponent);
  const text = reader.text("popularity") ?? "uniform";
  const [name, ...given] = text.split(":");
  const most = ARGUMENT_COUNTS.get(name);
  if (most === undefined) throw unknownName(where, "popularity", name, [...ARGUMENT_COUNTS.keys()]);
  if (given.length > most || (name === "hot" && given.length === 0))
    throw new UsageError(
      `${where}: popularity must be uniform, zipf:EXPONENT, or hot:FRACTION:KEYS, got ${show(text)}`,
    );
  const rule = { dimension: "one", meaning: "" } as const;
  const [first, second] = given.map((part) => readParameter(where, "popularity", part, rule, true) as number);
  if (name === "zipf" || name === "scrambled" || name === "latest") return zipf(name, first);
  if (name === "hot")
    return popularity.hot(keys, { share: first, ...(second === undefined ? {} : { hotKeys: second }) });
  return popularity.uniform(keys);
}
