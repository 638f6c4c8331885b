/** Converts a result's rows, models, and measurements into the lines of a chart. */
import { type EstimatePoint, hasPrediction, type SeriesInput } from "../../charts/figures/series-input.ts";
import type { CompareSpec } from "../comparison/comparison.ts";
import { sharesText } from "../estimation/requests.ts";
import { LATENCY_NAMES, type MeasureReference, referenceText } from "../metrics/metrics.ts";
import { type PointShape, type PointValue, pointKey } from "../planning/points.ts";
import type { Measurement } from "../results/measurements.ts";
import type { ResultData } from "../results/result-data.ts";
import type { StudyRow } from "../results/row.ts";
import { simulatedAt, simulatedOrTransient } from "../tables/estimate-tables.ts";
import { pointLabel, valueLabel } from "./figure-text.ts";
import { curveOf, modelSamples, type Sample, sweptSamples } from "./model-curve.ts";

/** The contents of a chart of a result. */
export interface LineRequest {
  readonly rows: readonly StudyRow[];
  readonly measurements: readonly Measurement[];
  readonly x: string;
  readonly log: boolean;
  /** The values of a non-numeric x parameter. A point's position is the index of its value. */
  readonly names: readonly PointValue[] | null;
  readonly series: string | null;
  readonly references: readonly MeasureReference[];
  readonly models: boolean;
  readonly transient: boolean;
}

/** A model's line for one series and one statistic. */
export interface Curve extends ReturnType<typeof curveOf> {
  readonly spec: CompareSpec;
  /** The label of the series, such as `n = 3`. */
  readonly label: string;
  readonly reference: MeasureReference;
}

const positionOf = (point: PointShape, { x, names }: LineRequest): number =>
  names === null ? (point[x] as number) : names.indexOf(point[x]);

/**
 * Returns the lines of a chart, and the model curves among them. A line holds the simulated values, the
 * measurements, and one model. Further models and experiments get lines of their own.
 */
export function linesOf(result: ResultData, request: LineRequest): { lines: SeriesInput[]; curves: Curve[] } {
  const { rows, measurements, series, references } = request;
  const seriesOf = ({ point }: { point: PointShape }): PointValue => (series === null ? "" : point[series]);
  const groups = [...new Set([...rows, ...measurements].map(seriesOf))].map((value) => {
    const name = series === null ? "" : valueLabel(result.study, series, value);
    const label = series === null ? "" : pointLabel(result.study, { [series]: value }, [series]);
    const own = {
      ...request,
      rows: rows.filter((row) => seriesOf(row) === value),
      measurements: measurements.filter((one) => seriesOf(one) === value),
    };
    return { name, own, curves: curvesOf(result, label, own) };
  });
  const curves = groups.flatMap((group) => group.curves);
  // If each series or category has its own model, the legend has one "model" key, and the caption names them.
  const compete = (a: Curve, b: Curve): boolean =>
    a.spec !== b.spec && (request.names === null || a.model.some(({ x }) => b.model.some((p) => p.x === x)));
  const areRivals = groups.some(({ curves }) => curves.some((a) => curves.some((b) => compete(a, b))));
  const primary = result.study.compared.find((spec) => curves.some((curve) => curve.spec === spec));
  const lines = groups.flatMap(({ name, own, curves }) =>
    references.flatMap((reference): SeriesInput[] => {
      const measure = references.length > 1 ? reference.statistic : "";
      const further = (text: string) => ({ series: name, measure: `${measure} ${text}`.trim() });
      const models = curves.filter((curve) => curve.reference === reference);
      const main = models.filter(({ spec }) => !areRivals || spec === primary);
      const first = main.at(0);
      const model = main.flatMap((one) => one.model).sort((a, b) => a.x - b.x);
      const [experiment, ...experiments] = experimentsOf(own, reference);
      return [
        {
          series: name,
          measure,
          simulated: simulatedPoints(own, reference),
          ...experiment,
          ...(first === undefined ? {} : { model, modelGaps: first.modelGaps }),
          ...(first === undefined || !areRivals ? {} : { modelName: first.spec.model.title }),
        },
        ...models
          .filter((curve) => !main.includes(curve))
          .map(({ spec, model, modelGaps }) => ({ ...further(titleAmong(spec, curves)), model, modelGaps })),
        ...experiments.map((one) => ({ ...further(one.measuredName), ...one })),
      ];
    }),
  );
  const hasPoints = ({ simulated, measured, model }: SeriesInput): boolean =>
    [simulated, measured, model].some((points) => points !== undefined && points.length > 0);
  const labeled = groups.flatMap(({ curves }) =>
    areRivals || curves.every(({ spec }) => spec === curves[0].spec)
      ? curves
      : curves.flatMap((curve) => byCategory(result, request, curve)),
  );
  return { lines: lines.filter(hasPoints), curves: labeled.filter(hasPrediction) };
}

