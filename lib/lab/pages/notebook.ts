/**
 * The notebook editor page, which edits cells, runs them in the kernel, and saves them to the notebook's
 * file.
 */
import { Freshness, withSummary } from "../freshness.ts";
import type { CellView, NotebookEvent, OpenedNotebook, WrittenCode } from "../messages.ts";
import { Cell, type CellOwner } from "./cell.ts";
import { CellList } from "./cell-list.ts";
import { Connection } from "./connection.ts";
import { DebouncedTask } from "./debounced-task.ts";
import { element, fetchJson, reasonOf, ServerError } from "./dom.ts";
import { type Draft, dropDraft, keepDraft, readDraft } from "./draft.ts";
import { navigationBar } from "./hosting.ts";
import { mayRun, trust } from "./trust.ts";

const path = new URLSearchParams(location.search).get("path") ?? "";
const apiUrl = (endpoint: string): string => `/api/${endpoint}?path=${encodeURIComponent(path)}`;

const status = element("p", { role: "status", class: "state" });
const kernel = element("span", { class: "kernel" }, "Starting kernel…");
const notice = element("div", { class: "notice", role: "alert", hidden: true });
const container = element("div", { class: "cells" });

let seen: string | null = "";
let freshness = new Freshness([]);

const connection = new Connection(path, handleEvent, () => {
  kernel.textContent = "The workbench is not responding. Your changes are kept in this browser.";
});

const owner: CellOwner = {
  connection,
  changed: () => changed(),
  selected: (cell) => list.select(cell),
  run: (cell, then) => {
    void run(cell);
    if (then === "next") list.next(cell, () => make("code"));
  },
  move: (cell, by) => list.move(cell, by),
  remove: (cell) => list.remove(cell),
  save: () => void save(),
  above: (cell) => codeOf(list.cells.slice(0, list.cells.indexOf(cell))),
};
const list = new CellList(container, () => changed());

function make(type: CellView["type"]): Cell {
  const id = crypto.randomUUID().slice(0, 8);
  return new Cell({ id, type, source: "", html: "", count: null, tags: [] }, owner);
}

/** Returns the code cells that are not blank. */
const codeOf = (cells: readonly Cell[]): readonly WrittenCode[] =>
  cells
    .filter(({ type, source }) => type === "code" && source.trim() !== "")
    .map(({ id, source }) => ({ id, source }));

const written = (): Draft["cells"] =>
  list.cells.map(({ id, type, source, outOfDate }) => ({ id, type, source, outOfDate }));

function markOutOfDate(): void {
  const code = codeOf(list.cells);
  const old = withSummary(code, freshness.outOfDate(code));
  for (const cell of list.cells) cell.outOfDate = old.has(cell.id);
}

function changed(): void {
  markOutOfDate();
  status.textContent = "Not saved";
  keepDraft(path, () => ({ seen, cells: written() }));
  if (isAutomatic.checked) autoRun.schedule();
}

function handleKernelEvent(event: Extract<NotebookEvent, { readonly kernel: string }>): void {
  const words = {
    starting: "Starting kernel…",
    ready: "Kernel ready",
    ended: `Kernel not running: ${event.why ?? "not started yet"}. Running a cell starts a new kernel with no variables.`,
  };
  kernel.textContent = words[event.kernel];
  if (event.kernel !== "ready" || event.ran !== undefined) freshness.kernelStarted();
  for (const ran of event.ran ?? []) freshness.ran(codeOf(list.cells), ran);
  markOutOfDate();
}

/** Handles an event from the server. Another browser tab may have caused the event. */
function handleEvent(event: NotebookEvent): void {
  if ("kernel" in event) handleKernelEvent(event);
  else if ("files" in event) handleFilesEvent(event);
  else handleCellEvent(event);
}

/** A file event changes the notebook only if a cell becomes out of date or up to date. */
function handleFilesEvent({ files }: Extract<NotebookEvent, { readonly files: unknown }>): void {
  const before = list.cells.map(({ outOfDate }) => outOfDate);
  freshness.filesChanged(files);
  markOutOfDate();
  if (list.cells.some(({ outOfDate }, i) => outOfDate !== before[i])) changed();
  else if (isAutomatic.checked) autoRun.schedule();
}

