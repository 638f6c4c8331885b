/** Base layer of the timed engine: the state of a run, utilization accounting, and periodic checks. */

import { EventQueue } from "../../core/collections/event-queue.ts";
import { type Distribution, distributionFrom } from "../../core/distributions.ts";
import { EngineError, EventLimitError, LimitError, ViolationError } from "../../core/errors.ts";
import { RandomStream, type RandomStreams } from "../../core/random/random.ts";
import type { ParameterTable, ValuesOf } from "../../core/settings/parameters.ts";
import type { NodeId, SystemSpec } from "../../core/spec/system.ts";
import { Claims } from "../claims.ts";
import { Coverage } from "../coverage.ts";
import { type CustomCounts, customCountsOf, type EndOfNode } from "../custom-metrics.ts";
import { measuring } from "../deployment.ts";
import type { Busy, EngineOptions } from "../engine-options.ts";
import { type Observations, observationsOf } from "../observations.ts";
import { type AnyProtocol, type MessageShape, type Operation, timersOf } from "../protocol.ts";
import { addKind, type ByKind, messagesInFlight } from "../sent-messages.ts";
import type { Clients } from "./clients/clients.ts";
import { ClockChecker } from "./clock-checker.ts";
import { type Command, type CommandQueue, commandQueues } from "./command-queue.ts";
import { Cores } from "./cores.ts";
import type { Disk, Held } from "./disk.ts";
import { Dispatcher } from "./dispatcher.ts";
import * as slotColumns from "./event-slots.ts";
import type { Network } from "./network/network.ts";
import { networkOf } from "./network/run-network.ts";
import { type SmallMessages, smallMessages } from "./network/small-messages.ts";
import {
  executionLocks,
  executionTimes,
  type NodeCpu,
  nodeCores,
  nodeCpus,
  nodeDisks,
} from "./node-machines.ts";
import { Stalls } from "./stalls.ts";
import { TimerTable } from "./timers.ts";
import type { Tracer } from "./tracer.ts";

/**
 * Number of events between full invariant checks. If the cluster has more nodes than this number, the
 * interval is the number of nodes instead. Between full checks in such a cluster, `ChangedInvariants` checks
 * each node that changes.
 */
export const CHECK_INTERVAL = 4096;
/** Limit on operations in flight, about 200 MB. Only a hopelessly overloaded system reaches it. */
const MAX_IN_FLIGHT = 1e6;
/**
 * Maximum number of pending events, which take about 800 MB. For very large clusters, a limit proportional to
 * the number of nodes applies instead.
 */
const MAX_PENDING = 4e6;
const MAX_PENDING_PER_NODE = 16;
/**
 * A run counts as stuck if virtual time does not advance during this many periodic checks, which is about a
 * million events.
 */
const MAX_CHECKS_WITHOUT_PROGRESS = 256;
/** Fraction of the clock by which time must advance per event in those checks. It is a few rounding errors. */
const LEAST_PROGRESS = 2 ** -50;

/** A protocol's settings, with their types erased. */
export type Settings = ValuesOf<ParameterTable>;

type Condition = readonly [name: string, holds: (nodes: readonly object[]) => boolean];

