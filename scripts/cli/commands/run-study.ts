/** Runs a study from the command line: shows progress, prints the table, and writes the result files. */
import { DomainError, isRejection, UsageError } from "../../../lib/core/errors.ts";
import type { RunOptions } from "../../../lib/measure/planning/options.ts";
import type { PointPlan } from "../../../lib/measure/planning/plan.ts";
import type { PointShape } from "../../../lib/measure/planning/points.ts";
import { progressText } from "../../../lib/measure/progress/progress.ts";
import type { Executor } from "../../../lib/runs/executor.ts";
import type { Study } from "../../../lib/study/study.ts";
import type { StudyResult } from "../../../lib/study/study-result.ts";
import { filesJson, untilStopped, type Written } from "./export.ts";
import { fileLines } from "./file-list.ts";
import type { Progress } from "./progress.ts";
import type { Terminal } from "./terminal.ts";

/** A study to run, and where to send its results. */
export interface StudyRun {
  /** The file to name in errors. */
  readonly file: string;
  readonly study: Study<PointShape>;
  readonly options: RunOptions;
  /** Wraps or replaces the default executor. */
  readonly over?: (chosen: Executor) => Executor;
  readonly onPlanned?: (plans: readonly PointPlan[]) => void;
  /** Output folder for the result files. */
  readonly out?: string | undefined;
  readonly json?: boolean | undefined;
  readonly verbose?: boolean | undefined;
  /** Whether to print the errors at the measurements instead of the main table. */
  readonly score?: boolean;
  /** Whether to explain the largest error of a model. */
  readonly why?: boolean | undefined;
  /** Line to print after the table if there is no output folder. */
  readonly hint: string;
}

/**
 * Runs a study, prints its table, and writes its files. After Ctrl-C, it keeps the finished points.
 *
 * @throws the error that stopped a point or the export, after printing the partial results
 */
export async function runStudy(terminal: Terminal, progress: Progress, run: StudyRun): Promise<void> {
  const { study, json = false, verbose = false } = run;
  const { result, lost } = await resultOf(terminal, run, {
    ...run.options,
    signal: terminal.signal,
    warn: (line) => {
      progress.end();
      terminal.err(`${line}\n`);
    },
    onProgress(report) {
      if (report.finished !== undefined) progress.partial(report.finished);
      if (report.notice !== undefined) progress.note(report.notice);
      else progress.update(report.fraction ?? 0, progressText(report, study.title));
    },
  });
  progress.end();
  const { seed, part } = run.options;
  const stopped = result.complete
    ? ""
    : `${terminal.signal.aborted ? ", stopped" : ""}: ${result.rows.length} of ${result.facts.points} points are finished`;
  if (!json) {
    terminal.out(`${study.title}: seed ${seed}${part === undefined ? "" : `, part ${part}`}${stopped}\n\n`);
    if (run.score && result.measurements.length > 0) terminal.out(`${result.score()}\n`);
    else if (result.rows.length > 0) terminal.out(`${result.table({ verbose }).toString()}\n`);
    if (result.closedForms.length > 0) terminal.out(`\n${result.closedForms.toString({ verbose })}\n`);
  }
  const { workers, on } = run.options;
  const backend = { ...(workers !== undefined && { workers }), ...(on !== undefined && { on }) };
  const gap =
    run.why && result.complete
      ? await result.whyItDiffers({ ...backend, signal: terminal.signal })
      : undefined;
  if (gap && !json) terminal.out(`\n${gap}\n\n${gap.table()}\n`);
  const exported = result.rows.length === 0 ? null : await exportTo(terminal, result, run.out);
  if (json)
    terminal.out(
      `${JSON.stringify({ ...result.toJSON(), ...(gap && { why: gap.toJSON() }), ...filesJson(exported) }, null, 2)}\n`,
    );
  else if (exported === null) terminal.out(result.rows.length > 0 ? `\n${run.hint}\n` : "");
  else if (exported.files.length > 0) terminal.out(`\n${fileLines(exported.files).join("\n")}\n`);
  const csv = exported?.files.find((path) => path.endsWith("rows.csv"));
  if (!json && csv !== undefined && /\.csv$/i.test(run.out ?? ""))
    terminal.out(`\n${run.out} is a folder. The CSV file is ${csv}.\n`);
  if ((lost ?? exported?.error) !== undefined) throw lost ?? exported?.error;
}

/** Runs the study. If it fails partway, returns the partial result and the error. */
async function resultOf(
  { endingAtOnce = (work) => work() }: Terminal,
  { file, study, over, onPlanned = () => {} }: StudyRun,
  options: RunOptions,
): Promise<{ readonly result: StudyResult; readonly lost?: unknown }> {
  let running: Promise<StudyResult> | undefined;
  await endingAtOnce(
    () =>
      new Promise<void>((planned) => {
        running = study.runWith(options, over ?? null, (plans) => {
          onPlanned(plans);
          planned();
        });
        running.catch(() => {}).finally(planned);
      }),
  );
  try {
    return { result: await (running as unknown as Promise<StudyResult>) };
  } catch (error) {
    const { result } = error as { readonly result?: StudyResult };
    if (result === undefined) throw withFileName(file, error);
    return { result, lost: error };
  }
}

/** Prefixes a DomainError or UsageError with the name of the study file. */
function withFileName(file: string, error: unknown): unknown {
  if (!isRejection(error)) return error;
  const Kind = error instanceof UsageError ? UsageError : DomainError;
  return new Kind(error.where === "scenario" ? error.problem : error.message, { where: file, cause: error });
}

/** The files that were written, and the error if the export failed. */
interface Exported extends Written {
  readonly error?: unknown;
}

/** Exports the result, even if Ctrl-C stopped the study. A Ctrl-C during the export stops the export. */
async function exportTo(
  terminal: Terminal,
  result: StudyResult,
  folder: string | undefined,
): Promise<Exported | null> {
  if (folder === undefined) return null;
  const warn = (line: string): void => terminal.err(`${line}\n`);
  const signal = terminal.signal.aborted ? {} : { signal: terminal.signal };
  const files: string[] = [];
  const write = async (onFile: (path: string) => void): Promise<Written> => {
    const both = (path: string): void => {
      files.push(path);
      onFile(path);
    };
    return result.export(folder, { warn, onFile: both, ...signal });
  };
  return untilStopped(terminal.signal, write).catch((error: unknown) => ({ files, skipped: [], error }));
}
