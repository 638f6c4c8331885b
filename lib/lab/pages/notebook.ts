/**
 * The notebook editor page, which edits cells, runs them in the kernel, and saves them to the notebook's
 * file.
 */

import { messageOf } from "../../core/errors.ts";
import { listed } from "../../core/words.ts";
import { Freshness, withSummary } from "../freshness.ts";
import type { CellView, NotebookEvent, OpenedNotebook, WrittenCode } from "../messages.ts";
import { RunQueue } from "../run-queue.ts";
import { Cell, type CellOwner } from "./cell.ts";
import { CellList } from "./cell-list.ts";
import { roleButtons } from "./cell-roles.ts";
import { Connection } from "./connection.ts";
import { DebouncedTask } from "./debounced-task.ts";
import { element, fetchJson, ServerError } from "./dom.ts";
import { type Draft, dropDraft, keepDraft, readDraft } from "./draft.ts";
import { navigationBar } from "./hosting.ts";
import { NotebookName } from "./notebook-name.ts";
import { notebookPath, storageKey, urlOf } from "./notebook-path.ts";
import { followLink } from "./open-notebook.ts";
import { mayRun, trust } from "./trust.ts";

/** The notice that holds only until the next run. */
const NEEDS_FAILED = "Your cell did not run, because it needs a cell that failed.";

const UP_TO_DATE = "Everything is up to date";

const status = element("p", { role: "status", class: "state" });
const saveStatus = element("span", { role: "status", class: "state" });
const kernel = element("span", { class: "kernel" }, "Starting kernel…");
const notice = element("div", { class: "notice", role: "alert", hidden: true });
const container = element("div", { class: "cells" });
const file = new NotebookName();

let seen: string | null = "";
let freshness = new Freshness([]);
let isKernelReady = false;
let isCompilerPrepared = false;
const queue = new RunQueue(execute);

const connection = new Connection(handleEvent, () => {
  isKernelReady = false;
  kernel.textContent = "The workbench is not responding. Your changes are kept in this browser.";
});

const owner: CellOwner = {
  connection,
  changed: () => {
    prepareCompiler();
    changed();
  },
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

/**
 * Makes the kernel load its compiler and the common types while the user types. This waits for an edit, because
 * unchanged cells are usually cached and need no compiler.
 */
function prepareCompiler(): void {
  if (isCompilerPrepared) return;
  isCompilerPrepared = true;
  const code = 'import { scenario, study } from "protolab"; (await study(scenario("raft")).run()).';
  connection.request({ ask: "complete", code, cursor: code.length, above: [] }).catch(() => {});
}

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
  list.cells.map(({ id, type, source, tags, outOfDate }) => ({ id, type, source, tags, outOfDate }));

/** Marks the cells that are out of date or show saved outputs, and offers to run the former. */
function markCells(): void {
  const code = codeOf(list.cells);
  const old = withSummary(code, freshness.outOfDate(code));
  for (const cell of list.cells) {
    cell.outOfDate = old.has(cell.id);
    cell.isSaved = !freshness.hasRun(cell.id);
  }
  update.hidden = old.size === 0;
}

function markUnsaved(): void {
  saveStatus.textContent = "Not saved";
  keepDraft(() => ({ seen, cells: written() }));
}

function changed(): void {
  markCells();
  markUnsaved();
  status.textContent = "";
  if (isAutomatic.checked) autoRun.schedule();
}

function handleKernelEvent(event: Extract<NotebookEvent, { readonly kernel: string }>): void {
  const words = {
    starting: "Starting kernel…",
    ready: "Kernel ready",
    ended: `Kernel not running: ${event.why ?? "not started yet"}. Running a cell starts a new kernel with no variables.`,
  };
  kernel.textContent = words[event.kernel];
  if (event.kernel === "starting") isCompilerPrepared = false;
  isKernelReady = event.kernel === "ready";
  if (event.kernel !== "ready" || event.ran !== undefined) freshness.kernelStarted();
  for (const ran of event.ran ?? []) freshness.ran(codeOf(list.cells), ran);
  markCells();
}

/** Handles an event from the server. Another browser tab may have caused the event. */
function handleEvent(event: NotebookEvent): void {
  if ("kernel" in event) handleKernelEvent(event);
  else if ("files" in event) handleFilesEvent(event);
  else if ("stopped" in event) queue.stop();
  else if ("renamed" in event) file.show();
  else handleCellEvent(event);
  if (isKernelReady)
    kernel.textContent = list.cells.some(({ isRunning }) => isRunning) ? "Kernel busy" : "Kernel ready";
}

/** A file event changes the notebook only if a cell becomes out of date or up to date. */
function handleFilesEvent({ files }: Extract<NotebookEvent, { readonly files: unknown }>): void {
  const before = list.cells.map(({ outOfDate }) => outOfDate);
  freshness.filesChanged(files);
  markCells();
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
    markCells();
  }
}

