/**
 * Protocol-specific metrics, such as the fraction of fast-path commits, the cache hit rate, or the number of
 * rejected requests.
 *
 * Each node keeps counters. A metric uses the increase in those counters from the first measured operation to
 * the end of the run, so the warm-up does not bias it. A crash erases a node's counters along with the rest
 * of its state, so this module saves them first.
 */
import { DomainError } from "../core/errors.ts";
import { GENERAL_NAMES, type MetricInfo, RESPONSE_TIME } from "../core/general-metrics.ts";
import type { ParameterTable, ValuesOf } from "../core/settings/parameters.ts";
import type { AnyProtocol } from "./protocol.ts";

/** Names of the built-in metrics. Protocol-specific metrics cannot reuse them. */
export const COMMON_MEASURES: readonly string[] = [...GENERAL_NAMES, RESPONSE_TIME.name];

/** A node's counters since it started, by name. */
export type Counts = Readonly<Record<string, number>>;

/**
 * The information that a protocol's `counts` method receives at the end of a run. For a node that is down,
 * the clock readings are those at the time of its crash.
 */
export interface CountedAt<Settings> {
  /** The node's monotonic clock, in seconds. */
  readonly now: number;
  /** The node's wall clock, in seconds. */
  readonly wallTime: number;
  readonly settings: Settings;
  /** Returns a node's continuous uptime in seconds, or 0 if it is down. Real nodes cannot know this. */
  upFor(node: number): number;
}

/** A condition that is met once a given fraction of the nodes satisfies the predicate `is`. */
export interface Moment {
  /** The required fraction of nodes, from 0 (any one node) to 1 (all nodes). */
  readonly share: number;
  // Declared as a method, which is bivariant, so that each protocol can use its own node type.
  is(node: object): boolean;
}

type Directed = Pick<MetricInfo, "better">;

/** The definition of a protocol-specific metric. */
export interface OwnMeasure extends MetricInfo {
  /** Computes the metric from each node's counters over `seconds`. Returns NaN if there is no data. */
  of(counts: readonly Counts[], seconds: number): number;
  /** True if the metric accumulates over time, like machine hours. By default, it is a mean. */
  readonly addsUp?: boolean;
  /** If set, the metric is the time from the start of the run until this condition is first met. */
  readonly moment?: Moment;
  /**
   * True if the metric consists of samples from `context.began`, `ended`, and `observed` rather than
   * counters. Such a metric has percentiles, like a latency.
   */
  readonly isObserved?: boolean;
  /** True if processes report one number per run. Its percentiles are those over the runs. */
  readonly isPerRun?: boolean;
  /**
   * True if the metric counts work that was lost after being acknowledged. A value above 0 causes a warning.
   */
  readonly isLoss?: boolean;
  /** True if only runs over whole cycles of the protocol give the metric, as for an extreme within a cycle. */
  readonly needsCycle?: boolean;
}

/**
 * Defines a metric for the time until a fraction of the nodes satisfies a predicate.
 *
 * @param share the required fraction of nodes, from 0 (any one node) to 1 (all nodes)
 * @param is the predicate. It is evaluated only on the node that changed, so it must not read other state.
 * @example
 * timeUntil(1, (node) => node.knows, { title: "until all know", meaning: "time until every node knows" }).dimension; // => "time"
 */
export const timeUntil = <Node extends object>(
  share: number,
  is: (node: Node) => boolean,
  said: Pick<OwnMeasure, "title" | "meaning"> & Directed,
): OwnMeasure => ({
  dimension: "time",
  ...said,
  of: () => Number.NaN,
  moment: { share, is: is as Moment["is"] },
});

/**
 * Defines a metric that consists of individual samples and has a mean and percentiles, like a latency. A
 * sample is either the time from `context.began(name, id)` to `context.ended(name, id)` or a value passed to
 * `context.observed(name, value)`.
 *
 * @param said the title, the meaning, and optionally the dimension, which defaults to time
 * @example observed({ title: "time to first token", meaning: "from the request to the first token" }).dimension; // => "time"
 */
