/** The cells that wait for a notebook's kernel. The server holds them, so they run even if their page closes. */
import type { RunOutcome, RunRequest, WrittenCode } from "../messages.ts";

interface Entry {
  readonly cell: WrittenCode;
  /** `skipped` leaves out this cell, and `stopped` also the rest of its request. */
  state: "waiting" | "running" | "skipped" | "stopped";
}

export class CellQueue {
  readonly #run: (cell: WrittenCode, page: string | undefined) => Promise<boolean>;
  readonly #onChange: (cells: readonly WrittenCode[]) => void;
  /** The running cell, followed by the waiting ones. */
  #entries: readonly Entry[] = [];
  /** The cells whose latest turn in the queue ended with a successful run. */
  readonly #succeeded = new Set<string>();
  #tail: Promise<unknown> = Promise.resolve();

  /**
   * @param run runs one cell, and returns true on success
   * @param onChange receives the running and the waiting cells
   */
  constructor(
    run: (cell: WrittenCode, page: string | undefined) => Promise<boolean>,
    onChange: (cells: readonly WrittenCode[]) => void,
  ) {
    this.#run = run;
    this.#onChange = onChange;
  }

  get cells(): WrittenCode[] {
    return this.#entries.map(({ cell }) => cell);
  }

  /** Queues cells. They run in order up to the first failure, which does not cancel other requests. */
  add(request: RunRequest): Promise<RunOutcome> {
    const entries = request.cells.map((cell): Entry => ({ cell, state: "waiting" }));
    this.#entries = [...this.#entries, ...entries];
    this.#onChange(this.cells);
    const outcome = this.#tail
      .then(() => this.#runAll(entries, request))
      .finally(() => this.#remove(entries));
    this.#tail = outcome.catch(() => {});
    return outcome;
  }

  async #runAll(entries: readonly Entry[], { needs = [], page }: RunRequest): Promise<RunOutcome> {
    const isStopped = ({ state }: Entry): boolean => state === "stopped";
    const missing = needs.find((id) => !this.#succeeded.has(id));
    if (missing !== undefined && !entries.some(isStopped)) return { is: "failed", cell: missing };
    for (const entry of entries) {
      if (isStopped(entry)) return { is: "stopped" };
      if (entry.state === "skipped") continue;
      entry.state = "running";
      const ok = await this.#run(entry.cell, page);
      this.#remove([entry]);
      if (ok) this.#succeeded.add(entry.cell.id);
      if (isStopped(entry)) return { is: "stopped" };
      if (!ok) return { is: "failed", cell: entry.cell.id };
    }
    return entries.some(({ state }) => state === "skipped") ? { is: "done", skipped: true } : { is: "done" };
  }

  #remove(entries: readonly Entry[]): void {
    const leaving = this.#entries.filter((entry) => entries.includes(entry));
    if (leaving.length === 0) return;
    for (const { cell } of leaving) this.#succeeded.delete(cell.id);
    this.#entries = this.#entries.filter((entry) => !leaving.includes(entry));
    this.#onChange(this.cells);
  }

  #cancel(state: "skipped" | "stopped", id?: string): void {
    const waiting = this.#entries.filter(
      (entry) => entry.state === "waiting" && (id === undefined || entry.cell.id === id),
    );
    for (const entry of waiting) entry.state = state;
    this.#remove(waiting);
  }

  /** Leaves out a waiting cell, for example because it was deleted. */
  skip(id: string): void {
    this.#cancel("skipped", id);
  }

  cancelWaiting(): void {
    this.#cancel("stopped");
  }

  /**
   * Cancels the waiting cells, and ends the running cell's request even if that cell succeeds.
   *
   * @returns a function that says whether that cell is still running
   */
  stop(): () => boolean {
    this.cancelWaiting();
    const [running] = this.#entries;
    if (running !== undefined) running.state = "stopped";
    return () => this.#entries.includes(running);
  }
}
