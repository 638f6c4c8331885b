/**
 * Mean value analysis of multi-key transactions. Each protocol has a plan that counts the messages and
 * conflicts of an average attempt. Waits lengthen the attempts, which causes more conflicts, so the plan is
 * repeated until it reaches a fixed point.
 */

import { normalQuantile } from "../../core/math/normal.ts";
import { meanExcess } from "../clocks/commit-wait.ts";
import { requireThat } from "../readers/settings.ts";
import { type Cluster, firstNodes, Traffic } from "../readers/traffic.ts";

export const TRANSACTION_PROTOCOLS = ["locking", "optimistic", "percolator", "calvin", "spanner"] as const;

/** The inputs of `transactionLatency`. */
export type Transactions = Cluster & { readonly protocol: (typeof TRANSACTION_PROTOCOLS)[number] } & Readonly<
    Record<
      | "arrivalRate"
      | "size"
      | "writeShare"
      | "keys"
      | "servers"
      | "shards"
      | "replicas"
      | "restartDelay"
      | "epoch"
      | "uncertainty"
      | "swing"
      | "valuesOnLink",
      number
    >
  >;

/** Means per committed transaction. */
interface Outcome {
  readonly execution: number;
  readonly lockWait: number;
  readonly restarts: number;
  /** Duration of one aborted attempt. */
  readonly lost: number;
}

/** The fixed point. The utilization is 1 or more if there is none. */
export type Solution = Outcome & { readonly utilization: number; readonly reply: number };

/** The steps of the transactions that one node coordinates. Each method returns the step's mean time. */
class Steps {
  readonly given: Transactions;
  readonly traffic: Traffic;
  readonly node: number;
  /** The fraction of all transactions that this node coordinates. */
  readonly share: number;
  /** The first node of each shard. */
  readonly leaders: readonly number[];

  constructor(given: Transactions, traffic: Traffic, node: number, share: number) {
    this.given = given;
    this.traffic = traffic;
    this.node = node;
    this.share = share;
    this.leaders = firstNodes(given.shards).map((i) => Math.floor((i * given.servers) / given.shards));
  }

  /** Returns the probability that a shard has one of a transaction's keys, counting a `fraction` of the keys. */
  touches(fraction: number): number {
    return 1 - (1 - fraction / this.given.shards) ** this.given.size;
  }

  /** Takes a step at a random shard, `count` times per transaction. */
  atShard(count: number, step: (leader: number, count: number) => number): number {
    const { leaders, share } = this;
    return (
      leaders.reduce((sum, leader) => sum + step(leader, (share * count) / leaders.length), 0) /
      leaders.length
    );
  }

  /**
   * Calls a shard right after other calls of the same transaction. It waits less at the links that those have used.
   *
   * @param earlier the number of calls to random shards before this one, for each position that it may have
   */
  private callAfter(earlier: readonly number[], leader: number, count: number, values: number): number {
    const { traffic, node, leaders } = this;
    const trip = traffic.call(node, leader, count, values);
    if (leader === node) return trip;
    const hasCalled = (shards: number): number =>
      earlier.reduce((sum, calls) => sum + 1 - (1 - shards / leaders.length) ** calls, 0) / earlier.length;
    // The gap leaves out the waits, because they also hold back the transactions that could add work.
    const gap = trip - traffic.avoided(node, leader, 0) - traffic.avoided(leader, node, 0);
    return (
      trip -
      hasCalled(leaders.filter((one) => one !== node).length) * traffic.avoided(node, leader, gap) -
      hasCalled(1) * traffic.avoided(leader, node, gap)
    );
  }

  call(count: number, values = 0): number {
    const earlier = firstNodes(this.given.size);
    return this.atShard(count, (leader, each) => this.callAfter(earlier, leader, each, values));
  }

  /** Makes a record durable at a shard. */
  log(count: number, values = 0): number {
    const { replicas, servers } = this.given;
    return this.atShard(count, (leader, each) =>
      this.traffic.replicate(
        firstNodes(replicas).map((i) => (leader + i) % servers),
        each,
        values,
      ),
    );
  }

