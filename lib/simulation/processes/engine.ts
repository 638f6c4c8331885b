/** Optional top layer of the timed engine, which runs processes. */

import { DomainError, UsageError } from "../../core/errors.ts";
import type { NodeId, Operation } from "../protocol.ts";
import type { Clients } from "../timed/clients/clients.ts";
import type { Cores } from "../timed/cores.ts";
import type { TimedEngine } from "../timed/engine.ts";
import * as slotColumns from "../timed/event-slots.ts";
import type { SlowWait } from "../timed/long-waits.ts";
import type { Due } from "../timed/timers.ts";
import { ProcessMistake, type ProcessModel } from "./model.ts";
import { ASYNC_ADVICE, NO_NODE } from "./scheduler.ts";
import { Sim } from "./sim.ts";
import { leakIn, stuckIn } from "./stuck.ts";
import { type TraceOptions, Tracer } from "./tracer.ts";
import { type Process, sites } from "./waits.ts";
import { type ProcessReport, Window } from "./window.ts";
import { type Envelope, World } from "./world.ts";

const { CORE_FREE, TIMER } = slotColumns;

/** Number of events after which a run that has neither arrivals nor a duration counts as endless. */
const MAX_UNBOUNDED_EVENTS = 5e6;

/** The members that this layer adds. */
export interface WithProcesses {
  readonly world: World;
  readonly window: Window;
  readonly slowWait: SlowWait | undefined;
  /** Starts a trace. */
  watchProcesses(options: TraceOptions): void;
  report(): ProcessReport;
}

type Engine = typeof TimedEngine;

/** Lets a process compute on a core of its node. */
const withHeldCores = (Base: Engine) =>
  class extends Base {
    declare readonly world: World;
    /** The work for which the current job keeps its core. */
    private held: { readonly seconds: number; readonly due: Due } | null = null;

    inJob(node: NodeId, due: Due): void {
      this.queue.push(Math.max(this.now, this.clock), this.slots.take(TIMER, node, -1, due, 0, 0));
    }

    holdCore(seconds: number, due: Due): void {
      if (this.held === null) this.held = { seconds, due };
      else this.inJob(this.self, { fire: () => this.holdCore(seconds, due) });
    }

    protected override leaveCore(node: NodeId): void {
      const { held } = this;
      if (held === null) {
        super.leaveCore(node);
        return;
      }
      this.held = null;
      const end = this.clock + this.chargeCpu(node, held.seconds);
      const slot = this.slots.take(CORE_FREE, node, node, held.due, 0, 0);
      this.servedUntil = Math.max(this.servedUntil, end);
      (this.cores as Cores).sendsUntil(slot, end, this.cpuBusy[node] - this.busyBeforeJob);
      this.queue.push(end, slot);
    }

    /** A process continues on the core that it has computed on, as a handler does. */
    protected override coreDone(slot: number, node: NodeId): void {
      const due = this.slots.body[slot] as Due | null;
      if (due === null) {
        super.coreDone(slot, node);
        return;
      }
      this.slots.takeBody(slot);
      this.self = node;
      this.clock = this.now;
      this.busyBeforeJob = this.cpuBusy[node];
      this.world.handle(node, due);
      this.finish(node);
      this.latest = Math.max(this.latest, this.clock);
      this.leaveCore(node);
    }
  };

/** Adds the events that resume processes. */
const withEvents = (Base: ReturnType<typeof withHeldCores>) =>
  class extends Base {
    override readonly world: World = new World(
      this,
      this.protocol.processes as ProcessModel,
      this.options.observation,
    );

    get slowWait(): SlowWait | undefined {
      const { maxSeconds } = this.options;
      return this.world.scheduler.longWaits.slowest(this.clients === null ? maxSeconds : this.now);
    }

    isMeasured({ id }: Operation): boolean {
      return (this.clients as Clients).isMeasured(id);
    }

    reachedAt(operation: Operation): number {
      const clients = this.clients as Clients;
      return clients.isOpen(operation) ? clients.reachedBy(operation, this.clock) : Number.NaN;
    }

    persistThen(bytes: number, message: Envelope): void {
      this.persist({ bytes });
      this.send(this.self, message);
      // Other processes of this job do not wait for the write.
      this.holding = null;
    }

    protected override fireDue(due: Due): void {
      this.clock = this.now;
      this.self = 0;
      this.world.handle(NO_NODE, due);
    }

    protected override fireValued(due: object, node: NodeId): void {
      this.world.handle(node, due as Due);
    }

    protected override onCrash(node: NodeId): void {
      this.clock = this.now;
      this.self = node;
      this.world.crash(node);
    }
  };

