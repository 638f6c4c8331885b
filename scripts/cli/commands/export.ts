/**
 * `protolab export FOLDER|result.json`: regenerates charts and tables from a stored result or stored figures.
 */

import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import {
  type ExportJob,
  type ExportOptions,
  exportFigures,
  type FigureFormat,
} from "../../../lib/charts/export/export.ts";
import type { Figure } from "../../../lib/charts/figure.ts";
import { DataError, UsageError, unknownName } from "../../../lib/core/errors.ts";
import { hasExtension } from "../../../lib/core/words.ts";
import { readJsonFile, readStoredResult } from "../../../lib/study/stored-result.ts";
import type { FolderChanges } from "../../../lib/views/export/result-folder.ts";
import { fileLines } from "./file-list.ts";
import { checkOutputFolder } from "./output-paths.ts";
import type { Terminal } from "./terminal.ts";

const FORMATS = ["svg", "png", "pdf", "html", "csv", "parquet", "tex"] as const;
type Format = (typeof FORMATS)[number];
/** Formats that need a result's rows, and so are unavailable for a stored figure. */
const TABLES = ["csv", "parquet", "tex"] as const;

/** The files that a command wrote, and those it skipped because they need a browser. */
export interface Written extends FolderChanges {
  readonly skipped: readonly string[];
}

type WriteOptions = Required<Pick<ExportOptions, "warn" | "signal" | "onFile">>;

/** Exports a stored result, or stored figures, in the requested formats. */
export async function exportResult(
  terminal: Terminal,
  path: string,
  flags: {
    readonly formats: string;
    readonly out?: string;
    readonly json?: boolean;
    readonly allowCode?: boolean;
  },
): Promise<number> {
  const formats = readFormats(flags.formats);
  const stored = storedResultAt(path);
  checkOutputFolder(flags.out);
  const warn = (line: string): void => terminal.err(`${line}\n`);
  const written = await untilStopped(terminal.signal, (onFile) => {
    const options = { warn, signal: terminal.signal, onFile };
    return stored === undefined
      ? drawFigures(path, formats, flags.out, options)
      : readStoredResult(stored, flags).export(flags.out ?? dirname(stored), { ...options, formats });
  });
  if (flags.json) terminal.out(`${JSON.stringify(filesJson(written), null, 2)}\n`);
  else terminal.out(`${fileLines(written.files).join("\n")}\n`);
  if (terminal.signal.aborted && !flags.json)
    terminal.out(`stopped: ${written.files.length} files were written\n`);
  return 0;
}

/** Returns the fields of a command's JSON that describe its files. */
export function filesJson(written: Written | null): object {
  const { files = [], skipped = [], removed, stale, backups } = written ?? {};
  return { files, skipped, removed, stale, backups };
}

/** Calls `write`. If the call is interrupted, returns the files written so far. */
export async function untilStopped(
  signal: AbortSignal,
  write: (onFile: (path: string) => void) => Promise<Written>,
): Promise<Written> {
  const files: string[] = [];
  try {
    return await write((path) => files.push(path));
  } catch (error) {
    if (!signal.aborted || error !== signal.reason) throw error;
    return { files, skipped: [] };
  }
}

function readFormats(text: string): Format[] {
  const names = text.split(",").map((name) => name.trim());
  for (const name of names)
    if (!(FORMATS as readonly string[]).includes(name)) throw unknownName("export", "format", name, FORMATS);
  return [...new Set(names)] as Format[];
}

/** Returns the path of the `result.json` that `path` refers to, or undefined if it refers to figures. */
function storedResultAt(path: string): string | undefined {
  if (!existsSync(path)) throw new DataError(`${path}: cannot be read (ENOENT: no such file or directory)`);
  if (statSync(path).isDirectory()) {
    const inside = join(path, "result.json");
    return existsSync(inside) ? inside : undefined;
  }
  return basename(path) === "result.json" ? path : undefined;
}

async function drawFigures(
  path: string,
  formats: readonly Format[],
  out: string | undefined,
  options: WriteOptions,
): Promise<Written> {
  const wanted = formats.filter(
    (f): f is Exclude<Format, (typeof TABLES)[number]> => !(TABLES as readonly string[]).includes(f),
  );
  if (wanted.length === 0)
    throw new UsageError(
      `export: formats for a figure must be svg, png, pdf, or html, got ${formats.join(",")}`,
    );
  const jobs = figureFiles(path).map(([file, figure]): ExportJob => {
    const name = basename(file).replace(/(\.plotly)?\.json$/i, "");
    return { figure, path: join(out ?? dirname(file), name), formats: wanted as FigureFormat[] };
  });
  if (jobs.length === 0)
    throw new DataError(`${path}: must contain a result.json or figures (Plotly JSON), got neither`);
  return exportFigures(jobs, options);
}

/** Loads the Plotly figures from a JSON file, or from all JSON files in a folder. */
function figureFiles(path: string): [string, Figure][] {
  const files = statSync(path).isDirectory()
    ? readdirSync(path)
        .filter((name) => hasExtension(name, ".json"))
        .sort((a, b) => (a < b ? -1 : 1))
        .map((name) => join(path, name))
    : [path];
  return files.flatMap((file): [string, Figure][] => {
    const value = readJsonFile(file) as Partial<Figure> | null;
    const isFigure = Array.isArray(value?.data) && typeof value?.layout === "object" && value.layout !== null;
    return isFigure ? [[file, { config: {}, ...value } as Figure]] : [];
  });
}
