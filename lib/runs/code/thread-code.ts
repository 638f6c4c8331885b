/** Locates the code for a worker thread, both in the source tree and in the built package. */
import { createRequire } from "node:module";
import { workerBundle } from "./worker-bundle.ts";

/** A thread's entry file and Node flags, in the form that piscina expects. */
export interface ThreadCode {
  readonly filename: string;
  readonly execArgv: string[];
}

/**
 * Returns how a thread should load a module: from a JavaScript bundle if one can be built, or else directly.
 *
 * Threads do not inherit this process's Node flags, because every thread would then start a TypeScript loader
 * that it does not need. A thread that must read TypeScript uses a `require` hook. An `import` hook would
 * start an extra thread per worker, raising the startup CPU time from 0.25 s to 0.4 s.
 */
export function threadCode(module: string): ThreadCode {
  const bundle = workerBundle(module);
  if (bundle !== null) return { filename: bundle, execArgv: [] };
  const loader = (): string[] => ["--require", createRequire(import.meta.url).resolve("tsx/cjs")];
  return { filename: module, execArgv: module.endsWith(".ts") ? loader() : [] };
}
