/**
 * Chooses the phases of periodic timers, on which the time to detect a fault at a set time depends.
 *
 * Real nodes have run for long before such a fault, so their timers are anywhere in their periods. Without such a fault,
 * a phase decides nothing, and the timers keep the one from their start.
 */
import type { RandomStream, RandomStreams } from "../../../core/random/random.ts";
import type { FaultSpec } from "../../../core/spec/fault-types.ts";
import { longestRtt } from "../../../core/spec/longest-rtt.ts";
import type { NodeId, SystemSpec } from "../../../core/spec/system.ts";

/** The faults that make a node look dead. */
const DETECTED: readonly FaultSpec["fault"][] = [
  "crash",
  "pause",
  "isolation",
  "partition",
  "cut",
  "failing disk",
  "loss",
];
/** In the worst phase, a timer fires a round trip and this fraction of its period before the fault. */
const JUST_BEFORE = 0.01;

export class TimerPhases {
  /** The time of the first such fault after time 0, or 0 if there is none. */
  private readonly faultAt: number;
  /** The last time at which a message still gets its reply before a fault in the worst phase. Null without one. */
  private readonly answeredAt: number | null;
  /** A stream of its own leaves the protocol's other draws as they are. */
  private readonly random: RandomStream;
  /** The first period of each timer that has started, by node and name. */
  private readonly periods = new Map<string, number>();

  constructor({ faults = [], network }: SystemSpec, streams: RandomStreams) {
    const times = faults.flatMap(({ fault, when }) =>
      DETECTED.includes(fault) && when.times === "scheduled" && when.at > 0 && when.phase !== "start"
        ? [when]
        : [],
    );
    const [first] = times.sort((a, b) => a.at - b.at);
    const worst = times.find(({ phase }) => phase === "worst");
    this.faultAt = (worst ?? first)?.at ?? 0;
    this.answeredAt = worst === undefined ? null : worst.at - longestRtt(network, "nodes");
    this.random = streams.stream("phases");
  }

  /** Returns the delay of a periodic timer that a node sets at `time`. Its first period is shorter. */
  delayOf(node: NodeId, name: string, period: number, time: number): number {
    if (time >= this.faultAt || !(period > 0 && Number.isFinite(period))) return period;
    const key = `${node} ${name}`;
    const first = this.periods.get(key);
    if (first === undefined) this.periods.set(key, period);
    if (this.answeredAt === null) return first === undefined ? period * (1 - this.random.uniform()) : period;
    const periods = (this.answeredAt - time) / period - JUST_BEFORE;
    if (first === undefined) return period * (periods - Math.floor(periods));
    // The handler's CPU time would add up over the periods, and move the last one past the fault.
    return first === period ? period * (1 + periods - Math.round(periods)) : period;
  }
}
