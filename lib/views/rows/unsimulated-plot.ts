import type { Chart } from "../../charts/chart.ts";
import { carry } from "../../core/cell-units.ts";
import { modelLabel } from "../../measure/comparison/model-names.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { SweepPlotOptions } from "../plots/sweep-options.ts";
import { studyMetric } from "../study-metric.ts";
import { comparedMeasurements } from "../tables/table-lines.ts";
import { plot } from "./plot.ts";

/** Charts the measurements of one metric with the models' values, for a result that has no simulated points. */
export function unsimulatedPlot(result: ResultData, { y, ...options }: SweepPlotOptions = {}): Chart {
  const all = comparedMeasurements(result);
  const [name = all[0].metric] = [y ?? []].flat();
  const { key, title, dimension } = studyMetric("study: plot", name, []);
  const labels = new Map(
    result.study.compared.map(({ model, protocols }) => [model.id, protocols ? "model" : modelLabel(model)]),
  );
  const rows = all
    .filter(({ metric }) => metric === key)
    .flatMap(({ point, label, mean, predictions }) => [
      { ...point, source: label, value: mean },
      ...predictions.map(({ model, prediction }) => ({
        ...point,
        source: labels.get(model),
        value: prediction,
      })),
    ]);
  for (const row of rows)
    for (const setting of Object.keys(all[0].point))
      carry(row, setting, { dimension: result.study.unitOf(setting) });
  return plot(rows, {
    y: "value",
    series: "source",
    yLabel: title,
    yDimension: dimension,
    ...options,
  });
}
