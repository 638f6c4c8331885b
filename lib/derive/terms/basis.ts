/** The counted parts of the formulas, which hold for an open load and for closed-loop users alike. */

import { mapValues } from "../../core/collections/records.ts";
import type { Symbols } from "../../formula/field-symbols.ts";
import { termOf } from "../algebra/read-term.ts";
import { type System, solved } from "../algebra/shorten.ts";
import { FACTORS, inputName } from "../algebra/symbols.ts";
import {
  call,
  number,
  ONE,
  product,
  substituted,
  symbol,
  type Term,
  valueAt,
  ZERO,
} from "../algebra/terms.ts";
import type { Point } from "../trace/subject.ts";
import { type Expected, utilizationAt } from "../trace/under-load.ts";
import { type Batching, mostAt, withSetting } from "./batching.ts";
import { type Demands, demandsOf, withWindow } from "./demands.ts";
import { type Idle, idleOf } from "./idle.ts";
import { IdleGaps } from "./idle-gaps.ts";
import { type Utilization, utilizationOf } from "./idle-load.ts";
import { capacityOf, inFlightLimit } from "./in-flight.ts";
import { ALONE, UNLIMITED_RATE } from "./limits.ts";
import { type Packets, packetsAnywhere, packetsAt } from "./packets.ts";
import type { Situation } from "./situation.ts";
import type { RequestKind, Structure } from "./structure.ts";

export interface Basis {
  readonly structure: Structure;
  readonly batching: Batching | null;
  readonly situations: readonly Situation[];
  readonly demands: Demands;
  readonly idle: Idle;
  readonly capacity: Term;
  /** The utilization at the input `rate`. */
  readonly utilization: Term;
  /** The most requests in flight, if that limits the capacity and there are no batches. */
  readonly slots: number | null;
  /** The time for which a batch holds one of a limited number of slots. Empty if there is no such limit. */
  readonly rounds: readonly Term[];
  /** The throughput of saturated probes over the equation's capacity. It is 1 if they agree, and NaN without a limit. */
  readonly capacityRatio: number;
  readonly idleGaps: IdleGaps;
  /** Whether the wait is that of the client's latency, which includes the queue in front of the server. */
  readonly isAtClient: boolean;
  readonly packets: Packets;
}

/** All equations, and the symbols of the waits that were chosen for them. */
export interface Completed {
  readonly system: System;
  readonly symbols: Symbols;
}

const CAPACITY_BUDGET = 3e5;
const CAPACITY_TOLERANCE = 0.1;

/** Returns the structure of the same protocol with batches of one request. */
function unbatched(structure: Structure, { limit }: Batching): Structure {
  const { screened, write, read } = structure;
  const single = (kind: RequestKind): RequestKind => ({ ...kind, saturated: kind.alone ?? kind.saturated });
  const subject = withSetting(screened.subject, limit, 1);
  return {
    ...structure,
    screened: { ...screened, subject },
    write: single(write),
    read: read && single(read),
  };
}

/** The size of the batch of a request that is alone. */
const SINGLE = { batchRequests: number(1) };

/** Returns the equations of a request that is alone. It waits for a batch's whole timer, unless it fills the batch. */
function aloneIn(batching: Batching | null, idle: Idle): System {
  const timer = batching?.timer ? symbol(batching.timer) : ZERO;
  const isOpen = batching?.limit ? termOf(`min(1, ${inputName(batching.limit)} - 1)`) : ONE;
  return { ...SINGLE, batchWait: product([timer, isOpen]), ...idle.system };
}

/** Returns the values of the equations that determine how long to probe a situation. */
export function expectedIn(
  { finder, write }: Structure,
  system: System,
  { point, inputs }: Situation,
  served = 1,
): Expected {
  const { capacity, idleLatency, clientTrip, batchRequests = 1 } = solved(system, inputs);
  const messages = finder.at(ALONE(write).messages, point.shape) / batchRequests;
  return {
    idleLatency: idleLatency + clientTrip,
    capacity,
    fullRate: Math.min(served * capacity, 1e12),
    messages,
  };
}

