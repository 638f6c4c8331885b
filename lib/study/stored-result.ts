/**
 * Reads a study's result back from `result.json` and the adjacent `columns.json` and `provenance.json`.
 *
 * Models are not evaluated again, because the rows contain their predictions. Tables and charts need only a
 * stub with each model's name, equations, and mapped outputs.
 */

import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { mapValues } from "../core/collections/records.ts";
import { checkNames, DataError, show, UsageError } from "../core/errors.ts";
import { readFormat } from "../core/file-format.ts";
import { jsonLines } from "../core/json-lines.ts";
import { missingField, readShape } from "../core/json-shape.ts";
import { withFileNotes } from "../core/spec/file-notes.ts";
import { lockCode } from "../core/stored-code.ts";
import { isFolder } from "../files/is-file.ts";
import { kindOfFile } from "../input/file-text.ts";
import type { ComparableModel } from "../measure/comparison/comparison.ts";
import { readMetric } from "../measure/metrics/metrics.ts";
import { asRun } from "../results/as-run.ts";
import { checkedMeasurement, type Measurement } from "../results/measured/measurements.ts";
import type { RunFacts } from "../results/result-data.ts";
import type { StudyRow } from "../results/row.ts";
import { type AnyResultFile, upgradeResult } from "../upgrade/result.ts";
import { withStoredNotes } from "../upgrade/result-wording.ts";
import type { ResultFile } from "../views/export/result-file.ts";
import { measuredPointsIn } from "../views/export/standalone.ts";
import type { AnyPoint } from "../views/plots/sweep-options.ts";
import { storedDimensions, storedProtocols } from "./stored-protocols.ts";
import { type Study, study } from "./study.ts";
import { StudyResult } from "./study-result.ts";

/** The bounds of an estimate that has none, which JSON writes as null. */
const NO_INTERVAL = { low: Number.NaN, high: Number.NaN, halfWidth: Number.NaN };
const INTERVALS = "{ MEASURE: { mean, low, high, halfWidth, level, n, quantiles: { LABEL } } }";
/** The fields that every file of format 1 has. Readers must treat any other field as optional. */
const FORMAT_1 = readShape(
  "{ study, title, complete, points, settings: { seed, precision, level, operations, warmUp, measures: [] }, units: { NAME }, " +
    "compared: [{ model, title, tolerance, map: { MEASURE }, tolerances: { MEASURE } }], " +
    `rows: [{ point: { PARAMETER }, key, state, reason, measures: ${INTERVALS}, transient: ${INTERVALS}, replications, ` +
    "operations, warmUp, precisionReached, ended: { ok, failed, unknown }, " +
    "predictions: [{ model, outputs, unstable, inapplicable, notRepresented: [] }], " +
    "comparisons: [{ model, measure, prediction, unstable, error, verdict, notRepresented: [] }], " +
    "attribution, judged, seen: [], system: {…}, workload: {…} }] }",
);

const STANDALONE = readShape(
  "{ standalone: { protocols: [{ name, measures: {…} }], columns: {…}, measuredPoints: [] } }",
);

const CLOSED_FORMS = readShape(
  "{ closedForms: [{ title, model, text, latex, symbols: [{ name, tex, meaning, range }], metrics: [], missing: [] }] }",
);

/**
 * Reads and parses a JSON file.
 *
 * @throws DataError with the path and line if the file is not valid JSON
 */
export function readJsonFile(path: string): unknown {
  const bytes = readFileSync(path);
  const kind = kindOfFile(bytes);
  if (kind !== undefined) throw new DataError(`${path}:1: must be JSON, got ${kind}`);
  const text = bytes.toString("utf8");
  try {
    return JSON.parse(text) as unknown;
  } catch {
    const mistake = jsonLines(text).mistake;
    throw new DataError(
      `${path}:${mistake?.line ?? 1}: must be JSON${mistake === undefined ? "" : ` (${mistake.message})`}`,
    );
  }
}

