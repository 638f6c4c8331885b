/**
 * A disk with group commit: all records that are waiting when a write ends go into the next write together.
 *
 * This is a server with unlimited bulk service (Bailey 1954, "On queueing processes with bulk service", J.
 * Royal Stat. Soc. B 16(1)), where the write time S does not depend on the batch size. Let φ = E[e^(−λS)] be
 * the probability that nothing arrives during a write. A busy period then has a geometric number of writes
 * with mean 1/φ. By renewal reward, the disk is busy a fraction λE[S]/(λE[S] + φ) of the time. A record that
 * arrives while it is busy waits for the rest of the current write.
 */
import { type Distribution, exponential } from "../../core/distributions.ts";
import {
  type Atoms,
  addDelays,
  cachedDelay,
  constantDelay,
  cutDelay,
  mixDelays,
  residualDelay,
} from "./quorums/atoms.ts";

/** A node's disk, as the analytical models describe it. */
export interface ModelDisk {
  /** Duration of one synchronous write. */
  readonly fsync: Distribution;
  /** Write time per byte, in s/B. 0 means unlimited bandwidth. */
  readonly perByte: number;
  /** True if the disk has no group commit. Only message-flow models represent this. */
  readonly syncsEachRecord?: boolean;
}

/** Steady-state statistics of the time from submitting a record until it is durable. */
export interface GroupCommit {
  /**
   * Total time until a record is durable: the wait for the write in progress, plus the record's own write.
   */
  readonly delay: Atoms;
  readonly wait: Atoms;
  readonly write: Atoms;
  readonly busy: number;
  /** Mean number of records per write. */
  readonly batch: number;
  /**
   * Mean number of other records that share a write with a given record. These are the records that arrive
   * during the preceding write, which the given record waits for.
   */
  readonly companions: number;
}

/** Returns the Laplace transform E[e^(−λS)] of a discrete distribution. */
function laplaceTransform(law: Atoms, rate: number): number {
  let sum = 0;
  for (let i = 0; i < law.values.length; i++) sum += law.weights[i] * Math.exp(-rate * law.values[i]);
  return sum;
}

function shifted(law: Atoms, by: number): Atoms {
  return by === 0 ? law : addDelays(law, constantDelay(by, "disk"));
}

/**
 * Returns the mean and variance of the records per write, and the probability φ that none arrives during a write.
 *
 * A write takes S = F + eN, and the next one holds max(1, Poisson(λS)) records. That gives the first two moments of N in
 * terms of φ. For φ itself, N − 1 is taken to be negative binomial.
 *
 * @param each the time e per record
 */
function batchesOf(
  fsync: Distribution,
  rate: number,
  each: number,
): { mean: number; variance: number; idle: number } {
  const load = rate * each;
  const ofFsync = laplaceTransform(cutDelay(fsync, "disk"), rate);
  let mean = 1;
  let variance = 0;
  let idle = ofFsync * Math.exp(-load);
  for (let i = 0; i < 200 && each > 0; i++) {
    mean = Math.max(1, (rate * fsync.mean + idle) / (1 - load));
    const arrivals = rate * rate * (fsync.variance + fsync.mean * (fsync.mean + 2 * each * mean));
    variance = Math.max(0, (mean + arrivals) / (1 - load * load) - mean * mean);
    const spread = Math.max(1e-9, variance / (mean - 1) - 1) || 1e-9;
    const gap = -Math.expm1(-load);
    const next = ofFsync * Math.exp(-load - ((mean - 1) * Math.log1p(gap * spread)) / spread);
    if (!(Math.abs(next - idle) > 1e-12)) break;
    idle = (idle + next) / 2;
  }
  return { mean, variance, idle };
}

/**
 * Models group commit under Poisson arrivals of records.
 *
 * Exact if the write time does not depend on the batch size. With limited disk bandwidth, a record is more likely to
 * arrive during a long write, and then shares its own write with more records. This requires λ·bytes·perByte < 1.
 *
 * @param bytes mean size of a record
 */
export function groupCommit(disk: ModelDisk, rate: number, bytes: number): GroupCommit {
  const fsync = cutDelay(disk.fsync, "disk");
  const each = bytes * disk.perByte;
  const { mean: batch, variance, idle } = batchesOf(disk.fsync, rate, each);
  const alone = shifted(fsync, each);
  const mean = disk.fsync.mean + each * batch;
  const none = constantDelay(0, "diskWait");
  if (mean === 0) return { delay: alone, wait: none, write: alone, busy: 0, batch: 1, companions: 0 };
  const secondMoment = disk.fsync.variance + each * each * variance + mean * mean;
  const busy = (rate * mean) / (rate * mean + idle);
  const others = (rate * secondMoment) / mean;
  const shared = shifted(fsync, each * (1 + others));
  const key = `${each * batch} ${each * others} ${JSON.stringify(disk.fsync.spec)}`;
  const left = cachedDelay(`rest of write ${key}`, () =>
    residualDelay(
      shifted(fsync, each * batch + (each * each * variance) / mean),
      secondMoment / (2 * mean),
      "diskWait",
    ),
  );
  const queued = cachedDelay(`queued write ${key}`, () => addDelays(left, shared));
  return {
    delay: cachedDelay(`durable ${busy} ${key}`, () => mixDelays(alone, queued, busy)),
    wait: mixDelays(none, left, busy),
    write: each === 0 ? alone : shifted(fsync, each * (1 + busy * others)),
    busy,
    batch: rate * mean + idle,
    companions: busy * others,
  };
}

/**
 * Models a disk without group commit as an M/G/1 queue. The mean wait is that of Pollaczek and Khinchine, and a
 * record that waits is taken to wait for an exponential time. This requires a utilization below 1.
 *
 * @param bytes mean size of a record
 */
export function separateWrites(disk: ModelDisk, rate: number, bytes: number): GroupCommit {
  const write = shifted(cutDelay(disk.fsync, "disk"), bytes * disk.perByte);
  const mean = disk.fsync.mean + bytes * disk.perByte;
  const busy = rate * mean;
  const none = constantDelay(0, "diskWait");
  if (mean === 0) return { delay: write, wait: none, write, busy, batch: 1, companions: 0 };
  const ifBusy = (disk.fsync.variance + mean * mean) / (2 * mean * (1 - busy));
  const wait = mixDelays(none, cutDelay(exponential(ifBusy), "diskWait"), busy);
  return { delay: addDelays(wait, write), wait, write, busy, batch: 1, companions: 0 };
}
