/** Loads and saves the page's notebook, and protects its unsaved work. */
import { messageOf } from "../../../core/errors.ts";
import type { CellView, ListedCopy, OpenedNotebook, SavedNotebook, WrittenCell } from "../../messages.ts";
import { element, fetchJson, isOutage, ServerError } from "../dom.ts";
import { urlOf } from "../notebook-path.ts";
import { type Draft, readDrafts, storeDraft } from "./drafts.ts";
import { type Choice, Notice } from "./notice.ts";
import { openPages, PageId } from "./page-id.ts";

/** The cells of a page. */
export interface DocumentView {
  written(): readonly WrittenCell[];
  /**
   * Replaces all cells.
   *
   * @param opened the cells with the code that their outputs belong to
   * @param cells the cells to show, which a draft may have changed
   */
  fill(opened: OpenedNotebook, cells: readonly CellView[]): void;
}

/** A recovery copy or the file, and any newer text that the browser has kept. */
interface Work {
  readonly opened: OpenedNotebook;
  readonly draft: Draft | undefined;
}

/** The longest time from an edit to the update of the recovery copy, in milliseconds. */
const KEEP_DELAY_MS = 1000;
const TAKEN = "Another tab has already restored or discarded that work.";
/** Stands in for a file that cannot be read, so that a draft can still be shown. */
const NO_FILE: OpenedNotebook = {
  seen: "",
  head: "",
  cells: [],
  files: {},
  isShipped: false,
  isCopy: false,
  at: 0,
};

const seenBy = ({ opened, draft }: Work): string => (draft === undefined ? opened.seen : (draft.seen ?? ""));

/** Returns the cells of some work, with the draft's text. */
function cellsOf({ opened, draft }: Work): readonly CellView[] {
  if (draft === undefined) return opened.cells;
  const read = new Map(opened.cells.map((cell) => [cell.id, cell]));
  return draft.cells.map((cell): CellView => {
    const before = read.get(cell.id);
    // Text that has changed since it was rendered opens in its editor.
    const html = cell.type === "code" || cell.source === before?.source ? before?.html : undefined;
    return { tags: [], ...before, ...cell, html: html ?? "" };
  });
}

export class NotebookDocument {
  readonly #id = new PageId();
  readonly status: HTMLElement = element("span", { role: "status", class: "state" });
  /** The offer of closed pages' unsaved work. No other message replaces it. */
  readonly #offer = new Notice();
  readonly #notice = new Notice();
  /** The messages about saving and recovery. */
  readonly notices: readonly HTMLElement[] = [this.#notice.box, this.#offer.box];
  readonly #view: DocumentView;
  #seen = "";
  #head = "";
  /**
   * The number of changes so far, and how many of them the file and the recovery copy have. `own` is that number after
   * this page's last edit or output.
   */
  readonly #changes = { made: 0, saved: 0, kept: 0, own: 0 };
  #timer: number | undefined;
  /** Requests run one at a time, so that an older state never replaces a newer one. */
  #lastRequest: Promise<unknown> = Promise.resolve();

  readonly #discardChoice: Choice = ["Discard changes and reload", () => this.#act(() => this.#discard())];

  constructor(view: DocumentView) {
    this.#view = view;
    addEventListener("beforeunload", (event) => {
      if (this.#isUnsaved) event.preventDefault();
    });
    addEventListener("pagehide", () => this.#storeDraft());
  }

  /** The id that names this page's recovery copy and its runs. */
  get page(): string {
    return this.#id.value;
  }

  get #isUnsaved(): boolean {
    return this.#changes.made > this.#changes.saved;
  }

  /** Whether the recovery copy is behind. The outputs of other pages are in their copies, beneath the code that made them. */
  get #isUnkept(): boolean {
    const { made, saved, kept, own } = this.#changes;
    return own > saved && made > kept;
  }

  #inTurn<Result>(request: () => Promise<Result>): Promise<Result> {
    const result = this.#lastRequest.then(request);
    this.#lastRequest = result.catch(() => {});
    return result;
  }

