/** Builds a model from a line of equations, such as `commitLatency = rtt + (nodes - 1) * payload / bandwidth`. */

import { DomainError, show, unknownName } from "../core/errors.ts";
import { LABELED_NAME } from "../core/label-text.ts";
import { HOW_TO_LIFT, LIMITS } from "../core/limits.ts";
import type { Dimension } from "../core/units.ts";
import { identifiersOf, marksOf, partsOfName } from "./defined-names.ts";
import { DIMENSIONLESS, readDimension, unitText } from "./dimension.ts";
import { type Kind, kindOf, type Scope } from "./dimension-check.ts";
import { expanded, paperLatex, readCondition, readEquation } from "./equation.ts";
import { BUILT_IN, CONSTANTS, type Expression, partsOf, symbolsOf } from "./expression.ts";
import { FIELD, settingSymbol, texOfName } from "./field-symbols.ts";
import { amountIn, replaceLiterals } from "./literals.ts";
import { defineModel } from "./model.ts";
import { LITERAL } from "./model-point.ts";
import type { AnyModel, ModelFunction, NumberInput, Quantity, SymbolRow } from "./model-types.ts";
import { STATISTICS } from "./setting-statistics.ts";
import { approximatedIn, commentsOf, definitionIn, spelled, statementsOf } from "./statement-list.ts";

// biome-ignore lint/suspicious/noTsIgnore: the error occurs only in a project that has not installed mathjs
/** @ts-ignore The declaration keeps this comment, so that mathjs stays optional. */
type MathNode = import("mathjs").MathNode;

/** The names that equations can use. */
export interface Vocabulary {
  /** The dimension of each setting. */
  readonly settings: Readonly<Record<string, Dimension>>;
  /** Returns the metric that a name such as `commitLatency.p99` refers to, if any. `isOwn` marks a user's metric, and `isBare` one of unknown unit. */
  metric(name: string):
    | {
        readonly reference: string;
        readonly dimension: Dimension;
        readonly isOwn?: boolean;
        readonly isBare?: boolean;
      }
    | undefined;
  /** Returns the metric of a name that predicts none, but whose value a result shows all the same. */
  unjudged?(name: string): string | undefined;
  /** Returns the function of a name and a number of arguments, or throws a DomainError that lists the known ones. */
  functionNamed(where: string, name: string, count: number): ModelFunction;
  /** Returns one more way to make an unknown name known, for an error message. */
  advice?(name: string): string;
  /** Returns the meaning of a setting or a metric that has no usual symbol. */
  meaningOf?(name: string): string | undefined;
  /** True if equations without a metric are accepted. Their last quantity is then the output. */
  readonly needsNoMetric?: boolean;
  /** The LaTeX and the meaning of any name, in place of the usual ones. */
  readonly notation?: Readonly<Record<string, { readonly tex?: string; readonly meaning?: string }>>;
}

export interface EquationModel extends AnyModel {
  /** The equations as the user wrote them. */
  readonly text: string;
  /** The outputs that `Vocabulary.unjudged` names, by metric. */
  readonly unjudged: Readonly<Record<string, string>>;
  /** The inputs to fit. Their defaults are starting values. */
  readonly unknowns: readonly string[];
  /**
   * Returns a quantity as one mathjs expression over the settings, for further algebra. Its numbers are in SI units,
   * so a size in bytes over a bandwidth in bit/s has a factor of 8.
   *
   * @param name the quantity, which defaults to the last metric
   */
  toMathjs(name?: string): MathNode;
}

/** Matches a name with a label or a statistic, such as `clientLatency(Tokyo)` or `commitLatency.p99`. */
const QUALIFIED = new RegExp(String.raw`${LABELED_NAME}|(?<![\w.])[A-Za-z]\w*(?:\.\w+)+`, "g");

/** Whether a text is an equation, and not the name or the path of a model. */
export const isEquation = (text: string): boolean => /[=≈]/.test(text);

/** Returns the error for equations that a study cannot compare with anything. */
export const withoutMetric = (text: string): DomainError =>
  new DomainError(`model: ${show(text)} must predict a metric, as in "commitLatency = rtt + fsync"`);

const definedBy = (statement: string): string => definitionIn(statement)?.name ?? "";

