/** `protolab notebook FILE.ipynb`: runs notebooks from top to bottom and writes HTML reports. */

import { existsSync, readdirSync } from "node:fs";
import { basename, extname, isAbsolute, join, relative, resolve } from "node:path";
import { DomainError, UsageError } from "../../../lib/core/errors.ts";
import { checkNumber } from "../../../lib/core/settings/parameters.ts";
import { parseQuantity } from "../../../lib/core/units.ts";
import {
  checksumBeforeReading,
  removeIfUnedited,
  saveDocument,
  saveFile,
} from "../../../lib/files/output-folder.ts";
import { packagePath } from "../../../lib/files/package-paths.ts";
import { projectFile } from "../../../lib/input/project-file.ts";
import { HINT } from "../../../lib/notebook/kernel/cell-failure.ts";
import {
  type BatchRow,
  batchTable,
  checkSets,
  isRefusal,
  readParameters,
  runName,
} from "../../../lib/notebook/notebook-batch.ts";
import {
  type Notebook,
  notebookSource,
  notebookText,
  readNotebook,
} from "../../../lib/notebook/notebook-file.ts";
import {
  declaredParameters,
  FOLDER_PARAMETER,
  type ParameterValue,
  withoutInjected,
} from "../../../lib/notebook/notebook-parameters.ts";
import {
  type FailedCell,
  failedFile,
  type NotebookRun,
  printedBy,
  runNotebook,
} from "../../../lib/notebook/notebook-run.ts";
import { projectRoot } from "../../../lib/notebook/project-root.ts";
import { provenance } from "../../../lib/notebook/report/provenance.ts";
import { notebookReport } from "../../../lib/notebook/report/report.ts";
import {
  CAUTION,
  findingsOf,
  NO_LONGER,
  withoutSpareLayouts,
} from "../../../lib/notebook/summary-outputs.ts";
import { describeError, isFileError } from "./describe-error.ts";
import { fileLines, filesSince } from "./file-list.ts";
import { checkOutputFile, checkOutputFolder } from "./output-paths.ts";
import { type Progress, progressOf } from "./progress.ts";
import type { Terminal } from "./terminal.ts";

export interface NotebookFlags {
  readonly parameter: readonly string[];
  readonly timeout: string;
  readonly out?: string;
  readonly inPlace?: boolean;
  readonly report?: string;
  readonly fresh?: boolean;
  readonly quiet?: boolean;
  readonly json?: boolean;
}

/** The outcome of running one notebook. */
interface Executed {
  readonly notebook: string;
  readonly ok: boolean;
  readonly code: number;
  readonly error: string | null;
  readonly seconds: number;
  readonly findings: readonly string[];
  /** The findings of the summary, which are printed last. */
  readonly summary: readonly string[];
  readonly hasOnlyFalseClaims?: boolean;
  readonly results: NotebookRun["results"];
  readonly files: readonly string[];
}

/** Runs notebooks in order, continuing after a failure. Returns the highest exit code. */
export async function notebook(
  terminal: Terminal,
  files: readonly string[],
  flags: NotebookFlags,
): Promise<number> {
  if (flags.out !== undefined && files.length > 1)
    throw new UsageError(`notebook: --out needs exactly one notebook, got ${files.length}`);
  checkInPlace(flags);
  if (flags.report !== undefined) rejectDuplicateNames(files);
  const given = readParameters(flags.parameter);
  const batch = given.table !== undefined;
  if (batch) checkOutputFolder(flags.out);
  else checkOutputFile(flags.out);
  checkOutputFolder(flags.report);
  const cellTimeout = readTimeout(flags.timeout);
  const paths = files.map(resolveNotebook);
  for (const file of paths) checkSets(file, given);
  const done: Executed[] = [];
  const rows: BatchRow[] = [];
  for (const file of paths) {
    const shared = flags.report === undefined ? undefined : reportFolder(flags.report, file, files.length);
    for (const [i, { parameters }] of given.sets.entries()) {
      if (terminal.signal.aborted) break;
      const name = runName(file, i, given.sets.length);
      const folder = batch && shared !== undefined ? join(shared, name) : shared;
      const own = batch && flags.out !== undefined ? { out: join(flags.out, `${name}.ipynb`) } : {};
      const executed = await runOne(terminal, file, { ...flags, ...own, folder, cellTimeout, parameters });
      if (executed.error !== null) terminal.err(`protolab: ${executed.error}\n`);
      if (!flags.json && !batch) printExecuted(terminal, executed, flags);
      else if (!flags.json) printSummary(terminal, executed.summary);
      done.push(executed);
      rows.push({ ...executed, parameters });
    }
  }
  if (batch) {
    const { lines, file } = batchTable(rows, flags.out ?? flags.report);
    if (!flags.json) terminal.out(`${lines.join("\n")}\n${file === undefined ? "" : `\nTable: ${file}\n`}`);
  }
  if (flags.json)
    terminal.out(
      `${JSON.stringify(
        done.map(({ code: _, summary: __, hasOnlyFalseClaims: ___, results, ...shown }) =>
          batch ? { ...shown, results } : shown,
        ),
        null,
        2,
      )}\n`,
    );
  return Math.max(0, ...done.map((executed) => executed.code));
}

