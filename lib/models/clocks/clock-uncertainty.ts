/** Uncertainty and error of a clock that periodically synchronizes with a time server. */
import { type Distribution, distributionFrom, shifted } from "../../core/distributions.ts";
import { DomainError, show } from "../../core/errors.ts";
import type { DelayFault, FaultSpec } from "../../core/spec/fault-types.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { defineModel } from "../../formula/model.ts";
import { meanBestRoundTrip, meanDistance, meanShortest } from "./exchange-distribution.ts";

/** Number of samples in NTP's clock filter (RFC 5905, §10). */
const NTP_FILTER_SAMPLES = 8;

const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

/**
 * Extracts the drift of each client clock and the extra delay of each link from a list of faults.
 *
 * @throws DomainError for any other kind of fault, and for a fault that does not last the whole run, because
 *   the model describes a steady state
 */
function permanentFaults(faults: readonly FaultSpec[], servers: number) {
  const drifts = new Map<number, number>();
  const delays: DelayFault[] = [];
  for (const spec of faults) {
    const { when } = spec;
    const lasts = when.times === "scheduled" && when.at === 0 && when.lasts === null;
    if (lasts && spec.fault === "clock" && Number(spec.node) >= servers)
      drifts.set(Number(spec.node), spec.drift);
    else if (
      lasts &&
      spec.fault === "delay" &&
      !("node" in spec) &&
      distributionFrom(spec.extra).variance === 0
    )
      delays.push(spec);
    else
      throw new DomainError(
        `clockUncertainty: faults must be client clock faults or constant delays that last the whole run, got ${show(spec.fault)}`,
      );
  }
  const longer = (from: number, to: number): number =>
    delays
      .filter(({ links }) => links === null || links.some((link) => link[0] === from && link[1] === to))
      .reduce((sum, { extra }) => sum + distributionFrom(extra).mean, 0);
  return { drifts, longer };
}

/** Returns the mean round-trip time of the sample that a client uses to set its clock. */
function roundTripOf(settings: SystemSpec["settings"], there: Distribution, back: Distribution): number {
  const { method, servers, maxDrift, pollInterval } = settings;
  if (method === "ntp")
    return meanBestRoundTrip(there, back, NTP_FILTER_SAMPLES, 2 * Number(maxDrift) * Number(pollInterval));
  // TrueTime intersects the time intervals that it gets from all servers. The uncertainty therefore depends
  // on the shortest delay to any server and the shortest delay back from any server.
  const serversPolled = method === "truetime" ? Number(servers) : 1;
  return meanShortest(there, serversPolled) + meanShortest(back, serversPolled);
}

/** Derives the model's inputs from a `clockSync` system. */
function fromSystem({ protocol, settings, network, faults = [] }: SystemSpec) {
  if (protocol !== "clock-sync")
    throw new DomainError(`clockUncertainty: protocol must be clock-sync, got ${show(protocol)}`);
  const [servers, pollInterval, maxDrift] = [settings.servers, settings.pollInterval, settings.maxDrift].map(
    Number,
  );
  const { drifts, longer } = permanentFaults(faults, servers);
  const { oneWay, placement } = network;
  const delayBetween = (from: number, to: number): Distribution =>
    shifted(distributionFrom(oneWay[placement[from]][placement[to]]), longer(from, to));
  const clients = placement.map((_, node) => node).slice(servers);
  // Cache the result, because many clients have the same delay distributions.
  const cache = new Map<string, number>();
  const roundTrips = clients.map((client) => {
    const there = delayBetween(client, client % servers);
    const back = delayBetween(client % servers, client);
    const pair = JSON.stringify([there.spec, back.spec]);
    const roundTrip = cache.get(pair) ?? roundTripOf(settings, there, back);
    cache.set(pair, roundTrip);
    return roundTrip;
  });
  const rates = clients.map((client) => drifts.get(client) ?? 0);
  return {
    roundTrip: mean(roundTrips),
    asymmetry: mean(
      clients.map(
        (node) => delayBetween(node, node % servers).mean - delayBetween(node % servers, node).mean,
      ),
    ),
    leastDelay: Number(settings.leastDelay),
    maxDrift,
    pollInterval,
    drift: (mean(rates) < 0 ? -1 : 1) * mean(rates.map(Math.abs)),
  };
}

