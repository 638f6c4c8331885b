/**
 * Compiles notebook cells to functions for the browser. As in the kernel, a top-level name refers to the same
 * variable in every cell. Types are stripped without checking, because the kernel has already type-checked
 * the cells.
 */
import type ts from "typescript";
import { prepareCell } from "../../notebook/compiler/cell-source.ts";
import { loadKernelTypeScript } from "../../notebook/compiler/typescript.ts";
import { sharingVariables } from "../../notebook/compiler/variables.ts";
import type { WrittenCode } from "../messages.ts";

/** The virtual module from which a compiled cell imports the variables of other cells. */
export const VARIABLES_MODULE = "cells";

export interface PageCells {
  /** The source of each cell as a function of `exports` and `require`, keyed by cell id. */
  readonly functions: ReadonlyMap<string, string>;
  /** The names imported from each module. Null means that the whole module is needed. */
  readonly imports: ReadonlyMap<string, ReadonlySet<string> | null>;
}

/** Returns the names that a cell declares at top level. */
function declaredNames(compiler: typeof ts, source: ts.SourceFile): string[] {
  const names: string[] = [];
  const add = (name: ts.BindingName): void => {
    if (compiler.isIdentifier(name)) names.push(name.text);
    else for (const element of name.elements) if (!compiler.isOmittedExpression(element)) add(element.name);
  };
  for (const statement of source.statements) {
    if (compiler.isVariableStatement(statement))
      for (const { name } of statement.declarationList.declarations) add(name);
    else if (
      (compiler.isFunctionDeclaration(statement) && statement.body !== undefined) ||
      compiler.isClassDeclaration(statement) ||
      compiler.isEnumDeclaration(statement)
    )
      names.push(statement.name?.text ?? "default");
    else if (compiler.isImportDeclaration(statement)) names.push(...importedNames(compiler, statement));
  }
  return [...new Set(names)];
}

function importedNames(compiler: typeof ts, { importClause }: ts.ImportDeclaration): string[] {
  if (importClause === undefined || importClause.isTypeOnly) return [];
  const { name, namedBindings } = importClause;
  const own = name === undefined ? [] : [name.text];
  if (namedBindings === undefined) return own;
  if (compiler.isNamespaceImport(namedBindings)) return [...own, namedBindings.name.text];
  return [
    ...own,
    ...namedBindings.elements.filter(({ isTypeOnly }) => !isTypeOnly).map((element) => element.name.text),
  ];
}

/** Adds a cell's imports to `imports`, so that the bundle can omit unused exports. */
function collectImports(
  compiler: typeof ts,
  source: ts.SourceFile,
  imports: Map<string, Set<string> | null>,
): void {
  for (const statement of source.statements) {
    if (!compiler.isImportDeclaration(statement) || !compiler.isStringLiteral(statement.moduleSpecifier))
      continue;
    const { text } = statement.moduleSpecifier;
    const { name, namedBindings, isTypeOnly = false } = statement.importClause ?? {};
    if (isTypeOnly) continue;
    const isNamed =
      name === undefined && namedBindings !== undefined && compiler.isNamedImports(namedBindings);
    const known = imports.get(text);
    if (!isNamed || known === null) imports.set(text, null);
    else {
      const imported = namedBindings.elements.map((element) => (element.propertyName ?? element.name).text);
      imports.set(text, new Set([...(known ?? []), ...imported]));
    }
  }
}

/** Wraps the cell's last expression, if it ends with one, in a call to `show`. */
function showLastExpression(compiler: typeof ts, text: string, source: ts.SourceFile): string {
  const last = source.statements.at(-1);
  if (last === undefined || !compiler.isExpressionStatement(last)) return text;
  const { expression } = last;
  const from = expression.getStart(source);
  const to = expression.getEnd();
  return `${text.slice(0, from)}__tslab__.show(${text.slice(from, to)}\n)${text.slice(to)}`;
}

/**
 * Compiles cells for the browser.
 *
 * @throws SyntaxError if a cell is not valid TypeScript
 */
export function pageCells(cells: readonly WrittenCode[]): PageCells {
  const compiler = loadKernelTypeScript();
  const parse = (text: string): ts.SourceFile =>
    compiler.createSourceFile("cell.ts", text, compiler.ScriptTarget.ES2022, true);
  const read = cells.map(({ id, source }) => {
    const prepared = prepareCell(source);
    const tree = parse(prepared.code);
    return { id, prepared, tree, declares: declaredNames(compiler, tree) };
  });
  const all = [...new Set(read.flatMap(({ declares }) => declares))];
  const imports = new Map<string, Set<string> | null>();
  const functions = read.map(({ id, prepared, tree, declares }) => {
    collectImports(compiler, tree, imports);
    const others = all.filter((name) => !declares.includes(name));
    const shown = prepared.endsInAssignment
      ? prepared.code
      : showLastExpression(compiler, prepared.code, tree);
    const module = `import { ${others.join(", ")} } from "${VARIABLES_MODULE}";\n${shown}\nexport { ${declares.join(", ")} };`;
    const { outputText, diagnostics = [] } = compiler.transpileModule(module, {
      reportDiagnostics: true,
      compilerOptions: {
        module: compiler.ModuleKind.CommonJS,
        target: compiler.ScriptTarget.ES2022,
        esModuleInterop: true,
      },
    });
    const [firstError] = diagnostics;
    if (firstError !== undefined)
      throw new SyntaxError(compiler.flattenDiagnosticMessageText(firstError.messageText, " "));
    return [
      id,
      `async (exports, require) => {\n${sharingVariables(compiler, module, outputText)}\n}`,
    ] as const;
  });
  return { functions: new Map(functions), imports };
}
