/** The state of a timed run: nodes, machines, events; what they have been busy with. */
import { type Distribution, distributionFrom } from "../../core/distributions.ts";
import { DomainError, LimitError } from "../../core/errors.ts";
import { EventQueue } from "../../core/event-queue.ts";
import type { ParameterTable, ValuesOf } from "../../core/parameters.ts";
import { RandomStream, type RandomStreams } from "../../core/random.ts";
import type { NodeId, SystemSpec } from "../../core/system.ts";
import { Claims } from "../claims.ts";
import type { Busy, EngineOptions } from "../engine-options.ts";
import { type Observations, observationsOf } from "../observations.ts";
import { type EndOfNode, type OwnCounts, ownCountsOf } from "../own-measures.ts";
import { type AnyProtocol, type MessageShape, timersOf } from "../protocol.ts";
import { addKind, type ByKind, underWay } from "../sent-messages.ts";
import { Sightings } from "../sightings.ts";
import type { Clients } from "./clients.ts";
import { ClockJudge } from "./clock-judge.ts";
import { Cores } from "./cores.ts";
import type { Disk, Held } from "./disk.ts";
import { Dispatcher } from "./dispatcher.ts";
import * as slotColumns from "./event-slots.ts";
import type { Network } from "./network.ts";
import { type NodeCpu, nodeCpus, nodeDisks } from "./node-machines.ts";
import { networkOf } from "./run-network.ts";
import { type SmallMessages, smallMessages } from "./small-messages.ts";
import { TimerTable } from "./timers.ts";
import type { Tracer } from "./tracer.ts";

/**
 * How often invariants are asked of all nodes, in events; of more nodes than these once for as many events as there are nodes,
 * and then those that can be are asked of each node that changes (`ChangedInvariants`).
 */
export const LOOK_EVERY = 4096;
/** Operations in flight that no load which is served at all has: some 200 MB of them. */
const MOST_IN_FLIGHT = 1e6;
/** Pending events that no system which keeps up has: some 800 MB of them, or as many for each node. */
const MOST_PENDING = 4e6;
const MOST_PENDING_A_NODE = 16;
/** Looks in a row without time passing after which a run is taken for stuck: about a million events. */
const MOST_LOOKS_AT_ONE_TIME = 256;

/** Settings as the engine holds them. */
export type Settings = ValuesOf<ParameterTable>;

type Condition = readonly [name: string, holds: (nodes: readonly object[]) => boolean];

