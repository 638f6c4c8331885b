/** Scores placements quickly, by evaluating causal graphs with mean delays and without queues. */
import { meanOf } from "../../core/distributions.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { placeOf } from "../../simulation/timed/clients/clients.ts";
import type { Graph, Graphs } from "./graph.ts";
import { type ActionCost, costsOf, kindsOf, machinesOf } from "./machines.ts";
import type { Statistic } from "./sampling.ts";

/** The site of each node, and the site that has failed, or -1. */
export interface Layout {
  readonly sites: readonly number[];
  readonly failed: number;
}

/** A step, with its duration apart from propagation. A quorum is at node -1. */
interface Term {
  readonly after: Int32Array;
  readonly needed: number;
  readonly from: number;
  readonly at: number;
  readonly fixed: number;
}

interface Path {
  readonly terms: readonly Term[];
  /** The steps that reply, of which the client waits for `needed`. */
  readonly replies: readonly number[];
  readonly needed: number;
  readonly share: number;
  /** When each step ends in the latest layout. */
  readonly times: Float64Array;
}

function termsOf(
  { steps, actions, replies }: Graph,
  costs: readonly ActionCost[],
  system: SystemSpec,
): Term[] {
  const machines = machinesOf(system);
  return steps.slice(0, Math.max(...replies) + 1).map(({ action, needed, after: earlier }) => {
    const after = Int32Array.from(earlier);
    if (action < 0) return { after, needed, from: -1, at: -1, fixed: 0 };
    const { kind, from, at } = actions[action];
    const delay = kind === "send" ? system.cpu.delay : kind === "disk" ? machines[at].disk?.fsync : undefined;
    // Every message of a broadcast gets the mean position in it, so that the receivers stay interchangeable.
    const burst = steps.filter((one) => one.after[0] === after[0] && actions[one.action]?.kind === kind);
    const sending = burst.reduce(
      (sum, one) => sum + costs[one.action].before + costs[one.action].transfer,
      0,
    );
    const fixed = (sending * (1 + 1 / burst.length)) / 2 + costs[action].after + (delay ? meanOf(delay) : 0);
    return { after, needed, from, at, fixed };
  });
}

/** Adds a time to the first `count` entries of an ascending list. */
function insert(sorted: Float64Array, count: number, time: number): void {
  let i = count;
  for (; i > 0 && sorted[i - 1] > time; i--) sorted[i] = sorted[i - 1];
  sorted[i] = time;
}

export class Scorer {
  /** Mean one-way delays between sites. */
  delays: readonly Float64Array[];
  /** Approximate number of operations in one call of `latency`. */
  readonly work: number;
  private readonly leader: number;
  private readonly elects: boolean;
  private readonly usesNearest: boolean;
  private readonly clients: readonly { readonly site: number; readonly share: number }[];
  /** The paths of requests, by entry node. */
  private readonly paths: Path[][];
  private readonly evaluatedAt: Int32Array;
  private calls = 0;
  private readonly sorted: Float64Array;
  private readonly values: Float64Array;
  private readonly weights: Float64Array;

  constructor(system: SystemSpec, workload: WorkloadSpec, graphs: Graphs) {
    const { entry, leads } = protocolNamed(system.protocol);
    const { oneWay, placement, sites } = system.network;
    this.delays = oneWay.map((row) => Float64Array.from(row, (link) => meanOf(link)));
    this.leader = placeOf(system, "leader", entry).target;
    this.elects = leads !== undefined;
    this.usesNearest = placeOf(system, sites[0], entry).home >= 0;
    this.clients = workload.clients.map(({ at, share }) => ({ site: sites.indexOf(at), share }));
    this.paths = placement.map((_, node) =>
      (this.usesNearest || node === this.leader ? kindsOf(workload) : []).flatMap(([kind, share]) =>
        graphs(node, kind).map((graph) => {
          const terms = termsOf(graph, graph.actions.map(costsOf(system, workload, kind, true)), system);
          const { replies, needed } = graph;
          return {
            terms,
            replies,
            needed,
            share: share * graph.share,
            times: new Float64Array(terms.length),
          };
        }),
      ),
    );
    const all = this.paths.flat();
    this.work = all
      .flatMap(({ terms }) => terms)
      .reduce((sum, { after }) => sum + after.length, all.length * (1 + this.clients.length));
    this.evaluatedAt = new Int32Array(placement.length);
    [this.sorted, this.values, this.weights] = [0, 1, 2].map(() => new Float64Array(this.work));
  }