  #act(request: () => Promise<void>): void {
    this.#inTurn(request).catch((error) => this.#notice.fail(error));
  }

  /** Loads the notebook. A reloaded tab gets its unsaved work back, and that of closed pages is offered. */
  async open(): Promise<void> {
    await this.#id.start();
    let hasOthersOutputs = false;
    try {
      const own = await this.#read(this.page);
      const outputs = own.opened.isCopy || own.draft !== undefined ? undefined : await this.#takeOutputs();
      hasOthersOutputs = outputs !== undefined;
      this.#show(outputs ?? own);
    } catch (error) {
      // The file is gone or damaged, so unsaved work is all that is left to show.
      const [newest] = await this.#otherCopies();
      if (newest === undefined) throw error;
      await this.#restore(newest.page);
    }
    const restored = hasOthersOutputs ? "the unsaved outputs of a closed tab" : "your unsaved changes";
    if (this.#isUnsaved) this.#notice.show(`Restored ${restored}.`, this.#discardChoice);
    await this.#offerCopy();
  }

  /** Takes over the work and the id of a closed page that has run cells, but edited nothing. */
  async #takeOutputs(): Promise<Work | undefined> {
    const [newest] = await this.#otherCopies();
    if (!newest?.hasOnlyOutputs || readDrafts()[newest.page] !== undefined) return undefined;
    const work = await this.#read(newest.page);
    return (await this.#id.take(newest.page)) ? work : undefined;
  }

  /** Reads the unsaved work of a page, or the file if that page has none. */
  async #read(page: string): Promise<Work> {
    const draft = readDrafts()[page];
    const opened = await fetchJson<OpenedNotebook>("GET", this.#url("/api/notebook", page)).catch((error) => {
      if (draft === undefined || !(error instanceof ServerError)) throw error;
      return NO_FILE;
    });
    return { opened, draft };
  }

  #show(work: Work): void {
    const { opened, draft } = work;
    this.#seen = seenBy(work);
    this.#head = opened.head;
    this.#view.fill(opened, cellsOf(work));
    this.#changes.saved = this.#changes.made;
    this.status.textContent = "";
    if (opened.isCopy || draft !== undefined) this.changed();
  }

  #url(route: string, page: string): string {
    return `${urlOf(route)}&page=${page}`;
  }

  /** Lists the unsaved work of closed pages, newest first. */
  async #otherCopies(): Promise<ListedCopy[]> {
    const { copies, connected } = await fetchJson<{ copies: ListedCopy[]; connected: string[] }>(
      "GET",
      urlOf("/api/recovery"),
    );
    // Only the server knows the pages of other browsers, and only the browser knows a page that is reconnecting.
    const open = new Set([this.page, ...connected, ...(await openPages())]);
    const drafts = Object.entries(readDrafts()).map(([page, { time = 0 }]): ListedCopy => ({ page, time }));
    return [...copies, ...drafts].filter(({ page }) => !open.has(page)).sort((a, b) => b.time - a.time);
  }

  async #offerCopy(): Promise<void> {
    const [copy] = await this.#otherCopies();
    if (copy === undefined) return;
    const choice = (name: string, act: (page: string) => Promise<void>): Choice => [
      name,
      () =>
        this.#act(async () => {
          const isOffered = (await this.#otherCopies()).some(({ page }) => page === copy.page);
          if (isOffered) await act(copy.page);
          else this.#notice.show(TAKEN);
          await this.#offerCopy();
        }),
    ];
    const time = new Date(copy.time).toLocaleString("en-US", { dateStyle: "medium", timeStyle: "short" });
    this.#offer.show(
      `This notebook has ${this.#isUnsaved ? "other " : ""}unsaved work${copy.time === 0 ? "" : ` from ${time}`}.`,
      choice("Restore", (page) => this.#restore(page)),
      choice("Discard", (page) => this.#discardOther(page)),
    );
  }

  /**
   * Takes over a closed page's work together with its id, to which a running cell still belongs. This page's own
   * unsaved work stays in its copy, and is offered next.
   */
  async #restore(page: string): Promise<void> {
    await this.#keep();
    const work = await this.#read(page);
    if (!(await this.#id.take(page))) throw new Error(TAKEN);
    this.#show(work);
    await this.#keep();
  }

  async #discard(): Promise<void> {
    // A new id has no copy, so it selects the file. Cells that are still running belong to the old one.
    const next = crypto.randomUUID();
    const file = await this.#read(next);
    await this.#backUp(this.page, this.#body(this.#seen));
    await this.#id.take(next);
    this.#show(file);
  }

  async #discardOther(page: string): Promise<void> {
    const work = await this.#read(page);
    await this.#backUp(page, { seen: seenBy(work), head: work.opened.head, cells: cellsOf(work) });
  }

  /** Moves a page's work from its draft and its recovery copy to the backups. */
  async #backUp(page: string, body: object): Promise<void> {
    const url = this.#url("/api/recovery", page);
    await fetchJson("PUT", url, body);
    const { backup } = await fetchJson<{ backup?: string }>("DELETE", url);
    storeDraft(page, undefined);
    if (backup !== undefined) this.#notice.show(`The discarded work is now ${backup}.`);
  }

  /** Records an edit, or an output of a run that this page started. */
  changed(): void {
    this.#count();
    this.#changes.own = this.#changes.made;
  }

  #count(): void {
    this.#changes.made++;
    this.status.textContent = "Not saved";
    this.#timer ??= window.setTimeout(() => void this.keep(), KEEP_DELAY_MS);
  }

  /**
   * Records an output of another tab's run, which is that tab's unsaved work.
   *
   * @param isOrphaned whether that tab has closed
   */
  changedElsewhere(isOrphaned: boolean): void {
    if (this.#isUnsaved || isOrphaned) this.#count();
    else this.status.textContent = "";
  }

  /** Updates the recovery copy after a run, whose end also changes which cells are out of date. */
  keepRun(): Promise<void> {
    if (this.#isUnsaved) this.#count();
    return this.keep();
  }

  /** Withdraws the messages about a lost connection, and sends the edits that the server has missed. */
  reconnected(): void {
    this.#notice.reconnected();
    void this.keep();
  }

  /** Brings the recovery copy up to date. */
  keep(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    return this.#inTurn(() => this.#keep());
  }

  async #keep(): Promise<void> {
    if (!this.#isUnkept) return;
    const { made } = this.#changes;
    this.#storeDraft();
    try {
      await fetchJson("PUT", this.#url("/api/recovery", this.page), this.#body(this.#seen));
      this.#changes.kept = made;
      this.#storeDraft();
    } catch (error) {
      // The page already says so if the server is down.
      if (!isOutage(error)) this.status.textContent = `Not saved, and no recovery copy: ${messageOf(error)}`;
    }
  }

  #storeDraft(): void {
    const cells = this.#view.written().map(({ id, type, source, tags = [] }) => ({ id, type, source, tags }));
    // A page that has not loaded yet must leave its draft alone.
    if (this.#changes.made > 0)
      storeDraft(this.page, this.#isUnkept ? { seen: this.#seen, cells, time: Date.now() } : undefined);
  }

  #body(seen: string | null): object {
    return { seen, head: this.#head, cells: this.#view.written() };
  }

  /**
   * Saves what the page shows. Returns true on success.
   *
   * @param overwrite whether to replace a file that has changed since the page read it
   */
  async save(overwrite = false): Promise<boolean> {
    try {
      await this.#inTurn(() => this.#save(overwrite));
      return true;
    } catch (error) {
      const text = `Not saved: ${messageOf(error)}.`;
      if (error instanceof ServerError && error.status === 409)
        this.#notice.show(text, ["Save anyway", () => void this.save(true)], this.#discardChoice);
      else this.#notice.fail(error, `${text} Your changes are still in this page.`);
      return false;
    }
  }

  async #save(overwrite: boolean): Promise<void> {
    const { made } = this.#changes;
    const body = this.#body(overwrite ? null : this.#seen);
    const { seen, head, backup } = await fetchJson<SavedNotebook & { head: string }>(
      "PUT",
      this.#url("/api/notebook", this.page),
      body,
    );
    this.#seen = seen;
    this.#head = head;
    this.#changes.saved = made;
    this.#storeDraft();
    if (!this.#isUnsaved) this.status.textContent = "Saved";
    this.#notice.close();
    if (backup !== undefined) this.#notice.show(`The previous file is now ${backup}.`);
  }
}
