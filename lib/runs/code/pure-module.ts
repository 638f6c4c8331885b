/**
 * Strips a module down to side-effect-free declarations, so that a bundler can tree-shake the unused
 * declarations.
 *
 * Each initializer is wrapped in a call that is annotated as pure: `const x = (() => VALUE)()`. Statements
 * that declare nothing, such as running a study or calling `console.log`, are removed. Line numbers are
 * preserved. If a removed statement modifies a variable, that variable would have the wrong value. A bundle
 * that needs such a variable therefore throws an error on load.
 */
import type ts from "typescript";

type Compiler = typeof ts;

/** A stripped module and the names that it declares. */
export interface PureModule {
  readonly code: string;
  /** Names of the module's top-level values, including imports. */
  readonly names: readonly string[];
}

/**
 * Maps each variable that is modified after its declaration to the location of the change: `my-store.ts:7`.
 */
export type Changes = ReadonlyMap<string, string>;

/** The name given to an anonymous default export. */
export const DEFAULT = "__default";

/**
 * Replaces an initializer that workers cannot evaluate. `load-protocol.ts` defines this function to throw.
 */
const REFUSE = "/* @__PURE__ */ __refuse";

const MUTATING_METHODS =
  /^(?:push|pop|shift|unshift|splice|sort|reverse|fill|copyWithin|set|add|delete|clear|assign|define\w*|setPrototypeOf)$/;

/**
 * Parses TypeScript source.
 *
 * @param name the name used in errors, such as `my-store.ts` or `cell 3`
 */
export const parse = (compiler: Compiler, name: string, text: string): ts.SourceFile =>
  compiler.createSourceFile(name, text, compiler.ScriptTarget.ES2022, true, compiler.ScriptKind.TS);

const locationOf = (source: ts.SourceFile, node: ts.Node): string =>
  `${source.fileName}:${source.getLineAndCharacterOfPosition(node.getStart(source)).line + 1}`;

/** Returns whether a statement declares a value or a type. */
function declares(compiler: Compiler, node: ts.Statement): boolean {
  return (
    compiler.isVariableStatement(node) ||
    compiler.isFunctionDeclaration(node) ||
    compiler.isClassDeclaration(node) ||
    compiler.isInterfaceDeclaration(node) ||
    compiler.isTypeAliasDeclaration(node) ||
    compiler.isEnumDeclaration(node) ||
    compiler.isModuleDeclaration(node) ||
    compiler.isImportEqualsDeclaration(node) ||
    compiler.isExportDeclaration(node) ||
    compiler.isExportAssignment(node) ||
    (compiler.isImportDeclaration(node) && node.importClause !== undefined)
  );
}

/**
 * Finds the variables that the removed statements modify, as in `table.push(1)`, `limits.max = 3`, or
 * `count++`.
 */
export const changesOf = (compiler: Compiler, source: ts.SourceFile): Changes =>
  changesIn(
    compiler,
    source,
    source.statements.filter((statement) => !declares(compiler, statement)),
  );

/**
 * Returns whether code in a bundle may modify the bundle's top-level variables. Matching by name is enough,
 * because the bundler renames locals that would shadow them.
 */
export function keepsState(compiler: Compiler, text: string): boolean {
  const source = parse(compiler, "text", text);
  const lists = source.statements.filter(compiler.isVariableStatement);
  const names = lists.flatMap(({ declarationList }) =>
    declarationList.declarations.flatMap(({ name }) => namesIn(compiler, name)),
  );
  const changes = changesIn(compiler, source, lists);
  return names.some((name) => changes.has(name));
}

function changesIn(compiler: Compiler, source: ts.SourceFile, statements: readonly ts.Statement[]): Changes {
  const changes = new Map<string, string>();
  const note = (target: ts.Expression): void => {
    let root = target;
    while (compiler.isPropertyAccessExpression(root) || compiler.isElementAccessExpression(root))
      root = root.expression;
    if (compiler.isIdentifier(root) && !changes.has(root.text))
      changes.set(root.text, locationOf(source, root));
  };
  const { FirstAssignment, LastAssignment, PlusPlusToken, MinusMinusToken } = compiler.SyntaxKind;
  const visit = (node: ts.Node): void => {
    if (compiler.isBinaryExpression(node)) {
      const { kind } = node.operatorToken;
      if (kind >= FirstAssignment && kind <= LastAssignment) note(node.left);
    } else if (compiler.isPrefixUnaryExpression(node) || compiler.isPostfixUnaryExpression(node)) {
      if (node.operator === PlusPlusToken || node.operator === MinusMinusToken)
        note(node.operand as ts.Expression);
    } else if (compiler.isDeleteExpression(node)) note(node.expression);
    else if (compiler.isCallExpression(node) && compiler.isPropertyAccessExpression(node.expression)) {
      const { expression: owner, name } = node.expression;
      const isObject = compiler.isIdentifier(owner) && owner.text === "Object";
      if (MUTATING_METHODS.test(name.text)) note(isObject ? (node.arguments[0] ?? owner) : owner);
    }
    compiler.forEachChild(node, visit);
  };
  for (const statement of statements) visit(statement);
  return changes;
}

