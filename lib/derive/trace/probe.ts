/** Short simulations in which the derivation chooses every arrival time. */

import { mapValues } from "../../core/collections/records.ts";
import { DomainError } from "../../core/errors.ts";
import { average } from "../../core/math/sum.ts";
import type { WorkloadSpec } from "../../core/spec/system.ts";
import type { SpaceTime } from "../../core/trace.ts";
import { OK } from "../../simulation/timed/history.ts";
import { simulateWith } from "../../simulation/timed/run.ts";
import type { NodeUsage, SteppedRun } from "../../simulation/timed/stepped-run.ts";
import type { Booked } from "./ledger.ts";
import { type LedgerEngine, withLedger } from "./ledger-engine.ts";
import { type Point, protocolAt, type Subject, systemAt, turnsAt, workloadAt } from "./subject.ts";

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
  /** The location of each request. By default, locations with equal shares take turns. */
  readonly places?: readonly number[];
  readonly keys?: number;
  readonly record?: boolean;
  /** Books every use of a CPU, a link, or a disk, apart from those that follow a longer timer. */
  readonly book?: { readonly longestTimer: number };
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
  /** What each request caused, including any first writes. Empty unless the plan asks for it. */
  readonly booked: readonly Booked[];
}

/** Maximum number of events in one probe. It stops protocols that retry without end. */
const MAX_EVENTS = 2e7;
/** Number of times that the wait for the last replies doubles. */
const MAX_DOUBLINGS = 12;

/** In a sweep's runs, this many keys soon all have a value. */
const FEW_KEYS = 16;

/** Returns the number of keys to write first, so that a probe of reads alone finds the values that the user's reads do. */
function keysToWrite({ at }: Subject, { reads, keys, semantics }: WorkloadSpec): number {
  return reads === 1 && at.reads > 0 && at.reads < 1 && keys <= FEW_KEYS && semantics === undefined
    ? keys
    : 0;
}

/** Returns the work since an earlier reading. */
const since = (start: Reading, { nodes, messages }: Reading): Reading => ({
  nodes: nodes.map(
    (node, i) => mapValues(node, (value, key) => value - start.nodes[i][key as keyof NodeUsage]) as NodeUsage,
  ),
  messages: messages - start.messages,
});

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
  const turns = clients?.length ?? turnsAt(subject, point);
  const writes = plan.record ? 0 : keysToWrite(subject, workload);
  const send = (run: SteppedRun, own: ArrayLike<number>, meanwhile: (start: number) => void): void => {
    const start = run.now;
    let sent = 0;
    let span = 0;
    for (let i = 0; i < own.length; i++) span += own[i];
    run.setArrivals({ gap: () => (sent < own.length ? own[sent++] : Number.POSITIVE_INFINITY) });
    meanwhile(start);
    run.advance(Math.max(run.now, start + span));
    for (let i = 0; i < (plan.waits ?? MAX_DOUBLINGS) && ended.length < own.length; i++)
      run.advance(run.now + plan.latency * 2 ** i);
  };
  let booked: readonly Booked[] = [];
  const keep = (engine: object): void => {
    if (plan.book) ({ booked } = Object.assign(engine as LedgerEngine, plan.book));
  };
  const { events, trace } = simulateWith(
    keep,
    protocolAt(subject, point),
    systemAt(subject, point),
    workload,
    {
      ...(plan.book && { layer: withLedger }),
      seed: (subject.seed + (plan.run ?? 0)) % Number.MAX_SAFE_INTEGER,
      // The run would stop at its last measured reply, before the messages that follow it.
      operations: writes + gaps.length + 1,
      history: "off",
      maxEvents: MAX_EVENTS,
      ...(plan.record ? { record: { from: 0, to: Number.POSITIVE_INFINITY } } : {}),
      completion(commit, client, _isRead, outcome, _parts, sentAt) {
        ended.push([sentAt, commit, outcome === OK ? client : Number.NaN]);
      },
      drive(run) {
        const read = (): Reading => ({ nodes: run.usage(), messages: run.sent });
        if (writes > 0) {
          const start = run.now;
          run.writeKeys(writes);
          send(run, evenGaps(writes, plan.latency), () => {});
          // The slowest replicas get as long again.
          run.advance(2 * run.now - start);
          ended.length = 0;
        }
        const before = writes > 0 ? read() : undefined;
        if (turns > 1)
          run.setPlaces(() => plan.places?.[run.issued - writes] ?? (run.issued - writes) % turns);
        send(run, gaps, (start) => {
          for (const time of readAt) {
            run.advance(start + time);
            readings.push(before ? since(before, read()) : read());
          }
        });
      },
    },
  );
  subject.spent.events += events;
  ended.sort(([a], [b]) => a - b);
  const column = (index: 1 | 2): number[] =>
    Array.from({ length: gaps.length }, (_, i) => ended[i]?.[index] ?? Number.NaN);
  return { latencies: column(1), clientLatencies: column(2), readings, events, trace, booked };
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

/** Returns the mean of each turn of all locations, which no longer depends on the location. */
export const perTurn = (values: readonly number[], turns: number): number[] =>
  Array.from({ length: Math.floor(values.length / turns) }, (_, turn) =>
    average(values.slice(turn * turns, (turn + 1) * turns)),
  );

/** Rounds a number of requests up to whole turns. */
export const inTurns = (count: number, turns: number, least = 1): number =>
  turns * Math.max(least, Math.ceil(count / turns));