/** Resolves a notebook's path. Falls back to the notebooks that ship with Protolab, which a name alone also finds. */
function resolveNotebook(file: string): string {
  const shipped = packagePath("notebooks");
  const named = (): string[] =>
    readdirSync(shipped, { recursive: true, encoding: "utf8" })
      .filter((path) => basename(path) === `${file}.ipynb`)
      .map((path) => join(shipped, path));
  const given = projectFile(file);
  const found = existsSync(given)
    ? given
    : ([projectFile(`${file}.ipynb`), ...named()].find(existsSync) ?? given);
  return found === resolve(file) ? file : relative("", found);
}

/**
 * Rejects `--in-place` with `--out` or `-p`. A notebook's stored outputs must match its own parameter values.
 */
function checkInPlace({ inPlace, out, parameter }: NotebookFlags): void {
  if (!inPlace) return;
  if (out !== undefined) throw new UsageError("notebook: --in-place cannot be combined with --out");
  if (parameter.length > 0)
    throw new UsageError(
      `notebook: --in-place cannot be combined with -p, got ${parameter[0]}; use --out FILE to save a run with other values`,
    );
}

function readTimeout(text: string): number {
  const seconds = parseQuantity("notebook: --timeout", text, "time");
  return checkNumber("notebook", "--timeout", seconds, { dimension: "time", above: 0 });
}

/** Returns a notebook's report folder. With several notebooks, each gets a subfolder. */
function reportFolder(folder: string, file: string, count: number): string {
  return count === 1 ? folder : join(folder, nameOf(file));
}

function rejectDuplicateNames(files: readonly string[]): void {
  const twice = files.find((file, i) => files.slice(0, i).some((other) => nameOf(other) === nameOf(file)));
  if (twice === undefined) return;
  throw new UsageError(`notebook: --report needs notebooks with distinct names, got ${nameOf(twice)} twice`);
}

const nameOf = (file: string): string => basename(file, extname(file));

interface RunFlags extends NotebookFlags {
  readonly folder: string | undefined;
  readonly cellTimeout: number;
  readonly parameters: Readonly<Record<string, string>>;
}

async function runOne(terminal: Terminal, file: string, flags: RunFlags): Promise<Executed> {
  const progress = progressOf(terminal, flags.quiet ?? false);
  const startTime = Date.now();
  try {
    const read = checksumBeforeReading(file);
    const source = readNotebook(file);
    const run = await execute(terminal, file, source, flags, progress);
    // A failed run is saved under a separate name, so that it never overwrites the notebook or a successful
    // run's files.
    if (flags.inPlace && run.ok)
      saveDocument(file, notebookText(withoutSpareLayouts(withoutInjected(run.notebook))), read, (line) =>
        terminal.err(`${line}\n`),
      );
    const files = [
      ...(flags.out === undefined ? [] : [run.ok ? flags.out : failedFile(flags.out)]),
      ...(flags.inPlace && run.ok ? [file] : []),
      ...writeReport(file, source, run, flags, startTime),
    ];
    const error = run.failedCell === undefined ? null : `${file}: ${failureText(run.failedCell)}`;
    const summary = summaryLines(run.notebook);
    progress.end();
    const findings = [...printedFindings(run.notebook), ...summary];
    return {
      notebook: file,
      ok: run.ok,
      code: run.ok ? 0 : 1,
      error,
      seconds: run.seconds,
      findings,
      summary,
      hasOnlyFalseClaims: run.failedCell?.ename === "FalseClaim",
      results: run.results,
      files,
    };
  } catch (error) {
    if (!isRefusal(error) && !isFileError(error)) throw error;
    // Record the error and continue with the other notebooks. If the notebook is invalid or a parameter name
    // is unknown, the exit code is 2.
    const code = error instanceof DomainError || isFileError(error) ? 1 : 2;
    const seconds = (Date.now() - startTime) / 1000;
    return {
      notebook: file,
      ok: false,
      code,
      error: describeError(error).message,
      seconds,
      findings: [],
      summary: [],
      results: {},
      files: [],
    };
  } finally {
    progress.end();
  }
}

