/** Splits the text of a user's formula into statements. */

/** Matches a line break inside a statement: after an operator, or before one. */
const CONTINUATION = /(?<=[-+*/^(,=])[ \t]*\n\s*|\s*\n\s*(?=[-+*/^)])/g;

/**
 * Returns the statements of a text. Semicolons and line breaks separate them, and `#` and `//` start a comment.
 * `**` means `^`, and `np.` and `Math.` are dropped.
 */
export const statementsOf = (text: string): string[] =>
  text
    .replace(/(?:#|\/\/).*/g, "")
    .replaceAll("**", "^")
    .replace(/\b(?:np|math|Math)\./g, "")
    .replace(CONTINUATION, " ")
    .split(/[;\n]/)
    .flatMap((line) => line.trim() || []);

/** Returns the comments that follow a definition on its line, by the name that it defines. */
export const commentsOf = (text: string): Readonly<Record<string, string>> =>
  Object.fromEntries(
    [...text.matchAll(/^\s*([\w.]+)\s*=(?!=).*?(?:#|\/\/)[ \t]*(\S.*?)\s*$/gm)].map(([, name, comment]) => [
      name,
      comment,
    ]),
  );
