/** Computes costs from measured usage. Studies, sizing, and day simulations all use `billOf`. */

import { HOURS_A_MONTH, type PriceSpec } from "../../core/spec/prices.ts";
import { realSites } from "../../core/spec/real-sites.ts";
import type { NodeId, SystemSpec } from "../../core/spec/system.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { counted, listed } from "../../core/words.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { serviceReplicas } from "../../simulation/deployment.ts";
import type { Batch } from "../../simulation/timed/batches.ts";

export const SECONDS_PER_MONTH = HOURS_A_MONTH * 3600;
const UNBILLED_ROLES: readonly (string | undefined)[] = ["client", "dispatcher", "router"];

/** A system's resource usage during a period. */
export interface Usage {
  readonly seconds: number;
  /** Mean size of an autoscaled fleet. If it is undefined or NaN, every billable machine is billed. */
  readonly serversInUse: number | undefined;
  /** Returns the mean number of an autoscaled service's replicas, or undefined. */
  readonly replicasOf?: (service: string) => number | undefined;
  /** Bytes sent between each pair of sites, as a matrix in row-major order. */
  readonly carried: ArrayLike<number>;
  readonly requests: number;
}

/** The cost of a `Usage`, in US dollars. */
export interface Bill {
  readonly machines: number;
  readonly total: number;
}

function unbilledNodes({ protocol, settings, network }: SystemSpec): NodeId[] {
  const { role, isBilled } = protocolNamed(protocol);
  return [...network.placement.keys()].filter((node) =>
    isBilled === undefined ? UNBILLED_ROLES.includes(role?.(node, settings)) : !isBilled(node, settings),
  );
}

/** Returns the number of billable machines. With an autoscaler, this is the maximum fleet size. */
export const pricedMachines = (system: SystemSpec): number =>
  system.network.placement.length - unbilledNodes(system).length;

/** Counts the billable machines of each role. */
export function billedRoles(system: SystemSpec): Map<string, number> {
  const { role } = protocolNamed(system.protocol);
  const unbilled = new Set(unbilledNodes(system));
  const counts = new Map<string, number>();
  for (const node of system.network.placement.keys()) {
    const name = role?.(node, system.settings) ?? "node";
    if (!unbilled.has(node)) counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return counts;
}

/** Returns the hourly price of `fleet` machines or, if roles have their own prices, of each role's machines. */
function fleetHour(system: SystemSpec, fleet: number, replicasOf?: Usage["replicasOf"]): number {
  const { machineHour = 0, roleHour } = system.prices ?? {};
  if (roleHour === undefined) return fleet * machineHour;
  return [...billedRoles(system)].reduce(
    (sum, [role, count]) => sum + (replicasOf?.(role) ?? count) * (roleHour[role] ?? machineHour),
    0,
  );
}

export const isAutoscaled = ({ protocol, settings }: SystemSpec): boolean =>
  (protocolNamed(protocol).adapts?.seconds(settings) ?? 0) > 0;

/** Returns the monthly cost of all billable machines in US dollars, or null for a system without prices. */
export const machineCost = (system: SystemSpec): number | null =>
  system.prices === undefined ? null : fleetHour(system, pricedMachines(system)) * HOURS_A_MONTH;

/** Computes the cost of a system's usage. A system without prices costs nothing. */
export function billOf(
  system: SystemSpec,
  { seconds, serversInUse, replicasOf, carried, requests }: Usage,
): Bill {
  const { perByte = [], request = 0 } = system.prices ?? {};
  const fleet =
    serversInUse === undefined || Number.isNaN(serversInUse) ? pricedMachines(system) : serversInUse;
  const machines = fleetHour(system, fleet, replicasOf) * (seconds / 3600);
  const traffic = perByte.flat().reduce((sum, price, pair) => sum + price * (carried[pair] ?? 0), 0);
  return { machines, total: machines + traffic + request * requests };
}

/** Extrapolates the cost of a run to a month. Returns no metrics for a system without prices. */
export function costsOf(
  system: SystemSpec,
  run: Pick<Batch, "seconds" | "throughput" | "carried" | "issued" | "own">,
): { readonly monthlyCost?: number; readonly costPerMillion?: number } {
  if (system.prices === undefined || !(run.seconds > 0)) return {};
  const runsPerMonth = SECONDS_PER_MONTH / run.seconds;
  const { total } = billOf(system, {
    seconds: SECONDS_PER_MONTH,
    serversInUse: run.own["serversInUse"],
    replicasOf: (service) => run.own[serviceReplicas(service)],
    carried: run.carried.map((bytes) => bytes * runsPerMonth),
    requests: run.issued * runsPerMonth,
  });
  return { monthlyCost: total, costPerMillion: (total / (run.throughput * SECONDS_PER_MONTH)) * 1e6 };
}

const rounded = (value: number, digits: number): number => Number(value.toPrecision(digits));

function trafficText({ trafficRates: rates = [] }: PriceSpec): string {
  if (rates.length === 0) return "traffic between sites";
  return `traffic between sites at ${rates.length === 1 ? rates[0] : `${rates[0]} to ${rates.at(-1)}`}`;
}

/**
 * Returns a sentence that lists the billed and unbilled items, or null for a system without prices.
 *
 * @param serversInUse the measured mean size of an autoscaled fleet
 */
export function billingSentence(system: SystemSpec, serversInUse = Number.NaN): string | null {
  const { prices, protocol, settings, network } = system;
  if (prices === undefined) return null;
  const fleet = Number.isNaN(serversInUse)
    ? counted(pricedMachines(system), "machine")
    : `an average of ${rounded(serversInUse, 3)} out of ${counted(pricedMachines(system), "autoscaled machine")}`;
  const hourly = (role: string): string => `$${rounded(prices.roleHour?.[role] ?? prices.machineHour, 6)}`;
  const byRole = (): string =>
    [...billedRoles(system).keys()].map((role) => `${role} ${hourly(role)}`).join(", ");
  const billed = [
    prices.roleHour === undefined ? `${fleet} at ${hourly("")} per hour` : `${fleet} (per hour: ${byRole()})`,
  ];
  const free: string[] = [];
  const others = unbilledNodes(system);
  if (others.length > 0) {
    const roles = new Set(others.flatMap((node) => protocolNamed(protocol).role?.(node, settings) ?? []));
    free.push(counted(others.length, "other node") + (roles.size === 0 ? "" : ` (${[...roles].join(", ")})`));
  }
  if (realSites(network).length === 1) {
    if (prices.perByte !== undefined) free.push("traffic, which stays within one site");
  } else if (prices.perByte === undefined) free.push("traffic between sites");
  else billed.push(trafficText(prices));
  if (prices.request !== undefined)
    billed.push(`requests at $${rounded(prices.request * 1e6, 6)} per million`);
  return `Billed: ${listed(billed)}${free.length === 0 ? "" : `, but not ${free.join(" or ")}`}.`;
}

/** Warns if a price is applied to a system whose speed was measured on particular hardware. */
export function hardwareWarnings({ prices, protocol, settings }: SystemSpec): Warning[] {
  const hardware = prices === undefined ? null : (protocolNamed(protocol).hardware?.(settings) ?? null);
  if (hardware === null) return [];
  const message = `each server is simulated as ${hardware}, regardless of the machine type that is priced`;
  return [warningOf("priced-hardware", message)];
}
