/**
 * Sagas: long transactions that run as one local transaction (step) per service. Each step commits
 * immediately. If a step fails, the earlier steps are compensated in reverse order.
 *
 * Source      Garcia-Molina & Salem, "Sagas", SIGMOD 1987, §2 and §4 (backward recovery)
 * Promises    Eventually, either all steps of a saga take effect or none does. There is no isolation, so
 *             intermediate states are visible.
 * Assumes     Nodes crash and recover. Messages may be lost, duplicated, or reordered, but not forged.
 *             Persisted records are durable. A step can always be compensated.
 * Leaves out  Application data, the effects of reading intermediate states, savepoints and forward recovery
 *             (§5), and parallel steps (§7).
 *
 * The node that receives a request coordinates the saga, and logs only its start and end. After a crash, it
 * compensates every step of each unfinished saga, because it does not know which steps ran.
 */

import { perOther, shareOf } from "../../../simulation/custom-metrics.ts";
import type { NodeId, Operation, Protocol } from "../../../simulation/protocol.ts";
import { isBusy } from "../../consensus/retransmission.ts";
import { waitsSince } from "../../overdue.ts";
import { LEADERLESS } from "../../usual-load.ts";
import { act, finish } from "./service.ts";
import {
  applyRecord,
  type Ctx,
  check,
  copyOf,
  derive,
  emptyLog,
  isApplied,
  type MessageOf,
  parameters,
  type Running,
  type SagaLog,
  type SagaMessage,
  type SagaNode,
  type SagaRecord,
  type SagaRules,
  sagaRules,
  write,
} from "./state.ts";

function boot(ctx: Ctx, disk: SagaLog | null): SagaNode {
  const node: SagaNode = {
    isService: ctx.self < ctx.settings.services,
    log: copyOf(disk ?? emptyLog()),
    running: new Map(),
    working: [],
    finished: 0,
    active: new Set(),
    outcomes: [],
    isTimerArmed: false,
    ended: 0,
    committed: 0,
    compensated: 0,
    secondsTaken: 0,
    secondsHalfDone: 0,
  };
  for (const saga of node.log.open) begin(node, saga, null, ctx);
  return node;
}

function request(node: SagaNode, operation: Operation, ctx: Ctx): void {
  write(node, { what: "begun", saga: operation.id }, ctx);
  begin(node, operation.id, operation, ctx);
}

/** Runs a saga from its first step. After a crash (`operation` is null), compensates from the last step. */
function begin(node: SagaNode, saga: number, operation: Operation | null, ctx: Ctx): void {
  const now = ctx.localTime();
  const undoes = operation === null;
  const at = undoes ? ctx.settings.services - 1 : 0;
  const running: Running = { operation, undoes, at, began: now, firstDone: now, moved: now };
  node.running.set(saga, running);
  sendStep(node, saga, running, ctx);
}

function sendStep(node: SagaNode, saga: number, running: Running, ctx: Ctx): void {
  running.moved = ctx.localTime();
  ctx.send(running.at, { kind: "act", saga, undoes: running.undoes });
  if (!node.isTimerArmed) ctx.setTimer("look", ctx.settings.rpcTimeout);
  node.isTimerArmed = true;
}

function acted(node: SagaNode, m: MessageOf<"acted">, from: NodeId, ctx: Ctx): void {
  const { saga, undoes } = m;
  const running = node.running.get(saga);
  if (running === undefined || !ctx.rules.isAwaited(running, from, undoes)) return;
  if (running.undoes) running.at--;
  else if (m.stands) {
    if (running.at === 0) running.firstDone = ctx.localTime();
    running.at++;
  } else {
    running.undoes = true;
    running.at = ctx.rules.lastToUndo(running.at);
  }
  if (running.at < 0) compensated(node, saga, running, ctx);
  else if (running.at < ctx.settings.services) sendStep(node, saga, running, ctx);
  else commit(node, saga, ctx);
}

function commit(node: SagaNode, saga: number, ctx: Ctx): void {
  if (ctx.rules.isForced()) write(node, { what: "ended", saga }, ctx);
  ctx.send(ctx.self, { kind: "committed", saga });
}

function committed(node: SagaNode, { saga }: MessageOf<"committed">, _from: NodeId, ctx: Ctx): void {
  const running = node.running.get(saga);
  if (running === undefined) return;
  end(node, saga, running, true, ctx);
  if (running.operation !== null) ctx.reply(running.operation, saga);
}

function compensated(node: SagaNode, saga: number, running: Running, ctx: Ctx): void {
  end(node, saga, running, false, ctx);
  if (running.operation !== null) ctx.refuse(running.operation, null);
  // If this record is lost, recovery repeats the compensations, which are idempotent.
  write(node, { what: "ended", saga }, ctx);
}

/**
 * Number of recent saga outcomes that each coordinator keeps, so that an invariant can compare them with the
 * services' state.
 */
const RECENT_OUTCOMES = 4;

