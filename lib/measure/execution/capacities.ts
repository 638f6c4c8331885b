/** Provides the capacity of a system. Each capacity is measured only once. */

import { Memo } from "../../core/collections/memo.ts";
import { DomainError, LocatedError, UsageError } from "../../core/errors.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { canonicalJson, type SystemSpec, type WorkloadSpec } from "../../core/spec/system.ts";
import { protocolIndex, protocolNamed } from "../../protocols/index.ts";
import { ownProtocol } from "../../protocols/registry.ts";
import { locatedMessage } from "../../runs/code/own-error.ts";
import { currentCode } from "../../runs/code/protocol-code.ts";
import { type Executor, runRetrying } from "../../runs/executor.ts";
import { valueIn } from "../../runs/task.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { overCycles, recurringSystem, type SaturatedRun, steadySystem } from "../capacity/saturated-run.ts";
import type { Saturation } from "../capacity/saturation.ts";
import type { CapacityTask } from "../capacity/saturation-search.ts";
import { runCapacityTask, searchCapacity } from "../capacity/saturation-search.ts";
import { runTask, studyRuns } from "../estimation/single-run.ts";
import type { StudyTask, TaskResult } from "../estimation/task.ts";
import { type MeasureReference, ownMetricsOf } from "../metrics/metrics.ts";
import { faultCycles } from "../planning/fault-cycles.ts";
import { confirming } from "./confirmed-capacity.ts";

const known = new WeakMap<AnyProtocol, Memo<Saturation>>();
let search = searchHere;

function searchHere(task: CapacityTask): Saturation {
  try {
    const steps = confirming(task, searchCapacity(task));
    let step = steps.next();
    while (!step.done) step = steps.next(runTask(step.value));
    return step.value;
  } catch (error) {
    const own = ownProtocol(task.system.protocol);
    if (own === undefined || error instanceof LocatedError) throw error;
    throw new DomainError(locatedMessage(own, error), { cause: error });
  }
}

/** Whether the metrics include the capacity. A protocol's own metric of that name takes precedence. */
export const wantsCapacity = (measures: readonly MeasureReference[], protocol: string): boolean =>
  measures.some(({ measure }) => measure === "capacity") && !ownMetricsOf(protocol).includes("capacity");

/**
 * Calls a function that must be quick. It gets an error if it needs a capacity that has not been measured.
 *
 * @param onMissing receives the search that would measure it
 */
export function withKnownCapacities<Result>(
  call: () => Result,
  onMissing?: (task: CapacityTask) => void,
): Result {
  const before = search;
  search = (task) => {
    onMissing?.(task);
    throw new DomainError("the capacity was measured only at the swept points");
  };
  try {
    return call();
  } finally {
    search = before;
  }
}

/** Returns the search that a function needs, if a worker can run it. The function's other errors pass through. */
export function missingCapacity(build: () => unknown): CapacityTask | undefined {
  const missing: CapacityTask[] = [];
  try {
    withKnownCapacities(build, (task) => missing.push(task));
  } catch (error) {
    if (missing.length === 0) throw error;
  }
  return missing.find(({ system }) => protocolIndex.has(system.protocol));
}

/** Finds and confirms a capacity on the workers of a study, and keeps it. */
export async function measureCapacity(
  task: CapacityTask,
  executor: Executor,
  signal: AbortSignal | undefined,
): Promise<void> {
  const work = { ...studyRuns, name: "runCapacityTask", run: runCapacityTask };
  const [found] = await runRetrying(executor, work, task, signal);
  const steps = confirming(task, valueIn(found));
  const inParallel = async (runs: StudyTask): Promise<TaskResult> => {
    const each = runs.seeds.map((seed, i) => ({ ...runs, first: runs.first + i, seeds: [seed] }));
    return (await Promise.all(each.map((one) => runRetrying(executor, studyRuns, one, signal)))).flat();
  };
  let step = steps.next();
  while (!step.done) step = steps.next(await inParallel(step.value));
  const { value } = step;
  keptCapacity(task, () => value);
}

/** The searches of each study, so that its points do not repeat one that is in progress. */
const searches = new WeakMap<Executor, Memo<Promise<void>>>();

