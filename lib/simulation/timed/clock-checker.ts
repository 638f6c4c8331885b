/**
 * Measures the accuracy of a protocol's synchronized clocks against the true time, which only the engine
 * knows. Handlers never see the results.
 *
 * All clocks are sampled whenever a client issues a request. With Poisson arrivals, these samples give time
 * averages (Wolff, "Poisson Arrivals See Time Averages", Operations Research 30(2), 1982).
 */
import { type Counts, type OwnMeasure, partOf } from "../custom-metrics.ts";
import type { TimeInterval } from "../protocol.ts";

/** Width of a histogram bucket on a log scale. Quantiles are accurate to 0.5%. */
const WIDTH = Math.log(1.01);
/** Relative tolerance for floating-point error. */
const ROUNDING = 1e-12;

/** A histogram with logarithmic buckets. */
class LogHistogram {
  private readonly counts = new Map<number, number>();
  private total = 0;

  add(value: number): void {
    const bucket = value <= 0 ? Number.NEGATIVE_INFINITY : Math.round(Math.log(value) / WIDTH);
    this.counts.set(bucket, (this.counts.get(bucket) ?? 0) + 1);
    this.total++;
  }

  quantile(p: number): number {
    let rank = Math.ceil(p * this.total);
    for (const bucket of [...this.counts.keys()].sort((a, b) => a - b)) {
      rank -= this.counts.get(bucket) ?? 0;
      if (rank <= 0) return Math.exp(bucket * WIDTH);
    }
    return Number.NaN;
  }
}

/** Returns whether an interval contains a time, allowing for floating-point error. */
export const holds = ({ earliest, latest }: TimeInterval, time: number): boolean => {
  const slack = ROUNDING * (1 + Math.abs(time));
  return earliest <= time + slack && latest >= time - slack;
};

/** Accumulates clock error, uncertainty, and skew for one run. */
export class ClockChecker {
  private readings = 0;
  private right = 0;
  private secondsOff = 0;
  private mostOff = 0;
  private secondsUnsure = 0;
  private looks = 0;
  private secondsApart = 0;
  private mostApart = 0;
  private readonly errors = new LogHistogram();
  private readonly uncertainties = new LogHistogram();
  /** The samples since the last cut. */
  private part: ClockChecker | null = null;

  /** Ends a period, and begins the next. Returns the counters of the one that ends. */
  cut(): Counts | undefined {
    const counts = this.part?.counts();
    this.part = new ClockChecker();
    return counts;
  }

  /**
   * Records one sample of all clocks.
   *
   * @param read each node's interval, or null if the node is down or has no estimate
   */
  look(read: readonly (TimeInterval | null)[], time: number): void {
    this.part?.look(read, time);
    let first = Number.POSITIVE_INFINITY;
    let last = Number.NEGATIVE_INFINITY;
    for (const interval of read) {
      if (interval === null) continue;
      const shown = (interval.earliest + interval.latest) / 2;
      first = Math.min(first, shown);
      last = Math.max(last, shown);
      this.recordReading(interval, Math.abs(shown - time), time);
    }
    if (last < first) return;
    this.looks++;
    this.secondsApart += last - first;
    this.mostApart = Math.max(this.mostApart, last - first);
  }

  private recordReading(read: TimeInterval, error: number, time: number): void {
    const uncertainty = (read.latest - read.earliest) / 2;
    this.readings++;
    if (holds(read, time)) this.right++;
    this.secondsOff += error;
    this.mostOff = Math.max(this.mostOff, error);
    this.secondsUnsure += uncertainty;
    this.errors.add(error);
    this.uncertainties.add(uncertainty);
  }

  /** Returns the counters from which `clockMeasures` are computed. */
  counts(): Counts {
    if (this.readings === 0) return {};
    const { readings, right, secondsOff, mostOff, secondsUnsure, looks, secondsApart, mostApart } = this;
    return {
      readings,
      right,
      secondsOff,
      mostOff,
      secondsUnsure,
      looks,
      secondsApart,
      mostApart,
      offP99: this.errors.quantile(0.99),
      unsureP99: this.uncertainties.quantile(0.99),
    };
  }
}

/** Returns the metric `part / whole`, or just `part`, from the clock counters. NaN if no clock was read. */
const clockMetric =
  (part: string, whole?: string): OwnMeasure["of"] =>
  (counts) => {
    const verdict = counts.find(({ readings = 0 }) => readings > 0);
    return verdict === undefined ? Number.NaN : verdict[part] / (whole === undefined ? 1 : verdict[whole]);
  };

const time = (title: string, meaning: string, of: OwnMeasure["of"]): OwnMeasure => ({
  dimension: "time",
  title,
  better: "lower",
  meaning,
  of,
  // A run that starts inside a cycle sees only a part of it, and only the synchronization at which all nodes boot.
  needsCycle: true,
});

/** Metrics for every protocol that maintains synchronized clocks. */
export const clockMeasures: Readonly<Record<string, OwnMeasure>> = {
  clockError: time(
    "clock error",
    "mean absolute difference between a node's clock and the true time",
    clockMetric("secondsOff", "readings"),
  ),
  clockErrorP99: time(
    "p99 clock error",
    "99th percentile of the absolute difference between a node's clock and the true time",
    clockMetric("offP99"),
  ),
  clockErrorMax: time(
    "maximum clock error",
    "largest absolute difference between a node's clock and the true time",
    clockMetric("mostOff"),
  ),
  clockRight: {
    dimension: "one",
    title: "fraction of readings within the bound",
    better: "higher",
    meaning: "fraction of clock readings whose interval contained the true time",
    of: partOf("right", "readings"),
  },
  uncertainty: {
    dimension: "time",
    title: "clock uncertainty",
    better: "lower",
    meaning: "mean half-width of the interval that a node believes to contain the true time",
    of: clockMetric("secondsUnsure", "readings"),
  },
  uncertaintyP99: time(
    "p99 clock uncertainty",
    "99th percentile of the half-width of a node's time interval",
    clockMetric("unsureP99"),
  ),
  clockSkew: time(
    "clock skew",
    "mean difference between the earliest and the latest clock",
    clockMetric("secondsApart", "looks"),
  ),
  clockSkewMax: time(
    "maximum clock skew",
    "largest difference observed between any two clocks",
    clockMetric("mostApart"),
  ),
};
