/**
 * Bundles the CLI, the kernel, and the library into one JavaScript file, and loads it.
 *
 * Loading a thousand source files through a TypeScript loader would take several
 * seconds. Like the worker bundles (see `worker-bundle.ts`), this bundle is cached until its sources change, and
 * the built package ships with it. This module is plain JavaScript because it runs before any TypeScript
 * loader is available.
 */
const fs = require("node:fs");
const { createRequire } = require("node:module");
const { basename, join, relative } = require("node:path");
const { pathToFileURL } = require("node:url");
const vm = require("node:vm");
const { crc32 } = require("node:zlib");
const { runCached, writeWhole } = require("./code-cache.cjs");

/** The directory that contains `lib`: the repository root, or `build` in the package. */
const ROOT = join(__dirname, "..", "..", "..");
/** The `node_modules` folder that contains an installed package. */
const PACKAGES = /^.*[\\/]node_modules(?=[\\/])/.exec(ROOT)?.[0];
/** Holds all cached files. It equals `cachePath("program")` of `files/package-paths.ts`. */
const FOLDER = join(...(PACKAGES ? [PACKAGES, ".cache", "protolab"] : [ROOT, ".protolab"]), "program");
const MANIFEST = join(FOLDER, "program.json");
/** The prebuilt bundle that the package ships with. */
const BUILT = join(ROOT, "program.cjs");
/** Changes whenever dependencies are reinstalled. The packages' own files have fixed timestamps. */
const INSTALLED = join(ROOT, "node_modules", ".package-lock.json");
/** The users of the bundle that are not commands: a notebook kernel, and a script that imports the library. */
const NOT_COMMANDS = ["cells", "library"];
/** The entry point of a kernel's control thread. Its code is a separate bundle, so that the thread starts fast. */
const CONTROL = "lib/notebook/kernel/control";
/** A source modified within this many milliseconds before a build may have changed during it. */
const JUST_CHANGED = 2000;

/** Packages that cannot be bundled, because they load their own files or start threads from them. */
const LEFT_OUT = [
  "open",
  "piscina",
  "tsx",
  "playwright-core",
  "tslab",
  "typescript",
  "bullmq",
  "ioredis",
  "@modelcontextprotocol/server",
];

/** The parameters of the function that wraps a bundle. */
const GIVEN = "exports, require, module, __address, __import, __filename";

/**
 * Bundles the CLI and the library.
 *
 * @param {string} root the directory that contains `lib` and `scripts`
 * @param {"ts" | "js"} ending the file extension of the modules there
 * @returns {Promise<{ text: string, inputs: string[], packaged: string[] }>} the source of a function that
 *   takes the `GIVEN` parameters, the paths of Protolab's bundled files, and those of other packages' files
 */
async function bundleProgram(root, ending) {
  // In the built package, the formulas are already compiled.
  const formulas = ending === "ts" ? await preparedFormulas(root) : { inputs: [] };
  const entryPoints = { main: "scripts/cli/cli", library: "lib/index", kernel: "lib/notebook/kernel/kernel" };
  // Each entry point is a function, so its modules are not evaluated until it is called.
  const entry = Object.entries(entryPoints)
    .filter(([, path]) => fs.existsSync(join(root, `${path}.${ending}`)))
    .map(([name, path]) => `export const ${name} = () => require("./${path}.${ending}");`);
  if (fs.existsSync(join(root, `${CONTROL}.${ending}`))) {
    const control = await bundle(root, `export * from "./${CONTROL}.${ending}";`);
    entry.push(`export const controlCode = ${JSON.stringify(control.text)};`);
  }
  const { text, inputs, packaged } = await bundle(root, entry.join("\n"), formulas.text);
  return { text, inputs: [...new Set([...inputs, ...formulas.inputs])], packaged };
}

/**
 * Compiles the formulas of all models to JavaScript at bundle time, so that commands need not run mathjs.
 * Derivatives are compiled on demand, because compiling all of them takes 20 seconds.
 *
 * @param {string} root the directory that contains `lib`
 * @returns {Promise<{ text: string, inputs: string[] }>} the code that replaces `prepared-formulas.ts`, and
 *   the paths of its sources
 */
async function preparedFormulas(root) {
  const sourcePath = join(root, "lib", "formula", "prepared-source.ts");
  if (!fs.existsSync(sourcePath)) return { inputs: [] };
  const entry = `export { preparedSource } from "./lib/formula/prepared-source.ts";
export { modelIndex } from "./lib/models/index.ts";`;
  const { text, inputs } = await bundle(root, entry);
  const { preparedSource, modelIndex } = runBundle(text, sourcePath);
  return { text: preparedSource([...modelIndex.values()], false), inputs };
}