/**
 * Measures the capacity, unless a `load` has done so. If it differs from the expected one, the users may have been
 * too few to fill the batches, so a second probe has enough for several.
 *
 * @param batch the most requests in a batch
 */
async function probedCapacity(
  structure: Structure,
  point: Point,
  expected: Expected,
  batch: number,
): Promise<number | null> {
  const known = point.real?.workload.load?.capacity;
  if (known !== undefined) return known;
  const first = await capacityOf(structure, point, expected, CAPACITY_BUDGET);
  const batchTime = batch / expected.capacity;
  const isClose = first === null || Math.abs(first / expected.capacity - 1) <= CAPACITY_TOLERANCE;
  if (isClose || batchTime <= expected.idleLatency) return first;
  const full = { ...expected, idleLatency: expected.idleLatency + batchTime };
  return (await capacityOf(structure, point, full, CAPACITY_BUDGET)) ?? first;
}

async function capacityRatioOf(
  structure: Structure,
  batching: Batching | null,
  system: System,
  situations: readonly Situation[],
): Promise<number> {
  const byCapacity = situations
    .map((one) => ({ ...one, expected: expectedIn(structure, system, one) }))
    .sort((a, b) => a.expected.capacity - b.expected.capacity);
  const ends = [...new Set([byCapacity[0], byCapacity[byCapacity.length - 1]])];
  const measured = await Promise.all(
    ends.map(({ point, inputs, expected }) =>
      expected.capacity > UNLIMITED_RATE
        ? null
        : probedCapacity(structure, point, expected, (batching && mostAt(batching, inputs)) ?? 0),
    ),
  );
  for (const [i, { inputs, expected }] of ends.entries()) {
    if (expected.capacity > UNLIMITED_RATE) return Number.NaN;
    const ratio = (measured[i] ?? expected.capacity) / expected.capacity;
    // Users who wait only for a majority can outrun the window of a distant replica, whose backlog then grows.
    const outrunsWindow = ratio > 1 && solved(system, inputs)["windowDemand"] * expected.capacity > 0.999;
    if (Math.abs(ratio - 1) > CAPACITY_TOLERANCE && !outrunsWindow) return ratio;
  }
  return 1;
}

/**
 * Whether the limit on the requests in flight is a resource with a utilization, as a pool of servers is and a window
 * is not. A probe at half the capacity decides.
 */
function isLimitBusy(
  { screened }: Structure,
  system: System,
  { point, inputs }: Situation,
  demand: Term,
): boolean {
  const values = solved(system, inputs);
  const rate = values["capacity"] / 2;
  const ofMachines = rate * valueAt(demand, values);
  const found = utilizationAt(screened.subject, point, rate) ?? ofMachines;
  return Math.abs(found - 0.5) < Math.abs(found - ofMachines);
}

/** The demands and the idle latency, with the packets' headers. */
type Counted = Pick<Basis, "demands" | "idle" | "packets">;

export function countedOf(
  structure: Structure,
  batching: Batching | null,
  situations: readonly Situation[],
): Counted {
  const points = situations.map(({ inputs }) => inputs);
  const demands = withWindow(
    demandsOf(structure, batching, points[batching ? points.length - 1 : 0]),
    points,
  );
  const packets = situations.some(({ point }) => point.real)
    ? packetsAt(points, demands.fixed["linkOfWrite"] ?? demands.fixed["linkDemand"])
    : packetsAnywhere(structure.screened.subject.system.network);
  const idle = idleOf(structure, batching, situations);
  const fixed = { ...packets.system, ...mapValues(demands.fixed, packets.busy) };
  return {
    demands: { ...demands, fixed, ofBatches: mapValues(demands.ofBatches, packets.busy) },
    idle: { ...idle, system: mapValues(idle.system, packets.alone) },
    packets,
  };
}

/** A limit on the requests or the batches in flight. */
interface Slots {
  readonly count: number;
  /** The time for which a lone request holds a slot, over the number of slots. */
  readonly round: Term;
  /** The highest rate that the slots allow. */
  readonly rate: Term;
}

