/**
 * Papermill-style parameters for TypeScript notebooks, such as `-p nodes=7`.
 *
 * The cell tagged `parameters` declares each parameter and its default with `let`. A run inserts a cell
 * tagged `injected-parameters` after it, replacing any earlier one. That cell assigns the values rather than
 * redeclaring them, so the compiler type-checks them. The tags match papermill's
 * (https://papermill.readthedocs.io, "Parameterize"), but an unknown name is an error rather than a warning.
 */
import type ts from "typescript";
import { DataError, DomainError, show, UsageError, unknownName } from "../core/errors.ts";
import { type Dimension, parseQuantity, SI_UNIT } from "../core/units.ts";
import { loadKernelTypeScript } from "./compiler/typescript.ts";
import { type Cell, type CodeCell, joined, type Notebook } from "./notebook-file.ts";

/**
 * A parameter's value. Strings, such as those from the command line, are parsed according to the declared
 * type.
 */
export type ParameterValue = string | number | boolean | null | readonly ParameterValue[];

/**
 * A parameter's declared type. `any` means that the type was not recognized, so only the compiler checks the
 * value.
 */
export type ParameterKind =
  | { readonly kind: "number" | "text" | "boolean" | "any" }
  | { readonly kind: "choice"; readonly choices: readonly string[] }
  | { readonly kind: "quantity"; readonly dimension: Dimension }
  | { readonly kind: "list"; readonly of: ParameterKind };

export interface DeclaredParameter {
  readonly name: string;
  readonly type: ParameterKind;
  /** The default value's source text. */
  readonly default: string;
  readonly constant: boolean;
  /** The trailing comment on the declaration's line. */
  readonly meaning: string;
}

const PARAMETERS_TAG = "parameters";
export const INJECTED_TAG = "injected-parameters";
/** The parameter that gives a notebook the folder for its output files. */
export const FOLDER_PARAMETER = "reportFolder";
/** Tag of the cell whose variables hold a run's results. */
const RESULTS_TAG = "results";

export const tagged = (cell: Cell, tag: string): boolean => cell.metadata.tags?.includes(tag) ?? false;

/** The dimension that each unit constructor in `core/units.ts` returns. */
const QUANTITY_CALLS: Readonly<Record<string, Dimension>> = {
  seconds: "time",
  ms: "time",
  us: "time",
  bytes: "size",
  KiB: "size",
  MiB: "size",
  kB: "size",
  MB: "size",
  Mbps: "bandwidth",
  Gbps: "bandwidth",
  perSecond: "rate",
};
/** The dimension of each quantity type. */
const QUANTITY_TYPES: Readonly<Record<string, Dimension>> = {
  Seconds: "time",
  OneWayDelay: "time",
  RoundTripTime: "time",
  Bytes: "size",
  BitsPerSecond: "bandwidth",
  PerSecond: "rate",
};

/**
 * Returns a notebook's parameters in declaration order, or an empty list if no cell is tagged `parameters`.
 *
 * @param path the notebook's name in error messages
 * @throws DataError if more than one cell is tagged `parameters`
 */
export function declaredParameters(notebook: Notebook, path: string): DeclaredParameter[] {
  return declaredIn(taggedCell(notebook, PARAMETERS_TAG, path));
}

/**
 * Returns the names declared in the cell tagged `results`.
 *
 * @throws DataError if more than one cell has that tag
 */
export function resultNames(notebook: Notebook, path: string): string[] {
  return declaredIn(taggedCell(notebook, RESULTS_TAG, path)).map(({ name }) => name);
}

function declaredIn(cell: CodeCell | undefined): DeclaredParameter[] {
  if (cell === undefined) return [];
  const compiler = loadKernelTypeScript();
  const source = compiler.createSourceFile(
    "parameters.ts",
    joined(cell.source),
    compiler.ScriptTarget.ES2022,
    true,
  );
  const reader = new TypeReader(compiler, source);
  return source.statements.flatMap((statement) =>
    compiler.isVariableStatement(statement) ? reader.parameters(statement) : [],
  );
}

function taggedCell(notebook: Notebook, tag: string, path: string): CodeCell | undefined {
  const cells = notebook.cells.filter((cell) => cell.cell_type === "code" && tagged(cell, tag));
  if (cells.length > 1)
    throw new DataError(`${path}: at most one cell may be tagged "${tag}", got ${cells.length}`);
  return cells[0] as CodeCell | undefined;
}

