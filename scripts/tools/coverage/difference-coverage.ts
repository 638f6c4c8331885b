/**
 * Measures how often the confidence interval of a difference contains the true value. It runs `difference` once per seed,
 * with default settings, on pairs of queues whose response times are known.
 */
import { workload } from "../../../lib/core/spec/workloads.ts";
import { network } from "../../../lib/input/rtt/matrix.ts";
import { station } from "../../../lib/protocols/builders.ts";
import { study } from "../../../lib/study/study.ts";
import { countCovered, coverageCsv, type SeedOptions, studiesBySeed } from "./coverage-by-seed.ts";

/** A change to an M/M/1 queue with a mean service time of 1. */
interface Change {
  readonly change: string;
  readonly load: number;
  readonly statistic: "mean" | "p99";
  readonly settings: Readonly<Record<string, number>>;
  /** The exact statistic after the change. */
  readonly after: number;
}

/** The response time of an M/M/1 queue is exponential. */
const exactOf = (statistic: Change["statistic"], load: number, service = 1): number =>
  ((statistic === "mean" ? 1 : Math.log(100)) * service) / (1 - load * service);

const faster = (load: number, statistic: Change["statistic"]): Change => ({
  change: "20% less work",
  load,
  statistic,
  settings: { serviceTime: 0.8 },
  after: exactOf(statistic, load, 0.8),
});

export const CHANGES: readonly Change[] = [
  faster(0.5, "mean"),
  faster(0.5, "p99"),
  faster(0.8, "mean"),
  // Erlang's C formula for two servers, and the Pollaczek-Khinchine formula.
  { change: "two servers", load: 0.5, statistic: "mean", settings: { servers: 2 }, after: 16 / 15 },
  { change: "constant work", load: 0.5, statistic: "mean", settings: { serviceScv: 0 }, after: 1.5 },
];

/** Coverage results for one change. */
export interface DifferenceCoverage extends Pick<Change, "change" | "load" | "statistic"> {
  readonly truth: number;
  readonly intervals: number;
  readonly covered: number;
  readonly tooLow: number;
}

/** Measures the coverage of each change. After an abort, returns only the changes whose studies have all finished. */
export async function measureDifferenceCoverage(
  options: SeedOptions & { readonly on?: string | undefined },
  changes: readonly Change[] = CHANGES,
): Promise<DifferenceCoverage[]> {
  const { executor, signal, on } = options;
  const job = { signal, progress: false, workers: executor.workers, ...(on && { on }) };
  const intervalOf = async ({ load, statistic, settings }: Change, seed: number) => {
    const system = ({ isChanged }: { isChanged: boolean }) =>
      station({ network: network.lan({ nodes: 1, rtt: 0 }), serviceTime: 1, ...(isChanged && settings) });
    const queue = study({ name: "coverage", system, workload: workload.poisson(load) });
    const designs = { before: { isChanged: false }, after: { isChanged: true } };
    const measure = statistic === "mean" ? "commitLatency" : `commitLatency.${statistic}`;
    try {
      const { differences } = await queue.difference(designs, { ...job, seed, measure });
      return differences[0].difference;
    } catch (error) {
      if (signal.aborted) return null;
      throw error;
    }
  };
  const all = await studiesBySeed(changes, options, (one) => `${one.change} at load ${one.load}`, intervalOf);
  return all.map(([{ change, load, statistic, after }, studies]) => {
    const truth = after - exactOf(statistic, load);
    const given = studies.flatMap((one) => one ?? []);
    return { change, load, statistic, truth, ...countCovered(given, truth) };
  });
}

const MEANINGS: Readonly<Record<keyof DifferenceCoverage, string>> = {
  change: "change to the M/M/1 queue",
  load: "utilization before the change",
  statistic: "statistic of the response time",
  truth: "true difference, in mean service times",
  intervals: "number of studies, run with default settings, that produced a 95% confidence interval",
  covered: "number of confidence intervals that contain the true value",
  tooLow: "number of confidence intervals that lie entirely below the true value",
};

/** Formats the results as CSV. */
export const differenceCoverageTable = (rows: readonly DifferenceCoverage[]): string =>
  coverageCsv(rows, MEANINGS);
