/** The steps that precede the compilation of tests. Each is repeated only after one of its sources has changed. */
import { mkdirSync, readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, resolve } from "node:path";

const require = createRequire(import.meta.url);
const program = require("../../../lib/runs/code/program.cjs") as {
  preparedFormulas(root: string): Promise<Made>;
  loadWithInputs<Exports>(path: string): Promise<{ readonly exports: Exports; readonly inputs: string[] }>;
};
const { writeWhole } = require("../../../lib/runs/code/code-cache.cjs") as {
  writeWhole(path: string, text: string): void;
};

/** The outcome of a step. */
interface Made {
  readonly text: string;
  /** The files that it read. */
  readonly inputs: readonly string[];
  /** The files that it keeps up to date. */
  readonly outputs?: readonly string[];
}

const INSTALLED = "node_modules/.package-lock.json";

const changedAt = (path: string): number => statSync(path, { throwIfNoEntry: false })?.ctimeMs ?? 0;

/**
 * Returns the text of a step, from `file` if the step's files are unchanged.
 *
 * @param matters selects the files whose changes count
 */
export async function cached(
  file: string,
  make: () => Promise<Made>,
  matters: (path: string) => boolean = () => true,
): Promise<string> {
  try {
    const kept: { text: string; times: [string, number][] } = JSON.parse(readFileSync(file, "utf8"));
    if (kept.times.every(([path, time]) => !matters(path) || changedAt(path) === time)) return kept.text;
  } catch {
    // The file is missing or damaged.
  }
  mkdirSync(dirname(file), { recursive: true });
  // The file system's clock lags behind `Date.now`, so it must give the starting time too.
  writeWhole(file, "");
  const begun = changedAt(file);
  const { text, inputs, outputs = [] } = await make();
  const times = [...inputs, ...outputs, INSTALLED].map((path) => [path, changedAt(path)]);
  if (inputs.every((path) => changedAt(path) < begun)) writeWhole(file, JSON.stringify({ text, times }));
  return text;
}

/** Updates the generated source files. */
export async function refreshSources(): Promise<void> {
  await cached(".protolab/test-steps/sources.json", async () => {
    type Module = typeof import("../docs/write-sources.ts");
    const { exports, inputs } = await program.loadWithInputs<Module>("scripts/tools/docs/write-sources.ts");
    const { read, generated } = exports.writeSources();
    return { text: "", inputs: [...inputs, ...read], outputs: generated };
  });
}

/**
 * Returns the precompiled models. A model that was edited since then compiles when it loads, so only a change to the
 * formula compiler or to the units requires new ones.
 *
 * @param isComplete whether edited models must be precompiled too, which pays if many processes load them
 */
export const precompiledModels = (isComplete: boolean): Promise<string> =>
  cached(
    ".protolab/test-steps/formulas.json",
    () => program.preparedFormulas(resolve(".")),
    (path) => isComplete || path === INSTALLED || /lib[\\/](formula[\\/]|core[\\/]units)/.test(path),
  );

/** Precompiles the models without the cache. */
export const freshModels = async (): Promise<string> => (await program.preparedFormulas(resolve("."))).text;
