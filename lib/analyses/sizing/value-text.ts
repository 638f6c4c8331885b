/** Formats values of the parameter being sized: `11 servers`, `rate = 269/s`, `leaderIn = Frankfurt`. */
import { type Dimension, formatStated } from "../../core/units.ts";
import type { PointValue } from "../../measure/planning/points.ts";

/** The parameter being sized. */
export interface SizedParameter {
  readonly name: string;
  readonly dimension: Dimension;
  /** Whether the search is for the highest passing value instead of the lowest. */
  readonly highest: boolean;
}

/**
 * Whether a value reads as a count: it is an integer, and the parameter's name is a plural, such as
 * `servers`.
 */
const isCount = ({ name, dimension }: SizedParameter, value: PointValue): boolean =>
  dimension === "one" && typeof value === "number" && Number.isInteger(value) && /^[a-z]+s$/.test(name);

const plain = ({ dimension }: SizedParameter, value: PointValue): string =>
  typeof value === "number" && dimension !== "one" ? formatStated(value, dimension) : String(value);

/** Formats a value with the parameter's name: `11 servers`, `1 server`, `rate = 269/s`. */
export function valueText(sought: SizedParameter, value: PointValue): string {
  const { name } = sought;
  if (!isCount(sought, value)) return `${name} = ${plain(sought, value)}`;
  return value === 1 ? `1 ${name.slice(0, -1)}` : `${String(value)} ${name}`;
}

/**
 * Formats a value without the name if it is a count or has a unit: `11`, `269/s`, `leaderIn = Frankfurt`.
 */
export const shortText = (sought: SizedParameter, value: PointValue): string =>
  isCount(sought, value) || (typeof value === "number" && sought.dimension !== "one")
    ? plain(sought, value)
    : valueText(sought, value);

/** Describes a passing value: `11 are enough`, `write = 1 is enough`, `269/s is fine`. */
export function isEnoughText(sought: SizedParameter, value: PointValue): string {
  return `${shortText(sought, value)} ${verb(sought, value, "are", "is")} ${sought.highest ? "fine" : "enough"}`;
}

/** Describes a failing value: `10 are not enough`, `275/s is too much`. */
export function isNotEnoughText(sought: SizedParameter, value: PointValue): string {
  const is = verb(sought, value, "are", "is");
  return `${shortText(sought, value)} ${is} ${sought.highest ? "too much" : "not enough"}`;
}

/** Returns the plural or singular form of a verb, to agree with the value. */
export const verb = (sought: SizedParameter, value: PointValue, many: string, one: string): string =>
  isCount(sought, value) && value !== 1 ? many : one;
