/** The work that one request causes at each kind of node, and its measurement in bursts, where requests share work. */

import { mean } from "simple-statistics";
import { mapValues } from "../../core/collections/records.ts";
import { sum } from "../../core/math/sum.ts";
import type { NodeUsage } from "../../simulation/timed/stepped-run.ts";
import type { Term } from "../algebra/terms.ts";
import type { Form, MeasuredForm } from "../laws/forms.ts";
import { atomValue, type Cost } from "../trace/costs.ts";
import { clientsAtEntries } from "../trace/layout.ts";
import type { Measured } from "../trace/measured.ts";
import { evenGaps, inTurns, probe, type Reading, succeeded } from "../trace/probe.ts";
import { isLed, rolesAt } from "../trace/roles.ts";
import type { Screened } from "../trace/screening.ts";
import { probePayload, quietGap, shrunk, slopesAt, summarized, variableCosts } from "../trace/slopes.ts";
import { type Point, turnsAt, workloadAt } from "../trace/subject.ts";

/** The resources whose busy time limits throughput. With group commit, fsyncs do not. */
export const RESOURCES = ["cpu", "worker", "egress", "ingress", "disk"] as const;
export type Resource = (typeof RESOURCES)[number];

/** The work per request at the busiest node of a role. */
export interface RoleLoad {
  readonly role: string;
  /** False if some nodes of the role do less work than the busiest. */
  readonly isUniform: boolean;
  /** Busy seconds of each resource. */
  readonly busy: Readonly<Record<Resource, Form>>;
  readonly syncs: Term;
  /** If the role's nodes take turns at some duty, the busy seconds of a node whose turn it is. */
  readonly onDuty?: RoleLoad["busy"];
}

export const byResource = (formFor: (resource: Resource) => Form): RoleLoad["busy"] =>
  Object.fromEntries(RESOURCES.map((name) => [name, formFor(name)])) as RoleLoad["busy"];

export interface Load {
  /** Messages between nodes per request. Requests from clients and replies to them are not counted. */
  readonly messages: Term;
  readonly roles: readonly RoleLoad[];
}

const FIELDS: readonly (keyof NodeUsage)[] = [...RESOURCES, "syncs"];
const BATCHES = 8;
const WARM_UP = 4;
/** Enough requests to show whether they differ. */
const FEW_REQUESTS = 24;

/** Returns the work between two readings per request, as one flat list that ends with the messages. */
const perRequest = (from: Reading, to: Reading, requests: number): number[] => [
  ...to.nodes.flatMap((node, i) => FIELDS.map((field) => (node[field] - from.nodes[i][field]) / requests)),
  (to.messages - from.messages) / requests,
];

/** A way to measure work: the point to probe, and a function that returns one flat list per batch. */
type Meter = readonly [point: Point, observe: (point: Point) => number[][]];

const areAlike = ([first, ...others]: readonly (readonly number[])[]): boolean =>
  others.every((work) => work.every((value, i) => Math.abs(value - first[i]) <= 1e-6 * first[i]));

export function oneAtATime({ subject, behavior, hasRareWork }: Screened, given: Point, run: number): Meter {
  const point = shrunk(subject, given);
  const gap = quietGap(subject, point);
  const [batches, least] = hasRareWork
    ? [3, 1000]
    : behavior === "same"
      ? [3, 2]
      : [BATCHES, run === 0 ? 160 : 40];
  const size = inTurns(least, turnsAt(subject, point));
  const observe = (count: number, at: Point): number[][] => {
    const readAt = Array.from({ length: count + 1 }, (_, i) => (WARM_UP + i * size + 1) * gap - gap / 64);
    const gaps = evenGaps(WARM_UP + count * size, gap);
    const { readings } = probe(subject, at, { gaps, readAt, latency: gap, run });
    return readings.slice(1).map((reading, i) => perRequest(readings[i], reading, size));
  };
  // If all batches do the same work, one of them shows how that work changes with each cost.
  const count = batches === BATCHES && areAlike(observe(batches, point)) ? 1 : batches;
  return [point, (at) => observe(count, at)];
}

/** Makes every cost negligible beside the delay, so that changing one does not change what is batched. */
export function fastMachines({ subject, behavior }: Screened, point: Point): Point {
  const isKept = ({ name, setting }: Cost): boolean =>
    behavior === "timed" && (name === "delay" || setting !== undefined);
  const values = variableCosts(subject).flatMap((cost, i) =>
    isKept(cost)
      ? []
      : [[cost.name, cost.name === "delay" ? 2 ** -17 : (1 + i / 16) * 2 ** (cost.perByte ? -45 : -36)]],
  );
  return {
    ...point,
    payload: probePayload(point.payload),
    costs: { ...point.costs, ...Object.fromEntries(values) },
  };
}

/**
 * Measures the extra work of a burst that is twice as large. The difference cancels the work per batch and the
 * work of timers, which leaves the work per request at saturation.
 */
