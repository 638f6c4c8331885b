/**
 * Loads tslab's TypeScript (5.0.4). This module patches it in two ways before tslab starts.
 *
 * First, it checks and emits only the notebook's own code. By default, tslab also checks and emits every
 * source file that a cell imports, which for "protolab" is the whole library and takes many seconds. Node loads
 * the library and the user's files instead, and `checkUnderKernelCompiler` checks the library. Their types
 * are read as needed (`lazy-modules.ts`), so an incorrect call in a cell is still an error. In a source
 * checkout, the compiler sees only each library module's exported types (`library-types.ts`).
 *
 * Second, it resolves this installation's packages from any folder. A notebook outside any project can still
 * import "protolab" and use the types in `@types/node`. An installed package also offers its copy of mathjs.
 */

import { existsSync } from "node:fs";
import { createRequire, Module } from "node:module";
import { delimiter, dirname, join, resolve } from "node:path";
import type ts from "typescript";
import { includedPath } from "../../files/package-file.ts";
import { codePath } from "../../files/package-paths.ts";
import { compilerPath, loadCompiler, readCompiler, tslabRequire } from "../../runs/code/compiler.ts";
import { KERNEL_LAUNCHER } from "../kernel/client.ts";
import { insertInterruptChecks, LOOP_PREFIX } from "../kernel/stop.ts";
import { isUserFile } from "./imported-files.ts";
import { LazyModules } from "./lazy-modules.ts";
import { withNewBuiltins } from "./library.ts";
import { typesOfLibrary } from "./library-types.ts";
import { type LineMap, lineMapOf, splitSourceMap } from "./line-map.ts";
import { searchOnlyInstalledPackages } from "./missing-packages.ts";
import { sharingVariables } from "./variables.ts";

export const loadKernelTypeScript = loadCompiler;

/** The subset of TypeScript's builder program that this module uses. */
interface Builder {
  getProgram(): ts.Program;
  getAllDependencies(file: ts.SourceFile): readonly string[];
}
type AfterProgramCreate = (builder: Builder) => void;
interface WatchHost {
  createProgram: ts.CreateProgram<ts.EmitAndSemanticDiagnosticsBuilderProgram>;
  afterProgramCreate?: AfterProgramCreate;
}

/** The parts of the TypeScript API that are patched, with the signatures that tslab uses. */
interface PatchedApi {
  createWatchCompilerHost(files: string[], options: ts.CompilerOptions, ...rest: unknown[]): WatchHost;
  getDefaultTypeRoots(folder: string, host: object): string[] | undefined;
  getPreEmitDiagnosticsOfFiles(...given: unknown[]): readonly ts.Diagnostic[];
  sys: ts.System;
  transpileModule(input: string, options: ts.TranspileOptions): ts.TranspileOutput;
}

/**
 * Installs the patches. Call it before loading tslab, which would otherwise keep the original functions.
 *
 * @param folder the kernel's working directory
 */
export function prepareKernelTypeScript(folder: string): void {
  const packages = [packageFolder(), resolve(codePath(includedPath("")))].filter(existsSync);
  addToNodePath(packages.join(delimiter));
  searchOnlyInstalledPackages();
  installLazyCompiler((original) => patchCompiler(original, folder, packages));
}

/**
 * Replaces tslab's compiler module with a proxy that loads and patches the compiler on first use. Cells whose
 * compiled code is cached never need the compiler.
 */
function installLazyCompiler(change: (original: PatchedApi) => PatchedApi): void {
  const require = tslabRequire();
  const path = compilerPath();
  const { version } = require("@tslab/typescript-for-tslab/package.json") as { readonly version: string };
  let changed: PatchedApi | undefined;
  // tslab writes a property of `sys` while it loads. Buffer such writes until the compiler is loaded.
  const pendingSysWrites = {};
  const load = (): PatchedApi => {
    if (changed !== undefined) return changed;
    changed = change(readCompiler("kernel") as unknown as PatchedApi);
    Object.assign(changed.sys, pendingSysWrites);
    (require.cache[path] as NodeJS.Module).exports = changed;
    return changed;
  };
  const sys = new Proxy(pendingSysWrites, { get: (_, name) => Reflect.get(load().sys, name) });
  // With `__esModule` set, `import *` uses the proxy directly instead of copying its properties.
  const known: Readonly<Record<PropertyKey, unknown>> = { __esModule: true, version, sys };
  const module = new Module(path);
  module.exports = new Proxy(
    {},
    { get: (_, name) => (changed === undefined ? known[name] : undefined) ?? Reflect.get(load(), name) },
  );
  require.cache[path] = Object.assign(module, { loaded: true });
}

