/** Keeps a study of a user's system from stopping just because its first runs happen to agree. */
import { protocolNamed } from "../../protocols/index.ts";
import { criticalValue } from "../../statistics/critical-value.ts";
import type { Interval } from "../../statistics/interval.ts";
import { Moments } from "../../statistics/moments.ts";
import type { Evidence } from "../diagnosis/evidence.ts";
import { intervalOf, partsOf } from "../estimation/estimates.ts";
import type { MeasureReference } from "../metrics/metrics.ts";

/** Number of runs from which their own spread decides. */
const TRUSTED_RUNS = 12;
/** Factor on the spread within runs. Runs that miss the long busy periods also vary too little within. */
const MARGIN = 1.25;

/**
 * Returns the interval that must reach the precision. For the first runs, it allows for the spread within them, as
 * control variates do for shipped systems. Under faults or slow events, the parts of a run differ on purpose.
 *
 * @param allowed the most runs that the point may get
 */
export function stoppingInterval(
  { summaries, level, system, regime }: Pick<Evidence, "summaries" | "level" | "system" | "regime">,
  reference: MeasureReference,
  allowed: number,
): Interval | undefined {
  const [{ measure, statistic }, interval] = [reference, intervalOf(summaries, reference, level)];
  const isEarly = summaries.length < Math.min(TRUSTED_RUNS, allowed);
  const applies =
    regime === "constant" && statistic === "mean" && protocolNamed(system.protocol).isUserDefined;
  if (!interval || !isEarly || !applies) return interval;
  const parts = partsOf(summaries, measure) ?? summaries.map(({ quarters }) => quarters?.[measure] ?? []);
  if (parts.some(({ length }) => length === 0)) return interval;
  const { variance, count } = Moments.of(parts.flat());
  const byParts = MARGIN * criticalValue(level, parts.length - 1) * Math.sqrt(variance / count);
  return { ...interval, halfWidth: Math.max(interval.halfWidth, byParts) };
}
