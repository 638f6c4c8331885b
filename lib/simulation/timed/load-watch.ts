/**
 * Samples every queue and resource of a run, so that a study can name the bottleneck and detect a growing backlog.
 *
 * Samples are taken only four times per run: when the first, the middle, the three-quarter, and the last measured
 * request are sent.
 */

import type { Peers } from "../../core/math/peers.ts";
import { crossFitted, top, utilizationPeers } from "../../core/math/peers.ts";
import { sum } from "../../core/math/sum.ts";
import type { NodeId } from "../../core/spec/system.ts";
import type { ResourceState, SerialScope } from "../capacity.ts";

/** A resource of one node at one instant. `waiting` is in jobs, or in seconds of work for a CPU core or a link. */
export interface Reading extends ResourceState {
  /** 0 for a resource with a `label`. */
  readonly node: NodeId;
  readonly busy: number;
  /** The number of earlier resources of this name that its node manages, as among shards. */
  readonly index?: number;
}

/** The state of a run at one instant. */
export interface LoadSample {
  readonly time: number;
  readonly readings: readonly Reading[];
  /** The same with the work that nodes did before they crashed. Present only in a run with faults. */
  readonly withCrashed?: readonly Reading[];
  /** For each `observed` metric, the number of time measurements that have started but not finished. */
  readonly open: Readonly<Record<string, number>>;
}

/** The size of a backlog at three times: when 50%, 75%, and 100% of the measured requests have been sent. */
export type Backlog = readonly [middle: number, threeQuarters: number, end: number];

/**
 * Usage of one kind of resource, such as the CPUs of all nodes with a given role. The values are those of the
 * busiest resource of that kind.
 */
export interface ResourceUse {
  readonly name: string;
  /** The node's role, or null if the protocol has no roles. */
  readonly role: string | null;
  readonly node: NodeId;
  /** See `ResourceState.label`. */
  readonly label?: string;
  /** Fraction of the second half of the run during which the resource was busy. */
  readonly utilization: number;
  readonly backlog: Backlog;
  /** The backlog when the first measured request was sent. */
  readonly initial: number;
  /** Number of jobs that arrived during the measured time. Absent unless the resource counts them. */
  readonly arrived?: number;
  /** See `ResourceState.isBounded`. */
  readonly isBounded?: boolean;
  readonly batches: boolean;
  /** See `ResourceState.layers`. */
  readonly layers?: number;
  /** Present if many resources of this kind share the work. */
  readonly pool?: Pool;
}

export type NamedUse = Pick<ResourceUse, "name" | "role" | "node" | "label">;

/** All resources of one kind over a whole run. Each is weighted by its work, so idle ones do not count. */
export interface Pool {
  readonly size: number;
  readonly utilization: number;
}

/** Statistics for each eighth of the measured requests, in send order. */
export interface ArrivalParts {
  /** Mean client latency of the successful requests, in seconds, or 0 if there were none. */
  readonly latency: readonly number[];
  /** Fraction of the requests that did not succeed. */
  readonly lost: readonly number[];
}

/** The parts of some utilizations that fall into each half of a period, and the number of requests in that period. */
export interface Halves extends Pick<Peers, "first" | "second"> {
  readonly requests: number;
}

/** A summary of resource use and backlog growth over a run. */
export interface LoadProfile {
  /** Times at which the first and the last measured request were sent, in seconds. */
  readonly from: number;
  readonly to: number;
  readonly byArrival: ArrivalParts;
  /** The most heavily used resources, busiest first. */
  readonly resources: readonly ResourceUse[];
  /** The utilization of the busiest resource from `from` to `to`. */
  readonly busiest: number;
  /** Its rivals. A study keeps them apart from the profile. */
  readonly peers?: Peers | undefined;
  /** The utilization of each node's busiest resource. A study does not keep it. */
  readonly byNode?: Halves | undefined;
  /** The busiest resource. Present only in a run with faults, where it may be idle in the second half. */
  readonly busiestUse?: NamedUse;
  /** For each `observed` metric, the backlog of time measurements that have started but not finished. */
  readonly open: Readonly<Record<string, Backlog>>;
  /** Without arrivals, the number of jobs at the start, or of processes that last, as the users of a closed loop do. */
  readonly users?: number;
  /** The utilization of the busiest serial resource of each scope. Absent if the protocol has none. */
  readonly serial?: Readonly<Record<SerialScope, number>>;
}

