/**
 * Derives a failure detector's heartbeat interval and safety margin from quality-of-service requirements.
 *
 * Source: Chen, Toueg, and Aguilera, "On the Quality of Service of Failure Detectors", IEEE Trans. Computers
 * 51(5), 2002. There are three procedures:
 *
 * - §4: the delay distribution is known.
 * - §5: only its mean and variance are known, so the one-sided Chebyshev inequality bounds the tail.
 * - §6: as in §5, but clocks are not synchronized.
 */

import { type Distribution, type DistributionInput, toDistribution } from "../../core/distributions.ts";
import { checkNames, checkNestedKeys, DomainError, show } from "../../core/errors.ts";
import { bisect } from "../../core/math/bisect.ts";
import { checkNumber } from "../../core/settings/parameters.ts";
import { parseQuantity, type TimeInput } from "../../core/units.ts";

/** Quality-of-service requirements for a failure detector, and the known properties of the network. */
export interface DetectorWanted {
  /**
   * Maximum time from a crash until the crashed node is suspected. If clocks are not synchronized (`clocks:
   * "apart"`), this time excludes the mean heartbeat delay.
   */
  readonly detectionTime: TimeInput;
  /** Minimum mean time between false suspicions. */
  readonly mistakeRecurrence: TimeInput;
  /** Maximum mean duration of a false suspicion. */
  readonly mistakeDuration: TimeInput;
  /** Probability that a heartbeat is lost. Defaults to 0. */
  readonly loss?: number;
  /** Distribution of the heartbeat delay, or only its mean and variance (in s²). */
  readonly delay: DistributionInput | { readonly mean: TimeInput; readonly variance: number };
  /**
   * Whether the nodes' clocks are synchronized. `together` (the default) means synchronized clocks and
   * configures the NFD-S detector of Chen et al. `apart` means unsynchronized clocks and configures their
   * NFD-E detector, which uses only the variance of the delay.
   */
  readonly clocks?: "together" | "apart";
}

/** The `heartbeatInterval` and `margin` settings for the `failure-detector` protocol, in seconds. */
export interface DetectorConfiguration {
  readonly heartbeatInterval: number;
  readonly margin: number;
}

const WHERE = "configureDetector";
const KEYS = ["detectionTime", "mistakeRecurrence", "mistakeDuration", "loss", "delay", "clocks"];
/**
 * Resolution of the search for a heartbeat interval. For each integer k, the search takes this many steps
 * between the intervals detectionTime/k and detectionTime/(k + 1).
 */
const STEPS = 64;
/** The search gives up beyond this many heartbeats per detection time. */
const MAX_HEARTBEATS = 10_000;

const time = (name: string, given: TimeInput): number =>
  checkNumber(WHERE, name, parseQuantity(`${WHERE}: ${name}`, given, "time"), {
    dimension: "time",
    above: 0,
    meaning: name,
  });

/** The quantities that differ among the three configuration procedures in §4, §5, and §6 of Chen et al. */
interface Procedure {
  /**
   * The required detection time. If only the mean and variance of the delay are known and clocks are
   * synchronized (§5 of Chen et al.), the mean delay is subtracted.
   */
  readonly span: number;
  /** Probability that a heartbeat arrives within `span`. */
  readonly inTime: number;
  /**
   * Returns an upper bound on the probability that a heartbeat has not arrived `age` seconds after it was
   * sent.
   */
  missing(age: number): number;
  /**
   * Returns a lower bound on the mean time between false suspicions, given the probability that all
   * heartbeats are missing.
   */
  recurrence(interval: number, allMissing: number): number;
}