function patchCompiler(original: PatchedApi, folder: string, packages: readonly string[]): PatchedApi {
  const require = tslabRequire();
  const changes: PatchedApi = {
    createWatchCompilerHost: (files, given, ...rest) => {
      const options = {
        ...given,
        allowImportingTsExtensions: true,
        inlineSourceMap: true,
        ...(skipsTypes && WITHOUT_TYPES),
      };
      const host = original.createWatchCompilerHost(files, options, ...rest);
      const modules = new LazyModules(loadKernelTypeScript(), options);
      lazyModules = modules;
      host.createProgram = (roots, _, from, before) =>
        modules.createProgram(roots ?? files, from as ts.CompilerHost, before);
      return withCellsOnly(host);
    },
    getPreEmitDiagnosticsOfFiles: (...given) =>
      skipsTypes ? [] : original.getPreEmitDiagnosticsOfFiles(...given),
    getDefaultTypeRoots: (from, host) => [
      ...(original.getDefaultTypeRoots(from, host) ?? []),
      dirname(dirname(require.resolve("@types/node/package.json"))),
    ],
    sys: packages.reduce(
      (system, fallback) =>
        systemWithPackages(system, slashes(join(folder, "node_modules")), slashes(fallback)),
      withLibraryTypes(recordingInputs(withoutWatching(original.sys))),
    ),
    // tslab's final compilation step, which turns a cell from a module into a function body.
    transpileModule: (input, options) => {
      const compiler = loadKernelTypeScript();
      const { code: module, map } = splitSourceMap(input);
      const output = original.transpileModule(module, {
        ...options,
        compilerOptions: { ...options.compilerOptions, sourceMap: true },
        transformers: { before: [insertInterruptChecks(compiler)] },
      });
      latestLines = lineMapOf(output.sourceMapText, map);
      // Both prefixes extend the first line, which has none of the user's code, so the map stays valid.
      const { code } = splitSourceMap(output.outputText);
      return { ...output, outputText: LOOP_PREFIX + sharingVariables(compiler, module, code) };
    },
  };
  // The module's exports are read-only getters, so return a copy with the patched ones replaced.
  return Object.defineProperties(
    {},
    {
      ...Object.getOwnPropertyDescriptors(original),
      ...Object.fromEntries(
        Object.entries(changes).map(([name, value]) => [name, { value, enumerable: true, writable: true }]),
      ),
    },
  ) as PatchedApi;
}

const WITHOUT_TYPES: ts.CompilerOptions = { noLib: true, lib: [], noResolve: true, types: [] };
let skipsTypes = false;

/** Makes later compilers read nothing but the cells, and report no errors. Their JavaScript stays the same. */
export function skipTypes(): void {
  skipsTypes = true;
}

