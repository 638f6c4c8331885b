/**
 * Fuzzes a protocol with thousands of untimed random walks and timed fault schedules, and counts the results.
 *
 * For a correct protocol, the counts show how thoroughly the protocol was tested. A mutant is a copy of a
 * protocol with a deliberate bug. For a mutant, the counts show how effective the checkers are: how often a
 * run exposes the bug, and how many runs are needed to find the bug with 95% probability.
 */

import { isolationViolation } from "../checkers/isolation/transaction-rows.ts";
import type { CalledOperation } from "../checkers/linearizability/call-search.ts";
import { linearizable } from "../checkers/linearizability/linearizable.ts";
import { linearizableCalls } from "../checkers/linearizability/linearizable-calls.ts";
import { describeWitness } from "../checkers/linearizability/witness.ts";
import { SessionMonitor } from "../checkers/session-monitor.ts";
import { timeOrderViolation } from "../checkers/time-order.ts";
import { checkKeys, DomainError, UsageError } from "../core/errors.ts";
import type { CheckedOperation } from "../core/history-types.ts";
import { checkNumber } from "../core/settings/parameters.ts";
import { cpu, disk } from "../core/spec/machines.ts";
import { networks } from "../core/spec/networks.ts";
import type { SemanticsSpec, SystemSpec } from "../core/spec/system.ts";
import type { SpaceTime } from "../core/trace.ts";
import { requireCalls } from "../protocols/require-calls.ts";
import { buildSystem } from "../protocols/system.ts";
import { EventLog, type LoggedEvent } from "../simulation/inspection/event-log.ts";
import { type AnyProtocol, isolationOf, replySemanticsOf, requireHandlers } from "../simulation/protocol.ts";
import { runSchedule } from "../simulation/timed/faults/fault-schedule.ts";
import { hasSlowDisk, replay, shrink } from "../simulation/untimed/shrink.ts";
import { recordWalk, Walker } from "../simulation/untimed/walk.ts";
import { formatAction } from "../simulation/untimed/walk-action.ts";
import type { WalkOperation } from "../simulation/untimed/walk-operations.ts";
import { traceOfActions } from "../simulation/untimed/walk-trace.ts";
import { type Violation, WalkWorld } from "../simulation/untimed/walk-world.ts";

/** Counts for one kind of run, either random walks or fault schedules. */
export interface Tally {
  readonly tried: number;
  readonly violations: number;
  /** Seed of the first violation, or null. */
  readonly first: number | null;
  readonly violation: Violation | null;
  /**
   * Number of inconclusive runs. Such a run had no violation, but the linearizability check of its client
   * calls hit the step limit before reaching a verdict.
   */
  readonly undecided: number;
  /**
   * The number of runs that reached each coverage condition. The protocol declares these conditions in its
   * `sometimes` field.
   */
  readonly sometimes: Readonly<Record<string, number>>;
}

/** The results of a fuzzing run, for random walks and for fault schedules. */
export interface CampaignResult {
  readonly walks: Tally;
  readonly schedules: Tally & {
    /** Number of schedules that made no progress after the faults healed. */
    readonly stuck: number;
    /** Seed of the first schedule that made no progress, or null. */
    readonly firstStuck: number | null;
  };
}

/** Options for `campaign`. `walks` and `schedules` are the numbers of runs of each kind. */
export interface CampaignOptions {
  readonly walks: number;
  readonly schedules: number;
  /** The first seed. Defaults to 0. */
  readonly from?: number;
  readonly nodes?: number;
  readonly settings?: Readonly<Record<string, number | boolean | string>>;
  /** Whether to stop at the first violation. Random walks and fault schedules stop independently. */
  readonly stopAtFirst?: boolean;
  /** The kind of calls that clients make, such as `counter` or `lock`. Defaults to reads and writes. */
  readonly semantics?: SemanticsSpec | undefined;
}

/** Option names that `campaign` and `reportWalk` accept. */
const KEYS = ["walks", "schedules", "from", "nodes", "settings", "stopAtFirst", "semantics"];

