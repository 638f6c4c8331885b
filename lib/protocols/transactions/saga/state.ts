/** Settings, messages, log records, and node state for sagas. */

import { IdSet } from "../../../core/collections/id-set.ts";
import { DomainError } from "../../../core/errors.ts";
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import type { Context, NodeId, Operation, SystemFacts } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { costSetting, nodeCountSetting, timeoutSetting, timeSetting } from "../../setting-shapes.ts";

export const parameters = {
  services: nodeCountSetting(
    "number of services, which run on the first nodes and execute one step each, in order; 0 means all nodes",
    "automatic",
  ),
  stepTime: costSetting("time that a service takes to execute its step", 0.1),
  compensationTime: timeSetting("time that a service takes to compensate (undo) its step", 0.1),
  failureShare: {
    dimension: "one",
    min: 0,
    below: 1,
    default: 0.1,
    meaning: "probability that a step fails, which triggers compensation of the earlier steps",
  },
  rpcTimeout: timeoutSetting(
    "timeout before a request is resent; 0 derives it from the longest round trip, the disk write time, and the longest step",
    "automatic",
  ),
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;

/** The rules that keep a saga from staying partially applied. Mutants override them one at a time. */
export interface SagaRules {
  /** Returns the step at which compensation starts when step `failed` fails. */
  lastToUndo(failed: number): number;
  /** Returns whether a reply is the expected one, rather than a delayed or duplicate reply. */
  isAwaited(saga: Running, service: NodeId, undoes: boolean): boolean;
  /**
   * Returns whether a service logs a compensation request that arrives before the step itself. The log record
   * keeps the delayed step from ever running.
   */
  remembersUndone(): boolean;
  /** Returns whether a saga's completion is persisted before the client gets a reply. */
  isForced(): boolean;
}

export const sagaRules: SagaRules = {
  lastToUndo: (failed) => failed - 1,
  isAwaited: ({ at, undoes }, service, undone) => at === service && undoes === undone,
  remembersUndone: () => true,
  isForced: () => true,
};

interface OfSaga {
  readonly saga: number;
}

export type SagaMessage =
  /** Requests that a service run its step or, if `undoes`, compensate it. */
  | (OfSaga & { readonly kind: "act"; readonly undoes: boolean })
  /** A service's reply. `stands` is true if the step has run and has not been compensated. */
  | (OfSaga & { readonly kind: "acted"; readonly undoes: boolean; readonly stands: boolean })
  /** Sent by the coordinator to itself, and delivered once the saga's end record is durable. */
  | (OfSaga & { readonly kind: "committed" });

export type MessageOf<Kind extends SagaMessage["kind"]> = Extract<SagaMessage, { kind: Kind }>;
export type Ctx = Context<Settings, SagaMessage, SagaRules>;

/** A log record. Coordinators write `begun` and `ended`, and services write `done` and `undone`. */
export type SagaRecord = OfSaga & { readonly what: "begun" | "ended" | "done" | "undone" };

export interface SagaLog {
  readonly open: Set<number>;
  readonly done: IdSet;
  readonly undone: IdSet;
}

export const emptyLog = (): SagaLog => ({ open: new Set(), done: new IdSet(), undone: new IdSet() });

export const copyOf = ({ open, done, undone }: SagaLog): SagaLog => ({
  open: new Set(open),
  done: done.copy(),
  undone: undone.copy(),
});

export function applyRecord({ open, done, undone }: SagaLog, { what, saga }: SagaRecord): void {
  if (what === "begun") open.add(saga);
  else if (what === "ended") open.delete(saga);
  else (what === "done" ? done : undone).add(saga);
}

export const isApplied = ({ done, undone }: SagaLog, saga: number): boolean =>
  done.has(saga) && !undone.has(saga);

/** The coordinator's state for one saga. */
export interface Running {
  /** The client's request, or null if the saga was recovered after a crash. */
  readonly operation: Operation | null;
  /** The service whose step is running or, if `undoes`, being compensated. */
  at: number;
  undoes: boolean;
  /** Local times, in seconds, of the saga's start, its first completed step, and its latest request. */
  readonly began: number;
  firstDone: number;
  moved: number;
}

/** A step or compensation in progress at a service. */
export interface Work extends OfSaga {
  readonly undoes: boolean;
  readonly coordinator: NodeId;
  readonly until: number;
}

export interface SagaNode {
  readonly isService: boolean;
  readonly log: SagaLog;
  readonly running: Map<number, Running>;
  /** Work, ordered by completion time. The first `finished` entries are done, and the others in progress. */
  readonly working: Work[];
  finished: number;
  /** The sagas in progress. A busy service has thousands, which are too many to search for each request. */
  readonly active: Set<number>;
  /** Outcomes of this coordinator's most recent sagas. The invariant compares them with the services. */
  readonly outcomes: { readonly saga: number; readonly committed: boolean }[];
  isTimerArmed: boolean;
  ended: number;
  committed: number;
  compensated: number;
  secondsTaken: number;
  secondsHalfDone: number;
}

export function write(node: SagaNode, record: SagaRecord, ctx: Ctx): void {
  applyRecord(node.log, record);
  ctx.persist(record);
}

export function derive(settings: Settings, { nodes, longestRtt, write }: SystemFacts): Settings {
  const longest = Math.max(settings.stepTime, settings.compensationTime);
  const rpcTimeout = Math.max(0.1, 5 * longestRtt + 10 * write + 2 * longest);
  return { ...settings, services: settings.services || nodes, rpcTimeout: settings.rpcTimeout || rpcTimeout };
}

export function check({ services }: Settings, nodes: number): void {
  if (services > nodes) throw new DomainError(`saga: services must be <= nodes ${nodes}, got ${services}`);
}
