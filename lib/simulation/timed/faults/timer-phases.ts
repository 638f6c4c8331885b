/**
 * Chooses the phases of periodic timers, on which the time to detect a fault at a set time depends.
 *
 * Real nodes have run for long before such a fault, so their timers are anywhere in their periods. Without such a fault,
 * a phase decides nothing, and the timers keep the one from their start.
 */
import type { RandomStreams } from "../../../core/random/random.ts";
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
  /** Returns the delay with which a timer starts, given its period and the present time. */
  private readonly firstDelay: (period: number, time: number) => number;
  private readonly started = new Set<string>();

  constructor({ faults = [], network }: SystemSpec, streams: RandomStreams) {
    const times = faults.flatMap(({ fault, when }) =>
      DETECTED.includes(fault) && when.times === "scheduled" && when.at > 0 ? [when] : [],
    );
    const [first] = times.sort((a, b) => a.at - b.at);
    const worst = times.find(({ phase }) => phase === "worst");
    this.faultAt = (worst ?? first)?.at ?? 0;
    if (worst === undefined) {
      // A stream of their own leaves the protocol's other draws as they are.
      const random = streams.stream("phases");
      this.firstDelay = (period) => period * (1 - random.uniform());
    } else {
      const answeredAt = worst.at - longestRtt(network, "nodes");
      this.firstDelay = (period, time) => {
        const periods = (answeredAt - time) / period - JUST_BEFORE;
        return period * (periods - Math.floor(periods));
      };
    }
  }

  /** Returns the delay of a periodic timer that a node sets at `time`. Only its first one differs from the period. */
  delayOf(node: NodeId, name: string, period: number, time: number): number {
    if (time >= this.faultAt || !(period > 0 && Number.isFinite(period))) return period;
    const key = `${node} ${name}`;
    if (this.started.has(key)) return period;
    this.started.add(key);
    return this.firstDelay(period, time);
  }
}
