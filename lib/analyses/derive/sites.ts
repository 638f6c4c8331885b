/** Compares the latency that causal graphs predict for each client site with a simulation. */

import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { formatQuantity } from "../../core/units.ts";
import { lastingTargets } from "../../derive/causal/machines.ts";
import { type Latencies, type Prediction, STATISTICS, type Statistic } from "../../derive/causal/sampling.ts";
import type { GeographyFormula } from "../../derive/print/geography.ts";
import { LATENCY_TOLERANCE } from "../../derive/waits/validation.ts";
import type { RunOptions } from "../../measure/planning/options.ts";
import type { StudyRow } from "../../results/row.ts";
import { groupMetric, groupsByLocation } from "../../simulation/request-groups.ts";
import type { Interval } from "../../statistics/interval.ts";
import { quantityInterval } from "../../views/tables/text-table.ts";
import { percent } from "./summary.ts";

export const ALL_CLIENTS = "all clients";

/** One statistic of the client latency, in seconds. */
export interface CheckedLatency {
  /** Null if requests need a timeout, or if the rate reaches the capacity. */
  readonly predicted: number | null;
  /** Null if the simulation has no steady state or too few requests. */
  readonly simulated: Interval | null;
  /** (simulated − predicted)/predicted. */
  readonly error: number | null;
}

export interface SiteLatency extends Readonly<Record<Statistic, CheckedLatency>> {
  readonly site: string;
}

/** The part of a derivation that holds for unequal links, random delays, and permanent faults. */
export interface Geography {
  readonly formulas: readonly GeographyFormula[];
  /** The latency of all clients and then, if there are several, of each site. */
  readonly sites: readonly SiteLatency[];
  /** Whether the system has disks. Without them, the formulas omit the fsyncs. */
  readonly hasDisk: boolean;
  /** The site of each node. */
  readonly placement: readonly string[];
  /** The permanent faults that the latencies include. */
  readonly faults: readonly string[];
  /** Whether some requests get no reply until a timeout fires. */
  readonly needsTimeout: boolean;
  /** The largest disagreement with the simulation, or null if none exceeds 5%. */
  readonly miss: string | null;
}

/** Requests per site and run that suffice for a p99. */
const TAIL_REQUESTS = 700;
/** Seconds that a system gets to settle after a permanent fault. */
const SETTLING_TIME = 2;

/** Returns options for runs that measure each site's p99, after all permanent faults have begun. */
export function siteRuns(system: SystemSpec, { clients, arrivals }: WorkloadSpec): Partial<RunOptions> {
  const rate = "rate" in arrivals ? arrivals.rate : 0;
  const starts = (system.faults ?? []).map((fault) =>
    "at" in fault.when && lastingTargets(system, fault).length > 0 ? fault.when.at : Infinity,
  );
  if (starts.includes(Infinity)) return { by: "site" };
  const forTails = Math.min(30_000, TAIL_REQUESTS / Math.min(...clients.map(({ share }) => share)));
  const warmUp = {
    rule: "fixed",
    operations: 200 + Math.ceil(rate * (Math.max(0, ...starts) + SETTLING_TIME)),
  } as const;
  return {
    by: "site",
    operations: Math.ceil(Math.max(3000, 2 * rate, forTails)),
    ...(starts.length > 0 && { warmUp }),
  };
}

/** @param wait seconds to add to every prediction */
export function siteLatencies(
  system: SystemSpec,
  workload: WorkloadSpec,
  prediction: Prediction,
  row: StudyRow | null,
  wait = 0,
): SiteLatency[] {
  const compare = (site: string, metric: string, latencies: Latencies): SiteLatency => {
    const { quantiles, ...mean } = (row?.state !== "unstable" && row?.measures[metric]) || {
      quantiles: null,
    };
    const [ofMean, p50, p99] = STATISTICS.map((statistic): CheckedLatency => {
      const predicted = Number.isFinite(latencies[statistic] + wait) ? latencies[statistic] + wait : null;
      const simulated =
        quantiles && (statistic === "mean" ? (mean as Interval) : (quantiles[statistic] ?? null));
      return { predicted, simulated, error: predicted && simulated && simulated.mean / predicted - 1 };
    });
    return { site, mean: ofMean, p50, p99 };
  };
  const labels = groupsByLocation(system, { ...workload, reads: 0, by: ["site"] }).flatMap(
    (one) => one?.label ?? [],
  );
  const sites = [...new Set(labels)].map((site) =>
    compare(
      site,
      groupMetric("clientLatency", site),
      prediction.of([...labels.keys()].filter((i) => labels[i] === site)),
    ),
  );
  return sites.length === 1 ? sites : [compare(ALL_CLIENTS, "clientLatency", prediction.client), ...sites];
}

export const timeText = (seconds: number | null | undefined): string =>
  typeof seconds === "number" ? formatQuantity(seconds, "time") : "unknown";

export const intervalText = (interval: Interval | null): string =>
  interval === null ? "unknown" : quantityInterval(interval, "time");

/** Describes the largest error above 5% that sampling noise does not explain. Returns null if there is none. */
export function largestMiss(
  sites: readonly SiteLatency[],
  statistics: readonly Statistic[] = STATISTICS,
): string | null {
  const [worst] = sites
    .flatMap((one) => statistics.map((statistic) => ({ site: one.site, statistic, ...one[statistic] })))
    .flatMap(({ site, statistic, predicted, simulated, error }) => {
      // The median of several sites can fall in the gap between two of them, where it has no definite value.
      if (predicted === null || simulated === null || (site === ALL_CLIENTS && statistic === "p50"))
        return [];
      if (
        Math.abs(error ?? 0) <= LATENCY_TOLERANCE ||
        Math.abs(simulated.mean - predicted) <= simulated.halfWidth
      )
        return [];
      const size = Math.abs(predicted / simulated.mean - 1);
      const who = site === ALL_CLIENTS ? site : `clients at ${site}`;
      return {
        size,
        text: `the formula is ${percent(size)} too ${predicted < simulated.mean ? "low" : "high"}: it gives a ${statistic} of ${timeText(predicted)} for ${who}, but the simulation gives ${intervalText(simulated)}`,
      };
    })
    .sort((a, b) => b.size - a.size);
  return worst?.text ?? null;
}