/** State that all layers of the timed engine share. */
export abstract class EngineBase {
  self: NodeId = 0;
  readonly nodes: number;
  readonly settings: Settings;
  readonly rules: unknown;
  /**
   * True while a Byzantine node's handler runs. The `Deviants` class, which tracks Byzantine nodes, sets this
   * flag.
   */
  readonly isByzantine: boolean = false;
  readonly random: RandomStream;
  /** The random stream that the `lots` method reseeds and returns on each call. */
  private readonly sharedStream = new RandomStream(1, 2, 3, 4);
  /** The source of that stream's key, which is drawn on first use, so that other runs do not count as random. */
  private readonly keySource: RandomStream;
  private sharedStreamKey: number | null = null;
  readonly states: object[] = [];
  readonly network: Network;
  readonly disks: readonly (Disk | null)[];
  readonly dispatcher: Dispatcher;
  /**
   * Dispatches the messages that a node sends to itself, which are counted separately from network traffic.
   */
  readonly selfDispatcher: Dispatcher;
  /**
   * Number of dropped messages minus the number of duplicates, by message kind. `sentByKind` adds this to the
   * number of handled messages to count the messages sent.
   */
  protected readonly unhandled: ByKind = new Map();
  readonly cpuBusy: Float64Array;
  /** Total busy seconds of each node's worker. */
  readonly workBusy: Float64Array;
  /** When each node's worker becomes idle. */
  readonly workFree: Float64Array;
  /** When the last job that a queued core has begun will finish, which can be after the run ends. */
  servedUntil = 0;
  /** With queued cores: the node's `cpuBusy` when the current handler began. */
  protected busyBeforeJob = 0;
  /** With queued cores: the longest CPU time of a first boot, which occupies no core. */
  bootSeconds = 0;
  readonly coresPerNode: readonly number[];
  readonly coverage: Coverage;
  readonly claims = new Claims();
  events = 0;
  sent = 0;
  delivered = 0;
  /** Number of duplicate messages that the network created. */
  duplicated = 0;
  /** Number of messages that were never handled. */
  dropped = 0;
  /**
   * The virtual time of the current handler. It starts at the event's time, `now`, and advances as the
   * handler uses CPU time.
   */
  protected clock = 0;
  protected now = 0;
  /** Tracks the protocol's counters. Null if it defines no metrics. */
  readonly own: CustomCounts | null;
  readonly observations: Observations | null;
  /** Measures the accuracy of the protocol's clocks. Null if it maintains none. */
  readonly clockChecker: ClockChecker | null;
  /** Each resource's total busy time when measuring began. Null during warm-up. */
  protected before: Busy | null = null;
  /**
   * Time of the last periodic check. The initial value is not an integer, because V8 deoptimizes if an
   * integer field later holds a double.
   */
  protected lastCheckTime = Number.NEGATIVE_INFINITY;
  protected checksAtSameTime = 0;
  /**
   * The latest virtual time that any handler has reached. Tracked only for CPUs that are simulated through
   * the event queue.
   */
  protected latest = 0;
  protected nextArrival = Number.POSITIVE_INFINITY;
  /**
   * Number of events between full invariant checks. It is at least the number of nodes, so that the amortized
   * cost per event is constant.
   */
  private readonly checkInterval: number;
  /** The event count at which `check` runs next. */
  protected nextCheck = 1;
  protected workloadStarted = false;
  /** Looks for roles that have changed hands. It is polled with the checks, once the workload has started. */
  roles: { poll(): void } | null = null;
  protected holding: Held | null = null;
  /** The command for which the current handler's output waits. */
  protected awaited: Command | null = null;
  protected readonly queue = new EventQueue();
  protected readonly slots = new slotColumns.EventSlots();
  protected readonly timers: TimerTable;
  protected readonly timerHandlers: readonly AnyProtocol["timers"][string][];
  readonly cores: Cores | null;
  readonly cpuFree: Float64Array;
  protected readonly local: MessageShape[] = [];
  protected localCount = 0;
  protected readonly protocol: AnyProtocol;
  private readonly invariants: readonly Condition[];
  protected readonly clients: Clients | null;
  protected readonly options: EngineOptions;
  protected readonly tracer: Tracer | null;
  readonly guard: EngineOptions["guard"];
  protected readonly cpu: RandomStream;
  protected readonly receiveTime: Distribution;
  protected readonly sendTime: Distribution;
  protected readonly fixedReceive: number;
  protected readonly fixedSend: number;
  /**
   * Distributions of the CPU time to receive a client request and to send a reply. If such a time is
   * constant, the matching `fixed` field holds it. Otherwise, that field is -1.
   */
  protected readonly requestTime: Distribution;
  protected readonly replyTime: Distribution;
  protected readonly fixedRequest: number;
  protected readonly fixedReply: number;
  /** Extra delay added to each client request. The delay occupies no resource. Null if there is none. */
  protected readonly requestDelay: Distribution | null;
  /** Like `requestDelay`, for reads. */
  protected readonly readDelay: Distribution | null;
  /** Whether the bytes of a colocated client's request cost CPU time. */
  protected readonly loopback: boolean;
  /** Null if nodes never stall. Otherwise, all CPUs go through the event queue. */
  protected readonly stalls: Stalls | null;
  protected readonly perByte: number;
  /** Per-node overrides of the default CPU. Null if no node has one. */
  protected readonly ownCpus: readonly (NodeCpu | undefined)[] | null;
  protected readonly executionTimes: ReturnType<typeof executionTimes>;
  /** Null if cores execute commands in parallel. */
  readonly executors: ReturnType<typeof executionLocks>;
  /** Each node's pending commands. Null if handlers execute their commands themselves. */
  readonly commands: CommandQueue[] | null;
  protected readonly sized: boolean;
  /**
   * True if the fast receive path applies: no ingress limit, one core, constant service time, and no tracing.
   */
  protected readonly fastReceive: boolean;
  /** True if a colocated client's request needs no event slot: one core, no per-node CPUs, and no tracing. */
  protected readonly fastRequest: boolean;
  protected readonly sendCosts: boolean;
  /** True if the fast send path also applies: no bandwidth limit, no ordering to enforce, and no CPU cost. */
  protected readonly fastSend: boolean;
  /** Delays small messages under Nagle's algorithm. Null if all messages are sent immediately. */
  protected readonly nagle: SmallMessages | null;
  /**
   * True if all CPU costs are 0. Skipping CPU accounting saves two cache misses per event in large clusters.
   */
  protected costless: boolean;
  protected readonly headerBytes: number;
  protected readonly system: SystemSpec;

