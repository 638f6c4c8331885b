/** Reads the course of each latency, metric, and quantity from a point's runs, in one form. */
import { average } from "../../core/math/sum.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { type Dimension, formatQuantity } from "../../core/units.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { measuresUnder } from "../../simulation/deployment.ts";
import { kindOf } from "../../simulation/processes/holds.ts";
import type { QuantityInfo } from "../../simulation/processes/model.ts";
import { profileOf } from "../../simulation/profile.ts";
import { MIN_POOL } from "../../simulation/timed/load-watch.ts";
import type { MomentsData } from "../../statistics/moments.ts";
import { sampleOf } from "../estimation/estimates.ts";
import { quantitiesOf } from "../estimation/quantity-runs.ts";
import type { RunSummary } from "../estimation/task.ts";
import { metricInfo } from "../metrics/metrics.ts";
import { canGrow } from "../metrics/own-metrics.ts";
import type { Runs } from "./state.ts";
import { type Parts, type Trend, trendOf } from "./trend.ts";

export interface Series extends Trend {
  readonly name: string;
  readonly title: string;
  readonly dimension: Dimension;
  readonly isRequested: boolean;
  /** The samples of each run that has some, and the mean of their means. */
  readonly samples: readonly MomentsData[];
  readonly mean: number;
  /** The mean if each sample is weighted by its value. It is the size of the samples that decide the plain mean. */
  readonly decisive: number;
}

function seriesOf(
  runs: Runs,
  name: string,
  parts: Parts,
  { title, dimension }: Pick<Series, "title" | "dimension">,
): Series {
  const samples = runs.summaries
    .flatMap((run) => sampleOf(run, name)?.moments ?? [])
    .filter(({ count }) => count > 0);
  const mean = average(samples.map((one) => one.mean));
  const decisive = average(samples.map((one) => one.mean ** 2 + one.m2 / one.count)) / mean;
  const isRequested = runs.measures.some(({ measure }) => measure === name);
  return { ...trendOf(parts, runs.level), name, title, dimension, isRequested, samples, mean, decisive };
}

/** Reads the parts of each run. With batches, each one of the first half and its partner in the second stand for a run. */
export function partsIn(
  { summaries, wholes }: Runs,
  of: (run: RunSummary) => readonly number[] | null | undefined,
): Parts {
  const own = (run: RunSummary): readonly number[] => of(run) ?? [];
  if (wholes === undefined) return summaries.map(own);
  return wholes.flatMap(({ batches = [] }) => {
    const means = batches.map((one) => average(own(one)));
    return means.slice(-(means.length >> 1)).map((later, i) => [means[i], later]);
  });
}

/** Orders requests by their sending unless some are missing. In the order of completion, the slow ones come last. */
const eighthsOf = ({ load, cut, eighths }: RunSummary): RunSummary["eighths"] =>
  !cut && load?.byArrival.lost.every((lost) => lost < 1) ? load.byArrival.latency : eighths;

export const latencyOf = (runs: Runs): Series =>
  seriesOf(runs, "clientLatency", partsIn(runs, eighthsOf), { title: "latency", dimension: "time" });

/** A metric that a protocol observes, such as a consumer's lag. */
export interface Observed extends Series {
  /** The number of its measurements in progress during a run, and the mean number at a run's end. */
  readonly open: Trend;
  readonly pending: number;
}

export function observedIn(runs: Runs): Observed[] {
  const { system, summaries, level } = runs;
  return Object.entries(measuresUnder(protocolNamed(system.protocol), system.settings))
    .filter(([name, { isObserved }]) => isObserved && !summaries[0]?.quantities?.[name])
    .map(([name, info]) => ({
      ...seriesOf(
        runs,
        name,
        partsIn(runs, (run) => run.quarters?.[name]),
        info,
      ),
      open: trendOf(
        partsIn(runs, (run) => run.load?.open[name]),
        level,
      ),
      pending: average(summaries.map((run) => run.unfinished[name] ?? 0)),
    }));
}

/** A quantity of processes. One that grows need not mean that the system is overloaded. */
export interface Reported extends Series, Omit<QuantityInfo, "dimension"> {
  readonly canGrow: boolean;
  /** Whether it describes one of many like resources, of which some grow by chance. */
  readonly isOfPool: boolean;
  /** The mean of a level's maximum in each run. NaN for other quantities. */
  readonly peak?: number;
}

export function reportedIn(runs: Runs): Reported[] {
  const infos = quantitiesOf(runs.summaries);
  const kinds = Map.groupBy(
    Object.keys(infos).filter((name) => infos[name].isAutomatic && !infos[name].part),
    kindOf,
  );
  // Quarters show the step of a fault. But they end with the slowest requests, because a run awaits those.
  const isFiner = !hasClients(runs.workload) || runs.system.faults?.length;
  return Object.entries(infos).map(([name, info]) => {
    const key = isFiner && runs.summaries.every(({ quarters }) => quarters?.[name]) ? "quarters" : "drifts";
    return {
      ...profileOf(protocolNamed(runs.system.protocol)).quantities[name],
      ...info,
      ...seriesOf(
        runs,
        name,
        partsIn(runs, (run) => run[key]?.[name]),
        metricInfo(name, [runs.system.protocol]),
      ),
      canGrow: canGrow(name, info),
      peak: average(runs.summaries.map(({ own }) => own[`${name}.max`])),
      isOfPool: Number(kinds.get(kindOf(name))?.length) >= MIN_POOL,
    };
  });
}

export function trendText({ title, dimension, first, second }: Series, verb: string): string {
  const [from, to] = [first, second].map((value) => formatQuantity(value, dimension));
  return `the ${title} ${verb} from ${from} in the first half of a run to ${to} in the second`;
}
