/** The Home page: three ways in, a searchable list of notebooks, the stories, and the systems. */

import { messageOf } from "../../core/errors.ts";
import { headingOf } from "../explore/knobs.ts";
import { FIRST_TOPIC, type ListedNotebook, OWN_TOPIC, type StoryCard } from "../messages.ts";
import { element, fetchJson } from "./dom.ts";
import { navigationBar } from "./hosting.ts";
import { keepSearch } from "./kept-search.ts";
import { fetchNotebooks, followLink, notebookUrl, openCreated } from "./open-notebook.ts";
import { loadSystems } from "./workers.ts";

const questions = element("div", { class: "questions" });
const problem = element("p", { class: "problem", role: "alert", hidden: true });
const filter = element("input", { type: "search", id: "filter", placeholder: "raft, latency, retry" });

function complain(error: unknown): void {
  problem.textContent = messageOf(error);
  problem.hidden = false;
}

/** Returns a fallback for a request that failed, so that the rest of the page still appears. */
function nothing(error: unknown): [] {
  complain(error);
  return [];
}

const [notebooks, stories, systems] = await Promise.all([
  fetchNotebooks().catch(nothing),
  fetchJson<readonly StoryCard[]>("GET", "/stories.json").catch(nothing),
  loadSystems([]).catch(nothing),
]);

const picture = (src: string | undefined): HTMLElement | null =>
  src === undefined ? null : element("img", { class: "card-picture", src, alt: "" });

/** Creates a link to a notebook. A shipped notebook is first copied into the user's folder. */
function linkTo({ path, shipped }: ListedNotebook, text: string): HTMLElement {
  if (!shipped) return element("a", { href: notebookUrl(path) }, text);
  const click = (event: Event): void => {
    event.preventDefault();
    openCreated("copy", { path }).catch(complain);
  };
  const title = "Included with Protolab. Opens a copy in your folder.";
  return element("a", { href: notebookUrl(path), title, on: { click } }, text);
}

/** Creates a card with a picture and a text. The whole card follows the link in its heading. */
const entry = (src: string | undefined, heading: HTMLElement, ...text: (HTMLElement | null)[]): HTMLElement =>
  element("li", { class: "entry" }, picture(src), element("div", {}, heading, ...text));

function item(notebook: ListedNotebook): HTMLElement {
  const { path, title, answer, shipped, broken } = notebook;
  return entry(
    notebook.picture,
    broken ? element("span", { class: "broken" }, title) : linkTo(notebook, title),
    element("p", {}, answer),
    shipped || title === path ? null : element("small", {}, path),
  );
}

/** Creates the cards of the three ways in. */
function waysIn(): HTMLElement[] {
  const way = (src: string | undefined, link: HTMLElement, text: string): HTMLElement =>
    entry(src, element("h2", {}, link), element("p", {}, text));
  const lesson = (name: string, heading: string, text: string): HTMLElement[] =>
    notebooks
      .filter(({ path, topic }) => topic === FIRST_TOPIC && path.endsWith(`${name}.ipynb`))
      .map((notebook) => way(notebook.picture, linkTo(notebook, heading), text));
  return [
    ...stories
      .filter(({ query }) => new URLSearchParams(query).get("story") === "dead-leader")
      .map((story) =>
        way(
          story.picture,
          element("a", { href: `/explore?${story.query}` }, "Watch a story"),
          "Crash the leader of a Raft cluster, and watch the election. It takes a minute, and no code.",
        ),
      ),
    ...lesson(
      "start-here",
      "Take the course",
      "Lesson 1 guesses a formula for Raft's latency, tests it against a simulation, and repairs it.",
    ),
    ...lesson(
      "what-is-my-protocols-formula",
      "Test your own model",
      "Start from a small protocol and its formula. Change either, and see whether they still agree.",
    ),
  ];
}

/** Lists the notebooks by topic. The user's own and the course start unfolded, as do search results. */
function list(): void {
  const words = filter.value.toLowerCase().split(/\s+/);
  const shown = notebooks.filter(({ title, answer, path }) => {
    const text = `${title} ${answer} ${path}`.toLowerCase();
    return words.every((word) => text.includes(word));
  });
  const groups = [...new Set(shown.map(({ topic }) => topic))].map((name, i) => {
    const items = shown.filter(({ topic }) => topic === name).map(item);
    const summary = element("summary", {}, element("h2", {}, name), ` (${items.length})`);
    const isOpen = i === 0 || name === FIRST_TOPIC || filter.value.trim() !== "";
    return element("details", { open: isOpen }, summary, element("ul", {}, ...items));
  });
  const none = element("p", {}, notebooks.length === 0 ? "" : "No notebooks match your search.");
  questions.replaceChildren(...(groups.length === 0 ? [none] : groups));
}

/** Lists links to the user's own systems, or to the shipped ones. */
function systemList(isOwn: boolean): HTMLElement {
  const items = systems
    .filter(({ topic }) => (topic === OWN_TOPIC) === isOwn)
    .map((system) =>
      element("li", {}, element("a", { href: `/explore?system=${system.id}` }, headingOf(system))),
    );
  return element("ul", { class: "systems" }, ...items);
}
const own = systems.some(({ topic }) => topic === OWN_TOPIC)
  ? [element("h2", {}, OWN_TOPIC), systemList(true)]
  : [];

const card = ({ question, query, picture: src }: StoryCard): HTMLElement =>
  element(
    "li",
    {},
    element("a", { class: "card", href: `/explore?${query}` }, element("strong", {}, question), picture(src)),
  );

function newButton(text: string, isBlank: boolean): HTMLElement {
  const click = (): void => void openCreated("new", { isBlank }).catch(complain);
  return element("button", { type: "button", on: { click } }, text);
}

document.title = "Protolab";
document.body.append(
  navigationBar("home"),
  element(
    "main",
    { class: "home" },
    element("h1", {}, "How fast is a distributed system, and how good is the formula for it?"),
    problem,
    element("ul", { class: "ways" }, ...waysIn()),
    ...own,
    element(
      "div",
      { class: "filter" },
      element("label", { for: "filter" }, "Search notebooks"),
      filter,
      newButton("New notebook", false),
      newButton("Blank notebook", true),
    ),
    questions,
    element("h2", {}, "Stories"),
    element("ul", { class: "stories" }, ...stories.map(card)),
    element("h2", {}, "All systems"),
    systemList(false),
  ),
);
keepSearch(filter, list);
// The manual's page of a shipped notebook links here.
const wanted = new URLSearchParams(location.search).get("open");
if (wanted !== null) {
  history.replaceState(null, "", "/");
  followLink("", encodeURI(wanted)).catch(complain);
}
