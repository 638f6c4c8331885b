/**
 * Evaluates causal graphs with random delays, for a Poisson stream of requests. No handler runs.
 *
 * Requests affect each other through in-order links and group commit. On a CPU or NIC, a request waits only for
 * its own messages, because the fitted wait covers the rest.
 */
import { EventQueue } from "../../core/collections/event-queue.ts";
import { type Distribution, distributionFrom } from "../../core/distributions.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { placeOf } from "../../simulation/timed/clients/clients.ts";
import { ContinuousDelays } from "../../simulation/timed/network/continuous-delays.ts";
import { type SlowDelays, slowDelays } from "../../simulation/timed/network/slow-delays.ts";
import { type Graph, type Graphs, graphsOf } from "./graph.ts";
import { type ActionCost, costsOf, kindsOf, type Machine, machinesOf } from "./machines.ts";
import { quickStream } from "./replay.ts";

export const STATISTICS = ["mean", "p50", "p99"] as const;
export type Statistic = (typeof STATISTICS)[number];
/** Latencies in seconds. All are infinite if some requests get no reply without a timeout. */
export type Latencies = Readonly<Record<Statistic, number>>;

export interface Prediction {
  readonly commit: Latencies;
  readonly client: Latencies;
  /** Returns the client latency of some of the workload's client groups, by index. */
  of(clients: readonly number[]): Latencies;
}

/** The requests of one client group that follow one graph. */
interface Route {
  readonly group: number;
  readonly site: number;
  readonly colocated: number;
  readonly share: number;
  readonly graph: Graph;
  readonly costs: readonly ActionCost[];
  /** The steps that wait for each step. */
  readonly next: readonly (readonly number[])[];
  readonly softwareDelay: Distribution | undefined;
}

interface Request {
  readonly id: number;
  readonly route: Route;
  readonly sent: number;
  readonly reached: number;
  readonly missing: number[];
  /** The times until which this request occupies each node's CPU and NIC. */
  readonly cpu: number[];
  readonly nic: number[];
  /** The latencies of the replies so far, in ascending order. */
  readonly replies: number[];
  commit: number;
  client: number;
}

function routesOf(system: SystemSpec, workload: WorkloadSpec, graphs: Graphs): Route[] {
  return workload.clients.flatMap(({ at, share }, group) => {
    const { site, colocated, target } = placeOf(system, at, protocolNamed(system.protocol).entry);
    return kindsOf(workload).flatMap(([kind, fraction]) =>
      graphs(target, kind).map((graph) => {
        const { steps, actions } = graph;
        const next = steps.map((): number[] => []);
        for (const step of [...steps.keys()].sort((a, b) => steps[a].action - steps[b].action))
          for (const earlier of steps[step].after) next[earlier].push(step);
        const costs = actions.map(costsOf(system, workload, kind, colocated !== target));
        const delay = (kind === "read" && system.cpu.readDelay) || system.cpu.requestDelay;
        const timing = { graph, costs, next, softwareDelay: delay && distributionFrom(delay) };
        return { group, site, colocated, share: share * fraction * graph.share, ...timing };
      }),
    );
  });
}

/** Seconds between requests if the workload has no rate. */
const IDLE_GAP = 1000;
/** An event's number is its request's ID times this, plus its step. */
const MAX_STEPS = 2 ** 14;
const MAX_EVENTS = 2e6;

class Sampler {
  readonly requests: Request[] = [];
  private readonly queue = new EventQueue();
  private readonly random = quickStream(1);
  private readonly machines: readonly Machine[];
  private readonly network: SystemSpec["network"];
  private readonly links: Distribution[][];
  private readonly softwareDelay: Distribution | undefined;
  private readonly continuous: ContinuousDelays | null;
  private readonly slow: SlowDelays | null;
  private readonly lastArrival: Float64Array[];
  /** Each disk's latest write, which later records can join until it starts. */
  private readonly disks: { fsync: Distribution | null; start: number; end: number }[];

  constructor(system: SystemSpec, groups: number) {
    this.machines = machinesOf(system);
    this.network = system.network;
    this.links = system.network.oneWay.map((row) => row.map((link) => distributionFrom(link)));
    this.softwareDelay = system.cpu.delay && distributionFrom(system.cpu.delay);
    this.continuous = system.network.jitterMode ? new ContinuousDelays(this.random) : null;
    const length = this.machines.length + groups;
    this.slow = slowDelays(system.network, length, this.random);
    this.lastArrival = Array.from({ length }, () => new Float64Array(length));
    this.disks = this.machines.map(({ disk }) => ({
      fsync: disk && distributionFrom(disk.fsync),
      start: -1,
      end: 0,
    }));
  }

  run(routes: readonly Route[], rate: number, count: number): void {
    const { random, machines } = this;
    for (let id = 0, sent = 0; id < count; id++) {
      sent += rate > 0 ? -Math.log(1 - random.uniform()) / rate : IDLE_GAP;
      this.advance(sent);
      let index = 0;
      for (let left = random.uniform(); index < routes.length - 1 && left >= routes[index].share; index++)
        left -= routes[index].share;
      // The last requests cover every route, however rare it is.
      const route = routes[count - 1 - id] ?? routes[index];
      const { at } = route.graph.actions[0];
      const arrived =
        route.colocated === at
          ? sent
          : this.travel(route, machines.length + route.group, at, sent + route.costs[0].transfer);
      const reached = arrived + (route.softwareDelay?.sample(random) ?? 0);
      const missing = route.graph.steps.map(({ needed }) => needed);
      const cpu = machines.map(() => sent);
      const nic = machines.map(() => sent);
      this.requests.push({
        id,
        route,
        sent,
        reached,
        missing,
        cpu,
        nic,
        replies: [],
        commit: Infinity,
        client: Infinity,
      });
      this.queue.push(reached, id * MAX_STEPS);
    }
    this.advance(Infinity);
  }