/** Collects the parts of a model definition, one statement at a time. */
class Statements {
  readonly inputs: Record<string, NumberInput> = {};
  readonly between: Record<string, Quantity> = {};
  readonly outputs: Record<string, Quantity> = {};
  readonly functions: Record<string, ModelFunction> = {};
  readonly predicts: Record<string, string> = {};
  readonly unjudged: Record<string, string> = {};
  /** The right-hand side of each equation, by the name that it defines. */
  readonly rights: Record<string, string> = {};
  readonly stable: string[] = [];
  readonly unknowns: string[] = [];
  /** The inputs that stand for numbers with a unit. */
  readonly literals: string[] = [];
  /** The LaTeX of each equation's right-hand side. */
  readonly typeset: Record<string, string> = {};
  /** The LaTeX of the conditions, by the equation that precedes them. */
  readonly conditions: Record<string, string[]> = {};
  private readonly vocabulary: Vocabulary;
  /** False if the user converts between bits and bytes. */
  private readonly convertsBits: boolean;
  private readonly comments: Readonly<Record<string, string>>;
  private readonly pending: string[];
  /** The identifier of each name that the statements define. */
  private readonly targets: ReadonlyMap<string, string>;
  /** The name whose equation gives each metric. */
  private readonly sources = new Map<string, string>();
  /** The identifiers whose definitions are being read. */
  private readonly open: string[] = [];
  /** What to compute in place of each literal whose unit has an exponent. */
  private readonly powers: Record<string, string> = {};
  /** The LaTeX of the names that the user defines. The usual symbol of a setting gives way to them. */
  private readonly ownTex: readonly string[];

  constructor(
    vocabulary: Vocabulary,
    statements: readonly string[],
    comments: Readonly<Record<string, string>>,
  ) {
    this.comments = comments;
    this.vocabulary = vocabulary;
    this.convertsBits = !statements.join().includes("bitsPerByte");
    this.pending = [...statements];
    this.targets = identifiersOf(statements.map(definedBy), (name) =>
      Object.hasOwn(vocabulary.settings, name),
    );
    this.ownTex = [
      ...statements.map((one) => texOfName(definedBy(one))),
      ...Object.values(vocabulary.notation ?? {}).flatMap(({ tex }) => tex ?? []),
    ];
    while (this.pending.length > 0) this.add(this.pending.splice(0, 1)[0]);
  }

  /** Returns the identifier of a name as the statements spell it. */
  targetOf(name: string): string {
    return this.targets.get(name) ?? name;
  }

  symbolOf(name: string): Quantity | undefined {
    return [this.inputs, this.between, this.outputs].find((table) => Object.hasOwn(table, name))?.[name];
  }

  /** Returns the LaTeX and the meaning of a name. The user's notation wins, then the field's, then the fallback. */
  private described(name: string, meaning: string, fallback?: string): Pick<Quantity, "tex" | "meaning"> {
    const parts = partsOfName(name);
    const { stem } = parts;
    const marks = marksOf(parts);
    const field =
      fallback !== undefined && Object.hasOwn(FIELD, stem) ? FIELD[stem as keyof typeof FIELD] : undefined;
    // Whichever resource it means, a utilization has the same letter.
    const usual = field?.[1] ?? (stem === "utilization" ? FIELD[stem][1] : fallback);
    const tex = usual === undefined || this.ownTex.includes(usual) ? texOfName(stem) : usual;
    return {
      tex: marks === "" ? tex : `${tex}^{${marks}}`,
      meaning: this.comments[name] || (marks === "" && field?.[3]) || meaning,
      ...this.vocabulary.notation?.[name],
    };
  }

  private add(statement: string): void {
    const where = `model: ${show(statement)}`;
    const operators = statement.split(/[-+*/^()]/).length - 1;
    if (operators > LIMITS.statementOperators)
      throw new DomainError(
        `${where} must have <= ${LIMITS.statementOperators} operators and parentheses, got ${operators}`,
      );
    const { name, right = "" } = definitionIn(statement) ?? {};
    if (name === undefined) this.addCondition(where, this.withPlainNames(where, statement));
    else if (this.symbolOf(this.targetOf(name)) !== undefined)
      throw new DomainError(`${where} must define a new name, but ${name} is already in use`);
    else if (right.startsWith("?")) this.addUnknown(where, name, right.slice(1).trim());
    else this.addEquation(where, name, this.withPlainNames(where, right));
  }

  private addCondition(where: string, text: string): void {
    this.declare(where, readCondition("model", text).expression);
    this.stable.push(this.computed(text));
    const last = Object.keys(this.typeset).at(-1) ?? "";
    this.conditions[last] = [...(this.conditions[last] ?? []), this.latexOf(text)];
  }

  private addUnknown(where: string, name: string, unit: string): void {
    const start = amountIn(`1 ${unit}`.trim());
    if (start === undefined) throw new DomainError(`${where} must end in a unit, such as "${name} = ? ms"`);
    this.inputs[name] = { ...start, ...this.described(name, "fitted constant") };
    this.unknowns.push(name);
  }

