/**
 * The timed engine: runs a protocol's handlers under a cost model of processor, ports, links and disk.
 *
 * A message of s bytes from i to j waits for: sender CPU → egress of i → propagation → ingress of j → receiver CPU
 * → handler. A processor with one core is *booked*: since it is FIFO and everything that changes a node's state
 * goes through it, the handler can run when its input arrives, with the clock set to max(now, free) + service, and
 * what it sends is stamped with that clock. That needs no event of its own and gives the same times as a queue with
 * events (a test holds the two together). With several cores, jobs queue and finish by events (`Cores`).
 */
import type { MessageShape, Operation } from "../protocol.ts";
import type { Cores } from "./cores.ts";
import type { Disk, Held } from "./disk.ts";
import { EngineClients } from "./engine-clients.ts";
import * as slotColumns from "./event-slots.ts";
import type { Tracer } from "./tracer.ts";

// Copies: the compiler folds constants of this module, but reads an imported binding each time.
const {
  BYTES,
  CORE_FREE,
  DEAD,
  FIRST_BIT,
  FROM,
  INTS,
  MESSAGE,
  PASSED,
  REALS,
  REQUEST,
  REQUEST_PASSED,
  TAKEN_IN,
  THINKING,
  TIMER,
  TIMERS,
  TO,
  TRACE,
  TYPE,
  WRITTEN,
} = slotColumns;

/** Runs one protocol on one system. */
export class TimedEngine extends EngineClients {
  /** Runs until every measured operation has ended, nothing is left to do, or a limit is reached. */
  run(): void {
    this.boot();
    this.nextCheck = this.checkAfter();
    const { long } = this.options;
    const longFrom = long?.from ?? Number.POSITIVE_INFINITY;
    while (this.events < longFrom && this.advance()) this.check();
    if (long !== null && this.events >= longFrom) {
      // So that code which is compiled early knows the way through the checks: what it has not met throws it away.
      this.nextCheck = this.events + 1;
      const piece = long.begins();
      while (this.goOn(piece)) {}
    }
    this.look();
  }

