/**
 * A global view of a run, which no real node has. It has two uses:
 *
 * - Metrics that no single node can compute, such as the number of records lost in a failover.
 * - External services that a protocol assumes never fail, such as Kafka's controller quorum.
 *
 * The algorithm under study must not base any other decision on it.
 */
import type { NodeId } from "../core/spec/system.ts";

/** A node that is `down` may restart. A node that is `gone` never will. */
export type NodeStatus = "running" | "paused" | "down" | "gone";

/** The global facts about a run that a driver provides. */
export interface RunFacts {
  /** Returns the true time in seconds, or the number of steps in an untimed walk. */
  time(): number;
  status(node: NodeId): NodeStatus;
  /** Returns, for each node, the number of nodes that it can exchange messages with, including itself. */
  reach(): readonly number[];
  /** Returns the messages that were sent and have been neither handled nor dropped. */
  inFlight(): readonly { readonly kind: string }[];
  /**
   * Discards a duration that was started with `context.began` but will never end, so that it is not reported
   * as unfinished.
   */
  abandon(metric: string, id: number): void;
  /**
   * Returns the fraction of its cycle that the current node has behind it when the run starts. It is undefined unless
   * the study spreads its runs over the cycle's phases.
   */
  startPhase?(): number | undefined;
}

export interface Oracle extends RunFacts {
  /** Returns the state that all nodes of the run share. The first call creates it. It survives every crash. */
  shared<State extends object>(create: () => State): State;
}

/** Creates the oracle of one run. */
export function createOracle(facts: RunFacts): Oracle {
  let state: object | undefined;
  const shared = <State extends object>(create: () => State): State => {
    state ??= create();
    return state as State;
  };
  return { shared, ...facts };
}
