/**
 * Computes the mean queueing delay at every resource from the CPU jobs ("turns") of all operations.
 *
 * - The jobs of one operation at one CPU arrive at correlated times, so they are modeled as one cluster of
 *   arrivals (`queueing/cluster-wait.ts`).
 * - When a disk write completes, the work for all of its records starts at once, as a burst (`bursts.ts`).
 * - If the same work passes through two queues in series, only the slower one adds delay. This applies to
 *   a node's CPU and its link, and to the links and CPUs of successive hops (`tandem.ts`).
 */

import { queueWaitAtoms } from "../consensus/commit-quantile.ts";
import { type GroupCommit, groupCommit, type ModelDisk, separateWrites } from "../consensus/group-commit.ts";
import {
  type Atoms,
  addDelays,
  constantDelay,
  meanDelay,
  shiftLevels,
  withoutGaps,
} from "../consensus/quorums/atoms.ts";
import { inOrder, overtaken } from "../consensus/quorums/link-order.ts";
import { type Cluster, mixedClusterWaits } from "../queueing/cluster-wait.ts";
import { Bursts } from "./bursts.ts";
import { commandWait, messageWait } from "./command-waits.ts";
import type { Delays } from "./flow-inputs.ts";
import { byteRate, type FlowClass, type FlowCosts, type FlowLoad, flowLoad, onWire } from "./flow-load.ts";
import { type Branch, cpuQueue, FlowPath, portQueue, type Stations, type Turn } from "./flow-path.ts";
import { type Delay, LinkDistribution, type Passed } from "./link-distribution.ts";
import { distributionOfDelays, type RandomTime } from "./random-time.ts";
import { SpacedStream } from "./tandem.ts";
import { windowWait } from "./tcp-delays.ts";

/**
 * Number of fixed-point iterations. Iteration is needed because the waits and the arrival times of CPU jobs
 * depend on each other.
 */
const ROUNDS = 4;

/** A node's disk and its group-commit behavior. */
interface Storage extends Delay {
  readonly commit: GroupCommit;
  /** Records per second. */
  readonly records: number;
  /** Mean CPU time of the work that runs once a record is durable. */
  readonly releasedCpu: number;
}

/** Seconds at a node's CPU and its two links, by the sender of the message that the node receives. */
type SavedWaits = ReadonlyMap<number, Readonly<Record<Queue, number>>>;
type Queue = "ingress" | "cpu" | "commands" | "egress";

/** The mean waits estimated in one iteration. */
interface Waits {
  readonly cpu: readonly number[];
  /** The wait at each CPU without bursts, if messages and commands shared one queue. */
  readonly fifo: readonly number[];
  /** Fraction of each CPU's wait that is ordinary queueing rather than waiting behind bursts. */
  readonly queueing: readonly number[];
  /**
   * Typical service time of the job in progress that a new arrival must wait for, at each CPU and at each
   * egress link.
   */
  readonly typicalCpu: readonly number[];
  readonly typicalEgress: readonly number[];
  readonly egress: readonly number[];
  /** The part of each wait that is saved by messages that earlier links and CPUs have spaced out. */
  readonly saved: readonly SavedWaits[];
  /**
   * Extra wait of each CPU job behind other jobs of the same operation. Indexed by class of operation and
   * then by job.
   */
  readonly own: readonly (readonly number[])[];
  readonly bursts: readonly Bursts[];
  /** Mean CPU time of each job. Indexed by class of operation and then by job. */
  readonly jobs: readonly (readonly number[])[];
}

/** The mean wait at a link, its utilization, and the typical transmission time of the message in progress. */
interface LinkQueue {
  readonly wait: number;
  readonly busy: number;
  readonly typical: number;
}

export class FlowWaits {
  readonly paths: readonly (FlowPath | null)[];
  readonly load: FlowLoad;
  private readonly delays: Delays;
  private readonly classes: readonly FlowClass[];
  private readonly costs: FlowCosts;
  private readonly ordered: boolean;
  private readonly storages: readonly (Storage | null)[];
  private readonly links: readonly (readonly LinkDistribution[])[];
  private readonly inLockstep: boolean;
  private readonly fsyncVariance: number;
  private waits: Waits;

