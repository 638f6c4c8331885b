/** Links the spans of each trace into trees, repairs what it can, and counts the defects. */
import type { Span } from "./spans.ts";

/** Deepest nesting of spans that is followed. */
const MAX_DEPTH = 500;
/** Node's SDK truncates start times to whole milliseconds. */
const MILLISECOND = 1000;
/** Imprecision of the times in microseconds, if they are not truncated. */
const JITTER = 20;

export const endOf = ({ start, duration }: Pick<Span, "start" | "duration">): number => start + duration;

/** Returns the microseconds by which a start time may be too early. */
export const blurOf = (start: number): number => (start % MILLISECOND === 0 ? MILLISECOND : JITTER);

/** Whether a child span is the start of a service's work on a call or a message. */
export const isVisit = (child: Span, parent: Span): boolean =>
  child.service !== parent.service ||
  (child.kind === "server" && parent.kind === "client") ||
  (child.kind === "consumer" && parent.kind === "producer");

/** Returns the spans with which services answered a span's call. */
export const answersOf = (span: Span): Span[] => span.children?.filter((child) => isVisit(child, span)) ?? [];

/** Whether no span shows what a call led to. Opening a connection is part of the call that needs it. */
export const isLeaf = (client: Span): boolean =>
  client.database === "connect" ||
  (client.children ?? []).every(
    (child) => !isVisit(child, client) && child.kind !== "client" && isLeaf(child),
  );

export interface Forest {
  /** The spans that start a request, in order of time. */
  readonly roots: Span[];
  /** The roots and all other spans that start a service's work. */
  readonly visits: Span[];
  /** The client spans. */
  readonly calls: Span[];
  /** Numbers of spans that are in a tree, that lack a time, and that have no path to a root. */
  spans: number;
  untimed: number;
  orphans: number;
  /** Number of calls whose server span starts before the call or ends after it, although it is shorter. */
  skewed: number;
  /** Number of server spans whose parent is missing, and whose caller was inferred. */
  inferred: number;
  /** Number of traces that were left out because they only wait for messages. */
  polls: number;
}

function adopt(parent: Span, child: Span): void {
  parent.children ??= [];
  parent.children.push(child);
}

/** Links a trace's spans to their parents. Returns the spans that have none. */
function link(spans: readonly Span[]): Span[] {
  const byId = new Map<string, Span>();
  const shared = new Map<string, Span>();
  // In Zipkin, a server span may have the ID of its client span. Otherwise, equal IDs are parts or copies of a span.
  const rank = ({ kind, duration }: Span): number =>
    (kind === "server" ? 2 : 0) + (Number.isNaN(duration) ? 1 : 0);
  for (const span of [...spans].sort((a, b) => rank(a) - rank(b))) {
    const first = byId.get(span.id);
    if (first === undefined) byId.set(span.id, span);
    else if (span.kind !== "server" || shared.has(span.id)) continue;
    else if (first.kind === "client" || first.service !== span.service) shared.set(span.id, span);
    else if (first.kind !== "server") byId.set(span.id, span);
  }
  const tops: Span[] = [];
  for (const [id, server] of shared) adopt(byId.get(id) as Span, server);
  for (const span of byId.values()) {
    const client = byId.get(span.parent);
    const server = shared.get(span.parent);
    const isClients = client?.service === span.service && server?.service !== span.service;
    const parent = isClients ? client : (server ?? client);
    if (parent === undefined || parent === span) tops.push(span);
    else adopt(parent, span);
  }
  return tops;
}

/** Gives a span without times the extent of its children, and records the span and its descendants. */
function settle(span: Span, parent: Span | null, depth: number, forest: Forest): void {
  if (depth === MAX_DEPTH) span.children = null;
  const children = span.children ?? [];
  for (const child of children) settle(child, span, depth + 1, forest);
  forest.spans++;
  if (Number.isNaN(endOf(span))) {
    forest.untimed++;
    const timed = children.filter(({ start }) => !Number.isNaN(start));
    if (Number.isNaN(span.start) && timed.length > 0)
      span.start = timed.reduce((first, { start }) => Math.min(first, start), Number.POSITIVE_INFINITY);
    if (Number.isNaN(span.duration))
      span.duration = timed.reduce((most, child) => Math.max(most, endOf(child) - span.start), 0);
  }
  for (const child of children) {
    if (Number.isNaN(child.start)) child.start = span.start;
    if (!isVisit(child, span) || child.kind === "consumer" || child.duration > span.duration) continue;
    const isLate = span.kind === "client" && endOf(child) > endOf(span) + 2 * blurOf(span.start);
    if (isLate || child.start < span.start - blurOf(child.start)) forest.skewed++;
  }
  if (span.kind === "client") forest.calls.push(span);
  if (parent === null || isVisit(span, parent)) forest.visits.push(span);
}

/**
 * Removes the wait for messages from the top span of a trace. A poll becomes a consumer span that starts when
 * its messages are processed. Returns null if nothing is processed.
 */
