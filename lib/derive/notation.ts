/** Typesets an expression the way papers do, as plain text and as LaTeX. */
import { readEquation } from "../formula/equation.ts";
import type { Expression } from "../formula/expression.ts";
import type { Symbols } from "../formula/field-symbols.ts";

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

class Printer {
  private readonly symbols: Symbols;
  private readonly style: Style;

  constructor(symbols: Symbols, style: Style) {
    this.symbols = symbols;
    this.style = style;
  }

  private choose(text: string, latex: string): string {
    return this.style === "text" ? text : latex;
  }

  /** Prints an expression, in parentheses if it binds less tightly than `least`. */
  print(e: Expression, least = SUM): string {
    const [text, level] = this.bare(e);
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
      default:
        throw new TypeError(`derived formulas contain no ${e.kind}`);
    }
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