  constructor(
    delays: Delays,
    classes: readonly FlowClass[],
    disk: ModelDisk | null,
    order: string,
    costs: FlowCosts,
  ) {
    const nodes = delays.length;
    this.delays = delays;
    this.classes = classes;
    this.costs = costs;
    this.ordered = order !== "datagram";
    this.fsyncVariance = disk?.fsync.variance ?? 0;
    // A disk sees the same arrivals as the others if one node sends all records, or if all nodes write one log.
    const used = classes.flatMap(({ rate, flow }) => (rate > 0 ? flow.quorums : []));
    this.inLockstep =
      disk?.fsync.variance === 0 &&
      (used.every(({ at }) => at === used[0].at) || used.some(({ cumulative }) => cumulative)) &&
      delays.flat().every(({ variance }) => variance === 0);
    this.load = flowLoad(nodes, classes, costs);
    this.storages = this.load.nodes.map(({ records, recordBytes, releasedCpu }) => {
      if (disk === null || records === 0) return null;
      const commit = (disk.syncsEachRecord ? separateWrites : groupCommit)(
        disk,
        records,
        recordBytes / records,
      );
      return {
        commit,
        delay: commit.delay,
        alone: 1 / commit.batch,
        records,
        releasedCpu: releasedCpu / records,
      };
    });
    this.links = delays.map((row) => row.map((delay) => new LinkDistribution(delay, order === "stream")));
    const none = new Array<number>(nodes).fill(0);
    this.waits = {
      cpu: none,
      fifo: none,
      queueing: none,
      typicalCpu: none,
      egress: none,
      saved: [],
      typicalEgress: none,
      own: classes.map(() => []),
      jobs: classes.map(() => []),
      bursts: [],
    };
    let paths = this.walk();
    for (let round = 1; round < ROUNDS; round++) {
      this.waits = this.waitsOf(paths);
      paths = this.walk();
    }
    this.paths = paths;
  }

  /** Returns the fraction of time that a node's disk is writing. */
  diskBusy(node: number): number {
    const storage = this.storages[node];
    return storage === null ? 0 : (storage.records * meanDelay(storage.commit.write)) / storage.commit.batch;
  }

  /**
   * Returns the distribution of the time at which an operation reaches the point `moment` in its flow,
   * including link, disk, and queueing delays.
   */
  lawOf(moment: RandomTime): Atoms {
    const { waits, load, costs } = this;
    let law = distributionOfDelays(moment);
    for (const [node, { cpu, egress }] of load.nodes.entries()) {
      const entry = this.entryOf(node);
      const outgoing = { wait: waits.egress[node], busy: egress, typical: waits.typicalEgress[node] };
      const isEntryAlone = moment.queued[portQueue(node)] <= entry.wait;
      const link = isEntryAlone || entry.wait > outgoing.wait ? entry : outgoing;
      // An operation's waits at one CPU fall in the same busy period, so treat them as perfectly correlated.
      // Waits behind bursts vary little and count as constant.
      const queues = [
        [
          moment.queued[cpuQueue(node)] * waits.queueing[node],
          waits.cpu[node] * waits.queueing[node],
          cpu / costs.cores,
          waits.typicalCpu[node],
        ],
        [moment.queued[portQueue(node)], link.wait, link.busy, link.typical],
      ];
      for (const [wait, once, busy, typical] of queues)
        if (wait > 0) law = addDelays(law, queueWaitAtoms(wait, busy, (typical * wait) / once));
    }
    return addDelays(law, constantDelay(moment.mean - meanDelay(law), "diskWait"));
  }

  private walk(): (FlowPath | null)[] {
    const paths = this.classes.map(({ flow, rate, remoteShare }, c) =>
      rate === 0
        ? null
        : new FlowPath(this.delays.length, flow, remoteShare, this.costs, this.stationsFor(c)),
    );
    for (const row of this.links) for (const link of row) link.endPass();
    return paths;
  }

