/** Records the short run that the message animation plays, including the faults that the user injects. */
import type { FaultSpec } from "../core/fault-types.ts";
import { fault } from "../core/faults.ts";
import { longestRtt } from "../core/longest-rtt.ts";
import type { SpaceTime } from "../core/trace.ts";
import { protocolNamed } from "../protocols/index.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { Explored } from "./explore-study.ts";
import { type ExploreState, healthChecks } from "./explore-table.ts";
import type { AnimationFault } from "./messages.ts";
import { retryingLoad } from "./single-run.ts";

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

function faultOf({ what, at, until }: AnimationFault): FaultSpec {
  const when = { at, ...(until === null ? {} : { lasts: until - at }) };
  if (typeof what === "number") return fault.crash({ node: what, ...when });
  const [a, b] = what;
  return fault.cut({ links: [what, [b, a]], ...when });
}

/**
 * Records the messages of a lightly loaded run. The seed is fixed, so adding a fault does not change the run
 * before the time of that fault. The user can therefore inject a fault during playback.
 */
export function motion(state: ExploreState, faults: readonly AnimationFault[]): SpaceTime {
  const explored = new Explored(state);
  const latency = explored.predict(Number.MIN_VALUE).latency ?? 1;
  const last = Math.max(0, ...faults.map(({ at, until }) => until ?? at));
  const to =
    last +
    Math.max(
      MIN_SECONDS,
      MIN_ROUND_TRIPS * longestRtt(explored.system.network, "nodes"),
      MIN_ROUND_TRIPS * latency,
    );
  const rate = Number((MEAN_IN_FLIGHT / latency).toPrecision(2));
  const system = {
    ...explored.system,
    settings: { ...explored.system.settings, ...healthChecks(state.values) },
    faults: faults.map(faultOf),
  };
  const { trace } = simulateRun(
    protocolNamed(system.protocol),
    system,
    retryingLoad(state, rate, MIN_SECONDS).load,
    {
      seed: state.seed,
      operations: Math.ceil(rate * to) + 10,
      maxSeconds: to,
      record: { from: 0, to },
    },
  );
  if (trace === null) throw new Error("explore: the recorded run returned no trace");
  return trace;
}