function execute(
  terminal: Terminal,
  file: string,
  source: Notebook,
  flags: RunFlags,
  progress: Progress,
): Promise<NotebookRun> {
  const parameters: Record<string, ParameterValue> = { ...flags.parameters };
  const { folder } = flags;
  // Reading the declarations loads the compiler.
  const isDeclared = (): boolean =>
    declaredParameters(source, file).some(({ name }) => name === FOLDER_PARAMETER);
  if (folder !== undefined && isDeclared() && !Object.hasOwn(parameters, FOLDER_PARAMETER))
    parameters[FOLDER_PARAMETER] = relativeToProject(folder, file);
  return runNotebook(file, {
    parameters,
    cellTimeout: flags.cellTimeout,
    signal: terminal.signal,
    ...(flags.fresh ? { environment: { PROTOLAB_REUSE: "off" } } : {}),
    ...(flags.out === undefined ? {} : { output: flags.out }),
    onProgress: ({ index, total, state, text, isNotice }) => {
      if (isNotice) return progress.note(`${file}: cell ${index}: ${text}`);
      const finished = state === "finished" ? index : index - 1;
      if (index === 1 && state === "started" && !flags.quiet && !flags.json)
        announce(terminal, file, source, total);
      if (state === "finished" && !flags.json) {
        const found = findingsIn(text ?? "");
        if (found.length > 0) progress.end();
        for (const line of found) terminal.out(`${line}\n`);
        progress.update(finished / total, `${file}: cell ${index} of ${total}`);
        return;
      }
      progress.update(
        finished / total,
        `${file}: cell ${index} of ${total}${text === undefined ? "" : `: ${text.trim()}`}`,
      );
    },
  });
}

/**
 * Returns the folder relative to the project root, where the notebook runs. A folder outside the project
 * stays absolute.
 */
function relativeToProject(folder: string, file: string): string {
  const near = relative(projectRoot(resolve(file, "..")), resolve(folder));
  return near.startsWith("..") || isAbsolute(near) ? resolve(folder) : near.replaceAll("\\", "/");
}

/**
 * Writes the HTML report. Returns all new files in the report folder, including those that the notebook
 * wrote.
 */
function writeReport(
  file: string,
  source: Notebook,
  run: NotebookRun,
  flags: RunFlags,
  startTime: number,
): string[] {
  const { folder } = flags;
  if (folder === undefined) return [];
  const { parameters, started, ended, seconds } = run;
  const seed = seedOf(source, file, parameters);
  const defaults = Object.fromEntries(
    declaredParameters(source, file)
      .filter(({ name }) => !Object.hasOwn(parameters, name))
      .map(({ name, default: text }) => [name, text]),
  );
  const page = notebookReport(run.notebook, {
    folder: resolve(file, ".."),
    provenance: provenance({
      path: file,
      notebook: source,
      parameters,
      defaults,
      started,
      ended,
      seconds,
      ...(seed === undefined ? {} : { seed }),
    }),
  });
  const whole = join(folder, `${nameOf(file)}.html`);
  saveFile(run.ok ? whole : failedFile(whole), page, undefined, { source: notebookSource(file, source) });
  if (run.ok) removeIfUnedited(failedFile(whole));
  // Allow 2 s of slack, because file system timestamps can be coarse.
  return filesSince(folder, startTime - 2000);
}

