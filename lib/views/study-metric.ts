/** Describes a study's metric for a chart or a table. */
import {
  hasQuantiles,
  isBusyShare,
  isCountedShare,
  meanTitle,
  metricInfo,
  metricTitle,
  protocolsOf,
  readMetric,
  referenceText,
} from "../measure/metrics/metrics.ts";
import { ownProtocol } from "../protocols/registry.ts";
import type { StudyRow } from "../results/row.ts";
import type { PlotMetric } from "./plots/source.ts";

export function studyMetric(where: string, name: string, rows: readonly StudyRow[]): PlotMetric {
  const reference = readMetric(where, name);
  const protocols = protocolsOf(rows);
  const { statistic } = reference;
  const quantity = metricTitle(reference.measure, protocols);
  const isPlain = statistic === "mean" && !hasQuantiles(reference.measure);
  return {
    key: referenceText(reference),
    title: isPlain
      ? meanTitle(reference.measure, protocols)
      : `${statistic === "p50" ? "median" : statistic} ${quantity}`,
    quantity,
    statistic,
    dimension: metricInfo(reference.measure, protocols).dimension,
    isShare: isCountedShare(reference.measure, protocols),
    isUtilization: isBusyShare(reference.measure, protocols),
    ...(protocols.some((one) => ownProtocol(one)?.protocol.measures?.[reference.measure]) && {
      label: quantity,
    }),
  };
}
