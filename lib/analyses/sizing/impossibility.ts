/** Detects latency targets that service time alone violates, so that adding machines cannot help. */
import { randomStreams } from "../../core/random/random.ts";
import { canonicalJson } from "../../core/spec/system.ts";
import { formatQuantity } from "../../core/units.ts";
import { isLatency, quantileOfLabel } from "../../measure/metrics/metrics.ts";
import { protocolNamed } from "../../protocols/index.ts";
import type { SizingProblem } from "./decide.ts";
import { allowsRejections } from "./target-verdict.ts";

/**
 * Safety factor for declaring a percentile target infeasible. Such a target allows a certain fraction of slow
 * requests. The target is infeasible only if service times alone make more requests slow than that fraction
 * times this factor. The margin allows for rounding errors.
 */
const INFEASIBILITY_MARGIN = 1.0001;

/** Returns the reason that no candidate can meet the targets, or null if none is known. */
export function infeasibilityReason({ from, points, requirements }: SizingProblem): string | null {
  // If the targets allow rejections, rejected requests do not count toward latency targets. The slow requests
  // could then all be rejected, so nothing can be ruled out.
  if (allowsRejections(requirements)) return null;
  const [service, other] = [points[0], points[points.length - 1]].map((point) => {
    const { protocol, settings } = from.systemAt(point);
    const { brings, beatsServiceTime } = protocolNamed(protocol);
    const isRepeated = from.workloadAt(point).retry !== undefined;
    return isRepeated || beatsServiceTime?.(settings)
      ? null
      : (brings?.(settings, randomStreams(0))?.law ?? null);
  });
  if (service === null || other === null || canonicalJson(service.spec) !== canonicalJson(other.spec))
    return null;
  for (const { reference, isUpper, limit } of requirements) {
    const p = quantileOfLabel(reference.statistic);
    if (!isUpper || p === undefined || !isLatency(reference.measure)) continue;
    const longer = service.survival(limit);
    if (longer <= (1 - p) * INFEASIBILITY_MARGIN) continue;
    const share = Number((100 * longer).toPrecision(2));
    return `${share}% of requests take longer than ${formatQuantity(limit, "time")} even with no queueing, so adding machines cannot meet the ${reference.measure}.${reference.statistic} target`;
  }
  return null;
}
