/**
 * Adds advice to a cell's compiler errors: a missing import, a forgotten `await`, or the equivalent of a Python
 * habit. The rules read the codes of the errors, the syntax tree, and the types, but never a message.
 */

import { builtinModules } from "node:module";
import type ts from "typescript";
import { nearest } from "../../core/errors.ts";
import { synonym } from "../../core/name-hints.ts";
import { LATENCY_NAMES, metricNames } from "../../measure/metrics/metrics.ts";
import { callIn } from "./example-call.ts";
import {
  ALGEBRA,
  FAULTS_ARGUMENT,
  filledIn,
  GLOBALS,
  habitIn,
  LIBRARIES,
  MEMBERS,
  METHODS,
  OWN_COLUMN,
  OWN_ROWS,
  PLOT_ARGUMENTS,
  packageAdvice,
  plainWord,
  RUN_A_STUDY,
  SYNTAX,
} from "./habits.ts";
import { isRelative } from "./imported-files.ts";
import { type CheckedCell, loadKernelTypeScript } from "./typescript.ts";

type Diagnostic = import("tslab/dist/converter.js").Diagnostic;

/** Questions to the compiler. Each replaces its current program. */
export interface Lookups {
  /** Returns the completions between two pieces of code. */
  namesBetween(before: string, after: string): readonly string[];
  /** Returns the documentation of the name at an offset in the cell. */
  documentationAt(offset: number): ts.QuickInfo | undefined;
}

/** TypeScript's error codes. */
const CODES = {
  name: [2304, 2552, 2686],
  export: [2305, 2724],
  module: [2307],
  noDefault: [1192],
  member: [2339, 2551],
  notCallable: [2349, 6234],
  argument: [2322, 2345, 2353, 2554, 2555, 2559, 2560, 2769],
  argumentCount: 2554,
};
/** The cell is rarely wrong in more ways than this. Later errors tend to follow from the first ones. */
const MAX_HINTS = 3;
/** The methods of a result whose values have the members that users look for on the result itself. */
const STEPS = ["table", "plot", "records"];
const SELECTION =
  "Use ROWS.map((row) => row.estimate) for a column, and filter for rows. Object.keys(ROWS[0]) lists the columns.";

/** Finds the advice for one cell. */
export class CellHints {
  readonly #ts: typeof ts = loadKernelTypeScript();
  readonly #cell: CheckedCell;
  readonly #lookups: Lookups;
  readonly #imports = new Set<string>();

  constructor(cell: CheckedCell, lookups: Lookups) {
    this.#cell = cell;
    this.#lookups = lookups;
  }

