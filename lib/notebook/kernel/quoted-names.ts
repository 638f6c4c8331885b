/** Completion and help for names in quotes, such as systems and metrics. tslab handles only identifiers. */

interface Completion {
  readonly start: number;
  readonly end: number;
  readonly candidates: readonly string[];
}

/** Returns the span of the name at the cursor, or undefined unless the cursor is in a string. */
function quotedSpan(code: string, at: number): readonly [start: number, end: number] | undefined {
  const line = code.slice(0, at).split("\n").at(-1) ?? "";
  const typed = /^(?:[^"']|"[^"]*"|'[^']*')*["']([\w.-]*)$/.exec(line)?.[1];
  return typed === undefined ? undefined : [at - typed.length, at + code.slice(at).search(/[^\w.-]|$/)];
}

/**
 * Completes the code at a position. In a string, it keeps the candidates that continue the typed text, and makes
 * them replace it.
 *
 * @param adapt changes the candidates in a string
 */
export function withinQuotes(
  code: string,
  at: number,
  complete: (code: string) => Completion,
  adapt: (names: readonly string[]) => readonly string[],
): Completion {
  const span = quotedSpan(code, at);
  if (span === undefined) return complete(code);
  const [start, end] = span;
  // The compiler offers nothing after a lone quote, so close the string.
  const quote = code[start - 1];
  const isOpen = !code.slice(end).split("\n")[0].includes(quote);
  const names = adapt(complete(isOpen ? code.slice(0, end) + quote + code.slice(end) : code).candidates);
  const typed = code.slice(start, at).toLowerCase();
  return { start, end, candidates: names.filter((name) => name.toLowerCase().startsWith(typed)) };
}

/** Returns code, and a position in it, that has the documentation of the quoted system or metric at the cursor. */
export function documentedAt(code: string, at: number): [code: string, at: number] {
  const span = quotedSpan(code, at);
  if (span === undefined) return [code, at];
  const [name] = code.slice(...span).split(".");
  const lookup = `declare const names: { [Name in keyof Names]: string };
type Names = import("protolab").SystemSettings & import("protolab").MetricSuffixes;
names["${name}"]`;
  return [lookup, lookup.length - 3];
}
