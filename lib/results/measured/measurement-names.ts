/** Recognizes the parameters, metrics, and units that the headers of result tables name. */
import { namesRequestRate, rateHeading, rateUnit } from "../../core/rates.ts";
import { type Dimension, parseQuantity, SI_UNIT } from "../../core/units.ts";
import {
  hasQuantiles,
  LATENCY_NAMES,
  metricTitle,
  quantileOfLabel,
  referenceText,
  shownReference,
} from "../../measure/metrics/metrics.ts";
import type { MeasuredScope } from "./measurement-columns.ts";
import type { Group } from "./measurement-groups.ts";

/** The columns that describe a measurement's uncertainty, with the words that name them. */
const SPREADS = {
  low: /\b(?:ci(?: ?95)? )?(?:low|lower|lo)(?: bound)?(?: ci)?\b/,
  high: /\b(?:ci(?: ?95)? )?(?:high|upper|hi)(?: bound)?(?: ci)?\b/,
  stderr: /\b(?:std ?err(?:or)?|standard error|sem?)\b/,
  stddev: /\b(?:std ?dev|stdev|standard deviation|std|sd)\b/,
  halfWidth: /±|\b(?:(?:95 )?ci(?: ?95)?|half ?width|margin)\b|(?<=\S )err(?:or)?$/,
  count: /\b(?:n|count|runs|samples|trials|repetitions)$/,
} as const;
export type Spread = keyof typeof SPREADS;

/** Names of a column that only numbers the repetitions of a point. */
const REPETITION = /^(?:run|trial|rep|repeat|repetition|iteration|seed)(?: (?:id|no|number))?$/;

const UNIT_SPELLINGS: readonly (readonly [RegExp, string])[] = [
  [/^(?:s|secs?|seconds?)$/i, "s"],
  [/^(?:ms|msecs?|millis|milliseconds?)$/i, "ms"],
  [/^(?:[uµμ]s|usecs?|micros|microseconds?)$/i, "us"],
  [/^(?:ns|nsecs?|nanos|nanoseconds?)$/i, "ns"],
  [/^bytes?$/i, "B"],
  [/^(?:percent|pct)$/i, "%"],
];

/** Returns Protolab's spelling of a unit, such as `ms` for `msec`. */
export const unitSpelled = (text: string): string =>
  UNIT_SPELLINGS.find(([pattern]) => pattern.test(text))?.[1] ?? text;

/** Returns the size of a unit in SI units, or NaN if it is not a unit of that dimension. */
export function unitSize(text: string, dimension: Dimension): number {
  const { scale = 1, period } = rateUnit(text) ?? {};
  // A factor alone, such as `x1000`, scales a count. A rate is per second unless it states a period.
  if (period === undefined && scale !== 1) return ["one", "rate"].includes(dimension) ? scale : Number.NaN;
  if (dimension === "rate" && (period !== undefined || /^ops$/i.test(text))) return scale / (period ?? 1);
  try {
    return parseQuantity("", `1 ${unitSpelled(text)}`, dimension);
  } catch {
    return Number.NaN;
  }
}

const isUnit = (text: string): boolean =>
  (Object.keys(SI_UNIT) as Dimension[]).some((dimension) => unitSize(text, dimension) > 0);

/** The outer keys of flattened JSON that do not change what a column means, as in `output.latency.median_ms`. */
const CONTAINERS = /^(?:(?:input|output|result|metric|stat|param|setting)s?\.|(?:summary|config|data)\.)+/i;

