/** Recognizes latency targets that the service times alone rule out. */
import { randomStreams } from "../../core/random.ts";
import { canonicalJson } from "../../core/system.ts";
import { formatQuantity } from "../../core/units.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { quantileOfLabel } from "../estimation/measures.ts";
import type { Question } from "./decide.ts";
import { allowsRejections, isLatency } from "./judgement.ts";

/** Factor by which slow services must exceed a target's allowance, so that rounding cannot decide. */
const INFEASIBILITY_MARGIN = 1.0001;

/** Explains why no candidate can meet the targets, or returns null if some might. */
export function impossibility({ from, points, requirements }: Question): string | null {
  // Rejected requests would not count, and they may be the slow ones.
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
    return `${share}% of the requests take longer than ${formatQuantity(limit, "time")} even without queueing, so no number of machines meets the target for ${reference.measure}.${reference.statistic}`;
  }
  return null;
}
