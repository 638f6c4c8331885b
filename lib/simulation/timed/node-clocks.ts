/**
 * The monotonic clock and the wall clock of every node (CLOCK_MONOTONIC and CLOCK_REALTIME in POSIX).
 *
 * A clock fault's drift makes both run fast or slow. Its offset steps only the wall clock.
 */
import type { NodeId } from "../../core/spec/system.ts";

export class NodeClocks {
  /** The speed of each node's clocks relative to true time. */
  readonly rate: Float64Array;
  /** Each node's monotonic reading at its last rate change. */
  private readonly shown: Float64Array;
  /** The true time of each node's last rate change. */
  private readonly since: Float64Array;
  /** Offset of each node's wall clock from its monotonic clock. */
  private readonly ahead: Float64Array;

  constructor(nodes: number) {
    this.rate = new Float64Array(nodes).fill(1);
    this.shown = new Float64Array(nodes);
    this.since = new Float64Array(nodes);
    this.ahead = new Float64Array(nodes);
  }

  /** Sets the speed of a node's clocks from `now` on, and steps its wall clock by `offset` seconds. */
  set(node: NodeId, offset: number, rate: number, now: number): void {
    this.shown[node] = this.local(node, now);
    this.since[node] = now;
    this.rate[node] = rate;
    this.ahead[node] += offset;
  }

  local(node: NodeId, now: number): number {
    return this.shown[node] + this.rate[node] * (now - this.since[node]);
  }

  wall(node: NodeId, now: number): number {
    return this.local(node, now) + this.ahead[node];
  }
}
