/**
 * SWIM group membership. In each period, a node probes one peer, directly and then, if there is no ack,
 * through other nodes. Membership updates are piggybacked on the probes.
 *
 * Source      Das, Gupta, Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process Group
 *             Membership Protocol", DSN 2002; Dadgar, Phillips, Currey, "Lifeguard: Local Health Awareness
 *             for More Accurate Failure Detection", DSN-W 2018
 * Promises    Every node eventually marks a crashed node as failed. The load per node does not grow with the
 *             group size.
 * Assumes     Nodes crash and recover. Messages may be lost, but not forged. All nodes know the full
 *             membership at the start.
 * Leaves out  Joins, full state synchronization (memberlist's push-pull), and the fallback TCP probe.
 *
 * To scale to 100,000 nodes, a node stores only its differences from the initial membership, and nodes share
 * update objects. The probe order needs no list either. It steps through the node IDs with a random stride,
 * which is chosen anew for each pass.
 *
 * Unlike in Lifeguard, a relay sends its nack immediately instead of near the timeout. Either way, the nack
 * shows that the relay is reachable.
 */

import { DomainError } from "../../core/errors.ts";
import { greatestDivisor } from "../../core/math/divisor.ts";
import { type Counts, partOf, tallied, total } from "../../simulation/custom-metrics.ts";
import type { NodeId, Protocol } from "../../simulation/protocol.ts";
import { messageRateMeasure, mistakeRateMeasure } from "../measure-shapes.ts";
import { downNodesFinder, untilAllKnow } from "./detection-conditions.ts";
import {
  adjustHealth,
  changesToSend,
  expire,
  hasUpdates,
  learn,
  refute,
  setSuspicionTimer,
  suspect,
} from "./swim-changes.ts";
import {
  type Change,
  type Ctx,
  FAILED,
  keyIn,
  keyOf,
  newNode,
  parameters,
  type Settings,
  type SwimMessage,
  type SwimNode,
  type SwimRules,
  stateOf,
} from "./swim-state.ts";
import { detectorDefaults } from "./usual-crash.ts";

type Handlers = Protocol<typeof parameters, SwimNode, SwimMessage, object, SwimRules>;

/** Size of one update (member, incarnation, state, and originator), in bytes. */
const CHANGE_BYTES = 16;

function send(node: SwimNode, to: NodeId, message: SwimMessage, ctx: Ctx): void {
  node.sent++;
  ctx.send(to, message);
}

/** Starts a round-robin pass at a random member, with a stride that visits each member exactly once. */
function beginPass(node: SwimNode, { nodes, random }: Ctx): void {
  node.next = random.integer(nodes);
  do node.stride = 1 + random.integer(Math.max(1, nodes - 1));
  while (greatestDivisor(node.stride, nodes) !== 1);
  node.left = nodes;
}

/** Returns the next member to probe, or -1 if all others have failed. */
function nextTarget(node: SwimNode, ctx: Ctx): NodeId {
  const { nodes, random, settings } = ctx;
  if (node.failed >= nodes - 1) return -1;
  for (;;) {
    if (settings.probing === "random") node.next = random.integer(nodes);
    else {
      if (node.left === 0) beginPass(node, ctx);
      node.next = (node.next + node.stride) % nodes;
      node.left--;
    }
    if (node.next !== node.id && stateOf(keyIn(node, node.next)) !== FAILED) return node.next;
  }
}

/**
 * Returns the membership updates to piggyback on a probe of `member`. With Lifeguard's buddy system, if this
 * node suspects `member`, the updates always include that suspicion.
 */
function changesFor(node: SwimNode, member: NodeId, ctx: Ctx): readonly Change[] {
  const changes = changesToSend(node, ctx);
  const key = keyIn(node, member);
  if (!ctx.settings.buddySystem || stateOf(key) === 0 || changes.some((one) => one.member === member))
    return changes;
  return [{ member, key, from: node.id, isBack: false }, ...changes];
}

/** Ends the previous probe. Updates local health, and suspects the target if it did not reply. */
function endProbe(node: SwimNode, ctx: Ctx): void {
  if (node.target < 0) return;
  if (node.isAnswered) adjustHealth(node, -1, ctx);
  else {
    node.unanswered++;
    adjustHealth(node, ctx.settings.indirectProbes > 0 ? node.silent : 1, ctx);
    suspect(node, node.target, ctx);
  }
}

