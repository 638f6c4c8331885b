/**
 * Turns a deployment into the layers of a layered queueing network. Workers, cores, connection pools, and
 * sockets each become a layer, which a request holds while it visits the layers below.
 *
 * A layer's holding time without any queueing follows from the steps. Its mean gives the fraction of the call
 * time that parallel steps hide, and its variance gives the variability of the layer's queue.
 */
import { DomainError } from "../../core/errors.ts";
import { normalCdf } from "../../core/math/special.ts";
import {
  memoized,
  type ServiceCall,
  type ServiceGraph,
  type ServiceStep,
  type Steps,
} from "../../core/services/graph.ts";

/** The number of workers that stands for no limit. */
export const UNLIMITED_WORKERS = 1e6;
/** Stands for constant holding times, because a variability of 0 means "not given". */
const LEAST_VARIABILITY = 1e-9;

interface Moments {
  readonly mean: number;
  readonly variance: number;
}

/** A layer and its totals per client request. */
export interface DeploymentLayer {
  /** Such as "worker pool of stock". */
  readonly resource: string;
  readonly workers: number;
  readonly servers: number;
  visits: number;
  /** Seconds outside any lower layer, and the first two moments of the holding time without queueing. */
  own: number;
  held: number;
  heldSquared: number;
  /** The change in the queue's variability that processor sharing or round robin causes. */
  readonly variability: (ofHolding: number) => number;
  readonly calls: Map<DeploymentLayer, number>;
  /** For each layer above, the most requests that one slot per server of that layer can have at one server here. */
  readonly sources: Map<DeploymentLayer, number>;
}

/** The layer that a request holds, and the most steps that the request runs at once while it does. */
interface Holder {
  readonly layer: DeploymentLayer;
  readonly width: number;
}

const holding = (layer: DeploymentLayer): Holder => ({ layer, width: 1 });
const widened = ({ layer, width }: Holder, by: number): Holder => ({ layer, width: width * by });

const NONE: Moments = { mean: 0, variance: 0 };
const plus = (a: Moments, b: Moments): Moments => ({
  mean: a.mean + b.mean,
  variance: a.variance + b.variance,
});

/** Approximates the maximum of two independent times by treating them as normal (Clark 1961). */
function later(a: Moments, b: Moments): Moments {
  const spread = Math.sqrt(a.variance + b.variance);
  if (spread === 0 || a.mean === 0 || b.mean === 0) return a.mean > b.mean ? a : b;
  const z = (a.mean - b.mean) / spread;
  const p = normalCdf(z);
  const edge = (spread * Math.exp((-z * z) / 2)) / Math.sqrt(2 * Math.PI);
  const mean = p * a.mean + (1 - p) * b.mean + edge;
  const square =
    p * (a.variance + a.mean ** 2) + (1 - p) * (b.variance + b.mean ** 2) + (a.mean + b.mean) * edge;
  return { mean, variance: Math.max(0, square - mean ** 2) };
}

function mixed(parts: readonly (readonly [probability: number, time: Moments])[]): Moments {
  const mean = parts.reduce((sum, [p, one]) => sum + p * one.mean, 0);
  return {
    mean,
    variance: parts.reduce((sum, [p, one]) => sum + p * (one.variance + (one.mean - mean) ** 2), 0),
  };
}

/** Returns the most lists of steps that a step runs at once. */
function lanesOf(step: ServiceStep): number {
  if (step.kind === "parallel") return step.blocks.length;
  return step.kind === "repeat" && step.fanOut ? step.counts.reduce((a, b) => Math.max(a, b), 1) : 1;
}

class LayerBuilder {
  readonly layers = new Map<string, DeploymentLayer>();
  private readonly graph: ServiceGraph;
  private readonly roundTrip: number;
  private readonly clients = holding(this.layer("clients", Number.POSITIVE_INFINITY, 1));
  /** Passes through each called list of steps per client request. */
  private readonly passes = new Map<Steps, number>();
  private readonly times = new Map<Steps, Moments>();

  constructor(graph: ServiceGraph, roundTrip: number) {
    this.graph = graph;
    this.roundTrip = roundTrip;
    const calleesFirst = new Map<Steps, number>();
    const inSteps = (steps: Steps): void => {
      for (const step of steps)
        if ("calls" in step) step.calls.forEach(order);
        else if ("blocks" in step) for (const block of step.blocks) inSteps(block.steps);
    };
    const order = ({ to, steps }: ServiceCall): void => {
      if (calleesFirst.has(steps)) return;
      inSteps(steps);
      calleesFirst.set(steps, to);
    };
    for (const { call, share } of graph.entries) {
      order(call);
      this.visit(null, this.clients.layer, share, this.callTime(call));
      this.addCall(this.clients, null, call, share);
    }
    for (const [steps, to] of [...calleesFirst].reverse())
      this.addSteps(holding(this.workersOf(to)), to, steps, this.passes.get(steps) ?? 0);
  }

