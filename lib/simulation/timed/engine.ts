/**
 * The timed engine, a discrete-event simulator that runs a protocol's handlers with modeled CPUs, NICs,
 * links, and disks.
 *
 * A message passes through: sender CPU → sender NIC → link → receiver NIC → receiver CPU → handler.
 *
 * A single-core CPU needs no events of its own, because it is FIFO and every state change goes through it.
 * The engine runs the handler as soon as its input arrives, with the handler's clock set to max(now, time the
 * CPU is free) + service time, and reserves the CPU until the handler ends. Handlers therefore run ahead of
 * the event clock. A test checks that this gives the same times as an event-driven queue. Multi-core CPUs do
 * use events (see `Cores`).
 *
 * The class is built in layers: `EngineBase` → `EngineTimers` → `EngineContext` → `EngineClients` → `TimedEngine`.
 * `FaultyNodes` and `FaultEngine` add faults.
 *
 * Code that runs for every message compares its flags with `true` or `false`. V8 does not know that a field
 * holds a boolean, so a plain `if (this.flag)` also tests for strings, numbers, and BigInts.
 */
import type { MessageShape, Operation } from "../protocol.ts";
import type { Cores } from "./cores.ts";
import type { Disk, Held } from "./disk.ts";
import { EngineClients } from "./engine-clients.ts";
import * as slotColumns from "./event-slots.ts";
import type { FairRates } from "./network/fair-rates.ts";
import type { Due, ValueTimer } from "./timers.ts";
import type { Tracer } from "./tracer.ts";

// Copy the imported constants into local ones. V8 constant-folds local constants, but reloads an imported
// binding on every use.
const {
  BYTES,
  CHECKPOINT,
  CORE_FREE,
  DEAD,
  EXECUTE,
  FIRST_BIT,
  FROM,
  INTS,
  MESSAGE,
  PASSED,
  REALS,
  RATES,
  REPLYING,
  REQUEST,
  REQUEST_PASSED,
  RESUME,
  SAVED,
  SENDING,
  TAKEN_IN,
  THINKING,
  WINDOW,
  TIMER,
  TIMERS,
  TO,
  TRACE,
  TYPE,
  WRITTEN,
} = slotColumns;

/** Runs one protocol on one system, without faults. */
export class TimedEngine extends EngineClients {
  /** Runs until every measured operation has ended, no events remain, or a limit is reached. */
  run(): void {
    this.boot();
    this.nextCheck = this.nextCheckAt();
    const { long } = this.options;
    const longFrom = long?.from ?? Number.POSITIVE_INFINITY;
    while (this.events < longFrom && this.advance()) this.check();
    if (long !== null && this.events >= longFrom) {
      // Trigger a periodic check before V8 optimizes the event loop. Taking that branch for the first time
      // later would deoptimize the loop.
      this.nextCheck = this.events + 1;
      const piece = long.begins();
      while (this.advanceLongRun(piece)) {}
    }
    this.checkInvariants();
  }

  /**
   * Handles up to `events` more events of a long run. Returns false when the run has ended. This method
   * duplicates the loop in `advance`, so that V8 compiles the copy afresh after V8's inlining budget has been
   * raised.
   */
  private advanceLongRun(events: number): boolean {
    const { clients, queue, options } = this;
    for (let left = events; left > 0; left--) {
      if (clients !== null && clients.measuredLeft <= 0) return false;
      const slot = queue.popBefore(this.nextArrival, options.maxSeconds);
      if (slot >= 0) {
        this.now = queue.time;
        this.handle(slot);
      } else if (!this.arriveNext()) return false;
      this.events++;
      if (this.events >= this.nextCheck) this.check();
    }
    return true;
  }

  /**
   * Handles events up to the next periodic check. Returns false when the run has ended. Returning often lets
   * V8 optimize this method as a whole function rather than by on-stack replacement.
   */
  protected advance(): boolean {
    const { clients, queue, options } = this;
    while (this.events < this.nextCheck) {
      if (clients !== null && clients.measuredLeft <= 0) return false;
      const slot = queue.popBefore(this.nextArrival, options.maxSeconds);
      if (slot >= 0) {
        this.now = queue.time;
        this.handle(slot);
      } else if (!this.arriveNext()) return false;
      this.events++;
    }
    return true;
  }

  /** Processes the next open-loop arrival. Returns false if there is none within the time limit. */
  private arriveNext(): boolean {
    const next = this.nextArrival;
    if (next === Number.POSITIVE_INFINITY || next > this.queue.peekTime()) return false;
    this.now = next;
    if (next > this.options.maxSeconds) return false;
    this.arrive();
    return true;
  }

