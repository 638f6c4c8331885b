/** Forwards a cell's stdout and stderr to the Jupyter client. */
import type { WireContent } from "./jupyter-wire.ts";

/** A cell's execution count and the function that publishes its messages. */
export interface CellContext {
  readonly count: number;
  /** The cell's ID, if the client sent one. */
  readonly id?: string | undefined;
  publish(type: string, content: WireContent): void;
}

/** Batching interval. It limits a cell that prints in a tight loop to about 50 messages per second. */
const FLUSH_INTERVAL_MS = 20;

/** Batches a cell's printed output into a small number of messages. */
export class CellStreams {
  readonly #context: CellContext;
  #name: "stdout" | "stderr" = "stdout";
  #text = "";
  #sent = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(context: CellContext) {
    this.#context = context;
  }

  /** Returns a replacement for `process.stdout.write` or `process.stderr.write`. */
  writer(name: "stdout" | "stderr"): typeof process.stdout.write {
    const decoder = new TextDecoder();
    return (chunk: string | Uint8Array, encoding?: unknown, done?: unknown): boolean => {
      this.#add(name, typeof chunk === "string" ? chunk : decoder.decode(chunk, { stream: true }));
      const callback = typeof encoding === "function" ? encoding : done;
      if (typeof callback === "function") queueMicrotask(() => callback());
      return true;
    };
  }

  flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#text === "") return;
    const text = this.#text;
    this.#text = "";
    this.#sent = performance.now();
    this.#context.publish("stream", { name: this.#name, text });
  }

  #add(name: "stdout" | "stderr", text: string): void {
    if (name !== this.#name) this.flush();
    this.#name = name;
    this.#text += text;
    // Check the clock as well as setting a timer, because timers do not fire while a loop blocks the event
    // loop.
    if (performance.now() - this.#sent > FLUSH_INTERVAL_MS) this.flush();
    else this.#timer ??= setTimeout(() => this.flush(), FLUSH_INTERVAL_MS);
  }
}
