/**
 * Measures that a protocol has of its own: the share of the fast path, the hits of a cache, the requests turned away.
 *
 * A node counts; what a measure is made of is what was counted from the first measured operation to the end of the run,
 * so a warm-up does not bias it. A node that crashes forgets its counts as it forgets the rest; what it had counted by
 * then is kept here.
 */
import type { ParameterTable, ValuesOf } from "../core/parameters.ts";
import type { Dimension } from "../core/units.ts";
import type { AnyProtocol } from "./protocol.ts";

/** Measures that every protocol has, whose names no other can have. */
export const COMMON_MEASURES: readonly string[] = [
  "commitLatency",
  "clientLatency",
  "responseTime",
  "throughput",
  "messagesPerOperation",
  "cpuUtilisation",
  "cpuUtilisationMax",
  "egressUtilisation",
  "egressUtilisationMax",
  "diskUtilisation",
  "diskUtilisationMax",
  "unansweredShare",
  "failedShare",
];

/** What one node has counted since it started, by name. */
export type Counts = Readonly<Record<string, number>>;

/** The end of a run, at which a node is asked what it has counted; of a node that is down, when it went down. */
export interface CountedAt<Settings> {
  /** Seconds of the node's own clock, which only ever runs on, and of the one that can be set. */
  readonly now: number;
  readonly wallTime: number;
  readonly settings: Settings;
  /** How long another node has been up without a break, 0 if it is down: no node can know this, but it may be measured. */
  upFor(node: number): number;
}

/** A moment: it has come once this share of the nodes is so; with 0 the first one is enough, with 1 it takes all. */
export interface Moment {
  /** 0 to 1. */
  readonly share: number;
  // As a method, so that each protocol may say it of its own nodes.
  is(node: object): boolean;
}

/** A measure of a protocol's own. */
export interface OwnMeasure {
  readonly dimension: Dimension;
  /** As on an axis. */
  readonly title: string;
  readonly meaning: string;
  /** Of what each node counted in so many seconds; NaN where there was nothing to measure. */
  of(counts: readonly Counts[], seconds: number): number;
  /** Whether it adds up over time, as machine hours do; default: it is a mean. */
  readonly addsUp?: boolean;
  /** Instead of counts: the measure is the time from the beginning of the run until this moment first came. */
  readonly moment?: Moment;
  /** Instead of counts: values one by one, by `context.began`, `ended` and `observed`. They have percentiles, as latencies do. */
  readonly isObserved?: boolean;
  /** True if it counts work that was lost after clients saw it succeed. A result warns if it is above 0. */
  readonly isLoss?: boolean;
}

/**
 * The time until a share of the nodes is in some state, as a measure of the protocol.
 *
 * @param share 0 to 1: with 0 one node is enough, with 1 it takes all
 * @param is whether a node is so; asked of the node that changed, so it may read nothing else
 * @example
 * timeUntil(1, (node) => node.knows, { title: "until all know", meaning: "time until every node knows" }).dimension; // => "time"
 */
export const timeUntil = <Node extends object>(
  share: number,
  is: (node: Node) => boolean,
  said: Pick<OwnMeasure, "title" | "meaning">,
): OwnMeasure => ({
  dimension: "time",
  ...said,
  of: () => Number.NaN,
  moment: { share, is: is as Moment["is"] },
});

/**
 * A measure whose values come one by one: the times between `context.began(name, id)` and `context.ended(name, id)`, or what
 * `context.observed(name, value)` is given. It has a mean and percentiles wherever a latency has.
 *
 * @param said in words; times unless a dimension is given
 * @example observed({ title: "time to first token", meaning: "from the request to the first token" }).dimension; // => "time"
 */
export const observed = (
  said: Pick<OwnMeasure, "title" | "meaning"> & Partial<Pick<OwnMeasure, "dimension">>,
): OwnMeasure => ({ dimension: "time", ...said, of: () => Number.NaN, isObserved: true });

/** What a measure has counted in one run: events, and that among which they were. */
export interface Tally {
  readonly events: number;
  /** The trials of a share; the operations, seconds or runs of a rate. */
  readonly among: number;
  /** Whether each trial has at most one event: the measure is then never above 1. */
  readonly isShare: boolean;
  /** Absent: a number. Else events are seconds in some state, and how many of them are independent is not known. */
  readonly isTime?: true;
  /** What the measure is without any event: 1 attempt per request; absent: 0. */
  readonly least?: number;
}

/** How a measure is made of counts that are events: a study's interval then holds for rare ones, and for none. */
export interface TalliedMeasure {
  (counts: readonly Counts[], seconds: number): number;
  readonly tally: (counts: readonly Counts[], seconds: number) => Tally;
  readonly isShare: boolean;
}

type Count = (counts: readonly Counts[], seconds: number) => number;

const sum = (counts: readonly Counts[], name: string): number =>
  counts.reduce((total, count) => total + (count[name] ?? 0), 0);

const sumOf =
  (name: string): Count =>
  (counts) =>
    sum(counts, name);

/** A measure that is `of`, with the events that it counts. */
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
      // A request from before the first measured one may be refused after it.
      return { events: seen, among: kind.isShare ? Math.max(all, seen) : all, ...kind };
    },
    isShare: kind.isShare,
  });

const SHARE = { isShare: true } as const;
const RATE = { isShare: false } as const;

const ratio =
  (part: string, whole: string): Count =>
  (counts) => {
    const all = sum(counts, whole);
    return all === 0 ? Number.NaN : sum(counts, part) / all;
  };

