/**
 * The nemesis, as in Jepsen: starts and ends faults according to their specs, and tracks which are active.
 *
 * Each spec expands to one or more instances that alternate between active and inactive. Crashes, pauses,
 * clock faults, commands, and Byzantine faults call into the engine. The other faults set state that the
 * engine reads, such as cut links, loss probabilities, and slowdown factors. When one of those starts or
 * ends, the affected node's or links' state is recomputed from the active faults. This leaves no stale
 * effects and does not scan the other nodes.
 */
import { type Distribution, distributionFrom } from "../../../core/distributions.ts";
import { discountDraw } from "../../../core/random/count-draws.ts";
import type { RandomStream, RandomStreams } from "../../../core/random/random.ts";
import type { FaultSpec } from "../../../core/spec/fault-types.ts";
import type { NodeId } from "../../../core/spec/system.ts";
import type { FaultSpan } from "./fault-log.ts";
import { faultProbability, type LinkFault, LinkSet } from "./link-faults.ts";

/** The operations that the nemesis can perform on the engine. */
export interface FaultTarget {
  /** Schedules a call to `Nemesis.due` for an instance. */
  callAt(time: number, instance: number): void;
  /** Returns a live leader, or -1 if there is none. */
  leader(): NodeId;
  isUp: readonly boolean[];
  crash(node: NodeId): void;
  restart(node: NodeId): void;
  /** Closes the connections of a killed process. */
  close(node: NodeId): void;
  pause(node: NodeId, until: number): void;
  setClock(node: NodeId, offset: number, rate: number): void;
  /** @param times the starts and ends of the change, in turn */
  scaleBandwidth(node: NodeId, factor: number, times: Iterable<number>): void;
  /**
   * Makes a node Byzantine. The node runs the named bug, or equivocates if no bug is named. `conform` undoes
   * this.
   */
  deviate(node: NodeId, bug: string | undefined): void;
  conform(node: NodeId): void;
  order(node: NodeId, command: string, argument: number): void;
  /** Logs the start of a fault and returns its span. `node` is -1 for a link fault. */
  note(spec: FaultSpec, node: NodeId): FaultSpan;
  /** Logs the end of a fault. */
  noteEnd(span: FaultSpan): void;
}

/** A fault spec with its distributions resolved. All instances of the fault share it. */
interface ResolvedFault {
  readonly spec: FaultSpec;
  /** The effect on messages. Null unless this is a link fault. */
  readonly onLinks: LinkFault | null;
}

interface Instance {
  readonly stated: ResolvedFault;
  readonly index: number;
  /** The target node, or -1 if the target is chosen each time the fault starts. */
  readonly fixed: NodeId;
  /** The starts and ends that are still to be scheduled. */
  readonly times: Iterator<number>;
  /** A copy of those times, for a link that must know them in advance. Null if there is no such link. */
  readonly foreseen: Iterable<number> | null;
  node: NodeId;
  active: boolean;
  span: FaultSpan | null;
}

/** Faults that call into the engine instead of setting per-node state here. */
const DIRECT_FAULTS: readonly string[] = ["crash", "pause", "clock", "command", "lying", "bandwidth"];

/** Faults of a leader's link start with the run by default, when there is no leader yet. */
const waitsForLeader = (spec: FaultSpec): boolean =>
  (spec.fault === "delay" || spec.fault === "bandwidth") && "node" in spec && spec.node === "leader";

function resolveFault(spec: FaultSpec, nodes: number): ResolvedFault {
  const isOfLinks = !("node" in spec);
  return {
    spec,
    onLinks: isOfLinks
      ? {
          links: new LinkSet(spec, nodes),
          probability: "probability" in spec ? spec.probability : 1,
          extra: "extra" in spec ? distributionFrom(spec.extra) : null,
        }
      : null,
  };
}

/** Returns one target per instance of a fault: a node ID, or -1 if it is chosen when the fault starts. */
function fixedTargets(spec: FaultSpec, nodes: number): readonly NodeId[] {
  if (!("node" in spec)) return [-1];
  if (spec.share !== undefined)
    return Array.from({ length: Math.max(1, Math.round(spec.share * nodes)) }, () => -1);
  if (spec.node !== "each") return [typeof spec.node === "number" ? spec.node : -1];
  return spec.nodes ?? Array.from({ length: nodes }, (_, node) => node);
}

