/**
 * Types and helpers for comparing Protolab's results with published numbers.
 *
 * Each tolerance is looked up in the header of the table's data file, so it cannot be widened without
 * changing that file.
 */
import { DataError } from "../../core/errors.ts";
import { type PublishedTable, publishedTable } from "../../input/published-table.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import { type Tolerance, type Verdict, verdict } from "../../statistics/verdict.ts";

/**
 * The verdict on a case. `calibration` means that our value was fitted to the published one, so agreement is
 * not evidence.
 */
export type CaseVerdict = Verdict | "calibration";

/**
 * A published value, Protolab's value, and the verdict. If Protolab's value comes from a model, it has no
 * confidence interval, so `low` and `high` both equal `ours`.
 */
export interface ReproducedCase {
  readonly table: string;
  /** The row or configuration within the table. */
  readonly case: string;
  /** The metric, the method, and the unit, such as `maximum throughput, formula [1/s]`. */
  readonly measure: string;
  readonly published: number;
  readonly ours: number;
  readonly low: number;
  readonly high: number;
  /** Maximum allowed difference from `published`, in the metric's unit. */
  readonly tolerance: number;
  readonly verdict: CaseVerdict;
  readonly note?: string;
  /** The range of simulated runs that are as long as the measurement. It is not stored in CSV files. */
  readonly runRange?: RunRange;
}

/** The lowest and highest value in several simulated runs of `requests` requests each. */
export interface RunRange {
  readonly low: number;
  readonly high: number;
  readonly runs: number;
  readonly requests: number;
}

type Simulated = Pick<Interval, "mean" | "low" | "high"> & { readonly runRange?: RunRange | undefined };

/** Settings and callbacks available to a reproduction. */
export interface ReproduceContext {
  /** Base seed for all simulations. */
  readonly seed: number;
  /** Multiplier for the number of simulated operations. Larger values give narrower confidence intervals. */
  readonly effort: number;
  readonly workers: number;
  /** The backend, as in `study.run`: `threads` (the default) or Redis workers. */
  readonly on?: string | undefined;
  readonly signal: AbortSignal;
  /** Reports progress, as the fraction of this table's reproduction that is complete. */
  progress(fraction: number): void;
}

/** The name of a case, and its offered load in requests per second. */
export interface LoadedCase {
  readonly name: string;
  readonly offered: number;
}

/** The reproduction of one published table. */
export interface Reproduction {
  readonly table: string;
  /** A one-line description of the rows that are compared, and the method. */
  readonly tried: string;
  /**
   * True if every case is simulated. Otherwise, a case counts as simulated only if its `measure` text
   * mentions simulation.
   */
  readonly onlySimulated?: true;
  /** Returns the name and the offered load of a row's cases, for the baseline "more load is slower." */
  caseOf?(row: PublishedTable["rows"][number]): LoadedCase;
  run(context: ReproduceContext): Promise<ReproducedCase[]>;
}

/**
 * Maps each tolerance phrase in the data files to its numeric tolerance. Percentages are relative to the
 * published value.
 */
