/**
 * Adds node faults to the timed engine: crashes, restarts, pauses, and clock faults.
 *
 * A crash discards everything that is not durable: queued and running jobs, timers, pending commands, unfinished
 * writes, the messages waiting for them, and those whose last byte has not left the node's link. A paused
 * process does no work and later resumes where it stopped.
 *
 * All CPUs go through the event queue here. If handlers ran ahead of the event clock, a node could act after
 * the time of its crash.
 */

import type { RandomStreams } from "../../../core/random/random.ts";
import type { NodeId, SystemSpec } from "../../../core/spec/system.ts";
import type { TimerKind } from "../../context.ts";
import type { EndOfNode } from "../../custom-metrics.ts";
import { DurableStates } from "../../durable-states.ts";
import type { EngineOptions } from "../../engine-options.ts";
import type { NodeStatus } from "../../oracle.ts";
import type { AnyProtocol, MessageShape, TimeInterval } from "../../protocol.ts";
import { addKind } from "../../sent-messages.ts";
import type { Clients } from "../clients/clients.ts";
import { CommandQueue } from "../command-queue.ts";
import type { Cores } from "../cores.ts";
import type { Held } from "../disk.ts";
import { TimedEngine } from "../engine.ts";
import * as slotColumns from "../event-slots.ts";
import { NodeClocks } from "../node-clocks.ts";
import { FaultLog, type FaultSpan } from "./fault-log.ts";
import { UnsentMessages } from "./unsent-messages.ts";

const { CORE_FREE, DEAD, EXECUTE, MESSAGE, PASSED, TAKEN_IN, TIMERS, WRITTEN } = slotColumns;

/** The timed engine with nodes that can fail. */
export class FaultyNodes extends TimedEngine {
  readonly isUp: boolean[];
  private upCache: object[] | null = null; // Cache for `up`. Null when stale.
  readonly log = new FaultLog();
  private readonly durable: DurableStates;
  protected readonly unsent = new UnsentMessages(this.slots);
  protected readonly pausedUntil: Float64Array;
  /** Total seconds that each process has been paused, including the remainder of a current pause. */
  private readonly pausedSeconds: Float64Array;
  private readonly clocks: NodeClocks;
  /** Runs before each crash, while the node's state is still valid. */
  beforeCrash: ((node: NodeId, time: number) => void) | null = null;
  /** When each node last started. */
  private readonly started: Float64Array;
  /** The clock readings of each crashed node at the time of its crash. */
  private readonly ends = new Map<NodeId, EndOfNode>();

  constructor(
    protocol: AnyProtocol,
    system: SystemSpec,
    clients: Clients | null,
    streams: RandomStreams,
    options: EngineOptions,
  ) {
    super(protocol, system, clients, streams, { ...options, queuedCpu: true });
    const { placement } = system.network;
    this.isUp = placement.map(() => true);
    this.durable = new DurableStates(protocol, this.settings, placement.length);
    this.pausedUntil = new Float64Array(placement.length);
    this.pausedSeconds = new Float64Array(placement.length);
    this.clocks = new NodeClocks(placement.length);
    this.started = new Float64Array(placement.length);
  }

  override get up(): readonly object[] {
    if (this.states.length < this.nodes) return this.states; // The nodes are still booting.
    const { deviants } = this.options;
    this.upCache ??= this.states.filter((_, node) => this.isUp[node] && !deviants?.has(node));
    return this.upCache;
  }

  protected invalidateUpCache(): void {
    this.upCache = null;
  }

  protected override endOf(node: NodeId): EndOfNode {
    const { clocks, now } = this;
    const upFor = (other: NodeId): number => (this.isUp[other] ? Math.max(0, now - this.started[other]) : 0);
    return this.ends.get(node) ?? { now: clocks.local(node, now), wallTime: clocks.wall(node, now), upFor };
  }

  protected override statusOf(node: NodeId): NodeStatus {
    if (this.isUp[node]) return this.now < this.pausedUntil[node] ? "paused" : "running";
    const isPermanent = ({ spec: { fault, when }, node: struck }: FaultSpan): boolean =>
      struck === node &&
      (fault === "crash" || fault === "failing disk") &&
      when.times === "scheduled" &&
      when.lasts === null;
    return this.log.spans.some(isPermanent) ? "gone" : "down";
  }

  crash(node: NodeId): void {
    this.beforeCrash?.(node, this.now);
    this.ends.set(node, this.endOf(node));
    this.isUp[node] = false;
    this.durable.format(node);
    this.upCache = null;
    const pauseLeft = Math.max(0, this.pausedUntil[node] - this.now);
    this.pausedSeconds[node] -= pauseLeft;
    this.pausedUntil[node] = 0;
    this.log.mark(node, this.now, "crash", "crash");
    if (node === this.log.leader) this.log.endLeadership(this.now);
    const { slots, cores } = this;
    const early: number[] = [];
    const here = slots.sentTo(node);
    const before = this.busyBefore(node, here, this.now + pauseLeft);
    for (const slot of here) {
      const type = slots.type(slot);
      if (type === TAKEN_IN) this.dropJob(slot, cores?.type[slot] ?? TAKEN_IN);
      else if (type !== CORE_FREE && type !== WRITTEN && type !== EXECUTE) continue;
      slots.setType(slot, DEAD);
      if (type === TAKEN_IN && cores?.waitsInOrder(slot)) early.push(slot);
    }
    for (const slot of early) slots.release(slot); // These slots have no pending event to free them.
    for (const slot of cores?.reset(node) ?? []) {
      this.dropJob(slot, cores?.type[slot] ?? TAKEN_IN);
      slots.release(slot);
    }
    this.cpuBusy[node] = before;
    this.workBusy[node] -= Math.max(0, this.workFree[node] - this.now - pauseLeft);
    this.workFree[node] = 0;
    this.timers.reset(node);
    if (this.commands !== null) this.commands[node] = new CommandQueue(this.commands[node].width);
    this.disks[node]?.lose(this.now);
    this.unsent.crash(node, this.now);
    this.onCrash(node);
  }

