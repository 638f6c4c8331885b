/**
 * Rearranges the counters of nodes by seat, so that a role's load is that of whoever holds the role at each time.
 *
 * A seat has the number of the node that starts in it. The node that takes over a role swaps seats with its
 * predecessor. A seat's counter adds up the work that each node did while it sat there.
 */
import type { NodeId } from "../../../core/spec/system.ts";
import type { Busy } from "../../engine-options.ts";
import type { LoadSample, Reading } from "../load-watch.ts";
import { type Amounts, amountsOf, type TrafficCounts } from "../network/traffic.ts";

/** The totals of a run up to one instant. */
export interface Totals extends Omit<LoadSample, "open"> {
  readonly busy: Busy;
  readonly traffic?: TrafficCounts | undefined;
}

/** Replaces the values of one counter, which has an entry for each node. */
type Change = (counter: string, values: readonly number[]) => readonly number[];

export class Seating {
  /** Whether the role has changed hands. */
  hasMoved = false;
  private readonly seat: number;
  private readonly nodeAt: NodeId[];
  /** By counter and seat: the seat's total, less that of the node that is now in it. */
  private readonly offsets = new Map<string, number[]>();

  /** @param seat the first holder of the role */
  constructor(nodes: number, seat: NodeId) {
    this.seat = seat;
    this.nodeAt = Array.from({ length: nodes }, (_, node) => node);
  }

  get holder(): NodeId {
    return this.nodeAt[this.seat];
  }

  handOver(successor: NodeId, totals: Totals): void {
    const { seat, holder, nodeAt } = this;
    const vacated = nodeAt.indexOf(successor);
    changed(totals, (counter, values) => {
      const offsets = this.offsets.get(counter) ?? nodeAt.map(() => 0);
      offsets[seat] += values[holder] - values[successor];
      offsets[vacated] += values[successor] - values[holder];
      this.offsets.set(counter, offsets);
      return values;
    });
    nodeAt[seat] = successor;
    nodeAt[vacated] = holder;
    this.hasMoved = true;
  }

  /** Rearranges the present totals. The entries of clients stay as they are. */
  bySeat(totals: Totals): Totals {
    if (!this.hasMoved) return totals;
    return changed(totals, (counter, values) => {
      const offsets = this.offsets.get(counter);
      return values.map((_, seat) => values[this.nodeAt[seat] ?? seat] + (offsets?.[seat] ?? 0));
    });
  }
}

/** Applies a change to every counter from which a metric of a role follows. */
function changed({ time, busy, traffic, readings, withCrashed = readings }: Totals, change: Change): Totals {
  const amounts = (direction: "sent" | "received", of: TrafficCounts): Amounts<readonly number[]> =>
    amountsOf((unit) => change(`${direction} ${unit}`, of[direction][unit]));
  const resource = (name: Exclude<keyof Busy, "time">): readonly number[] => change(name, busy[name]);
  return {
    time,
    busy: {
      time,
      cpu: resource("cpu"),
      egress: resource("egress"),
      ingress: resource("ingress"),
      disk: resource("disk"),
    },
    traffic: traffic && {
      ...traffic,
      sent: amounts("sent", traffic),
      received: amounts("received", traffic),
    },
    readings: changedReadings(withCrashed, busy.cpu.length, change),
  };
}

/** Gives every node a reading of each kind of resource that any node has. */
function changedReadings(readings: readonly Reading[], nodes: number, change: Change): Reading[] {
  const ofNodes = readings.filter(({ label }) => label === undefined);
  const kinds = Map.groupBy(ofNodes, ({ name, index = 0 }) => `${index} ${name}`);
  return [...kinds].flatMap(([kind, alike]) => {
    const column = (field: "busy" | "extra"): readonly number[] => {
      const values = new Array<number>(nodes).fill(0);
      for (const reading of alike) values[reading.node] = reading[field] ?? 0;
      return change(`${field} ${kind}`, values);
    };
    const extra = column("extra");
    return column("busy").map((busy, node) => ({ ...alike[0], node, busy, extra: extra[node] }));
  });
}