  private advance(until: number): void {
    const { queue } = this;
    while (queue.size > 0 && queue.peekTime() <= until) {
      const time = queue.peekTime();
      const event = queue.pop();
      const request = this.requests[Math.floor(event / MAX_STEPS)];
      const { graph, costs } = request.route;
      const { action } = graph.steps[event % MAX_STEPS];
      const { at } = graph.actions[action];
      const { isDown, cpu } = this.machines[at];
      if (isDown) continue;
      request.cpu[at] = Math.max(time, cpu.cores > 1 ? 0 : request.cpu[at]) + costs[action].after;
      this.complete(request, event % MAX_STEPS, time);
    }
  }

  /** Returns a message's arrival time. Client groups are numbered after the nodes. */
  private travel({ site }: Route, from: number, to: number, time: number): number {
    const { placement, order } = this.network;
    const link = this.links[placement[from] ?? site][placement[to] ?? site];
    const drawn = this.slow?.delayAt(from, to, time, link) ?? link.sample(this.random);
    const key = from * this.lastArrival.length + to;
    const arrival = time + (this.continuous?.delayAt(key, time, drawn, link) ?? drawn);
    if (order === "datagram") return arrival;
    this.lastArrival[from][to] = Math.max(arrival, this.lastArrival[from][to]);
    return this.lastArrival[from][to];
  }

  private write(node: number, time: number, transfer: number): number {
    const disk = this.disks[node];
    const { diskFactor, disk: spec } = this.machines[node];
    if (time >= disk.start || spec?.groupCommit === false) {
      disk.start = Math.max(time, disk.end);
      disk.end = disk.start + diskFactor * (disk.fsync?.sample(this.random) ?? 0);
    }
    return disk.end + diskFactor * transfer;
  }

  private complete(request: Request, done: number, now: number): void {
    const { route, cpu, nic } = request;
    for (const step of route.next[done]) {
      if (--request.missing[step] !== 0) continue;
      const { action } = route.graph.steps[step];
      if (action < 0) {
        this.complete(request, step, now);
        continue;
      }
      const { kind, from, at } = route.graph.actions[action];
      const { before, transfer } = route.costs[action];
      const time = Math.max(now, cpu[from]) + before;
      const event = request.id * MAX_STEPS + step;
      cpu[from] = time;
      if (kind === "work") this.queue.push(time + transfer, event);
      else if (kind === "disk") this.queue.push(this.write(at, time, transfer), event);
      else if (kind === "send") {
        nic[from] = Math.max(nic[from], time) + transfer;
        this.queue.push(
          this.travel(route, from, at, nic[from] + (this.softwareDelay?.sample(this.random) ?? 0)),
          event,
        );
      } else if (route.graph.replies.includes(step)) {
        const left = Math.max(nic[from], time) + transfer;
        const seen = route.colocated === at ? time : this.travel(route, at, cpu.length + route.group, left);
        if (step === route.graph.reply) request.commit = time - request.reached;
        request.replies.push(seen - request.sent);
        request.replies.sort((a, b) => a - b);
        request.client = request.replies[route.graph.needed - 1] ?? Infinity;
      }
    }
  }
}

/** Summarizes latencies. Each route has its exact weight, however often it was drawn. */
function summarize(requests: readonly Request[], metric: "commit" | "client"): Latencies {
  const counts = new Map<Route, number>();
  for (const { route } of requests) counts.set(route, (counts.get(route) ?? 0) + 1);
  const total = [...counts.keys()].reduce((sum, { share }) => sum + share, 0);
  let mean = 0;
  let p50 = 0;
  let p99 = 0;
  let below = 0;
  for (const { route, time } of requests
    .map((one) => ({ route: one.route, time: one[metric] }))
    .sort((a, b) => a.time - b.time)) {
    const weight = route.share / total / (counts.get(route) as number);
    if (below < 0.5) p50 = time;
    if (below < 0.99) p99 = time;
    mean += weight * time;
    below += weight;
  }
  return Number.isFinite(mean) ? { mean, p50, p99 } : { mean: Infinity, p50: Infinity, p99: Infinity };
}

/** Whether the delay of any link or disk is random. */
export const hasRandomDelays = (system: SystemSpec): boolean =>
  [
    ...system.network.oneWay.flat(),
    system.cpu.delay,
    ...machinesOf(system).map(({ disk }) => disk?.fsync),
  ].some((spec) => spec !== undefined && distributionFrom(spec).variance > 0);

/**
 * Predicts the latencies of a system, without the waits for CPUs and NICs that other requests cause.
 *
 * @param most the most requests to sample. Their random numbers are the same in every call.
 * @throws NoStructure if the graphs cannot be learned
 */
export function predict(
  system: SystemSpec,
  workload: WorkloadSpec,
  graphs: Graphs = graphsOf(system, workload),
  most: number = hasRandomDelays(system) ? 100_000 : 3000,
): Prediction {
  const routes = routesOf(system, workload, graphs).filter(({ share }) => share > 0);
  const count = Math.min(most, Math.ceil(MAX_EVENTS / routes[0].graph.steps.length));
  const sampler = new Sampler(system, workload.clients.length);
  sampler.run(routes, "rate" in workload.arrivals ? workload.arrivals.rate : 0, count + routes.length);
  const measured = sampler.requests.slice(count / 10);
  return {
    commit: summarize(measured, "commit"),
    client: summarize(measured, "client"),
    of: (clients) =>
      summarize(
        measured.filter(({ route }) => clients.includes(route.group)),
        "client",
      ),
  };
}
