/**
 * Chain replication. Updates flow from the head to the tail, and only the tail serves queries.
 *
 * Source: van Renesse & Schneider, "Chain Replication for Supporting High Throughput and Availability", OSDI
 * 2004.
 *
 * Promises: Every object is linearizable as long as one server in its chain survives. Each update is
 * applied once.
 *
 * Assumes: Nodes crash and recover, and persisted records are durable. Messages may be lost, duplicated, or
 * reordered, but not forged. Clock drift stays within `clockDriftBound`. The master always recovers. Unlike
 * the paper's replicated master, it is a single node (the last one). While it is down, leases expire and
 * failed servers are not replaced.
 *
 * Leaves out: Incremental state transfer. A new tail receives all of the chain's objects in one message.
 *
 * Any node accepts requests and forwards them to the right server, as a client library would. See `state.ts`
 * for types and rules, `server.ts` for updates and reconfiguration, `queries.ts` for queries, and `master.ts`
 * for the master.
 */

import { SlidingLog } from "../../../core/collections/sliding-log.ts";
import { StateMachine } from "../../../semantics/state-machine.ts";
import { total } from "../../../simulation/custom-metrics.ts";
import type { NodeId, Operation, Protocol } from "../../../simulation/protocol.ts";
import { batcherFor, newBatching } from "../../consensus/batching.ts";
import { commandOf, operationsOf } from "../../consensus/commands.ts";
import { BY_KEY, LEADERLESS } from "../../usual-load.ts";
import { detectFailures, handleRenewal, newMaster, promote } from "./master.ts";
import { query, releaseReads, renewLease } from "./queries.ts";
import {
  adopt,
  advanceCommit,
  checkProgress,
  copyOf,
  handleAck,
  handleUpdate,
  installSnapshot,
  newCopy,
  resend,
  sync,
  update,
} from "./server.ts";
import {
  busiestServer,
  type Chain,
  type ChainDisk,
  type ChainMessage,
  type ChainNode,
  type ChainRecord,
  type ChainRules,
  type Ctx,
  chainRules,
  derive,
  headOf,
  initialChains,
  NO_NODE,
  parameters,
  type QueuedMessage,
  type RoutedRequest,
  type Settings,
  settingsValidator,
  storeRecord,
} from "./state.ts";

export type ChainProtocol = Protocol<typeof parameters, ChainNode, ChainMessage, ChainDisk, ChainRules>;

/**
 * Maximum number of times that a request is forwarded. This prevents loops while servers disagree about the
 * chain's configuration.
 */
const MAX_HOPS = 5;

const chainOf = (node: ChainNode, { key }: Operation): Chain => node.chains[key % node.chains.length];

/** Returns the server that should handle an operation. */
function serverOf(node: ChainNode, operation: Operation, ctx: Ctx): NodeId {
  const chain = chainOf(node, operation);
  return operation.kind === "write" ? headOf(chain) : ctx.rules.queried(chain, ctx);
}

/** Queues a request if this server should handle it, and forwards it otherwise. */
function routeRequest(node: ChainNode, message: RoutedRequest, from: NodeId, ctx: Ctx): void {
  const { operation, hops } = message;
  const { queryTime, updateTime } = ctx.settings;
  const to = serverOf(node, operation, ctx);
  if (to === ctx.self)
    enqueue(
      node,
      message,
      operation.kind === "write" ? updateTime * operationsOf(operation).length : queryTime,
      from,
      ctx,
    );
  else if (hops < MAX_HOPS) ctx.send(to, { kind: "ask", operation, hops: hops + 1 });
}

/** Routes a batch of updates, as one command for each chain. */
function submitBatch(node: ChainNode, writes: readonly Operation[], ctx: Ctx): void {
  for (const chain of new Set(writes.map((write) => chainOf(node, write)))) {
    const operation = commandOf(writes.filter((write) => chainOf(node, write) === chain));
    routeRequest(node, { kind: "ask", operation, hops: 1 }, ctx.self, ctx);
  }
}

const batcher = batcherFor(submitBatch);

/** Adds an update to this server's batch if the server collects it. Routes any other request. */
function handleRequest(node: ChainNode, message: RoutedRequest, from: NodeId, ctx: Ctx): void {
  const { operation, hops } = message;
  const { batchMax, batchAt } = ctx.settings;
  const collects =
    batchMax > 1 &&
    operation.kind === "write" &&
    (batchAt === "contact" ? hops === 0 : serverOf(node, operation, ctx) === ctx.self);
  if (collects) for (const write of operationsOf(operation)) batcher.add(node, write, ctx);
  else routeRequest(node, message, from, ctx);
}

/** Adds a message to the server's FIFO work queue, with a service time of `seconds`. */
function enqueue(node: ChainNode, message: QueuedMessage, seconds: number, from: NodeId, ctx: Ctx): void {
  if (seconds === 0 && node.jobs.length === 0) {
    serve(node, message, from, ctx);
    return;
  }
  const job = { seconds, message, from };
  node.jobs.push(job);
  ctx.queued(job);
  if (node.jobs.length === 1) ctx.work("served", seconds, job);
}

