/** Measures the capacity, and finds a limit on the requests in flight. */

import { extent, mean, median, standardDeviation } from "simple-statistics";
import { valueAt } from "../algebra/terms.ts";
import { allResultsOf } from "../trace/jobs.ts";
import { evenGaps, probe, succeeded } from "../trace/probe.ts";
import { numberSettings, type Screened } from "../trace/screening.ts";
import type { Point } from "../trace/subject.ts";
import { CYCLE_JOB, CYCLE_REQUESTS, type Expected } from "../trace/under-load.ts";
import { FormTerms } from "./form-terms.ts";
import { highest, limitsOf, mixed, SATURATED } from "./limits.ts";
import { costInputs } from "./situation.ts";
import type { Structure } from "./structure.ts";

/** A measured capacity below this fraction of the resources' capacity shows a limit in the protocol. */
const SHORTFALL = 0.85;

/** Number of standard errors within which a measured limit counts as equal to a stated one. */
const WITHIN_ERRORS = 2.5;
/** Number of idle requests that show how much the latency varies. */
const IDLE_REQUESTS = 40;

/**
 * Rounds a measured limit. One that is within sampling noise of 1 or of an integer setting, such as a number of servers,
 * takes that value: near saturation, an error of 1% in the capacity is one of 20% in the wait.
 */
function rounded({ subject, typical, latency, spacing, behavior }: Screened, limit: number): number {
  const plan = { gaps: evenGaps(IDLE_REQUESTS, 4 * spacing * latency), latency };
  const idle = behavior === "mixed" ? succeeded(subject, probe(subject, typical, plan).latencies) : [1];
  const error = standardDeviation(idle) / mean(idle) / Math.sqrt(CYCLE_REQUESTS);
  const stated = numberSettings(subject).flatMap(([, value, { integer }]) => (integer ? [value] : []));
  const [nearest] = [1, ...stated].sort((a, b) => Math.abs(a - limit) - Math.abs(b - limit));
  return Math.abs(nearest / limit - 1) <= WITHIN_ERRORS * error ? nearest : Number(limit.toPrecision(3));
}

/**
 * Measures the highest throughput with enough closed-loop users to saturate the bottleneck. If the protocol
 * batches, comparing two numbers of users cancels the cost per batch.
 *
 * @param budget the most messages to simulate
 * @returns null if the run would exceed the budget or failed
 */
export async function capacityOf(
  { screened, finder, write }: Structure,
  point: Point,
  expected: Expected,
  budget: number,
): Promise<number | null> {
  const isBatched = write.alone !== write.saturated;
  const wanted =
    Math.ceil(3 * expected.capacity * expected.idleLatency) +
    24 * (screened.behavior === "same" ? 1 : point.shape.nodes);
  const users = isBatched ? Math.max(wanted, 400) : wanted;
  if (
    users *
      (isBatched ? 18 : 6) *
      (finder.at(write.saturated.messages, point.shape) + point.shape.nodes / 4) >
    budget
  )
    return null;
  const calls = (isBatched ? [2 * users, users] : [users]).map((count): [Point, number] => [point, count]);
  const [cycle, shorter = 0] = await allResultsOf(CYCLE_JOB, screened, calls);
  if (cycle === null || shorter === null) return null;
  // By Little's law, throughput is users per cycle time.
  const capacity = users / (cycle - shorter);
  return capacity > 0 && Number.isFinite(capacity) ? capacity : null;
}

/** Returns the idle latency and the capacity that the counts give at a point. */
function countedAt(structure: Structure, point: Point): Expected {
  const { screened, finder, write } = structure;
  const inputs = costInputs(screened.subject, point, 0);
  const terms = new FormTerms(finder);
  const idleLatency = valueAt(
    mixed(structure, ({ paths }) => terms.maximum(paths)),
    inputs,
  );
  const capacity = 1 / valueAt(highest(limitsOf(structure, SATURATED).map(({ demand }) => demand)), inputs);
  return {
    idleLatency,
    capacity,
    fullRate: capacity,
    messages: finder.at(write.saturated.messages, point.shape),
  };
}

/**
 * Looks for a limit on the requests in flight, such as a window, a lock, or a block size.
 *
 * @returns the number of requests that the protocol serves per idle latency, or null if only resources limit it
 */
export async function inFlightLimit(structure: Structure): Promise<number | null> {
  const { typical, behavior } = structure.screened;
  const known = new Map<number, Promise<number | null>>();
  /** Returns the requests in flight at a multiple of the delay: infinite without a shortfall, and null if not measured. */
  const measure = async (factor: number): Promise<number | null> => {
    const point = { ...typical, costs: { ...typical.costs, delay: typical.costs["delay"] * factor } };
    const expected = countedAt(structure, point);
    // A limit shows with far fewer users than the resources could serve.
    const capped = { ...expected, capacity: Math.min(expected.capacity, 8000 / expected.idleLatency) };
    const measured = await capacityOf(structure, point, capped, behavior === "timed" ? 3e6 : 3e5);
    return measured && (measured < SHORTFALL * capped.capacity ? measured * expected.idleLatency : Infinity);
  };
  const limitAt = (factor: number): Promise<number | null> =>
    known.get(factor) ?? (known.set(factor, measure(factor)).get(factor) as Promise<number | null>);
  // A limit must show at two delays, and shows best at long ones. So the second longest that can be measured decides.
  if (behavior !== "timed" && !Number.isFinite((await limitAt(12)) ?? (await limitAt(1)))) return null;
  const found = await Promise.all((behavior === "timed" ? [1] : [1, 4, 12, 36]).map(limitAt));
  const limits = found.filter((limit): limit is number => Number.isFinite(limit));
  const limit = behavior === "timed" ? limits[0] : limitAmong(limits);
  return limit === undefined ? null : rounded(structure.screened, limit);
}

/** Returns the limit that some shortfalls show, which were measured at rising delays. Others are left to the validation. */
export function limitAmong(limits: readonly number[]): number | undefined {
  if (limits.length < 2) return undefined;
  const [least, most] = extent([...limits]);
  // A window is the same at every delay.
  const isSteady = most < 1.4 * least;
  // A lock serves one request at a time. The next request overlaps with it, and more so at longer delays.
  const isLock = most < 2 && (!isSteady || limits.every((one, i) => i === 0 || one > limits[i - 1]));
  if (isLock) return limits[0];
  return isSteady ? median([...limits]) : undefined;
}