  private layer(
    resource: string,
    limit: number,
    servers: number,
    variability = (ofHolding: number): number => ofHolding,
  ): DeploymentLayer {
    const workers = Math.min(UNLIMITED_WORKERS, limit);
    const empty = { visits: 0, own: 0, held: 0, heldSquared: 0, calls: new Map(), sources: new Map() };
    const layer = this.layers.get(resource) ?? { resource, workers, servers, variability, ...empty };
    this.layers.set(resource, layer);
    return layer;
  }

  private readonly workersOf = memoized((index: number): DeploymentLayer => {
    const { services } = this.graph;
    const { name, workers, servers, async: isAsync, policy } = services[index];
    const callers = services.reduce(
      (sum, one) => sum + (one.calls.some(({ to }) => to === index) ? one.servers : 0),
      0,
    );
    // Round robin makes one caller's arrivals at a replica Erlang. Each further caller weakens that effect.
    const smoothing = policy === "random" ? 0 : (1 - 1 / servers) / Math.max(1, callers);
    const limit = isAsync ? Number.POSITIVE_INFINITY : workers;
    return this.layer(
      `${isAsync ? "requests" : "worker pool"} of ${name}`,
      limit,
      servers,
      (scv) => scv - smoothing,
    );
  });

  /** @param senders the number of servers of `from` that can send to one server of `to` */
  private visit(from: Holder | null, to: DeploymentLayer, times: number, time: Moments, senders = 1): Holder {
    if (from !== null && times > 0) {
      const { layer, width } = from;
      layer.calls.set(to, (layer.calls.get(to) ?? 0) + times);
      to.sources.set(layer, Math.max(to.sources.get(layer) ?? 0, width * senders));
    }
    to.visits += times;
    to.held += times * time.mean;
    to.heldSquared += times * (time.variance + time.mean ** 2);
    return holding(to);
  }

  private addCall(from: Holder, caller: number | null, call: ServiceCall, times: number): void {
    const { services } = this.graph;
    const time = this.callTime(call);
    let holder = from;
    if (caller !== null) {
      const { name, servers, pools, sockets } = services[caller];
      const route = `from ${name} to ${services[call.to].name}`;
      const pool = Number.isFinite(call.pool) ? call.pool : call.isHeld ? undefined : pools.get(call.to);
      const socket = sockets.get(call.to);
      if (pool !== undefined)
        holder = this.visit(holder, this.layer(`connection pool ${route}`, pool, servers), times, time);
      if (socket !== undefined)
        holder = this.visit(
          holder,
          this.layer(`socket pool ${route}`, socket, servers * services[call.to].servers),
          times,
          time,
        );
    }
    holder.layer.own += times * (this.roundTrip + (call.delay?.mean ?? 0));
    const senders = caller === null ? 1 : services[caller].servers;
    this.visit(holder, this.workersOf(call.to), times, this.stepsTime(call.to, call.steps), senders);
    this.passes.set(call.steps, (this.passes.get(call.steps) ?? 0) + times);
  }

  private addSteps(holder: Holder, index: number, steps: Steps, times: number): void {
    const { services } = this.graph;
    const { name, servers, pools } = services[index];
    for (const step of steps) {
      if ("calls" in step)
        for (const call of step.calls) this.addCall(widened(holder, step.calls.length), index, call, times);
      else if ("time" in step) {
        const time = this.stepTime(index, step);
        const cores = step.kind === "work" ? this.coresOf(index) : null;
        (cores === null ? holder : this.visit(holder, cores, times, time)).layer.own += times * time.mean;
      } else if (step.kind === "hold" && pools.has(step.to)) {
        const pool = this.layer(
          `connection pool from ${name} to ${services[step.to].name}`,
          pools.get(step.to) as number,
          servers,
        );
        this.addSteps(
          this.visit(holder, pool, times, this.stepTime(index, step)),
          index,
          step.blocks[0].steps,
          times,
        );
      } else if (step.kind === "background") {
        // This layer has no holding time, so nothing above it waits for the steps.
        const detached = this.layer("background steps", Number.POSITIVE_INFINITY, 1);
        this.addSteps(this.visit(this.clients, detached, times, NONE), index, step.blocks[0].steps, times);
      } else if ("blocks" in step)
        for (const block of step.blocks)
          this.addSteps(widened(holder, lanesOf(step)), index, block.steps, times * block.times);
    }
  }

