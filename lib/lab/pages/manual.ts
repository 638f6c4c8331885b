/** The search of the manual. Its index is loaded when the reader first uses the search field. */
import { type Hit, ManualSearch } from "../manual/search.ts";
import type { ManualSection } from "../messages.ts";
import { element, keyboardScrollable } from "./dom.ts";
import { keepSearch } from "./kept-search.ts";

const MAX_RESULTS = 20;
/** Characters of context before and after the first match in a result's excerpt. */
const BEFORE = 60;
const AFTER = 160;

const field = document.getElementById("search") as HTMLInputElement;
const results = document.getElementById("results") as HTMLElement;
const article = document.querySelector("article") as HTMLElement;
const root = field.dataset["root"] ?? "";

let index: Promise<ManualSearch> | undefined;

async function loadIndex(): Promise<ManualSearch> {
  await new Promise((load, error) =>
    document.head.append(element("script", { src: `${root}sections.js`, on: { load, error } })),
  );
  const { manualSections: sections } = globalThis as unknown as { manualSections: ManualSection[] };
  return new ManualSearch(sections);
}

/** Returns the text around the first match, with the match highlighted. */
function excerpt({ section: { text }, match: [at, end] }: Hit): HTMLElement {
  const before = at > BEFORE ? text.slice(at - BEFORE, at).replace(/^\S*/, "…") : text.slice(0, at);
  const after =
    text.length > end + AFTER ? text.slice(end, end + AFTER).replace(/\S*$/, "…") : text.slice(end);
  return element("p", {}, before, element("mark", {}, text.slice(at, end)), after);
}

function resultItem(hit: Hit): HTMLElement {
  const { path, page, title } = hit.section;
  const link = element("a", { href: root + path, on: { click: close } }, title);
  return element("li", {}, link, page === title ? null : element("small", {}, ` ${page}`), excerpt(hit));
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
  const items = await index
    .then((loaded) => loaded.find(field.value, MAX_RESULTS).map(resultItem))
    .catch(() => null);
  const status =
    items === null
      ? "The search index could not be loaded."
      : items.length === 0
        ? "No page matches."
        : "Best matches";
  results.replaceChildren(element("h1", {}, status), element("ol", {}, ...(items ?? [])));
}

keepSearch(field, () => void search());
field.addEventListener("keydown", ({ key }) => {
  if (key === "Enter") results.querySelector("a")?.click();
});
for (const box of article.querySelectorAll<HTMLElement>("pre, .wide, .html, .formula"))
  keyboardScrollable(box);
const current = document.querySelector<HTMLElement>(".contents [aria-current]");
current?.closest("nav")?.scrollTo({ top: current.offsetTop - innerHeight / 2 });
