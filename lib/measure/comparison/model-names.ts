/** Names a study's models in output, and finds the model that a user means. */
import { unknownName } from "../../core/errors.ts";
import type { ComparableModel, CompareSpec } from "./comparison.ts";

/** A model, its ID, or its title. */
export type ModelChoice = string | { readonly id: string };

/** Returns the name that the user gave a model, or else its ID. */
export const modelLabel = ({ id, label }: Pick<ComparableModel, "id" | "label">): string => label ?? id;

/** @throws UsageError if no compared model matches */
export function chosenModelId(where: string, compared: readonly CompareSpec[], choice: ModelChoice): string {
  const models = compared.map(({ model }) => model);
  const name = typeof choice === "string" ? choice : choice?.id;
  const found = models.find(({ id }) => id === name) ?? models.find(({ title }) => title === name);
  if (found === undefined) throw unknownName(where, "model", String(name), models.map(modelLabel));
  return found.id;
}

/** Returns the models that a result's claims are about: the user's own, or else the default ones. */
export function claimedModels(compared: readonly CompareSpec[]): readonly CompareSpec[] {
  const own = compared.filter(({ protocols }) => protocols === undefined);
  return own.length > 0 ? own : compared;
}

/** Lists the user's models before the default ones, whenever they were added. */
export const usersFirst = (compared: readonly CompareSpec[]): CompareSpec[] => [
  ...new Set([...claimedModels(compared), ...compared]),
];
