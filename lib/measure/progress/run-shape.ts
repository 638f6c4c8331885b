/** Measures the size of a run before it executes, and explains which setting makes a job slow. */
import { hasClients } from "../../core/spec/no-clients.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { formatQuantity } from "../../core/units.ts";
import type { ProgressReport } from "../../runs/run-progress.ts";
import { momentsOf } from "../metrics/metrics.ts";
import { defaultLengths } from "../planning/run-lengths.ts";

/** The expected size of a day's task. A backlog can make the task much larger. */
export interface DaySize {
  /** Number of requests in each run of this task. */
  readonly requests: number;
  /** Number of requests in the day's probe, or 0 if this task comes after the probe. */
  readonly probe: number;
  /** Number of requests in all runs after the probe. */
  readonly total: number;
  /** The day's mean rate, in requests per second. */
  readonly rate: number;
  /** The option that determines `total`. */
  readonly decidedBy: "effort" | "piece" | "schedule";
}

/** The fields of a task or a plan that determine the size of a run. Each kind of task has some of them. */
export interface RunShape {
  readonly kind?: string;
  readonly system?: SystemSpec;
  readonly workload?: WorkloadSpec | null;
  readonly operations?: number;
  readonly duration?: number;
  readonly warmUp?: number | null;
  readonly moments?: readonly string[];
  /** Simulated seconds of an availability run. */
  readonly span?: number;
  /** Time limit in simulated seconds, as tasks and plans name it. */
  readonly maxSeconds?: number | null;
  readonly horizon?: number | null;
  readonly day?: DaySize;
}

/** Returns the number of requests in a run, or null if that number does not determine its end. */
function requestsOf({ workload, operations, warmUp, day }: RunShape): number | null {
  if (day !== undefined) return day.requests;
  return operations === undefined || !workload || !hasClients(workload) ? null : operations + (warmUp ?? 0);
}

/** Returns the simulated seconds of a run without clients, or null if the run can end earlier. */
function durationOf({ system, span, moments = [], maxSeconds, horizon }: RunShape): number | null {
  if (span !== undefined) return span;
  const waits = system === undefined || moments.length > 0 || momentsOf(system.protocol).length > 0;
  return waits ? null : (maxSeconds ?? horizon ?? null);
}

/** Simulated time is counted in steps that are much shorter than any slow run. */
const STEPS_PER_SECOND = 1e6;

/** Returns the length of a run in requests or in steps of simulated time, or 1 if the length is unknown. */
export const lengthOf = (shape: RunShape): number =>
  requestsOf(shape) ?? Math.max(1, (durationOf(shape) ?? 0) * STEPS_PER_SECOND);

/** Returns the part of `lengthOf` that a run has completed. */
export function reachedIn(shape: RunShape, { issued, now }: ProgressReport): number {
  if (shape.day !== undefined) return issued;
  const requests = requestsOf(shape);
  return requests === null
    ? Math.min(now, durationOf(shape) ?? 0) * STEPS_PER_SECOND
    : Math.min(issued, requests);
}

const nodesOf = ({ system }: RunShape): number => system?.network.placement.length ?? 1;

function rateOf({ workload }: RunShape): number | null {
  return workload && workload.arrivals.process !== "closed" ? workload.arrivals.rate : null;
}

/** Whether an open loop has sent all its requests, so that its run only serves the backlog. */
export const isDraining = (shape: RunShape, { issued }: ProgressReport): boolean =>
  shape.day === undefined && rateOf(shape) !== null && issued >= (requestsOf(shape) ?? Infinity);

/** Returns true if most events of a run are unrelated to requests, as heartbeats at a low rate are. */
const isMostlyIdle = (pulse: ProgressReport | null): boolean => pulse !== null && pulse.idle > 0.8;

/**
 * Returns a low estimate of a request's cost in one run, relative to a run whose speed was measured. At worst,
 * the cost grows with the square of the number of nodes.
 *
 * @param idle the measured run's fraction of events between requests, whose cost falls as the rate rises
 */
export function relativeCost(shape: RunShape, measured: RunShape, idle: number): number {
  const rate = rateOf(shape);
  const measuredRate = rateOf(measured);
  const gaps = rate && measuredRate ? Math.min(1, measuredRate / rate) : 1;
  return (1 - idle + idle * gaps) * Math.min(1, nodesOf(shape) / nodesOf(measured)) ** 2;
}

