/**
 * Strips a module down to the TypeScript that determines its exported types. Explicitly typed declarations
 * lose their bodies and initializers, and imports and helpers that become unused are dropped.
 *
 * Unlike declaration emit, this needs no other modules and no type check, so it takes milliseconds.
 * Declarations without a type annotation keep the code that their type is inferred from.
 */
import type ts from "typescript";

type Compiler = typeof ts;

/** Replaces the source range `from` to `to` with `by`. */
interface Edit {
  readonly from: number;
  readonly to: number;
  readonly by: string;
}

/** A stripped statement and the names that it still references. */
interface StrippedStatement {
  readonly text: string;
  readonly uses: ReadonlySet<string>;
}

/** Returns the type-only version of a module's source. `name` is the file name to give to the parser. */
export function moduleTypes(compiler: Compiler, name: string, text: string): string {
  const source = compiler.createSourceFile(name, text, compiler.ScriptTarget.ES2022, false);
  const kept = new Map<ts.Statement, StrippedStatement>();
  const declaring = new Map<string, ts.Statement>();
  for (const statement of source.statements)
    for (const declared of namesOf(compiler, statement)) declaring.set(declared, statement);
  const keep = (statement: ts.Statement): void => {
    if (kept.has(statement)) return;
    const slim = stripStatement(compiler, source, statement);
    kept.set(statement, slim);
    for (const used of slim.uses) {
      const needed = declaring.get(used);
      if (needed !== undefined) keep(needed);
    }
  };
  for (const statement of source.statements) if (isExported(compiler, statement)) keep(statement);
  // `declaring` holds only the last declaration of each name, so also keep its overloads.
  const isKept = (statement: ts.Statement): boolean =>
    kept.has(statement) ||
    namesOf(compiler, statement).some((declared) => kept.has(declaring.get(declared) as ts.Statement));
  const parts = source.statements
    .filter(isKept)
    .map((statement) => (kept.get(statement) ?? stripStatement(compiler, source, statement)).text);
  return `${parts.join("")}\nexport {};\n`;
}

/** Returns true if a statement is visible to other modules: an export or a module declaration. */
function isExported(compiler: Compiler, statement: ts.Statement): boolean {
  return (
    compiler.isExportDeclaration(statement) ||
    compiler.isExportAssignment(statement) ||
    compiler.isModuleDeclaration(statement) ||
    (compiler.canHaveModifiers(statement) &&
      (compiler.getModifiers(statement) ?? []).some(({ kind }) => kind === compiler.SyntaxKind.ExportKeyword))
  );
}

/** Returns the names that a statement declares or imports. */
function namesOf(compiler: Compiler, statement: ts.Statement): string[] {
  if (compiler.isVariableStatement(statement))
    return statement.declarationList.declarations.flatMap(({ name }) => boundNames(compiler, name));
  if (compiler.isImportDeclaration(statement)) {
    const { name, namedBindings } = statement.importClause ?? {};
    const named =
      namedBindings === undefined
        ? []
        : compiler.isNamespaceImport(namedBindings)
          ? [namedBindings.name]
          : namedBindings.elements.map((element) => element.name);
    return [...(name === undefined ? [] : [name]), ...named].map(({ text }) => text);
  }
  const { name } = statement as { readonly name?: ts.Node };
  return name !== undefined && compiler.isIdentifier(name) ? [name.text] : [];
}

function boundNames(compiler: Compiler, name: ts.BindingName): string[] {
  if (compiler.isIdentifier(name)) return [name.text];
  return name.elements.flatMap((element) =>
    compiler.isOmittedExpression(element) ? [] : boundNames(compiler, element.name),
  );
}

function stripStatement(
  compiler: Compiler,
  source: ts.SourceFile,
  statement: ts.Statement,
): StrippedStatement {
  const uses = new Set<string>();
  const edits: Edit[] = [];
  const visit = (node: ts.Node, parent: ts.Node): void => {
    if (compiler.isIdentifier(node)) {
      if (isReference(compiler, node, parent)) uses.add(node.text);
      return;
    }
    const edit = removableCode(compiler, source, node);
    if (edit !== undefined) edits.push(edit);
    edits.push(...tableAsType(compiler, source, node));
    compiler.forEachChild(node, (child) => {
      if (edit === undefined || child.end <= edit.from || child.pos >= edit.to) visit(child, node);
    });
  };
  visit(statement, source);
  let text = "";
  let at = statement.pos;
  for (const { from, to, by } of edits.sort((a, b) => a.from - b.from)) {
    text += source.text.slice(at, from) + by;
    at = to;
  }
  return { text: text + source.text.slice(at, statement.end), uses };
}

/** Returns true if an identifier is a reference, rather than the name of a member or declaration. */
function isReference(compiler: Compiler, node: ts.Identifier, parent: ts.Node): boolean {
  if (compiler.isShorthandPropertyAssignment(parent)) return true;
  if (compiler.isExportSpecifier(parent)) return (parent.propertyName ?? parent.name) === node;
  if (compiler.isQualifiedName(parent)) return parent.left === node;
  return (parent as { readonly name?: ts.Node }).name !== node;
}

/**
 * Returns an edit that removes code that no type depends on: the body or initializer of an explicitly typed
 * declaration, or all but the name of a private member.
 */
function removableCode(compiler: Compiler, source: ts.SourceFile, node: ts.Node): Edit | undefined {
  if (
    compiler.isClassElement(node) &&
    !compiler.isConstructorDeclaration(node) &&
    isPrivate(compiler, node)
  ) {
    const { name } = node as { readonly name?: ts.Node };
    return name === undefined ? undefined : { from: name.end, to: node.end, by: ";" };
  }
  const { body, type, initializer } = node as {
    readonly body?: ts.Node;
    readonly type?: ts.Node;
    readonly initializer?: ts.Node;
  };
  const hidden = (part: ts.Node, by: string): Edit => ({ from: part.getStart(source), to: part.end, by });
  if (compiler.isFunctionLike(node)) {
    const isTyped =
      type !== undefined || compiler.isConstructorDeclaration(node) || compiler.isSetAccessor(node);
    return body === undefined || !isTyped ? undefined : hidden(body, compiler.isBlock(body) ? "{}" : "null!");
  }
  return type === undefined || initializer === undefined ? undefined : hidden(initializer, "null!");
}

/**
 * Rewrites `{ mm1, mmc } as const` as an equivalent type. The compiler infers every member of a value eagerly
 * but resolves a type's members lazily. For the table of 150 models, this saves two seconds per cell.
 */
function tableAsType(compiler: Compiler, source: ts.SourceFile, node: ts.Node): Edit[] {
  if (!compiler.isAsExpression(node) || node.type.getText(source) !== "const") return [];
  const { expression: table } = node;
  if (!compiler.isObjectLiteralExpression(table)) return [];
  if (!table.properties.every((property) => compiler.isShorthandPropertyAssignment(property))) return [];
  const insert = (at: ts.Node, by: string): Edit => {
    const from = at.getStart(source);
    return { from, to: from, by };
  };
  const members = table.properties.map((property) => {
    const name = property.getText(source);
    return insert(property, `readonly ${name}: typeof `);
  });
  return [insert(table, "null! as "), ...members, { from: table.end, to: node.end, by: "" }];
}

function isPrivate(compiler: Compiler, node: ts.ClassElement): boolean {
  if (node.name !== undefined && compiler.isPrivateIdentifier(node.name)) return true;
  const modifiers = compiler.canHaveModifiers(node) ? (compiler.getModifiers(node) ?? []) : [];
  return modifiers.some(({ kind }) => kind === compiler.SyntaxKind.PrivateKeyword);
}
