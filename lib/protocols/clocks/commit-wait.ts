/**
 * Spanner's commit wait: a leader acknowledges a commit only after its timestamp is certainly in the past.
 *
 * Source: Corbett et al., "Spanner: Google's Globally-Distributed Database", OSDI 2012, §4.1.2 and §4.2.1.
 *
 * Promises: External consistency. A transaction that starts after another has completed gets a later
 * timestamp, even in a different group.
 *
 * Assumes: No clock drifts by more than `maxDrift`, in addition to the log protocol's assumptions.
 *
 * Leaves out: Data and locks, cross-group transactions, snapshot reads, and the leader leases that keep a
 * group's timestamps monotonic.
 *
 * Each group replicates a log with the protocol that `log` selects. The last node is the time server, and the
 * others synchronize with it using `clock-sync`. A commit's timestamp is the upper end of the leader's
 * uncertainty interval when the request arrives. The wait overlaps with log replication.
 */
import { DomainError } from "../../core/errors.ts";
import type { ValuesOf } from "../../core/settings/parameters.ts";
import { counted } from "../../simulation/custom-metrics.ts";
import {
  type AnyProtocol,
  type Context,
  erased,
  type Operation,
  type Protocol,
  type SystemFacts,
  type TimeInterval,
} from "../../simulation/protocol.ts";
import { clockMeasures } from "../../simulation/timed/clock-checker.ts";
import { headerBytesSetting, heartbeatIntervalSetting } from "../consensus/settings.ts";
import { LOGS, logOf, logSetting } from "../parts/logs.ts";
import type { Part, PartReply } from "../parts/part.ts";
import {
  type Holder,
  type Own,
  partIn,
  type SharedDisk,
  settingsOfPart,
  withParts,
} from "../parts/with-parts.ts";
import { nodeCountSetting, timeoutSetting } from "../setting-shapes.ts";
import { clockSync } from "./clock-sync.ts";

const parameters = {
  groups: nodeCountSetting("number of replica groups that the keys are partitioned over", 1, 1),
  replicas: nodeCountSetting(
    "number of nodes per group; 0 divides all nodes except the time server evenly among the groups",
    "automatic",
  ),
  log: logSetting,
  wait: {
    kind: "boolean",
    default: true,
    meaning:
      "whether the reply to a commit waits until the commit's timestamp has passed; if false, the reply is sent as soon as the log entry commits",
  },
  pollInterval: clockSync.parameters.pollInterval,
  maxDrift: clockSync.parameters.maxDrift,
  leastDelay: clockSync.parameters.leastDelay,
  heartbeatInterval: heartbeatIntervalSetting,
  electionTimeoutMin: timeoutSetting(
    "minimum election timeout of each group's log; 0 means the log protocol's default",
    "automatic",
  ),
  electionTimeoutMax: timeoutSetting(
    "maximum election timeout of each group's log; 0 means twice the minimum",
    "automatic",
  ),
  headerBytes: headerBytesSetting,
} as const;

type Settings = ValuesOf<typeof parameters>;

interface Commit {
  readonly operation: Operation;
  readonly stamp: number;
  /** Local time at which the log entry committed, or NaN if it has not yet. */
  logged: number;
}

interface CommitNode extends Holder {
  /** Commits that have not been acknowledged, by operation ID in order of arrival. */
  readonly commits: Map<number, Commit>;
  answered: number;
  secondsWaited: number;
}

/** The two rules that external consistency depends on. */
export interface CommitRules {
  /** Assigns a commit timestamp, which must be no earlier than the current true time. */
  stamp(now: TimeInterval): number;
  /** Returns whether `stamp` is certainly in the past. */
  hasPassed(stamp: number, now: TimeInterval): boolean;
}

export const commitRules: CommitRules = {
  stamp: ({ latest }) => latest,
  hasPassed: (stamp, { earliest }) => earliest > stamp,
};

type Ctx = Context<Settings, PartReply, CommitRules>;

/**
 * Returns the node's uncertainty interval (TT.now() in Spanner). It comes from the embedded clock-sync
 * protocol, which is always the last of the node's `parts`.
 */
function now({ parts }: CommitNode): TimeInterval | null {
  const clock = parts[parts.length - 1];
  return clock.protocol.clocks?.read(clock.state, clock) ?? null;
}

function request(node: CommitNode, operation: Operation, ctx: Ctx): void {
  const group = operation.key % ctx.settings.groups;
  const part = partIn(node, group);
  const time = now(node);
  if (part === undefined) ctx.refuse(operation, group * ctx.settings.replicas);
  else if (time === null) ctx.refuse(operation, null);
  else {
    if (!node.commits.has(operation.id))
      node.commits.set(operation.id, { operation, stamp: ctx.rules.stamp(time), logged: Number.NaN });
    part.request(operation, ctx);
  }
}

/** Acknowledges the replicated commits whose timestamps have passed, and sets a timer for the next one. */
function acknowledgePassed(node: CommitNode, ctx: Ctx): void {
  const time = now(node) as TimeInterval;
  let next = Number.POSITIVE_INFINITY;
  for (const { operation, stamp, logged } of node.commits.values()) {
    if (Number.isNaN(logged)) continue;
    if (ctx.settings.wait && !ctx.rules.hasPassed(stamp, time)) {
      next = Math.min(next, stamp);
      continue;
    }
    node.commits.delete(operation.id);
    node.answered++;
    node.secondsWaited += ctx.localTime() - logged;
    ctx.reply(operation, stamp);
  }
  if (next < Number.POSITIVE_INFINITY)
    ctx.setTimer("passed", Math.max(next - time.earliest, MIN_TIMER_DELAY));
}

