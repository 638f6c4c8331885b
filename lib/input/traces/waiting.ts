/**
 * Finds the time that traced requests spent in queues, so that the model does not take it for work.
 *
 * With c slots that are handed out in FIFO order, a request got its slot when the c-th last of the earlier
 * requests ended. This is exact if no trace is missing, and otherwise finds only part of the waiting.
 */

import type { Facts } from "./facts.ts";
import type { Span } from "./spans.ts";
import { answersOf, blurOf, endOf, type Forest, isLeaf, isVisit } from "./trees.ts";

/** Fraction of a pool's requests that must keep filling it for a warning. */
const NOTABLE_CAPPING = 0.05;

type Timed = Pick<Span, "start" | "duration" | "instance">;

/**
 * Reports how long each item waited for one of its replica's slots. Replicas that the spans do not tell apart
 * count as one, with all their slots.
 */
export function findWaits<Item extends Timed>(
  items: readonly Item[],
  slots: number,
  replicas: number,
  found: (item: Item, wait: number) => void,
): void {
  const instances = Map.groupBy(items, ({ instance }) => instance);
  const limit = Math.ceil(slots * Math.max(1, replicas / instances.size));
  for (const served of instances.values()) {
    // The latest ends so far, in ascending order.
    const ends: number[] = [];
    for (const item of served.sort((a, b) => a.start - b.start || a.duration - b.duration)) {
      while (ends.length > 0 && ends[0] <= item.start) ends.shift();
      if (ends.length >= limit) found(item, Math.min(item.duration, (ends.shift() as number) - item.start));
      let at = ends.length;
      while (at > 0 && ends[at - 1] > endOf(item)) at--;
      ends.splice(at, 0, endOf(item));
    }
  }
}

/**
 * Reports the CPU time that each item received under processor sharing, where each of n items that run on a
 * replica advances at the speed min(1, cores / n).
 */
export function findCpuTimes<Item extends Timed>(
  items: readonly Item[],
  cores: number,
  replicas: number,
  found: (item: Item, cpuTime: number) => void,
): void {
  const instances = Map.groupBy(items, ({ instance }) => instance);
  const total = cores * Math.max(1, replicas / instances.size);
  for (const served of instances.values()) {
    const starts = Float64Array.from(served, ({ start }) => start).sort((a, b) => a - b);
    const ends = Float64Array.from(served, endOf).sort((a, b) => a - b);
    // The CPU time that an item would have received by each start and end if it had always been running.
    const progress = new Map<number, number>();
    let started = 0;
    let ended = 0;
    let now = starts[0];
    let received = 0;
    while (ended < ends.length) {
      const isStart = started < starts.length && starts[started] <= ends[ended];
      const next = isStart ? starts[started] : ends[ended];
      if (started > ended) received += (next - now) * Math.min(1, cores, total / (started - ended));
      progress.set(next, received);
      now = next;
      if (isStart) started++;
      else ended++;
    }
    for (const item of served)
      found(item, (progress.get(endOf(item)) as number) - (progress.get(item.start) as number));
  }
}

/** The calls that share a service's connections to one target. */
interface Pool {
  /** The fact that states the limit, such as `api.pool`. */
  readonly fact: string;
  /** Connections per calling replica. */
  readonly size: number;
  readonly replicas: number;
  /** The calls, grouped by the request that made them. */
  readonly requests: Span[][];
}

const callsOf = (span: Span): Span[] =>
  (span.children ?? []).flatMap((child) => {
    if (isVisit(child, span)) return [];
    return child.kind === "client" && (isLeaf(child) || answersOf(child).length > 0) ? child : callsOf(child);
  });

/** Lists the stated pools and sockets, except where separate spans show the wait for a connection. */
function poolsOf({ visits, calls }: Forest, facts: Facts): Pool[] {
  const targetOf = (call: Span): string => answersOf(call)[0]?.service ?? call.peer;
  const shown = new Set(
    calls.flatMap((one) => (one.database === "connect" ? `${one.service}\n${one.peer}` : [])),
  );
  const querying = new Set(calls.flatMap(({ service, database }) => (database === "query" ? service : [])));
  const pools = new Map<string, Pool>();
  for (const visit of visits) {
    const { service } = visit;
    const { pool, sockets, replicas = 1 } = facts.get(service) ?? {};
    if (pool === undefined && sockets === undefined) continue;
    for (const [to, own] of Map.groupBy(visit.kind === "client" ? [visit] : callsOf(visit), targetOf)) {
      const route = `${service}\n${to}`;
      const [{ database }] = own;
      const isPooled = database !== null && (database !== "cache" || !querying.has(service));
      const pooled = typeof pool === "object" ? pool[to] : isPooled ? pool : undefined;
      const size = pooled ?? (sockets?.[to] ?? 0) * (facts.get(to)?.replicas ?? 1);
      if (!(size > 0) || shown.has(route)) continue;
      const fact = pooled === undefined ? `${service}.sockets.${to}` : `${service}.pool`;
      if (!pools.has(route)) pools.set(route, { fact, size, replicas, requests: [] });
      pools.get(route)?.requests.push(own);
    }
  }
  return [...pools.values()];
}

