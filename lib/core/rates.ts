/**
 * The grammar of rates, which settings, cells, and headings share.
 *
 * A unit is `[FACTOR] [NOUN] per [COUNT] PERIOD`, as in `/s`, `k req/min`, and `jobs per 5 min`. An abbreviation such as `rps`,
 * `tpmC`, or `Hz` stands for the noun and the period.
 */
import { secondsPer } from "./time-words.ts";

/** The size of a unit, which is `scale` events in `period` seconds. A count such as `kops` has no period. */
export interface RateUnit {
  readonly scale: number;
  readonly period?: number | undefined;
}

const FACTORS: readonly (readonly [words: RegExp, factor: number])[] = [
  [/^hundreds?$/i, 100],
  [/^(?:k|kilo|thousands?|['’]?000s?)$/i, 1e3],
  [/^M$|^(?:[Mm](?:ega|il|io|n|illions?)|MILLIONS?)$/, 1e6],
  [/^(?:bil|bn|billions?)$/i, 1e9],
];
const PREFIXES: Readonly<Record<string, number>> = { k: 1e3, K: 1e3, M: 1e6, G: 1e9 };

/** The nouns that mean any request. */
const REQUEST = /^(?:(?:op|operation|req|request|tx|txn|transaction|cmd|command|msg)s?|query|queries)$/i;
/** Other things that are counted. Most plurals need no entry. */
const COUNTED =
  /^(?:[#rc]|it|(?:call|commit|count|event|get|hit|item|iter|job|key|message|packet|pkt|put|read|record|row|task|tok|token|write)s?|matches|misses)$/i;
/** Amounts that are no counts, and factors that are ambiguous or unknown. */
const UNCOUNTED =
  /^(?:[kmgtp]?i?b(?:ps)?|\p{L}*(?:bit|byte|octet)s?|[mg%]|dozens?|lakhs?|crores?|trillions?)$/iu;
const ABBREVIATION = /^(?:(?:[rqt]|io|req)p([smhd])|op([mh])|hz)$/i;
const PER = /^(?:\/|per|pro)$/i;

/** Splits text into words, slashes, and factors such as `x1000`. */
const tokensOf = (text: string): string[] =>
  text
    .replace(/(?<=tpm)-?C(?![a-z])/gi, "")
    .replace(/(?<=\p{Ll}{2})(?=\p{Lu})|(?<=\p{L})-(?=\p{L})/gu, " ")
    .replace(/(?<![\p{L}\d])[x×*] ?(?=\d)/giu, " x")
    .match(/\/|[^\s_/]+/g) ?? [];

/** Reads a word such as `thousand`, or a power of ten such as `x1000`, `1000s`, or `10^6`. */
function factorOf(token: string): number | undefined {
  const power = token
    .replace(/^x|s$|,(?=000)/g, "")
    .replace(/^10\^/, "1e")
    .replace(/^10([³⁶⁹])$/, (_, raised: string) => `1e${raised.normalize("NFKD")}`);
  // `1s` and `10s` are times.
  if (/^1(?:0*|e\d)$/.test(power) && !/^10?s$/.test(token)) return Number(power);
  return FACTORS.find(([words]) => words.test(token))?.[1];
}

const isKnownNoun = (word: string): boolean => REQUEST.test(word) || COUNTED.test(word);

/** Whether a word may start with a factor that cannot be told from its noun, as in `mreq` or `kwidgets`. */
const hidesFactor = (word: string): boolean =>
  !isKnownNoun(word) && (/^[kKM]\p{L}{2,}s$/u.test(word) || (word[0] === "m" && isKnownNoun(word.slice(1))));

const isPlural = (word: string): boolean =>
  /^\p{L}{3,}s$/u.test(word) &&
  !UNCOUNTED.test(word) &&
  !hidesFactor(word) &&
  (factorOf(word) ?? secondsPer(word.toLowerCase())) === undefined;

/** Reads a period such as `s`, `5min`, or `10 seconds`. */
function periodOf(text: string): number | undefined {
  const [, count, word = ""] = /^([1-9]\d*)? ?(\p{L}+)\.?$/u.exec(text.toLowerCase()) ?? [];
  const seconds = word === "m" ? 60 : /^(?:yr|years?)$/.test(word) ? 31_557_600 : secondsPer(word);
  return seconds && Number(count ?? 1) * seconds;
}

/** Reads a noun or an abbreviation, with any prefix. */
function headOf(word: string, isNoun: (word: string) => boolean): RateUnit | undefined {
  const plain = (text: string, isKnown: boolean): RateUnit | undefined => {
    const short = ABBREVIATION.exec(text);
    if (short !== null) return { scale: 1, period: periodOf(short[1] ?? short[2] ?? "s") };
    return isKnown ? { scale: 1 } : undefined;
  };
  // A lowercase `m` means a million only in these customary words.
  const prefix = /^m(?:[rqto]|io)ps$/.test(word) ? 1e6 : PREFIXES[word[0]];
  const rest = word.slice(1);
  // `MIT` and `Git` are no multiples of iterations.
  const takesPrefix = isRequest(rest) || (rest.length > 2 && isKnownNoun(rest));
  const prefixed = prefix && !isKnownNoun(word) && plain(rest, takesPrefix);
  return prefixed ? { ...prefixed, scale: prefix } : plain(word, isNoun(word));
}

function unitOf(tokens: readonly string[], isNoun: (word: string) => boolean): RateUnit | undefined {
  const factor = factorOf(tokens[0] ?? "");
  const counted = tokens.slice(factor === undefined ? 0 : tokens[1] === "of" ? 2 : 1);
  const head = headOf(counted[0] ?? "", isNoun);
  const rest = counted.slice(head === undefined ? 0 : 1);
  const scale = (factor ?? 1) * (head?.scale ?? 1);
  // A number alone, as in `throughput (100)`, may be a label.
  const isAlone = head === undefined && (factor === undefined || /^[1-9]\d*$/.test(tokens[0]));
  if (rest.length === 0) return isAlone ? undefined : { scale, period: head?.period };
  if (head?.period !== undefined) return undefined;
  // `ops_sec` omits the slash. `ops_min` is a minimum.
  const isShort = /^s(?:ec|econd)?$/i.test(rest.join(" ")) && headOf(counted[0], isRequest) !== undefined;
  const period = isShort ? 1 : PER.test(rest[0]) ? periodOf(rest.slice(1).join(" ")) : undefined;
  return period === undefined ? undefined : { scale, period };
}

const isRequest = (word: string): boolean => REQUEST.test(word);

/** Reads a whole text as the unit of a rate or a count. Returns undefined if any part of it is unknown. */
export const rateUnit = (text: string): RateUnit | undefined =>
  unitOf(tokensOf(text), (word) => isKnownNoun(word) || isPlural(word));

/** Returns the size of a unit in events per second, or undefined unless it has a period. */
export function rateFactor(text: string): number | undefined {
  const unit = rateUnit(text);
  return unit?.period && unit.scale / unit.period;
}

/** The parts of a heading such as `throughput (k req/min)` or `jobs_per_hour`. */
export interface RateHeading extends RateUnit {
  /** The words that are not part of the unit. */
  readonly name: string;
  /** The unit, in a form that `rateUnit` reads. Absent if the heading has neither a factor nor a period. */
  readonly unit?: string | undefined;
  /** A unit or factor that the grammar does not know. */
  readonly unknown?: string | undefined;
  /** Unexplained text in brackets, if there is no period. It may be a unit, or only a label. */
  readonly remark?: string | undefined;
}

type Part = RateUnit & { readonly text: string };

/** Most tokens of a unit, as in `thousands of requests per 5 min`. */
const MAX_TOKENS = 6;
const BRACKETS = /[([]\s*(?:in )?([^()[\]]+?)\s*[)\]]/g;
const STATISTIC = /^(?:mean|avg|average|median|total|sum|overall|max|peak)$/i;
/** The words after `per` that name a table's own step. */
const STEP = /^(?:interval|bucket|bin|row|period|sample|step)$/i;

/** Removes the units and factors from the tokens outside brackets. Other nouns than requests belong to the name. */
function takeUnits(tokens: string[]): Part[] {
  const parts: Part[] = [];
  for (let start = 0; start < tokens.length; start++) {
    // In `tput_1000`, the number is more likely a setting.
    if (/^(?:\d+|10+s)$/.test(tokens[start]) && tokens[start + 1] !== "/") continue;
    for (let length = Math.min(MAX_TOKENS, tokens.length - start); length > 0; length--) {
      const unit = unitOf(tokens.slice(start, start + length), isRequest);
      if (unit === undefined || (unit.period === undefined && unit.scale === 1)) continue;
      const before = tokens[start - 1] ?? "";
      if (PER.test(before)) break;
      const text = tokens.splice(start--, length).join(" ");
      const spelled = text
        .replace(/^\/ /, "1/")
        .replace(/^per .*/i, (words) => words.toLowerCase())
        .replace(/ (?:\/|per) /i, "/");
      // `ops_sec` becomes `ops/sec`.
      parts.push({ ...unit, text: spelled.replace(/^(?!per )(\S+) (?=s(?:ec|econd)?$)/i, "$1/") });
      break;
    }
  }
  return parts;
}

/** Finds the factor and the period in the heading of a column of rates or counts. */
export function rateHeading(heading: string): RateHeading {
  const parts: Part[] = [];
  const remarks: string[] = [];
  const outside = heading.replace(BRACKETS, (_, text: string) => {
    const unit = rateUnit(text);
    if (unit && (unit.period !== undefined || unit.scale !== 1 || isRequest(text)))
      parts.push({ ...unit, text });
    else remarks.push(text);
    return " ";
  });
  const all = tokensOf(outside);
  const tokens = [...all];
  parts.push(...takeUnits(tokens));
  const stated = parts.filter((part) => part.period !== undefined || part.scale !== 1);
  const periods = new Set(parts.flatMap(({ period }) => period ?? []));
  const scales = new Set(parts.map(({ scale }) => scale).filter((scale) => scale !== 1));
  const [period] = periods;
  const [scale = 1] = scales;
  const amount = all.find(
    (word, i) =>
      (UNCOUNTED.test(word) || hidesFactor(word)) &&
      rateUnit(word) === undefined &&
      (PER.test(all[i + 1] ?? "") || headOf(all[i + 1] ?? "", isRequest) !== undefined),
  );
  // A slash may also be part of a path, as in `GET /api/users`.
  const divides = (word: string): boolean =>
    !/(?:^|\s)\/\p{L}/u.test(outside) && (/put$|^rate$/i.test(word) || rateUnit(word) !== undefined);
  const per = tokens.findIndex(
    (word, i) =>
      PER.test(word) && !STEP.test(tokens[i + 1] ?? "step") && (word !== "/" || divides(tokens[i - 1] ?? "")),
  );
  const isUnitLike = (text: string): boolean =>
    /^[x×*÷/] ?[\d.]|^10\^|^1(?:,?000)+$|^[\d.]+e-?\d/i.test(text) ||
    (UNCOUNTED.test(text) && text !== "B") ||
    /^\p{L}ps$/iu.test(text) ||
    (period === undefined && /[^\s/] ?\/|\bper\b/i.test(text) && !STEP.test(tokensOf(text).at(-1) ?? ""));
  const unknown =
    (periods.size > 1 || scales.size > 1 ? stated.map(({ text }) => text).join(" ") : undefined) ??
    amount ??
    remarks.find(isUnitLike) ??
    (period === undefined && per >= 0 ? `per ${tokens[per + 1]}` : undefined);
  const whole = stated.find((part) => part.scale === scale && part.period === period)?.text;
  const periodText = stated.find((part) => part.period !== undefined)?.text;
  return {
    name: [tokens.join(" ").replace(/(?:^| )in$/, ""), ...remarks.map((text) => `(${text})`)]
      .join(" ")
      .trim(),
    scale,
    period,
    unit: whole ?? (periodText && `x${scale} ${periodText.replace(/^1\//, "/")}`),
    unknown,
    remark: period === undefined ? remarks.find((text) => !STATISTIC.test(text)) : undefined,
  };
}

/** Whether a heading is nothing but the unit of a rate of requests, such as `ktps` or `requests per minute`. */
export function namesRequestRate(heading: string): boolean {
  const { name, period, unknown } = rateHeading(heading);
  return name === "" && period !== undefined && unknown === undefined;
}
