/** The two backends that run the cells of a notebook app: a web worker, and the workbench's kernel. */
import { declaredIn } from "../cell-parameters.ts";
import type { CellAnswer, CellQuestion, NotebookEvent, RanCode, WrittenCode } from "../messages.ts";
import { Connection } from "./connection.ts";
import { newWorker } from "./place.ts";

/** Receives events from a `CellRunner`. */
export interface Hearing {
  shown(cell: string, html: string): void;
  /** Called when the runner starts or reconnects. Only the variables of the cells in `ran` still exist. */
  began(ran: readonly RanCode[]): void;
  lost(why: string): void;
}

export interface Computer {
  /** Runs one cell. Returns a record of the execution, or null if it was interrupted. */
  run(cell: WrittenCode): Promise<RanCode | null>;
  /** Interrupts the running cell. */
  stop(): void;
}

/** Milliseconds that an interrupted cell gets to stop before its worker is terminated. */
const PATIENCE = 700;

/**
 * Returns a runner that executes the compiled cells in a web worker.
 *
 * @param parameters returns the source of the parameters cell, with the current values
 */
export function workerComputer(parameters: () => string, hearing: Hearing): Computer {
  let worker: Worker | undefined;
  let isStopped = false;
  let end: (ok: boolean | null) => void = () => {};
  const begin = (): Worker => {
    const made = newWorker();
    made.onmessage = ({ data }: MessageEvent<CellAnswer>) => {
      if ("html" in data) {
        if (!isStopped) hearing.shown(data.cell, data.html);
      } else end(isStopped ? null : data.ended);
    };
    made.onerror = (event) => {
      hearing.lost(event.message || "the worker failed to load");
      end(false);
    };
    return made;
  };
  const ask = (question: CellQuestion): void => {
    worker ??= begin();
    worker.postMessage(question);
  };
  return {
    run: async ({ id, source }) => {
      isStopped = false;
      const declared = declaredIn(parameters());
      ask({ run: id, given: Object.fromEntries(declared.map(({ name, value }) => [name, value])) });
      const ok = await new Promise<boolean | null>((resolve) => {
        end = resolve;
      });
      return ok === null ? null : { id, source, ok };
    },
    stop: () => {
      if (worker === undefined || isStopped) return;
      isStopped = true;
      ask({ stop: true });
      const [old, finish] = [worker, end];
      setTimeout(() => {
        if (end !== finish || worker !== old || !isStopped) return;
        old.terminate();
        worker = undefined;
        hearing.began([]);
        finish(null);
      }, PATIENCE);
    },
  };
}

/** Returns a runner that executes cells in the notebook's kernel. */
export function kernelComputer(path: string, hearing: Hearing): Computer {
  let isStopped = false;
  let ran: RanCode | undefined;
  const hear = (event: NotebookEvent): void => {
    if ("kernel" in event) {
      if (event.kernel !== "ready" || event.ran !== undefined) hearing.began(event.ran ?? []);
      if (event.kernel === "ended" && event.why !== undefined)
        hearing.lost(`Kernel not running: ${event.why}`);
    } else if (!("cell" in event)) return;
    else if (event.is === "shown") hearing.shown(event.cell, event.html);
    else if (event.is === "finished") ran = event.ran;
  };
  const connection = new Connection(path, hear, () => hearing.lost("The workbench is not responding."));
  connection.open();
  return {
    run: async ({ id, source }) => {
      isStopped = false;
      const ok = await connection.ask<boolean>({ ask: "run", cell: id, code: source });
      return isStopped ? null : (ran ?? { id, source, ok });
    },
    stop: () => {
      if (isStopped) return;
      isStopped = true;
      connection.ask({ ask: "stop" }).catch(() => {});
    },
  };
}
