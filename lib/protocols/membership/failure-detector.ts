/**
 * Heartbeat failure detectors. Every node sends heartbeats to all others and monitors each of them.
 *
 * Source      Chen, Toueg, Aguilera, "On the Quality of Service of Failure Detectors", IEEE Trans. Computers
 *             51(5), 2002 (NFD-S, NFD-E, and the metrics); Hayashibara et al., "The φ Accrual Failure
 *             Detector", SRDS 2004
 * Promises    Strong completeness. Every live node eventually suspects a crashed node permanently.
 * Assumes     Nodes crash and recover. NFD-S requires synchronized clocks.
 * Leaves out  Sharing suspicions with other nodes, and acting on them (see `primary-backup`).
 *
 * A mistake (false positive) is a suspicion that ends with a heartbeat from the same incarnation of the
 * suspected node. Nodes can therefore count mistakes locally, and a real crash never counts as one. Counting
 * starts once the sample window is full.
 */

import { DomainError } from "../../core/errors.ts";
import type { ValuesOf } from "../../core/settings/parameters.ts";
import {
  type CountedAt,
  type Counts,
  type OwnMeasure,
  perOther,
  tallied,
  total,
} from "../../simulation/custom-metrics.ts";
import type { Context, NodeId, Protocol } from "../../simulation/protocol.ts";
import { headerBytesSetting } from "../consensus/settings.ts";
import { messageRateMeasure, mistakeRateMeasure } from "../measure-shapes.ts";
import { timeoutSetting } from "../setting-shapes.ts";
import { downNodesFinder, untilAllKnow } from "./detection-conditions.ts";
import { deriveDetector, detectorSettings, hear, newWatch, type Watch } from "./heartbeat-watch.ts";
import { detectorDefaults } from "./usual-crash.ts";

const parameters = {
  ...detectorSettings,
  heartbeatInterval: {
    dimension: "time",
    above: 0,
    default: 1,
    tex: "\\eta",
    meaning: "interval between a node's heartbeats",
  },
  detectionTimeout: timeoutSetting(
    "for `fixed-timeout`: time without a heartbeat after which a node is suspected; 0 means two heartbeat intervals",
    "automatic",
  ),
  headerBytes: headerBytesSetting,
} as const;

type Settings = ValuesOf<typeof parameters>;

/** A heartbeat. `life` is the sender's local time at boot, which identifies its incarnation. */
export type FailureDetectorMessage = {
  readonly kind: "heartbeat";
  readonly life: number;
  readonly sequence: number;
};

/** The rules that detection quality depends on. */
export interface FailureDetectorRules {
  /** Returns whether a heartbeat is newer than all received so far (Chen et al. 2002, Fig. 6, line 8). */
  isNewer(sequence: number, newest: number): boolean;
}

type Ctx = Context<Settings, FailureDetectorMessage, FailureDetectorRules>;

/** This node's view of another node. */
interface Peer extends Watch {
  life: number;
  isSuspected: boolean;
  suspectedAt: number;
  /**
   * Time up to which the monitoring of this peer has been added to the metrics, or NaN if counting has not
   * started.
   */
  countedTo: number;
}

interface DetectorNode {
  readonly id: NodeId;
  readonly members: number;
  readonly life: number;
  /** Send time of heartbeat 0, which is the origin of the heartbeat schedule. */
  readonly from: number;
  readonly peers: readonly Peer[];
  /** Time of the next check for peers whose heartbeat deadline has passed. */
  nextCheck: number;
  /** Number of heartbeats sent, counted once per receiver. */
  sent: number;
  mistakes: number;
  /**
   * Total seconds spent monitoring live peers. `mistaken` is the part of that time during which the peers
   * were wrongly suspected.
   */
  watched: number;
  mistaken: number;
}

/** Tolerance for floating-point differences between clocks and timers. */
const ROUNDING = 1e-9;

/** Returns the wall clock for NFD-S, which needs synchronized clocks, and the monotonic clock otherwise. */
const clockOf = (ctx: Ctx): number => (ctx.settings.detector === "nfd-s" ? ctx.wallTime() : ctx.localTime());

/**
 * Returns the sequence number of the most recent heartbeat on this node's schedule. After a process pause,
 * the heartbeats that were missed are skipped.
 */
const lastDue = (node: DetectorNode, ctx: Ctx): number =>
  Math.floor((clockOf(ctx) - node.from) / ctx.settings.heartbeatInterval + ROUNDING);

