/**
 * Gives a thread the library's public values, so that the copy of a user's code only names them. A worker's bundle
 * lacks most of them, and loads the whole library when a copy first needs one.
 */
import { builtin } from "../builtin.ts";

type Values = Readonly<Record<string, unknown>>;

/** The key is global, because a worker's bundle and the library have separate copies of this module. */
const VALUES = Symbol.for("protolab.publicValues");
/** The key under which a thread tells its workers the path of `program.cjs`. */
const LOADER = "protolab.loader";

/** The members that each public object, such as `models`, had when the library loaded. */
const originals = new Map<string, Values>();

export function usePublicValues(values: Values): void {
  Reflect.set(globalThis, VALUES, values);
  for (const [name, value] of Object.entries(values))
    if (typeof value === "object" && value !== null) originals.set(name, { ...value });
}

/** Returns the original members of each public object that the user has changed. A worker has only those. */
export function changedValues(): Map<string, Values> {
  const isChanged = ([name, members]: [string, Values]): boolean => {
    const now = Object.entries(loadedValues()?.[name] ?? {});
    return (
      now.length !== Object.keys(members).length || now.some(([key, one]) => !Object.is(members[key], one))
    );
  };
  return new Map([...originals].filter(isChanged));
}

/** Returns the public values, or undefined if this thread has not loaded the library. */
export const loadedValues = (): Values | undefined => Reflect.get(globalThis, VALUES);

/** Returns the name of the bundled library that this thread runs, or undefined if it runs the sources. */
export const libraryVersion = (): string | undefined =>
  Reflect.get(globalThis, Symbol.for("protolab.version"));

/** Tells the workers that this thread starts where the library's loader is. */
export function offerLibrary(loader: string): void {
  builtin("node:worker_threads")?.setEnvironmentData(LOADER, loader);
}

/**
 * Returns the public values, and loads them if necessary.
 *
 * @param version the `libraryVersion` of the thread that made the copy
 * @throws if this thread would run other code than that thread
 */
export function publicValues(version: string | undefined): Values {
  if (loadedValues() === undefined) {
    const loader = String(builtin("node:worker_threads")?.getEnvironmentData(LOADER));
    builtin("node:module")?.createRequire(loader)(loader).loadLibrary();
  }
  if (version !== undefined && version !== (libraryVersion() ?? version))
    throw new Error(
      "its code calls a version of Protolab that differs from the worker's; use the same installation everywhere, and restart after a change",
    );
  return loadedValues() ?? {};
}