  private waitForWindow(from: number, to: number, bytes: number): number {
    const { tcpWindow = 0 } = this.costs;
    if (tcpWindow === 0) return 0;
    const rtt = this.delays[from][to].mean + this.delays[to][from].mean;
    return windowWait(byteRate(this.load, from, to) / bytes, bytes, rtt, tcpWindow);
  }

  private commandWait({ node, from, trigger }: Turn, seconds: number, inBurst: boolean): number {
    const { cores } = this.costs;
    const ownBurst = ((this.storages[node]?.commit.companions ?? 0) * seconds) / cores;
    const burst = !inBurst ? 0 : from === null ? ownBurst : this.burstOf(from, node, seconds)[0];
    const fifo = this.waits.fifo[node];
    const spaced =
      fifo - (trigger.commands > 0 ? (this.waits.saved[node]?.get(trigger.sender)?.commands ?? 0) : 0);
    const load = this.load.nodes[node];
    return commandWait(load, cores, spaced, burst, seconds) - messageWait(load, cores, fifo);
  }

  private stationsFor(c: number): Stations {
    const { waits } = this;
    return {
      cpu: (node, sender = -1) => waits.cpu[node] - (waits.saved[node]?.get(sender)?.cpu ?? 0),
      commands: (turn, seconds, inBurst) => this.commandWait(turn, seconds, inBurst),
      absorbed: ({ votersExecute }, { node, from }) => {
        if (!votersExecute || from === null || this.load.nodes[from].commands === 0) return 0;
        const { cpu, commands } = this.load.nodes[from];
        return ((waits.cpu[from] - (waits.saved[from]?.get(node)?.cpu ?? 0)) * commands) / cpu;
      },
      own: (turn) => waits.own[c][turn] ?? 0,
      egress: (node, sender) => {
        const saved = sender < 0 ? this.entryOf(node).wait : (waits.saved[node]?.get(sender)?.egress ?? 0);
        return Math.max(0, waits.egress[node] - saved);
      },
      entry: (node) => this.entryOf(node).wait,
      egressBusy: (node) => this.load.nodes[node].egress,
      window: (from, to, bytes) => this.waitForWindow(from, to, bytes),
      ingress: (node, from) => this.ingressWait(node, from),
      burstWait: (from, to, time) =>
        (waits.bursts[to]?.peakBacklog(from, ...this.burstOf(from, to, time)) ?? 0) / 2 -
        (waits.bursts[to]?.wait(from) ?? 0),
      job: (turn) => waits.jobs[c][turn] ?? 0,
      link: (from, to, alone, held, chance) =>
        this.pass(from, to, alone, held, chance * this.classes[c].rate),
      disk: (node) => this.storages[node],
      // The CPU wait includes the bursts of this disk, but a job does not also wait for the burst that it is part of.
      burst: (node) => this.companionWork(node) / 2 - (waits.bursts[node]?.wait(node) ?? 0),
      egressBurst: (node) => this.egressBurst(node),
      inLockstep: this.inLockstep,
      overtaken: (delay, links) => this.overtakenBy(delay, links, this.classes[c].rate),
      inOrder: (delay, links, elsewhere, written) => this.inOrder(delay, links, elsewhere, written),
    };
  }

  /**
   * Returns the CPU time that the other records in the same disk write need once the write completes. The
   * work for the record under consideration is not counted.
   */
  private companionWork(node: number): number {
    const storage = this.storages[node];
    return storage === null ? 0 : storage.commit.companions * storage.releasedCpu;
  }

  private egressBurst(node: number): number {
    const storage = this.storages[node];
    if (storage === null) return 0;
    const perRecord = this.load.nodes[node].releasedEgress / storage.records;
    return (storage.commit.companions * Math.max(0, perRecord - storage.releasedCpu)) / 2;
  }

  /**
   * Returns a message's delay on a link. Messages travel as one burst if the same disk write triggered them,
   * or if they were blocked together earlier on their path.
   */
  private pass(from: number, to: number, before: number, held: boolean, rate: number): Passed {
    const storage = this.storages[from];
    const first =
      held && storage !== null
        ? storage.records / storage.commit.batch / this.load.links[from][to].written
        : 1;
    return this.links[from][to].pass(Math.min(before, first), rate);
  }