  private addEquation(where: string, name: string, right: string): void {
    const target = this.targetOf(name);
    this.open.push(target);
    this.declare(where, readEquation("model", `${target} = ${right}`).expression);
    this.open.pop();
    const plain = this.computed(right);
    const { expression } = readEquation("model", `${target} = ${plain}`);
    const kind = kindOf(expression, this.scopeOf(where, expression));
    const found = unitText(typeof kind === "string" ? DIMENSIONLESS : kind);
    const isInBits =
      this.convertsBits && found === "B/s" && this.vocabulary.metric(name)?.dimension === "bandwidth";
    const [converted, unit] = isInBits ? [`(${plain}) * bitsPerByte`, "bit/s"] : [plain, found];
    const metric = this.metricOf(where, name, kind === "zero" ? undefined : unit);
    this.typeset[target] = this.latexOf(right);
    (metric ? this.outputs : this.between)[target] = {
      ...this.described(
        name,
        metric ? (this.vocabulary.meaningOf?.(name) ?? name) : "",
        metric && texOfName(partsOfName(name).stem),
      ),
      dimension: metric?.dimension ?? unit,
    };
    if (metric) this.predicts[metric.reference] = target;
    const shown = metric ? undefined : this.vocabulary.unjudged?.(name);
    if (!metric && shown === undefined && name.includes("(") && !this.vocabulary.needsNoMetric)
      throw new DomainError(`${where} must define a plain name or a metric, got ${name}`);
    if (shown !== undefined) this.unjudged[shown] = target;
    this.claim(where, name, metric?.reference ?? shown);
    this.rights[target] = converted;
  }

  /** Rejects a second equation for a metric that has several names, such as `p99` and `commitLatency.p99`. */
  private claim(where: string, name: string, metric: string | undefined): void {
    if (metric === undefined) return;
    const other = this.sources.get(metric);
    if (other !== undefined)
      throw new DomainError(
        `${where} must define a new metric, but ${other} and ${name} both mean ${metric}; rename or remove one`,
      );
    this.sources.set(metric, name);
  }

  /** Returns the metric that a statement predicts. A value in another unit may borrow the name of a user's metric. */
  private metricOf(where: string, name: string, unit: string | undefined): ReturnType<Vocabulary["metric"]> {
    const metric = this.vocabulary.metric(name);
    const wanted = metric && unitText(readDimension(where, metric.dimension));
    if (wanted === undefined || unit === undefined || wanted === unit) return metric;
    const isRead =
      this.open.length > 0 ||
      this.pending.some((one) =>
        definitionIn(one)
          ?.right.split(/[^\w.]+/)
          .includes(name),
      );
    if (metric?.isOwn && isRead) return undefined;
    if (metric?.isBare) return { ...metric, dimension: unit as Dimension };
    const advice = metric?.isOwn ? `; processes can state a unit in the name, as in "${name} [s]"` : "";
    throw new DomainError(`${where} has the unit ${unit}, but ${name} has the unit ${wanted}${advice}`);
  }

  private scopeOf(where: string, expression: Expression): Scope {
    const kind = (dimension: string): Kind => readDimension(where, dimension as Quantity["dimension"]);
    const symbols = [...symbolsOf(expression)].map(
      (name) => [name, this.symbolOf(name) as Quantity] as const,
    );
    const functions = Object.entries(this.functions);
    return {
      where,
      symbols: new Map(symbols.map(([name, { dimension }]) => [name, kind(dimension)])),
      functions: new Map(
        functions.map(([name, one]) => [
          name,
          { arguments: one.arguments.map(kind), result: kind(one.result) },
        ]),
      ),
    };
  }

  private latexOf(text: string): string {
    const notation = {
      symbol: (name: string) => this.symbolOf(name)?.tex ?? (name === "pi" ? "\\pi" : "8"),
      call: (name: string) => this.functions[name]?.tex ?? "",
      isCompound: (name: string) => this.literals.includes(name),
    };
    return paperLatex(
      text,
      notation,
      this.literals.some((name) => text.includes(name)),
    );
  }

  /** Replaces each number that has a unit with a constant input, and each statistic with its symbol's name. */
  private withPlainNames(where: string, text: string): string {
    const constant = (input: NumberInput): string => {
      const name = `${LITERAL}${Object.keys(this.inputs).length}`;
      this.inputs[name] = input;
      this.literals.push(name);
      return name;
    };
    const plain = text.replace(
      QUALIFIED,
      (name) => this.targets.get(name) ?? this.statisticInput(where, name),
    );
    return replaceLiterals(plain, ({ text: meaning, times, ...amount }) => {
      if (this.targets.has("s") && /^[\d.e+-]+\s*\/s/.test(meaning))
        throw new DomainError(
          `${where} has ${meaning}, which could be a rate or a division by s; put a space after the slash to divide, or write Hz for a rate`,
        );
      const name = constant({ ...amount, meaning });
      if (times !== undefined)
        this.powers[name] = `(${name} * ${constant({ ...times.unit, tex: "1", meaning })}^(${times.power}))`;
      return name;
    });
  }