/** Fractions of the measured requests after which a sample is taken. */
export const SAMPLED_AT = [0, 0.5, 0.75, 1] as const;
/** Returns those fractions for a run with batches, which is sampled after each quarter of each batch. */
export const samplesFor = (batches: number): readonly number[] =>
  batches === 1 ? SAMPLED_AT : Array.from({ length: 4 * batches + 1 }, (_, i) => i / (4 * batches));
export const SITE_LINK = "link between sites";
const NODE_LINKS = ["outgoing link", "incoming link"];
export const LINK_RESOURCES: readonly string[] = [...NODE_LINKS, SITE_LINK];
/** Names of the resources that the engine manages. */
export const MACHINE_RESOURCES: readonly string[] = [
  "CPU",
  ...NODE_LINKS,
  "disk bandwidth",
  "TCP window",
  "disk",
  "state machine",
  SITE_LINK,
];
/** Maximum number of resources reported. Keeps results small for systems with hundreds of roles. */
const MAX_RESOURCES = 8;
/** Utilization from which a resource counts as saturated. */
const ALWAYS_BUSY = 0.99;
/** Size from which a pool is reported. With fewer resources, each still sees enough of a run's requests. */
export const MIN_POOL = 8;

/** Returns the pool of resources that have the given utilizations, or nothing if it is small. */
function poolOf(utilizations: readonly number[]): Pick<ResourceUse, "pool"> {
  const total = sum(utilizations);
  const squares = sum(utilizations.map((one) => one ** 2));
  const size = Math.round(total ** 2 / squares);
  return size >= MIN_POOL ? { pool: { size, utilization: Math.min(1, squares / total) } } : {};
}

/** Describes the busiest resource over the period of three samples. `most` is the one that worked most. */
export function busiestOver(
  samples: readonly Omit<LoadSample, "open">[],
  requests: number,
): Pick<LoadProfile, "busiest" | "byNode"> & { readonly peers: Peers; readonly most: Reading | undefined } {
  const [first, middle, last] = samples.map((one) => ({ ...one, readings: one.withCrashed ?? one.readings }));
  const [atFirst, atMiddle, atLast] = [first, middle, last].map(finderIn);
  const all = [...middle.readings, ...last.readings.filter((one, i) => atMiddle(one, i) === undefined)];
  const between = (seconds: number, from?: Reading, to?: Reading): number =>
    Math.min(
      1,
      Math.max(0, ((to?.busy ?? 0) - (from?.busy ?? 0)) / (seconds + (to?.extra ?? 0) - (from?.extra ?? 0))),
    ) || 0;
  const lengths = [middle.time - first.time, last.time - middle.time];
  const before = all.map((one, i) => between(lengths[0], atFirst(one, i), atMiddle(one, i)));
  const after = all.map((one, i) => between(lengths[1], atMiddle(one, i), atLast(one, i)));
  const overBoth = (early: number, late: number): number =>
    (early * lengths[0] + late * lengths[1]) / (lengths[0] + lengths[1]) || 0;
  const peers = utilizationPeers(
    before.map((early) => overBoth(early, 0)),
    after.map((late) => overBoth(0, late)),
    (i) => keyOf(all[i]),
    requests,
  );
  const ofNodes: number[][] = [];
  for (const [i, { node, label }] of all.entries()) {
    if (label !== undefined) continue;
    ofNodes[node] ??= [];
    ofNodes[node].push(i);
  }
  const halves = Array.from(ofNodes, (own = []) =>
    crossFitted(
      own.map((i) => before[i]),
      own.map((i) => after[i]),
      requests,
    ),
  );
  return {
    busiest: overBoth(...crossFitted(before, after, requests)),
    peers,
    byNode: {
      first: halves.map(([early]) => overBoth(early, 0)),
      second: halves.map(([, late]) => overBoth(0, late)),
      requests,
    },
    most: all[top(before.map((early, i) => overBoth(early, after[i])))],
  };
}

const namedUse = ({ name, node, label }: Reading, roleOf: (node: NodeId) => string | null): NamedUse => ({
  name,
  role: label === undefined ? roleOf(node) : null,
  node,
  ...(label && { label }),
});

