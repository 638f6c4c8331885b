/** Searches the assignments of nodes to sites for the lowest latency. */
import { quickStream } from "./replay.ts";
import type { Statistic } from "./sampling.ts";
import { type Layout, type Scorer, swapped } from "./scoring.ts";

export interface Goal {
  readonly servers: number;
  /** Number of further nodes without data. They join the first server's site. */
  readonly masters: number;
  readonly allowed: readonly number[];
  readonly required: readonly number[];
  readonly minRegions: number;
  readonly statistic: Statistic;
  /** Whether to minimize the latency after the worst failure of one site. */
  readonly survives: boolean;
}

export interface Candidate {
  readonly sites: readonly number[];
  /** The worst failure after which requests still get replies, or null. */
  readonly worst: Layout | null;
  /** The sites after whose failure requests need a timeout. */
  readonly critical: readonly number[];
  /**
   * The criteria, most important first: the fraction of critical sites, the worst latency, the latency without
   * failures, the mean without failures, and the total distance between nodes.
   */
  readonly score: readonly number[];
}

export interface Found {
  /** The best candidates with distinct latencies, in order. */
  readonly best: readonly Candidate[];
  readonly evaluated: number;
  readonly exhaustive: boolean;
}

const KEPT = 16;
/** The most work for an exhaustive search, in the unit of `Scorer.work`. It takes a few seconds. */
const MAX_WORK = 2e8;
const MAX_RESTARTS = 200;
const SYMMETRY_TESTS = 200;
/** Latencies that differ by fewer seconds than this are equal. */
const TIE = 1e-7;
/** Nodes have the same role if swapping them changes the latency by no more than the CPU time of a few messages. */
const SAME_ROLE = 5e-5;

export function compareScores(a: readonly number[], b: readonly number[], criteria = a.length): number {
  for (let i = 0; i < criteria; i++) if (Math.abs(a[i] - b[i]) > TIE) return a[i] - b[i];
  return 0;
}

export class PlacementSearch {
  private readonly scorer: Scorer;
  private readonly goal: Goal;
  private readonly random = quickStream(1);
  private best: Candidate[] = [];
  private evaluated = 0;

  constructor(scorer: Scorer, goal: Goal) {
    this.scorer = scorer;
    this.goal = goal;
  }

  /** @param pause called regularly, so that the caller can cancel the search */
  async run(pause: () => Promise<void>, maxWork = MAX_WORK): Promise<Found> {
    const { servers, allowed, required, minRegions } = this.goal;
    const twins = this.twins();
    const ranks: number[] = [];
    const limit = maxWork / this.scorer.work;
    let count = 1;
    for (const [node, twin] of twins.entries()) {
      ranks[node] = 1 + (ranks[twin] ?? 0);
      const free = node < required.length ? servers - node : allowed.length - node;
      count *= (minRegions === servers ? free : allowed.length + ranks[node] - 1) / ranks[node];
    }
    const exhaustive = count <= limit;
    for (const site of exhaustive ? allowed : []) {
      this.enumerate([site], twins, 1, required.length - Number(required.includes(site)));
      await pause();
    }
    for (let start = 0; !exhaustive && start < MAX_RESTARTS && this.evaluated <= limit / servers; start++) {
      this.descend();
      await pause();
    }
    return { best: this.best, evaluated: this.evaluated, exhaustive };
  }

  private withMasters(servers: readonly number[]): number[] {
    const sites = servers.slice();
    for (let i = 0; i < this.goal.masters; i++) sites.push(servers[0]);
    return sites;
  }

