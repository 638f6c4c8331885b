/**
 * The notebook editor page, which edits cells, runs them in the kernel, and saves them to the notebook's
 * file.
 */

import { messageOf } from "../../core/errors.ts";
import { listed } from "../../core/words.ts";
import { Freshness } from "../freshness.ts";
import type { CellView, NotebookEvent, OpenedNotebook, RunOutcome, WrittenCode } from "../messages.ts";
import { roleButtons } from "./cell-roles.ts";
import { Connection } from "./connection.ts";
import { DebouncedTask } from "./debounced-task.ts";
import { actionButton, element, fetchJson } from "./dom.ts";
import { Cell, type CellOwner } from "./editing/cell.ts";
import { cellCommands, listenForKeys } from "./editing/cell-commands.ts";
import { CellList } from "./editing/cell-list.ts";
import { NotebookDocument } from "./editing/notebook-document.ts";
import { NotebookName } from "./editing/notebook-name.ts";
import { Notice } from "./editing/notice.ts";
import { navigationBar } from "./hosting.ts";
import { notebookPath, storageKey, urlOf } from "./notebook-path.ts";
import { followLink } from "./open-notebook.ts";
import { mayRun, trust } from "./trust.ts";

/** The notice that holds only until the next run. */
const NEEDS_FAILED = "Your cell did not run, because it needs a cell that failed.";

const UP_TO_DATE = "Everything is up to date";

const status = element("p", { role: "status", class: "state" });
const kernel = element("span", { class: "kernel" }, "Starting kernel…");
const notice = new Notice();
const container = element("div", { class: "cells" });
const file = new NotebookName();
const notebook = new NotebookDocument({ written: () => list.cells.map(({ written }) => written), fill });

let freshness = new Freshness([]);
let isKernelReady = false;
let isCompilerPrepared = false;
/** The running cell and the waiting ones, as the server holds them. */
let queue: readonly WrittenCode[] = [];

const connection = new Connection("/api/live", handleEvent, () => {
  isKernelReady = false;
  kernel.textContent = "The workbench is not responding. Your changes are kept in this browser.";
  showQueue([]);
});

const owner: CellOwner = {
  connection,
  complain: (text) => notice.show(text),
  changed: () => {
    prepareCompiler();
    changed();
  },
  selected: (cell) => list.select(cell),
  perform: (command, cell) => commands[command](cell),
  above: (cell) => codeOf(list.cells.slice(0, list.cells.indexOf(cell))),
};
const list = new CellList(container, () => changed());
const save = (): void => void notebook.save();
const commands = cellCommands(list, { make, run: (cell) => void run(cell), save });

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

function make(view: Partial<CellView> = {}): Cell {
  const id = crypto.randomUUID().slice(0, 8);
  const cell = new Cell({ type: "code", source: "", html: "", tags: [], ...view, id }, owner);
  cell.isUnconfirmed = cell.result !== undefined;
  return cell;
}

/** Returns the code cells that are not blank. */
const codeOf = (cells: readonly Cell[]): readonly WrittenCode[] =>
  cells
    .filter(({ type, source }) => type === "code" && source.trim() !== "")
    .map(({ id, source }) => ({ id, source }));

/** Returns the code cells, followed by those of `runs` that this page lacks, which may call its functions. */
function codeWith(runs: readonly WrittenCode[]): readonly WrittenCode[] {
  const foreign = new Map(runs.filter(({ id }) => !list.known.has(id)).map((ran) => [ran.id, ran]));
  return [...codeOf(list.cells), ...foreign.values()];
}

/** Returns the ids of the cells that show outputs although their code is gone. A run removes those outputs. */
const emptied = (): string[] =>
  list.cells
    .filter(({ source, result }) => (result?.outputs ?? "[]") !== "[]" && source.trim() === "")
    .map(({ id }) => id);

/** Returns the ids of the cells whose outputs are not known to be those of their present code and inputs. */
function outOfDate(state: Freshness = freshness): Set<string> {
  const unconfirmed = list.cells.filter(({ isUnconfirmed, isRunning }) => isUnconfirmed && !isRunning);
  return new Set([...state.outOfDate(codeOf(list.cells)), ...unconfirmed.map(({ id }) => id), ...emptied()]);
}

/** Marks the cells that are out of date, and offers to run them. */
function markCells(): void {
  const old = outOfDate();
  for (const cell of list.cells) cell.outOfDate = old.has(cell.id) && cell.result !== undefined;
  update.hidden = !list.cells.some((cell) => cell.outOfDate);
}

function showQueue(cells: readonly WrittenCode[]): void {
  queue = cells;
  for (const cell of list.known.values()) cell.isRunning = cells.some(({ id }) => id === cell.id);
  markCells();
}

/** Takes the cells that the user has deleted out of the server's queue. */
function skipDeleted(): void {
  for (const { id } of queue.slice(1))
    if (list.known.has(id) && !list.cells.some((cell) => cell.id === id))
      connection.request({ ask: "skip", cell: id }).catch(complain);
}

