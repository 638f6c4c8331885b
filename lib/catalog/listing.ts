/** What commands print of many things of a kind: a list, the part of it that a question is about, or one of them in full. */

import { show } from "../core/errors.ts";
import { columns } from "../core/text-table.ts";
import { QUESTIONS, type Question } from "./questions.ts";
import { hits, subjectOf } from "./search-words.ts";

/** Things of a kind, and how each is printed. */
export interface Listing<T> {
  /** The command that prints them. */
  readonly command: string;
  readonly all: ReadonlyMap<string, T>;
  /** One that is not in `all`, a file of the user's own; throws where there is none. */
  other(name: string): T | Promise<T>;
  /** Name, title and source. */
  line(one: T): readonly [string, string, string];
  /** What is searched besides its line. */
  about(one: T): readonly string[];
  /** Names of those that answer a question, best first. */
  answers(question: Question): readonly string[];
  json(one: T): object;
  text(one: T, width: number): readonly string[];
}

/** Returns the text or JSON for all entries, for one entry by its name, or for a search. JSON needs an exact name. */
export async function lookUp<T>(
  listing: Listing<T>,
  name: string | undefined,
  json: boolean,
  width: number,
): Promise<string> {
  const { command, all } = listing;
  const { found, note } = name === undefined ? { found: [...all.values()], note: "" } : search(listing, name);
  if (name === undefined && json) return JSON.stringify(found.map(listing.json), null, 2);
  if (name === undefined || !(json || all.has(name) || found.length === 0)) {
    const lines = columns(found.map(listing.line));
    return `${note}${lines.join("\n")}\n\nnpx protolab ${command} NAME shows more; a word or a question lists those that match it.`;
  }
  const one = all.get(name) ?? (await listing.other(name));
  return json ? JSON.stringify(listing.json(one), null, 2) : listing.text(one, width).join("\n");
}

/** What a question has in common with another, or with a thing. */
interface Match<T> {
  readonly things: readonly T[];
  readonly hits: number;
}

/**
 * Those that answer the question come first, then those whose own text has all its words. Where nothing has all of them, a question of
 * several words lists those that answer the nearest ones.
 */
function search<T>(
  listing: Listing<T>,
  asked: string,
): { readonly found: readonly T[]; readonly note: string } {
  const { all } = listing;
  const words = subjectOf(asked);
  const matches = (textOf: (question: Question) => string): Match<T>[] =>
    QUESTIONS.map((question) => ({
      things: listing.answers(question).flatMap((name) => all.get(name) ?? []),
      hits: hits(words, textOf(question)),
    }));
  const inQuestion = matches(({ asks }) => asks);
  const inWords = matches(({ asks, words: others }) => `${asks} ${others}`);
  const own = [...all.values()].map((one) => ({
    things: [one],
    hits: hits(words, [...listing.line(one), ...listing.about(one)].join("\n")),
  }));
  const found = thingsWith([...inQuestion, ...inWords, ...own], words.length);
  const most = Math.max(...inWords.map((match) => match.hits));
  // A path is no question.
  if (found.length > 0 || most === 0 || !/^[^./\\]+ [^./\\]+$/.test(asked)) return { found, note: "" };
  return {
    found: thingsWith([...inQuestion, ...inWords], most),
    note: `Nothing is about all of ${show(asked)}; nearest to it:\n\n`,
  };
}

const thingsWith = <T>(matches: readonly Match<T>[], least: number): T[] => [
  ...new Set(matches.filter((match) => match.hits >= least).flatMap(({ things }) => things)),
];