  /** Returns the layer that a service's work steps use, or null if a worker never waits for a core. */
  private coresOf(index: number): DeploymentLayer | null {
    const { name, cores, workers, servers, scheduling, async: isAsync } = this.graph.services[index];
    if (isAsync && workers <= cores) return this.layer(`worker pool of ${name}`, workers, servers);
    if (!Number.isFinite(cores)) return null;
    // Under processor sharing, the mean is that of exponential work, whatever the distribution.
    return this.layer(`CPU limit of ${name}`, Math.ceil(cores), servers, (scv) =>
      scheduling === "fifo" ? scv : 1,
    );
  }

  private callTime({ to, steps, delay }: ServiceCall): Moments {
    return plus(plus(this.stepsTime(to, steps), delay ?? NONE), { mean: this.roundTrip, variance: 0 });
  }

  private stepsTime(index: number, steps: Steps): Moments {
    const time =
      this.times.get(steps) ?? steps.reduce((sum, step) => plus(sum, this.stepTime(index, step)), NONE);
    this.times.set(steps, time);
    return time;
  }

  private stepTime(index: number, step: ServiceStep): Moments {
    if (step.kind === "cache" || step.kind === "queue" || step.kind === "background") return NONE;
    if ("calls" in step) return step.calls.map((call) => this.callTime(call)).reduce(later);
    if ("time" in step) {
      // A fraction of a core counts as a whole one that is slower.
      const { cores } = this.graph.services[index];
      const factor = step.kind === "work" && Number.isFinite(cores) ? Math.ceil(cores) / cores : 1;
      return { mean: factor * step.time.mean, variance: factor ** 2 * step.time.variance };
    }
    const times = step.blocks.map(({ steps }) => this.stepsTime(index, steps));
    if (step.kind === "oneOf") return mixed(step.blocks.map((block, i) => [block.times, times[i]]));
    if (step.kind !== "repeat") return times.reduce(later);
    const rounds = (count: number): Moments =>
      new Array<Moments>(count).fill(times[0]).reduce(step.fanOut ? later : plus, NONE);
    return mixed(step.counts.map((count) => [1 / step.counts.length, rounds(count)]));
  }
}

/** The inputs of `layeredServices`, apart from the arrival rate, and the layers that they describe. */
export interface LayeredInputs {
  readonly layers: readonly DeploymentLayer[];
  readonly inputs: Readonly<
    Record<
      "workTimes" | "workers" | "servers" | "waits" | "overlaps" | "variabilities" | "populations",
      number[]
    > & {
      calls: number[][];
      roundTrip: number;
    }
  >;
}

/**
 * Returns the layers of a deployment. The first is the clients.
 *
 * @throws DomainError if services call each other in a cycle
 */
export function deploymentLayers(graph: ServiceGraph, roundTrip: number): LayeredInputs {
  const layers = [...new LayerBuilder(graph, roundTrip).layers.values()].filter(({ visits }) => visits > 0);
  const isDone = new Map<DeploymentLayer, boolean>();
  const check = (layer: DeploymentLayer): void => {
    if (isDone.get(layer) === false)
      throw new DomainError(
        `layeredServices: calls must not form a cycle, got one through the ${layer.resource}`,
      );
    if (isDone.has(layer)) return;
    isDone.set(layer, false);
    for (const [below, times] of layer.calls) if (times > 0) check(below);
    isDone.set(layer, true);
  };
  check(layers[0]);
  const overlapOf = ({ calls, held, own }: DeploymentLayer): number => {
    const serial = [...calls].reduce(
      (sum, [to, times]) => sum + (times > 0 ? (times * to.held) / to.visits : 0),
      own,
    );
    return serial > 0 ? Math.min(1, Math.max(0, 1 - held / serial)) : 0;
  };
  const variabilityOf = ({ visits, held, heldSquared, variability }: DeploymentLayer): number =>
    Math.max(LEAST_VARIABILITY, held > 0 ? variability((visits * heldSquared) / held ** 2 - 1) : 0);
  const populationOf: (layer: DeploymentLayer) => number = memoized(({ sources }) => {
    const most = [...sources].reduce(
      (sum, [from, each]) => sum + each * Math.min(from.workers, populationOf(from)),
      0,
    );
    return sources.size === 0 ? UNLIMITED_WORKERS : Math.min(UNLIMITED_WORKERS, most);
  });
  const inputs = {
    workTimes: layers.map(({ own, visits }) => own / visits),
    workers: layers.map(({ workers }) => workers),
    servers: layers.map(({ servers }) => Math.min(UNLIMITED_WORKERS, servers)),
    waits: layers.map(() => 1),
    overlaps: layers.map(overlapOf),
    variabilities: layers.map(variabilityOf),
    populations: layers.map(populationOf),
    calls: layers.map(({ calls, visits }) => layers.map((to) => (calls.get(to) ?? 0) / visits)),
    roundTrip: 0,
  };
  return { layers, inputs };
}