/** Yields the starts and ends of a fault, in turn. A random time is drawn only when it is read. */
function* switchTimes({ when }: FaultSpec, random: RandomStream): Generator<number, void, undefined> {
  const last = when.until ?? Number.POSITIVE_INFINITY;
  if (when.times === "scheduled") {
    for (let start = when.at; start < last; start += when.every ?? Number.POSITIVE_INFINITY)
      yield* [start, Math.min(last, start + (when.lasts ?? Number.POSITIVE_INFINITY))];
    return;
  }
  const toBegin = distributionFrom(when.mttf);
  const toEnd = distributionFrom(when.mttr);
  for (let time = toBegin.sample(random); time < last; time += toBegin.sample(random)) {
    yield time;
    time = Math.min(last, time + toEnd.sample(random));
    yield time;
  }
}

/** Bit flags for the directions in which a node is isolated. */
const IN = 1;
const OUT = 2;
const DIRECTIONS = { in: IN, out: OUT, both: IN | OUT } as const;

/** Schedules faults and holds their current effects. */
export class Nemesis {
  readonly cpuFactor: Float64Array;
  readonly diskFactor: Float64Array;
  readonly diskFails: Uint8Array;
  /** Active link faults, grouped by effect. */
  cuts: readonly LinkFault[] = [];
  losses: readonly LinkFault[] = [];
  repeats: readonly LinkFault[] = [];
  reordered: readonly LinkFault[] = [];
  delayed: readonly LinkFault[] = [];
  /** The extra delays of each node that has a delay fault of its own. */
  private readonly sendDelays = new Map<NodeId, readonly Distribution[]>();
  /** True while any link fault or isolation is active. */
  linksFail = false;
  /** For each node, the directions in which it is isolated, as bit flags. */
  private readonly isolated: Uint8Array;
  /** The nodes that are isolated in at least one direction. */
  readonly alone = new Set<NodeId>();
  private readonly downBy: Int32Array;
  private readonly instances: Instance[] = [];
  /** Active faults that are waiting for a leader, with their end times. */
  private readonly leaderless = new Map<Instance, number>();
  private readonly ofLinks: readonly Instance[];
  /** Active faults by node. Nodes without faults have no entry. */
  private readonly atNode = new Map<NodeId, Instance[]>();
  private readonly nodes: number;
  private readonly random: RandomStream;
  private readonly engine: FaultTarget;

  constructor(
    faults: readonly FaultSpec[],
    nodes: number,
    random: RandomStream,
    streams: RandomStreams,
    engine: FaultTarget,
  ) {
    this.nodes = nodes;
    this.random = random;
    this.engine = engine;
    this.cpuFactor = new Float64Array(nodes).fill(1);
    this.diskFactor = new Float64Array(nodes).fill(1);
    this.diskFails = new Uint8Array(nodes);
    this.isolated = new Uint8Array(nodes);
    this.downBy = new Int32Array(nodes);
    for (const spec of faults) {
      const stated = resolveFault(spec, nodes);
      for (const fixed of fixedTargets(spec, nodes)) {
        const index = this.instances.length;
        const isForeseen = spec.fault === "bandwidth" && fixed >= 0;
        const copy = (): Generator<number> =>
          switchTimes(spec, isForeseen ? streams.child(index).stream("bandwidth") : random);
        const times = copy();
        const foreseen = isForeseen ? copy() : null;
        this.instances.push({ stated, index, fixed, times, foreseen, node: -1, active: false, span: null });
      }
    }
    this.ofLinks = this.instances.filter(({ stated }) => stated.onLinks !== null);
  }

  /** Returns whether a link is cut. */
  isCut(from: NodeId, to: NodeId): boolean {
    if (!this.linksFail || from === to) return false;
    if ((this.isolated[from] & OUT) !== 0 || (this.isolated[to] & IN) !== 0) return true;
    for (const { links } of this.cuts) if (links.has(from, to)) return true;
    return false;
  }

  /**
   * Returns the probability that a message on this link is lost. `repeatOn` does the same for duplication.
   */
  lossOn(from: NodeId, to: NodeId): number {
    return faultProbability(this.losses, from, to);
  }