export const observed = (
  said: Pick<OwnMeasure, "title" | "meaning"> & Directed & Partial<Pick<OwnMeasure, "dimension">>,
): OwnMeasure => ({ dimension: "time", ...said, of: () => Number.NaN, isObserved: true });

/** The events that a metric counted in one run, and the total that they are measured against. */
export interface Tally {
  readonly events: number;
  /** The denominator: trials for a fraction, or operations, seconds, or runs for a rate. */
  readonly among: number;
  /** True if each trial has at most one event, so that the metric cannot exceed 1. */
  readonly isShare: boolean;
  /**
   * True if `events` holds the seconds spent in some state instead of a count. In that case, the number of
   * independent events is unknown.
   */
  readonly isTime?: true;
  /** The metric's value when there are no events, such as 1 attempt per request. Defaults to 0. */
  readonly least?: number;
}

/**
 * A metric function that also exposes its event counts. Studies use them to compute confidence intervals that
 * remain valid when events are rare or absent.
 */
export interface TalliedMeasure {
  (counts: readonly Counts[], seconds: number): number;
  readonly tally: (counts: readonly Counts[], seconds: number) => Tally;
  readonly isShare: boolean;
  /** True for a count per run, which grows with the run's length. */
  readonly isTotal?: true;
}

type Count = (counts: readonly Counts[], seconds: number) => number;

/** Adds one count over all nodes. */
export const countOf = (counts: readonly Counts[], name: string): number =>
  counts.reduce((total, count) => total + (count[name] ?? 0), 0);

const sumOf =
  (name: string): Count =>
  (counts) =>
    countOf(counts, name);

/** Attaches event counts to the metric function `of`. */
export const tallied = (
  of: Count,
  events: Count,
  among: Count,
  kind: Omit<Tally, "events" | "among">,
): TalliedMeasure =>
  Object.assign((counts: readonly Counts[], seconds: number) => of(counts, seconds), {
    tally: (counts: readonly Counts[], seconds: number) => {
      const seen = events(counts, seconds);
      const all = among(counts, seconds);
      // The count of events can exceed the count of trials. For example, a request that was sent during the
      // warm-up is not a trial, but it may be rejected after measuring starts.
      return { events: seen, among: kind.isShare ? Math.max(all, seen) : all, ...kind };
    },
    isShare: kind.isShare,
  });

const SHARE = { isShare: true } as const;
const RATE = { isShare: false } as const;

const ratio =
  (part: string, whole: string): Count =>
  (counts) => {
    const all = countOf(counts, whole);
    return all === 0 ? Number.NaN : countOf(counts, part) / all;
  };

/** Returns the metric `part / whole`, with both counters summed over all nodes. NaN if `whole` is 0. */
export const perOther = (part: string, whole: string): TalliedMeasure =>
  tallied(ratio(part, whole), sumOf(part), sumOf(whole), RATE);

/**
 * Like `perOther`, but for ratios that are at least 1, such as attempts per request. Only the amount by which
 * `part` exceeds `whole` (the retries, in this example) counts as events.
 */
export const atLeastOnePer = (part: string, whole: string): TalliedMeasure =>
  tallied(
    ratio(part, whole),
    (counts) => Math.max(0, countOf(counts, part) - countOf(counts, whole)),
    sumOf(whole),
    {
      ...RATE,
      least: 1,
    },
  );

/** Returns the fraction `part / whole` over all nodes, where `whole` includes `part`. NaN if `whole` is 0. */
export const partOf = (part: string, whole: string): TalliedMeasure =>
  tallied(ratio(part, whole), sumOf(part), sumOf(whole), SHARE);

/** Returns the fraction `part / (part + rest)` over all nodes. NaN if both are 0. */
export const shareOf = (part: string, rest: string): TalliedMeasure =>
  tallied(
    (counts) => countOf(counts, part) / (countOf(counts, part) + countOf(counts, rest)),
    sumOf(part),
    (counts) => countOf(counts, part) + countOf(counts, rest),
    SHARE,
  );

