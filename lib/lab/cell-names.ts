/**
 * Finds the names that a code cell defines, reads, and mutates, so that an edit invalidates only the cells
 * that depend on it.
 *
 * The analysis is syntactic. A variable counts as mutated if it is:
 * - the target of an assignment,
 * - the receiver of a known mutating method, or
 * - the receiver or an argument of a call whose result is discarded, since such a call exists for its side
 *   effects.
 *
 * Using a function also mutates the outer variables that it assigns, and mutating a constant such as `b` in
 * `const b = a.part` mutates `a`. It misses a function that mutates its argument and whose result is used.
 */
import { parser } from "@lezer/javascript";
import { type CellNames, type CellPart, type Effect, joinedNames } from "./dependencies.ts";

export const typescript = parser.configure({ dialect: "ts" });
type Node = ReturnType<typeof typescript.parse>["topNode"];

/** Syntax nodes that introduce a scope. */
const SCOPES =
  /^(?:Function(?:Declaration|Expression)|ArrowFunction|MethodDeclaration|Block|ForStatement|CatchClause|ClassBody)$/;
const MUTATING_METHODS =
  /^(?:push|pop|shift|unshift|splice|sort|reverse|fill|copyWithin|set|add|delete|clear|append)$/;
const FUNCTIONS = /^(?:Function(?:Declaration|Expression)|ArrowFunction|MethodDeclaration|ClassBody)$/;
/** Parent nodes in which a variable is captured by reference, rather than used to compute a new value. */
const ALIASING_CONTEXTS = /^(?:VariableDeclaration|ArrayExpression|Property|SpreadElement|ArgList)$/;
/** Globals whose methods are assumed not to mutate notebook variables. */
const NON_MUTATING_GLOBALS = new Set(["console", "Math", "JSON", "Object"]);

function children(node: Node): Node[] {
  const found: Node[] = [];
  for (let child = node.firstChild; child !== null; child = child.nextSibling) found.push(child);
  return found;
}

/** Returns the names declared directly in a scope. A function's own name belongs to the enclosing scope. */
function definitions(node: Node, source: string): Set<string> {
  const found = new Set<string>();
  const visit = (at: Node, parent: Node | null): void => {
    if (at.name === "VariableDefinition") {
      const isOwnName = parent?.name === "FunctionDeclaration" || parent?.name === "ClassDeclaration";
      if (parent !== node || !isOwnName) found.add(source.slice(at.from, at.to));
    } else if (at.name === "TypeDefinition") {
      if (parent?.name !== "TypeParamList") found.add(source.slice(at.from, at.to));
    } else if (at !== node && at.name === "FunctionDeclaration") {
      const name = at.getChild("VariableDefinition");
      if (name !== null) found.add(source.slice(name.from, name.to));
    } else if (at === node || !SCOPES.test(at.name)) for (const child of children(at)) visit(child, at);
  };
  visit(node, null);
  return found;
}

/** Returns the variable at the start of a chain such as `a.b[c].d()`, or null if there is none. */
function rootOf(node: Node | null): Node | null {
  let at = node;
  while (
    at !== null &&
    /^(?:MemberExpression|CallExpression|AwaitExpression|ParenthesizedExpression)$/.test(at.name)
  )
    at = children(at).find(({ name }) => /Expression$|^VariableName$/.test(name)) ?? null;
  return at?.name === "VariableName" ? at : null;
}

/**
 * Returns true if a call's result is discarded. The last statement of a cell does not count, because the
 * notebook displays its value.
 */
function isResultDiscarded(call: Node): boolean {
  let at = call.parent;
  while (at?.name === "AwaitExpression") at = at.parent;
  return at?.name === "ExpressionStatement" && !(at.parent?.name === "Script" && at.nextSibling === null);
}

/**
 * Returns the variables that a syntax node mutates.
 *
 * @param isCertain whether to leave out those that a call with a discarded result may mutate
 */