/** Splits a header such as `latency (ms)`, `p99_ms`, or `latencyMs` into a name and a unit. */
export function nameAndUnit(written: string): readonly [name: string, unit?: string] {
  const header = written.replace(CONTAINERS, "");
  const rate = rateHeading(header);
  // A unit of rate alone, such as `ktps`, names the throughput. `ops` alone may be a count.
  if (namesRequestRate(header)) return ["throughput", rate.unit as string];
  const plain = nameAndPlainUnit(header);
  const isOther = plain[1] !== undefined && rateUnit(plain[1]) === undefined;
  // In `errors/s`, the slash belongs to the name of what is counted.
  const isCounted =
    /^[^([]*\//.test(header) && rate.unit?.startsWith("1/") && !/throughput|tput|rate|load/i.test(rate.name);
  const isSplit = rate.unit !== undefined && rate.name !== "" && rate.unknown === undefined;
  return isSplit && !isOther && !isCounted ? [rate.name, rate.unit] : plain;
}

/** Splits off a unit that is in one piece, in brackets or at the end. */
function nameAndPlainUnit(header: string): readonly [name: string, unit?: string] {
  const bracketed = [...header.matchAll(/[([]\s*(?:in )?([^()[\]]+?)\s*[)\]]/g)].find(([, unit]) =>
    isUnit(unit),
  );
  if (bracketed !== undefined) return [header.replace(bracketed[0], " "), unitSpelled(bracketed[1])];
  for (const { 0: gap, index = 0 } of header.matchAll(/[\s_-]+(?:in[\s_]+)?|(?<=[a-z\d])(?=[A-Z])/g)) {
    const unit = header.slice(index + gap.length);
    // `min` names a minimum more often than minutes.
    if (index > 0 && /^(?!min$)[^\d]/.test(unit) && isUnit(unit))
      return [header.slice(0, index), unitSpelled(unit)];
  }
  return [header];
}

/** Matches `99%` and `99th %ile`, but not `95% CI`. Lower percentages more often name a workload. */
const PERCENTAGE =
  /(?<![\d.])p?([5-9]\d(?:\.\d+)?)(?:th)?[ _]?%(?:-?t?ile)?(?![ _]?(?:ci|conf|low|high|upper))/gi;

/** Normalizes a name to lowercase words, so that `commitLatency.p99` equals `Commit latency p99`. */
export const words = (name: string): string =>
  name
    .replace(PERCENTAGE, " p$1 ")
    .replace(/\+\/?-|±/g, " ± ")
    .replace(/(\p{Ll})(\p{Lu})/gu, "$1 $2")
    .toLowerCase()
    .replace(/utilisation/g, "utilization")
    .replace(/(?<=p\d\d)_(?=\d)/g, ".")
    .replace(/(?<!\d)\.|\.(?!\d)|[^\p{L}\p{N}.±]/gu, " ")
    .replace(/\s+/g, " ")
    .trim();

export const key = (name: string): string => words(name).replaceAll(" ", "");

/** Splits normalized words into a metric's name and the statistic that they mention, if any. */
function nameAndStatistic(text: string): readonly [name: string, statistic?: string] {
  const found =
    /\b(?:(mean|avg|average)|(median|med)|(?:t?p|pct|perc|percentile) ?([\d.]+)|([\d.]+) ?(?:th|st|nd|rd|p|pct|percentile)(?: percentile)?)(?: of)?\b/.exec(
      text.replace(/\b(lat|latency) ?(50|9\d[\d.]*)$/, "$1 p$2"),
    );
  if (found === null) return [text];
  // `p999` is the usual short form of p99.9.
  const percent = (found[3] ?? found[4] ?? "50").replace(/^99(?=9+$)/, "99.");
  return [found.input.replace(found[0], " "), found[1] === undefined ? `p${Number(percent)}` : "mean"];
}

/** Other names of metrics, without spaces. */
const METRIC_ALIASES: Readonly<Record<string, RegExp>> = {
  throughput: /^(?:total|overall|achieved|actual)?(?:throughput|tput|thpt|thrpt|thru?put|xput|goodput)$/,
  clientLatency: /^(?:e2e|endtoend)lat(?:ency)?$/,
};

/** Returns true for a name of the highest throughput, such as `max throughput` or `tput_peak`. */
export function isPeak(name: string): boolean {
  const rest = words(name).replace(/\b(?:max|maximum|peak|saturation|saturated)\b(?: sustain\w+)?/, "");
  return (
    key(name) === "capacity" ||
    (rest !== words(name) &&
      (key(rest) === "" || METRIC_ALIASES.throughput.test(key(rest)) || namesRequestRate(rest)))
  );
}

/** Returns the metrics that a name can mean. `latency`, or a percentile alone, means the study's latency. */
function metricsNamed(scope: MeasuredScope, text: string): string[] {
  if (isPeak(text)) return scope.metrics.filter((metric) => metric === "capacity");
  const [name, statistic = "mean"] = nameAndStatistic(text);
  const { protocols, metrics: known } = scope;
  const spellings = (measure: string): string[] => [
    measure,
    shownReference({ measure, statistic: "mean" }, protocols),
    metricTitle(measure, protocols),
  ];
  let found = known.filter((measure) => spellings(measure).some((spelling) => key(spelling) === key(name)));
  if (found.length === 0)
    found = Object.keys(METRIC_ALIASES).filter((one) => METRIC_ALIASES[one].test(key(name)));
  if (found.length === 0 && text !== "" && /^(?:latency|lat|responsetime)?$/.test(key(name))) {
    const studied = LATENCY_NAMES.filter((one) => scope.main.some(({ measure }) => measure === one));
    found = studied.length > 0 ? studied : LATENCY_NAMES;
  }
  return found
    .filter(
      (measure) =>
        statistic === "mean" || (hasQuantiles(measure) && quantileOfLabel(statistic) !== undefined),
    )
    .map((measure) => referenceText({ measure, statistic }));
}

/** A column's content. A name such as `latency` can mean several metrics, and a spread may name none. */
export interface Meaning {
  readonly parameter?: string;
  readonly metrics: readonly string[];
  readonly spread?: Spread;
  readonly unit: string | undefined;
  /** The only requests that the column describes. */
  readonly group?: Group;
}

/** Returns true if a header that names no metric may hold a throughput, as `put/s` or `write_tput` may. */
export const resemblesThroughput = (header: string): boolean =>
  /throughput|(?<!ou)tput/i.test(header) || rateHeading(header).period !== undefined;

/** Returns true for a column that only numbers the repetitions of a point. */
export const isRepetition = (header: string): boolean => REPETITION.test(words(nameAndUnit(header)[0]));

/** Returns a column's meaning, or undefined if it names nothing in the study. */
export function meaningOf(scope: MeasuredScope, header: string): Meaning | undefined {
  const parameters = [...scope.swept.keys()];
  if (parameters.includes(header)) return { parameter: header, metrics: [], unit: undefined };
  for (const [name, unit] of [nameAndUnit(header), [header]]) {
    const parameter = parameters.find((p) => p === name) ?? parameters.find((p) => key(p) === key(name));
    if (parameter !== undefined) return { parameter, metrics: [], unit };
    const rest = nameAndStatistic(words(name))[0].trim();
    // The unit of `average QPS` is all that names its metric.
    const isRate =
      unit !== undefined &&
      unitSize(unit, "rate") > 0 &&
      (rest === "" || (/^(?:total|overall|achieved|actual)$/.test(rest) && namesRequestRate(unit)));
    const metrics = metricsNamed(scope, words(isRate ? `${name} throughput` : name));
    // A throughput in MB/s is not a request rate.
    if (["throughput", "capacity"].includes(metrics[0]) && Number.isNaN(unitSize(unit ?? "1/s", "rate")))
      return undefined;
    if (metrics.length > 0) return { metrics, unit };
  }
  const [name, unit] = nameAndUnit(header);
  const text = words(name);
  // Without a unit, `error` could also count failed requests.
  if (unit !== undefined && unit !== "%" && /^err(?:or)?$/.test(text))
    return { spread: "halfWidth", metrics: [], unit };
  for (const [spread, pattern] of Object.entries(SPREADS) as [Spread, RegExp][]) {
    if (!pattern.test(text)) continue;
    const rest = text.replace(pattern, " ").trim();
    // The unit can also precede the spread, as in `latency_ms_stddev`.
    const [inner, innerUnit] = nameAndUnit(rest);
    const metrics = metricsNamed(scope, rest === "" && namesRequestRate(unit ?? "") ? "throughput" : inner);
    if (rest === "" || metrics.length > 0) return { spread, metrics, unit: unit ?? innerUnit };
  }
  return undefined;
}

/** Groups of names that result tables use for the same parameter, without spaces and most specific first. */
const SYNONYMS: readonly (readonly string[])[] = [
  ["system", "protocol", "proto", "algorithm", "algo", "alg"],
  ["clients", "client", "concurrency", "users", "vus", "connections", "threads"],
  ["nodes", "replicas", "servers", "clustersize"],
  ["rate", "offeredload", "offeredrate", "targetrate", "inputrate", "requestrate", "arrivalrate", "load"],
  ["payload", "payloadsize", "valuesize", "requestsize"],
];

/** The settings that say how much load the clients offer. */
export const LOADS: readonly string[] = ["rate", "load", "users", "arrivals"];

/** Returns true if a parameter's values are numbers of closed-loop clients, such as `closed:8`. */
export const countsClients = (scope: MeasuredScope, parameter: string): boolean =>
  scope.swept.get(parameter)?.some((value) => /^closed:\d+$/.test(String(value))) ?? false;

/** Returns the index of the header that is another name for a parameter, or -1. */
export function synonymOf(scope: MeasuredScope, parameter: string, headers: readonly string[]): number {
  const own = countsClients(scope, parameter) ? "clients" : key(parameter);
  const isFraction = parameter === "load" && scope.cases.values().next().value?.workload.load !== undefined;
  const group = isFraction ? ["offeredload"] : SYNONYMS.find((synonyms) => synonyms.includes(own));
  if (group === undefined) return -1;
  const names = headers.map((header) =>
    words(nameAndUnit(header)[0])
      .replace(
        /^(?:n|num|number of|total) ?(?=client|node|replica|server|thread)| (?:count|num|number)$/g,
        "",
      )
      .replaceAll(" ", ""),
  );
  return group.map((synonym) => names.indexOf(synonym)).find((index) => index >= 0) ?? -1;
}
