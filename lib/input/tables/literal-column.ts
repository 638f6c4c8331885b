/** Reads one column of a user's table as numbers in one unit, if all of its cells allow that. */
import type { WrittenUnit } from "../../core/units.ts";
import { FACTORS, isGap, scaled } from "./numerals.ts";
import { converted, writtenUnit } from "./written-unit.ts";

/** Matches a number with at most one decimal mark. Any other mark must separate thousands. */
const NUMERAL =
  /^[+−-]?(?:[1-9]\d{0,2}([.,'’ ])\d{3}(?:\1\d{3})*(?!\1)|\d+|(?=[.,]\d))(?:[.,]\d*)?(?:e[+-]?\d+)?$/i;
/** Matches an IPv4 address, which may also look like a number with periods between its thousands. */
const ADDRESS = /^(?:(?:25[0-5]|2[0-4]\d|1?\d?\d)(?:\.|$)){4}$/;
/** Matches the units that benchmarks print and that need no conversion, such as `KB` and `allocs/op`. */
const OTHER_UNIT = /^(?:[KMGT]B|[a-z]+\/[a-z]+)$/i;

/** A numeral and the unit after it, which may be empty. */
type Amount = readonly [numeral: string, unit: string];

/** A cell such as `8.9`, `8.9 ms ± 0.6 ms`, or `6 (5 to 9)`: its value, and then its half-width or its two bounds. */
export type Amounts = readonly Amount[];

export function amountsIn(text: string): Amounts | undefined {
  if (NUMERAL.test(text)) return [[text, ""]];
  const parts = /^(.+?) ?(?:\((.+) to (.+)\)|\[(.+), (.+)\]|\(?(?:±|\+\/?-) ?([^)]+)\)?)$/
    .exec(text)
    ?.slice(1)
    .filter(Boolean);
  const amounts = (parts ?? [text]).map((part): Amount => {
    const [, numeral = part, unit = ""] = /^(.*\d) ?([\p{L}%/]+)$/u.exec(part.replace(" 1/", "/")) ?? [];
    return [numeral, unit];
  });
  return amounts.every(([numeral]) => NUMERAL.test(numeral)) ? amounts : undefined;
}

/** Returns the unit of a cell's value. In `8.9 ± 0.6 ms`, it comes last, but in `8.9 ± 2%`, that is the half-width's own. */
const unitOfValue = ([[, own], [, next] = ["", ""]]: Amounts): string => own || (next === "%" ? "" : next);

/** Returns the first cell with a factor, such as `2.5K`. */
export const scaledCell = ({ cells }: NumericColumn): string | undefined =>
  cells.keys().find((text) => FACTORS.has(unitOfValue(cells.get(text) as Amounts)));

export interface NumericColumn {
  /** The parts of each distinct cell that is no gap. */
  readonly cells: ReadonlyMap<string, Amounts>;
  /** The unit of all values, which is the heading's or else the first cell's. Absent if no cell has one. */
  readonly unit?: WrittenUnit;
  readonly units: ReadonlyMap<string, WrittenUnit>;
}

/** Returns undefined if the column is text. */
export function numericColumn(
  texts: readonly string[],
  ofHeading: WrittenUnit | undefined,
): NumericColumn | undefined {
  const cells = new Map<string, Amounts>();
  for (const text of new Set(texts)) {
    const amounts = amountsIn(text);
    if (amounts !== undefined) cells.set(text, amounts);
    else if (!isGap(text)) return undefined;
  }
  // Labels such as `7B` and `3d` only look like quantities.
  if ([ADDRESS, /\d[BdhS]$/].some((label) => [...cells.keys()].every((text) => label.test(text))))
    return undefined;
  const all = [...cells.values()];
  const written = all.flatMap((amounts) => [
    unitOfValue(amounts),
    ...amounts.slice(1).map(([, unit]) => unit.replace("%", "")),
  ]);
  // Of bytes, `4k` may mean 4,096.
  const isUnit = (text: string): boolean =>
    text !== "" && (!FACTORS.has(text) || ofHeading?.dimension === "size");
  const units = new Map([...new Set(written)].filter(isUnit).map((text) => [text, writtenUnit(text)]));
  const [first] = units.values();
  if (first === undefined) return { cells, units };
  const unit = first.dimension && ofHeading?.dimension === first.dimension ? ofHeading : first;
  const areAlike = [...units.values()].every(({ dimension, text }) =>
    dimension ? dimension === unit.dimension : text === unit.text && OTHER_UNIT.test(text),
  );
  const areStated =
    unit === ofHeading || all.every((amounts) => isUnit(unitOfValue(amounts)) || Number(amounts[0][0]) === 0);
  return areAlike && areStated ? { cells, unit, units } : undefined;
}

/** Returns a cell's value in the column's unit, and then its lower and upper bound if it has them. */
export function numbersIn(
  { cells, unit, units }: NumericColumn,
  text: string,
  read: (numeral: string) => number,
): number[] {
  const amounts = cells.get(text);
  if (amounts === undefined) return [Number.NaN];
  const own = unitOfValue(amounts);
  const numbers = amounts.map(([numeral, stated], i) => {
    const number = scaled(read(numeral), FACTORS.get(i === 0 ? own : stated) ?? 1);
    return unit ? converted(number, units.get(stated || own), unit) : number;
  });
  if (numbers.length !== 2) return numbers;
  const [value, spread] = numbers;
  const half = amounts[1][1] === "%" && own !== "%" ? (Math.abs(value) * spread) / 100 : spread;
  return [value, ...[value - half, value + half].map((end) => Number(end.toPrecision(15)))];
}
