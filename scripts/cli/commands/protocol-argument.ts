/** Resolves a protocol argument, which is a built-in name or a file that exports a user's protocol. */

import { AsyncLocalStorage } from "node:async_hooks";
import { existsSync } from "node:fs";
import { UsageError } from "../../../lib/core/errors.ts";
import { productIndex } from "../../../lib/products/index.ts";
import type { OwnSystemBuilder } from "../../../lib/protocols/define-protocol.ts";
import { findProtocol } from "../../../lib/protocols/index.ts";
import { registerProtocol } from "../../../lib/protocols/registry.ts";
import { loadUserModule } from "../../../lib/runs/code/user-module.ts";
import { isDescriptionFile } from "../../../lib/scenario/deployment.ts";
import { protocolFiles } from "../../../lib/scenario/source.ts";

const allowedFiles = new AsyncLocalStorage<readonly string[]>();

/** Runs `action` so that it can import only the protocol files in `paths`. */
export const withOnlyFiles = <T>(paths: readonly string[], action: () => T): T =>
  allowedFiles.run(paths, action);

/** Whether an argument is a path: it contains a slash or ends in a JavaScript or TypeScript extension. */
export const isPath = (text: string): boolean => /[\\/]|\.[cm]?[jt]s$/.test(text);

/** Imports a user's file, unless `withOnlyFiles` excludes it. */
export async function importAllowed(path: string): ReturnType<typeof loadUserModule> {
  if (allowedFiles.getStore()?.includes(path) === false)
    throw new UsageError(`${path}: this file was not listed with --allow when the server started`);
  return loadUserModule(path);
}

const isBuilder = (value: unknown): value is OwnSystemBuilder => {
  const { protocol } = (value ?? {}) as Partial<OwnSystemBuilder>;
  return typeof value === "function" && typeof protocol?.name === "string";
};

/**
 * Returns the protocol name for an argument. If the argument is a path, loads the file and registers its
 * protocol.
 *
 * @throws DataError if the file cannot be loaded
 * @throws UsageError if the file exports no protocol, or several without a default
 */
export async function protocolArgument(text: string): Promise<string> {
  if (isDescriptionFile(text)) return text;
  if (!isPath(text)) {
    const file = findProtocol(text) === undefined && !productIndex.has(text) && `./${text}.ts`;
    if (file && existsSync(file))
      throw new UsageError(`protocols: unknown protocol "${text}"; did you mean the file ${file}?`);
    return text;
  }
  const module = await importAllowed(text);
  const builders = [...new Set(Object.values(module).filter(isBuilder))];
  const chosen = isBuilder(module["default"])
    ? module["default"]
    : builders.length === 1
      ? builders[0]
      : null;
  if (chosen === null) {
    const exported = Object.keys(module).join(", ") || "nothing";
    throw new UsageError(
      `${text}: must export exactly one protocol, or have one as its default export, got ${exported}`,
    );
  }
  // Register the protocol here too, because its file may have registered it with a different copy of
  // Protolab.
  registerProtocol(chosen);
  const name = Object.keys(module).find((key) => module[key] === chosen) ?? "default";
  protocolFiles.set(chosen.protocol.name, { file: text, name });
  return chosen.protocol.name;
}
