/** Ranks the manual's sections for keywords or for a question. It runs in the reader's browser. */
import MiniSearch from "minisearch";
import { stemmer } from "stemmer";
import type { ManualSection } from "../messages.ts";
import { SYNONYMS } from "./synonyms.ts";

/** The words that make a sentence of keywords, but say nothing about its subject. */
const COMMON = new Set(
  `a about after all also am an and any are as at be been before being between both but by can cannot could d did didn do does
  doesn doing don each else for from get gets getting give gives go had has have he her here him his how i if in instead into is
  isn it its just know let like ll m make makes may me mean means might must my need needs of on or our out please possible re s
  see shall she should so some someone something such t tell than that the their them then there these they this those to up us
  use used using ve very want wants was way we were what when where whether which while who why will with would you your`.split(
    /\s+/,
  ),
);

/** The weight of a section by the start of its path. A guide comes before a list of names on the same subject. */
const WEIGHTS: readonly (readonly [RegExp, number])[] = [
  // The titles of cited papers have the words of a question, but do not answer it.
  [/^notebooks\/.*#(?:section-)?sources$/, 0.15],
  [/^(?:changelog|index|gallery|architecture|recipes|reference\/(?:library|models\/|benchmarks))/, 0.25],
  [/^(?:notebooks|readme)/, 0.5],
  [/^(?:reference|systems|speed|accuracy)/, 0.6],
];

/** A section with more characters counts less, because it has many words by chance. */
const LONG_TEXT = 1500;

const weightOf = ({ path, text }: ManualSection): number =>
  (WEIGHTS.find(([start]) => start.test(path))?.[1] ?? 1) * Math.min(1, LONG_TEXT / text.length) ** 0.1;

/** Returns the stems under which a word is indexed. A name such as `electionTimeout` also counts as its words. */
function termsOf(word: string): string[] {
  const parts = word.split(/(?<=\p{Ll}{2})(?=\p{Lu})/u);
  const words = [word, ...(parts.length > 1 ? parts : [])].map((one) => one.toLowerCase());
  return words.filter((one) => !COMMON.has(one)).map((one) => stemmer(one));
}

const tokenize = (text: string): string[] => text.match(/[\p{L}\p{N}]+/gu) ?? [];

/** The groups of synonyms, each with its words by their stems. */
const GROUPS = SYNONYMS.map((group) => new Map(group.map((word) => [stemmer(word), word])));
const SYNONYM_WEIGHT = 0.7;

/** Returns all words of a section. In one field, a word that is common in texts is not rare in a title. */
const wordsOf = ({ title, page, keywords = "", text }: ManualSection): string =>
  [title, title, title, title, page, keywords, text].join(" ");

interface Match {
  readonly worth: number;
  /** The stems of the section that matched. */
  readonly terms: readonly string[];
}

export interface Hit {
  readonly section: ManualSection;
  /** The start and the end of the first word in the section's text that matched. */
  readonly match: readonly [number, number];
}

export class ManualSearch {
  readonly #sections: readonly ManualSection[];
  readonly #weights: readonly number[];
  readonly #index = new MiniSearch({
    fields: ["title", "words"],
    tokenize,
    processTerm: termsOf,
    searchOptions: {
      weights: { prefix: 0.4, fuzzy: 0.15 },
      boost: { title: 0.25 },
      bm25: { k: 1.2, b: 0.7, d: 0 },
    },
  });

  constructor(sections: readonly ManualSection[]) {
    this.#sections = sections;
    this.#weights = sections.map(weightOf);
    this.#index.addAll(
      sections.map((section, id) => ({ id, title: section.title, words: wordsOf(section) })),
    );
  }

  /** Returns the sections that have a word or one of its synonyms, each with its best match. */
  #matches(word: string, isUnfinished: boolean): Map<number, Match> {
    const own = this.#index.search(word, { prefix: isUnfinished });
    // Similar spellings would only add noise to a word that the manual has.
    const spelled = own.length > 0 || word.length < 5 ? own : this.#index.search(word, { fuzzy: 0.2 });
    const others = GROUPS.filter((group) => group.has(stemmer(word.toLowerCase())))
      .flatMap((group) => [...group.values()])
      .map((synonym) => this.#index.search(synonym));
    const best = new Map<number, Match>();
    const rarity = ({ length }: readonly unknown[]): number => Math.log(1 + this.#sections.length / length);
    for (const found of [spelled, ...others]) {
      // A rare synonym is not worth more than the reader's own word.
      const weight = found === spelled ? 1 : SYNONYM_WEIGHT * Math.min(1, rarity(spelled) / rarity(found));
      for (const { id, score, terms } of found) {
        const worth = weight * score;
        if (worth > (best.get(id)?.worth ?? 0)) best.set(id, { worth, terms });
      }
    }
    return best;
  }

  /** Returns the best sections. They need not have every word, but more words and rarer words rank higher. */
  find(query: string, count: number): Hit[] {
    // The name of the product says nothing, unless it is the whole query.
    const words = tokenize(query.replace(/\bprotolab\b/gi, "").trim() || query);
    const sums = new Map<number, Match>();
    for (const word of new Set(words)) {
      // The reader may still be typing the last word.
      for (const [id, { worth, terms }] of this.#matches(word, word === words.at(-1) && /\w$/.test(query))) {
        const sum = sums.get(id) ?? { worth: 0, terms: [] };
        sums.set(id, { worth: sum.worth + worth * this.#weights[id], terms: [...sum.terms, ...terms] });
      }
    }
    const found = [...sums].sort(([, a], [, b]) => b.worth - a.worth);
    return found.slice(0, count).map(([id, { terms }]) => {
      const section = this.#sections[id];
      const words = [...section.text.matchAll(/[\p{L}\p{N}]+/gu)];
      const first = words.find(([word]) => termsOf(word).some((term) => terms.includes(term)));
      return { section, match: first === undefined ? [0, 0] : [first.index, first.index + first[0].length] };
    });
  }
}