  protected override onSent(slot: number): void {
    this.unsent.add(slot, this.self, this.network.leavesAt);
  }

  restart(node: NodeId): void {
    this.log.mark(node, this.now, "restart", "restart");
    this.self = node;
    this.clock = this.now;
    this.own?.keep(node);
    // A node that crashed at time 0 has booted while it was down, and still holds that core and those timers.
    this.cores?.reset(node);
    this.timers.reset(node);
    const before = this.states[node];
    this.states[node] = this.protocol.boot(this, this.durable.held[node]);
    this.protocol.countOn?.(this.states[node], before);
    // Mark the node as up only after `boot` returns, because `states` holds the node's pre-crash state until
    // then.
    this.isUp[node] = true;
    this.ends.delete(node);
    this.started[node] = this.now;
    this.upCache = null;
    this.finish(node);
  }

  /** Pauses a process until the given time. Its work in progress is delayed by the length of the pause. */
  pause(node: NodeId, until: number): void {
    if (!this.isUp[node] || until <= this.pausedUntil[node]) return;
    const longer = until - Math.max(this.now, this.pausedUntil[node]);
    this.pausedUntil[node] = until;
    this.pausedSeconds[node] += longer;
    this.timers.delayWork(node, longer);
    if (this.workFree[node] > this.now) this.workFree[node] += longer;
    const { slots, cores } = this;
    for (const slot of slots.sentTo(node)) {
      const type = slots.type(slot);
      if (type !== TAKEN_IN && type !== CORE_FREE) continue;
      (cores as Cores).begun[slot] += longer;
      (cores as Cores).ends[slot] += longer;
    }
  }

  setClock(node: NodeId, offset: number, rate: number): void {
    this.clocks.set(node, offset, rate, this.now);
  }

  /** Returns a node's CPU busy seconds, excluding the part of its running jobs that lies after `moment`. */
  private busyBefore(node: NodeId, here: readonly number[], moment: number): number {
    const { slots, cores } = this;
    let busy = this.cpuBusy[node];
    if (cores === null) return busy;
    for (const slot of here)
      if (slots.type(slot) === TAKEN_IN) busy -= Math.max(0, cores.ends[slot] - moment);
    return Math.max(0, busy);
  }

  protected dropJob(slot: number, type: number): void {
    if (type === MESSAGE || type === PASSED) {
      this.dropped++;
      addKind(this.unhandled, (this.slots.body[slot] as MessageShape).kind, 1);
    }
    this.slots.body[slot] = null;
  }

  /** Defers a paused node's timer to the end of the pause. A crashed node's timers were already cleared. */
  protected override timerDue(timer: number): void {
    const until = this.pausedUntil[this.timers.nodeOf(timer)];
    if (this.now >= until) {
      super.timerDue(timer);
      return;
    }
    const due = this.timers.due(timer, this.now);
    if (due === this.now) this.timers.set(timer, until);
    if (due >= this.now) this.queue.push(due === this.now ? until : due, TIMERS + timer);
  }

  override setTimer(name: string, delay: number, kind?: TimerKind): void {
    // If the node's clock is behind, it has finer floating-point resolution than the true time. A delay can
    // then be too small to advance the true time, and the node could wait forever. Round such delays up.
    const step = delay > 0 ? this.clock * Number.EPSILON : delay;
    super.setTimer(name, Math.max(step, delay / this.clocks.rate[this.self]), kind);
  }

  override setWorkTimer(name: string, seconds: number): void {
    const { rate } = this.clocks;
    // The duration of work does not depend on the node's clock, so cancel the clock drift that `setTimer`
    // applies.
    super.setWorkTimer(name, seconds * rate[this.self]);
  }

  /** Reads the clocks, with null for nodes that are down. */
  protected override readClocks(): (TimeInterval | null)[] {
    return super.readClocks().map((read, node) => (this.isUp[node] ? read : null));
  }

  override localTime(): number {
    return this.clocks.local(this.self, this.clock);
  }

  override runTime(): number {
    return this.clock - this.pausedSeconds[this.self];
  }

  override wallTime(): number {
    return this.clocks.wall(this.self, this.clock);
  }

  override persist(record: object): void {
    super.persist(record);
    if (this.holding === null) this.durable.store(this.self, record);
    else this.holding.record = record;
  }

  /** Applies the records of a completed write to the durable state, before any held messages are released. */
  protected override onDurable(node: NodeId, groups: readonly Held[]): void {
    for (const { record } of groups) if (record !== undefined) this.durable.store(node, record);
  }
}