  /** Returns, for each node, the closest earlier node with the same role, or -1. Random networks reveal roles. */
  private twins(): number[] {
    const { scorer, random } = this;
    const real = scorer.delays;
    const sites = Array.from({ length: this.goal.servers }, (_, node) => real.length + node);
    const length = real.length + sites.length;
    const alike = sites.map((_, node) => [...sites.keys()].slice(0, node));
    const latency = (at: readonly number[]): number => scorer.latency(this.withMasters(at), -1, "mean");
    for (let test = 0; test < SYMMETRY_TESTS; test++) {
      scorer.delays = Array.from({ length }, () => new Float64Array(length).map(() => random.uniform() ** 3));
      const usual = latency(sites);
      for (const [a, others] of alike.entries())
        alike[a] = others.filter((b) => Math.abs(latency(swapped(sites, a, b)) - usual) < SAME_ROLE);
    }
    scorer.delays = real;
    return alike.map((others) => others.at(-1) ?? -1);
  }

  /** Completes a placement that uses `regions` sites and lacks `missing` required ones, in every possible way. */
  private enumerate(sites: number[], twins: readonly number[], regions: number, missing: number): void {
    const { servers, allowed, required, minRegions } = this.goal;
    const left = servers - sites.length;
    if (left < missing || regions + left < minRegions) return;
    if (left === 0) return void this.consider(sites, this.best.at(KEPT - 1));
    const twin = twins[sites.length];
    for (const site of allowed) {
      if (twin >= 0 && site < sites[twin]) continue;
      const added = sites.includes(site) ? 0 : 1;
      sites.push(site);
      this.enumerate(
        sites,
        twins,
        regions + added,
        missing > 0 && required.includes(site) ? missing - added : missing,
      );
      sites.pop();
    }
  }

  /** Improves a random placement by moving one node or swapping two, until neither helps. */
  private descend(): void {
    const { servers, allowed, required, minRegions } = this.goal;
    const order = allowed
      .map((site) => [required.includes(site) ? -1 : this.random.uniform(), site])
      .sort(([a], [b]) => a - b);
    let current = this.consider(
      Array.from({ length: servers }, (_, node) => order[node % order.length][1]),
    ) as Candidate;
    for (let previous: Candidate | null = null; previous !== current;) {
      previous = current;
      for (let node = 0; node < servers; node++) {
        const sites = current.sites.slice(0, servers);
        const moves = allowed.map((site) => sites.map((old, i) => (i === node ? site : old)));
        for (const next of [...moves, ...sites.map((_, other) => swapped(sites, node, other))])
          if (new Set(next).size >= minRegions && required.every((site) => next.includes(site)))
            current = this.consider(next, current) ?? current;
      }
    }
  }

  /** Scores a placement, and keeps it if it is among the best. Returns null unless it beats `rival`. */
  private consider(servers: readonly number[], rival?: Candidate): Candidate | null {
    const { scorer } = this;
    const { statistic, survives } = this.goal;
    const sites = this.withMasters(servers);
    const healthy = scorer.latency(sites, -1, statistic);
    const bound = rival?.score[0] === 0 ? rival.score[1] + TIE : Infinity;
    this.evaluated++;
    if (healthy > bound) return null;
    const regions = survives ? sites.filter((site, node) => sites.indexOf(site) === node) : [];
    const critical: number[] = [];
    let worst: ReturnType<Scorer["afterFailure"]> | null = null;
    for (const site of regions) {
      const after = scorer.afterFailure(sites, site, statistic);
      if (after.latency > bound) return null;
      if (after.latency === Infinity) critical.push(site);
      else if (worst === null || after.latency > worst.latency) worst = after;
    }
    const score = [critical.length / (regions.length || 1), Math.max(healthy, worst?.latency ?? 0), healthy];
    if (rival !== undefined && compareScores(score, rival.score) > 0) return null;
    let distance = 0;
    for (const from of sites) for (const to of sites) distance += scorer.delays[from][to];
    score.push(scorer.latency(sites, -1, "mean"), distance);
    if (rival !== undefined && compareScores(score, rival.score) >= 0) return null;
    const candidate = { sites, worst, critical, score };
    this.best = [...this.best, candidate]
      .sort((a, b) => compareScores(a.score, b.score))
      .filter((one, i, all) => i === 0 || compareScores(one.score, all[i - 1].score, score.length - 1) !== 0)
      .slice(0, KEPT);
    return candidate;
  }
}