function procedureOf(detection: number, loss: number, given: DetectorWanted): Procedure {
  const { delay, clocks = "together" } = given;
  checkNames(WHERE, "clocks", [clocks], ["together", "apart"]);
  const isMoments = typeof delay === "object" && "variance" in delay && !("cdf" in delay);
  if (isMoments) checkNestedKeys(WHERE, "delay", delay, ["mean", "variance"]);
  if (!isMoments && clocks === "together") {
    const distribution: Distribution = toDistribution(`${WHERE}: delay`, delay as DistributionInput);
    const inTime = (1 - loss) * distribution.cdf(detection);
    return {
      span: detection,
      inTime,
      missing: (age) => loss + (1 - loss) * distribution.survival(age),
      recurrence: (interval, allMissing) => interval / (inTime * allMissing),
    };
  }
  const { mean, variance } = isMoments
    ? { mean: time("delay.mean", delay.mean as TimeInput), variance: delay.variance }
    : toDistribution(`${WHERE}: delay`, delay as DistributionInput);
  checkNumber(WHERE, "delay.variance", variance, { dimension: "one", min: 0, meaning: "variance in s²" });
  const span = clocks === "apart" ? detection : detection - mean;
  if (span <= 0)
    throw new DomainError(`${WHERE}: detectionTime must be > the mean delay ${mean} s, got ${detection} s`);
  return {
    span,
    inTime: ((1 - loss) * span ** 2) / (variance + span ** 2),
    missing: (age) => (variance + loss * age ** 2) / (variance + age ** 2),
    recurrence: (interval, allMissing) => interval / allMissing,
  };
}

/**
 * Finds the longest heartbeat interval, and the matching safety margin, with which a failure detector meets
 * the given quality-of-service requirements.
 *
 * @throws DomainError if an input is out of range, or if no interval meets the requirements
 * @example
 * configureDetector({ detectionTime: 30, mistakeRecurrence: "30 d", mistakeDuration: 60, loss: 0.01, delay: "exponential(mean=20 ms)" }).heartbeatInterval.toFixed(2); // => "9.98"
 */
export function configureDetector(wanted: DetectorWanted): DetectorConfiguration {
  if (wanted === null || typeof wanted !== "object")
    throw new DomainError(
      `${WHERE}: requirements must be { detectionTime, mistakeRecurrence, … }, got ${show(wanted)}`,
    );
  checkNames(WHERE, "option", Object.keys(wanted), KEYS);
  const detection = time("detectionTime", wanted.detectionTime);
  const recurrence = time("mistakeRecurrence", wanted.mistakeRecurrence);
  const duration = time("mistakeDuration", wanted.mistakeDuration);
  const loss = checkNumber(WHERE, "loss", wanted.loss ?? 0, {
    dimension: "one",
    min: 0,
    below: 1,
    meaning: "loss",
  });
  const procedure = procedureOf(detection, loss, wanted);
  const { span, inTime } = procedure;
  const longest = Math.min(inTime * duration, span);
  const isEnough = (interval: number): boolean => {
    let allMissing = 1;
    for (let j = 1; j < Math.ceil(span / interval - 1e-12); j++)
      allMissing *= procedure.missing(span - j * interval);
    return procedure.recurrence(interval, allMissing) >= recurrence;
  };
  const interval = findLongestInterval(longest, span, isEnough);
  if (interval === null)
    throw new DomainError(
      `${WHERE}: detectionTime must be long enough to meet mistakeRecurrence and mistakeDuration, got ${detection} s; no heartbeat interval down to ${span / MAX_HEARTBEATS} s meets them`,
    );
  return { heartbeatInterval: interval, margin: detection - interval };
}

/**
 * Returns the longest heartbeat interval that meets the requirements, or null if there is none. The rate of
 * false suspicions is not monotonic in the interval, so this first scans from long intervals to short ones,
 * and then bisects.
 */
function findLongestInterval(
  longest: number,
  span: number,
  isEnough: (interval: number) => boolean,
): number | null {
  if (longest <= 0) return null;
  if (isEnough(longest)) return longest;
  let above = longest;
  for (let beats = Math.ceil(span / longest); beats <= MAX_HEARTBEATS; beats++) {
    const low = span / (beats + 1);
    const high = Math.min(longest, span / beats);
    for (let step = 0; step <= STEPS; step++) {
      const interval = high - ((high - low) * step) / STEPS;
      if (isEnough(interval)) return longestBetween(interval, above, isEnough);
      above = interval;
    }
  }
  return null;
}

/** Bisects between an interval that meets the requirements and a longer one that does not. */
function longestBetween(enough: number, tooLong: number, isEnough: (interval: number) => boolean): number {
  return bisect(enough, tooLong, isEnough, { relative: 1e-12 }).low;
}
