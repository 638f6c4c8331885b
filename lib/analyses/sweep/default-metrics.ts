/** Chooses a study's main metrics when the user names none. */

import { meanOf } from "../../core/distributions.ts";
import { UsageError } from "../../core/errors.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { CompareSpec } from "../../measure/comparison/comparison.ts";
import { declaredColumns, simulatedMetrics } from "../../measure/metrics/computed-metrics.ts";
import {
  deploymentMetrics,
  isLatency,
  type MeasureReference,
  momentsOf,
  ownMetricsOf,
  referenceText,
  shownReference,
} from "../../measure/metrics/metrics.ts";
import type { PointBuilder } from "../../measure/planning/plan.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { findProtocol, protocolNamed } from "../../protocols/index.ts";
import { ownProtocols } from "../../protocols/registry.ts";
import { endpointOfMeasure } from "../../simulation/deployment.ts";
import { profileOf } from "../../simulation/profile.ts";
import { roleLatencies } from "../../simulation/role-names.ts";
import { placeOf } from "../../simulation/timed/clients/clients.ts";

const COMMIT = { measure: "commitLatency", statistic: "mean" } as const;
const CLIENT = { measure: "clientLatency", statistic: "mean" } as const;

/**
 * Returns the default metric for a study without a workload: the time to the protocol's first recovery
 * condition, or else its first protocol-specific metric.
 */
export function defaultMetricsWithoutWorkload(protocol: string): MeasureReference[] {
  const first =
    profileOf(findProtocol(protocol)).main ?? [...momentsOf(protocol), ...ownMetricsOf(protocol)][0];
  return first === undefined ? [] : [{ measure: first, statistic: "mean" }];
}

/** Returns the first quantity that processes report, or nothing if the response time or a protocol's metric leads. */
export function mainQuantityOf<P>(study: {
  points(): P[];
  systemAt(point: P): SystemSpec;
}): MeasureReference[] {
  if (!ownProtocols().some(({ protocol }) => profileOf(protocol).main)) return [];
  const [point] = study.points();
  const { main } = profileOf(point && findProtocol(study.systemAt(point).protocol));
  return main === undefined ? [] : [{ measure: main, statistic: "mean" }];
}

/** Returns the metric that an analysis of some systems is about by default, which is the first one in their table. */
export function mainMetricOf(systems: readonly SystemSpec[], workload: WorkloadSpec): string {
  const column = declaredColumns().at(-1);
  if (column !== undefined) return column.name;
  const [first, ...others] = systems.map(({ protocol }) => profileOf(findProtocol(protocol)));
  if (!hasClients(workload))
    return defaultMetricsWithoutWorkload(systems[0].protocol)[0]?.measure ?? CLIENT.measure;
  const { main } = first;
  return main !== undefined && others.every(({ quantities }) => main in quantities) ? main : CLIENT.measure;
}

/** Rejects a metric of requests in an analysis of a system that gets none. */
export function requireSamples(
  where: string,
  references: readonly MeasureReference[],
  { system, workload }: { readonly system: SystemSpec; readonly workload: WorkloadSpec },
): void {
  const empty = simulatedMetrics(references).find(
    ({ measure }) => isLatency(measure) || measure === "throughput",
  );
  if (empty === undefined || hasClients(workload)) return;
  const [own] = defaultMetricsWithoutWorkload(system.protocol);
  throw new UsageError(
    `${where}: ${system.protocol} gets no requests, so it has no ${shownReference(empty, [system.protocol])}${own ? `; name a quantity, such as ${own.measure}` : ""}`,
  );
}

/**
 * Returns the default metric for a study with a workload, which is normally the commit latency. If the study
 * is compared with models and no model predicts the commit latency, the default is the first metric that the
 * models do predict.
 */
export function defaultMetricsWithWorkload(compared: readonly CompareSpec[]): MeasureReference[] {
  const predicted = compared.flatMap((spec) => spec.map.map(({ reference }) => reference));
  // A user's own equations state the question.
  if (compared.length > 0 && compared.every(({ model }) => model.text !== undefined))
    return [...new Map(predicted.map((one) => [referenceText(one), one])).values()];
  const isPredicted = predicted.some((reference) => referenceText(reference) === COMMIT.measure);
  return predicted.length === 0 || isPredicted ? [COMMIT] : [predicted[0]];
}

/** Returns whether any client sends its requests to a node other than the one it is colocated with. */
function hasRemoteClients(system: SystemSpec, { clients }: WorkloadSpec): boolean {
  const { entry } = protocolNamed(system.protocol);
  return clients.some(({ at, share }) => {
    const { colocated, target } = placeOf(system, at, entry);
    return share > 0 && colocated !== target;
  });
}

