/** What a study measures: names, units, and how a reference such as `commitLatency.p99` is read. */

import { DomainError, nearest, show, unknownName } from "../../core/errors.ts";
import { preferredName, storedKey } from "../../core/preferred-names.ts";
import type { WorkloadSpec } from "../../core/system.ts";
import type { Dimension } from "../../core/units.ts";
import { findProtocol, protocolIndex } from "../../protocols/index.ts";
import { ownProtocols } from "../../protocols/registry.ts";
import { momentInfo, readMomentName, timeName } from "../../simulation/moment-names.ts";
import { observedNames } from "../../simulation/observations.ts";
import type { OwnMeasure, TalliedMeasure } from "../../simulation/own-measures.ts";
import { roleInfo, roleLatencies, roleOfMeasure } from "../../simulation/role-names.ts";

/** One measure. */
export interface MeasureInfo {
  readonly dimension: Dimension;
  /** As on an axis. */
  readonly title: string;
  readonly meaning: string;
}

/** Latencies have a distribution: mean and quantiles. */
export const LATENCIES = {
  commitLatency: {
    dimension: "time",
    title: "commit latency",
    meaning:
      "time from a request's arrival at the node that serves it until that node answers; successful operations only",
  },
  clientLatency: {
    dimension: "time",
    title: "client latency",
    meaning:
      "time that a client waits: from sending the request until the answer arrives; successful operations only",
  },
} as const satisfies Readonly<Record<string, MeasureInfo>>;

/** One number a replication. */
export const SCALARS = {
  throughput: {
    dimension: "rate",
    title: "throughput",
    meaning: "successful operations per second, from the first measured one on",
  },
  cpuUtilisation: {
    dimension: "one",
    title: "CPU utilisation of the leader",
    meaning: "share of the measured time in which the first leader's processor was busy",
  },
  cpuUtilisationMax: {
    dimension: "one",
    title: "highest CPU utilisation",
    meaning: "the same, of the busiest node",
  },
  egressUtilisation: {
    dimension: "one",
    title: "egress utilisation of the leader",
    meaning: "share of the measured time in which the first leader's egress port was busy",
  },
  egressUtilisationMax: {
    dimension: "one",
    title: "highest egress utilisation",
    meaning: "the same, of the busiest node",
  },
  diskUtilisation: {
    dimension: "one",
    title: "disk utilisation of the leader",
    meaning: "share of the measured time in which the first leader's disk was busy",
  },
  diskUtilisationMax: {
    dimension: "one",
    title: "highest disk utilisation",
    meaning: "the same, of the busiest node",
  },
  messagesPerOperation: {
    dimension: "one",
    title: "messages per operation",
    meaning: "messages sent between nodes in the whole run, per operation issued",
  },
} as const satisfies Readonly<Record<string, MeasureInfo>>;

/** What became of the requests: a latency is of the answered ones alone. */
export const SHARES = {
  unansweredShare: {
    dimension: "one",
    title: "requests without an answer",
    meaning: "share of the measured requests that had no answer when the client gave up or the run ended",
  },
  failedShare: {
    dimension: "one",
    title: "requests refused or aborted",
    meaning: "share of the measured requests that were refused: nothing was changed",
  },
} as const satisfies Readonly<Record<string, MeasureInfo>>;

/** What a system with prices costs. */
export const COSTS = {
  monthlyCost: {
    dimension: "one",
    title: "cost per month [$]",
    meaning:
      "US dollars per month at this load, for a system with prices: machines, traffic between places, requests",
  },
  costPerMillion: {
    dimension: "one",
    title: "cost per million requests [$]",
    meaning: "the same per million answered requests",
  },
} as const satisfies Readonly<Record<string, MeasureInfo>>;

export type LatencyName = keyof typeof LATENCIES;
export type ScalarName = keyof typeof SCALARS;
export type ShareName = keyof typeof SHARES;
export type MeasureName = LatencyName | ScalarName | ShareName;

export const LATENCY_NAMES = Object.keys(LATENCIES) as LatencyName[];
export const SCALAR_NAMES = Object.keys(SCALARS) as ScalarName[];
export const SHARE_NAMES = Object.keys(SHARES) as ShareName[];
/** What protocols measure of their own; protocols that share a name mean the same by it. */
const OWN: Readonly<Record<string, MeasureInfo>> = Object.assign(
  {},
  ...[...protocolIndex.values()].map((protocol) => protocol.measures ?? {}),
);
/** Every measure, latencies first, those of single protocols last. */
export const MEASURES: Readonly<Record<MeasureName, MeasureInfo> & Record<string, MeasureInfo>> = {
  ...LATENCIES,
  ...SCALARS,
  ...SHARES,
  ...COSTS,
  ...OWN,
};
/**
 * What a measure is where these protocols ran: what they say of it themselves goes first, for another protocol may mean something
 * else by the same name. Also one that begins at a fault.
 */
