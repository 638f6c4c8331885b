/** Measures the CPU time that one protocol's simulation takes per delivered message. */
import { LimitError, orElse } from "../../../lib/core/errors.ts";
import type { SystemSpec, WorkloadSpec } from "../../../lib/core/spec/system.ts";
import { protocolNamed } from "../../../lib/protocols/index.ts";
import { simulateOneOfMany } from "../../../lib/runs/long-runs.ts";
import type { RunResult, SimulateOptions } from "../../../lib/simulation/timed/run.ts";

/** The work of consecutive runs. */
export interface Sample {
  /** CPU time, in seconds. */
  readonly seconds: number;
  readonly messages: number;
  readonly requests: number;
  readonly events: number;
}

/** One protocol at one size. */
export interface Case {
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec | null;
  /** Number of requests after which a run ends. */
  readonly operations: number;
}

/** How long to measure. Times are CPU seconds. */
export interface Effort {
  /** Minimum number of events per run, unless the protocol finishes earlier. */
  readonly events: number;
  readonly warmUp: number;
  readonly sample: number;
  readonly samples: number;
}

/** Simulated seconds after which a run is no longer lengthened. */
const LONGEST_RUN = 1e8;
/** Maximum number of runs in the search for a run length. */
const ATTEMPTS = 40;
/** Number of events up to which a run counts as very short. */
const SHORT_RUN = 1000;

function simulate(
  { system, workload, operations }: Case,
  limits: Pick<SimulateOptions, "seed" | "maxSeconds" | "maxEvents">,
): RunResult {
  const options = { operations, history: "off", ...limits } as const;
  return simulateOneOfMany(protocolNamed(system.protocol), system, workload, options);
}

/** Returns the number of events in a run of this length, or Infinity if there are more than `limit`. */
function eventsIn(input: Case, maxSeconds: number, limit: number): number {
  return orElse(
    [LimitError],
    Number.POSITIVE_INFINITY,
    () => simulate(input, { seed: 0, maxSeconds, maxEvents: limit }).events,
  );
}

/**
 * Returns the simulated time in which a run handles between one and two times `events` events, or finishes.
 * Even a run that finishes needs a time limit, because it may never do so with another seed.
 */
function runLength(input: Case, events: number): number {
  let length = 0;
  let handled = 0;
  let tooShort = 0;
  let tooLong = Number.POSITIVE_INFINITY;
  let seconds = 0.01;
  for (let attempt = 0; attempt < ATTEMPTS && handled < events && seconds < LONGEST_RUN; attempt++) {
    const count = eventsIn(input, seconds, 2 * events);
    if (!Number.isFinite(count)) tooLong = seconds;
    else tooShort = seconds;
    const growth = count > handled ? Math.min(4, (1.1 * events) / count) : 4;
    if (count > handled && Number.isFinite(count)) {
      length = seconds;
      handled = count;
    }
    seconds = Number.isFinite(tooLong) ? (tooShort + tooLong) / 2 : growth * seconds;
  }
  return length;
}

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/** Returns the samples of each case. All cases are warmed up before the first is measured. */
export function sampleCosts(inputs: readonly Case[], effort: Effort): Sample[][] {
  const lengths = inputs.map((input) => runLength(input, effort.events));
  let seed = 1;
  const sample = (size: number, least: number): Sample => {
    const total = { seconds: 0, messages: 0, requests: 0, events: 0 };
    const begun = cpuSeconds();
    do {
      const { messages, operations, events } = simulate(inputs[size], {
        seed: seed++,
        maxSeconds: lengths[size],
      });
      total.messages += messages.delivered;
      total.requests += operations.issued;
      total.events += events;
      // Reading the clock takes a system call, which would be a large part of a very short run.
      if (events > SHORT_RUN || seed % 100 === 0) total.seconds = cpuSeconds() - begun;
    } while (total.seconds <= least);
    return total;
  };
  for (const size of inputs.keys()) sample(size, effort.warmUp);
  return inputs.map((_, size) => Array.from({ length: effort.samples }, () => sample(size, effort.sample)));
}
