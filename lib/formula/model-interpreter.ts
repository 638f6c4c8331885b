/** Evaluates a model where code generation is disallowed, as in a published page. It matches `expression-code.ts` bit for bit. */
import { BUILT_IN, CONSTANTS, type Expression } from "./expression.ts";
import { expandedPower } from "./expression-code.ts";
import type { PointFunction } from "./model-code.ts";
import type { Program } from "./model-program.ts";

type Scope = Record<string, unknown>;
type Call = (...values: unknown[]) => unknown;

const OPERATORS: Readonly<Record<string, (a: number, b: number) => number | boolean>> = {
  "+": (a, b) => a + b,
  "-": (a, b) => a - b,
  "*": (a, b) => a * b,
  "/": (a, b) => a / b,
  "^": (a, b) => a ** b,
  "<": (a, b) => a < b,
  "<=": (a, b) => a <= b,
  ">": (a, b) => a > b,
  ">=": (a, b) => a >= b,
  "==": (a, b) => a === b,
  "!=": (a, b) => a !== b,
};

function evaluate(e: Expression, scope: Scope): unknown {
  const of = (part: Expression): number => evaluate(part, scope) as number;
  switch (e.kind) {
    case "number":
      return e.value;
    case "symbol":
      return scope[e.name];
    case "negate":
      return -of(e.of);
    case "not":
      return !of(e.of);
    case "logic":
      return e.op === "and" ? of(e.left) && of(e.right) : of(e.left) || of(e.right);
    case "choose":
      return of(e.when) ? of(e.yes) : of(e.no);
    case "call":
      return (Reflect.get(Object.hasOwn(BUILT_IN, e.name) ? Math : scope, e.name) as Call)(...e.args.map(of));
    default: {
      const expanded = e.op === "^" ? expandedPower(e.left, e.right) : undefined;
      return expanded ? of(expanded) : OPERATORS[e.op](of(e.left), of(e.right));
    }
  }
}

/** Returns a `PointFunction` that walks the model's expressions. */
export function interpreted({ inputs, functions, statements, outputs }: Program): PointFunction {
  const names = Object.keys(inputs);
  return (out, ...values) => {
    const scope: Scope = { ...CONSTANTS, ...Object.fromEntries(functions) };
    for (const [i, name] of names.entries()) scope[name] = values[i];
    for (const [i, statement] of statements.entries()) {
      if (statement.does === "assign")
        scope[statement.equation.target] = evaluate(statement.equation.expression, scope);
      else if (!evaluate(statement.condition.expression, scope)) {
        const { left, right } = statement.condition.expression;
        out.set([left, right].map((side) => Number(evaluate(side, scope))));
        return i + 1;
      }
    }
    out.set(outputs.map((name) => Number(scope[name])));
    return 0;
  };
}
