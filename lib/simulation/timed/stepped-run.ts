/** A run that its caller advances step by step, so that the load can depend on the state of the system. */
import type { Counts } from "../custom-metrics.ts";
import type { AnyProtocol } from "../protocol.ts";
import type { ArrivalProcess } from "./clients/arrivals.ts";
import type { Clients } from "./clients/clients.ts";
import type { TimedEngine } from "./engine.ts";

/** Maximum time to wait for the protocol to become ready, in virtual seconds. */
const LONGEST_START = 600;

/** The work that one node has done since the start of a run. Times are in seconds. */
export type NodeUsage = {
  readonly cpu: number;
  readonly worker: number;
  readonly egress: number;
  readonly ingress: number;
  /** Time spent transferring bytes to the disk, without the fsyncs. */
  readonly disk: number;
  readonly syncs: number;
};

export class SteppedRun {
  /** Virtual seconds since the start of the run. */
  now = 0;
  private readonly engine: TimedEngine;
  private readonly protocol: AnyProtocol;
  private readonly clients: Clients;

  /**
   * Stops the arrivals, and advances until the protocol is ready for clients, for example after its first election.
   *
   * @param engine an engine that has run until time 0
   */
  constructor(engine: TimedEngine, protocol: AnyProtocol, clients: Clients) {
    this.engine = engine;
    this.protocol = protocol;
    this.clients = clients;
    this.setArrivals(null);
    this.advance(0);
    while (!protocol.ready(engine.states) && this.now < LONGEST_START) this.advance(this.now + 1);
  }

  /** Handles all events up to `time`. */
  advance(time: number): void {
    this.engine.resume(time);
    this.now = time;
  }

  /** Replaces the arrival process from now on. Null stops the arrivals. */
  setArrivals(arrivals: ArrivalProcess | null): void {
    this.engine.replaceArrivals(arrivals);
  }

  /** Replaces the choice of each open request's location, which is an index into the workload's clients. */
  setPlaces(next: () => number): void {
    this.clients.source.drawPlace = next;
  }

  /** Turns the next requests into one write of each key. */
  writeKeys(keys: number): void {
    const { source } = this.clients;
    const draw = source.draw.bind(source);
    let key = 0;
    source.draw = (...given) =>
      key < keys ? { ...draw(...given), kind: "write", key: key++ } : draw(...given);
  }

  /** Number of requests that clients have sent. */
  get issued(): number {
    return this.clients.issued;
  }

  /** Bytes sent between each pair of sites, as a row-major matrix. Empty unless traffic has a price. */
  get carried(): readonly number[] {
    return Array.from(this.engine.network.traffic?.bySites ?? []);
  }

  /** Number of messages that nodes have sent to each other. */
  get sent(): number {
    return this.engine.sent;
  }

  /** Returns the work of each node, including work that it has accepted but not yet finished. */
  usage(): NodeUsage[] {
    const { states, cpuBusy, workBusy, network, disks } = this.engine;
    return states.map((_, node) => ({
      cpu: cpuBusy[node],
      worker: workBusy[node],
      egress: network.sentUntil(Number.POSITIVE_INFINITY, node, 0, 0),
      ingress: network.ingressBusy[node],
      disk: disks[node]?.transferredBy(Number.POSITIVE_INFINITY) ?? 0,
      syncs: disks[node]?.writes ?? 0,
    }));
  }

  /** Returns each node's counters. They may be live objects that the next step modifies. */
  counts(): Counts[] {
    const { now, engine, protocol } = this;
    const at = { now, wallTime: now, upFor: () => now, settings: engine.settings };
    return engine.states.map((state) => protocol.counts?.(state, at) ?? {});
  }

  /** Returns the total number of entries in all nodes' caches. */
  cachedEntries(): number {
    return this.engine.states.reduce((sum, state) => sum + (this.protocol.cachedEntries?.(state) ?? 0), 0);
  }

  /**
   * Estimates the number of jobs in the system, including queued work whose client has timed out.
   *
   * @param rate requests per second, used to convert CPU and link backlogs from seconds to jobs
   */
  backlog(rate: number): number {
    const { now, engine, protocol } = this;
    const { states, cores, cpuFree, network } = engine;
    let waiting = 0;
    let bookedUntil = now;
    for (let node = 0; node < states.length; node++) {
      for (const resource of protocol.resources?.(states[node], now) ?? []) waiting += resource.waiting;
      waiting += cores?.waitingAt(node) ?? 0;
      bookedUntil = Math.max(bookedUntil, cpuFree[node], network.egressFree[node], network.ingressFree[node]);
    }
    for (const { free } of network.siteLinks?.links.values() ?? []) bookedUntil = Math.max(bookedUntil, free);
    const unfinished = Object.values(engine.observations?.unfinished ?? {});
    return Math.max(this.clients.inFlight, waiting, Math.floor((bookedUntil - now) * rate), ...unfinished);
  }
}
