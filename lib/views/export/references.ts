/**
 * Generates BibTeX entries for the sources of models, protocols, and published tables.
 *
 * The code cites works in the form `Gray, Lamport 2006, §4`. Their entries are in
 * `data/published/references.bib`.
 */
import { readFileSync } from "node:fs";
import { unknownName } from "../../core/errors.ts";
import { projectFile } from "../../input/project-file.ts";
import { publishedNames, publishedTable } from "../../input/published-table.ts";
import { modelIndex } from "../../models/index.ts";
import { findProtocol, protocolIndex } from "../../protocols/index.ts";
import { protolabVersion } from "./version.ts";

/** A BibTeX entry, with the year and authors by which citations are matched to it. */
interface Work {
  readonly entry: string;
  readonly year: string;
  /** Surnames without accents, in the order of the paper. */
  readonly authors: readonly string[];
}

/** Removes accents and LaTeX markup, so that `Tak{\'a}cs` and `Takács` compare equal. */
const plain = (text: string): string =>
  text
    .replace(/\\\W|\\[a-z](?=\{)|[{}]/g, "")
    .normalize("NFD")
    .replace(/\p{M}/gu, "");

const surname = (author: string): string => plain(author).split(" ").at(-1) as string;

let cachedWorks: readonly Work[] | null = null;

function works(): readonly Work[] {
  cachedWorks ??= readFileSync(projectFile("data/published/references.bib"), "utf8")
    .split(/^(?=@)/m)
    .slice(1)
    .map((entry) => {
      const field = (name: string): string =>
        new RegExp(`^  ${name} = \\{(.*)\\},?$`, "m").exec(entry)?.[1] as string;
      const authors = field("author").split(" and ");
      return { entry: entry.trimEnd(), year: field("year"), authors: authors.map(surname) };
    });
  return cachedWorks;
}

/** Matches a year in a citation, but not part of an article number such as an arXiv ID. */
const YEAR = /(?<![\d.:])(?:19|20)\d\d(?![\d.]\d)/g;

/** Returns the BibTeX entries of the works that a string cites by surname and year, in order of citation. */
export function worksIn(text: string): string[] {
  const found = new Set<string>();
  const normalized = plain(text);
  let from = 0;
  for (const { 0: year, index = 0 } of normalized.matchAll(YEAR)) {
    // The words between the previous year and this one include the authors, such as `Gray, Lamport`.
    const named = new Set(normalized.slice(from, index).match(/[\p{L}'-]+/gu));
    from = index + year.length;
    let best: Work | null = null;
    let bestFit = 0;
    for (const work of works()) {
      if (work.year !== year || !named.has(work.authors[0])) continue;
      const known = work.authors.filter((author) => named.has(author)).length;
      // Prefer a work whose authors are all named. `Ongaro 2014` then matches the thesis, not the Raft paper.
      const fit = known + (known === work.authors.length ? 0.5 : 0);
      if (fit > bestFit) {
        best = work;
        bestFit = fit;
      }
    }
    if (best !== null) found.add(best.entry);
  }
  return [...found];
}

/** Returns the citations of a model, a protocol, or a published table. */
function sourcesOf(name: string): readonly string[] {
  const model = modelIndex.get(name);
  if (model !== undefined) return model.cites;
  const protocol = findProtocol(name);
  if (protocol !== undefined) return protocol.source.split("; ");
  const tables = publishedNames();
  if (tables.includes(name)) return [publishedTable(name).source];
  const known = [...modelIndex.keys(), ...protocolIndex.keys(), ...tables];
  throw unknownName("cite", "model, protocol, or table", name, known);
}

/** Returns whether a name is a built-in model or protocol. User-defined ones have no bibliography entries. */
export const hasSources = (name: string): boolean => modelIndex.has(name) || protocolIndex.has(name);

/** Defines `\url` for a document that loads neither the url package nor hyperref. */
const URL_FALLBACK = '@preamble{"\\providecommand{\\url}[1]{\\texttt{\\detokenize{#1}}}"}';

const software = (): string =>
  [
    "@misc{protolab,",
    "  key = {Protolab},",
    "  title = {{Protolab: Simulators and Closed-Form Models of Distributed Systems}},",
    `  note = {Version ${protolabVersion()}}`,
    "}",
  ].join("\n");

/**
 * Returns BibTeX entries for Protolab and for the sources of the named models, protocols, and published
 * tables.
 *
 * Each work appears once. Comments at the top list the full citations of each name, including section numbers
 * and sources without an entry, such as source code.
 *
 * @throws UsageError for an unknown name
 * @example
 * bibtex(["mmc", "raft"]).includes("@book{kleinrock1975,"); // => true
 */
export function bibtex(names: readonly string[]): string {
  const sources = [...new Set(names)].map((name) => [name, sourcesOf(name)] as const);
  const entries = new Set(sources.flatMap(([, texts]) => texts.flatMap(worksIn)));
  // BibTeX has no comment character. It skips text between entries, but any @ starts an entry.
  const notes = sources.map(([name, texts]) =>
    `% ${name}: ${texts.join("; ")}`.replaceAll("@", " at ").replace(/\s+/g, " "),
  );
  const preamble = [...entries].some((entry) => entry.includes("\\url{")) ? [URL_FALLBACK] : [];
  return [...(notes.length > 0 ? [notes.join("\n")] : []), ...preamble, software(), ...entries].join("\n\n");
}