function boot(ctx: Ctx): DetectorNode {
  const { heartbeatInterval: interval, detector } = ctx.settings;
  const node: DetectorNode = {
    id: ctx.self,
    members: ctx.nodes,
    life: ctx.localTime(),
    from: detector === "nfd-s" ? 0 : clockOf(ctx) + ctx.random.uniform() * interval,
    peers: Array.from({ length: ctx.nodes }, () => newPeer(ctx)),
    nextCheck: Number.POSITIVE_INFINITY,
    sent: 0,
    mistakes: 0,
    watched: 0,
    mistaken: 0,
  };
  scheduleHeartbeat(node, ctx);
  return node;
}

const newPeer = (ctx: Ctx): Peer => ({
  life: Number.NEGATIVE_INFINITY,
  ...newWatch(ctx.settings),
  isSuspected: true,
  suspectedAt: clockOf(ctx),
  countedTo: Number.NaN,
});

const scheduleHeartbeat = (node: DetectorNode, ctx: Ctx): void =>
  ctx.setTimer(
    "beat",
    Math.max(0, node.from + (lastDue(node, ctx) + 1) * ctx.settings.heartbeatInterval - clockOf(ctx)),
  );

/** Adds the time since the peer's previous heartbeat to the metrics. The peer was alive throughout. */
function updateMetrics(node: DetectorNode, peer: Peer, now: number, isTrusted: boolean): void {
  const from = peer.countedTo;
  if (!Number.isNaN(from)) {
    node.watched += now - from;
    if (peer.isSuspected) node.mistaken += now - Math.max(from, peer.suspectedAt);
    if (peer.isSuspected && isTrusted) node.mistakes++;
  }
  // Include a peer in the metrics only once it is trusted and its window of heartbeat samples is full. This
  // excludes false suspicions during warm-up.
  if (!Number.isNaN(from) || (isTrusted && peer.samples.isFull)) peer.countedTo = now;
}

/**
 * Returns the node's counters. At the end of a run, also counts the time since each live peer's last
 * heartbeat, including suspicions that were never corrected.
 */
function countsOf(
  { sent, mistakes, watched, mistaken, peers }: DetectorNode,
  at?: CountedAt<Settings>,
): Counts {
  const late = { mistakes: 0, watched: 0, mistaken: 0 };
  if (at !== undefined) {
    const now = at.settings.detector === "nfd-s" ? at.wallTime : at.now;
    for (const [peer, { countedTo, isSuspected, suspectedAt }] of peers.entries()) {
      const unheard = now - countedTo;
      if (Number.isNaN(unheard) || at.upFor(peer) <= unheard) continue;
      late.watched += unheard;
      if (!isSuspected) continue;
      late.mistakes++;
      late.mistaken += now - Math.max(countedTo, suspectedAt);
    }
  }
  return {
    sent,
    mistakes: mistakes + late.mistakes,
    watched: watched + late.watched,
    mistaken: mistaken + late.mistaken,
  };
}

/** Schedules a check of the peers' deadlines for time `at`, unless an earlier check is already scheduled. */
function scheduleCheck(node: DetectorNode, at: number, now: number, ctx: Ctx): void {
  if (at >= node.nextCheck) return;
  node.nextCheck = at;
  ctx.setTimer("look", Math.max(0, at - now));
}

const timers: Protocol<
  typeof parameters,
  DetectorNode,
  FailureDetectorMessage,
  object,
  FailureDetectorRules
>["timers"] = {
  beat(node, ctx) {
    ctx.broadcast({ kind: "heartbeat", life: node.life, sequence: lastDue(node, ctx) });
    node.sent += ctx.nodes - 1;
    scheduleHeartbeat(node, ctx);
  },
  look(node, ctx) {
    const now = clockOf(ctx);
    let next = Number.POSITIVE_INFINITY;
    for (const peer of node.peers) {
      if (peer.isSuspected) continue;
      if (peer.until > now + ROUNDING) next = Math.min(next, peer.until);
      else {
        peer.isSuspected = true;
        peer.suspectedAt = now;
      }
    }
    node.nextCheck = Number.POSITIVE_INFINITY;
    scheduleCheck(node, next, now, ctx);
  },
};

function heartbeat(
  node: DetectorNode,
  { life, sequence }: FailureDetectorMessage,
  from: NodeId,
  ctx: Ctx,
): void {
  const peer = node.peers[from];
  const now = clockOf(ctx);
  if (life < peer.life) return;
  if (life > peer.life) Object.assign(peer, newPeer(ctx), { life });
  if (!ctx.rules.isNewer(sequence, peer.newest)) return;
  hear(peer, sequence, now, ctx.settings);
  const isTrusted = peer.until > now + ROUNDING;
  updateMetrics(node, peer, now, isTrusted);
  if (!isTrusted && !peer.isSuspected) peer.suspectedAt = now;
  peer.isSuspected = !isTrusted;
  if (isTrusted) scheduleCheck(node, peer.until, now, ctx);
}