/**
 * Builds the system on which `campaign` tests a protocol: a LAN with a 10 ms round-trip time and jitter, a 50
 * µs CPU cost per message, and a disk with a median fsync time of 1 ms. `nodes` defaults to 3.
 */
export function campaignSystem(
  protocol: AnyProtocol,
  nodes = 3,
  settings: CampaignOptions["settings"] = {},
): SystemSpec {
  requireHandlers("check", protocol, "throw an error in a process to assert something, and run a study");
  return buildSystem(protocol, {
    network: networks.lan({ nodes, rtt: 0.01, jitter: 0.5 }),
    cpu: cpu({ receive: 5e-5 }),
    disk: disk.fsync({ p50: 0.001, p99: 0.006 }),
    ...settings,
  });
}

/**
 * Fuzzes a protocol with random walks and random fault schedules, and counts the violations.
 *
 * @throws DomainError if `walks`, `schedules`, or `from` is not a non-negative integer
 * @example campaign(protocolNamed("paxos"), { walks: 50, schedules: 0 }).walks.violations; // => 0
 */
export function campaign(protocol: AnyProtocol, options: CampaignOptions): CampaignResult {
  checkKeys("campaign", "option", options, KEYS);
  const { nodes = 3, settings, stopAtFirst = false, from = 0, semantics } = options;
  for (const name of ["walks", "schedules"] as const)
    checkNumber("campaign", name, options[name], { dimension: "one", integer: true, min: 0 });
  checkNumber("campaign", "from", from, { dimension: "one", integer: true, min: 0 });
  const system = campaignSystem(protocol, nodes, settings);
  requireCalls("campaign", protocol, system.settings, { semantics });
  const seeds = { from, stopAtFirst, semantics };
  return {
    walks: walkAll(protocol, system, { ...seeds, count: options.walks }),
    schedules: scheduleAll(protocol, system, { ...seeds, count: options.schedules }),
  };
}

/** A range of seeds and the options with which to run them. */
interface Seeds extends Pick<CampaignOptions, "semantics"> {
  readonly from: number;
  readonly count: number;
  readonly stopAtFirst: boolean;
}

function walkAll(
  protocol: AnyProtocol,
  system: SystemSpec,
  { from, count, stopAtFirst, semantics }: Seeds,
): Tally {
  const tally = new Counter(protocol);
  const judge = walkJudge(protocol, system.settings, semantics, tally.judged);
  const walker = new Walker(protocol, shapeOf(system), { judge, semantics });
  for (let seed = from; seed < from + count; seed++) {
    const violation = walker.run(seed);
    tally.add(seed, violation, walker.world.seen);
    if (violation !== null && stopAtFirst) break;
  }
  return tally.result();
}

function scheduleAll(
  protocol: AnyProtocol,
  system: SystemSpec,
  { from, count, stopAtFirst, semantics }: Seeds,
): CampaignResult["schedules"] {
  const tally = new Counter(protocol);
  const judge = rowsJudge(protocol, system.settings, semantics, tally.judged);
  let stuck = 0;
  let firstStuck: number | null = null;
  for (let seed = from; seed < from + count; seed++) {
    const { violation, progressed, run } = runSchedule(protocol, system, seed, judge, semantics);
    tally.add(seed, violation, run?.seen ?? []);
    if (violation !== null && stopAtFirst) break;
    if (violation !== null || progressed) continue;
    stuck++;
    firstStuck ??= seed;
  }
  return { ...tally.result(), stuck, firstStuck };
}

const shapeOf = (system: SystemSpec) => ({
  nodes: system.network.placement.length,
  settings: system.settings,
});

class Counter {
  private tried = 0;
  private violations = 0;
  private first: number | null = null;
  private violation: Violation | null = null;
  private undecided = 0;
  /** Whether the checker reached a verdict on the last history. */
  private isDecided = true;
  private readonly happened: Map<string, number>;

  constructor(protocol: AnyProtocol) {
    this.happened = new Map(Object.keys(protocol.sometimes).map((name) => [name, 0]));
  }

  readonly judged = (isDecided: boolean): void => {
    this.isDecided = isDecided;
  };

