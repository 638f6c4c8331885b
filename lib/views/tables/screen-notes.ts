/** Arranges the notes below a study's table, so that warnings come first and routine notes take few lines. */
import { sentences } from "../../charts/caption.ts";
import type { Note } from "../../core/warning.ts";
import { isProblem, warningSentences } from "../../measure/diagnosis/warning-text.ts";
import { hasQuantiles, type MeasureReference } from "../../measure/metrics/metrics.ts";
import type { ResultData } from "../../results/result-data.ts";
import { rowsBeside, warningsOf } from "../../results/row-warnings.ts";
import { briefSetupNotes, setupNotes } from "../../results/setup.ts";
import type { ScreenNotes } from "./text-table.ts";

/** The topics that change no conclusion. */
const ROUTINE = ["control-variates", "latex"];
/** The topics that stand out like warnings. */
const ALARMING = ["unsafe", "stopped", "factor-of-8"];
/** Most notes that share one line. A longer paragraph would be harder to read than a list. */
const MAX_JOINED = 3;

const joined = (texts: readonly string[]): readonly string[] =>
  texts.length < 2 || texts.length > MAX_JOINED ? texts : [sentences(texts)];

/**
 * Shows one line each for the runs, the models, other caveats, and the setup.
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
  const runs = about("intervals");
  const models = about("tolerance", "solver");
  const full = setupNotes(setup);
  // A user's equation and its fitted constants are part of the answer, so each keeps its own line.
  // The name of a formula stands for its text.
  const isNamed = (id?: string): boolean =>
    result.study.compared.some(({ model }) => model.id === id && model.label);
  // Most latencies have a model, so a missing one needs a word if the user asked for a latency.
  const isAsked = result.facts.settings.measures?.some(({ measure }) => hasQuantiles(measure));
  const routine = [
    ...about(...ROUTINE),
    ...notes.flatMap((one) =>
      one.code === "no-model" && one.model === undefined && !isAsked ? one.text : [],
    ),
    ...notes.flatMap((one) => (one.code === "equation" && isNamed(one.model) ? one.text : [])),
  ];
  const equations = about("calibration", "equation", "fit", "comparable-sweep", "unjudged-load").filter(
    (text) => rest.includes(text) && !routine.includes(text),
  );
  const placed = [...runs, ...models, ...equations, ...full, ...routine];
  const brief = briefSetupNotes(setup);
  return {
    warnings,
    shown: [
      ...runs,
      ...joined(models),
      ...equations,
      ...joined(rest.filter((text) => !placed.includes(text))),
      ...brief,
    ],
    folded: [...routine, ...full.filter((text) => !brief.includes(text))],
  };
}
