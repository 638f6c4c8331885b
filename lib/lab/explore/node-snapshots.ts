/** Records each node's state and timers for the message animation. Recording does not change the run. */
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { timerName } from "../../simulation/protocol.ts";
import type { TimedEngine } from "../../simulation/timed/engine.ts";
import type { NodeSnapshot } from "../messages.ts";

/** The number of log entries that a snapshot keeps. */
const LOG_TAIL = 8;

type Timer = NodeSnapshot["timers"][number];
type Handler = (node: object, ...rest: never[]) => void;

/**
 * Splits a protocol's summary of a node into facts. Of a fact such as `log 1 1 2`, only the last entries are
 * kept, after the number of omitted ones: `log (40 dropped) 1 1 2`.
 *
 * @param seen the log entries of this node's earlier summaries, by index. The function adds to it, and uses it
 *   to show entries that the node has since compacted.
 */
export function factsOf(summary: string, seen = new Map<number, string>()): string[] {
  return summary
    .split(/[,;] /)
    .filter((fact) => fact !== "")
    .map((fact) => {
      const [, dropped = "0", list] = /^log(?: \((\d+) dropped\))?((?: \d+)*)$/.exec(fact) ?? [];
      if (list === undefined) return fact;
      const entries = list.split(" ").slice(1);
      for (const [i, entry] of entries.entries()) seen.set(Number(dropped) + i, entry);
      const tail: string[] = [];
      let first = Number(dropped) + entries.length;
      while (tail.length < LOG_TAIL && seen.has(first - 1)) tail.unshift(seen.get(--first) as string);
      return tail.length === 0 ? fact : `log (${first} dropped) ${tail.join(" ")}`;
    });
}

/**
 * Wraps a protocol so that each handler leaves a snapshot of its node.
 *
 * @param from the time of the first snapshots, in seconds
 * @returns the wrapped protocol, and the lists of snapshots that a run of it fills
 */
export function withSnapshots(
  protocol: AnyProtocol,
  from: number,
): { readonly protocol: AnyProtocol; readonly nodes: readonly NodeSnapshot[][] } {
  const nodes: NodeSnapshot[][] = [];
  const states: object[] = [];
  const timers: Map<string, Timer>[] = [];
  const logs: Map<number, string>[] = [];
  let engine: TimedEngine;
  let hasStarted = from === 0;

  const snapshot = (id: number, time: number): void => {
    const facts = factsOf(protocol.describe?.(states[id]) ?? "", logs[id]);
    if (!hasStarted) return;
    const queued = (protocol.resources?.(states[id], time) ?? []).reduce((sum, one) => sum + one.waiting, 0);
    nodes[id].push({ time, facts, queued, timers: [...timers[id].values()] });
  };
  const watched = <H extends Handler>(handler: H): H =>
    ((node: object, ...rest: never[]): void => {
      if (!hasStarted && engine.reached >= from) {
        hasStarted = true;
        for (const id of states.keys()) snapshot(id, from);
      }
      handler(node, ...rest);
      snapshot(engine.self, engine.reached);
    }) as H;
  const watchTimers = (): void => {
    const set = engine.setTimer.bind(engine);
    const clear = engine.clearTimer.bind(engine);
    engine.setTimer = (name, delay, kind) => {
      set(name, delay, kind);
      timers[engine.self].set(name, { name, from: engine.reached, to: engine.reached + delay });
    };
    engine.clearTimer = (name) => {
      clear(name);
      timers[engine.self].delete(name);
    };
  };

  const boot: AnyProtocol["boot"] = (context, durable) => {
    if (states.length === 0) {
      // In a timed run, the context is the engine.
      engine = context as unknown as TimedEngine;
      watchTimers();
    }
    const { self } = context;
    nodes[self] ??= [];
    timers[self] = new Map();
    logs[self] = new Map();
    states[self] = protocol.boot(context, durable);
    snapshot(self, engine.reached);
    return states[self];
  };
  const timerHandlers = Object.entries(protocol.timers).map(([name, fire]) => [
    name,
    watched<typeof fire>((node, context, set) => {
      timers[context.self].delete(timerName(set ?? 0, name));
      fire(node, context, set);
    }),
  ]);
  const messages = Object.entries(protocol.messages as Record<string, Handler>);
  const wrapped = {
    ...protocol,
    boot,
    request: watched<AnyProtocol["request"]>((...given) => protocol.request(...given)),
    timers: Object.fromEntries(timerHandlers),
    messages: Object.fromEntries(messages.map(([kind, handler]) => [kind, watched(handler)])),
  };
  return { protocol: wrapped as AnyProtocol, nodes };
}
