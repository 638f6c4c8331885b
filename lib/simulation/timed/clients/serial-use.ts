/**
 * Measures how busy a resource is that serves one request at a time, such as a lock.
 *
 * A request occupies it from its arrival, or from the end of the previous request, until its own end. This
 * includes the time to acquire the resource and to hand it over, which no setting states.
 */
import type { SerialScope } from "../../capacity.ts";

type Uses = Map<number, { busy: number; until: number }>;

export class SerialUse {
  private readonly uses: Readonly<Record<SerialScope, Uses>> = {
    system: new Map(),
    key: new Map(),
    node: new Map(),
  };

  /** Records a request that was at a node between two times. Call it in the order in which requests end. */
  add(key: number, node: number, from: number, to: number): void {
    occupy(this.uses.system, 0, from, to);
    occupy(this.uses.key, key, from, to);
    occupy(this.uses.node, node, from, to);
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
