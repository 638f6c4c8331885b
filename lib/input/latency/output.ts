/** Types for parsed tool output, which holds one measurement or several to choose from. */
import { DataError, show, unknownName } from "../../core/errors.ts";
import type { Failures } from "../benchmarks/failed-requests.ts";
import { cellsText, wordsOf } from "../tables/column-names.ts";
import type { LatencySummary } from "./summary.ts";

/** Latencies in seconds, as either individual values or a summary. */
export interface Recorded {
  readonly values?: readonly number[];
  /** Number of occurrences of each value. Defaults to 1. */
  readonly weights?: readonly number[];
  readonly summary?: LatencySummary;
  /** The failures of this run, if the output has several runs. */
  readonly failures?: Failures;
  /** The reason why these are not the latencies of the real requests. It is also among the notes. */
  readonly flaw?: string | undefined;
  readonly notes: readonly string[];
}

/** A named measurement, which is parsed only if it is selected. */
export interface Measurement {
  /** The tool's name for the measurement, such as a host or an operation. */
  readonly name: string;
  /** The number of its run, from 1, if the output has several. */
  readonly run?: number;
  /** True if the number of its run selects it. */
  readonly isUsual?: boolean;
  readonly read: () => Recorded;
}

export interface ToolOutput {
  readonly tool: string;
  /** Noun for the measurements in messages, such as `host`, `tag`, or `operation`. */
  readonly kind: string;
  /** The measurements found in the output. There is always at least one. */
  readonly measurements: readonly Measurement[];
  /**
   * Name of the measurement to use by default. For example, it may be the total over all operations, or the
   * latencies corrected for coordinated omission.
   */
  readonly usual?: string;
  /** The failures in the whole output. */
  readonly failures?: Failures;
}

/**
 * A parser for one tool's output. Returns undefined if the text is in another format. `unit` is the number of
 * time units per second, such as 1000 for milliseconds, and applies only if the text states no unit.
 */
export type Format = (path: string, text: string, unit?: number) => ToolOutput | undefined;

/**
 * Finds the measurement named `wanted`, which may be the number of a run. If no name is given, finds the default measurement, or the only
 * measurement if there is just one.
 *
 * @throws DataError if no name is given and there are several measurements but no default
 * @throws UsageError if the requested name is unknown
 */
export function measurementNamed(path: string, output: ToolOutput, wanted: string | undefined): Measurement {
  const { kind, measurements, usual } = output;
  const names = measurements.map(({ name }) => name);
  const ofRun = measurements.filter(({ run }) => run !== undefined && String(run) === wanted);
  const mustChoose = (among: readonly Measurement[]): never => {
    const example = among.find(({ isUsual }) => isUsual) ?? among[0];
    const got = cellsText(among.map(({ name }) => name));
    throw new DataError(`${path}: one ${kind} must be chosen (FILE#${example.name}), got ${got}`);
  };
  if (wanted === undefined && usual === undefined && names.length > 1) mustChoose(measurements);
  const inRun = ofRun.length === 0 ? undefined : (ofRun.find(({ isUsual }) => isUsual) ?? mustChoose(ofRun));
  const name = inRun?.name ?? (wanted === undefined ? (usual ?? names[0]) : matchName(wanted, names));
  const measurement = measurements.find((one) => one.name === name);
  if (measurement === undefined) throw unknownName(path, kind, wanted ?? "", names);
  return measurement;
}

/** Reads the measurement that `measurementNamed` finds, and notes which others are left out. */
export function chosenMeasurement(path: string, output: ToolOutput, wanted: string | undefined): Recorded {
  const { tool, kind, measurements } = output;
  const { name, read } = measurementNamed(path, output, wanted);
  const recorded = read();
  const others = measurements.map((one) => one.name).filter((one) => one !== name);
  const left = others.length === 0 ? [] : [`${kind} ${show(name)}; left out: ${cellsText(others)}`];
  return { ...recorded, notes: [tool, ...left, ...recorded.notes] };
}

/**
 * Finds the name that equals `wanted`, ignoring case and punctuation. Failing that, finds the only name that
 * contains every word of `wanted`.
 */
function matchName(wanted: string, names: readonly string[]): string | undefined {
  if (names.includes(wanted)) return wanted;
  const words = wordsOf(wanted);
  const same = names.filter((name) => wordsOf(name).join(" ") === words.join(" "));
  if (same.length > 0) return same[0];
  const having = names.filter((name) => words.every((word) => wordsOf(name).includes(word)));
  return having.length === 1 && words.length > 0 ? having[0] : undefined;
}

/** Makes names unique by appending a number to those that are empty or repeated. */
export function numbered(names: readonly string[]): string[] {
  return names.map((name, i) =>
    name !== "" && names.indexOf(name) === names.lastIndexOf(name)
      ? name
      : `${name} ${names.slice(0, i + 1).filter((one) => one === name).length}`.trim(),
  );
}