  /** Returns a line of advice for each distinct mistake. */
  forErrors(diagnostics: readonly Diagnostic[]): string[] {
    const { file, start: offset } = this.#cell;
    const lines = file.text.slice(offset).split("\n");
    const own = diagnostics.filter(({ fileName }) => fileName === undefined);
    const foreign = own.flatMap(({ start }) => syntaxAdvice(lines[start.line] ?? "") ?? []);
    // The tree of a cell in another language means little.
    const isForeign = foreign.length > 0 && this.#cell.hasSyntaxErrors;
    const found = isForeign
      ? foreign
      : own.flatMap(
          ({ code, start, end }) =>
            this.#advice(code, this.#nodeAt(start.offset + offset), end.offset + offset) ?? [],
        );
    const imports = [...this.#imports].sort((a, b) => a.localeCompare(b)).join(", ");
    const added = imports === "" ? [] : [`Add: import { ${imports} } from "protolab"`];
    return [...new Set([...added, ...found.map((advice) => filledIn(advice, this.#resultName()))])].slice(
      0,
      MAX_HINTS,
    );
  }

  /** Returns an error for each `result["x"]` or `record.commitLatency`. These compile, but select nothing. */
  emptySelections(): Diagnostic[] {
    const { file, checker, start: prefix } = this.#cell;
    const found: Diagnostic[] = [];
    const visit = (node: ts.Node): void => {
      this.#ts.forEachChild(node, visit);
      const key = this.#ts.isElementAccessExpression(node)
        ? node.argumentExpression
        : this.#ts.isPropertyAccessExpression(node)
          ? node.name
          : undefined;
      if (key === undefined || (this.#isAssignment(node.parent) && node.parent.left === node)) return;
      const name = (key as ts.Identifier).text;
      const isLatency =
        (LATENCY_NAMES as readonly string[]).includes(name) &&
        (this.#ts.isPropertyAccessExpression(node) || this.#ts.isLiteralExpression(key));
      if (!isLatency && !this.#ts.isLiteralExpression(key)) return;
      const owner = (node as ts.ElementAccessExpression).expression;
      const type = checker.getTypeAtLocation(owner);
      const isIndex = has(type, "flatMap") && !Number.isNaN(Number(name));
      const isEmpty = isRecord(type)
        ? isLatency
        : isTabular(type) && !isIndex && this.#ts.isLiteralExpression(key);
      if (!isEmpty || has(type, name)) return;
      const { line, character } = file.getLineAndCharacterOfPosition(key.getStart());
      const start = { offset: key.getStart() - prefix, line: line - 1, character };
      const messageText = `Property '${name}' does not exist on '${shortText(owner)}'.`;
      found.push({ start, end: start, messageText, category: 1, code: CODES.member[0] });
    };
    visit(file);
    return found;
  }

  #nodeAt(position: number, within: ts.Node = this.#cell.file): ts.Node {
    const child = this.#ts.forEachChild(within, (one) =>
      one.getStart() <= position && position < one.end ? one : undefined,
    );
    return child === undefined ? within : this.#nodeAt(position, child);
  }

  #isAssignment(node: ts.Node): node is ts.BinaryExpression {
    return this.#ts.isBinaryExpression(node) && node.operatorToken.kind === this.#ts.SyntaxKind.EqualsToken;
  }

  #advice(code: number, node: ts.Node, end: number): string | undefined {
    const { parent } = node;
    if (parent === undefined) return undefined;
    const name = (node as Partial<ts.Identifier>).text ?? "";
    // An error about overloads spans the whole call, which may be the last of a chain.
    const spans = (one: ts.Node): one is ts.CallExpression =>
      code !== CODES.argumentCount &&
      this.#ts.isCallExpression(one) &&
      one.end === end &&
      one.getStart() === node.getStart();
    const call = this.#ts.findAncestor(node, spans) ?? this.#callAt(node);
    const keywords =
      call?.arguments.filter((one): one is ts.BinaryExpression => this.#isAssignment(one)) ?? [];
    if (keywords.some(({ left }) => left === node)) {
      const pairs = keywords.map(({ left, right }) => `${left.getText()}: ${right.getText()}`);
      return `Pass named arguments as one object: { ${pairs.join(", ")} }`;
    }
    if (CODES.noDefault.includes(code)) return `Import it as: import * as ${name} from …`;
    if (CODES.module.includes(code)) return isRelative(name) ? undefined : packageAdvice(name, true);
    if (CODES.name.includes(code)) return this.#unknownName(name, node, code === CODES.name[1]);
    const source = this.#ts.findAncestor(node, this.#ts.isImportDeclaration)?.moduleSpecifier.getText();
    if (CODES.export.includes(code))
      return source?.slice(1, -1) === "protolab" ? this.#equivalent(name) : undefined;
    const isAccess =
      this.#ts.isPropertyAccessExpression(parent) || this.#ts.isElementAccessExpression(parent);
    if (CODES.member.includes(code) && isAccess)
      return this.#unknownMember(name, parent.expression, code === CODES.member[1]);
    if (CODES.notCallable.includes(code) && isAccess)
      return `${name} is not a method, so omit the parentheses.`;
    // An error starts at its expression's first token, so try every expression that starts there.
    for (let at = node; at.getStart() === node.getStart() && !this.#ts.isSourceFile(at); at = at.parent) {
      const type = this.#cell.checker.getTypeAtLocation(at);
      if (has(type, "then") && !this.#ts.isAwaitExpression(at.parent)) return awaitAdvice(at);
      if (this.#ts.isArrayLiteralExpression(at) && this.#ts.isElementAccessExpression(at.parent))
        return this.#about(at.parent.expression, SELECTION);
    }
    if (!CODES.argument.includes(code) || call === undefined) return undefined;
    if (/^faults?$/.test(name) && has(this.#cell.checker.getTypeAtLocation(call), "settingTypes"))
      return FAULTS_ARGUMENT;
    const advice = this.#unknownOptions(parent);
    return call.expression.getText() === "plot" && call.arguments.length > 0
      ? (advice?.replaceAll("RESULT.plot(", () => `plot(${shortText(call.arguments[0])}, `) ??
          this.#plotArgument(call, parent) ??
          this.#usage(call))
      : (advice ?? this.#usage(call));
  }

  /** Returns advice for a call of `plot` with a file's text, with two lists, or with a function in place of a column. */
  #plotArgument({ arguments: [first, second] }: ts.CallExpression, property: ts.Node): string | undefined {
    const typeOf = (node: ts.Node): ts.Type => this.#cell.checker.getTypeAtLocation(node);
    if (typeOf(first).flags & this.#ts.TypeFlags.StringLike) return PLOT_ARGUMENTS.text;
    if (second !== undefined && has(typeOf(second), "flatMap")) return PLOT_ARGUMENTS.list;
    const value = this.#ts.isPropertyAssignment(property) ? property.initializer : undefined;
    return value && this.#ts.isFunctionLike(value) ? PLOT_ARGUMENTS.computed : undefined;
  }

  /** Returns the call that an error concerns. If an argument is one too many, that is the call around it. */
  #callAt(node: ts.Node): ts.CallExpression | undefined {
    const call = this.#ts.findAncestor(node, this.#ts.isCallExpression);
    if (call === undefined || !this.#ts.isCallExpression(call.parent)) return call;
    const known = this.#cell.checker.getResolvedSignature(call.parent)?.parameters.length ?? 0;
    const isExtra = call.getStart() === node.getStart() && call.parent.arguments.indexOf(call) === known;
    return isExtra ? call.parent : call;
  }

  /** @param hasSuggestion whether TypeScript's message already names a similar one */
  #unknownName(name: string, node: ts.Node, hasSuggestion: boolean): string | undefined {
    const { parent } = node;
    const assigns = (one: ts.Node): boolean =>
      this.#ts.isExpressionStatement(one) &&
      this.#isAssignment(one.expression) &&
      one.expression.left.getText() === name;
    if (this.#cell.file.statements.some(assigns) || assigns(parent.parent))
      return `Declare a new variable: const ${name} = …`;
    if (this.#ts.isForOfStatement(parent) && parent.initializer === node)
      return `Declare it: for (const ${name} of …)`;
    if (builtinModules.includes(name) && this.#ts.isPropertyAccessExpression(parent))
      return `Add: import * as ${name} from "node:${name}"`;
    const exported = this.#lookups.namesBetween("import { ", ' } from "protolab"');
    const library = habitIn(LIBRARIES, name);
    if (library !== undefined) {
      const member = this.#ts.isPropertyAccessExpression(parent) && name !== "math" ? parent.name.text : "";
      if (/^(?:lin|log)space$/.test(member))
        return `Use ${member}(from, to, count), after import { ${member} } from "protolab"`;
      return mathAdvice(member) ?? habitIn(GLOBALS, member) ?? habitIn(MEMBERS, member) ?? library;
    }
    // Protolab's `log` and `show` are not the ones that a newcomer means, unless they get settings.
    const habit = mathAdvice(name) ?? (name === "show" ? habitIn(MEMBERS, name) : undefined);
    const hasSettings =
      this.#ts.isCallExpression(parent) && parent.arguments.some(this.#ts.isObjectLiteralExpression);
    if (exported.includes(name) && (habit === undefined || hasSettings)) return void this.#imports.add(name);
    const known = habit ?? this.#equivalent(name);
    if (known !== undefined || hasSuggestion) return known;
    const near = name.length > 4 ? nearest(name, exported) : undefined;
    if (near !== undefined) return `Did you mean ${near}? Add: import { ${near} } from "protolab"`;
    return `Run the cell that declares ${name} first. A cell that does not compile declares nothing.`;
  }

  /** Returns advice for a function that Protolab does not export. */
  #equivalent(name: string): string | undefined {
    const isMethodOf = (type: string): boolean =>
      this.#lookups.namesBetween(`(0 as any as import("protolab").${type}).`, "").includes(name);
    const habit = habitIn(GLOBALS, name) ?? habitIn(MEMBERS, name) ?? habitIn(LIBRARIES, name);
    if (habit !== undefined) return habit;
    const method = METHODS.get(name) ?? name;
    if (method !== name || isMethodOf("Study"))
      return `${method} is a method of a study, as in ${RUN_A_STUDY}.`;
    return isMethodOf("StudyResult")
      ? `Use result.${name}(), after const result = ${RUN_A_STUDY}.`
      : undefined;
  }

  #unknownMember(name: string, owner: ts.Expression, hasSuggestion: boolean): string | undefined {
    const { checker } = this.#cell;
    const type = checker.getTypeAtLocation(owner);
    const text = shortText(owner);
    if (has(type, "then")) return awaitAdvice(owner);
    if (has(type, "settingTypes"))
      return `A scenario only describes a system. Use await study(${text}).run().`;
    if (isRecord(type) && !hasSuggestion)
      return metricNames().includes(name)
        ? `Use ${text}.estimate. To select the metric, use RESULT.records({ metrics: "${name}" }).`
        : `The type of a copied record omits the fixed settings. If ${name} is one, write ${text}["${name}"].`;
    if (has(type, "point", "measures") && !hasSuggestion)
      return `Use RESULT.records(${metricNames().includes(name) ? `{ metrics: "${name}" }` : ""}), whose rows have the settings, estimate, low, and high.`;
    if (has(type, "scenario", "study")) return this.#equivalent(name);
    const algebra = has(type, "latex", "derivative") ? habitIn(ALGEBRA, name) : undefined;
    if (algebra !== undefined) return algebra.replaceAll("MODEL", () => text);
    const returned = (from: ts.Type, method: string): ts.Type | undefined => {
      const symbol = from.getProperty(method);
      return (
        symbol && checker.getTypeOfSymbolAtLocation(symbol, owner).getCallSignatures()[0]?.getReturnType()
      );
    };
    // `to_latex` and `toLatex` both stand for `latex`.
    const spellings = [name, name.replace(/^to_?/, ""), METHODS.get(name) ?? name].map(plainWord);
    const spelledIn = (within: ts.Type | undefined): string | undefined => {
      const member = membersOf(within).find((one) => spellings.includes(plainWord(one)));
      return member && within && returned(within, member) ? `${member}()` : member;
    };
    const habit = habitIn(MEMBERS, name);
    const own = spelledIn(type);
    const isFunction = type.getCallSignatures().length > 0;
    const isData = isTabular(type) || isFunction || has(type, "withLayout") || has(type, "flatMap");
    if (name === "plot" && has(type, "flatMap"))
      return `Use plot(${owner.getText().length > 30 ? "rows" : text}, { x: "…", y: "…" }), after import { plot } from "protolab"`;
    if (name === "save" && has(type, "data", "layout"))
      return `Use await plot(${text}).save("figure.pdf"), after import { plot } from "protolab"`;
    if (name === "save" && isResult(type)) return this.#about(owner, habitIn(MEMBERS, "dump") as string);
    if (name === "save" && has(type, "flatMap") && !isRows(type))
      return this.#about(owner, habitIn(OWN_ROWS, name) as string);
    const isOwnList = has(type, "flatMap") && !isTabular(type);
    if (isOwnList && (habit?.includes("RESULT") || habitIn(OWN_ROWS, name)))
      return this.#about(owner, habitIn(OWN_ROWS, name) ?? OWN_COLUMN);
    if (has(type, "withLayout") && habit?.includes("RESULT.plot({"))
      return `${habit} plot(rows, { … }) has the same options.`;
    if (isData && habit !== undefined) return this.#about(owner, habit);
    if (own !== undefined) return `Use ${text}.${own}.`;
    const outcome = has(type, "sweep") ? checker.getAwaitedType(returned(type, "run") ?? type) : undefined;
    if (outcome && (habit ?? spelledIn(outcome)))
      return `Run the study first: const result = await ${text}.run()`;
    const step = STEPS.find((one) => spelledIn(returned(type, one)) !== undefined);
    if (step !== undefined) return `Use ${text}.${step}().${spelledIn(returned(type, step))}.`;
    if (hasSuggestion) return undefined;
    if (isFunction && !has(type, "latex", "derivative"))
      return `${text} is a function, so call it first: ${text}(…).${name}`;
    if (isTabular(type) && STEPS.includes(name)) return `Use the result itself: RESULT.${name}().`;
    const use = owner.parent.parent;
    const isCalled = this.#ts.isCallExpression(use) && use.expression === owner.parent;
    if (isTabular(type) && !isCalled) return isRows(type) ? SELECTION : this.#about(owner, SELECTION);
    const isPlain = type.getNumberIndexType() !== undefined || has(type, "toFixed");
    const members = isPlain ? [] : membersOf(type);
    return members.length === 0 ? undefined : `${text} has: ${members.join(", ")}`;
  }

  /** Fills in advice with the user's own expression, in the role that its type has. */
  #about(owner: ts.Expression, advice: string): string {
    const type = this.#cell.checker.getTypeAtLocation(owner);
    const text = shortText(owner);
    if (isResult(type))
      return filledIn(has(type, "records") ? advice : advice.replaceAll("ROWS", "RESULT.rows"), text);
    const role = has(type, "withLayout")
      ? "CHART"
      : has(type, "cells")
        ? "RESULT.table()"
        : has(type, "flatMap")
          ? "ROWS"
          : undefined;
    return role === undefined ? advice : advice.replaceAll(role, () => text);
  }

  /** Returns the name of a variable that holds a study's result, if there is one. */
  #resultName(): string | undefined {
    const { checker, file } = this.#cell;
    return checker
      .getSymbolsInScope(file, this.#ts.SymbolFlags.BlockScopedVariable)
      .find((one) => has(checker.getTypeOfSymbolAtLocation(one, file), "records", "toCommand"))?.name;
  }

  /** Returns advice for every option that a call does not have, although TypeScript reports only the first. */
  #unknownOptions(property: ts.Node): string | undefined {
    if (!this.#ts.isPropertyAssignment(property)) return undefined;
    const wanted = this.#cell.checker.getContextualType(property.parent);
    const known = [...new Set((wanted?.isUnion() ? wanted.types : [wanted]).flatMap(membersOf))];
    const given = property.parent.properties.flatMap(
      ({ name }) => (name as ts.Identifier | undefined)?.text ?? [],
    );
    if (known.length === 0 || known.includes((property.name as ts.Identifier).text)) return undefined;
    const each = given
      .filter((name) => !known.includes(name))
      .map((name) => {
        // A short list is more helpful than a doubtful guess.
        const near =
          synonym(name, known) ??
          known.find((one) => one === `${name}s`) ??
          (name.length > 4 && known.length > 12 ? nearest(name, known) : undefined);
        const habit = known.includes("xLabel") ? habitIn(MEMBERS, name) : undefined;
        return (
          habit ?? (near === undefined ? `The options are: ${known.join(", ")}` : `Did you mean ${near}?`)
        );
      });
    return [...new Set(each)].join(" ");
  }

  /** Returns the call in the documented example of a called function, or else its first paragraph. */
  #usage({ expression }: ts.CallExpression): string | undefined {
    const { tags, documentation } =
      this.#lookups.documentationAt(expression.end - 1 - this.#cell.start) ?? {};
    const example = this.#ts.displayPartsToString(tags?.find(({ name }) => name === "example")?.text);
    const call = callIn(example, expression.getLastToken()?.getText() ?? expression.getText());
    if (call !== undefined) return `Example: ${call}`;
    return this.#ts.displayPartsToString(documentation).split("\n\n")[0].replace(/\s+/g, " ") || undefined;
  }
}

/** Returns advice for a line of Python or IPython. */
function syntaxAdvice(line: string): string | undefined {
  const code = line
    .replace(/(["'`]).*?\1/g, '""')
    .replace(/\/\/.*/, "")
    .trim();
  const imported = /^(?:from|import) (?!protolab)(\w+)/.exec(code)?.[1] ?? "";
  return habitIn(LIBRARIES, imported) ?? SYNTAX.find(([pattern]) => pattern.test(code))?.[1];
}

function mathAdvice(name: string): string | undefined {
  const member = Object.getOwnPropertyNames(Math).find(
    (one) => one === name || (name.length > 1 && one === name.toUpperCase()),
  );
  return member && `Use Math.${member}.`;
}

const awaitAdvice = (promise: ts.Node): string =>
  `That is a promise, so add await: (await ${shortText(promise)})`;

const has = (type: ts.Type | undefined, ...names: readonly string[]): boolean =>
  names.every((name) => type?.getProperty(name) !== undefined);

const isRecord = (type: ts.Type | undefined): boolean => has(type, "estimate", "isBelow");
const isRows = (type: ts.Type): boolean => has(type.getNumberIndexType(), "point", "measures");
const isResult = (type: ts.Type): boolean => has(type, "rows", "toCommand");

/** Returns true for the types that users mistake for a data frame: a result, its table, rows, and records. */
const isTabular = (type: ts.Type): boolean =>
  isResult(type) || has(type, "cells", "latex") || isRecord(type.getNumberIndexType()) || isRows(type);

/** Returns the names of a type's public members. */
function membersOf(type: ts.Type | undefined): string[] {
  const { getCombinedModifierFlags, ModifierFlags } = loadKernelTypeScript();
  const isHidden = ({ name, valueDeclaration: declared }: ts.Symbol): boolean =>
    /^(?:__|#)/.test(name) ||
    (declared !== undefined &&
      (getCombinedModifierFlags(declared) & ModifierFlags.NonPublicAccessibilityModifier) !== 0);
  return (type?.getProperties() ?? []).filter((member) => !isHidden(member)).map(({ name }) => name);
}

/** Returns an expression's text, or an ellipsis if it is too long to quote. */
const shortText = (node: ts.Node): string => (/^.{1,50}$/.test(node.getText()) ? node.getText() : "…");