  constructor(
    protocol: AnyProtocol,
    system: SystemSpec,
    clients: Clients | null,
    streams: RandomStreams,
    options: EngineOptions,
  ) {
    this.protocol = protocol;
    const measured = measuring(protocol, system);
    this.own = customCountsOf(measured, this.states, (at) => this.endOf(at), system.settings);
    this.observations = observationsOf(measured, clients, options.observation);
    this.clockChecker = protocol.clocks === undefined ? null : new ClockChecker();
    this.invariants = Object.entries(protocol.always);
    this.coverage = new Coverage(protocol);
    this.clients = clients;
    this.options = options;
    ({ tracer: this.tracer, guard: this.guard } = options);
    this.nodes = system.network.placement.length;
    this.checkInterval = Math.max(CHECK_INTERVAL, this.nodes);
    this.system = system;
    this.settings = system.settings;
    this.headerBytes = Number(system.settings.headerBytes ?? 0);
    this.random = streams.stream("protocol");
    this.keySource = streams.stream("lots");
    this.cpu = streams.stream("cpu");
    this.network = networkOf(system, clients, streams, options);
    const { network, slots, queue, tracer } = this;
    this.nagle = smallMessages(protocol, system.settings, { network, slots, queue, tracer });
    this.disks = nodeDisks(system, streams);
    this.ownCpus = nodeCpus(system, this.cpu);
    this.executionTimes = executionTimes(system);
    this.executors = executionLocks(system);
    this.commands = commandQueues(system);
    this.dispatcher = new Dispatcher(protocol);
    this.selfDispatcher = new Dispatcher(protocol);
    const timers = timersOf(protocol, system.settings);
    this.timers = new TimerTable(this.nodes, Object.keys(timers));
    this.timerHandlers = Object.values(timers);
    this.rules = protocol.rules;
    const { stalls, requestDelay, readDelay = requestDelay, loopback = false } = system.cpu;
    this.coresPerNode = nodeCores(system);
    this.stalls = stalls === undefined ? null : new Stalls(stalls, this.nodes, streams);
    const isQueued = this.coresPerNode.some((cores) => cores > 1) || options.queuedCpu;
    this.cores = isQueued || stalls !== undefined ? new Cores(this.coresPerNode) : null;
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
    this.requestDelay = requestDelay === undefined ? null : distributionFrom(requestDelay);
    this.readDelay = readDelay === undefined ? null : distributionFrom(readDelay);
    this.loopback = loopback;
    this.perByte = system.cpu.perByte;
    this.sendCosts = this.fixedSend !== 0 || this.perByte > 0 || this.ownCpus !== null;
    this.fastRequest = this.cores === null && this.ownCpus === null && this.tracer === null;
    const passesIngress = this.network.ingressLimited || options.countsTraffic;
    this.fastReceive = this.fastRequest && !passesIngress && this.fixedReceive >= 0 && this.fixedRequest >= 0;
    this.costless = this.hasFreeCpus();
    const isPriced = system.prices?.perByte !== undefined;
    if (isPriced || options.countsTraffic) this.network.countTraffic(isPriced);
    this.sized = this.needsSizes();
    this.fastSend = this.canSendFast(system);
  }

