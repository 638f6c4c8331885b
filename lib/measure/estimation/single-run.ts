/**
 * Simulates one run and reduces it to the summary that a study keeps.
 *
 * This is the only code that a worker executes. It must not import the models, the charts, or mathjs, because
 * imports dominate a worker's startup time.
 */

import { CallStaleness } from "../../checkers/call-staleness.ts";
import { TransactionMonitor } from "../../checkers/isolation/transaction-rows.ts";
import { CallMonitor, calledRows } from "../../checkers/linearizability/call-monitor.ts";
import { LinearizabilityMonitor } from "../../checkers/linearizability/linearizability-monitor.ts";
import { SessionMonitor } from "../../checkers/session-monitor.ts";
import { StalenessMonitor } from "../../checkers/staleness-monitor.ts";
import { TimeOrderMonitor } from "../../checkers/time-order.ts";
import { mapValues } from "../../core/collections/records.ts";
import { DomainError, orElse } from "../../core/errors.ts";
import { SCALARS } from "../../core/general-metrics.ts";
import { silently } from "../../core/silently.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { changedVariables } from "../../runs/code/load-protocol.ts";
import { simulateOneOfMany } from "../../runs/long-runs.ts";
import { type Outcome, runSeeds, type Work } from "../../runs/task.ts";
import { type Counts, combined, talliesOf } from "../../simulation/custom-metrics.ts";
import { profileOf } from "../../simulation/profile.ts";
import { type AnyProtocol, isolationOf, replySemanticsOf } from "../../simulation/protocol.ts";
import type { Batch } from "../../simulation/timed/batches.ts";
import { OK } from "../../simulation/timed/history.ts";
import { type RunResult, type SimulateOptions, simulateRun } from "../../simulation/timed/run.ts";
import { capacityIn, runSaturated } from "../capacity/saturated-run.ts";
import { costsOf } from "../costs/run-cost.ts";
import { spreadRun } from "../planning/cycles.ts";
import { hungRequest } from "./hung-request.ts";
import { warmUpJit } from "./jit-warm-up.ts";
import { coursesOf, loadValues, peersOf, periodOf, usualLoad, watchesFor } from "./period.ts";
import { outcomeOfTask, protocolOf } from "./protocol-run.ts";
import { Recorder } from "./recorder.ts";
import { runDigest } from "./run-digest.ts";
import { withTagFractions } from "./tag-fractions.ts";
import type { Pilot, RunSummary, StudyTask, TaskResult } from "./task.ts";
import { withLines } from "./traced-run.ts";

/** Executes the runs of a task in order, stopping at the first one that hits a limit or fails. */
export function runTask(task: StudyTask): TaskResult {
  if (hasClients(task.workload)) warmUpJit(task, runSeed);
  return runSeeds(task, runSeed);
}

/** Executes one measured run or pilot run with the given seed. */
export function runSeed(task: StudyTask, seed: number, index?: number): Outcome<RunSummary | Pilot> {
  return outcomeOfTask(task, () =>
    task.kind === "pilot" ? runPilot(task, seed) : runMeasured(task, seed, index),
  );
}

/** Tells an executor how to run a study's tasks, in process or on a worker. */
export const studyRuns: Work<StudyTask, RunSummary | Pilot> = {
  module: "lib/study/backends/worker",
  name: "runTask",
  where: "study",
  run: runTask,
};

/** Variant of `studyRuns` for workers that will simulate many operations. */
export const longRuns: typeof studyRuns = { ...studyRuns, name: "runLongTask" };

/**
 * Checks a run's history as it is recorded. A checker either throws on a violation, which fails the whole
 * point, or counts anomalies.
 */
interface HistoryChecker extends Pick<SimulateOptions, "sink" | "atEnd" | "history"> {
  /** Returns the checker's counts by name, from which the protocol's metrics are computed. */
  readonly counted?: () => Counts;
}

const NO_HISTORY: HistoryChecker = { history: "off" };