const TOLERANCE_PHRASES: Readonly<Record<string, Tolerance>> = {
  exact: { absolute: 0 },
  "exact for sawtooth": { absolute: 0 },
  "1e-3 abs": { absolute: 1e-3 },
  "1e-3": { absolute: 1e-3 },
  "1e-4": { absolute: 1e-4 },
  "1e-7": { absolute: 1e-7 },
  "sim 0.3pp": { absolute: 0.003 },
  "1e-4 rel": { relative: 1e-4 },
  "exponents exact": { absolute: 0 },
  "sim 0.3%": { relative: 0.003 },
  "1e-9": { relative: 1e-9 },
  "1e-9 closed form": { relative: 1e-9 },
  "sim 1%": { relative: 0.01 },
  "sim 5%": { relative: 0.05 },
  "sim 2% at rho<=0.9": { relative: 0.02 },
  "5%": { relative: 0.05 },
  "10%": { relative: 0.1 },
  "15%": { relative: 0.15 },
  "20% below the knee": { relative: 0.2 },
  "15% latency below the knee": { relative: 0.15 },
  "30% latency": { relative: 0.3 },
  "15% throughput": { relative: 0.15 },
  "10% on the time": { relative: 0.1 },
  "exact on the cap": { absolute: 0 },
  "25% of the leader's sent bytes": { relative: 0.25 },
  "20%": { relative: 0.2 },
  "closed form 0.05pp": { absolute: 0.0005 },
  "sim 1e5 elections +-0.3pp": { absolute: 0.003 },
  "latencies 3%": { relative: 0.03 },
  "t 10%": { relative: 0.1 },
  "0.01 s": { absolute: 0.01 },
  // Percentage points, for values that are given in percent.
  "10 points": { absolute: 10 },
  "10 points on the increase without backup tasks": { absolute: 10 },
  "2% simulation against the exact column": { relative: 0.02 },
  "5 points on that with killed workers": { absolute: 5 },
  "2 pp on the threshold": { absolute: 0.02 },
  "+-5 ms": { absolute: 5 },
  "1 ms timer resolution": { absolute: 1 },
  "sd 1%": { relative: 0.01 },
  "CI 2%": { relative: 0.02 },
  "2% on the mean": { relative: 0.02 },
  "simulation 2%": { relative: 0.02 },
  "10% of the median": { relative: 0.1 },
  "10% of the mean": { relative: 0.1 },
  "10 points on the share of runs": { absolute: 0.1 },
  "10% of mean, median and p99": { relative: 0.1 },
  "5% of mean and median": { relative: 0.05 },
  "10% of p99": { relative: 0.1 },
  "p99 2%": { relative: 0.02 },
  "15% shape": { relative: 0.15 },
  "20% throughput": { relative: 0.2 },
  // The published value is 9.1, and the allowed range is 8.1 to 11.3. Tolerances are symmetric, so use the
  // distance to the nearer bound.
  "max 8.1..11.3": { absolute: 1 },
  "1e-4 fluid": { absolute: 1e-4 },
  "sim n=1e6 +-5e-4": { absolute: 5e-4 },
  "prediction 1e-3": { absolute: 1e-3 },
  "simulation 0.5%": { relative: 0.005 },
  "(1.5% at 0.99)": { relative: 0.015 },
  "exact for the binomial": { absolute: 0 },
  "calibrate-then-predict 15%": { relative: 0.15 },
  // This tolerance was chosen after seeing a first fit, so verdicts that use it describe the fit rather than
  // test it.
  "shape (calibrate; the 15% were chosen after a first fit)": { relative: 0.15 },
  "+-15% on quantiles": { relative: 0.15 },
  "+-15%": { relative: 0.15 },
  "15% on the knee": { relative: 0.15 },
  "50% on times to the first token": { relative: 0.5 },
  "30% on the total": { relative: 0.3 },
  "5% on the error rate before the pause": { relative: 0.05 },
  "none at the end": { absolute: 0 },
  "1%": { relative: 0.01 },
  // Allows for floating-point error in the linear program.
  "exact (LP)": { absolute: 1e-9 },
  "1% of value": { relative: 0.01 },
  // The data file states this tolerance only for the column of maximum values. Protolab applies the same
  // tolerance to the other columns.
  "20% on max": { relative: 0.2 },
  "20% on the stale rate above 1%": { relative: 0.2 },
};

/**
 * Yields to the event loop, so that Ctrl-C can be handled between pieces of work.
 *
 * @throws the signal's reason if it has aborted
 */
export async function yieldOrAbort(signal: AbortSignal): Promise<void> {
  await new Promise((resolve) => setImmediate(resolve));
  signal.throwIfAborted();
}

type Seeded = Pick<ReproduceContext, "seed" | "signal">;

