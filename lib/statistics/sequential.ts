/**
 * Sequential stopping: decides how many more runs are needed to reach a target precision.
 *
 * The decision after n runs depends only on the values of runs 0 to n-1, and not on timing, the number of
 * workers, or completion order. A study starts `next` more runs, waits for all of them, and decides again.
 * The same seed therefore always stops at the same n.
 *
 * Such a rule tends to stop when the runs happen to agree, so the interval for a fixed number of runs would be too
 * narrow (A. M. Law and W. D. Kelton, Confidence intervals for steady-state simulations II, Management Science 28(5),
 * 1982). `levelAfterStopping` corrects it. At 5% precision, the measured coverage for a nominal 95% is then:
 *
 * - 94 to 95% for normally distributed run values, against 92 to 95% without the correction.
 * - 85 to 92% for exponentially distributed run values, of which five fixed runs cover 88%. Longer runs reduce this skew.
 *
 * There is a minimum number of runs, and the total grows by at least a quarter between checks. The rule uses the
 * target halfWidth/|mean| <= precision/(1 + precision), which bounds the error relative to the true mean rather than
 * the estimate (Law 2015, §9.4.1).
 */
import { checkNames, DomainError, show, UsageError } from "../core/errors.ts";
import { studentCdf } from "../core/math/special.ts";
import { checkEnough, checkInteger, checkLevel, type Series } from "./checks.ts";
import { criticalValue } from "./critical-value.ts";
import { DEFAULT_LEVEL, type Interval, replicationInterval } from "./interval.ts";

/** The precision to reach, and limits on the number of runs. */
export interface PrecisionTarget {
  /** Maximum error relative to the true value, between 0 and 1. For example, 0.05 means ±5%. */
  readonly precision: number;
  /**
   * A half-width, in the metric's unit, that is acceptable regardless of the mean. Set it for metrics near 0,
   * which cannot reach a relative precision. Unset by default.
   */
  readonly absolute?: number;
  /** Confidence level. Defaults to 0.95. */
  readonly level?: number;
  /** Number of runs before the first check. Defaults to the minimum of 5. */
  readonly minReplications?: number;
  /** Maximum number of runs. Must be at least `minReplications`. */
  readonly maxReplications: number;
}

/** Whether to stop after the runs so far, and why. */
export interface PrecisionDecision {
  readonly done: boolean;
  /** Number of runs to add before the next check, or 0 if done. */
  readonly next: number;
  readonly reason: "precision reached" | "limit" | "more replications";
}

/** A sequential stopping rule, created by `precisionPlan`. */
export interface PrecisionPlan {
  /** The target with its defaults filled in. */
  readonly target: Required<Omit<PrecisionTarget, "absolute">> & Pick<PrecisionTarget, "absolute">;
  /** Decides whether to stop, given one value per run, in run order. */
  decide(values: Series): PrecisionDecision;
  /**
   * Decides for several metrics at once. All intervals must come from the same runs, have the plan's level, and be
   * corrected with `levelAfterStopping`.
   */
  decideAll(intervals: readonly Interval[]): PrecisionDecision;
}

const MIN_RUNS = 5;
const REACHED: PrecisionDecision = { done: true, next: 0, reason: "precision reached" };
const LIMIT: PrecisionDecision = { done: true, next: 0, reason: "limit" };

/**
 * Returns the degrees of freedom of a variance from `n` runs, of which only the `first` were certain to be made.
 *
 * Stopping lowers the standard deviation of normal values by about 1/n of itself. Halving the degrees of freedom makes
 * up for that, because a 95% critical value exceeds its limit by about 1.2/degrees. They never fall below those of the
 * first runs, which a two-stage rule uses (C. Stein, Annals of Mathematical Statistics 16(3), 1945).
 */
const degreesAfterStopping = (n: number, first: number): number => Math.max(first - 1, (n - 1) / 2);

/**
 * Returns the nominal level at which Student's interval of `n` runs has the confidence `level`, if the runs themselves
 * decided how many followed the `first`. Any interval that rests on the spread between runs can be computed at that level.
 */
export function levelAfterStopping(level: number, n: number, first: number): number {
  if (n <= Math.max(first, 2)) return level;
  return 2 * studentCdf(criticalValue(level, degreesAfterStopping(n, first)), n - 1) - 1;
}