/** Returns the metric that sums a counter over all nodes. */
export const total = (name: string): TalliedMeasure =>
  Object.assign(
    tallied(sumOf(name), sumOf(name), () => 1, RATE),
    { isTotal: true as const },
  );

/** Returns the metric that averages a counter over all nodes. */
export const meanOfNodes =
  (name: string): OwnMeasure["of"] =>
  (counts) =>
    countOf(counts, name) / counts.length;

/**
 * Returns a metric that measures imbalance: the largest value of a counter at any one node, divided by the
 * counter's total over all nodes. The metric is NaN if the total is 0.
 */
export const largestShare =
  (name: string): OwnMeasure["of"] =>
  (counts) => {
    const all = countOf(counts, name);
    const most = counts.reduce((largest, count) => Math.max(largest, count[name] ?? 0), 0);
    return all === 0 ? Number.NaN : most / all;
  };

/**
 * Helpers that build a protocol-specific metric from the counters that `counts` returns. Counters are summed
 * over all nodes, and a ratio is NaN if its denominator is 0.
 *
 * - `total(a)`: the sum of `a`.
 * - `per(a, b)`: the ratio `a / b`.
 * - `part(a, b)`: the fraction `a / b`, where `b` includes `a`.
 * - `share(a, b)`: the fraction `a / (a + b)`.
 * - `largestShare(a)`: the largest fraction of `a` at any one node.
 *
 * @example counted.per("restarts", "commits")([{ restarts: 6, commits: 4 }], 1); // => 1.5
 * @example counted.part("hits", "reads")([{ hits: 3, reads: 4 }], 1); // => 0.75
 */
export const counted = { total, per: perOther, part: partOf, share: shareOf, largestShare } as const;

/**
 * Returns the event counts from which each metric is computed, by metric name. Only dimensionless metrics and
 * rates have event counts. Metrics in seconds or bytes do not count events.
 *
 * @param of the counters of each node, or those of a history checker
 */
export function talliesOf(
  measures: Readonly<Record<string, OwnMeasure>>,
  of: readonly Counts[],
  seconds: number,
): Record<string, Tally> {
  return Object.fromEntries(
    Object.entries(measures).flatMap(([name, { dimension, of: measure }]) => {
      const { tally } = measure as Partial<TalliedMeasure>;
      const isCounted = tally !== undefined && (dimension === "one" || dimension === "rate");
      return isCounted ? [[name, tally(of, seconds)]] : [];
    }),
  );
}

/** A node's clock readings and its peers' uptimes at the end of a run. */
export type EndOfNode = Omit<CountedAt<unknown>, "settings">;

/** Creates the tracker for a protocol's counters. Returns null if the protocol defines no metrics. */
export const customCountsOf = (
  protocol: AnyProtocol,
  states: readonly object[],
  endOf: (node: number) => EndOfNode,
  settings: ValuesOf<ParameterTable>,
): CustomCounts | null =>
  protocol.measures === undefined
    ? null
    : new CustomCounts(protocol, states, (node) => ({ ...endOf(node), settings }));

/** Tracks the nodes' counters through the warm-up and through crashes. */
export class CustomCounts {
  private readonly protocol: AnyProtocol;
  private readonly states: readonly object[];
  /**
   * Counters, indexed by node. `before` holds their values when measuring started. `kept` holds the counts
   * from before the node's restarts, which the restarts would otherwise have erased.
   */
  private readonly before: Counts[] = [];
  private kept: Counts[] = [];
  private began = 0;
  private readonly at: (node: number) => CountedAt<ValuesOf<ParameterTable>> | undefined;

  constructor(protocol: AnyProtocol, states: readonly object[], at: CustomCounts["at"] = () => undefined) {
    this.protocol = protocol;
    this.states = states;
    this.at = at;
  }

  /** Ends the warm-up and records the baseline counters. */
  begin(time: number): void {
    this.began = time;
    for (const node of this.states.keys()) this.before[node] = this.soFar(node, undefined);
  }

  /** Returns another tracker, which counts from now on. */
  from(time: number): CustomCounts {
    const later = new CustomCounts(this.protocol, this.states, this.at);
    later.kept = this.kept;
    later.begin(time);
    return later;
  }