/** What every part of the engine shares. */
export abstract class EngineBase {
  self: NodeId = 0;
  readonly nodes: number;
  readonly settings: Settings;
  readonly rules: unknown;
  /** Set around the handlers of a node that lies. */
  readonly lies: boolean = false;
  readonly random: RandomStream;
  /** What `lots` gives, and the run's key to it. */
  private readonly lot = new RandomStream(1, 2, 3, 4);
  private readonly lotKey: number;
  readonly states: object[] = [];
  readonly network: Network;
  readonly disks: readonly (Disk | null)[];
  readonly dispatcher: Dispatcher;
  /** The same for what a node sends to itself, which no network carries. */
  readonly ownDispatcher: Dispatcher;
  /** By kind: messages dropped, less copies made. */
  protected readonly unhandled: ByKind = new Map();
  readonly cpuBusy: Float64Array;
  /** Seconds each node's worker has been busy, and until when it is. */
  readonly workBusy: Float64Array;
  readonly workFree: Float64Array;
  readonly coresPerNode: number;
  readonly sightings: Sightings;
  readonly claims = new Claims();
  events = 0;
  sent = 0;
  delivered = 0;
  /** Copies the network made, and messages that were never handled. */
  duplicated = 0;
  dropped = 0;
  /** The virtual time handlers have reached; an event's own time is `now`. */
  protected clock = 0;
  protected now = 0;
  /** Follows what the protocol counts of its own, where it does. */
  readonly own: OwnCounts | null;
  readonly observations: Observations | null;
  /** Judges the clocks that the protocol keeps, where it does. */
  readonly clockJudge: ClockJudge | null;
  /** Busy seconds when measuring began. */
  protected before: Busy | null = null;
  /** No whole number: one that later holds another time would make the compiler throw its work away in mid-run. */
  protected lastLook = Number.NEGATIVE_INFINITY;
  protected looksAtSameTime = 0;
  /** Latest clock of a core that finished by an event. */
  protected latest = 0;
  protected nextArrival = Number.POSITIVE_INFINITY;
  /** Events between two looks: a look at every node costs an event no more than one. */
  private readonly lookEvery: number;
  /** The count of events at which limits and invariants are looked at next. */
  protected nextCheck = 1;
  protected open = false;
  protected holding: Held | null = null;
  protected readonly queue = new EventQueue();
  protected readonly slots = new slotColumns.EventSlots();
  protected readonly timers: TimerTable;
  protected readonly whenFired: readonly AnyProtocol["timers"][string][];
  readonly cores: Cores | null;
  readonly cpuFree: Float64Array;
  protected readonly local: MessageShape[] = [];
  protected localCount = 0;
  protected readonly protocol: AnyProtocol;
  private readonly invariants: readonly Condition[];
  protected readonly clients: Clients | null;
  protected readonly options: EngineOptions;
  protected readonly tracer: Tracer | null;
  protected readonly cpu: RandomStream;
  protected readonly receiveTime: Distribution;
  protected readonly sendTime: Distribution;
  protected readonly fixedReceive: number;
  protected readonly fixedSend: number;
  /** The same of a client's request, and of its answer. */
  protected readonly requestTime: Distribution;
  protected readonly replyTime: Distribution;
  protected readonly fixedRequest: number;
  protected readonly fixedReply: number;
  /** What a client's request takes besides, occupying nothing; null: no time. */
  protected readonly requestDelay: Distribution | null;
  protected readonly perByte: number;
  /** By node, a processor that is not the group's; null where none is. */
  protected readonly ownCpus: readonly (NodeCpu | undefined)[] | null;
  protected readonly sized: boolean;
  /** Messages need no step but one: no ingress port, one booked core of constant service, nobody tracing. */
  protected readonly plain: boolean;
  protected readonly sendCosts: boolean;
  /** And sending one takes no step at all: no port, no order to keep, nothing to pay by time or size. */
  protected readonly light: boolean;
  /** Holds small messages back; null where all leave at once. */
  protected readonly small: SmallMessages | null;
  /** Processors take no time at all, so that none is ever booked: of many nodes, two lines of memory less to fetch. */
  protected costless: boolean;
  protected readonly headerBytes: number;

  constructor(
    protocol: AnyProtocol,
    system: SystemSpec,
    clients: Clients | null,
    streams: RandomStreams,
    options: EngineOptions,
  ) {
    this.protocol = protocol;
    this.own = ownCountsOf(protocol, this.states, (node) => this.endOf(node), system.settings);
    this.observations = observationsOf(protocol, clients, options.observation);
    this.clockJudge = protocol.clocks === undefined ? null : new ClockJudge();
    this.invariants = Object.entries(protocol.always);
    this.sightings = new Sightings(protocol);
    this.clients = clients;
    this.options = options;
    this.tracer = options.tracer;
    this.nodes = system.network.placement.length;
    this.lookEvery = Math.max(LOOK_EVERY, this.nodes);
    this.settings = system.settings;
    this.headerBytes = Number(system.settings.headerBytes ?? 0);
    this.random = streams.stream("protocol");
    this.lotKey = streams.stream("lots").nextInt32();
    this.cpu = streams.stream("cpu");
    this.network = networkOf(system, clients, streams, options);
    const { network, slots, queue, tracer } = this;
    this.small = smallMessages(protocol, system.settings, { network, slots, queue, tracer });
    this.disks = nodeDisks(system, streams);
    this.ownCpus = nodeCpus(system, this.cpu);
    this.dispatcher = new Dispatcher(protocol);
    this.ownDispatcher = new Dispatcher(protocol);
    const timers = timersOf(protocol, system.settings);
    this.timers = new TimerTable(this.nodes, Object.keys(timers));
    this.whenFired = Object.values(timers);
    this.rules = protocol.rules;
    this.coresPerNode = system.cpu.cores;
    this.cores = system.cpu.cores > 1 || options.queuedCpu ? new Cores(this.nodes, system.cpu.cores) : null;
    this.cpuFree = new Float64Array(this.nodes);
    this.cpuBusy = new Float64Array(this.nodes);
    this.workBusy = new Float64Array(this.nodes);
    this.workFree = new Float64Array(this.nodes);
    this.receiveTime = distributionFrom(system.cpu.receive);
    this.sendTime = distributionFrom(system.cpu.send);
    this.fixedReceive = this.receiveTime.variance === 0 ? this.receiveTime.mean : -1;
    this.fixedSend = this.sendTime.variance === 0 ? this.sendTime.mean : -1;
    this.requestTime = distributionFrom(system.cpu.request ?? system.cpu.receive);
    this.replyTime = distributionFrom(system.cpu.reply ?? system.cpu.send);
    this.fixedRequest = this.requestTime.variance === 0 ? this.requestTime.mean : -1;
    this.fixedReply = this.replyTime.variance === 0 ? this.replyTime.mean : -1;
    this.requestDelay =
      system.cpu.requestDelay === undefined ? null : distributionFrom(system.cpu.requestDelay);
    this.perByte = system.cpu.perByte;
    this.sendCosts = this.fixedSend !== 0 || this.perByte > 0 || this.ownCpus !== null;
    this.plain =
      !this.network.ingressLimited &&
      this.cores === null &&
      this.ownCpus === null &&
      this.tracer === null &&
      this.fixedReceive >= 0 &&
      this.fixedRequest >= 0;
    const costs = [this.fixedReceive, this.fixedRequest, this.fixedSend, this.fixedReply, this.perByte];
    this.costless = this.plain && costs.every((cost) => cost === 0);
    if (system.prices?.perByte !== undefined) this.network.countBytes();
    this.sized =
      this.small !== null ||
      this.network.limited ||
      this.network.carried !== null ||
      this.perByte > 0 ||
      this.ownCpus !== null;
    this.light = this.isLight(system);
  }

