/** Parses the result that a benchmark program prints. */
import { DataError, show } from "../../../lib/core/errors.ts";

/** The result of one run of one engine. */
export interface Report {
  readonly workload: string;
  readonly engine: string;
  /** Operations per second. */
  readonly rate: number;
  /** The workload's mean result, used to check that the engines agree. */
  readonly mean: number;
  readonly operations: number;
  readonly seconds: number;
  /** Peak resident memory in MB. Only the TypeScript programs report it. */
  readonly peak?: number;
}

/**
 * Parses the last line of a program's output that starts with `{`.
 *
 * @throws DataError if there is no such line, it is not JSON, or one of its numbers is invalid
 */
export function readReport(engine: string, output: string): Report {
  const line = output
    .split("\n")
    .filter((text) => text.startsWith("{"))
    .at(-1);
  const where = `bench: ${engine}`;
  if (line === undefined)
    throw new DataError(`${where}: output must contain a line of JSON, got ${show(output)}`);
  let given: unknown;
  try {
    given = JSON.parse(line);
  } catch {
    throw new DataError(`${where}: output must contain a line of JSON, got ${show(line)}`);
  }
  const report = given as Report;
  for (const name of ["rate", "operations", "seconds"] as const) {
    if (typeof report[name] === "number" && report[name] > 0 && Number.isFinite(report[name])) continue;
    throw new DataError(`${where}: ${name} must be a number > 0, got ${show(report[name])}`);
  }
  if (typeof report.mean !== "number" || !Number.isFinite(report.mean))
    throw new DataError(`${where}: mean must be a number, got ${show(report.mean)}`);
  return report;
}
