/** Ranks the manual's sections for keywords or for a question. It runs in the reader's browser. */
import MiniSearch from "minisearch";
import { stemmer } from "stemmer";
import type { ManualSection } from "../messages.ts";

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
  [/^(?:changelog|index|gallery|architecture|recipes|reference\/(?:library|models\/|benchmarks))/, 0.4],
  [/^(?:notebooks|readme)/, 0.6],
  [/^reference/, 0.75],
];

/** Returns the stems under which a word is indexed. A name such as `electionTimeout` also counts as its words. */
function termsOf(word: string): string[] {
  const parts = word.split(/(?<=\p{Ll}{2})(?=\p{Lu})/u);
  const words = [word, ...(parts.length > 1 ? parts : [])].map((one) => one.toLowerCase());
  return words.filter((one) => !COMMON.has(one)).map((one) => stemmer(one));
}

const tokenize = (text: string): string[] => text.match(/[\p{L}\p{N}]+/gu) ?? [];

export interface Hit {
  readonly section: ManualSection;
  /** The start and the end of the first word in the section's text that matched. */
  readonly match: readonly [number, number];
}

export class ManualSearch {
  readonly #sections: readonly ManualSection[];
  readonly #index = new MiniSearch({
    fields: ["title", "page", "keywords", "text"],
    tokenize,
    processTerm: termsOf,
  });

  constructor(sections: readonly ManualSection[]) {
    this.#sections = sections;
    this.#index.addAll(sections.map((section, id) => ({ id, ...section })));
  }

  /** Returns the best sections. They need not have every word, but more words rank higher. */
  find(query: string, count: number): Hit[] {
    // The name of the product says nothing, unless it is the whole query.
    const found = this.#index.search(query.replace(/\bprotolab\b/gi, "").trim() || query, {
      // The reader may still be typing the last word.
      prefix: (_, i, terms) => i === terms.length - 1 && /\w$/.test(query),
      fuzzy: (term) => (term.length > 4 ? 0.2 : false),
      weights: { prefix: 0.4, fuzzy: 0.15 },
      boost: { title: 2.5, page: 1, keywords: 1.5 },
      boostDocument: (id: number) => WEIGHTS.find(([start]) => start.test(this.#sections[id].path))?.[1] ?? 1,
    });
    return found.slice(0, count).map(({ id, terms }) => {
      const section = this.#sections[id as number];
      const words = [...section.text.matchAll(/[\p{L}\p{N}]+/gu)];
      const first = words.find(([word]) => termsOf(word).some((term) => terms.includes(term)));
      return { section, match: first === undefined ? [0, 0] : [first.index, first.index + first[0].length] };
    });
  }
}
