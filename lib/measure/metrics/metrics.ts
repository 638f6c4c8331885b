/**
 * Defines the metrics of a study, with their names and units, and parses references such as
 * `commitLatency.p99`.
 */

import { mapValues } from "../../core/collections/records.ts";
import { checkNames, DomainError, nearest, show, UsageError, unknownName } from "../../core/errors.ts";
import { GENERAL_NAMES, LATENCIES, RESPONSE_TIME, SCALARS, SHARES } from "../../core/general-metrics.ts";
import { synonym } from "../../core/name-hints.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { findProtocol, protocolIndex } from "../../protocols/index.ts";
import { ownProtocols } from "../../protocols/registry.ts";
import type { MetricSuffixes } from "../../protocols/settings/names.ts";
import {
  deploymentInfo,
  endpointLatency,
  endpointOfMeasure,
  isServiceUtilization,
} from "../../simulation/deployment.ts";
import { QUANTITY_SUFFIXES } from "../../simulation/processes/model.ts";
import { profileOf } from "../../simulation/profile.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { readRecoveryMetric, recoveryMetricInfo, timeName } from "../../simulation/recovery-metric-names.ts";
import { groupsOf, metricsOfGroup, readGroupMetric } from "../../simulation/request-groups.ts";
import { roleInfo, roleLatencies, roleOfMeasure } from "../../simulation/role-names.ts";
import { costsOf } from "../costs/run-cost.ts";
import { computedMetric, computedMetrics, simulatedMetrics } from "./computed-metrics.ts";
import { learnedMetrics, learnedPart } from "./learned-metrics.ts";
import { LOAD_METRICS, loadInfo } from "./load-metrics.ts";
import type { MeasuredPoint, Metric } from "./metric.ts";
import { readNode, requireClients, SAMPLED_TIME } from "./metric.ts";
import { readNodeSet } from "./node-sets.ts";
import { ownMetric } from "./own-metrics.ts";

export { GENERAL_NAMES, LATENCIES };

/** The metrics of load that an error lists. The names of the others are variants of these. */
const MAIN_LOADS = Object.keys(LOAD_METRICS).filter((name) => !/^(?:total|site|sent|received)|\./.test(name));

function requirePrices(where: string, points: readonly MeasuredPoint[]): void {
  if (points.every(({ system }) => system !== undefined && system.prices === undefined))
    throw new UsageError(
      `${where}: a cost needs prices; set price, as in price=0.1 for $0.10 per machine and hour`,
    );
}

/** Cost metrics, available if the system has prices. */
export const COSTS = {
  monthlyCost: {
    dimension: "one",
    title: "cost per month [$]",
    meaning:
      "US dollars per month for machines, inter-site traffic, and requests at this load, if the system has prices",
    better: "lower",
    source: "counters",
    of: (period) => costsOf(period.system, period).monthlyCost ?? Number.NaN,
    check: requirePrices,
  },
  costPerMillion: {
    dimension: "one",
    title: "cost per million requests [$]",
    meaning: "US dollars per million requests served, if the system has prices",
    better: "lower",
    followsRate: true,
    source: "counters",
    of: (period) => costsOf(period.system, period).costPerMillion ?? Number.NaN,
    check: requirePrices,
  },
} as const satisfies Readonly<Record<string, Metric>>;

/** Advice for a user who looks for the maximum throughput. */
export const CAPACITY_HINT = "measure=capacity finds the maximum throughput";

const OF_NODES_HINT =
  "utilization and the traffic of a node, such as sentDataRate or receivedBytesPerOperation, take (role=…) or (node=…)";

/** Metrics that need runs of their own, and so are measured only on request. */
const ON_REQUEST = {
  capacity: {
    dimension: "rate",
    title: "capacity",
    better: "higher",
    meaning:
      "highest sustained rate of successful operations, for the workload's mix of requests and clients",
    source: "run",
  },
} as const satisfies Readonly<Record<string, Metric>>;

