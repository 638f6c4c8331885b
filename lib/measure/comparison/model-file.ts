/** Loads a user's model from a file. */

import { UsageError } from "../../core/errors.ts";
import { loadUserModule } from "../../runs/code/user-module.ts";
import type { ComparableModel } from "./comparison.ts";

const isModel = (value: unknown): value is ComparableModel => {
  const { id, evaluate } = (value ?? {}) as Partial<ComparableModel>;
  return typeof id === "string" && typeof evaluate === "function";
};

/**
 * @throws DataError if the file cannot be loaded
 * @throws UsageError if the file exports no model, or several without a default
 */
export async function loadModel(
  path: string,
  load: typeof loadUserModule = loadUserModule,
): Promise<ComparableModel> {
  const module = await load(path);
  if (isModel(module["default"])) return module["default"];
  const models = [...new Set(Object.values(module).filter(isModel))];
  if (models.length === 1) return models[0];
  throw new UsageError(
    `${path}: must export exactly one model, or have one as its default export, got ${Object.keys(module).join(", ") || "nothing"}`,
  );
}
