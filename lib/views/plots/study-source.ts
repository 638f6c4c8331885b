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
    return [
      ...(chosen.length < result.study.compared.length ? [named] : []),
      ...chosen.map((spec) => plotRow({ result, row, only: spec })),
    ];
  };
  return {
    title: subjectOf(result),
    rows: result.rows.map((row) => ({
      ...plotRow({ result, row }),
      warnings: rowWarnings(result, row),
      ...(everyModel && chosen.length > 0 && { byModel: byModel(row) }),
    })),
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
  return [...groups.values()].map((own) => ({
    point: own[0].point,
    experiment: own[0].label,
    ...(own[0].fitted && { isFitted: true }),
    metrics: own.map(({ metric }) => metric),
    estimate(metric) {
      if (metric === OFFERED_RATE) return offeredAt(result, own[0].point);
      const found = own.find((one) => one.metric === metric);
      if (found === undefined) return undefined;
      const { mean, low, high, count } = found;
      return low === null || high === null ? { mean } : { mean, low, high, count };
    },
  }));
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
const applies = ({ row }: RowOrigin, spec: CompareSpec, metric: string): boolean =>
  storedIn(row, spec)?.inapplicable === null &&
  !(
    spec.protocols &&
    row.comparisons.some(
      (one) => one.model === spec.model.id && one.measure === metric && one.verdict === null,
    )
  );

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
function missNotes(
  used: readonly { readonly row: StudyRow; readonly model: { readonly id: string } }[],
  metrics: readonly string[],
): Note[] {
  const compared = used.flatMap(({ row, model }) =>
    row.comparisons.filter(
      (one) => one.model === model.id && metrics.includes(one.measure) && one.error !== null,
    ),
  );
  const hasRivals = new Set(used.map(({ row }) => row)).size * metrics.length < used.length;
  if (hasRivals || !compared.some(({ verdict }) => verdict === "differs")) return [];
  const errors = compared.map(({ error }) => Math.abs(error ?? 0));
  const text = `The simulation is up to ${Number((100 * Math.max(...errors)).toPrecision(2))}% off the model`;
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
  const [reads, ...others] = unique(
    rows.map(({ workload, point }) => ("kind" in point ? 0 : workload.reads)),
  );
  const isLatency = plotted.some((name) => (LATENCY_NAMES as string[]).includes(metricIn(name)));
  const text = `Reads are ${Number((100 * reads).toPrecision(3))}% of the operations`;
  return isLatency && others.length === 0 && reads > 0 && reads < 1
    ? [{ code: "mix", text, brief: text }]
    : [];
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
  for (const { spec, output, probability } of predictorsOf(origin, metric)) {
    const prediction = isSwept ? storedIn(row, spec) : evaluate(spec, point);
    if (prediction?.inapplicable !== null || !isTaken(spec)) {
      // A model that applies to no row cannot be evaluated, and the next one takes its place.
      if (prediction === undefined && !isSwept && storedIn(row, spec)?.inapplicable === null)
        return undefined;
      continue;
    }
    if (prediction.outputs === null) {
      const inputs = (): object => inputsOf(spec, isSwept ? row : builtAt(result, point)) ?? {};
      const isKept = outlastsOverload(metric, [row.system.protocol]);
      const kept =
        (metric === "capacity" ? prediction.capacity : undefined) ??
        (isKept && evaluate(spec, point) ? outputApart(spec.model, output, inputs()) : undefined);
      return kept ?? `unstable: ${causeOf(prediction.unstable ?? "")}`;
    }
    if (probability === undefined) return prediction.outputs[output] ?? loadsOf(prediction)[output];
    // The model's own variables may have changed since the study.
    if (isSwept && evaluate(spec, point) === undefined) return undefined;
    try {
      const plan = isSwept ? row : builtAt(result, point);
      const evaluation = spec.model.evaluate({ ...inputsOf(spec, plan), probability } as never);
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
  const used = origins.flatMap((origin) =>
    metrics.flatMap((metric) => {
      const model = predictorOf(origin, metric)?.spec.model;
      if (!model) return [];
      const all = ignoredBy(origin.row.predictions.find((p) => p.model === model.id));
      return { model, row: origin.row, ignored: omissionsAbout(all, [referenceOf(metric)]) };
    }),
  );
  const limits = omissionsText(used);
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
  const setup = mergeSetups(results.map((result) => [labelOf(result), result.facts.setup ?? []]));
  return [
    ...notesOn("downsampled", results.flatMap(downsamplingNotes)),
    ...runNotes(rows, results).filter((note) => concerns(note, plotted, rows)),
    ...notesOn(
      "unsteady",
      unsteadyNotes(rows, (row) => drawn.has(row), pointName),
    ),
    ...rankingNotes(results, plotted),
    ...mixNotes(rows, plotted),
    ...ignoredSettingNotes(used.map(({ row, model }) => [row, model.id])),
    ...missNotes(used, metrics),
    ...coverageNotes(rows, unique(used.map(({ row }) => row))),
    ...notesOn("ignored-features", limits),
    ...results
      .flatMap(({ facts }) => facts.notes ?? [])
      .filter(
        ({ code, model, metric = "" }) =>
          plotted.includes(metric) ||
          (["equation", "fit"].includes(code) && used.some((one) => one.model.id === model)),
      ),
    ...results.flatMap(calibrationNotes),
    ...failureNotes(rows).filter(
      (note) => concerns(note, plotted, rows) && (showsLosses || note.code !== "lost-requests"),
    ),
    ...notesOn("free-resources", freeResourceClauses(rows)),
    ...originNotes(rows),
    ...statedNotes(setup),
    ...notesOn("setup", setupNotes(setup)),
  ];
}

/** Names the omissions of each model that a figure shows. */
const omissionsText = (used: readonly { model: ComparableModel; ignored: readonly string[] }[]): string[] =>
  unique(used.map(({ model }) => model.title)).flatMap((title) => {
    const own = used.filter(({ model }) => model.title === title);
    const names = unique(own.flatMap(({ ignored }) => ignored)).map(parameterTitle);
    return names.length === 0 ? [] : `“${title}” ${omissionVerb(own[0].model)} ${names.join(", ")}`;
  });
