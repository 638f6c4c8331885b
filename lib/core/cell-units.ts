/**
 * Lets a row carry the unit of a number whose heading does not state it. Each such cell has a symbol key, which
 * `{ ...row }` copies, and which JSON and `Object.keys` omit. The unit holds only while the cell keeps its value.
 */
import type { Fields } from "./collections/records.ts";
import { type Dimension, dimensionOfText, SI_UNIT, type WrittenUnit } from "./units.ts";

/** What is known about a number. Without a dimension or a unit, it is a plain number. */
export interface Meaning {
  /** Present if it is in SI units, and a view may choose a readable one. */
  readonly dimension?: Dimension | undefined;
  /** Present if it is in a unit that the user wrote, which views keep. */
  readonly unit?: WrittenUnit | undefined;
  readonly title?: string | undefined;
}

const keyOf = (name: string): symbol => Symbol.for(`unit of ${name}`);

/** States the meaning of a cell's present value. */
export function carry(row: Fields, name: string, meaning: Meaning): void {
  Reflect.set(row, keyOf(name), { value: row[name], ...meaning });
}

/** Returns the meaning that was stated for a cell, even if the cell has changed since. */
const statedFor = (row: object, name: string): (Meaning & { readonly value: unknown }) | undefined =>
  Reflect.get(row, keyOf(name));

/** Returns the meaning that a cell carries, unless the cell has changed. */
export function carriedBy(row: object, name: string): Meaning | undefined {
  const stated = statedFor(row, name);
  return stated && stated.value === Reflect.get(row, name) ? stated : undefined;
}

/** Returns the units of a column's cells: those that still hold, and those that a change has lost. 0 fits any unit. */
export function unitsOfCells(rows: readonly object[], name: string): Record<"kept" | "lost", WrittenUnit[]> {
  const kept = new Set<WrittenUnit>();
  const lost = new Set<WrittenUnit>();
  for (const row of rows) {
    const { unit, value } = { ...statedFor(row, name) };
    const cell = Reflect.get(row, name);
    if (unit !== undefined && cell && typeof cell === "number") (cell === value ? kept : lost).add(unit);
  }
  return { kept: [...kept], lost: [...lost] };
}

/** Matches a count per operation, such as `allocs/op`, whose number needs no conversion. `KB/op` is none. */
const COUNTED = /^(?![kmgt]i?b)[a-z]+\/(?:op|iter|req)$/i;

/** Writes each number that carries a unit as text, such as `"600 us"`, which every setting and input accepts. */
export function withUnitTexts<Row>(row: Row): Row {
  if (typeof row !== "object" || row === null || Object.getOwnPropertySymbols(row).length === 0) return row;
  const texts = Object.entries(row).flatMap(([name, value]) => {
    const { text, dimension, factor = 1 } = { ...carriedBy(row, name)?.unit };
    if (text === undefined || (dimension === undefined && COUNTED.test(text))) return [];
    // A file may spell a unit in a way that a setting does not know, such as `usec`.
    const isKnown = dimension === undefined || dimensionOfText(`1 ${text}`) === dimension;
    const base = dimension === "one" ? "" : SI_UNIT[dimension ?? "one"];
    return [[name, isKnown ? `${value} ${text}` : `${Number((value * factor).toPrecision(15))} ${base}`]];
  });
  return texts.length === 0 ? row : { ...row, ...Object.fromEntries(texts) };
}
