/** A lower bound on the utilization of a leader's pipeline slots. */
import { distributionFrom, meanOf } from "../../core/distributions.ts";
import type { NetworkSpec, SystemSpec } from "../../core/spec/system.ts";
import type { Demand, OfferedLoad } from "../../simulation/capacity.ts";

type PipelineSettings = Readonly<Record<"pipeline" | "batchMax" | "quorum" | "initialLeader", number>>;

/** Returns the demand on a limited pipeline. A full batch holds its slot until a quorum has stored it. */
export function pipelineDemand(
  { pipeline, batchMax, quorum, initialLeader }: PipelineSettings,
  { rate, reads }: OfferedLoad,
  { network, disk, machines, faults = [] }: SystemSpec,
): Demand[] {
  if (pipeline === 0 || quorum < 2) return [];
  const fsync = disk === null || machines !== undefined ? 0 : meanOf(disk.fsync);
  const seconds = roundTrips(network, Math.max(0, initialLeader))[quorum - 2] + fsync;
  // A quorum of random times can be faster than their means, and another leader can be nearer to its quorum.
  const times = [...network.oneWay.flat(), ...(disk === null ? [] : [disk.fsync])];
  const isRandom = times.some((time) => distributionFrom(time).variance > 0);
  return [
    {
      resource: "leader's pipeline",
      utilization: (rate * (1 - reads) * seconds) / (pipeline * batchMax),
      isConstant: true,
      isUnsampled: true,
      isEstimate: isRandom || initialLeader < 0 || faults.length > 0,
    },
  ];
}

/** Returns the mean round-trip times from a node to all others, in ascending order. */
function roundTrips({ oneWay, placement }: NetworkSpec, node: number): number[] {
  const home = placement[node];
  const bySite = oneWay.map((row, site) => meanOf(row[home]) + meanOf(oneWay[home][site]));
  return placement.flatMap((site, peer) => (peer === node ? [] : bySite[site])).sort((a, b) => a - b);
}