function serve(node: ChainNode, message: QueuedMessage, from: NodeId, ctx: Ctx): void {
  if (message.kind === "update") {
    const copy = copyOf(node, message.chain, ctx);
    if (copy !== null) handleUpdate(node, copy, message, from, ctx);
    return;
  }
  if (message.kind === "sync") {
    const copy = copyOf(node, message.chain, ctx);
    if (copy === null) return;
    ctx.barrier();
    ctx.send(from, { kind: "has", chain: copy.chain, last: copy.last, sent: message.sent });
    return;
  }
  const { operation } = message;
  const copy = node.copies.get(chainOf(node, operation).id);
  // The chain may have been reconfigured while the request was queued.
  if (serverOf(node, operation, ctx) !== ctx.self) routeRequest(node, message, from, ctx);
  else if (copy === undefined) return;
  else if (operation.kind === "write") update(node, copy, operation, ctx);
  else query(node, copy, operation, NO_NODE, ctx);
}

const timers: ChainProtocol["timers"] = {
  heartbeat(node, ctx) {
    if (node.master !== null) {
      detectFailures(node, node.master, ctx);
      return;
    }
    ctx.setTimer("heartbeat", ctx.settings.heartbeatInterval, "periodic");
    renewLease(node, ctx);
    checkProgress(node, ctx);
  },
  served(node, ctx) {
    const job = node.jobs.shift();
    if (job !== undefined) serve(node, job.message, job.from, ctx);
    const [next] = node.jobs;
    if (next !== undefined) ctx.work("served", next.seconds, next);
  },
  requestBatchDue: batcher.flush,
};

const messages: ChainProtocol["messages"] = {
  ask: handleRequest,
  update: (node, message, from, ctx) =>
    enqueue(node, message, ctx.settings.applyTime * operationsOf(message.operation).length, from, ctx),
  ack(node, { chain, settled }, _from, ctx) {
    const copy = copyOf(node, chain, ctx);
    if (copy === null) return;
    handleAck(node, copy, settled, ctx);
    releaseReads(node, ctx);
  },
  // Queue the sync request behind earlier updates. Otherwise, the reply would report those updates as
  // missing, and the predecessor would resend them.
  sync: (node, message, from, ctx) => enqueue(node, message, 0, from, ctx),
  has(node, { chain, last, sent }, _from, ctx) {
    const copy = copyOf(node, chain, ctx);
    if (copy !== null) resend(copy, last, sent, ctx);
  },
  snapshot(node, { chain, last, machine }, _from, ctx) {
    const copy = copyOf(node, chain, ctx);
    if (copy !== null) installSnapshot(node, copy, last, machine, ctx);
  },
  stored(node, { id, life, seq }, _from, ctx) {
    const copy = node.copies.get(id);
    if (copy === undefined || copy.life !== life) return;
    copy.stored = Math.max(copy.stored, seq);
    advanceCommit(node, copy, ctx);
    releaseReads(node, ctx);
  },
  renew(node, { at, known }, from, ctx) {
    if (node.master !== null) handleRenewal(node, node.master, at, known, from, ctx);
  },
  renewed(node, { at, known, chains }, _from, ctx) {
    for (const chain of chains) adopt(node, chain, ctx);
    node.known = Math.max(node.known, known);
    node.confirmedAt = Math.max(node.confirmedAt, at);
    releaseReads(node, ctx);
  },
  caughtUp(node, { chain }, _from, ctx) {
    if (node.master !== null) promote(node, chain, ctx);
  },
  askVersion(node, { operation, asker }, _from, ctx) {
    const copy = node.copies.get(operation.key % node.chains.length);
    if (copy?.isTail) query(node, copy, operation, asker, ctx);
  },
  version: (_node, { operation, value }, _from, ctx) => ctx.reply(operation, value),
};

function boot(ctx: Ctx, disk: ChainDisk | null): ChainNode {
  const { self, settings } = ctx;
  const chains = initialChains(settings).map((chain) => disk?.chains.get(chain.id) ?? chain);
  const node: ChainNode = {
    id: self,
    chains,
    reads: [],
    jobs: [],
    batching: newBatching(),
    copies: new Map(),
    master: self === ctx.nodes - 1 ? newMaster(ctx) : null,
    known: self === ctx.nodes - 1 ? Math.max(...chains.map(({ epoch }) => epoch)) : 0,
    confirmedAt: Number.NEGATIVE_INFINITY,
    removals: 0,
    joins: 0,
    takenOver: 0,
    cleanReads: 0,
    dirtyReads: 0,
  };
  ctx.setTimer("heartbeat", node.master === null ? 0 : settings.heartbeatInterval, "periodic");
  for (const chain of chains) {
    if (!chain.members.includes(self) && chain.joining !== self) continue;
    const empty = { life: 0, machine: new StateMachine(true), log: new SlidingLog<Operation>(1) };
    const copy = newCopy(chain, self, disk === null ? null : (disk.copies.get(chain.id) ?? empty));
    node.copies.set(chain.id, copy);
    if (!copy.linked) sync(copy, ctx);
  }
  return node;
}