  /** So many events more of a run that proves long. The loop of `advance` once more: this one is compiled when the compiler may do more. */
  private goOn(events: number): boolean {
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
   * Handles events up to the next check; false when the run has ended. Called often, to be compiled as a whole.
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

  /** No event comes before the next arrival: false when that does not come in time either. */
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
      // What a node sends as it starts takes its processor's time as well.
      this.putBack(node);
    }
    this.letIn();
  }

  /** Opens the doors to clients once the protocol says it is ready. */
  protected letIn(): void {
    if (!this.protocol.ready(this.up)) return;
    this.open = true;
    const clients = this.clients;
    if (clients === null) return;
    const from = Math.max(this.now, this.clock); // a booked handler may have made it ready ahead of its event
    const { arrivals, users } = clients.source;
    if (arrivals !== null) this.nextArrival = from + arrivals.gap();
    for (let user = 0; user < users; user++) this.thinkThenAsk(user, from);
  }

  protected handle(slot: number): void {
    if (slot >= TIMERS) {
      if (slot >= THINKING) this.thought(slot - THINKING);
      else this.timerDue(slot - TIMERS);
      return;
    }
    const { ints } = this.slots;
    const node = ints[slot * INTS + TO];
    switch (ints[slot * INTS + TYPE]) {
      case MESSAGE:
        if (this.plain) this.deliver(slot, node);
        else this.reachPort(slot, node);
        return;
      case REQUEST:
        this.reachPort(slot, node);
        return;
      case PASSED:
      case REQUEST_PASSED:
        this.reachCpu(slot, node, this.slots.reals[slot * REALS + FIRST_BIT]);
        return;
      case TAKEN_IN:
        this.takenIn(slot, node, this.cores as Cores);
        return;
      case CORE_FREE:
        this.slots.give(slot);
        this.freeCore(node);
        return;
      case WRITTEN:
        this.written(slot, node);
        return;
      case DEAD:
        this.slots.give(slot);
        return;
      default:
        this.atClient(slot);
    }
  }

  // ---- the way in: port, processor, handler

  protected reachPort(slot: number, node: number): void {
    const { slots } = this;
    const at = slot * REALS;
    const passed = this.network.receive(node, slots.reals[at + BYTES], slots.reals[at + FIRST_BIT], this.now);
    if (passed <= this.now) {
      this.reachCpu(slot, node, this.now);
      return;
    }
    this.transfers.record(node, node, passed - this.now, this.now);
    slots.setType(slot, slots.type(slot) === MESSAGE ? PASSED : REQUEST_PASSED);
    slots.reals[at + FIRST_BIT] = this.now;
    this.queue.push(passed, slot);
  }

  /** The common case in one step: a message through no ingress port to one booked core, nobody tracing. */
  protected deliver(slot: number, node: number): void {
    const { slots } = this;
    let service = this.fixedReceive;
    if (this.perByte > 0) service += this.perByte * slots.reals[slot * REALS + BYTES];
    this.takeIn(node, service);
    this.delivered++;
    const message = slots.body[slot] as MessageShape;
    slots.give(slot);
    this.dispatcher.run(this.states[node], message, slots.ints[slot * INTS + FROM], this);
    this.holding = null;
    if (this.localCount > 0) this.finish(node);
    this.putBack(node);
  }

  /** The same for a client beside the node, whose request is on no way and needs no slot. */
  protected request(operation: Operation, node: number): void {
    this.takeIn(node, this.fixedRequest);
    this.protocol.request(this.states[node], operation, this);
    this.finish(node);
    this.putBack(node);
  }

  /** Books the one core; the handler's clock then stands at the end of the service. */
  private takeIn(node: number, service: number): void {
    this.self = node;
    if (this.costless) {
      this.clock = this.now;
      return;
    }
    const free = this.cpuFree[node];
    this.clock = (free > this.now ? free : this.now) + service;
    this.cpuBusy[node] += service;
  }

  /** The handler has ended, and with it what the core was booked for. */
  private putBack(node: number): void {
    if (!this.costless) this.cpuFree[node] = this.clock;
  }

  protected reachCpu(slot: number, node: number, arrived: number): void {
    if (this.cores !== null) {
      this.offer(slot, node, arrived);
      return;
    }
    const free = this.cpuFree[node];
    const begun = free > this.now ? free : this.now;
    const service = this.takeInTime(slot);
    this.cpuBusy[node] += service;
    this.clock = begun + service;
    this.runJob(slot, this.slots.type(slot), node, arrived, this.now, begun);
    this.cpuFree[node] = this.clock;
  }

  protected takeInTime(slot: number): number {
    const type = this.slots.type(slot);
    const asked = type === REQUEST || type === REQUEST_PASSED;
    const own = this.ownCpus?.[this.slots.ints[slot * INTS + TO]];
    if (own !== undefined)
      return own.spends(asked ? "request" : "receive", this.slots.reals[slot * REALS + BYTES]);
    const fixed = asked ? this.fixedRequest : this.fixedReceive;
    const message = fixed >= 0 ? fixed : (asked ? this.requestTime : this.receiveTime).sample(this.cpu);
    return message + this.perByte * this.slots.reals[slot * REALS + BYTES];
  }

  /**
   * Runs the handler of a job taken in; the clock stands at the end of its service. The job reached the port at
   * `arrived`, the processor at `passed`, and was begun at `begun`.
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
    slots.give(slot);
    this.self = node;
    const state = this.states[node];
    if (type === MESSAGE || type === PASSED) {
      this.delivered++;
      this.dispatcher.run(state, body as MessageShape, from, this);
    } else if (type === TIMER) {
      // Behind other jobs one of them may have set it anew or cleared it: a timer that is stopped does not fire.
      if (this.cores !== null && !this.timers.takeFired(node * this.timers.names.length + from)) return;
      const fire = this.whenFired[from];
      fire(state, this);
    } else if (type === WRITTEN) {
      this.release(body as Held[], arrived);
    } else {
      this.protocol.request(state, body as Operation, this);
    }
    this.finish(node);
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
      tracer.tookIn((slots.body[slot] as Operation).handle, id);
  }

  /** After a handler: what it sent to itself, in order. */
  protected finish(node: number): void {
    this.holding = null;
    // By index: what these handlers send to themselves joins the end.
    for (let i = 0; i < this.localCount; i++) {
      const message = this.local[i];
      if (this.tracer !== null) this.tracer.local(this.tracer.current, node, this.clock);
      this.ownDispatcher.run(this.states[node], message, node, this);
      this.holding = null;
    }
    this.localCount = 0;
  }

  // ---- several cores

  protected offer(slot: number, node: number, arrived: number): void {
    const cores = this.cores as Cores;
    const type = this.slots.type(slot);
    cores.note(slot, type, arrived, this.now);
    if (this.network.ordered && (type === MESSAGE || type === PASSED))
      cores.inOrder(slot, this.slots.ints[slot * INTS + FROM], node);
    if (cores.take(node)) this.startJob(slot, node);
    else cores.wait(node, slot);
  }

  protected startJob(slot: number, node: number): void {
    const cores = this.cores as Cores;
    const type = this.slots.type(slot);
    const service = type === TIMER || type === WRITTEN ? 0 : this.takeInTime(slot);
    this.cpuBusy[node] += service;
    this.slots.setType(slot, TAKEN_IN);
    cores.begun[slot] = this.now;
    cores.ends[slot] = this.now + service;
    this.queue.push(this.now + service, slot);
  }

  protected takenIn(slot: number, node: number, cores: Cores): void {
    this.clock = this.now;
    if (cores.isEarly(slot)) {
      this.leaveCore(node);
      return;
    }
    for (let job = slot; job >= 0; ) {
      const next = cores.released(job, this.slots.ints[job * INTS + FROM], node);
      // What waited for the one before it did so before it was worked at, as far as anybody can tell.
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
      (this.cores as Cores).sendsUntil(slot, this.clock);
      this.queue.push(this.clock, slot);
    } else this.freeCore(node);
  }

  protected freeCore(node: number): void {
    const cores = this.cores as Cores;
    const next = cores.next(node);
    if (next >= 0) this.startJob(next, node);
  }

  // ---- timers and disk

  protected timerDue(timer: number): void {
    const due = this.deadlineOf(timer);
    if (due > this.now) {
      this.queue.push(due, TIMERS + timer);
    } else if (due === this.now) {
      if (this.cores !== null) this.timers.fire(timer);
      const node = this.timers.nodeOf(timer);
      this.freeJob(this.slots.take(TIMER, node, this.timers.nameOf(timer), null, 0, 0), node);
    }
  }

  /** A job that costs the processor nothing to take in, but waits its turn. */
  protected freeJob(slot: number, node: number): void {
    if (this.cores !== null) {
      this.offer(slot, node, this.now);
      return;
    }
    this.takeIn(node, 0);
    this.runJob(slot, this.slots.type(slot), node, this.now, this.now, this.clock);
    this.putBack(node);
  }

  protected written(slot: number, node: number): void {
    const disk = this.disks[node] as Disk;
    const groups = disk.finish();
    this.durableNow(node, groups);
    this.slots.body[slot] = groups;
    this.startWrite(node, disk, this.now);
    this.freeJob(slot, node);
  }

  /** A write has ended: where nodes may crash, what it held is remembered. */
  protected durableNow(_node: number, _groups: readonly Held[]): void {}

  /** Does what waited for a write that ended at `written`. */
  protected release(groups: readonly Held[], written: number): void {
    for (const held of groups) {
      for (const action of held.actions) {
        // Another core may take the end of the write while the handler still computes what it is going to send.
        if (action.asked > this.clock) this.clock = action.asked;
        if (this.tracer !== null) {
          this.tracer.released(action.trace, this.self, action.asked, held.begun, written, this.clock);
        }
        if (action.what === "send") this.send(action.to, action.body as MessageShape);
        else if (action.what === "reply") this.reply(action.body as Operation, action.value);
        else this.refuse(action.body as Operation, action.to < 0 ? null : action.to);
      }
    }
  }
}
