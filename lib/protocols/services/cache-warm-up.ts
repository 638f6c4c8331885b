/**
 * Estimates how many client requests the caches of a service graph need to reach their steady state.
 *
 * Uses Che's approximation: an LRU cache keeps a key for a characteristic time, which is also the time that the empty cache
 * needs to fill. The misses of one cache are the requests of the caches behind it. All times are counted in client requests.
 */
import { hottestShare, type PopularitySpec } from "../../core/random/key-popularity.ts";
import {
  callsIn,
  type ServiceCall,
  type ServiceGraph,
  type ServiceStep,
  type Steps,
} from "../../core/services/graph.ts";

/** Threshold below which a miss rate, or the fraction of requests that reach a cache, is ignored. */
const NEGLIGIBLE = 0.005;
/** A cache counts as warm once its miss rate is within this factor of the steady-state rate. */
const WARM_MISS_RATIO = 1.01;
/**
 * Ratio of the last popularity rank in a group of keys to the first. Keys are grouped by rank, and the keys
 * in a group are treated as equally popular.
 */
const GROUP_RATIO = 1.1;

/**
 * The warm-up period that one cache needs, and the shortest period over which a run must then take
 * measurements. Both are counted in client requests.
 */
export interface CacheFill {
  readonly warmUp: number;
  readonly cycle: number;
}

const NO_FILL: CacheFill = { warmUp: 0, cycle: 0 };

/** Keys of equal popularity. `rate` is the number of lookups of each key per client request. */
interface KeyGroup {
  readonly keys: number;
  readonly rate: number;
}

/** The requests that reach one step of a service. */
interface Traffic {
  readonly groups: readonly KeyGroup[];
  /** Number of client requests needed to warm up the caches that requests pass through before this step. */
  readonly warmUp: number;
  /** Whether all of these requests were routed by key. */
  readonly byKey: boolean;
}

function groupsOf(popularity: PopularitySpec): KeyGroup[] {
  if ("of" in popularity) return groupsOf(popularity.of);
  const { keys } = popularity;
  if (popularity.kind === "uniform") return [{ keys, rate: 1 / keys }];
  if (popularity.kind === "hot") {
    const { hotKeys, share } = popularity;
    const hot = { keys: hotKeys, rate: share / hotKeys };
    return hotKeys === keys ? [hot] : [hot, { keys: keys - hotKeys, rate: (1 - share) / (keys - hotKeys) }];
  }
  const groups: KeyGroup[] = [];
  for (let from = 0, to = 1; from < keys; from = to, to = Math.min(keys, Math.ceil(to * GROUP_RATIO))) {
    const fraction = Math.max(0, hottestShare(popularity, to) - hottestShare(popularity, from));
    groups.push({ keys: to - from, rate: fraction / (to - from) });
  }
  return groups;
}

const sumOver = (groups: readonly KeyGroup[], perKey: (rate: number) => number): number =>
  groups.reduce((sum, { keys, rate }) => sum + (rate > 0 ? keys * perKey(rate) : 0), 0);

/** Returns the first time at which a monotonic condition holds, or Infinity if it never does. */
function firstTime(holds: (time: number) => boolean): number {
  let low = 0;
  let high = Math.log(Number.MAX_SAFE_INTEGER);
  if (!holds(Math.exp(high))) return Number.POSITIVE_INFINITY;
  while (high - low > 1e-4) {
    const middle = (low + high) / 2;
    if (holds(Math.exp(middle))) high = middle;
    else low = middle;
  }
  return Math.exp(high);
}

/**
 * Analyzes one cache lookup step of a service, across all of the service's servers. Returns the warm-up that
 * the cache needs and the traffic that misses the cache.
 */
