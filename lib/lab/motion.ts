/** The first moments of a run as they are watched: every message, and what somebody breaks by a click. */
import type { FaultSpec } from "../core/fault-types.ts";
import { fault } from "../core/faults.ts";
import { longestRtt } from "../core/longest-rtt.ts";
import type { SpaceTime } from "../core/trace.ts";
import { protocolNamed } from "../protocols/index.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { Explored } from "./explore-study.ts";
import { type ExploreState, healthChecks } from "./explore-table.ts";
import type { WatchedFault } from "./messages.ts";
import { patientLoad } from "./single-run.ts";

/** Operations under way at a time, on average: few enough to follow one. */
const UNDER_WAY = 0.5;
/** Seconds that are watched: long enough for an election. */
const SHORTEST = 1.5;
/** The same in round trips, where these are long. */
const ROUND_TRIPS = 20;

function faultOf({ what, at, until }: WatchedFault): FaultSpec {
  const when = { at, ...(until === null ? {} : { lasts: until - at }) };
  if (typeof what === "number") return fault.crash({ node: what, ...when });
  const [a, b] = what;
  return fault.cut({ links: [what, [b, a]], ...when });
}

/**
 * The messages of a run under little load. The same seed gives the same run up to a fault, so a viewer can add one
 * at any moment.
 */
export function motion(state: ExploreState, broken: readonly WatchedFault[]): SpaceTime {
  const explored = new Explored(state);
  const latency = explored.ask(Number.MIN_VALUE).latency ?? 1;
  const last = Math.max(0, ...broken.map(({ at, until }) => until ?? at));
  const to =
    last +
    Math.max(SHORTEST, ROUND_TRIPS * longestRtt(explored.system.network, "nodes"), ROUND_TRIPS * latency);
  const rate = Number((UNDER_WAY / latency).toPrecision(2));
  const system = {
    ...explored.system,
    settings: { ...explored.system.settings, ...healthChecks(state.values) },
    faults: broken.map(faultOf),
  };
  const { trace } = simulateRun(
    protocolNamed(system.protocol),
    system,
    patientLoad(state, rate, SHORTEST).load,
    {
      seed: state.seed,
      operations: Math.ceil(rate * to) + 10,
      maxSeconds: to,
      record: { from: 0, to },
    },
  );
  if (trace === null) throw new Error("a recorded run has a trace");
  return trace;
}