export type LatencyName = keyof typeof LATENCIES;
export type ScalarName = keyof typeof SCALARS;
export type ShareName = keyof typeof SHARES;
export type MeasureName = LatencyName | ScalarName | ShareName;
/** A metric or one of its percentiles, such as `commitLatency.p99`. Editors complete the built-in names. */
export type MetricName =
  { [Name in keyof MetricSuffixes]: `${Name}${MetricSuffixes[Name]}` }[keyof MetricSuffixes] | (string & {});

export const LATENCY_NAMES = Object.keys(LATENCIES) as LatencyName[];
export const isLatency = (name: string): name is LatencyName => Object.hasOwn(LATENCIES, name);
export const SCALAR_NAMES = Object.keys(SCALARS) as ScalarName[];
export const SHARE_NAMES = Object.keys(SHARES) as ShareName[];
export const isScalar = (name: string): name is ScalarName => Object.hasOwn(SCALARS, name);
export const isRequestShare = (name: string): name is ShareName => Object.hasOwn(SHARES, name);

/** The metrics that every protocol has. */
const GENERAL: Readonly<Record<string, Metric>> = {
  ...mapValues(LATENCIES, (info): Metric => ({ ...info, ...SAMPLED_TIME })),
  ...mapValues(SCALARS, (info): Metric => ({ ...info, source: "counters" })),
  messagesPerOperation: {
    ...SCALARS.messagesPerOperation,
    source: "counters",
    check: (where, points) => requireClients(where, "messagesPerOperation", points),
  },
  ...mapValues(
    SHARES,
    (info): Metric => ({
      ...info,
      source: "counters",
      isShare: true,
      of: ({ outcomes }) => info.events(outcomes) / (outcomes.ok + outcomes.failed + outcomes.unanswered),
    }),
  ),
};

const declaredBy = new WeakMap<object, Readonly<Record<string, Metric>>>();

/** Returns the records of the metrics that a protocol declares. */
function declaredMetrics(protocol: AnyProtocol | undefined): Readonly<Record<string, Metric>> {
  if (protocol?.measures === undefined) return {};
  const { quantities } = profileOf(protocol);
  const known =
    declaredBy.get(protocol) ??
    mapValues(protocol.measures, (measure, name) => ownMetric(name, measure, quantities[name]));
  declaredBy.set(protocol, known);
  return known;
}

/** The metrics of all built-in protocols. If several of them use one name, the last definition wins. */
const PROTOCOL_METRICS: Readonly<Record<string, Metric>> = Object.assign(
  {},
  ...[...protocolIndex.values()].map(declaredMetrics),
);
/** All built-in metrics but those of load, with latencies first and protocol-specific metrics last. */
export const MEASURES: Readonly<Record<string, Metric>> = {
  ...GENERAL,
  ...COSTS,
  ...ON_REQUEST,
  ...PROTOCOL_METRICS,
};

const entryOf = (metrics: Readonly<Record<string, Metric>>, name: string): Metric | undefined =>
  Object.hasOwn(metrics, name) ? metrics[name] : undefined;

/** Returns the record of a metric that a protocol declares, or that its runs have reported. */
const ownMeasure = (protocol: string, name: string): Metric | undefined =>
  entryOf(learnedMetrics(protocol), name) ?? entryOf(declaredMetrics(findProtocol(protocol)), name);

/** Returns the metrics of the user's protocols that are in scope. */
const definedMeasures = (): Readonly<Record<string, Metric>> =>
  Object.assign({}, ...ownProtocols().map(({ protocol }) => declaredMetrics(protocol)), learnedMetrics());

/**
 * Returns the record of a metric. Definitions by the given protocols take precedence, because another protocol may use
 * the same name for something else. The record is undefined for a name that `readMetric` rejects.
 */
export const metricInfo = (name: string, protocols: readonly string[]): Metric =>
  computedMetric(name) ??
  protocols.flatMap((protocol) => ownMeasure(protocol, name) ?? [])[0] ??
  entryOf(MEASURES, name) ??
  entryOf(definedMeasures(), name) ??
  (patternedInfo(name) as Metric);