  private evaluate({ terms, times }: Path, sites: readonly number[], failed: number): void {
    const { sorted, delays } = this;
    for (let step = 0; step < terms.length; step++) {
      const { after, needed, from, at, fixed } = terms[step];
      if (at >= 0) {
        const delay = sites[at] === failed ? Infinity : from === at ? 0 : delays[sites[from]][sites[at]];
        times[step] = (step === 0 ? 0 : times[after[0]]) + fixed + delay;
        continue;
      }
      for (let count = 0; count < after.length; count++) insert(sorted, count, times[after[count]]);
      times[step] = sorted[needed - 1];
    }
  }

  /** Returns when a client at a site has enough replies on a path that has been evaluated. */
  private repliedAt({ terms, times, replies, needed }: Path, sites: readonly number[], site: number): number {
    for (let count = 0; count < replies.length; count++) {
      const step = replies[count];
      insert(this.sorted, count, times[step] + this.delays[sites[terms[step].at]][site]);
    }
    return this.sorted[needed - 1];
  }

  /** Returns a statistic of the latency over all clients. It is infinite if any of them needs a timeout. */
  latency(sites: readonly number[], failed: number, statistic: Statistic): number {
    const { delays, values, weights, clients } = this;
    const call = ++this.calls;
    let count = 0;
    let mean = 0;
    for (let client = 0; client < clients.length; client++) {
      const { site, share } = clients[client];
      const row = delays[site];
      let entry = this.usesNearest ? 0 : this.leader;
      for (let node = 1; this.usesNearest && node < sites.length; node++)
        if (sites[entry] === failed || (sites[node] !== failed && row[sites[node]] < row[sites[entry]]))
          entry = node;
      const paths = this.paths[entry];
      for (let i = 0; i < paths.length; i++, count++) {
        const path = paths[i];
        if (this.evaluatedAt[entry] !== call) this.evaluate(path, sites, failed);
        values[count] = row[sites[entry]] + this.repliedAt(path, sites, site);
        weights[count] = share * path.share;
        mean += values[count] * weights[count];
      }
      this.evaluatedAt[entry] = call;
    }
    if (statistic === "mean" || mean === Infinity) return mean;
    for (let above = statistic === "p50" ? 0.5 : 0.01; ;) {
      let highest = 0;
      for (let i = 1; i < count; i++) if (values[i] > values[highest]) highest = i;
      above -= weights[highest];
      // If the quantile falls between two sites, a run may give either latency. Assume the higher one.
      if (above < 1e-9) return values[highest];
      values[highest] = -1;
    }
  }

  /** Returns the worst latency after a site fails. If it held the leader, any other node may be elected. */
  afterFailure(
    before: readonly number[],
    failed: number,
    statistic: Statistic,
  ): Layout & { readonly latency: number } {
    const { leader } = this;
    let worst = { sites: before, failed, latency: -1 };
    for (let heir = 0; this.elects && before[leader] === failed && heir < before.length; heir++) {
      if (before[heir] === failed) continue;
      const sites = swapped(before, leader, heir);
      const latency = this.latency(sites, failed, statistic);
      if (latency > worst.latency) worst = { sites, failed, latency };
    }
    if (worst.latency < 0) worst.latency = this.latency(before, failed, statistic);
    return worst;
  }
}

export function swapped(sites: readonly number[], a: number, b: number): number[] {
  const result = sites.slice();
  result[a] = sites[b];
  result[b] = sites[a];
  return result;
}
