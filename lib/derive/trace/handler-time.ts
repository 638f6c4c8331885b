/**
 * CPU time that a protocol's code fixes, as in `context.compute(0.0002)`. Probes scale it, so that it is
 * counted like any other cost.
 */
import type { AnyProtocol } from "../../simulation/protocol.ts";
import type { Point, Subject } from "./subject.ts";

export const HANDLER_TIME = "handlerTime";
/** The same for time that is proportional to the payload. */
export const HANDLER_PER_BYTE = "handlerPerByte";

/** The time that handlers spend, as a cost. */
export interface HandlerCost {
  readonly name: string;
  /** The cost's value in the unchanged protocol. */
  readonly value: number;
  /** Returns the durations to scale at a point, if others come from settings. Null to scale every duration. */
  readonly only: ((subject: Subject, point: Point) => ReadonlySet<number>) | null;
  /** The durations to scale at the operating point, and the probe that found them. `only` follows from these. */
  readonly fixed?: {
    readonly durations: readonly number[];
    readonly point: Point;
    readonly gap: number;
    readonly requests: number;
  };
}

/** Returns a copy of a protocol in which every duration of `compute` and `work` passes through `change`. */
export function withHandlerTimes(
  protocol: AnyProtocol,
  change: (seconds: number, node: number) => number,
): AnyProtocol {
  const patched = new WeakSet<object>();
  return {
    ...protocol,
    boot(context, durable) {
      // The timed engine is the context of every node.
      if (!patched.has(context)) {
        patched.add(context);
        const compute = context.compute.bind(context);
        const work = context.work.bind(context);
        context.compute = (seconds) => compute?.(change(seconds, context.self));
        context.work = (timer, seconds, job) => work(timer, change(seconds, context.self), job);
      }
      return protocol.boot(context, durable);
    },
  };
}
