/**
 * Finds labeled statistics in free-form text, such as `Latency 99th percentile : 12.4 ms`, `8 ms 95th`, or
 * `p99=12ms`.
 */
import { unitIn, wordsOf } from "../tables/column-names.ts";
import { tableNumerals } from "../tables/table-numerals.ts";
import { type Format, numbered, type Recorded } from "./output.ts";
import { type Entry, statisticOf, summaryOf } from "./statistics-by-name.ts";

const NUMBER = "\\d+(?:\\.\\d+)?";
/** A statistic's value may also have a decimal comma, or marks between its thousands. */
const NUMERAL = "\\d+(?:[.,]\\d+)*";
const UNIT = "(?:ns|nsec|us|µs|μs|usec|usecs|microseconds|ms|msec|msecs|milliseconds|s|sec|secs|seconds)";
const NAME_FIRST = new RegExp(
  `^(?<name>.*?)(?:\\s*[:=]+\\s*|\\s+)(?<value>${NUMERAL}) ?(?<unit>${UNIT})?$`,
  "i",
);
const NAME_LAST = new RegExp(`^(?<value>${NUMERAL}) ?(?<unit>${UNIT}) (?<name>.+?)\\.?$`, "i");
/** Matches slash-separated lists, such as `min/median/99th latency: 100/250/1500 µs`. */
const SLASH_SEPARATED = new RegExp(
  `([\\w.]+(?:/[\\w.]+)+)\\b[^:=\\d]*[:=] *([\\d.]+(?:/[\\d.]+)+) *(${UNIT})?`,
  "i",
);

/** Matches a line that holds only a number. A file with many such lines is read as raw samples instead. */
const SAMPLE_LINE = new RegExp(`^[ \\t]*${NUMBER} ?(?:${UNIT})?[ \\t\\r]*$`, "gm");
const MAX_BARE_NUMBERS = 5;

/**
 * A time or count with its label. `unit` is the number of stated time units in a second, such as 1000 for ms,
 * or undefined if no unit is stated.
 */
type LabeledValue = readonly [name: string, value: string, unit: number | undefined, line: number];

interface Section {
  readonly title: string;
  readonly stated: LabeledValue[];
}

const unitOf = (text: string | undefined): number | undefined =>
  text === undefined ? undefined : unitIn([text.toLowerCase()]);

/** Parses a fragment that pairs a statistic's name with a value. Returns undefined for any other text. */
function parseStatistic(part: string, line: number): LabeledValue | undefined {
  const text = part.trim();
  const { name = "", value, unit } = (NAME_FIRST.exec(text) ?? NAME_LAST.exec(text))?.groups ?? {};
  // Strip any prefix with the tool's name: `sockperf: ---> percentile 99.000 = 18.600`.
  const own = name.replace(/^.*(?:: |-> )(?=.)/, "");
  const isNumber = /^\d+(?:\.\d+)?$/.test(own);
  if (value === undefined || (!isNumber && statisticOf(own) === undefined)) return undefined;
  return [own, value, unitOf(unit) ?? unitIn(wordsOf(own)), line];
}

function parseSlashSeparated(text: string, line: number): LabeledValue[] {
  const [, names, times, unit] = SLASH_SEPARATED.exec(text) ?? [];
  if (names === undefined) return [];
  const values = times.split("/");
  return names
    .split("/")
    .flatMap((name, i): LabeledValue[] =>
      statisticOf(name) === undefined || values[i] === undefined
        ? []
        : [[name, values[i], unitOf(unit), line]],
    );
}

/**
 * Splits text into sections, each starting at a line that ends with a colon, and collects their statistics.
 */
function sectionsOf(text: string): Section[] {
  const sections: Section[] = [{ title: "", stated: [] }];
  for (const [i, line] of text.split(/\r\n|\r|\n/).entries()) {
    const title = /^\s*([^:=]*\p{L}[^:=]*):\s*$/u.exec(line)?.[1];
    if (title !== undefined) sections.push({ title, stated: [] });
    const parts = line
      .replace(/\bp\((\d+(?:\.\d+)?)\)/g, "p$1")
      .replace(/ ?\((ns|us|µs|ms|s|\w*sec\w*)\)/gi, " $1")
      .split(/[;[\]()]|,(?!\d)|(?<!\d),/)
      .map((part) => parseStatistic(part, i + 1));
    const inOrder = parseSlashSeparated(line, i + 1);
    const stated =
      inOrder.length > 0 ? inOrder : parts.filter((one): one is LabeledValue => one !== undefined);
    const last = sections[sections.length - 1];
    const differs = ([name, value]: LabeledValue): boolean =>
      last.stated.some(([known, was]) => known === name && was !== value);
    // A line that states several statistics again describes other requests, as progress lines and totals do.
    if (stated.length > 1 && stated.some(differs)) sections.push({ title: last.title, stated });
    else last.stated.push(...stated);
  }
  return sections;
}

