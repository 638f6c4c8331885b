/**
 * Rewrites a cell's source to work around tslab's limitations, and maps positions back to the original.
 *
 * - Shorthand properties are expanded, so `{ n }` becomes `{ n: n }`. tslab rewrites an earlier cell's
 *   variable `n` to `exports.n` everywhere except in shorthand, where it would throw "n is not defined".
 * - Keys in destructuring patterns are quoted. tslab would rewrite `{ key: x }` to `{ exports.key: x }` if an
 *   earlier cell declares the key's type.
 * - Import attributes (`with { type: "json" }`) are replaced with spaces. tslab's compiler predates them, and
 *   `require` does not need them.
 * - `export` before a declaration is replaced with spaces, so that code pasted from a file works. tslab
 *   already exports every declaration.
 * - Relative imports get a prefix, because tslab resolves them from the working directory.
 */
import { isRelative } from "./imported-files.ts";
import { loadKernelTypeScript } from "./typescript.ts";

export interface PreparedCell {
  readonly code: string;
  /** Whether the last statement is an assignment, whose value should not be displayed. */
  readonly endsInAssignment: boolean;
  /** The line on which the last statement begins. It is 1-based. */
  readonly lastLine: number;
  /** Whether the cell has a top-level `await`. tslab misses `for await` and `await (…)`. */
  readonly awaitsAtTop: boolean;
  /** Whether the cell has a relative import. */
  readonly importsFiles: boolean;
  /** Names of top-level `using` declarations in reverse order, to be disposed of when the cell ends. */
  readonly disposables: readonly string[];
  /** Maps a column in `code` to the column in the original source. Lines and columns are 1-based. */
  column(line: number, column: number): number;
}

interface Insertion {
  readonly at: number;
  readonly text: string;
}

/**
 * Rewrites a cell for tslab. Invalid TypeScript is passed through for the compiler to report.
 *
 * @param prefixOf returns the text to insert before a relative import specifier
 */
