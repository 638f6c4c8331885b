/** Writes the time per request at the busiest resource of each kind, and the capacity that follows from it. */

import { termOf } from "../algebra/read-term.ts";
import { type System, solved } from "../algebra/shorten.ts";
import { QUEUE_TITLES } from "../algebra/symbols.ts";
import {
  call,
  isZero,
  product,
  sum,
  symbol,
  type Term,
  textOf,
  type Values,
  valueAt,
  ZERO,
} from "../algebra/terms.ts";
import type { Form } from "../laws/forms.ts";
import { type Batching, mostAt, mostOf } from "./batching.ts";
import {
  ALONE,
  demandOf,
  highest,
  type Limit,
  type LoadOf,
  limitsOf,
  mixesReads,
  QUEUES,
  SATURATED,
} from "./limits.ts";
import type { Load } from "./load.ts";
import { byResource } from "./load.ts";
import type { RequestKind, Structure } from "./structure.ts";

export interface Demands {
  /** The equations that do not depend on the size of a batch, up to the capacity. */
  readonly fixed: System;
  /** The demands that depend on the size of a batch. */
  readonly ofBatches: System;
  /** The time per request at the busiest resource. */
  readonly busiest: Term;
  /** The queues whose work depends on the size of a batch. */
  readonly batched: readonly string[];
}

/** Returns the work that a request needs alone, but not as one more request of a batch. */
export function perBatchOf({ finder }: Structure, { alone, saturated }: RequestKind): Load {
  const less = (whole: Form, part: Form): Form =>
    Object.fromEntries(
      Object.entries(whole).flatMap(([atom, count]) => {
        const rest = finder.difference(count, part[atom] ?? ZERO);
        return !isZero(rest) && finder.isAtMost(ZERO, rest) ? [[atom, rest]] : [];
      }),
    );
  const whole = alone ?? saturated;
  const roles = whole.roles.map((one) => {
    const shared = saturated.roles.find(({ role }) => role === one.role) ?? one;
    return { ...one, busy: byResource((name) => less(one.busy[name], shared.busy[name])) };
  });
  return { ...whole, roles };
}

/** Returns the role and the resource of a queue that are busiest at some inputs and size of batches. */
function busiestOf(structure: Structure, queue: string, inputs: Values, batchSize = 1): Limit {
  const timeOf = ({ role, resource }: Limit): number => {
    const [alone, shared] = [ALONE, SATURATED].map((loadOf) =>
      valueAt(demandOf(structure, loadOf, role, resource), inputs),
    );
    return shared + (alone - shared) / batchSize;
  };
  const all = [...limitsOf(structure, ALONE), ...limitsOf(structure, SATURATED)];
  return all
    .filter(({ resource }) => QUEUES[resource] === queue)
    .reduce((a, b) => (timeOf(b) > timeOf(a) ? b : a));
}

/** The size of a batch under load if neither a timer nor a limit gives it. */
const USUAL_BATCH = 8;

/** The time of each request and of each batch at one resource. */
type Split = readonly [perRequest: Term, perBatch: Term];

/** Lists a queue's busiest resource at the usual size of a batch, and then any other that is busiest at another size. */
function splitsOf(structure: Structure, batching: Batching, queue: string, inputs: Values): Split[] {
  const { timer } = batching;
  const gathered = timer && inputs["rate"] > 0 ? 1 + inputs["rate"] * inputs[timer] : USUAL_BATCH;
  const most = mostAt(batching, inputs) ?? Number.POSITIVE_INFINITY;
  const busiest = [Math.min(gathered, most), 1, most].map((size) =>
    busiestOf(structure, queue, inputs, size),
  );
  const distinct = new Map(busiest.map((one) => [`${one.role} ${one.resource}`, one]));
  return [...distinct.values()].map(({ role, resource }) => [
    demandOf(structure, SATURATED, role, resource),
    demandOf(structure, (kind) => perBatchOf(structure, kind), role, resource),
  ]);
}