/** Matches a documentation comment at the start of a line. */
const DOC_COMMENT = /^[ \t]*\/\*\*[^*]*\*+(?:[^/*][^*]*\*+)*\//gm;
let readsDocumentation = false;

/**
 * Makes the compiler read the documentation comments of packages. They are skipped until a user asks for help,
 * because they make up most of the text.
 *
 * @returns true if the caller must replace the compiler
 */
export function startReadingDocumentation(): boolean {
  const wasSkipped = !readsDocumentation;
  readsDocumentation = true;
  return wasSkipped;
}

/** Extends the standard library with newer built-ins, and reduces Protolab's sources to their types. */
function withLibraryTypes(system: ts.System): ts.System {
  const current = Object.create(system) as ts.System;
  const typesOf = typesOfLibrary(loadKernelTypeScript);
  current.readFile = (path, encoding) => {
    const types = typesOf(path, () => system.readFile(path, encoding));
    const isSlim = !readsDocumentation && path.endsWith(".ts") && !isUserFile(path);
    return withNewBuiltins(path, isSlim ? types?.replace(DOC_COMMENT, "") : types);
  };
  return current;
}

/**
 * Disables file watching, because a change during a cell makes tslab's compiler fail with "Unexpected pending
 * rebuildTimer". `forgetChangedInputs` detects changes instead.
 */
function withoutWatching(system: ts.System): ts.System {
  const quiet = Object.create(system) as ts.System;
  quiet.watchFile = () => ({ close() {} });
  quiet.watchDirectory = () => ({ close() {} });
  return quiet;
}

/** For each of the compiler's recorded lookups, a test of whether its result has changed. */
const inputs = new Map<string, () => boolean>();

/**
 * Records the compiler's lookups among the user's files in `inputs`. Failed lookups are recorded wherever they are,
 * because a missing file or package may appear later.
 */
function recordingInputs(system: ts.System): ts.System {
  const recorded =
    <Result>(kind: string, lookUp: (path: string) => Result) =>
    (path: string): Result => {
      const result = lookUp(path);
      const key = `${kind} ${path}`;
      if ((result === false || isUserFile(path)) && !inputs.has(key))
        inputs.set(key, () => lookUp(path) !== result);
      return result;
    };
  const recording = Object.create(system) as ts.System;
  recording.readFile = recorded("text", (path) => system.readFile(path));
  recording.fileExists = recorded("file", (path) => system.fileExists(path));
  recording.directoryExists = recorded("folder", (path) => system.directoryExists(path));
  return recording;
}

/**
 * Returns true if one of the user's files was edited or deleted, or a missing file has appeared, since the compiler
 * looked for it. In that case, the recorded lookups are cleared, and the caller must replace the compiler.
 */
export function forgetChangedInputs(): boolean {
  const hasChanged = [...inputs.values()].some((isChanged) => isChanged());
  if (hasChanged) inputs.clear();
  return hasChanged;
}

let lazyModules: LazyModules | undefined;
let latest: Builder | undefined;
let latestLines: LineMap = [];

/** Returns the map from the last cell's JavaScript to its lines. */
export const linesOfCell = (): LineMap => latestLines;

/**
 * Returns the files that the last cell's types came from, for cache invalidation. Returns undefined if they
 * include the user's own files, which can change while the kernel runs.
 */
export function sourcesOfCell(): readonly string[] | undefined {
  const program = latest?.getProgram();
  if (program === undefined) return undefined;
  const files = program
    .getSourceFiles()
    .filter(({ fileName }) => !/\/__(?:tslab|prev)__(?:\.d)?\.ts$/.test(fileName));
  const isOwn = (file: ts.SourceFile): boolean =>
    !file.isDeclarationFile && !program.isSourceFileFromExternalLibrary(file);
  return files.some(isOwn)
    ? undefined
    : [...files.map(({ fileName }) => fileName), ...(lazyModules?.paths ?? [])];
}

/** The syntax tree and the types of a compiled cell. */
export interface CheckedCell {
  readonly file: ts.SourceFile;
  readonly checker: ts.TypeChecker;
  /** The offset of the cell's code in `file`, after the line that tslab prepends. */
  readonly start: number;
  readonly hasSyntaxErrors: boolean;
}

/** Returns the cell that was compiled last. */
export function checkedCell(): CheckedCell | undefined {
  const program = latest?.getProgram();
  const file = program?.getSourceFiles().find(({ fileName }) => fileName.endsWith("/__tslab__.ts"));
  if (program === undefined || file === undefined) return undefined;
  const hasSyntaxErrors = program.getSyntacticDiagnostics(file).length > 0;
  return { file, checker: program.getTypeChecker(), start: file.text.indexOf("\n") + 1, hasSyntaxErrors };
}

/** Declares the names of the last cell without types. The compiler emits no declarations for types that it cannot resolve. */
export function untypedDeclarations(): string {
  const { locals } = (checkedCell()?.file ?? {}) as { readonly locals?: ReadonlyMap<string, unknown> };
  return [...(locals?.keys() ?? [])].map((name) => `declare var ${name};\n`).join("");
}

/** Intercepts the builder that tslab receives, so that it lists no file on disk as a dependency. */
function withCellsOnly(host: WatchHost): WatchHost {
  let callback: AfterProgramCreate | undefined;
  return Object.defineProperty(host, "afterProgramCreate", {
    get: () => callback,
    set: (given: AfterProgramCreate) => {
      callback = (builder) => {
        latest = builder;
        // The parser reads a cell with `await (…)` twice. The compiler would resolve the types of its variables in the
        // first tree, which has no imports, and crash.
        Reflect.deleteProperty(checkedCell()?.file ?? {}, "original");
        given(ownSourcesOf(builder));
      };
    },
  });
}

function ownSourcesOf(builder: Builder): Builder {
  const own = Object.create(builder) as Builder;
  own.getAllDependencies = (file) => builder.getAllDependencies(file).filter((name) => !existsSync(name));
  return own;
}

/** Returns the `node_modules` folder that holds Protolab's dependencies. */
function packageFolder(): string {
  const tslab = createRequire(KERNEL_LAUNCHER).resolve("tslab");
  return dirname(dirname(dirname(tslab)));
}

/** Appends `packages` to NODE_PATH, which Node searches after the notebook's ancestor folders. */
function addToNodePath(packages: string): void {
  const own = process.env["NODE_PATH"];
  process.env["NODE_PATH"] = own === undefined || own === "" ? packages : `${own}${delimiter}${packages}`;
  // Node reads NODE_PATH at startup. This internal function makes it read the variable again.
  (Module as unknown as { _initPaths(): void })._initPaths();
}

/**
 * Makes the compiler fall back to Protolab's `node_modules` for packages that the working directory lacks.
 */
function systemWithPackages(system: ts.System, missing: string, packages: string): ts.System {
  if (missing === packages) return system;
  const redirect = (path: string): string =>
    path.startsWith(`${missing}/`) && !system.fileExists(path) && !system.directoryExists(path)
      ? packages + path.slice(missing.length)
      : path;
  const own: ts.System = Object.create(system) as ts.System;
  own.fileExists = (path) => system.fileExists(redirect(path));
  own.readFile = (path, encoding) => system.readFile(redirect(path), encoding);
  // Report that the folder exists even if it does not. Otherwise, the compiler would never search it.
  own.directoryExists = (path) => path === missing || system.directoryExists(redirect(path));
  own.getDirectories = (path) => system.getDirectories(redirect(path));
  own.realpath = (path) => (system.realpath ?? ((same: string) => same))(redirect(path));
  return own;
}

/** Converts a path to forward slashes, which the compiler uses on every platform. */
function slashes(path: string): string {
  return path.replaceAll("\\", "/");
}
