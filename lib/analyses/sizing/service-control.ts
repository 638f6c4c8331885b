/**
 * A control variate that reduces sampling noise in the fraction of late requests.
 *
 * A request whose service time alone exceeds the latency target is late even without queueing. The service
 * time distribution is known, so the fraction of such requests has a known mean and can serve as a control
 * variate (see `control-variates.ts`). When queues are short, it explains nearly all of the noise. The search
 * can then distinguish candidates that differ by a fraction of a percent.
 */
import { randomStreams } from "../../core/random/random.ts";
import type { PointPlan } from "../../measure/planning/plan.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { seedOfRun } from "../../runs/seeds.ts";

/**
 * Computes the control variate for late requests, and caches it across candidates. Candidates use the same
 * random numbers, so they usually have the same service times.
 */
export class ServiceTimeControl {
  private readonly seed: number;
  private readonly known = new Map<string, number>();

  constructor(seed: number) {
    this.seed = seed;
  }

  /**
   * Returns each run's fraction of measured service times above `limit`, minus the expected fraction.
   *
   * Returns null if the protocol does not draw a service time per request, or if no service time can exceed
   * `limit`.
   */
  shares(
    { protocol, system, operations }: PointPlan,
    warmUp: number,
    limit: number,
    count: number,
  ): number[] | null {
    const brings = protocolNamed(protocol).brings;
    const law = brings?.(system.settings, randomStreams(0))?.law;
    if (brings === undefined || law === undefined) return null;
    const mean = law.survival(limit);
    if (!(mean > 0)) return null;
    return Array.from({ length: count }, (_, runIndex) => {
      const key = [JSON.stringify(law.spec), limit, warmUp, operations, runIndex].join(" ");
      const known = this.known.get(key);
      if (known !== undefined) return known;
      const streams = randomStreams(seedOfRun(this.seed, "", runIndex, "replication"));
      const random = brings(system.settings, streams)?.random;
      if (random === undefined) return 0;
      let longer = 0;
      for (let i = -warmUp; i < operations; i++) if (law.sample(random) > limit && i >= 0) longer++;
      const deviation = longer / operations - mean;
      this.known.set(key, deviation);
      return deviation;
    });
  }
}
