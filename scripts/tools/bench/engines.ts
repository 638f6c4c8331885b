/** Helpers for declaring benchmark engines. */
import type { Engine, Tool } from "./workloads.ts";

export const SIMPY: Tool = {
  kind: "python",
  module: "simpy",
  script: "baselines/simpy-bench.py",
  install: "pip install simpy",
};

/** Declares a C++ baseline, given its file name in `baselines/`. */
export const cpp = (source: string): Tool => ({ kind: "c++", source });
/**
 * Declares a Protolab engine. Its runs last about 3 s by default, rather than 1 s, because they start cold
 * and include JIT compilation, which a real study amortizes over a longer time.
 */
export function ours(engine: string, script: string, variant: string, pace: number, length = 3): Engine {
  return { engine, tool: { kind: "typescript", script: `ours/${script}` }, first: [variant], pace, length };
}