const timers: Handlers["timers"] = {
  period(node, ctx) {
    endProbe(node, ctx);
    const healthMultiplier = node.health + 1;
    ctx.setTimer("period", ctx.settings.period * healthMultiplier);
    node.target = nextTarget(node, ctx);
    if (node.target < 0) return;
    node.probe++;
    node.isAnswered = false;
    node.silent = 0;
    const changes = changesFor(node, node.target, ctx);
    send(node, node.target, { kind: "ping", probe: node.probe, asker: node.id, changes }, ctx);
    ctx.setTimer("late", ctx.settings.pingTimeout * healthMultiplier);
  },
  late(node, ctx) {
    const { probe, target, isAnswered, id } = node;
    if (isAnswered || target < 0) return;
    const others = new Set<NodeId>();
    const most = Math.min(ctx.settings.indirectProbes, ctx.nodes - 2 - node.failed);
    // Pick random nodes that have not failed to relay the indirect probe. The number of tries is bounded, so
    // the loop may find too few nodes.
    for (let tries = 0; others.size < most && tries < 20 * most; tries++) {
      const other = ctx.random.integer(ctx.nodes);
      if (other !== id && other !== target && stateOf(keyIn(node, other)) !== FAILED) others.add(other);
    }
    node.silent = ctx.settings.localHealthMax > 1 ? others.size : 0;
    for (const other of others)
      send(node, other, { kind: "pingRequest", probe, target, changes: changesToSend(node, ctx) }, ctx);
  },
  suspicion(node, ctx) {
    expire(node, ctx);
    if (ctx.rules.expires()) setSuspicionTimer(node, ctx);
  },
  gossip(node, ctx) {
    const { gossipInterval, gossipNodes } = ctx.settings;
    ctx.setTimer("gossip", gossipInterval);
    for (let i = 0; i < gossipNodes && hasUpdates(node); i++) {
      const other = ctx.random.integer(ctx.nodes);
      if (other !== node.id && stateOf(keyIn(node, other)) !== FAILED)
        send(node, other, { kind: "gossip", changes: changesToSend(node, ctx) }, ctx);
    }
  },
};

const messages: Handlers["messages"] = {
  ping(node, { probe, asker, changes }, from, ctx) {
    learn(node, changes, ctx);
    send(node, from, { kind: "ack", probe, asker, changes: changesToSend(node, ctx) }, ctx);
  },
  ack(node, { probe, asker, changes }, _from, ctx) {
    learn(node, changes, ctx);
    if (asker !== node.id)
      send(node, asker, { kind: "ack", probe, asker, changes: changesToSend(node, ctx) }, ctx);
    else if (probe === node.probe) node.isAnswered = true;
  },
  pingRequest(node, { probe, target, changes }, from, ctx) {
    learn(node, changes, ctx);
    if (ctx.settings.localHealthMax > 1)
      send(node, from, { kind: "nack", probe, changes: changesToSend(node, ctx) }, ctx);
    send(node, target, { kind: "ping", probe, asker: from, changes: changesFor(node, target, ctx) }, ctx);
  },
  nack(node, { probe, changes }, _from, ctx) {
    learn(node, changes, ctx);
    if (probe === node.probe && node.silent > 0) node.silent--;
  },
  gossip: (node, { changes }, _from, ctx) => learn(node, changes, ctx),
};

function boot(ctx: Ctx): SwimNode {
  const node = newNode(ctx.self, ctx.nodes);
  const { period, gossipInterval } = ctx.settings;
  if (ctx.nodes === 1) return node;
  ctx.setTimer("period", ctx.random.uniform() * period);
  if (gossipInterval > 0) ctx.setTimer("gossip", ctx.random.uniform() * gossipInterval);
  // A restarted node needs an incarnation number higher than any that it used before. The local time in
  // milliseconds is high enough, because incarnation numbers grow by less than one per millisecond.
  const incarnation = Math.ceil(1000 * ctx.localTime());
  if (incarnation > 0) refute(node, keyOf(incarnation, FAILED), true, ctx);
  return node;
}

const considersFailed = (node: SwimNode, member: NodeId): boolean => stateOf(keyIn(node, member)) === FAILED;