const isSuspectedBy = ({ peers }: DetectorNode, member: NodeId): boolean => peers[member].isSuspected;

/** Returns a predicate that holds once every crashed node is suspected by at least one live node. */
function failureDetected(): (nodes: readonly DetectorNode[]) => boolean {
  const downOf = downNodesFinder();
  return (nodes) => nodes.some((node) => downOf(nodes).every((member) => isSuspectedBy(node, member)));
}

/** Returns whether all live nodes trust each other. */
const allTrust = (nodes: readonly DetectorNode[]): boolean =>
  nodes.every(({ id, peers }) => nodes.every((other) => other.id === id || !peers[other.id].isSuspected));

/** Quality-of-service metrics as defined by Chen, Toueg, and Aguilera 2002, §2.2. */
const measures: Readonly<Record<string, OwnMeasure>> = {
  mistakeRate: mistakeRateMeasure,
  mistakeDuration: {
    dimension: "time",
    title: "mistake duration",
    better: "lower",
    meaning: "mean time until a false suspicion is corrected, or until the run ends",
    of: perOther("mistaken", "mistakes"),
  },
  queryAccuracy: {
    dimension: "one",
    title: "query accuracy probability",
    better: "higher",
    meaning: "fraction of time during which a live node is trusted",
    of: tallied(
      (counts, seconds) => 1 - perOther("mistaken", "watched")(counts, seconds),
      (counts, seconds) => total("watched")(counts, seconds) - total("mistaken")(counts, seconds),
      total("watched"),
      { isShare: true, isTime: true },
    ),
  },
  messageRate: messageRateMeasure,
};

/**
 * Heartbeat failure detection with a fixed timeout, NFD-S, NFD-E, or the φ (phi) accrual detector. Every node
 * monitors all others.
 *
 * @example failureDetector({ network: network.lan({ nodes: 2, rtt: ms(1) }), detector: "nfd-e" }).settings.sampleWindow; // => 32
 */
export const failureDetector: Protocol<
  typeof parameters,
  DetectorNode,
  FailureDetectorMessage,
  object,
  FailureDetectorRules
> = {
  name: "failure-detector",
  title: "Heartbeat failure detectors",
  source: "Chen, Toueg, Aguilera, IEEE Trans. Computers 51(5), 2002; Hayashibara et al., SRDS 2004",
  promises: "every live node eventually suspects a crashed node permanently",
  assumes: "nodes crash and recover; `nfd-s` requires synchronized clocks",
  leavesOut: "sharing suspicions with other nodes",
  parameters,
  nodeLimit: "groupNodes",
  defaults: detectorDefaults("failure-detector", "heartbeatInterval", parameters.heartbeatInterval),
  rules: { isNewer: (sequence, newest) => sequence > newest },
  entry: "any",
  answers: "none",
  commits: false,
  derive: deriveDetector,
  check({ detector, heartbeatInterval, detectionTimeout }, nodes) {
    if (nodes < 2)
      throw new DomainError(
        `failure-detector: nodes must be >= 2 so that there is a peer to monitor, got ${nodes}`,
      );
    if (detector === "fixed-timeout" && detectionTimeout <= heartbeatInterval)
      throw new DomainError(
        `failure-detector: detectionTimeout must be > heartbeatInterval ${heartbeatInterval} s, got ${detectionTimeout} s`,
      );
  },
  // Nothing is persisted, because heartbeat history is useless after a restart.
  durable: { empty: () => ({}), store: () => {} },
  boot,
  ready: () => true,
  /** A write is a no-op. A read returns the number of suspected nodes. */
  request: ({ peers, id }, operation, ctx) =>
    ctx.reply(
      operation,
      operation.kind === "write"
        ? operation.id
        : peers.filter(({ isSuspected }, peer) => isSuspected && peer !== id).length,
    ),
  timers,
  messages: { heartbeat },
  bytes: (_message, { headerBytes }) => headerBytes,
  always: {},
  recoveryConditions: {
    failureDetected,
    failureKnown: () => untilAllKnow(isSuspectedBy),
    trusted: () => allTrust,
  },
  sometimes: {
    everybodyTrusted: allTrust,
  },
  describe: ({ peers, id }) => {
    const suspects = peers.flatMap(({ isSuspected }, peer) => (isSuspected && peer !== id ? [peer] : []));
    return suspects.length === 0 ? "suspects no node" : `suspects ${suspects.join(", ")}`;
  },
  counts: countsOf,
  measures,
};