function throughCache(
  traffic: Traffic,
  { entries, expires }: Extract<ServiceStep, { kind: "cache" }>,
  servers: number,
  requestRate: number,
): { readonly fill: CacheFill; readonly misses: Traffic } {
  const { groups, byKey } = traffic;
  const lookups = sumOver(groups, (rate) => rate);
  if (lookups < NEGLIGIBLE) return { fill: NO_FILL, misses: traffic };
  // Sharded caches act as one large cache. If the caches are not sharded, each server must load every key for
  // itself.
  const [capacity, copies] = byKey ? [entries * servers, 1] : [entries, servers];
  const unseen = (rate: number, time: number): number => Math.exp((-rate * time) / copies);
  const missRate = (perKey: (rate: number) => number): number =>
    sumOver(groups, (rate) => rate * perKey(rate)) / lookups;
  const full = firstTime((time) => sumOver(groups, (rate) => 1 - unseen(rate, time)) > capacity);
  const withoutExpiry = missRate((rate) => unseen(rate, full));
  const allowed = Math.max(WARM_MISS_RATIO * withoutExpiry, NEGLIGIBLE);
  const warm = firstTime((time) => missRate((rate) => unseen(rate, time)) <= allowed);

  const lifetime = expires === 0 ? 0 : requestRate * expires;
  const steadyMiss = (rate: number): number =>
    Math.max(unseen(rate, full), 1 / (1 + (rate * lifetime) / copies));
  // Keys that were loaded together expire together, so the miss rate cycles with the TTL. A run must then
  // measure for at least one whole TTL.
  const cycle = missRate(steadyMiss) - withoutExpiry > NEGLIGIBLE ? lifetime : 0;
  const warmUp = traffic.warmUp + (cycle === 0 ? warm : Math.max(cycle, Math.min(warm, 2 * cycle)));
  const missed = groups.map(({ keys, rate }) => ({ keys, rate: rate > 0 ? rate * steadyMiss(rate) : 0 }));
  return { fill: { warmUp, cycle }, misses: { groups: missed, warmUp, byKey } };
}

/**
 * Returns how long a run must be to include one move of the workload's hot keys. Returns 0 if such a move
 * causes few cache misses.
 */
function shiftFill(
  popularity: PopularitySpec,
  entries: number,
  servers: number,
  requestRate: number,
): CacheFill {
  if (popularity.kind === "scan") return shiftFill(popularity.of, entries, servers, requestRate);
  if (popularity.kind !== "shifting") return NO_FILL;
  const period = popularity.every * (popularity.unit === "seconds" ? requestRate : 1);
  const misses = servers * Math.min(popularity.step, entries);
  return misses > NEGLIGIBLE * period ? { warmUp: period, cycle: period } : NO_FILL;
}

const merged = (a: Traffic, b: Traffic): Traffic => ({
  groups: a.groups.map(({ keys, rate }, i) => ({ keys, rate: rate + b.groups[i].rate })),
  warmUp: Math.max(a.warmUp, b.warmUp),
  byKey: a.byKey && b.byKey,
});

type Target = Pick<ServiceCall, "to" | "steps">;

/** Returns the lists of steps that calls can start, with every caller before the lists that it calls. */
function callersFirst({ entries }: ServiceGraph): Target[] {
  const visited = new Map<Steps, Target>();
  const visit = (target: Target): void => {
    if (visited.has(target.steps)) return;
    for (const [call] of callsIn(target.steps)) visit(call);
    visited.set(target.steps, target);
  };
  for (const { call } of entries) visit(call);
  return [...visited.values()].reverse();
}

const scaled = (traffic: Traffic, times: number): Traffic => ({
  ...traffic,
  groups: traffic.groups.map(({ keys, rate }) => ({ keys, rate: rate * times })),
});

/**
 * Returns the warm-up and measurement lengths that each cache step needs. Assumes that calls never fail or
 * retry.
 *
 * @param requestRate client requests per second, or Infinity if unknown
 */
export function cacheFills(
  graph: ServiceGraph,
  requestRate: number,
  popularity: PopularitySpec,
): CacheFill[] {
  const { services, entries } = graph;
  if (!services.some(({ allSteps }) => [...allSteps.values()].some(({ kind }) => kind === "cache")))
    return [];
  const incoming = new Map<Steps, Traffic>();
  const send = ({ steps, byKey }: ServiceCall, traffic: Traffic): void => {
    const sent = { ...traffic, byKey };
    const earlier = incoming.get(steps);
    incoming.set(steps, earlier === undefined ? sent : merged(earlier, sent));
  };
  const fills: CacheFill[] = [];
  const follow = (steps: Steps, servers: number, arriving: Traffic): void => {
    let traffic = arriving;
    for (const step of steps) {
      if ("calls" in step) for (const call of step.calls) send(call, traffic);
      if ("blocks" in step)
        for (const block of step.blocks) follow(block.steps, servers, scaled(traffic, block.times));
      if (step.kind !== "cache") continue;
      const { fill, misses } = throughCache(traffic, step, servers, requestRate);
      fills.push(fill, shiftFill(popularity, step.entries, servers, requestRate));
      traffic = misses;
    }
  };
  const all = { groups: groupsOf(popularity), warmUp: 0, byKey: false };
  for (const { call, share } of entries) send(call, scaled(all, share));
  for (const { to, steps } of callersFirst(graph))
    follow(steps, services[to].servers, incoming.get(steps) as Traffic);
  return fills;
}
