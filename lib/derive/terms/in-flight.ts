/** Completes the exact equations with the parts that need simulation under load. */
import { extent, mean, median, standardDeviation } from "simple-statistics";
import { randomStreams } from "../../core/random/random.ts";
import { evaluated } from "../laws/old-terms.ts";
import { type CallOf, resultsOf } from "../trace/jobs.ts";
import { evenGaps, probe, succeeded } from "../trace/probe.ts";
import { COST_SPREAD, pointNear } from "../trace/samples.ts";
import { numberSettings, type Screened } from "../trace/screening.ts";
import type { Point } from "../trace/subject.ts";
import { CYCLE_REQUESTS, capacityOf, type Expected, LATENCY_JOB } from "../trace/under-load.ts";
import { fittedWait, type WaitSample, waitEquations, waitTerms } from "../waits/old-waits.ts";
import { expectedAt, valuesAt } from "./evaluation.ts";
import { FormWriter, sum } from "./form-terms.ts";
import { type Equations, exactEquations, mixed, mixesReads } from "./limits.ts";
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
 * Looks for a limit on the requests in flight, such as a window, a lock, or a block size.
 *
 * @returns the number of requests that the protocol serves per idle latency, or null if only resources limit it
 */
export async function inFlightLimit(structure: Structure): Promise<number | null> {
  const { typical, behavior } = structure.screened;
  const equations = exactEquations(structure, null);
  const known = new Map<number, Promise<number | null>>();
  /** Returns the requests in flight at a multiple of the delay: infinite without a shortfall, and null if not measured. */
  const measure = async (factor: number): Promise<number | null> => {
    const point = { ...typical, costs: { ...typical.costs, delay: typical.costs["delay"] * factor } };
    const expected = expectedAt(structure, equations, point);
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

/** The most messages in one run under load. A point that needs more is simulated at a lower rate. */
const MAX_MESSAGES = 2e5;

/** Returns the rate at a utilization, lowered if a run at that rate would be too long. */
export function affordableRate(expected: Expected, utilization: number): number {
  const inFlight = MAX_MESSAGES / (expected.messages + 4) / 14;
  return Math.min(utilization * expected.fullRate, inFlight / expected.idleLatency);
}

const OWN_UTILIZATIONS = [0.15, 0.4, 0.6, 0.8];
const UTILIZATIONS = [0.8, 0.35, 0.65, 0.1, 0.75, 0.5];
const SAMPLES = 84;
/** After this many events, half of the samples are enough. */
const EVENT_BUDGET = 6e6;
/** The fit averages over many samples, so each of them can be less precise. */
const ROUGH_PRECISION = 0.03;
const OWN_WEIGHT = 2;
/** Above this utilization, runs would have to be very long. */
export const HIGHEST_UTILIZATION = 0.9;

/** The points at which to fit the wait, given the exact equations. */
export interface WaitPlan {
  probes(known: Equations): readonly WaitProbe[];
}

export type WaitProbe = readonly [point: Point, utilization: number, weight: number];

/** Plans a fit for all cluster sizes, and for costs far around the operating point. */
export const anywhere = (structure: Structure, ownRate: number): WaitPlan => ({
  probes(known) {
    const { screened, others = [] } = structure;
    // Where requests take another path, the error of the idle latency would pass for a wait.
    const described = structure.sampled.filter((shape) => !others.includes(shape));
    const sampled = described.length > 0 ? described : structure.sampled;
    const { subject } = screened;
    const random = randomStreams(subject.seed).stream("waits");
    const own = expectedAt(structure, known, subject.at);
    return [
      ...[...OWN_UTILIZATIONS, ownRate / own.fullRate].map(
        (load): WaitProbe => [subject.at, load, OWN_WEIGHT],
      ),
      ...Array.from(
        { length: SAMPLES },
        (_, i): WaitProbe => [
          pointNear(screened, sampled[i % sampled.length], random, COST_SPREAD * 1.25),
          UTILIZATIONS[(i + Math.floor(i / sampled.length)) % UTILIZATIONS.length],
          1,
        ],
      ),
    ];
  },
});

async function waitOf(structure: Structure, known: Equations, plan: WaitPlan): Promise<string> {
  const { screened } = structure;
  const { subject } = screened;
  const plans = plan.probes(known);
  const terms = waitTerms(structure, known);
  const samples: WaitSample[] = [];
  const lastEvent = subject.spent.events + EVENT_BUDGET;
  const planned = plans.flatMap(([point, utilization, weight], run) => {
    if (!(utilization > 0 && utilization <= HIGHEST_UTILIZATION)) return [];
    const expected = expectedAt(structure, known, point);
    return { point, weight, run, expected, rate: affordableRate(expected, utilization) };
  });
  const calls = planned.map(
    ({ point, rate, expected, run, weight }): CallOf<typeof LATENCY_JOB> => [
      point,
      rate,
      expected,
      run,
      weight === 1 ? { precision: ROUGH_PRECISION } : {},
    ],
  );
  for await (const [index, latency] of resultsOf(LATENCY_JOB, screened, calls)) {
    const { point, rate, expected, weight } = planned[index];
    if (latency !== null && latency.mean > 0) {
      const values = valuesAt(structure, known, point, rate);
      // Trust noisy samples less, and keep one that collapsed under contention from deciding the fit.
      const trust = 1 / Math.hypot(1, latency.halfWidth / latency.mean / 0.04);
      samples.push({
        terms: terms.map((term) => evaluated(term, values)),
        idleLatency: expected.idleLatency,
        latency: latency.mean,
        weight: weight * trust,
      });
    }
    if (subject.spent.events > lastEvent && samples.length >= Math.min(SAMPLES, plans.length) / 2) break;
  }
  return fittedWait(terms, samples);
}

/** Returns all equations of the model, given those up to the utilization. */
export async function allEquations(
  structure: Structure,
  exact: Equations,
  plan: WaitPlan,
): Promise<Equations> {
  const { screened, finder, write } = structure;
  const known = { ...exact, ...waitEquations(structure, exact) };
  const wait = await waitOf(structure, known, plan);
  const writer = new FormWriter(finder);
  const toClient = mixed(structure, (kind) => writer.time(kind.toClient ?? {}));
  const extra = screened.subject.system.cpu.requestDelay === undefined ? "0" : "requestDelay";
  return {
    ...known,
    wait,
    commitLatency: `${mixesReads(structure) ? "idleLatency" : "writeLatency"} + wait`,
    ...(write.toClient === null ? {} : { clientLatency: sum(["commitLatency", toClient, extra]) }),
  };
}
