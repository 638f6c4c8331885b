/**
 * Makes the kernel's compiler read a module of Protolab only when a cell needs one of its types.
 *
 * TypeScript parses and binds every module that an import can reach, which is about a thousand for "protolab". Its
 * checker, however, follows an import only on demand, and then requests the file from the program. So the program is told
 * that these modules import nothing, and the checker's requests load the others. That is sound for modules that declare
 * no globals.
 *
 * This relies on private parts of TypeScript 5.0.4, the version that tslab pins.
 */
import type ts from "typescript";
import { codePath } from "../../files/package-paths.ts";
import { NodeTypes } from "./node-types.ts";

const LIBRARY = codePath("lib/").replaceAll("\\", "/");

/** Every program has the types of `fetch` and of Plotly, but few cells use them. */
const hasLazyImports = (path: string): boolean =>
  path.startsWith(LIBRARY) || /\/node_modules\/(?:undici-types|@types\/plotly\.js)\//.test(path);

type Compiler = typeof ts & { bindSourceFile(file: ts.SourceFile, options: ts.CompilerOptions): void };
type Builder = ts.EmitAndSemanticDiagnosticsBuilderProgram;

/** The modules that one compiler loads on demand. */
export class LazyModules {
  readonly #ts: Compiler;
  readonly #options: ts.CompilerOptions;
  /** The targets of the imports that the checker has followed. The value is undefined until a file is loaded here. */
  readonly #files = new Map<string, ts.SourceFile | undefined>();
  readonly #deferred = new WeakSet<ts.SourceFile>();
  /** Without it, each import would parse the nearest `package.json` again. */
  readonly #resolutions: ts.ModuleResolutionCache;
  readonly #nodeTypes = new NodeTypes();
  #program: ts.Program | undefined;

  constructor(compiler: typeof ts, options: ts.CompilerOptions) {
    this.#ts = compiler as Compiler;
    this.#options = options;
    this.#resolutions = compiler.createModuleResolutionCache(
      compiler.sys.getCurrentDirectory(),
      (path) => path,
      options,
    );
  }

  /** The paths of the modules that were needed so far. */
  get paths(): string[] {
    return [...this.#files.keys()];
  }

  /** Replaces the `createProgram` of a watch host. */
  createProgram(rootNames: readonly string[], host: ts.CompilerHost, before: Builder | undefined): Builder {
    const deferring = this.#nodeTypes.watching(host);
    deferring.getSourceFile = (...given) => {
      const file = host.getSourceFile(...given);
      if (file === undefined) return undefined;
      this.#nodeTypes.withhold(file);
      if (hasLazyImports(file.fileName)) this.#deferImports(file);
      return file;
    };
    const { needed } = this.#nodeTypes;
    const program = this.#ts.createProgram(
      [...rootNames, ...needed],
      this.#options,
      deferring,
      this.#program,
    );
    const { getSourceFile } = program;
    program.getSourceFile = (path) => getSourceFile(path) ?? this.#load(path);
    this.#program = program;
    if (this.#nodeTypes.needed.length > needed.length) return this.createProgram(rootNames, host, before);
    return this.#ts.createEmitAndSemanticDiagnosticsBuilderProgram(program, host, before);
  }

  #load(path: string): ts.SourceFile | undefined {
    const known = this.#files.get(path);
    if (known !== undefined || !this.#files.has(path)) return known;
    const text = this.#ts.sys.readFile(path);
    if (text === undefined) return undefined;
    const file = this.#ts.createSourceFile(path, text, this.#ts.ScriptTarget.ES2022);
    Object.assign(file, { path, resolvedPath: path, originalFileName: path });
    this.#deferImports(file);
    this.#ts.bindSourceFile(file, this.#options);
    this.#files.set(path, file);
    return file;
  }

  /** Hides a file's imports from the program, and resolves each one when the checker looks it up. */
  #deferImports(file: ts.SourceFile): void {
    if (this.#deferred.has(file)) return;
    this.#deferred.add(file);
    const resolved = new Map<string, ts.ResolvedModuleWithFailedLookupLocations>();
    const get = (name: string): ts.ResolvedModuleWithFailedLookupLocations => {
      const found =
        resolved.get(name) ??
        this.#ts.resolveModuleName(name, file.fileName, this.#options, this.#ts.sys, this.#resolutions);
      resolved.set(name, found);
      const path = found.resolvedModule?.resolvedFileName;
      if (path !== undefined && !this.#files.has(path)) this.#files.set(path, undefined);
      return found;
    };
    const table = { get, forEach: resolved.forEach.bind(resolved) };
    Object.assign(file, { imports: [], moduleAugmentations: [], ambientModuleNames: [] });
    // The program would clear the table of a file without imports.
    Object.defineProperty(file, "resolvedModules", { get: () => table, set() {} });
  }
}
