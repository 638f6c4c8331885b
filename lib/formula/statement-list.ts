/** Splits the text of a user's formula into statements. */
import { greekName } from "../core/latex-text.ts";

/** Matches a line break inside a statement: after an operator, or before one. */
const CONTINUATION = /(?<=[-+*/^(,=])[ \t]*\n\s*|\s*\n\s*(?=[-+*/^)])/g;

const SIGNS: Readonly<Record<string, string>> = {
  "×": "*",
  "·": "*",
  "−": "-",
  "≤": "<=",
  "≥": ">=",
  "²": "^2",
  "³": "^3",
  "≈": "=",
};

/** Spells out typographic signs, and the Greek letters of names: `ρ` is `rho`, and `Δt` is `Delta_t`. The unit `μs` stays. */
export const inAscii = (text: string): string =>
  text
    .replace(/[×·−≤≥²³≈]/g, (sign) => SIGNS[sign])
    .replace(
      /(?<=[\d.]\s*)[µμ]s\b|(\p{Script=Greek}|µ)(?=([A-Za-z\d])?)/gu,
      (whole, letter?: string, next?: string) =>
        letter === undefined ? whole : `${greekName(letter) ?? letter}${next === undefined ? "" : "_"}`,
    );

/**
 * Returns the statements of a text. Semicolons and line breaks separate them, and `#` and `//` start a comment.
 * `**` means `^`, and `np.` and `Math.` are dropped.
 */
export const statementsOf = (text: string): string[] =>
  inAscii(text)
    .replace(/(?:#|\/\/).*/g, "")
    .replaceAll("**", "^")
    .replace(/\b(?:np|math|Math)\./g, "")
    .replace(CONTINUATION, " ")
    .split(/[;\n]/)
    .flatMap((line) => line.trim() || []);

/** Returns the comments that follow a definition on its line, by the name that it defines. */
export const commentsOf = (text: string): Readonly<Record<string, string>> =>
  Object.fromEntries(
    [...text.matchAll(/^\s*([\p{L}\w.]+)\s*[=≈](?!=).*?(?:#|\/\/)[ \t]*(\S.*?)\s*$/gmu)].map(
      ([, name, comment]) => [inAscii(name), comment],
    ),
  );

/** Returns the names that a text defines with ≈, which marks an equation as approximate. */
export const approximatedIn = (text: string): string[] =>
  [...text.matchAll(/(?:^|;)\s*([\p{L}\w.]+)\s*≈/gmu)].map(([, name]) => inAscii(name));