/** Returns whether an expression contains a top-level `await`. */
function awaits(compiler: Compiler, node: ts.Node): boolean {
  if (compiler.isFunctionLike(node)) return false;
  return (
    compiler.isAwaitExpression(node) ||
    (compiler.forEachChild(node, (inner) => awaits(compiler, inner)) ?? false)
  );
}

/** A list of text replacements. Each is padded with newlines to preserve line numbers. */
class Edits {
  private readonly text: string;
  private readonly all: { readonly from: number; readonly to: number; readonly by: string }[] = [];

  constructor(text: string) {
    this.text = text;
  }

  replace(from: number, to: number, by: string): void {
    const lost = this.text.slice(from, to).split("\n").length - by.split("\n").length;
    this.all.push({ from, to, by: by + "\n".repeat(Math.max(0, lost)) });
  }

  insert(at: number, by: string): void {
    this.all.push({ from: at, to: at, by });
  }

  done(): string {
    let [text, at] = ["", 0];
    // The sort is stable, so edits at the same position apply in insertion order.
    for (const { from, to, by } of [...this.all].sort((a, b) => a.from - b.from)) {
      text += this.text.slice(at, from) + by;
      at = to;
    }
    return text + this.text.slice(at);
  }
}

/** Rewrites one module. */
class Purifier {
  private readonly compiler: Compiler;
  private readonly source: ts.SourceFile;
  private readonly edits: Edits;
  private readonly changes: Changes;
  private readonly isKnown: (name: string) => boolean;
  private readonly names = new Set<string>();
  private patterns = 0;

  constructor(
    compiler: Compiler,
    source: ts.SourceFile,
    changes: Changes,
    isKnown: (name: string) => boolean,
  ) {
    this.compiler = compiler;
    this.source = source;
    this.edits = new Edits(source.text);
    this.changes = changes;
    this.isKnown = isKnown;
  }

  run(keepExports: boolean): PureModule {
    for (const statement of this.source.statements) this.statement(statement, keepExports);
    return { code: this.edits.done(), names: [...this.names] };
  }

  private statement(node: ts.Statement, keepExports: boolean): void {
    const { compiler, source, edits } = this;
    const start = node.getStart(source);
    const isGone = compiler.isExportDeclaration(node) && !keepExports;
    if (!declares(compiler, node) || isGone) {
      edits.replace(start, node.end, ";");
      return;
    }
    if (compiler.isImportDeclaration(node)) this.imported(node.importClause as ts.ImportClause);
    if (compiler.isExportAssignment(node)) {
      edits.replace(start, node.expression.getStart(source), `const ${DEFAULT} = `);
      this.value(DEFAULT, node.expression);
      if (keepExports) edits.insert(node.end, ` export { ${DEFAULT} as default };`);
      return;
    }
    if (!keepExports) this.withoutExport(node);
    if (compiler.isVariableStatement(node))
      for (const declaration of node.declarationList.declarations) this.variable(declaration);
    else if (compiler.isClassDeclaration(node)) this.classOf(node);
    else if (compiler.isFunctionDeclaration(node) || compiler.isEnumDeclaration(node))
      this.names.add(node.name?.text ?? DEFAULT);
  }

  private imported({ isTypeOnly, name, namedBindings }: ts.ImportClause): void {
    if (isTypeOnly) return;
    if (name !== undefined) this.names.add(name.text);
    if (namedBindings === undefined) return;
    if (this.compiler.isNamespaceImport(namedBindings)) this.names.add(namedBindings.name.text);
    else for (const each of namedBindings.elements) if (!each.isTypeOnly) this.names.add(each.name.text);
  }

  private withoutExport(node: ts.Statement): void {
    const { ExportKeyword, DefaultKeyword } = this.compiler.SyntaxKind;
    for (const modifier of (node as { readonly modifiers?: readonly ts.Node[] }).modifiers ?? [])
      if (modifier.kind === ExportKeyword || modifier.kind === DefaultKeyword)
        this.edits.replace(modifier.getStart(this.source), modifier.end, "");
  }

