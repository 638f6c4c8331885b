/** Asks TypeScript's language service, which editors use, for the imports that it strikes through. */
import ts from "typescript";

/** Returns the deprecated ones among `names`, as a file in `folder` would import them from "protolab". */
export function deprecatedImports(folder: string, names: readonly string[]): Set<string> {
  const path = `${folder.replaceAll("\\", "/")}/imports.mts`;
  const text = `import { ${names.join(", ")} } from "protolab";`;
  const readFile = (file: string): string | undefined => (file === path ? text : ts.sys.readFile(file));
  const service = ts.createLanguageService({
    getCompilationSettings: () => ({ module: ts.ModuleKind.NodeNext, types: [] }),
    getScriptFileNames: () => [path],
    getScriptVersion: () => "1",
    getScriptSnapshot: (file) => ts.ScriptSnapshot.fromString(readFile(file) ?? ""),
    getCurrentDirectory: () => folder,
    getDefaultLibFileName: ts.getDefaultLibFilePath,
    fileExists: ts.sys.fileExists,
    realpath: (file) => ts.sys.realpath?.(file) ?? file,
    readFile,
  });
  const marked = service.getSuggestionDiagnostics(path).filter(({ reportsDeprecated }) => reportsDeprecated);
  return new Set(marked.map(({ start, length }) => text.slice(start, start + length)));
}
