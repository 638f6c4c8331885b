#!/usr/bin/env node
/**
 * Entry point of the `protolab` command. Loads a single-file bundle if possible, and otherwise the separate
 * modules.
 */
const [major, minor] = process.versions.node.split(".").map(Number);
if (major < 20 || (major === 20 && minor < 19)) {
  // Check the version first, because older versions of Node cannot parse the modules loaded below.
  process.stderr.write(`protolab: Node must be >= 20.19, got ${process.versions.node}\n`);
  process.exit(1);
}
// Importing these built-ins would also load streams and other modules, adding about 10% to a short command.
const { existsSync } = process.getBuiltinModule("node:fs");
const require = process.getBuiltinModule("node:module").createRequire(import.meta.url);
const sources = existsSync(new URL("./cli.ts", import.meta.url));
const { loadProgram } = require(
  sources ? "../lib/runs/code/program.cjs" : "../build/lib/runs/code/program.cjs",
);
const program = await loadProgram(process.argv[2]);
if (program === undefined && sources) {
  const { register } = await import("tsx/esm/api");
  register({ tsconfig: require.resolve("../tsconfig.json") });
}
const { main } = await (program?.main() ?? import(sources ? "./cli.ts" : "../build/scripts/cli.js"));
await main();
