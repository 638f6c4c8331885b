/** Bounds the cycle of closed-loop users who share the fsyncs of a log. */

import { distributionFrom } from "../../core/distributions.ts";
import { sum } from "../../core/math/sum.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { traitsOf } from "../../protocols/declarations.ts";

/** Number of quantiles that represent a random delay. */
const LEVELS = 200;

/** Whether every request of several closed-loop users writes to the same disks, with group commit. */
export function sharesWrites(system: SystemSpec, { arrivals, reads }: WorkloadSpec): boolean {
  const { copies, shards = 1 } = traitsOf(system);
  const servers = Number(system.settings.servers ?? system.network.placement.length - 1);
  const isOneLog = shards === 1 && copies !== undefined && copies >= servers;
  const hasUsers = arrivals.process === "closed" && arrivals.clients > 1;
  return hasUsers && reads === 0 && isOneLog && system.disk !== null && system.disk.groupCommit !== false;
}

/**
 * Returns the shortest mean time between two requests of a user.
 *
 * The users form groups that keep the disk busy. A group returns just after the next fsync has begun, so its cycle is a
 * whole number of fsyncs. At each later disk on the path, one request of a group starts an fsync, and the others wait
 * for the next one.
 *
 * @param cycle the think time plus the latency of an idle system
 * @param writing the part of that latency that the disks cause
 */
export function cycleWithSharedWrites(
  { disk, cpu }: SystemSpec,
  { arrivals }: WorkloadSpec,
  cycle: number,
  writing: number,
): number {
  if (disk === null || arrivals.process !== "closed") return cycle;
  const [fsync, think] = [disk.fsync, arrivals.think].map(distributionFrom);
  const disks = Math.round(writing / fsync.mean);
  const turns = Math.ceil(cycle / fsync.mean);
  // Over a longer absence, random times break up the groups.
  const staysTogether = turns <= disks + 1 || fsync.variance + think.variance === 0;
  if (!(disks > 0) || !staysTogether || arrivals.clients < turns) return cycle;
  const delay = cpu.requestDelay && distributionFrom(cpu.requestDelay);
  // A random delay in software makes some users miss an fsync, and spreads a group over the later disks.
  if (delay !== undefined && delay.variance > 0) {
    const turnsAt = (level: number): number =>
      Math.ceil((cycle + delay.quantile(level) - delay.mean) / fsync.mean);
    return (sum(Array.from({ length: LEVELS }, (_, i) => turnsAt((i + 0.5) / LEVELS))) / LEVELS) * fsync.mean;
  }
  const waiting = Math.max(0, 1 - (turns + disks - 1) / arrivals.clients);
  return (turns + (disks - 1) * waiting) * fsync.mean;
}
