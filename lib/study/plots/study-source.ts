/** Presents the result of a study to the charts. */
import type { Warning } from "../../core/warning.ts";
import { freeResources } from "../diagnosis/free-resources.ts";
import { hasMeans } from "../diagnosis/state.ts";
import { type CompareSpec, ignoredBy, inputsOf } from "../estimation/comparison.ts";
import {
  measureInfo,
  measureTitle,
  protocolsOf,
  quantileOfLabel,
  readMeasure,
  referenceText,
  statisticTitle,
} from "../estimation/measures.ts";
import type { PointShape } from "../points.ts";
import { faultNotes, unsafeNotes } from "../results/fault-text.ts";
import type { StudyResult } from "../results/result.ts";
import { simulatedAt } from "../results/result-tables.ts";
import type { StudyRow } from "../results/row.ts";
import type { ModelValue, PlotMetric, PlotRow, PlotSource } from "./source.ts";

/** The name under which `predict` returns the request rate of an open workload. */
export const OFFERED_RATE = "offered rate";

export function studySource(result: StudyResult): PlotSource {
  return {
    title: result.study.title === "study" ? "" : result.study.title,
    rows: result.rows.map((row) => ({
      point: row.point,
      estimate: (metric) => simulatedAt(row, readMeasure("plot", metric)),
      predict: (metric, changes) => predictAt(result, row, metric, changes),
      warnings: rowWarnings(result, row),
      study: { result, row },
    })),
    mainMetric: referenceText({ ...result.mainMeasure, statistic: "mean" }),
    level: result.facts.settings.level,
    metric: (where, name) => studyMetric(where, name, result.rows),
    unitOf: (parameter) => result.study.unitOf(parameter),
    notes: studyNotes,
  };
}

export function studyMetric(where: string, name: string, rows: readonly StudyRow[]): PlotMetric {
  const reference = readMeasure(where, name);
  const protocols = protocolsOf(rows);
  return {
    key: referenceText(reference),
    title: statisticTitle(reference, protocols),
    quantity: measureTitle(reference.measure, protocols),
    statistic: reference.statistic,
    dimension: measureInfo(reference.measure, protocols).dimension,
  };
}

/** Returns a row's warnings. A row without a steady state is reported in the chart's note instead. */
function rowWarnings({ complete, rows, facts }: StudyResult, row: StudyRow): Warning[] {
  const stopped =
    complete || row !== rows[0] ? [] : [`stopped after ${rows.length} of ${facts.points} points`];
  return [
    ...stopped.map((message) => ({ kind: "short-run", message }) as const),
    ...unsafeNotes([row]).map((message) => ({ kind: "assumption", message }) as const),
    ...(hasMeans(row.state) ? (row.warnings ?? []) : []),
  ];
}

/** A compared model's output for a metric, and the inputs that select it. */
interface Predictor {
  readonly spec: CompareSpec;
  readonly output: string;
  readonly probability?: number;
}

/**
 * Finds the first compared model that predicts a metric. A model that was compared on one percentile also
 * predicts the others if it takes the probability as an input.
 */
function predictorOf({ study }: StudyResult, row: StudyRow, metric: string): Predictor | undefined {
  const [measure, statistic = ""] = metric.split(/\.(.*)/);
  const entries = study.compared
    .filter(({ model }) => row.predictions.some((p) => p.model === model.id && p.inapplicable === null))
    .flatMap((spec) => spec.map.map((entry) => ({ spec, ...entry })));
  const exact = entries.find(({ reference }) => referenceText(reference) === metric);
  const probability = quantileOfLabel(statistic);
  if (exact !== undefined || probability === undefined) return exact;
  const general = entries.find(
    ({ spec, reference, output }) =>
      reference.measure === measure &&
      output.endsWith("Quantile") &&
      "probability" in ((spec.model as { inputs?: object }).inputs ?? {}),
  );
  return general && { ...general, probability };
}

function predictAt(result: StudyResult, row: StudyRow, metric: string, changes: PointShape): ModelValue {
  const { study } = result;
  const point = { ...row.point, ...changes };
  const isSwept = Object.keys(row.point).every((name) => row.point[name] === point[name]);
  try {
    if (metric === OFFERED_RATE) {
      const { arrivals } = isSwept ? row.workload : study.workloadAt(point);
      return "rate" in arrivals && arrivals.process !== "mixed" ? arrivals.rate : undefined;
    }
    const predictor = predictorOf(result, row, metric);
    if (predictor === undefined) return undefined;
    const { spec, output, probability } = predictor;
    if (isSwept && probability === undefined)
      return row.predictions.find(({ model }) => model === spec.model.id)?.outputs?.[output] ?? "unstable";
    const plan = isSwept ? row : { point, system: study.systemAt(point), workload: study.workloadAt(point) };
    const inputs = { ...inputsOf(spec, plan), ...(probability === undefined ? {} : { probability }) };
    const answer = spec.model.evaluate(inputs as never);
    return answer.stable ? answer.outputs[output] : "unstable";
  } catch {
    // The functions of a study need not accept values between the swept ones, for example if they use a table.
    return undefined;
  }
}

const unique = <T>(items: readonly T[]): T[] => [...new Set(items)];

/** Describes the runs behind some rows, which may come from several studies, and the models of the metrics. */
export function studyNotes(shown: readonly PlotRow[], metrics: readonly string[]): string[] {
  const origins = unique(shown.flatMap(({ study }) => study ?? []));
  const rows = origins.map(({ row }) => row);
  const settings = origins.map(({ result }) => result.facts.settings);
  const counts = rows.map((row) => row.replications).sort((a, b) => a - b);
  const runs = unique([counts[0], counts.at(-1)]).join(" to ");
  const seeds = unique(settings.map(({ seed }) => seed)).join(", ");
  const unsteady = rows.filter(({ state }) => !hasMeans(state)).length;
  const used = origins.flatMap(({ result, row }) =>
    metrics.flatMap((metric) => {
      const model = predictorOf(result, row, metric)?.spec.model;
      return model ? [{ model, ignored: ignoredBy(row.predictions.find((p) => p.model === model.id)) }] : [];
    }),
  );
  const models = unique(used.map(({ model }) => model)).map((model) => {
    const ignored = unique(used.flatMap((one) => (one.model === model ? one.ignored : [])));
    return ignored.length === 0 ? model.title : `${model.title} (ignores ${ignored.join(", ")})`;
  });
  return [
    `${Number((100 * settings[0].level).toPrecision(4))}% confidence intervals over ${runs} runs; seed ${seeds}`,
    ...(unsteady === 0
      ? []
      : [`No steady state at ${unsteady} of ${rows.length} points, where latency is undefined`]),
    ...(models.length === 0 ? [] : [`${models.length === 1 ? "Model" : "Models"}: ${models.join("; ")}`]),
    ...faultNotes(rows),
    ...freeResources(rows),
  ];
}
