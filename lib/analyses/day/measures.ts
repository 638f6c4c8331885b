/** Computes a day's latency, loss, SLO, and cost metrics. */
import type { SystemSpec } from "../../core/spec/system.ts";
import type { Dimension } from "../../core/units.ts";
import { type Bill, billOf, isAutoscaled } from "../../measure/costs/run-cost.ts";
import { metricInfo, metricTitle } from "../../measure/metrics/metrics.ts";
import { protocolNamed } from "../../protocols/index.ts";
import type { OwnMeasure, TalliedMeasure } from "../../simulation/custom-metrics.ts";
import { measuresUnder, serviceReplicas } from "../../simulation/deployment.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import { DAY_LEVEL, type DayEstimator, type Metric } from "./estimates.ts";
import type { DayRun } from "./run.ts";
import type { Totals } from "./totals.ts";

/** A metric of the whole day, with a 99% prediction interval for one full simulation of the day. */
export interface DayMeasure extends Interval {
  readonly title: string;
  readonly dimension: Dimension;
}

export type DayMeasures = Record<string, DayMeasure>;

export interface MeasureInput {
  readonly estimator: DayEstimator;
  readonly runs: readonly DayRun[];
  readonly system: SystemSpec;
  readonly pieceLength: number;
  /** Expected number of requests in the whole day. */
  readonly expected: number;
  readonly within: number | null;
}

/** Directions in which latency and loss estimates may be biased, for example because a run stopped early. */
export interface Bias {
  readonly mayBeTooLow: boolean;
  readonly mayBeTooHigh: boolean;
}

/** The percentiles of the client latency that a day reports. */
export const QUANTILES = { p50: 0.5, p90: 0.9, p99: 0.99, "p99.9": 0.999 } as const;

export const meanLatency: Metric = (totals) => totals.get("seconds") / totals.get("answered");

function withBounds(interval: Interval, low: number, high: number): Interval {
  return { ...interval, low, high, halfWidth: (high - low) / 2 };
}

const capUpperBound = (interval: Interval, most: number): Interval =>
  withBounds(interval, interval.low, Math.max(interval.mean, Math.min(most, interval.high)));

/**
 * Removes the confidence bounds that bias makes unreliable. An estimate that may be too low loses its upper
 * bound, and an estimate that may be too high loses its lower bound.
 */
export const withoutBiasedBounds = (
  interval: Interval,
  bias: Bias,
  most = Number.POSITIVE_INFINITY,
): Interval =>
  withBounds(interval, bias.mayBeTooHigh ? 0 : interval.low, bias.mayBeTooLow ? most : interval.high);

export function measuresOf(input: MeasureInput, bias: Bias): DayMeasures {
  const { estimator, system, pieceLength, within } = input;
  const found: DayMeasures = {};
  const title = metricTitle("clientLatency", [system.protocol]);
  if (estimator.day.get("answered") > 0) {
    found["clientLatency"] = {
      title,
      dimension: "time",
      ...withoutBiasedBounds(estimator.mean(meanLatency), bias),
    };
    for (const [name, p] of Object.entries(QUANTILES))
      found[`clientLatency.${name}`] = {
        title: `${title}, ${name}`,
        dimension: "time",
        ...withoutBiasedBounds(estimator.quantile(p), bias),
      };
  }
  const reversed = { mayBeTooLow: bias.mayBeTooHigh, mayBeTooHigh: bias.mayBeTooLow };
  const fraction = (key: string): Interval =>
    withoutBiasedBounds(
      estimator.fraction((totals) => totals.get(key)),
      reversed,
      1,
    );
  found["answeredShare"] = { title: "successful requests", dimension: "one", ...fraction("answered") };
  if (within !== null) {
    const length = estimator.day.get("pieces") * pieceLength;
    const missed = estimator.sum((totals) => totals.get("missedPieces") * pieceLength, pieceLength);
    found["inTimeShare"] = {
      title: "requests within the latency target",
      dimension: "one",
      ...fraction("inTime"),
    };
    found["missedTime"] = {
      title: "time with over 1% of requests late or lost",
      dimension: "time",
      ...withoutBiasedBounds(capUpperBound(missed, length), bias, length),
    };
  }
  // Protocol metrics and costs could be biased in either direction, so any bias removes both bounds.
  const isBiased = bias.mayBeTooLow || bias.mayBeTooHigh;
  const either = { mayBeTooLow: isBiased, mayBeTooHigh: isBiased };
  return { ...found, ...ownMeasures(input, either), ...costMeasures(input, either) };
}