  /** Declares an input for a statistic of a setting, such as `service.scv`, and returns its name. */
  private statisticInput(where: string, name: string): string {
    const { settings } = this.vocabulary;
    const [stem, key] = name.split(/\.(.*)/);
    if (!Object.hasOwn(settings, stem) || this.targets.has(stem))
      throw new DomainError(`${where} uses ${name}, which no statement defines`);
    if (!Object.hasOwn(STATISTICS, key))
      throw unknownName(where, `statistic of ${stem}`, key, Object.keys(STATISTICS));
    const { meaning, isPlain } = STATISTICS[key];
    const described = this.described(
      name,
      `${meaning} of ${stem}`,
      settingSymbol(stem, settings[stem], stem).tex,
    );
    this.inputs[`${stem}_${key}`] = { ...described, dimension: isPlain ? "one" : settings[stem] };
    return `${stem}_${key}`;
  }

  /** Resolves the names in an expression: functions, settings, and quantities that a later statement defines. */
  private declare(where: string, expression: Expression): void {
    const { settings, functionNamed } = this.vocabulary;
    for (const { name, args } of callsIn(expression))
      if (!Object.hasOwn(BUILT_IN, name)) this.functions[name] = functionNamed(where, name, args.length);
    for (const name of symbolsOf(expression)) {
      if (this.symbolOf(name) !== undefined) continue;
      if (this.open.includes(name)) throw cycleError(where, this.open.slice(this.open.indexOf(name)));
      const later = this.pending.findIndex((one) => this.targetOf(definedBy(one)) === name);
      if (later >= 0) this.add(this.pending.splice(later, 1)[0]);
      else if (Object.hasOwn(settings, name)) {
        const { tex } = settingSymbol(name, settings[name], name);
        const described = this.described(
          name,
          this.vocabulary.meaningOf?.(name) ?? name,
          name.length === 1 ? name : tex,
        );
        this.inputs[name] = { ...described, dimension: settings[name] };
      } else {
        const { message } = unknownName(where, "setting", name, Object.keys(settings));
        throw new DomainError(
          `${message}; define a constant as in "${name} = 2 ms", or fit it with "${name} = ? ms"${this.vocabulary.advice?.(name) ?? ""}`,
        );
      }
    }
  }

  /** Applies the exponents of units, and converts each bandwidth to bytes per second. */
  private computed(text: string): string {
    return text
      .replace(new RegExp(`\\b${LITERAL}\\d+`, "g"), (name) => this.powers[name] ?? name)
      .replace(/\b[A-Za-z]\w*/g, (name) =>
        this.convertsBits && this.symbolOf(name)?.dimension === "bandwidth"
          ? `(${name} / bitsPerByte)`
          : name,
      );
  }
}

const cycleError = (where: string, names: readonly string[]): DomainError =>
  new DomainError(
    `${where}: ${names.join(" and ")} ${names.length > 1 ? "depend on each other" : "depends on itself"}`,
  );

const callsIn = (e: Expression): Extract<Expression, { kind: "call" }>[] => [
  ...(e.kind === "call" ? [e] : []),
  ...partsOf(e).flatMap(callsIn),
];

/** Gives an expression the functions that it calls. It rejects mathjs's units, which would convert bytes to bits twice. */
function ofPlainNumbers(tree: MathNode, functions: Readonly<Record<string, ModelFunction>>): MathNode {
  const code = tree.compile();
  const known = Object.entries(functions).map(([name, { compute }]) => [name, compute] as const);
  const evaluate = (scope: object = {}): unknown => {
    const values = scope instanceof Map ? [...scope] : Object.entries(scope);
    const [name] = values.find(([, value]) => value?.isUnit) ?? [];
    if (name === undefined) return code.evaluate(new Map([...known, ...values]));
    throw new DomainError(
      `toMathjs: ${name} must be a plain number in seconds, bytes, or bit/s; for units, call the formula itself`,
    );
  };
  return Object.defineProperties(tree, {
    evaluate: { value: evaluate },
    compile: { value: () => ({ evaluate }) },
  });
}

