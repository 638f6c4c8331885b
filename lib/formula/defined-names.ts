/** Gives identifiers and LaTeX marks to the names that a formula defines, which may have a label or a statistic. */
import { latexInMath } from "../core/latex-text.ts";

export interface NameParts {
  readonly stem: string;
  /** Such as `p99.9`. */
  readonly statistic: string | undefined;
  /** The text in the parentheses. */
  readonly label: string | undefined;
}

export function partsOfName(name: string): NameParts {
  const [, before = name, label, after = ""] = /^([^(]*)\((.*)\)(.*)$/s.exec(name) ?? [];
  const [stem, statistic] = (before + after).split(/\.(.*)/);
  return { stem, statistic, label };
}

const camelCase = (name: string): string =>
  name.replace(/\W+(\w?)/g, (_, first: string) => first.toUpperCase());

/**
 * Returns a distinct identifier for each name, such as `clientLatencyTokyo` for `clientLatency(Tokyo)`. A plain name is its own.
 * If the Latin letters and digits do not tell a name from all others, it gets a number, as in `clientLatency_1`.
 *
 * @param isReserved whether an identifier already has another meaning, as that of a setting does
 */
export function identifiersOf(
  names: readonly string[],
  isReserved: (identifier: string) => boolean,
): Map<string, string> {
  const alike = Map.groupBy(new Set(names), camelCase);
  const identifiers = new Map<string, string>();
  for (const [short, group] of alike) {
    let count = 0;
    const numbered = (): string => {
      const next = `${short}_${++count}`;
      return alike.has(next) || isReserved(next) ? numbered() : next;
    };
    for (const name of group) {
      const isTelling = group.length === 1 && short !== partsOfName(name).stem && !isReserved(short);
      identifiers.set(name, name === short || isTelling ? short : numbered());
    }
  }
  return identifiers;
}

/** Typesets the statistic and the label of a name for a superscript. Returns an empty text if it has neither. */
export function marksOf({ statistic, label }: NameParts): string {
  const marks = [statistic, label?.replace(/^role=/, "")].flatMap((one) => one ?? []).join(", ");
  if (marks === "") return "";
  if (/^[A-Za-z0-9=,. ]+$/.test(marks)) return `\\mathrm{${marks.replaceAll(" ", "\\,")}}`;
  return `\\text{${latexInMath(marks)}}`;
}
