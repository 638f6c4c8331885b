/** Reads the unit that a heading, a label, or a cell states. */
import { rateHeading, rateUnit } from "../../core/rates.ts";
import { dimensionOfText, parseQuantity, type WrittenUnit } from "../../core/units.ts";
import { unitIn, wordsOf } from "./column-names.ts";

/** Other spellings of units, in lowercase. */
const SPELLINGS = new Map(
  Object.entries({
    byte: "B",
    bytes: "B",
    kib: "KiB",
    mib: "MiB",
    gib: "GiB",
    kbps: "kbit/s",
    mbps: "Mbit/s",
    gbps: "Gbit/s",
    minutes: "min",
    hours: "h",
    days: "d",
    percent: "%",
    pct: "%",
  }),
);

export function writtenUnit(text: string): WrittenUnit {
  // A time per operation is a time.
  const plain = text.replace(/\/(?:op|iter|req)$/, "").replace(/\/sec$/, "/s");
  const perSecond = unitIn([plain.toLowerCase()]);
  if (perSecond !== undefined) return { text, dimension: "time", factor: 1 / perSecond };
  if (text === "1") return { text, dimension: "one", factor: 1 };
  // `MBps` may mean bytes, and `k` may mean 1,024.
  if (/Bps$|^[kKM]?$|\(/.test(plain)) return { text };
  const one = `1 ${SPELLINGS.get(plain.toLowerCase()) ?? plain}`;
  const dimension = dimensionOfText(one);
  return dimension === undefined
    ? { text }
    : { text, dimension, factor: parseQuantity("unit", one, dimension) };
}

/** Like `writtenUnit`, but also knows factors such as `k` and `x1000`, which are units on an axis. In a cell, `4k` may be a name. */
export function axisUnitOf(text: string): WrittenUnit {
  const { scale = 1, period } = rateUnit(text) ?? {};
  if (period !== undefined) return { text, dimension: "rate", factor: scale / period };
  return scale === 1 ? writtenUnit(text) : { text, dimension: "one", factor: scale };
}

const BRACKETS = /^(.*?)\s*[[(]([^[\]()]+)[\])]$/;

/** Returns the unit in the brackets that end a label, such as `Latency (ms)`. */
export function unitInLabel(label: string): WrittenUnit | undefined {
  const text = BRACKETS.exec(label)?.[2];
  return text === undefined ? undefined : axisUnitOf(text);
}

/** Splits a heading such as `latency (ms)`, `p99_ms`, or `sizeBytes` into its words and its unit, if it has one. */
export function splitHeading(heading: string): { readonly words: string; readonly unit?: WrittenUnit } {
  const [, before, text] = BRACKETS.exec(heading) ?? [];
  // In a heading, `min` is more often a minimum than a minute.
  const bracketed = text === undefined ? undefined : text === "min" ? { text } : axisUnitOf(text);
  const rate = rateHeading(heading);
  const isRate = rate.period !== undefined && rate.unknown === undefined;
  // A factor and a period may be apart, as in `rps (x1000)`.
  if (bracketed && !(isRate && rate.unit !== text && rateUnit(text)))
    return { words: before, unit: bracketed };
  const spaced = heading
    .replace(/(?<=[a-z\d]{2})(?=[A-Z](?:[a-z]+|i?B)$)/, " ")
    .replace(/[_ ]per[_ ]|Per /, "/");
  const [, words = "", last = heading] = /^(?:(.*)[ _.-])?(.+)$/.exec(spaced) ?? [];
  const unit = writtenUnit(last.replace(/^[A-Z]s$/, (short) => short.toLowerCase()));
  const isWord = /^(?:min|[dhB]|second|bit|1)$/.test(last) || (words === "" && /^s$/i.test(last));
  // `ops_s` and `MB_s` are per second.
  const previous = words.split(/[ _.-]/).at(-1) ?? "";
  const mayBeRate =
    /^s(?:ec)?$/i.test(last) &&
    /^(?:\w*[^s]s|[kmgt]?i?b(?:it|yte)?|[km]?(?:op|req|msg|txn?)|iter|tok)$/i.test(previous);
  if (unit.dimension && unit.dimension !== "rate" && !isWord && !mayBeRate && !bracketed)
    return { words, unit };
  // A unit ends its heading, unlike the one in `high_qps_latency`.
  const isLast = bracketed !== undefined || wordsOf(rate.name).at(-1) !== wordsOf(heading).at(-1);
  return isRate && isLast && rate.unit
    ? { words: rate.name, unit: axisUnitOf(rate.unit) }
    : { words: heading };
}

/** Converts a number, without the rounding error of a decimal factor. It is unchanged unless the units have one dimension. */
export const converted = (value: number, from: WrittenUnit | undefined, to: WrittenUnit): number =>
  from?.factor && to.factor && from.dimension === to.dimension && from.factor !== to.factor
    ? Number(((value * from.factor) / to.factor).toPrecision(15))
    : value;