  /** Calls the shards of a `fraction` of the keys in parallel, with `values` payloads in all. */
  round(count: number, fraction: number, values = 0): number {
    const { shards, size, payload, headerBytes, egressPerByte, cpuSend } = this.given;
    const touched = this.touches(fraction);
    if (touched === 0) return 0;
    const each = values / (shards * touched);
    const trips = this.leaders
      .map((leader) => this.callAfter([size], leader, this.share * count * touched, each))
      .sort((a, b) => b - a);
    const avoids = (slowest: number): number => (1 - (fraction * slowest) / shards) ** size;
    const others = this.leaders.filter((leader) => leader !== this.node);
    const remote = others.length;
    // The number of values for a set of shards is binomial, and all requests leave in one burst.
    const extra = (receivers: number): number => {
      const mean = (values * receivers) / shards;
      return this.share * count * mean * (1 - mean / size + mean - each);
    };
    this.traffic.vary(this.node, "egress", extra(remote));
    for (const leader of others) this.traffic.vary(leader, "ingress", extra(1));
    // The last request leaves after all the others.
    const ahead = remote * touched - (1 - avoids(remote));
    const sending = ahead * Math.max(cpuSend, (headerBytes + each * payload) * egressPerByte);
    return trips.reduce((sum, trip, i) => sum + trip * (avoids(i) - avoids(i + 1)), sending);
  }
}

type Plan = (steps: Steps, before: Outcome) => Outcome;

/** Returns the probability that a transaction writes. */
const updates = ({ writeShare, size }: Transactions): number => 1 - (1 - writeShare) ** size;

/** Returns the accesses per second to one key by transactions that commit. */
const keyRate = ({ arrivalRate, size, keys }: Transactions): number => (arrivalRate * size) / keys;

/** Returns E[H²]/2 for a lock that is held for `tail` plus 0 to `size` − 1 steps. Times a rate, it is a wait. */
const residual = (size: number, step: number, tail: number): number =>
  ((tail + ((size - 1) * step) / 2) ** 2 + ((size * size - 1) * step * step) / 12) / 2;

/** Two-phase locking with wound-wait. Read locks last until the prepare, and write locks until the decision. */
const locking: Plan = (steps, { lockWait, restarts }) => {
  const { given, traffic, node, share } = steps;
  const { size, writeShare, shards } = given;
  const access = steps.call(size * (1 + restarts));
  const isDistributed = updates(given) * (1 - shards ** (1 - size));
  const log = steps.log(2 * shards * steps.touches(writeShare));
  const commit =
    steps.round(1, 1, size * writeShare) +
    updates(given) * log +
    isDistributed * traffic.persist(node, share * isDistributed);
  steps.round(1 - shards ** (1 - size), writeShare);
  const step = access + lockWait / size;
  const writes = keyRate(given) * writeShare;
  const held = residual(size, step, access + commit) + (1 - writeShare) * residual(size, step, access);
  return {
    execution: size * access + commit,
    lockWait: size * writes * held,
    // Access i wounds the transactions that are still at an earlier step j, each of which holds j locks.
    restarts: (writes * (2 - writeShare) * step * (size * size - 1)) / 6,
    lost: (size * step) / 2 + access,
  };
};

/** Optimistic control. An attempt aborts if another one writes or locks a key between its read and its check. */
const optimistic: Plan = (steps, { restarts }) => {
  const { given, traffic, node, share } = steps;
  const { size, writeShare, shards } = given;
  const attempts = 1 + restarts;
  const access = steps.call(size * attempts);
  const prepare =
    steps.round(attempts, writeShare, size * writeShare) +
    updates(given) * steps.log(2 * shards * steps.touches(writeShare));
  const validate = steps.round(attempts, 1 - writeShare);
  const decide = updates(given) * (1 - shards ** (1 - size)) * traffic.persist(node, share);
  steps.round(attempts * (1 - shards ** (1 - size)), writeShare);
  const exposed =
    ((size + 1) * access) / 2 + (1 - writeShare) * prepare + attempts * (prepare + validate) + decide;
  return {
    execution: size * access + prepare + validate + decide,
    lockWait: 0,
    restarts: Math.expm1(size * keyRate(given) * writeShare * exposed),
    lost: size * access + prepare + (1 - writeShare) * validate,
  };
};

