/** Completion and help that depend on the call around the cursor. */
import type ts from "typescript";
import { metricIn } from "../../measure/metrics/metrics.ts";
import type { StudyResult } from "../../study/study-result.ts";
import { loadKernelTypeScript } from "../compiler/typescript.ts";

/** The options of charts and tables whose value is the name of a swept parameter. */
const PARAMETER_OPTIONS = ["x", "series", "panels", "across"];

interface EnclosingCall {
  /** A position within the name of the called function. */
  readonly nameAt: number;
  /** The variable whose method is called. */
  readonly owner: string | undefined;
  /** The innermost option whose value is at the cursor. */
  readonly option: string | undefined;
}

/** Returns the innermost call whose parentheses contain a position. The call need not be complete. */
export function enclosingCall(code: string, at: number): EnclosingCall | undefined {
  const compiler = loadKernelTypeScript();
  // With a token at the cursor, every open call and option extends past it.
  const file = compiler.createSourceFile("cell.ts", `${code.slice(0, at)} _`, compiler.ScriptTarget.ES2022);
  let found: EnclosingCall | undefined;
  const visit = (node: ts.Node): void => {
    if (node.end <= at) return;
    if (compiler.isCallExpression(node) && node.arguments.pos <= at) {
      const called = node.expression;
      const owner = compiler.isPropertyAccessExpression(called) ? called.expression.getText(file) : undefined;
      found = { nameAt: called.end - 1, owner, option: undefined };
    }
    if (found && compiler.isPropertyAssignment(node)) found = { ...found, option: node.name.getText(file) };
    compiler.forEachChild(node, visit);
  };
  visit(file);
  return found;
}

/**
 * Adapts the names that the types allow in a string to the result whose method is called. It offers the result's
 * swept parameters, and drops the metrics that it did not measure.
 *
 * @param variables the values of the notebook's variables
 */
export function namesInResult(
  names: readonly string[],
  { owner = "", option = "" }: Partial<EnclosingCall>,
  variables: Readonly<Record<string, unknown>>,
): readonly string[] {
  const { rows } = (variables[owner] ?? {}) as Partial<StudyResult>;
  if (!Array.isArray(rows) || rows[0]?.measures === undefined) return names;
  if (PARAMETER_OPTIONS.includes(option)) return Object.keys(rows[0].point);
  const isMeasured = (name: string): boolean => {
    const key = metricIn(name);
    return rows.some(({ measures }) => key in measures);
  };
  const kept = names.filter(isMeasured);
  return kept.length > 0 ? kept : names;
}
