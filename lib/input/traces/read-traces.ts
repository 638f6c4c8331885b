/** Reads trace files, and builds the services of a description from them and from the operator's facts. */
import { resolve } from "node:path";
import { DataError, nearest, unknownName } from "../../core/errors.ts";
import type { EndpointInput, ServiceInput } from "../../core/services/description.ts";
import { nameDatabases } from "./databases.ts";
import { endpointOf, walkCalls } from "./describe.ts";
import type { DeploymentFacts, Facts, ServiceFacts } from "./facts.ts";
import { readSpans } from "./formats.ts";
import { readRecords, traceFiles } from "./json-stream.ts";
import { qualifyNames } from "./namespaces.ts";
import { endOfVisit, Planner, type TracedTimeout } from "./planner.ts";
import { inferRoutes } from "./routes.ts";
import { evenlySampled, requestsBehind } from "./sampling.ts";
import { type Span, SpanReducer } from "./spans.ts";
import type { Plan } from "./timeline.ts";
import { type TracedRate, tracedRate } from "./traced-rate.ts";
import { type Forest, forestOf } from "./trees.ts";

/** Roughly the most spans that a description keeps. Frequent endpoints are thinned out first. */
const MAX_KEPT_SPANS = 150_000;
const MIN_KEPT_REQUESTS = 20;
/** Deepest nesting of steps that fits into a description's JSON. */
const MAX_NESTING = 28;

export interface TracedEndpoint {
  readonly name: string;
  /** The endpoint's fraction of all requests, including those that sampling dropped. */
  readonly fraction: number;
  /** The latency of each traced request in seconds, in ascending order. */
  readonly latencies: readonly number[];
}

/** An edge of the call graph. */
export interface TracedCall {
  readonly from: string;
  readonly to: string;
  /** Mean number of these calls per client request. */
  readonly perRequest: number;
}

export interface TracedDeployment extends TracedRate {
  readonly formats: readonly string[];
  /** The fraction of the requests that was traced, according to the spans. `rate` includes the other requests. */
  readonly sampled: number;
  readonly services: Readonly<Record<string, ServiceInput>>;
  /** The facts, completed with guesses and with null for each limit that is not stated. */
  readonly template: DeploymentFacts;
  readonly endpoints: readonly TracedEndpoint[];
  readonly calls: readonly TracedCall[];
  readonly counts: Pick<Forest, "spans" | "untimed" | "orphans" | "skewed" | "inferred" | "polls"> & {
    readonly traces: number;
    readonly visits: number;
    readonly missing: number;
    readonly tooDeep: number;
    /** Numbers of traces whose root span failed, and whose root span consumes a message. */
    readonly failed: number;
    readonly consumers: number;
    /** Number of traces that do not state their sampling ratio. */
    readonly unknownRatio: number;
  };
  readonly timeouts: readonly TracedTimeout[];
  /** The stated limits that parallel calls keep reaching, such as `api.pool`. */
  readonly capped: readonly string[];
  /** The kinds of database that have several addresses but count as one service. */
  readonly merged: readonly string[];
  /** The services with a limit and several replicas that the spans do not tell apart. */
  readonly unidentified: readonly string[];
  /** The time that requests spent in queues, as a fraction of their latency. */
  readonly waiting: number;
  /** Stated facts that the traces have no use for, such as `catalog.pool`. */
  readonly unused: readonly string[];
}

/** The files to read. `skipped` are files that a folder may contain although they hold no traces. */
export interface TraceSource {
  readonly paths: readonly string[];
  readonly skipped: readonly string[];
  readonly signal?: AbortSignal | undefined;
}

async function readForest(
  { paths, skipped, signal }: TraceSource,
  reducer: SpanReducer,
): Promise<[Forest, string[]]> {
  const traces = new Map<string, Span[]>();
  const formats = new Set<string>();
  const isSkipped = (file: string): boolean =>
    !paths.includes(file) && skipped.some((one) => resolve(one) === resolve(file));
  for (const file of paths.flatMap(traceFiles).filter((one) => !isSkipped(one))) {
    const take = (record: object, line: number): void => {
      const where = `${file}:${line}`;
      try {
        const format = readSpans(where, record, (raw) => {
          if (raw.trace === "" || raw.id === "")
            throw new DataError(`${where}: every span must have a trace ID and a span ID`);
          const span = reducer.reduce(raw);
          const known = traces.get(raw.trace);
          if (known === undefined) traces.set(raw.trace, [span]);
          else known.push(span);
        });
        if (format !== null) formats.add(format);
      } catch (error) {
        if (!(error instanceof TypeError)) throw error;
        throw new DataError(
          `${where}: spans and their attributes must be objects, got null or another value`,
        );
      }
    };
    await readRecords(file, take, signal);
  }
  if (traces.size === 0)
    throw new DataError(
      `${paths.join(", ")}: found no spans in OTLP JSON, Jaeger JSON, Zipkin JSON, or Tempo's format`,
    );
  qualifyNames([...traces.values()].flat());
  const forest = forestOf(traces);
  if (forest.roots.length === 0 && forest.polls > 0)
    throw new DataError(`${paths.join(", ")}: traces must contain requests, got only polls for messages`);
  if (forest.roots.length === 0)
    throw new DataError(
      `${paths.join(", ")}: no trace has a root span with a start time; export whole traces`,
    );
  return [forest, [...formats]];
}

