/** Evaluates only some outputs of a model. A search needs the means, and quantiles can take far longer. */
import { DomainError } from "../../core/errors.ts";
import type { AnyModel } from "../../formula/model-types.ts";

type Evaluable = Partial<Pick<AnyModel, "table" | "inputs">> & {
  evaluate(inputs: never): { readonly stable: boolean; readonly outputs?: Readonly<Record<string, number>> };
};

/**
 * Returns at least the named outputs, or null if the model is unstable.
 *
 * @throws DomainError if the model does not apply
 */
export function someOutputs(
  model: Evaluable,
  inputs: object,
  names: readonly string[],
): Readonly<Record<string, number>> | null {
  // A table computes only what its outputs need. It takes one input as a column.
  const [name, value] =
    Object.entries(inputs).find(
      ([key, one]) => typeof one === "number" && "dimension" in (model.inputs?.[key] ?? {}),
    ) ?? [];
  try {
    const table = name && model.table?.({ ...inputs, [name]: [value] }, { outputs: names, unstable: "skip" });
    if (table)
      return table.length === 0 ? null : Object.fromEntries(names.map((one) => [one, table.columns[one][0]]));
  } catch (error) {
    // The model's own error has no row number.
    if (!(error instanceof DomainError)) throw error;
  }
  return model.evaluate(inputs as never).outputs ?? null;
}