/** Returns the value of the notebook's `seed` parameter, or undefined if it has none. */
function seedOf(source: Notebook, file: string, parameters: NotebookRun["parameters"]): number | undefined {
  const declared = declaredParameters(source, file).find(({ name }) => name === "seed")?.default;
  const seed = Number(parameters["seed"] ?? declared);
  return Number.isSafeInteger(seed) ? seed : undefined;
}

function failureText(cell: FailedCell): string {
  const kind = cell.ename === "FalseClaim" ? "" : `${cell.ename}: `;
  const hint = cell.traceback.find((line) => line.startsWith(HINT));
  return `cell ${cell.index} (${cell.id})${lineOf(cell)}: ${kind}${oneLine(cell.evalue)}${hint ? ` ${oneLine(hint)}` : ""}`;
}

function lineOf({ line, thrownAt }: FailedCell): string {
  const origin = thrownAt === undefined ? "" : `, thrown in cell ${thrownAt.cell} line ${thrownAt.line}`;
  return `${line === undefined ? "" : ` line ${line}`}${origin}`;
}

const oneLine = (text: string): string => text.trim().replace(/\s*\n\s*/g, "; ");

/** Extracts the lines that report findings (`Finding 1: …`) and verified claims (`holds: …`). */
const findingsIn = (text: string): string[] =>
  text.split("\n").filter((line) => /^(Finding\b|holds: |does not hold: )/.test(line));

/** Returns a line for each finding in a notebook's summary. */
const summaryLines = (executed: Notebook): string[] =>
  findingsOf(executed).map((text, i) => `Finding ${i + 1}: ${text}`);

const printedFindings = (executed: Notebook): string[] =>
  executed.cells.flatMap((cell) => (cell.cell_type === "code" ? findingsIn(printedBy(cell.outputs)) : []));

/**
 * Prints a notebook's cell count and expected duration. The duration comes from its `expectedSeconds`
 * metadata, or else from its last successful run.
 */
function announce(terminal: Terminal, file: string, { metadata }: Notebook, count: number): void {
  const { protolab, papermill } = metadata as {
    readonly protolab?: { readonly expectedSeconds?: unknown };
    readonly papermill?: { readonly duration?: unknown; readonly exception?: unknown };
  };
  const stated = protolab?.expectedSeconds;
  const last = papermill?.duration;
  const time =
    typeof stated === "number"
      ? `about ${Math.ceil(stated)} s on two idle cores`
      : typeof last === "number" && papermill?.exception !== true
        ? `last run took ${Math.ceil(last)} s`
        : "";
  terminal.err(
    `${file}: running ${count} ${count === 1 ? "cell" : "cells"}${time === "" ? "" : `, ${time}`}\n`,
  );
}

/** Hint printed when no flag says where to save the outputs. */
const NOT_SAVED_HINT =
  "Outputs were not saved. Use --in-place to update the notebook, --out FILE for a copy, or --report FOLDER for an HTML report.";

function printSummary(terminal: Terminal, lines: readonly string[]): void {
  const first = lines.findIndex((line) => !line.includes(NO_LONGER));
  const shown = first > 0 ? [...lines.slice(0, first), CAUTION, ...lines.slice(first)] : lines;
  if (lines.length > 0) terminal.out(`\n${shown.join("\n")}\n`);
}

function printExecuted(
  terminal: Terminal,
  { notebook: file, ok, seconds, files, summary, hasOnlyFalseClaims }: Executed,
  flags: NotebookFlags,
): void {
  if (!ok && files.length + summary.length === 0) return;
  terminal.out(
    `${file}: ${ok ? "finished" : hasOnlyFalseClaims ? "finished with false claims" : "failed"} after ${seconds.toFixed(1)} s\n`,
  );
  if (files.length > 0) terminal.out(`\n${fileLines(files).join("\n")}\n`);
  printSummary(terminal, summary);
  const destination = flags.out ?? flags.report ?? flags.inPlace;
  if (destination === undefined) terminal.out(`\n${NOT_SAVED_HINT}\n`);
  const name = ok ? `${nameOf(file)}.html` : failedFile(`${nameOf(file)}.html`);
  const page = flags.report === undefined ? undefined : files.find((path) => path.endsWith(name));
  if (!(ok || hasOnlyFalseClaims) || page === undefined) return;
  terminal.out("\nTo edit the notebook and use its sliders, run: npx protolab lab\n");
  terminal.out(`Open ${page} in a browser to read the report.\n`);
}
