/** The flags of `sweep` that add measurements of a real system. */
import { parse } from "node:path";
import { show, UsageError } from "../../../lib/core/errors.ts";
import { readSettings, type Settings } from "../../../lib/core/settings/setting-texts.ts";
import type { MeasurementOptions } from "../../../lib/results/measured/measurements.ts";
import type { StudyFile } from "../../../lib/study/backends/study-file.ts";

export interface MeasurementFlags {
  readonly measurements?: readonly string[];
  readonly calibrate?: readonly string[];
  readonly select?: readonly string[];
  readonly skip?: readonly string[];
  readonly rename?: readonly string[];
  readonly where?: readonly string[];
  readonly at?: readonly string[];
  readonly unit?: string;
  readonly score?: true;
  /** False with `--no-simulate`. */
  readonly simulate?: boolean;
  readonly out?: string;
}

/** Splits a list at its commas. A backslash keeps a comma in a header or a value. */
const listIn = (text: string): string[] =>
  text.split(/(?<!\\),/).map((item) => item.replaceAll("\\,", ",").trim());

/** Converts the flags to options of `withMeasurements`. Throws a `UsageError` if there is no file for them. */
export function measurementOptions(flags: MeasurementFlags): MeasurementOptions {
  const { measurements = [], select = [], skip = [], rename = [], where = [], at = [], unit } = flags;
  const given = Object.entries({ select, skip, rename, where, at, unit: unit === undefined ? [] : [unit] });
  const [flag, values] = given.find(([, list]) => list.length > 0) ?? [];
  if (flag !== undefined && measurements.length === 0)
    throw new UsageError(`sweep: --${flag} needs --measurements, got ${show(values?.[0])} without a file`);
  if ((flags.score || flags.simulate === false) && measurements.length === 0)
    throw new UsageError(`sweep: --${flags.score ? "score" : "no-simulate"} needs --measurements`);
  if (flags.simulate === false && flags.out !== undefined)
    throw new UsageError("sweep: --no-simulate has no rows for --out to write; use --json");
  const conditions = Object.entries(readSettings("sweep", "--where", where));
  return {
    columns: {
      ...Object.fromEntries(skip.flatMap(listIn).map((header) => [header, null])),
      ...readSettings("sweep", "--rename", rename),
    },
    where: Object.fromEntries(conditions.map(([header, text]) => [header, listIn(text)])),
    at: readSettings("sweep", "--at", at),
    ...(select.length === 0 ? {} : { select: select.flatMap(listIn) }),
    ...(unit === undefined ? {} : { unit }),
  };
}

/** Adds a calibration in the form `COSTS to METRIC=VALUE at KEY=VALUE…` to a study. */
function withCalibration(study: StudyFile["study"], text: string): StudyFile["study"] {
  const [, costs, target, at = ""] = /^(.+?) to (.+?)(?: at (.+))?$/.exec(text.trim()) ?? [];
  if (costs === undefined)
    throw new UsageError(
      `sweep: --calibrate must be like "fsync to capacity=920/s at system=raft", got ${show(text)}`,
    );
  const read = (pairs: string): Settings =>
    readSettings("sweep", "each setting of --calibrate", pairs.split(/[\s,]+(?=[\w.]+=)/).filter(Boolean));
  return study.calibrate(costs, readSettings("sweep", "the target of --calibrate", [target]), read(at));
}

/** Adds calibrations and files of measurements to a study. Several files are labeled with their names. */
export function withMeasuredFiles(study: StudyFile["study"], flags: MeasurementFlags): StudyFile["study"] {
  const { measurements: files = [] } = flags;
  const options = measurementOptions(flags);
  const names = files.map((file) => parse(file).name);
  const labels = new Set(names).size === names.length ? names : files;
  return files.reduce(
    (all, file, i) =>
      all.withMeasurements(file, files.length > 1 ? { ...options, label: labels[i] } : options),
    (flags.calibrate ?? []).reduce(withCalibration, study),
  );
}
