/**
 * The syntax tree of model expressions: a closed union, converted from mathjs parse trees.
 *
 * mathjs is used only to parse, typeset, and differentiate. All evaluation works on this smaller tree.
 * Anything outside the union (assignments, matrices, strings, units, and implicit products) is rejected
 * during conversion.
 */
import type {
  ConditionalNode,
  ConstantNode,
  FunctionNode,
  MathNode,
  OperatorNode,
  ParenthesisNode,
  SymbolNode,
} from "mathjs/number";
import { DomainError, show } from "../core/errors.ts";

export type Arithmetic = "+" | "-" | "*" | "/" | "^";
export type Comparison = "<" | "<=" | ">" | ">=" | "==" | "!=";

export type Expression =
  | { readonly kind: "number"; readonly value: number }
  | { readonly kind: "symbol"; readonly name: string }
  | { readonly kind: "negate"; readonly of: Expression }
  | {
      readonly kind: "arithmetic";
      readonly op: Arithmetic;
      readonly left: Expression;
      readonly right: Expression;
    }
  | {
      readonly kind: "compare";
      readonly op: Comparison;
      readonly left: Expression;
      readonly right: Expression;
    }
  | {
      readonly kind: "logic";
      readonly op: "and" | "or";
      readonly left: Expression;
      readonly right: Expression;
    }
  | { readonly kind: "not"; readonly of: Expression }
  | {
      readonly kind: "choose";
      readonly when: Expression;
      readonly yes: Expression;
      readonly no: Expression;
    }
  | { readonly kind: "call"; readonly name: string; readonly args: readonly Expression[] };

/** Built-in functions and their argument counts. −1 means two or more. */
export const BUILT_IN: Readonly<Record<string, number>> = {
  sqrt: 1,
  exp: 1,
  expm1: 1,
  log: 1,
  log1p: 1,
  abs: 1,
  floor: 1,
  ceil: 1,
  min: -1,
  max: -1,
};

/** Named constants. `bitsPerByte` has the dimension bit/B. */
export const CONSTANTS: Readonly<Record<string, number>> = { pi: Math.PI, bitsPerByte: 8 };

const ARITHMETIC = ["+", "-", "*", "/", "^"];
const COMPARISONS = ["<", "<=", ">", ">=", "==", "!="];

/**
 * Converts a mathjs tree to an expression.
 *
 * @param where prefix for error messages, naming the model and the equation
 * @throws DomainError if the tree uses an unsupported construct
 */
export function expressionOf(where: string, node: MathNode): Expression {
  switch (node.type) {
    case "ConstantNode": {
      const { value } = node as ConstantNode;
      if (typeof value === "number" && Number.isFinite(value)) return { kind: "number", value };
      throw new DomainError(`${where} contains ${show(value)}; constants must be finite numbers`);
    }
    case "SymbolNode":
      return { kind: "symbol", name: (node as SymbolNode).name };
    case "ParenthesisNode":
      return expressionOf(where, (node as ParenthesisNode).content);
    case "ConditionalNode": {
      const { condition, trueExpr, falseExpr } = node as ConditionalNode;
      return {
        kind: "choose",
        when: expressionOf(where, condition),
        yes: expressionOf(where, trueExpr),
        no: expressionOf(where, falseExpr),
      };
    }
    case "FunctionNode":
      return callOf(where, node as FunctionNode);
    case "OperatorNode":
      return operatorOf(where, node as OperatorNode);
    default:
      throw new DomainError(
        `${where} contains a ${node.type} (${show(node.toString())}); only numbers, symbols, + - * / ^, comparisons, and, or, not, ?:, and functions are allowed`,
      );
  }
}

function callOf(where: string, node: FunctionNode): Expression {
  const callee = node.fn as unknown as SymbolNode | string;
  const name = typeof callee === "string" ? callee : callee.name;
  const args = node.args.map((arg) => expressionOf(where, arg));
  return name === LISTED ? listedValues(where, args) : { kind: "call", name, args };
}

