/**
 * Collects the quantities that processes report.
 *
 * Every quantity keeps a running sum and a running weight. Its value over any period is the ratio of their
 * increases, so the same totals serve the measured window and each interval of a time series.
 */

import { show, unknownName } from "../../core/errors.ts";
import { GENERAL_NAMES, RESPONSE_TIME } from "../../core/general-metrics.ts";
import { type Dimension, dimensionOfText, parseQuantity } from "../../core/units.ts";
import type { Tally } from "../custom-metrics.ts";
import type { Observation } from "../observations.ts";
import {
  type LabelValue,
  type ProcessFacts,
  ProcessMistake,
  type QuantityInfo,
  type QuantityInfos,
} from "./model.ts";

/** One label that splits a quantity, such as `{ client: 3 }`. */
export type Label = Readonly<Record<string, LabelValue>>;

/** The running sum and weight of each quantity, by name. A level has its maximum in place of a weight. */
export type Totals = ReadonlyMap<string, readonly [sum: number, weight: number]>;

/** Largest number of parts of one quantity. Each part of a sample has its own histogram. */
export const MAX_PARTS = 1000;
const NAME = /^([A-Za-z](?:[\w -]*\w)?)(?: ?\[(.*)\])?$/;
const RESERVED: readonly string[] = [...GENERAL_NAMES, RESPONSE_TIME.name, "capacity"];

/** Splits a name such as `size [kB]` into the name, the dimension, and the factor that converts to SI units. */
export function readQuantityName(text: string): { name: string; dimension?: Dimension; factor: number } {
  const [, name, unit] = (typeof text === "string" && NAME.exec(text)) || [];
  if (name === undefined)
    throw new ProcessMistake(
      `a name must be a word, perhaps with a unit, such as "size [kB]", got ${show(text)}`,
    );
  if (RESERVED.includes(name)) throw new ProcessMistake(`${name} is a built-in metric; choose another name`);
  if (unit === undefined) return { name, factor: 1 };
  const dimension = dimensionOfText(`1 ${unit === "1" ? "" : unit}`);
  if (dimension === undefined)
    throw new ProcessMistake(
      `${name} must have a unit such as s, ms, B, bit/s, 1/s, or 1, got ${show(unit)}`,
    );
  return { name, dimension, factor: unit === "1" ? 1 : parseQuantity(name, `1 ${unit}`, dimension) };
}

export class Quantity {
  readonly name: string;
  info: QuantityInfo;
  /** Converts the user's values to SI units. */
  factor = 1;
  sum = 0;
  count = 0;
  /** What the measured requests added outside the measured time, minus what other requests added within it. */
  readonly correction: [sum: number, count: number] = [0, 0];
  /** A level's last value, its rise per second since then, and the time of that value. */
  value = 0;
  slope = 0;
  private since = 0;
  /** A level's highest value in the current period. */
  peak = Number.NEGATIVE_INFINITY;
  /** Number of queues that add up to this level, and the number of crashes of their node before they were made. */
  members = 0;
  epoch = 0;
  /** For a utilization, the capacity that has been added since the start, which is negative if it was removed. */
  extra: Quantity | null = null;
  /** For a part of a utilization, a level that is 1 while the capacity is infinite. */
  unlimited: Quantity | null = null;
  /** A result, or the function that computes it. */
  final: number | boolean | (() => number | boolean) = Number.NaN;
  /** The parts by label. A level or a result without a label has the part "". */
  readonly parts = new Map<string, Quantity>();

  constructor(name: string, info: QuantityInfo) {
    this.name = name;
    this.info = info;
  }

  /** @param single the value of the member that has changed */
  set(value: number, now: number, single = value): void {
    if (this.peak < 0 && now > this.since) this.peak = Math.max(this.peak, this.value);
    this.sum = this.area(now);
    this.value = value;
    this.since = now;
    if (single > this.peak) this.peak = single;
  }

  valueAt(now: number): number {
    return this.value + this.slope * (now - this.since);
  }

  /** Returns the integral of a level up to `now`. */
  area(now: number): number {
    const seconds = now - this.since;
    return this.sum + (this.value + (this.slope * seconds) / 2) * seconds;
  }

  /** Adds a member, and returns its epoch. The queues of a node that has restarted replace its earlier ones. */
  join(epoch: number, now: number): number {
    if (epoch > this.epoch && this.info.part !== undefined) {
      this.set(0, now);
      this.members = 0;
      this.slope = 0;
      this.epoch = epoch;
    }
    this.members++;
    return this.epoch;
  }