async function slotsOf(structure: Structure, batching: Batching | null, idle: Idle): Promise<Slots | null> {
  if (batching !== null && batching.limit === undefined) return null;
  const count = await inFlightLimit(batching ? unbatched(structure, batching) : structure);
  if (count === null) return null;
  const single = substituted(idle.system["writeLatency"], { ...SINGLE, batchWait: ZERO });
  const slots = count === 1 ? ONE : symbol("slots");
  const perSlot = batching?.limit ? symbol(inputName(batching.limit)) : ONE;
  const rate = product([slots, perSlot], [batching === null ? symbol("idleLatency") : single]);
  return { count, round: product([single], [slots]), rate };
}

/** @param latencies the latencies that are wanted, the main one first */
export async function basisOf(
  structure: Structure,
  batching: Batching | null,
  situations: readonly Situation[],
  latencies: readonly string[],
): Promise<Basis> {
  const { demands, idle, packets } = countedOf(structure, batching, situations);
  const slots = await slotsOf(structure, batching, idle);
  const { capacity: ofMachines, ...others } = demands.fixed;
  const fixed = { ...(slots && { slots: number(slots.count) }), ...others };
  const alone = { ...packets.system, ...aloneIn(batching, idle) };
  const systemWith = (capacity: Term): System => ({ ...fixed, ...alone, ...demands.ofBatches, capacity });
  const limited = slots ? call("min", [ofMachines, slots.rate]) : ofMachines;
  const capacityRatio = await capacityRatioOf(structure, batching, systemWith(limited), situations);
  // An unconfirmed limit may still shape the wait, but it must not declare a swept point overloaded.
  const isOverloaded = ({ inputs }: Situation): boolean =>
    inputs["rate"] >= solved(systemWith(limited), inputs)["capacity"];
  const hasSlots = slots !== null && (capacityRatio === 1 || !situations.some(isOverloaded));
  const capacity = hasSlots ? limited : ofMachines;
  const loadOf = (): Utilization => {
    const ofDemands = product([symbol("rate"), demands.busiest]);
    const isBusy = hasSlots && isLimitBusy(structure, systemWith(capacity), situations[0], demands.busiest);
    // Small batches can keep a machine busier than the slots are.
    const ofSlots =
      batching === null ? termOf("rate / capacity") : call("max", [termOf("rate / capacity"), ofDemands]);
    if (isBusy || batching !== null) return { term: isBusy ? ofSlots : ofDemands, system: {} };
    return utilizationOf(structure.screened.subject, fixed, demands.busiest, situations);
  };
  const utilization = loadOf();
  const isAtClient =
    latencies[0] === "clientLatency" && Object.keys(structure.write.toClient ?? {}).length > 0;
  return {
    structure,
    batching,
    situations,
    demands: { ...demands, fixed: { ...fixed, ...utilization.system } },
    idle,
    capacity,
    utilization: utilization.term,
    slots: batching === null && hasSlots ? slots.count : null,
    rounds: slots && batching ? [slots.round] : [],
    capacityRatio,
    idleGaps: new IdleGaps(structure.screened, alone, isAtClient),
    isAtClient,
    packets,
  };
}

/**
 * Multiplies some terms by their factors, and gives each fitted factor a name.
 *
 * @param first the position of the first free name
 */
export function weighted(
  terms: readonly (readonly [Term, number])[],
  first = 0,
): {
  readonly factors: System;
  readonly terms: readonly Term[];
} {
  const fitted = terms.filter(([, factor]) => factor !== 1 && factor !== 0);
  const factorOf = (one: (typeof terms)[number]): Term =>
    fitted.includes(one) ? symbol(FACTORS[first + fitted.indexOf(one)]) : number(one[1]);
  return {
    factors: Object.fromEntries(fitted.map(([, factor], i) => [FACTORS[first + i], number(factor)])),
    terms: terms.map((one) => product([factorOf(one), one[0]])),
  };
}
