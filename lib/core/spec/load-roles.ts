/** Workloads with several client roles, such as producers and consumers. */
import { type DistributionSpec, distributionFrom } from "../distributions.ts";
import { DomainError, show, UsageError } from "../errors.ts";
import type { ArrivalSpec, ClientSpec, RoleSpec, WorkloadSpec } from "./system.ts";
import { canonicalJson } from "./system.ts";

const WHERE = "workload.roles";

/** Combines one workload per role. The result's other fields describe the aggregate of all roles. */
export function roleLoad(given: Readonly<Record<string, WorkloadSpec>>): WorkloadSpec {
  const entries = given !== null && typeof given === "object" ? Object.entries(given) : [];
  if (entries.length === 0)
    throw new DomainError(
      `${WHERE}: roles must be an object such as { producers: workload.poisson(10) }, got ${show(given)}`,
    );
  for (const [name, load] of entries) checkRole(name, load);
  const roles = entries.map(([name, load]) => ({ name, load }));
  const [{ load: first }] = roles;
  for (const field of ["retry", "semantics"] as const) {
    const other = roles.find(({ load }) => canonicalJson(load[field]) !== canonicalJson(first[field]));
    if (other !== undefined)
      throw new UsageError(
        `${WHERE}: ${field} must be the same in every role, got ${show(first[field])} and ${show(other.load[field])}`,
      );
  }
  if (roles.length === 1) return { ...first, roles };
  return { ...aggregate(roles), roles };
}

/**
 * Applies `change` to a workload. If the workload has client roles, applies `change` to each role and
 * recomputes the combined workload.
 */
export const inEveryRole = (
  load: WorkloadSpec,
  change: (load: WorkloadSpec) => WorkloadSpec,
): WorkloadSpec =>
  load.roles === undefined
    ? change(load)
    : roleLoad(Object.fromEntries(load.roles.map((role) => [role.name, change(role.load)])));

function checkRole(name: string, load: WorkloadSpec): void {
  if (!/^[a-z][A-Za-z0-9]*$/.test(name))
    throw new DomainError(
      `${WHERE}: a role must have a name such as producers or slowReaders, got ${show(name)}`,
    );
  if (load === null || typeof load !== "object" || load.arrivals === undefined)
    throw new DomainError(
      `${WHERE}: ${name} must be a workload such as workload.poisson(10), got ${show(load)}`,
    );
  if (load.roles !== undefined)
    throw new UsageError(
      `${WHERE}: ${name} must be a workload without roles, got ${show(load.roles.map((r) => r.name))}`,
    );
}

/**
 * Weights the roles by arrival rate or, if all are closed-loop, by number of clients. The weights sum to 1.
 */
function weightsOf(roles: readonly RoleSpec[]): number[] {
  const rates = roles.map(({ load }) => ("rate" in load.arrivals ? load.arrivals.rate : 0));
  const counts = rates.some((rate) => rate > 0) ? rates : roles.map(({ load }) => usersOf(load));
  const sum = counts.reduce((all, count) => all + count, 0);
  return counts.map((count) => count / sum);
}

const usersOf = ({ arrivals }: WorkloadSpec): number => ("clients" in arrivals ? arrivals.clients : 0);

function aggregate(roles: readonly RoleSpec[]): WorkloadSpec {
  const loads = roles.map(({ load }) => load);
  const weights = weightsOf(roles);
  const popularity = loads.find((load) => load.popularity !== undefined)?.popularity;
  const steps = loads.flatMap(({ transactionSize }) => transactionSize ?? []);
  const { retry, semantics } = loads[0];
  const clients = loads.flatMap((load, role) =>
    load.clients.map(({ at, share }): ClientSpec => ({ at, share: share * weights[role] })),
  );
  return {
    arrivals: arrivalsOf(loads),
    payload: payloadOf(loads, weights),
    reads: loads.reduce((sum, { reads }, role) => sum + weights[role] * reads, 0),
    keys: Math.max(...loads.map(({ keys }) => keys)),
    ...(popularity === undefined ? {} : { popularity }),
    clients,
    // The combined workload has a timeout only if every role has a timeout.
    timeout: loads.some(({ timeout }) => timeout === null)
      ? null
      : Math.max(...loads.map(({ timeout }) => timeout ?? 0)),
    ...(retry === undefined ? {} : { retry }),
    ...(semantics === undefined ? {} : { semantics }),
    ...(steps.length === 0 ? {} : { transactionSize: Math.max(...steps) }),
  };
}

/**
 * Merges the arrival processes of several roles. The result is Poisson if all are Poisson, closed-loop if all
 * are closed-loop, and `mixed` otherwise.
 */
function arrivalsOf(loads: readonly WorkloadSpec[]): ArrivalSpec {
  const all = loads.map(({ arrivals }) => arrivals);
  const rate = all.reduce((sum, one) => sum + ("rate" in one ? one.rate : 0), 0);
  const clients = loads.reduce((sum, load) => sum + usersOf(load), 0);
  if (all.every(({ process }) => process === "poisson")) return { process: "poisson", rate };
  const [first] = all;
  if (first.process === "closed" && rate === 0) {
    const thinks = all.flatMap((one) =>
      one.process === "closed" ? [{ weight: one.clients, of: one.think }] : [],
    );
    return { process: "closed", clients, think: mergeDistributions(thinks) };
  }
  return { process: "mixed", rate, clients };
}

const payloadOf = (loads: readonly WorkloadSpec[], weights: readonly number[]): DistributionSpec =>
  mergeDistributions(loads.map(({ payload }, role) => ({ weight: weights[role], of: payload })));

/**
 * Merges weighted distributions into a mixture, ignoring those with zero weight. If the rest are all
 * identical, returns that distribution itself.
 */
function mergeDistributions(
  parts: readonly { readonly weight: number; readonly of: DistributionSpec }[],
): DistributionSpec {
  const counted = parts.filter(({ weight }) => weight > 0);
  const [{ of }] = counted;
  if (counted.every((part) => canonicalJson(part.of) === canonicalJson(of))) return of;
  return distributionFrom({ distribution: "mixture", parts: counted }).spec;
}