/** Percolator, with the timestamp oracle at node 0. A write aborts if its key is locked or has a newer version. */
const percolator: Plan = (steps, { lockWait, restarts }) => {
  const { given, traffic, node, share } = steps;
  const { size, writeShare, shards } = given;
  const writes = size * writeShare;
  const updating = updates(given);
  // The mean number of writes that precede a given write in its transaction.
  const earlier = ((size - 1) * writeShare) / 2;
  const timestamp = traffic.call(node, 0, share * (1 + restarts + updating));
  const access = steps.call(size * (1 + restarts) + updating);
  const written = shards * steps.touches(writeShare);
  const log = steps.log(writes + written);
  const prewrite = steps.call(writes + restarts * (earlier + 1), 1) + log;
  steps.call(written - updating + (restarts * written) / 2);
  const reading = timestamp + size * access;
  const secondaries = writes === 0 ? 0 : 1 - updating / written;
  const locked = earlier * prewrite + timestamp + (1 + secondaries) * (access + log);
  const lost = reading + lockWait + (earlier + 1) * prewrite;
  const writeRate = keyRate(given) * writeShare;
  return {
    execution: reading + writes * prewrite + updating * (timestamp + access + log),
    lockWait: (size * writeRate * locked ** 2) / 2,
    // Each write survives independently, and the number of writes is binomial. The exposure runs from the
    // start timestamp to the prewrite, plus the time from the rival's prewrite to its commit timestamp.
    restarts: (1 + writeShare * Math.expm1(writeRate * (lost + earlier * prewrite))) ** size - 1,
    lost,
  };
};

/** Returns the mean length of the longest chain of earlier conflicts, if each transaction has `conflicts` in its epoch. */
function chainLength(conflicts: number): number {
  const cells = 64;
  let longer: number[] = new Array(cells).fill(1);
  let mean = 0;
  for (let depth = 0; depth < 1000 && longer[cells - 1] > 1e-6; depth++) {
    let before = 0;
    longer = longer.map((share) => {
      before += share;
      return -Math.expm1((-conflicts * (before - share / 2)) / cells);
    });
    mean += longer.reduce((a, b) => a + b) / cells;
  }
  return mean;
}

/** Calvin. All messages of an epoch come in one burst, so a transaction waits for its batch, not for a queue. */
const calvin: Plan = (steps) => {
  const { given, traffic, node, leaders } = steps;
  const { size, writeShare, shards, epoch, arrivalRate, cpuSend, cpuReceive, egressPerByte } = given;
  const touched = steps.touches(1);
  const written = steps.touches(writeShare);
  // Every shard sends its reads to each other shard that writes.
  const exchanges =
    shards === 1 ? 0 : shards * (shards - 1) * (touched + written - steps.touches(1 + writeShare));
  const reports = updates(given) - written + (1 - updates(given)) * (shards - 1) * touched;
  steps.atShard(((exchanges + reports) * shards) / Math.max(1, shards - 1), (leader, count) =>
    traffic.send(leader, node, count),
  );
  const delays = leaders.map((leader) => (leader === node ? 0 : given.oneWay[leader][node].mean));
  const hop = Math.max(...delays);
  const batch = (arrivalRate * epoch) / shards;
  const bytes = (shards - 1) * touched * size * writeShare * given.payload;
  traffic.stream(node, steps.share * bytes);
  // Execution waits for the largest batch. Batch sizes are compound Poisson, and roughly normal.
  const deviation = Math.sqrt(batch * (1 + (1 - writeShare) / (size * writeShare || 1)));
  const largest = batch + deviation * normalQuantile(shards / (shards + 1));
  const perMessage = Math.max((cpuSend + cpuReceive) / given.cores, given.headerBytes * egressPerByte);
  // Reports queue behind all exchanges. The other transactions finish halfway through them on average.
  const burst = batch * perMessage * (exchanges * (1 - written / 2) + reports / 2);
  const chain = hop * chainLength(keyRate(given) * epoch * size * writeShare * (2 - writeShare));
  return {
    execution:
      epoch / 2 +
      given.fsync +
      (largest + 1) * bytes * egressPerByte +
      hop * (2 + updates(given) - written) +
      burst,
    lockWait: chain,
    restarts: 0,
    lost: 0,
  };
};

