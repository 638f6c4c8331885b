/**
 * Arrival processes for open-loop workloads.
 *
 * Each process draws from its own random stream and never observes the system. A slow system therefore sees
 * the same arrivals as a fast one (no coordinated omission), and two designs can be compared with common
 * random numbers.
 */

import type { RandomStream } from "../../../core/random/random.ts";
import { LoadSchedule } from "../../../core/spec/load-schedule.ts";
import type { ArrivalSpec, ReplaySpec, ScheduleSpec } from "../../../core/spec/system.ts";

/** Generates interarrival times, in seconds. */
export interface ArrivalProcess {
  gap(): number;
}

class Poisson implements ArrivalProcess {
  private readonly mean: number;
  private readonly random: RandomStream;
  constructor(rate: number, random: RandomStream) {
    this.mean = 1 / rate;
    this.random = random;
  }
  gap(): number {
    return this.mean * this.random.exponential();
  }
}

class Paced implements ArrivalProcess {
  private readonly interval: number;
  constructor(rate: number) {
    this.interval = 1 / rate;
  }
  gap(): number {
    return this.interval;
  }
}

/** Interrupted Poisson process: exponential on and off periods, Poisson arrivals while on. */
class OnOff implements ArrivalProcess {
  private left: number;
  private readonly meanGap: number;
  private readonly onMean: number;
  private readonly offMean: number;
  private readonly random: RandomStream;
  constructor(rate: number, onMean: number, offMean: number, random: RandomStream) {
    this.meanGap = onMean / (onMean + offMean) / rate;
    this.onMean = onMean;
    this.offMean = offMean;
    this.random = random;
    this.left = onMean * random.exponential();
  }
  gap(): number {
    let passed = 0;
    for (;;) {
      const gap = this.meanGap * this.random.exponential();
      if (gap <= this.left) {
        this.left -= gap;
        return passed + gap;
      }
      // The on period ends before the next arrival. The process is memoryless, so the time to that arrival
      // can be drawn again in the next on period.
      passed += this.left + this.offMean * this.random.exponential();
      this.left = this.onMean * this.random.exponential();
    }
  }
}

/** Poisson arrivals whose rate follows a schedule. */
class ScheduledPoisson implements ArrivalProcess {
  private readonly schedule: LoadSchedule;
  private readonly random: RandomStream;
  private expected = 0;
  private last = 0;
  constructor(spec: ScheduleSpec, random: RandomStream) {
    this.schedule = new LoadSchedule(spec);
    this.random = random;
  }
  gap(): number {
    this.expected += this.random.exponential();
    const next = this.schedule.timeOf(this.expected);
    const gap = next - this.last;
    this.last = next;
    return gap;
  }
}

/** Replays recorded arrival times. Loops if the run needs more operations than the trace has. */
class TraceReplay implements ArrivalProcess {
  private readonly instants: readonly number[];
  private readonly between: number;
  private readonly once: boolean;
  private next = 0;
  constructor({ instants, rate }: ReplaySpec, wanted: number) {
    this.instants = instants;
    this.between = 1 / rate;
    this.once = wanted <= instants.length;
  }
  gap(): number {
    if (this.once && this.next >= this.instants.length) return Number.POSITIVE_INFINITY;
    const at = this.next++ % this.instants.length;
    if (at > 0) return this.instants[at] - this.instants[at - 1];
    return this.next === 1 ? 0 : this.between;
  }
}

/**
 * Creates a workload's arrival process. Returns null for closed-loop and multi-role workloads.
 *
 * @param wanted number of operations that the run needs, including warm-up. A trace at least this long is not
 *   looped.
 */
export function arrivalProcess(
  spec: ArrivalSpec,
  random: RandomStream,
  wanted = Number.POSITIVE_INFINITY,
): ArrivalProcess | null {
  switch (spec.process) {
    case "poisson":
      return new Poisson(spec.rate, random);
    case "deterministic":
      return new Paced(spec.rate);
    case "on-off":
      return new OnOff(spec.rate, spec.onMean, spec.offMean, random);
    case "schedule":
      return new ScheduledPoisson(spec, random);
    case "replay":
      return new TraceReplay(spec, wanted);
    case "closed":
    case "mixed": // Each role has its own arrival process.
      return null;
  }
}
