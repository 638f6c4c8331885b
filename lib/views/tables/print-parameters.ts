/** Formats swept parameters and their values in a table for print. */

import { chooseUnit, unitFactor } from "../../charts/axis.ts";
import type { PointValue } from "../../measure/planning/points.ts";
import { valueLabel } from "../plots/figure-text.ts";
import { capitalized, type PrintContext, unitText } from "./print-columns.ts";
import { fixed, parameterDecimals } from "./print-numbers.ts";
import { type ColumnUnit, columnUnit } from "./text-table.ts";

/** A parameter's heading and the format of its values. */
export interface Parameter {
  readonly name: string;
  readonly title: string;
  readonly unit: ColumnUnit;
  readonly values: readonly PointValue[];
  readonly text: (value: PointValue) => string;
}

/** Converts an identifier to words, such as `fsyncTime` to `Fsync time`. A symbol such as `n` stays as it is. */
function titleOf(name: string): string {
  if (name.length === 1) return name;
  const words = name
    .replace(/([a-z\d])([A-Z])/g, "$1 $2")
    .replace(/[_-]/g, " ")
    .replace(/\b[A-Z][a-z\d]+\b/g, (word) => word.toLowerCase());
  return capitalized(words.replace(/\b(?:rtt|cpu|gpu|ttl|mttf|mttr|slo)\b/g, (word) => word.toUpperCase()));
}

/** Chooses the unit and format of a swept parameter. */
export function parameterOf({ result, lines, headings, names }: PrintContext, name: string): Parameter {
  const values = [...new Set(lines.map(({ point }) => point[name]))];
  const numbers = values.filter((value): value is number => typeof value === "number");
  const dimension = numbers.length === 0 ? "one" : result.study.unitOf(name);
  // Sizes get the unit of a chart's axis, which is decimal unless they are whole KiB.
  const ofSizes = dimension === "size" && names === "titles" && chooseUnit(numbers, dimension, "log");
  const unit = ofSizes
    ? { unit: ofSizes, factor: unitFactor("table", ofSizes, dimension) }
    : columnUnit(dimension, numbers);
  const decimals = parameterDecimals(numbers.map((value) => value / unit.factor));
  const text = (value: PointValue): string => {
    if (typeof value === "number") return fixed(value / unit.factor, decimals);
    if (Object.hasOwn(headings, String(value))) return headings[String(value)];
    if (typeof value === "string" && names === "titles") return valueLabel(result.study, name, value);
    return typeof value === "string" ? value : value ? "yes" : "no";
  };
  return { name, title: Object.hasOwn(headings, name) ? headings[name] : titleOf(name), unit, values, text };
}

/** Names one value of a parameter, such as `Raft`, `Nodes = 3`, or `Rate = 200/s`. */
export function valueTitle({ title, unit, text }: Parameter, value: PointValue): string {
  if (typeof value === "string") return text(value);
  return `${title} = ${text(value)}${unit.unit === "1/s" ? "/s" : ` ${unitText(unit)}`}`.trimEnd();
}