/** Returns the record of a metric whose name has a part of the user's, such as a node, a role, or an endpoint. */
function patternedInfo(name: string): Metric | undefined {
  const known = learnedPart(name) ?? (isLoad(name) ? loadInfo(name) : undefined) ?? groupInfo(name);
  if (known !== undefined) return known;
  const role = roleInfo(name);
  if (role !== undefined) return { ...role, ...SAMPLED_TIME };
  const deployed = deploymentInfo(name);
  if (deployed !== undefined)
    return {
      ...deployed,
      ...(endpointOfMeasure(name) === undefined ? { source: "counters" } : SAMPLED_TIME),
    };
  const recovery = recoveryMetricInfo(name);
  return recovery && { ...recovery, source: "run" };
}

function groupInfo(name: string): Metric | undefined {
  const { latency, label } = readGroupMetric(name) ?? {};
  if (latency === undefined) return undefined;
  if (latency === "fraction")
    return {
      dimension: "one",
      title: `fraction of ${label}`,
      meaning: `${label}: fraction of successful requests`,
      source: "counters",
      isShare: true,
    };
  const whole = GENERAL[latency];
  return { ...whole, title: `${whole.title} of ${label}`, meaning: `${label}: ${whole.meaning}` };
}

/** Whether a metric has quantiles. A user's metric may have them under the name of a shipped one that has none. */
export const hasQuantiles = (name: string): boolean =>
  !computedMetric(name) &&
  (metricInfo(name, [])?.hasQuantiles || entryOf(definedMeasures(), name)?.hasQuantiles) === true;

/**
 * Whether a metric is the fraction of trials in which an event occurred. The name may be unknown, because a design
 * decision can define metrics of its own.
 */
export const isCountedShare = (name: string, protocols: readonly string[]): boolean =>
  metricInfo(name, protocols)?.isShare === true;

/** Whether a metric is a utilization, or another fraction that is shown like one. */
export function isBusyShare(name: string, protocols: readonly string[]): boolean {
  const info = metricInfo(name, protocols);
  return Boolean(info?.isUtilization || info?.inPercent) || isServiceUtilization(name);
}

/** Whether text for people shows a metric in percent. */
export const isInPercent = (name: string, protocols: readonly string[]): boolean =>
  isCountedShare(name, protocols) || isBusyShare(name, protocols);

/** Lists the names of all metrics, with those of user-defined protocols last. */
export const metricNames = (): string[] => [
  ...new Set([
    ...Object.keys(MEASURES),
    ...Object.keys(definedMeasures()),
    ...Object.keys(LOAD_METRICS),
    ...(computedMetrics.value?.keys() ?? []),
  ]),
];

/** Returns true if there is at least one protocol and none of them commits anything. */
const commitsNothing = (protocols: readonly string[]): boolean =>
  protocols.length > 0 && protocols.every((name) => findProtocol(name)?.commits === false);

/**
 * Returns the phrase that metric titles use for the node whose utilization is reported. It is "the leader"
 * only for protocols that have one.
 */
function firstNode(protocols: readonly string[]): string {
  const [title, ...others] = new Set(protocols.map((name) => findProtocol(name)?.firstNodeTitle));
  if (title !== undefined && others.length === 0) return title;
  return commitsNothing(protocols) ? "the first node" : "the leader";
}

/**
 * Returns a metric's axis title for the given protocols. For example, `commitLatency` is "response time" for
 * a queue and "commit latency" for a log. If the protocols give different titles to a protocol-specific
 * metric, the titles are joined with "or".
 */
export function metricTitle(measure: string, protocols: readonly string[]): string {
  if (measure === "commitLatency") {
    const titles = new Set(protocols.map((name) => findProtocol(name)?.latencyTitle));
    const [title] = titles;
    if (titles.size === 1 && title !== undefined) return title;
    if (commitsNothing(protocols)) return RESPONSE_TIME.title;
  }
  const own = new Set(
    protocols.flatMap((protocol) => ownMeasure(protocol, measure) ?? []).map(({ title }) => title),
  );
  if (own.size > 1) return [...own].join(" or ");
  const { title } = metricInfo(measure, protocols);
  return protocols.length > 0 ? title.replace(/of the leader$/, `of ${firstNode(protocols)}`) : title;
}