function ownMetric(name: string, { of, isObserved }: OwnMeasure, pieceLength: number): Metric {
  if (isObserved) return (totals) => totals.get(`observed/${name}`) / totals.get(`observations/${name}`);
  return (totals) => of(totals.counts, totals.get("pieces") * pieceLength);
}

/** Returns the protocol's own metrics, computed from the counters of the whole day. */
function ownMeasures(
  { estimator, runs, system, pieceLength, expected }: MeasureInput,
  bias: Bias,
): DayMeasures {
  const found: DayMeasures = {};
  for (const [name, measure] of Object.entries(
    measuresUnder(protocolNamed(system.protocol), system.settings),
  )) {
    const { dimension, title } = metricInfo(name, [system.protocol]);
    if (runs.every(({ clocks }) => name in clocks)) {
      found[name] = {
        title,
        dimension,
        ...replicationInterval(
          runs.map(({ clocks }) => clocks[name]),
          DAY_LEVEL,
        ),
      };
      continue;
    }
    const metric = ownMetric(name, measure, pieceLength);
    const value = metric(estimator.day);
    if (!Number.isFinite(value)) continue;
    const followsLoad = name === "machineTime" || name === "serversInUse";
    const estimate = followsLoad ? estimator.perLoad(metric, expected) : metric;
    const { tally, isShare } = measure.of as Partial<TalliedMeasure>;
    // Detect metrics that are plain counts: their denominator is 1, rather than requests or seconds.
    const isTotal = isShare === false && tally?.([], 2).among === 1;
    const interval =
      measure.addsUp || isTotal
        ? estimator.sum(metric, dimension === "time" ? pieceLength : 1, estimate)
        : estimator.mean(estimate, estimator.unseenFraction * (dimension === "one" ? 1 : Math.abs(value)));
    const isFraction = isShare ?? name.endsWith("Share");
    const most = isFraction ? 1 : Number.POSITIVE_INFINITY;
    found[name] = { title, dimension, ...withoutBiasedBounds(capUpperBound(interval, most), bias, most) };
  }
  return found;
}

function costMeasures({ estimator, system, pieceLength, expected }: MeasureInput, bias: Bias): DayMeasures {
  const { prices, protocol, network } = system;
  if (prices === undefined) return {};
  const measures = measuresUnder(protocolNamed(protocol), system.settings);
  const fleet = measures["serversInUse"];
  const bill = (totals: Totals): Bill => {
    const seconds = Math.round(totals.get("pieces")) * pieceLength;
    return billOf(system, {
      seconds,
      serversInUse: fleet?.of(totals.counts, seconds),
      replicasOf: (service) => measures[serviceReplicas(service)]?.of(totals.counts, seconds),
      carried: Array.from({ length: network.sites.length ** 2 }, (_, pair) => totals.get(`carried/${pair}`)),
      requests: totals.get("requests"),
    });
  };
  const unit = isAutoscaled(system) ? (prices.machineHour * pieceLength) / 3600 : 0;
  const cost = (title: string, item: keyof Bill): DayMeasure => {
    const metric: Metric = (totals) => bill(totals)[item];
    const interval = estimator.sum(metric, unit, estimator.perLoad(metric, expected));
    const isCertain = item === "machines" && unit === 0;
    return { title, dimension: "one", ...(isCertain ? interval : withoutBiasedBounds(interval, bias)) };
  };
  const machineCost = cost("machine cost [$]", "machines");
  if (prices.perByte === undefined && prices.request === undefined) return { machineCost };
  return { machineCost, totalCost: cost("total cost [$]", "total") };
}