/** Splits a model's marks in a dot plot, so that each is labeled with its category. */
function byCategory({ study }: ResultData, { x, names }: LineRequest, curve: Curve): Curve[] {
  return curve.model.map((point) => {
    const category = pointLabel(study, { [x]: names?.[point.x] ?? point.x }, [x]);
    return { ...curve, model: [point], label: [category, curve.label].filter(Boolean).join(", ") };
  });
}

/** Returns a model's title, which is numbered if another model in the chart has the same title. */
export function titleAmong(spec: CompareSpec, curves: readonly Curve[]): string {
  const { title } = spec.model;
  const alike = [...new Set(curves.map((curve) => curve.spec))].filter(({ model }) => model.title === title);
  return alike.length > 1 ? `${title} (${alike.indexOf(spec) + 1})` : title;
}

function curvesOf(result: ResultData, label: string, request: LineRequest): Curve[] {
  const { rows, x: name, log, names } = request;
  if (!request.models || rows.length === 0) return [];
  const reach = request.measurements.map(({ point }) => positionOf(point, request));
  return result.study.compared.flatMap((spec) => {
    let samples: Sample[] | undefined;
    return request.references.flatMap((reference) => {
      const entry = spec.map.find((one) => referenceText(one.reference) === referenceText(reference));
      if (entry === undefined) return [];
      samples ??=
        names === null
          ? modelSamples(result, rows, spec, { name, log, reach })
          : sweptSamples(rows, spec, ({ point }) => positionOf(point, request));
      const curve = curveOf(samples, entry.output);
      return curve.model.length === 0 ? [] : [{ ...curve, spec, label, reference }];
    });
  });
}

function simulatedPoints(request: LineRequest, reference: MeasureReference): EstimatePoint[] {
  const isLatency = (LATENCY_NAMES as string[]).includes(reference.measure);
  return request.rows.flatMap((row) => {
    const estimate = request.transient ? simulatedOrTransient(row, reference) : simulatedAt(row, reference);
    if (estimate === undefined) return [];
    const { mean: y, low, high } = estimate;
    const note = isLatency ? sharesText(row) : "";
    const metric = referenceText(reference);
    const isMeasured = request.measurements.some(
      (one) => one.metric === metric && pointKey(one.point) === pointKey(row.point),
    );
    const range = isMeasured ? row.runRanges?.[metric] : undefined;
    return [
      {
        x: positionOf(row.point, request),
        y,
        low,
        high,
        ...(range && { range }),
        ...(note === "" ? {} : { note }),
      },
    ];
  });
}

/** Returns the measurements of a statistic, grouped by their label. */
function experimentsOf(
  request: LineRequest,
  reference: MeasureReference,
): { measuredName: string; measured: EstimatePoint[] }[] {
  const own = request.measurements.filter(({ metric }) => metric === referenceText(reference));
  return [...new Set(own.map(({ label }) => label))].map((measuredName) => ({
    measuredName,
    measured: own
      .filter(({ label }) => label === measuredName)
      .map(({ point, mean: y, low, high }) => ({
        x: positionOf(point, request),
        y,
        ...(low === null || high === null ? {} : { low, high }),
      })),
  }));
}
