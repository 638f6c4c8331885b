/** Splits the text of a user's formula into statements. */
import { DomainError, show } from "../core/errors.ts";
import { LABEL, LABELED_NAME } from "../core/label-text.ts";
import { greekName } from "../core/latex-text.ts";

/** Matches a line break inside a statement: after an operator, or before one. */
const CONTINUATION = /(?<=[-+*/^(,=])[ \t]*\n\s*|\s*\n\s*(?=[-+*/^)])/g;
/** The name may have a label, as `sentDataRate(node=2)` and `clientLatency(Tokyo)` do. */
const ASSIGNMENT = new RegExp(String.raw`^([A-Za-z][\w.]*(?:${LABEL}[\w.]*)?)\s*=(?!=)\s*(.*)$`, "s");
/** Matches the texts that are no mathematics: a comment, or a name with a label. */
const VERBATIM = new RegExp(`#.*|${LABELED_NAME}`, "g");
/** Matches the stand-in for a name with a label. Its characters are for private use. */
const STAND_IN = /\uE000(\d+)\uE001/g;

const SIGNS: Readonly<Record<string, string>> = {
  "×": "*",
  "·": "*",
  "−": "-",
  "≤": "<=",
  "≥": ">=",
  "≈": "=",
};

/** Spells out typographic signs, and the Greek letters of names: `ρ` is `rho`, and `Δt` is `Delta_t`. The unit `μs` stays. */
const inAscii = (text: string): string =>
  text
    .replace(/[×·−≤≥≈]/g, (sign) => SIGNS[sign])
    .replace(/[⁰¹²³⁴-⁹]+/g, (digits) => `^${digits.normalize("NFKC")}`)
    .replace(
      /(?<=[\d.]\s*)[µμ]s\b|(\p{Script=Greek}|µ)(?=([A-Za-z\d])?)/gu,
      (whole, letter?: string, next?: string) =>
        letter === undefined ? whole : `${greekName(letter) ?? letter}${next === undefined ? "" : "_"}`,
    );

/** A formula's text with stand-ins for the names that have a label, so that no rule of its syntax changes a label. */
interface Masked {
  readonly text: string;
  /** Puts the names back into a part of the text. */
  restore(part: string): string;
}

function masked(given: string): Masked {
  const names: string[] = [];
  return {
    text: given.replace(VERBATIM, (found) =>
      found.startsWith("#") ? found : `\uE000${names.push(found) - 1}\uE001`,
    ),
    restore: (part) => part.replace(STAND_IN, (whole, index: string) => names[Number(index)] ?? whole),
  };
}

/**
 * Returns the statements of a text. Semicolons and line breaks separate them, and `#` starts a comment. `**` means `^`,
 * and `np.` and `Math.` are dropped. Labels stay as they are.
 *
 * @throws DomainError for `//`, which is a floor division in Python and a comment in JavaScript
 */
export function statementsOf(given: string): string[] {
  const { text, restore } = masked(given);
  const code = text.replace(/#.*/g, "");
  const ambiguous = code.split(/[;\n]/).find((line) => line.includes("//"));
  if (ambiguous !== undefined)
    throw new DomainError(
      `model: ${show(restore(ambiguous).trim())} must not contain //; write floor(a / b) to round a quotient down, or # to start a comment`,
    );
  return inAscii(code)
    .replaceAll("**", "^")
    .replace(/\b(?:np|math|Math)\./g, "")
    .replace(CONTINUATION, " ")
    .split(/[;\n]/)
    .flatMap((line) => restore(line.trim()) || []);
}

/** Splits a statement into the name that it defines and its right-hand side. Returns undefined for a condition. */
export function definitionIn(
  statement: string,
): { readonly name: string; readonly right: string } | undefined {
  const [, name, right] = ASSIGNMENT.exec(statement) ?? [];
  return name === undefined ? undefined : { name, right };
}

/** Returns a name as the statements spell it. */
export function spelled(name: string): string {
  const { text, restore } = masked(name);
  return restore(inAscii(text));
}

/** Returns the comments that follow a definition on its line, by the name that it defines. */
export function commentsOf(given: string): Readonly<Record<string, string>> {
  const { text, restore } = masked(given);
  const found = text.matchAll(/^\s*([\p{L}\p{Co}\w.]+)\s*[=≈](?!=).*?#[ \t]*(\S.*?)\s*$/gmu);
  return Object.fromEntries(found.map(([, name, comment]) => [restore(inAscii(name)), comment]));
}

/** Returns the names that a text defines with ≈, which marks an equation as approximate. */
export function approximatedIn(given: string): string[] {
  const { text, restore } = masked(given);
  const found = text.replace(/#.*/g, "").matchAll(/(?:^|;)\s*([\p{L}\p{Co}\w.]+)\s*≈/gmu);
  return found.map(([, name]) => restore(inAscii(name))).toArray();
}
