/** Replaces `catalog.ts` in a browser. It holds the systems that have been loaded so far. */
import { unknownName } from "../../core/errors.ts";
import type { ComparableModel } from "../../study/comparison/comparison.ts";
import type { ExploredSystem } from "./knobs.ts";

const systems = new Map<string, ExploredSystem>();
const models = new Map<string, unknown>();

export function addSystem(system: ExploredSystem, model?: { readonly id: string }): void {
  systems.set(system.id, system);
  if (model !== undefined) models.set(model.id, model);
}

/** @throws UsageError if the system has not been loaded */
export function systemNamed(id: string): ExploredSystem {
  const system = systems.get(id);
  if (system === undefined) throw unknownName("address", "system", id, [...systems.keys()]);
  return system;
}

export const modelNamed = (id: string): ComparableModel => models.get(id) as ComparableModel;