  add(seed: number, violation: Violation | null, seen: Iterable<string>): void {
    this.tried++;
    if (violation === null && !this.isDecided) this.undecided++;
    this.isDecided = true;
    for (const name of seen) this.happened.set(name, (this.happened.get(name) ?? 0) + 1);
    if (violation === null) return;
    this.violations++;
    this.first ??= seed;
    this.violation ??= violation;
  }

  result(): Tally {
    const { tried, violations, first, violation, undecided } = this;
    return { tried, violations, first, violation, undecided, sometimes: Object.fromEntries(this.happened) };
  }
}

/** Merges the results of two batches of the same fuzzing run. `a` must have the lower seeds. */
export function mergeResults(a: CampaignResult, b: CampaignResult): CampaignResult {
  const both = <T extends Tally>(x: T, y: T): T => ({
    ...x,
    tried: x.tried + y.tried,
    violations: x.violations + y.violations,
    first: x.first ?? y.first,
    violation: x.violation ?? y.violation,
    undecided: x.undecided + y.undecided,
    sometimes: Object.fromEntries(
      Object.entries(x.sometimes).map(([name, count]) => [name, count + (y.sometimes[name] ?? 0)]),
    ),
  });
  return {
    walks: both(a.walks, b.walks),
    schedules: {
      ...both(a.schedules, b.schedules),
      stuck: a.schedules.stuck + b.schedules.stuck,
      firstStuck: a.schedules.firstStuck ?? b.schedules.firstStuck,
    },
  };
}

/**
 * Returns the number of independent runs needed to find a bug with 95% probability, if a fraction `rate` of
 * runs exposes it. Returns Infinity if `rate` is 0.
 *
 * @example runsFor95(0.05); // => 59
 */
export function runsFor95(rate: number): number {
  if (rate >= 1) return 1;
  return rate <= 0 ? Number.POSITIVE_INFINITY : Math.ceil(Math.log(0.05) / Math.log1p(-rate));
}

// ---- Checking histories

/** Checks a register history for linearizability. A history with no successful read passes trivially. */
function checkRegisterHistory(history: readonly CheckedOperation[], judged?: VerdictListener): string | null {
  if (!history.some((row) => row.kind === "read" && row.outcome === "ok")) return null;
  const { verdict, witness } = linearizable(history);
  judged?.(verdict !== "unknown");
  return witness === undefined ? null : describeWitness(witness);
}

function checkSessionHistory(history: readonly CheckedOperation[]): string | null {
  const monitor = new SessionMonitor();
  for (const operation of history) monitor.take(operation);
  return monitor.finish().violation?.message ?? null;
}

/**
 * Step limit for the linearizability check of client calls. The search can blow up if many calls have no
 * reply. A history that hits the limit is reported as undecided. This happens in at most a few percent of
 * fault schedules.
 */
const CALL_STEPS = 200_000;

/**
 * A callback that is told, after each history is checked, whether the checker reached a verdict within its
 * step limit.
 */
type VerdictListener = (isDecided: boolean) => void;

function checkCallHistory(history: readonly CheckedOperation[], judged?: VerdictListener): string | null {
  if (history.length === 0) return null;
  const { verdict, witness, operations } = linearizableCalls(history as readonly CalledOperation[], {
    steps: CALL_STEPS,
  });
  judged?.(verdict !== "unknown" || operations === 0);
  return witness === undefined ? null : describeWitness(witness);
}

/** Returns the checker for a timed run's history, or null if the protocol's replies have no checker. */
export function rowsJudge(
  protocol: AnyProtocol,
  settings: SystemSpec["settings"],
  semantics?: CampaignOptions["semantics"],
  judged?: VerdictListener,
) {
  const answers = replySemanticsOf(protocol, settings);
  if (semantics === "transaction") {
    const level = isolationOf(protocol, settings);
    return (history: readonly CheckedOperation[]) => isolationViolation(history, level, judged);
  }
  if (semantics !== undefined && answers === "register")
    return (history: readonly CheckedOperation[]) => checkCallHistory(history, judged);
  if (answers === "timestamps") return timeOrderViolation;
  if (answers === "register")
    return (history: readonly CheckedOperation[]) => checkRegisterHistory(history, judged);
  return answers === "sessions" ? checkSessionHistory : null;
}