function handleCellEvent(event: Extract<NotebookEvent, { readonly cell: string }>): void {
  const cell = list.cells.find(({ id }) => id === event.cell);
  if (cell === undefined) return;
  if (event.is === "running") cell.isRunning = true;
  else if (event.is === "shown") cell.show(event.html);
  else {
    cell.isRunning = false;
    if (event.count === undefined) return;
    cell.showCount(event.count);
    freshness.ran(codeOf(list.cells), event.ran ?? cell);
    markOutOfDate();
  }
}

/** Runs a code cell or renders a Markdown cell. Returns true on success. */
async function run(cell: Cell): Promise<boolean> {
  try {
    if (cell.type !== "code") {
      if (cell.type === "markdown")
        cell.showRendered(await connection.request<string>({ ask: "render", text: cell.source }));
      return true;
    }
    if (cell.source.trim() === "") return true;
    if (!(await mayRun(path, notice))) return false;
    const ok = await connection.request<boolean>({ ask: "run", cell: cell.id, code: cell.source });
    // All tabs show the new outputs, but only the tab that ran the cell marks them as unsaved.
    status.textContent = "Not saved";
    keepDraft(path, () => ({ seen, cells: written() }));
    return ok;
  } catch (error) {
    showNotice(reasonOf(error));
    return false;
  }
}

/**
 * Runs code cells in order, and stops at the first failure.
 *
 * @param done the status message to show on success
 * @param which the ids of the cells to run. Defaults to all.
 */
async function runAll(done: string, which?: ReadonlySet<string>): Promise<void> {
  for (const cell of list.cells) {
    if (cell.type !== "code" || which?.has(cell.id) === false) continue;
    if (await run(cell)) continue;
    cell.box.scrollIntoView({ block: "center" });
    status.textContent = "Stopped at a cell that failed or was canceled";
    return;
  }
  status.textContent = done;
}

const runOutOfDate = (): Promise<void> =>
  runAll("Everything is up to date", new Set(freshness.toRun(codeOf(list.cells))));

/** Reruns out-of-date cells when the user pauses typing. */
const autoRun = new DebouncedTask(async () => {
  if (list.cells.some(({ outOfDate }) => outOfDate)) await runOutOfDate();
}, 800);
const isAutomatic = element("input", { type: "checkbox", id: "automatic" });
isAutomatic.checked = localStorage.getItem(`automatic ${path}`) !== null;
isAutomatic.addEventListener("change", () => {
  if (!isAutomatic.checked) return localStorage.removeItem(`automatic ${path}`);
  localStorage.setItem(`automatic ${path}`, "yes");
  autoRun.schedule();
});

/** Shows a notice above the cells, with a button for each choice. */
function showNotice(text: string, ...choices: readonly (readonly [string, () => void])[]): void {
  const close = (): void => {
    notice.hidden = true;
  };
  const buttons = [...choices, ["Close", () => {}] as const].map(([name, act]) => {
    const press = (): void => {
      close();
      act();
    };
    return element("button", { type: "button", on: { click: press } }, name);
  });
  notice.replaceChildren(element("span", {}, text), ...buttons);
  notice.hidden = false;
}

/** Saves the notebook. Returns true on success. */
async function save(): Promise<boolean> {
  const cells = written();
  try {
    ({ seen } = await fetchJson<{ seen: string }>("PUT", apiUrl("notebook"), { cells, seen }));
  } catch (error) {
    const overwrite = (): void => {
      seen = null;
      void save();
    };
    if (error instanceof ServerError && error.status === 409)
      showNotice(
        `Not saved: ${error.message}.`,
        ["Save anyway", overwrite],
        ["Discard changes and reload", reloadFromDisk],
      );
    else showNotice(`Not saved: ${reasonOf(error)}. Your changes are still in this page.`);
    return false;
  }
  status.textContent = "Saved";
  dropDraft(path);
  return true;
}

/**
 * Saves the notebook and opens a related page in a new tab. The tab is opened before saving, because popup
 * blockers allow a new tab only immediately after a click.
 *
 * @param page returns the URL to open
 */
async function inNewTab(page: () => Promise<string>): Promise<void> {
  const tab = window.open("", "_blank");
  if (tab !== null) tab.opener = null;
  try {
    if (!(await save())) return tab?.close();
    const to = await page();
    if (tab !== null) tab.location = to;
  } catch (error) {
    tab?.close();
    showNotice(reasonOf(error));
  }
}

