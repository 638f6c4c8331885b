/** The search of the manual. Its index is loaded when the reader first uses the search field. */
import MiniSearch from "minisearch";
import type { ManualSection } from "../messages.ts";
import { element, keyboardScrollable } from "./dom.ts";

const MAX_RESULTS = 20;
/** Characters of context before and after the first match in a result's excerpt. */
const BEFORE = 60;
const AFTER = 160;
/** Weight of the generated reference and the changelog, so that a guide on the same subject comes first. */
const LOOKUP_WEIGHT = 0.4;

const field = document.getElementById("search") as HTMLInputElement;
const results = document.getElementById("results") as HTMLElement;
const article = document.querySelector("article") as HTMLElement;
const root = field.dataset["root"] ?? "";

interface Index {
  readonly sections: readonly ManualSection[];
  readonly words: MiniSearch;
}
let index: Promise<Index> | undefined;

async function loadIndex(): Promise<Index> {
  await new Promise((load, error) =>
    document.head.append(element("script", { src: `${root}sections.js`, on: { load, error } })),
  );
  const { manualSections: sections } = globalThis as unknown as { manualSections: ManualSection[] };
  const words = new MiniSearch({ fields: ["title", "page", "text"] });
  words.addAll(sections.map((section, id) => ({ id, ...section })));
  return { sections, words };
}

/** Returns the text around the first match, with the match highlighted. */
function excerpt(text: string, terms: readonly string[]): HTMLElement {
  const lower = text.toLowerCase();
  const term = terms.find((word) => lower.includes(word)) ?? "";
  const at = lower.indexOf(term);
  const end = at + term.length;
  const before = at > BEFORE ? text.slice(at - BEFORE, at).replace(/^\S*/, "…") : text.slice(0, at);
  const after =
    text.length > end + AFTER ? text.slice(end, end + AFTER).replace(/\S*$/, "…") : text.slice(end);
  return element("p", {}, before, element("mark", {}, text.slice(at, end)), after);
}

function resultItems({ sections, words }: Index, query: string): HTMLElement[] {
  const found = words.search(query, {
    combineWith: "AND",
    prefix: true,
    fuzzy: (term) => (term.length > 4 ? 0.2 : false),
    boost: { title: 4, page: 1.5 },
    boostDocument: (id: number) =>
      /^(reference|changelog|contributing)/.test(sections[id].path) ? LOOKUP_WEIGHT : 1,
  });
  return found.slice(0, MAX_RESULTS).map(({ id, terms }) => {
    const { path, page, title, text } = sections[id as number];
    const link = element("a", { href: root + path, on: { click: close } }, title);
    return element(
      "li",
      {},
      link,
      page === title ? null : element("small", {}, ` ${page}`),
      excerpt(text, terms),
    );
  });
}

function close(): void {
  field.value = "";
  void search();
}

async function search(): Promise<void> {
  const isSearching = field.value.trim() !== "";
  results.hidden = !isSearching;
  article.hidden = isSearching;
  if (!isSearching) return;
  index ??= loadIndex();
  const items = await index.then((loaded) => resultItems(loaded, field.value)).catch(() => null);
  const status =
    items === null
      ? "The search index could not be loaded."
      : items.length === 0
        ? "No page matches."
        : "Best matches";
  results.replaceChildren(element("h1", {}, status), element("ol", {}, ...(items ?? [])));
}

field.addEventListener("input", () => void search());
field.addEventListener("keydown", ({ key }) => {
  if (key === "Enter") results.querySelector("a")?.click();
});
for (const box of article.querySelectorAll<HTMLElement>("pre, .wide, .html, .formula"))
  keyboardScrollable(box);
const current = document.querySelector<HTMLElement>(".contents [aria-current]");
current?.closest("nav")?.scrollTo({ top: current.offsetTop - innerHeight / 2 });