export const measureInfo = (name: string, protocols: readonly string[] = []): MeasureInfo =>
  protocols.flatMap((protocol) => ownMeasure(protocol, name))[0] ??
  MEASURES[name] ??
  definedMeasures()[name] ??
  roleInfo(name) ??
  (momentInfo(name) as MeasureInfo);
const ownMeasure = (protocol: string, name: string): MeasureInfo[] => {
  const { measures = {} } = findProtocol(protocol) ?? {};
  return Object.hasOwn(measures, name) ? [measures[name]] : [];
};
/** Whether a measure has percentiles: latencies, those of roles too, and what protocols observe one by one. */
export const hasQuantiles = (name: string): boolean =>
  (LATENCY_NAMES as string[]).includes(name) ||
  roleOfMeasure(name) !== undefined ||
  observedMeasures().includes(name);
const observedMeasures = (): string[] =>
  [...protocolIndex.values(), ...ownProtocols().map(({ protocol }) => protocol)].flatMap(({ measures }) =>
    observedNames(measures),
  );
/** Whether a measure is, where these protocols ran, the share of some trials that had an event. */
export const isCountedShare = (name: string, protocols: readonly string[]): boolean =>
  (SHARE_NAMES as string[]).includes(name) ||
  // A decision has measures that no study knows.
  (
    (measureInfo(name, protocols) as Partial<OwnMeasure> | undefined)?.of as
      | Partial<TalliedMeasure>
      | undefined
  )?.isShare === true;
/** Every measure, those of protocols that users have defined last. */
export const measureNames = (): string[] => [
  ...new Set([...Object.keys(MEASURES), ...Object.keys(definedMeasures())]),
];
const definedMeasures = (): Readonly<Record<string, MeasureInfo>> =>
  Object.assign({}, ...ownProtocols().map(({ protocol }) => protocol.measures ?? {}));
/** Measures of every protocol. */
export const GENERAL_NAMES: readonly string[] = [...LATENCY_NAMES, ...SCALAR_NAMES, ...SHARE_NAMES];

/** What the commit latency is called where nothing is committed. */
const ANSWERED = { name: "responseTime", title: "response time" } as const;

/** Whether none of the protocols commits anything. */
const answersOnly = (protocols: readonly string[]): boolean =>
  protocols.length > 0 && protocols.every((name) => findProtocol(name)?.commits === false);

/** What titles call the first node of protocols without a leader. */
function firstNode(protocols: readonly string[]): string {
  if (protocols.every((name) => name === "balancer")) return "the load balancer";
  return answersOnly(protocols) ? "the first node" : "the leader";
}

/**
 * A measure in words, as on an axis, where these protocols ran: a queue has a response time, a log a commit latency. Protocols that mean
 * different things by one name are both quoted.
 */
export function measureTitle(measure: string, protocols: readonly string[]): string {
  if (measure === "commitLatency") {
    const said = new Set(protocols.map((name) => findProtocol(name)?.latencyTitle));
    const [title] = said;
    if (said.size === 1 && title !== undefined) return title;
    if (answersOnly(protocols)) return ANSWERED.title;
  }
  const own = new Set(
    protocols.flatMap((protocol) => ownMeasure(protocol, measure)).map(({ title }) => title),
  );
  if (own.size > 1) return [...own].join(" or ");
  const { title } = measureInfo(measure, protocols);
  return protocols.length > 0 ? title.replace(/of the leader$/, `of ${firstNode(protocols)}`) : title;
}

/** The same of one statistic: `99th percentile of response time`; a mean goes by the measure's name alone. */
export function statisticTitle(
  { measure, statistic }: MeasureReference,
  protocols: readonly string[],
): string {
  const title = measureTitle(measure, protocols);
  if (statistic === "mean") return title;
  return statistic === "p50" ? `median of ${title}` : `${ordinal(statistic.slice(1))} percentile of ${title}`;
}

/** `1st`, `99th`, `99.9th`. */
function ordinal(number: string): string {
  const ending = /(?:^|[^1.])([123])$/.exec(number)?.[1];
  return `${number}${ending === undefined || number.includes(".") ? "th" : ["st", "nd", "rd"][Number(ending) - 1]}`;
}

/** A reference as people read it where these protocols ran: `responseTime.p99` of a queue. Files keep `referenceText`. */
export function shownReference(reference: MeasureReference, protocols: readonly string[]): string {
  const own = reference.measure === "commitLatency" && answersOnly(protocols);
  const name = preferredName(findProtocol(protocols[0] ?? "")?.measures ?? {}, reference.measure);
  return referenceText({ ...reference, measure: own ? ANSWERED.name : name });
}