export function inBursts(screened: Screened, given: Point, run: number): Meter {
  const { subject, behavior } = screened;
  const point = fastMachines(screened, given);
  const gap =
    behavior === "timed" ? Math.min(4, screened.spacing) * screened.latency : quietGap(subject, point);
  const burst = (count: number): number[] => [...evenGaps(WARM_UP + 1, gap), ...evenGaps(count - 1, 0)];
  const pilotOf = (count: number, seed: number): number[] =>
    probe(subject, point, { gaps: burst(inTurns(count, turnsAt(subject, point))), latency: gap, run: seed })
      .latencies;
  // Locations that take turns leave nothing to chance, unless the protocol does.
  const isSpread =
    (screened.dependsOnKeys && subject.workload.keys > 1) ||
    (workloadAt(subject, point).clients.length > 1 &&
      String(pilotOf(FEW_REQUESTS, run)) !== String(pilotOf(FEW_REQUESTS, run + 100)));
  const size = inTurns(isSpread ? 480 : 160, turnsAt(subject, point));
  const pilot = pilotOf(2 * size, run);
  const end = (WARM_UP + 2) * gap + 2 * Math.max(...succeeded(subject, pilot));
  const repeats = isSpread ? [run, run + 100, run + 200] : [run];
  return [
    point,
    (at) =>
      repeats.map((seed) => {
        const [small, large] = [size, 2 * size].map(
          (count) =>
            probe(subject, at, { gaps: burst(count), readAt: [end], latency: gap, run: seed }).readings[0],
        );
        return perRequest(small, large, size);
      }),
  ];
}

interface MeasuredRole {
  readonly isUniform: boolean;
  readonly busy: Readonly<Record<string, MeasuredForm>>;
  readonly syncs: Measured;
}

export interface MeasuredLoad {
  readonly messages: Measured;
  readonly roles: ReadonlyMap<string, MeasuredRole>;
  /** Busy seconds of the busiest resource, at the costs of the given point. */
  readonly demand: number;
}

/**
 * Returns the nodes that are as busy as the busiest, within sampling error. The maximum of noisy values alone
 * would overestimate the load.
 */
export function busiestAmong(nodes: readonly number[], work: (node: number) => Measured): number[] {
  const all = nodes.map(work);
  const top = Math.max(...all.map(({ value }) => value));
  const noise = Math.sqrt(mean(all.map(({ error }) => error ** 2)));
  return nodes.filter((_, i) => all[i].value >= top - 1e-6 * Math.abs(top) - 5 * noise);
}

/** Lists the nodes of each role at a point. */
export type RoleNodes = (point: Point) => ReadonlyMap<string, readonly number[]>;

const byRole =
  ({ subject }: Screened): RoleNodes =>
  (point) => {
    const names = rolesAt(subject, point);
    return new Map(
      [...new Set(names)].map((role) => [role, names.flatMap((name, node) => (name === role ? node : []))]),
    );
  };

export function measure(
  screened: Screened,
  given: Point,
  [point, observe]: Meter,
  grouping = byRole(screened),
): MeasuredLoad {
  const { subject, behavior } = screened;
  // Delays keep no resource busy, and with group commit neither do fsyncs.
  const idle = subject.system.disk?.groupCommit === false ? ["delay"] : ["delay", "fsync"];
  const costs = subject.costs.filter(({ name }) => !idle.includes(name));
  const width = given.shape.nodes * FIELDS.length + 1;
  const { values, slopes } = slopesAt({ ...subject, costs }, point, (at) => observe(at).flat());
  const over = (list: readonly number[], columns: readonly number[]): Measured =>
    summarized(
      Array.from({ length: list.length / width }, (_, batch) =>
        mean(columns.map((at) => list[batch * width + at])),
      ),
      behavior !== "same" || screened.hasRareWork,
    );
  // Compare nodes at the given costs, whose ratios can differ from those of the probe.
  const seconds = values.map((value, i) =>
    FIELDS[(i % width) % FIELDS.length] === "syncs"
      ? value
      : Object.entries(slopes).reduce(
          (all, [atom, list]) => all + list[i] * atomValue(atom, given.costs, given.payload, subject),
          0,
        ),
  );
  let demand = 0;
  const roles = [...grouping(point)].map(([role, nodes]): [string, MeasuredRole] => {
    const columns = FIELDS.map((_, field) =>
      busiestAmong(nodes, (node) => over(seconds, [node * FIELDS.length + field])).map(
        (node) => node * FIELDS.length + field,
      ),
    );
    const busy = RESOURCES.map(
      (resource, i) => [resource, mapValues(slopes, (list) => over(list, columns[i]))] as const,
    );
    demand = Math.max(demand, ...RESOURCES.map((_, i) => over(seconds, columns[i]).value));
    const isUniform = columns.every(({ length }) => length === nodes.length);
    return [
      role,
      { isUniform, busy: Object.fromEntries(busy), syncs: over(values, columns[RESOURCES.length]) },
    ];
  });
  return { messages: over(values, [width - 1]), roles: new Map(roles), demand };
}

