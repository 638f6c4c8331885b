/** Replaces `catalog.ts` in a browser. It holds the systems that the page or the worker has added. */
import { DataError, messageOf, unknownName } from "../../core/errors.ts";
import type { ComparableModel } from "../../measure/comparison/comparison.ts";
import type * as catalog from "./catalog.ts";
import type { ExploredSystem } from "./knobs.ts";

const systems = new Map<string, ExploredSystem>();
const models = new Map<string, ComparableModel>();
/** The error of each system whose file threw while it loaded. */
const failures = new Map<string, Error>();

/** Records that a user's file failed to load. Every later use of its system reports the reason. */
export function addFailure(id: string, file: string, thrown: unknown): void {
  failures.set(id, new DataError(`${file}: cannot be loaded in a browser: ${messageOf(thrown)}`));
}

export const addSystem: typeof catalog.addSystem = (system, model) => {
  systems.set(system.id, system);
  if (model !== undefined) models.set(system.id, model);
};

export const systemNamed: typeof catalog.systemNamed = (id) => {
  const system = systems.get(id);
  if (system === undefined)
    throw failures.get(id) ?? unknownName("address", "system", id, [...systems.keys()]);
  return system;
};

export const modelOf: typeof catalog.modelOf = ({ id }) => models.get(id) as ComparableModel;