/** The function that has values only at some sizes, as in `listed(nodes, 5, 2, 9, 3)`. */
export const LISTED = "listed";

const NO_VALUE: Expression = { kind: "number", value: Number.NaN };

function listedValues(where: string, [size, ...pairs]: readonly Expression[]): Expression {
  if (pairs.length === 0 || pairs.length % 2 === 1)
    throw new DomainError(
      `${where} must call listed with a size and then pairs, as in listed(nodes, 5, 2, 9, 3)`,
    );
  let rest = NO_VALUE;
  for (let i = pairs.length - 2; i >= 0; i -= 2)
    rest = {
      kind: "choose",
      when: { kind: "compare", op: "==", left: size, right: pairs[i] },
      yes: pairs[i + 1],
      no: rest,
    };
  return rest;
}

/** Whether an expression is a call of `listed`. */
export const isListed = (e: Expression): boolean => e === NO_VALUE || (e.kind === "choose" && isListed(e.no));

function operatorOf(where: string, node: OperatorNode): Expression {
  const op: string = node.op;
  // `map` would double the stack frames of a long sum.
  const args: Expression[] = [];
  for (const arg of node.args) args.push(expressionOf(where, arg));
  if (args.length === 1 && op === "-") return { kind: "negate", of: args[0] };
  if (args.length === 1 && op === "+") return args[0];
  if (args.length === 1 && op === "not") return { kind: "not", of: args[0] };
  if (args.length === 2) {
    const [left, right] = args;
    if (node.implicit) {
      throw new DomainError(
        `${where} has an implicit product (${show(node.toString())}); write * between the factors`,
      );
    }
    if (ARITHMETIC.includes(op)) return { kind: "arithmetic", op: op as Arithmetic, left, right };
    if (COMPARISONS.includes(op)) return { kind: "compare", op: op as Comparison, left, right };
    if (op === "and" || op === "or") return { kind: "logic", op, left, right };
  }
  throw new DomainError(
    `${where} uses the operator ${op}; the allowed operators are + - * / ^ < <= > >= == != and or not ?:`,
  );
}

/** Returns the direct children of an expression. */
export function partsOf(e: Expression): readonly Expression[] {
  switch (e.kind) {
    case "number":
    case "symbol":
      return [];
    case "negate":
    case "not":
      return [e.of];
    case "choose":
      return [e.when, e.yes, e.no];
    case "call":
      return e.args;
    default:
      return [e.left, e.right];
  }
}

/** Returns the symbols that an expression uses, in order of first appearance. Omits constants such as pi. */
export function symbolsOf(e: Expression, found: Set<string> = new Set()): Set<string> {
  if (e.kind === "symbol" && !Object.hasOwn(CONSTANTS, e.name)) found.add(e.name);
  for (const part of partsOf(e)) symbolsOf(part, found);
  return found;
}

/** Returns the non-built-in functions that an expression calls. */
export function callsOf(e: Expression, found: Set<string> = new Set()): Set<string> {
  if (e.kind === "call" && !Object.hasOwn(BUILT_IN, e.name)) found.add(e.name);
  for (const part of partsOf(e)) callsOf(part, found);
  return found;
}

/** Evaluates +, -, *, and / on literals, as in `1/2`. Returns undefined for any other expression. */
export function literalValue(e: Expression): number | undefined {
  if (e.kind === "number") return e.value;
  if (e.kind === "negate") {
    const of = literalValue(e.of);
    return of === undefined ? undefined : -of;
  }
  if (e.kind !== "arithmetic" || e.op === "^") return undefined;
  const left = literalValue(e.left);
  const right = literalValue(e.right);
  if (left === undefined || right === undefined) return undefined;
  return e.op === "+"
    ? left + right
    : e.op === "-"
      ? left - right
      : e.op === "*"
        ? left * right
        : left / right;
}