  private hasFreeCpus(): boolean {
    const costs = [this.fixedReceive, this.fixedRequest, this.fixedSend, this.fixedReply, this.perByte];
    return this.fastReceive && this.executionTimes === null && costs.every((cost) => cost === 0);
  }

  private needsSizes(): boolean {
    const { nagle, network, perByte, ownCpus } = this;
    return nagle !== null || network.limited || network.traffic !== null || perByte > 0 || ownCpus !== null;
  }

  private canSendFast({ cpu }: SystemSpec): boolean {
    return (
      this.fastReceive &&
      this.guard === null &&
      !this.sized &&
      !this.sendCosts &&
      this.network.order === null &&
      this.network.slow === null &&
      this.network.continuous === null &&
      cpu.delay === undefined
    );
  }

  lots(thing: number): RandomStream {
    this.sharedStreamKey ??= this.keySource.nextInt32();
    this.sharedStream.restart(thing, this.sharedStreamKey);
    return this.sharedStream;
  }

  /** Books work that takes `seconds` on a healthy node to a node's CPU, and returns how long it takes now. */
  protected chargeCpu(node: NodeId, seconds: number): number {
    const time = seconds * this.slownessOf(node);
    this.cpuBusy[node] += time;
    return time;
  }

  /** Returns the factor by which faults multiply a node's CPU times. */
  protected slownessOf(_node: NodeId): number {
    return 1;
  }

  /** Returns a node's clock readings and its peers' uptimes at the end of the run. */
  protected endOf(_node: NodeId): EndOfNode {
    const { now } = this;
    return { now, wallTime: now, upFor: () => now };
  }

  /** Ends the run before the next event. */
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

  /** For each node, the number of nodes that it can exchange messages with, including itself. */
  get reach(): readonly number[] {
    return new Array<number>(this.nodes).fill(this.nodes);
  }

  /** The virtual time that the current handler has reached. */
  get reached(): number {
    return this.clock;
  }

  /** The time of the current event. */
  get eventTime(): number {
    return this.now;
  }

  /** Whether the current handler's reply would have to wait for a disk write or a command. */
  holdsReply(_operation: Operation): boolean {
    return this.holding !== null;
  }

  /** The end time of the run, including any CPU time that was reserved beyond the last event. */
  get end(): number {
    let end = Math.max(this.now, this.latest, this.clients?.lastEnd ?? 0);
    for (const free of this.cpuFree) if (free > end) end = free;
    for (const free of this.workFree) if (free > end) end = free;
    return end;
  }

