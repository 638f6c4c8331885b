/** Solves linear programs with YALPS. */
import { type Constraint, solve } from "yalps";
import { DomainError } from "../../core/errors.ts";

/** The optimal objective value and the value of each variable, accurate to about ten digits. */
export interface LinearOptimum {
  readonly value: number;
  readonly amounts: Float64Array;
}

/**
 * Minimizes costs·x subject to x >= 0 and Ax >= needs.
 *
 * @param columns the columns of A, one per variable
 * @throws DomainError if the program is infeasible or unbounded
 */
export function minimise(
  costs: readonly number[],
  columns: readonly (readonly number[])[],
  needs: readonly number[],
): LinearOptimum {
  const variables = columns.map((column, i): [string, Record<string, number>] => {
    const given = column.map((amount, row): [string, number] => [`row ${row}`, amount]);
    return [String(i), { ...Object.fromEntries(given), cost: costs[i] }];
  });
  const constraints = needs.map((min, row): [string, Constraint] => [`row ${row}`, { min }]);
  const {
    status,
    result,
    variables: found,
  } = solve({ direction: "minimize", objective: "cost", constraints, variables }, { precision: 1e-11 });
  if (status !== "optimal")
    throw new DomainError(`linear program: must have an optimal solution, got status "${status}"`);
  const amounts = new Float64Array(columns.length);
  for (const [name, amount] of found) amounts[Number(name)] = amount;
  return { value: result, amounts };
}
