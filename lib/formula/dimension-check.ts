/**
 * Dimensional analysis of expressions. A model with inconsistent dimensions fails to load.
 *
 * - Sums, differences, and comparisons need equal dimensions.
 * - Products add exponents.
 * - A power needs a constant exponent unless its base is dimensionless.
 * - `exp` and `log` need dimensionless arguments.
 * - A literal 0 matches any dimension, as in `max(0, x)`.
 */

import { DomainError, unknownName } from "../core/errors.ts";
import {
  DIMENSIONLESS,
  type DimensionVector,
  dimensionName,
  readDimension,
  sameDimension,
  timesPower,
} from "./dimension.ts";
import { BUILT_IN, CONSTANTS, type Expression, literalValue } from "./expression.ts";

/** The type of an expression: a dimension, the label of a structured value, or the literal zero. */
export type Kind = DimensionVector | string | "zero";

/** The kinds of a function's arguments and result. */
export interface Signature {
  readonly arguments: readonly Kind[];
  readonly result: Kind;
}

/** The symbols and functions that are in scope for an expression. */
export interface Scope {
  /** Prefix for error messages, naming the model and the equation. */
  readonly where: string;
  readonly symbols: ReadonlyMap<string, Kind>;
  readonly functions: ReadonlyMap<string, Signature>;
}

const ZERO = "zero";
const VERBS = { "+": "adds", "-": "subtracts" } as const;

function nameOf(kind: Kind): string {
  return typeof kind === "string" ? kind : dimensionName(kind);
}

function fits(actual: Kind, wanted: Kind): boolean {
  if (actual === ZERO) return typeof wanted !== "string" || wanted === ZERO;
  if (typeof actual === "string" || typeof wanted === "string") return actual === wanted;
  return sameDimension(actual, wanted);
}

function fail(at: Scope, what: string): never {
  throw new DomainError(`${at.where} ${what}`);
}

/**
 * Returns the dimension of an operand, given its type (`Kind`). Throws for structured values, which cannot be
 * used in arithmetic.
 */
function quantity(at: Scope, kind: Kind): DimensionVector {
  if (kind === ZERO) return DIMENSIONLESS;
  if (typeof kind === "string") fail(at, `uses a ${kind} value in arithmetic`);
  return kind;
}

/** Checks that two operands have the same dimension, and returns it. */
function unify(at: Scope, left: Kind, right: Kind, verb: string): Kind {
  if (left !== ZERO) quantity(at, left);
  if (right !== ZERO) quantity(at, right);
  if (left === ZERO) return right;
  if (!fits(right, left)) fail(at, `${verb} ${nameOf(left)} and ${nameOf(right)}`);
  return left;
}

/**
 * Infers the type (`Kind`) of an expression, which is usually its dimension.
 *
 * @throws DomainError such as `mm1: equation "a = b + c" adds time and rate`
 */
export function kindOf(e: Expression, at: Scope): Kind {
  switch (e.kind) {
    case "number":
      return e.value === 0 ? ZERO : DIMENSIONLESS;
    case "symbol": {
      if (e.name === "bitsPerByte") return readDimension(at.where, "bit/B");
      if (Object.hasOwn(CONSTANTS, e.name)) return DIMENSIONLESS;
      const kind = at.symbols.get(e.name);
      if (kind === undefined) throw unknownName(at.where, "symbol", e.name, [...at.symbols.keys()]);
      return kind;
    }
    case "negate": {
      const kind = kindOf(e.of, at);
      quantity(at, kind);
      return kind;
    }
    case "arithmetic":
      return arithmeticKind(e, at);
    case "compare":
      unify(at, kindOf(e.left, at), kindOf(e.right, at), "compares");
      return "truth";
    case "logic":
      for (const side of [e.left, e.right]) requireBoolean(side, at);
      return "truth";
    case "not":
      requireBoolean(e.of, at);
      return "truth";
    case "choose":
      requireBoolean(e.when, at);
      return unify(at, kindOf(e.yes, at), kindOf(e.no, at), "chooses between");
    case "call":
      return Object.hasOwn(BUILT_IN, e.name) ? builtInKind(e, at) : callKind(e, at);
  }
}

function requireBoolean(e: Expression, at: Scope): void {
  const kind = kindOf(e, at);
  if (kind !== "truth") fail(at, `uses a ${nameOf(kind)} as a condition`);
}

function arithmeticKind(e: Extract<Expression, { kind: "arithmetic" }>, at: Scope): Kind {
  const left = kindOf(e.left, at);
  const right = kindOf(e.right, at);
  if (e.op === "+" || e.op === "-") return unify(at, left, right, VERBS[e.op]);
  const base = quantity(at, left);
  const other = quantity(at, right);
  if (e.op === "*") return timesPower(base, other, 1);
  if (e.op === "/") return timesPower(base, other, -1);
  if (!sameDimension(other, DIMENSIONLESS))
    fail(at, `uses a ${nameOf(right)} as an exponent, but exponents must be dimensionless`);
  if (sameDimension(base, DIMENSIONLESS)) return DIMENSIONLESS;
  const power = literalValue(e.right);
  if (power === undefined) fail(at, `raises ${nameOf(left)} to a power that is not a constant`);
  return timesPower(DIMENSIONLESS, base, power);
}

function builtInKind(e: Extract<Expression, { kind: "call" }>, at: Scope): Kind {
  const count = BUILT_IN[e.name];
  const kinds = e.args.map((arg) => kindOf(arg, at));
  if (count < 0 ? kinds.length < 2 : kinds.length !== count) {
    fail(at, `calls ${e.name} with ${kinds.length} arguments instead of ${count < 0 ? "at least 2" : count}`);
  }
  if (e.name === "min" || e.name === "max")
    return kinds.reduce((a, b) => unify(at, a, b, `takes the ${e.name} of`));
  const kind = quantity(at, kinds[0]);
  if (e.name === "sqrt") return timesPower(DIMENSIONLESS, kind, 0.5);
  if (e.name === "abs") return kind;
  if (!sameDimension(kind, DIMENSIONLESS))
    fail(at, `takes ${e.name} of ${nameOf(kind)}, but the argument must be dimensionless`);
  return DIMENSIONLESS;
}

function callKind(e: Extract<Expression, { kind: "call" }>, at: Scope): Kind {
  const signature = at.functions.get(e.name);
  if (signature === undefined) {
    throw unknownName(at.where, "function", e.name, [...Object.keys(BUILT_IN), ...at.functions.keys()]);
  }
  if (signature.arguments.length !== e.args.length) {
    fail(at, `calls ${e.name} with ${e.args.length} arguments instead of ${signature.arguments.length}`);
  }
  for (const [i, arg] of e.args.entries()) {
    const kind = kindOf(arg, at);
    if (!fits(kind, signature.arguments[i])) {
      fail(
        at,
        `passes ${nameOf(kind)} as argument ${i + 1} of ${e.name}, which must be a ${nameOf(signature.arguments[i])}`,
      );
    }
  }
  return signature.result;
}

/** Checks that an expression has the dimension or type that was declared for the symbol it is assigned to. */
export function checkAssignment(e: Expression, target: string, wanted: Kind, at: Scope): void {
  const kind = kindOf(e, at);
  if (!fits(kind, wanted)) fail(at, `gives ${nameOf(kind)}, but ${target} is a ${nameOf(wanted)}`);
}