  /**
   * Returns each resource's utilization over the measured window, or over the whole run if there is no
   * workload.
   */
  utilisation(): Busy {
    return this.utilisationBetween(this.before, this.busyUntil(this.before === null ? this.end : this.now));
  }

  /** Returns the utilizations between two results of `busyUntil`. Null stands for the start of the run. */
  utilisationBetween(before: Busy | null, after: Busy): Busy {
    const from = before?.time ?? 0;
    const to = after.time;
    const share = (name: "cpu" | "egress" | "ingress" | "disk"): number[] =>
      after[name].map((busy, node) =>
        // Egress busy time is an estimate (see `sentUntil`), so the difference can be slightly negative.
        to > from ? Math.max(0, busy - (before?.[name][node] ?? 0)) / (to - from) : 0,
      );
    return {
      time: to - from,
      cpu: share("cpu").map((busy, node) => busy / this.coresPerNode[node]),
      egress: share("egress"),
      ingress: share("ingress"),
      disk: share("disk"),
    };
  }

  /** Returns each resource's busy seconds up to `time`, excluding work reserved beyond it. */
  busyUntil(time: number): Busy {
    const { network } = this;
    const upTo = (busy: number, free: number): number =>
      free > time ? Math.max(0, busy - (free - time)) : busy;
    const each = (get: (node: number) => number): number[] => Array.from(this.states, (_, node) => get(node));
    const running = this.cores?.chargedAfter(time, this.slots);
    return {
      time,
      // Report whichever is busier: the cores that process messages, or the node's worker.
      cpu: each((node) =>
        Math.max(
          upTo(this.cpuBusy[node] - (running?.[node] ?? 0), this.cpuFree[node]),
          upTo(this.workBusy[node], this.workFree[node]) * this.coresPerNode[node],
        ),
      ),
      egress: each((node) => network.sentUntil(time, node, this.cpuFree[node], this.cpuBusy[node])),
      ingress: each((node) => upTo(network.ingressBusy[node], network.ingressFree[node])),
      disk: each((node) => upTo(this.disks[node]?.busy ?? 0, this.disks[node]?.end ?? 0)),
    };
  }

  /** Number of messages that have been sent but not yet handled. */
  get inFlight(): number {
    return messagesInFlight(this.slots, this.cores).length;
  }

  /** Number of messages sent between nodes, by kind. The counts sum to `sent`. */
  get sentByKind(): Readonly<Record<string, number>> {
    const { kinds, handled } = this.dispatcher;
    const counts: ByKind = new Map(kinds.map((kind, i) => [kind, handled[i]]));
    for (const [kind, messages] of this.unhandled) addKind(counts, kind, messages);
    for (const { kind } of messagesInFlight(this.slots, this.cores)) addKind(counts, kind, 1);
    return Object.fromEntries(counts);
  }

  protected failEventLimit(maxEvents: number): never {
    const reached = `but had reached only ${this.now.toPrecision(4)} s with ${this.clients?.inFlight ?? 0} operations in flight`;
    throw new EventLimitError(
      `${this.protocol.name}: run must end within ${maxEvents} events, ${reached}`,
      this.now,
    );
  }

  /** Fails a severely overloaded run, which would exhaust memory before its measured operations finished. */
  private failInFlightLimit({ issued, inFlight }: Clients): never {
    const perSecond = (count: number): string => `${(count / this.now).toPrecision(3)}/s`;
    throw new LimitError(
      `${this.protocol.name}: operations in flight must be <= ${MAX_IN_FLIGHT}, got ${inFlight} at ${this.now.toPrecision(4)} s: ` +
        `requests arrive at ${perSecond(issued)} but complete at ${perSecond(issued - inFlight)}`,
    );
  }

