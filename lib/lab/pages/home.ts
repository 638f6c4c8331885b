/** The Home page: an interactive chart, the stories, and a searchable list of notebooks with one-sentence summaries. */

import { capitalized, numberOf } from "../explore/knobs.ts";
import { FIRST_SYSTEM, readState, stateText } from "../explore/table.ts";
import { FIRST_TOPIC, type ListedNotebook, OWN_TOPIC, type StoryCard } from "../messages.ts";
import { CurveScheduler } from "./curve-scheduler.ts";
import { element, fetchJson, reasonOf, showDrawing } from "./dom.ts";
import { navigationBar } from "./hosting.ts";
import { knobRow } from "./knob.ts";
import { trust } from "./trust.ts";
import { loadSystems, startWorker } from "./workers.ts";

const questions = element("div", { class: "questions" });
const problem = element("p", { class: "problem", role: "alert", hidden: true });
const filter = element("input", { type: "search", id: "filter", placeholder: "raft, latency, retry" });
const figure = element("div", { class: "figure" });
let notebooks: readonly ListedNotebook[] = [];

function complain(error: unknown): void {
  problem.textContent = reasonOf(error);
  problem.hidden = false;
}

/** Opens a notebook. A shipped notebook is first copied into the user's folder. */
async function open({ path, shipped }: ListedNotebook): Promise<void> {
  try {
    const copy = shipped ? (await fetchJson<{ path: string }>("POST", "/api/copy", { path })).path : path;
    if (shipped) trust(copy);
    location.assign(`/notebook?path=${encodeURIComponent(copy)}`);
  } catch (error) {
    complain(error);
  }
}

const create = element("button", { type: "button" }, "New notebook");
create.addEventListener("click", () =>
  fetchJson<{ path: string }>("POST", "/api/new", {}).then(({ path }) => {
    trust(path);
    location.assign(`/notebook?path=${encodeURIComponent(path)}`);
  }, complain),
);

function item(notebook: ListedNotebook): HTMLElement {
  const { path, title, answer, shipped, broken } = notebook;
  const link = element(
    "a",
    {
      href: `/notebook?path=${encodeURIComponent(path)}`,
      title: shipped ? "Included with Protolab. Opens a copy in your folder." : undefined,
    },
    title,
  );
  if (shipped)
    link.addEventListener("click", (event) => {
      event.preventDefault();
      void open(notebook);
    });
  return element(
    "li",
    { class: broken ? "broken" : "" },
    broken ? element("span", {}, title) : link,
    answer === "" ? null : element("p", {}, answer),
    shipped ? null : element("small", {}, path),
  );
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

const systems = await loadSystems([FIRST_SYSTEM]);

/**
 * The state of the interactive chart. The link to the Explore page includes this state, so that Explore opens
 * with the same values.
 */
let state = readState("");
const first = state.system;
const explore = element("a", { class: "button main" }, "Compare with a simulation");
const draw = startWorker((answer) => {
  if (answer.is === "curve" && answer.id === curve.id) {
    showDrawing(figure, answer.svg, `Chart of ${first.measure} against request rate`);
    curve.drawn();
  } else if (answer.is === "wrong") {
    curve.failed();
    complain(new Error(answer.message));
  }
});
const curve = new CurveScheduler((kind, id) => {
  const width = Math.max(320, Math.min(620, figure.clientWidth || 620));
  explore.href = `/explore?${stateText(state)}`;
  draw({ ask: "curve", id, state: stateText(state), width, sketch: kind === "sketch" });
});
const sliders = first.knobs
  .filter(({ name }) => name === "payload" || name === "fsync")
  .map((knob) =>
    knobRow(knob, state.values[knob.name], (text) => {
      numberOf(first, knob, text);
      state = { ...state, values: { ...state.values, [knob.name]: text } };
      curve.request("sketch");
    }),
  );

/** Lists links to the user's own systems, or to the shipped ones. */
function systemList(isOwn: boolean): HTMLElement {
  const items = systems
    .filter(({ topic }) => (topic === OWN_TOPIC) === isOwn)
    .map(({ id, title }) =>
      element("li", {}, element("a", { href: `/explore?system=${id}` }, capitalized(title))),
    );
  return element("ul", { class: "systems" }, ...items);
}
const own = systems.some(({ topic }) => topic === OWN_TOPIC)
  ? [element("h2", {}, OWN_TOPIC), systemList(true)]
  : [];

const card = ({ question, query, picture }: StoryCard): HTMLElement =>
  element(
    "li",
    {},
    element(
      "a",
      { class: "card", href: `/explore?${query}` },
      element("strong", {}, question),
      element("img", { class: "card-picture", src: picture, alt: "" }),
    ),
  );
const stories = element("ul", { class: "stories" });
fetchJson<StoryCard[]>("GET", "/stories.json").then((cards) => stories.append(...cards.map(card)), complain);

document.title = "Protolab";
document.body.append(
  navigationBar("home"),
  element(
    "main",
    { class: "home" },
    element(
      "p",
      { class: "lead" },
      "How fast is a distributed system, and how well does a model predict it? Explore a system with sliders, or open a notebook for a complete study.",
    ),
    element(
      "section",
      { class: "live" },
      element("h1", {}, first.question),
      element("p", {}, "The model's prediction for five nodes at one site. Move a slider to update it."),
      figure,
      element("div", { class: "controls" }, ...sliders),
      element("p", {}, explore),
      ...own,
    ),
    element(
      "section",
      { class: "all" },
      element("div", { class: "filter" }, element("label", { for: "filter" }, "Search notebooks"), filter),
      element("p", {}, create),
      problem,
      questions,
    ),
    element(
      "section",
      { class: "tour" },
      element("h2", {}, "Stories"),
      stories,
      element("h2", {}, "All systems"),
      systemList(false),
    ),
  ),
);
curve.request("sketch");
filter.addEventListener("input", list);
fetchJson<{ notebooks: readonly ListedNotebook[] }>("GET", "/api/notebooks").then((answer) => {
  ({ notebooks } = answer);
  list();
}, complain);
