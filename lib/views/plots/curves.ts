/** The further lines that a caller adds to a chart: functions of the point, or formulas. */
import { UnstableError, UsageError } from "../../core/errors.ts";
import type { Dimension } from "../../core/units.ts";
import { listed } from "../../core/words.ts";
import { readDimension, sameDimension } from "../../formula/dimension.ts";
import type { AnyModel } from "../../formula/model-types.ts";
import { outputApart } from "../../formula/one-output.ts";
import type { AnyPoint } from "./sweep-options.ts";

export interface PointCurve {
  (point: AnyPoint): number | null | undefined;
  /** Whether each series needs its own line. Without it, the curve's values decide. */
  readonly variesBySeries?: boolean;
  /** The reason why it cannot be drawn, if that is known beforehand. */
  readonly refusal?: string;
  /** True if it predicts the metric, so that a baseline or a transform applies to it. */
  readonly isOfMetric?: boolean;
}

/** It lacks the call of a formula, so that the parameter of a plain function beside it gets its type. */
export type FormulaCurve = Pick<AnyModel, "inputs" | "outputs" | "evaluate">;

export type Curve = PointCurve | FormulaCurve;

export const isFormula = (curve: object): curve is FormulaCurve => "evaluate" in curve && "outputs" in curve;

/** Spells a name so that `commit latency` and `commitLatency` are equal. */
export const plainName = (name: string): string => name.replace(/[\s_]/g, "").toLowerCase();

/**
 * Chooses the result of a formula that belongs on an axis, by its name or else by its dimension.
 *
 * @param dimension that of the axis, if it is known
 * @throws UsageError unless exactly one result fits
 */
export function outputFor(where: string, formula: FormulaCurve, name: string, dimension?: Dimension): string {
  const all = Object.keys(formula.outputs);
  const alike = all.filter(
    (one) =>
      dimension === undefined ||
      sameDimension(readDimension(where, formula.outputs[one].dimension), readDimension(where, dimension)),
  );
  const choices = [
    alike.filter((one) => plainName(one) === plainName(name)),
    alike.filter((one) => plainName(one).includes(plainName(name))),
    alike,
  ];
  const [output] = choices.find(({ length }) => length === 1) ?? [];
  if (output !== undefined) return output;
  throw new UsageError(
    alike.length === 0
      ? `${where} must have a result in the unit of ${name}, got ${listed(all)}`
      : `${where} has the results ${listed(alike)}; rename the column, or choose one with (p) => formula(p).${alike[0]}`,
  );
}

/**
 * Evaluates one result of a formula, in SI units.
 *
 * @param read returns the value of an input, in SI units
 * @param isApart whether the result stays if a condition fails that it does not depend on
 * @throws UsageError if an input has neither a value nor a default; UnstableError without a steady state
 */
export function formulaAt(
  where: string,
  formula: FormulaCurve,
  output: string,
  read: (name: string, dimension?: Dimension) => unknown,
  isApart = false,
): number {
  const inputs = Object.entries(formula.inputs).flatMap(([name, input]) => {
    const value = read(name, "dimension" in input ? input.dimension : undefined);
    if (value !== undefined) return [[name, value]];
    if ("default" in input) return [];
    throw new UsageError(
      `${where} needs a value of ${name}; add a column of that name, or define it in the formula`,
    );
  });
  const answer = formula.evaluate(Object.fromEntries(inputs) as never);
  if (answer.stable) return answer.outputs[output];
  const kept = isApart ? outputApart(formula, output, Object.fromEntries(inputs)) : undefined;
  if (kept !== undefined) return kept;
  throw new UnstableError(answer.reason);
}
