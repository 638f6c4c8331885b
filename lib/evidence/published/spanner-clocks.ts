/**
 * Spanner's TrueTime uncertainty and commit wait, derived from the paper's clock settings and log write
 * times.
 */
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
import { asPrinted, Cases, type ReproduceContext, type Reproduction } from "./case.ts";

/** Converts seconds to milliseconds and rounds away floating-point error. */
const inMs = (seconds: number): number => asPrinted(1000 * seconds, 9);

export const spannerTruetime: Reproduction = {
  table: "spanner_truetime",
  tried:
    "the amplitude of the sawtooth in clock uncertainty, the mean uncertainty, and the expected commit wait, computed with the analytical model",
  async run() {
    const cases = new Cases(this.table);
    const exact = cases.tolerance("exact for sawtooth");
    const value = (quantity: string): number =>
      Number(cases.table.rows.find((row) => String(row.quantity).startsWith(quantity))?.value);
    const clock = models.clockUncertainty({
      roundTrip: 2 * ms(value("communication delay base")),
      pollInterval: value("poll interval"),
      maxDrift: value("applied drift") * 1e-6,
    });
    const least = ms(value("communication delay base"));
    const amplitude = clock.uncertaintyMax - least;
    const wait = models.commitWait({ uncertainty: clock.uncertainty, swing: amplitude }).commitWait;
    const name = "polls every 30 s, drift 200 µs/s";
    cases.formula(name, "swing of the uncertainty, formula [ms]", value("sawtooth"), inMs(amplitude), exact);
    cases.formula(
      name,
      "mean uncertainty, formula [ms]",
      value("mean epsilon"),
      inMs(clock.uncertainty),
      exact,
    );
    cases.formula(name, "commit wait without a log, formula [ms]", value("commit wait"), inMs(wait), exact);
    return cases.list;
  },
};

/**
 * One-way network delay, from the paper. To derive the time of a log write, two such delays are first
 * subtracted from the published latency.
 */
const ONE_WAY = ms(1);
const TWO_LOGS_NOTE =
  "the tolerance is the paper's standard deviation. Every write goes to two logs (§2.1). The Paxos log is assumed to be written during the commit wait. The tablet log is assumed to take equally long and to be written after the wait, when the commit is applied (§4.2.1). This interpretation was adopted after an earlier interpretation disagreed with the paper: if both logs were written during the wait, a write with one replica would take 11.4 ms";
const build = systemBuilder(spanner);
const REPLICATIONS = 5;

/**
 * Returns the mean latency of uncontended writes in milliseconds, over ten minutes (twenty clock polls).
 *
 * @param write time of one log write; the Paxos log is simulated, and the tablet log is added after the
 *   commit wait
 */
function simulatedWrites(
  replicas: number,
  wait: boolean,
  write: number,
  context: ReproduceContext,
): Interval {
  // The last node is the client, and the second-to-last node is the time server.
  const network = networks.lan({ nodes: replicas + 2, oneWay: ONE_WAY });
  const system = build({ network, groups: 1, servers: replicas, replicas, wait, disk: disk.fsync(write) });
  const load = workload.poisson(10, { clients: `node ${replicas + 1}`, keys: 10_000 });
  const means = Array.from({ length: REPLICATIONS }, (_, i) => {
    context.signal.throwIfAborted();
    const { own } = simulateRun(protocolNamed("spanner"), system, load, {
      seed: context.seed + i,
      warmUp: 100,
      operations: 6000 * context.effort,
    });
    return 1000 * (own.commitTime + write);
  });
  return replicationInterval(means);
}

export const spannerMicrobench: Reproduction = {
  table: "spanner_microbench",
  tried:
    "write latency with commit wait, both modeled and simulated. The inputs are calibrated on the row with one replica and no commit wait. Throughput is omitted because the data file does not describe the hardware",
  async run(context) {
    const cases = new Cases(this.table);
    const [without, withWait] = ["1D", "1"].map((replicas) =>
      cases.table.rows.find((row) => String(row.replicas) === replicas),
    );
    const logLatency = ms(Number(without?.write_ms));
    const write = (logLatency - 2 * ONE_WAY) / 2;
    const clock = { uncertainty: ms(4), swing: ms(6) };
    const { commitLatency } = models.commitWait({ ...clock, logLatency, overlap: write });
    cases.formula(
      "1 replica",
      "commit latency, formula [ms]",
      Number(withWait?.write_ms),
      inMs(commitLatency),
      { absolute: Number(withWait?.write_sd) },
      TWO_LOGS_NOTE,
    );
    const measure = "commit latency, spanner simulated [ms]";
    const spread = (row: typeof without) => ({ absolute: Number(row?.write_sd) });
    const fitted = simulatedWrites(1, false, write, context);
    cases.calibrated("1 replica, no wait", measure, Number(without?.write_ms), fitted, spread(without));
    for (const replicas of [1, 3, 5]) {
      const row = cases.table.rows.find((one) => String(one.replicas) === String(replicas));
      const ours = simulatedWrites(replicas, true, write, context);
      const name = `${replicas} replica${replicas === 1 ? "" : "s"}`;
      cases.simulated(name, measure, Number(row?.write_ms), ours, spread(row), TWO_LOGS_NOTE);
      context.progress(replicas / 5);
    }
    return cases.list;
  },
};