/** Like `saturationOf`, but searches on a study's workers where it can. */
export async function saturationOn(
  { executor, signal }: { readonly executor: Executor; readonly signal: AbortSignal | undefined },
  system: SystemSpec,
  workload: WorkloadSpec,
): Promise<Saturation> {
  const task = missingCapacity(() => saturationOf(system, workload));
  const begun = searches.get(executor) ?? new Memo<Promise<void>>(4096);
  searches.set(executor, begun);
  if (task !== undefined) await begun.get(canonicalJson(task), () => measureCapacity(task, executor, signal));
  return saturationOf(system, workload);
}

/** Runs of the default length outlast this many requests in flight. */
const FEW_IN_FLIGHT = 1000;

/** Describes a fraction of a capacity, with what the search has shown about it. */
export function loadAt(found: Saturation, fraction: number): NonNullable<WorkloadSpec["load"]> {
  const { doubt, latency = 0 } = found;
  const capacity = Number(found.capacity.toPrecision(4));
  // Latency grows with the load, so that of the confirming runs bounds the latency at any lower load.
  const inFlight = Math.round(Math.min(fraction, 1) * capacity * latency);
  return {
    fraction,
    capacity,
    ...(doubt && { doubt }),
    ...(inFlight > FEW_IN_FLIGHT && { inFlight }),
  };
}

export const hasCapacity = (system: SystemSpec, workload: WorkloadSpec): boolean =>
  obstacleOf(protocolNamed(system.protocol), system, workload) === null;

/**
 * Measures the capacity for a workload's mix of requests and clients. The arrival process does not matter.
 *
 * @param isForLoad whether the capacity only sets a rate, so that 3% is precise enough
 * @throws UsageError if the system has no steady stream of requests
 * @throws DomainError if nothing limits the throughput, or if no request succeeds
 */
export function saturationOf(given: SystemSpec, stated: WorkloadSpec, isForLoad = false): Saturation {
  const protocol = protocolNamed(given.protocol);
  const obstacle = obstacleOf(protocol, given, stated);
  if (obstacle !== null) throw new UsageError(`${protocol.name}: the capacity is not defined ${obstacle}`);
  const system = steadySystem(given);
  const { load: _, by: __, arrivals: ___, retry, ...mix } = stated;
  // Clients need their timeouts only to get past a node that is down.
  const workload = system.faults ? { ...mix, ...(retry && { retry }) } : { ...mix, timeout: null };
  const code = currentCode(protocol.name);
  const task: CapacityTask = {
    kind: "capacity",
    point: protocol.name,
    first: 0,
    seeds: [0],
    system,
    workload,
    ...(isForLoad && { isForLoad }),
    ...(code !== undefined && { code }),
  };
  return keptCapacity(task, () => search(task));
}

/**
 * Returns the run that measures the metric `capacity`. Unlike the capacity behind a `load`, it includes the
 * recurring faults.
 */
export function capacityRunOf(system: SystemSpec, workload: WorkloadSpec): SaturatedRun {
  const { run, capacity } = saturationOf(system, workload);
  if (faultCycles(system).length === 0) return run;
  const { timeout, retry } = workload;
  const patient = { ...run, workload: { ...run.workload, timeout, ...(retry && { retry }) } };
  const covering = overCycles(patient, recurringSystem(system), capacity);
  return covering.omits === undefined ? covering : { ...run, omits: covering.omits };
}

/** Returns the known result of a search, or else keeps the one that `find` returns. */
function keptCapacity(task: CapacityTask, find: () => Saturation): Saturation {
  const protocol = protocolNamed(task.system.protocol);
  const memo = known.get(protocol) ?? new Memo<Saturation>(4096);
  known.set(protocol, memo);
  return memo.get(canonicalJson(task), find);
}

function obstacleOf(protocol: AnyProtocol, system: SystemSpec, workload: WorkloadSpec): string | null {
  if (!hasClients(workload)) return "without clients";
  if (workload.roles !== undefined) return "for a workload with several roles";
  if (protocol.answers === "decision") return "for a protocol that decides only once";
  return protocol.adapts?.seconds(system.settings)
    ? "while an autoscaler changes the number of servers"
    : null;
}
