/**
 * Emits the type declarations of the public API, which programs that import "protolab" compile against.
 *
 * To keep this to a few seconds, it emits only the files reachable from `lib/index.ts` and does not check
 * function bodies.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { posix } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import ts from "typescript";

/** The text of each declaration file, keyed by its path within `lib`, such as `core/units.ts`. */
export type Declarations = ReadonlyMap<string, string>;

/** Reads the compiler options from a project's `tsconfig.json`. */
export function compilerOptions(root: string): ts.CompilerOptions {
  const { config } = ts.readConfigFile(`${root}/tsconfig.json`, ts.sys.readFile);
  return ts.parseJsonConfigFileContent(config, ts.sys, root).options;
}

const libraries = new Map<string, ts.SourceFile | undefined>();

/** Creates a compiler host that parses each file in `node_modules` only once, across all programs. */
export function packageHost(options: ts.CompilerOptions): ts.CompilerHost {
  const plain = ts.createCompilerHost(options);
  return {
    ...plain,
    getSourceFile: (path, language) => {
      if (!path.includes("/node_modules/")) return plain.getSourceFile(path, language);
      if (!libraries.has(path)) libraries.set(path, plain.getSourceFile(path, language));
      return libraries.get(path);
    },
  };
}

/** Returns the paths of a declaration file's relative imports. */
export function importsOf(path: string, text: string): string[] {
  return [...text.matchAll(/(?:from|import)\s*\(?\s*"(\.[^"]+)"/g)].map(([, name]) =>
    posix.join(posix.dirname(path), name),
  );
}

/**
 * Creates a compiler program for `lib/index.ts` under `root`. Callers must not share one, because it prints the members
 * of a union in the order in which it first saw them.
 */
export function libraryProgram(root: string): ts.Program {
  const options = {
    ...compilerOptions(root),
    noEmit: false,
    declaration: true,
    emitDeclarationOnly: true,
    removeComments: true,
  };
  return ts.createProgram([`${root}/lib/index.ts`], options, packageHost(options));
}

/** Emits the declarations of `lib/index.ts` under `root`, and of the files that they import. */
export function emitDeclarations(root: string): Declarations {
  const program = libraryProgram(root);
  // The internal sixth argument, which TypeScript's language service also uses, skips checking function
  // bodies.
  const emit = program.emit as (
    file: ts.SourceFile | undefined,
    write: ts.WriteFileCallback,
    signal: undefined,
    only: boolean,
    custom: undefined,
    unchecked: boolean,
  ) => ts.EmitResult;
  const texts = new Map<string, string>();
  const visit = (path: string): void => {
    if (texts.has(path)) return;
    texts.set(path, "");
    const file = program.getSourceFile(`${root}/lib/${path}`);
    emit(file, (_name, text) => texts.set(path, text), undefined, true, undefined, true);
    for (const next of importsOf(path, texts.get(path) as string)) visit(next);
  };
  visit("index.ts");
  return new Map([...texts].sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Writes the declarations to one compressed file. The output is deterministic. */
export function writeDeclarations(path: string, declarations: Declarations): void {
  writeFileSync(path, gzipSync(JSON.stringify(Object.fromEntries(declarations)), { level: 9 }));
}

/** Reads a file written by `writeDeclarations`. */
export function readDeclarations(path: string): Declarations {
  const texts = JSON.parse(gunzipSync(readFileSync(path)).toString("utf8")) as Record<string, string>;
  return new Map(Object.entries(texts));
}