  repeatOn(from: NodeId, to: NodeId): number {
    return faultProbability(this.repeats, from, to);
  }

  /** Draws the seconds by which a node's own delay faults hold back a message that it sends. */
  sendDelay(node: NodeId): number {
    return this.sendDelays.get(node)?.reduce((sum, extra) => sum + extra.sample(this.random), 0) ?? 0;
  }

  /** Schedules the first occurrence of every fault. */
  start(): void {
    for (const instance of this.instances) {
      const {
        stated: { spec },
        fixed,
        foreseen,
      } = instance;
      if (foreseen !== null && "factor" in spec) this.engine.scaleBandwidth(fixed, spec.factor, foreseen);
      this.scheduleNext(instance);
    }
  }

  /** Schedules an instance's next start or end, and returns its time. */
  private scheduleNext({ times, index }: Instance): number {
    const time: number = times.next().value ?? Number.POSITIVE_INFINITY;
    if (Number.isFinite(time)) this.engine.callAt(time, index);
    return time;
  }

  /** Handles an instance's scheduled event, which either starts or ends it. */
  due(index: number, now: number): void {
    const instance = this.instances[index];
    if (instance.active) this.end(instance);
    else this.begin(instance, now);
    const { spec, onLinks } = instance.stated;
    if (onLinks !== null) this.updateLinkEffects();
    else if (!DIRECT_FAULTS.includes(spec.fault) && instance.node >= 0) this.updateNodeEffects(instance.node);
  }

  /** Crashes a node after a failed disk write. The node restarts when its disk is repaired. */
  diskFailed(node: NodeId): void {
    this.takeDown(node);
  }

  private begin(instance: Instance, now: number): void {
    const { spec } = instance.stated;
    instance.active = true;
    instance.node = this.targetOf(instance);
    const end = this.scheduleNext(instance);
    if (instance.node < 0 && waitsForLeader(spec)) this.leaderless.set(instance, end);
    else this.apply(instance, now, end);
  }

  /** Applies the faults that were waiting for a leader, if there is one now. */
  findLeader(now: number): void {
    const leader = this.leaderless.size === 0 ? -1 : this.engine.leader();
    if (leader < 0) return;
    for (const [instance, end] of this.leaderless) {
      instance.node = leader;
      this.apply(instance, now, end);
    }
    this.leaderless.clear();
    this.updateNodeEffects(leader);
  }

  private apply(instance: Instance, now: number, end: number): void {
    const { spec } = instance.stated;
    const { node } = instance;
    // The fault has no target node. This happens, for example, if it targets the leader while there is none.
    if ("node" in spec && node < 0) return;
    if (node >= 0) this.enter(instance);
    if (spec.fault !== "command") instance.span = this.engine.note(spec, node);
    if (spec.fault === "crash") {
      this.takeDown(node);
      if (spec.killed === true) this.engine.close(node);
    } else if (spec.fault === "pause") this.engine.pause(node, end);
    else if (spec.fault === "clock") this.engine.setClock(node, spec.offset, 1 + spec.drift);
    else if (spec.fault === "bandwidth" && instance.foreseen === null)
      this.engine.scaleBandwidth(node, spec.factor, [now, end]);
    else if (spec.fault === "lying") this.engine.deviate(node, spec.bug);
    else if (spec.fault === "command" && this.engine.isUp[node])
      this.engine.order(node, spec.command, spec.argument);
  }

  private end(instance: Instance): void {
    const { node } = instance;
    const { spec } = instance.stated;
    instance.active = false;
    this.leaderless.delete(instance);
    if (instance.span !== null) this.engine.noteEnd(instance.span);
    instance.span = null;
    if (node >= 0) {
      this.leave(instance);
      if (spec.fault === "crash") this.bringUp(node);
      else if (spec.fault === "failing disk") this.repair(node);
      else if (spec.fault === "clock") this.engine.setClock(node, 0, 1);
      else if (spec.fault === "lying") this.engine.conform(node);
    }
    this.scheduleNext(instance);
  }

  /** Takes a node down. It stays down until every fault that took it down has ended. */
  private takeDown(node: NodeId): void {
    if (this.downBy[node]++ === 0) this.engine.crash(node);
  }