function changedBy(node: Node, source: string, isCertain = false): (Node | null)[] {
  if (/^(?:Assignment|Postfix|Update)Expression$/.test(node.name)) {
    const target = node.firstChild;
    return target?.name === "ArrayPattern" || target?.name === "ObjectPattern"
      ? target.getChildren("VariableName")
      : [rootOf(target)];
  }
  if (node.name === "UnaryExpression" && /^(?:\+\+|--|delete)/.test(source.slice(node.from, node.to)))
    return [rootOf(node.lastChild)];
  if (node.name !== "CallExpression") return [];
  const called = node.firstChild;
  const receiver = called?.name === "MemberExpression" ? rootOf(called) : null;
  if (receiver !== null && NON_MUTATING_GLOBALS.has(source.slice(receiver.from, receiver.to))) return [];
  const property = called?.getChild("PropertyName") ?? null;
  if (!isCertain && isResultDiscarded(node))
    return [receiver, ...children(node.getChild("ArgList") ?? node).map(rootOf)];
  return property !== null && MUTATING_METHODS.test(source.slice(property.from, property.to))
    ? [receiver]
    : [];
}

/** Returns the names that a top-level statement declares for later cells. */
function definedBy(statement: Node, source: string): ReadonlySet<string> {
  if (statement.name === "FunctionDeclaration" || statement.name === "ClassDeclaration") {
    const name = statement.getChild("VariableDefinition");
    return new Set(name === null ? [] : [source.slice(name.from, name.to)]);
  }
  return SCOPES.test(statement.name) ? new Set() : definitions(statement, source);
}

/** Lists the functions and aliases that a top-level statement declares. `calling` describes its functions. */
function effectsOf(statement: Node, source: string, calling: Effect): (readonly [string, Effect])[] {
  const text = ({ from, to }: Node): string => source.slice(from, to);
  if (!/^(?:Function|Variable)Declaration$/.test(statement.name)) return [];
  return statement.getChildren("VariableDefinition").flatMap((name): [string, Effect][] => {
    let value = name.nextSibling;
    while (value?.name === "TypeAnnotation" || value?.name === "Equals") value = value.nextSibling;
    if (FUNCTIONS.test(statement.name) || FUNCTIONS.test(value?.name ?? "")) return [[text(name), calling]];
    while (value?.name === "MemberExpression") value = value.firstChild;
    const isAlias = statement.firstChild?.name === "const" && value?.name === "VariableName";
    return isAlias ? [[text(name), { aliasOf: text(value as Node) }]] : [];
  });
}

function namesOf(statement: Node, source: string): CellNames {
  const reads = new Set<string>();
  const changes = new Set<string>();
  const captures = new Set<string>();
  const assigns = new Set<string>();
  const mutates = new Set<string>();
  const visit = (node: Node, inner: readonly ReadonlySet<string>[], isDeferred: boolean): void => {
    const free = ({ from, to }: Node, into: Set<string>): void => {
      const name = source.slice(from, to);
      if (!inner.some((scope) => scope.has(name))) into.add(name);
    };
    // The shorthand `{ a }` reads `a`, but `{ a: b }` does not.
    const isShorthand =
      node.name === "PropertyDefinition" && node.parent?.name === "Property" && node.nextSibling === null;
    if (node.name === "VariableName" || node.name === "TypeName" || isShorthand) {
      free(node, reads);
      if (isDeferred || ALIASING_CONTEXTS.test(node.parent?.name ?? "")) free(node, captures);
    }
    for (const variable of changedBy(node, source)) if (variable !== null) free(variable, changes);
    for (const variable of changedBy(node, source, true))
      if (variable) free(variable, isDeferred ? mutates : assigns);
    const scopes = SCOPES.test(node.name) ? [definitions(node, source), ...inner] : inner;
    for (const child of children(node)) visit(child, scopes, isDeferred || FUNCTIONS.test(node.name));
  };
  visit(statement, [], false);
  const effects = new Map(effectsOf(statement, source, { uses: reads, mutates }));
  return { defines: definedBy(statement, source), reads, changes, assigns, captures, effects };
}

/**
 * Splits a cell into statements and analyzes each statement separately. This way, editing `let rate = 5` does
 * not invalidate other cells that read only the edited cell's other variables.
 *
 * If the cell uses a name before declaring it, the statements cannot be analyzed in order, and the whole cell
 * is analyzed as a single part.
 */
export function cellParts(source: string): CellPart[] {
  const parts = children(typescript.parse(source).topNode)
    .filter(({ name }) => !/Comment$/.test(name))
    .map((statement) => ({
      text: source.slice(statement.from, statement.to),
      names: namesOf(statement, source),
    }));
  const isOrdered = parts.every(({ names }, i) =>
    parts.slice(i + 1).every((later) => [...later.names.defines].every((name) => !names.reads.has(name))),
  );
  return isOrdered ? parts : [{ text: parts.map(({ text }) => text).join("\n"), names: joinedNames(parts) }];
}