  protected boot(): void {
    for (let node = 0; node < this.nodes; node++) {
      this.self = node;
      this.clock = 0;
      this.states.push(this.protocol.boot(this, null));
      this.finish(node);
      // Messages sent during boot also use CPU time.
      this.releaseCpu(node);
    }
    if (this.cores !== null) this.bootSeconds = this.cpuBusy.reduce((most, busy) => Math.max(most, busy));
    this.startWorkloadIfReady();
  }

  /** Starts the workload once the protocol reports that it is ready. */
  protected startWorkloadIfReady(): void {
    if (!this.protocol.ready(this.up)) return;
    this.workloadStarted = true;
    this.roles?.poll();
    const clients = this.clients;
    if (clients === null) {
      // No warm-up leaves out the first election.
      if (this.protocol.leads !== undefined) this.own?.begin(this.now);
      return;
    }
    // The handler that made the protocol ready may have run ahead of the event clock.
    const from = Math.max(this.now, this.clock, clients.idleUntil);
    const opens = clients.start(from);
    if (opens !== null) this.scheduleAtClients(WINDOW, opens);
    const { arrivals, users } = clients.source;
    if (arrivals !== null) this.nextArrival = from + arrivals.gap();
    for (let user = 0; user < users; user++) this.startThinkTime(user, from);
  }

  protected handle(slot: number): void {
    if (slot >= TIMERS) {
      if (slot >= THINKING) this.endThinkTime(slot - THINKING);
      else this.timerDue(slot - TIMERS);
      return;
    }
    const { ints } = this.slots;
    const node = ints[slot * INTS + TO];
    switch (ints[slot * INTS + TYPE]) {
      case MESSAGE:
        if (this.fastReceive === true) this.deliver(slot, node);
        else this.reachNic(slot, node);
        return;
      case REQUEST:
        this.reachNic(slot, node);
        return;
      case PASSED:
      case REQUEST_PASSED:
      case EXECUTE:
        this.reachCpu(slot, node, this.slots.reals[slot * REALS + FIRST_BIT]);
        return;
      case TAKEN_IN:
        this.finishReceive(slot, node, this.cores as Cores);
        return;
      case CORE_FREE:
        this.coreDone(slot, node);
        return;
      case RESUME:
        this.fireDue(this.slots.takeBody(slot) as Due);
        return;
      case WRITTEN:
        this.completeWrite(slot, node);
        return;
      case TIMER:
        this.submitZeroCostJob(slot, node);
        return;
      case SENDING:
      case REPLYING:
        this.departures.due(slot, this.now);
        return;
      case RATES:
        (this.slots.takeBody(slot) as FairRates).advance(this.now);
        return;
      case DEAD:
        this.slots.release(slot);
        return;
      case WINDOW:
      case CHECKPOINT:
        this.handleWindowEvent(slot);
        return;
      default:
        this.handleClientEvent(slot);
    }
  }

  /** Fires `due` at a time, without using any node. */
  at(time: number, due: Due): void {
    this.queue.push(time, this.slots.take(RESUME, 0, 0, due, 0, 0));
  }

  protected fireDue(due: Due): void {
    due.fire();
  }

  /** Hook that runs when a node has crashed. */
  protected onCrash(_node: number): void {}

  // ---- Receive path: NIC, CPU, handler

  protected reachNic(slot: number, node: number): void {
    const { slots } = this;
    const at = slot * REALS;
    const passed = this.passNic(slot, node);
    if (passed <= this.now) {
      this.reachCpu(slot, node, this.now);
      return;
    }
    this.transfers.record(node, node, passed - this.now, this.now);
    slots.setType(slot, slots.type(slot) === MESSAGE ? PASSED : REQUEST_PASSED);
    slots.reals[at + FIRST_BIT] = this.now;
    this.queue.push(passed, slot);
  }

  /** Returns when a message or a request has passed through a node's NIC. */
  private passNic(slot: number, node: number): number {
    const { ints, reals, body } = this.slots;
    const bytes = reals[slot * REALS + BYTES];
    const firstBit = reals[slot * REALS + FIRST_BIT];
    const from = ints[slot * INTS + FROM];
    if (ints[slot * INTS + TYPE] !== MESSAGE || from >= this.nodes)
      return this.network.receive(node, bytes, firstBit, this.now);
    const lane = this.laneOf(body[slot] as MessageShape);
    return this.network.receiveFrom(from, node, lane, bytes, firstBit, this.now, reals[slot * REALS + SAVED]);
  }

