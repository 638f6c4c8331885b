/**
 * Slow members as in the Lifeguard experiments (Dadgar, Phillips, and Currey 2018, §V-D). A slow member goes
 * through periods in which it blocks before sending a message and after receiving one.
 *
 * In HashiCorp's memberlist library, the probe loop and the gossip loop each block at their first message of
 * such a period. Suspicion timers keep running.
 */
import type { NodeId } from "../../core/spec/system.ts";
import { swim } from "../../protocols/membership/swim.ts";
import type { Ctx, SwimMessage, SwimNode } from "../../protocols/membership/swim-state.ts";
import { type AnyProtocol, erased } from "../../simulation/protocol.ts";

export interface Slowness {
  /** Number of slow members. They have the lowest IDs. */
  readonly members: number;
  /**
   * Starting at time `from`, a slow member repeatedly blocks for `blocked` seconds and then runs for `free`
   * seconds.
   */
  readonly blocked: number;
  readonly free: number;
  readonly from: number;
}

interface Waiting {
  readonly received: [NodeId, SwimMessage][];
  /** Timers that fired while the member was blocked, and whose handlers start by sending a message. */
  readonly due: Set<string>;
}

/**
 * The number of times that a healthy member was declared failed. `all` counts declarations by any member, and
 * `byHealthy` counts only declarations by healthy members.
 */
export interface FalsePositives {
  readonly all: number;
  readonly byHealthy: number;
}

type Handler = (node: SwimNode, message: SwimMessage, from: NodeId, ctx: Ctx) => void;

/** Returns `swim` with slow members. `onResult` receives the false positives at the end of a run. */
export function withSlowMembers(slow: Slowness, onResult: (found: FalsePositives) => void): AnyProtocol {
  const { members, blocked, free, from: begin } = slow;
  const waiting = new WeakMap<SwimNode, Waiting>();
  /** Returns the seconds until this member unblocks, or 0 if it is not blocked. */
  const blockedFor = (ctx: Ctx): number => {
    const at = ctx.localTime() - begin;
    const since = at % (blocked + free);
    return ctx.self >= members || at < 0 || since >= blocked ? 0 : blocked - since;
  };
  const handlers = swim.messages as Readonly<Record<string, Handler>>;
  const timers = Object.entries(swim.timers).map(([name, fire]) => [
    name,
    (node: SwimNode, ctx: Ctx) => {
      if (name !== "suspicion" && blockedFor(ctx) > 1e-9) waiting.get(node)?.due.add(name);
      else fire(node, ctx);
    },
  ]);
  return erased({
    ...swim,
    boot(ctx, disk) {
      const node = swim.boot(ctx, disk);
      node.witness = [];
      waiting.set(node, { received: [], due: new Set() });
      if (ctx.self < members) ctx.setTimer("unblock", begin + blocked);
      return node;
    },
    timers: {
      ...Object.fromEntries(timers),
      unblock(node: SwimNode, ctx: Ctx) {
        const { received, due } = waiting.get(node) as Waiting;
        ctx.setTimer("unblock", blocked + free);
        for (const name of due) swim.timers[name](node, ctx);
        due.clear();
        for (const [from, message] of received.splice(0)) handlers[message.kind](node, message, from, ctx);
      },
    },
    messages: Object.fromEntries(
      Object.keys(handlers).map((kind) => [
        kind,
        (node: SwimNode, message: SwimMessage, from: NodeId, ctx: Ctx) => {
          // Compare with 1e-9 instead of 0, to ignore rounding error.
          if (blockedFor(ctx) > 1e-9) waiting.get(node)?.received.push([from, message]);
          else handlers[kind](node, message, from, ctx);
        },
      ]),
    ) as never,
    outcome(nodes) {
      const wrong = nodes.map(({ witness }) => (witness ?? []).filter((member) => member >= members).length);
      const sum = (counts: readonly number[]): number => counts.reduce((total, count) => total + count, 0);
      onResult({ all: sum(wrong), byHealthy: sum(wrong.slice(members)) });
      return {};
    },
  });
}