function changed(): void {
  skipDeleted();
  markCells();
  notebook.changed();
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
  if (isKernelReady && event.ran === undefined) return;
  const shown = new Set<string>();
  for (const cell of list.known.values()) {
    const isShown = cell.result !== undefined && cell.result.fingerprint === event.results?.[cell.id];
    if (isShown) shown.add(cell.id);
    cell.isSaved = !isShown;
    cell.isUnconfirmed &&= !isShown;
  }
  freshness.kernelStarted();
  freshness.caughtUp(codeWith(event.ran ?? []), event.ran ?? [], (id) => shown.has(id));
  notice.reconnected();
  notebook.reconnected();
  markCells();
}

/** Handles an event from the server. Another browser tab may have caused the event. */
function handleEvent(event: NotebookEvent): void {
  if ("kernel" in event) handleKernelEvent(event);
  else if ("files" in event) handleFilesEvent(event);
  else if ("queue" in event) showQueue(event.queue);
  else if ("renamed" in event) file.show();
  else handleCellEvent(event);
  if (isKernelReady) kernel.textContent = queue.length > 0 ? "Kernel busy" : "Kernel ready";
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
  const cell = list.known.get(event.cell);
  if (cell === undefined) {
    // A cell that only another tab has still changes the kernel's variables.
    if (event.is === "finished") freshness.ran(codeWith([event.ran]), event.ran);
  } else if (event.is === "shown") {
    // A finished cell can still get outputs, from a timer or from a cell that updates its display.
    cell.isUnconfirmed ||= event.isPartial || event.result.source !== cell.result?.source;
    cell.show(event.html, event.result);
    if (!cell.isRunning) markCells();
    if (event.by === notebook.page) notebook.changed();
    else notebook.changedElsewhere(event.isOrphaned === true);
  } else {
    cell.isSaved = false;
    cell.isUnconfirmed = false;
    freshness.ran(codeOf(list.cells), event.ran);
    markCells();
    void notebook.keepRun();
  }
}

/** The cells of a request, and the status messages for their run and for its success. */
interface Plan {
  readonly ids: readonly string[];
  /** The queued cells whose variables they need. */
  readonly needs?: readonly string[];
  readonly during?: string;
  readonly done?: string;
}

/**
 * Sends code cells to the server's queue, where they run in order until one fails or the user stops them. Returns
 * the cell that failed.
 *
 * @param plan also gets the state after the cells that are already queued
 */
async function runCells(
  plan: (code: readonly WrittenCode[], later: Freshness) => Plan,
): Promise<Cell | undefined> {
  try {
    if (!(await mayRun(notice.box))) return undefined;
    const code = codeOf(list.cells);
    const { ids, needs = [], during = "", ...planned } = plan(code, freshness.after(codeWith(queue), queue));
    const cells = list.cells.filter(({ id }) => ids.includes(id)).map(({ id, source }) => ({ id, source }));
    const orphans = freshness.orphans(codeWith(queue), cells);
    if (notice.box.firstChild?.textContent === NEEDS_FAILED) notice.close();
    status.textContent = during;
    // The server adds the outputs to the recovery copy, which needs the cells for that.
    void notebook.keep();
    // The next request may come before the server's event.
    showQueue([...queue, ...cells]);
    const outcome = await connection.request<RunOutcome>({ ask: "run", cells, needs, page: notebook.page });
    // A cell that was deleted while it waited may be back.
    let done = outcome.is === "done" && outcome.skipped ? "" : (planned.done ?? "");
    // A cell may have written a file that another one reads.
    if (done === UP_TO_DATE && !update.hidden) done = "";
    if (orphans.length > 0) done = `Ran with ${listed(orphans)}, which no cell defines anymore`;
    status.textContent = { done, stopped: "Stopped", failed: "Stopped at a cell that failed" }[outcome.is];
    return list.cells.find(({ id }) => outcome.is === "failed" && id === outcome.cell);
  } catch (error) {
    complain(error);
    return undefined;
  }
}

const reveal = (cell: Cell | undefined): void => cell?.box.scrollIntoView({ block: "center" });

/** Returns the queued cells that define variables which the given cells need and the kernel lacks. */
const queuedSuppliers = (code: readonly WrittenCode[], ids: readonly string[]): string[] =>
  [...freshness.needed(code, new Set(ids)).keys()].filter(
    (id) => !ids.includes(id) && queue.some((queued) => queued.id === id),
  );