/** Adds the start and the end of a run. */
const withWindow = (Base: ReturnType<typeof withEvents>) =>
  class extends Base implements WithProcesses {
    readonly window = new Window(this, this.protocol, this.clients);

    constructor(...[protocol, system, clients, streams, options]: ConstructorParameters<Engine>) {
      const attribution = options.tracer !== null;
      // A process resumes at the true end of its computation, which needs an event.
      const queuedCpu = protocol.processes?.hasNodes;
      super(protocol, system, clients, streams, Object.assign(options, { tracer: null, queuedCpu }));
      if (attribution) this.watchProcesses({ attribution });
    }

    watchProcesses(options: TraceOptions): void {
      this.world.scheduler.tracer = new Tracer(this.world, options);
    }

    protected override boot(): void {
      const { world, clients, options, window } = this;
      const duration = clients === null ? options.maxSeconds : clients.duration;
      if (clients === null && world.model.hasArrivals)
        throw new UsageError(
          `${this.protocol.name} calls sim.arrivals, so it needs a workload, such as workload.poisson(100)`,
        );
      super.boot();
      if (clients === null)
        options.maxSeconds = window.schedule(Number(this.settings.warmUp ?? 0), options.maxSeconds);
      else window.follow(clients);
      const sim = simOf(world, clients, this.settings, duration);
      this.self = 0;
      this.clock = 0;
      world.handle(NO_NODE, { fire: () => start(sim, world.model.setup(sim as never)) });
      if (clients === null) window.countInitial();
    }

    protected override fireDue(due: Due): void {
      if (this.now > this.window.nextMark) this.window.passMark();
      super.fireDue(due);
    }

    protected override beginMeasuring(): void {
      super.beginMeasuring();
      this.window.open();
    }

    protected override handleWindowEvent(slot: number): void {
      super.handleWindowEvent(slot);
      this.clock = this.now;
      if (this.clients?.windowEnd) this.window.close();
    }

    protected override checkHealth(): void {
      super.checkHealth();
      if (
        this.clients === null &&
        this.options.maxSeconds === Number.POSITIVE_INFINITY &&
        this.events > MAX_UNBOUNDED_EVENTS
      )
        throw new DomainError(
          `${this.protocol.name}: processes still run after ${MAX_UNBOUNDED_EVENTS} events, at ${this.now.toPrecision(4)} s; give the settings a duration, or call sim.stop()`,
        );
    }

    report(): ProcessReport {
      const { world, clients, window } = this;
      // Timeouts that were withdrawn do not lengthen a run.
      if (clients === null) this.now = window.hasLasted ? window.horizon : world.scheduler.lastActive;
      this.clock = this.now;
      world.countLasting();
      const isOver = this.queue.size === 0 && this.nextArrival === Number.POSITIVE_INFINITY;
      return { ...window.report(), ...findingsOf(world, clients, this.now, isOver) };
    }
  };

function simOf(
  world: World,
  clients: Clients | null,
  settings: TimedEngine["settings"],
  duration: number | null,
): Sim<object> {
  world.isOpenEnded = clients !== null || Number.isFinite(duration);
  sites.areWanted = world.scheduler.tracer?.locate !== undefined;
  return new Sim(world, world.model.settingsOf(settings, Number.isFinite(duration) ? duration : null));
}

/** Returns what the processes left behind at the end of a run. */
function findingsOf(world: World, clients: Clients | null, now: number, isOver: boolean) {
  const { scripts, count, findings, tracer } = world.scheduler;
  // The user's code may have caught this error.
  if (world.unplanned !== null) throw world.unplanned;
  scripts.check(count === 0 ? now : now / 2);
  const breakdown = tracer?.finish(clients?.measuredSent ?? 0);
  const stuck = stuckIn(world, isOver, clients?.isCut === true);
  const leak = stuck === undefined && leakIn(world);
  if (leak) findings.set("leaked-slot", leak);
  const isUnknown = clients !== null && !world.model.canFail && !world.hasFailures;
  return {
    holds: { ...world.holds },
    ...(stuck && { stuck }),
    ...(findings.size > 0 && { findings: Object.fromEntries(findings) }),
    ...(isUnknown && Object.keys(world.setbacks).length > 0 && { setbacks: world.setbacks }),
    ...(breakdown && { breakdown }),
  };
}

/** Uses the value that a setup returns: its own process, or its results. */
function start(sim: Sim<object>, returned: unknown): void {
  if (returned instanceof Promise) returned.catch(() => {});
  if (returned instanceof Promise || Symbol.asyncIterator in Object(returned))
    throw new ProcessMistake(`a simulation ${ASYNC_ADVICE}`);
  if (Object(returned)[Symbol.toStringTag] === "Generator")
    sim.spawn(function* () {
      start(sim, yield* returned as Process<unknown>);
    });
  else if (returned?.constructor?.name === "Object")
    for (const [name, value] of Object.entries(returned)) sim.result(name, value);
}

const layered = new Map<Engine, Engine>();

/** Returns the engine class that also runs processes. */
export function withProcesses(Base: Engine): Engine {
  const Layered = layered.get(Base) ?? withWindow(withEvents(withHeldCores(Base)));
  layered.set(Base, Layered);
  return Layered;
}
