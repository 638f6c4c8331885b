/** Resolves `--model`: the name of a shipped model, a file that exports a user's model, or equations. */
import type { ComparableModel } from "../../../lib/measure/comparison/comparison.ts";
import { loadModel } from "../../../lib/measure/comparison/model-file.ts";
import { isModelFile } from "../../../lib/measure/comparison/stated-model.ts";
import { importAllowed } from "./protocol-argument.ts";

/** Loads the model of a path, and returns a name or an equation unchanged. */
export const modelArgument = async (text: string): Promise<ComparableModel | string> =>
  isModelFile(text) ? loadModel(text, importAllowed) : text;

/** Splits `SYSTEM=MODEL`. If the text does not start with one of the systems, it is a model for all of them. */
export function splitModel(text: string, systems: readonly string[]): { system?: string; model: string } {
  const [, name, model] = /^\s*([^=]+?)\s*=\s*(.*)$/s.exec(text) ?? [];
  return systems.includes(name) ? { system: name, model } : { model: text };
}
