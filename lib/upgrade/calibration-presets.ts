/** Relates old calibrations to the presets that version 0.6.0 corrected, and to the defaults that later ones changed. */
import { type ParameterTable, readParameters, type ValuesOf } from "../core/settings/parameters.ts";
import { NEAR_EVERY_NODE, NEAR_LEADER } from "../core/settings/shared/load.ts";
import { CPU_SETTINGS } from "../core/settings/shared-settings.ts";
import type { Calibration } from "../core/spec/calibration.ts";
import { cpu } from "../core/spec/machines.ts";
import { originOf } from "../core/spec/origin.ts";
import { type CpuSpec, canonicalJson, type SystemSpec } from "../core/spec/system.ts";
import type { PointShape } from "../measure/planning/points.ts";
import { productIndex } from "../products/index.ts";
import type { Assignments, Product } from "../products/product.ts";
import { givenOf } from "../protocols/given-settings.ts";
import { findProtocol, protocolNamed } from "../protocols/index.ts";
import { derivedSettings } from "../protocols/system.ts";

/** The values of each product's simulation settings before the correction. */
const FORMER_PRESETS: Readonly<Record<string, Assignments>> = {
  etcd: {
    commitMessages: "piggybacked",
    headerBytes: "64 B",
    cpuRequest: "54 us",
    cpuDelay: "0.187 ms",
    requestDelay: "lognormal(p50=0.374 ms, p99=1.57 ms)",
  },
  kafka: { headerBytes: "64 B" },
  postgres: { headerBytes: "64 B" },
  "redis-sentinel": { headerBytes: "64 B" },
  nats: { commitMessages: "piggybacked", headerBytes: "64 B" },
  rabbitmq: {
    commitMessages: "piggybacked",
    headerBytes: "64 B",
    heartbeatInterval: "0 s",
    cpuRequest: "108.3 us",
    cpuReply: "108.3 us",
    cpuReceive: "108.3 us",
    cpuSend: "108.3 us",
    requestDelay: "lognormal(p50=162.8 us, p99=2867 us)",
  },
};

/** Returns the former value of each CPU cost that still comes from the product. */
function formerCosts(own: CpuSpec, { costs }: Product, formerly: Assignments): Partial<CpuSpec> {
  const changed = CPU_SETTINGS.filter(({ key }) => key in formerly).flatMap(({ key, option }) => {
    const field = option as keyof CpuSpec;
    const read = (text: string): unknown => cpu({ [option]: text })[field];
    const isPreset = canonicalJson(own[field] ?? null) === canonicalJson(read(costs[key]));
    return isPreset ? [[field, read(formerly[key])]] : [];
  });
  return Object.fromEntries(changed);
}

/** Returns the system that the same settings gave before its preset was corrected, or undefined if it was not. */
export function withFormerPreset(system: SystemSpec): SystemSpec | undefined {
  const origin = originOf(system, "settings").product;
  const product = productIndex.get(origin?.name ?? "");
  const formerly = FORMER_PRESETS[origin?.name ?? ""];
  if (origin === undefined || product === undefined || formerly === undefined) return undefined;
  const protocol = protocolNamed(product.protocol);
  const { parameters } = protocol;
  const given = { ...(givenOf(system)?.settings ?? system.settings) } as ValuesOf<ParameterTable>;
  for (const [name, text] of Object.entries(formerly)) {
    if (!(name in parameters && origin.preset.includes(name))) continue;
    const former = readParameters(
      product.protocol,
      { [name]: parameters[name] },
      { [name]: text },
      { text: true },
    );
    Object.assign(given, former);
  }
  // Timeouts follow from a former heartbeat.
  const settings = derivedSettings(protocol, given, system);
  return { ...system, settings, cpu: { ...system.cpu, ...formerCosts(system.cpu, product, formerly) } };
}

/** The first revision whose scenarios have TCP and a product's disk by default. */
const WITH_REAL_DEFAULTS = 3;
/** The first revision in which default writes cross a link, BFT clients wait for f + 1 replies, and Kafka replicates. */
export const WITH_WHOLE_PATHS = 4;

/** A protocol's defaults for the shared settings. */
type Usual = Readonly<Partial<Record<"clients" | "payload" | "transport", string | number>>>;

/** Lists the settings that restore the defaults of version 0.7.0, apart from those that the user has stated. */
function formerPaths(name: string, stated: PointShape, usual: Usual): string[] {
  const protocol = findProtocol(productIndex.get(name)?.protocol ?? name);
  const { clients = NEAR_LEADER, payload } = usual;
  const onNodes = { [NEAR_LEADER]: "clients=leader", [NEAR_EVERY_NODE]: 'clients="every node"' }[clients];
  const states = (...keys: string[]): boolean => keys.some((key) => key in stated);
  const hasValues = payload !== "0 B" || states("payload");
  // A testbed brings its own clients, unless the protocol has further roles.
  const hasOwnClients = states("testbed") && (protocol?.role === undefined || protocol.masters !== undefined);
  const isTopic = name === "kafka" && !states("config", "configText");
  return [
    ...(onNodes !== undefined && hasValues && !hasOwnClients && !states("clients") ? [onNodes] : []),
    ...(protocol?.parameters["replies"] !== undefined && !states("replies") ? ["replies=contact"] : []),
    ...(name === "pbft" && !states("forwarding") ? ["forwarding=true"] : []),
    ...(isTopic && !states("num.partitions", "partitions") ? ["num.partitions=1"] : []),
    ...(isTopic && !states("default.replication.factor", "replication.factor", "replicas")
      ? ["replication.factor=1"]
      : []),
  ];
}

/** Returns a note if a fit may have been made for the former messages or defaults of the system `name`. */
export function refitNotes(
  name: string,
  fits: readonly Calibration[],
  stated: PointShape,
  usual: Usual,
): string[] {
  const product = productIndex.get(name);
  const hasFormerMessages = ({ experiment }: Calibration): boolean =>
    experiment === undefined ||
    (experiment.revision === undefined && experiment.protocol === product?.protocol);
  if (name in FORMER_PRESETS && fits.some(hasFormerMessages))
    return [
      `This calibration is older than version 0.6.0, which corrected the messages of ${name}. If it was fitted to ${name}, fit it again`,
    ];
  const states = (...keys: string[]): boolean => keys.some((key) => key in stated);
  const formerly = [
    ...(states("testbed", "hardware", "transport") || usual.transport === "ideal" ? [] : ["transport=ideal"]),
    ...(states("testbed", "fsync") || product?.syncs === undefined ? [] : ["fsync=none"]),
  ];
  const oldest = Math.min(...fits.map(({ experiment }) => experiment?.revision ?? 0));
  const isBeforeTcp = oldest < WITH_REAL_DEFAULTS && formerly.length > 0;
  const changed = [
    ...(isBeforeTcp ? formerly : []),
    ...(oldest < WITH_WHOLE_PATHS ? formerPaths(name, stated, usual) : []),
  ];
  if (changed.length === 0) return [];
  return [
    `This calibration is older than version ${isBeforeTcp ? "0.7.0" : "0.8.0"}, before which the default was ${changed.join(" and ")}. If it was fitted under that default, fit it again`,
  ];
}
