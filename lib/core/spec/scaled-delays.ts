/** Scales the times of a system, and keeps the shapes of their distributions. */

import { scaledBy } from "../distributions/scaled.ts";
import { type DistributionSpec, distributionFrom } from "../distributions.ts";
import type { SystemSpec } from "./system.ts";

export const scaledSpec = (spec: DistributionSpec, factor: number): DistributionSpec =>
  factor === 1 ? spec : scaledBy(distributionFrom(spec), factor).spec;

/** Returns a system whose messages between machines take longer by a factor, apart from their time on the links. */
export function withScaledDelays(system: SystemSpec, factor: number): SystemSpec {
  const { network, cpu } = system;
  return {
    ...system,
    network: { ...network, oneWay: network.oneWay.map((row) => row.map((one) => scaledSpec(one, factor))) },
    cpu: { ...cpu, ...(cpu.delay && { delay: scaledSpec(cpu.delay, factor) }) },
  };
}
