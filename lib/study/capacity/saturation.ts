/**
 * Finds the capacity of a system, which is its peak throughput over the number of requests in flight.
 *
 * A closed loop keeps the bottleneck busy without overloading it, so the search needs no knowledge of the resource,
 * which may be a lock or a window. Its seeds are fixed, so that a `load` means the same rate in every study.
 */
import { type MeasureReference, ownMetricsOf } from "../metrics/metrics.ts";
import { mean, sampleStandardDeviation } from "simple-statistics";
import { Memo } from "../../core/collections/memo.ts";
import { toDistribution } from "../../core/distributions.ts";
import { DomainError, UsageError } from "../../core/errors.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { canonicalJson, type SystemSpec, type WorkloadSpec } from "../../core/spec/system.ts";
import { protocolNamed } from "../../protocols/index.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { MACHINE_RESOURCES, type ResourceUse } from "../../simulation/timed/load-watch.ts";
import type { RunResult } from "../../simulation/timed/run.ts";
import { startUpOf } from "../planning/plan.ts";
import { capacityIn, runSaturated, type SaturatedRun, steadySystem } from "./saturated-run.ts";

/** A run at the capacity, and what it found. */
export interface Saturation {
  readonly run: SaturatedRun;
  /** Successful requests per second. */
  readonly capacity: number;
  /** The resource that limits the capacity, or null if it is none that runs observe, as with a lock. */
  readonly limit: ResourceUse | null;
}

interface Subject {
  readonly protocol: AnyProtocol;
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
}

const MAX_USERS = 2 ** 17;
/** With fewer users, a flat throughput may rise again once they fill a batch or a group commit. */
const MIN_USERS = 64;
/** From this number on, the users double in each step. Below it, they quadruple. */
const MANY_USERS = 1024;
/** Ratios to the best throughput so far that count as a gain, as no loss, and as a collapse. */
const [GAIN, TIE, COLLAPSE] = [1.015, 0.97, 0.6];
const BUSY = 0.9;
const MIN_OPERATIONS = 3000;
/** Standard error of the capacity, relative to its mean, at which the runs end. */
const STANDARD_ERROR = 0.004;
const MAX_RUNS = 24;
/** Simulated seconds within which the first, short run must finish. */
const FIRST_SECONDS = 1e5;

const known = new WeakMap<AnyProtocol, Memo<Saturation>>();
let maySearch = true;

/** Whether the metrics include the capacity. A protocol's own metric of that name takes precedence. */
export const wantsCapacity = (measures: readonly MeasureReference[], protocol: string): boolean =>
  measures.some(({ measure }) => measure === "capacity") && !ownMetricsOf(protocol).includes("capacity");

/** Calls a function that must be quick. It gets an error if it needs a capacity that has not been measured. */
export function withKnownCapacities<Result>(call: () => Result): Result {
  const before = maySearch;
  maySearch = false;
  try {
    return call();
  } finally {
    maySearch = before;
  }
}

/**
 * Measures the capacity for a workload's mix of requests and clients. The arrival process does not matter.
 *
 * @throws UsageError if the system has no steady stream of requests
 * @throws DomainError if nothing limits the throughput, or if no request succeeds
 */
export function saturationOf(given: SystemSpec, stated: WorkloadSpec): Saturation {
  const protocol = protocolNamed(given.protocol);
  const obstacle = obstacleOf(protocol, given, stated);
  if (obstacle !== null) throw new UsageError(`${protocol.name}: the capacity is not defined ${obstacle}`);
  const system = steadySystem(given);
  const { load: _, by: __, retry, ...mix } = stated;
  // Clients need their timeouts only to get past a node that is down.
  const workload = system.faults ? { ...mix, ...(retry && { retry }) } : { ...mix, timeout: null };
  const memo = known.get(protocol) ?? new Memo<Saturation>(4096);
  known.set(protocol, memo);
  return memo.get(canonicalJson([system, { ...workload, arrivals: null }]), () => {
    if (!maySearch) throw new DomainError("the capacity was measured only at the swept points");
    const subject = { protocol, system, workload };
    return refined(subject, peakOf(subject));
  });
}

function obstacleOf(protocol: AnyProtocol, system: SystemSpec, workload: WorkloadSpec): string | null {
  if (!hasClients(workload)) return "without clients";
  if (workload.roles !== undefined) return "for a workload with several roles";
  if (protocol.answers === "decision") return "for a protocol that decides only once";
  return protocol.adapts?.seconds(system.settings) ? "while an autoscaler changes the number of servers" : null;
}

