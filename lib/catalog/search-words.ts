/** Tokenizes and stems words for catalog searches, so that `balancing` matches `balancer`. */

/** Stop words, which are dropped from queries. */
const STOP_WORDS = new Set(
  "a an and are at be by can do does for from had has have how i if in is it its me my need needed of on one or our should so take takes that the their them then there to we what when where which who why will with would you your".split(
    " ",
  ),
);

/** Question phrases that are dropped from queries, so that `how many servers` searches for `servers`. */
const QUESTION_PHRASES = /\bhow (?:many|much|long|often|soon|fast|old|large|big|far|slow)\b/g;

/**
 * Stemming rules: a suffix, its replacement, and the minimum number of letters that must precede the suffix.
 */
const SUFFIX_RULES: readonly (readonly [ending: RegExp, instead: string, least: number])[] = [
  [/ies$/, "y", 3],
  [/bility$/, "ble", 4],
  // Require five letters, so that "server" and "leader" are not reduced to "serv" and "lead".
  [/[eo]rs?$/, "", 5],
  ...[/ations?$/, /ates?$/, /ions?$/, /ances?$/, /ures?$/, /able$/, /ing$/, /ed$/, /es$/, /[ae]$/].map(
    (ending) => [ending, "", 4] as const,
  ),
  [/(?<!s)s$/, "", 3],
];

/** Returns a word's stem, which is the same for its inflected forms, such as "balancing" and "balancer". */
export function stemOf(word: string): string {
  for (const [ending, instead, least] of SUFFIX_RULES) {
    const rest = word.replace(ending, "");
    if (rest !== word && rest.length >= least) return stemOf(rest + instead);
  }
  return word;
}

/**
 * Splits a string into lowercase words with American spelling. CamelCase names are included both whole and
 * split, so TrueTime matches `truetime` and `time`.
 */
export const wordsOf = (text: string): string[] =>
  `${text}\n${text.replace(/(?<=[a-z\d])(?=[A-Z])/g, " ")}`
    .toLowerCase()
    .replace(/our/g, "or")
    .replace(/is(?=ed|ing|ation)/g, "iz")
    .split(/[^\p{L}\p{N}]+/u)
    .filter((word) => word !== "");

/** Returns a query's keywords, without stop words. If that leaves none, returns all of its words. */
export function subjectOf(question: string): string[] {
  const all = [...new Set(wordsOf(question))];
  const keywords = wordsOf(question.toLowerCase().replace(QUESTION_PHRASES, " ")).filter(
    (word) => !STOP_WORDS.has(word),
  );
  return keywords.length === 0 ? all : [...new Set(keywords)];
}

/** Counts how many of `words` occur in `text`, matching by stem or as a prefix. */
export function hits(words: readonly string[], text: string): number {
  const textWords = [...new Set(wordsOf(text))];
  const stems = new Set(textWords.map(stemOf));
  return words.filter((word) => stems.has(stemOf(word)) || textWords.some((other) => other.startsWith(word)))
    .length;
}
