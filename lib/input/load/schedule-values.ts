/** Reads a column of load, and determines whether it holds rates, counts per row, or a cumulative counter. */

import { DataError, show } from "../../core/errors.ts";
import { type RateHeading, rateHeading, rateUnit } from "../../core/rates.ts";
import { wordsOf } from "../tables/column-names.ts";
import { type NumberTable, nameOf } from "../tables/number-columns.ts";
import { isGap } from "../tables/numerals.ts";
import type { SheetRow } from "../tables/sheet.ts";

/** The meaning of a column. A number is the length in seconds of the period that each value refers to. */
export type Meaning = number | "counts" | "counter";

/** The meanings that a user can append to a file name. */
export const MEANINGS: Readonly<Record<string, Meaning>> = {
  "per-second": 1,
  "per-minute": 60,
  "per-hour": 3600,
  counts: "counts",
  counter: "counter",
};

const AMOUNT = /^((?:< ?)?[+\-−]?[.,]?\d[\d.,'’ ]*?(?:[eE][+-]?\d+)?) ?((?:(?<= )1(?=\/)|[^\d.,'’ ]).*)?$/;

/** A cell such as `1.20K req/s`. */
interface Amount {
  readonly number: string;
  readonly scale: number;
  /** Seconds in the unit's denominator, if the cell states a rate. */
  readonly period: number | undefined;
}

function amountOf(text: string): Amount | undefined {
  if (/^\d+$/.test(text)) return { number: text, scale: 1, period: undefined };
  const [, number, written] = AMOUNT.exec(text) ?? [];
  if (number === undefined) return undefined;
  // In Grafana's exports, `B` is a billion, and `ops` is per second.
  const spelled = written?.replace(/^B(?= |$)/, "billion").replace(/ops$/, "ops/s");
  const unit = spelled === undefined ? { scale: 1 } : rateUnit(spelled);
  return unit && { number: number.trim(), scale: unit.scale, period: unit.period };
}

/** Returns true if a cell holds a number of requests or a rate. */
export const isAmount = (text: string): boolean => amountOf(text) !== undefined;

