/** Describes how a statement of the user's code may keep those after it from running. */
import type ts from "typescript";

export interface Exit {
  /** The ways in which it may leave its block without a failure. If it has any, the rest of the block is conditional. */
  readonly ways: readonly ("break" | "other")[];
  /** Whether nothing after it runs. */
  readonly isCertain: boolean;
}

export const STAYS: Exit = { ways: [], isCertain: false };
const LEAVES: Exit = { ways: ["other"], isCertain: true };
/** A run that has results has passed every check of its input, so a failure makes nothing conditional. */
const FAILS: Exit = { ways: [], isCertain: true };

/** Combines the branches of a condition. */
export const eitherOf = (exits: readonly Exit[]): Exit => ({
  ways: [...new Set(exits.flatMap(({ ways }) => ways))],
  isCertain: exits.every(({ isCertain }) => isCertain),
});

/** Returns the exit of a `switch`, given that of its clauses. */
export const afterBreaks = ({ ways, isCertain }: Exit): Exit => ({
  ways: ways.filter((way) => way !== "break"),
  isCertain: isCertain && !ways.includes("break"),
});

/** Returns the exit of a statement that has no branches. */
export function exitOf(is: typeof ts, node: ts.Node): Exit {
  if (is.isBreakStatement(node)) return { ways: ["break"], isCertain: true };
  if (is.isReturnStatement(node) || is.isContinueStatement(node)) return LEAVES;
  if (is.isThrowStatement(node)) return FAILS;
  const call = is.isExpressionStatement(node) ? node.expression : undefined;
  if (call === undefined || !is.isCallExpression(call) || call.expression.getText() !== "process.exit")
    return STAYS;
  return call.arguments.every((code) => code.getText() === "0") ? LEAVES : FAILS;
}
