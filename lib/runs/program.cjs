/**
 * The command line and the library as one file of plain JavaScript, with what the engine has compiled of it.
 *
 * Reading some hundred sources, each through a loader of TypeScript, took two thirds of a short command's time. The file is
 * made once for each state of its sources and kept, as the code of worker threads is (`worker-bundle.ts`); the built package
 * brings it. This module is JavaScript itself: it runs before anything could read TypeScript.
 */
const fs = require("node:fs");
const { createRequire } = require("node:module");
const { dirname, join, relative } = require("node:path");
const { pathToFileURL } = require("node:url");
const v8 = require("node:v8");
const vm = require("node:vm");
const { isMainThread } = require("node:worker_threads");

/** The folder that holds `lib`: the checkout, or `build` in the package. */
const ROOT = join(__dirname, "..", "..");
const FOLDER = join(ROOT, ".protolab", "program");
const MANIFEST = join(FOLDER, "program.json");
/** What the package brings. */
const BUILT = join(ROOT, "program.cjs");
/** Another installation of packages is other code too; their files all have the same date. */
const INSTALLED = join(ROOT, "node_modules", ".package-lock.json");
/** What a notebook's kernel is called among commands. */
const KERNEL = "cells";
/** Milliseconds: a source changed so shortly before may have been read in either state. */
const JUST_CHANGED = 2000;

/** Packages that look for files of their own, or start threads from them. */
const LEFT_OUT = [
  "piscina",
  "tsx",
  "playwright-core",
  "tslab",
  "typescript",
  "bullmq",
  "ioredis",
  "@modelcontextprotocol/server",
];

/** What a file of code is given when it runs. */
const GIVEN = "exports, require, module, __address, __import";

/**
 * Bundles the command and the library.
 *
 * @param {string} root the folder that holds `lib` and `scripts`
 * @param {"ts" | "js"} ending of the modules there
 * @returns {Promise<{ text: string, inputs: string[] }>} the code, a function of what it is `GIVEN`, and the paths of its sources
 */
async function bundleProgram(root, ending) {
  // The package has its formulas prepared.
  const formulas = ending === "ts" ? await preparedFormulas(root) : { inputs: [] };
  const doors = { main: "scripts/cli", library: "lib/index", kernel: "lib/notebook/kernel-door" };
  // A door that is opened by a call runs none of its modules before.
  const entry = Object.entries(doors)
    .filter(([, path]) => fs.existsSync(join(root, `${path}.${ending}`)))
    .map(([name, path]) => `export const ${name} = () => require("./${path}.${ending}");`);
  const { text, inputs } = await bundle(root, entry.join("\n"), formulas.text);
  return { text, inputs: [...new Set([...inputs, ...formulas.inputs])] };
}

/**
 * The formulas of all models as JavaScript. Their texts are read here, once for each state of the sources, and mathjs is no
 * part of what a command runs; derivatives are made when they are asked for, since all of them take twenty seconds.
 *
 * @param {string} root the folder that holds `lib`
 * @returns {Promise<{ text: string, inputs: string[] }>} what stands for `prepared-formulas.ts`, and the paths of its sources
 */
async function preparedFormulas(root) {
  const room = join(root, "lib", "formula", "prepared-source.ts");
  if (!fs.existsSync(room)) return { inputs: [] };
  const entry = `export { preparedSource } from "./lib/formula/prepared-source.ts";
export { modelIndex } from "./lib/models/index.ts";`;
  const { text, inputs } = await bundle(root, entry);
  const { preparedSource, modelIndex } = runText(vm.runInThisContext(text), room);
  return { text: preparedSource([...modelIndex.values()], "when asked"), inputs };
}

