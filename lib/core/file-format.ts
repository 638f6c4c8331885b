/**
 * Format version numbers of the files that Protolab writes.
 *
 * Increment a version when an older reader would misread the file. Adding a field does not require a new
 * version. Files with no version number are version 1.
 */
import { DataError, show } from "./errors.ts";

/**
 * The format version that Protolab writes for each kind of file. Protolab cannot read files with a higher
 * version.
 */
export const FILE_FORMATS = {
  /** `result.json`. */
  result: 1,
  /** The field `kept` of a row in `result.json`. */
  keptRuns: 1,
  /** The field `standalone` of `result.json`. */
  standalone: 1,
  /** `columns.json`. The file is a list, so each entry carries the version. */
  columns: 1,
  /** A saved calibration. The file is a list, so each entry carries the version. Version 2 adds `distributions`. */
  calibration: 2,
  /** A study's journal. Version 2 adds a checksum to each line. */
  journal: 2,
  /** Format version of `asked.json`, the file that describes a study that is split into parts. */
  parts: 1,
  /** `metadata.protolab.format` of an executed notebook. */
  notebook: 1,
  /** The description of a deployment that was imported from traces. */
  deployment: 1,
  /** `.protolab-files.json`. A list that has no version, or a higher one, counts as missing. */
  writtenFiles: 1,
} as const;

/**
 * Validates and returns the format version found in a file.
 *
 * @param where file name and optional line number, or a function that computes them if that is expensive
 * @param given the version in the file, or undefined if it has none
 * @throws DataError if the version is not a positive integer or is too new to read
 */
export function readFormat(
  where: string | (() => string),
  kind: keyof typeof FILE_FORMATS,
  given: unknown,
): number {
  if (given === undefined) return 1;
  const highest = FILE_FORMATS[kind];
  const fail = (message: string): never => {
    throw new DataError(`${typeof where === "string" ? where : where()}: format must be ${message}`);
  };
  if (!Number.isSafeInteger(given) || (given as number) < 1) fail(`a whole number >= 1, got ${show(given)}`);
  if ((given as number) > highest)
    fail(`at most ${highest}, got ${given}: this file was written by a newer version of Protolab`);
  return given as number;
}
