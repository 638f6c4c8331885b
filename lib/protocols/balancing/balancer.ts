/**
 * Load balancing. Dispatchers route each request to one of several servers according to a policy.
 *
 * Source: Each policy in `policies/` cites its own. Hedged and tied requests: Dean and Barroso, "The tail at
 * scale", CACM 56(2), 2013. Retry budgets: Beyer et al., Site Reliability Engineering, 2016, ch. 22. Backoff:
 * Brooker, "Exponential backoff and jitter", AWS Architecture Blog, 2015.
 *
 * Promises: Every admitted request gets exactly one reply or rejection. A server runs up to `workers`
 * requests at a time, in FIFO order.
 *
 * Assumes: Dispatchers know all servers in advance. A crashed server loses its queued and running requests.
 *
 * Leaves out: The time to set up a connection, preemption, and request classes.
 *
 * The first `dispatchers` nodes are dispatchers, and the rest are servers. By default, clients are colocated
 * with node 0, so they see no network delay to it.
 */
import { serviceOf } from "../../core/spec/service-distribution.ts";
import { atLeastOnePer, partOf } from "../../simulation/custom-metrics.ts";
import type { NodeId, Protocol } from "../../simulation/protocol.ts";
import { busiestShare, refusedShare } from "../measure-shapes.ts";
import { balancerCapacity } from "./balancer-capacity.ts";
import type { BalancerMessage } from "./balancer-messages.ts";
import {
  type BalancerTable,
  balancerParameters,
  checkBalancer,
  deriveBalancer,
} from "./balancer-settings.ts";
import { COUNTS } from "./dispatcher-attempts.ts";
import { DispatcherNode, streamsOf } from "./dispatcher-node.ts";
import type { ServerView } from "./knowledge.ts";
import { type Scaler, scalingMeasures, scalingTime } from "./scaling-counts.ts";
import { type BalancerContext, ServerNode } from "./server-node.ts";

export type BalancerNode = DispatcherNode | ServerNode;

/** Runs `handle` if the node is a dispatcher. A server ignores the event. */
function atDispatcher(
  node: BalancerNode,
  context: BalancerContext,
  handle: (node: DispatcherNode) => void,
): void {
  if (node.role !== "dispatcher") return;
  handle(node);
  node.drain(context);
}

function atScaler(
  node: BalancerNode,
  context: BalancerContext,
  handle: (scaler: Scaler, know: ServerView) => void,
): void {
  if (node.role !== "dispatcher" || node.scaler === null) return;
  node.know.time = context.localTime();
  handle(node.scaler, node.know);
}

const indexOf = (from: NodeId, context: BalancerContext): number => from - context.settings.dispatchers;

const dispatchersOf = (nodes: readonly BalancerNode[]): DispatcherNode[] =>
  nodes.filter((node): node is DispatcherNode => node.role === "dispatcher");

/**
 * Load balancers (dispatchers) in front of a pool of servers, with a choice of policies such as round robin,
 * least connections, and power of two choices. Supports retries, hedged requests, health checks, and
 * autoscaling.
 *
 * @example balancer({ network: network.lan({ nodes: 11, rtt: 0 }), policy: "d-choices" }).settings.servers; // => 10
 */
