/** Records the short run that the message animation plays, including the faults that the user injects. */
import { LimitError, orElse } from "../../core/errors.ts";
import type { FaultSpec, ScheduledTimes } from "../../core/spec/fault-types.ts";
import { fault } from "../../core/spec/faults.ts";
import { longestRtt } from "../../core/spec/longest-rtt.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import type { AnimationFault, Motion } from "../messages.ts";
import { withSnapshots } from "./node-snapshots.ts";
import { crashPlan, faultTolerant, lightLatency } from "./single-run.ts";
import { Explored } from "./study.ts";
import { crashedNodes, type ExploreState } from "./table.ts";

/** The mean number of operations in flight. It is low so that a viewer can follow each one. */
const MEAN_IN_FLIGHT = 0.5;
/** The number of clients. Each waits for its reply, so that no requests pile up during an outage. */
const CLIENTS = 3;
/** The minimum number of seconds that the run continues after the last fault, and after the recovery from it. */
const MIN_SECONDS = 1.5;
/**
 * After the last fault, the run also continues for at least this many round-trip times and this many
 * operation latencies. This minimum matters only for slow systems.
 */
const MIN_ROUND_TRIPS = 20;
/** How long before the timeline's crash the animation starts, in operation latencies. */
const LEAD_LATENCIES = 5;
/** The largest number of nodes whose state is recorded. Larger systems have no room to show it. */
const MAX_DETAILED_NODES = 16;
/**
 * A system without an arrival rate is recorded for longer and longer, until the recording has this many
 * messages or lasts `MAX_SECONDS`.
 */
const ENOUGH_MESSAGES = 200;
const MAX_SECONDS = 86_400;
/** The largest mean number of operations in a recording without faults. */
const MAX_OPERATIONS = 1000;
/** The number of successive operations that must succeed for a system to count as recovered. */
const HEALTHY_OPERATIONS = 5;
/** The search for the recovery gives up after this many doublings of a run's length, or at a run with this many events. */
const MAX_DOUBLINGS = 6;
const MAX_EVENTS = 500_000;

function faultOf({ what, at, until }: AnimationFault): FaultSpec {
  const when = { at, ...(until === null ? {} : { lasts: until - at }) };
  if (typeof what === "number") return fault.crash({ node: what, ...when });
  const [a, b] = what;
  return fault.cut({ links: [what, [b, a]], ...when });
}

/** Drawing the timers' phases for a fault would change the part of the run that the user has already seen. */
const injected = (spec: FaultSpec): FaultSpec => ({
  ...spec,
  when: { ...(spec.when as ScheduledTimes), phase: "start" },
});

/** A run without its faults and its end. */
interface Setup {
  readonly seed: number;
  readonly system: SystemSpec;
  readonly load: WorkloadSpec | null;
  /** Returns the number of operations of a run that lasts until a time. */
  readonly operations: (to: number) => number;
  readonly from: number;
  readonly latency: number;
  /** Present for the timeline's run, whose timers have the phases that were drawn for its crash. */
  readonly isTimeline?: true;
}

function runUntil(
  to: number,
  { seed, system, load, operations, isTimeline }: Setup,
  faults: readonly AnimationFault[],
  more: object,
  protocol = protocolNamed(system.protocol),
): RunResult {
  const specs = faults.map(faultOf).map((spec) => (isTimeline ? spec : injected(spec)));
  const options = { seed, operations: operations(to), maxSeconds: to, history: "keep", ...more } as const;
  return simulateRun(protocol, { ...system, faults: specs }, load, options);
}

function record(setup: Setup, faults: readonly AnimationFault[], to: number): Motion {
  const { system, from, latency } = setup;
  const plain = protocolNamed(system.protocol);
  const isSmall = system.network.placement.length <= MAX_DETAILED_NODES;
  const { protocol, nodes } = isSmall ? withSnapshots(plain, from) : { protocol: plain, nodes: [] };
  const { trace, history } = runUntil(to, setup, faults, { record: { from, to } }, protocol);
  if (trace === null) throw new Error("explore: the recorded run returned no trace");
  const served = history.flatMap(({ outcome, completed }) => (outcome === "ok" ? completed : []));
  return { trace, nodes, faults, latency, served: served.sort((a, b) => a - b) };
}

const lastChange = (faults: readonly AnimationFault[]): number =>
  Math.max(0, ...faults.map(({ at, until }) => until ?? at));

