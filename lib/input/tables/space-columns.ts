/** Detects space-separated columns, as printed by R, NumPy, and command-line tools. */
import { startOfText } from "../text-source.ts";

/** Removes the spaces within timestamps, so that they are not split into columns. */
const joinTimestamps = (text: string): string =>
  text
    .replace(/(\d[-/.]\d\d?[-/.]\d+) (?=\d\d?[:.]\d\d)/g, "$1T")
    // Formats such as "Fri Dec 25 09:00:03 2026" and "20261225 090003".
    .replace(/\b(?:\w{3} )?([A-Z]\w\w) +(\d{1,2}) (\d\d:\d\d:\d\d\S*)(?: \w{3,4})? (\d{4})\b/g, "$2-$1-$4T$3")
    .replace(/\b((?:19|20)\d{6}) (?=\d{6}\b)/g, "$1T")
    .replace(/(:\d\d(?:\.\d+)?) (?=[+-]\d{4}\b)/g, "$1");

const trimmed = (text: string): string => text.replace(/^ +| +$/gm, "");

/** Treats any run of spaces as a separator. */
const single = (text: string): string => trimmed(joinTimestamps(text)).replace(/ +/g, "\t");
/** Treats only two or more spaces as a separator, for names with spaces: `New York     183`. */
const wide = (text: string): string => trimmed(joinTimestamps(text)).replace(/ {2,}/g, "\t");
/** Treats spaces outside quotes as separators, for R's output: `"New York" 0 183`. */
const quoted = (text: string): string =>
  trimmed(text).replace(/"([^"\n]*)"|(\S+)| +/g, (_, inQuotes?: string, bare?: string) =>
    inQuotes !== undefined ? (inQuotes === "" ? " " : inQuotes) : (bare ?? "\t"),
  );

const NUMERAL = /^[\d.+-]+(?:e[+-]?\d+)?$/i;

/** Returns true if all rows after the first have the same number of cells and end with a number. */
function isTable(lines: readonly string[], minDataRows: number): boolean {
  const rows = lines.map((line) => line.split("\t"));
  const width = rows.at(-1)?.length ?? 0;
  return (
    width > 1 &&
    rows.length > minDataRows &&
    rows.slice(1).every((row) => row.length === width && NUMERAL.test(row[width - 1]))
  );
}

/** Returns true if a line or its first cell starts a comment. `#3` and a spreadsheet's `#N/A` are values. */
export const isComment = (text: string): boolean => /^\s*#(?!\d|N\/A|[A-Z/0]+[!?])/.test(text);

/** Applies a conversion to all lines but comments, which stay single cells. */
const outsideComments =
  (convert: (text: string) => string) =>
  (text: string): string =>
    text.includes("#")
      ? text.replace(/.+/g, (line) => (isComment(line) ? line : convert(line)))
      : convert(text);

/**
 * Returns a function that converts the text's separating spaces to tabs, or undefined if it is not
 * space-separated.
 *
 * @param comments the comments above the text, one of which may be its header
 */
export function tabsForSpaces(
  given: string,
  comments: readonly string[],
): ((text: string) => string) | undefined {
  const lines = startOfText(given)
    .split(/\r\n|\r|\n/)
    .filter((line) => line.trim() !== "");
  const rows = lines.filter((line, i) => i === 0 || !isComment(line));
  const asWritten = converterFor(lines, 2);
  if (asWritten !== undefined) return asWritten;
  // Below a comment with as many words as they have cells, two rows are enough.
  const widthOf = (line = ""): number => single(line).split("\t").length;
  const hasHeader = comments.some((comment) => rows.every((row) => widthOf(row) === widthOf(comment)));
  const convert = converterFor(rows, hasHeader ? 1 : 2);
  return convert && outsideComments(convert);
}

function converterFor(lines: readonly string[], minDataRows: number): ((text: string) => string) | undefined {
  const has = (sign: RegExp): boolean => lines.some((line) => sign.test(line));
  if (has(/[,;\t|]/)) return undefined;
  const inTabs = (change: (text: string) => string): string[] => lines.map(change);
  if (has(/"/)) return has(/" +["\d]/) && isTable(inTabs(quoted), 1) ? quoted : undefined;
  const first = inTabs(single);
  // Also accept a list of numbers on a single line.
  const numbers = first.length === 1 ? first[0].split("\t") : [];
  if (isTable(first, minDataRows) || (numbers.length > 2 && numbers.every((one) => /^[\d.+-]+$/.test(one))))
    return single;
  return isTable(inTabs(wide), 2) ? wide : undefined;
}
