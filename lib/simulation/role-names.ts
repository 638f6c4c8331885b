/**
 * Names of the per-role latency metrics. For example, `latencyOfConsumers` is the latency of clients with the
 * role `consumers`.
 *
 * The name includes the role, so studies, tables, and stored results need no registry.
 */

import type { MetricInfo } from "../core/general-metrics.ts";
import type { RoleSpec } from "../core/spec/system.ts";

const PREFIX = "latencyOf";

/** Returns the name of a role's latency metric: `latencyOfConsumers` for `consumers`. */
export const roleLatency = (role: string): string => `${PREFIX}${role[0].toUpperCase()}${role.slice(1)}`;

/** Returns the names of the latency metrics that these roles add. */
export const roleLatencies = (roles: readonly RoleSpec[] = []): string[] =>
  roles.map(({ name }) => roleLatency(name));

/** Extracts the role from the name of a latency metric. Returns undefined for other metrics. */
export function roleOfMeasure(name: string): string | undefined {
  const [, first, rest] = /^latencyOf([A-Z])([A-Za-z0-9]*)$/.exec(name) ?? [];
  return first === undefined ? undefined : `${first.toLowerCase()}${rest}`;
}

/** Returns the description of a per-role latency metric, or undefined for other metrics. */
export function roleInfo(name: string): MetricInfo | undefined {
  const role = roleOfMeasure(name);
  if (role === undefined) return undefined;
  return {
    dimension: "time",
    title: `latency of ${role}`,
    better: "lower",
    meaning: `time that clients with the role ${role} wait for a reply; successful operations only`,
  };
}
