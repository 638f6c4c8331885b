/**
 * The cost of distributed commits: Spanner's latency by number of participants, and Percolator's write
 * overhead.
 */
import { lognormal } from "../../core/distributions.ts";
import { normalQuantile } from "../../core/math/normal.ts";
import { disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { models } from "../../models/index.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { spanner } from "../../protocols/transactions/spanner/spanner.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import { Cases, type ReproduceContext, type Reproduction } from "./case.ts";

const TOLERANCE_NOTE =
  "the data file states no tolerance, so this comparison uses the 15% tolerance of a similar table, zookeeper_throughput";
const SERVERS = 75;
const SHARED_SERVERS_NOTE = `the difference is not explained. With more participants than the ${SERVERS} servers, some servers lead several groups of one transaction. However, a simulation that includes this effect gives 46 ms for 100 participants`;
const VARIANCE_NOTE =
  "the model assumes that a group's log write varies as much as a whole single-participant commit. The log write actually varies less, because it waits for only two of three disks. A simulation of those disks gives 30 ms for 10 participants and 34 ms for 25";
/** The round-trip time within a datacenter, for both the model and the simulation. */
const ROUND_TRIP = ms(1);
const borrowedTolerance = () => new Cases("zookeeper_throughput").tolerance("calibrate-then-predict 15%");

/** A lognormal distribution, given by its median and p99. */
interface Lognormal {
  readonly p50: number;
  readonly p99: number;
}

const Z99 = normalQuantile(0.99);

/** Returns the lognormal distribution with the given mean and p99. */
function fitLognormal(mean: number, p99: number): Lognormal {
  const sigma = Z99 - Math.sqrt(Z99 * Z99 - 2 * Math.log(p99 / mean));
  return { p50: mean * Math.exp((-sigma * sigma) / 2), p99 };
}

const quantileOf = ({ p50, p99 }: Lognormal, level: number): number =>
  p50 * (p99 / p50) ** (normalQuantile(level) / Z99);

/**
 * Infers the time of one log write from the latency of a single-participant commit. A commit makes two log
 * writes, and one of the two overlaps Spanner's commit wait.
 */
function writeOf(commitLatency: number): number {
  let write = 0;
  for (let i = 0; i < 50; i++) {
    const { commitWait } = models.commitWait({
      uncertainty: ms(4),
      swing: ms(6),
      logLatency: 0,
      overlap: write,
    });
    write = (commitLatency - ROUND_TRIP - commitWait) / 2;
  }
  return write;
}

/**
 * Returns the p99 of a sum: one sample of `one`, plus the maximum of `n` samples of `other`. Each term is
 * approximated by 1000 quantiles.
 */
function p99OfSum(one: Lognormal, other: Lognormal, n: number): number {
  if (n === 0) return one.p99;
  const levels = Array.from({ length: 1000 }, (_, i) => (i + 0.5) / 1000);
  const slowest = levels.map((level) => quantileOf(other, level ** (1 / n)));
  const sums = levels.flatMap((level) => slowest.map((time) => quantileOf(one, level) + time));
  return Float64Array.from(sums).sort((a, b) => a - b)[Math.floor(0.99 * sums.length)];
}

const SIMULATION_NOTE =
  "as in spanner_microbench, the tablet's log is written after the commit wait; disk write times were fitted to the single-participant row";
/** Maximum number of participants to simulate. Larger cases take minutes and add no information. */
const MAX_SIMULATED = 100;
const build = systemBuilder(spanner);

/**
 * Returns the mean commit latency of sequential transactions across three zones of 25 servers, in
 * milliseconds.
 *
 * @param logWrite distribution of the time of a log write
 * @param tablet mean time of the tablet's log write, which is added to the simulated time
 */
function simulatedCommits(
  participants: number,
  logWrite: Lognormal,
  tablet: number,
  context: ReproduceContext,
): Interval {
  const system = build({
    network: networks.lan({ nodes: SERVERS + 2, rtt: ROUND_TRIP }),
    servers: SERVERS,
    groups: participants,
    disk: disk.fsync(logWrite),
    // Use long timeouts, so that a slow disk never triggers an election.
    heartbeatInterval: 1,
    electionTimeoutMin: 5,
    rpcTimeout: 2,
  });
  const size = { keys: participants, transactionSize: participants };
  const load = workload.closed(1, { clients: `node ${SERVERS + 1}`, ...size });
  const means = Array.from({ length: 5 }, (_, i) => {
    context.signal.throwIfAborted();
    const operations = Math.ceil(2000 / (participants + 3)) * context.effort;
    const run = { seed: context.seed + i, warmUp: 5, operations };
    return 1000 * (simulateRun(protocolNamed("spanner"), system, load, run).own.commitTime + tablet);
  });
  return replicationInterval(means);
}

export const spanner2pcScaling: Reproduction = {
  table: "spanner_2pc_scaling",
  tried:
    "commit latency, modeled as the single-participant latency plus the slowest prepare of the other participants; cases with up to 100 participants are also simulated",
  async run(context) {
    const cases = new Cases(this.table);
    const tolerance = borrowedTolerance();
    const rows = cases.table.rows.map((row) => ({
      participants: Number(row.participants),
      mean: Number(row.mean_ms),
      p99: Number(row.p99_ms),
    }));
    const [one] = rows;
    const commitTime = fitLognormal(ms(one.mean), ms(one.p99));
    const share = writeOf(ms(one.mean)) / ms(one.mean);
    const write = { p50: share * commitTime.p50, p99: share * commitTime.p99 };
    for (const { participants, mean, p99 } of rows) {
      const others = participants - 1;
      const name = `participants ${participants}`;
      const compare = (statistic: string, published: number, seconds: number): void => {
        const measure = `${statistic} commit latency, formula [ms]`;
        const ours = 1000 * seconds;
        if (others === 0) cases.calibrated(name, measure, published, ours, tolerance);
        else {
          const note = participants > SERVERS ? SHARED_SERVERS_NOTE : `where it differs: ${VARIANCE_NOTE}`;
          cases.formula(name, measure, published, ours, tolerance, `${TOLERANCE_NOTE}; ${note}`);
        }
      };
      // The other participants prepare before the coordinator decides, and their votes take one message
      // delay.
      const voteDelay = others === 0 ? 0 : ROUND_TRIP / 2;
      const slowestPrepare =
        others === 0 ? 0 : models.fanOutLatency({ response: lognormal(write), servers: others }).responseTime;
      compare("mean", mean, ms(one.mean) + voteDelay + slowestPrepare);
      compare("p99", p99, voteDelay + p99OfSum(commitTime, write, others));
    }
    let scale = 0.5;
    const simulated = (participants: number): Interval =>
      simulatedCommits(
        participants,
        { p50: scale * commitTime.p50, p99: scale * commitTime.p99 },
        scale * ms(one.mean),
        context,
      );
    for (let i = 0; i < 4; i++) scale *= one.mean / simulated(1).mean;
    for (const { participants, mean } of rows) {
      if (participants > MAX_SIMULATED) continue;
      const ours = simulated(participants);
      const name = `participants ${participants}`;
      const measure = "mean commit latency, spanner simulated [ms]";
      if (participants === one.participants) cases.calibrated(name, measure, mean, ours, tolerance);
      else {
        const note = participants > SERVERS ? SHARED_SERVERS_NOTE : SIMULATION_NOTE;
        cases.simulated(name, measure, mean, ours, tolerance, `${TOLERANCE_NOTE}; ${note}`);
      }
      context.progress(participants / MAX_SIMULATED);
    }
    return cases.list;
  },
};

export const percolatorOverhead: Reproduction = {
  table: "percolator_overhead",
  tried:
    "write throughput, computed from the number of storage reads and writes per commit and from Bigtable's measured read and write rates",
  async run() {
    const cases = new Cases(this.table);
    const rowOf = (op: string) => cases.table.rows.find((row) => row.op === op);
    const [reads, writes] = ["read", "write"].map((op) => Number(rowOf(op)?.bigtable_per_s));
    const { storageReads, storageWrites } = models.commitRounds({
      protocol: "percolator",
      writes: 1,
      roundTrip: 0,
      writeTime: 0,
    });
    cases.formula(
      "transactions of one write",
      "transactions, formula [1/s]",
      Number(rowOf("write")?.percolator_per_s),
      1 / (storageReads / reads + storageWrites / writes),
      borrowedTolerance(),
      TOLERANCE_NOTE,
    );
    return cases.list;
  },
};
