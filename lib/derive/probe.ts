/** Short simulations in which the derivation chooses every arrival time. */
import { DomainError } from "../core/errors.ts";
import type { WorkloadSpec } from "../core/spec/system.ts";
import type { SpaceTime } from "../core/trace.ts";
import { OK } from "../simulation/timed/history.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import type { NodeUsage } from "../simulation/timed/stepped-run.ts";
import { type Point, protocolAt, type Subject, systemAt, workloadAt } from "./subject.ts";

export interface ProbePlan {
  /** Seconds before each request. */
  readonly gaps: ArrayLike<number>;
  /** Times at which to read the nodes' usage, in ascending order, in seconds since the protocol became ready. */
  readonly readAt?: readonly number[];
  /** Expected latency, in seconds. The run waits for its last replies in steps that start at this length. */
  readonly latency: number;
  /** Distinguishes the random choices of probes that are otherwise equal. */
  readonly run?: number;
  /** Number of times that this wait doubles. */
  readonly waits?: number;
  readonly clients?: WorkloadSpec["clients"];
  readonly keys?: number;
  readonly record?: boolean;
}

export interface Reading {
  readonly nodes: readonly NodeUsage[];
  readonly messages: number;
}

export interface Probed {
  /** Commit latency of each request, in send order. NaN if it failed or got no reply. */
  readonly latencies: number[];
  /** The same, as the client sees it. */
  readonly clientLatencies: number[];
  readonly readings: readonly Reading[];
  readonly events: number;
  readonly trace: SpaceTime | null;
}

/** Maximum number of events in one probe. It stops protocols that retry without end. */
const MAX_EVENTS = 2e7;
/** Number of times that the wait for the last replies doubles. */
const MAX_DOUBLINGS = 12;

/**
 * Sends requests at the planned times, and returns their latencies.
 *
 * @throws DomainError if the protocol does not allow the point; LimitError if it does not come to rest
 */
export function probe(subject: Subject, point: Point, plan: ProbePlan): Probed {
  const { gaps, readAt = [], clients, keys } = plan;
  const ended: [sentAt: number, commit: number, client: number][] = [];
  const readings: Reading[] = [];
  const workload = { ...workloadAt(subject, point), ...(clients && { clients }), ...(keys && { keys }) };
  let [sent, span] = [0, 0];
  for (let i = 0; i < gaps.length; i++) span += gaps[i];
  const { events, trace } = simulateRun(protocolAt(subject, point), systemAt(subject, point), workload, {
    seed: (subject.seed + (plan.run ?? 0)) % Number.MAX_SAFE_INTEGER,
    // The run would stop at its last measured reply, before the messages that follow it.
    operations: gaps.length + 1,
    history: "off",
    maxEvents: MAX_EVENTS,
    ...(plan.record ? { record: { from: 0, to: Number.POSITIVE_INFINITY } } : {}),
    completion(commit, client, _isRead, outcome, _parts, sentAt) {
      ended.push([sentAt, commit, outcome === OK ? client : Number.NaN]);
    },
    drive(run) {
      const start = run.now;
      run.setArrivals({ gap: () => (sent < gaps.length ? gaps[sent++] : Number.POSITIVE_INFINITY) });
      for (const time of readAt) {
        run.advance(start + time);
        readings.push({ nodes: run.usage(), messages: run.sent });
      }
      run.advance(Math.max(run.now, start + span));
      for (let i = 0; i < (plan.waits ?? MAX_DOUBLINGS) && ended.length < gaps.length; i++)
        run.advance(run.now + plan.latency * 2 ** i);
    },
  });
  subject.spent.events += events;
  ended.sort(([a], [b]) => a - b);
  const column = (index: 1 | 2): number[] =>
    Array.from({ length: gaps.length }, (_, i) => ended[i]?.[index] ?? Number.NaN);
  return { latencies: column(1), clientLatencies: column(2), readings, events, trace };
}

/** Returns `count` equal gaps. */
export const evenGaps = (count: number, gap: number): number[] => new Array<number>(count).fill(gap);

/**
 * Returns the values of the requests that succeeded.
 *
 * @throws DomainError if there are none
 */
export function succeeded({ protocol }: Subject, values: readonly number[]): number[] {
  const known = values.filter(Number.isFinite);
  if (known.length > 0) return known;
  throw new DomainError(
    `derive ${protocol.name}: requests to an idle system must succeed, but none of ${values.length} did at one of the probed sizes and costs`,
  );
}
