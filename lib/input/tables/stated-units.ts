/** Finds the units that a table's titles and comments state, and the columns that they describe. */
import { rateHeading, rateUnit } from "../../core/rates.ts";
import { unitIn, wordsOf } from "./column-names.ts";

/** A unit and the words before it, as in `mean latency in us`. */
interface Statement {
  readonly subject: readonly string[];
  readonly unit: string;
}

/** Matches up to six words after "in" or "unit:", or alone in brackets. */
const STATED =
  /(?:\bin |\bunits? ?[:=] ?|(?:^|\s)[([] ?(?=[\p{L}\d/ ]+[)\]]))(?=((?:1?\/)?[\p{L}\d/]+(?: [\p{L}\d/]+){0,5}))/giu;

/** Words that do not tell columns apart. */
const FILLER = /^(?:all|the|and|is|are|value|column)$/;

/** Matches the times that describe an experiment and not its requests. */
const EXPERIMENT =
  /\b(?:warm ?up|cool ?down|ramp|timeout|runtime|uptime|sleep|(?:run|test|experiment|benchmark) (?:duration|time|length))\b/;

/** For each kind of column, the words that describe it. A statement about one kind does not apply to the other. */
const KINDS = {
  latency: /\b(?:latency|latencie|lat|rtt|delay|response|ping|trip)\b/,
  instant: /\b(?:timestamp|interval|period|window|arrival|interarrival|gap|think)\b/,
} as const;
export type TimeKind = keyof typeof KINDS;

/** Splits text into words, without plural endings. */
const stemsOf = (text: string): string[] => wordsOf(text).map((word) => word.replace(/(?<=\p{L}{3})s$/u, ""));

function statementsIn(text: string, isUnit: (word: string) => boolean, pattern = STATED): Statement[] {
  const statements: Statement[] = [];
  let start = 0;
  for (const { 0: lead, 1: phrase, index = 0 } of text.matchAll(pattern)) {
    const words = phrase.split(" ");
    // Brackets hold nothing but the unit. Elsewhere, the sentence may go on.
    const candidates = /[([]/.test(lead)
      ? [phrase]
      : words.map((_, i) => words.slice(0, words.length - i).join(" "));
    const unit = candidates.find(isUnit);
    // Uppercase "US" is the country, not microseconds.
    if (unit === undefined || unit === "US" || index < start) continue;
    const subject = stemsOf(text.slice(start, index).replace(/.*(?:;|\. |\d ?\p{L}*,(?<!p[\d.]+,))/u, ""));
    start = index + lead.length + unit.length;
    const isSetting = /^ ?[)\]]? ?[:=] ?\d/.test(text.slice(start));
    if (!isSetting || KINDS.latency.test(subject.join(" "))) statements.push({ subject, unit });
  }
  return statements;
}

/**
 * Returns the unit that the texts state for a column, as it is written. A statement that names the column takes
 * precedence over a general one. Returns undefined if the statements conflict.
 *
 * @param names the column's header and other names for it
 * @param others names of the other columns, whose statements do not apply
 */
export function unitWritten(
  texts: readonly string[],
  isUnit: (word: string) => boolean,
  names: readonly string[],
  others: readonly string[],
  kind: TimeKind = "latency",
): string | undefined {
  const own = names.map(stemsOf).filter((words) => words.length > 0);
  const foreign = new Set(others.flatMap(stemsOf));
  const specific = ({ subject }: Statement): string[] =>
    subject.filter((word) => !KINDS[kind].test(word) && !FILLER.test(word));
  const namesColumn = (one: Statement): boolean =>
    own.some((words) => words.every((word) => one.subject.includes(word)));
  const namesGroup = (one: Statement): boolean =>
    specific(one).length > 0 && own.some((words) => specific(one).every((word) => words.includes(word)));
  const isGeneral = (one: Statement): boolean =>
    specific(one).length === 0 || specific(one).some((word) => !foreign.has(word));
  const namesKind = (one: Statement): boolean => isGeneral(one) && KINDS[kind].test(one.subject.join(" "));
  const namesNothingElse = (one: Statement): boolean =>
    isGeneral(one) &&
    ![EXPERIMENT, ...Object.values(KINDS)].some((words) => words.test(one.subject.join(" ")));
  const statements = texts.flatMap((text) => statementsIn(text, isUnit));
  const best = [namesColumn, namesGroup, namesKind, namesNothingElse]
    .map((applies) => statements.filter(applies).map(({ unit }) => unit))
    .find((units) => units.length > 0);
  const distinct = new Set(best?.map((unit) => perSecond(unit) ?? unit));
  return distinct.size === 1 ? best?.[0] : undefined;
}

