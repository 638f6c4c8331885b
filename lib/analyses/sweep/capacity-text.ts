/**
 * Summarizes a capacity result in one line, such as `rate [1/s]: about 269, certainly between 214 and 336;
 * model 269`.
 */
import type { Dimension } from "../../core/units.ts";
import { columnUnit, digits, headed } from "../../views/tables/text-table.ts";
import type { KneeRow, ModelledKnee } from "./capacity.ts";

/** A capacity result without its summary line. */
export type FoundCapacity = Omit<KneeRow, "text">;

/**
 * Formats the simulated and predicted capacity as one line.
 *
 * @param isWhole whether the parameter takes only integers, as a number of servers does
 */
export function capacityText(limit: FoundCapacity, dimension: Dimension, isWhole: boolean): string {
  const { simulated, modelled, parameter } = limit;
  const values = [simulated.meets, simulated.misses, simulated.value, ...modelled.map(({ value }) => value)];
  const unit = columnUnit(
    dimension,
    values.filter((value): value is number => value !== null),
  );
  const number = (value: number): string => digits(value / unit.factor, isWhole ? 12 : 3);
  const found = modelled.map(({ model, value, note }: ModelledKnee) => {
    const name = modelled.length === 1 ? "model" : model;
    return value === null || note !== null ? `${name}: ${note ?? "unknown"}` : `${name} ${number(value)}`;
  });
  return `${headed(parameter, unit)}: ${[simulatedText(limit, isWhole, number), ...found].join("; ")}`;
}

function simulatedText(
  { side, simulated }: FoundCapacity,
  isWhole: boolean,
  number: (value: number) => string,
): string {
  const { meets, misses, value } = simulated;
  const more = side === "from" ? " or more" : "";
  // Adjacent integers leave nothing to interpolate.
  const isExact = isWhole && meets !== null && misses !== null && Math.abs(meets - misses) === 1;
  if (isExact) return `${number(meets)}${more}`;
  const about = value === null ? "" : `about ${number(value)}${more}, certainly `;
  if (meets !== null && misses !== null) {
    // For integers, exclude the value that is known to miss the target from the range.
    const next = isWhole ? misses + (side === "from" ? 1 : -1) : misses;
    const [low, high] = [meets, next].sort((a, b) => a - b);
    return `${about}between ${number(low)} and ${number(high)}`;
  }
  if (misses !== null) return `${about}${side === "from" ? "more" : "less"} than ${number(misses)}`;
  if (meets === null)
    return value === null ? "undecided at the values tried" : `about ${number(value)}${more}`;
  if (value === null) return `${number(meets)}, perhaps ${side === "from" ? "less" : "more"}`;
  return `${about}${side === "from" ? "met from" : "met up to"} ${number(meets)}`;
}
