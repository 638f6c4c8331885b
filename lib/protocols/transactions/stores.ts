/** Settings, key placement, and client replies shared by the transactional stores. */

import { DomainError } from "../../core/errors.ts";
import type { Step } from "../../semantics/transaction.ts";
import { lengthenedTimeout } from "../../simulation/adaptive-timeout.ts";
import type { Context, MessageShape, NodeId, Operation, SystemFacts } from "../../simulation/protocol.ts";
import { nodeCountSetting, timeoutSetting, timeSetting } from "../setting-shapes.ts";
import { BY_KEY } from "../usual-load.ts";

export const serversSetting = nodeCountSetting(
  "number of nodes that store keys, starting at node 0; 0 means all nodes",
  "automatic",
);
export const restartDelaySetting = timeSetting(
  "mean backoff before an aborted transaction restarts; 0 derives it from the longest round trip and the disk write time",
  "automatic",
);
export const rpcTimeoutSetting = timeoutSetting(
  "timeout before a request is resent; 0 derives it from the longest round trip and the disk write time",
  "automatic",
);

/** Default workload. It uses many keys, because a single hot key would measure only lock contention. */
export const TRANSACTION_LOAD = { transactionSize: 4, ...BY_KEY, readShare: 0.5 } as const;

interface Timeouts {
  readonly restartDelay: number;
  readonly transactionTimeout: number;
  readonly rpcTimeout: number;
}

/** Resolves timeouts that are set to 0, based on the longest round trip and the disk write time. */
export function deriveTimeouts(given: Timeouts, { longestRtt, write }: SystemFacts): Timeouts {
  const rpcTimeout = given.rpcTimeout || Math.max(0.1, 5 * longestRtt + 10 * write);
  return {
    restartDelay: given.restartDelay || Math.max(1e-4, 2 * (longestRtt + write)),
    transactionTimeout: given.transactionTimeout || 10 * rpcTimeout,
    rpcTimeout,
  };
}

export interface ServerCount {
  readonly servers: number;
}

export const serverOf = (key: number, { servers }: ServerCount): NodeId => key % servers;

export const checkServers =
  (store: string) =>
  ({ servers }: ServerCount, nodes: number): void => {
    if (servers > nodes) throw new DomainError(`${store}: servers must be <= nodes ${nodes}, got ${servers}`);
  };

/** Returns an operation's transaction steps. A plain read or write is a one-step transaction. */
export function stepsOf({ id, kind, key, call }: Operation): readonly Step[] {
  if (call !== undefined) return call.given as readonly Step[];
  return [kind === "read" ? ["r", key] : ["w", key, id]];
}

/**
 * Replies to the client with the values that the transaction read, and with its attempt ID. The attempt ID
 * also serves as the value that the transaction wrote.
 */
export function replyToClient(
  operation: Operation,
  saw: readonly number[],
  attempt: number,
  ctx: Pick<Context<unknown, MessageShape>, "reply">,
): void {
  if (operation.call !== undefined) ctx.reply(operation, operation.id, 0, { saw, wrote: attempt });
  else ctx.reply(operation, operation.kind === "read" ? Math.floor(saw[0]) : operation.id);
}

/**
 * Returns a store's timeouts. While network transfers are slow, all timeouts are lengthened by the same
 * `factor`. A transaction spans many requests, so its timeout must grow whenever the request timeout does.
 */
export function adaptiveTimeouts(context: {
  readonly settings: { readonly rpcTimeout: number; readonly transactionTimeout: number };
  transferDelay(window: number): number;
}): { readonly factor: number; readonly rpcTimeout: number; readonly transactionTimeout: number } {
  const { rpcTimeout, transactionTimeout } = context.settings;
  const factor = lengthenedTimeout(rpcTimeout, context.transferDelay(transactionTimeout)) / rpcTimeout;
  return { factor, rpcTimeout: factor * rpcTimeout, transactionTimeout: factor * transactionTimeout };
}

/** Starts the timeout timer unless it is already running. */
export function armTimeoutCheck(
  node: { isTimerArmed: boolean },
  ctx: Pick<Context<{ readonly rpcTimeout: number }, MessageShape>, "settings" | "setTimer">,
): void {
  if (node.isTimerArmed) return;
  node.isTimerArmed = true;
  ctx.setTimer("look", ctx.settings.rpcTimeout, "adaptive");
}