/** Returns the title of a metric's mean, which says how it is averaged if that could be misread. */
export function meanTitle(measure: string, protocols: readonly string[]): string {
  const { meanWord } = metricInfo(measure, protocols);
  return `${meanWord ? `${meanWord} ` : ""}${metricTitle(measure, protocols)}`;
}

/**
 * Returns the title of a statistic, such as `99th percentile of response time`. A mean uses the metric's
 * title alone.
 */
export function statisticTitle(
  { measure, statistic }: MeasureReference,
  protocols: readonly string[],
): string {
  const title = metricTitle(measure, protocols);
  if (statistic === "mean") return meanTitle(measure, protocols);
  return statistic === "p50" ? `median of ${title}` : `${ordinal(statistic.slice(1))} percentile of ${title}`;
}

/** Formats an ordinal, such as `1st`, `99th`, or `99.9th`. */
function ordinal(number: string): string {
  const ending = /(?:^|[^1.])([123])$/.exec(number)?.[1];
  return `${number}${ending === undefined || number.includes(".") ? "th" : ["st", "nd", "rd"][Number(ending) - 1]}`;
}

/**
 * Formats a metric reference for display, such as `responseTime.p99` for a queue. Saved files use
 * `referenceText` instead.
 */
export function shownReference(reference: MeasureReference, protocols: readonly string[]): string {
  const own = reference.measure === "commitLatency" && commitsNothing(protocols);
  return referenceText(own ? { ...reference, measure: RESPONSE_TIME.name } : reference);
}

/** Whether only some shipped protocols have a metric. */
export const isProtocolMetric = (name: string): boolean =>
  Object.hasOwn(PROTOCOL_METRICS, name) && !(name in definedMeasures());

/** Lists the metrics that are specific to a protocol. */
export const ownMetricsOf = (protocol: string): string[] =>
  Object.keys(findProtocol(protocol)?.measures ?? {});

