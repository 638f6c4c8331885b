/** Lists of names on a command line, where a name may hold a comma: `Washington, D.C.`. */

/**
 * The parts between commas, as far as each is whole; quotes around a name are left out.
 *
 * @param whole what a whole part is: one of these names, or what it must end with; a part that is not takes the next
 * ones, if that makes it whole
 */
export function namesIn(text: string, whole: readonly string[] | RegExp): string[] {
  const parts = text.split(OUTSIDE_QUOTES);
  const isWhole = (part: string): boolean =>
    whole instanceof RegExp ? whole.test(part) : whole.includes(part);
  const found: string[] = [];
  for (let i = 0; i < parts.length; i++) {
    let last = i;
    while (last < parts.length && !isWhole(joined(parts, i, last))) last++;
    if (last === parts.length) last = i;
    found.push(joined(parts, i, last));
    i = last;
  }
  return found;
}

const OUTSIDE_QUOTES = /,(?=(?:[^"]*"[^"]*")*[^"]*$)/;

const joined = (parts: readonly string[], from: number, to: number): string =>
  parts
    .slice(from, to + 1)
    .join(",")
    .trim()
    .replace(/^"([^"]*)"/, "$1");