/** Groups the roots by endpoint, most frequent first. A name that several services have gets the service's. */
function byEndpoint(roots: readonly Span[]): [name: string, roots: Span[]][] {
  const names = new Map<Span, string>();
  const owners = new Map<string, Set<string>>();
  for (const [service, own] of Map.groupBy(roots, (root) => root.service)) {
    const paths = Map.groupBy(
      own.filter(({ isRoute }) => !isRoute),
      ({ request }) => request,
    );
    const routes = inferRoutes(new Map([...paths].map(([name, { length }]) => [name, length])));
    for (const root of own) {
      const name = root.isRoute ? root.request : (routes.get(root.request) as string);
      names.set(root, name);
      owners.set(name, (owners.get(name) ?? new Set<string>()).add(service));
    }
  }
  const fullName = (root: Span): string => {
    const name = names.get(root) as string;
    return (owners.get(name)?.size ?? 0) > 1 || name in Object.prototype ? `${root.service} ${name}` : name;
  };
  return [...Map.groupBy(roots, fullName)].sort(([, a], [, b]) => b.length - a.length);
}

/** Returns the number of requests that each endpoint keeps at most, so that `budget` requests are kept in all. */
function quotaOf(sizes: readonly number[], budget: number): number {
  const descending = [...sizes].sort((a, b) => b - a);
  let left = budget;
  for (let i = descending.length; i > 0; i--) {
    if (descending[i - 1] * i > left) return Math.max(MIN_KEPT_REQUESTS, Math.floor(left / i));
    left -= descending[i - 1];
  }
  return Number.POSITIVE_INFINITY;
}

/**
 * Plans about `budget` requests, spread evenly over each endpoint's traces. Also returns the total latency of
 * the planned requests, and the number that were nested too deeply to keep.
 */
function planAll(
  groups: readonly (readonly [name: string, roots: readonly Span[]])[],
  planner: Planner,
  budget: number,
): { readonly kept: Plan[][][]; readonly planned: number; readonly tooDeep: number } {
  const quota = quotaOf(
    groups.map(([, { length }]) => length),
    budget,
  );
  let planned = 0;
  let tooDeep = 0;
  const kept = groups.map(([, own]) =>
    own.flatMap((root, i): Plan[][] => {
      const fraction = Math.min(1, quota / own.length);
      const isKept = Math.floor((i + 1) * fraction) > Math.floor(i * fraction);
      if (!isKept && !planner.needsAll) return [];
      const steps = planner.plan(root);
      planned += root.duration;
      if (!isKept || walkCalls(steps, root.service, () => {}) <= MAX_NESTING) return isKept ? [steps] : [];
      tooDeep++;
      return [];
    }),
  );
  planner.removeCoreWaits();
  return { kept, planned, tooDeep };
}

