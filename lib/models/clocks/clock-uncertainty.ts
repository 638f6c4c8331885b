/** Uncertainty and error of a clock that periodically synchronizes with a time server. */
import { type Distribution, distributionFrom, shifted } from "../../core/distributions.ts";
import { DomainError, show } from "../../core/errors.ts";
import type { DelayFault, FaultSpec } from "../../core/fault-types.ts";
import { allFeaturesBut } from "../../core/features.ts";
import type { SystemSpec } from "../../core/system.ts";
import { defineModel } from "../../formula/model.ts";
import { meanBestRoundTrip, meanDistance, meanShortest } from "./exchange-law.ts";

/** Number of samples in NTP's clock filter (RFC 5905, §10). */
const STAGES = 8;

const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

/**
 * Extracts the drift of each client clock and the extra delay of each link from a list of faults.
 *
 * @throws DomainError for any other fault, or one that does not last the whole run, since the model describes
 *   a steady state
 */
function lastingFaults(faults: readonly FaultSpec[], servers: number) {
  const drifts = new Map<number, number>();
  const delays: DelayFault[] = [];
  for (const spec of faults) {
    const { when } = spec;
    const lasts = when.times === "scheduled" && when.at === 0 && when.lasts === null;
    if (lasts && spec.fault === "clock" && Number(spec.node) >= servers)
      drifts.set(Number(spec.node), spec.drift);
    else if (lasts && spec.fault === "delay" && distributionFrom(spec.extra).variance === 0)
      delays.push(spec);
    else
      throw new DomainError(
        `clockUncertainty: faults must be clients' clocks and even delays, from 0 s to the end, got ${show(spec.fault)}`,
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
    return meanBestRoundTrip(there, back, STAGES, 2 * Number(maxDrift) * Number(pollInterval));
  // TrueTime intersects the intervals from all servers, so the shortest delay in each direction sets the
  // bound.
  const asked = method === "truetime" ? Number(servers) : 1;
  return meanShortest(there, asked) + meanShortest(back, asked);
}

/** Derives the model's inputs from a `clockSync` system. */
function fromSystem({ protocol, settings, network, faults = [] }: SystemSpec) {
  if (protocol !== "clock-sync")
    throw new DomainError(`clockUncertainty: protocol must be clock-sync, got ${show(protocol)}`);
  const [servers, pollInterval, maxDrift] = [settings.servers, settings.pollInterval, settings.maxDrift].map(
    Number,
  );
  const { drifts, longer } = lastingFaults(faults, servers);
  const { oneWay, placement } = network;
  const way = (from: number, to: number): Distribution =>
    shifted(distributionFrom(oneWay[placement[from]][placement[to]]), longer(from, to));
  const clients = placement.map((_, node) => node).slice(servers);
  // Cache the result, because many clients have the same delay distributions.
  const known = new Map<string, number>();
  const roundTrips = clients.map((client) => {
    const [there, back] = [way(client, client % servers), way(client % servers, client)];
    const pair = JSON.stringify([there.spec, back.spec]);
    const roundTrip = known.get(pair) ?? roundTripOf(settings, there, back);
    known.set(pair, roundTrip);
    return roundTrip;
  });
  const rates = clients.map((client) => drifts.get(client) ?? 0);
  return {
    roundTrip: mean(roundTrips),
    asymmetry: mean(clients.map((node) => way(node, node % servers).mean - way(node % servers, node).mean)),
    leastDelay: Number(settings.leastDelay),
    maxDrift,
    pollInterval,
    drift: (mean(rates) < 0 ? -1 : 1) * mean(rates.map(Math.abs)),
  };
}

const time = (tex: string, meaning: string) => ({ tex, dimension: "time", meaning }) as const;

/**
 * Predicts the uncertainty of a synchronized clock. It follows a sawtooth that starts at half a round trip
 * after each poll and grows at the maximum drift rate until the next.
 *
 * @example
 * models.clockUncertainty({ roundTrip: ms(2), maxDrift: 200e-6, pollInterval: 30 }).uncertainty; // => 0.004
 * models.clockUncertainty({ roundTrip: ms(2), maxDrift: 200e-6, pollInterval: 30 }).uncertaintyMax; // => 0.007
 */
export const clockUncertainty = defineModel({
  id: "clockUncertainty",
  title: "Uncertainty of a synchronised clock",
  cites: ["Cristian 1989, §3", "RFC 5905, §8", "Corbett et al. 2012, §3"],
  assumes: [
    "every question is answered, and servers show the true time",
    "the error of the clock is that of even delays; such as vary add theirs",
    "where several servers are asked, they are equally far away",
    "clocks that drift differently count with the mean size of their drift",
  ],
  ignores: allFeaturesBut("jitter", "unequal links", "in-order links"),
  inputs: {
    roundTrip: {
      ...time("D", "mean round trip of the exchange that the clock goes by: the best of eight, say"),
      min: 0,
    },
    leastDelay: { ...time("d_{\\min}", "what a message takes at the least, one way"), min: 0, default: 0 },
    asymmetry: {
      ...time("a", "by how much the way to the server takes longer than the way back"),
      default: 0,
    },
    maxDrift: {
      tex: "\\rho",
      dimension: "one",
      min: 0,
      max: 0.5,
      default: 200e-6,
      meaning: "the worst drift that a node reckons with",
    },
    drift: {
      tex: "r",
      dimension: "one",
      above: -1,
      default: 0,
      meaning: "the drift that its clock has",
    },
    pollInterval: { ...time("T", "time between exchanges"), above: 0, default: 30 },
  },
  outputs: {
    uncertainty: time("\\bar\\varepsilon", "mean half width of the interval that holds the true time"),
    uncertaintyP99: time("\\varepsilon_{99}", "half width that it has for 99 of 100 moments"),
    uncertaintyMax: time("\\varepsilon_{\\max}", "half width just before the next exchange"),
    skewBound: time("s", "how far apart two such clocks can be: each may be wrong the other way"),
    clockError: time("e", "mean distance of the clock from the true time"),
  },
  between: { least: time("\\varepsilon_0", "half width just after an exchange") },
  functions: {
    meanDistance: {
      tex: "\\mathrm{E}\\,|\\cdot|",
      arguments: ["time", "time"],
      result: "time",
      meaning: "mean of |x + y| with y spread evenly from 0 to the second",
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
