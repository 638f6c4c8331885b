/** Lists the package's public API, with one line for each function, constant, type, and member. */
import ts from "typescript";

/**
 * In a line of this length or more, nested object types are abbreviated to `{…}`. The type checker still
 * compares the full types.
 */
const ABBREVIATE_AT = 160;

/** Collapses a declaration to one line. */
function oneLine(text: string): string {
  const line = text
    .replace(/import\("[^"]*"(?:, \{[^}]*\})?\)\./g, "")
    .replace(/\s+/g, " ")
    .replace(/[;,] \}/g, " }")
    .trimEnd();
  return line.length < ABBREVIATE_AT ? line : line.replace(/(?<=: )\{[^{}]*\}/g, "{…}");
}

/**
 * Matches the names of interfaces such as `NetworkBuilders`. They exist only so that editors show a short
 * type name for a group of builder functions.
 */
const FAMILY = /^\w+Builders$/;

/** Returns whether a type is a plain namespace object, as opposed to a function, class, or array. */
export function isGroup(checker: ts.TypeChecker, type: ts.Type): boolean {
  return (
    (type.flags & ts.TypeFlags.Object) !== 0 &&
    type.getCallSignatures().length === 0 &&
    type.getConstructSignatures().length === 0 &&
    !checker.isArrayLikeType(type) &&
    ((type.symbol?.flags & (ts.SymbolFlags.TypeLiteral | ts.SymbolFlags.ObjectLiteral)) !== 0 ||
      FAMILY.test(type.symbol?.name ?? ""))
  );
}

/** Formats a symbol's declarations, such as `studentQuantile(p: number, df: number): number`. */
function declared(checker: ts.TypeChecker, symbol: ts.Symbol, prefix: string): string[] {
  return (symbol.declarations ?? []).flatMap((node) => {
    const name = ts.getNameOfDeclaration(node);
    if (name === undefined) return [];
    const text = node
      .getText()
      .slice(name.end - node.getStart())
      .replace(/;$/, "");
    // `comparable` turned methods into properties that hold their overloads. Print them as methods again.
    const forms = /^(\??): \{ ((?:<|\().*) \}$/s.exec(text);
    const other = /: typeof \w+$/.test(text)
      ? `: ${checker.typeToString(checker.getTypeOfSymbol(symbol), undefined, ts.TypeFormatFlags.NoTruncation)}`
      : text;
    return [prefix + name.getText() + oneLine(forms === null ? other : forms[1] + forms[2])];
  });
}

function linesOf(checker: ts.TypeChecker, name: string, symbol: ts.Symbol): string[] {
  const lines: string[] = [];
  const members = (type: ts.Type): string[] =>
    type
      .getProperties()
      .filter(isOurs)
      .flatMap((one) => declared(checker, one, `${name}.`));
  const renamed = (text: string): string => text.replace(/^\w+/, name);
  if (symbol.flags & ts.SymbolFlags.Value) {
    const type = checker.getTypeOfSymbol(symbol);
    const makes = type.getConstructSignatures().flatMap((one) => one.getDeclaration()?.getText() ?? []);
    if (makes.length > 0) lines.push(...makes.map((text) => oneLine(text.replace(/^new /, `new ${name}`))));
    else if (isGroup(checker, type)) lines.push(...members(type));
    else lines.push(...declared(checker, symbol, "").map(renamed));
  }
  if (symbol.flags & ts.SymbolFlags.Interface)
    lines.push(`type ${name}`, ...members(checker.getDeclaredTypeOfSymbol(symbol)));
  if (symbol.flags & ts.SymbolFlags.TypeAlias)
    lines.push(...declared(checker, symbol, "").map((text) => `type ${renamed(text)}`));
  return lines;
}

/**
 * Returns whether Protolab declares a member. This excludes inherited built-ins, such as those of `Error`.
 */
const isOurs = (member: ts.Symbol): boolean =>
  (member.declarations ?? []).some((node) => !node.getSourceFile().fileName.includes("node_modules"));

/** Returns the sorted lines for every export of an entry point. */
export function libraryLines(program: ts.Program, entryPoint: string): string[] {
  const checker = program.getTypeChecker();
  const module = checker.getSymbolAtLocation(program.getSourceFile(entryPoint) as ts.SourceFile) as ts.Symbol;
  const lines = checker.getExportsOfModule(module).flatMap((exported) => {
    const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
    return linesOf(checker, exported.name, symbol);
  });
  return [...new Set(lines)].sort((a, b) => (a < b ? -1 : 1));
}
