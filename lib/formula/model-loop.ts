/**
 * Generates the JavaScript loop that evaluates a model over columns of inputs.
 *
 * The loop adds little overhead per row. Loop-invariant expressions are hoisted, domains are checked as
 * values are read, and non-finite values are detected without a branch.
 */
import { callsOf, type Expression, partsOf, symbolsOf } from "./expression.ts";
import { codeOf } from "./expression-code.ts";
import { isNumberInput, neededFor, type Program } from "./model-program.ts";
import type { NumberInput } from "./model-types.ts";

/**
 * The generated loop. Returns 0 on success, NaN if an input or result was not finite, or the negative number
 * i − length if it stopped at row i.
 */
export type GridFunction = (
  length: number,
  rows: Uint32Array | null,
  inputs: readonly unknown[],
  outputs: readonly Float64Array[],
) => number;

/**
 * Returns code that tests whether a number is within the allowed range of a model input. NaN fails every
 * comparison with a bound, but infinity can pass.
 */
function domainCode(name: string, p: NumberInput): string {
  const tests = [
    p.min === undefined ? "" : `${name} >= ${p.min}`,
    p.above === undefined ? "" : `${name} > ${p.above}`,
    p.max === undefined ? "" : `${name} <= ${p.max}`,
    p.below === undefined ? "" : `${name} < ${p.below}`,
    p.integer ? `${name}% 1 === 0` : "",
  ];
  return tests.filter((test) => test !== "").join(" && ");
}

/** Returns true if an infinite or NaN value could pass the domain test. */
function mayBeInfinite(p: NumberInput): boolean {
  const bounded = (p.min ?? p.above) !== undefined && (p.max ?? p.below) !== undefined;
  return !bounded && p.integer !== true;
}

/** Hoists the largest loop-invariant subexpressions into named constants. */
class InvariantHoister {
  readonly lines: string[] = [];
  readonly varying: Set<string>;

  constructor(columns: ReadonlySet<string>) {
    this.varying = new Set(columns);
  }

  varies(names: ReadonlySet<string>): boolean {
    return [...names].some((name) => this.varying.has(name));
  }

  /**
   * Returns `e` with its loop-invariant parts hoisted. Calls to model functions are not hoisted, because they
   * must run after the conditions that guard them.
   */
  hoist(e: Expression): Expression {
    const parts = partsOf(e);
    if (parts.length === 0) return e;
    if (!this.varies(symbolsOf(e)) && callsOf(e).size === 0) {
      const name = `$scalar${this.lines.length}`;
      this.lines.push(`const ${name} = ${codeOf(e)};`);
      return { kind: "symbol", name };
    }
    switch (e.kind) {
      case "number":
      case "symbol":
        return e;
      case "negate":
      case "not":
        return { ...e, of: this.hoist(e.of) };
      case "choose":
        return { ...e, when: this.hoist(e.when), yes: this.hoist(e.yes), no: this.hoist(e.no) };
      case "call":
        return { ...e, args: e.args.map((part) => this.hoist(part)) };
      // Leave the exponent in place, because `powerCode` specializes on literal exponents.
      case "arithmetic":
        return { ...e, left: this.hoist(e.left), right: e.op === "^" ? e.right : this.hoist(e.right) };
      default:
        return { ...e, left: this.hoist(e.left), right: this.hoist(e.right) };
    }
  }
}

interface GridParts {
  /** Lines that run before the loop and depend only on scalar inputs. */
  readonly before: readonly string[];
  /** Returns the lines for one row. `stop` is the statement that exits the loop on failure. */
  inside(stop: string): readonly string[];
  /** Approximate number of operations per row. */
  readonly operations: number;
}

const operationsIn = (e: Expression): number =>
  partsOf(e).reduce((sum, part) => sum + operationsIn(part), partsOf(e).length === 0 ? 0 : 1);

