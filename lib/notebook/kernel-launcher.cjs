/**
 * The script that Jupyter, VS Code, and the headless runner start: `node kernel-launcher.cjs
 * {connection_file}`.
 *
 * The kernel and the library load from a single bundle if one is available (`runs/code/program.cjs`), and
 * otherwise module by module. The kernel's control thread runs this same script.
 */
const { existsSync } = require("node:fs");
const { join } = require("node:path");
const { isMainThread, workerData } = require("node:worker_threads");
const { loadProgram, runBundle } = require("../runs/code/program.cjs");

/** Loads a module, given relative to this folder, without the bundle. */
function load(name) {
  require("tsx/cjs");
  return require(existsSync(`${__dirname}/${name}.ts`) ? `./${name}.ts` : `./${name}.js`);
}

/**
 * Makes imports of this package resolve to the kernel's copy of the library, which loads on first use. Other
 * Protolab installations are unaffected.
 *
 * @param {string[]} names the files in `lib` that stand for the library
 */
function offerLibrary(names, loadLibrary) {
  const path = join(__dirname, "..");
  for (const filename of names.map((name) => join(path, name)).filter(existsSync)) {
    const module = { id: filename, path, filename, loaded: true, children: [], paths: [] };
    require.cache[filename] = Object.defineProperty(module, "exports", { get: loadLibrary });
  }
}

async function start() {
  const program = await loadProgram("cells");
  const { startKernel } = program?.kernel() ?? load("kernel/kernel");
  startKernel(process.argv[2], program?.controlCode);
  if (program === undefined) offerLibrary(["entry.js"], () => load("../index"));
  else {
    offerLibrary(["entry.js", "index.ts", "index.js"], program.library);
    // Nearly every notebook imports the library, so load it while the control thread starts.
    program.library();
  }
}

if (isMainThread) void start();
else {
  const { code } = workerData;
  void (code === undefined ? load("kernel/control") : runBundle(code, __filename)).runControlThread();
}
