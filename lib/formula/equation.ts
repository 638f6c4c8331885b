/** Parses, typesets, and differentiates equations. This is the only file that calls mathjs. */

import type { MathNode, SymbolNode } from "mathjs";
import { DomainError, messageOf, show } from "../core/errors.ts";
import { CONSTANTS, type Expression, expressionOf, LISTED, symbolsOf } from "./expression.ts";
import { loadMathjs } from "./mathjs.ts";
import { PREPARED } from "./prepared-formulas.ts";

/** One line of a model: `target = expression`. */
export interface Equation {
  readonly text: string;
  readonly target: string;
  /** Text of the right-hand side. */
  readonly right: string;
  readonly expression: Expression;
  /** Returns the mathjs tree of the right-hand side, for typesetting and differentiation. */
  readonly tree: () => MathNode;
}

/** A comparison such as `utilisation < 1`. */
export interface Condition {
  readonly text: string;
  readonly expression: Extract<Expression, { kind: "compare" }>;
}

const NAME = /^[A-Za-z]\w*$/;
/**
 * Names that a model's symbols must not have. They are reserved in mathjs or in JavaScript. JavaScript
 * matters because symbols become variables in the generated code.
 */
export const RESERVED =
  /^(?:Math|arguments|await|break|case|catch|class|const|continue|debugger|default|delete|do|else|enum|eval|export|extends|false|finally|for|function|if|import|in|instanceof|interface|let|new|null|package|private|protected|public|return|static|super|switch|this|throw|true|try|typeof|undefined|var|void|while|with|yield|and|or|not|xor|mod|to|e|i)$/;

/** Rejects symbol names that mathjs or the generated code would misinterpret. */
export function checkName(where: string, name: string): void {
  if (!NAME.test(name) || RESERVED.test(name) || Object.hasOwn(CONSTANTS, name)) {
    throw new DomainError(
      `${where}: symbol name must be letters, digits, and underscores, and not a reserved word, got ${show(name)}`,
    );
  }
}

function parseTree(where: string, text: string): MathNode {
  const { parse } = loadMathjs();
  try {
    return parse(text);
  } catch (error) {
    if (error instanceof RangeError)
      throw new DomainError(`model: ${show(text)} has too many nested parentheses`);
    throw new DomainError(`${where} cannot be parsed: ${messageOf(error)}`);
  }
}

/**
 * Parses an expression. If this exact text was precompiled, uses the precompiled result. Otherwise, calls the
 * mathjs parser.
 */
function readExpression(where: string, text: string): Pick<Equation, "expression" | "tree"> {
  const prepared = PREPARED.expressions.get(text);
  if (prepared !== undefined)
    return { expression: JSON.parse(prepared) as Expression, tree: () => parseTree(where, text) };
  const tree = parseTree(where, text);
  return { expression: expressionOf(where, tree), tree: () => tree };
}

/**
 * Parses an equation such as `"waitingTime = utilisation / (1 - utilisation) * serviceTime"`.
 *
 * @throws DomainError naming the model and the equation
 */
export function readEquation(id: string, text: string): Equation {
  const where = `${id}: equation ${JSON.stringify(text)}`;
  const split = /^\s*([A-Za-z]\w*)\s*=(?!=)\s*(.+)$/s.exec(text);
  if (split === null) throw new DomainError(`${where} must have the form "symbol = expression"`);
  const [, target, right] = split;
  return { text, target, right, ...readExpression(where, right) };
}

/** Parses a condition such as `"utilisation < 1"`. */
export function readCondition(id: string, text: string): Condition {
  const where = `${id}: condition ${JSON.stringify(text)}`;
  const { expression } = readExpression(where, text);
  if (expression.kind !== "compare") throw new DomainError(`${where} must be a comparison, such as "x < 1"`);
  return { text, expression };
}

/** Maps symbol and function names to LaTeX. */
export interface Notation {
  readonly symbol: (name: string) => string;
  readonly call: (name: string) => string;
  /** Whether a symbol needs parentheses as the base of a power, as a number with a unit does. */
  readonly isCompound?: (name: string) => boolean;
}