function gridParts(
  program: Program,
  columns: ReadonlySet<string>,
  needed: ReadonlySet<string>,
  skip: boolean,
): GridParts {
  const scalars = new InvariantHoister(columns);
  const before = scalars.lines;
  const inside: ((stop: string) => string)[] = [];
  let conditionInside = false;
  let operations = 0;
  const row = (expression: Expression, line: (code: string, stop: string) => string): void => {
    const own = scalars.hoist(expression);
    // Count a function call as infinitely expensive, so that a loop with such a call is never unrolled.
    operations += callsOf(own).size > 0 ? Number.POSITIVE_INFINITY : operationsIn(own);
    const code = codeOf(own);
    inside.push((stop) => line(code, stop));
  };
  for (const statement of program.statements) {
    const varies = scalars.varies(statement.reads);
    if (statement.does === "assign") {
      const { target, expression } = statement.equation;
      if (!needed.has(target)) continue;
      // A model function must not be called before the conditions that guard it have been checked.
      if (varies || (conditionInside && callsOf(expression).size > 0)) {
        scalars.varying.add(target);
        row(expression, (code) => `const ${target} = ${code};`);
      } else before.push(`const ${target} = ${codeOf(expression)};`);
      continue;
    }
    const { expression } = statement.condition;
    const skipsRow = skip && statement.does === "stabilise";
    if (varies || conditionInside || skipsRow) {
      conditionInside = true;
      row(expression, (code, stop) => `if (!${code}) ${skipsRow ? "continue" : stop};`);
    } else before.push(`if (!${codeOf(expression)}) return -$n;`);
  }
  return { before, inside: (stop) => inside.map((line) => line(stop)), operations };
}

const block = (head: string, lines: readonly string[]): string[] => [
  `${head}{`,
  ...lines.map((line) => `  ${line}`),
  "}",
];

/** Rows with fewer operations than this are dominated by loop overhead, so their loop is unrolled. */
const SHORT_ROW = 24;
const UNROLL_FACTOR = 8;

/**
 * Returns the source of a model's `GridFunction`.
 *
 * A row that is out of domain or unstable stops the loop. The caller then evaluates that row alone to get the
 * exact error. With `skip`, unstable rows are skipped instead, and `$rows` lists the kept rows, with their
 * count in its last entry.
 *
 * Infinities and NaN are detected without a branch: x − x is 0 for finite x and NaN otherwise, so one sum
 * over the grid reveals them. The remainder rows of the unrolled loop come first, and nothing is computed
 * after the loop. An operation first reached after the loop would deoptimize the code that the JIT compiled
 * while it ran.
 */
export function gridSource(
  program: Program,
  columns: ReadonlySet<string>,
  outputs: readonly string[],
  skip: boolean,
): string {
  const { before, inside, operations } = gridParts(program, columns, neededFor(program, outputs), skip);
  const heads = Object.keys(program.inputs).map(
    (name, i) => `const ${columns.has(name) ? "$" : ""}${name} = $in[${i}];`,
  );
  const summed = [...columns].filter((name) => {
    const input = program.inputs[name];
    return !isNumberInput(input) || mayBeInfinite(input);
  });
  const row = (at: string): string[] => [
    ...[...columns].flatMap((name) => {
      const input = program.inputs[name];
      const test = isNumberInput(input) ? domainCode(name, input) : "";
      const read = `const ${name} = $${name}[${at}];`;
      return test === "" ? [read] : [read, `if (!(${test})) return ${at} - $n;`];
    }),
    ...inside(`return ${at} - $n`),
    `const $all = ${[...summed, ...outputs].join(" + ") || "0"};`,
    "$finite += $all - $all;",
    ...outputs.map((name, i) => `$out${i}[${skip ? "$k" : at}] = ${name};`),
    ...(skip ? [`$rows[$k] = ${at};`, "$k++;"] : []),
  ];
  // Do not unroll a loop that skips unstable rows. Skipping uses `continue`, which would also skip the other
  // rows of an unrolled iteration.
  const unroll = skip || operations >= SHORT_ROW ? 1 : UNROLL_FACTOR;
  const unrolledRows = Array.from({ length: unroll }, (_, j) => block("", row(j === 0 ? "$i" : `$i + ${j}`)));
  const lines = [
    ...heads,
    ...outputs.map((_, i) => `const $out${i} = $out[${i}];`),
    ...before,
    ...(skip ? ["let $k = 0;"] : []),
    "let $finite = 0;",
    "let $i = 0;",
    ...(unroll === 1 ? [] : block(`for (const $odd = $n % ${unroll}; $i < $odd; $i++) `, row("$i"))),
    ...block(`for (; $i < $n; $i += ${unroll}) `, unrolledRows.flat()),
    ...(skip ? ["$rows[$n] = $k;"] : []),
    "return $finite;",
  ];
  return block(`function ${program.id}Grid($n, $rows, $in, $out) `, lines).join("\n");
}
