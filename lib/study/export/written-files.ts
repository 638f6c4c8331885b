/** Records the files of an export, so that the export of another result can remove them and no others. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { StudyRow } from "../results/row.ts";

/** The file in which a folder lists its exported files. */
export const WRITTEN_FILES = ".protolab-files.json";

interface Written {
  /** Identifies the result that the files show. */
  readonly result: string;
  /** The checksum of each chart, by its path in the folder. Other files have reserved names, and get null. */
  readonly files: Readonly<Record<string, string | null>>;
}

/** Returns a checksum of some values, without holding all of their text at once. */
export function checksum(parts: Iterable<string | Uint8Array>): string {
  const hash = createHash("sha256");
  for (const part of parts) hash.update(part);
  return hash.digest("hex").slice(0, 16);
}

/** Yields the numbers that identify a study's result. They are the same after it is stored and read again. */
export function* numbersIn(rows: readonly StudyRow[]): Generator<string> {
  for (const { key, measures, comparisons } of rows)
    yield JSON.stringify([
      key,
      Object.values(measures).map((estimate) => estimate?.mean),
      comparisons.map(({ model, prediction, verdict }) => [model, prediction, verdict]),
    ]);
}

/** Returns undefined if a file is missing or damaged. The folder's files then count as the user's. */
function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

const checksumOf = (path: string): string | undefined => attempt(() => checksum([readFileSync(path)]));

/** Matches the paths that an export may write, so that an edited list cannot point outside the folder. */
const EXPORTED_PATH = /^(?:figures\/)?\w[\w.-]*$/;

/** Finds the default charts in a folder from a release that kept no list, by the names in its `result.json`. */
function releasedCharts(folder: string): Written {
  const { settings, compared, rows } = JSON.parse(readFileSync(join(folder, "result.json"), "utf8")) as {
    settings: { measures: string[]; by?: string[] };
    compared: { model: string }[];
    rows: StudyRow[];
  };
  const [metric] = settings.measures[0].split(".");
  const groups = settings.by
    ? [`${metric}-by-${settings.by.join("-")}`, `cdf-by-${settings.by.join("-")}`]
    : [];
  const names = [
    ...[metric, `${metric}-by-rate`, "throughput", "latency-throughput", "timeline", "attribution"],
    ...Array.from({ length: 12 }, (_, i) => `${metric}-${i + 1}`),
    ...compared.map(({ model }) => `comparison-${model}`),
    ...groups,
  ];
  const charts = readdirSync(join(folder, "figures"))
    .filter((file) => names.includes(file.replace(/\.(?:svg|png|pdf|caption\.t(?:ex|xt))$/, "")))
    .map((file) => [`figures/${file}`, checksumOf(join(folder, "figures", file)) ?? ""]);
  return { result: checksum(numbersIn(rows)), files: Object.fromEntries(charts) };
}

/** Reads the list of a folder's exported files. Call it before the folder changes. */
export function readWritten(folder: string): Written | undefined {
  const listed = attempt((): Written => {
    const { result, files } = JSON.parse(readFileSync(join(folder, WRITTEN_FILES), "utf8")) as Written;
    return { result, files: Object.fromEntries(Object.entries(files)) };
  });
  return listed ?? attempt(() => releasedCharts(folder));
}

/**
 * Lists the new files of a folder, and removes those that remain of another result. A chart that was changed
 * since its export belongs to the user, and stays.
 *
 * @param names the paths of the new files in the folder, with forward slashes
 */
export function replaceWritten(
  folder: string,
  before: Written | undefined,
  result: string,
  names: readonly string[],
): void {
  const left = Object.entries(before?.files ?? {}).filter(
    ([name]) => !names.includes(name) && EXPORTED_PATH.test(name),
  );
  const isSame = before?.result === result;
  for (const [name, sum] of isSame ? [] : left)
    if (sum === null || sum === checksumOf(join(folder, name))) attempt(() => rmSync(join(folder, name)));
  const isChart = (name: string): boolean => name.startsWith("figures/") || name.startsWith("chart.");
  const added = names.map((name) => [name, isChart(name) ? (checksumOf(join(folder, name)) ?? "") : null]);
  const files = Object.fromEntries([...(isSame ? left : []), ...added]);
  writeFileSync(join(folder, WRITTEN_FILES), `${JSON.stringify({ result, files }, null, 1)}\n`);
}