function withoutPolling(top: Span): Span | null {
  const children = top.children ?? [];
  if (!top.isPoll) {
    const isIdle = (child: Span): boolean => child.isPoll && withoutPolling(child) === null;
    return top.kind === "internal" && children.length > 0 && children.every(isIdle) ? null : top;
  }
  if (top.kind === "consumer") return children.length > 0 || top.links?.length || top.parent ? top : null;
  const work = children.filter(
    ({ kind, start }) => kind === "consumer" || start >= endOf(top) - blurOf(start),
  );
  if (work.length === 0) return null;
  const start = work.reduce((first, child) => Math.min(first, child.start), Number.POSITIVE_INFINITY);
  const links = [top, ...work].flatMap((span) => span.links ?? []);
  return { ...top, kind: "consumer", database: null, start, duration: 0, children: work, links };
}

/**
 * Makes a consumer span that starts its own trace a child of the span that it links to. A batch belongs to
 * its first message that was traced. Returns whether such a span was found.
 */
function joinProducer(top: Span, trace: string, traces: ReadonlyMap<string, readonly Span[]>): boolean {
  for (const link of top.links ?? []) {
    const producer = traces.get(link.trace)?.find(({ id }) => id === link.id);
    if (link.trace === trace || !producer || producer.kind === "client" || !isVisit(top, producer)) continue;
    adopt(producer, top);
    return true;
  }
  return false;
}

/** Returns each pair of a caller and a callee that the traces show, separated by a newline. */
function routesIn(traces: ReadonlyMap<string, readonly Span[]>): Set<string> {
  const routes = new Set<string>();
  for (const spans of traces.values())
    for (const { service, children } of spans)
      for (const child of children ?? [])
        if (child.service !== service) routes.add(`${service}\n${child.service}`);
  return routes;
}

/** Finds the innermost span that encloses a server span, in a service that is known to call its service. */
function callerOf(lost: Span, spans: readonly Span[], routes: ReadonlySet<string>, depth = 0): Span | null {
  if (depth === MAX_DEPTH) return null;
  for (const span of spans) {
    const inner = callerOf(lost, span.children ?? [], routes, depth + 1);
    if (inner !== null) return inner;
    const encloses = span.start <= lost.start + MILLISECOND && endOf(lost) <= endOf(span) + MILLISECOND;
    const mayCall = span.kind !== "client" && span.kind !== "producer";
    if (encloses && mayCall && routes.has(`${span.service}\n${lost.service}`)) return span;
  }
  return null;
}

/** Builds the trees of all traces. */
export function forestOf(traces: ReadonlyMap<string, readonly Span[]>): Forest {
  const forest: Forest = {
    roots: [],
    visits: [],
    calls: [],
    spans: 0,
    untimed: 0,
    orphans: 0,
    skewed: 0,
    inferred: 0,
    polls: 0,
  };
  const tops = [...traces]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([trace, spans]) => [trace, link(spans)] as const)
    .map(([trace, spans]) => {
      const busy = spans.flatMap((top) => withoutPolling(top) ?? []);
      if (busy.length === 0 && spans.length > 0) forest.polls++;
      return [trace, busy] as const;
    })
    .map(([trace, spans]) => spans.filter((top) => !joinProducer(top, trace, traces)));
  let routes: Set<string> | undefined;
  // If callers outside the traced system send trace headers, real roots have a parent that is missing. Such a
  // span is a root unless requests of its kind usually have a parent in the file.
  const surplus = new Map<string, number>();
  const count = (span: Span, by: number): unknown =>
    surplus.set(kindOf(span), (surplus.get(kindOf(span)) ?? 0) + by);
  const kindOf = ({ service, request }: Span): string => `${service} ${request}`;
  if (tops.some((spans) => spans.some(({ parent }) => parent !== ""))) {
    for (const span of tops.flat()) count(span, 1);
    for (const spans of traces.values())
      for (const span of spans) for (const child of span.children ?? []) count(child, -1);
  }
  const sizeOf = (span: Span, depth = 0): number =>
    depth === MAX_DEPTH ? 1 : (span.children ?? []).reduce((sum, child) => sum + sizeOf(child, depth + 1), 1);
  for (const spans of tops) {
    const parentless = spans.filter(({ parent }) => parent === "");
    const [earliest] = spans
      .filter((span) => span.kind !== "client" && (surplus.get(kindOf(span)) ?? 0) > 0)
      .sort((a, b) => a.start - b.start);
    const roots = parentless.length > 0 || earliest === undefined ? parentless : [earliest];
    for (const span of spans.filter((one) => !roots.includes(one)).sort((a, b) => a.start - b.start)) {
      routes ??= routesIn(traces);
      const caller = span.kind === "server" ? callerOf(span, roots, routes) : null;
      if (caller === null) forest.orphans += sizeOf(span);
      else {
        adopt(caller, span);
        forest.inferred++;
      }
    }
    for (const span of roots)
      if (Number.isNaN(span.start)) forest.orphans += sizeOf(span);
      else {
        settle(span, null, 0, forest);
        forest.roots.push(span);
      }
  }
  forest.roots.sort((a, b) => a.start - b.start);
  return forest;
}
