/** Compares the counted idle latency with that of probes, so that no fitted wait makes up for an error in the counts. */

import { type System, solved } from "../algebra/shorten.ts";
import type { Screened } from "../trace/screening.ts";
import { idleLatencyAt } from "./real-probes.ts";
import type { Situation } from "./situation.ts";

export class IdleGaps {
  private readonly screened: Screened;
  private readonly system: System;
  private readonly isAtClient: boolean;
  private readonly ratios = new Map<string, number>();

  /** @param system the equations of a request that is alone */
  constructor(screened: Screened, system: System, isAtClient: boolean) {
    this.screened = screened;
    this.system = system;
    this.isAtClient = isAtClient;
  }

  /** Returns the measured idle latency near a swept point, less that of the equations. */
  at(swept: Situation, near: Situation): number {
    // The counts come from the very system that a counted point probes.
    if (swept.point.real === undefined) return 0;
    const key = JSON.stringify({ ...swept.inputs, rate: 0, userCount: 0 });
    const ratio = this.ratios.get(key) ?? this.ratioAt(swept);
    this.ratios.set(key, ratio);
    return (ratio - 1) * this.countedAt(near);
  }

  /** Returns the ratio of the two latencies that is farthest from 1 so far. */
  worstRatio(): number {
    return [...this.ratios.values()].reduce((a, b) => (Math.abs(b - 1) > Math.abs(a - 1) ? b : a), 1);
  }

  private countedAt({ inputs }: Situation): number {
    const { idleLatency, clientTrip } = solved(this.system, inputs);
    return idleLatency + (this.isAtClient ? clientTrip : 0);
  }

  private ratioAt(swept: Situation): number {
    const { idleLatency, clientTrip } = solved(this.system, swept.inputs);
    const found = idleLatencyAt(this.screened, swept.point, idleLatency + clientTrip);
    return Number(found?.[this.isAtClient ? "client" : "commit"]) / this.countedAt(swept) || 1;
  }
}