  private bringUp(node: NodeId): void {
    if (--this.downBy[node] === 0) this.engine.restart(node);
  }

  /** Ends a disk failure. Restarts the node unless a crash fault is also keeping it down. */
  private repair(node: NodeId): void {
    const here = this.atNode.get(node) ?? [];
    const crashes = here.filter(({ stated }) => stated.spec.fault === "crash").length;
    if (this.downBy[node] > crashes) {
      this.downBy[node] = crashes + 1;
      this.bringUp(node);
    }
  }

  private targetOf({ stated, fixed }: Instance): NodeId {
    const { spec } = stated;
    if (!("node" in spec)) return -1;
    if (fixed >= 0) return fixed;
    if (spec.node === "leader") return this.engine.leader();
    if (spec.share === undefined) return this.randomNode(this.engine.isUp);
    // When a fault targets a fraction of the nodes, each instance must pick a different node.
    const struck = this.instances
      .filter((one) => one.stated === stated && one.active)
      .map(({ node }) => node);
    return this.randomNode(this.engine.isUp.map((isUp, node) => isUp && !struck.includes(node)));
  }

  /** Picks a random node among those flagged in `isUp`. Returns -1 if there is none. */
  private randomNode(isUp: readonly boolean[]): NodeId {
    let up = 0;
    for (let node = 0; node < this.nodes; node++) if (isUp[node]) up++;
    if (up === 0) return -1;
    if (up === 1) discountDraw(this.random, 1);
    let node = isUp.indexOf(true);
    for (let left = this.random.integer(up); left > 0; left--) node = isUp.indexOf(true, node + 1);
    return node;
  }

  private enter(instance: Instance): void {
    const here = this.atNode.get(instance.node);
    if (here === undefined) this.atNode.set(instance.node, [instance]);
    else here.push(instance);
  }

  private leave({ node, index }: Instance): void {
    const rest = (this.atNode.get(node) ?? []).filter((other) => other.index !== index);
    if (rest.length === 0) this.atNode.delete(node);
    else this.atNode.set(node, rest);
  }

  /** Recomputes the combined effect of the active faults on a node. */
  private updateNodeEffects(node: NodeId): void {
    this.cpuFactor[node] = 1;
    this.diskFactor[node] = 1;
    this.diskFails[node] = 0;
    this.isolated[node] = 0;
    // Multiply in declaration order, so that the floating-point product is reproducible.
    const here = [...(this.atNode.get(node) ?? [])].sort((a, b) => a.index - b.index);
    const delays: Distribution[] = [];
    for (const { stated } of here) {
      const { spec } = stated;
      if (spec.fault === "slow node") this.cpuFactor[node] *= spec.factor;
      else if (spec.fault === "slow disk") this.diskFactor[node] *= spec.factor;
      else if (spec.fault === "failing disk") this.diskFails[node] = 1;
      else if (spec.fault === "delay") delays.push(distributionFrom(spec.extra));
      else if (spec.fault === "isolation") this.isolated[node] |= DIRECTIONS[spec.way];
    }
    if (delays.length === 0) this.sendDelays.delete(node);
    else this.sendDelays.set(node, delays);
    if (this.isolated[node] === 0) this.alone.delete(node);
    else this.alone.add(node);
    this.updateLinksFail();
  }

  /** Regroups the active link faults by effect. */
  private updateLinkEffects(): void {
    const active = this.ofLinks.filter((instance) => instance.active);
    const which = (...names: readonly FaultSpec["fault"][]): LinkFault[] =>
      active.flatMap(({ stated: { spec, onLinks } }) =>
        onLinks !== null && names.includes(spec.fault) ? [onLinks] : [],
      );
    this.cuts = which("cut", "partition");
    this.losses = which("loss");
    this.repeats = which("duplication");
    this.reordered = which("reordering");
    this.delayed = which("delay");
    this.updateLinksFail();
  }

  private updateLinksFail(): void {
    const { cuts, losses, repeats, reordered, delayed } = this;
    this.linksFail =
      this.alone.size > 0 ||
      this.sendDelays.size > 0 ||
      [cuts, losses, repeats, reordered, delayed].some((faults) => faults.length > 0);
  }
}