  /**
   * For a message that arrives in a burst, returns the CPU time that the burst's other messages need, and the
   * time that the whole burst takes to arrive.
   */
  private burstOf(from: number, to: number, time: number): readonly [work: number, lasts: number] {
    const storage = from < 0 ? null : this.storages[from];
    // A link that reorders messages spreads a burst out, so its messages arrive individually.
    if (storage === null || (!this.ordered && this.delays[from][to].variance > 0)) return [0, 0];
    const perRecord = this.load.links[from][to].written / storage.records;
    const { companions } = storage.commit;
    return [(companions * perRecord * time) / this.costs.cores, companions * storage.releasedCpu];
  }

  /**
   * Adds the time that an operation waits for earlier operations when quorums complete out of order. Quorums
   * can complete out of order if links reorder messages or if some `oneOf` branches are slower than others.
   *
   * Disks preserve order, so each quantile of the delay grows by as much as it would without disks. However,
   * operations on different branches reach a disk at different times. They may then end up in different disk
   * writes, which can make the wait longer.
   */
  private inOrder(delay: Atoms, links: Atoms, elsewhere: number, written: number): Atoms {
    const all = this.classes.reduce((sum, one) => sum + one.rate, 0);
    const rate = this.ordered ? all * elsewhere : all;
    if (rate === 0) return delay;
    const dense = withoutGaps(links);
    const held = inOrder(dense, rate);
    if (delay === links) return held;
    const byLinks = shiftLevels(delay, dense, held);
    if (!this.ordered || written === 0) return byLinks;
    const byDisks = inOrder(withoutGaps(delay), all * written);
    return meanDelay(byDisks) > meanDelay(byLinks) ? byDisks : byLinks;
  }

  /**
   * Shortens a vote's delay to account for cumulative acks, where a later message can acknowledge the
   * operation sooner. Disks preserve order, so each quantile drops by as much as it would without disks.
   */
  private overtakenBy(delay: Atoms, links: Atoms, rate: number): Atoms {
    if (this.ordered) return delay;
    const sooner = overtaken(links, rate);
    if (delay === links) return sooner;
    return sooner === links ? delay : shiftLevels(delay, links, sooner);
  }

  /**
   * Returns the mean wait at a node's ingress link. A message does not queue behind other messages from the
   * same sender unless the sender transmits faster than this node receives.
   */
  private ingressWait(node: number, from: number): number {
    const { ingressPerByte, egressPerByte } = this.costs;
    if (ingressPerByte === 0) return 0;
    let busy = 0;
    let square = 0;
    const count = (rate: number, time: number, mine: boolean): void => {
      busy += rate * time;
      if (!mine) square += rate * time * time;
    };
    for (const { sender, rate, bytes } of this.load.nodes[node].received)
      count(
        rate,
        (sender < 0 ? bytes : onWire(bytes, this.costs)) * ingressPerByte,
        sender === from && egressPerByte >= ingressPerByte,
      );
    const saved = egressPerByte < ingressPerByte ? (this.waits.saved[node]?.get(from)?.ingress ?? 0) : 0;
    return Math.max(0, square / (2 * (1 - busy)) - saved);
  }

  /**
   * Returns the queue of clients' requests at a node's incoming link. Its `wait` is the part that the CPU's wait does not
   * include, because only the slower of two queues in series adds delay.
   */
  private entryOf(node: number): LinkQueue {
    const { ingressPerByte, payloadScv } = this.costs;
    const { received, ingress } = this.load.nodes[node];
    let busy = 0;
    let square = 0;
    for (const { rate, bytes } of received.filter(({ sender }) => sender < 0)) {
      busy += rate * bytes * ingressPerByte;
      square += rate * (bytes * ingressPerByte) ** 2 * (1 + payloadScv);
    }
    if (busy === 0) return { wait: 0, busy, typical: 0 };
    const wait = Math.max(0, square / (2 * (1 - ingress)) - this.waits.fifo[node]);
    return { wait, busy: ingress, typical: square / busy };
  }

