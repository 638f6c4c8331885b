/** Lets a clock-synchronization protocol expose its clocks, so that drivers can measure their accuracy. */
import type { NodeId } from "../core/spec/system.ts";
import type { Context, MessageShape } from "./protocol.ts";

/** An interval that a node believes to contain the true time. */
export interface TimeInterval {
  readonly earliest: number;
  readonly latest: number;
}

/** The synchronized clocks that a protocol maintains. The driver compares them with the true time. */
export interface KeptClocks<Settings, Node, Rules = unknown> {
  /**
   * Returns the interval that the node believes to contain the true time, or null if it has no estimate. The
   * driver calls this between handlers to measure accuracy. It may read the node's state and local clocks.
   */
  read(
    node: Node,
    context: Pick<
      Context<Settings, MessageShape, Rules>,
      "self" | "settings" | "rules" | "localTime" | "wallTime"
    >,
  ): TimeInterval | null;
  /**
   * Returns the largest drift of the node's local clock at which `read` must still be correct. Randomized
   * checking and generated faults never inject a larger drift.
   */
  driftBound(node: NodeId, settings: Settings): number;
}