/** Whether a request's calls fill all connections more than once, but never exceed them. */
function isCapped(calls: readonly Span[], size: number): boolean {
  // With one connection, parallel calls look like sequential ones.
  if (size < 2 || calls.length <= size) return false;
  let ends: number[] = [];
  let filled: number = 0;
  for (const call of [...calls].sort((a, b) => a.start - b.start)) {
    ends = [...ends.filter((end) => end > call.start + blurOf(call.start)), endOf(call)];
    if (ends.length > size) return false;
    if (ends.length === size) filled++;
  }
  return filled > 1;
}

/**
 * Sets `waited` and `ownWait` of the calls that include a wait for a connection. Returns the facts whose
 * limit seems to have delayed calls before their spans started.
 */
export function markConnectionWaits(forest: Forest, facts: Facts): string[] {
  const capped = poolsOf(forest, facts).filter(({ size, replicas, requests }) => {
    for (const own of requests.filter(({ length }) => length > size))
      findWaits(own, size, 1, (call, wait) => {
        if (wait > blurOf(call.start)) call.waited = call.ownWait = wait;
      });
    findWaits(requests.flat(), size, replicas, (call, wait) => {
      if (wait > blurOf(call.start)) call.waited = Math.max(call.waited, wait);
    });
    return requests.filter((own) => isCapped(own, size)).length > NOTABLE_CAPPING * requests.length;
  });
  return [...new Set(capped.map(({ fact }) => fact))];
}

/**
 * Sets `waited` of the spans that include a wait for a worker.
 *
 * @param networkTime the part of a call to an untraced service during which it needs no worker
 */
export function markWorkerWaits(
  { visits, calls }: Forest,
  facts: Facts,
  networkTime: (client: Span) => number,
): void {
  const mark = (span: Span, wait: number): void => {
    // A request has its worker by the time that it makes its first call.
    const first = (span.children ?? []).reduce(
      (least, { start, kind }) => (kind === "client" ? Math.min(least, start - span.start) : least),
      wait,
    );
    span.waited = Math.max(span.waited, first);
  };
  for (const [service, spans] of Map.groupBy(visits, (span) => span.service)) {
    const { workers, replicas = 1, async: isAsync } = facts.get(service) ?? {};
    if (typeof workers === "number" && !isAsync) findWaits(spans, workers, replicas, mark);
  }
  const unanswered = calls.filter((span) => answersOf(span).length === 0);
  for (const [peer, spans] of Map.groupBy(unanswered, (span) => span.peer)) {
    const { workers, replicas = 1 } = facts.get(peer) ?? {};
    if (typeof workers === "number") {
      const pooled = spans.flatMap((span) =>
        span.database === "connect"
          ? []
          : { start: span.start, duration: span.duration - networkTime(span), instance: "", span },
      );
      findWaits(pooled, workers, replicas, ({ span }, wait) => mark(span, wait));
    }
  }
}

/**
 * Returns a function that gives the network time of a call. A client span is longer than its server span by
 * that time, and by any wait for a socket, an event loop, or a worker before the server span starts. Where the
 * facts allow such a wait, the median over the calls between the two services replaces the call's own value.
 */
export function networkTimes(
  { calls, visits }: Forest,
  facts: Facts,
): (client: Span, server: Span) => number {
  const gapOf = (client: Span, server: Span): number =>
    Math.max(0, client.duration - client.waited - server.duration);
  const routeOf = (client: Span, server: Span): string => `${client.service}\n${server.service}`;
  // If a service's spans include the wait for a worker, that wait is not part of the gap.
  const waitsInside = new Set(
    visits.flatMap(({ service, start, waited }) => (waited > blurOf(start) ? service : [])),
  );
  const mayWait = (client: Span, server: Span): boolean => {
    const from = facts.get(client.service);
    const to = facts.get(server.service);
    if (typeof to?.workers === "number" && !waitsInside.has(server.service)) return true;
    return (from?.cores ?? from?.sockets?.[server.service] ?? to?.cores) !== undefined;
  };
  const gaps = new Map<string, number[]>();
  for (const client of calls) {
    const [server, other] = answersOf(client);
    if (server === undefined || other !== undefined || !mayWait(client, server)) continue;
    const route = routeOf(client, server);
    if (!gaps.has(route)) gaps.set(route, []);
    gaps.get(route)?.push(gapOf(client, server));
  }
  const medians = new Map(
    [...gaps].map(([route, all]) => [route, all.sort((a, b) => a - b)[all.length >> 1]]),
  );
  return (client, server) => medians.get(routeOf(client, server)) ?? gapOf(client, server);
}