  /** Fast path that delivers a message in one step: no ingress limit, a single core, and no tracing. */
  protected deliver(slot: number, node: number): void {
    const { slots } = this;
    let service = this.fixedReceive;
    if (this.perByte > 0) service += this.perByte * slots.reals[slot * REALS + BYTES];
    this.reserveCpu(node, service);
    this.delivered++;
    const message = slots.body[slot] as MessageShape;
    slots.release(slot);
    this.dispatcher.run(this.states[node], message, slots.ints[slot * INTS + FROM], this);
    this.holding = null;
    if (this.localCount > 0) this.finish(node);
    this.releaseCpu(node);
  }

  /** Fast path for a colocated client's request, which needs neither the network nor an event slot. */
  protected request(operation: Operation, node: number): void {
    this.reserveCpu(node, this.fixedRequest >= 0 ? this.fixedRequest : this.requestTime.sample(this.cpu));
    this.protocol.request(this.states[node], operation, this);
    this.holding = null;
    if (this.localCount > 0) this.finish(node);
    this.releaseCpu(node);
  }

  /** Reserves a single-core CPU and advances the handler's clock to the end of the service time. */
  private reserveCpu(node: number, service: number): void {
    this.self = node;
    if (this.costless === true) {
      this.clock = this.now;
      return;
    }
    const free = this.cpuFree[node];
    this.clock = (free > this.now ? free : this.now) + this.chargeCpu(node, service);
  }

  /** Extends the CPU reservation to the end of the handler. */
  private releaseCpu(node: number): void {
    if (this.costless === false) this.cpuFree[node] = this.clock;
  }

  protected reachCpu(slot: number, node: number, arrived: number): void {
    if (this.cores !== null) {
      this.enqueueJob(slot, node, arrived);
      return;
    }
    const free = this.cpuFree[node];
    const begun = free > this.now ? free : this.now;
    this.clock = begun + this.chargeCpu(node, this.receiveCost(slot));
    this.runJob(slot, this.slots.type(slot), node, arrived, this.now, begun);
    this.cpuFree[node] = this.clock;
  }

  protected receiveCost(slot: number): number {
    const type = this.slots.type(slot);
    const isRequest = type === REQUEST || type === REQUEST_PASSED;
    const own = this.ownCpus?.[this.slots.ints[slot * INTS + TO]];
    if (own !== undefined)
      return own.cost(isRequest ? "request" : "receive", this.slots.reals[slot * REALS + BYTES]);
    const fixed = isRequest ? this.fixedRequest : this.fixedReceive;
    const message = fixed >= 0 ? fixed : (isRequest ? this.requestTime : this.receiveTime).sample(this.cpu);
    return message + this.perByte * this.slots.reals[slot * REALS + BYTES];
  }

  /**
   * Runs a job's handler. The clock must already be at the end of the job's service time.
   *
   * @param arrived when the job reached the NIC
   * @param passed when it entered the CPU queue
   * @param begun when a core started on it
   */
  protected runJob(
    slot: number,
    type: number,
    node: number,
    arrived: number,
    passed: number,
    begun: number,
  ): void {
    const { slots } = this;
    const body = slots.body[slot] as object;
    const from = slots.ints[slot * INTS + FROM];
    if (this.tracer !== null) this.traceJob(slot, type, node, arrived, passed, begun);
    slots.body[slot] = null;
    slots.release(slot);
    this.self = node;
    const state = this.stateOf(node);
    if (type === MESSAGE || type === PASSED) {
      this.delivered++;
      this.dispatcher.run(state, body as MessageShape, from, this);
    } else if (type === TIMER && from < 0) {
      this.fireValued(body as ValueTimer, node);
    } else if (type === TIMER) {
      // Skip the timer's handler if another job restarted or cleared the timer while the handler was waiting
      // for a core.
      if (this.cores !== null && !this.timers.takeFired(node * this.timers.names.length + from)) return;
      const fire = this.timerHandlers[from];
      fire(state, this);
    } else if (type === WRITTEN) {
      this.release(body as Held[], arrived, "disk");
    } else {
      this.protocol.request(state, body as Operation, this);
    }
    this.finish(node);
  }

  protected stateOf(node: number): object {
    return this.states[node];
  }

  /** Runs the handler of a timer that carries a value, unless the timer was restarted or cleared. */
  protected fireValued(timer: ValueTimer, node: number): void {
    const { name, fire, value } = timer;
    const running = this.timers.valued[node];
    if (running?.get(name) === timer && running.delete(name)) fire(this.stateOf(node), this, value);
  }

  protected traceJob(
    slot: number,
    type: number,
    node: number,
    arrived: number,
    passed: number,
    begun: number,
  ): void {
    const tracer = this.tracer as Tracer;
    const { slots } = this;
    const caused = type !== TIMER && type !== WRITTEN;
    const parent = caused
      ? slots.ints[slot * INTS + TRACE]
      : type === TIMER
        ? tracer.worked(node, slots.ints[slot * INTS + FROM], arrived)
        : -1;
    const id = tracer.handler(parent, node, arrived, passed, begun, this.clock);
    if (type === REQUEST || type === REQUEST_PASSED)
      tracer.setRequestStep((slots.body[slot] as Operation).handle, id);
  }

