/** Debounces an asynchronous task. Runs never overlap, and a request during a run triggers one more run. */
export class Automatic {
  readonly #run: () => Promise<void>;
  readonly #rest: number;
  #timer = 0;
  #isRunning = false;
  #isAsked = false;

  /** @param delay the time without new requests before the task runs, in milliseconds */
  constructor(run: () => Promise<void>, rest: number) {
    this.#run = run;
    this.#rest = rest;
  }

  /** Schedules a run, restarting the delay. */
  ask(): void {
    clearTimeout(this.#timer);
    this.#timer = window.setTimeout(() => void this.#begin(), this.#rest);
  }

  async #begin(): Promise<void> {
    this.#isAsked = true;
    if (this.#isRunning) return;
    this.#isRunning = true;
    try {
      while (this.#isAsked) {
        this.#isAsked = false;
        await this.#run();
      }
    } finally {
      this.#isRunning = false;
    }
  }
}