/**
 * Returns the cost of the rest of a day relative to its estimate from one pulse. The run may have outgrown its
 * expected size, or may be in a quiet period whose timers make each request look expensive.
 */
export function dayCorrection({ day }: RunShape, pulse: ProgressReport | null): number {
  if (day === undefined || pulse === null) return 1;
  const gaps = Math.min(1, pulse.issued / pulse.now / day.rate || 0);
  const growth = day.probe > 0 ? 1 : Math.max(1, pulse.issued / day.requests);
  return (1 - pulse.idle + pulse.idle * gaps) * growth;
}

/** The measured facts about a slow job. */
export interface SlowJob {
  readonly shape: RunShape;
  readonly pulse: ProgressReport | null;
  /** Wall-clock seconds per run. */
  readonly seconds: number;
  readonly points: number;
  /** Expected number of runs per point, and the setting that raised it, if any. */
  readonly runs: number;
  readonly runsDecidedBy: "runs" | "precision" | null;
  /** The kind of job, unless it is one in which the user can set the length of the runs. */
  readonly purpose: "search" | "derivation" | null;
}

/** The factors of an ordinary study, which takes about a second. */
const USUAL = { points: 4, runs: 5, requests: 6000, secondsPerRequest: 1e-5, secondsPerRun: 0.06 } as const;
/** Number of nodes from which the size of a system counts as the cause of expensive requests. */
const MANY_NODES = 10;

const count = (value: number): string => Math.round(value).toLocaleString("en-US");
const rateText = (rate: number): string => formatQuantity(rate, "rate").replace(" 1/", "/");
const roughly = (value: number): string => count(Number(value.toPrecision(2)));
const cause = (what: string, advice: string): string =>
  `The main cost is ${what}. To finish sooner, ${advice}.`;

/** A run that sends this many times its requests is waiting for some of them. */
const OVERRUN = 10;

/** Whether a fault keeps some users of a closed loop waiting. The others send more requests until that ends. */
export function isHeldUp(shape: RunShape, pulse: ProgressReport | null): boolean {
  const { system, workload, duration } = shape;
  const mayWait =
    workload?.arrivals.process === "closed" && workload.timeout === null && !!system?.faults?.length;
  return (
    mayWait &&
    duration === undefined &&
    (pulse?.issued ?? 0) > OVERRUN * (requestsOf(shape) ?? Number.POSITIVE_INFINITY)
  );
}

/** Names the factor of a job's cost that most exceeds its usual size, and the settings that reduce it. */
export function slowCause(job: SlowJob): string {
  const { shape, seconds, points, runs, runsDecidedBy } = job;
  if (shape.day !== undefined) return slowDay(job, shape.day);
  const requests = requestsOf(shape);
  if (requests !== null && isHeldUp(shape, job.pulse))
    return cause(
      `users who still wait for a reply, which may never come: a run has sent ${roughly(job.pulse?.issued ?? 0)} requests instead of ${count(requests)}`,
      "set timeout",
    );
  const factors: (readonly [excess: number, explain: () => string])[] = [
    [points / USUAL.points, () => manyPoints(points)],
    [runsDecidedBy === null ? 0 : runs / USUAL.runs, () => manyRuns(job)],
  ];
  if (requests === null) factors.push([seconds / USUAL.secondsPerRun, () => slowRun(job)]);
  else
    factors.push(
      [requests / USUAL.requests, () => manyRequests(job, requests)],
      [seconds / requests / USUAL.secondsPerRequest, () => slowRequests(job, seconds / requests)],
    );
  return factors.reduce((most, factor) => (factor[0] > most[0] ? factor : most))[1]();
}

export const manyPoints = (points: number): string =>
  cause(`the sweep's ${count(points)} points`, "sweep fewer values");

const requestTime = (seconds: number): string =>
  `each request takes ${formatQuantity(Number(seconds.toPrecision(2)), "time")} to simulate`;

function slowDay({ shape, seconds, purpose }: SlowJob, { requests, total, decidedBy }: DaySize): string {
  const each = `all runs of a day simulate ${roughly(total)} requests, and ${requestTime(seconds / requests)}`;
  const large = seconds / requests > USUAL.secondsPerRequest ? largeSystem(shape) : null;
  if (purpose === "search") return cause(`during="day": ${each}`, 'set during to "peak"');
  if (large !== null) return cause(`${large[0]}: ${each}`, large[1]);
  if (decidedBy === "effort") return cause(`effort: ${each}`, "lower effort");
  return cause(
    `schedule: ${each}`,
    decidedBy === "piece" ? "lower piece and before" : "shorten the schedule",
  );
}