export function prepareCell(text: string, prefixOf: (specifier: string) => string = () => ""): PreparedCell {
  const ts = loadKernelTypeScript();
  const insertions: Insertion[] = [];
  const disposables: string[] = [];
  const original = withoutUsing(ts, withoutExports(ts, withoutAttributes(ts, text)), insertions, disposables);
  const source = ts.createSourceFile("cell.ts", original, ts.ScriptTarget.ES2022, false);
  let awaitsAtTop = false;
  let importsFiles = false;
  let functions = 0;
  const visit = (node: import("typescript").Node): void => {
    const inner = ts.isFunctionLike(node);
    if (inner) functions++;
    if (ts.isForOfStatement(node) && node.awaitModifier !== undefined && functions === 0) awaitsAtTop = true;
    // In a script, the parser takes `await (…)` for a call.
    const awaits = ts.isAwaitExpression(node) || (ts.isIdentifier(node) && node.text === "await");
    if (awaits && functions === 0) awaitsAtTop = true;
    // In a destructuring assignment, `({ n = 3 } = given)` becomes `({ n: n = 3 } = given)`.
    if (ts.isShorthandPropertyAssignment(node))
      insertions.push({ at: node.name.end, text: `: ${node.name.text}` });
    if (ts.isBindingElement(node) && node.propertyName !== undefined && ts.isIdentifier(node.propertyName))
      for (const at of [node.propertyName.getStart(source), node.propertyName.end])
        insertions.push({ at, text: '"' });
    const specifier = specifierOf(ts, node);
    if (specifier !== undefined && ts.isStringLiteralLike(specifier) && isRelative(specifier.text)) {
      importsFiles = true;
      const prefix = prefixOf(specifier.text).replace(/["'`$\\]/g, "\\$&");
      insertions.push({ at: specifier.getStart(source) + 1, text: prefix });
    }
    ts.forEachChild(node, visit);
    if (inner) functions--;
  };
  visit(source);
  insertions.sort((a, b) => a.at - b.at);
  let code = "";
  let from = 0;
  for (const { at, text } of insertions) {
    code += original.slice(from, at) + text;
    from = at;
  }
  code += original.slice(from);

  const last = source.statements.at(-1);
  const expression = last !== undefined && ts.isExpressionStatement(last) ? last.expression : undefined;
  const operator =
    expression !== undefined && ts.isBinaryExpression(expression) ? expression.operatorToken.kind : undefined;
  const { FirstAssignment, LastAssignment } = ts.SyntaxKind;
  return {
    code,
    awaitsAtTop,
    importsFiles,
    disposables,
    lastLine: source.getLineAndCharacterOfPosition(last?.getStart(source) ?? 0).line + 1,
    endsInAssignment: operator !== undefined && operator >= FirstAssignment && operator <= LastAssignment,
    column: (line, column) => originalColumn(original, insertions, line, column),
  };
}

/** Returns the module specifier of an import declaration, an `import()` call or type, or a `require()` call. */
function specifierOf(
  ts: typeof import("typescript"),
  node: import("typescript").Node,
): import("typescript").Node | undefined {
  if (ts.isImportDeclaration(node) || ts.isExportDeclaration(node)) return node.moduleSpecifier;
  if (ts.isImportTypeNode(node) && ts.isLiteralTypeNode(node.argument)) return node.argument.literal;
  if (!ts.isCallExpression(node)) return undefined;
  const { expression: called } = node;
  const isRequire = ts.isIdentifier(called) && called.text === "require";
  return isRequire || called.kind === ts.SyntaxKind.ImportKeyword ? node.arguments[0] : undefined;
}

/** Blanks out import attributes, which the old compiler parses as a `with` statement after the import. */
function withoutAttributes(ts: typeof import("typescript"), text: string): string {
  if (!/\bwith\s*\{/.test(text)) return text;
  const { statements } = ts.createSourceFile("cell.ts", text, ts.ScriptTarget.ES2022, false);
  let blanked = text;
  for (const [i, statement] of statements.entries()) {
    const before = statements[i - 1];
    if (before === undefined || !ts.isWithStatement(statement)) continue;
    if (!ts.isImportDeclaration(before) && !ts.isExportDeclaration(before)) continue;
    const { end } = statement.expression;
    blanked =
      blanked.slice(0, statement.pos) +
      blanked.slice(statement.pos, end).replace(/[^\n]/g, " ") +
      blanked.slice(end);
  }
  return blanked;
}

function withoutExports(ts: typeof import("typescript"), text: string): string {
  if (!/^\s*export\s/m.test(text)) return text;
  let blanked = text;
  for (const statement of ts.createSourceFile("cell.ts", text, ts.ScriptTarget.ES2022, false).statements) {
    const [first, second] = (ts.canHaveModifiers(statement) && ts.getModifiers(statement)) || [];
    if (first?.kind !== ts.SyntaxKind.ExportKeyword || second?.kind === ts.SyntaxKind.DefaultKeyword)
      continue;
    blanked = `${blanked.slice(0, first.end - 6)}      ${blanked.slice(first.end)}`;
  }
  return blanked;
}

/**
 * Lowers `using` declarations. `using` becomes `const`, which has the same length and so preserves positions,
 * and the rest of the block is wrapped in `try`/`finally`. The old compiler parses the declaration as an
 * identifier `using` followed by an assignment on the same line.
 */
function withoutUsing(
  ts: typeof import("typescript"),
  text: string,
  insertions: Insertion[],
  disposables: string[],
): string {
  if (!/\busing\s+[\p{ID_Start}$_]/u.test(text)) return text;
  const source = ts.createSourceFile("cell.ts", text, ts.ScriptTarget.ES2022, false);
  let changed = text;
  const visit = (node: import("typescript").Node): void => {
    // Visit nested blocks first, so that the inner one closes first if two end at the same position.
    ts.forEachChild(node, visit);
    if (!ts.isBlock(node) && !ts.isSourceFile(node)) return;
    const closings: Insertion[] = [];
    for (const [i, statement] of node.statements.entries()) {
      const word = node.statements[i - 1];
      if (word === undefined || !ts.isExpressionStatement(word) || !ts.isExpressionStatement(statement))
        continue;
      const { expression } = statement;
      if (!ts.isIdentifier(word.expression) || word.expression.text !== "using") continue;
      if (!ts.isBinaryExpression(expression) || !ts.isIdentifier(expression.left)) continue;
      const between = text.slice(word.expression.end, expression.left.end);
      if (/[;\n]/.test(between)) continue;
      changed = `${changed.slice(0, word.expression.end - 5)}const${changed.slice(word.expression.end)}`;
      const name = expression.left.text;
      if (ts.isSourceFile(node)) disposables.unshift(name);
      else {
        insertions.push({ at: statement.end, text: " try {" });
        closings.unshift({ at: node.end - 1, text: `} finally { ${name}?.[Symbol.dispose](); }` });
      }
    }
    insertions.push(...closings);
  };
  visit(source);
  return changed;
}

function originalColumn(
  original: string,
  insertions: readonly Insertion[],
  line: number,
  column: number,
): number {
  const start = original
    .split("\n")
    .slice(0, line - 1)
    .reduce((sum, text) => sum + text.length + 1, 0);
  const end = original.indexOf("\n", start);
  let shift = 0;
  for (const { at, text } of insertions) {
    if (at < start || (end >= 0 && at > end)) continue;
    const inserted = at - start + shift;
    if (column - 1 > inserted) shift += Math.min(text.length, column - 1 - inserted);
  }
  return column - shift;
}