  /** @param cpuWait the wait at the node's CPU if all jobs arrived at random */
  private savedWaits(
    node: number,
    paths: readonly (FlowPath | null)[],
    cpuWait: number,
    typicalJob: number,
  ): SavedWaits {
    const { payload, payloadScv, egressPerByte, ingressPerByte, cores } = this.costs;
    const perByte = Math.max(egressPerByte, ingressPerByte);
    const streams = new Map<number, Record<Queue, SpacedStream>>();
    let jobVariance = 0;
    for (const [c, path] of paths.entries())
      for (const turn of path?.turns ?? []) {
        const { from, trigger, branch, port } = turn;
        if (turn.node !== node || trigger.sender < 0) continue;
        const own = streams.get(trigger.sender) ?? {
          ingress: new SpacedStream(),
          cpu: new SpacedStream(),
          commands: new SpacedStream(),
          egress: new SpacedStream(),
        };
        streams.set(trigger.sender, own);
        const rate = this.classes[c].rate * (branch?.chance ?? 1);
        own.egress.add(rate, trigger.bytes * perByte, port.mean);
        if (from === null) continue;
        own.ingress.add(rate, trigger.spacing, trigger.bytes * ingressPerByte);
        const spacing = Math.max(trigger.sendingJob / cores, trigger.bytes * perByte);
        // A message that returns to a node falls between the jobs that caused it, so its spacing saves nothing.
        if (!turn.dropped && turn.visit === 0)
          own.cpu.add(rate, spacing, jobTime((path as FlowPath).turns, turn) / cores);
        if (trigger.commands > 0 && turn.commands > 0)
          own.commands.add(rate, (trigger.sendingJob + trigger.commands) / cores, turn.job.mean / cores);
        jobVariance = Math.max(jobVariance, this.jobOf(turn).variance);
      }
    const sizes = payloadScv * (payload * perByte) ** 2;
    // A stream treats all cores as one fast core, whose wait is longer.
    const busy = this.load.nodes[node].cpu / cores;
    const scale = cpuWait > 0 ? (cpuWait * 2 * (1 - busy) * cores) / (busy * typicalJob) : 0;
    return new Map(
      [...streams].map(([sender, own]) => {
        const variance = this.delays[sender][node].variance + this.fsyncVariance + sizes;
        const [all, commands] = [own.cpu, own.commands].map((stream) =>
          Math.min(cpuWait, scale * stream.savedWait(variance + jobVariance)),
        );
        const cpu = messageWait(this.load.nodes[node], cores, all);
        // The link's wait counts only where it exceeds the CPU's.
        const egress = Math.max(0, own.egress.savedWait(variance) - cpu);
        return [sender, { ingress: own.ingress.savedWait(variance), cpu, commands, egress }];
      }),
    );
  }

  private waitsOf(paths: readonly (FlowPath | null)[]): Waits {
    const own: number[][] = this.classes.map(() => []);
    const cpu: number[] = [];
    const fifo: number[] = [];
    const queueing: number[] = [];
    const typicalCpu: number[] = [];
    const egress: number[] = [];
    const typicalEgress: number[] = [];
    const allBursts: Bursts[] = [];
    const saved: SavedWaits[] = [];
    for (let node = 0; node < this.delays.length; node++) {
      const clusters: (Cluster & { readonly of: number; readonly turns: readonly number[] })[] = [];
      for (const [c, path] of paths.entries()) {
        if (path === null) continue;
        const here = path.turns.filter((turn) => turn.node === node && !turn.dropped);
        for (const { chance, turns } of groupByBranch(here)) {
          turns.sort((a, b) => a.time - b.time);
          clusters.push({
            rate: this.classes[c].rate * chance,
            jobs: turns.map((turn) => this.jobOf(turn)),
            of: c,
            turns: turns.map((turn) => path.turns.indexOf(turn)),
          });
        }
      }
      const found = mixedClusterWaits("mg1", clusters, 1, this.costs.cores);
      const load = this.load.nodes[node];
      const bursts = new Bursts((load.cpu - load.commands) / this.costs.cores);
      const wait = messageWait(load, this.costs.cores, found.others);
      for (const [i, { of, rate, turns }] of clusters.entries()) {
        for (const [k, turn] of turns.entries()) {
          own[of][turn] = found.own[i][k];
          const all = (paths[of] as FlowPath).turns;
          this.addBurst(bursts, rate / this.costs.cores, all[turn], jobTime(all, all[turn]));
        }
      }
      allBursts.push(bursts);
      fifo.push(found.others);
      cpu.push(wait + bursts.wait());
      queueing.push(wait > 0 ? wait / cpu[node] : 0);
      typicalCpu.push(found.typicalJob);
      saved.push(this.savedWaits(node, paths, found.others, found.typicalJob));
      const port = this.isolatedEgressWait(node, paths);
      egress.push(Math.max(0, port.wait - found.others));
      typicalEgress.push(port.typical);
    }
    const jobs = paths.map((path) => path?.turns.map((turn) => jobTime(path.turns, turn)) ?? []);
    return { cpu, fifo, queueing, typicalCpu, egress, saved, typicalEgress, own, jobs, bursts: allBursts };
  }

