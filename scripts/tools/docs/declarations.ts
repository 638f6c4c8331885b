/** Loads the library's types, for the generators of the reference. */
import ts from "typescript";

/**
 * Creates a compiler program for `lib/index.ts` under `root`. Callers must not share one, because it prints the members
 * of a union in the order in which it first saw them.
 */
export function libraryProgram(root: string): ts.Program {
  const { config } = ts.readConfigFile(`${root}/tsconfig.json`, ts.sys.readFile);
  const { options } = ts.parseJsonConfigFileContent(config, ts.sys, root);
  return ts.createProgram([`${root}/lib/index.ts`], options);
}
