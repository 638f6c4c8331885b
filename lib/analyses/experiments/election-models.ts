/** Compares simulated leader elections with the predictions of the analytical models. */
import { type Distribution, deterministic, distributionFrom, empirical } from "../../core/distributions.ts";
import { UsageError } from "../../core/errors.ts";
import { delayWithinSite, occupiedSites } from "../../core/spec/real-sites.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import type { ElectionInputs } from "../../models/consensus/elections/election-time-distribution.ts";
import { models } from "../../models/index.ts";
import { DEFAULT_LEVEL, type Interval } from "../../statistics/interval.ts";
import { relativeError } from "../../statistics/verdict.ts";
import type { ElectionResult } from "./elections.ts";

/** The simulated and predicted values of one election metric. Times are in seconds. */
export interface ElectionComparison {
  readonly measure:
    | "electionTime"
    | "electionQuantile"
    | "recovery"
    | "unavailability"
    | "terms"
    | "firstSplit";
  readonly simulated: Interval;
  readonly predicted: number;
  /** Whether the prediction lies within the simulation's confidence interval. */
  readonly inside: boolean;
  /** Relative error: (simulated − predicted) / predicted. */
  readonly error: number;
}

/**
 * Placeholder MTTF in seconds. `models.failover` requires one, but it does not affect the outputs used here.
 */
const YEAR = 365.25 * 86_400;

/**
 * Derives the inputs of `models.electionTime` and `electionTimeLaw` for a system whose leader has crashed.
 * @param system a cluster in a single site. Disk writes are represented by the mean fsync time.
 * @throws UsageError if the nodes span several sites, or if the protocol has no election timeout or heartbeat
 *   settings
 * @example
 * electionInputs(raft({ network: network.lan({ nodes: 5, rtt: ms(1) }) })).available; // => 4
 */
export function electionInputs(system: SystemSpec): ElectionInputs & { readonly available: number } {
  const { network, settings, disk } = system;
  const sites = occupiedSites(network);
  if (sites > 1)
    throw new UsageError(
      `electionInputs: all nodes must be in one site, got ${sites} sites; the model assumes the same latency distribution on every link`,
    );
  const time = (name: string): number => {
    const value = settings[name];
    if (typeof value !== "number")
      throw new UsageError(
        `electionInputs: the model needs the setting ${name}, which ${system.protocol} does not have`,
      );
    return value;
  };
  const tick = Number(settings.tick ?? 0);
  const write = disk === null ? 0 : distributionFrom(disk.fsync).mean;
  return {
    nodes: network.placement.length,
    available: network.placement.length - 1,
    // Timeouts are counted in ticks with a random phase, so they can fire up to one tick early.
    timeoutMin: time("electionTimeoutMin") - tick,
    timeoutMax: time("electionTimeoutMax") - tick,
    heartbeatInterval: time("heartbeatInterval"),
    latency: distributionFrom(delayWithinSite(network)),
    askWrite: write,
    voteWrite: write,
  };
}

/**
 * The round-trip distribution is approximated by summing all pairs of this many quantiles of the one-way
 * delay. The result is accurate to about 0.1%.
 */
const DELAY_QUANTILES = 60;

/** Returns the distribution of the sum of two independent one-way delays. */
function roundTripOf(oneWay: Distribution): Distribution {
  if (oneWay.variance === 0) return deterministic(2 * oneWay.mean);
  const parts = Array.from({ length: DELAY_QUANTILES }, (_, i) =>
    oneWay.quantile((i + 0.5) / DELAY_QUANTILES),
  );
  return empirical(parts.flatMap((there) => parts.map((back) => there + back)));
}

/**
 * Compares simulated elections with the predictions of `models.electionTime` and `models.failover`.
 * @param options.level confidence level of the intervals; defaults to 0.95. For many comparisons at once, see
 *   `simultaneousLevel`.
 * @param options.quantile the quantile of the election time to compare; defaults to 0.9
 * @param options.inputs overrides for model inputs that cannot be derived from the system, such as `eligible`
 *   and `available`
 * @throws UsageError in the same cases as `electionInputs`
 * @throws DomainError if the inputs are outside the model's domain
 * @example
 * compareElections(elections({ system: raft({ network: network.lan({ nodes: 3, rtt: ms(1) }) }), elections: 100, seed: 1 })).map(({ measure }) => measure).slice(0, 3); // => ["electionTime", "electionQuantile", "recovery"]
 */
export function compareElections(
  result: Pick<
    ElectionResult,
    "system" | "electionTime" | "recovery" | "unavailability" | "terms" | "firstSplit"
  >,
  options: {
    readonly level?: number;
    readonly quantile?: number;
    readonly inputs?: Partial<ElectionInputs>;
  } = {},
): ElectionComparison[] {
  const { level = DEFAULT_LEVEL, quantile = 0.9 } = options;
  const inputs = { ...electionInputs(result.system), ...options.inputs };
  const election = models.electionTime({ ...inputs, probability: quantile });
  const failover = models.failover({
    nodes: inputs.nodes,
    quorum: Number(result.system.settings.quorum ?? 0),
    election: election.electionTime,
    roundTrip: roundTripOf(inputs.latency),
    diskWrite: inputs.voteWrite ?? 0,
    mttf: YEAR,
  });
  const row = (
    measure: ElectionComparison["measure"],
    simulated: Interval,
    predicted: number,
  ): ElectionComparison => ({
    measure,
    simulated,
    predicted,
    inside: simulated.low <= predicted && predicted <= simulated.high,
    error: relativeError(simulated.mean, predicted),
  });
  return [
    row("electionTime", result.electionTime.mean(level), election.electionTime),
    row("electionQuantile", result.electionTime.quantile(quantile, level), election.electionQuantile),
    row("recovery", result.recovery.mean(level), failover.recovery),
    row("unavailability", result.unavailability.mean(level), failover.unavailable),
    row("terms", result.terms(level), election.expectedTerms),
    // Solve E[terms] = 1 + p₁/(1 − p) for p₁, where p₁ and p are the split-vote probabilities of the first
    // and of later terms.
    row("firstSplit", result.firstSplit(level), (election.expectedTerms - 1) * (1 - election.splitVote)),
  ];
}
