/** Parses the source of one function, to find the outer variables that it uses. */
import type ts from "typescript";
import { loadCompiler } from "./compiler.ts";

/** One use of an outer variable, with the members that it selects: `["process", "env", "DELAY"]`. */
export interface Use {
  readonly path: readonly string[];
  readonly isAssigned: boolean;
}

export interface FunctionSource {
  /** The source, changed so that evaluating it runs none of the user's code. Positions are preserved. */
  readonly text: string;
  /** A method or accessor is valid only inside an object literal. */
  readonly kind: "function" | "method" | "class";
  readonly uses: readonly Use[];
  /** Whether it is a class whose instances only its constructor can make. */
  readonly hasPrivateMembers: boolean;
  /** The positions at which statements and expressions start, in ascending order. */
  readonly starts: readonly number[];
  /** A construct that ties the function to its thread, if there is one. */
  readonly obstacle: string | undefined;
}

/** The name that replaces the expression after `extends`. A user's variable is unlikely to have it. */
export const PARENT = "\u0298";

/** Parses the result of a function's `toString`. */
export function readFunction(source: string): FunctionSource {
  const compiler = loadCompiler();
  const parse = (text: string): ts.SourceFile =>
    compiler.createSourceFile("f.js", text, compiler.ScriptTarget.Latest, true, compiler.ScriptKind.JS);
  const expression = parse(`( ${source} )`);
  const isMethod = Reflect.get(expression, "parseDiagnostics").length > 0;
  const file = isMethod ? parse(`({${source}})`) : expression;
  const inner = ((file.statements[0] as ts.ExpressionStatement).expression as ts.ParenthesizedExpression)
    .expression;
  const root = compiler.isObjectLiteralExpression(inner) ? inner.properties[0] : inner;
  let { text } = file;
  let obstacle: string | undefined;
  const references = [] as ts.Identifier[];
  const starts = new Set<number>();
  const declared = new Map<string, ts.Node[]>();
  const visit = (node: ts.Node): void => {
    const start = node.getStart();
    const replacement = replacementOf(compiler, node, root);
    if (replacement !== undefined) {
      const blanks = text.slice(start + replacement.length, node.end).replace(/./g, " ");
      text = text.slice(0, start) + replacement + blanks + text.slice(node.end);
      return;
    }
    starts.add(start - 2);
    obstacle ??= obstacleIn(compiler, node, root);
    if (compiler.isIdentifier(node)) {
      const scope = scopeDeclaring(compiler, node);
      if (scope !== undefined) declared.set(node.text, [...(declared.get(node.text) ?? []), scope]);
      else if (isReference(compiler, node)) references.push(node);
    }
    compiler.forEachChild(node, visit);
  };
  visit(root);
  const uses = references
    .filter(
      ({ text: name, pos }) => !declared.get(name)?.some((scope) => scope.pos <= pos && pos < scope.end),
    )
    .map((name) => useOf(compiler, name));
  const kind = isMethod ? "method" : compiler.isClassLike(root) ? "class" : "function";
  const hasPrivateMembers =
    compiler.isClassLike(root) && root.members.some(({ name }) => name && compiler.isPrivateIdentifier(name));
  return { text: text.slice(2, -2), kind, uses, hasPrivateMembers, starts: [...starts], obstacle };
}

const isStatic = (compiler: typeof ts, node: ts.Node): boolean =>
  (compiler.getCombinedModifierFlags(node as ts.Declaration) & compiler.ModifierFlags.Static) !== 0;

/** Returns the text that replaces a part which runs when `root` is defined. Its result is copied instead. */
function replacementOf(compiler: typeof ts, node: ts.Node, root: ts.Node): string | undefined {
  if (node.parent !== root) return undefined;
  if (compiler.isHeritageClause(node)) return `extends ${PARENT}`;
  if (compiler.isComputedPropertyName(node)) return "_";
  const isField = compiler.isPropertyDeclaration(node) && !compiler.isPrivateIdentifier(node.name);
  return compiler.isClassStaticBlockDeclaration(node) || (isField && isStatic(compiler, node))
    ? ";"
    : undefined;
}

function obstacleIn(compiler: typeof ts, node: ts.Node, root: ts.Node): string | undefined {
  const { ThisKeyword, SuperKeyword } = compiler.SyntaxKind;
  if (node.kind === ThisKeyword || node.kind === SuperKeyword) {
    const owner = compiler.findAncestor(node, (outer) =>
      node.kind === ThisKeyword && compiler.isFunctionLike(outer)
        ? !compiler.isArrowFunction(outer)
        : compiler.isClassLike(outer),
    );
    if (owner === undefined) return `the ${node.getText()} of an enclosing object`;
  }
  if (node.parent.parent !== root || !compiler.isClassLike(root)) return undefined;
  if (compiler.isPrivateIdentifier(node) && isStatic(compiler, node.parent)) return "a static private member";
  const isComputed = compiler.isComputedPropertyName(node) && !node.getText().startsWith("[Symbol.");
  return isComputed ? "a class member with a computed name" : undefined;
}

/** If an identifier is the name in a declaration, returns the node within which that name is visible. */
function scopeDeclaring(compiler: typeof ts, name: ts.Identifier): ts.Node | undefined {
  if ((name.parent as ts.NamedDeclaration).name !== name) return undefined;
  const node = compiler.isBindingElement(name.parent)
    ? compiler.walkUpBindingElementsAndPatterns(name.parent)
    : name.parent;
  if (compiler.isFunctionExpression(node) || compiler.isClassExpression(node)) return node;
  if (compiler.isParameter(node) || compiler.isFunctionDeclaration(node) || compiler.isClassDeclaration(node))
    return node.parent;
  if (!compiler.isVariableDeclaration(node)) return undefined;
  if (compiler.isCatchClause(node.parent)) return node.parent;
  if ((node.parent.flags & compiler.NodeFlags.BlockScoped) === 0)
    return compiler.findAncestor(node, compiler.isFunctionLike);
  const holder = node.parent.parent;
  if (!compiler.isVariableStatement(holder)) return holder;
  return compiler.isCaseOrDefaultClause(holder.parent) ? holder.parent.parent : holder.parent;
}

/** Returns false for the name of a property or a label. */
function isReference(compiler: typeof ts, node: ts.Identifier): boolean {
  const { name, propertyName, label } = node.parent as {
    [Key in "name" | "propertyName" | "label"]?: ts.Node;
  };
  return compiler.isShorthandPropertyAssignment(node.parent) || ![name, propertyName, label].includes(node);
}

function useOf(compiler: typeof ts, name: ts.Identifier): Use {
  const path = [name.text];
  let node: ts.Node = name;
  for (; ; node = node.parent) {
    const { parent } = node;
    if (compiler.isPropertyAccessExpression(parent)) path.push(parent.name.text);
    else if (
      compiler.isElementAccessExpression(parent) &&
      compiler.isStringLiteral(parent.argumentExpression)
    )
      path.push(parent.argumentExpression.text);
    else break;
  }
  // The compiler exports this function without declaring it. It covers `++`, destructuring, and loops.
  return { path, isAssigned: Reflect.get(compiler, "isAssignmentTarget")(node) };
}