/** Returns a name without its maximum and its label. If the user has taken it, its variants are theirs too. */
const stemOf = (name: string): string => name.split(/[.(]/)[0];

/** Lists the metrics of load among some references, unless a protocol has its own of that name. */
export const loadAmong = (references: readonly MeasureReference[], protocol: string): string[] =>
  [...new Set(references.map(({ measure }) => measure))].filter(
    (name) => loadInfo(name) && !computedMetric(stemOf(name)) && !ownMeasure(protocol, stemOf(name)),
  );

/** Whether a name is a metric of load, and none of the user's own. */
export const isLoad = (name: string): boolean =>
  loadInfo(name) !== undefined && !computedMetric(stemOf(name)) && !(stemOf(name) in definedMeasures());

/** Lists the simulations of processes that report a metric, oldest first. */
export const ownersOf = (measure: string): string[] =>
  ownProtocols().flatMap(({ protocol }) =>
    !profileOf(protocol).hasUserHandlers && ownMeasure(protocol.name, measure) ? protocol.name : [],
  );

/** Whether a metric is a plain number of unknown unit, which a formula of any dimension may predict. */
export const isBare = (measure: string): boolean =>
  profileOf(findProtocol(ownersOf(measure).at(-1) ?? "")).quantities[measure]?.isBare === true;

/** Lists the metrics of a deployment's endpoints and services. */
export const deploymentMetrics = (system: SystemSpec | undefined): string[] =>
  system === undefined
    ? []
    : Object.keys(findProtocol(system.protocol)?.deployment?.measures(system.settings) ?? {});

/** Lists a protocol's metrics that are recovery conditions. */
export const momentsOf = (protocol: string): string[] =>
  Object.entries(findProtocol(protocol)?.measures ?? {}).flatMap(([name, { moment }]) =>
    moment === undefined ? [] : [name],
  );

/** Lists the recovery-time metrics that the given references depend on, without duplicates. */
export const momentsAmong = (references: readonly MeasureReference[]): string[] => [
  ...new Set(
    simulatedMetrics(references).flatMap(({ measure }) =>
      readRecoveryMetric(measure) === undefined ? [] : [timeName(measure)],
    ),
  ),
];

/** Lists the distinct protocols of the given rows or plans. */
export function protocolsOf(rows: readonly { readonly system: { readonly protocol: string } }[]): string[] {
  return [...new Set(rows.map((row) => row.system.protocol))];
}

/** A value for each metric. Protocol-specific metrics are present only at points that run that protocol. */
export type ByMeasure<T> = Readonly<Record<MeasureName, T> & Record<string, T>>;

/**
 * Rejects a metric that none of the protocols has, or the latency of a role that is in none of the workloads.
 * @throws UsageError that lists the available metrics
 */
export function refuseForeign(
  where: string,
  asked: readonly MeasureReference[],
  plans: readonly MeasuredPoint[],
): void {
  const references = simulatedMetrics(asked);
  const protocols = [...new Set(plans.map(({ protocol }) => protocol))];
  const ofRoles = references.some(({ measure }) => roleOfMeasure(measure) !== undefined);
  const ofGroup = references.find(({ measure }) => readGroupMetric(measure) !== undefined)?.measure;
  if (ofGroup !== undefined && plans[0]?.workload.by === undefined)
    throw new UsageError(
      `${where}: ${ofGroup} needs a sweep that is split with by, such as by=site or by=kind`,
    );
  const groups = ofGroup
    ? plans.flatMap(({ system, workload }) => (system ? groupsOf(system, workload) : []))
    : [];
  const available = [
    ...groups.flatMap(metricsOfGroup),
    ...groups.flatMap(({ label, values }) => (values.tag ? `fraction(${label})` : [])),
    ...protocols.flatMap(ownMetricsOf),
    ...(ofRoles ? plans.flatMap(({ workload }) => roleLatencies(workload.roles)) : []),
  ];
  const isNamed = references.some(
    ({ measure }) => deploymentInfo(measure) !== undefined || measure === "serversInUse",
  );
  const named = isNamed ? plans.flatMap(({ system }) => deploymentMetrics(system)) : [];
  const known = [
    ...GENERAL_NAMES,
    ...Object.keys({ ...COSTS, ...ON_REQUEST }),
    ...MAIN_LOADS,
    ...new Set([...available, ...named]),
  ];
  const endpoints = [...new Set(named.flatMap((name) => endpointOfMeasure(name) ?? []))];
  checkNames(
    where,
    "endpoint",
    references.flatMap(({ measure }) => endpointOfMeasure(measure) ?? []),
    endpoints,
  );
  refuseMeaningless(where, references, plans);
  for (const { measure } of references)
    if (!known.includes(measure) && (readRecoveryMetric(measure) ?? loadInfo(measure)) === undefined)
      throw unknownName(where, `metric of ${protocols.join(", ")}`, measure, known);
}

/** Rejects a metric that has a meaning at none of the points, such as a lag without a log. */
export function refuseMeaningless(
  where: string,
  references: readonly MeasureReference[],
  points: readonly MeasuredPoint[],
): void {
  const protocols = [...new Set(points.map(({ protocol }) => protocol))];
  for (const { measure } of simulatedMetrics(references))
    metricInfo(measure, protocols)?.check?.(where, points);
}

/** A reference to the mean or a quantile of a metric. */
export interface MeasureReference {
  readonly measure: string;
  /** `mean`, or the label of a quantile such as `p99`. */
  readonly statistic: string;
}

/** Returns the label of a quantile, such as `p50`, `p99`, or `p99.9`. */
export function quantileLabel(p: number): string {
  return `p${Number((100 * p).toPrecision(12))}`;
}

/**
 * Parses a quantile label such as `p99`. Returns undefined if the label is invalid or the quantile is not
 * strictly between 0 and 1.
 * @example quantileOfLabel("p50"); // => 0.5
 */
export function quantileOfLabel(label: string): number | undefined {
  const match = /^p(\d+(?:\.\d+)?)$/.exec(label);
  if (match === null) return undefined;
  const p = Number(match[1]) / 100;
  return p > 0 && p < 1 ? p : undefined;
}

/** Returns the metric's name in a reference such as `commitLatency.p99`. An endpoint's name may contain dots. */
export function metricIn(reference: string): string {
  const from = reference.lastIndexOf(")") + 1;
  const parts = reference.slice(from).split(".");
  const end = parts.findIndex((part, i) => i > 0 && !QUANTITY_SUFFIXES.some((one) => one === part));
  return end < 0 ? reference : reference.slice(0, from) + parts.slice(0, end).join(".");
}

/**
 * Parses a reference such as `commitLatency`, `commitLatency.mean`, or `commitLatency.p99`. `responseTime` is
 * an alias of `commitLatency`. `p99` is short for `commitLatency.p99`, and `GET /cart p99` for
 * `latency(GET /cart).p99`.
 * @throws UsageError if the metric is unknown
 * @throws DomainError if the argument is not a string or the metric has no such statistic
 */
export function readMetric(where: string, text: unknown): MeasureReference {
  if (typeof text !== "string")
    throw new DomainError(
      `${where}: measure must be a string such as "commitLatency.p99", got ${show(text)}`,
    );
  const [, endpoint, ofEndpoint] = /^(?!\w+\()(.*\S)\s+(mean|p[\d.]+)$/.exec(text) ?? [];
  if (endpoint !== undefined) return readMetric(where, `${endpointLatency(endpoint)}.${ofEndpoint}`);
  if (quantileOfLabel(text) !== undefined) return readMetric(where, `commitLatency.${text}`);
  // The label of a node follows the maximum, and precedes any other statistic.
  const ordered = text
    .replace(/^(\w+)(\(node=\d+\))\.max$/, "$1.max$2")
    .replace(/^(\w+)(\.(?:mean|p[\d.]+))(\(node=\d+\))$/, "$1$3$2");
  if (ordered !== text) return readMetric(where, ordered);
  const names = metricNames();
  // Only a level has a maximum.
  const written = metricIn(names.includes(text) ? text : text.replace(/\.max$/, ""));
  const measure = written === RESPONSE_TIME.name ? "commitLatency" : written;
  const statistic = written === text ? "mean" : text.slice(written.length + 1);
  const moment = readRecoveryMetric(measure);
  if (!names.includes(measure) && patternedInfo(measure) === undefined) {
    // Listing all protocol-specific metrics would fill a page, so list only the closest match.
    const own = Object.keys(profileOf(ownProtocols().at(-1)?.protocol).quantities);
    const known = [
      ...new Set([
        ...(own.length > 0 ? own : GENERAL_NAMES),
        "capacity",
        ...MAIN_LOADS,
        nearest(measure, names) ?? "capacity",
      ]),
    ];
    const error = unknownName(where, "metric", measure, known);
    if (readNodeSet(measure).stem !== measure) throw new UsageError(`${error.message}; ${OF_NODES_HINT}`);
    if (synonym(measure, known) !== "capacity") throw error;
    throw new UsageError(`${error.message}; ${CAPACITY_HINT}`);
  }
  if (statistic === "mean") return { measure, statistic };
  if (names.includes(`${readNode(measure).stem}.max`) && !hasQuantiles(measure))
    throw new DomainError(
      `${where}: statistic of ${measure} must be mean or max, got ${show(statistic)}${metricInfo(measure, [])?.watches === "lag" ? "; replicationDelay has percentiles" : ""}`,
    );
  if (!hasQuantiles(measure) && moment?.never !== false)
    throw new DomainError(
      `${where}: ${measure} has only one value per run, so it has no statistic ${show(statistic)}`,
    );
  const p = quantileOfLabel(statistic);
  if (p === undefined)
    throw new DomainError(
      `${where}: statistic of ${measure} must be mean or a percentile such as p99, got ${show(statistic)}`,
    );
  return { measure, statistic: quantileLabel(p) };
}

/** Formats a reference as `commitLatency` for a mean or `commitLatency.p99` for a quantile. */
export function referenceText({ measure, statistic }: MeasureReference): string {
  return statistic === "mean" ? measure : `${measure}.${statistic}`;
}
