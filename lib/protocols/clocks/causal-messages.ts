/**
 * Compares Lamport, vector, and hybrid logical clocks on nodes that exchange random messages.
 *
 * Source: Lamport, CACM 21(7), 1978; Mattern, 1989; Kulkarni et al., "Logical Physical Clocks", OPODIS 2014,
 * §3 and §5.
 *
 * Promises: The clock condition. If one event happened before another, it has the smaller timestamp on all
 * three clocks.
 *
 * Assumes: Nodes do not crash. Wall clocks may jump forward or backward.
 *
 * Leaves out: Message contents, and nodes that join or leave.
 *
 * Every message carries all three timestamps, so a single run compares them. The `clock` setting determines
 * only the message size. Physical clocks differ by `skew` or by injected faults, and a hybrid clock is never
 * further ahead of its node's physical clock than that difference.
 */
import type { ValuesOf } from "../../core/settings/parameters.ts";
import { counted, type OwnMeasure, timeUntil } from "../../simulation/custom-metrics.ts";
import type { Context, Protocol } from "../../simulation/protocol.ts";
import { headerBytesSetting } from "../consensus/settings.ts";
import { countSetting, timeSetting } from "../setting-shapes.ts";
import {
  type HybridTime,
  happenedBefore,
  isBeforeHybrid,
  nextHybrid,
  nextLamport,
  nextVector,
  type VectorTime,
} from "./logical-clocks.ts";

const parameters = {
  clock: {
    kind: "choice",
    choices: ["lamport", "vector", "hybrid"],
    default: "hybrid",
    meaning:
      "clock whose timestamp counts toward the message size: 8 bytes, or 8 bytes per node for a vector clock",
  },
  messageRate: {
    dimension: "rate",
    above: 0,
    default: 100,
    meaning: "rate at which each node sends messages, as a Poisson process, to randomly chosen peers",
  },
  messages: countSetting("number of messages after which a node stops sending", 1000, 1),
  skew: timeSetting(
    "how far the last node's physical clock is ahead of the first node's; the first node has the true time, and the other clocks are evenly spaced in between",
    0,
  ),
  tick: {
    dimension: "time",
    above: 0,
    default: 1e-6,
    meaning: "resolution of the physical clocks; events within one tick have the same physical time",
  },
  headerBytes: headerBytesSetting,
} as const;

type Settings = ValuesOf<typeof parameters>;

/** An event's timestamps on all three clocks. */
export interface Times {
  readonly lamport: number;
  readonly vector: VectorTime;
  readonly hybrid: HybridTime;
}

export type CausalMessage = { readonly kind: "message"; readonly times: Times };

interface CausalNode {
  readonly self: number;
  times: Times;
  /** The last event's direct predecessors: the previous local event and, for a receive, the matching send. */
  causes: readonly Times[];
  sent: number;
  hasSentAll: boolean;
  received: number;
  /** Number of received messages whose send was concurrent with this node's previous event. */
  concurrent: number;
  events: number;
  /** Histogram of the hybrid clock's logical counter over all events. */
  readonly counters: number[];
  secondsAhead: number;
  withinSkew: number;
}

/** The update rule of each clock. A mutant replaces one of them. */
export interface LogicalRules {
  readonly nextLamport: typeof nextLamport;
  readonly nextVector: typeof nextVector;
  readonly nextHybrid: typeof nextHybrid;
  /** Returns an event's position in Lamport's total order, which breaks ties by node ID. */
  place(lamport: number, self: number, nodes: number): number;
}

export const logicalRules: LogicalRules = {
  nextLamport,
  nextVector,
  nextHybrid,
  place: (lamport, self, nodes) => lamport * nodes + self,
};

type Ctx = Context<Settings, CausalMessage, LogicalRules>;

/** Reads the node's physical clock, in ticks. */
function physicalTime(ctx: Ctx): number {
  const { skew, tick } = ctx.settings;
  const ahead = ctx.nodes > 1 ? (skew * ctx.self) / (ctx.nodes - 1) : 0;
  return Math.floor((ctx.wallTime() + ahead) / tick);
}