function readTarget(given: PrecisionTarget): PrecisionPlan["target"] {
  const where = "precisionPlan";
  const known = ["precision", "absolute", "level", "minReplications", "maxReplications"];
  checkNames(where, "option", Object.getOwnPropertyNames(given), known);
  const { precision, absolute, level = DEFAULT_LEVEL, minReplications = MIN_RUNS, maxReplications } = given;
  if (!(typeof precision === "number" && precision > 0 && precision < 1))
    throw new DomainError(`${where}: precision must be > 0 and < 1, got ${show(precision)}`);
  if (absolute !== undefined && !(typeof absolute === "number" && absolute > 0 && Number.isFinite(absolute)))
    throw new DomainError(`${where}: absolute must be > 0, got ${show(absolute)}`);
  checkLevel(where, level);
  checkInteger(where, "minReplications", minReplications, MIN_RUNS);
  if (maxReplications === undefined) throw new UsageError(`${where}: maxReplications is missing`);
  checkInteger(where, "maxReplications", maxReplications, MIN_RUNS);
  if (minReplications > maxReplications)
    throw new DomainError(
      `${where}: minReplications ${minReplications} must be <= maxReplications ${maxReplications}`,
    );
  const filled = { precision, level, minReplications, maxReplications };
  return absolute === undefined ? filled : { ...filled, absolute };
}

/**
 * Returns the largest acceptable half-width of an interval. A mean of 0 never meets a relative precision,
 * even with a half-width of 0, because five runs without an event do not show that the event never happens.
 */
function allowedHalfWidth(target: PrecisionPlan["target"], interval: Interval): number {
  const strict = target.precision / (1 + target.precision);
  const relative = interval.mean === 0 ? Number.NEGATIVE_INFINITY : strict * Math.abs(interval.mean);
  return Math.max(relative, target.absolute ?? Number.NEGATIVE_INFINITY);
}

/** Returns the number of runs at which precision is next checked, which is 25% more than n. */
function nextCheckpoint(n: number): number {
  return n + Math.ceil(n / 4);
}

/**
 * Returns the total number of runs to perform before the next precision check. Checks happen at checkpoints
 * that are 25% apart. This picks the first checkpoint at which the current variance would meet the target,
 * but does not go beyond 2n.
 */
function nextTotal(target: PrecisionPlan["target"], n: number, intervals: readonly Interval[]): number {
  const critical = (runs: number): number =>
    criticalValue(target.level, degreesAfterStopping(runs, target.minReplications));
  const now = critical(n);
  const enough = (total: number) =>
    intervals.every((interval) => {
      const shrunk = (interval.halfWidth * Math.sqrt(n / total) * critical(total)) / now;
      return shrunk <= allowedHalfWidth(target, interval);
    });
  // Count checkpoints from minReplications, so that they do not depend on earlier decisions.
  let total = target.minReplications;
  while (total <= n) total = nextCheckpoint(total);
  while (nextCheckpoint(total) <= 2 * n && !enough(total)) total = nextCheckpoint(total);
  return Math.min(total, target.maxReplications);
}

/**
 * Creates a deterministic rule for adding runs until every confidence interval meets a target precision.
 *
 * Call `decide` for one metric or `decideAll` for several, perform `next` more runs, and repeat until `done`.
 * The first check is at `minReplications`, and later checkpoints are 25% apart. The rule skips checkpoints
 * that the current variance estimate shows to be too early, but never more than doubles the number of runs.
 *
 * @throws DomainError or UsageError if the target is invalid
 */
export function precisionPlan(given: PrecisionTarget): PrecisionPlan {
  const target = readTarget(given);
  const after = (n: number, intervals: readonly Interval[]): PrecisionDecision => {
    if (intervals.every((interval) => interval.halfWidth <= allowedHalfWidth(target, interval)))
      return REACHED;
    if (n >= target.maxReplications) return LIMIT;
    return { done: false, next: nextTotal(target, n, intervals) - n, reason: "more replications" };
  };
  const before = (n: number): PrecisionDecision => ({
    done: false,
    next: target.minReplications - n,
    reason: "more replications",
  });
  return {
    target,
    decide(values) {
      if (values.length < target.minReplications) return before(values.length);
      const level = levelAfterStopping(target.level, values.length, target.minReplications);
      return after(values.length, [replicationInterval(values, level)]);
    },
    decideAll(intervals) {
      const where = "precisionPlan.decideAll";
      checkEnough(where, intervals.length, 1, "interval");
      const { n } = intervals[0];
      for (const interval of intervals) {
        if (interval.n !== n || interval.level !== target.level)
          throw new DomainError(
            `${where}: all intervals must have n = ${n} and level ${target.level}, got n = ${interval.n} and level ${interval.level}`,
          );
      }
      return n < target.minReplications ? before(n) : after(n, intervals);
    },
  };
}
