/**
 * The `prepare` and `prepack` script. It writes the generated protocol builders, and builds the package if
 * the package manager needs it or `--build` is given. After an installation in a checkout, it builds the bundles
 * that the first command would otherwise wait for.
 */
import { fileURLToPath } from "node:url";
import program from "../../../lib/runs/code/program.cjs";

// `npm pack` runs `prepare` right after `prepack`.
const { npm_lifecycle_event: script, npm_command: command } = process.env;
if (script === "prepack" && command === "pack") process.exit(0);
// A bundle loads in a fraction of the time that a TypeScript loader needs for the same files.
const { writeSources, needsBuild, bundleWorker } = await program.loadBundled(
  "scripts/tools/pack/preparation.ts",
);
writeSources();
const root = fileURLToPath(new URL("../../../", import.meta.url));
if (process.argv.includes("--build") || needsBuild(process.env, root)) {
  const { buildPackage } = await program.loadBundled("scripts/tools/pack/build.ts");
  await buildPackage();
} else if (command === "ci" || command === "install") {
  bundleWorker();
  await program.keepProgram();
}
