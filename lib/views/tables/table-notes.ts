/** Builds the notes that all tables and charts of a study's result share. */

import { keysIn } from "../../core/collections/records.ts";
import { type Note, notesOn } from "../../core/warning.ts";
import type { ComparableModel } from "../../measure/comparison/comparison.ts";
import { ignoredBy } from "../../measure/comparison/comparison.ts";
import { typedName } from "../../measure/comparison/ignored-settings.ts";
import { modelLabel } from "../../measure/comparison/model-names.ts";
import { noteConcerns, omissionsAbout, shownStatistics } from "../../measure/diagnosis/relevance.ts";
import { warningSentences } from "../../measure/diagnosis/warning-text.ts";
import {
  type MeasureReference,
  metricInfo,
  protocolsOf,
  referenceText,
  shownReference,
} from "../../measure/metrics/metrics.ts";
import { faultNotes, unsafeNotes } from "../../results/fault-text.ts";
import { loadNotes, offeredRateNotes } from "../../results/load-notes.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { rowsBeside, warningsOf } from "../../results/row-warnings.ts";
import { runLengthText, samplesText } from "../../results/run-length-text.ts";
import { isHiddenAt } from "../../results/shown-models.ts";
import { readRecoveryMetric, timeName } from "../../simulation/recovery-metric-names.ts";
import type { Tolerance } from "../../statistics/verdict.ts";
import { measurementNotes } from "./measured-columns.ts";

/** Returns the confidence level, such as `95%`. */
export const levelText = ({ facts }: ResultData): string =>
  `${Number((100 * facts.settings.level).toPrecision(4))}%`;

/** Lists the models that predict none of a table's metrics. */
const hiddenModels = ({ study }: ResultData, metrics?: readonly MeasureReference[]): string[] =>
  study.compared.flatMap(({ model, map }) =>
    map.some(({ reference }) => metrics?.map(referenceText).includes(referenceText(reference)) ?? true)
      ? []
      : model.id,
  );

/** Returns the notes on the runs and on the models of some metrics. */
export function shownNotes(result: ResultData, metrics?: readonly MeasureReference[]): Note[] {
  const shown = metrics && shownStatistics(metrics, result.rows);
  return notesOf(result, modelLabel, metrics)
    .filter(({ model }) => !hiddenModels(result, metrics).some((id) => id === model))
    .filter(({ code }) => shown === undefined || noteConcerns(code, shown))
    .map((note) => (note.code === "intervals" ? { ...note, text: `± ${note.text}` } : note));
}

/** Returns all notes of a table. Unlike a chart's notes, they also explain how input files were parsed. */
export const tableNotes = (result: ResultData, metrics?: readonly MeasureReference[]): string[] => [
  ...shownNotes(result, metrics).map(({ text }) => text),
  ...(result.facts.modelNotes ?? []),
  ...measurementNotes(result),
  ...warningSentences(warningsOf(result, rowsBeside(result.rows, metrics))),
  ...result.assumptions,
];

export const seedText = (results: readonly ResultData[]): string =>
  `seed ${[...new Set(results.map(({ facts }) => facts.settings.seed))].join(", ")}`;

/** Describes the runs behind some rows. The rows may come from several studies with the same confidence level. */
export function runNotes(rows: readonly StudyRow[], results: readonly ResultData[]): Note[] {
  const settings = results.map(({ facts }) => facts.settings);
  const lengths = runLengthText(rows, settings);
  const text = `${levelText(results[0])} confidence intervals over ${samplesText(rows)} ${lengths}; ${seedText(results)}`;
  const controlled = rows.filter((row) => row.unadjusted !== undefined).length;
  const control = `Control variates reduce the noise in the mean latencies of ${controlled} of ${rows.length} points; the rows also contain the unadjusted means`;
  return [
    {
      code: "intervals",
      text,
      brief: `${levelText(results[0])} confidence intervals over ${samplesText(rows)}`,
      onScreen: `± ${levelText(results[0])} confidence intervals over ${samplesText(rows)}; ${seedText(results)}`,
    },
    ...notesOn("control-variates", controlled > 0 ? [control] : []),
    ...loadNotes(rows),
    ...offeredRateNotes(
      results[0].facts.measures[0]?.measure,
      rows.map((row) => [row.workload, row.state, row.measures.throughput?.mean]),
    ),
  ];
}

/** Returns the notes about lost requests, censored times, injected faults, and unsafe settings. */
export const failureNotes = (rows: readonly StudyRow[]): Note[] => [
  ...(rows.some((row) => row.unanswered + row.refused > 0)
    ? [{ code: "lost-requests", text: "Latencies cover only successful requests" }]
    : []),
  ...notesOn("censored", censoringNotes(rows)),
  ...notesOn("faults", faultNotes(rows)),
  ...notesOn("unsafe", unsafeNotes(rows)),
];

/**
 * Returns the notes that a reader needs to interpret the results. By default, they name a model by its ID.
 *
 * @param metrics the shown metrics. Defaults to those with which each model is compared.
 */
export function notesOf(
  result: ResultData,
  nameOf: (model: ComparableModel) => string = modelLabel,
  metrics?: readonly MeasureReference[],
): Note[] {
  const { rows, facts } = result;
  const notes = runNotes(rows, [result]);
  for (const spec of result.study.compared) {
    const { model, tolerance, map } = spec;
    if (rows.length > 0 && rows.every((row) => isHiddenAt(row, model.id))) continue;
    const missing = new Set(
      rows.flatMap((row) =>
        ignoredBy(row.predictions.find((p) => p.model === model.id)).map((name) =>
          typedName(row.system, name),
        ),
      ),
    );
    const own = map
      .filter((entry) => entry.tolerance !== tolerance)
      .map(
        (entry) =>
          `, ${toleranceText(entry.tolerance)} for ${shownReference(entry.reference, protocolsOf(rows))}`,
      );
    const stated = `${toleranceText(tolerance)}${own.join("")}`;
    const mayFail = rows.some((row) =>
      row.comparisons.some(
        (one) => one.model === model.id && ["differs", "undecided"].includes(one.verdict ?? ""),
      ),
    );
    // A model omits many things, which matters only where it may fail.
    const named = mayFail
      ? omissionsAbout([...missing], metrics ?? map.map(({ reference }) => reference))
      : [];
    const shown = named.map((name) =>
      name === "in-order links" ? `${name} (order=datagram has none)` : name,
    );
    const ignored = named.length === 0 ? "" : `; the model ignores ${shown.join(", ")}`;
    notes.push({
      code: "tolerance",
      model: model.id,
      text: `${nameOf(model)}: tolerance ${stated}${ignored}`,
      ...(named.length === 0 && { onScreen: `tolerance ${stated}` }),
    });
  }
  notes.push(...failureNotes(rows));
  if (!facts.complete)
    notes.push({ code: "stopped", text: `Stopped early: ${rows.length} of ${facts.points} points finished` });
  return notes;
}

/** Returns a note for each recovery condition that some runs did not reach. */
function censoringNotes(rows: readonly StudyRow[]): string[] {
  const censored = keysIn(rows, "measures").filter(
    (name) => readRecoveryMetric(name)?.never && rows.some(({ measures }) => (measures[name]?.mean ?? 0) > 0),
  );
  return censored.map(
    (name) =>
      `${metricInfo(timeName(name), []).title}: some runs ended before this event (right-censored), so the fraction of such runs is shown instead of a mean`,
  );
}

const toleranceText = (tolerance: Tolerance): string =>
  typeof tolerance === "number" ? `${Number((100 * tolerance).toPrecision(4))}%` : JSON.stringify(tolerance);
