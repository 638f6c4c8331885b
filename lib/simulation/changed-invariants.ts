/**
 * Incremental invariant checking for large clusters.
 *
 * A full check takes time proportional to the number of nodes, so the engine runs it only periodically.
 * Checking only the node that changed takes constant time per message, and it reports a violation at the
 * event that caused it.
 */
import { aroundHandlers } from "./around-handlers.ts";
import type { AnyProtocol } from "./protocol.ts";

/** The part of the engine that the checker uses. */
interface EngineView {
  /** States of the nodes that are up. */
  readonly up: readonly object[];
  /** Fails the run. */
  violated(invariant: string): never;
}

/** After each handler, checks the invariants that can be evaluated for just the node that changed. */
export class ChangedInvariants {
  private engine: EngineView | null = null;
  private readonly protocol: AnyProtocol;
  private readonly conditions: readonly [string, AnyProtocol["always"][string]][];
  /** Each node's revision number (see `Protocol.revision`) at the time when the invariants last held. */
  private readonly revisions = new WeakMap<object, number>();

  constructor(protocol: AnyProtocol) {
    this.protocol = protocol;
    // An invariant supports incremental checks if it declares a second parameter, the changed node.
    this.conditions = Object.entries(protocol.always).filter(([, holds]) => holds.length > 1);
  }

  listenTo(engine: EngineView): void {
    this.engine = engine;
  }

  /**
   * Returns a copy of the protocol that runs the incremental checks after each handler. The copy's `always`
   * lists only the invariants that cannot be checked incrementally.
   */
  watched(): AnyProtocol {
    const { protocol, conditions } = this;
    if (conditions.length === 0) return protocol;
    const incremental = new Set(conditions.map(([name]) => name));
    const rest = Object.entries(protocol.always).filter(([name]) => !incremental.has(name));
    const watched = aroundHandlers(
      protocol,
      () => {},
      (node) => this.checkNode(node),
    );
    return { ...watched, always: Object.fromEntries(rest) };
  }

  private checkNode(node: object): void {
    const revision = this.protocol.revision?.(node);
    if (revision !== undefined) {
      if (this.revisions.get(node) === revision) return;
      this.revisions.set(node, revision);
    }
    const engine = this.engine as EngineView;
    for (const [name, holds] of this.conditions) if (!holds(engine.up, node)) engine.violated(name);
  }
}
