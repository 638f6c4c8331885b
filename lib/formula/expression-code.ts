/**
 * Generates JavaScript from expressions. The code is fully parenthesized and uses only operators, `Math`, and
 * the model's declared functions.
 */
import { BUILT_IN, CONSTANTS, callsOf, type Expression } from "./expression.ts";

/** Largest exponent that is expanded into multiplications. Larger ones use `Math.pow`. */
const MAX_EXPANDED_POWER = 4;

/** Returns JavaScript source for an expression. Symbols and declared functions keep their names. */
export function codeOf(e: Expression): string {
  switch (e.kind) {
    case "number":
      return e.value < 0 || Object.is(e.value, -0) ? `(${e.value})` : String(e.value);
    case "symbol":
      return Object.hasOwn(CONSTANTS, e.name) ? String(CONSTANTS[e.name]) : e.name;
    case "negate":
      return `(-${codeOf(e.of)})`;
    case "not":
      return `(!${codeOf(e.of)})`;
    case "arithmetic":
      return e.op === "^" ? powerCode(e.left, e.right) : `(${codeOf(e.left)} ${e.op} ${codeOf(e.right)})`;
    case "compare": {
      const op = e.op === "==" ? "===" : e.op === "!=" ? "!==" : e.op;
      return `(${codeOf(e.left)} ${op} ${codeOf(e.right)})`;
    }
    case "logic":
      return `(${codeOf(e.left)} ${e.op === "and" ? "&&" : "||"} ${codeOf(e.right)})`;
    case "choose":
      return `(${codeOf(e.when)} ? ${codeOf(e.yes)} : ${codeOf(e.no)})`;
    case "call": {
      const args = e.args.map(codeOf).join(", ");
      return Object.hasOwn(BUILT_IN, e.name) ? `Math.${e.name}(${args})` : `${e.name}(${args})`;
    }
  }
}

/** Rewrites a square root or a small integer power in a form that is faster, and bit-identical on every engine. */
export function expandedPower(base: Expression, power: Expression): Expression | undefined {
  if (power.kind !== "number") return undefined;
  if (power.value === 0.5) return { kind: "call", name: "sqrt", args: [base] };
  const whole = Number.isInteger(power.value) && power.value >= 2 && power.value <= MAX_EXPANDED_POWER;
  // Expanding the power repeats its base. The JIT evaluates repeated arithmetic only once, but it would
  // repeat a call to a model function, so a base with such a call is not expanded.
  if (!whole || callsOf(base).size > 0) return undefined;
  return new Array<Expression>(power.value)
    .fill(base)
    .reduce((left, right) => ({ kind: "arithmetic", op: "*", left, right }));
}

function powerCode(base: Expression, power: Expression): string {
  const expanded = expandedPower(base, power);
  return expanded ? codeOf(expanded) : `Math.pow(${codeOf(base)}, ${codeOf(power)})`;
}