/** Spanner. Reads take shared locks, and the commit upgrades them and holds all locks through the commit wait. */
const spanner: Plan = (steps, { lockWait, restarts }) => {
  const { given, traffic, leaders } = steps;
  const { size, writeShare, shards, uncertainty, swing } = given;
  const updating = updates(given);
  const groups = shards * steps.touches(1);
  const isDistributed = 1 - shards ** (1 - size);
  const access = steps.call(size * (updating + restarts));
  const values = (size * writeShare) / (updating || 1);
  // Only the way out counts, and it carries all values.
  const request = steps.round(updating + restarts, 1, values) - steps.round(0, 1) / 2;
  const log = steps.log(updating * groups, values / groups);
  const settle = steps.log(updating * (groups - 1));
  const vote = steps.atShard(2 * updating * (groups - 1), (leader, count) =>
    traffic.send(leader, leaders[(leaders.indexOf(leader) + 1) % shards], count),
  );
  const logging = log + isDistributed * (log + vote);
  // The timestamp is the latest of the groups' clocks, whose uncertainties are uniform and independent.
  const wait = meanExcess(uncertainty + (swing * (groups - 1)) / (4 * (groups + 1)), swing, logging);
  const commit = logging + wait;
  const held = commit + (1 - 1 / groups) * (vote + settle);
  const writes = keyRate(given) * writeShare;
  const reading = size * access + lockWait;
  return {
    execution:
      updating * (size * access + request + access / 2 + commit) +
      (1 - updating) * steps.round(1 - updating, 1),
    lockWait: (size * writes * (2 - writeShare) * (held ** 2 + swing ** 2 / 3)) / 2,
    restarts: (size * writes * reading) / 2,
    lost: reading,
  };
};

const PLANS = { locking, optimistic, percolator, calvin, spanner };
const MAX_PASSES = 200;
/** Restarts per transaction above which the iteration counts as diverged. */
const MAX_RESTARTS = 100;

/** Iterates a protocol's plan from an idle system to its lowest fixed point. */
export function solveTransactions(given: Transactions): Solution {
  requireThat(
    "transactionLatency",
    given.clients.every(({ replica }) => replica < given.oneWay.length),
    "clients must use nodes of the cluster",
  );
  const traffic = new Traffic(given);
  let before: Outcome = { execution: 0, lockWait: 0, restarts: 0, lost: 0 };
  for (let pass = 0; pass < MAX_PASSES; pass++) {
    const next = { execution: 0, lockWait: 0, restarts: 0, lost: 0 };
    next.execution = traffic.serve((node, share) => {
      const own = PLANS[given.protocol](new Steps(given, traffic, node, share), before);
      for (const part of ["lockWait", "restarts", "lost"] as const) next[part] += share * own[part];
      return own.execution;
    });
    const reply = traffic.returnValues(given.size, 1 - given.writeShare, given.valuesOnLink === 1);
    const utilization = given.arrivalRate * traffic.messageTime;
    if (!(next.restarts < MAX_RESTARTS)) break;
    const change =
      Math.abs(next.execution - before.execution) +
      Math.abs(next.lockWait - before.lockWait) +
      Math.abs(next.restarts - before.restarts) * next.lost;
    if (utilization >= 1 || change <= 1e-7 * next.execution) return { ...next, utilization, reply };
    traffic.settle(given.arrivalRate);
    before = next;
  }
  return { ...before, utilization: 1, reply: 0 };
}