const operands = (node: MathNode, op: string): MathNode[] | undefined =>
  node instanceof loadMathjs().OperatorNode && node.op === op ? node.args : undefined;

const withoutParentheses = (node: MathNode): MathNode =>
  node instanceof loadMathjs().ParenthesisNode ? withoutParentheses(node.content) : node;

/** Whether a node is a number that is typeset with a power of ten. */
const isScientific = (node: MathNode): boolean =>
  node.type === "ConstantNode" && node.toTex().includes("10^");

/** Typesets listed values, as in `2, 3 at n = 5, 9`. */
function listedLatex([size, ...pairs]: readonly string[]): string {
  const every = (start: number): string => pairs.filter((_, i) => i % 2 === start).join(", ");
  return `${every(1)} \\text{ at } ${size} = ${every(0)}`;
}

/** Returns the LaTeX for one side of an equation. */
export function latexOf(tree: MathNode, notation: Notation): string {
  const options: { parenthesis: "auto"; handler?: unknown } = { parenthesis: "auto" };
  const negativeFactors = new Set<MathNode>();
  tree.traverse((node) => {
    const second = operands(node, "*")?.[1];
    if (second && operands(withoutParentheses(second), "-")?.length === 1)
      negativeFactors.add(withoutParentheses(second));
  });
  options.handler = (node: MathNode): string | undefined => {
    if (node.type === "SymbolNode") return ` ${notation.symbol((node as SymbolNode).name)}`;
    const [base, exponent] = operands(node, "^") ?? [];
    const name = (base && (withoutParentheses(base) as SymbolNode).name) ?? "";
    if (notation.isCompound?.(name))
      return `{\\left(${notation.symbol(name)}\\right)}^{${exponent.toTex(options)}}`;
    if (base !== undefined && isScientific(withoutParentheses(base)))
      return `{\\left(${withoutParentheses(base).toTex(options)}\\right)}^{${exponent.toTex(options)}}`;
    // Without its parentheses, a negative factor would read as a subtraction.
    if (negativeFactors.has(node))
      return `\\left(-${operands(node, "-")?.[0].toTex({ ...options, parenthesis: "keep" })}\\right)`;
    if (node.type !== "FunctionNode") return undefined;
    const call = expressionOf("latex", node);
    const own = call.kind === "call" ? notation.call(call.name) : LISTED;
    if (own === "") return undefined;
    const args = (node as unknown as { args: MathNode[] }).args.map((arg) => arg.toTex(options));
    return own === LISTED ? listedLatex(args) : `${own}\\left(${args.join(",\\, ")}\\right)`;
  };
  // mathjs emits no space after \cdot, so a letter that follows would become part of the command name.
  return tree
    .toTex(options)
    .replace(/\s+/g, " ")
    .replace(/\\cdot(?=[A-Za-z])/g, "\\cdot ")
    .trim();
}

/**
 * Regroups each product so that no fraction is nested in a numerator: `a / b * c / d` becomes `(a / b) * (c / d)`, and
 * `a / b / c` becomes `a / (b * c)`. A number that ends a numerator of symbols moves to its front.
 */
export function withFlatFractions(tree: MathNode): MathNode {
  const { OperatorNode } = loadMathjs();
  const times = (left: MathNode, right: MathNode): MathNode =>
    new OperatorNode("*", "multiply", [left, right]);
  const node = tree.map(withFlatFractions);
  const [numerator, denominator] = operands(node, "/") ?? [];
  const inner = numerator && operands(numerator, "/");
  if (inner) return new OperatorNode("/", "divide", [inner[0], times(inner[1], denominator)]);
  const factors: MathNode[] = [];
  for (let pair = numerator && operands(numerator, "*"); pair; pair = operands(pair[0], "*")) {
    factors.unshift(pair[1]);
    if (operands(pair[0], "/"))
      return times(pair[0], new OperatorNode("/", "divide", [factors.reduce(times), denominator]));
    const isCoefficient = factors.at(-1)?.type === "ConstantNode";
    const symbols = [pair[0], ...factors.slice(0, -1)];
    if (isCoefficient && symbols.every(({ type }) => type === "SymbolNode"))
      return new OperatorNode("/", "divide", [[...factors.slice(-1), ...symbols].reduce(times), denominator]);
  }
  return node;
}