/** Renders a Markdown cell, or runs a code cell after the cells that it needs and the kernel has not run. */
async function run(cell: Cell): Promise<void> {
  if (cell.type === "markdown")
    await connection
      .request<string>({ ask: "render", source: cell.source, attachments: cell.written.attachments })
      .then((html) => cell.showRendered(html), complain);
  if (codeOf([cell]).length === 0 && !emptied().includes(cell.id)) return;
  cell.box.classList.add("queued");
  const failed = await runCells((code, later) => {
    const wanted = new Set([cell.id]);
    const needed = later.needed(code, wanted);
    const ids = [...needed.keys(), cell.id];
    const needs = queuedSuppliers(code, ids);
    const names = `the ${needed.size === 1 ? "cell" : "cells"} for ${listed(new Set(needed.values()))}`;
    return needed.size === 0
      ? { ids, needs }
      : { ids, needs, during: `First running ${names}…`, done: `Also ran ${names}` };
  });
  cell.box.classList.remove("queued");
  if (failed === undefined || failed === cell) return;
  reveal(failed);
  // A cell that throws keeps the variables that it has assigned, and the user may want to inspect them.
  notice.show(NEEDS_FAILED, [
    "Run it anyway",
    () => void runCells(() => ({ ids: [cell.id] })).then(() => reveal(cell)),
  ]);
}

/** Runs all cells. If they read a variable of deleted code, only a new kernel shows what the notebook does. */
async function runAll(): Promise<Cell | undefined> {
  if (queue.length === 0 && freshness.orphans(codeOf(list.cells)).length > 0)
    await connection.request({ ask: "restart" }).catch(complain);
  return runCells((code) => ({ ids: [...code.map(({ id }) => id), ...emptied()], done: "All cells ran" }));
}

function runOutOfDate(): Promise<Cell | undefined> {
  return runCells((code, later) => {
    const ids = later.toRun(code, outOfDate(later));
    return { ids: [...ids, ...emptied()], needs: queuedSuppliers(code, ids), done: UP_TO_DATE };
  });
}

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

const complain = (error: unknown): void => notice.fail(error);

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
    if (!(await notebook.save())) return tab?.close();
    const to = await page();
    if (tab !== null) tab.location = to;
  } catch (error) {
    tab?.close();
    complain(error);
  }
}

async function report(): Promise<string> {
  const { path: page, backup } = await fetchJson<{ path: string; backup?: string }>(
    "POST",
    urlOf("/api/report"),
  );
  const href = `/report?path=${encodeURIComponent(page)}`;
  const link = element("a", { href, download: page.replace(/^.*\//, ""), title: "Download it again" }, page);
  status.replaceChildren("Report saved to ", link);
  link.click();
  if (backup !== undefined) notice.show(`The previous ${page} is now ${backup}.`);
  return href;
}

async function stop(): Promise<void> {
  if (await connection.request<boolean>({ ask: "stop" })) return;
  const text = "The cell did not stop. You can restart the kernel to end it, but all variables will be lost.";
  notice.show(text, ["Restart", restart]);
}

const restart = (): void => void connection.request({ ask: "restart" }).catch(complain);

function fill(opened: OpenedNotebook, cells: readonly CellView[]): void {
  if (opened.isShipped) trust();
  list.fill(cells.map((cell) => new Cell(cell, owner)));
  main.classList.remove("unfilled");
  // The outputs below an unfinished run were computed without it, so they are out of date once it finishes.
  const isUnfinished = ({ result, outOfDate }: CellView): boolean =>
    result?.count === null && outOfDate === true;
  for (const [i, cell] of cells.entries()) list.cells[i].isUnconfirmed = isUnfinished(cell);
  freshness = new Freshness(
    opened.cells
      .filter((cell) => (cell.type === "code" || cell.result !== undefined) && !isUnfinished(cell))
      .map((cell) => ({ ...cell, files: cell.result?.files ?? {}, hasRun: cell.result !== undefined })),
  );
  freshness.filesChanged(opened.files);
  showQueue(queue);
  // Connecting starts the kernel, so a notebook that fails to load has none.
  connection.follow(opened.at, notebook.page, () => freshness.inputs);
}

const button = (name: string, act: () => void, kind = ""): HTMLElement =>
  element("button", { type: "button", class: kind, on: { click: act } }, name);

const roles = element("div", { class: "roles" });
const update = actionButton("Run out-of-date cells", () => void runOutOfDate().then(reveal));
const menu = element(
  "div",
  { id: "menu", class: "menu", popover: true },
  button("+ Code", () => list.add(make())),
  button("+ Text", () => list.add(make({ type: "markdown" }))),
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
  actionButton("Run all", () => void runAll().then(reveal), "main"),
  button("Stop", () => void stop().catch(complain)),
  button("Save", save),
  more,
  menu,
  update,
  status,
  element("span", { class: "states" }, notebook.status, kernel),
  notice.box,
  ...notebook.notices,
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
function append(type: CellView["type"]): void {
  const last = list.cells.at(-1);
  if (last !== undefined) list.select(last);
  list.add(make({ type }));
}
const adders = element(
  "div",
  { class: "adders" },
  button("Add code", () => append("code")),
  button("Add text", () => append("markdown")),
);
const main = element(
  "main",
  { class: "unfilled" },
  bar,
  element("div", { class: "notebook" }, file.box, container, adders),
);
document.body.append(navigationBar("notebook"), main);
listenForKeys(list, commands, save);
notebook
  .open()
  .catch((error) =>
    main.replaceChildren(element("h1", { class: "problem", role: "alert" }, messageOf(error))),
  );
