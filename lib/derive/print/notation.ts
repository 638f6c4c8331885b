/** Typesets an expression the way papers do, as plain text and as LaTeX. */
import { readEquation } from "../../formula/equation.ts";
import type { Expression } from "../../formula/expression.ts";
import type { SymbolInfo, Symbols } from "../../formula/field-symbols.ts";

/** An expression for readers. Both forms take sizes and bandwidths in the same unit, so no factor 8 appears. */
export interface Typeset {
  readonly text: string;
  readonly latex: string;
}

type Style = keyof Typeset;
type Arithmetic = Extract<Expression, { kind: "arithmetic" }>;

const SUM = 1;
const PRODUCT = 2;
const POWER = 3;
const ATOM = 4;
const LEVELS = { "+": SUM, "-": SUM, "*": PRODUCT, "/": PRODUCT, "^": POWER } as const;

/** The opening and closing text of functions that have their own notation. */
const BRACKETS: Readonly<Record<string, Readonly<Record<Style, readonly [string, string]>>>> = {
  floor: { text: ["⌊", "⌋"], latex: ["\\lfloor ", " \\rfloor"] },
  ceil: { text: ["⌈", "⌉"], latex: ["\\lceil ", " \\rceil"] },
  sqrt: { text: ["√(", ")"], latex: ["\\sqrt{", "}"] },
  log: { text: ["ln(", ")"], latex: ["\\ln(", ")"] },
};

const isBitsPerByte = (e: Expression): boolean => e.kind === "symbol" && e.name === "bitsPerByte";
const logOf = (e: Expression): Expression | undefined =>
  e.kind === "call" && e.name === "log" ? e.args[0] : undefined;

/** A model's input is the one-way delay, but printed formulas have the round trip. */
export const ROUND_TRIP_SYMBOL: SymbolInfo = {
  text: "R",
  tex: "R",
  dimension: "time",
  meaning: "round-trip time between nodes, with any cpuDelay",
};

const isDelay = (e: Expression): boolean => e.kind === "symbol" && e.name === "delay";
const half = (e: Expression): Expression => ({
  kind: "arithmetic",
  op: "/",
  left: e,
  right: { kind: "number", value: 2 },
});
const ROUND_TRIP: Expression = { kind: "symbol", name: "roundTrip" };

/** Writes a number of one-way delays in round trips, as a formula of a sweep does. */
function inRoundTrips(e: Expression): Expression {
  if (isDelay(e)) return half(ROUND_TRIP);
  if (e.kind !== "arithmetic" || e.op !== "*" || !isDelay(e.right)) return e;
  const { left } = e;
  if (left.kind === "number" && left.value === 2) return ROUND_TRIP;
  if (left.kind === "number" && left.value % 2 !== 1)
    return { ...e, left: { ...left, value: left.value / 2 }, right: ROUND_TRIP };
  const isDoubled =
    left.kind === "arithmetic" && left.op === "*" && left.left.kind === "number" && left.left.value === 2;
  return isDoubled ? { ...e, left: left.right, right: ROUND_TRIP } : half({ ...e, right: ROUND_TRIP });
}

class Printer {
  private readonly symbols: Symbols;
  private readonly style: Style;

  constructor(symbols: Symbols, style: Style) {
    this.symbols = { ...symbols, roundTrip: ROUND_TRIP_SYMBOL };
    this.style = style;
  }

  private choose(text: string, latex: string): string {
    return this.style === "text" ? text : latex;
  }

  /** Prints an expression, in parentheses if it binds less tightly than `least`. */
  print(e: Expression, least = SUM): string {
    const [text, level] = this.bare(inRoundTrips(e));
    return level < least ? `(${text})` : text;
  }

  private bare(e: Expression): readonly [text: string, level: number] {
    switch (e.kind) {
      case "number":
        return [String(e.value), ATOM];
      case "symbol":
        return [this.choose(this.symbols[e.name].text, this.symbols[e.name].tex), ATOM];
      case "negate":
        return [
          `${this.choose("−", "-")}${this.print(e.of, PRODUCT)}`,
          e.of.kind === "number" ? PRODUCT : SUM,
        ];
      case "arithmetic":
        return e.op === "*" && isBitsPerByte(e.right)
          ? this.bare(e.left)
          : [this.arithmetic(e), LEVELS[e.op]];
      case "call": {
        const [open, close] = BRACKETS[e.name]?.[this.style] ?? [`${this.choose("", "\\")}${e.name}(`, ")"];
        return [
          `${open}${e.args.map((arg) => this.print(arg)).join(this.choose(", ", ",\\; "))}${close}`,
          ATOM,
        ];
      }
      case "choose":
        return [this.cases(e), SUM];
      default:
        throw new TypeError(`derived formulas contain no ${e.kind}`);
    }
  }

  /** Prints the listed values of a count without a law. */
  private cases(e: Expression): string {
    if (e.kind !== "choose" || e.when.kind !== "compare") return this.print(e);
    const limit = `${this.print(e.when.left)} ${this.choose("≤", "\\leq")} ${this.print(e.when.right)}`;
    return `${this.print(e.yes)}${this.choose(" if ", "\\text{ if }")}${limit}${this.choose(", else ", "\\text{, else }")}${this.cases(e.no)}`;
  }

  private arithmetic({ op, left, right }: Arithmetic): string {
    if (op === "+") return `${this.print(left)} + ${this.print(right)}`;
    if (op === "-") return `${this.print(left)} ${this.choose("−", "-")} ${this.print(right, PRODUCT)}`;
    if (op === "^") {
      const exponent = this.print(right, ATOM);
      return `${this.print(left, ATOM)}${this.choose(exponent === "2" ? "²" : `^${exponent}`, `^{${exponent}}`)}`;
    }
    const argument = logOf(left);
    const base = logOf(right);
    if (op === "/" && argument !== undefined && base !== undefined) {
      const index = this.print(base);
      return `${this.choose(`log_${index}`, `\\log_{${index}}`)}(${this.print(argument)})`;
    }
    const first = this.print(left, PRODUCT);
    const second = this.print(right, op === "/" ? POWER : PRODUCT);
    if (op === "/") return `${first}/${second}`;
    if (left.kind === "arithmetic" && left.op === "/" && !/^\W?log/.test(first))
      return `(${first})${this.choose("·", "\\,")}${second}`;
    if (/^\d/.test(second)) return `${first}${this.choose("·", " \\cdot ")}${second}`;
    const isTight =
      (left.kind === "number" && !/^[a-z]{2}|^\w_/i.test(second)) ||
      (second.startsWith("(") && !/\w\w$/.test(first));
    return `${first}${this.choose(isTight ? "" : "·", isTight ? " " : "\\,")}${second}`;
  }
}

/** Typesets an expression in the syntax of `defineModel`. */
export function typeset(text: string, symbols: Symbols): Typeset {
  const { expression } = readEquation("derive", `value = ${text}`);
  return {
    text: new Printer(symbols, "text").print(expression),
    latex: new Printer(symbols, "latex").print(expression),
  };
}