/** Advances all three clocks for a new event. For a receive, `received` holds the message's timestamps. */
function recordEvent(node: CausalNode, ctx: Ctx, received?: Times): void {
  const { rules, self, settings } = ctx;
  const { times } = node;
  const physicalNow = physicalTime(ctx);
  node.times = {
    lamport: rules.nextLamport(times.lamport, received?.lamport),
    vector: rules.nextVector(times.vector, self, received?.vector),
    hybrid: rules.nextHybrid(times.hybrid, physicalNow, received?.hybrid),
  };
  node.causes = received === undefined ? [times] : [times, received];
  node.events++;
  ctx.claim("event", rules.place(node.times.lamport, self, ctx.nodes), node.events * ctx.nodes + self);
  const { physical, counter } = node.times.hybrid;
  node.counters[counter] = (node.counters[counter] ?? 0) + 1;
  const ahead = (physical - physicalNow) * settings.tick;
  node.secondsAhead += ahead;
  // Rounding to whole ticks can add one tick to the difference between two clocks.
  if (ahead <= settings.skew + 1.000001 * settings.tick) node.withinSkew++;
}

/** Sends a message to a uniformly random peer. */
function sendOne(node: CausalNode, ctx: Ctx): void {
  recordEvent(node, ctx);
  node.sent++;
  const other = ctx.random.integer(ctx.nodes - 1);
  ctx.send(other < ctx.self ? other : other + 1, { kind: "message", times: node.times });
}

const scheduleNextSend = (ctx: Ctx): void =>
  ctx.setTimer("send", ctx.random.exponential() / ctx.settings.messageRate);

const areInOrder = (before: Times, after: Times): boolean =>
  before.lamport < after.lamport &&
  happenedBefore(before.vector, after.vector) &&
  isBeforeHybrid(before.hybrid, after.hybrid);

/** Counter values below this have their own histogram bucket. All others share the last one. */
const COUNTER_BUCKETS = 8;

/** Converts the histogram to counts named `counter0`, `counter1`, and so on. */
const countersOf = (counters: readonly number[]): Record<string, number> =>
  Object.fromEntries(
    Array.from({ length: COUNTER_BUCKETS + 1 }, (_, counter) => [
      `counter${counter}`,
      (counter < COUNTER_BUCKETS ? [counters[counter]] : counters.slice(COUNTER_BUCKETS)).reduce(
        (sum, events = 0) => sum + events,
        0,
      ),
    ]),
  );

const fractionMetric = (title: string, meaning: string, of: OwnMeasure["of"]): OwnMeasure => ({
  dimension: "one",
  title,
  meaning,
  of,
});

const counterShares = Object.fromEntries(
  Array.from({ length: COUNTER_BUCKETS + 1 }, (_, counter) => {
    const which = counter < COUNTER_BUCKETS ? `${counter}` : `${counter} or more`;
    return [
      `counter${counter}Share`,
      fractionMetric(
        `counter ${which}`,
        `fraction of events whose hybrid timestamp has a logical counter of ${which}`,
        counted.part(`counter${counter}`, "events"),
      ),
    ];
  }),
);

const TIMESTAMP_BYTES = 8;

/**
 * Nodes that exchange random messages stamped with Lamport, vector, and hybrid logical clocks.
 *
 * Its metrics report how often events are concurrent, and how far hybrid timestamps stray from physical time.
 *
 * @example causalMessages({ network: network.lan({ nodes: 4, rtt: ms(1) }), skew: ms(5) }).settings.clock; // => "hybrid"
 */
