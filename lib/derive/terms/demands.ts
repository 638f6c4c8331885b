/** Writes the time per request at the busiest resource of each kind, and the capacity that follows from it. */

import { termOf } from "../algebra/read-term.ts";
import { type System, solved } from "../algebra/shorten.ts";
import { call, number, product, symbol, type Term, textOf, valueAt } from "../algebra/terms.ts";
import { ZERO } from "../laws/fitted-counts.ts";
import type { Form } from "../laws/forms.ts";
import type { Values } from "../trace/inputs.ts";
import { QUEUE_TITLES } from "../waits/old-symbols.ts";
import { type Batching, mostAt, mostOf } from "./batching.ts";
import { demandOf, type Limit, limitsOf, mixesReads, QUEUES } from "./limits.ts";
import type { Load } from "./load.ts";
import { byResource } from "./load.ts";
import { inBytes } from "./situation.ts";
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
        return rest.parts.length > 0 && finder.isAtMost(ZERO, rest) ? [[atom, rest]] : [];
      }),
    );
  const whole = alone ?? saturated;
  const roles = whole.roles.map((one) => {
    const shared = saturated.roles.find(({ role }) => role === one.role) ?? one;
    return { ...one, busy: byResource((name) => less(one.busy[name], shared.busy[name])) };
  });
  return { ...whole, roles };
}

const highest = (terms: readonly Term[]): Term => (terms.length === 0 ? number(0) : call("max", terms));

/** Returns the time per request at the node and resource of a queue that are busiest at some inputs and size of batches. */
function busiestOf(structure: Structure, queue: string, inputs: Values, batchSize = 1) {
  const timeOf = ({ role, resource, demand }: Limit): number => {
    const full = demandOf(structure, ({ saturated }) => saturated, role, resource).demand;
    const [alone, shared] = [demand, full].map((text) => valueAt(inBytes(text), inputs));
    return shared + (alone - shared) / batchSize;
  };
  const ofLoad = (loadOf: (kind: RequestKind) => Load): Limit[] =>
    limitsOf(structure, loadOf).map(({ role, resource }) =>
      demandOf(structure, ({ alone, saturated }) => alone ?? saturated, role, resource),
    );
  const [{ role, resource }] = [
    ...ofLoad(({ alone, saturated }) => alone ?? saturated),
    ...ofLoad(({ saturated }) => saturated),
  ]
    .filter((one) => QUEUES[one.resource] === queue)
    .sort((a, b) => timeOf(b) - timeOf(a));
  return (loadOf: (kind: RequestKind) => Load): Term =>
    inBytes(demandOf(structure, loadOf, role, resource).demand);
}

/** The size of a batch under load if neither a timer nor a limit gives it. */
const USUAL_BATCH = 8;

function splitDemands(structure: Structure, batching: Batching, inputs: Values): System {
  const { timer } = batching;
  const gathered = timer && inputs["rate"] > 0 ? 1 + inputs["rate"] * inputs[timer] : USUAL_BATCH;
  const size = Math.min(gathered, mostAt(batching, inputs) ?? gathered);
  const limits = limitsOf(structure, ({ alone, saturated }) => alone ?? saturated);
  const entries = [...new Set(limits.map(({ resource }) => QUEUES[resource]))].flatMap((queue) => {
    const timeOf = busiestOf(structure, queue, inputs, size);
    return [
      [`${queue}PerRequest`, timeOf(({ saturated }) => saturated)],
      [`${queue}PerBatch`, timeOf((kind) => perBatchOf(structure, kind))],
    ];
  });
  return Object.fromEntries(entries);
}

/** Writes the demand on a queue as a mix of those of a write and a read, which a wait of M/G/1 needs. */
function mixedDemand(structure: Structure, queue: string, all: readonly Term[], inputs: Values): System {
  const timeOf = busiestOf(structure, queue, inputs);
  const whole = timeOf(({ saturated }) => saturated);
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

const QUEUE_NAMES = Object.keys(QUEUE_TITLES);

/** @param inputs those of a typical point, at which the busiest node of each queue is chosen */
export function demandsOf(structure: Structure, batching: Batching | null, inputs: Values): Demands {
  if (batching === null) {
    const limits = limitsOf(structure, ({ saturated }) => saturated);
    const queues = QUEUE_NAMES.filter((queue) => limits.some(({ resource }) => QUEUES[resource] === queue));
    const demands = queues.map((queue): System => {
      const own = limits
        .filter(({ resource }) => QUEUES[resource] === queue)
        .map(({ demand }) => inBytes(demand));
      return mixesReads(structure)
        ? mixedDemand(structure, queue, own, inputs)
        : { [`${queue}Demand`]: highest(own) };
    });
    const busiest = highest(queues.map((queue) => symbol(`${queue}Demand`)));
    const capacity = queues.length === 0 ? call("min", []) : product([], [busiest]);
    return { fixed: Object.assign({}, ...demands, { capacity }), ofBatches: {}, busiest, batched: [] };
  }
  const parts = splitDemands(structure, batching, inputs);
  const batched = QUEUE_NAMES.filter((queue) => `${queue}PerBatch` in parts);
  const withSize = (queue: string, size: string | undefined): Term =>
    termOf(size === undefined ? `${queue}PerRequest` : `${queue}PerRequest + ${queue}PerBatch / ${size}`);
  const full = highest(batched.map((queue) => withSize(queue, mostOf(batching))));
  return {
    fixed: { ...parts, capacity: product([], [full]) },
    ofBatches: Object.fromEntries(
      batched.map((queue) => [`${queue}Demand`, withSize(queue, "batchRequests")]),
    ),
    busiest: highest(batched.map((queue) => symbol(`${queue}Demand`))),
    batched,
  };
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