/** Options of `loadResult`. */
export interface LoadOptions {
  /**
   * Whether replays may run the JavaScript that `network.fromFunction` and `defineSemantics` store in the file. Such
   * code can do anything that your script can. Defaults to false.
   */
  readonly allowCode?: boolean;
}

/**
 * Loads a result that `export` or `--out` wrote. It has its tables, records, and charts, and can be compared with
 * further models. Models are drawn only through the swept points, because the file has no others.
 *
 * @param path the exported folder, or its `result.json`
 * @throws DataError if there is no such file, or if it is not a study's result
 * @example typeof loadResult; // => "function"
 */
export function loadResult(path: string, options: LoadOptions | number = {}): StudyResult<AnyPoint> {
  // In `paths.map(loadResult)`, the options are an index, which has no keys.
  checkNames("loadResult", "option", Object.keys(options), ["allowCode"]);
  const file = isFolder(path) ? join(path, "result.json") : path;
  if (!existsSync(file))
    throw new DataError(`${file}: cannot be read (no such file); await result.export(folder) writes it`);
  return readStoredResult(file, options as LoadOptions);
}

/** Reads a `result.json`, and checks its format and the fields that all versions have. */
function readResultFile(path: string): AnyResultFile {
  const stored = readJsonFile(path) as AnyResultFile;
  readFormat(path, "result", (stored as { readonly format?: unknown } | null)?.format);
  readFormat(`${path}: standalone`, "standalone", stored?.standalone?.format);
  readFormat(`${path}: kept`, "keptRuns", stored?.rows?.[0]?.kept?.format);
  const missing =
    stored === null
      ? "study"
      : (missingField(stored, FORMAT_1) ??
        (stored.standalone && missingField(stored, STANDALONE)) ??
        (stored.closedForms && missingField(stored, CLOSED_FORMS)));
  if (missing !== undefined)
    throw new DataError(
      `${path}:1: must be a study result with the field ${missing || "study"}, got ${show(stored)}`,
    );
  const { measurements = [] } = stored;
  if (!Array.isArray(measurements))
    throw new DataError(`${path}:1: measurements must be a list, got ${show(measurements)}`);
  return stored;
}

/**
 * Reads a stored result.
 *
 * @throws DataError if the file is not a study result, lacks a field, or has a newer format
 */
export function readStoredResult(path: string, { allowCode }: LoadOptions = {}): StudyResult {
  const stored = upgradeResult(readResultFile(path));
  const measuredPoints = measuredPointsIn(stored.standalone);
  if (allowCode !== true)
    lockCode([stored.rows.map(({ system, workload }) => [system, workload]), measuredPoints], path);
  const known = {
    protocols: storedProtocols(stored),
    measuredPoints,
    columns: stored.standalone.columns,
  };
  return asRun([{ facts: known }], () => resultOf(path, stored, known));
}

function resultOf(path: string, stored: ResultFile, known: Partial<RunFacts>): StudyResult {
  const folder = dirname(path);
  checkColumns(join(folder, "columns.json"));
  const { workers, started, ended, notes: onFiles, provenance } = provenanceOf(folder, stored.settings.seed);
  const measures = stored.settings.measures.map((text) => readMetric(path, text));
  const plain = stored.rows.map((row) => ({
    ...row,
    measures: mapValues(row.measures, (one) =>
      one?.low === null ? { ...one, ...NO_INTERVAL } : one,
    ) as StudyRow["measures"],
  }));
  const modelNotes = Array.isArray(stored.modelNotes) ? stored.modelNotes.map(String) : [];
  const rows = withStoredNotes(plain, onFiles);
  const { warmUpRule, ...settings } = stored.settings;
  const facts = {
    complete: stored.complete,
    points: stored.points,
    settings: {
      ...settings,
      measures: stored.hasDefaultMeasures ? null : measures,
      warmUp: warmUpRule,
      workers,
    },
    measures,
    ...known,
    ...(Array.isArray(stored.setup) && { setup: stored.setup }),
    ...(Array.isArray(stored.calibrations) && { calibrations: stored.calibrations }),
    ...(stored.closedForms && { closedForms: stored.closedForms }),
    ...(modelNotes.length > 0 && { notes: stored.notes, modelNotes }),
    workers,
    started: new Date(started),
    ended: new Date(ended),
    ...(provenance && { provenance }),
  };
  const { measurements = [] } = stored;
  const parameters = Object.keys((rows[0] ?? measurements[0])?.point ?? {});
  const checked = measurements.map((one, i) =>
    checkedMeasurement(`${path}: measurements[${i}]`, parameters, one as Measurement),
  );
  const leftOut = [stored.measurementNotes ?? []].flat().map(String);
  return new StudyResult(studyOf(stored, rows), rows, facts, withFileNotes(checked, leftOut));
}