/** Returns the period of a Prometheus query or rule, such as `sum(rate(http_requests_total[5m]))`. */
function queryPeriod(name: string): number | undefined {
  if (/\bi?rate\(.*\[/.test(name) || /\bi?rate\(\w+_\w+/.test(name))
    return Number(/\*\s*(60|3600)\b|\b(60|3600)\s*\*/.exec(name)?.slice(1).join("") ?? 1);
  const window = /\bincrease\(.*\[(\d+[smhd])\]/.exec(name);
  if (window !== null) return rateUnit(`/${window[1]}`)?.period;
  // Recording rules are named like `job:http_requests:rate5m`.
  return /:\w*rate\d*[smhd]?\b/.test(name) ? 1 : undefined;
}

/** Returns the unit in a name such as `rps` or `Requests per 5 min`, or in a query. */
function unitInName(name: string): RateHeading {
  const period = queryPeriod(name);
  // Punctuation and a series' labels are no part of a unit.
  const plain = name.replace(/\{.*\}|[:;,.](?!\d)/g, " ");
  return period === undefined ? rateHeading(plain) : { name, scale: 1, period };
}

/** A column of load. Missing values are NaN. */
export interface LoadColumn {
  readonly values: readonly number[];
  /** The periods that the cells' units state, in seconds. If there are any, the values are per second. */
  readonly periods: readonly number[];
  readonly notes: readonly string[];
}

/** Reads the cells of a column. Throws a `DataError` if one is negative or is not an amount. */
export function loadColumn(table: NumberTable, rows: readonly SheetRow[], column: number): LoadColumn {
  const name = nameOf(table, column);
  const numerals = table.numerals();
  const amounts = rows.map(({ cells, line }) => {
    const amount = amountOf(cells[column] ?? "");
    if (amount !== undefined) numerals.see(amount.number, line, name);
    return amount;
  });
  const periods = [...new Set(amounts.flatMap((amount) => amount?.period ?? []))];
  const areRates = periods.length > 0;
  const { scale } = unitInName(table.rateNameOf(column));
  const values = amounts.map((amount, i) => {
    const text = rows[i].cells[column] ?? "";
    if (amount === undefined && isGap(text)) return Number.NaN;
    const value = amount === undefined ? undefined : numerals.read(amount.number);
    if (value === 0) return 0;
    if (
      amount !== undefined &&
      value !== undefined &&
      value > 0 &&
      areRates === (amount.period !== undefined)
    )
      return Number((value * amount.scale * scale).toPrecision(15)) / (amount.period ?? 1);
    const rule = areRates ? "a rate >= 0 with its unit" : "a number >= 0";
    throw new DataError(
      `${table.sheet.path}:${rows[i].line}: column ${show(name)} must be ${rule}, got ${show(text)}`,
    );
  });
  const scaled =
    scale === 1 ? [] : [`values multiplied by ${scale.toLocaleString("en")}, as the column's name says`];
  return { values, periods, notes: [...scaled, ...numerals.notes] };
}

/** The information from which a column's meaning is inferred. */
export interface Evidence {
  readonly path: string;
  /** The column's name, and then other labels, such as the name of the series and the table's title. */
  readonly labels: readonly string[];
  /** The values in order of time, without missing ones. */
  readonly values: readonly number[];
  /** Seconds between rows. */
  readonly interval: number;
  /** True for a Prometheus response, whose values can be the result of any query. */
  readonly isQuery: boolean;
}

const COUNTER_NAME = /_total\b|\bcum(?:ulative)?(?:\b|_)|_cum|counter|running total|total request count/i;

/**
 * Infers a column's meaning. `isAssumed` is true if no name states it.
 *
 * @throws DataError if a name has an unknown unit, or if the names and values fit several meanings
 */
export function meaningOf(evidence: Evidence): { readonly meaning: Meaning; readonly isAssumed: boolean } {
  const { path, labels, values, interval, isQuery } = evidence;
  const words = labels.flatMap(wordsOf);
  const has = (pattern: RegExp): boolean => words.some((word) => pattern.test(word));
  const isNamedRate = has(/^(?:rate|throughput)$/);
  const [own, ...others] = labels.map(unitInName);
  const stated = [own, ...others].find(({ period }) => period !== undefined);
  const unknown = own.unknown ?? (stated ? stated.unknown : isNamedRate ? own.remark : undefined);
  if (unknown !== undefined)
    throw new DataError(
      `${path}: column ${show(labels[0])} has unknown unit ${show(unknown)}; write one such as req/min, or add #per-second, #per-minute, or #counts to the file name`,
    );
  // The values already have the factor of the column's own name.
  if (stated?.period !== undefined)
    return { meaning: stated.period / (own.scale === 1 ? stated.scale : 1), isAssumed: false };
  if (isNamedRate) return { meaning: 1, isAssumed: true };
  const ambiguous = (choices: string): DataError =>
    new DataError(`${path}: column ${show(labels[0])} may hold ${choices} to the file name`);
  const isNamedCounter = labels.some(
    (label) => COUNTER_NAME.test(label) || (isQuery && /_count\b/.test(label)),
  );
  const growth = growthOf(values);
  if (isNamedCounter && growth.isSteady && !has(/^(?:increase|delta)$/))
    return { meaning: "counter", isAssumed: false };
  if (isQuery)
    throw ambiguous("rates, counts per row, or a cumulative counter; add #per-second, #counts, or #counter");
  const isLong = values.length >= (has(/^(?:total|sum)$/) || growth.startsHigh ? 4 : 30);
  if ((isNamedCounter && growth.rarelyFalls) || (isLong && growth.isSteady && growth.mostlyRises))
    throw ambiguous("counts per row or a cumulative counter; add #counts or #counter");
  const isNamedCount = has(/^(?:requests|count|counts|hits|calls|queries|arrivals|increase)$/);
  if (!isNamedCount && interval !== 1 && !values.every(Number.isInteger))
    throw ambiguous("rates or counts per row; add #per-second, #per-minute, or #counts");
  return { meaning: "counts", isAssumed: true };
}

/** Describes how much a series looks like a counter, which only grows, except that a restart resets it. */
function growthOf(
  values: readonly number[],
): Readonly<Record<"isSteady" | "rarelyFalls" | "mostlyRises" | "startsHigh", boolean>> {
  const steps = values.slice(1).map((value, i) => value - values[i]);
  const largest = steps.reduce((most, step) => Math.max(most, step), 0);
  const afterFalls = values.slice(1).filter((_, i) => steps[i] < 0);
  const rarelyFalls = largest > 0 && afterFalls.length <= Math.ceil(steps.length / 10);
  return {
    rarelyFalls,
    isSteady: rarelyFalls && afterFalls.every((value) => value <= largest),
    mostlyRises: steps.filter((step) => step > 0).length >= 0.8 * steps.length,
    startsHigh: values[0] > 10 * largest,
  };
}