/** Names of a protocol's own measures. */
export const ownMeasuresOf = (protocol: string): string[] =>
  Object.keys(findProtocol(protocol)?.measures ?? {});

/** Names of the measures of a protocol that are moments. */
export const momentsOf = (protocol: string): string[] =>
  Object.entries(findProtocol(protocol)?.measures ?? {}).flatMap(([name, { moment }]) =>
    moment === undefined ? [] : [name],
  );

/** The moments after a fault among some measures, by the names of their times. */
export const momentsAmong = (references: readonly MeasureReference[]): string[] => [
  ...new Set(
    references.flatMap(({ measure }) => (readMomentName(measure) === undefined ? [] : [timeName(measure)])),
  ),
];

/** The protocols of some rows or plans. */
export function protocolsOf(rows: readonly { readonly system: { readonly protocol: string } }[]): string[] {
  return [...new Set(rows.map((row) => row.system.protocol))];
}

/** Something known of every measure; of a protocol's own only where that protocol runs. */
export type ByMeasure<T> = Readonly<Record<MeasureName, T> & Record<string, T>>;

/**
 * Refuses a measure that none of the protocols has, and the latency of a role that no load has.
 *
 * @throws UsageError with the measures that there are
 */
export function refuseForeign(
  where: string,
  references: readonly MeasureReference[],
  plans: readonly { readonly protocol: string; readonly workload: WorkloadSpec }[],
): void {
  const protocols = [...new Set(plans.map(({ protocol }) => protocol))];
  const ofRoles = references.some(({ measure }) => roleOfMeasure(measure) !== undefined);
  const had = [
    ...protocols.flatMap((name) => Object.keys(findProtocol(name)?.measures ?? {})),
    ...(ofRoles ? plans.flatMap(({ workload }) => roleLatencies(workload.roles)) : []),
  ];
  const known = [...GENERAL_NAMES, ...Object.keys(COSTS), ...new Set(had)];
  for (const { measure } of references)
    if (!known.includes(measure) && readMomentName(measure) === undefined)
      throw unknownName(where, `measure of ${protocols.join(", ")}`, measure, known);
}

/** A measure or one of its quantiles. */
export interface MeasureReference {
  readonly measure: string;
  /** `mean`, or the label of a quantile such as `p99`. */
  readonly statistic: string;
}

/**
 * The label of a quantile: `p50`, `p99`, `p99.9`.
 * @example quantileLabel(0.999); // => "p99.9"
 */
export function quantileLabel(p: number): string {
  return `p${Number((100 * p).toPrecision(12))}`;
}

/** The quantile that a label names, or `undefined` when it is no label. */
export function quantileOfLabel(label: string): number | undefined {
  const match = /^p(\d+(?:\.\d+)?)$/.exec(label);
  if (match === null) return undefined;
  const p = Number(match[1]) / 100;
  return p > 0 && p < 1 ? p : undefined;
}

/**
 * Reads `commitLatency`, `commitLatency.mean` or `commitLatency.p99`; `responseTime` is the same of what commits nothing.
 *
 * @throws UsageError for a measure or statistic that does not exist
 */
export function readMeasure(where: string, text: unknown): MeasureReference {
  if (typeof text !== "string")
    throw new DomainError(`${where}: measure must be a text such as "commitLatency.p99", got ${show(text)}`);
  const dot = text.indexOf(".");
  const written = dot < 0 ? text : text.slice(0, dot);
  const names = measureNames();
  const key = names.includes(written) ? written : storedKey(OWN, written);
  const measure = written === ANSWERED.name ? "commitLatency" : key;
  const statistic = dot < 0 ? "mean" : text.slice(dot + 1);
  const moment = readMomentName(measure);
  if (!names.includes(measure) && moment === undefined && roleOfMeasure(measure) === undefined) {
    // One of a protocol's own is named when it is meant; all of them would be a page.
    const meant = nearest(measure, names);
    const own = meant !== undefined && !GENERAL_NAMES.includes(meant) ? [meant] : [];
    throw unknownName(where, "measure", measure, [...GENERAL_NAMES, ...own]);
  }
  if (statistic === "mean") return { measure, statistic };
  if (!hasQuantiles(measure) && moment?.never !== false)
    throw new DomainError(`${where}: ${measure} has one number per run and no ${show(statistic)}`);
  const p = quantileOfLabel(statistic);
  if (p === undefined)
    throw new DomainError(
      `${where}: statistic of ${measure} must be mean or a percentile such as p99, got ${show(statistic)}`,
    );
  return { measure, statistic: quantileLabel(p) };
}

/** `commitLatency` for the mean, `commitLatency.p99` for a quantile. */
export function referenceText({ measure, statistic }: MeasureReference): string {
  return statistic === "mean" ? measure : `${measure}.${statistic}`;
}