function batchedDemands(structure: Structure, batching: Batching, inputs: Values): Demands {
  const batched = queuesOf(limitsOf(structure, ALONE));
  const splits = new Map(batched.map((queue) => [queue, splitsOf(structure, batching, queue, inputs)]));
  const parts = [...splits].flatMap(([queue, [[perRequest, perBatch]]]) => [
    [`${queue}PerRequest`, perRequest],
    [`${queue}PerBatch`, perBatch],
  ]);
  const withSize = (queue: string, size: Term | undefined): Term => {
    const [, ...others] = splits.get(queue) ?? [];
    const all: Split[] = [[symbol(`${queue}PerRequest`), symbol(`${queue}PerBatch`)], ...others];
    return highest(all.map(([each, shared]) => (size ? sum([each, product([shared], [size])]) : each)));
  };
  const most = mostOf(batching);
  const full = highest(
    batched.map((queue) => withSize(queue, most === undefined ? undefined : termOf(most))),
  );
  return {
    fixed: { ...Object.fromEntries(parts), capacity: product([], [full]) },
    ofBatches: Object.fromEntries(
      batched.map((queue) => [`${queue}Demand`, withSize(queue, symbol("batchRequests"))]),
    ),
    busiest: highest(batched.map((queue) => symbol(`${queue}Demand`))),
    batched,
  };
}

/** Writes the demand on a queue as a mix of those of a write and a read, which a wait of M/G/1 needs. */
function mixedDemand(structure: Structure, queue: string, all: readonly Term[], inputs: Values): System {
  const { role, resource } = busiestOf(structure, queue, inputs);
  const timeOf = (loadOf: LoadOf): Term => demandOf(structure, loadOf, role, resource);
  const whole = timeOf(SATURATED);
  const write = timeOf(() => structure.write.saturated);
  const read = timeOf(() => (structure.read as RequestKind).saturated);
  if (textOf(write) === textOf(read)) return { [`${queue}Demand`]: highest(all) };
  const mix = termOf(`(1 - readShare) * ${queue}OfWrite + readShare * ${queue}OfRead`);
  return {
    [`${queue}OfWrite`]: write,
    [`${queue}OfRead`]: read,
    [`${queue}Demand`]: highest(all.map((one) => (textOf(one) === textOf(whole) ? mix : one))),
  };
}

const queuesOf = (limits: readonly Limit[]): string[] =>
  Object.keys(QUEUE_TITLES).filter((queue) => limits.some(({ resource }) => QUEUES[resource] === queue));

/** @param inputs those of a typical point, at which the busiest node of each queue is chosen */
export function demandsOf(structure: Structure, batching: Batching | null, inputs: Values): Demands {
  if (batching !== null) return batchedDemands(structure, batching, inputs);
  const limits = limitsOf(structure, SATURATED);
  const queues = queuesOf(limits);
  const demands = queues.map((queue): System => {
    const own = limits.flatMap(({ resource, demand }) => (QUEUES[resource] === queue ? demand : []));
    return mixesReads(structure)
      ? mixedDemand(structure, queue, own, inputs)
      : { [`${queue}Demand`]: highest(own) };
  });
  const busiest = highest(queues.map((queue) => symbol(`${queue}Demand`)));
  const capacity = queues.length === 0 ? call("min", []) : product([], [busiest]);
  return { fixed: Object.assign({}, ...demands, { capacity }), ofBatches: {}, busiest, batched: [] };
}

/** A TCP window gets a term if it is at least this busy, relative to the busiest machine, at some point. */
const NOTABLE_WINDOW = 0.5;

/** Adds the busiest TCP window as a resource. By Little's law, it holds the bytes that are sent during a round trip. */
export function withWindow(demands: Demands, points: readonly Values[]): Demands {
  const windowDemand = termOf("(payload + header) * setupWindow / tcpWindow");
  const matters = (inputs: Values): boolean =>
    valueAt(windowDemand, inputs) * solved(demands.fixed, inputs)["capacity"] > NOTABLE_WINDOW;
  if (!points.every((inputs) => "setupWindow" in inputs) || !points.some(matters)) return demands;
  const { capacity, ...others } = demands.fixed;
  const busiest = highest([demands.busiest, symbol("windowDemand")]);
  const limit =
    demands.batched.length === 0
      ? product([], [busiest])
      : call("min", [capacity, termOf("1 / windowDemand")]);
  return { ...demands, fixed: { ...others, windowDemand, capacity: limit }, busiest };
}

/** Returns the size of a batch with which each resource just keeps up with a rate, unless another always needs more. */
export function keepUpSizes({ batched, fixed }: Demands, rate: string, points: readonly Values[]): Term[] {
  const all = points.map((inputs) => solved(fixed, inputs));
  const isLighter = (queue: string, other: string): boolean =>
    all.every((one) => ["PerRequest", "PerBatch"].every((part) => one[queue + part] < one[other + part]));
  return batched
    .filter((queue) => !batched.some((other) => isLighter(queue, other)))
    .map((queue) => termOf(`${rate} * ${queue}PerBatch / (1 - ${rate} * ${queue}PerRequest)`));
}
