/**
 * Simulates data durability: storage nodes fail, and their fragments are rebuilt one by one. No messages are
 * simulated.
 *
 * Source: The failure and repair model of Cidon et al., "Copysets" (USENIX ATC 2013), §2, and "Tiered
 * replication" (ATC 2015), §2.
 *
 * An object is lost as soon as fewer than k of its n fragments remain.
 *
 * Assumes: All nodes start out new, and a failed node is replaced immediately by an empty one. Each lost
 * fragment is rebuilt by a random node that holds another fragment of the same object. Rebuilds queue for
 * that node's bandwidth, and are reassigned if it fails. A lost object is rewritten in full.
 *
 * Leaves out: Transient unavailability, failure detection time, the receiver's bandwidth, and rack-aware
 * placement.
 */

import { EventQueue } from "../../core/collections/event-queue.ts";
import type { Distribution } from "../../core/distributions.ts";
import { type RandomStream, randomStreams } from "../../core/random/random.ts";
import { copysetsOf } from "./copyset-placement.ts";

/** The storage system to simulate. Times are in seconds. */
export interface StorageSystem {
  readonly nodes: number;
  readonly objects: number;
  /**
   * Number of fragments per object (n), and the number of fragments needed to read the object (k). For plain
   * replication, k is 1.
   */
  readonly fragments: number;
  readonly needed: number;
  readonly placement: "random" | "copysets";
  /** Number of other nodes that each node shares objects with. Applies only to copyset placement. */
  readonly scatterWidth: number;
  /** Maximum number of concurrent rebuilds per node. 0 means no limit. */
  readonly rebuildsPerNode: number;
  /** Mean time between outages that hit a whole rack. 0 disables outages. */
  readonly outageInterval: number;
  /** Probability that a node hit by an outage loses its data. */
  readonly outageLoss: number;
  /** Number of equally sized racks. Each outage hits one rack, so with a single rack it hits every node. */
  readonly racks: number;
  readonly time: number;
}

/** The inputs of one simulation run. */
export interface StorageRun extends StorageSystem {
  readonly lifetime: Distribution;
  readonly rebuildTime: Distribution;
  readonly seed: number;
  readonly replication: number;
}

/** The results of one storage simulation run. */
export interface StorageTotals {
  /** Number of data loss events, and the total number of objects that they destroyed. */
  readonly losses: number;
  readonly objectsLost: number;
  /** Time of the first data loss, or the length of the run if there was none. */
  readonly firstLoss: number;
  /** Time-averaged fraction of objects that are one failure away from being lost. */
  readonly exposure: number;
  /** Fragments read for rebuilds, per second. */
  readonly repairReads: number;
  /** Mean time from a node's failure until all its fragments are rebuilt. NaN if no recovery finished. */
  readonly recoveryTime: number;
}

/** Places the fragments. Returns the node that holds each fragment, grouped by object. */
function placeFragments(system: StorageSystem, stream: RandomStream): Int32Array {
  const { nodes, objects, fragments, placement, scatterWidth } = system;
  const holders = new Int32Array(objects * fragments);
  const copysets = placement === "copysets" ? copysetsOf(nodes, fragments, scatterWidth, stream) : [];
  for (let object = 0; object < objects; object++) {
    const set = copysets.length > 0 ? copysets[object % copysets.length] : [];
    while (set.length < fragments) {
      const node = stream.integer(nodes);
      if (!set.includes(node)) set.push(node);
    }
    holders.set(set, object * fragments);
  }
  return holders;
}

/** Marks a fragment that no node is rebuilding. */
const NO_NODE = -1;

class Storage {
  private readonly run: StorageRun;
  private readonly events = new EventQueue();
  private readonly lives: RandomStream;
  private readonly work: RandomStream;
  private readonly choice: RandomStream;
  private readonly outages: RandomStream;
  private readonly holder: Int32Array;
  /** The fragments on each node. */
  private readonly held: readonly number[][];
  private readonly missing: Uint8Array;
  private readonly missingOf: Uint8Array;
  /** For each fragment, the node that is rebuilding it and the completion time (NaN while it is queued). */
  private readonly builder: Int32Array;
  private readonly due: Float64Array;
  /** For each node, the rebuilds in progress and the FIFO queue of rebuilds that have yet to start. */
  private readonly active: readonly Set<number>[];
  private readonly waiting: readonly Set<number>[];
  /** For each node, the time since which it has had missing fragments, and how many are missing. */
  private readonly since: Float64Array;
  private readonly open: Int32Array;
  private now = 0;
  private exposed = 0;
  private area = 0;
  private losses = 0;
  private objectsLost = 0;
  private firstLoss: number;
  private rebuilt = 0;
  private recovered = 0;
  private recoveries = 0;

  constructor(run: StorageRun) {
    const streams = randomStreams(run.seed).child(run.replication);
    this.run = run;
    this.lives = streams.stream("lifetimes");
    this.work = streams.stream("rebuilds");
    this.choice = streams.stream("builders");
    this.outages = streams.stream("outages");
    this.holder = placeFragments(run, streams.stream("placement"));
    const held = Array.from({ length: run.nodes }, (): number[] => []);
    for (const [fragment, node] of this.holder.entries()) held[node].push(fragment);
    this.held = held;
    this.missing = new Uint8Array(this.holder.length);
    this.missingOf = new Uint8Array(run.objects);
    this.builder = new Int32Array(this.holder.length).fill(NO_NODE);
    this.due = new Float64Array(this.holder.length).fill(Number.NaN);
    const sets = (): Set<number>[] => Array.from({ length: run.nodes }, () => new Set<number>());
    this.active = sets();
    this.waiting = sets();
    this.since = new Float64Array(run.nodes);
    this.open = new Int32Array(run.nodes);
    this.firstLoss = run.time;
    if (run.fragments === run.needed) this.exposed = run.objects;
  }

