/** Lets the rows of a file serve as the points or cells of a figure's builder, which takes values in SI units. */
import { carriedBy } from "../core/cell-units.ts";
import { type Fields, isFields, mapValues } from "../core/collections/records.ts";

/** Converts the cells that carry a unit, if an axis has its dimension. Any other input is returned as it is. */
export function inSiUnits<Input extends object>(input: Input): Input {
  const dimensions = Object.values(input ?? {}).flatMap((axis) =>
    isFields(axis) ? (axis["dimension"] ?? []) : [],
  );
  const converted = (row: Fields): Fields =>
    mapValues(row, (cell, name) => {
      const { dimension, factor = 1 } = { ...carriedBy(row, name)?.unit };
      return dimension !== undefined && dimensions.includes(dimension)
        ? (cell as number) * factor
        : within(cell);
    });
  // The first item tells whether a list has rows, so that a million samples need no scan.
  const hasRows = (list: unknown): boolean =>
    Array.isArray(list) &&
    isFields(list[0]) &&
    (Object.getOwnPropertySymbols(list[0]).some((key) => list[0][key]?.unit) ||
      (Object.values(list[0]).some(Array.isArray) &&
        list.some((one) => Object.values(one ?? {}).some(hasRows))));
  const within = (part: unknown): unknown =>
    hasRows(part) ? (part as Fields[]).map((row) => ({ ...row, ...converted(row) })) : part;
  return dimensions.length > 0 && Object.values(input).some(hasRows)
    ? { ...input, ...converted(input as Fields) }
    : input;
}
