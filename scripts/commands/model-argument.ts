/** Resolves a model argument, which is the name of a shipped model or a file that exports a user's model. */
import { UsageError } from "../../lib/core/errors.ts";
import type { ComparableModel } from "../../lib/study/comparison/comparison.ts";
import { importAllowed, isPath } from "./protocol-argument.ts";

const isModel = (value: unknown): value is ComparableModel => {
  const { id, evaluate } = (value ?? {}) as Partial<ComparableModel>;
  return typeof id === "string" && typeof evaluate === "function";
};

/**
 * Returns a name unchanged, and loads the model of a path.
 *
 * @throws DataError if the file cannot be loaded
 * @throws UsageError if the file exports no model, or several without a default
 */
export async function modelArgument(text: string): Promise<ComparableModel | string> {
  if (!isPath(text)) return text;
  const module = await importAllowed(text);
  if (isModel(module["default"])) return module["default"];
  const models = [...new Set(Object.values(module).filter(isModel))];
  if (models.length === 1) return models[0];
  throw new UsageError(
    `${text}: must export exactly one model, or have one as its default export, got ${Object.keys(module).join(", ") || "nothing"}`,
  );
}
