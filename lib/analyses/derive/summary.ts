/** Summarizes how a derived formula fared on unseen points. */
import { formatQuantity } from "../../core/units.ts";
import {
  CAPACITY_TOLERANCE,
  type CheckedCapacity,
  type CheckedPoint,
  type Checks,
  LATENCY_TOLERANCE,
} from "../../derive/waits/validation.ts";

/** The test of a derived formula on points that its derivation did not use. */
export interface Validation {
  /** The findings, in a few sentences. */
  readonly text: string;
  /** Whether the latency is within the tolerance at 90% of the points or more. */
  readonly fits: boolean;
  readonly tolerance: number;
  readonly within: number;
  readonly total: number;
  readonly points: readonly CheckedPoint[];
  readonly capacity: {
    readonly fits: boolean;
    readonly tolerance: number;
    readonly within: number;
    readonly total: number;
    readonly points: readonly CheckedCapacity[];
  };
}

const REQUIRED = 0.9;

export const percent = (fraction: number): string =>
  fraction > 0 && fraction < 0.005 ? "under 1%" : `${Math.round(100 * fraction)}%`;

const hits = (points: readonly { readonly within: boolean }[]): number =>
  points.filter(({ within }) => within).length;
const fitsAt = (points: readonly { readonly within: boolean }[]): boolean =>
  points.length > 0 && hits(points) >= REQUIRED * points.length;

/** Describes the largest region, by utilization or by cluster size, in which the formula fits. */
function partThatFits(points: readonly CheckedPoint[]): string {
  const regions = points.flatMap(({ utilization, inputs: { nodes } }) => [
    {
      name: `up to ${percent(utilization)} utilization`,
      own: points.filter((one) => one.utilization <= utilization * 1.001),
    },
    { name: `up to ${nodes} nodes`, own: points.filter((one) => one.inputs["nodes"] <= nodes) },
  ]);
  const [best] = regions
    .filter(({ own }) => own.length >= 7 && fitsAt(own))
    .sort((a, b) => b.own.length - a.own.length);
  return best === undefined
    ? "It does not fit in any wide range of load or cluster size."
    : `It fits ${hits(best.own)} of the ${best.own.length} points ${best.name}.`;
}

/** Says whether the misses come from the counted part of the formula or from the fitted one. */
function idleSentence(points: readonly CheckedPoint[]): string[] {
  if (points.every(({ idleError }) => idleError === null)) return [];
  const idle = points.map(({ idleError }) => ({ within: Math.abs(idleError ?? 1) <= LATENCY_TOLERANCE }));
  const cause = hits(idle) === idle.length ? ", so the misses come from the fitted wait W" : "";
  return [`Without load, it fits ${hits(idle)} of them${cause}.`];
}

function worstMiss(points: readonly CheckedPoint[]): string {
  const [{ error, utilization, inputs }] = [...points].sort(
    (a, b) => Math.abs(b.error ?? 1e9) - Math.abs(a.error ?? 1e9),
  );
  const where = `${inputs["nodes"]} nodes and ${percent(utilization)} utilization`;
  if (error === null) return `At ${where}, most simulated requests failed.`;
  const size =
    error > 1
      ? `${Number((error + 1).toPrecision(2))} times as slow`
      : `${percent(Math.abs(error))} ${error > 0 ? "slower" : "faster"}`;
  return `At worst, the simulation is ${size} (${where}).`;
}

export function validationOf({ latency, capacity }: Checks): Validation {
  const fits = fitsAt(latency);
  const reach = `up to ${Math.max(...latency.map(({ inputs }) => inputs["nodes"]))} nodes and ${percent(Math.max(...latency.map(({ utilization }) => utilization)))} utilization`;
  const score = `within ${percent(LATENCY_TOLERANCE)} at ${fits ? "" : "only "}${hits(latency)} of ${latency.length} unseen points, ${reach}`;
  const worstCapacity = Math.max(...capacity.map(({ error }) => Math.abs(error)));
  const payloads = latency.map(({ inputs }) => inputs["payload"]);
  const size = (bytes: number): string => formatQuantity(bytes, "size", 2);
  const sentences = [
    fits ? `The latency is ${score}.` : `No compact formula fits everywhere: the latency is ${score}.`,
    `Their payloads range from ${size(Math.min(...payloads))} to ${size(Math.max(...payloads))}.`,
    ...(fits ? [] : [...idleSentence(latency), partThatFits(latency)]),
    ...(hits(latency) === latency.length ? [] : [worstMiss(latency)]),
    capacity.length === 0
      ? "The capacity was not checked, because saturating this system takes too many requests."
      : `The capacity is within ${percent(CAPACITY_TOLERANCE)} at ${hits(capacity)} of ${capacity.length} unseen points${hits(capacity) === capacity.length ? "" : `, and off by up to ${percent(worstCapacity)}`}.`,
  ];
  return {
    text: sentences.join(" "),
    fits,
    tolerance: LATENCY_TOLERANCE,
    within: hits(latency),
    total: latency.length,
    points: latency,
    capacity: {
      fits:
        capacity.length > 0 &&
        hits(capacity) >= capacity.length - 1 &&
        worstCapacity <= 2 * CAPACITY_TOLERANCE,
      tolerance: CAPACITY_TOLERANCE,
      within: hits(capacity),
      total: capacity.length,
      points: capacity,
    },
  };
}