  /** Finishes a handler by delivering, in order, the messages that the node sent to itself. */
  protected finish(node: number): void {
    this.holding = null;
    // These handlers can append more local messages, so reread the count on each iteration.
    for (let i = 0; i < this.localCount; i++) {
      const message = this.local[i];
      if (this.tracer !== null) this.tracer.local(this.tracer.current, node, this.clock);
      this.selfDispatcher.run(this.stateOf(node), message, node, this);
      this.holding = null;
    }
    this.localCount = 0;
  }

  // ---- Multi-core CPUs

  protected enqueueJob(slot: number, node: number, arrived: number): void {
    const cores = this.cores as Cores;
    const type = this.slots.type(slot);
    cores.note(slot, type, arrived, this.now);
    if (this.network.ordered && (type === MESSAGE || type === PASSED)) {
      const lane = this.laneOf(this.slots.body[slot] as MessageShape);
      cores.inOrder(slot, this.slots.ints[slot * INTS + FROM], node, lane);
    }
    if (cores.take(node)) this.startJob(slot, node);
    else cores.wait(node, slot);
  }

  protected startJob(slot: number, node: number): void {
    const cores = this.cores as Cores;
    const type = this.slots.type(slot);
    const service = type === TIMER || type === WRITTEN ? 0 : this.chargeCpu(node, this.receiveCost(slot));
    this.servedUntil = Math.max(this.servedUntil, this.now + service);
    this.slots.setType(slot, TAKEN_IN);
    cores.begun[slot] = this.now;
    const end = this.stalls === null ? this.now + service : this.stalls.endOf(node, this.now, service);
    cores.ends[slot] = end;
    cores.charged[slot] = service;
    this.queue.push(end, slot);
  }

  protected finishReceive(slot: number, node: number, cores: Cores): void {
    this.clock = this.now;
    this.busyBeforeJob = this.cpuBusy[node];
    if (cores.isEarly(slot)) {
      this.leaveCore(node);
      return;
    }
    for (let job = slot; job >= 0;) {
      const next = cores.released(job, node);
      // A message may have had to wait for an earlier message on the same link. Attribute that wait to CPU
      // queueing, as if the wait came before the service time.
      const begun = job === slot ? cores.begun[job] : this.clock - (cores.ends[job] - cores.begun[job]);
      this.runJob(job, cores.type[job], node, cores.arrived[job], cores.offered[job], begun);
      job = next;
    }
    if (this.clock > this.latest) this.latest = this.clock;
    this.leaveCore(node);
  }

  protected leaveCore(node: number): void {
    if (this.clock > this.now) {
      const slot = this.slots.take(CORE_FREE, node, node, null, 0, 0);
      (this.cores as Cores).sendsUntil(slot, this.clock, this.cpuBusy[node] - this.busyBeforeJob);
      this.queue.push(this.clock, slot);
    } else this.freeCore(node);
  }

  protected coreDone(slot: number, node: number): void {
    this.slots.release(slot);
    this.freeCore(node);
  }

  protected freeCore(node: number): void {
    const cores = this.cores as Cores;
    const next = cores.next(node);
    if (next >= 0) this.startJob(next, node);
  }

  // ---- Timers and disk

  protected timerDue(timer: number): void {
    const due = this.deadlineOf(timer);
    if (due > this.now) {
      this.queue.push(due, TIMERS + timer);
    } else if (due === this.now) {
      if (this.cores !== null) this.timers.fire(timer);
      const node = this.timers.nodeOf(timer);
      this.submitZeroCostJob(this.slots.take(TIMER, node, this.timers.nameOf(timer), null, 0, 0), node);
    }
  }

  /** Submits a job that has no CPU cost but still waits in the CPU queue. */
  protected submitZeroCostJob(slot: number, node: number): void {
    if (this.cores !== null) {
      this.enqueueJob(slot, node, this.now);
      return;
    }
    this.reserveCpu(node, 0);
    this.runJob(slot, this.slots.type(slot), node, this.now, this.now, this.clock);
    this.releaseCpu(node);
  }

  protected completeWrite(slot: number, node: number): void {
    const disk = this.disks[node] as Disk;
    const groups = disk.finish();
    this.onDurable(node, groups);
    this.slots.body[slot] = groups;
    this.startWrite(node, disk, this.now);
    this.submitZeroCostJob(slot, node);
  }

  /** Hook that runs when a write completes. The fault engine uses it to update the durable state. */
  protected onDurable(_node: number, _groups: readonly Held[]): void {}
}
