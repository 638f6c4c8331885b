/** Reads the seed, the length, and the number of runs from settings. */

import { DomainError } from "../../core/errors.ts";
import type { Settings } from "../../core/settings/setting-texts.ts";
import type { SharedKey } from "../../core/settings/shared-settings.ts";
import type { Grouping } from "../../core/spec/system.ts";
import { readGroupings } from "../../measure/planning/groupings.ts";
import {
  MIN_RUNS,
  metricsIn,
  type ReadRunOptions,
  readWarmUp,
  type WarmUp,
} from "../../measure/planning/options.ts";
import { chooseSeed } from "../../runs/seeds.ts";
import { SettingReader } from "../setting-reader.ts";

export interface Run {
  readonly seed: number;
  /** Whether the seed was picked at random because the user gave none. */
  readonly seedChosen: boolean;
  /** Number of runs, or null to run until the precision is reached. */
  readonly replications: number | null;
  readonly precision: number | null;
  /** Measured operations per run, or null to derive the number from the network and the quantiles. */
  readonly operations: number | null;
  /** Measured seconds per run, or null if the run is measured by count. */
  readonly duration: number | null;
  readonly warmUp: WarmUp | null;
  /** The metrics that the `precision` target applies to, or null for the study's default. */
  readonly measure: readonly string[] | null;
  readonly by: readonly Grouping[] | null;
  /**
   * In a run without clients, the maximum simulated time to wait for the events being timed, such as a leader
   * election. It is in seconds, or null for the study's default.
   */
  readonly horizon: number | null;
}

/** Converts the run settings to study options. Omits unset options and a randomly picked seed. */
export function runOptionsOf(run: Run): ReadRunOptions {
  const { seed, seedChosen, replications, precision, operations, warmUp, measure, by, horizon } = run;
  const options = {
    seed: seedChosen ? null : seed,
    minRuns: replications,
    maxRuns: replications,
    precision,
    operations,
    duration: run.duration,
    warmUp,
    measure,
    by,
    horizon,
  };
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== null));
}

/** Parses only run settings, such as `seed` and `runs`, and returns the study options that they specify. */
export function readRunSettings(where: string, settings: Settings): ReadRunOptions {
  const { precision, ...options } = runOptionsOf(
    readRun(new SettingReader(where, {}, settings), null, !("horizon" in settings)),
  );
  return precision === undefined || !("precision" in settings) ? options : { ...options, precision };
}

/**
 * Parses the run settings.
 *
 * @param decision default number of operations per run if the protocol decides once, and null otherwise
 */
export function readRun(reader: SettingReader, decision: number | null, withClients: boolean): Run {
  const { where } = reader;
  const seed = readSeed(where, reader.text("seed"));
  const replications = reader.number("runs") ?? null;
  if (replications !== null) reader.rejectIfSet(["precision"], "with runs");
  if (decision !== null && (replications ?? MIN_RUNS) < MIN_RUNS)
    throw new DomainError(
      `${where}: runs must be >= ${MIN_RUNS} for a protocol that decides only once, got ${replications}`,
    );
  const precision = replications === null ? (reader.number("precision") ?? null) : null;
  if (decision !== null)
    reader.rejectIfSet(["by", "horizon", "duration"], "for a protocol that decides only once");
  // A run with clients ends after a number of operations, and a run without clients ends at a time limit
  // (`horizon`). Only one of these limits applies, so ignore the protocol's default for the other limit. If
  // the user explicitly set the limit that does not apply, pass it on so that the study rejects it.
  const applies = (key: SharedKey): boolean => reader.has(key) || withClients === (key !== "horizon");
  const defaultOperations = decision === null ? undefined : String(decision);
  const measure = reader.text("measure");
  const warmUp = applies("warmUp") ? reader.text("warmUp") : undefined;
  return {
    seed: seed ?? chooseSeed(),
    seedChosen: seed === null,
    replications,
    precision,
    operations: applies("operations") ? (reader.number("operations", defaultOperations) ?? null) : null,
    duration: reader.number("duration") ?? null,
    warmUp: warmUp === undefined ? null : readWarmUp(where, warmUp),
    measure: measure === undefined ? null : metricsIn(measure),
    by: reader.text("by") === undefined ? null : readGroupings(where, String(reader.text("by"))),
    horizon: applies("horizon") ? (reader.number("horizon") ?? null) : null,
  };
}

export { chooseSeed };

/** Parses a seed. Returns null if none was given. */
export function readSeed(where: string, text: string | undefined): number | null {
  if (text === undefined) return null;
  // The error quotes the original string, because converting it to a number would round 2^53 + 1 to 2^53.
  const seed = /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (Number.isSafeInteger(seed)) return seed;
  throw new DomainError(
    `${where}: seed must be an integer >= 0 and <= ${Number.MAX_SAFE_INTEGER}, got ${text}`,
  );
}