  /** Number of values that a level or a result is the mean of. */
  get size(): number {
    let size = 0;
    for (const part of this.parts.values()) size += part.size;
    return Math.max(1, size, this.members);
  }

  part(given: Label | undefined): Quantity {
    const [label = "", ...others] = Object.keys(given ?? {});
    const value = given?.[label];
    const key = given === undefined ? "" : `${label}=${value}`;
    const known = this.parts.get(key);
    if (known !== undefined) return known;
    if (given !== undefined && (others.length > 0 || !["string", "number", "boolean"].includes(typeof value)))
      throw new ProcessMistake(`${this.name} takes one label, such as { client: 3 }, got ${show(given)}`);
    if (this.parts.size >= MAX_PARTS && !this.info.isAutomatic)
      throw new ProcessMistake(
        `${this.name} must have <= ${MAX_PARTS} values of its label ${label}; group them`,
      );
    // Further queues share one part, so that they leave nothing behind.
    if (this.parts.size >= MAX_PARTS && given !== undefined) return this.part(undefined);
    const info = value === undefined ? this.info : { ...this.info, part: { of: this.name, label, value } };
    const part = new Quantity(`${this.name}(${key})`, info);
    this.parts.set(key, part);
    return part;
  }

  /** The parts that are reported. The only resource of its name needs no label, and thousands get none. */
  get labeled(): Quantity[] {
    const { size } = this.parts;
    if (this.info.isAutomatic && (size < 2 || size > MAX_PARTS)) return [];
    return [...this.parts.values()].filter(({ info }) => info.part !== undefined);
  }
}

/** The values of one run over a period. */
export interface QuantityValues {
  readonly own: Record<string, number>;
  readonly tallies: Record<string, Tally>;
  readonly quantities: Record<string, QuantityInfo>;
  readonly measuredSeconds: number;
}

export class Quantities {
  /** Whether samples reach the observer. */
  isMeasuring = false;
  private readonly byName = new Map<string, Quantity>();
  /** The quantities by the text that the user passes, which may include a unit. */
  private readonly byText = new Map<string, Quantity>();
  private readonly ratios = new Map<string, readonly [part: string, whole: string]>();
  private readonly known: QuantityInfos;
  private readonly hasRounds: boolean;
  private readonly observe: Observation | null;

  constructor({ quantities: known, hasRounds }: ProcessFacts, observe: Observation | null) {
    this.hasRounds = hasRounds;
    this.known = known;
    this.observe = observe;
    // A count that stays 0 must be reported too, and a ratio may refer to it.
    for (const [name, info] of Object.entries(known))
      if (info.kind === "count") this.declare(name, { kind: "count", dimension: info.dimension });
  }

  /** Returns a user's quantity, which its first use declares. */
  named(text: string, kind: QuantityInfo["kind"]): Quantity {
    let quantity = this.byText.get(text);
    if (quantity === undefined) {
      const { name, dimension = this.known[name]?.dimension ?? "one", factor } = readQuantityName(text);
      quantity = this.declare(name, { kind, dimension });
      if (factor !== quantity.factor && [...this.byText.values()].includes(quantity))
        throw new ProcessMistake(`${name} must have the same unit in every call, got ${show(text)}`);
      quantity.factor = factor;
      this.byText.set(text, quantity);
    }
    if (quantity.info.kind !== kind)
      throw new ProcessMistake(`${quantity.name} cannot be both a ${quantity.info.kind} and a ${kind}`);
    return quantity;
  }

  declare(name: string, info: QuantityInfo): Quantity {
    const quantity = this.byName.get(name) ?? new Quantity(name, info);
    this.byName.set(name, quantity);
    return quantity;
  }

  /**
   * Adds a sample, or an amount to a count.
   *
   * @param counts whether it is measured
   */
  add(quantity: Quantity, value: number, counts: boolean): void {
    quantity.sum += value;
    quantity.count++;
    if (counts !== this.isMeasuring) {
      quantity.correction[0] += counts ? value : -value;
      quantity.correction[1] += counts ? 1 : -1;
    }
    if (counts === true && quantity.info.kind === "sample") this.observe?.(quantity.name, value);
  }

