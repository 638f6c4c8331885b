/** Extracts the timestamps from a log that has one line per request. */
import { type TextSource, wholeLines } from "../text-source.ts";

const TIMESTAMP = [
  // 2026-12-25T09:00:00.123Z, 2026/12/25 09:00:00, and Python's 09:00:00,123
  "\\d{4}[-/]\\d\\d[-/]\\d\\d[T ]\\d\\d:\\d\\d:\\d\\d(?:[.,]\\d+)?(?:Z|[+-]\\d\\d:?\\d\\d\\b)?",
  // Web servers: 25/Dec/2026:09:00:00 +0000
  "\\d\\d/\\w{3}/\\d{4}:\\d\\d:\\d\\d:\\d\\d(?: [+-]\\d{4})?",
  // tcpdump (09:00:00.123456) and Unix time in seconds
  "\\d\\d:\\d\\d:\\d\\d\\.\\d+",
  "\\d{10}\\.\\d+",
  // syslog: Dec 25 09:00:00
  "[A-Z][a-z]{2} [ \\d]\\d \\d\\d:\\d\\d:\\d\\d",
].join("|");

/** Matches a log entry: a timestamp at or near the start of the line, followed by text. */
const ENTRY = new RegExp(`^(?:[^,;\\t|"]*?[ =])?\\[?(${TIMESTAMP})(?:\\]|\\s+(?![+-]?\\d|[,;|])\\S)`);

/** Matches a date with a comma, such as `Oct 13, 2026 @ 09:00:00.000`, which would parse as two columns. */
const DATE_WITH_COMMA =
  /^"?((?:[A-Z][a-z]+, )?[A-Z][a-z]+ \d{1,2}, \d{4}\D{1,4}\d{1,2}:\d\d(?::\d\d(?:\.\d+)?)?(?: [AP]M)?)"?$/;

/** Matches a line that holds only a syslog timestamp, which has no year. */
const YEARLESS = /^"?([A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d(?:\.\d+)?)"?$/;

const instantIn = (line: string): string | undefined =>
  (ENTRY.exec(line) ?? DATE_WITH_COMMA.exec(line) ?? YEARLESS.exec(line))?.[1];

const LINES = /\r\n|\r|\n/;
/** Number of lines inspected to decide whether a file is a log. */
const SAMPLE = 20;

/** If the source is a log, reduces each line to its timestamp. Otherwise, returns the source unchanged. */
export function timesOfLog(source: TextSource): TextSource {
  const lines = source.start
    .split(LINES)
    .filter((line) => line.trim() !== "")
    .slice(0, SAMPLE);
  // Only a majority of the lines need a timestamp, because one log entry can span several lines.
  if (lines.filter((line) => instantIn(line) !== undefined).length <= lines.length / 2) return source;
  return {
    ...source,
    start: reader()(source.start),
    *pieces() {
      const times = reader();
      for (const { text } of wholeLines(source.pieces())) yield times(text);
    },
  };
}

const MONTHS = "JanFebMarAprMayJunJulAugSepOctNovDec";

/**
 * Returns a function that replaces each log line with its timestamp, one chunk of the log at a time. If
 * timestamps have no year, the function advances the year whenever the month wraps around.
 */
function reader(): (text: string) => string {
  let year = 2000;
  let last = 0;
  const timeIn = (line: string): string => {
    // A line with no timestamp becomes a missing value.
    const time = instantIn(line) ?? (line.trim() === "" ? "" : "-");
    // Remove commas, which would be read as column separators.
    if (!/^[A-Z]/.test(time) || /\d{4}/.test(time)) return time.replace(/,(?=\d)/, ".").replaceAll(",", "");
    const month = MONTHS.indexOf(time.slice(0, 3));
    if (month < last) year++;
    last = month;
    return `${time.slice(0, 6)} ${year}${time.slice(6)}`;
  };
  return (text) => text.split(LINES).map(timeIn).join("\n");
}