/** Returns `whole` less what `batched` saves over `single`. */
export function lessSavings(whole: MeasuredLoad, single: MeasuredLoad, batched: MeasuredLoad): MeasuredLoad {
  const less = (...[a, b, c]: readonly Measured[]): Measured => ({
    value: a.value - b.value + c.value,
    error: Math.hypot(a.error, b.error, c.error),
  });
  const roles = [...whole.roles].map(([role, own]): [string, MeasuredRole] => {
    const all = [own, single.roles.get(role) ?? own, batched.roles.get(role) ?? own];
    const busy = mapValues(own.busy, (form, resource) =>
      mapValues(form, (_, atom) => less(...all.map((one) => one.busy[resource][atom]))),
    );
    return [role, { isUniform: own.isUniform, busy, syncs: less(...all.map(({ syncs }) => syncs)) }];
  });
  return {
    messages: less(whole.messages, single.messages, batched.messages),
    roles: new Map(roles),
    demand: whole.demand - single.demand + batched.demand,
  };
}

/** Moves the clients onto the servers that would batch. It returns its argument if they are there already. */
export function withClientsAtServers(screened: Screened): Screened {
  const { subject } = screened;
  const clients = isLed(subject) ? [{ at: "leader", share: 1 }] : clientsAtEntries(subject);
  const { writesCrossLink, ...workload } = subject.workload;
  const areThere = !writesCrossLink && workload.clients.every(({ at }, i) => at === clients[i]?.at);
  return areThere ? screened : { ...screened, subject: { ...subject, workload: { ...workload, clients } } };
}

/**
 * Measures the work per request at saturation. A burst from elsewhere reaches a server as a trickle, whose
 * batches change with every cost. What batches save is therefore measured with clients at the servers that batch.
 */
function saturated(screened: Screened, point: Point, run: number, grouping?: RoleNodes): MeasuredLoad {
  const by = (meter: typeof inBursts, one: Screened): MeasuredLoad =>
    measure(one, point, meter(one, point, run), grouping);
  const direct = withClientsAtServers(screened);
  if (screened.behavior === "timed" || direct === screened) return by(inBursts, screened);
  return lessSavings(by(oneAtATime, screened), by(oneAtATime, direct), by(inBursts, direct));
}

export const SATURATED_JOB = {
  name: "saturated",
  run: (screened: Screened, point: Point, run: number, nodes?: ReturnType<RoleNodes>): MeasuredLoad =>
    saturated(screened, point, run, nodes && (() => nodes)),
};

/** A protocol batches if a burst needs less than this fraction of the work per request. */
const BATCHING_GAIN = 0.9;

/** If a burst needs this fraction of the whole cluster's work or more, it spares no node enough to count. */
const SAME_WORK = 0.98;
const BURST_REQUESTS = 320;

/** Whether a burst spares the cluster any work. Two short probes tell, whereas the busiest node's saving takes dozens. */
export function sparesWork(screened: Screened, given: Point): boolean {
  const { subject, behavior } = screened;
  const point = fastMachines(screened, given);
  const gap = quietGap(subject, point);
  const totalsOf = (requests: number, between: number, wait: number): number[] => {
    const count = inTurns(requests, turnsAt(subject, point));
    const start = (WARM_UP + 1) * gap;
    const gaps = [...evenGaps(WARM_UP + 1, gap), ...evenGaps(count - 1, between)];
    const readAt = [start - gap / 64, start + (count - 1) * between + wait];
    const { readings, latencies } = probe(subject, point, { gaps, readAt, latency: gap });
    const [before, after] = readings.map(({ nodes, messages }) => [
      ...RESOURCES.map((resource) => sum(nodes.map((node) => node[resource]))),
      messages,
    ]);
    // A burst that is still being served has not shown its work.
    return after.map((total, i) => (latencies.every((one) => one < wait) ? (total - before[i]) / count : 0));
  };
  const alone = totalsOf(behavior === "same" ? 2 : FEW_REQUESTS, gap, gap - gap / 64);
  const together = totalsOf(BURST_REQUESTS, 0, gap);
  return together.every((total) => total === 0) || together.some((total, i) => total < SAME_WORK * alone[i]);
}

/** Returns whether requests that arrive together need less work each. */
export function batches(screened: Screened, reads: number): boolean {
  const point = { ...screened.typical, reads };
  if (!sparesWork(withClientsAtServers(screened), point)) return false;
  const alone = measure(screened, point, oneAtATime(screened, point, 1));
  const together = saturated(screened, point, 1);
  const savesMessages = together.messages.value < BATCHING_GAIN * alone.messages.value;
  return together.demand < BATCHING_GAIN * alone.demand || (screened.hasBatchTimer === true && savesMessages);
}