/** One count per another, over all nodes: a mean, a rate; NaN where there was none of the other. */
export const perOther = (part: string, whole: string): TalliedMeasure =>
  tallied(ratio(part, whole), sumOf(part), sumOf(whole), RATE);

/** The same of what every one of the other has at least one of: tries, attempts. The events are the further ones. */
export const atLeastOnePer = (part: string, whole: string): TalliedMeasure =>
  tallied(ratio(part, whole), (counts) => Math.max(0, sum(counts, part) - sum(counts, whole)), sumOf(whole), {
    ...RATE,
    least: 1,
  });

/** The share of one count in another that contains it, over all nodes; NaN where there was none of the other. */
export const partOf = (part: string, whole: string): TalliedMeasure =>
  tallied(ratio(part, whole), sumOf(part), sumOf(whole), SHARE);

/** One count's share of it and another, over all nodes; NaN where there was neither. */
export const shareOf = (part: string, rest: string): TalliedMeasure =>
  tallied(
    (counts) => sum(counts, part) / (sum(counts, part) + sum(counts, rest)),
    sumOf(part),
    (counts) => sum(counts, part) + sum(counts, rest),
    SHARE,
  );

/** A count over all nodes. */
export const total = (name: string): TalliedMeasure => tallied(sumOf(name), sumOf(name), () => 1, RATE);

/** A count over all nodes, per node. */
export const meanOfNodes =
  (name: string): OwnMeasure["of"] =>
  (counts) =>
    sum(counts, name) / counts.length;

/** The largest share that one node has of a count; NaN where nothing was counted. */
export const largestShare =
  (name: string): OwnMeasure["of"] =>
  (counts) => {
    const all = sum(counts, name);
    const most = counts.reduce((largest, count) => Math.max(largest, count[name] ?? 0), 0);
    return all === 0 ? Number.NaN : most / all;
  };

/**
 * What a protocol's own measures are made of, where its nodes have `counts`: a `total`, one count `per` another, the `part` that
 * one count is of another, the `share` of one in it and another, the `largestShare` that one node has.
 *
 * @example counted.per("restarts", "commits")([{ restarts: 6, commits: 4 }], 1); // => 1.5
 * @example counted.part("hits", "reads")([{ hits: 3, reads: 4 }], 1); // => 0.75
 */
export const counted = { total, per: perOther, part: partOf, share: shareOf, largestShare } as const;

/**
 * What the measures of a protocol have counted, by name; only of numbers and rates: seconds and bytes are no events.
 *
 * @param of one count a node, or what a judge of the history has counted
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

/** What is known of a node at the end of a run. */
export type EndOfNode = Omit<CountedAt<unknown>, "settings">;

/** Follows what the protocol counts; null: it has no measures. */
export const ownCountsOf = (
  protocol: AnyProtocol,
  states: readonly object[],
  endOf: (node: number) => EndOfNode,
  settings: ValuesOf<ParameterTable>,
): OwnCounts | null =>
  protocol.measures === undefined
    ? null
    : new OwnCounts(protocol, states, (node) => ({ ...endOf(node), settings }));

/** Follows the counts of one run. */
export class OwnCounts {
  private readonly protocol: AnyProtocol;
  private readonly states: readonly object[];
  /** By node: counted by the time measuring began, and before it last started. */
  private readonly before: Counts[] = [];
  private readonly kept: Counts[] = [];
  private began = 0;
  private readonly at: (node: number) => CountedAt<ValuesOf<ParameterTable>> | undefined;

  constructor(protocol: AnyProtocol, states: readonly object[], at: OwnCounts["at"] = () => undefined) {
    this.protocol = protocol;
    this.states = states;
    this.at = at;
  }

  /** Measuring begins. */
  begin(time: number): void {
    this.began = time;
    for (const node of this.states.keys()) this.before[node] = this.soFar(node, undefined);
  }

  /** A node that crashed starts again, and forgets. */
  keep(node: number): void {
    this.kept[node] = this.soFar(node, undefined);
  }

  /**
   * The protocol's measures at the end of the run.
   *
   * @param ofClocks what was counted of the clocks that it keeps
   */
  measures(end: number, ofClocks?: Counts): Record<string, number> {
    return this.result(end, ofClocks).own;
  }

  /** The same, with the events that they have counted. */
  result(end: number, ofClocks?: Counts): { own: Record<string, number>; tallies: Record<string, Tally> } {
    // Of a million nodes, of which nothing is to be taken off, none is copied.
    const counted = this.states.map((state, node) =>
      this.before[node] === undefined && this.kept[node] === undefined
        ? (this.protocol.counts?.(state, this.at(node)) ?? {})
        : combined(this.soFar(node, this.at(node)), -1, this.before[node]),
    );
    if (ofClocks !== undefined) counted[0] = { ...counted[0], ...ofClocks };
    const seconds = end - this.began;
    const { measures = {} } = this.protocol;
    return {
      own: Object.fromEntries(Object.entries(measures).map(([name, { of }]) => [name, of(counted, seconds)])),
      tallies: talliesOf(measures, counted, seconds),
    };
  }

  private soFar(node: number, at: ReturnType<OwnCounts["at"]>): Counts {
    return combined(this.protocol.counts?.(this.states[node], at) ?? {}, 1, this.kept[node]);
  }
}

/** Counts plus `sign` times others, which may be missing. */
function combined(counts: Counts, sign: number, others: Counts = {}): Counts {
  return Object.fromEntries(
    Object.entries(counts).map(([name, count]) => [name, count + sign * (others[name] ?? 0)]),
  );
}