  /** Fails a run whose event queue grows without bound, as in a retry storm. */
  private failPendingLimit(pending: number, most: number): never {
    throw new LimitError(
      `${this.protocol.name}: pending events must be <= ${most}, got ${pending} at ${this.now.toPrecision(4)} s: ` +
        `${this.sent} messages were sent and ${this.delivered} handled`,
    );
  }

  /** Fails a run whose time stands still, or advances only by rounding errors. */
  private failStall(events: number): never {
    const problem = `${this.protocol.name}: simulated time must advance, got ${events} events at ${this.now} s`;
    if (this.now > this.lastCheckTime)
      throw new EngineError(`${problem} (check for timers whose delay is close to 0)`);
    throw new LimitError(`${problem} (check for closed-loop clients with no think time and no latency)`);
  }

  /** Starts the workload once the protocol reports that it is ready. */
  protected abstract startWorkloadIfReady(): void;

  /** Runs the periodic work: enforces limits, checks invariants, and starts the workload when it can. */
  protected check(): void {
    const { maxEvents } = this.options;
    if (this.events >= maxEvents) this.failEventLimit(maxEvents);
    if (this.workloadStarted) this.roles?.poll();
    else this.startWorkloadIfReady();
    if (this.events % this.checkInterval === 0) {
      this.checkHealth();
      this.network.pass(this.now);
      this.slots.renew();
      this.clients?.renew();
    }
    if (this.events % CHECK_INTERVAL === 0)
      this.options.watch?.(this.events, this.now, this.clients?.issued ?? 0, this.clients?.inFlight ?? 0);
    this.nextCheck = this.nextCheckAt();
  }

  /**
   * Returns the event count at which the next periodic check runs. Until the workload starts, a check runs
   * after every event.
   */
  protected nextCheckAt(): number {
    if (!this.workloadStarted) return this.events + 1;
    return Math.min(
      this.options.maxEvents,
      this.events + this.checkInterval - (this.events % this.checkInterval),
    );
  }

  /** Checks that backlogs are within their limits, that time is advancing, and that the invariants hold. */
  protected checkHealth(): void {
    const { clients } = this;
    if (clients !== null && clients.inFlight > MAX_IN_FLIGHT) this.failInFlightLimit(clients);
    const maxPending = Math.max(MAX_PENDING, MAX_PENDING_PER_NODE * this.nodes);
    if (this.queue.size > maxPending) this.failPendingLimit(this.queue.size, maxPending);
    const events = MAX_CHECKS_WITHOUT_PROGRESS * this.checkInterval;
    if (this.now > this.lastCheckTime * (1 + events * LEAST_PROGRESS)) {
      this.lastCheckTime = this.now;
      this.checksAtSameTime = 0;
    } else if (++this.checksAtSameTime > MAX_CHECKS_WITHOUT_PROGRESS) this.failStall(events);
    this.checkInvariants();
  }

  /**
   * Checks the invariants and the facts that handlers asserted with `claim`. Also records which coverage
   * conditions (`sometimes`) hold.
   */
  protected checkInvariants(): void {
    const { contradiction: wrong } = this.claims;
    if (wrong !== null) {
      const { name, promises } = this.protocol;
      // A promise names its conditions, and a run may have broken one of them.
      const promise = promises === "not stated" ? "" : `; it promises: ${promises}`;
      const must = `for slot ${wrong.slot} must stay ${wrong.before}, got ${wrong.now} by ${this.now.toPrecision(6)} s${promise}`;
      throw new ViolationError(name, { kind: "claim", name: wrong.what }, must);
    }
    const { up } = this;
    for (const [name, holds] of this.invariants) {
      if (!holds(up)) this.violated(name);
    }
    this.coverage.look(up);
  }

  /** Fails the run because of an invariant violation. */
  violated(invariant: string): never {
    const must = `must hold, got a violation at ${this.now.toPrecision(6)} s (event ${this.events})`;
    throw new ViolationError(this.protocol.name, { kind: "invariant", name: invariant }, must);
  }
}