/** Returns the methods that show the equations as the user wrote them, without constant inputs or a factor of 8. */
function writtenForms(
  read: Statements,
  model: AnyModel,
  approximate: readonly string[],
): Pick<EquationModel, "latex" | "symbols" | "toMathjs"> {
  const { typeset, conditions, rights, inputs, literals, outputs, functions } = read;
  const rows: readonly SymbolRow[] = model.symbols().filter(({ name }) => !literals.includes(name));
  const known = (name: string): string => {
    const target = read.targetOf(spelled(name));
    if (Object.hasOwn(rights, target)) return target;
    throw unknownName(model.id, "symbol", name, Object.keys(rights));
  };
  const line = (name: string, mark = ""): string =>
    `${read.symbolOf(name)?.tex} ${mark}${approximate.includes(name) ? "\\approx" : "="} ${typeset[name]}`;
  const lines = (mark: string): string[] =>
    Object.keys(typeset).map((name, i) =>
      [line(name, mark), ...(i === 0 ? (conditions[""] ?? []) : []), ...(conditions[name] ?? [])].join(
        ", \\quad ",
      ),
    );
  const definitionOf = (name: string): string | undefined => {
    if (literals.includes(name)) return String(inputs[name].default);
    return name === "bitsPerByte"
      ? String(CONSTANTS.bitsPerByte)
      : Object.hasOwn(rights, name)
        ? rights[name]
        : undefined;
  };
  return {
    latex(name) {
      if (name !== undefined) return line(known(name));
      return lines("").length === 1
        ? lines("")[0]
        : `\\begin{aligned} ${lines("&").join(" \\\\ ")} \\end{aligned}`;
    },
    symbols: () => rows,
    toMathjs: (name = Object.keys(outputs).at(-1) as string) =>
      ofPlainNumbers(
        expanded(readEquation(model.id, `x = ${rights[known(name)]}`).tree(), definitionOf),
        functions,
      ),
  };
}

/**
 * Builds a model from statements that semicolons or line breaks separate, in any order. A statement is one of these:
 *
 * - `name = expression`, which predicts the metric of that name or defines an intermediate value
 * - `name = ? unit`, which declares a constant to fit
 * - a comparison, which is a condition for a steady state
 *
 * @param name the title. Defaults to "Formula" or "Fitted formula", with the number that ends the ID.
 * @throws DomainError for an unknown name or inconsistent units
 */
export function equationModel(
  id: string,
  given: string,
  vocabulary: Vocabulary,
  name?: string,
): EquationModel {
  const statements = statementsOf(given);
  if (statements.length > LIMITS.statements)
    throw new DomainError(
      `model must have <= ${LIMITS.statements} statements, got ${statements.length}${HOW_TO_LIFT}`,
    );
  const isUnknown = (line: string): boolean => definitionIn(line)?.right.startsWith("?") === true;
  const read = new Statements(
    vocabulary,
    [...statements.filter(isUnknown), ...statements.filter((one) => !isUnknown(one))],
    commentsOf(given),
  );
  const { inputs, between, outputs, functions, predicts, rights, stable, unknowns, unjudged } = read;
  const approximate = approximatedIn(given);
  const text = statements
    .map((one) => {
      const defined = definedBy(one);
      return approximate.includes(defined) ? defined + one.slice(defined.length).replace("=", "≈") : one;
    })
    .join("; ");
  const last = Object.keys(between).at(-1);
  if (Object.keys(outputs).length === 0) {
    if (!vocabulary.needsNoMetric || last === undefined) throw withoutMetric(text);
    outputs[last] = between[last];
    delete between[last];
  }
  // A line that no other reads is a side result, and so is one that results show.
  const used = new Set([...Object.values(rights), ...stable].join(" ").match(/\w+/g));
  const sides = Object.entries(between).filter(
    ([side]) => !used.has(side) || Object.values(unjudged).includes(side),
  );
  const title =
    name ?? `${unknowns.length > 0 ? "Fitted formula" : "Formula"}${id.replace(/\D+/, " ").trimEnd()}`;
  const equations = Object.entries(rights).map(([target, right]) => `${target} = ${right}`);
  const parts = {
    inputs,
    between: Object.fromEntries(
      Object.entries(between).filter(([one]) => !sides.some(([side]) => side === one)),
    ),
    outputs: { ...outputs, ...Object.fromEntries(sides) },
    functions,
    predicts,
    equations,
    stable,
  };
  const model = defineModel({ id, title, cites: [], assumes: [], ...parts }) as unknown as AnyModel;
  return Object.assign(
    model,
    { text, unknowns, unjudged, label: name },
    writtenForms(
      read,
      model,
      approximate.map((one) => read.targetOf(one)),
    ),
  );
}