function studyOf(stored: ResultFile, rows: readonly StudyRow[]): Study<StudyRow["point"]> {
  // The file knows the system only at the swept points.
  const rowAt = (point: StudyRow["point"]): StudyRow => {
    const found = rows.find((row) =>
      Object.entries(row.point).every(([name, value]) => point[name] === value),
    );
    if (found !== undefined) return found;
    throw new UsageError(`study: a loaded result has only its swept points, got ${show(point)}`);
  };
  let made = study<StudyRow["point"]>({
    name: stored.study,
    title: stored.title,
    units: storedDimensions(stored),
    system: (point) => rowAt(point).system,
    workload: (point) => rowAt(point).workload,
  });
  for (const { model, title, label, text, latex, protocols, tolerance, map, tolerances } of stored.compared) {
    const outputs = Object.values(map).map((output) => [
      output,
      { tex: output, dimension: "one", meaning: output },
    ]);
    const stub: ComparableModel = {
      id: model,
      title,
      ...(typeof label === "string" && { label }),
      ...(typeof text === "string" && typeof latex === "string" && { text, latex: () => latex }),
      outputs: Object.fromEntries(outputs),
      // A default model declares what it covers, so the omissions in the rows are shown.
      ...(protocols && { covers: [] }),
      evaluate: () => ({ stable: false, reason: "models are not evaluated for a stored result" }),
    };
    const predicted = Object.entries(map).map(([measure, output]) => [
      measure,
      { output, tolerance: tolerances[measure] },
    ]);
    made = made.compareWith(stub, { tolerance, map: Object.fromEntries(predicted), inputs: () => ({}) });
  }
  // Only default models have `protocols`, which `compareWith` cannot set.
  for (const [i, { protocols }] of stored.compared.entries())
    if (Array.isArray(protocols)) Object.assign(made.compared[i], { protocols });
  return made;
}

/** Rejects a `columns.json` in a newer format, because exporting to the same folder would overwrite it. */
function checkColumns(path: string): void {
  const columns = readOptionalJson(path) as readonly Record<string, unknown>[] | undefined;
  if (columns !== undefined && !Array.isArray(columns))
    throw new DataError(`${path}:1: must be a list of columns, got ${show(columns)}`);
  readFormat(path, "columns", columns?.[0]?.["format"]);
}

/** Reads the provenance beside a result. One with another seed comes from a later export of another result. */
function provenanceOf(
  folder: string,
  seed: number,
): {
  readonly provenance: object | undefined;
  readonly workers: number;
  readonly started: string;
  readonly ended: string;
  readonly notes: readonly string[];
} {
  const found = readOptionalJson(join(folder, "provenance.json")) as Record<string, unknown> | undefined;
  const stored = found?.["seed"] === seed ? found : undefined;
  const time = (value: unknown): string => (typeof value === "string" ? value : new Date(0).toISOString());
  return {
    provenance: stored,
    workers: Number(stored?.["workers"] ?? 1),
    started: time(stored?.["started"]),
    ended: time(stored?.["ended"]),
    notes: [stored?.["notes"] ?? []].flat().map(String),
  };
}

/** Reads a JSON file, or returns undefined if it does not exist. */
function readOptionalJson(path: string): unknown {
  try {
    return readJsonFile(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}
