/** Presents the result of a study to the charts. */

import { type Note, notesOn, type Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { listed } from "../../core/words.ts";
import { causeOf } from "../../formula/model-point.ts";
import { outputApart } from "../../formula/one-output.ts";
import type { Case } from "../../measure/comparison/bound-inputs.ts";
import type { ComparableModel } from "../../measure/comparison/comparison.ts";
import { type CompareSpec, ignoredBy, type Prediction } from "../../measure/comparison/comparison.ts";
import { omissionVerb } from "../../measure/comparison/inferred-coverage.ts";
import { inputsOf } from "../../measure/comparison/model-answer.ts";
import { freeResourceClauses } from "../../measure/diagnosis/free-resources.ts";
import { noteConcerns, omissionsAbout, shownStatistics } from "../../measure/diagnosis/relevance.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import { sharesText } from "../../measure/estimation/requests.ts";
import { withKnownCapacities } from "../../measure/execution/capacities.ts";
import {
  hasQuantiles,
  LATENCY_NAMES,
  type MeasureReference,
  metricIn,
  metricInfo,
  protocolsOf,
  quantileOfLabel,
  readMetric,
  referenceText,
} from "../../measure/metrics/metrics.ts";
import { type PointShape, pointKey } from "../../measure/planning/points.ts";
import { calibrationNotes } from "../../results/calibration.ts";
import { unsafeNotes } from "../../results/fault-text.ts";
import { loadsOf, withoutLoads } from "../../results/load-models.ts";
import { originNotes } from "../../results/origin-notes.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { simulatedAt } from "../../results/row-estimates.ts";
import { mergeSetups, setupNotes } from "../../results/setup.ts";
import { ignoredAt, isHiddenAt, withShownModels } from "../../results/shown-models.ts";
import { caseAt } from "../../results/unsimulated.ts";
import { shownMetric } from "../highest-load.ts";
import { studyMetric } from "../study-metric.ts";
import { simulatedOrTransient } from "../tables/estimate-tables.ts";
import { failureNotes, runNotes } from "../tables/table-notes.ts";
import { unsteadyNotes } from "./figure-notes.ts";
import { downsamplingNotes, parameterTitle, pointLabel, statedNotes, subjectOf } from "./figure-text.ts";
import { evaluatorOf } from "./model-curve.ts";
import {
  type ModelValue,
  type PlotEstimate,
  type PlotRow,
  type PlotSource,
  type RowOrigin,
  varyingIn,
} from "./source.ts";

/** The name under which `predict`, and `estimate` of a measured row, return the request rate of an open workload. */
export const OFFERED_RATE = "offered rate";

/** @param options.everyModel whether to draw all models that predict a metric, instead of the first */
export function studySource(given: ResultData, { everyModel = false } = {}): PlotSource {
  const result = withShownModels(given);
  const chosen = result.study.compared.filter(({ protocols }) => protocols === undefined);
  const evaluators = new Map<CompareSpec, ReturnType<typeof evaluatorOf>>();
  const evaluate: Evaluate = (spec, point) => {
    if (!evaluators.has(spec)) evaluators.set(spec, evaluatorOf(result, withoutLoads(spec)));
    return evaluators.get(spec)?.(point);
  };
  const plotRow = (origin: RowOrigin): PlotRow => ({
    point: origin.row.point,
    estimate: (metric, transient) => estimateAt(origin.row, metric, transient),
    predict: (metric, changes) => withKnownCapacities(() => predictAt(origin, metric, changes, evaluate)),
    modelTitle: (metric) => predictorOf(origin, metric)?.spec.model.title,
    trace(metric, changes) {
      const { model } = predictorOf(origin, metric)?.spec ?? {};
      return model?.traceAt?.(builtAt(result, { ...origin.row.point, ...changes }), metric);
    },
    verdict: (metric) => {
      const id = predictorOf(origin, metric)?.spec.model.id;
      return origin.row.comparisons.find(({ model, measure }) => model === id && measure === metric)?.verdict;
    },
    study: origin,
  });
  const byModel = (row: StudyRow): PlotRow[] => {
    // Default models take turns, so together they are one rival of the user's models.
    const usual = plotRow({ result, row, usesDefaults: true });
    const named: PlotRow = {
      ...usual,
      modelTitle: (metric) => usual.modelTitle?.(metric) && "default model",
    };
    const own = chosen.map((spec) => plotRow({ result, row, only: spec }));
    const hasDefaults = chosen.length < result.study.compared.length;
    return hasDefaults ? [named, ...own] : own;
  };
  const showsRivals = everyModel && chosen.length > 0;
  const rows = result.rows.map((row): PlotRow => {
    const plotted = { ...plotRow({ result, row }), warnings: rowWarnings(result, row) };
    return showsRivals ? { ...plotted, byModel: byModel(row) } : plotted;
  });
  return {
    title: subjectOf(result),
    rows,
    measured: measuredRows(result),
    mainMetric: shownMetric(result),
    level: result.facts.settings.level,
    metric: (where, name) => studyMetric(where, name, result.rows),
    unitOf: (parameter) => result.study.unitOf(parameter),
    notes: studyNotes,
    hasClientSites: result.facts.settings.by?.includes("site") === true,
  };
}

function estimateAt(row: StudyRow, metric: string, transient = false): PlotEstimate | undefined {
  const reference = readMetric("plot", metric);
  const isDrifting = ["unstable", "unsettled"].includes(row.state) && hasQuantiles(reference.measure);
  if (isDrifting && !transient) return undefined;
  const estimate = transient ? simulatedOrTransient(row, reference) : simulatedAt(row, reference);
  if (estimate && Number.isNaN(estimate.low)) return { mean: estimate.mean };
  const note = (LATENCY_NAMES as string[]).includes(reference.measure) ? sharesText(row) : "";
  return estimate && note !== "" ? { ...estimate, note } : estimate;
}

/** Returns a row for each experiment and point that was measured. */
function measuredRows(result: ResultData): PlotRow[] {
  const { measurements } = result;
  const groups = Map.groupBy(measurements, (one) => `${one.label} ${one.fitted} ${pointKey(one.point)}`);
  return [...groups.values()].map((own): PlotRow => {
    const [{ point, label, fitted }] = own;
    const estimate = (metric: string): PlotEstimate | undefined => {
      if (metric === OFFERED_RATE) return offeredAt(result, point);
      const found = own.find((one) => one.metric === metric);
      if (found === undefined) return undefined;
      const { mean, low, high, count } = found;
      return low === null || high === null ? { mean } : { mean, low, high, count };
    };
    const row = { point, experiment: label, metrics: own.map(({ metric }) => metric), estimate };
    return fitted ? { ...row, isFitted: true } : row;
  });
}

const rateOf = ({ arrivals }: StudyRow["workload"]): number | undefined =>
  "rate" in arrivals && arrivals.process !== "mixed" ? arrivals.rate : undefined;

function offeredAt(result: ResultData, point: PointShape): PlotEstimate | undefined {
  try {
    const mean = rateOf(caseAt(result, point)?.workload ?? result.study.workloadAt(point));
    return mean === undefined ? undefined : { mean };
  } catch {
    // The functions of a study need not accept values that were not swept.
    return undefined;
  }
}

/** Returns a row's warnings. A row without a steady state is reported in the chart's note instead. */
function rowWarnings({ complete, rows, facts }: ResultData, row: StudyRow): Warning[] {
  const stopped = complete ? [] : [`stopped after ${rows.length} of ${facts.points} points`];
  return [
    ...stopped.map((message) => warningOf("stopped", message)),
    ...unsafeNotes([row]).map((message) => warningOf("unsafe", message)),
    ...(hasMeans(row.state) ? (row.warnings ?? []) : []),
  ];
}

/** A compared model's output for a metric, and the inputs that select it. */
interface Predictor {
  readonly spec: CompareSpec;
  readonly output: string;
  readonly probability?: number;
}

type Evaluate = (spec: CompareSpec, point: PointShape) => Prediction | undefined;

/**
 * Lists the compared models that predict a metric. A model that was compared on one percentile also predicts the
 * others if it takes the probability as an input.
 */
function predictorsOf({ result: { study }, only, usesDefaults }: RowOrigin, metric: string): Predictor[] {
  const [measure, statistic = ""] = metric.split(/\.(.*)/);
  const entries = study.compared.flatMap((spec) => spec.map.map((entry) => ({ spec, ...entry })));
  const exact = entries.filter(({ reference }) => referenceText(reference) === metric);
  if (only !== undefined) return exact.filter(({ spec }) => spec === only);
  if (usesDefaults) return exact.filter(({ spec }) => spec.protocols !== undefined);
  const probability = quantileOfLabel(statistic);
  if (probability === undefined) return exact;
  const general = entries.filter(
    ({ spec, reference, output }) =>
      reference.measure === measure &&
      output.endsWith("Quantile") &&
      "probability" in ((spec.model as { inputs?: object }).inputs ?? {}),
  );
  return [...exact, ...general.map((entry) => ({ ...entry, probability }))];
}

const storedIn = (row: StudyRow, spec: CompareSpec): Prediction | undefined =>
  row.predictions.find(({ model }) => model === spec.model.id);

/** Whether the table shows a model's prediction at a row. It does not if an earlier default model predicts the metric. */
function applies({ row }: RowOrigin, spec: CompareSpec, metric: string): boolean {
  if (storedIn(row, spec)?.inapplicable !== null) return false;
  if (spec.protocols === undefined) return true;
  const own = row.comparisons.filter(({ model, measure }) => model === spec.model.id && measure === metric);
  return own.every(({ verdict }) => verdict !== null);
}

/** Finds the first compared model that predicts a metric and applies to a row. */
const predictorOf = (origin: RowOrigin, metric: string): Predictor | undefined =>
  predictorsOf(origin, metric).find(({ spec }) => applies(origin, spec, metric));

/** Returns a caveat if a model ignores a swept setting, and either differs or is flat along it. */
export function ignoredSettingNotes(
  used: readonly (readonly [row: StudyRow, model: string])[],
  isFlat = false,
): Note[] {
  const misses = used.some(([row, id]) =>
    row.comparisons.some(({ model, verdict }) => model === id && verdict === "differs"),
  );
  const names = misses || isFlat ? used.flatMap(([row, id]) => ignoredAt(row, id)) : [];
  const titles = unique(names).map(parameterTitle);
  return notesOn("ignored-setting", titles.length === 0 ? [] : [`The model ignores the ${listed(titles)}`]);
}

/** States the largest error of a single model, if it exceeds the tolerance. */
function missNotes(used: readonly ModelUse[], metrics: readonly string[]): Note[] {
  const compared = used.flatMap(({ row, model }) =>
    row.comparisons.filter(
      (one) => one.model === model.id && metrics.includes(one.measure) && one.error !== null,
    ),
  );
  const rows = new Set(used.map(({ row }) => row));
  const hasRivals = rows.size * metrics.length < used.length;
  if (hasRivals || !compared.some(({ verdict }) => verdict === "differs")) return [];
  const errors = compared.map(({ error }) => Math.abs(error ?? 0));
  const largest = Number((100 * Math.max(...errors)).toPrecision(2));
  const text = `The simulation is up to ${largest}% off the model`;
  return [{ code: "miss", text, brief: text }];
}

/** Says so if the models cover only some points of the protocols that have one. */
function coverageNotes(rows: readonly StudyRow[], modeled: readonly StudyRow[]): Note[] {
  const protocols = protocolsOf(modeled);
  const lacking = rows.filter((row) => protocols.includes(row.system.protocol) && !modeled.includes(row));
  const text = `No model at ${lacking.length} of ${rows.length} points`;
  return lacking.length === 0 ? [] : [{ code: "unmodeled", text, brief: text }];
}

/** States the mix of requests behind a latency of reads and writes together. */
function mixNotes(rows: readonly StudyRow[], plotted: readonly string[]): Note[] {
  const fractions = rows.map(({ workload, point }) => ("kind" in point ? 0 : workload.reads));
  const [reads, ...others] = unique(fractions);
  const isOneMix = others.length === 0 && reads > 0 && reads < 1;
  const isLatency = plotted.some((name) => (LATENCY_NAMES as string[]).includes(metricIn(name)));
  const text = `Reads are ${Number((100 * reads).toPrecision(3))}% of the operations`;
  return isLatency && isOneMix ? [{ code: "mix", text, brief: text }] : [];
}

/** Warns that the commit latency can mislead in a study that leads with the client latency. */
function rankingNotes(results: readonly ResultData[], plotted: readonly string[]): Note[] {
  const measures = plotted.map(metricIn);
  if (!measures.includes("commitLatency") || measures.includes("clientLatency")) return [];
  if (results.every(({ facts }) => facts.measures[0].measure !== "clientLatency")) return [];
  const hasFaults = results.some(({ rows }) => rows.some(({ system }) => system.faults?.length));
  const omitted = hasFaults
    ? "the time that clients wait during an outage"
    : "the trip from the client to the serving node, so it can rank systems differently than client latency";
  return notesOn("ranking", [`Commit latency omits ${omitted}`]);
}

const builtAt = ({ study }: ResultData, point: PointShape): Case => ({
  point,
  system: study.systemAt(point),
  workload: study.workloadAt(point),
});

/** Whether a metric keeps its meaning without a steady state, as a capacity or a cost per request does. */
export function outlastsOverload(metric: string, protocols: readonly string[]): boolean {
  const info = metricInfo(metricIn(metric), protocols);
  return (
    info !== undefined && !info.canGrow && !info.followsRate && !info.isUtilization && metric !== "throughput"
  );
}

function predictAt(origin: RowOrigin, metric: string, changes: PointShape, evaluate: Evaluate): ModelValue {
  const { result, row } = origin;
  const point = { ...row.point, ...changes };
  const isSwept = Object.keys(row.point).every((name) => row.point[name] === point[name]);
  if (metric === OFFERED_RATE) return isSwept ? rateOf(row.workload) : offeredAt(result, point)?.mean;
  // Between the swept points, a model that the table omits everywhere must not return.
  const isTaken = (spec: CompareSpec): boolean =>
    isSwept ? applies(origin, spec, metric) : !isHiddenAt(row, spec.model.id);
  const inputsAt = (spec: CompareSpec): ReturnType<typeof inputsOf> =>
    inputsOf(spec, isSwept ? row : builtAt(result, point));
  for (const { spec, output, probability } of predictorsOf(origin, metric)) {
    const prediction = isSwept ? storedIn(row, spec) : evaluate(spec, point);
    if (prediction?.inapplicable !== null || !isTaken(spec)) {
      // A model that applies to no row cannot be evaluated, and the next one takes its place.
      const appliesToRow = storedIn(row, spec)?.inapplicable === null;
      if (prediction === undefined && !isSwept && appliesToRow) return undefined;
      continue;
    }
    if (prediction.outputs === null) {
      const isKept = outlastsOverload(metric, [row.system.protocol]);
      let kept = metric === "capacity" ? prediction.capacity : undefined;
      if (isKept) kept ??= evaluate(spec, point) && outputApart(spec.model, output, inputsAt(spec) ?? {});
      return kept ?? `unstable: ${causeOf(prediction.unstable ?? "")}`;
    }
    if (probability === undefined) return prediction.outputs[output] ?? loadsOf(prediction)[output];
    // The model's own variables may have changed since the study.
    if (isSwept && evaluate(spec, point) === undefined) return undefined;
    try {
      const evaluation = spec.model.evaluate({ ...inputsAt(spec), probability } as never);
      return evaluation.stable ? evaluation.outputs[output] : "unstable";
    } catch {
      // A result that was read from a file has no model to evaluate.
      return undefined;
    }
  }
  return "inapplicable";
}

const unique = <T>(items: readonly T[]): T[] => [...new Set(items)];

const referenceOf = (key: string): MeasureReference => ({
  measure: metricIn(key),
  statistic: key.slice(metricIn(key).length + 1) || "mean",
});

/** Whether a note concerns the plotted metrics. A chart that names none shows latencies. */
function concerns({ code }: Note, plotted: readonly string[], rows: readonly StudyRow[]): boolean {
  const references = (plotted.length === 0 ? ["clientLatency"] : plotted).map(referenceOf);
  return noteConcerns(code, shownStatistics(references, rows));
}

/** A model that a figure shows at a row, and its omissions that concern the metric. */
interface ModelUse {
  readonly model: ComparableModel;
  readonly row: StudyRow;
  readonly ignored: readonly string[];
}

function useAt(origin: RowOrigin, metric: string): ModelUse | undefined {
  const spec = predictorOf(origin, metric)?.spec;
  if (spec === undefined) return undefined;
  const omitted = ignoredBy(storedIn(origin.row, spec));
  return { model: spec.model, row: origin.row, ignored: omissionsAbout(omitted, [referenceOf(metric)]) };
}

/**
 * Describes the runs behind some rows, which may come from several studies, and the limits of their models.
 *
 * @param isDrawn whether the chart has a value for a row
 */
export function studyNotes(
  shown: readonly PlotRow[],
  metrics: readonly string[],
  plotted: readonly string[] = [],
  isDrawn = (row: PlotRow): boolean => plotted.some((metric) => row.estimate(metric)),
): Note[] {
  const origins = unique(shown.flatMap(({ study }) => study ?? []));
  const rows = unique(origins.map(({ row }) => row));
  const results = unique(origins.map(({ result }) => result));
  const drawn = new Set(shown.filter(isDrawn).map(({ study }) => study?.row));
  const used = origins.flatMap((origin) => metrics.flatMap((metric) => useAt(origin, metric) ?? []));
  // An overlay adds the parameters that name each of its results.
  const labelOf = (result: ResultData): string => {
    const { point, study } = shown.find((row) => row.study?.result === result) as Required<PlotRow>;
    const added = Object.keys(point).filter((name) => !(name in study.row.point));
    return added.map((name) => point[name]).join(", ") || result.study.title;
  };
  const varying = varyingIn(shown);
  const pointName = (row: StudyRow): string => {
    const { point, study } = shown.find((one) => one.study?.row === row) as Required<PlotRow>;
    return pointLabel(study.result.study, point, varying);
  };
  const showsLosses = rows.some(
    (row) => row.unanswered + row.refused > 0 && (plotted.length === 0 || drawn.has(row)),
  );
  const setups = results.map((result) => [labelOf(result), result.facts.setup ?? []] as const);
  const setup = mergeSetups(setups);
  const isRelevant = (note: Note): boolean => concerns(note, plotted, rows);
  const unsteady = unsteadyNotes(rows, (row) => drawn.has(row), pointName);
  const modelsByRow = used.map(({ row, model }) => [row, model.id] as const);
  const modeled = unique(used.map(({ row }) => row));
  const usedIds = new Set<string | undefined>(used.map(({ model }) => model.id));
  const stored = results.flatMap(({ facts }) => facts.notes ?? []);
  const aboutShown = stored.filter(
    ({ code, model, metric = "" }) =>
      plotted.includes(metric) || (["equation", "fit"].includes(code) && usedIds.has(model)),
  );
  const failures = failureNotes(rows).filter(isRelevant);
  const shownFailures = failures.filter(({ code }) => showsLosses || code !== "lost-requests");
  return [
    ...notesOn("downsampled", results.flatMap(downsamplingNotes)),
    ...runNotes(rows, results).filter(isRelevant),
    ...notesOn("unsteady", unsteady),
    ...rankingNotes(results, plotted),
    ...mixNotes(rows, plotted),
    ...ignoredSettingNotes(modelsByRow),
    ...missNotes(used, metrics),
    ...coverageNotes(rows, modeled),
    ...notesOn("ignored-features", omissionsText(used)),
    ...aboutShown,
    ...results.flatMap(calibrationNotes),
    ...shownFailures,
    ...notesOn("free-resources", freeResourceClauses(rows)),
    ...originNotes(rows),
    ...statedNotes(setup),
    ...notesOn("setup", setupNotes(setup)),
  ];
}

/** Names the omissions of each model that a figure shows. */
function omissionsText(used: readonly ModelUse[]): string[] {
  const byTitle = Map.groupBy(used, ({ model }) => model.title);
  return [...byTitle].flatMap(([title, own]) => {
    const ignored = unique(own.flatMap((one) => one.ignored));
    const names = ignored.map(parameterTitle);
    return names.length === 0 ? [] : `“${title}” ${omissionVerb(own[0].model)} ${names.join(", ")}`;
  });
}
