/**
 * Splits requests into groups by client site, kind of operation, client role, or tag.
 *
 * The name of a group's metric includes the group, as in `clientLatency(Tokyo reads)`, so tables and stored
 * results need no registry.
 */

import { UsageError } from "../core/errors.ts";
import type { Grouping, SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import type { AnyProtocol } from "./protocol.ts";

export interface RequestGroup {
  /** The group's name in metrics, such as `Tokyo reads`. */
  readonly label: string;
  /** The group's value for each grouping, such as `{ site: "Tokyo", kind: "reads" }`. */
  readonly values: Readonly<Record<string, string>>;
}

/** Returns the name of a group's latency metric. */
export const groupMetric = (latency: string, label: string): string => `${latency}(${label})`;

/** Parses the name of a group's latency or `fraction` of the requests. Returns undefined for other metrics. */
export function readGroupMetric(
  name: string,
): { readonly latency: string; readonly label: string } | undefined {
  const [, latency, label] = /^(clientLatency|commitLatency|fraction)\((.+)\)$/s.exec(name) ?? [];
  return latency === undefined ? undefined : { latency, label };
}

/** Names a client location. Clients on a node belong to its site, unless the network has only one. */
function siteOf({ network: { sites, placement } }: SystemSpec, at: string): string {
  const node = /^node (\d+)$/.exec(at)?.[1];
  return (node !== undefined && sites.length > 1 && sites[placement[Number(node)]]) || at;
}

/**
 * Returns the group of the reads and then of the writes of each client location, once for each tag. An entry is
 * null if the location sends no such requests. The list is empty unless the workload is split.
 */
export function groupsByLocation(system: SystemSpec, workload: WorkloadSpec): (RequestGroup | null)[] {
  const { by, tags = [""], roles = [{ name: "", load: workload }] } = workload;
  if (by === undefined) return [];
  return roles.flatMap(({ name: role, load }) =>
    load.clients.flatMap(({ at }) =>
      Object.entries({ reads: load.reads, writes: 1 - load.reads }).flatMap(([kind, fraction]) =>
        tags.map((tag) => {
          const all: Record<Grouping, string> = { site: siteOf(system, at), kind, role, tag };
          const values = Object.fromEntries(by.map((name) => [name, all[name]]));
          return fraction === 0 ? null : { label: Object.values(values).join(" "), values };
        }),
      ),
    ),
  );
}

/** Lists the distinct groups of a workload. */
export const groupsOf = (system: SystemSpec, workload: WorkloadSpec): RequestGroup[] => [
  ...new Map(
    groupsByLocation(system, workload).flatMap((one) => (one ? [[one.label, one] as const] : [])),
  ).values(),
];

/** Returns the names of a group's client latency and commit latency. */
export const metricsOfGroup = ({ label }: RequestGroup): string[] => [
  groupMetric("clientLatency", label),
  groupMetric("commitLatency", label),
];

/** Returns the position of a tag among those that the protocol declares. */
export function tagIndex({ name, tags = [] }: Pick<AnyProtocol, "name" | "tags">, tag: string): number {
  if (!tags.includes(tag)) throw new UsageError(`${name}: tag "${tag}" must be listed in the field tags`);
  return tags.indexOf(tag);
}

/** Lists the groups whose fraction of the requests is a result. Only tags are chosen by the protocol. */
export const countedGroups = (system: SystemSpec, workload: WorkloadSpec): string[] =>
  (workload.tags?.length ?? 0) > 1 ? groupsOf(system, workload).map(({ label }) => label) : [];