/** Reads traces. `where` names the facts in errors. */
export async function readTraces(
  where: string,
  source: TraceSource,
  facts: Facts,
): Promise<TracedDeployment> {
  const reducer = new SpanReducer(
    [...facts].flatMap(([name, { untraced }]) => (untraced ? [[name, untraced] as const] : [])),
  );
  const [forest, formats] = await readForest(source, reducer);
  const { roots, spans, untimed, orphans, skewed, inferred, polls, visits } = forest;
  const merged = nameDatabases(forest.calls, facts, (host) => reducer.named(host));
  const planner = new Planner(where, forest, facts);
  const all = byEndpoint(roots);
  const requests = requestsBehind(roots);
  const groups = all.map(([name, own]) => [name, evenlySampled(own)] as const);
  const { kept, planned, tooDeep } = planAll(groups, planner, (MAX_KEPT_SPANS * roots.length) / spans);
  const entries = new Map<string, Record<string, EndpointInput>>();
  const edges = new Map<string, TracedCall>();
  const endpoints = groups.flatMap(([name, own], i): TracedEndpoint[] => {
    if (kept[i].length === 0) return [];
    const [{ service }] = own;
    const fraction = requestsBehind(all[i][1]) / requests;
    entries.set(
      service,
      Object.assign(entries.get(service) ?? {}, { [name]: endpointOf(kept[i], service, facts) }),
    );
    const count = (from: string, to: string): void => {
      const perRequest = (edges.get(`${from}\n${to}`)?.perRequest ?? 0) + fraction / kept[i].length;
      edges.set(`${from}\n${to}`, { from, to, perRequest });
    };
    for (const steps of kept[i]) walkCalls(steps, service, count);
    const latencies = own.map((root) => (endOfVisit(root) - root.start) / 1e6).sort((a, b) => a - b);
    return [{ name, fraction, latencies }];
  });
  if (endpoints.length === 0)
    throw new DataError(
      `${source.paths.join(", ")}: calls must be nested <= ${MAX_NESTING} deep, got more in every trace`,
    );
  const calls = [...edges.values()];
  const { rate, paused } = tracedRate(roots.map(({ start }) => start));
  const sampled = roots.length / requests;
  return {
    formats,
    ...servicesOf(where, { entries, calls, planner, visits, paths: reducer.paths }, facts),
    endpoints,
    calls,
    rate: rate === null ? null : rate / sampled,
    paused,
    sampled,
    counts: {
      traces: roots.length,
      spans,
      untimed,
      orphans,
      skewed,
      visits: visits.length,
      missing: planner.missing,
      tooDeep,
      inferred,
      polls,
      unknownRatio: roots.filter(({ ratio }) => ratio === null).length,
      failed: roots.filter(({ failed }) => failed).length,
      consumers: roots.filter(({ kind }) => kind === "consumer").length,
    },
    timeouts: [...planner.timeouts.values()],
    capped: planner.capped,
    merged,
    waiting: planned > 0 ? planner.removed / planned : 0,
  };
}

/** What the traces show of the services. */
interface Seen {
  readonly entries: ReadonlyMap<string, Record<string, EndpointInput>>;
  readonly calls: readonly TracedCall[];
  readonly planner: Planner;
  readonly visits: readonly Span[];
  readonly paths: ReadonlyMap<string, string>;
}

function servicesOf(
  where: string,
  { entries, calls, planner, visits, paths }: Seen,
  facts: Facts,
): Pick<TracedDeployment, "services" | "template" | "unused" | "unidentified"> {
  const names = [...new Set([...entries.keys(), ...calls.map(({ to }) => to)])];
  const unused = [...facts.keys()].filter((name) => !names.includes(name));
  const unstated = names.filter((one) => !facts.has(one));
  for (const name of unused) {
    const isClose =
      nearest(name, unstated) !== undefined || unstated.some((one) => one.startsWith(`${name}.`));
    if (isClose && !facts.get(name)?.untraced) throw unknownName(where, "service", name, names);
  }
  const visitsOf = Map.groupBy(visits, ({ service }) => service);
  const services: Record<string, ServiceInput> = {};
  const template: Record<string, ServiceFacts> = {};
  const unidentified: string[] = [];
  for (const name of names) {
    const { untraced = paths.get(name), roundTrip, pool, ...stated } = facts.get(name) ?? {};
    const isTraced = planner.traced.has(name);
    const pools = planner.pooling.has(name);
    const endpoints = entries.get(name);
    const seen = new Set(visitsOf.get(name)?.map(({ instance }) => instance)).size;
    const guess = isTraced && stated.replicas === undefined ? { replicas: seen, guessed: ["replicas"] } : {};
    const isLimited = typeof stated.workers === "number" || stated.cores !== undefined;
    if (seen === 1 && isLimited && (stated.replicas ?? 1) > 1) unidentified.push(name);
    const isPooled = pool !== undefined && (pools || typeof pool === "object");
    if (pool !== undefined && !isPooled) unused.push(`${name}.pool`);
    if (roundTrip !== undefined && isTraced) unused.push(`${name}.roundTrip`);
    const known = { ...guess, ...stated, ...(isPooled ? { pool } : {}) };
    const usual = isTraced ? { workers: "unlimited" as const } : { external: true };
    const network = planner.roundTrips.unknown.has(name) ? { includesNetwork: true } : {};
    services[name] = { ...usual, ...network, ...known, ...(endpoints === undefined ? {} : { endpoints }) };
    const limits = { workers: null, cores: null, ...(pools ? { pool: null } : {}), sockets: null };
    template[name] = isTraced
      ? { ...guess, ...limits, ...known }
      : {
          workers: null,
          ...known,
          ...(roundTrip !== undefined && { roundTrip }),
          ...(untraced && { untraced }),
        };
  }
  return { services, template, unused, unidentified };
}