/** Infers parameter types from their declarations without running the cell. */
class TypeReader {
  readonly #ts: typeof ts;
  readonly #source: ts.SourceFile;

  constructor(compiler: typeof ts, source: ts.SourceFile) {
    this.#ts = compiler;
    this.#source = source;
  }

  parameters(statement: ts.VariableStatement): DeclaredParameter[] {
    const constant = (statement.declarationList.flags & this.#ts.NodeFlags.Const) !== 0;
    return statement.declarationList.declarations.flatMap((declaration) => {
      const { name, type, initializer } = declaration;
      if (!this.#ts.isIdentifier(name)) return [];
      const kind = type !== undefined ? this.#ofType(type) : this.#ofValue(initializer);
      const text = initializer?.getText(this.#source) ?? "undefined";
      return [{ name: name.text, type: kind, default: text, constant, meaning: this.#comment(declaration) }];
    });
  }

  #comment(declaration: ts.VariableDeclaration): string {
    const rest = this.#source.text.slice(declaration.end).split("\n", 1)[0] ?? "";
    return /\/\/\s*(.*)$/.exec(rest)?.[1]?.trim() ?? "";
  }

  #ofType(type: ts.TypeNode): ParameterKind {
    const { SyntaxKind } = this.#ts;
    if (type.kind === SyntaxKind.NumberKeyword) return { kind: "number" };
    if (type.kind === SyntaxKind.StringKeyword) return { kind: "text" };
    if (type.kind === SyntaxKind.BooleanKeyword) return { kind: "boolean" };
    if (this.#ts.isArrayTypeNode(type)) return { kind: "list", of: this.#ofType(type.elementType) };
    if (this.#ts.isTypeOperatorNode(type)) return this.#ofType(type.type); // readonly T[]
    if (this.#ts.isUnionTypeNode(type)) return this.#ofUnion(type);
    const dimension = QUANTITY_TYPES[type.getText(this.#source)];
    return dimension === undefined ? { kind: "any" } : { kind: "quantity", dimension };
  }

  #ofUnion(type: ts.UnionTypeNode): ParameterKind {
    const choices = type.types.map((member) =>
      this.#ts.isLiteralTypeNode(member) && this.#ts.isStringLiteral(member.literal)
        ? member.literal.text
        : undefined,
    );
    const texts = choices.filter((choice): choice is string => choice !== undefined);
    return texts.length === choices.length ? { kind: "choice", choices: texts } : { kind: "any" };
  }

  #ofValue(value: ts.Expression | undefined): ParameterKind {
    const compiler = this.#ts;
    if (value === undefined) return { kind: "any" };
    if (compiler.isAsExpression(value)) return this.#ofType(value.type);
    if (compiler.isNumericLiteral(value)) return { kind: "number" };
    if (compiler.isPrefixUnaryExpression(value) && compiler.isNumericLiteral(value.operand))
      return { kind: "number" };
    if (compiler.isStringLiteralLike(value)) return { kind: "text" };
    if (value.kind === compiler.SyntaxKind.TrueKeyword || value.kind === compiler.SyntaxKind.FalseKeyword)
      return { kind: "boolean" };
    if (compiler.isArrayLiteralExpression(value))
      return { kind: "list", of: this.#ofElements(value.elements) };
    if (compiler.isCallExpression(value)) return this.#ofCall(value);
    return { kind: "any" };
  }

  #ofElements(elements: readonly ts.Expression[]): ParameterKind {
    const kinds = elements.map((element) => this.#ofValue(element));
    const first = kinds[0];
    const same = kinds.every((kind) => JSON.stringify(kind) === JSON.stringify(first));
    return first !== undefined && same ? first : { kind: "any" };
  }

  #ofCall(call: ts.CallExpression): ParameterKind {
    const [name = "", method] = call.expression.getText(this.#source).split(".");
    const dimension = Object.hasOwn(QUANTITY_CALLS, name) ? QUANTITY_CALLS[name] : undefined;
    const grid = method === "logspace" || method === "linspace";
    if (dimension === undefined)
      return name === "logspace" || name === "linspace"
        ? { kind: "list", of: { kind: "number" } }
        : { kind: "any" };
    const quantity: ParameterKind = { kind: "quantity", dimension };
    return grid ? { kind: "list", of: quantity } : method === undefined ? quantity : { kind: "any" };
  }
}

/** A notebook with injected parameters, and the parsed values. Quantities are in SI units. */
export interface ParameterisedNotebook {
  readonly notebook: Notebook;
  readonly values: Readonly<Record<string, ParameterValue>>;
}

/**
 * Adds or replaces the injected-parameters cell. If no values are given, any existing one is removed.
 *
 * @param given values by name; strings are parsed according to the declared type, such as `"7"` for a number,
 *   `"5 ms"` for a time, or JSON for a list
 * @throws UsageError for an unknown name or a `const` parameter
 * @throws DomainError for a value of the wrong type
 */
export function injectParameters(
  notebook: Notebook,
  given: Readonly<Record<string, ParameterValue>>,
  path: string,
): ParameterisedNotebook {
  const declaring = taggedCell(notebook, PARAMETERS_TAG, path);
  // Reading the declarations loads the compiler.
  const declared = Object.keys(given).length === 0 ? [] : declaredIn(declaring);
  const values: Record<string, ParameterValue> = {};
  const lines: string[] = [];
  for (const [name, value] of Object.entries(given)) {
    const parameter = declared.find((p) => p.name === name);
    if (parameter === undefined) {
      if (declaring === undefined)
        throw new UsageError(
          `${path}: cannot set parameter ${name}, because no cell is tagged "${PARAMETERS_TAG}"`,
        );
      if (isSetInCode(notebook, name))
        throw new UsageError(
          `${path}: ${name} is not a parameter, so edit it in a copy of the notebook (parameters: ${declared.map((p) => p.name).join(", ")})`,
        );
      const known = declared.filter((p) => !p.constant).map((p) => p.name);
      throw unknownName(path, "parameter", name, known);
    }
    if (parameter.constant)
      throw new UsageError(
        `${path}: parameter ${name} is declared with const; declare it with let to set it`,
      );
    const read = readValue(`${path}: parameter ${name}`, value, parameter.type, parameter);
    values[name] = read;
    lines.push(`${name} = ${assignable(name, read, parameter.type)};`);
  }
  const cells = notebook.cells.filter((cell) => !tagged(cell, INJECTED_TAG));
  if (lines.length > 0) {
    const at = cells.findIndex((cell) => cell.cell_type === "code" && tagged(cell, PARAMETERS_TAG));
    cells.splice(at + 1, 0, injectedCell(lines, cells));
  }
  return { notebook: { ...notebook, cells }, values };
}

/** Whether a cell gives this name a value, as a constant or in an object. */
const isSetInCode = ({ cells }: Notebook, name: string): boolean =>
  cells
    .flatMap(({ cell_type, source }) =>
      cell_type === "code" ? [...joined(source).matchAll(/const (\w+) =|(\w+):/g)] : [],
    )
    .some(([, constant, key]) => (constant ?? key) === name);

/**
 * Removes the injected cell from an executed notebook and renumbers the later execution counts.
 *
 * @returns the same notebook if it has no injected cell
 */
export function withoutInjected(notebook: Notebook): Notebook {
  const at = notebook.cells.findIndex((cell) => tagged(cell, INJECTED_TAG));
  if (at < 0) return notebook;
  const cells = notebook.cells.flatMap((cell, i) =>
    i === at ? [] : i < at ? [cell] : [decrementCount(cell)],
  );
  return { ...notebook, cells };
}

function decrementCount(cell: Cell): Cell {
  if (cell.cell_type !== "code" || cell.execution_count === null) return cell;
  const execution_count = cell.execution_count - 1;
  const outputs = cell.outputs.map((output) =>
    output.output_type === "execute_result" ? { ...output, execution_count } : output,
  );
  return { ...cell, execution_count, outputs };
}

function injectedCell(lines: readonly string[], cells: readonly Cell[]): CodeCell {
  let id = INJECTED_TAG;
  for (let i = 2; cells.some((cell) => cell.id === id); i++) id = `${INJECTED_TAG}-${i}`;
  return {
    cell_type: "code",
    id,
    metadata: { tags: [INJECTED_TAG] },
    source: ["// The parameters of this run.", ...lines].join("\n"),
    execution_count: null,
    outputs: [],
  };
}

/** Formats a value as TypeScript source. Quantities need a cast, because they are branded numbers. */
function assignable(name: string, value: ParameterValue, type: ParameterKind): string {
  const text = JSON.stringify(value);
  const branded = (kind: ParameterKind): boolean =>
    kind.kind === "quantity" || (kind.kind === "list" && branded(kind.of));
  return branded(type) ? `${text} as typeof ${name}` : text;
}

/** Parses and validates a value according to the parameter's declared type and its comment. */
function readValue(
  where: string,
  value: ParameterValue,
  type: ParameterKind,
  declared: DeclaredParameter,
): ParameterValue {
  const reject = (rule: string): never => {
    throw new DomainError(`${where} must be ${rule}, got ${show(value)}`);
  };
  switch (type.kind) {
    case "number": {
      const number =
        typeof value === "string" ? (readNumber(value) ?? readWithUnit(where, value, declared)) : value;
      return typeof number === "number" && Number.isFinite(number) ? number : reject("a finite number");
    }
    case "boolean": {
      const flag = value === "true" ? true : value === "false" ? false : value;
      return typeof flag === "boolean" ? flag : reject("true or false");
    }
    case "text":
      return typeof value === "string" ? value : reject("a string");
    case "choice":
      return typeof value === "string" && type.choices.includes(value)
        ? value
        : reject(`one of ${type.choices.join(", ")}`);
    case "quantity":
      if (typeof value !== "string" && typeof value !== "number")
        return reject(`a number in ${SI_UNIT[type.dimension]} or a string with a unit`);
      return parseQuantity(where, value, type.dimension);
    case "list": {
      const list = typeof value === "string" ? (readItems(value) ?? readJson(value)) : value;
      return Array.isArray(list)
        ? list.map((item: ParameterValue, i) => readValue(`${where}[${i}]`, item, type.of, declared))
        : reject("a list such as [3, 5] or 3,5");
    }
    case "any":
      return typeof value === "string" ? readAny(value) : value;
  }
}

function readNumber(text: string): number | undefined {
  return /^\s*[+-]?(?:\d[\d_]*\.?\d*|\.\d+)(?:[eE][+-]?\d+)?\s*$/.test(text)
    ? Number(text.replaceAll("_", ""))
    : undefined;
}

/** The words with which a comment says that a plain number is in a base unit. */
const COMMENTED_UNITS: readonly (readonly [RegExp, Dimension])[] = [
  [/\bbit\/s\b|\bbits per second\b/, "bandwidth"],
  [/(?<!bytes|bits|B|bit) per second\b/, "rate"],
  [/(?:^|\bin )seconds\b/, "time"],
  [/(?:^|\bin )bytes\b/, "size"],
];

/**
 * Reads a number with a unit or a multiple, such as `5 ms`, `2k`, or `45%`. A unit needs a comment that names the base unit,
 * because a plain number could be in any unit.
 */
function readWithUnit(
  where: string,
  text: string,
  { meaning: comment, default: usual }: DeclaredParameter,
): number | undefined {
  if (/^[\d.]+(?:,[\d.]+)+$/.test(text))
    throw new DomainError(
      `${where} must be one number, got ${show(text)}; to run several, list them in a file and pass -p sets.csv`,
    );
  // A default such as 50 may itself be a percentage.
  if (/\d\s*%\s*$/.test(text) && /^\[?0\.\d/.test(usual) && !/percent|%/.test(comment))
    return parseQuantity(where, text, "one");
  if (!/^\s*[+-]?[\d_.]+\s*[a-zµμ/%][a-z/]*\s*$/i.test(text)) return undefined;
  const dimension = COMMENTED_UNITS.find(([words]) => words.test(comment))?.[1];
  if (dimension !== undefined) return parseQuantity(where, text, dimension);
  if (/\d\s*[kKM]\s*$/.test(text)) return parseQuantity(where, text, "one");
  throw new DomainError(
    `${where} must be a number without a unit${comment && ` (${comment})`}, got ${show(text)}`,
  );
}

/** Splits a list that has no brackets, such as `3,5` or `Frankfurt, London`. */
const readItems = (text: string): string[] | undefined =>
  /[[\]]/.test(text) || text.trim() === "" ? undefined : text.split(",").map((item) => item.trim());

function readJson(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}

/**
 * Parses a value of unknown type as a number, a boolean, or a JSON list, and otherwise keeps it as a string.
 */
function readAny(text: string): ParameterValue {
  const number = readNumber(text);
  if (number !== undefined) return number;
  if (text === "true" || text === "false") return text === "true";
  const list = text.trimStart().startsWith("[") ? readJson(text) : undefined;
  return Array.isArray(list) ? (list as ParameterValue[]) : text;
}