  private isLight({ cpu }: SystemSpec): boolean {
    return (
      this.plain && !this.sized && !this.sendCosts && this.network.order === null && cpu.delay === undefined
    );
  }

  lots(thing: number): RandomStream {
    this.lot.restart(thing, this.lotKey);
    return this.lot;
  }

  /** What the clocks of a node show at the end, and how long others have been up by then. */
  protected endOf(_node: NodeId): EndOfNode {
    const { now } = this;
    return { now, wallTime: now, upFor: () => now };
  }

  /** Nothing happens any more: the run ends. */
  stop(): void {
    this.options.maxSeconds = Number.NEGATIVE_INFINITY;
  }

  /** States of the nodes that are up. */
  get up(): readonly object[] {
    return this.states;
  }

  isNodeUp(_node: NodeId): boolean {
    return true;
  }

  /** By node: how many nodes it can exchange messages with, itself included. */
  get reach(): readonly number[] {
    return new Array<number>(this.nodes).fill(this.nodes);
  }

  /** The time the handler now running has reached. */
  get reached(): number {
    return this.clock;
  }

  /** The time of the event now being handled. */
  get eventTime(): number {
    return this.now;
  }

  /** True while what a handler sends waits for the disk. */
  get isHolding(): boolean {
    return this.holding !== null;
  }

  /** The end of the sample path: nothing booked lies beyond it. */
  get end(): number {
    let end = Math.max(this.now, this.latest, this.clients?.lastEnd ?? 0);
    for (const free of this.cpuFree) if (free > end) end = free;
    for (const free of this.workFree) if (free > end) end = free;
    return end;
  }

  /** Utilisation of every server over the measured window, or over the whole run without a workload. */
  utilisation(): Busy {
    const to = this.before === null ? this.end : this.now;
    const from = this.before?.time ?? 0;
    const { before } = this;
    const after = this.busyUntil(to);
    const share = (name: "cpu" | "egress" | "ingress" | "disk", servers = 1): number[] =>
      after[name].map((busy, node) =>
        // What a port had sent at a moment is an estimate (`sentUntil`): of two the later may be the smaller by a little.
        to > from ? Math.max(0, busy - (before?.[name][node] ?? 0)) / (to - from) / servers : 0,
      );
    return {
      time: to - from,
      cpu: share("cpu", this.coresPerNode),
      egress: share("egress"),
      ingress: share("ingress"),
      disk: share("disk"),
    };
  }

  /** Seconds each server has been busy by `time`: what is booked beyond it does not count yet. */
  protected busyUntil(time: number): Busy {
    const { network } = this;
    const upTo = (busy: number, free: number): number =>
      free > time ? Math.max(0, busy - (free - time)) : busy;
    const each = (get: (node: number) => number): number[] => Array.from(this.states, (_, node) => get(node));
    return {
      time,
      // The busier of the cores that take messages in and the worker beside them.
      cpu: each((node) =>
        Math.max(
          upTo(this.cpuBusy[node], this.cpuFree[node]),
          upTo(this.workBusy[node], this.workFree[node]) * this.coresPerNode,
        ),
      ),
      egress: each((node) => network.sentUntil(time, node, this.cpuFree[node], this.cpuBusy[node])),
      ingress: each((node) => upTo(network.ingressBusy[node], network.ingressFree[node])),
      disk: each((node) => upTo(this.disks[node]?.busy ?? 0, this.disks[node]?.end ?? 0)),
    };
  }