export function historyChecker(
  protocol: AnyProtocol,
  { system, workload, warmUp }: StudyTask,
): HistoryChecker {
  const answers = replySemanticsOf(protocol, system.settings);
  if (answers === "eventual" && workload.semantics !== undefined) {
    const calls = new CallStaleness(warmUp);
    return {
      sink: (chunk) => {
        for (const row of calledRows(chunk)) calls.take(row);
      },
      counted: () => ({ ...calls.result() }),
    };
  }
  if (answers === "eventual") {
    const monitor = new StalenessMonitor(warmUp);
    return { sink: (chunk) => monitor.add(chunk), counted: () => ({ ...monitor.result() }) };
  }
  if (answers === "timestamps") {
    const monitor = new TimeOrderMonitor(warmUp);
    return {
      sink: (chunk, openSince) => monitor.add(chunk, openSince),
      counted: () => ({ ...monitor.result() }),
    };
  }
  // No checker applies, so skip recording.
  if (answers !== "register" && answers !== "sessions") return NO_HISTORY;
  const [monitor, must] = monitorOf(protocol, system, workload);
  let any = false;
  return {
    sink(chunk, openSince) {
      any = true;
      monitor.add(chunk, openSince);
    },
    atEnd(inProgress) {
      if (!any && inProgress.length === 0) return;
      const { violation } = monitor.finish(inProgress);
      if (violation === undefined) return;
      throw new DomainError(`${protocol.name}: history must ${must}, got ${violation.message}`);
    },
    ...(monitor instanceof TransactionMonitor ? { counted: () => monitor.counts() } : {}),
  };
}

/**
 * Returns the monitor for a protocol's consistency guarantee, and the phrase that follows "history must" in
 * its error.
 */
function monitorOf(
  protocol: AnyProtocol,
  { settings }: StudyTask["system"],
  { semantics }: StudyTask["workload"],
) {
  if (semantics === "transaction") {
    const level = isolationOf(protocol, settings);
    return [new TransactionMonitor(level), `be ${level}`] as const;
  }
  if (replySemanticsOf(protocol, settings) === "sessions")
    return [new SessionMonitor(), "satisfy the session guarantees"] as const;
  const monitor = semantics === undefined ? new LinearizabilityMonitor() : new CallMonitor();
  return [monitor, "be linearizable"] as const;
}

/**
 * Returns the protocol's metrics. Each is computed from the nodes' counters if possible, and otherwise from
 * the history checker's counts.
 */
export function measuresOf(
  { measures = {} }: AnyProtocol,
  run: Pick<Batch, "own" | "tallies" | "seconds">,
  counts: Counts | undefined,
): Pick<RunResult, "own" | "tallies"> {
  const { own, tallies, seconds } = run;
  if (counts === undefined) return { own, tallies };
  const ofHistory = Object.entries(measures).filter(([name]) => Number.isNaN(own[name]));
  const values = ofHistory.map(([name, { of }]) => [name, of([counts], seconds)]);
  return {
    own: { ...own, ...Object.fromEntries(values) },
    tallies: { ...tallies, ...talliesOf(Object.fromEntries(ofHistory), [counts], seconds) },
  };
}

/** Returns the metrics to which a run over a part of the protocol's cycle gives no value. */
function withoutCycle({ measures = {} }: AnyProtocol): Record<string, number> {
  const names = Object.keys(measures).filter((name) => measures[name].needsCycle);
  return Object.fromEntries(names.map((name) => [name, Number.NaN]));
}

/** Returns the options that decide the course of a measured run. */
export const runOptions = (task: StudyTask, seed: number, index?: number): SimulateOptions => ({
  seed,
  ...(task.isSpread && { spread: spreadRun(task, index ?? 0) }),
  warmUp: task.warmUp,
  warmUpUntil: task.warmUpUntil ?? 0,
  operations: task.operations,
  duration: task.duration,
  maxEvents: task.maxEvents,
  ...(task.moments === undefined ? {} : { moments: task.moments }),
  ...(task.maxSeconds === null ? {} : { maxSeconds: task.maxSeconds }),
});

/** Simulates a task's run with further options, and returns it with its digest. */
export function digestedRun(
  protocol: AnyProtocol,
  task: StudyTask,
  options: SimulateOptions,
): { readonly run: RunResult; readonly digest: string } {
  const { system, workload, operations, batches: count } = task;
  const recorder = new Recorder(operations, " again");
  const run = simulateRun(protocol, system, hasClients(workload) ? workload : null, {
    history: "off",
    ...(count && { batches: { count, onBorder() {} } }),
    ...options,
    completion(...ended) {
      recorder.add(ended[0], ended[1], ended[3], null);
      options.completion?.(...ended);
    },
  });
  return { run, digest: runDigest(protocol, run, recorder) };
}

/**
 * Names the outer variables that a run has changed, if the same seed gives another run with their new values. Such
 * variables act as a source of random numbers, which every run restarts. A cache or a counter of IDs does not.
 */