/** Returns the checker for a walk's operations, or null if the protocol's replies have no checker. */
export function walkJudge(
  protocol: AnyProtocol,
  settings: SystemSpec["settings"],
  semantics?: CampaignOptions["semantics"],
  judged?: VerdictListener,
): ((operations: readonly WalkOperation[]) => string | null) | null {
  const judge = rowsJudge(protocol, settings, semantics, judged);
  if (judge === null) return null;
  if (semantics !== undefined) return (operations) => judge(operations.map(callRowOf));
  if (judge === timeOrderViolation)
    return (operations) => judge(operations.map((record) => ({ ...rowOf(record), value: record.value })));
  return (operations) => {
    let reads = 0;
    for (const { operation, outcome } of operations)
      if (operation.kind === "read" && outcome === "ok") reads++;
    return reads === 0 ? null : judge(operations.map(judge === checkSessionHistory ? sessionRowOf : rowOf));
  };
}

/**
 * Converts an operation of a random walk to the session checker's format. If a reply and a request occur in
 * the same step, their order is unknown. The reply is moved half a step later, so that the two count as
 * concurrent.
 */
function sessionRowOf(record: WalkOperation): CheckedOperation {
  return { ...rowOf(record), client: record.operation.client, completed: record.completed + 0.5 };
}

function callRowOf(record: WalkOperation): CheckedOperation {
  const { operation, invoked, completed, outcome, answer } = record;
  const { id, kind, key, client, call } = operation;
  const value = kind === "write" ? id : record.value;
  const row = { id, client, kind, key, value, invoked, completed, outcome, call, answer };
  return row;
}

function rowOf(record: WalkOperation): CheckedOperation {
  const { operation, invoked, completed, outcome } = record;
  const value = operation.kind === "write" ? operation.id : record.value;
  return {
    id: operation.id,
    client: operation.id,
    kind: operation.kind,
    key: operation.key,
    value,
    invoked,
    completed,
    outcome,
  };
}

// ---- Reproducing failures

/** A reproducible report of a failing random walk. */
export interface FailureReport {
  readonly seed: number;
  readonly hash: string;
  readonly violation: Violation;
  /** The shortest sequence of actions found that causes the same failure, as script lines. */
  readonly actions: readonly string[];
  /** A trace of those actions. Draw it with `spaceTime(report.trace)`. */
  readonly trace: SpaceTime;
  /** The handler calls of those actions, with message contents and node states. */
  readonly events?: readonly LoggedEvent[];
}

/**
 * Reruns the failing random walk for a seed, shrinks it, and returns a report.
 *
 * @throws UsageError if that walk has no violation
 */
export function reportWalk(
  protocol: AnyProtocol,
  seed: number,
  options: Pick<CampaignOptions, "nodes" | "settings" | "semantics"> = {},
): FailureReport {
  checkKeys("walk", "option", options, KEYS);
  const system = campaignSystem(protocol, options.nodes, options.settings);
  const { semantics } = options;
  const judge = walkJudge(protocol, system.settings, semantics);
  const walk = recordWalk(protocol, shapeOf(system), seed, { judge, semantics });
  if (walk.violation === null)
    throw new UsageError(
      `walk: nothing to report, because ${protocol.name} has no violation with seed ${seed}`,
    );
  const { done, violation } = shrink(protocol, shapeOf(system), walk, judge);
  if (violation === null)
    throw new DomainError(`walk: the violation with seed ${seed} did not reproduce on replay`);
  // Omit a final action that threw an exception, because it cannot be drawn in the trace.
  const drawn = violation.kind === "exception" ? done.slice(0, -1) : done;
  const trace = traceOfActions(protocol, shapeOf(system), drawn, {
    seed,
    slowDisk: hasSlowDisk(done),
    title: `${protocol.name}: ${violation.kind} ${violation.name}`,
  });
  const log = new EventLog();
  const world = new WalkWorld(log.attach(protocol), shapeOf(system).nodes, system.settings);
  replay(world, done, { seed, slowDisk: hasSlowDisk(done) });
  return { seed, hash: walk.hash, violation, actions: done.map(formatAction), trace, events: log.events };
}
