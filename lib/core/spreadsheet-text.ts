/**
 * Keeps a spreadsheet from executing a CSV cell such as `=1+2` or `@SUM(A1)`, by prefixing an apostrophe. See OWASP,
 * "CSV Injection".
 */

/** Whether a text is a formula, apart from leading apostrophes. Those count, so that escaping can be undone. */
function needsEscape(text: string): boolean {
  const bare = text.replace(/^'+/, "");
  return /^[=+\-@\t\r]./s.test(bare) && !Number.isFinite(Number(bare.replace(/%$/, "")));
}

export const escapeFormula = (text: string): string => (needsEscape(text) ? `'${text}` : text);

/** The inverse of `escapeFormula`. Any other apostrophe is part of the text. */
export const unescapeFormula = (cell: string): string =>
  cell.startsWith("'") && needsEscape(cell) ? cell.slice(1) : cell;