const time = (tex: string, meaning: string) => ({ tex, dimension: "time", meaning }) as const;

/**
 * Predicts the uncertainty of a synchronized clock. The uncertainty follows a sawtooth. It is half a round
 * trip just after a poll of the time server, and then grows at the maximum drift rate until the next poll.
 *
 * @example
 * models.clockUncertainty({ roundTrip: ms(2), maxDrift: 200e-6, pollInterval: 30 }).uncertainty; // => 0.004
 * models.clockUncertainty({ roundTrip: ms(2), maxDrift: 200e-6, pollInterval: 30 }).uncertaintyMax; // => 0.007
 */
export const clockUncertainty = defineModel({
  id: "clockUncertainty",
  title: "Uncertainty of a synchronized clock",
  cites: ["Cristian 1989, §3", "RFC 5905, §8", "Corbett et al. 2012, §3"],
  assumes: [
    "every poll gets a reply, and the time servers have the true time",
    "the clock error is computed for constant delays, so jitter adds further error",
    "if a client polls several time servers, all of those servers are equally far from the client",
    "clocks with different drift rates are represented by their mean absolute drift",
  ],
  covers: ["jitter", "unequal links", "in-order links"],
  inputs: {
    roundTrip: {
      ...time(
        "D",
        "mean round-trip time of the sample used to set the clock, such as the best of eight in NTP",
      ),
      min: 0,
    },
    leastDelay: { ...time("d_{\\min}", "known minimum one-way delay"), min: 0, default: 0 },
    asymmetry: {
      ...time("a", "delay to the server minus delay from the server"),
      default: 0,
    },
    maxDrift: {
      tex: "\\rho",
      dimension: "one",
      min: 0,
      max: 0.5,
      default: 200e-6,
      meaning: "maximum drift rate that a node assumes",
    },
    drift: {
      tex: "r",
      dimension: "one",
      above: -1,
      default: 0,
      meaning: "actual drift rate of the clock",
    },
    pollInterval: { ...time("T", "polling interval"), above: 0, default: 30 },
  },
  outputs: {
    uncertainty: time("\\bar\\varepsilon", "mean half-width of the interval that contains the true time"),
    uncertaintyP99: time("\\varepsilon_{99}", "99th percentile of the uncertainty over time"),
    uncertaintyMax: time("\\varepsilon_{\\max}", "maximum uncertainty, reached just before the next poll"),
    skewBound: time(
      "s",
      "maximum skew between two clocks synchronized in this way, whose errors may be in opposite directions",
    ),
    clockError: time("e", "mean absolute difference between the clock and the true time"),
  },
  between: { least: time("\\varepsilon_0", "minimum uncertainty, just after a poll") },
  functions: {
    meanDistance: {
      tex: "\\mathrm{E}\\,|\\cdot|",
      arguments: ["time", "time"],
      result: "time",
      meaning: "mean of |x + y|, where y is uniform between 0 and the second argument",
      compute: meanDistance,
    },
  },
  equations: [
    "least = roundTrip / 2 - leastDelay",
    "uncertainty = least + maxDrift * pollInterval / 2",
    "uncertaintyP99 = least + 0.99 * maxDrift * pollInterval",
    "uncertaintyMax = least + maxDrift * pollInterval",
    "skewBound = 2 * uncertaintyMax",
    "clockError = meanDistance(asymmetry / 2, drift * pollInterval)",
  ],
  requires: ["2 * leastDelay <= roundTrip"],
  reads: ["clock-sync"],
  fromSystem,
});