  private jobOf({ time, visit, job }: Turn): Cluster["jobs"][number] {
    const { payload, payloadScv, cpuPerByte } = this.costs;
    const sizes = payloadScv * (job.payloads * payload * cpuPerByte) ** 2;
    return { time, visit, mean: job.mean, variance: job.variance + sizes };
  }

  /**
   * Records a CPU job that arrives in a burst. The burst is caused by a completed disk write, either on this
   * node or on the sender.
   */
  private addBurst(bursts: Bursts, rate: number, { from, inBurst, node }: Turn, time: number): void {
    if (from === null) bursts.add(node, rate, time, this.companionWork(node) / this.costs.cores, 0);
    else if (inBurst) bursts.add(from, rate, time, ...this.burstOf(from, node, time));
  }

  private isolatedEgressWait(
    node: number,
    paths: readonly (FlowPath | null)[],
  ): { readonly wait: number; readonly typical: number } {
    const { payload, payloadScv, egressPerByte } = this.costs;
    if (egressPerByte === 0) return { wait: 0, typical: 0 };
    let busy = 0;
    let square = 0;
    for (const [c, path] of paths.entries()) {
      for (const turn of path?.turns ?? []) {
        if (turn.node !== node || turn.port.mean === 0) continue;
        const rate = this.classes[c].rate * (turn.branch?.chance ?? 1);
        const sizes = payloadScv * (turn.port.payloads * payload * egressPerByte) ** 2;
        busy += rate * turn.port.mean;
        square += rate * (turn.port.mean ** 2 + sizes);
      }
    }
    return { wait: square / (2 * (1 - busy)), typical: busy > 0 ? square / busy : 0 };
  }
}

/**
 * Returns the mean CPU time of a job without its commands. The work that follows a quorum is charged to the job that completes the
 * quorum.
 */
function jobTime(turns: readonly Turn[], { job, commands, receiveCost, decides }: Turn): number {
  if (decides.length === 0) return job.mean - commands;
  return decides.reduce((sum, { share, ending }) => {
    const { job: its, commands: executed, receiveCost: before } = turns[ending];
    return sum + share * (its.mean - executed - before);
  }, receiveCost);
}

/**
 * Groups a node's CPU jobs by the `oneOf` branch that they belong to. Jobs that belong to no branch appear in
 * every group.
 */
function groupByBranch(turns: readonly Turn[]): { readonly chance: number; readonly turns: Turn[] }[] {
  const common = turns.filter(({ branch }) => branch === null);
  const branches = new Map<Branch, Turn[]>();
  for (const turn of turns) {
    if (turn.branch === null) continue;
    const branch = branches.get(turn.branch) ?? [...common];
    branch.push(turn);
    branches.set(turn.branch, branch);
  }
  let rest = 1;
  const list = [...branches].map(([{ chance }, its]) => {
    rest -= chance;
    return { chance, turns: its };
  });
  return rest > 1e-9 && common.length > 0 ? [...list, { chance: rest, turns: common }] : list;
}