function restartedVariables(
  used: AnyProtocol,
  task: StudyTask,
  seed: number,
  first: Pick<RunSummary, "digest" | "events">,
): Pick<RunSummary, "restarted"> {
  const restarted = task.code === undefined ? [] : changedVariables(task.code);
  if (restarted.length === 0) return {};
  const options = { ...runOptions(task, seed), maxEvents: 100_000 + 10 * first.events };
  // Code that needs its initial values may fail without them.
  const { digest } = orElse([Error], first, () => silently(() => digestedRun(used, task, options)));
  return digest === first.digest ? {} : { restarted };
}

function runMeasured(task: StudyTask, seed: number, index: number | undefined): RunSummary {
  const isFirst = index === 0;
  const recorder = new Recorder(task.operations);
  const protocol = protocolOf(task);
  const { counted, ...checker }: HistoryChecker = task.histories
    ? historyChecker(protocol, task)
    : NO_HISTORY;
  const { batches: count = 0 } = task;
  const parts = Array.from(
    { length: count },
    (_, i) => new Recorder(Math.ceil(task.operations / count), ` ${i}`),
  );
  const atBorders: (Counts | undefined)[] = [];
  const run = simulateOneOfMany(protocol, task.system, hasClients(task.workload) ? task.workload : null, {
    ...checker,
    guard: "sample",
    ...runOptions(task, seed, index),
    batches: count === 0 ? undefined : { count, onBorder: () => atBorders.push(counted?.()) },
    attribution: task.attribution,
    ...watchesFor(task.load ?? [], protocol, task),
    observation: (name, value) => {
      recorder.observe(name, value);
      if (count > 0) parts[Math.max(0, Math.min(count, atBorders.length) - 1)].observe(name, value);
    },
    completion: (commit, client, _isRead, outcome, attribution, _sentAt, batch) => {
      recorder.add(commit, client, outcome, attribution);
      if (count > 0) parts[batch].add(commit, client, outcome, attribution);
    },
  });
  const digest = runDigest(protocol, run, recorder);
  const restarted = isFirst && restartedVariables(protocol, task, seed, { digest, events: run.events });
  const whole = summaryOf(task, protocol, wholeOf(run), recorder, counted?.(), count === 0 ? seed : null);
  const hung =
    run.isCut && profileOf(protocol).hasUserHandlers && hungRequest(protocolOf(task), task, seed, run);
  const batches = run.batches?.map((batch, i): RunSummary => {
    const from = atBorders[i];
    const to = atBorders[i + 1];
    const own = stretchOf(run, batch, parts[i]);
    const summary = summaryOf(
      task,
      protocol,
      own,
      parts[i],
      to && combined(to, -1, from),
      Math.abs(seed - i),
    );
    // In the order of completion, slow requests would come last in every batch.
    const eighths = batch.load?.byArrival.latency ?? null;
    return { ...summary, ...hung, ...restarted, seconds: run.seconds, eighths, isBatch: true };
  });
  const located = isFirst && withLines(task, runOptions(task, seed), run);
  const kind = batches ? { batches } : task.isSpread && { isPaired: true as const };
  return { ...whole, ...located, ...hung, ...restarted, digest, ...kind };
}

/** The facts of a run that also describe each of its batches. */
type SharedFacts = Pick<
  RunResult,
  | "isCut"
  | "unfinished"
  | "untraced"
  | "unserved"
  | "postponedTimeouts"
  | "orderDelay"
  | "bypassedLoad"
  | "sparedSeconds"
  | "draws"
  | "quantities"
  | "measuredSeconds"
  | "drifts"
  | "holds"
  | "stuck"
  | "findings"
  | "setbacks"
  | "breakdown"
  | "slowWait"
  | "replication"
  | "changedMessage"
  | "seen"
>;

/** A whole run, or one batch of it. It has only the counters of `Batch`, so no metric can mix the two. */
type Stretch = Batch & SharedFacts & Required<Pick<RunSummary, "used" | "successRate">>;

const wholeOf = (run: RunResult): Stretch => ({
  ...run,
  utilisation: run.afterWarmUp ?? run.utilisation,
  issued: run.operations.issued,
  messages: run.messages.sent,
  successRate: run.operations.ok / (run.operations.issued || 1),
  used: { disk: run.diskWrites > 0, ...run.usedLinks },
});

function stretchOf(run: RunResult, batch: Batch, { counts, observations }: Recorder): Stretch {
  const means = Object.keys(run.unfinished).map((name) => [
    name,
    observations.observed?.[name]?.moments.mean ?? Number.NaN,
  ]);
  const isLast = batch.load === run.batches?.at(-1)?.load;
  return {
    ...wholeOf(run),
    ...batch,
    holds: {},
    own: { ...batch.own, ...Object.fromEntries(means) },
    isCut: run.isCut && counts[0] + counts[1] + counts[2] < batch.measured,
    unfinished: isLast ? run.unfinished : {},
    untraced: isLast ? run.untraced : 0,
  };
}