  /** Measures a sample of the measured time that was added as unmeasured. */
  readmit(quantity: Quantity, value: number): void {
    quantity.correction[0] += value;
    quantity.correction[1]++;
    if (quantity.info.kind === "sample") this.observe?.(quantity.name, value);
  }

  /** Starts a new period for the maximum of each level. */
  restartPeaks(now: number): void {
    for (const whole of this.byName.values())
      for (const part of whole.parts.values()) part.peak = part.valueAt(now) / part.size;
  }

  ratio(text: string, part: string, whole: string): void {
    this.ratios.set(this.named(text, "ratio").name, [part, whole]);
  }

  /** Marks the user's levels that still have a value for a node that has just crashed. */
  markKeptLevels(node: number): void {
    for (const whole of this.byName.values())
      if (!whole.info.isAutomatic && whole.parts.get(`node=${node}`)?.value)
        whole.info = { ...whole.info, outlivesCrash: true };
  }

  /** Reads the running totals, and computes the results if the run is ending. */
  totals(now: number, isEnd = false): Totals {
    const totals = new Map<string, readonly [number, number]>();
    for (const whole of this.byName.values()) {
      const { kind } = whole.info;
      let all = 0;
      let highest = Number.NEGATIVE_INFINITY;
      for (const part of whole.parts.values()) {
        const result = kind === "result" && isEnd ? resultOf(whole, part) : Number.NaN;
        const sum = kind === "level" ? part.area(now) : kind === "result" ? result : part.sum;
        const weight = kind === "level" ? Math.max(part.peak, part.valueAt(now) / part.size) : part.count;
        totals.set(part.name, [sum, weight]);
        if (part.unlimited) totals.set(part.unlimited.name, [part.unlimited.area(now), 0]);
        all += sum;
        highest = Math.max(highest, weight);
      }
      for (const { extra } of whole.extra ? [whole, ...whole.parts.values()] : [])
        if (extra) totals.set(extra.name, [extra.area(now), 0]);
      totals.set(
        whole.name,
        kind === "level" || kind === "result" ? [all, highest] : [whole.sum, whole.count],
      );
    }
    return totals;
  }

  /**
   * Computes every quantity over the period between two readings. A level or a result is the mean of its parts.
   *
   * @param showsRates whether tables show the rate of a count, in place of its total
   * @param isWindow whether this is the measured window, whose samples and ratios follow the measured requests
   */
  between(
    before: Totals,
    after: Totals,
    seconds: number,
    showsRates: boolean,
    isWindow = false,
  ): QuantityValues {
    const values: QuantityValues = {
      own: {},
      tallies: {},
      quantities: { ...this.known },
      measuredSeconds: seconds,
    };
    const rise = (name: string, at: 0 | 1 = 0): number =>
      (after.get(name)?.[at] ?? 0) - (before.get(name)?.[at] ?? 0);
    const added = (one: Quantity | undefined, at: 0 | 1 = 0): number =>
      one === undefined ? 0 : rise(one.name, at) + (isWindow ? one.correction[at] : 0);
    // No work is a fraction of an infinite slot time.
    const wasUnlimited = ({ unlimited }: Quantity): boolean => unlimited !== null && rise(unlimited.name) > 0;
    const put = (name: string, info: QuantityInfo, sum: number, among: number): void => {
      values.own[name] = among > 0 ? sum / among : Number.NaN;
      values.quantities[name] = info;
      if (isCounted(info) && Number.isInteger(sum) && sum >= 0)
        values.tallies[name] = { events: sum, among, isShare: info.isShare === true };
    };
    for (const name of Object.keys(this.known)) values.own[name] = Number.NaN;
    for (const whole of this.byName.values())
      for (const one of [whole, ...whole.labeled]) {
        const { name, info, size } = one;
        if (info.kind === "result") put(name, info, after.get(name)?.[0] ?? Number.NaN, size);
        else if (info.kind === "level") {
          const parts = one === whole ? whole.parts.values() : [one].values();
          put(name, info, parts.every(wasUnlimited) ? 0 : rise(name), size * seconds + rise(`${name}+`));
          const of = `${whole.name}.max`;
          if (!info.isAutomatic || (one === whole && !name.endsWith(".utilization")))
            put(
              of + name.slice(whole.name.length),
              partOf(of, peakOf(info), info),
              after.get(name)?.[1] ?? 0,
              1,
            );
        } else if (info.kind !== "count") put(name, info, added(one), added(one, 1));
        else {
          const of = `${whole.name}.rate`;
          const rate = rateOf(info, this.hasRounds);
          const amount = rise(name) * (rate.dimension === "bandwidth" ? 8 : 1);
          put(name, showsRates ? { ...info, isMinor: true } : info, rise(name), 1);
          put(
            of + name.slice(whole.name.length),
            partOf(of, showsRates ? rate : { ...rate, isMinor: true }, info),
            amount,
            seconds,
          );
        }
      }
    for (const [name, counts] of this.ratios) {
      const [top, bottom] = counts.map((one) => this.countNamed(name, one));
      const { info } = this.byName.get(name) as Quantity;
      put(name, info, added(top), added(bottom));
      for (const [key, part] of top.parts.size > 0 ? bottom.parts : [])
        put(`${name}(${key})`, partOf(name, info, part.info), added(top.parts.get(key)), added(part));
    }
    return values;
  }

