/** Records the short run that the message animation plays, including the faults that the user injects. */
import type { FaultSpec, ScheduledTimes } from "../../core/spec/fault-types.ts";
import { fault } from "../../core/spec/faults.ts";
import { longestRtt } from "../../core/spec/longest-rtt.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import type { AnimationFault, Motion } from "../messages.ts";
import { withSnapshots } from "./node-snapshots.ts";
import { crashPlan, faultTolerant, lightLatency } from "./single-run.ts";
import { Explored } from "./study.ts";
import { crashedNodes, type ExploreState } from "./table.ts";

/** The mean number of operations in flight. It is low so that a viewer can follow each one. */
const MEAN_IN_FLIGHT = 0.5;
/**
 * The minimum number of seconds that the run continues after the last fault. It is long enough for an
 * election.
 */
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

interface Recording {
  readonly system: SystemSpec;
  readonly load: WorkloadSpec | null;
  readonly operations: number;
  readonly from: number;
  readonly to: number;
  readonly latency: number;
  /** Present for the timeline's run, whose timers have the phases that were drawn for its crash. */
  readonly isTimeline?: true;
}

function record(seed: number, faults: readonly AnimationFault[], recording: Recording): Motion {
  const { system, load, operations, from, to, latency } = recording;
  const plain = protocolNamed(system.protocol);
  const isSmall = system.network.placement.length <= MAX_DETAILED_NODES;
  const { protocol, nodes } = isSmall ? withSnapshots(plain, from) : { protocol: plain, nodes: [] };
  const options = { seed, operations, maxSeconds: to, record: { from, to } };
  const specs = faults.map(faultOf).map((spec) => (recording.isTimeline ? spec : injected(spec)));
  const { trace } = simulateRun(protocol, { ...system, faults: specs }, load, options);
  if (trace === null) throw new Error("explore: the recorded run returned no trace");
  return { trace, nodes, faults, latency };
}

const lastChange = (faults: readonly AnimationFault[]): number =>
  Math.max(0, ...faults.map(({ at, until }) => until ?? at));

/** Records the timeline's run, from just before its crash. */
function aroundCrash(state: ExploreState, given: readonly AnimationFault[] | null): Motion {
  const { run, at, system, load, operations, latency } = crashPlan(state);
  const faults = given ?? crashedNodes(state).map((what) => ({ what, at, until: at + run.lasts }));
  const from = Math.max(0, at - LEAD_LATENCIES * latency);
  const to = Math.max(at, lastChange(faults)) + run.lasts;
  const all = Math.max(operations, Math.ceil(run.rate * to));
  return record(state.seed, faults, { system, load, operations: all, from, to, latency, isTimeline: true });
}

/** Records a system that has no clients, or whose clients wait for each reply. */
function withoutRate(state: ExploreState, explored: Explored, faults: readonly AnimationFault[]): Motion {
  const { system, workload } = explored;
  const load = hasClients(workload) ? { ...workload, timeout: workload.timeout ?? MAX_SECONDS } : null;
  const latency = longestRtt(system.network, "nodes");
  for (let length = MIN_SECONDS; ; length *= 4) {
    const to = lastChange(faults) + length;
    const found = record(state.seed, faults, { system, load, operations: 20, from: 0, to, latency });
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
  const to = lastChange(faults) + length;
  const rate = Number(Math.min(MEAN_IN_FLIGHT / latency, MAX_OPERATIONS / length).toPrecision(2));
  const { system, load } = faultTolerant(state, explored, rate, length);
  return record(state.seed, faults, {
    system,
    load,
    operations: Math.ceil(rate * to) + 10,
    from: 0,
    to,
    latency,
  });
}
