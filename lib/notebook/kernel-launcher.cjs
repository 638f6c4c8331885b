/**
 * The script that Jupyter, VS Code, and the headless runner start: `node kernel-launcher.cjs
 * {connection_file}`.
 *
 * The kernel and the library load from a single bundle if one is available (`runs/program.cjs`), and
 * otherwise module by module. tsx lets cells import TypeScript files. The kernel's control thread runs this
 * same script.
 */
const { existsSync } = require("node:fs");
const { join } = require("node:path");
const { isMainThread } = require("node:worker_threads");
const { loadProgram } = require("../runs/program.cjs");

const load = (name) => require(existsSync(`${__dirname}/${name}.ts`) ? `./${name}.ts` : `./${name}.js`);

/**
 * Makes imports of this package resolve to the bundled library. Other Protolab installations are unaffected.
 */
function offerLibrary(program) {
  const [door] = ["index.ts", "index.js"].map((name) => join(__dirname, "..", name)).filter(existsSync);
  const module = {
    id: door,
    path: join(__dirname, ".."),
    filename: door,
    loaded: true,
    children: [],
    paths: [],
  };
  let library;
  const get = () => {
    library ??= program.library();
    return library;
  };
  require.cache[door] = Object.defineProperty(module, "exports", { get });
}

async function start() {
  const program = await loadProgram("cells");
  if (program === undefined) require("tsx/cjs");
  const { startKernel, runControlThread } = program?.kernel() ?? load("kernel-entry");
  if (!isMainThread) return runControlThread();
  startKernel(process.argv[2]);
  if (program === undefined) return;
  offerLibrary(program);
  // Register tsx last, so that the kernel's own modules bypass it. No cell can have run yet.
  require("tsx/cjs");
}
void start();