  /** Saves a crashed node's counters before the restart erases them. */
  keep(node: number): void {
    this.kept[node] = this.soFar(node, undefined);
  }

  /**
   * Computes the protocol's metrics at the end of the run.
   *
   * @param ofClocks the counters of the clock checker, if the protocol maintains clocks
   */
  measures(end: number, ofClocks?: Counts): Record<string, number> {
    return this.result(end, ofClocks).own;
  }

  /** Like `measures`, but also returns the event counts behind the metrics. */
  result(end: number, ofClocks?: Counts): { own: Record<string, number>; tallies: Record<string, Tally> } {
    const counted = this.since(this.before, ofClocks);
    const seconds = end - this.began;
    const { measures = {} } = this.protocol;
    const own = Object.fromEntries(
      Object.entries(measures).map(([name, { of }]) => [name, of(counted, seconds)]),
    );
    // Studies would cut a ratio off at 1. The warm-up may have counted the whole of a measured part, so the
    // counts of the entire run must show the excess too.
    for (const [name, { of }] of this.protocol.isUserDefined ? Object.entries(measures) : [])
      if (exceedsWhole(of, counted, seconds) && exceedsWhole(of, this.since([], ofClocks), end))
        throw new DomainError(
          `${this.protocol.name}: measures.${name} is a fraction and must be <= 1, got ${own[name]}; for a ratio, use counted.per instead of counted.part`,
        );
    return { own, tallies: talliesOf(measures, counted, seconds) };
  }

  /** Like `result`, for one of several equal batches. A count per run is extrapolated to the whole run. */
  ofBatch(end: number, batches: number, ofClocks?: Counts): ReturnType<CustomCounts["result"]> {
    const { own, tallies } = this.result(end, ofClocks);
    for (const [name, { of }] of Object.entries(this.protocol.measures ?? {})) {
      if (!(of as Partial<TalliedMeasure>).isTotal) continue;
      own[name] *= batches;
      if (name in tallies) tallies[name] = { ...tallies[name], among: 1 / batches };
    }
    return { own, tallies };
  }

  /** Returns the increase in each node's counters over a baseline. */
  private since(before: readonly Counts[], ofClocks?: Counts): Counts[] {
    // Skip the copy if there is nothing to add or subtract. This matters with a million nodes.
    const counted = this.states.map((state, node) =>
      before[node] === undefined && this.kept[node] === undefined
        ? (this.protocol.counts?.(state, this.at(node)) ?? {})
        : combined(this.soFar(node, this.at(node)), -1, before[node]),
    );
    const { finalCounts } = this.protocol;
    if (finalCounts !== undefined)
      for (const [node, state] of this.states.entries())
        counted[node] = finalCounts(counted[node], state, this.states);
    if (ofClocks !== undefined) counted[0] = { ...counted[0], ...ofClocks };
    return counted;
  }

  private soFar(node: number, at: ReturnType<CustomCounts["at"]>): Counts {
    return combined(this.protocol.counts?.(this.states[node], at) ?? {}, 1, this.kept[node]);
  }
}

/** Returns `counts + sign * others`, treating missing counters as 0. */
export function combined(counts: Counts, sign: number, others: Counts = {}): Counts {
  return Object.fromEntries(
    Object.entries(counts).map(([name, count]) => [name, count + sign * (others[name] ?? 0)]),
  );
}

/**
 * Whether a fraction's part exceeds its whole by more than the edges of a window explain. An edge may fall between
 * the two counts of an event. The two edges cancel out, except for noise that grows at most like a square root.
 */
function exceedsWhole(of: OwnMeasure["of"], counts: readonly Counts[], seconds: number): boolean {
  const { isShare, tally } = of as TalliedMeasure;
  const value = isShare ? of(counts, seconds) : 0;
  if (!(value > 1)) return false;
  const whole = tally(counts, seconds).events / value;
  return value >= 2 || (value - 1) * whole > 2 * Math.sqrt(whole);
}