/**
 * Calls `run` with five different seeds. For each value that `run` returns, computes the mean and confidence
 * interval across the seeds.
 */
export async function eachOverRuns(
  { seed, signal }: Seeded,
  run: (seed: number) => readonly number[],
): Promise<Interval[]> {
  const runs: (readonly number[])[] = [];
  for (let i = 0; i < RUNS; i++) {
    runs.push(run(seed + i));
    await yieldOrAbort(signal);
  }
  return runs[0].map((_, k) => replicationInterval(runs.map((values) => values[k])));
}

/** Like `eachOverRuns`, for a single value. */
export const overRuns = async (context: Seeded, run: (seed: number) => number): Promise<Interval> =>
  (await eachOverRuns(context, (seed) => [run(seed)]))[0];

const RUNS = 5;

/** Collects the cases of one table. */
export class Cases {
  readonly table: PublishedTable;
  readonly list: ReproducedCase[] = [];

  constructor(name: string) {
    this.table = publishedTable(name);
  }

  /**
   * Returns the tolerance that a phrase denotes.
   *
   * @throws DataError if the phrase is unknown or the table's file does not state it
   */
  tolerance(words: string): Tolerance {
    const meaning = TOLERANCE_PHRASES[words];
    if (meaning === undefined || !this.table.tolerance.includes(words))
      throw new DataError(
        `${this.table.name}: tolerance must be stated as "${words}", got "${this.table.tolerance}"`,
      );
    return meaning;
  }

  /** Records a value computed by a model. */
  formula(
    name: string,
    measure: string,
    published: number,
    ours: number,
    tolerance: Tolerance,
    note?: string,
  ): void {
    this.record(name, measure, published, { mean: ours, low: ours, high: ours }, tolerance, note);
  }

  /** Records a simulated value with its confidence interval. */
  simulated(
    name: string,
    measure: string,
    published: number,
    interval: Simulated,
    tolerance: Tolerance,
    note?: string,
  ): void {
    this.record(name, measure, published, interval, tolerance, note);
  }

  /**
   * Records a value that was fitted to the published value. The case appears in the report but does not count
   * as agreement.
   */
  calibrated(
    name: string,
    measure: string,
    published: number,
    ours: number | Simulated,
    tolerance: Tolerance,
  ): void {
    const interval = typeof ours === "number" ? { mean: ours, low: ours, high: ours } : ours;
    this.record(name, measure, published, interval, tolerance, undefined, "calibration");
  }

  private record(
    name: string,
    measure: string,
    published: number,
    interval: Simulated,
    tolerance: Tolerance,
    note: string | undefined,
    given?: "calibration",
  ): void {
    const { mean, low, high, runRange } = interval;
    this.list.push({
      table: this.table.name,
      case: name,
      measure,
      published,
      ours: mean,
      low,
      high,
      tolerance: bandOf(published, tolerance),
      verdict: given ?? verdict(interval, published, tolerance),
      ...(note === undefined ? {} : { note }),
      ...(runRange === undefined ? {} : { runRange }),
    });
  }
}

function bandOf(published: number, tolerance: Tolerance): number {
  const { relative = 0, absolute = 0 } = typeof tolerance === "number" ? { relative: tolerance } : tolerance;
  return Math.max(relative * Math.abs(published), absolute);
}

/**
 * Rounds a value to the number of decimals that the published table prints. Use it when the tolerance is
 * smaller than the table's rounding error.
 */
export function asPrinted(value: number, decimals: number): number {
  return Number(value.toFixed(decimals));
}

/** Multiplies an interval by `times` and adds `by`, for example to convert fractions to percentages. */
export function shifted(interval: Interval, by: number, times = 1): Pick<Interval, "mean" | "low" | "high"> {
  return {
    mean: interval.mean * times + by,
    low: interval.low * times + by,
    high: interval.high * times + by,
  };
}