const isCount = (name: string): boolean => statisticOf(name) === "count";

/** Parses any text that contains labeled quantiles, or a labeled mean and standard deviation. */
export const namedTimes: Format = (path, whole, given) => {
  // Ignore comments, which may summarize a table of raw samples below them.
  const text = whole.replace(/^[ \t]*#.*$/gm, "");
  const numbersAlone = text.match(SAMPLE_LINE)?.length ?? 0;
  if (/^\s*[[{]/.test(text) || !/[:=%\p{L}]/u.test(text) || numbersAlone > MAX_BARE_NUMBERS) return undefined;
  // A value without a unit takes the unit in its section's title. Failing that, if the whole text mentions
  // only one unit, that unit is used.
  const mentioned = new Set(
    [...text.matchAll(new RegExp(`(?<![\\p{L}\\d])${UNIT}(?![\\p{L}])`, "gu"))].map(([unit]) => unitOf(unit)),
  );
  const only = mentioned.size === 1 ? [...mentioned][0] : undefined;
  const sections = sectionsOf(text);
  const numerals = tableNumerals({ path, separator: "\t" }, [], () => [])();
  for (const [name, value, , line] of sections.flatMap(({ stated }) => stated))
    numerals.see(value, line, name);
  const found = sections.flatMap(({ title, stated }) => {
    const unit = given ?? unitIn(title.toLowerCase().split(/[^\p{L}]+/u)) ?? only;
    const entries = stated.map(([name, numeral, own]): Entry => {
      const value = numerals.read(numeral) ?? Number.NaN;
      return [name, isCount(name) ? value : value / (own ?? unit ?? 1000)];
    });
    const summary = summaryOf(entries);
    const isGuessed =
      unit === undefined && stated.some(([name, , own]) => !isCount(name) && own === undefined);
    const recorded = { notes: isGuessed ? ["times in ms"] : [] };
    return summary === undefined ? [] : [{ title: title.trim(), recorded: { ...recorded, summary } }];
  });
  const best = found.filter(({ recorded }) => recorded.summary.quantiles.length > 0);
  const chosen = best.length > 0 ? best : found;
  if (chosen.length === 0) return undefined;
  const names = numbered(chosen.map(({ title }) => title));
  return {
    tool: "labeled statistics",
    kind: "section",
    measurements: chosen.map(({ recorded }, i) => ({ name: names[i], read: (): Recorded => recorded })),
  };
};

/** Matches a duration within a line, as in `GET /a took 12 ms` or `duration=12ms`. */
const IN_LINE = new RegExp(`(?<=[ =(:])(${NUMBER}) ?(${UNIT})(?![\\w/])`, "g");

/** Pairs each time with the percentage on its line, if both rise as in a CDF. Otherwise, returns no entries. */
function cumulativeEntries(lines: readonly string[], times: readonly number[]): Entry[] {
  if (times.some((time, i) => time < times[i - 1]) || times[0] === times.at(-1)) return [];
  const percents = lines.map((line) => Number(/([\d.]+) ?%/.exec(line)?.[1]));
  const last = percents[percents.length - 1];
  const isCdf =
    last >= 90 && last > percents[0] && percents.every((p, i) => p >= (percents[i - 1] ?? 0) && p <= 100);
  return isCdf ? percents.map((p, i) => [`${p}%`, times[i]]) : [];
}

/** Parses text that has one duration per line: a log, or a list such as `90% of requests within 5 ms`. */
export const timesInLines: Format = (_path, text) => {
  const lines = text.split(/\r\n|\r|\n/).filter((line) => line.trim() !== "");
  const timesOf = (line: string): RegExpMatchArray[] =>
    /[\t;|]/.test(line) ? [] : [...line.matchAll(IN_LINE)];
  if (
    lines.length < 2 ||
    !lines.slice(0, 20).every((line) => timesOf(line).length === 1 && /\S \S+ \S/.test(line))
  )
    return undefined;
  const times = lines.map(timesOf).filter((found) => found.length === 1);
  const left = lines.length - times.length;
  const values = times.map(([[, number, unit]]) => Number(number) / (unitOf(unit) ?? Number.NaN));
  const notes = left === 0 ? [] : [`${left} lines without a time left out`];
  const summary = summaryOf(
    cumulativeEntries(
      times.map(([{ input = "" }]) => input),
      values,
    ),
  );
  if (summary !== undefined)
    return {
      tool: "a list of percentiles",
      kind: "list",
      measurements: [{ name: "list", read: () => ({ summary, notes }) }],
    };
  return { tool: "log", kind: "log", measurements: [{ name: "log", read: () => ({ values, notes }) }] };
};