/**
 * Minimum timer delay, in seconds. A positive delay ensures that the clock has advanced when the timer fires.
 */
const MIN_TIMER_DELAY = 1e-9;

function boot(_ctx: Ctx, _disk: object | null, parts: readonly Part[]): CommitNode {
  return { parts, commits: new Map(), answered: 0, secondsWaited: 0 };
}

function derive(settings: Settings, facts: SystemFacts): Settings {
  const replicas = settings.replicas || Math.max(1, Math.floor((facts.nodes - 1) / settings.groups));
  const log = logOf(LOGS, { ...settings, replicas }, facts).settings;
  const { heartbeatInterval, electionTimeoutMin, electionTimeoutMax } = log;
  return {
    ...settings,
    replicas,
    ...({ heartbeatInterval, electionTimeoutMin, electionTimeoutMax } as Partial<Settings>),
  };
}

const own: Own<typeof parameters, CommitNode, PartReply, object, CommitRules> = {
  name: "commit-wait",
  title: "Commit wait: externally consistent timestamps, as in Spanner",
  source: "Corbett et al., OSDI 2012, §4.1.2 and §4.2.1",
  promises: "a transaction that starts after another has completed gets a later timestamp",
  assumes:
    "the log protocol's assumptions hold; no clock drifts by more than `maxDrift`; the time server is correct",
  leavesOut: "data and locks, cross-group transactions, and snapshot reads",
  parameters,
  nodeLimit: "groupNodes",
  rules: commitRules,
  entry: "leader",
  masters: 1,
  refuses: true,
  answers: "timestamps",
  derive,
  check({ groups, replicas }, nodes) {
    if (nodes !== groups * replicas + 1)
      throw new DomainError(
        `commit-wait: the nodes besides the time server must be ${groups * replicas} (groups ${groups} × replicas ${replicas}), got ${nodes - 1}`,
      );
  },
  boot,
  ready: (nodes) => nodes.every((node) => node.parts.length === 1 || now(node) !== null),
  request,
  timers: { passed: acknowledgePassed },
  messages: {
    replied(node, { operation }, _from, ctx) {
      const commit = node.commits.get(operation.id);
      if (commit === undefined) return; // Already acknowledged.
      commit.logged = ctx.localTime();
      acknowledgePassed(node, ctx);
    },
    rejected(node, { operation, leader }, _from, ctx) {
      node.commits.delete(operation.id);
      ctx.refuse(operation, leader);
    },
  },
  bytes: () => 0,
  leads: ({ parts }) => parts.some(({ protocol, state }) => protocol.leads?.(state) ?? false),
  clocks: {
    read: (node) => now(node),
    driftBound: (node, { groups, replicas, maxDrift }) => (node === groups * replicas ? 0 : maxDrift),
  },
  cycle: ({ wait, maxDrift, pollInterval }) => (wait && maxDrift > 0 ? pollInterval : 0),
  startsInCycle: true,
  sometimes: { committed: (nodes) => nodes.some(({ answered }) => answered > 0) },
  describe: ({ commits, answered }) => `${commits.size} commits waiting, ${answered} acknowledged`,
  counts: ({ answered, secondsWaited }) => ({ answered, secondsWaited }),
  measures: {
    commitWait: {
      dimension: "time",
      title: "commit wait",
      better: "lower",
      meaning: "mean time from the commit of a transaction's log entry until its reply",
      of: counted.per("secondsWaited", "answered"),
    },
    outOfOrder: {
      dimension: "one",
      title: "out-of-order commits",
      better: "lower",
      meaning:
        "fraction of commits whose timestamp is not later than that of every commit that completed before they started",
      of: counted.part("outOfOrder", "stamped"),
    },
    ...clockMeasures,
  },
};

type CommitWait = Protocol<typeof parameters, CommitNode, PartReply, SharedDisk<object>, CommitRules>;

/**
 * Placeholder description of the system, for deriving the settings of the embedded clock-sync protocol. Those
 * settings do not depend on these values.
 */
const CLOCK_FACTS: SystemFacts = { nodes: 2, longestRtt: 0, regions: 1, write: 0 };

/** Builds the commit wait protocol on top of `clock`, which is `clock-sync` or one of its mutants. */
export const commitWaitWith = (clock: AnyProtocol): CommitWait =>
  withParts(own, {
    protocols: [...LOGS, clock],
    groups: ({ groups }) => groups + 1,
    inner: (settings, group) =>
      group < settings.groups
        ? logOf(LOGS, settings)
        : { protocol: clock, settings: settingsOfPart(clock, settings, CLOCK_FACTS) },
    seatsOf(node, { groups, replicas }, nodes) {
      const others = Array.from({ length: nodes - 1 }, (_, other) => other);
      const clocks = { group: groups, members: [nodes - 1, ...others] };
      if (node === nodes - 1) return [clocks];
      const group = Math.floor(node / replicas);
      return [{ group, members: others.slice(group * replicas, (group + 1) * replicas) }, clocks];
    },
  });

/**
 * Spanner's commit wait, in which replica groups delay each acknowledgment until the commit's timestamp has
 * passed.
 *
 * This makes timestamp order match real-time order, at the cost of latency that grows with clock uncertainty.
 * The last node is the time server.
 *
 * @example commitWait({ network: network.lan({ nodes: 7, rtt: ms(1) }), groups: 2 }).settings.maxDrift; // => 0.0002
 */
export const commitWait = commitWaitWith(erased(clockSync));