function end(node: SagaNode, saga: number, running: Running, isCommitted: boolean, ctx: Ctx): void {
  node.running.delete(saga);
  ctx.claim("outcome", saga, isCommitted ? 1 : 0);
  node.outcomes.push({ saga, committed: isCommitted });
  if (node.outcomes.length > RECENT_OUTCOMES) node.outcomes.shift();
  if (running.operation === null) return;
  const now = ctx.localTime();
  node.ended++;
  node[isCommitted ? "committed" : "compensated"]++;
  node.secondsTaken += now - running.began;
  // If the first step failed, no intermediate state was ever visible.
  if (running.firstDone > running.began) node.secondsHalfDone += now - running.firstDone;
}

function checkTimeouts(node: SagaNode, ctx: Ctx): void {
  node.isTimerArmed = false;
  const { rpcTimeout, services } = ctx.settings;
  const now = ctx.localTime();
  const isWaiting = isBusy(ctx.backlog(), rpcTimeout);
  for (const [saga, running] of node.running)
    if (!isWaiting && running.at < services && now - running.moved >= rpcTimeout)
      sendStep(node, saga, running, ctx);
  if (node.running.size > 0 && !node.isTimerArmed) {
    node.isTimerArmed = true;
    ctx.setTimer("look", rpcTimeout);
  }
}

/** Returns whether every running service agrees with the recent outcomes at the coordinators. */
const areAllOrNothing = (nodes: readonly SagaNode[]): boolean =>
  nodes.every(({ outcomes }) =>
    outcomes.every(({ saga, committed }) =>
      nodes.every(({ isService, log }) => !isService || isApplied(log, saga) === committed),
    ),
  );

/**
 * Sagas with backward recovery: each service runs one step, and a failed step triggers compensation of the
 * earlier steps in reverse order.
 *
 * @example saga({ network: network.lan({ nodes: 4, rtt: ms(1) }), failureShare: 0.02 }).settings.services; // => 4
 */
export const saga: Protocol<typeof parameters, SagaNode, SagaMessage, SagaLog, SagaRules> = {
  name: "saga",
  title: "Sagas",
  source: "Garcia-Molina & Salem, SIGMOD 1987",
  promises:
    "eventually either all steps of a saga take effect or none does; until then, intermediate states are visible",
  assumes: "messages are never forged; persisted records are durable; a step can always be compensated",
  leavesOut:
    "application data and the effects of reading intermediate states; savepoints and forward recovery; parallel steps",
  parameters,
  nodeLimit: "fleetNodes",
  rules: sagaRules,
  defaults: LEADERLESS,
  entry: "any",
  refuses: true,
  answers: "none",
  noWriteRetry: true,
  derive,
  check,
  durable: { empty: emptyLog, store: (log, record) => applyRecord(log, record as SagaRecord) },
  boot,
  ready: () => true,
  request,
  timers: { look: checkTimeouts, finish },
  messages: { act, acted, committed },
  bytes: (_message, { headerBytes }) => headerBytes,
  recordBytes: (_record, { headerBytes }) => headerBytes,
  always: { allOrNothing: areAllOrNothing },
  sometimes: {
    committed: (nodes) => nodes.some(({ committed }) => committed > 0),
    compensated: (nodes) => nodes.some(({ compensated }) => compensated > 0),
  },
  stay: ({ services, stepTime }) => services * stepTime,
  describe: ({ running, active }) =>
    [
      ...[...running].map(
        ([saga, { at, undoes }]) => `${undoes ? "undoes" : "does"} step ${at + 1} of ${saga}`,
      ),
      ...(active.size > 0 ? [`${active.size} in progress`] : []),
    ].join(", ") || "idle",
  counts: ({ ended, committed, compensated, secondsTaken, secondsHalfDone, running }, at) => {
    // A saga counts as stuck once it has taken longer than one timeout per step and per compensation.
    const longest = at === undefined ? 0 : 2 * at.settings.services * at.settings.rpcTimeout;
    const stuck = [...running.values()].filter(
      ({ operation, began }) => operation !== null && at !== undefined && at.now - began > longest,
    );
    const whole = waitsSince(
      stuck.map(({ began }) => began),
      at,
    );
    const halfDone = waitsSince(
      stuck.flatMap(({ began, firstDone }) => (firstDone > began ? [firstDone] : [])),
      at,
    );
    return {
      ended: ended + whole.waits,
      committed,
      compensated,
      secondsTaken: secondsTaken + whole.seconds,
      secondsHalfDone: secondsHalfDone + halfDone.seconds,
    };
  },
  measures: {
    sagaTime: {
      dimension: "time",
      title: "saga duration",
      better: "lower",
      meaning: "mean time until a saga has completed or been fully compensated",
      of: perOther("secondsTaken", "ended"),
    },
    compensatedShare: {
      dimension: "one",
      title: "sagas compensated",
      better: "lower",
      meaning: "fraction of sagas in which a step failed and the earlier steps were compensated",
      of: shareOf("compensated", "committed"),
    },
    halfDoneTime: {
      dimension: "time",
      title: "time partially applied",
      better: "lower",
      meaning: "time during which only some of a saga's steps are visible, averaged over all sagas",
      of: perOther("secondsHalfDone", "ended"),
    },
  },
};
