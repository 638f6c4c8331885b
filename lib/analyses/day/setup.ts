/** Validates the options of `simulateDay`, and derives the day's pieces, warm-up times, and capacity. */

import { checkKeys, DomainError, show } from "../../core/errors.ts";
import { checkNumber } from "../../core/settings/parameters.ts";
import { fileNotes, withFileNotes } from "../../core/spec/file-notes.ts";
import { LoadSchedule } from "../../core/spec/load-schedule.ts";
import type { ScheduleSpec, SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { parseQuantity, type TimeInput } from "../../core/units.ts";
import { demandsOf } from "../../measure/diagnosis/demand.ts";
import { isPermanent } from "../../measure/planning/fault-cycles.ts";
import { checkListeners, JOB_KEYS, type JobOptions } from "../../measure/planning/job-options.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { checkSeed } from "../../runs/seeds.ts";
import { recoveryTime } from "../sizing/staging.ts";
import { type DayPart, type DayPiece, partsOf, piecesOf } from "./parts.ts";
import type { DaySystemTask } from "./session.ts";
import type { DayBottleneck } from "./warnings.ts";

/** Options of `simulateDay`. */
export interface DayOptions extends JobOptions {
  readonly system: SystemSpec;
  /** A time-varying load, built with `workload.schedule`. */
  readonly workload: WorkloadSpec;
  /** Random seed, an integer from 0 to 2^53 − 1. The same seed gives the same result. */
  readonly seed: number;
  /**
   * Scales the schedule to this total number of requests, from 1000 to 10^13. By default, it is not scaled.
   */
  readonly requests?: number;
  /**
   * Latency target (SLO). If set, the result also reports the fraction of requests that meet it, and the
   * total time during which more than 1% are late or lost.
   */
  readonly within?: TimeInput;
  /**
   * Length of the pieces (time slices) that the day is split into. Defaults to 2 min, or more with
   * autoscaling.
   */
  readonly piece?: TimeInput;
  /**
   * Unmeasured warm-up (lead-in) before each piece. Defaults to 30 s, or more if the system settles slowly.
   */
  readonly before?: TimeInput;
  /**
   * Multiplier on the simulation budget of about 6 million requests. Defaults to 1. Backlogs are simulated
   * until they drain, even if that exceeds the budget.
   */
  readonly effort?: number;
  /**
   * Machines that are down all day, such as `"1 server"` or `"1 zone"`. If the failure can happen in several
   * ways, the result is the worst case.
   */
  readonly survive?: string | readonly string[];
}

export interface DaySetup extends Pick<DaySystemTask, "system" | "load"> {
  readonly seed: number;
  readonly day: LoadSchedule;
  readonly pieces: readonly DayPiece[];
  readonly parts: readonly DayPart[];
  readonly within: number | null;
  /** Target number of simulated requests, summed over all runs. */
  readonly budget: number;
  /**
   * Maximum number of requests that a run may simulate in continuous stretches of the day. Requests that
   * arrive during a backlog do not count.
   */
  readonly limit: number;
  /** Time allowed for queues to reach a steady state, in seconds. */
  readonly settle: number;
  /** Warm-up before each piece, in seconds. */
  readonly lead: number;
  /** Longest cache TTL that is shorter than the day, in seconds. 0 if there is none. */
  readonly expiry: number;
  readonly bottleneck: DayBottleneck | null;
  /** Arrival rate at or above which the backlog is known to grow without bound. Null if unknown. */
  readonly overloadRate: number | null;
  /** Whether a fault begins or ends during the day. If so, the whole day must be simulated. */
  readonly hasEvents: boolean;
}

const WHERE = "simulateDay";
const KEYS = [
  "system",
  "workload",
  "seed",
  "requests",
  "within",
  "piece",
  "before",
  "effort",
  "survive",
] as const;
const DEFAULT_BUDGET = 6e6;
const DEFAULT_LIMIT = 1e7;
/**
 * Approximate number of warm-up periods per run. A run's maximum number of simulated requests is divided by
 * this number to find how long one warm-up may be.
 */
const WARM_UPS_PER_RUN = 10;

export function setupOf(options: DayOptions): DaySetup {
  checkKeys(WHERE, "option", options, [...KEYS, ...JOB_KEYS]);
  checkListeners(WHERE, options);
  const { system, workload, effort = 1 } = options;
  const load = { ...workload, arrivals: arrivalsOf(options) };
  const seed = checkSeed(options.seed);
  checkNumber(WHERE, "effort", effort, { dimension: "one", above: 0, max: 1000 });
  const limit = DEFAULT_LIMIT * Math.max(1, effort);
  const day = new LoadSchedule(load.arrivals);
  const hasEvents = !(system.faults ?? []).every(isPermanent);
  if (hasEvents && day.whole > limit)
    throw new DomainError(
      `${WHERE}: a day with faults must have at most ${limit} requests, got ${Math.round(day.whole)}; such a day cannot be sampled, so increase "effort", shorten the schedule, or use "survive" instead of faults`,
    );
  const { length, ...times } = timeScalesOf(options, day, limit);
  const pieces = piecesOf(load.arrivals, length);
  const within = options.within === undefined ? null : readTime("within", options.within);
  const highestRate = Math.max(...pieces.map(({ peak }) => peak));
  const demands = demandsOf(system, { ...workload, arrivals: { process: "poisson", rate: highestRate } });
  const unbounded = demands.find(({ isBounded, isEstimate }) => isBounded !== true && isEstimate !== true);
  const [first] = demands;
  return {
    system,
    load,
    seed,
    day,
    pieces,
    parts: partsOf(pieces),
    within,
    limit,
    hasEvents,
    ...times,
    budget: DEFAULT_BUDGET * effort,
    bottleneck:
      first === undefined ? null : { resource: first.resource, capacity: highestRate / first.utilization },
    overloadRate: unbounded === undefined ? null : highestRate / unbounded.utilization,
  };
}

/** Returns the workload's schedule, scaled to `options.requests` if that is set. */
function arrivalsOf({ workload: { arrivals }, requests }: DayOptions): ScheduleSpec {
  if (arrivals.process !== "schedule")
    throw new DomainError(`${WHERE}: workload must be a schedule, got ${show(arrivals.process)}`);
  if (requests === undefined) return arrivals;
  const rule = {
    dimension: "one",
    min: 1000,
    max: 1e13,
    meaning: "total number of requests in the day",
  } as const;
  const factor = checkNumber(WHERE, "requests", requests, rule) / new LoadSchedule(arrivals).whole;
  const points = arrivals.points.map(([at, rate]) => [at, factor * rate] as const);
  return withFileNotes({ ...arrivals, points, rate: factor * arrivals.rate }, fileNotes(arrivals));
}

const readTime = (name: string, given: TimeInput): number =>
  checkNumber(WHERE, name, parseQuantity(`${WHERE}: ${name}`, given, "time"), {
    dimension: "time",
    above: 0,
  });

function timeScalesOf(
  { system, workload, piece, before }: DayOptions,
  day: LoadSchedule,
  limit: number,
): Pick<DaySetup, "settle" | "lead" | "expiry"> & { readonly length: number } {
  const { stay, adapts, cacheExpiries } = protocolNamed(system.protocol);
  const { settings } = system;
  const given = before === undefined ? null : readTime("before", before);
  // A permanent fault is injected again at the start of every warm-up, so allow time to recover from it.
  const recovery = system.faults?.some(isPermanent) ? 2 * recoveryTime(system, workload) : 0;
  const settle = given ?? Math.max(30, 3 * (stay?.(settings) ?? 0), recovery);
  const adapt = given ?? Math.max(settle, adapts?.seconds(settings) ?? 0);
  const length = piece === undefined ? Math.max(120, adapt / 3) : readTime("piece", piece);
  if (4 * length > day.length)
    throw new DomainError(
      `${WHERE}: piece must be at most a quarter of the day (${day.length / 4} s), got ${length} s`,
    );
  const expiry = Math.max(0, ...(cacheExpiries?.(settings) ?? []).filter((time) => time < day.length));
  // If the run can afford the extra requests, extend the warm-up by two cache TTLs. During the first TTL,
  // cache entries left by earlier time slices expire. The second TTL leaves time to randomize when the new
  // entries expire.
  const affordable = day.whole <= limit ? day.length : ((limit / day.whole) * day.length) / WARM_UPS_PER_RUN;
  return { settle, lead: given ?? adapt + Math.min(2 * expiry, affordable), expiry, length };
}
