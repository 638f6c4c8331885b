/** Reads the totals of a run at the borders of its periods, and the counters between two borders. */
import type { CustomCounts } from "../custom-metrics.ts";
import type { Clients } from "./clients/clients.ts";
import type { TimedEngine } from "./engine.ts";
import type { RunResult } from "./run.ts";

export interface Border {
  readonly busy: ReturnType<TimedEngine["busyUntil"]>;
  readonly events: number;
  readonly messages: number;
  readonly issued: number;
  /** The number of requests that have ended, by outcome. */
  readonly outcomes: readonly number[];
  readonly carried: readonly number[];
  /** Counts the protocol's metrics from here on. */
  readonly counts: CustomCounts | undefined;
  /** The protocol's metrics in the period that ends here. */
  readonly ended: Pick<RunResult, "own" | "tallies"> | undefined;
}

export type Counters = Pick<RunResult, "seconds" | "events" | "utilisation" | "carried" | "own" | "tallies"> &
  Pick<Border, "issued" | "messages">;

/**
 * Ends a period, if one has begun, and begins the next.
 *
 * @param counts counts the protocol's metrics in the period that ends
 * @param parts the number of equal periods to which a total per run is extrapolated
 */
export function borderAt(
  engine: TimedEngine,
  clients: Clients | null,
  time: number,
  counts: CustomCounts | null | undefined,
  parts: number,
): Border {
  const ofClocks = engine.clockChecker?.cut();
  return {
    busy: engine.busyUntil(time),
    events: engine.events,
    messages: engine.sent,
    issued: clients?.issued ?? 0,
    outcomes: [...(clients?.ended ?? [0, 0, 0])],
    carried: Array.from(engine.network.traffic?.bySites ?? []),
    ended: counts?.ofBatch(time, parts, ofClocks),
    counts: engine.own?.from(time),
  };
}

/** Returns the border before a run's first event, when the nodes have no state yet. */
export function firstBorder(engine: TimedEngine): Border {
  engine.clockChecker?.cut();
  const idle = Array.from({ length: engine.nodes }, () => 0);
  return {
    busy: { time: 0, cpu: idle, egress: idle, ingress: idle, disk: idle },
    events: 0,
    messages: 0,
    issued: 0,
    outcomes: [0, 0, 0],
    carried: [],
    counts: engine.own ?? undefined,
    ended: undefined,
  };
}

export const countersBetween = (engine: TimedEngine, from: Border, to: Border): Counters => ({
  ...(to.ended ?? { own: {}, tallies: {} }),
  seconds: to.busy.time - from.busy.time,
  events: to.events - from.events,
  issued: to.issued - from.issued,
  messages: to.messages - from.messages,
  utilisation: engine.utilisationBetween(from.busy, to.busy),
  carried: to.carried.map((bytes, pair) => bytes - (from.carried[pair] ?? 0)),
});
