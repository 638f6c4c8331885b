/** Spanner's commit wait: the latency that clock uncertainty adds to an externally consistent commit. */
import { distributionFrom } from "../../core/distributions.ts";
import { DomainError, show } from "../../core/errors.ts";
import { allFeaturesBut } from "../../core/spec/features.ts";
import { majority, type SystemSpec } from "../../core/spec/system.ts";
import { defineModel } from "../../formula/model.ts";

/**
 * Derives the model's inputs from a `commitWait` system. The first node is the leader, and the last is the
 * time server. Log replication overlaps the commit wait.
 */
function fromSystem({ protocol, settings, network, disk }: SystemSpec) {
  if (protocol !== "commit-wait")
    throw new DomainError(`commitWait: protocol must be commit-wait, got ${show(protocol)}`);
  const { oneWay, placement } = network;
  const meanDelay = (from: number, to: number): number =>
    distributionFrom(oneWay[placement[from]][placement[to]]).mean;
  const roundTrip = (other: number): number => meanDelay(0, other) + meanDelay(other, 0);
  const replicas = Number(settings.replicas);
  const others = Array.from({ length: replicas - 1 }, (_, i) => roundTrip(i + 1)).sort((a, b) => a - b);
  const write = disk === null ? 0 : distributionFrom(disk.fsync).mean;
  const logLatency = write + (others[majority(replicas) - 2] ?? 0);
  const swing = Number(settings.maxDrift) * Number(settings.pollInterval);
  const least = roundTrip(placement.length - 1) / 2 - Number(settings.leastDelay);
  const clock = settings.wait === true ? { uncertainty: least + swing / 2, swing } : { uncertainty: 0 };
  return { ...clock, logLatency, overlap: logLatency };
}

/** Returns E[(2ε − time)⁺], where ε is uniform on an interval of width `swing` centered on `mean`. */
function meanExcess(mean: number, swing: number, time: number): number {
  const excess = (uncertainty: number): number => Math.max(0, 2 * uncertainty - time);
  if (swing === 0) return excess(mean);
  return (excess(mean + swing / 2) ** 2 - excess(mean - swing / 2) ** 2) / (4 * swing);
}

const time = (tex: string, meaning: string) => ({ tex, dimension: "time", min: 0, meaning }) as const;

/**
 * Predicts Spanner's commit wait. The leader must wait for twice the clock uncertainty. Part of that wait
 * overlaps with log replication, so only the rest adds latency.
 *
 * @example
 * models.commitWait({ uncertainty: ms(4) }).commitWait; // => 0.008
 * models.commitWait({ uncertainty: ms(4), logLatency: ms(9), overlap: ms(3) }).commitLatency; // => 0.014
 */
export const commitWait = defineModel({
  id: "commitWait",
  title: "Commit wait (Spanner, TrueTime)",
  cites: ["Corbett et al. 2012, §4.1.2 and §4.2.1"],
  assumes: [
    "the leader timestamps a commit with the upper end of its uncertainty interval, and replies once that time has certainly passed",
    "the uncertainty is uniformly distributed between its minimum and maximum, as for a clock that drifts between polls",
  ],
  ignores: allFeaturesBut("disk", "unequal links"),
  inputs: {
    uncertainty: time("\\bar\\varepsilon", "mean uncertainty of the leader's clock"),
    swing: {
      ...time("\\Delta", "growth of the clock uncertainty between two polls of the time server"),
      default: 0,
    },
    logLatency: { ...time("L", "time to replicate the commit record"), default: 0 },
    overlap: {
      ...time("o", "part of the replication time that elapses after the timestamp is chosen"),
      default: 0,
    },
  },
  outputs: {
    commitWait: { ...time("w", "mean additional wait after the commit record is replicated") },
    commitLatency: { ...time("t", "mean time until the commit is acknowledged") },
  },
  functions: {
    meanExcess: {
      tex: "\\mathrm{E}\\,(2\\varepsilon - \\cdot)^+",
      arguments: ["time", "time", "time"],
      result: "time",
      meaning:
        "mean of max(0, 2ε − t) for a uniformly distributed uncertainty ε; the arguments are the mean of ε, the width of the range of ε, and t",
      compute: meanExcess,
    },
  },
  equations: [
    "commitWait = meanExcess(uncertainty, swing, overlap)",
    "commitLatency = logLatency + commitWait",
  ],
  reads: ["commit-wait"],
  fromSystem,
});
