/** Sagas: settings, what is sent, written and kept. */
import { DomainError } from "../../../core/errors.ts";
import { IdSet } from "../../../core/id-set.ts";
import type { ValuesOf } from "../../../core/parameters.ts";
import type { Context, NodeId, Operation, SystemFacts } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { countSetting, timeSetting } from "../../setting-shapes.ts";

export const parameters = {
  services: countSetting("nodes that do a step each, one after the other: the first ones; 0 is all", 0),
  stepTime: timeSetting("time that a service takes for its step", 0.1),
  compensationTime: timeSetting("time that it takes to undo its step", 0.1),
  failureShare: {
    dimension: "one",
    min: 0,
    below: 1,
    default: 0.1,
    meaning: "probability that a step fails, and that those before it are undone",
  },
  patience: timeSetting(
    "time without an answer after which a request is sent again; 0 follows the longest round trip, the disk and the longest step",
    0,
  ),
  headerBytes: headerBytesSetting,
} as const;

export type Settings = ValuesOf<typeof parameters>;

/** What safety rests on: no saga stays half done. */
export interface SagaRules {
  /** The last step to undo, where this one has failed. */
  lastToUndo(failed: number): number;
  /** Whether an answer is the one that is waited for: messages come late, and twice. */
  isAwaited(saga: Running, service: NodeId, undoes: boolean): boolean;
  /** Whether what was undone before it was done is remembered, so that it is not done later. */
  remembersUndone(): boolean;
  /** Whether the end is written down before anybody hears of it. */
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
  /** To a service: do your step, or undo it. */
  | (OfSaga & { readonly kind: "act"; readonly undoes: boolean })
  /** `stands`: the step is done and not undone. */
  | (OfSaga & { readonly kind: "acted"; readonly undoes: boolean; readonly stands: boolean })
  /** To itself: that all steps are done is durable. */
  | (OfSaga & { readonly kind: "committed" });

export type Said<Kind extends SagaMessage["kind"]> = Extract<SagaMessage, { kind: Kind }>;
export type Ctx = Context<Settings, SagaMessage, SagaRules>;

/** `begun` and `ended` are the coordinator's, `done` and `undone` a service's. */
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

export function enter({ open, done, undone }: SagaLog, { what, saga }: SagaRecord): void {
  if (what === "begun") open.add(saga);
  else if (what === "ended") open.delete(saga);
  else (what === "done" ? done : undone).add(saga);
}

export const stands = ({ done, undone }: SagaLog, saga: number): boolean =>
  done.has(saga) && !undone.has(saga);

/** A saga at its coordinator. */
export interface Running {
  /** Null after a crash: its client is not known any more. */
  readonly operation: Operation | null;
  /** The service that is at it, and whether it undoes its step. */
  at: number;
  undoes: boolean;
  /** Seconds of the node's clock: when it began, when its first step was done, when something last came of it. */
  readonly began: number;
  firstDone: number;
  moved: number;
}

/** Work under way at a service. */
export interface Work extends OfSaga {
  readonly undoes: boolean;
  readonly coordinator: NodeId;
  readonly until: number;
}

export interface SagaNode {
  readonly isService: boolean;
  readonly log: SagaLog;
  readonly running: Map<number, Running>;
  /** The next to end first. */
  readonly working: Work[];
  /** How its last sagas ended: what invariants hold the services against. */
  readonly outcomes: { readonly saga: number; readonly committed: boolean }[];
  isWatching: boolean;
  ended: number;
  committed: number;
  compensated: number;
  secondsTaken: number;
  secondsHalfDone: number;
}

export function write(node: SagaNode, record: SagaRecord, ctx: Ctx): void {
  enter(node.log, record);
  ctx.persist(record);
}

export function derive(settings: Settings, { nodes, longestRtt, write }: SystemFacts): Settings {
  const longest = Math.max(settings.stepTime, settings.compensationTime);
  const patience = Math.max(0.1, 5 * longestRtt + 10 * write + 2 * longest);
  return { ...settings, services: settings.services || nodes, patience: settings.patience || patience };
}

export function check({ services }: Settings, nodes: number): void {
  if (services > nodes) throw new DomainError(`saga: services must be <= nodes ${nodes}, got ${services}`);
}