/** Runs one code cell in the kernel. Returns true on success. */
async function execute(id: string): Promise<boolean> {
  const cell = list.cells.find((one) => one.id === id);
  if (cell === undefined) return true;
  const ok = await connection.request<boolean>({ ask: "run", cell: id, code: cell.source });
  // All tabs show the new outputs, but only the tab that ran the cell marks them as unsaved.
  markUnsaved();
  return ok;
}

/**
 * Queues code cells, which run in order until one fails or the user stops them. Returns the cell that failed.
 *
 * @param plan returns the ids of the cells, and the status messages for their run and for its success
 */
async function runCells(
  plan: (code: readonly WrittenCode[]) => { ids: readonly string[]; during?: string; done?: string },
): Promise<Cell | undefined> {
  try {
    if (!(await mayRun(notice))) return undefined;
    let done = "";
    const outcome = await queue.add(() => {
      const planned = plan(codeOf(list.cells));
      if (notice.firstChild?.textContent === NEEDS_FAILED) notice.hidden = true;
      status.textContent = planned.during ?? "";
      done = planned.done ?? "";
      return planned.ids;
    });
    // A cell may have written a file that another one reads.
    if (done === UP_TO_DATE && !update.hidden) done = "";
    status.textContent = { done, stopped: "Stopped", failed: "Stopped at a cell that failed" }[outcome.is];
    return list.cells.find(({ id }) => outcome.is === "failed" && id === outcome.cell);
  } catch (error) {
    complain(error);
    return undefined;
  }
}

const reveal = (cell: Cell | undefined): void => cell?.box.scrollIntoView({ block: "center" });

/** Renders a Markdown cell, or runs a code cell after the cells that it needs and the kernel has not run. */
async function run(cell: Cell): Promise<void> {
  if (cell.type === "markdown")
    await connection
      .request<string>({ ask: "render", text: cell.source })
      .then((html) => cell.showRendered(html), complain);
  if (codeOf([cell]).length === 0) return;
  cell.box.classList.add("queued");
  const failed = await runCells((code) => {
    const needed = freshness.needed(code, new Set([cell.id]));
    const ids = [...needed.keys(), cell.id];
    const names = `the ${needed.size === 1 ? "cell" : "cells"} for ${listed(new Set(needed.values()))}`;
    return needed.size === 0
      ? { ids }
      : { ids, during: `First running ${names}…`, done: `Also ran ${names}` };
  });
  cell.box.classList.remove("queued");
  if (failed === undefined || failed === cell) return;
  reveal(failed);
  // A cell that throws keeps the variables that it has assigned, and the user may want to inspect them.
  showNotice(NEEDS_FAILED, [
    "Run it anyway",
    () => void runCells(() => ({ ids: [cell.id] })).then(() => reveal(cell)),
  ]);
}

const runAll = (): Promise<Cell | undefined> =>
  runCells((code) => ({ ids: code.map(({ id }) => id), done: "All cells ran" }));

const runOutOfDate = (): Promise<Cell | undefined> =>
  runCells((code) => ({ ids: freshness.toRun(code), done: UP_TO_DATE }));