  /**
   * Runs the simulation and returns its results. Events are encoded as numbers:
   * - A number below `nodes` is the failure of that node.
   * - The number `nodes` is a rack outage.
   * - A higher number is a finished rebuild.
   */
  totals(): StorageTotals {
    const { nodes, time, lifetime, outageInterval } = this.run;
    for (let node = 0; node < nodes; node++) this.events.push(lifetime.sample(this.lives), node);
    if (outageInterval > 0) this.events.push(outageInterval * this.outages.exponential(), nodes);
    while (this.events.peekTime() < time) {
      const event = this.events.pop();
      this.area += this.exposed * (this.events.time - this.now);
      this.now = this.events.time;
      if (event < nodes) {
        this.fail([event]);
        this.events.push(this.now + lifetime.sample(this.lives), event);
      } else if (event === nodes) this.outage();
      else if (this.due[event - nodes - 1] === this.now) this.finish(event - nodes - 1);
    }
    this.area += this.exposed * (time - this.now);
    return {
      losses: this.losses,
      objectsLost: this.objectsLost,
      firstLoss: this.firstLoss,
      exposure: this.area / (time * this.run.objects),
      repairReads: (this.rebuilt * this.run.needed) / time,
      recoveryTime: this.recovered / this.recoveries,
    };
  }

  private outage(): void {
    const { nodes, racks, outageLoss, outageInterval } = this.run;
    const rack = this.outages.integer(racks);
    const gone: number[] = [];
    for (let node = rack; node < nodes; node += racks)
      if (this.outages.uniform() < outageLoss) gone.push(node);
    this.fail(gone);
    this.events.push(this.now + outageInterval * this.outages.exponential(), nodes);
  }

  /**
   * Fails nodes simultaneously: removes their fragments, counts the lost objects, and then schedules
   * rebuilds.
   */
  private fail(gone: readonly number[]): void {
    const { fragments, needed } = this.run;
    const hit = new Set<number>();
    const toRebuild: number[] = [];
    for (const node of gone) {
      for (const fragment of this.held[node]) {
        if (this.missing[fragment] === 1) continue;
        this.setMissing(fragment, 1);
        hit.add(Math.floor(fragment / fragments));
        toRebuild.push(fragment);
      }
      toRebuild.push(...this.active[node], ...this.waiting[node]);
      this.active[node].clear();
      this.waiting[node].clear();
    }
    let lost = 0;
    for (const object of hit) {
      if (fragments - this.missingOf[object] >= needed) continue;
      lost++;
      for (let i = object * fragments; i < (object + 1) * fragments; i++)
        if (this.missing[i] === 1) this.restore(i);
    }
    if (lost > 0) {
      if (this.losses === 0) this.firstLoss = this.now;
      this.losses++;
      this.objectsLost += lost;
    }
    for (const fragment of toRebuild) if (this.missing[fragment] === 1) this.assign(fragment);
  }

  private setMissing(fragment: number, to: 0 | 1): void {
    const { fragments, needed } = this.run;
    const object = Math.floor(fragment / fragments);
    const node = this.holder[fragment];
    const spare = fragments - needed;
    if (this.missingOf[object] === spare) this.exposed--;
    this.missing[fragment] = to;
    this.missingOf[object] += to === 1 ? 1 : -1;
    if (this.missingOf[object] === spare) this.exposed++;
    if (to === 1 && this.open[node]++ === 0) this.since[node] = this.now;
    if (to === 0 && --this.open[node] === 0) {
      this.recovered += this.now - this.since[node];
      this.recoveries++;
    }
  }

  /** Assigns a rebuild to a random node that holds a surviving fragment of the same object. */
  private assign(fragment: number): void {
    const { fragments } = this.run;
    const first = fragment - (fragment % fragments);
    const left = fragments - this.missingOf[first / fragments];
    let nth = this.choice.integer(left);
    let other = first;
    while (this.missing[other] === 1 || nth-- > 0) other++;
    const node = this.holder[other];
    this.builder[fragment] = node;
    this.due[fragment] = Number.NaN;
    this.waiting[node].add(fragment);
    this.startRebuilds(node);
  }

  /** Starts a node's queued rebuilds, up to its concurrency limit. */
  private startRebuilds(node: number): void {
    const { rebuildsPerNode, rebuildTime, nodes } = this.run;
    const active = this.active[node];
    const waiting = this.waiting[node];
    for (const fragment of waiting) {
      if (rebuildsPerNode > 0 && active.size >= rebuildsPerNode) return;
      waiting.delete(fragment);
      active.add(fragment);
      this.due[fragment] = this.now + rebuildTime.sample(this.work);
      this.events.push(this.due[fragment], nodes + 1 + fragment);
    }
  }

  private finish(fragment: number): void {
    this.rebuilt++;
    this.restore(fragment);
  }

  /**
   * Marks a fragment as rebuilt or rewritten, and lets the node that was rebuilding it start its next job.
   */
  private restore(fragment: number): void {
    const node = this.builder[fragment];
    this.setMissing(fragment, 0);
    this.builder[fragment] = NO_NODE;
    this.due[fragment] = Number.NaN;
    if (node === NO_NODE) return;
    this.waiting[node].delete(fragment);
    if (this.active[node].delete(fragment)) this.startRebuilds(node);
  }
}

/** Runs one storage simulation. */
export const storageRun = (run: StorageRun): StorageTotals => new Storage(run).totals();
