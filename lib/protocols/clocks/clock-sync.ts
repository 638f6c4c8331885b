/**
 * Clock synchronization against time servers, using Cristian's algorithm, NTP, or TrueTime.
 *
 * Source: Cristian, Distributed Computing 3, 1989; RFC 5905 (NTP version 4), 2010, §8 and §10; Corbett et
 * al., OSDI 2012, §3.
 *
 * Promises: A node's uncertainty interval always contains the true time, regardless of message delays.
 *
 * Assumes: No clock drifts by more than `maxDrift`. Servers report the true time, except that TrueTime
 * outvotes a minority that is far off.
 *
 * Leaves out: Disciplining the clock's frequency (slewing), server selection, and authentication.
 *
 * The first nodes are the servers, which report their wall clocks. The engine measures the other nodes' clock
 * errors, which the nodes themselves never see. To make clocks drift, inject a fault: `fault.clock({ node:
 * "each", role: "client", at: 0, drift: 1e-4 })`.
 */
import { DomainError } from "../../core/errors.ts";
import type { ValuesOf } from "../../core/settings/parameters.ts";
import type { Context, NodeId, Protocol, TimeInterval } from "../../simulation/protocol.ts";
import { clockMeasures } from "../../simulation/timed/clock-checker.ts";
import { headerBytesSetting } from "../consensus/settings.ts";
import { messageRateMeasure } from "../measure-shapes.ts";
import { nodeCountSetting, timeSetting } from "../setting-shapes.ts";
import { bestOverlap, type ClockRules, clockRules, narrower, type Sample } from "./time-bounds.ts";

const parameters = {
  method: {
    kind: "choice",
    choices: ["cristian", "ntp", "truetime"],
    default: "cristian",
    meaning:
      "how a node estimates the time: from its server's last reply (cristian), from the most precise of the last eight replies (ntp), or from the interval that most servers agree on (truetime)",
  },
  servers: nodeCountSetting(
    "number of time servers; they are the first nodes, starting at node 0, and they report the true time",
    1,
    1,
  ),
  pollInterval: {
    dimension: "time",
    above: 0,
    default: 30,
    meaning: "interval at which a node polls its time servers",
    source: "Corbett et al., OSDI 2012, §3",
  },
  maxDrift: {
    dimension: "one",
    min: 0,
    max: 0.5,
    default: 200e-6,
    meaning: "maximum drift rate that a node assumes for its own clock",
    source: "Corbett et al., OSDI 2012, §3",
  },
  leastDelay: timeSetting("known lower bound on a message's one-way delay", 0),
  headerBytes: headerBytesSetting,
} as const;

type Settings = ValuesOf<typeof parameters>;

export type ClockMessage =
  /** A time request. `sent` is the client's local time, which the reply echoes. */
  | { readonly kind: "askTime"; readonly sent: number }
  | { readonly kind: "time"; readonly sent: number; readonly received: number; readonly answered: number };

interface ClockNode {
  /** Local time of the outstanding request to each server, or NaN once the server has replied. */
  readonly requestedAt: number[];
  /** The last sample (Cristian), the last eight (NTP), or the last from each server (TrueTime). */
  readonly samples: Sample[];
  /** Number of replies accepted. */
  answers: number;
  /** Seconds by which samples are backdated until the first periodic poll, in a run that starts within the cycle. */
  age: number;
  sent: number;
}

type Ctx = Context<Settings, ClockMessage, ClockRules>;

/** Number of samples in NTP's clock filter (RFC 5905, §10, NSTAGE). */
const NTP_FILTER_SIZE = 8;

/** Retry interval, in seconds, until a node gets its first reply (the initial burst of RFC 5905, §13.1). */
const BURST_INTERVAL = 2;

const isServer = (node: NodeId, { servers }: Pick<Settings, "servers">): boolean => node < servers;

/** Returns the servers that a node polls: all of them with TrueTime, and otherwise one. */
function serversOf(node: NodeId, { method, servers }: Settings): NodeId[] {
  return method === "truetime" ? Array.from({ length: servers }, (_, server) => server) : [node % servers];
}

function pollServers(node: ClockNode, ctx: Ctx): void {
  for (const server of serversOf(ctx.self, ctx.settings)) {
    const sent = ctx.localTime();
    node.requestedAt[server] = sent;
    node.sent++;
    ctx.send(server, { kind: "askTime", sent });
  }
}

/**
 * Returns the interval that contains the true time according to the node's samples, or null if there is none.
 */
function read(
  { samples }: ClockNode,
  ctx: Pick<Ctx, "settings" | "rules" | "localTime">,
): TimeInterval | null {
  const { maxDrift, method } = ctx.settings;
  const now = ctx.localTime();
  if (method === "truetime") {
    const known = samples.filter((sample) => sample !== undefined);
    return bestOverlap(known.map((sample) => ctx.rules.aged(sample, now, maxDrift)));
  }
  let best: TimeInterval | null = null;
  for (const sample of samples) best = narrower(best, ctx.rules.aged(sample, now, maxDrift));
  return best;
}

