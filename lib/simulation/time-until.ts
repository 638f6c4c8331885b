/**
 * Measures `timeUntil` metrics, such as the time until every node has received a gossip update.
 *
 * Each metric waits until a given fraction of the nodes satisfies a predicate. The watch wraps the protocol's
 * handlers and evaluates the predicate on the affected node before and after each one. This gives the exact
 * time, at a cost per event that does not depend on the number of nodes. Protocols without such metrics are
 * not wrapped.
 */
import { aroundHandlers } from "./around-handlers.ts";
import type { Moment } from "./custom-metrics.ts";
import type { AnyProtocol } from "./protocol.ts";

/** The part of the engine that `TimeUntilWatch` uses. */
interface EngineView {
  readonly self: number;
  /** The virtual time that the current handler has reached. */
  readonly reached: number;
  readonly states: readonly object[];
  /** Present only if the engine supports crashes. */
  crash?(node: number): void;
}

/** A condition that has not been met yet. */
interface PendingCondition {
  readonly name: string;
  readonly is: Moment["is"];
  readonly needed: number;
  /** Number of nodes that currently satisfy the predicate. */
  count: number;
}

/** Records when each `timeUntil` condition is first met in a run. */
export class TimeUntilWatch {
  /** Seconds from the start of the run until each condition was first met, or NaN if it has not been. */
  readonly times: Record<string, number> = {};
  private awaited: readonly PendingCondition[];
  private engine: EngineView | null = null;
  private readonly protocol: AnyProtocol;
  private onLast: () => void = () => {};

  constructor(protocol: AnyProtocol, nodes: number) {
    this.protocol = protocol;
    this.awaited = Object.entries(protocol.measures ?? {}).flatMap(([name, { moment }]) =>
      moment === undefined
        ? []
        : [{ name, is: moment.is, needed: Math.max(1, Math.ceil(moment.share * nodes - 1e-9)), count: 0 }],
    );
    for (const { name } of this.awaited) this.times[name] = Number.NaN;
  }

  /**
   * Attaches to an engine and intercepts crashes, so that a node that is down does not count.
   *
   * @param onLast called once every condition has been met
   */
  listenTo(engine: EngineView, onLast: () => void): void {
    this.engine = engine;
    this.onLast = onLast;
    const crash = engine.crash?.bind(engine);
    if (crash === undefined || this.awaited.length === 0) return;
    engine.crash = (node) => {
      this.updateCounts(engine.states[node], -1);
      crash(node);
    };
  }

  /** Returns the protocol with every handler wrapped, or unchanged if it has no `timeUntil` metrics. */
  watched(): AnyProtocol {
    const { protocol } = this;
    if (this.awaited.length === 0) return protocol;
    return aroundHandlers(
      protocol,
      (node) => this.updateCounts(node, -1),
      (node) => this.updateCounts(node, 1),
    );
  }

  /**
   * Updates the number of nodes that satisfy each condition. A node is subtracted before a handler runs on it
   * (`by` is -1), and added back afterward (`by` is +1).
   */
  private updateCounts(node: object, by: 1 | -1): void {
    for (const one of this.awaited) {
      if (!one.is(node)) continue;
      one.count += by;
      if (by === 1 && one.count >= one.needed) this.markReached(one);
    }
  }

  private markReached(moment: PendingCondition): void {
    this.times[moment.name] = (this.engine as EngineView).reached;
    this.awaited = this.awaited.filter((one) => one !== moment);
    if (this.awaited.length === 0) this.onLast();
  }
}