/** Matches the LaTeX of a short fraction in a floor or a ceiling, which papers write on one line. */
const ROUNDED_FRACTION = /\\left\\l(floor|ceil)\\frac\{ ?(\w+)\}\{ ?(\w+)\}\\right\\r\1/g;

/** Typesets an expression the way that papers do. They write products of letters without a dot, but words and numbers with units need it. */
export function paperLatex(text: string, notation: Notation, hasUnits = false): string {
  const tree = withFlatFractions(readEquation("model", `x = ${text}`).tree());
  const latex = latexOf(tree, notation).replace(ROUNDED_FRACTION, "\\l$1 $2/$3 \\r$1");
  return hasUnits || /\\mathit|\\text/.test(latex)
    ? latex
    : latex.replace(/\\cdot\s*(?!\s|\{*\d|\\frac\{\d+\}\{\d+\})/g, "\\, ");
}

/** Returns a tree in which each symbol that has a definition is replaced by that definition. */
export function expanded(tree: MathNode, definitionOf: (name: string) => string | undefined): MathNode {
  const { OperatorNode, ParenthesisNode } = loadMathjs();
  return tree.transform((node, path) => {
    const text = node.type === "SymbolNode" && path !== "fn" && definitionOf((node as SymbolNode).name);
    if (!text) return node;
    const inner = expanded(parseTree("formula", text), definitionOf);
    return inner instanceof OperatorNode && path ? new ParenthesisNode(inner) : inner;
  });
}

/** A partial derivative. */
export interface Slope {
  readonly expression: Expression;
  readonly tree: MathNode;
}

/**
 * Returns the partial derivative of an expression, or null if mathjs cannot differentiate it (for example,
 * model functions, conditionals, and min).
 *
 * Symbols from earlier equations are inlined if they depend on `variable`. The others are treated as
 * constants.
 */
export function differentiate(
  tree: MathNode,
  variable: string,
  definitions: ReadonlyMap<string, Equation>,
): Slope | null {
  const inlined = inline(tree, variable, definitions);
  const { derivative, parse } = loadMathjs();
  return slopeFrom(() =>
    dependsOn(inlined, variable) ? derivative(inlined, variable, { simplify: false }) : parse("0"),
  );
}

/**
 * Simplifies a derivative for display, which is much slower than differentiating. Returns null on failure.
 */
export function simplified(slope: Slope): Slope | null {
  const { tree } = slope;
  if (tree.type === "ConstantNode") return slope;
  // Keep decimals as they are. Exact fractions would be typeset as nested fractions.
  return slopeFrom(() => loadMathjs().simplify(tree, {}, { exactFractions: false }));
}

function slopeFrom(make: () => MathNode): Slope | null {
  try {
    const tree = make();
    return { expression: expressionOf("derivative", tree), tree };
  } catch {
    return null;
  }
}

function dependsOn(tree: MathNode, variable: string): boolean {
  return symbolsOf(expressionOf("derivative", tree)).has(variable);
}

function inline(tree: MathNode, variable: string, definitions: ReadonlyMap<string, Equation>): MathNode {
  const { OperatorNode, ParenthesisNode } = loadMathjs();
  return tree.transform((node) => {
    if (node.type !== "SymbolNode") return node;
    const definition = definitions.get((node as SymbolNode).name);
    if (definition === undefined) return node;
    const inner = inline(definition.tree(), variable, definitions);
    if (!dependsOn(inner, variable)) return node;
    return inner instanceof OperatorNode ? new ParenthesisNode(inner) : inner;
  });
}