/** @param formulas the code that replaces `prepared-formulas.ts` */
async function bundle(root, entry, formulas) {
  const esbuild = require("esbuild");
  const { outputFiles, metafile } = await esbuild.build({
    stdin: { contents: entry, resolveDir: root, sourcefile: "program.js" },
    absWorkingDir: root,
    bundle: true,
    format: "cjs",
    platform: "node",
    target: "node26",
    // Less text loads faster. For readable stack traces, set PROTOLAB_DEBUG to run from the sources. Keep
    // lines short, because Node prints the offending line when a process crashes.
    minifyWhitespace: true,
    lineLimit: 200,
    metafile: true,
    write: false,
    logLevel: "silent",
    // The default entry point of this package hides its imports from a bundler.
    alias: { "jsonc-parser": "jsonc-parser/lib/esm/main.js" },
    external: LEFT_OUT.flatMap((name) => [name, `${name}/*`]),
    plugins: [
      { name: "formulas", setup: (build) => formulas && withFormulas(build, formulas) },
      { name: "addresses", setup: (build) => keepAddresses(build, root) },
    ],
  });
  const matching = (pattern) =>
    Object.keys(metafile.inputs)
      .filter((path) => pattern.test(path))
      .map((path) => join(root, path));
  // Route the remaining dynamic imports, such as a user's file, through `__import`. Node does not allow
  // `import()` in a script that its own loader did not load.
  const text = inAscii(outputFiles[0].text.replaceAll("await import(", "await __import("));
  return {
    text: `(function (${GIVEN}) {${text}\n})`,
    inputs: matching(/^(lib|scripts)\//),
    packaged: matching(/node_modules\//),
  };
}

/**
 * Escapes non-ASCII characters. One-byte text is five times faster to read and to match to its code cache.
 */
const inAscii = (text) =>
  text.replace(/[^\0-\x7F]/g, (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`);

/** Substitutes the precompiled formulas. mathjs stays in the bundle, but loads only for other formulas. */
function withFormulas(build, formulas) {
  const put = (name, contents) =>
    build.onLoad({ filter: new RegExp(`formula[\\\\/]${name}\\.ts$`) }, () => ({ contents, loader: "js" }));
  put("prepared-formulas", formulas);
  put("mathjs", 'export const loadMathjs = () => require("mathjs/lib/browser/math.js");');
}

/** Rewrites `import.meta.url` to each module's original URL, so that it can still find neighboring files. */
function keepAddresses(build, root) {
  build.onLoad({ filter: /[\\/](lib|scripts)[\\/].*\.[tj]s$/ }, async ({ path }) => {
    if (path.includes("node_modules")) return undefined;
    const text = await fs.promises.readFile(path, "utf8");
    const place = JSON.stringify(relative(root, path).replaceAll("\\", "/"));
    const loader = path.endsWith(".ts") ? "ts" : "js";
    if (!text.includes("import.meta.url")) return { contents: text, loader };
    // The compiler leaves strings alone, such as the code that a module writes for its user.
    const { code } = await build.esbuild.transform(text, {
      loader,
      define: { "import.meta.url": "__ownAddress" },
      tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true, useDefineForClassFields: false } },
    });
    return { contents: code.replaceAll("__ownAddress", `__address(${place})`), loader: "js" };
  });
}

const NO_ERROR = { throwIfNoEntry: false };
const stateOf = (path) => {
  const state = fs.statSync(path, NO_ERROR);
  return state === undefined ? "none" : `${state.mtimeMs} ${state.size}`;
};

/** Returns the path of the cached bundle, or undefined if there is none or its sources have changed. */
function keptProgram() {
  if (!fs.existsSync(MANIFEST)) return undefined;
  const { file, inputs } = JSON.parse(fs.readFileSync(MANIFEST, "utf8"));
  const isSame = Object.entries(inputs).every(([path, state]) => stateOf(`${ROOT}/${path}`) === state);
  return isSame && fs.existsSync(join(FOLDER, file)) ? join(FOLDER, file) : undefined;
}

/** Builds and caches the bundle, and returns its path. */
async function makeProgram() {
  const begun = Date.now();
  const { createHash } = require("node:crypto");
  const { text, inputs } = await bundleProgram(ROOT, "ts");
  const name = `program-${createHash("sha256").update(text).digest("hex").slice(0, 16)}.cjs`;
  fs.mkdirSync(FOLDER, { recursive: true });
  // Old bundles can be deleted, because running processes have already read them in full. Keep temporary
  // manifests, which another process may be about to rename.
  const isOld = (file) => !file.startsWith(name.slice(0, -4)) && !file.startsWith("program.json");
  for (const old of fs.readdirSync(FOLDER).filter(isOld)) fs.rmSync(join(FOLDER, old), { force: true });
  writeWhole(join(FOLDER, name), text);
  const all = [...inputs, __filename, INSTALLED];
  const isSettled = (path) =>
    (fs.statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0) < begun - JUST_CHANGED;
  if (all.every(isSettled)) {
    const states = Object.fromEntries(all.map((path) => [relative(ROOT, path), stateOf(path)]));
    writeWhole(MANIFEST, JSON.stringify({ file: name, inputs: states }));
  }
  return join(FOLDER, name);
}

/** Returns the path of the cached bundle, which it builds if necessary. */
const keepProgram = async () => keptProgram() ?? (await makeProgram());

/** Bundles a TypeScript module of a checkout and runs it. Returns its exports and the paths of its sources. */
async function loadWithInputs(path) {
  const { text, inputs } = await bundle(ROOT, `export * from "./${path}";`);
  return { exports: runBundle(text, join(ROOT, path)), inputs };
}

/** Returns the exports of a TypeScript module of a checkout. Nothing is cached. */
const loadBundled = async (path) => (await loadWithInputs(path)).exports;

/**
 * Runs the bundle with its V8 code cache, and creates the cache if it is missing or stale.
 *
 * @param {string} command selects the cache, because each command compiles different functions
 */
function run(file, command) {
  const isCommand =
    /^[a-z]+$/.test(command) &&
    ["ts", "js"].some((ending) => fs.existsSync(join(ROOT, "scripts/cli/commands", `${command}.${ending}`)));
  const use = isCommand || NOT_COMMANDS.includes(command) ? command : "help";
  const bytes = fs.readFileSync(file);
  // The cache outlives an upgrade of the package, whose bundle always has the same name.
  const version = file === BUILT ? `built-${crc32(bytes)}` : basename(file, ".cjs");
  const cache = join(FOLDER, `${version}-${use}`);
  // Tells `lib/runs/reuse.ts` which code this thread runs.
  globalThis[Symbol.for("protolab.version")] = version;
  const text = bytes.toString("latin1");
  // With an intact code cache, V8 would find the damage only when it compiles that part.
  if (text.includes("\0")) throw new Error(`${file} is damaged`);
  return callWrapper(runCached(text, file, cache), file);
}

/** Runs a bundle's text without a code cache, and returns its exports. */
const runBundle = (text, file) => callWrapper(vm.runInThisContext(text), file);

/** Calls a bundle's wrapper function and returns its exports. Packages are resolved relative to `file`. */
function callWrapper(code, file) {
  const module = { exports: {} };
  const addressOf = (place) => pathToFileURL(join(ROOT, place)).href;
  const importNow = (specifier) => import(specifier);
  code(module.exports, createRequire(file), module, addressOf, importNow, file);
  return module.exports;
}

/** The bundle that this thread has loaded. There is only one, so that all code shares one copy of the library. */
let loaded;

function load(file, command) {
  loaded ??= run(file, command);
  // Lets user files import this copy of the library (see `lib/study/backends/study-file.ts`).
  globalThis[Symbol.for("protolab.library")] = loaded.library;
  return loaded;
}

/**
 * Loads the bundled program, building it first if necessary.
 *
 * @param {string} command the word after `protolab`, or `cells` for a notebook kernel
 * @returns {Promise<{ main(): object, library(): object, kernel(): object } | undefined>} undefined if the
 *   bundle cannot be found or built, or if PROTOLAB_DEBUG is set so that stack traces point to the sources
 */
async function loadProgram(command) {
  if (process.env.PROTOLAB_DEBUG) return undefined;
  try {
    return load(fs.existsSync(BUILT) ? BUILT : await keepProgram(), command);
  } catch {
    forgetProgram();
    return undefined;
  }
}

/**
 * Returns the library for `import "protolab"`. It loads the separate modules instead of the bundle in the same
 * cases in which `loadProgram` returns undefined.
 */
function loadLibrary() {
  if (loaded === undefined && !process.env.PROTOLAB_DEBUG)
    try {
      const file = fs.existsSync(BUILT) ? BUILT : (keptProgram() ?? makeProgramNow());
      load(file, "library");
      process.on("uncaughtExceptionMonitor", (error) => beforeCrash(error, file));
    } catch {
      forgetProgram();
    }
  if (loaded !== undefined) return loaded.library();
  if (fs.existsSync(BUILT)) return require("../../index.js");
  require("tsx/cjs");
  return require("../../index.ts");
}

/** Shortens the report of an uncaught error, unless the script handles such errors itself. */
function beforeCrash(error, file) {
  if (process.listenerCount("uncaughtException") > 0 || process.hasUncaughtExceptionCaptureCallback()) return;
  try {
    require("./crash-report.cjs").shortenReport(error, file);
  } catch {
    // An error here would replace the report and change the exit code.
  }
}

/** Calls `makeProgram` in a child process, because an import cannot wait and esbuild's plugins need to. */
const makeProgramNow = () =>
  require("node:child_process").execFileSync(process.execPath, [__filename], {
    encoding: "utf8",
    stdio: "pipe",
  });

/** Discards a bundle that failed to load, so that the next start rebuilds it. */
function forgetProgram() {
  try {
    fs.rmSync(MANIFEST, { force: true });
  } catch {
    // The directory is missing or read-only.
  }
}

module.exports = {
  bundleProgram,
  keepProgram,
  loadBundled,
  loadLibrary,
  loadProgram,
  loadWithInputs,
  preparedFormulas,
  runBundle,
};

if (require.main === module) void makeProgram().then((file) => process.stdout.write(file));