  /** Returns the running sum and weight of each whole quantity that has them, as the counters of a protocol. */
  counters(now: number): Record<string, number> {
    const totals = this.totals(now);
    const sumOf = (name: string): number => totals.get(name)?.[0] ?? 0;
    const rows = [...this.byName.values()].flatMap(
      ({ name, info, count, size }): [string, number, number][] => {
        const [part, whole] = this.ratios.get(name) ?? [name];
        if (info.kind === "level") return [[name, sumOf(name) / size, now + sumOf(`${name}+`) / size]];
        if (info.kind === "ratio") return [[name, sumOf(part), whole === undefined ? count : sumOf(whole)]];
        const rate = sumOf(name) * (rateOf(info, this.hasRounds).dimension === "bandwidth" ? 8 : 1);
        return info.kind === "count"
          ? [
              [name, sumOf(name), 1],
              [`${name}.rate`, rate, now],
            ]
          : [];
      },
    );
    return Object.fromEntries(
      rows.flatMap(([name, sum, weight]) => [
        [`sum ${name}`, sum],
        [`weight ${name}`, weight],
      ]),
    );
  }

  private countNamed(ratio: string, name: string): Quantity {
    const counts = [...this.byName.values()].filter(({ info }) => info.kind === "count");
    const found = counts.find((one) => one.name === name);
    if (found !== undefined) return found;
    throw unknownName(
      `ratio ${ratio}`,
      "count",
      name,
      counts.map((one) => one.name),
    );
  }
}

/** Whether a quantity counts events, so that its confidence interval can allow for rare ones. */
export const isCounted = ({ kind, dimension, isShare }: QuantityInfo): boolean =>
  isShare === true ||
  (kind === "rate" ? dimension === "rate" : dimension === "one" && (kind === "count" || kind === "ratio"));

/** Describes a count per second, or per round. */
export const rateOf = ({ dimension }: QuantityInfo, hasRounds: boolean): QuantityInfo => ({
  kind: "rate",
  dimension: hasRounds
    ? dimension
    : dimension === "size"
      ? "bandwidth"
      : dimension === "time"
        ? "one"
        : "rate",
});

/** Describes the maximum of a level. */
export const peakOf = ({ dimension, isAutomatic }: QuantityInfo): QuantityInfo => ({
  kind: "peak",
  dimension,
  isMinor: true,
  ...(isAutomatic && { isAutomatic }),
});

/** Gives a derived quantity the label of the part that it comes from. */
const partOf = (of: string, info: QuantityInfo, { part }: QuantityInfo): QuantityInfo =>
  part === undefined ? info : { ...info, part: { ...part, of } };

function resultOf(whole: Quantity, part: Quantity): number {
  const value = typeof part.final === "function" ? part.final() : part.final;
  for (const one of [whole, part])
    one.info = {
      ...one.info,
      dimension: whole.info.dimension,
      ...(typeof value === "boolean" && { isShare: true }),
    };
  return numberOf(whole.name, value, true) * whole.factor;
}

/** Validates a reported value. A boolean counts as 0 or 1. */
export function numberOf(name: string, value: unknown, allowsNaN = false): number {
  if (typeof value === "boolean") return Number(value);
  if (Number.isFinite(value) || (allowsNaN && Number.isNaN(value))) return value as number;
  throw new ProcessMistake(`${name} must be a finite number, got ${show(value)}`);
}