/** Plans a run with a number of requests in flight. `rate` is the best throughput so far, or 0. */
function closedLoop({ system, workload: mix }: Subject, users: number, rate: number): SaturatedRun {
  const think = toDistribution("think", 0, "time").spec;
  const workload: WorkloadSpec = { ...mix, arrivals: { process: "closed", clients: users, think, roams: true } };
  const operations = users * Math.max(3, Math.min(100, Math.ceil(MIN_OPERATIONS / users)));
  const warmUp = Math.ceil(Math.max(2 * users, operations / 4, startUpOf(system, workload).caches.warmUp));
  const maxSeconds = rate === 0 ? FIRST_SECONDS : 60 + (10 * (warmUp + operations)) / rate;
  return { workload, operations, warmUp, maxSeconds };
}

/** Adds users until the throughput stops growing. */
function peakOf(subject: Subject): Saturation {
  const { protocol, system } = subject;
  let best: Saturation | undefined;
  for (let users = 1; users <= MAX_USERS; users *= users < MANY_USERS ? 4 : 2) {
    const before = best?.capacity ?? 0;
    const run = closedLoop(subject, users, before);
    const result = runSaturated(protocol, system, run, 0);
    const { throughput: capacity, load, operations } = result;
    if (best === undefined && operations.ok === 0)
      throw new DomainError(`${protocol.name}: the capacity is unknown, because no request succeeds`);
    if (best === undefined && capacity === 0) break;
    const lagging = load?.resources.find((resource) => fallsBehind(resource, result, users, system));
    if (lagging !== undefined && capacity >= before) return belowLimit(subject, run, lagging, capacity);
    const limit = load?.resources.find(({ utilization }) => utilization >= BUSY) ?? null;
    // The first runs are too short to win against a longer one whose bottleneck is always busy.
    const isFull = users <= MIN_USERS && limit !== null && operations.failed === 0 && capacity > 0.8 * before;
    if (best === undefined || capacity >= TIE * before || isFull) best = { run, capacity, limit };
    if (users >= MIN_USERS ? capacity < GAIN * before : users > 4 && capacity < COLLAPSE * before) return best;
  }
  throw new DomainError(
    `${protocol.name}: the capacity is unknown, because nothing limits the throughput of ${MAX_USERS} requests in flight; give CPU time or bandwidth a higher cost, or set a rate`,
  );
}

/** Whether a resource's backlog grows beyond the work of the requests that are still in flight. */
function fallsBehind(
  { name, utilization, backlog: [middle, late, end] }: ResourceUse,
  { throughput }: RunResult,
  users: number,
  { cpu, machines = [], network }: SystemSpec,
): boolean {
  const queuesJobs = [{ cpu }, ...machines].some((one) => (one.cpu?.cores ?? 1) > 1 || one.cpu?.stalls);
  const isInSeconds = name === "CPU" ? !queuesJobs : MACHINE_RESOURCES.includes(name);
  const inFlight = isInSeconds ? users / throughput : users * network.placement.length;
  return utilization > 0.99 && middle < late && late < end && end > 1.25 * middle && end > 1.5 * inFlight;
}

/** Finds a rate at which a background resource is busy, but keeps up. */
function belowLimit(subject: Subject, closed: SaturatedRun, limit: ResourceUse, tooHigh: number): Saturation {
  const { protocol, system, workload } = subject;
  const operations = Math.max(MIN_OPERATIONS, closed.operations);
  for (let rate = tooHigh / 2, step = 0; ; step++) {
    const run: SaturatedRun = {
      workload: { ...workload, arrivals: { process: "deterministic", rate } },
      warmUp: closed.warmUp,
      operations,
      maxSeconds: closed.maxSeconds + (2 * (closed.warmUp + operations)) / rate,
      background: { name: limit.name, role: limit.role },
    };
    const result = runSaturated(protocol, system, run, 0);
    const capacity = capacityIn(run, result);
    const utilization = result.throughput / capacity;
    if (Math.abs(utilization - BUSY) < 0.07 || step === MAX_RUNS) return { run, capacity, limit };
    rate = utilization > BUSY ? rate / 3 : BUSY * capacity;
  }
}

/** Repeats the run with other seeds, because the search favors a run that was lucky. */
function refined({ protocol, system }: Subject, found: Saturation): Saturation {
  const values: number[] = [];
  const errorOf = (all: number[]): number => sampleStandardDeviation(all) / mean(all) / Math.sqrt(all.length);
  // A few runs can agree by chance, so they must agree more closely.
  const target = (): number => STANDARD_ERROR * Math.min(1, values.length / 5);
  do values.push(capacityIn(found.run, runSaturated(protocol, system, found.run, values.length + 1)));
  while (values.length < MAX_RUNS && errorOf([found.capacity, ...values]) > target());
  return { ...found, capacity: mean(values) };
}