/**
 * Clock synchronization against time servers, using Cristian's algorithm, NTP, or TrueTime.
 *
 * Each node maintains an interval that contains the true time. Inject drift with `fault.clock` to measure the
 * resulting clock error.
 *
 * @example clockSync({ network: network.lan({ nodes: 4, rtt: ms(2) }), method: "ntp" }).settings.pollInterval; // => 30
 */
export const clockSync: Protocol<typeof parameters, ClockNode, ClockMessage, object, ClockRules> = {
  name: "clock-sync",
  title: "Clock synchronization: Cristian's algorithm, NTP, and TrueTime",
  source: "Cristian, Distributed Computing 3, 1989; RFC 5905, 2010; Corbett et al., OSDI 2012, §3",
  promises: "a node's uncertainty interval always contains the true time, regardless of message delays",
  assumes:
    "no clock drifts by more than `maxDrift`; servers report the true time, although TrueTime tolerates a minority of servers whose clocks are far off",
  leavesOut: "clock frequency discipline (slewing), server selection, and authentication",
  parameters,
  nodeLimit: "fleetNodes",
  rules: clockRules,
  // A request only reads the clock.
  defaults: { payload: "0 B" },
  entry: "any",
  answers: "none",
  commits: false,
  cycle: ({ maxDrift, pollInterval }) => (maxDrift > 0 ? pollInterval : 0),
  startsInCycle: true,
  check({ servers }, nodes) {
    if (servers >= nodes)
      throw new DomainError(`clock-sync: nodes must be > servers ${servers}, got ${nodes}`);
  },
  durable: { empty: () => ({}), store: () => {} },
  boot(ctx) {
    const { pollInterval } = ctx.settings;
    const phase = ctx.oracle?.startPhase?.();
    const node: ClockNode = {
      requestedAt: [],
      samples: [],
      answers: 0,
      age: (phase ?? 0) * pollInterval,
      sent: 0,
    };
    if (isServer(ctx.self, ctx.settings)) return node;
    pollServers(node, ctx);
    ctx.setTimer("unanswered", Math.min(BURST_INTERVAL, ctx.settings.pollInterval));
    // Start at a random offset, so that nodes do not poll in lockstep.
    ctx.setTimer("poll", (phase === undefined ? ctx.random.uniform() : 1 - phase) * pollInterval);
    return node;
  },
  ready: (nodes) => nodes.some(({ answers }) => answers > 0),
  /** Replies with this node's wall-clock time. */
  request: (_node, operation, ctx) => ctx.reply(operation, ctx.wallTime()),
  timers: {
    unanswered(node, ctx) {
      if (node.answers > 0) return;
      pollServers(node, ctx);
      ctx.setTimer("unanswered", Math.min(BURST_INTERVAL, ctx.settings.pollInterval));
    },
    poll(node, ctx) {
      node.age = 0;
      pollServers(node, ctx);
      ctx.setTimer("poll", ctx.settings.pollInterval);
    },
  },
  messages: {
    askTime(node, { sent }, from, ctx) {
      const now = ctx.wallTime();
      node.sent++;
      ctx.send(from, { kind: "time", sent, received: now, answered: now });
    },
    time(node, { sent, received, answered }, from, ctx) {
      const { settings } = ctx;
      if (!ctx.rules.isExpected(sent, node.requestedAt[from])) return;
      const exchange = { sent: ctx.rules.sentAt(sent, node.requestedAt[from]), received, answered };
      const at = ctx.localTime();
      const { earliest, latest } = ctx.rules.bounds({ back: at, ...exchange }, settings);
      const sample = {
        at: at - node.age,
        interval: { earliest: earliest - node.age, latest: latest - node.age },
      };
      const index =
        settings.method === "truetime"
          ? from
          : settings.method === "ntp"
            ? node.answers % NTP_FILTER_SIZE
            : 0;
      node.samples[index] = sample;
      node.requestedAt[from] = Number.NaN;
      node.answers++;
    },
  },
  bytes: (_message, { headerBytes }) => headerBytes,
  role: (node, settings) => (isServer(node, settings) ? "server" : "client"),
  clocks: {
    read,
    driftBound: (node, settings) => (isServer(node, settings) ? 0 : settings.maxDrift),
  },
  always: {},
  sometimes: { synchronised: (nodes) => nodes.some(({ answers }) => answers > 0) },
  describe: ({ answers }) => `${answers} replies`,
  counts: ({ sent }) => ({ sent }),
  measures: {
    ...clockMeasures,
    messageRate: messageRateMeasure,
  },
};