export const balancer: Protocol<BalancerTable, BalancerNode, BalancerMessage> = {
  name: "balancer",
  commits: false,
  firstNodeTitle: "the load balancer",
  title: "Load balancing across servers",
  source:
    "Mitzenmacher 2001; Winston 1977; Lu et al. 2011; Dean, Barroso 2013; see also each policy's source",
  promises:
    "every admitted request gets exactly one reply or rejection; servers process requests in FIFO order",
  assumes: "dispatchers know all servers in advance; a crashed server loses its queued and running requests",
  leavesOut:
    "connection setup time, preemption, request classes, the order of recorded service times (a file gives only their distribution)",
  parameters: balancerParameters,
  derive: deriveBalancer,
  check: checkBalancer,
  answers: "none",
  brings: (settings, streams) => {
    const { servers, workers, policy, dispatchers } = settings;
    const isPlain = settings.weights.length + settings.backups + settings.serverLimit === 0;
    const own = streamsOf(streams.stream("protocol"));
    return {
      law: serviceOf(settings),
      random: own.stream("service"),
      servers: servers * workers,
      ...(policy === "random" && dispatchers === 1 && workers === 1 && isPlain
        ? { choice: own.stream("policy") }
        : {}),
    };
  },
  ...balancerCapacity,
  adapts: scalingTime,
  entry: "any",
  refuses: true,
  durable: { empty: () => ({}), store: () => {} },
  boot: (context) =>
    context.self < context.settings.dispatchers ? new DispatcherNode(context) : new ServerNode(context),
  ready: () => true,
  request(node, operation, context) {
    if (node.role === "dispatcher") node.request(operation, context);
    else context.refuse(operation, operation.id % context.settings.dispatchers);
  },
  timers: {
    served(node, context) {
      if (node.role === "server") node.finish(context);
    },
    report(node, context) {
      if (node.role === "server") node.report(context);
    },
    patience: (node, context) => atDispatcher(node, context, (dispatcher) => dispatcher.giveUp(context)),
    connect: (node, context) =>
      atDispatcher(node, context, (dispatcher) => dispatcher.giveUpConnecting(context)),
    queue: (node, context) => atDispatcher(node, context, (dispatcher) => dispatcher.giveUpWaiting(context)),
    confirm(node, context) {
      if (node.role === "server") node.confirm(context);
    },
    hedge: (node, context) => atDispatcher(node, context, (dispatcher) => dispatcher.hedge(context)),
    resume: (node, context) => atDispatcher(node, context, (dispatcher) => dispatcher.resume(context)),
    readmit: (node, context) => atDispatcher(node, context, (dispatcher) => dispatcher.readmit(context)),
    check: (node, context) => atDispatcher(node, context, (dispatcher) => dispatcher.check(context)),
    control: (node, context) => atDispatcher(node, context, (dispatcher) => dispatcher.control(context)),
    scale: (node, context) => atScaler(node, context, (scaler, know) => scaler.look(know, context)),
    scaled: (node, context) => atScaler(node, context, (scaler, know) => scaler.arrive(know, context)),
  },
  messages: {
    job(node, message, _from, context) {
      if (node.role === "server") node.take(message, context);
    },
    done(node, { ticket, spent }, from, context) {
      if (node.role !== "dispatcher") return;
      node.done(ticket, indexOf(from, context), spent, context);
      node.drain(context);
    },
    accepted: (node, { ticket }, _from, context) =>
      atDispatcher(node, context, (dispatcher) => dispatcher.accepted(ticket, context)),
    length(node, message, from, context) {
      if (node.role !== "dispatcher") return;
      node.know.time = context.localTime();
      node.know.report(indexOf(from, context), message.length);
    },
    idle(node, _message, from, context) {
      if (node.role === "dispatcher") node.know.policy.idle?.(indexOf(from, context));
    },
    dropped: (node, message, _from, context) =>
      atDispatcher(node, context, (dispatcher) => dispatcher.dropped(message.ticket, message.full, context)),
    cancel(node, message, _from, context) {
      if (node.role === "server") node.cancel(message.asker, message.ticket, context);
    },
    closed: (node, _message, from, context) =>
      atDispatcher(node, context, (dispatcher) => dispatcher.closed(indexOf(from, context), context)),
    hello: (node, _message, from, context) =>
      atDispatcher(node, context, (dispatcher) => dispatcher.hello(indexOf(from, context), context)),
    check(node, _message, from, context) {
      if (node.role === "server") context.send(from, { kind: "healthy" });
    },
    healthy: (node, _message, from, context) =>
      atDispatcher(node, context, (dispatcher) => dispatcher.healthy(indexOf(from, context), context)),
    measure(node, _message, from, context) {
      if (node.role === "server") node.reportUsage(from, context);
    },
    usage: (node, message, from, context) =>
      atScaler(node, context, (scaler, know) =>
        scaler.handleUsage(indexOf(from, context), message, know, context),
      ),
  },
  closed: { kind: "closed" },
  bytes: (message, settings) => settings.headerBytes + ("bytes" in message ? message.bytes : 0),
  always: {
    attemptsAreCounted: (nodes) =>
      dispatchersOf(nodes).every(
        ({ attempts, know }) => know.outstanding.reduce((sum, count) => sum + count, 0) === attempts.size,
      ),
    nobodyWaitsForAnIdleServer: (nodes) =>
      nodes.every((node) => node.role === "dispatcher" || !node.isIdle || node.waiting.length === 0),
    requestsAreConserved: (nodes) =>
      dispatchersOf(nodes).every(
        ({ counts, open }) => counts.requests === counts.answered + counts.failed + counts.refused + open,
      ),
  },
  role: (node, { dispatchers }) => (node < dispatchers ? "dispatcher" : "server"),
  sometimes: {
    somethingAnswered: (nodes) => dispatchersOf(nodes).some(({ counts }) => counts.answered > 0),
  },
  describe: (node) =>
    node.role === "dispatcher"
      ? `dispatcher, ${node.open} requests and ${node.attempts.size} attempts in flight`
      : `server, ${node.length} queued or running, ${node.served} served`,
  counts(node, at) {
    if (node.role === "server") return { served: node.served };
    // Clients see a rejection both when a request is not admitted and when its last attempt fails.
    const counts = { rejectedRequests: node.counts.refused + node.counts.failed, ...node.counts };
    if (node.scaler === null) return counts;
    // The autoscaler's counters need the current time, because server-seconds keep accruing after the last
    // scaling decision. At the start of measurement, `at` is undefined, so use the time of the latest request
    // as the current time.
    return { ...counts, ...node.scaler.counts.all(at?.now ?? node.know.time) };
  },
  measures: {
    attemptsPerRequest: {
      dimension: "one",
      title: "attempts per request",
      better: "lower",
      meaning:
        "number of attempts sent to servers per request, including fan-out, retries, and hedged or tied copies",
      of: atLeastOnePer("attempts", "requests"),
    },
    refusedShare: refusedShare("rejectedRequests", "requests"),
    rejectedShare: {
      dimension: "one",
      title: "attempts rejected",
      isRejection: true,
      better: "lower",
      meaning: "fraction of attempts rejected because the server's queue was full",
      of: partOf("rejected", "attempts"),
    },
    busiestShare: busiestShare("served"),
    ...scalingMeasures,
  },
  outcome(nodes) {
    const counts: Record<string, number> = { ...COUNTS };
    for (const dispatcher of dispatchersOf(nodes))
      for (const [name, value] of Object.entries(dispatcher.counts)) counts[name] += value;
    const scaler = dispatchersOf(nodes)[0]?.scaler ?? null;
    return scaler === null ? counts : { ...counts, serverSeconds: scaler.counts.serverSeconds };
  },
};
