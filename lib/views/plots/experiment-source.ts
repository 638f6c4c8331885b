/** Presents the results of elections, availability, storage, and queues to the charts, as one point each. */
import { unknownName } from "../../core/errors.ts";
import { quantileOfLabel } from "../../measure/metrics/metrics.ts";
import { TimeSample } from "../../results/time-sample.ts";
import type { Interval } from "../../statistics/interval.ts";
import type { Result } from "../common.ts";
import { type MetricTable, type PlotMetric, type PlotSource, plainMetric, plainSource } from "./source.ts";

/** The members of these results that are metrics. A result's first match is its main metric. */
const METRICS: MetricTable = {
  electionTime: ["election time", "time"],
  recovery: ["time from the election to the first commit", "time"],
  unavailability: ["unavailability", "one"],
  firstAnswer: ["time to the first reply", "time"],
  terms: ["terms per election", "one"],
  firstSplit: ["probability of a split vote", "one"],
  quorumUnavailability: ["fraction of time without a quorum", "one"],
  failoverUnavailability: ["fraction of time in failovers", "one"],
  failoverRate: ["failovers", "rate"],
  lossRate: ["data losses", "rate"],
  lossProbability: ["probability of data loss", "one"],
  firstLoss: ["time to the first loss", "time"],
  objectsPerLoss: ["objects per loss", "one"],
  exposure: ["objects one failure from loss", "one"],
  repairReads: ["repair reads", "rate"],
  recoveryTime: ["recovery time", "time"],
  responseTime: ["response time", "time"],
  waitingTime: ["waiting time", "time"],
  utilisation: ["utilization", "one"],
};

type Member = TimeSample | Interval | (() => Interval) | null;

/** Returns the source of a result, or undefined if the result has none of the known metrics. */
export function experimentSource(result: Result): PlotSource | undefined {
  const names = Object.keys(METRICS).filter((name) => name in result);
  if (names.length === 0) return undefined;
  const memberOf = (name: string): Member => Reflect.get(result, name);
  const metric = (where: string, key: string): PlotMetric => {
    const [name, statistic] = key.split(/\.(.*)/);
    const isSample = memberOf(name) instanceof TimeSample;
    const isKnown = statistic === undefined || (isSample && quantileOfLabel(statistic) !== undefined);
    if (!names.includes(name) || !isKnown) throw unknownName(where, "metric", key, names);
    const [title, dimension] = METRICS[name];
    const plain = plainMetric(key, title, isSample ? "time" : dimension);
    return statistic === undefined ? plain : { ...plain, statistic, title: `${statistic} ${title}` };
  };
  const estimate = (key: string): Interval | undefined => {
    const [name, statistic] = key.split(/\.(.*)/);
    const member = memberOf(name);
    if (member instanceof TimeSample)
      return statistic === undefined ? member.mean() : member.quantile(quantileOfLabel(statistic) as number);
    return typeof member === "function" ? member.call(result) : (member ?? undefined);
  };
  const runs = { code: "intervals", text: `95% confidence intervals over ${result.rows.length} runs` };
  const own = { mainMetric: names[0], metric, notes: () => [runs, ...result.assumptions] };
  return plainSource([{ point: {}, estimate, warnings: result.warnings }], METRICS, own);
}
