/** The log that fio writes with `write_lat_log`: a line per request, without names. */
import { DataError } from "../core/errors.ts";
import type { Format } from "./latency-output.ts";

/** Milliseconds since the start, the value, the direction, bytes, offset; since version 3 the value is in nanoseconds. */
const LINE = /^(\d+), (\d+), ([0-2]), \d+, \d+(?:, .*)?$/;
const DIRECTIONS = ["read", "write", "trim"] as const;
const NS = 1e9;

/** Latencies by direction. @throws DataError where the file's name does not say that its values are latencies */
export const fioLog: Format = (path, text, unit = NS) => {
  const lines = text.split(/\r\n|\r|\n/).filter((line) => line.trim() !== "");
  if (lines.length === 0 || !lines.slice(0, 20).every((line) => LINE.test(line))) return undefined;
  // Its logs of bandwidth and of operations look the same.
  if (!/lat/i.test(path.replace(/^.*[/\\]/, "")))
    throw new DataError(
      `${path}: name of a log of fio must end with _lat.log, for its bandwidth logs look the same`,
    );
  const byDirection = DIRECTIONS.map((): number[] => []);
  for (const line of lines) {
    const [, , value, direction] = LINE.exec(line) ?? [];
    if (value !== undefined) byDirection[Number(direction)].push(Number(value) / unit);
  }
  return {
    tool: "fio's log",
    kind: "direction",
    measurements: DIRECTIONS.flatMap((name, i) =>
      byDirection[i].length === 0 ? [] : [{ name, read: () => ({ values: byDirection[i], notes: [] }) }],
    ),
  };
};
