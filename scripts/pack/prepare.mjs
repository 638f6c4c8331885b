/**
 * The `prepare` and `prepack` script. It writes the generated protocol builders, and builds the package if
 * the package manager needs it or `--build` is given.
 */
import { fileURLToPath } from "node:url";
import { register } from "tsx/esm/api";

// `npm pack` runs `prepare` right after `prepack`, and loading the library takes several seconds.
const { npm_lifecycle_event: script, npm_command: command } = process.env;
if (script === "prepack" && command === "pack") process.exit(0);
register();
const { writeSources } = await import("../docs/write-sources.ts");
writeSources();
const { needsBuild } = await import("./needs-build.ts");
const root = fileURLToPath(new URL("../../", import.meta.url));
if (process.argv.includes("--build") || needsBuild(process.env, root)) {
  const { buildPackage } = await import("./build.ts");
  await buildPackage();
}
