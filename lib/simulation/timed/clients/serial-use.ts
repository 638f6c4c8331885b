/**
 * Measures how busy a resource is that serves one request at a time, such as a lock.
 *
 * A request occupies it from its arrival, or from the end of the previous request, until its own end. This
 * includes the time to acquire the resource and to hand it over, which no setting states. A request
 * counts whether or not its client still waits, unless the node drops it without a reply.
 */
import type { SerialScope } from "../../capacity.ts";

type Uses = Map<number, { busy: number; until: number }>;

/** A request's key, its node, and the time from which it counts there. */
interface Visit {
  readonly key: number;
  readonly node: number;
  readonly from: number;
}

export class SerialUse {
  /** By request ID: when a node finished a request whose client still waits. */
  private readonly finished = new Map<number, number>();
  /** By request ID: the requests whose clients stopped waiting before a node finished them. */
  private readonly abandoned = new Map<number, Visit>();
  private readonly uses: Readonly<Record<SerialScope, Uses>> = {
    system: new Map(),
    key: new Map(),
    node: new Map(),
  };

  /** Records that a node replied to a request or rejected it. */
  finish(id: number, time: number): void {
    const visit = this.abandoned.get(id);
    if (visit === undefined) this.finished.set(id, time);
    else this.add(visit, time);
    this.abandoned.delete(id);
  }

  /** Records that a request ended at its client. `repliedAt` is NaN unless it succeeded. */
  end(id: number, visit: Visit, repliedAt: number): void {
    const to = Number.isNaN(repliedAt) ? this.finished.get(id) : repliedAt;
    if (to === undefined) this.abandoned.set(id, visit);
    else this.add(visit, to);
    this.finished.delete(id);
  }

  private add({ key, node, from }: Visit, to: number): void {
    occupy(this.uses.system, 0, from, to);
    occupy(this.uses.key, key, from, to);
    occupy(this.uses.node, node, from, to);
  }

  /** Returns the utilizations since the last cut, which was this long ago, and begins the next period. */
  cut(seconds: number): Record<SerialScope, number> {
    const found = this.utilization(seconds);
    for (const uses of Object.values(this.uses))
      for (const [id, { until }] of uses) uses.set(id, { busy: 0, until });
    return found;
  }

  /** Returns the utilization of the busiest resource of each scope, over a window of this length. */
  utilization(seconds: number): Record<SerialScope, number> {
    const busiest = (uses: Uses): number =>
      Math.min(1, [...uses.values()].reduce((most, { busy }) => Math.max(most, busy), 0) / seconds) || 0;
    const { system, key, node } = this.uses;
    return { system: busiest(system), key: busiest(key), node: busiest(node) };
  }
}

function occupy(uses: Uses, id: number, from: number, to: number): void {
  const { busy, until } = uses.get(id) ?? { busy: 0, until: from };
  if (to > until) uses.set(id, { busy: busy + to - Math.max(from, until), until: to });
}