/** Reruns out-of-date cells when the user pauses typing. */
const autoRun = new DebouncedTask(async () => {
  if (list.cells.some(({ outOfDate }) => outOfDate)) await runOutOfDate();
}, 800);
const isAutomatic = element("input", { type: "checkbox", id: "automatic" });
isAutomatic.checked = localStorage.getItem(storageKey("automatic")) !== null;
isAutomatic.addEventListener("change", () => {
  if (!isAutomatic.checked) return localStorage.removeItem(storageKey("automatic"));
  localStorage.setItem(storageKey("automatic"), "yes");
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

const complain = (error: unknown): void => showNotice(messageOf(error));

/** Saves the notebook. Returns true on success. */
async function save(): Promise<boolean> {
  const cells = written();
  try {
    ({ seen } = await fetchJson<{ seen: string }>("PUT", urlOf("/api/notebook"), { cells, seen }));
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
    else showNotice(`Not saved: ${messageOf(error)}. Your changes are still in this page.`);
    return false;
  }
  saveStatus.textContent = "Saved";
  dropDraft();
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
    complain(error);
  }
}

async function report(): Promise<string> {
  const { path: page } = await fetchJson<{ path: string }>("POST", urlOf("/api/report"));
  status.textContent = `Report saved to ${page}`;
  return `/report?path=${encodeURIComponent(page)}`;
}

async function stop(): Promise<void> {
  // Do not wait for the server's event, because the next cell could start before it arrives.
  queue.stop();
  if (await connection.request<boolean>({ ask: "stop" })) return;
  const text = "The cell did not stop. You can restart the kernel to end it, but all variables will be lost.";
  showNotice(text, ["Restart", restart]);
}

const restart = (): void => void connection.request({ ask: "restart" }).catch(complain);

/**
 * Loads the notebook and applies any unsaved draft that is stored in this browser.
 *
 * @param discardDraft whether to discard the draft instead of applying it
 */
async function load(discardDraft = false): Promise<void> {
  const draft = discardDraft ? undefined : readDraft();
  const opened = await fetchJson<OpenedNotebook>("GET", urlOf("/api/notebook")).catch((error) => {
    // Show the draft even if the file has been deleted.
    if (draft === undefined || !(error instanceof ServerError && error.status === 404)) throw error;
    return { seen: "", isShipped: false, cells: [], files: {} };
  });
  if (discardDraft) dropDraft();
  if (opened.isShipped) trust();
  const read = new Map(opened.cells.map((cell) => [cell.id, cell]));
  const blank = { html: "", count: null, tags: [] };
  const cells = draft?.cells.map((cell) => ({ ...blank, ...read.get(cell.id), ...cell })) ?? opened.cells;
  seen = draft?.seen ?? opened.seen;
  list.fill(cells.map((cell) => new Cell(cell, owner)));
  // The outputs belong to the file's code, which a draft may have changed.
  freshness = new Freshness(
    opened.cells.filter(({ type, count, html }) => type === "code" && (count !== null || html !== "")),
  );
  freshness.filesChanged(opened.files);
  markCells();
  if (draft !== undefined)
    showNotice("Restored your unsaved changes.", ["Discard changes and reload", reloadFromDisk]);
  saveStatus.textContent = draft === undefined ? "" : "Not saved";
}

/** Discards the draft and reloads the file. */
function reloadFromDisk(): void {
  load(true).catch(complain);
}

const button = (name: string, act: () => void, kind = ""): HTMLElement =>
  element("button", { type: "button", class: kind, on: { click: act } }, name);

const roles = element("div", { class: "roles" });
const update = button("Run out-of-date cells", () => void runOutOfDate().then(reveal));
const menu = element(
  "div",
  { id: "menu", class: "menu", popover: true },
  button("+ Code", () => list.add(make("code"))),
  button("+ Text", () => list.add(make("markdown"))),
  button("Undo", () => list.undo()),
  roles,
  button("Restart", restart),
  button("Report", () => void inNewTab(report)),
  button("Open as app", () => void inNewTab(async () => urlOf("/app"))),
  element("label", { class: "switch", for: "automatic" }, isAutomatic, "Auto-run"),
);
for (const item of menu.querySelectorAll("button")) item.popoverTargetElement = menu;
const more = button("More", () => {
  roles.replaceChildren(...roleButtons(list.selected, (tag) => list.toggleTag(tag)));
  const { bottom, right } = more.getBoundingClientRect();
  menu.style.inset = `${bottom + 4}px auto auto ${right}px`;
});
more.setAttribute("popovertarget", "menu");
const bar = element(
  "div",
  { class: "bar", role: "toolbar", "aria-label": "Notebook" },
  button("Run all", () => void runAll().then(reveal), "main"),
  button("Stop", () => void stop().catch(complain)),
  button("Save", () => void save()),
  more,
  menu,
  update,
  status,
  element("span", { class: "states" }, saveStatus, kernel),
  notice,
);
container.addEventListener("click", (event) => {
  const link = (event.target as Element).closest("a");
  const href = link?.getAttribute("href") ?? "";
  if (link?.origin !== location.origin) return;
  // The workbench serves the Markdown pages of the manual as HTML.
  link.href = href.replace(/^(?:\.\.\/)+docs\/(.*)\.md\b/, "/manual/$1.html");
  if (!link.pathname.endsWith(".ipynb")) return;
  event.preventDefault();
  followLink(notebookPath(), href).catch(complain);
});
const main = element("main", {}, bar, element("div", { class: "notebook" }, file.box, container));
document.body.append(navigationBar("notebook"), main);
list.listen({ run: owner.run, save: owner.save, make });
// Connecting starts the kernel, so connect only if the notebook has loaded.
load().then(
  () => connection.open(),
  (error) => main.replaceChildren(element("h1", { class: "problem", role: "alert" }, messageOf(error))),
);
