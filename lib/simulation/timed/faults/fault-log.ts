/** A log of the faults, leader changes, and lost messages in a run, for charts and traces. */
import type { FaultSpec } from "../../../core/spec/fault-types.ts";
import type { NodeId } from "../../../core/spec/system.ts";

/**
 * The interval during which a fault was active. `node` is -1 for a link fault. `to` is Infinity until the
 * fault ends.
 */
export interface FaultSpan {
  readonly spec: FaultSpec;
  readonly node: NodeId;
  readonly from: number;
  to: number;
}

/** An instantaneous fault event: a crash, a restart, or an operator command. */
export interface FaultMark {
  readonly node: NodeId;
  readonly time: number;
  readonly kind: "crash" | "restart" | "command";
  readonly label: string;
}

/** One node's time as leader, starting from its "leader" claim for a term. Times are in seconds. */
export interface LeaderSpan {
  readonly node: NodeId;
  readonly term: number;
  readonly from: number;
  /** When the leader started serving, measured by its first commit. Infinity until then. */
  serves: number;
  /** When the leader crashed, stepped down, or was replaced. Infinity while it still leads. */
  to: number;
}

/** Maximum length of each list in the log. Later entries are dropped. */
const MAX_ENTRIES = 100_000;

/** Records the faults of a run as they occur. */
export class FaultLog {
  readonly spans: FaultSpan[] = [];
  readonly marks: FaultMark[] = [];
  /** The leaders, in chronological order. */
  readonly leaders: LeaderSpan[] = [];
  private leading: LeaderSpan | null = null;
  /** Number of lost messages, by cause. */
  readonly losses = { cut: 0, lost: 0 };

  /** Records the start of a fault. The caller sets the span's `to` when the fault ends. */
  begins(spec: FaultSpec, node: NodeId, time: number): FaultSpan {
    const span = { spec, node, from: time, to: Number.POSITIVE_INFINITY };
    if (this.spans.length < MAX_ENTRIES) this.spans.push(span);
    return span;
  }

  mark(node: NodeId, time: number, kind: FaultMark["kind"], label: string): void {
    if (this.marks.length < MAX_ENTRIES) this.marks.push({ node, time, kind, label });
  }

  /** The node that made the latest "leader" claim, or -1 if it no longer leads. */
  get leader(): NodeId {
    return this.leading === null ? -1 : this.leading.node;
  }

  claimed(what: string, slot: number, node: NodeId, time: number): void {
    if (what === "leader") {
      this.endLeadership(time);
      this.leading = {
        node,
        term: slot,
        from: time,
        serves: Number.POSITIVE_INFINITY,
        to: Number.POSITIVE_INFINITY,
      };
      if (this.leaders.length < MAX_ENTRIES) this.leaders.push(this.leading);
    } else if (this.leading !== null && node === this.leading.node && this.leading.serves > time) {
      this.leading.serves = time;
    }
  }

  /** Ends the current leader's span. */
  endLeadership(time: number): void {
    if (this.leading !== null) this.leading.to = time;
    this.leading = null;
  }

  lost(why: "cut" | "lost"): void {
    this.losses[why]++;
  }
}
