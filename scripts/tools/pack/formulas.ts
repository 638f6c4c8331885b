/**
 * Precompiles the built-in models to plain JavaScript. The built package then needs mathjs and runtime code
 * generation only when a user defines a new model or asks for a derivative.
 *
 * It replaces two modules in the build: `prepared-formulas.js`, which is an empty table in the source tree,
 * and `mathjs.js`, which is made to load mathjs lazily. Precompiled equations are looked up by their source
 * text, so an edited equation is compiled like a new one.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { includedPath } from "../../../lib/files/package-file.ts";
import type { AnyDefinition } from "../../../lib/formula/model-program.ts";
import { preparedSource } from "../../../lib/formula/prepared-source.ts";
import { modelIndex } from "../../../lib/models/index.ts";

/** The path of the package's copy of mathjs, within the build folder. */
export const INCLUDED_MATHJS = includedPath("mathjs/lib/browser/math.js");

/**
 * Lazy replacement for `lib/formula/mathjs.ts`. Browser bundles have no `require`, so they keep the original.
 */
const LAZY_MATHJS = `/** Loads mathjs on first use. */
let loaded;
export function loadMathjs() {
  loaded ??= process.getBuiltinModule("node:module").createRequire(import.meta.url)("../../${INCLUDED_MATHJS}");
  return loaded;
}
`;

/**
 * Writes the precompiled equations of all models into a build.
 *
 * @param build the folder that contains the compiled `lib`
 */
export function writeFormulas(build: string): void {
  const folder = join(build, "lib", "formula");
  writeFileSync(
    join(folder, "prepared-formulas.js"),
    preparedSource([...modelIndex.values()] as unknown as AnyDefinition[]),
  );
  writeFileSync(join(folder, "mathjs.js"), LAZY_MATHJS);
}
