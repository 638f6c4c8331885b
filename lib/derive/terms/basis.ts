/** The counted parts of a sweep's closed forms, which hold for an open load and for closed-loop users alike. */
import { mapValues } from "../../core/collections/records.ts";
import type { Symbols } from "../../formula/field-symbols.ts";
import { termOf } from "../algebra/read-term.ts";
import { type System, solved } from "../algebra/shorten.ts";
import { inputName } from "../algebra/symbols.ts";
import {
  APPROXIMATE,
  call,
  number,
  product,
  substituted,
  symbol,
  type Term,
  textOf,
  valueAt,
} from "../algebra/terms.ts";
import type { Form } from "../laws/forms.ts";
import type { Point } from "../trace/subject.ts";
import { capacityOf, type Expected, utilizationAt } from "../trace/under-load.ts";
import { FACTORS } from "../waits/old-symbols.ts";
import { type Batching, mostAt, withSetting } from "./batching.ts";
import { type Demands, demandsOf, withWindow } from "./demands.ts";
import { countText } from "./form-terms.ts";
import { type Idle, idleOf } from "./idle.ts";
import { IdleGaps } from "./idle-gaps.ts";
import { utilizationOf } from "./idle-load.ts";
import { inFlightLimit } from "./in-flight.ts";
import { UNLIMITED_RATE } from "./limits.ts";
import type { Load } from "./load.ts";
import { byResource } from "./load.ts";
import { withPackets } from "./packets.ts";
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
  readonly rounds: readonly string[];
  /** The throughput of saturated probes over the equation's capacity. It is 1 if they agree, and NaN without a limit. */
  readonly capacityRatio: number;
  readonly idleGaps: IdleGaps;
  /** Whether the wait is that of the client's latency, which includes the queue in front of the server. */
  readonly isAtClient: boolean;
  /** Adds the packets' headers to the times on links. */
  onWire(term: Term): Term;
}

/** All equations, and the symbols of the waits that were chosen for them. */
export interface Completed {
  readonly system: System;
  readonly symbols: Symbols;
}

const CAPACITY_BUDGET = 3e5;
const CAPACITY_TOLERANCE = 0.1;

/** Wraps each count that has no exact form, so that the equations that contain it can be marked. */
function withMarks(structure: Structure): Structure {
  const marked = (form: Form): Form =>
    mapValues(form, (count) =>
      count.isExact
        ? count
        : { parts: [{ factor: 1, term: `${APPROXIMATE}(${countText(count)})` }], isExact: false },
    );
  const ofLoad = (load: Load): Load => ({
    ...load,
    roles: load.roles.map((role) => ({ ...role, busy: byResource((name) => marked(role.busy[name])) })),
  });
  const ofKind = ({ paths, toClient, alone, saturated, byEntry, ...others }: RequestKind): RequestKind => {
    const full = ofLoad(saturated);
    return {
      ...others,
      paths: paths.map(marked),
      toClient: toClient && marked(toClient),
      alone: alone === saturated ? full : alone && ofLoad(alone),
      saturated: full,
      byEntry: byEntry && { ...byEntry, own: ofLoad(byEntry.own), others: ofLoad(byEntry.others) },
    };
  };
  const { write, read, slow } = structure;
  return { ...structure, write: ofKind(write), read: read && ofKind(read), slow: slow && marked(slow) };
}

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

/** The values of a request that is alone. */
export const ALONE = { batchRequests: number(1) };

const aloneIn = ({ batching, idle }: Pick<Basis, "batching" | "idle">): System => ({
  ...ALONE,
  batchWait: batching?.timer
    ? termOf(batching.limit ? `${batching.timer} * min(1, ${inputName(batching.limit)} - 1)` : batching.timer)
    : number(0),
  ...idle.system,
});

function expectedIn(system: System, { inputs }: Situation): Expected {
  const { idleLatency, clientTrip, capacity } = solved(system, inputs);
  return { idleLatency: idleLatency + clientTrip, capacity, fullRate: capacity, messages: 0 };
}

/**
 * Measures the capacity. If it differs from the expected one, the users may have been too few to fill the batches, so
 * a second probe has enough for several.
 *
 * @param batch the most requests in a batch
 */
async function probedCapacity(
  structure: Structure,
  point: Point,
  expected: Expected,
  batch: number,
): Promise<number | null> {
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
    .map((one) => ({ ...one, expected: expectedIn(system, one) }))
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

export async function basisOf(
  given: Structure,
  batching: Batching | null,
  situations: readonly Situation[],
  latencies: readonly string[],
): Promise<Basis> {
  const structure = withMarks(given);
  const counted = withWindow(
    demandsOf(structure, batching, situations[batching ? situations.length - 1 : 0].inputs),
    situations.map(({ inputs }) => inputs),
  );
  const onWire = withPackets(
    situations.map(({ inputs }) => inputs),
    counted.fixed["linkOfWrite"] ?? counted.fixed["linkDemand"],
  );
  const demands = { ...counted, fixed: mapValues(counted.fixed, onWire) };
  const plain = idleOf(structure, batching, situations);
  const idle = { ...plain, system: mapValues(plain.system, onWire) };
  const slots =
    batching !== null && batching.limit === undefined
      ? null
      : await inFlightLimit(batching ? unbatched(given, batching) : given);
  const single = substituted(idle.system["writeLatency"], { ...ALONE, batchWait: number(0) });
  const round = batching === null ? symbol("idleLatency") : single;
  const slotTerm = slots === 1 ? number(1) : symbol("slots");
  const { capacity: ofMachines, ...others } = demands.fixed;
  const fixed = { ...(slots && { slots: number(slots) }), ...others };
  const window =
    slots && product([slotTerm, batching?.limit ? symbol(inputName(batching.limit)) : number(1)], [round]);
  const systemWith = (capacity: Term): System => ({
    ...fixed,
    ...aloneIn({ batching, idle }),
    ...demands.ofBatches,
    capacity,
  });
  const limited = window ? call("min", [ofMachines, window]) : ofMachines;
  const capacityRatio = await capacityRatioOf(structure, batching, systemWith(limited), situations);
  // An unconfirmed limit may still shape the wait, but it must not declare a swept point overloaded.
  const isOverloaded = ({ inputs }: Situation): boolean =>
    inputs["rate"] >= solved(systemWith(limited), inputs)["capacity"];
  const capacity = capacityRatio === 1 || !situations.some(isOverloaded) ? limited : ofMachines;
  const isBusy =
    capacity !== ofMachines && isLimitBusy(structure, systemWith(capacity), situations[0], demands.busiest);
  const utilization =
    isBusy || batching !== null
      ? { term: isBusy ? termOf("rate / capacity") : product([symbol("rate"), demands.busiest]), system: {} }
      : utilizationOf(structure.screened.subject, fixed, demands.busiest, situations);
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
    slots: batching === null && capacity !== ofMachines ? slots : null,
    rounds: slots && batching ? [`(${textOf(single)}) / ${textOf(slotTerm)}`] : [],
    capacityRatio,
    idleGaps: new IdleGaps(structure.screened, aloneIn({ batching, idle }), isAtClient),
    isAtClient,
    onWire,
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
