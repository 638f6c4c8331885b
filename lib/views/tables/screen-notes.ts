/** Arranges the notes below a study's table, so that warnings come first and routine notes take few lines. */
import { sentences } from "../../charts/caption.ts";
import type { Note } from "../../core/warning.ts";
import { isRequestLoss } from "../../measure/diagnosis/caveats.ts";
import { isProblem, warningSentences } from "../../measure/diagnosis/warning-text.ts";
import { UTILIZATION } from "../../measure/metrics/load-metrics.ts";
import { hasQuantiles, type MeasureReference } from "../../measure/metrics/metrics.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { rowsBeside, warningsOf } from "../../results/row-warnings.ts";
import { briefSetupNotes, setupNotes } from "../../results/setup.ts";
import type { ScreenNotes } from "./text-table.ts";

/** The topics that change no conclusion. */
const ROUTINE = ["control-variates", "latex", "capacity"];
/** The topics that stand out like warnings. */
const ALARMING = ["unsafe", "stopped", "factor-of-8"];
/** Most notes that share one line. A longer paragraph would be harder to read than a list. */
const MAX_JOINED = 3;

/** Utilization from which the name of the busiest resource helps to read a table. */
const BUSY = 0.5;

const isBusy = ({ measures, state }: StudyRow): boolean =>
  state === "unstable" || (measures[UTILIZATION]?.mean ?? 0) >= BUSY;

const joined = (texts: readonly string[]): readonly string[] =>
  texts.length < 2 || texts.length > MAX_JOINED ? texts : [sentences(texts)];

/**
 * Shows what could change the conclusion, between a line on the intervals and the setup. Folds the other notes.
 *
 * @param method the notes on the runs and the models
 * @param all the texts of all notes, including those of `method`
 */
export function screenNotes(
  result: ResultData,
  method: readonly Note[],
  all: readonly string[],
  verbose: boolean,
  metrics?: readonly MeasureReference[],
): ScreenNotes {
  const { notes = [], setup } = result.facts;
  const about = (...codes: string[]): string[] =>
    [...method, ...notes].flatMap(({ code, text }) => (codes.includes(code) ? text : []));
  const relevant = warningsOf(result, rowsBeside(result.rows, metrics));
  const problems = warningSentences(relevant.filter(isProblem));
  const warnings = [...problems, ...about(...ALARMING)];
  const rest = all.filter((text) => !warnings.includes(text));
  if (verbose) return { warnings, shown: rest, folded: [] };
  const shortened = method.filter(({ onScreen }) => onScreen !== undefined);
  const summary = [...new Set(shortened.map(({ onScreen }) => onScreen))].join("; ");
  const models = about("tolerance").filter((text) => !shortened.some((one) => one.text === text));
  const full = setupNotes(setup);
  // A user's equation and its fitted constants are part of the answer, so each keeps its own line.
  // The name of a formula stands for its text.
  const isNamed = (id?: string): boolean =>
    result.study.compared.some(({ model }) => model.id === id && model.label);
  // Most latencies have a model, so a missing one needs a word if the user asked for a latency.
  const isAsked = result.facts.settings.measures?.some(({ measure }) => hasQuantiles(measure));
  const routine = [
    ...shortened.map(({ text }) => text),
    ...about(...ROUTINE),
    ...(relevant.some(isRequestLoss) ? about("lost-requests") : []),
    ...(metrics?.[0]?.measure === UTILIZATION || result.rows.some(isBusy) ? [] : about("busiest")),
    ...notes.flatMap((one) =>
      one.code === "no-model" && one.model === undefined && !isAsked ? one.text : [],
    ),
    ...notes.flatMap((one) => (one.code === "equation" && isNamed(one.model) ? one.text : [])),
  ];
  const equations = about("calibration", "equation", "fit", "hidden-verdict", "unjudged-load").filter(
    (text) => rest.includes(text) && !routine.includes(text),
  );
  const placed = [...models, ...equations, ...full, ...routine];
  const brief = briefSetupNotes(setup);
  return {
    warnings,
    shown: [
      ...(summary === "" ? [] : [summary]),
      ...joined(models),
      ...equations,
      ...joined(rest.filter((text) => !placed.includes(text))),
      ...brief,
    ],
    folded: [...routine, ...full.filter((text) => !brief.includes(text))],
  };
}