/** A word of a rate's unit, which may be a power of ten, or text in brackets. */
const RATE_WORD = String.raw`(?:[([][^()[\]]+[)\]]|(?:[\p{L}\p{N}/^×*]|,(?=000))+)`;
/** Matches up to eight such words after "in" or "unit:". */
const RATE_STATED = new RegExp(
  String.raw`(?:\bin |\bunits? ?[:=] ?)(?=(${RATE_WORD}(?: ${RATE_WORD}){0,7}))`,
  "giu",
);

/** Returns the unit that a text states with all of its words, in a form that `rateUnit` reads. */
function knownRate(text: string): string | undefined {
  const { name, unit, unknown } = rateHeading(text);
  const isWhole = name === "" || rateUnit(name) !== undefined;
  return isWhole && unknown === undefined ? unit : undefined;
}

/** Returns a text that looks like a unit, but is none of a rate, without its brackets. */
function unknownRate(text: string): string | undefined {
  const plain = text.replace(/^[([]([^()[\]]+)[)\]]$/, "$1");
  const isShort = /^(?:\S+|(?:\S+ ){0,2}(?:\S*\/|per )\S+)$/.test(plain);
  const [, above, below] = /(\S+)\/(\S+)$/.exec(plain) ?? [];
  const isPath = above !== undefined && (rateUnit(above) ?? rateUnit(`/${below}`)) === undefined;
  return isShort && !isPath && rateHeading(`(${plain})`).unknown !== undefined ? plain : undefined;
}

/** Whether a text starts with a noun for requests, such as `req` or `ops`. */
const countsRequests = (text: string): boolean => rateHeading(`(${text.split(/[/ ]/)[0]})`).name === "";

/**
 * Returns the unit that the texts state for a column of rates, as in `throughput: krps` or `requests per minute`. It may
 * be a unit that the grammar lacks, which the reader must then refuse.
 */
export function rateWritten(
  texts: readonly string[],
  names: readonly string[],
  others: readonly string[],
): string | undefined {
  const own = names.map(stemsOf).filter((words) => words.length > 0);
  const isOwn = ({ subject }: Statement): boolean =>
    own.some((words) => words.every((word) => subject.includes(word)));
  const endsName = (text: string): boolean =>
    own.some((words) => words.at(-1) === stemsOf(text).at(-1)) && !/(?:\bin |[:=])[^,;]*$/.test(text);
  const unitOf = (text: string): string | undefined => knownRate(text) ?? unknownRate(text);
  // In prose about something else, a short word such as `k` is no factor.
  const isGeneral = (text: string): boolean =>
    knownRate(text) === undefined
      ? countsRequests(text) && unknownRate(text) !== undefined
      : rateHeading(text).period !== undefined || /^(?:thousands|millions)\b|^x\d/i.test(text);
  const named = texts
    .map((text) =>
      text.replace(/ ?[:=] ?| (?=per |[([])/giu, (gap, at: number) =>
        endsName(text.slice(0, at)) ? " in " : gap,
      ),
    )
    .flatMap((text) => statementsIn(text, (phrase) => unitOf(phrase) !== undefined, RATE_STATED))
    .find(isOwn);
  const stated = named?.unit ?? unitWritten(texts, isGeneral, names, others);
  return stated && unitOf(stated);
}

/** Converts a time unit, such as `ms` or `us/op`, to units per second. */
export const perSecond = (unit: string): number | undefined => unitIn([unit.split("/")[0].toLowerCase()]);

/**
 * Returns the time unit in a title or comment such as `RTT in ms` or `Latency (us)`, as units per second.
 *
 * @param header the table's column names, if the unit is for the one at `column`
 */
export function unitStated(
  texts: readonly string[],
  header: readonly string[] = [],
  column = 0,
  kind?: TimeKind,
): number | undefined {
  const isTime = (word: string): boolean => !word.includes(" ") && perSecond(word) !== undefined;
  const others = header.filter((_, i) => i !== column);
  return perSecond(unitWritten(texts, isTime, header.slice(column, column + 1), others, kind) ?? "");
}
