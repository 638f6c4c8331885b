/** Reads fio's `write_lat_log` output, which has one line per request and no header. */
import { DataError } from "../../core/errors.ts";
import type { Format } from "../latency/output.ts";

/**
 * Fields: time in ms, value, direction, size in bytes, and offset. Since fio 3, latencies are in nanoseconds.
 */
const LINE = /^(\d+), (\d+), ([0-2]), \d+, \d+(?:, .*)?$/;
const DIRECTIONS = ["read", "write", "trim"] as const;
const NS = 1e9;

/** Reads latencies for each I/O direction. Throws a `DataError` unless the file name contains "lat". */
export const fioLog: Format = (path, text, unit = NS) => {
  const lines = text.split(/\r\n|\r|\n/).filter((line) => line.trim() !== "");
  if (lines.length === 0 || !lines.slice(0, 20).every((line) => LINE.test(line))) return undefined;
  // Bandwidth and IOPS logs have the same format, so only the file name identifies a latency log.
  if (!/lat/i.test(path.replace(/^.*[/\\]/, "")))
    throw new DataError(
      `${path}: the name of a fio latency log must end with _lat.log, because bandwidth logs have the same format`,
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
