/**
 * Checks that library code compiles with the kernel's compiler, which is tslab's TypeScript 5.0.4.
 *
 * That compiler reads Protolab's sources when a cell imports the library. Syntax that it does not support
 * silently turns the cell's types into `any` or makes them wrong. This check also enables `strict`, which
 * tslab does not.
 */
import { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import type ts from "typescript";
import { codePath } from "../../files/package-paths.ts";
import { projectRoot } from "../project-root.ts";
import { withNewBuiltins } from "./library.ts";
import { loadKernelTypeScript } from "./typescript.ts";

export interface KernelDiagnostic {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly code: number;
  readonly message: string;
}

/** Returns the options that tslab 1.0.22 uses (`dist/converter.js`), plus `strict`. */
function kernelOptions(compiler: typeof ts, folder: string): ts.CompilerOptions {
  return {
    module: compiler.ModuleKind.ESNext,
    moduleResolution: compiler.ModuleResolutionKind.Node10,
    esModuleInterop: true,
    target: compiler.ScriptTarget.ES2022,
    lib: ["lib.es2022.d.ts"],
    declaration: true,
    newLine: compiler.NewLineKind.LineFeed,
    experimentalDecorators: true,
    resolveJsonModule: true,
    jsx: compiler.JsxEmit.React,
    typeRoots: typeRoots(folder),
    allowJs: true,
    checkJs: true,
    skipLibCheck: true,
    strict: true,
    // Two differences from tslab: `noImplicitUseStrict` is omitted because it only affects output and
    // conflicts with `strict`, and `.ts` imports are allowed because the library is compiled here as a
    // program rather than imported as a package.
    allowImportingTsExtensions: true,
    noEmit: true,
  };
}

/**
 * Returns the type roots that tslab uses: `@types` in the working directory and its ancestors, then tslab's
 * own.
 */
function typeRoots(folder: string): string[] {
  const roots: string[] = [];
  for (let at = folder; ; at = dirname(at)) {
    roots.push(join(at, "node_modules", "@types"));
    if (dirname(at) === at) break;
  }
  const tslab = createRequire(import.meta.url).resolve("tslab");
  return [...roots, join(dirname(tslab), "..", "node_modules", "@types")];
}

/**
 * Returns a compiler host that also resolves package `exports`, which tslab ignores. In a cell, a subpath
 * import such as `mathjs/number` therefore has the type `any`. That matters only if the library re-exports
 * the subpath's types, so this check resolves subpaths to avoid spurious errors.
 */
function hostWithSubpaths(compiler: typeof ts, options: ts.CompilerOptions): ts.CompilerHost {
  const host = compiler.createCompilerHost(options);
  const bundler = { ...options, moduleResolution: compiler.ModuleResolutionKind.Bundler };
  host.resolveModuleNameLiterals = (names, from) =>
    names.map(({ text }) => {
      const found = compiler.resolveModuleName(text, from, options, host);
      return found.resolvedModule === undefined
        ? compiler.resolveModuleName(text, from, bundler, host)
        : found;
    });
  return host;
}

/**
 * Empties the functions that state their return type, and keeps the line numbers. No type in a cell depends on these
 * bodies. A file with a syntax error stays whole.
 */
export function withoutTypedBodies(compiler: typeof ts, path: string, text: string): string {
  const source = compiler.createSourceFile(path, text, compiler.ScriptTarget.ES2022);
  if (Reflect.get(source, "parseDiagnostics").length > 0) return text;
  let kept = "";
  let at = 0;
  const visit = (node: ts.Node): void => {
    const { body, type } = node as Partial<ts.FunctionLikeDeclaration>;
    if (!compiler.isFunctionLike(node) || type === undefined || body === undefined) {
      compiler.forEachChild(node, visit);
      return;
    }
    const lineBreaks = text.slice(body.pos, body.end).replace(/[^\n]/g, "");
    kept += `${text.slice(at, body.pos)} { throw 0; ${lineBreaks}}`;
    at = body.end;
  };
  visit(source);
  return kept + text.slice(at);
}

/**
 * Type-checks the entry files and all project files that they import. Of the library, it checks only the code that
 * determines types.
 *
 * @returns the errors, or an empty list if the files compile
 */
export function checkUnderKernelCompiler(entry: string | readonly string[]): KernelDiagnostic[] {
  const compiler = loadKernelTypeScript();
  const files = (typeof entry === "string" ? [entry] : entry).map((file) => resolve(file));
  const folder = projectRoot(dirname(files[0] ?? "."));
  const options = kernelOptions(compiler, folder);
  const host = hostWithSubpaths(compiler, options);
  const library = resolve(codePath("lib/"));
  host.readFile = (path) => {
    const text = withNewBuiltins(path, compiler.sys.readFile(path));
    const isOfLibrary = resolve(path).startsWith(library) && path.endsWith(".ts");
    return text !== undefined && isOfLibrary ? withoutTypedBodies(compiler, path, text) : text;
  };
  const program = compiler.createProgram(files, options, host);
  return compiler.getPreEmitDiagnostics(program).map((diagnostic) => {
    const { file, start = 0, code, messageText } = diagnostic;
    const place = file?.getLineAndCharacterOfPosition(start) ?? { line: 0, character: 0 };
    return {
      file: file?.fileName ?? "",
      line: place.line + 1,
      column: place.character + 1,
      code,
      message: compiler.flattenDiagnosticMessageText(messageText, "\n"),
    };
  });
}
