/** Builds a distribution from measured latencies: samples, histograms, or the output of benchmark tools. */
import { empirical } from "../../core/distributions.ts";
import { checkNames, DataError } from "../../core/errors.ts";
import { noteFile } from "../../core/spec/file-notes.ts";
import { failureNotes, MOSTLY_FAILED } from "../benchmarks/failed-requests.ts";
import { choicesIn, readFileText, WITH_ERRORS, withChoice } from "../file-text.ts";
import { unitNamed } from "../tables/column-names.ts";
import { sheetIn } from "../tables/json-sheet.ts";
import { openText } from "../text-source.ts";
import { toolOutput } from "./formats.ts";
import { chosenMeasurement, type ToolOutput } from "./output.ts";
import { quantileTable } from "./quantile-table.ts";
import { fromSummary, meanNote } from "./summary.ts";
import { latencyTable, type MeasuredLatency, type ParsedLatency } from "./table.ts";

export type { MeasuredLatency } from "./table.ts";

/** Selects which latencies to read from a file, and their unit. */
export interface LatencyOptions {
  /** The column, host, operation, metric, or tag to read. Required if there are several candidates. */
  readonly column?: string;
  /** `s`, `ms`, `us`, or `ns`, if the file does not state a unit. Defaults to `ms`. */
  readonly unit?: string;
}

/**
 * Reads measured latencies from a file and returns them as a distribution.
 *
 * It accepts one number per line, a column of a table, HdrHistogram `.hgrm` and `.hlog` files, Prometheus
 * responses, and the output of ping, wrk, wrk2, hey, fio, YCSB, vegeta, k6, memtier, and etcd's benchmark.
 *
 * @param path file to look up in the working directory and then in the project. `FILE#COLUMN` and `FILE#us`
 *   are alternatives to the options.
 * @throws DataError if the file has no latencies, several columns could hold them, most requests failed,
 *   or the tool changed their distribution
 * @example
 * measuredLatency("data/published/epaxos_wan_rtts.csv", { column: "value_ms" }).distribution.maximum; // => 0.341
 */
export function measuredLatency(path: string, options: LatencyOptions = {}): MeasuredLatency {
  const { failures, flaw, ...parsed } = read(path, options);
  const [file, choices] = choicesIn(path);
  if (flaw !== undefined && !choices.includes(WITH_ERRORS))
    throw new DataError(
      `${file}: latencies must be those of all real requests, but ${flaw}; measure with hey or vegeta, or add #${WITH_ERRORS} to the file name`,
    );
  const failed = failures === undefined ? [] : failureNotes(path, failures, MOSTLY_FAILED);
  const measured = { ...parsed, notes: [...parsed.notes, ...failed] };
  noteFile(measured.distribution.spec, path, measured.notes);
  return measured;
}

function read(path: string, options: LatencyOptions): ParsedLatency {
  const where = "measuredLatency";
  checkNames(where, "option", Object.getOwnPropertyNames(options), ["column", "unit"]);
  const [file, chosen] = withChoice(path, options);
  const unit = chosen.unit === undefined ? undefined : unitNamed(where, chosen.unit);
  const source = openText(file);
  const output = toolOutput(file, source.start, unit);
  if (output === undefined) {
    const sheet = sheetIn(source);
    const quantiles = quantileTable(sheet, unit, chosen.column, source.isWhole);
    return quantiles === undefined
      ? latencyTable(sheet, chosen.column, unit)
      : fromOutput(file, quantiles, chosen.column);
  }
  const whole = source.isWhole ? output : toolOutput(file, readFileText(file), unit);
  return fromOutput(file, whole ?? output, chosen.column);
}

function fromOutput(path: string, output: ToolOutput, wanted: string | undefined): ParsedLatency {
  const {
    values,
    weights,
    summary,
    notes,
    flaw,
    failures = output.failures,
  } = chosenMeasurement(path, output, wanted);
  if (values !== undefined)
    return {
      distribution: empirical(weights === undefined ? values : { values, weights }),
      count: weights === undefined ? values.length : weights.reduce((sum, weight) => sum + weight, 0),
      notes,
      failures,
    };
  const distribution = summary === undefined ? undefined : fromSummary(summary);
  if (summary === undefined || distribution === undefined)
    throw new DataError(
      [
        `${path}: output of ${output.tool} must include tail quantiles, or a mean and a standard deviation`,
        ...notes.slice(1),
      ].join("; "),
    );
  return {
    distribution,
    count: summary.count ?? null,
    notes: [notes[0], ...meanNote(summary, distribution), ...notes.slice(1)],
    failures,
    flaw,
  };
}
