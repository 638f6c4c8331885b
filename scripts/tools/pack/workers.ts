/** Bundles the code of all worker threads into one file, because most of them include the same simulator. */
import { writeFileSync } from "node:fs";
import { join, posix } from "node:path";
import { modulePath } from "../../../lib/files/package-paths.ts";
import { WORK_MODULES } from "../../../lib/runs/code/work-modules.ts";
import { bundle, nameOf, versionPath } from "../../../lib/runs/code/worker-bundle.ts";

const SHARED = "workers.cjs";

/**
 * Writes the shared bundle. Each worker module gets a file that selects its part, and one with its code version.
 *
 * @returns the paths of the bundled sources
 */
export function writeWorkers(folder: string): string[] {
  // Parts that load on first use would make simulations about a tenth slower.
  const parts = WORK_MODULES.map((module) => `export * as "${module}" from "./${module}.ts";`);
  const { contents, inputs } = bundle(SHARED, parts.join("\n"));
  writeFileSync(join(folder, SHARED), contents);
  for (const module of WORK_MODULES) {
    const entry = join(folder, `${module}.cjs`);
    const shared = posix.relative(posix.dirname(module), SHARED);
    writeFileSync(entry, `module.exports = require("${shared}")["${module}"];\n`);
    // A checkout computes the same version, so the two can share journals and remote workers.
    writeFileSync(versionPath(entry), nameOf(bundle(modulePath(module)).contents));
  }
  return inputs;
}
