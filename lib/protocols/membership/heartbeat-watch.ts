/**
 * Heartbeat monitoring of one peer, shared by all heartbeat-based failure detectors.
 *
 * Each heartbeat sets a deadline, after which the peer is suspected. The detectors differ in that deadline:
 * - Fixed timeout: a constant time after the heartbeat's arrival (the "common algorithm" in Chen, Toueg, and
 *   Aguilera, IEEE Trans. Computers 51(5), 2002, §1.2.1).
 * - NFD-S: the next heartbeat's send time plus a margin, using synchronized clocks (§3, Fig. 6).
 * - NFD-E: the next heartbeat's expected arrival, estimated from recent arrivals, plus a margin (§6.3, Fig.
 *   9).
 * - φ accrual: the time at which a still later arrival has probability 10^−Φ, given the recent intervals
 *   (Hayashibara et al., SRDS 2004, §4).
 */
import { normalQuantile } from "../../core/math/normal.ts";
import type { ValuesOf } from "../../core/settings/parameters.ts";
import { countSetting, timeSetting } from "../setting-shapes.ts";

/** Settings shared by all protocols that include a failure detector. */
export const detectorSettings = {
  detector: {
    kind: "choice",
    choices: ["fixed-timeout", "nfd-s", "nfd-e", "phi-accrual"],
    default: "fixed-timeout",
    meaning:
      "when a silent node is suspected. fixed-timeout: a fixed time after its last heartbeat. nfd-s: a safety margin after its next heartbeat is due to be sent, which needs synchronized clocks. nfd-e: a safety margin after its next heartbeat is expected to arrive. phi-accrual: once the delay is improbably long",
    source: "Chen, Toueg, Aguilera 2002; Hayashibara et al. 2004",
  },
  margin: timeSetting(
    "for `nfd-s` and `nfd-e`: how late a heartbeat may be, relative to its send time or expected arrival; 0 means one heartbeat interval",
    "automatic",
  ),
  sampleWindow: countSetting(
    "number of recent heartbeats that `nfd-e` and `phi-accrual` base their estimates on; 0 means 32 for `nfd-e` and 1000 for `phi-accrual`, as in the original papers",
    "automatic",
  ),
  threshold: {
    dimension: "one",
    above: 0,
    max: 300,
    default: 8,
    tex: "\\Phi",
    meaning:
      "for `phi-accrual`: a node is suspected once φ = −log₁₀ P(the heartbeat arrives even later) exceeds this value",
    source: "Cassandra, phi_convict_threshold; Akka, failure-detector.threshold",
  },
  minDeviation: {
    dimension: "time",
    above: 0,
    default: 0.1,
    meaning: "for `phi-accrual`: lower bound on the estimated standard deviation of heartbeat intervals",
    source: "Akka, failure-detector.min-std-deviation",
  },
} as const;

/** The detector settings, plus the heartbeat interval and fixed timeout that the host protocol defines. */
export type DetectorSettings = ValuesOf<typeof detectorSettings> & {
  readonly heartbeatInterval: number;
  readonly detectionTimeout: number;
};

/**
 * Resolves the defaults of the detector settings. Settings that the chosen detector ignores are reset to 0. A
 * study that sweeps such a setting then sees that the setting has no effect, and rejects the sweep.
 */
export function deriveDetector<S extends DetectorSettings>(settings: S): S {
  const { detector, heartbeatInterval: interval } = settings;
  const isFixed = detector === "fixed-timeout";
  const isAccrual = detector === "phi-accrual";
  const usual = { "fixed-timeout": 0, "nfd-s": 0, "nfd-e": 32, "phi-accrual": 1000 }[detector];
  return {
    ...settings,
    detectionTimeout: isFixed ? settings.detectionTimeout || 2 * interval : 0,
    margin: isFixed || isAccrual ? 0 : settings.margin || interval,
    sampleWindow: usual === 0 ? 0 : settings.sampleWindow || usual,
    threshold: isAccrual ? settings.threshold : 0,
    minDeviation: isAccrual ? settings.minDeviation : 0,
  };
}

/** A sliding window of samples, with their mean and standard deviation. */
export class Samples {
  private readonly size: number;
  private readonly values: number[] = [];
  private next = 0;
  private sum = 0;
  private squares = 0;

  constructor(size: number) {
    this.size = size;
  }

  get isFull(): boolean {
    return this.values.length === this.size;
  }

  add(value: number): void {
    const old = this.isFull ? this.values[this.next] : 0;
    this.values[this.next] = value;
    this.next = (this.next + 1) % this.size;
    this.sum += value - old;
    this.squares += value * value - old * old;
  }

  get mean(): number {
    return this.sum / this.values.length;
  }

  get deviation(): number {
    return Math.sqrt(Math.max(0, this.squares / this.values.length - this.mean ** 2));
  }
}

/** The heartbeat history of one peer. */
export interface Watch {
  /** Highest sequence number received, or -1 before the first heartbeat. */
  newest: number;
  heardAt: number;
  /** The peer is trusted until this deadline. A newer heartbeat extends the deadline. */
  until: number;
  readonly samples: Samples;
}

/**
 * Creates a peer's initial state. The peer is not trusted before its first heartbeat (Chen et al., Fig. 6,
 * line 1).
 */
export const newWatch = ({ sampleWindow }: Pick<DetectorSettings, "sampleWindow">): Watch => ({
  newest: -1,
  heardAt: Number.NaN,
  until: Number.NEGATIVE_INFINITY,
  samples: new Samples(sampleWindow),
});

/**
 * Records a heartbeat that is newer than all previous ones, and updates the peer's deadline.
 *
 * @param sequence the heartbeat's send time, in intervals. For `nfd-s`, it counts from time 0 of the
 *   synchronized clock. For the other detectors, the origin is arbitrary.
 * @param now this node's clock, in seconds
 */
export function hear(watch: Watch, sequence: number, now: number, settings: DetectorSettings): void {
  const { heartbeatInterval: interval, margin } = settings;
  const { samples } = watch;
  const first = watch.newest < 0;
  const since = now - watch.heardAt;
  // A heartbeat that was sent early, as after a short first period, says nothing about the usual gap.
  const gaps = sequence - watch.newest < 1 - 1e-6 ? [] : [since];
  watch.newest = sequence;
  watch.heardAt = now;
  if (settings.detector === "fixed-timeout") watch.until = now + settings.detectionTimeout;
  else if (settings.detector === "nfd-s") watch.until = (sequence + 1) * interval + margin;
  else if (settings.detector === "nfd-e") {
    samples.add(now - sequence * interval);
    watch.until = samples.mean + (sequence + 1) * interval + margin;
  } else {
    // Like Akka, seed the sample window with two intervals, 25% below and 25% above the configured heartbeat
    // interval.
    for (const gap of first ? [0.75 * interval, 1.25 * interval] : gaps) samples.add(gap);
    const spread = Math.max(settings.minDeviation, samples.deviation);
    watch.until = now + samples.mean + spread * deviationsOf(settings.threshold);
  }
}

/** Returns the z-score that a normal variable exceeds with probability 10^−`threshold`. */
export const deviationsOf = (threshold: number): number => -normalQuantile(10 ** -threshold);