  /** Messages sent and not yet handled. */
  get inFlight(): number {
    return underWay(this.slots, this.cores).length;
  }

  /** Messages from node to node, by kind: they add up to `sent`. */
  get sentByKind(): Readonly<Record<string, number>> {
    const { kinds, handled } = this.dispatcher;
    const counts: ByKind = new Map(kinds.map((kind, i) => [kind, handled[i]]));
    for (const [kind, messages] of this.unhandled) addKind(counts, kind, messages);
    for (const { kind } of underWay(this.slots, this.cores)) addKind(counts, kind, 1);
    return Object.fromEntries(counts);
  }

  protected tooLong(maxEvents: number): never {
    const reached = `got to ${this.now.toPrecision(4)} s with ${this.clients?.inFlight ?? 0} operations in flight`;
    throw new LimitError(`${this.protocol.name}: run must end within ${maxEvents} events, ${reached}`);
  }

  /** Far more arrives than is answered: waiting for the measured operations would take memory until there is none. */
  private tooMany({ issued, inFlight }: Clients): never {
    const perSecond = (count: number): string => `${(count / this.now).toPrecision(3)} 1/s`;
    throw new LimitError(
      `${this.protocol.name}: operations in flight must be <= ${MOST_IN_FLIGHT}, got ${inFlight} at ${this.now.toPrecision(4)} s: ` +
        `${perSecond(issued)} arrive and ${perSecond(issued - inFlight)} are answered`,
    );
  }

  /** More is sent than can arrive, as when clients or nodes ask again faster than they are answered. */
  private tooMuch(pending: number, most: number): never {
    throw new LimitError(
      `${this.protocol.name}: pending events must be <= ${most}, got ${pending} at ${this.now.toPrecision(4)} s: ` +
        `${this.sent} messages were sent and ${this.delivered} handled`,
    );
  }

  /** Opens the doors to clients once the protocol says it is ready. */
  protected abstract letIn(): void;

  /** What is not done after every event: limits, invariants, the doors. */
  protected check(): void {
    const { maxEvents } = this.options;
    if (this.events >= maxEvents) this.tooLong(maxEvents);
    if (!this.open) this.letIn();
    if (this.events % this.lookEvery === 0) {
      this.lookIn();
      this.network.order?.pass(this.now);
      this.slots.renew();
      this.clients?.renew();
    }
    this.nextCheck = this.checkAfter();
  }

  /** The event after which to check: before the doors are open, every one. */
  protected checkAfter(): number {
    if (!this.open) return this.events + 1;
    return Math.min(this.options.maxEvents, this.events + this.lookEvery - (this.events % this.lookEvery));
  }

  /** Now and then: are the invariants true, does time still pass, and does anybody answer? */
  protected lookIn(): void {
    const { clients } = this;
    if (clients !== null && clients.inFlight > MOST_IN_FLIGHT) this.tooMany(clients);
    const mostPending = Math.max(MOST_PENDING, MOST_PENDING_A_NODE * this.nodes);
    if (this.queue.size > mostPending) this.tooMuch(this.queue.size, mostPending);
    if (this.now > this.lastLook) {
      this.lastLook = this.now;
      this.looksAtSameTime = 0;
    } else if (++this.looksAtSameTime > MOST_LOOKS_AT_ONE_TIME) {
      throw new LimitError(
        `${this.protocol.name}: time must pass, got ${MOST_LOOKS_AT_ONE_TIME * this.lookEvery} events at ${this.now} s (closed-loop clients that neither think nor wait?)`,
      );
    }
    this.look();
  }

  protected look(): void {
    const { contradiction: wrong } = this.claims;
    if (wrong !== null) {
      throw new DomainError(
        `${this.protocol.name}: claim ${wrong.what} of ${wrong.slot} must stay ${wrong.before}, got ${wrong.now} by ${this.now.toPrecision(6)} s`,
      );
    }
    const { up } = this;
    for (const [name, holds] of this.invariants) {
      if (!holds(up)) this.violated(name);
    }
    this.sightings.look(up);
  }

  /** Refuses a run in which an invariant does not hold. */
  violated(invariant: string): never {
    throw new DomainError(
      `${this.protocol.name}: invariant ${invariant} must hold, got a violation at ${this.now.toPrecision(6)} s (event ${this.events})`,
    );
  }
}
