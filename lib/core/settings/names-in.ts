/** Parses comma-separated lists in which a name may itself contain a comma, such as `Washington, D.C.`. */

/**
 * Splits a list at commas outside double quotes, and strips the quotes.
 *
 * An item that is not a valid name by itself is joined with the following items if together they form a valid
 * name. For example, `Washington` and `D.C.` become `Washington, D.C.`.
 *
 * @param complete the valid names, or a pattern that matches a complete item
 */
export function namesIn(text: string, complete: readonly string[] | RegExp): string[] {
  const parts = text.split(UNQUOTED_COMMA);
  const isComplete = (part: string): boolean =>
    complete instanceof RegExp ? complete.test(part) : complete.includes(part);
  const found: string[] = [];
  for (let i = 0; i < parts.length; i++) {
    let last = i;
    while (last < parts.length && !isComplete(joined(parts, i, last))) last++;
    if (last === parts.length) last = i;
    found.push(joined(parts, i, last));
    i = last;
  }
  return found;
}

const UNQUOTED_COMMA = /,(?=(?:[^"]*"[^"]*")*[^"]*$)/;

const joined = (parts: readonly string[], from: number, to: number): string =>
  parts
    .slice(from, to + 1)
    .join(",")
    .trim()
    .replace(/^"([^"]*)"/, "$1");
