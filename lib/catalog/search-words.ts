/** Words as a search compares them: in one spelling and in any form, so that `balancing` finds a balancer. */

/** Words that say nothing about a subject. */
const SMALL = new Set(
  "a an and are at be by can do does for from had has have how i if in is it its me my need needed of on one or our should so take takes that the their them then there to we what when where which who why will with would you your".split(
    " ",
  ),
);

/** `how many servers` asks about servers. */
const HOW_MUCH = /\bhow (?:many|much|long|often|soon|fast|old|large|big|far|slow)\b/g;

/** Endings with what takes their place, and the letters that must be left. */
const ENDINGS: readonly (readonly [ending: RegExp, instead: string, least: number])[] = [
  [/ies$/, "y", 3],
  [/bility$/, "ble", 4],
  // A server is no service, and a leader does not only lead.
  [/[eo]rs?$/, "", 5],
  ...[/ations?$/, /ates?$/, /ions?$/, /ances?$/, /ures?$/, /able$/, /ing$/, /ed$/, /es$/, /[ae]$/].map(
    (ending) => [ending, "", 4] as const,
  ),
  [/(?<!s)s$/, "", 3],
];

/**
 * What the forms of a word have in common.
 */
export function stemOf(word: string): string {
  for (const [ending, instead, least] of ENDINGS) {
    const rest = word.replace(ending, "");
    if (rest !== word && rest.length >= least) return stemOf(rest + instead);
  }
  return word;
}

/** Words whole and, where a name is made of several, apart: TrueTime is found by `truetime` and by `time`; in one spelling. */
export const wordsOf = (text: string): string[] =>
  `${text}\n${text.replace(/(?<=[a-z\d])(?=[A-Z])/g, " ")}`
    .toLowerCase()
    .replace(/our/g, "or")
    .replace(/is(?=ed|ing|ation)/g, "iz")
    .split(/[^\p{L}\p{N}]+/u)
    .filter((word) => word !== "");

/** The words of a question that say what it is about; all of them where none does. */
export function subjectOf(question: string): string[] {
  const all = [...new Set(wordsOf(question))];
  const telling = wordsOf(question.toLowerCase().replace(HOW_MUCH, " ")).filter((word) => !SMALL.has(word));
  return telling.length === 0 ? all : [...new Set(telling)];
}

/** How many of the words a text has, each in any form or as the beginning of a longer one. */
export function hits(words: readonly string[], text: string): number {
  const told = [...new Set(wordsOf(text))];
  const stems = new Set(told.map(stemOf));
  return words.filter((word) => stems.has(stemOf(word)) || told.some((other) => other.startsWith(word)))
    .length;
}
