/** Builds the network of a run from the system spec. */
import { type DistributionSpec, distributionFrom } from "../../../core/distributions.ts";
import type { RandomStreams } from "../../../core/random/random.ts";
import type { SystemSpec } from "../../../core/spec/system.ts";
import type { EngineOptions } from "../../engine-options.ts";
import type { Clients } from "../clients/clients.ts";
import { Network } from "./network.ts";
import { PairNetwork } from "./pair-network.ts";

/**
 * Returns whether every node's sends occur in time order. This holds if nodes have a single core, sending
 * costs no CPU time, and there are no faults.
 */
const sendsInTimeOrder = (
  { cpu, machines, faults = [] }: SystemSpec,
  { queuedCpu }: EngineOptions,
): boolean =>
  cpu.cores === 1 &&
  machines === undefined &&
  !queuedCpu &&
  cpu.perByte === 0 &&
  isZero(cpu.send) &&
  faults.length === 0;

const isZero = (time: DistributionSpec): boolean => time.distribution === "deterministic" && time.value === 0;

/**
 * Returns the extra delay that software adds to each message, or null if there is none. This delay occupies
 * neither the CPU nor the link.
 */
const softwareDelay = (
  { cpu }: SystemSpec,
  streams: RandomStreams,
): ConstructorParameters<typeof Network>[3] =>
  cpu.delay === undefined ? null : { time: distributionFrom(cpu.delay), random: streams.stream("software") };

export function networkOf(
  system: SystemSpec,
  clients: Clients | null,
  streams: RandomStreams,
  options: EngineOptions,
): Network {
  const { network } = system;
  const places = clients?.places ?? [];
  const given: ConstructorParameters<typeof Network> = [
    network,
    places.map((place) => place.site),
    streams.stream("links"),
    softwareDelay(system, streams),
    sendsInTimeOrder(system, options),
    system.machines,
  ];
  const built = network.pairDelays
    ? new PairNetwork(network.pairDelays.source, places, given)
    : new Network(...given);
  if (built.continuous !== null && clients?.source.arrivals === null) built.continuous.users = clients;
  return built;
}