/**
 * Summarizes the samples of a run.
 *
 * The busiest node is chosen from the first half of the run and measured in the second half. Otherwise, the
 * maximum over many identical nodes would mostly reflect sampling noise.
 *
 * @param requests the number of measured requests, if it is known
 */
export function profileOf(
  samples: readonly LoadSample[],
  byArrival: ArrivalParts,
  roleOf: (node: NodeId) => string | null,
  requests = 0,
): LoadProfile {
  const [first, middle, late, last] = samples;
  const [atFirst, atLate, atLast] = [first, late, last].map(finderIn);
  const busiest = new Map<string, { readonly use: ResourceUse; readonly early: number }>();
  const utilizations = new Map<string, number[]>();
  for (const [index, reading] of middle.readings.entries()) {
    const start = atFirst(reading, index);
    const later = atLate(reading, index);
    const end = atLast(reading, index);
    if (later === undefined || end === undefined || (end.busy === 0 && end.waiting === 0)) continue;
    const { name, isBounded, batches = false, layers = 0 } = reading;
    const named = namedUse(reading, roleOf);
    const key = `${name}/${named.role}`;
    const peers = utilizations.get(key) ?? [];
    peers.push(
      (end.busy - (start?.busy ?? 0)) / (last.time - first.time + (end.extra ?? 0) - (start?.extra ?? 0)) ||
        0,
    );
    utilizations.set(key, peers);
    const worked = reading.busy - (start?.busy ?? 0);
    // Busy time cannot tell saturated machines apart, so the one with the largest backlog is the busiest.
    const elapsed = middle.time - first.time;
    const isSaturated = worked > 0 && worked >= ALWAYS_BUSY * elapsed && MACHINE_RESOURCES.includes(name);
    const early = isSaturated ? elapsed + reading.waiting : worked;
    if (early <= (busiest.get(key)?.early ?? Number.NEGATIVE_INFINITY)) continue;
    const seconds = last.time - middle.time + (end.extra ?? 0) - (reading.extra ?? 0);
    const utilization =
      seconds > 1e-12 * last.time
        ? Math.min(1, Math.max(0, (end.busy - reading.busy) / seconds))
        : Number(end.waiting > 0 && "extra" in end);
    const backlog = [reading.waiting, later.waiting, end.waiting] as const;
    busiest.set(key, {
      early,
      use: {
        ...named,
        utilization,
        backlog,
        initial: start?.waiting ?? 0,
        batches,
        layers,
        ...(end.arrived && { arrived: end.arrived - (start?.arrived ?? 0) }),
        ...(isBounded && { isBounded }),
      },
    });
  }
  const resources = [...busiest]
    .map(([key, { use }]) => ({ ...use, ...poolOf(utilizations.get(key) ?? []) }))
    .sort((a, b) => b.utilization - a.utilization);
  const open = Object.keys(last.open).map((name) => [
    name,
    [middle.open[name], late.open[name], last.open[name]],
  ]);
  const { busiest: utilization, peers, byNode, most } = busiestOver([first, middle, last], requests);
  return {
    from: first.time,
    to: last.time,
    byArrival,
    resources: resources.slice(0, MAX_RESOURCES),
    busiest: utilization,
    peers,
    byNode,
    ...(last.withCrashed && most && { busiestUse: namedUse(most, roleOf) }),
    open: Object.fromEntries(open),
  };
}

export const keyOf = ({ node, name, label, index = 0 }: Reading): string =>
  `${node} ${index} ${label ?? name}`;

/**
 * Returns a function that finds a resource's reading in this sample, given the resource's reading and index
 * in another sample. The index is the same in every sample unless a node crashed or restarted.
 */
function finderIn({
  readings,
}: Pick<LoadSample, "readings">): (reading: Reading, index: number) => Reading | undefined {
  let byKey: Map<string, Reading> | undefined;
  return (reading, index) => {
    const same = readings[index];
    const isSame = same?.node === reading.node && same.name === reading.name && same.label === reading.label;
    if (isSame && same.index === reading.index) return same;
    byKey ??= new Map(readings.map((one) => [keyOf(one), one]));
    return byKey.get(keyOf(reading));
  };
}
