/** Checks that the library that cells see, stripped and loaded on demand, has the same types as the full sources. */
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import type ts from "typescript";
import { codePath } from "../../files/package-paths.ts";
import { loadCompiler } from "../../runs/code/compiler.ts";
import { LazyModules } from "./lazy-modules.ts";
import { typesOfLibrary } from "./library-types.ts";

const compiler = loadCompiler();
const folder = mkdtempSync(join(tmpdir(), "protolab-types-"));
after(() => rmSync(folder, { recursive: true }));

/** Describes the type of each library export, including the types of its members. */
function exportsOf(readFile: (path: string) => string | undefined, isLazy = false): Map<string, string> {
  const entry = codePath("lib/index.ts");
  const options: ts.CompilerOptions = {
    module: compiler.ModuleKind.ESNext,
    moduleResolution: compiler.ModuleResolutionKind.Node10,
    esModuleInterop: true,
    target: compiler.ScriptTarget.ES2022,
    allowImportingTsExtensions: true,
    strict: true,
    noEmit: true,
  };
  const host = compiler.createCompilerHost(options);
  host.getSourceFile = (path, version) => {
    const text = readFile(path);
    return text === undefined
      ? undefined
      : Object.assign(compiler.createSourceFile(path, text, version), { version: "1" });
  };
  const lazy = new LazyModules({ ...compiler, sys: { ...compiler.sys, readFile } }, options);
  const program = isLazy
    ? lazy.createProgram([entry], host, undefined).getProgram()
    : compiler.createProgram([entry], options, host);
  const checker = program.getTypeChecker();
  const source = program.getSourceFile(entry) as ts.SourceFile;
  const write = (type: ts.Type): string =>
    checker.typeToString(
      type,
      undefined,
      compiler.TypeFormatFlags.NoTruncation | compiler.TypeFormatFlags.UseFullyQualifiedType,
    );
  // Declarations omit the types of private members, which no notebook can use.
  const isPrivate = ({ name, valueDeclaration }: ts.Symbol): boolean =>
    name.startsWith("#") ||
    (valueDeclaration !== undefined &&
      (compiler.getCombinedModifierFlags(valueDeclaration) & compiler.ModifierFlags.Private) !== 0);
  const describe = (symbol: ts.Symbol): string => {
    const meant =
      (symbol.flags & compiler.SymbolFlags.Alias) === 0 ? symbol : checker.getAliasedSymbol(symbol);
    const isValue = (meant.flags & compiler.SymbolFlags.Value) !== 0;
    const type = isValue
      ? checker.getTypeOfSymbolAtLocation(meant, source)
      : checker.getDeclaredTypeOfSymbol(meant);
    const members = checker
      .getPropertiesOfType(type)
      .filter((member) => !isPrivate(member))
      .map((member) => `${member.name}: ${write(checker.getTypeOfSymbolAtLocation(member, source))}`);
    // Drop the IDs of symbol keys such as `Symbol.iterator`, which depend on the order of type checking.
    const text = [write(type), ...members].join("\n").replace(/@\d+/g, "");
    // If a package is loaded from the start, the compiler calls it by its global name.
    return text
      .replace(/import\("[^"]*\/mathjs\/types\/index"\)/g, "math")
      .replace(/import\("[^"]*\/plotly-types\/index"\)/g, "Plotly");
  };
  const exported = checker.getExportsOfModule(checker.getSymbolAtLocation(source) as ts.Symbol);
  return new Map(exported.map((symbol) => [symbol.name, describe(symbol)]));
}

test("every export of the library has the same type as in its sources", () => {
  const read = (path: string): string | undefined =>
    existsSync(path) ? readFileSync(path, "utf8") : undefined;
  const file = join(folder, "types.json");
  const typesOf = typesOfLibrary(() => compiler, file);
  const whole = exportsOf(read);
  const slim = exportsOf((path) => typesOf(path, () => read(path)), true);
  assert.ok(whole.size > 100);
  assert.deepEqual([...slim.keys()], [...whole.keys()]);
  const different = [...whole].filter(([name, type]) => slim.get(name) !== type);
  assert.deepEqual(
    different.map(([name, type]) => ({ name, type, read: slim.get(name) })),
    [],
  );
});