/** Whether software adds a delay to requests, which the commit latency omits. */
const delaysRequests = ({ cpu }: SystemSpec): boolean =>
  [cpu.requestDelay, cpu.readDelay].some((delay) => delay !== undefined && meanOf(delay) > 0);

/**
 * Maximum number of a sweep's points to inspect for clients that are not colocated with their target node. A
 * sample of points is enough, because the parameters that place clients or leaders take few distinct values.
 */
const MAX_POINTS_CHECKED = 100;
/** Largest number of endpoints whose latencies are among the default metrics. */
const MAX_ENDPOINTS_SHOWN = 6;

/**
 * Extends the default metrics with client-side latencies.
 *
 * If clients are remote, read through a link, or software delays their requests, they wait longer than the commit takes, so the client
 * latency goes first. If the workload has several roles, or the system has a few endpoints, the latency of each is appended. If no point has
 * clients, the protocol's own metric replaces the latencies.
 *
 * @param isFree whether the client latency also goes first for several protocols, which end the commit latency at
 *   different points, and for faults, because the commit latency omits the attempts that failed
 */
export function withClientLatencies(
  defaults: readonly MeasureReference[],
  plans: readonly { readonly system: SystemSpec; readonly workload: WorkloadSpec }[],
  isFree = false,
): readonly MeasureReference[] {
  if (!defaults.includes(COMMIT)) return defaults;
  if (plans.length > 0 && !plans.some(({ workload }) => hasClients(workload))) {
    const own = defaultMetricsWithoutWorkload(plans[0].system.protocol);
    if (own.length > 0) return own;
  }
  if (plans[0]?.workload.by !== undefined) return [CLIENT];
  const roles = roleLatencies(plans[0]?.workload.roles);
  const [first, last] = [plans[0], plans[plans.length - 1]].map((plan) => deploymentMetrics(plan?.system));
  const endpoints = first.filter((name) => endpointOfMeasure(name) !== undefined && last.includes(name));
  const parts = [roles, endpoints.length > MAX_ENDPOINTS_SHOWN ? [] : endpoints].filter(
    ({ length }) => length > 1,
  );
  const perRole = parts.flat().map((measure) => ({ measure, statistic: "mean" }));
  const measures = [...defaults, ...perRole];
  const stride = Math.ceil(plans.length / MAX_POINTS_CHECKED);
  const waitsLonger = plans.some((plan, i) => i % stride === 0 && clientsWaitLonger(plan));
  const differs =
    isFree &&
    // The commit latency omits the attempts before a retry.
    plans.some(
      ({ system, workload }) =>
        system.protocol !== plans[0].system.protocol || system.faults?.length || workload.retry,
    );
  return waitsLonger || differs ? [CLIENT, ...measures] : measures;
}

/**
 * Returns whether the client latency of these systems is their response time. Distant clients, faults, and retries
 * make the two differ. So may a commit, which can come before the reply.
 */
export const hasOneLatency = (cases: Parameters<typeof withClientLatencies>[1]): boolean =>
  cases.every((one) => !withClientLatencies([COMMIT], [one], true).includes(CLIENT)) &&
  cases.every(({ system }) => findProtocol(system.protocol)?.commits === false);

/** Returns the metric under whose name text shows a result. Its key in JSON stays `reference`. */
export const namedMetric = (reference: MeasureReference, isOneLatency = false): MeasureReference =>
  isOneLatency && reference.measure === CLIENT.measure
    ? { ...reference, measure: COMMIT.measure }
    : reference;

/** Returns false for an unknown client location. The run reports that error later, along with the point. */
function clientsWaitLonger({
  system,
  workload,
}: {
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
}): boolean {
  try {
    const waitsForValues = workload.readsCrossLink === true && system.network.egress !== null;
    return delaysRequests(system) || waitsForValues || hasRemoteClients(system, workload);
  } catch {
    return false;
  }
}

/** Returns the recovery time after the first fault that can stop the service, if a point has clients and such a fault. */
export function outageMetrics(builder: PointBuilder, point: PointShape | undefined): string[] {
  if (point === undefined) return [];
  const kind = builder
    .system(point)
    .faults?.find(({ fault, when }) => OUTAGES.includes(fault) && !("at" in when && when.at === 0))?.fault;
  const workload = builder.workload(point);
  if (kind === undefined || !hasClients(workload)) return [];
  return [`everyoneServedAfter${kind[0].toUpperCase()}${kind.slice(1)}`];
}

const OUTAGES: readonly string[] = ["crash", "pause", "partition", "cut", "isolation"];