/**
 * Reduces a run to the summary that a study keeps.
 *
 * @param counts those of the history's checker
 * @param seed that of the second run, which measures the capacity if it is wanted, or null to leave it out
 */
function summaryOf(
  task: StudyTask,
  protocol: AnyProtocol,
  run: Stretch,
  recorder: Recorder,
  counts: Counts | undefined,
  seed: number | null,
): RunSummary {
  const [ok, failed, unknown] = recorder.counts;
  const { traced, parts, observations } = recorder;
  const saturated = seed === null ? undefined : capacityOf(task, seed);
  const period = periodOf(task, protocol, run, { ok, failed, unanswered: run.measured - ok - failed });
  const scalars = mapValues(SCALARS, ({ of }) => of(period)) as RunSummary["scalars"];
  const load = [...usualLoad(protocol, period), ...(task.load ?? [])];
  return withTagFractions(task, {
    latencies: recorder.latencies,
    // Without clients, throughput is undefined rather than zero.
    scalars: { ...scalars, ...(hasClients(task.workload) ? {} : { throughput: Number.NaN }) },
    ...observations,
    ...withOwn(measuresOf(protocol, run, counts), {
      ...(task.isSpread && withoutCycle(protocol)),
      ...costsOf(task.system, run),
      ...loadValues(load, period, observations.observed),
      ...(saturated && { capacity: saturated.capacity }),
    }),
    ...coursesOf(load, period),
    peers: peersOf(load, period),
    halves: recorder.inOrder.means,
    eighths: recorder.inOrder.parts(8),
    load: run.load && { ...run.load, peers: undefined, byNode: undefined },
    unfinished: run.unfinished,
    postponedTimeouts: run.postponedTimeouts,
    orderDelay: run.orderDelay,
    seconds: run.seconds,
    cut: run.isCut,
    ...(run.quantities && { quantities: run.quantities, measuredSeconds: run.measuredSeconds ?? 0 }),
    ...(run.bypassedLoad && { bypassedLoad: run.bypassedLoad }),
    ...(run.sparedSeconds && { sparedSeconds: run.sparedSeconds }),
    ...(run.draws && { draws: run.draws }),
    ...(run.drifts && { drifts: run.drifts }),
    ...(run.slowWait && { slowWait: run.slowWait }),
    ...(run.holds && { holds: run.holds }),
    ...(run.stuck && { stuck: run.stuck }),
    ...(run.findings && { findings: run.findings }),
    ...(run.breakdown && { breakdown: run.breakdown }),
    ...(run.setbacks && { setbacks: run.setbacks }),
    ...(saturated?.setbacks && { saturatedSetbacks: saturated.setbacks }),
    ...(run.changedMessage && { changedMessage: run.changedMessage }),
    ok,
    failed,
    unknown,
    open: run.measured - (ok + failed + unknown),
    ...(run.unserved && { unserved: run.unserved }),
    parts: task.attribution && traced > 0 ? Array.from(parts, (sum) => sum / traced) : null,
    untraced: run.untraced,
    partsError: recorder.partsError,
    seen: run.seen,
    successRate: run.successRate,
    used: run.used,
    events: run.events,
  });
}

const withOwn = (
  { own, tallies }: Pick<RunResult, "own" | "tallies">,
  more: RunResult["own"],
): Pick<RunResult, "own" | "tallies"> => ({ own: { ...own, ...more }, tallies });

function capacityOf(
  task: StudyTask,
  seed: number,
): { capacity: number; setbacks: RunResult["setbacks"] } | undefined {
  const { saturated, system } = task;
  const run = saturated && runSaturated(protocolOf(task), system, saturated, seed);
  return run && { capacity: capacityIn(saturated, run), setbacks: run.setbacks };
}

/** Executes a pilot run, which starts from an empty system and keeps every client latency in order. */
function runPilot(task: StudyTask, seed: number): Pilot {
  const latencies: number[] = [];
  simulateOneOfMany(protocolOf(task), task.system, task.workload, {
    seed,
    warmUp: 0,
    operations: task.operations,
    duration: task.duration,
    maxEvents: task.maxEvents,
    ...(task.maxSeconds === null ? {} : { maxSeconds: task.maxSeconds }),
    completion: (_commit, client, _isRead, outcome) => {
      if (outcome === OK) latencies.push(client);
    },
  });
  return { latencies };
}
