/** Applies a scenario's settings and faults to the description of a deployment (the `services` protocol). */

import { DomainError, show, UsageError, unknownName } from "../core/errors.ts";
import { firstNodes } from "../core/services/graph.ts";
import { isServicePath, withCores, withPaths } from "../core/services/paths.ts";
import { descriptionIn, readServices } from "../core/services/read-graph.ts";
import { type Settings, without } from "../core/settings/setting-texts.ts";
import type { NetworkSpec } from "../core/spec/system.ts";
import type { Dimension } from "../core/units.ts";
import { hasExtension } from "../core/words.ts";
import { placesItself, spreadReplicas } from "../protocols/services/service-layout.ts";
import { profileOf } from "../simulation/profile.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import type { UsedSetting } from "./setting-reader.ts";

/** Whether a system's name is the path of a deployment's description. */
export const isDescriptionFile = (name: string): boolean => hasExtension(name, ".json");

/** Whether a setting of a protocol is a path into its description, such as `stock.replicas`. */
export const isPathOf = ({ deployment }: AnyProtocol, key: string): boolean =>
  deployment !== undefined && isServicePath(key);

/** Returns the dimension of the value at a path. */
export const pathDimension = (path: string): Dimension =>
  /\.(?:work|wait|delay|timeout|backoff|hedge|for|shed|expires|interval|window|metricAge)$|\.timeout\./.test(
    path,
  )
    ? "time"
    : "one";

export const isIntegerPath = (path: string): boolean =>
  /\.(?:replicas|servers|workers|pool|queue|retries|repeat|entries|min|max)$|\.(?:pool|sockets)\./.test(path);

/** Rejects a service's field that is given without its service. */
export function rejectBareCounts(where: string, { deployment }: AnyProtocol, keys: readonly string[]): void {
  const bare = keys.find((key) => ["servers", "replicas", "workers", "pool", "slowdown"].includes(key));
  if (deployment !== undefined && bare !== undefined)
    throw new UsageError(`${where}: ${bare} must name its service, as in SERVICE.${bare}`);
}

/** Separates the paths from the other settings. */
export function splitPaths(
  where: string,
  protocol: AnyProtocol,
  stated: Settings,
): Record<"settings" | "paths", Settings> {
  const keys = Object.keys(stated);
  rejectBareCounts(where, protocol, keys);
  const settings = without(
    stated,
    keys.filter((key) => isPathOf(protocol, key)),
  );
  return { settings, paths: without(stated, Object.keys(settings)) };
}

/** Adds the paths to the settings that were used, and shows a description by the name of its file. */
export function withStatedPaths(
  used: readonly UsedSetting[],
  { services = "" }: Settings,
  paths: Settings,
): UsedSetting[] {
  return [
    ...used.map((one) =>
      one.key === "services" && isDescriptionFile(services) ? { ...one, text: services } : one,
    ),
    ...Object.entries(paths).map(([key, text]) => ({ key, text, default: false })),
  ];
}

/** Gives the clients a timeout if a zone or a named service crashes, because their requests can then be lost. */
export const faultDefaults = (protocol: AnyProtocol, faults: readonly string[]): Settings =>
  protocol.deployment !== undefined &&
  faults.some((fault) => /^\s*crash\b.*\s(?:zone=|node=(?!\d|(?:each|leader|random)\b))/.test(fault))
    ? { timeout: "10 s" }
    : faults.length > 0
      ? profileOf(protocol).faultDefaults
      : {};

const hasDescription = ({ deployment }: AnyProtocol, own: Settings): boolean =>
  deployment !== undefined && (own.services ?? "") !== "";

/**
 * Returns the protocol's own settings with the paths applied to the description. A stated `cores` becomes the
 * CPU limit of the services that have none.
 */
export function withDescription(
  where: string,
  protocol: AnyProtocol,
  own: Settings,
  paths: Settings,
  cores: string | undefined,
): Settings {
  const [path] = Object.keys(paths);
  if (!hasDescription(protocol, own)) {
    if (path === undefined) return own;
    throw new UsageError(`${where}: ${path} needs a description of the services; set services=FILE.json`);
  }
  // Report a fault in the description before any fault in a path.
  readServices(protocol.name, own.services);
  const text = withPaths(where, own.services, paths);
  if (!(Number(cores) >= 1)) return { ...own, services: text };
  readServices(protocol.name, text);
  return { ...own, services: JSON.stringify(withCores(descriptionIn(where, text), Number(cores))) };
}

/** Spreads the replicas across the network's sites, unless the network places each node itself. */
export function withReplicas(protocol: AnyProtocol, own: Settings, network: NetworkSpec): NetworkSpec {
  if (!hasDescription(protocol, own)) return network;
  const services = readServices(protocol.name, own.services);
  return placesItself(services, network) ? spreadReplicas(services, network) : network;
}

/** Replaces `zone=a`, `node=stock`, and `node=stock[1]` in a fault by the numbers of the nodes. */
export function withNodeNumbers(
  protocol: AnyProtocol,
  own: Settings,
  network: NetworkSpec,
  fault: string,
): string {
  if (!hasDescription(protocol, own)) return fault;
  const words = fault.trim().split(/\s+/);
  const option = (name: string): string | undefined =>
    words.find((word) => word.startsWith(`${name}=`))?.slice(name.length + 1);
  const zone = option("zone");
  const node = option("node") ?? "each";
  const isNamed = !/^(?:[\d,.]+%?|each|leader|random)$/.test(node);
  if (zone === undefined && !isNamed) return fault;
  const where = `--fault ${words[0]}`;
  if (!isNamed && node !== "each")
    throw new UsageError(`${where}: zone requires node to be a service, got ${node}`);
  const target = isNamed ? node : option("role");
  let nodes = target === undefined ? [...network.placement.keys()] : replicasOf(where, own.services, target);
  if (zone !== undefined) {
    const zones = protocol.deployment?.zones(own, network) ?? [];
    const known = [...new Set(zones.flatMap((one) => one ?? []))];
    if (!known.includes(zone)) throw unknownName(where, "zone", zone, known);
    nodes = nodes.filter((one) => zones[one] === zone);
    if (nodes.length === 0)
      throw new DomainError(`${where}: ${target} must have a replica in zone ${zone}, got none`);
  }
  return [...words.filter((word) => !/^(?:zone|node|role)=/.test(word)), `node=${nodes.join()}`].join(" ");
}

function replicasOf(where: string, description: string, target: string): number[] {
  const services = readServices("services", description);
  const [, name, replica] = /^(.*?)(?:\[(\d+)\])?$/.exec(target) as RegExpExecArray;
  const names = services.map((service) => service.name);
  const index = names.indexOf(name);
  if (index < 0) throw unknownName(where, "service", name, names);
  const first = firstNodes(services)[index];
  const { servers } = services[index];
  if (replica === undefined) return Array.from({ length: servers }, (_, i) => first + i);
  if (Number(replica) < servers) return [first + Number(replica)];
  throw new DomainError(
    `${where}: the replica of ${name} must be from 0 to ${servers - 1}, got ${show(target)}`,
  );
}