async function report(): Promise<string> {
  const { path: page } = await fetchJson<{ path: string }>("POST", apiUrl("report"));
  status.textContent = `Report saved to ${page}`;
  return `/report?path=${encodeURIComponent(page)}`;
}

async function stop(): Promise<void> {
  try {
    if (!(await connection.request<boolean>({ ask: "stop" })))
      showNotice(
        "The cell did not stop. You can restart the kernel to end it, but all variables will be lost.",
        ["Restart", () => void restart()],
      );
  } catch (error) {
    showNotice(reasonOf(error));
  }
}

async function restart(): Promise<void> {
  try {
    await connection.request({ ask: "restart" });
  } catch (error) {
    showNotice(reasonOf(error));
  }
}

/**
 * Loads the notebook and applies any unsaved draft that is stored in this browser.
 *
 * @param discardDraft whether to discard the draft instead of applying it
 */
async function load(discardDraft = false): Promise<void> {
  const draft = discardDraft ? undefined : readDraft(path);
  const opened = await fetchJson<OpenedNotebook>("GET", apiUrl("notebook")).catch((error) => {
    // Show the draft even if the file has been deleted.
    if (draft === undefined || !(error instanceof ServerError && error.status === 404)) throw error;
    return { path, seen: "", isShipped: false, cells: [], files: {} };
  });
  if (discardDraft) dropDraft(path);
  if (opened.isShipped) trust(path);
  const read = new Map(opened.cells.map((cell) => [cell.id, cell]));
  const blank = { html: "", count: null, tags: [] };
  const cells = draft?.cells.map((cell) => ({ ...blank, ...read.get(cell.id), ...cell })) ?? opened.cells;
  seen = draft?.seen ?? opened.seen;
  list.fill(cells.map((cell) => new Cell(cell, owner)));
  freshness = new Freshness(
    cells.filter(({ type, count, html }) => type === "code" && (count !== null || html !== "")),
  );
  freshness.filesChanged(opened.files);
  markOutOfDate();
  if (draft !== undefined)
    showNotice("Restored your unsaved changes.", ["Discard changes and reload", reloadFromDisk]);
  status.textContent = draft === undefined ? "" : "Not saved";
}

/** Discards the draft and reloads the file. */
function reloadFromDisk(): void {
  load(true).catch((error) => showNotice(reasonOf(error)));
}

function find(): void {
  const text = field.value;
  if (text === "") return;
  const found = list.findNext(text);
  status.textContent = found === 0 ? "Not found" : `Found in ${found} ${found === 1 ? "cell" : "cells"}`;
}

const field = element("input", {
  type: "search",
  "aria-label": "Find in all cells",
  placeholder: "Find in all cells",
});
field.addEventListener("keydown", (event) => {
  if (event.key === "Enter") find();
});
const button = (name: string, act: () => void, kind = ""): HTMLElement =>
  element("button", { type: "button", class: kind, on: { click: act } }, name);

document.title = `${path.split("/").at(-1)} · Protolab`;
const bar = element(
  "div",
  { class: "bar", role: "toolbar", "aria-label": "Notebook" },
  button("Run all", () => void runAll("All cells ran"), "main"),
  button("Run out-of-date cells", () => void runOutOfDate()),
  element("label", { class: "switch", for: "automatic" }, isAutomatic, "Auto-run"),
  button("Stop", () => void stop()),
  button("Restart", () => void restart()),
  button("+ Code", () => list.add(make("code"))),
  button("+ Text", () => list.add(make("markdown"))),
  button("Undo", () => list.undo()),
  button("Save", () => void save()),
  button("Report", () => void inNewTab(report)),
  button("Open as app", () => void inNewTab(async () => `/app?path=${encodeURIComponent(path)}`)),
  field,
  status,
);
const file = element("p", { class: "file" }, path, " · ", kernel);
const main = element("main", {}, bar, element("div", { class: "notebook" }, file, notice, container));
document.body.append(navigationBar("notebook"), main);
list.listen({ run: owner.run, save: owner.save, make });
// Connecting starts the kernel, so connect only if the notebook has loaded.
load().then(
  () => connection.open(),
  (error) => main.replaceChildren(element("h1", { class: "problem", role: "alert" }, reasonOf(error))),
);