/** Returns the time from which the operations that start after `since` succeed, or undefined if they do not. */
function recoveryIn({ history }: RunResult, since: number): number | undefined {
  const ended = history
    .filter(({ invoked, completed }) => invoked > since && Number.isFinite(completed))
    .sort((a, b) => a.completed - b.completed);
  const healthy = ended.slice(ended.map(({ outcome }) => outcome === "ok").lastIndexOf(false) + 1);
  return healthy.at(HEALTHY_OPERATIONS - 1)?.completed;
}

/**
 * Records a run until `length` after the recovery from its last fault, or after that fault if there is none.
 *
 * @param earliest the earliest end, in seconds
 */
function untilRecovery(
  setup: Setup,
  faults: readonly AnimationFault[],
  length: number,
  earliest = 0,
): Motion {
  const last = lastChange(faults);
  const recordAfter = (time: number): Motion => record(setup, faults, Math.max(earliest, time + length));
  let searched = 0;
  for (let i = 0; faults.length > 0 && i <= MAX_DOUBLINGS; i++) {
    const run = orElse([LimitError], null, () =>
      runUntil(last + length * 2 ** i, setup, faults, { maxEvents: MAX_EVENTS }),
    );
    if (run === null) break;
    const recovery = recoveryIn(run, last);
    if (recovery !== undefined) return recordAfter(recovery);
    searched = length * 2 ** i;
  }
  return { ...recordAfter(last), ...(searched > 0 && { failsFor: searched }) };
}

/** Records the timeline's run, from just before its crash. */
function aroundCrash(state: ExploreState, given: readonly AnimationFault[] | null): Motion {
  const { run, at, system, load, operations, latency } = crashPlan(state);
  const faults = given ?? crashedNodes(state).map((what) => ({ what, at, until: at + run.lasts }));
  const setup: Setup = {
    seed: state.seed,
    system,
    load,
    operations: (to) => Math.max(operations, Math.ceil(run.rate * to)),
    from: Math.max(0, at - LEAD_LATENCIES * latency),
    latency,
    isTimeline: true,
  };
  return untilRecovery(setup, faults, run.lasts, at + run.lasts);
}

/** Records a system that has no clients, or whose clients wait for each reply. */
function withoutRate(state: ExploreState, explored: Explored, faults: readonly AnimationFault[]): Motion {
  const { system, workload } = explored;
  const load = hasClients(workload) ? { ...workload, timeout: workload.timeout ?? MAX_SECONDS } : null;
  const latency = longestRtt(system.network, "nodes");
  const setup = { seed: state.seed, system, load, operations: () => 20, from: 0, latency };
  for (let length = MIN_SECONDS; ; length *= 4) {
    const found = record(setup, faults, lastChange(faults) + length);
    if (found.trace.messages.length >= ENOUGH_MESSAGES || length >= MAX_SECONDS) return found;
  }
}

/**
 * Records the messages and node states of a run. If the state has a crash, this is the run in the timeline.
 * Otherwise, it is a lightly loaded run.
 *
 * The seed is fixed, so adding a fault does not change the run before the time of that fault. The user can
 * therefore inject a fault during playback.
 *
 * @param given the faults, or null for those of the state
 */
export function motion(state: ExploreState, given: readonly AnimationFault[] | null): Motion {
  if (state.crash !== null && state.system.crashes !== null) return aroundCrash(state, given);
  const faults = given ?? [];
  const explored = new Explored(state);
  if (state.system.axis !== "rate") return withoutRate(state, explored, faults);
  const latency = lightLatency(explored, state.seed);
  const slowest = Math.max(longestRtt(explored.system.network, "nodes"), latency);
  const length = Math.max(MIN_SECONDS, MIN_ROUND_TRIPS * slowest);
  const rate = Math.min(MEAN_IN_FLIGHT / latency, MAX_OPERATIONS / length);
  const { system, load } = faultTolerant(state, explored, rate, length);
  const think = { distribution: "exponential", mean: CLIENTS / rate - latency } as const;
  const setup: Setup = {
    seed: state.seed,
    system,
    load: { ...load, arrivals: { process: "closed", clients: CLIENTS, think, roams: true } },
    operations: (to) => Math.ceil(2 * rate * to) + 20,
    from: 0,
    latency,
  };
  return untilRecovery(setup, faults, length);
}
