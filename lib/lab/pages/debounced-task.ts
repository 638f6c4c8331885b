/** Debounces an asynchronous task. Runs never overlap, and a request during a run triggers one more run. */
export class DebouncedTask {
  readonly #run: () => Promise<void>;
  readonly #delay: number;
  #timer = 0;
  #isRunning = false;
  #isPending = false;

  /** @param delay the time without new requests before the task runs, in milliseconds */
  constructor(run: () => Promise<void>, delay: number) {
    this.#run = run;
    this.#delay = delay;
  }

  /** Schedules a run, restarting the delay. */
  schedule(): void {
    clearTimeout(this.#timer);
    this.#timer = window.setTimeout(() => void this.#drain(), this.#delay);
  }

  async #drain(): Promise<void> {
    this.#isPending = true;
    if (this.#isRunning) return;
    this.#isRunning = true;
    try {
      while (this.#isPending) {
        this.#isPending = false;
        await this.#run();
      }
    } finally {
      this.#isRunning = false;
    }
  }
}
