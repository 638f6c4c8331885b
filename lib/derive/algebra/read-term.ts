/** Reads terms from text. This needs mathjs, so the code of worker threads must not import it. */
import { readEquation } from "../../formula/equation.ts";
import type { Expression } from "../../formula/expression.ts";
import { call, number, power, product, sum, symbol, type Term } from "./terms.ts";

function fromExpression(e: Expression): Term {
  if (e.kind === "number") return number(e.value);
  if (e.kind === "symbol") return symbol(e.name);
  if (e.kind === "negate") return product([number(-1), fromExpression(e.of)]);
  if (e.kind === "call") return call(e.name, e.args.map(fromExpression));
  if (e.kind !== "arithmetic") throw new TypeError(`derived formulas contain no ${e.kind}`);
  const [left, right] = [e.left, e.right].map(fromExpression);
  if (e.op === "^") return power(left, right);
  if (e.op === "+" || e.op === "-") return sum([left, product([number(e.op === "+" ? 1 : -1), right])]);
  return e.op === "*" ? product([left, right]) : product([left], [right]);
}

/** Reads an expression in the syntax of `defineModel`. */
export const termOf = (text: string): Term =>
  fromExpression(readEquation("derive", `x = ${text}`).expression);