/** Checks the Update Propagation Invariant (§3): no server has applied more updates than its predecessor. */
function historiesArePrefixes(nodes: readonly ChainNode[], changed?: ChainNode): boolean {
  for (const { copies } of changed === undefined ? nodes : [changed])
    for (const { chain } of copies.values()) {
      let least = Number.POSITIVE_INFINITY;
      for (const member of chain.members) {
        const copy = nodes.find(({ id }) => id === member)?.copies.get(chain.id);
        if (copy === undefined || copy.chain.epoch !== chain.epoch) continue;
        if (copy.last > least) return false;
        least = copy.last;
      }
    }
  return true;
}

/** Returns the size of a message in bytes: the header, plus any written value or snapshot. */
function bytes(message: ChainMessage, { headerBytes, volumeBytes }: Settings): number {
  if (message.kind === "snapshot") return headerBytes + volumeBytes + message.machine.bytes;
  const carries =
    message.kind === "update" || (message.kind === "ask" && message.operation.kind === "write")
      ? message.operation.bytes
      : 0;
  return headerBytes + carries;
}

function recordBytes(record: ChainRecord, { headerBytes, volumeBytes }: Settings): number {
  if (record.kind === "update") return headerBytes + record.operation.bytes;
  return (
    headerBytes + (record.kind === "copied" && record.last >= 0 ? volumeBytes + record.machine.bytes : 0)
  );
}

/**
 * Chain replication: writes enter at the head of a chain, and the tail serves reads. The last node is the
 * master, which reconfigures chains after failures.
 *
 * @example chain({ network: network.lan({ nodes: 4, rtt: ms(1) }) }).settings.replicas; // => 3
 */
export const chain: ChainProtocol = {
  name: "chain",
  title: "Chain replication with a master",
  source:
    "van Renesse & Schneider, Chain Replication for Supporting High Throughput and Availability, OSDI 2004",
  promises:
    "every object is linearizable as long as one server in its chain survives; each update is applied once",
  assumes: "clock drift is bounded; the master always recovers; persisted records are durable",
  leavesOut: "incremental state transfer; replication of the master",
  roleNames: { leader: "head", "to update": "successor", "to ack": "predecessor", "to askVersion": "tail" },
  parameters,
  nodeLimit: "groupNodes",
  defaults: ({ chains }) => (Number(chains) > 1 ? { ...LEADERLESS, ...BY_KEY } : {}),
  rules: chainRules,
  entry: "any",
  executes: true,
  replicatedLog: {
    progress({ copies }) {
      const copy = copies.get(0);
      return copy === undefined ? null : { applied: copy.last, committed: copy.settled };
    },
    isSingle: ({ chains }) => chains === 1,
  },
  masters: 1,
  traits: ({ replicas, chains }) => ({
    copies: replicas,
    shards: chains,
    notes: {
      acrossSites:
        "visits the sites in their stated order, which may not be the shortest, and requests enter at the nearest server",
    },
  }),
  derive,
  check: settingsValidator("chain"),
  leastUtilisation: (settings, load) => busiestServer(settings, load, true),
  driftBound: ({ clockDriftBound }) => clockDriftBound,
  durable: {
    empty: () => ({ chains: new Map(), copies: new Map() }),
    store: (disk, record) => storeRecord(disk, record as ChainRecord),
  },
  boot,
  ready: () => true,
  request: (node, operation, ctx) => handleRequest(node, { kind: "ask", operation, hops: 0 }, ctx.self, ctx),
  timers,
  messages,
  bytes,
  recordBytes: (record, settings) => recordBytes(record as ChainRecord, settings),
  leads: ({ id, chains }) => headOf(chains[0]) === id,
  always: { historiesArePrefixes },
  sometimes: {
    serverRemoved: (nodes) => nodes.some(({ removals }) => removals > 0),
    tailTakenOver: (nodes) => nodes.some(({ takenOver }) => takenOver > 0),
    copied: (nodes) => nodes.some(({ joins }) => joins > 0),
  },
  describe: ({ master, copies, chains }) =>
    master !== null
      ? `master, ${chains.map(({ members }) => members.join(">")).join(" ")}`
      : [...copies.values()]
          .map(
            ({ chain, last, settled }) =>
              `chain ${chain.id} ${chain.members.join(">")}: ${settled} of ${last} committed`,
          )
          .join(", "),
  counts: ({ removals, joins }) => ({ removals, joins }),
  measures: {
    serversRemoved: {
      dimension: "one",
      title: "servers removed",
      better: "lower",
      meaning: "number of times the master removed unresponsive servers from a chain",
      of: total("removals"),
    },
    chainsCopied: {
      dimension: "one",
      title: "chains copied",
      meaning: "number of state transfers to new tails",
      of: total("joins"),
    },
  },
};
