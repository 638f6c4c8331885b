/**
 * Loads Node built-ins on demand rather than by `import`, so that this code also runs in a browser worker.
 */

import { useAsyncStorage } from "../core/ambient.ts";

type Builtins = {
  readonly "node:async_hooks": typeof import("node:async_hooks");
  readonly "node:events": typeof import("node:events");
  readonly "node:inspector": typeof import("node:inspector");
  readonly "node:module": typeof import("node:module");
  readonly "node:worker_threads": typeof import("node:worker_threads");
  readonly "node:os": typeof import("node:os");
  readonly "node:v8": typeof import("node:v8");
};

/** Returns a Node built-in module, such as `node:v8`, or undefined in a browser. */
export function builtin<Name extends keyof Builtins>(name: Name): Builtins[Name] | undefined {
  return globalThis.process?.getBuiltinModule?.(name) as Builtins[Name] | undefined;
}

useAsyncStorage(builtin("node:async_hooks")?.AsyncLocalStorage);

/** Sets V8 flags where the runtime allows it. The flags affect only speed, never results. */
export function setEngineFlags(...flags: readonly string[]): void {
  const v8 = builtin("node:v8");
  try {
    for (const flag of flags) v8?.setFlagsFromString(flag);
  } catch {
    // Bun has `node:v8` but another engine, so the call throws.
  }
}

/** Lifts the listener limit on a signal. Otherwise, Node warns of a leak once more than ten tasks listen. */
export function allowManyListeners(signal: AbortSignal | undefined): void {
  if (signal !== undefined) builtin("node:events")?.setMaxListeners(0, signal);
}

/** Returns the number of threads that this machine can run in parallel. */
export function processors(): number {
  const page = globalThis as { readonly navigator?: { readonly hardwareConcurrency: number } };
  return builtin("node:os")?.availableParallelism() ?? page.navigator?.hardwareConcurrency ?? 1;
}

/** Makes stack traces use the source maps of code that is loaded from now on. */
export const enableSourceMaps = (): void => globalThis.process?.setSourceMapsEnabled?.(true);