function manyRuns({ shape, runs, runsDecidedBy }: SlowJob): string {
  if (runsDecidedBy === "precision")
    return cause(`precision, which needs at least ${roughly(runs)} runs`, "set precision to a larger value");
  return shape.kind === "election"
    ? cause(`elections=${runs}`, "lower elections")
    : cause(`the number of runs, ${count(runs)}`, "use fewer runs");
}

function manyRequests({ shape, purpose }: SlowJob, requests: number): string {
  const { system, workload, operations, warmUp } = shape as Required<RunShape> & { workload: WorkloadSpec };
  const { arrivals } = workload;
  const each = `each run simulates ${roughly(requests)} requests`;
  const usual = defaultLengths(system, workload);
  if (shape.duration !== undefined && arrivals.process !== "schedule")
    return cause(
      `a run length of ${formatQuantity(shape.duration, "time")}: ${each}`,
      "set a shorter duration",
    );
  if (operations === usual.operations && (arrivals.process === "schedule" || arrivals.process === "replay")) {
    if (arrivals.process === "replay") return cause(`replay: ${each}`, "replay a shorter trace");
    return cause(
      `schedule: ${each}`,
      purpose === "search"
        ? 'set during to "peak" or "day"'
        : "use day, which samples the schedule, or shorten the schedule",
    );
  }
  const load =
    arrivals.process === "closed"
      ? (["clients", String(arrivals.clients)] as const)
      : (["rate", rateText(arrivals.rate)] as const);
  // A search chooses the length of its runs, and the default length grows with the load.
  if (purpose !== null) return cause(`${load.join("=")}: ${each}`, `lower ${load[0]}`);
  if (operations === usual.operations && warmUp === usual.warmUp)
    return cause(`${load.join("=")}: ${each}`, `lower ${load[0]}, or set operations and warmUp`);
  const [name, value] = (warmUp ?? 0) > operations ? ["warmUp", warmUp] : ["operations", operations];
  return cause(`${name}=${value}: ${each}`, `lower ${name}`);
}

/** Returns the setting that makes a system large, with its value and advice, or null for a small system. */
function largeSystem(shape: RunShape): readonly [what: string, advice: string] | null {
  const settings = shape.system?.settings ?? {};
  if (settings["services"] !== undefined) return ["the call graph in services", "simulate fewer services"];
  if (nodesOf(shape) < MANY_NODES) return null;
  const { servers } = settings;
  return typeof servers === "number" && servers >= nodesOf(shape) / 2
    ? [`servers=${servers}`, "lower servers"]
    : [`nodes=${nodesOf(shape)}`, "lower nodes"];
}

function slowRequests({ shape, pulse, purpose }: SlowJob, seconds: number): string {
  const events = pulse === null || pulse.issued === 0 ? null : pulse.events / pulse.issued;
  const time = requestTime(seconds);
  const each = events === null ? time : `${time} (${roughly(events)} events)`;
  const shorter = shape.duration === undefined ? "lower operations and warmUp" : "set a shorter duration";
  const orShorter = purpose !== null ? "" : `, or ${shorter}`;
  const rate = rateOf(shape);
  if (rate !== null && isMostlyIdle(pulse))
    return cause(
      `rate=${rateText(rate)}: ${each}, mostly for timers and messages between requests`,
      `raise rate${orShorter}`,
    );
  const large = largeSystem(shape);
  if (purpose === "search")
    return cause(`${large?.[0] ?? "the protocol"}: ${each}`, "search a narrower range or lower effort");
  if (large !== null) return cause(`${large[0]}: ${each}`, large[1] + orShorter);
  return purpose === "derivation"
    ? cause(`the protocol: ${each}`, "simulate only the points that you need")
    : cause(`operations=${shape.operations}: ${each}`, shorter);
}

function slowRun({ shape }: SlowJob): string {
  const duration = durationOf(shape);
  const large = largeSystem(shape);
  if (duration !== null) {
    const name = shape.span === undefined ? "horizon" : "span";
    const advice = `lower ${name}${large === null ? "" : ` or ${large[1]}`}`;
    return cause(`${name}=${formatQuantity(duration, "time")}`, advice);
  }
  return large === null ? cause("the length of each run", "use fewer or shorter runs") : cause(...large);
}