  private variable({ name, initializer }: ts.VariableDeclaration): void {
    const { compiler, source, edits } = this;
    if (compiler.isIdentifier(name)) {
      this.names.add(name.text);
      const reason = this.changed(name.text);
      if (initializer !== undefined) this.value(name.text, initializer);
      else if (this.isKnown(name.text)) edits.insert(name.end, ` = ${valueCall(name.text)}`);
      else if (reason !== undefined) edits.insert(name.end, ` = ${REFUSE}(${JSON.stringify(reason)})`);
      return;
    }
    // Destructuring can run getters, so it is not pure. Bind the whole value first, then each name
    // separately.
    if (initializer === undefined) return;
    const whole = `__pattern${this.patterns++}`;
    const printer = compiler.createPrinter({ removeComments: true });
    const pattern = printer.printNode(compiler.EmitHint.Unspecified, name, source).replace(/\s*\n\s*/g, " ");
    edits.replace(name.getStart(source), name.end, whole);
    this.value(whole, initializer);
    for (const each of namesIn(compiler, name)) {
      this.names.add(each);
      const read = `/* @__PURE__ */ (() => { const ${pattern} = ${whole}; return ${each}; })()`;
      edits.insert(initializer.end, `, ${each} = ${this.isKnown(each) ? valueCall(each) : read}`);
    }
  }

  private classOf(node: ts.ClassDeclaration): void {
    const name = node.name?.text;
    this.names.add(name ?? DEFAULT);
    const keyword = node
      .getChildren(this.source)
      .find(({ kind }) => kind === this.compiler.SyntaxKind.ClassKeyword);
    const { DefaultKeyword } = this.compiler.SyntaxKind;
    if (name === undefined || node.modifiers?.some(({ kind }) => kind === DefaultKeyword)) return;
    this.edits.insert((keyword as ts.Node).getStart(this.source), `const ${name} = /* @__PURE__ */ (() => `);
    this.edits.insert(node.end, ")();");
  }

  /** Returns an error message if a variable is modified after its declaration, and undefined otherwise. */
  private changed(name: string): string | undefined {
    const place = this.changes.get(name);
    if (place === undefined) return undefined;
    return `${place}: ${name} must not be modified after its declaration, because workers run only declarations`;
  }

  private value(name: string, node: ts.Expression): void {
    const { compiler, source, edits } = this;
    const waits = `${locationOf(source, node)}: ${name} must be initialized without await, because workers need its value`;
    const reason = this.changed(name) ?? (awaits(compiler, node) ? waits : undefined);
    const start = node.getStart(source);
    if (this.isKnown(name)) edits.replace(start, node.end, valueCall(name));
    else if (reason !== undefined) edits.replace(start, node.end, `${REFUSE}(${JSON.stringify(reason)})`);
    // Leave functions unwrapped. They are already pure, and wrapping would lose their inferred name.
    else if (!compiler.isArrowFunction(node) && !compiler.isFunctionExpression(node)) {
      edits.insert(start, "/* @__PURE__ */ (() => (");
      edits.insert(node.end, "))()");
    }
  }
}

function namesIn(compiler: Compiler, name: ts.BindingName): string[] {
  if (compiler.isIdentifier(name)) return [name.text];
  return name.elements.flatMap((element) =>
    compiler.isOmittedExpression(element) ? [] : namesIn(compiler, element.name),
  );
}

/** Returns a placeholder that `withValues` replaces with the variable's current value. */
const valueCall = (name: string): string => `/* @__PURE__ */ __value("${name}")`;

/** Replaces the placeholders in a bundle with literal values. */
export const withValues = (text: string, literal: (name: string) => string): string =>
  text.replace(/\/\* @__PURE__ \*\/ __value\("([^"]+)"\)/g, (_, name) => literal(name));

/**
 * Strips a module down to its declarations.
 *
 * @param keepExports false to remove the module's exports, so that the caller can append its own
 * @param changes the variables that other statements modify
 * @param isKnown whether `withValues` will supply a variable's value, in place of its initializer
 */
export const pureModule = (
  compiler: Compiler,
  source: ts.SourceFile,
  keepExports: boolean,
  changes: Changes,
  isKnown: (name: string) => boolean = () => false,
): PureModule => new Purifier(compiler, source, changes, isKnown).run(keepExports);

/** Returns the name of the top-level declaration at a source position, or undefined if there is none. */
export function declaredAt(
  compiler: Compiler,
  source: ts.SourceFile,
  line: number,
  column: number,
): string | undefined {
  const starts = source.getLineStarts();
  const at = Math.min((starts[line - 1] ?? 0) + column - 1, source.text.length);
  const holds = (node: ts.Node): boolean => node.getStart(source) <= at && at <= node.end;
  const statement = source.statements.find(holds);
  if (statement === undefined) return undefined;
  if (compiler.isExportAssignment(statement)) return DEFAULT;
  if (compiler.isClassDeclaration(statement)) return statement.name?.text;
  if (!compiler.isVariableStatement(statement)) return undefined;
  const { declarations } = statement.declarationList;
  return namesIn(compiler, (declarations.find(holds) ?? declarations[0]).name)[0];
}
