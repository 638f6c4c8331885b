/** Compares short runs with and without TCP, on a worker. They use fixed seeds and leave out faults. */

import { DomainError, LimitError } from "../../core/errors.ts";
import type { NetworkSpec, SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { ETHERNET } from "../../core/spec/tcp.ts";
import type { Outcomes } from "../../runs/task.ts";
import { OK } from "../../simulation/timed/history.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { outcomeOfTask, protocolOf, type SystemTask } from "./protocol-run.ts";

/** Relative change of the mean latency that causes a warning. */
export const NOTABLE = 0.1;
/** Maximum number of events in a trial run. */
export const TRIAL_EVENTS = 300_000;
const SEEDS = [1, 2, 3];

/** The trial runs for one load. */
export interface Trials {
  readonly workload: WorkloadSpec;
  readonly operations: number;
  /** Whether they compare throughput, because the latency has no mean. */
  readonly isOverloaded: boolean;
  /** The metrics that their finding concerns. Absent if it concerns all. */
  readonly metrics?: readonly string[];
}

type TrialsTask = SystemTask & Trials;

export const runTrialsTask = (task: TrialsTask): Outcomes<string | null> => [
  outcomeOfTask(task, () => causeOf(task)),
];

/** Names the part of TCP that changes the latency most. Returns null if TCP as a whole changes it little. */
function causeOf(task: TrialsTask): string | null {
  const { system, isOverloaded } = task;
  const { framing, linkSharing = "fifo" } = system.network;
  const latency = (links: Partial<NetworkSpec>, seed = SEEDS[0]): number =>
    trialLatency(task, { ...system, faults: [], network: { ...system.network, ...links } }, seed)?.[
      isOverloaded ? "perRequest" : "latency"
    ] ?? Number.NaN;
  const headers = { framing: framing ?? ETHERNET };
  const pairs: (readonly [ideal: number, tcp: number])[] = [];
  let change = 0;
  for (const seed of SEEDS) {
    const ideal = latency({}, seed);
    const tcp = ideal > 0 ? latency({ ...headers, transport: "tcp" }, seed) : Number.NaN;
    const own = tcp / ideal - 1;
    // A change that does not show with every seed is sampling noise.
    if (!(Math.abs(own) > NOTABLE / 2) || own * change < 0) return null;
    change += own / SEEDS.length;
    pairs.push([ideal, tcp]);
  }
  if (Math.abs(change) <= NOTABLE) return null;
  const [[ideal, tcp]] = pairs;
  const framed = latency(headers);
  const windowed = latency({ ...headers, linkSharing, transport: "tcp" });
  const effects = [
    [tcp - windowed, "connections share a link instead of taking turns (linkSharing)"],
    [framed - ideal, "packets have headers (framing)"],
    [windowed - framed, "a connection sends only one window per round trip (tcpWindow)"],
  ] as const;
  return effects.reduce((most, one) => (Math.abs(one[0]) > Math.abs(most[0]) ? one : most))[1];
}

/** Returns the mean client latency of a short run and the time between its replies, or null if the run fails or is too expensive. */
function trialLatency(
  task: TrialsTask,
  system: SystemSpec,
  seed: number,
): Record<"latency" | "perRequest", number> | null {
  let sum = 0;
  let count = 0;
  try {
    const { throughput } = simulateRun(protocolOf(task), system, task.workload, {
      maxEvents: TRIAL_EVENTS,
      seed,
      operations: task.operations,
      history: "off",
      completion(_commit, latency, _isRead, outcome) {
        if (outcome !== OK) return;
        sum += latency;
        count++;
      },
    });
    return { latency: sum / count, perRequest: 1 / throughput };
  } catch (error) {
    if (error instanceof LimitError || error instanceof DomainError) return null;
    throw error;
  }
}