export const causalMessages: Protocol<typeof parameters, CausalNode, CausalMessage, object, LogicalRules> = {
  name: "causal-messages",
  title: "Logical clocks: Lamport, vector, and hybrid timestamps on random messages",
  source: "Lamport, CACM 21(7), 1978; Mattern, 1989; Kulkarni et al., OPODIS 2014",
  promises: "if event A happened before event B, then A has the smaller timestamp on all three clocks",
  assumes: "nodes do not crash",
  leavesOut: "message contents, and nodes that join or leave",
  parameters,
  nodeLimit: "groupNodes",
  defaults: { clients: "none" },
  rules: logicalRules,
  entry: "any",
  answers: "none",
  commits: false,
  boot(ctx) {
    const initial: Times = {
      lamport: 0,
      vector: new Array<number>(ctx.nodes).fill(0),
      hybrid: { physical: Number.NEGATIVE_INFINITY, counter: 0 },
    };
    if (ctx.nodes > 1) scheduleNextSend(ctx);
    return {
      self: ctx.self,
      times: initial,
      causes: [],
      counters: [],
      hasSentAll: false,
      sent: 0,
      received: 0,
      concurrent: 0,
      events: 0,
      secondsAhead: 0,
      withinSkew: 0,
    };
  },
  ready: () => true,
  /** A client request counts as a local event. */
  request(node, operation, ctx) {
    recordEvent(node, ctx);
    ctx.reply(operation, node.times.lamport);
  },
  timers: {
    send(node, ctx) {
      sendOne(node, ctx);
      if (node.sent < ctx.settings.messages) scheduleNextSend(ctx);
      else node.hasSentAll = true;
    },
  },
  messages: {
    message(node, { times }, _from, ctx) {
      // The send is concurrent with the receiver's last event if neither vector timestamp precedes the other.
      if (
        !happenedBefore(times.vector, node.times.vector) &&
        !happenedBefore(node.times.vector, times.vector)
      )
        node.concurrent++;
      node.received++;
      recordEvent(node, ctx, times);
    },
  },
  bytes: ({ times }, { clock, headerBytes }) =>
    headerBytes + TIMESTAMP_BYTES * (clock === "vector" ? times.vector.length : 1),
  always: {
    clockCondition: (nodes, changed) =>
      (changed === undefined ? nodes : [changed]).every(({ times, causes }) =>
        causes.every((cause) => areInOrder(cause, times)),
      ),
    // Checks that no vector clock counts more events at a node than have really occurred there. If this
    // holds, the order of vector timestamps implies happened-before.
    nobodyKnowsMore: (nodes) =>
      nodes.every(({ times }) => nodes.every(({ self, events }) => times.vector[self] <= events)),
  },
  sometimes: {
    concurrent: (nodes) => nodes.some(({ concurrent }) => concurrent > 0),
    counted: (nodes) => nodes.some(({ counters }) => counters.length > 1),
  },
  describe: ({ times: { lamport, vector, hybrid } }) =>
    `lamport ${lamport}, vector ${vector.join(" ")}, hybrid ${hybrid.physical}.${hybrid.counter}`,
  counts: ({ counters, events, received, concurrent, secondsAhead, withinSkew }) => ({
    ...countersOf(counters),
    events,
    received,
    concurrent,
    secondsAhead,
    withinSkew,
    counterSum: counters.reduce((sum, count = 0, counter) => sum + count * counter, 0),
  }),
  measures: {
    untilAllSent: timeUntil(1, ({ hasSentAll }: CausalNode) => hasSentAll, {
      title: "time until all messages are sent",
      better: "lower",
      meaning: "time from the start of the run until every node has sent all its messages",
    }),
    concurrentShare: fractionMetric(
      "concurrent messages",
      "fraction of messages whose send was concurrent with the receiver's previous event",
      counted.part("concurrent", "received"),
    ),
    hybridAhead: {
      dimension: "time",
      title: "hybrid clock lead",
      better: "lower",
      meaning: "mean amount by which a hybrid timestamp is ahead of the node's physical clock",
      of: counted.per("secondsAhead", "events"),
    },
    hybridWithinSkew: {
      dimension: "one",
      title: "hybrid timestamps within the skew",
      better: "higher",
      meaning:
        "fraction of events whose hybrid timestamp is ahead of the node's physical clock by no more than the skew setting",
      of: counted.part("withinSkew", "events"),
    },
    hybridCounter: fractionMetric(
      "hybrid clock counter",
      "mean logical counter of the hybrid timestamps",
      counted.per("counterSum", "events"),
    ),
    ...counterShares,
  },
};