/** @param formulas what stands for `prepared-formulas.ts` */
async function bundle(root, entry, formulas) {
  const esbuild = createRequire(require.resolve("tsx"))("esbuild");
  const { outputFiles, metafile } = await esbuild.build({
    stdin: { contents: entry, resolveDir: root, sourcefile: "program.js" },
    absWorkingDir: root,
    ...{ bundle: true, format: "cjs", platform: "node", target: "node20.19" },
    // The less text, the sooner it is read; whoever looks for a place in the code has the sources run (PROTOLAB_DEBUG).
    // Lines stay short, since Node prints the one in which a process fails.
    ...{ minifyWhitespace: true, lineLimit: 200 },
    ...{ metafile: true, write: false, logLevel: "silent" },
    external: LEFT_OUT.flatMap((name) => [name, `${name}/*`]),
    plugins: [
      { name: "formulas", setup: (build) => formulas && withFormulas(build, formulas) },
      { name: "addresses", setup: (build) => keepAddresses(build, root) },
    ],
  });
  const inputs = Object.keys(metafile.inputs).filter((path) => /^(lib|scripts)\//.test(path));
  // What is still imported as it runs, a user's file say; Node lets no script import that did not come from its own loader.
  const text = inAscii(outputFiles[0].text.replaceAll("await import(", "await __import("));
  return { text: `(function (${GIVEN}) {${text}\n})`, inputs: inputs.map((path) => join(root, path)) };
}

/** Text of which each letter is a byte is read, and compared with what was compiled of it, five times as fast. */
const inAscii = (text) =>
  text.replace(/[^\0-\x7F]/g, (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`);

/** mathjs, in the file all the same, runs when the first formula is read that nobody has prepared. */
function withFormulas(build, formulas) {
  const put = (name, contents) =>
    build.onLoad({ filter: new RegExp(`formula[\\\\/]${name}\\.ts$`) }, () => ({ contents, loader: "js" }));
  put("prepared-formulas", formulas);
  put("mathjs", 'export const loadMathjs = () => require("mathjs/lib/browser/math.js");');
}

/** Each module goes on finding what lies beside it. */
function keepAddresses(build, root) {
  build.onLoad({ filter: /[\\/](lib|scripts)[\\/].*\.[tj]s$/ }, async ({ path }) => {
    if (path.includes("node_modules")) return undefined;
    const text = await fs.promises.readFile(path, "utf8");
    const place = JSON.stringify(relative(root, path).replaceAll("\\", "/"));
    return {
      contents: text.replaceAll("import.meta.url", `__address(${place})`),
      loader: path.endsWith(".ts") ? "ts" : "js",
    };
  });
}

const NO_ERROR = { throwIfNoEntry: false };
const stateOf = (path) => {
  const state = fs.statSync(path, NO_ERROR);
  return state === undefined ? "none" : `${state.mtimeMs} ${state.size}`;
};

/** The file that is kept of these very sources; undefined where there is none. */
function keptProgram() {
  if (!fs.existsSync(MANIFEST)) return undefined;
  const { file, inputs } = JSON.parse(fs.readFileSync(MANIFEST, "utf8"));
  const isSame = Object.entries(inputs).every(([path, state]) => stateOf(`${ROOT}/${path}`) === state);
  return isSame && fs.existsSync(join(FOLDER, file)) ? join(FOLDER, file) : undefined;
}

/** Makes the file and keeps it. */
async function makeProgram() {
  const begun = Date.now();
  const { createHash } = require("node:crypto");
  const { text, inputs } = await bundleProgram(ROOT, "ts");
  const name = `program-${createHash("sha256").update(text).digest("hex").slice(0, 16)}.cjs`;
  fs.mkdirSync(FOLDER, { recursive: true });
  // Whoever runs of them has read them whole. Another process may be about to name its manifest.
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

/**
 * Under a name of this process first: several may write the same file, and none may read half of it. On the disk before it
 * has its name: the engine ends a process whose compiled code has zeros where a failing power supply left them.
 */
function writeWhole(path, content) {
  const half = `${path}.${process.pid}`;
  try {
    fs.writeFileSync(half, content, { flush: true });
    fs.renameSync(half, path);
  } catch (error) {
    fs.rmSync(half, { force: true });
    throw error;
  }
}

/**
 * Runs the file with what was compiled of it before, and keeps that if there was nothing.
 *
 * @param {string} command each compiles other functions
 */
function run(file, command) {
  const isCommand =
    /^[a-z]+$/.test(command) &&
    ["ts", "js"].some((ending) => fs.existsSync(join(ROOT, "scripts", "commands", `${command}.${ending}`)));
  const use = isCommand || command === KERNEL ? command : "help";
  const cache = `${file.slice(0, -4)}-${process.versions.v8}-${process.arch}-${use}.cache`;
  const cachedData = fs.existsSync(cache) ? fs.readFileSync(cache) : undefined;
  const script = new vm.Script(fs.readFileSync(file, "latin1"), {
    filename: file,
    ...(cachedData === undefined ? {} : { cachedData }),
  });
  if (isMainThread && (cachedData === undefined || script.cachedDataRejected))
    beforeFlagsChange(() => {
      fs.accessSync(dirname(file), fs.constants.W_OK);
      writeWhole(cache, script.createCachedData());
    });
  return runText(script.runInThisContext(), file);
}

/** Runs the function that a file of code is; packages are found from its place. */
function runText(code, file) {
  const module = { exports: {} };
  const addressOf = (place) => pathToFileURL(join(ROOT, place)).href;
  const importNow = (specifier) => import(specifier);
  code(module.exports, createRequire(file), module, addressOf, importNow);
  return module.exports;
}

/** Once, when the process ends or sets a flag of the engine: one under other flags than its next start has would refuse what it keeps. */
function beforeFlagsChange(keep) {
  const { setFlagsFromString } = v8;
  const now = () => {
    v8.setFlagsFromString = setFlagsFromString;
    process.off("exit", now);
    try {
      keep();
    } catch {
      // An installation that its user may not write to, or a full disk: the next start compiles again.
    }
  };
  process.once("exit", now);
  v8.setFlagsFromString = (flag) => {
    now();
    setFlagsFromString(flag);
  };
}

/**
 * The program as one file.
 *
 * @param {string} command the word after `protolab`; `cells` for a notebook's kernel
 * @returns {Promise<{ main(): object, library(): object, kernel(): object } | undefined>} undefined where it can neither be
 * found nor made, and where errors are to tell their places in the sources
 */
async function loadProgram(command) {
  if (process.env.PROTOLAB_DEBUG) return undefined;
  try {
    const file = fs.existsSync(BUILT) ? BUILT : (keptProgram() ?? (await makeProgram()));
    const program = run(file, command);
    // For files of the user's, which import the library: see `study/study-file.ts`.
    globalThis[Symbol.for("protolab.library")] = program.library;
    return program;
  } catch {
    forgetProgram();
    return undefined;
  }
}

/** What could not be run is made anew at the next start. */
function forgetProgram() {
  try {
    fs.rmSync(MANIFEST, { force: true });
  } catch {
    // There is no such folder, or nobody may write to it.
  }
}

module.exports = { bundleProgram, loadProgram, preparedFormulas };
