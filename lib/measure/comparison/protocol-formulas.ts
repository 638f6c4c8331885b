/**
 * Looks up the analytical models for a protocol. Browser builds replace this module with `browser-stubs.ts`,
 * because each page bundles its own models.
 */
import type { AnyModel } from "../../formula/model-types.ts";
import { modelIndex, modelNamed } from "../../models/index.ts";
import type { ComparableModel } from "./comparison.ts";

/** Returns every model that can derive its inputs from a system running this protocol. */
export const formulasReading = (protocol: string): ComparableModel[] =>
  [...modelIndex.values()]
    .filter(({ reads, fromSystem }) => reads?.includes(protocol) && fromSystem !== undefined)
    .map((model) => model as unknown as ComparableModel);

/** @throws UsageError for an unknown name */
export const shippedModel = (id: string): ComparableModel => modelNamed(id) as unknown as ComparableModel;

export const shippedModels = (): AnyModel[] => [...modelIndex.values()];

export const isShipped = (model: { readonly id: string }): boolean => modelIndex.get(model.id) === model;
