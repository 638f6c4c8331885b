/** Finds code that compares a swept quantity with its text. The compiler allows it, but the two are never equal. */

const COMPARISON =
  /(\bpoint\.)?\b(\w+)\s*[!=]==?\s*["'](\d[\d.]* ?(?:[nuµm]?s|[kKMG]i?B|B|[kMG](?:bit\/s|bps)|\/s))["']/g;

/** Prints a warning for each comparison such as `bandwidth === "1 Gbit/s"` whose left side is a number. */
export function warnOfTextComparisons(
  code: string,
  isNumber: (name: string, isOfPoint: boolean) => boolean,
): void {
  for (const [, point, name, text] of code.matchAll(COMPARISON))
    if (isNumber(name, point !== undefined))
      console.warn(
        `Warning: a scenario's swept quantities are numbers in SI units, which never equal "${text}". Compare ${name} with a number, or use result.records({ where: { ${name}: "${text}" } }).`,
      );
}
