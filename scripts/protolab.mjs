#!/usr/bin/env node
/**
 * Entry point of the `protolab` command. Loads a single-file bundle if possible, and otherwise the separate
 * modules.
 */

function fail(problem) {
  process.stderr.write(`protolab: ${problem}\n`);
  process.exit(1);
}

// Check the version first, because older versions of Node cannot parse the modules loaded below.
if (Number.parseInt(process.versions.node, 10) < 26) fail(`Node must be >= 26, got ${process.versions.node}`);
// Importing these built-ins would also load streams and other modules, adding about 10% to a short command.
const { existsSync } = process.getBuiltinModule("node:fs");
const require = process.getBuiltinModule("node:module").createRequire(import.meta.url);
const sources = existsSync(new URL("./cli/cli.ts", import.meta.url));
const loader = sources ? "../lib/runs/code/program.cjs" : "../build/lib/runs/code/program.cjs";
const root = () =>
  require("node:path").dirname(require("node:url").fileURLToPath(new URL(".", import.meta.url)));
if (!existsSync(new URL(loader, import.meta.url)))
  fail(
    `${root()} has no build; install it again without --ignore-scripts to allow the build, or install the packed .tgz file`,
  );
const { loadProgram } = require(loader);
const program = await loadProgram(process.argv[2]);
if (program === undefined && sources) {
  const { register } = await import("tsx/esm/api").catch((error) => {
    if (error.code === "ERR_MODULE_NOT_FOUND") fail(`${root()} lacks its dependencies; run npm ci there`);
    throw error;
  });
  register({ tsconfig: require.resolve("../tsconfig.json") });
}
const { main } = await (program?.main() ?? import(sources ? "./cli/cli.ts" : "../build/scripts/cli/cli.js"));
await main();
