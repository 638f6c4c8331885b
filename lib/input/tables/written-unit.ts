/** Reads the unit that a heading, a label, or a cell states. */
import { dimensionOfText, parseQuantity, type WrittenUnit } from "../../core/units.ts";
import { unitIn } from "./column-names.ts";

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
    "kops/s": "kop/s",
    "mops/s": "Mop/s",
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

/** Like `writtenUnit`, but also knows `k` and `M`, which are units on an axis. In a cell, `4k` may be a name. */
export const axisUnitOf = (text: string): WrittenUnit =>
  /^[kKM]$/.test(text)
    ? { text, dimension: "one", factor: parseQuantity("unit", `1 ${text}`, "one") }
    : writtenUnit(text);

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
  if (text !== undefined) return { words: before, unit: text === "min" ? { text } : axisUnitOf(text) };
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
  return unit.dimension && !isWord && !mayBeRate ? { words, unit } : { words: heading };
}

/** Converts a number, without the rounding error of a decimal factor. It is unchanged unless the units have one dimension. */
export const converted = (value: number, from: WrittenUnit | undefined, to: WrittenUnit): number =>
  from?.factor && to.factor && from.dimension === to.dimension && from.factor !== to.factor
    ? Number(((value * from.factor) / to.factor).toPrecision(15))
    : value;