/** Returns a predicate that holds once some node has marked a crashed node as failed. */
function failureDetected(atFault: readonly SwimNode[]): (nodes: readonly SwimNode[]) => boolean {
  const witness: NodeId[] = [];
  for (const node of atFault) {
    node.witness = witness;
    if (node.failed > 0)
      for (const [id, key] of node.known ?? []) if (stateOf(key) === FAILED) witness.push(id);
  }
  const downOf = downNodesFinder();
  let at = 0;
  return (nodes) => {
    while (at < witness.length && !downOf(nodes).includes(witness[at])) at++;
    return at < witness.length;
  };
}

function check({ period, pingTimeout }: Settings, nodes: number): void {
  if (nodes < 2)
    throw new DomainError(`swim: nodes must be >= 2 so that there is a peer to probe, got ${nodes}`);
  if (pingTimeout >= period)
    throw new DomainError(`swim: pingTimeout must be < period ${period} s, got ${pingTimeout} s`);
}

/** Returns the total monitoring time in seconds, counting every ordered pair of nodes. */
const watched = ({ length }: readonly Counts[], seconds: number): number => length * (length - 1) * seconds;

/**
 * SWIM group membership and failure detection, in which nodes probe random peers and piggyback updates on the
 * probes. The Lifeguard extensions are optional settings.
 *
 * @example swim({ network: network.lan({ nodes: 100, rtt: ms(1) }), suspicionMultiplier: 5 }).settings.pingTimeout; // => 0.5
 */
export const swim: Protocol<typeof parameters, SwimNode, SwimMessage, object, SwimRules> = {
  name: "swim",
  title: "SWIM and Lifeguard",
  source: "Das, Gupta, Motivala, DSN 2002; Dadgar, Phillips, Currey, DSN-W 2018",
  promises: "every node eventually marks a crashed node as failed",
  assumes: "nodes crash and recover; all nodes know the full membership at the start",
  leavesOut: "joins; full state synchronization",
  parameters,
  nodeLimit: "fleetNodes",
  defaults: detectorDefaults("swim", "period", parameters.period),
  rules: { isNews: (key, known) => key > known, mayRefute: () => true, expires: () => true },
  entry: "any",
  answers: "none",
  commits: false,
  derive: (settings) => ({
    ...settings,
    pingTimeout: settings.pingTimeout || settings.period / 2,
    // Reset settings that have no effect without dedicated gossip or dynamic suspicion.
    gossipNodes: settings.gossipInterval > 0 ? settings.gossipNodes : parameters.gossipNodes.default,
    confirmations:
      settings.suspicionMaxMultiplier > 1 ? settings.confirmations : parameters.confirmations.default,
  }),
  check,
  // Nothing is persisted. A restarted node derives its incarnation number from its clock and relearns the
  // membership from its peers.
  durable: { empty: () => ({}), store: () => {} },
  boot,
  ready: () => true,
  /** A write is a no-op. A read returns the number of members marked failed. */
  request: ({ failed }, operation, ctx) =>
    ctx.reply(operation, operation.kind === "write" ? operation.id : failed),
  timers,
  messages,
  bytes: ({ changes }, { headerBytes }) => headerBytes + CHANGE_BYTES * changes.length,
  always: {},
  recoveryConditions: { failureDetected, failureKnown: () => untilAllKnow(considersFailed) },
  sometimes: { failed: (nodes) => nodes.some(({ failures }) => failures > 0) },
  describe: ({ failed, suspicions }) => `${failed} failed, ${suspicions.length} suspected`,
  counts({ sent, probe, unanswered, failures, mistakes, failedSince }, at) {
    // Count live members that are still marked failed at the end of the run as mistakes.
    const lasting = [...(failedSince ?? [])].filter(
      ([member, since]) => at !== undefined && at.upFor(member) > at.now - since,
    );
    return { sent, probes: probe, unanswered, failures, mistakes: mistakes + lasting.length };
  },
  measures: {
    mistakeRate: {
      ...mistakeRateMeasure,
      of: tallied(
        (counts, seconds) => total("mistakes")(counts, seconds) / watched(counts, seconds),
        total("mistakes"),
        watched,
        { isShare: false },
      ),
    },
    failedProbes: {
      dimension: "one",
      title: "failed probes",
      better: "lower",
      meaning: "fraction of probes that get neither a direct nor an indirect ack",
      of: partOf("unanswered", "probes"),
    },
    messageRate: messageRateMeasure,
  },
};
