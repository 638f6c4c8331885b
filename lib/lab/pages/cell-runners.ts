/** The two backends that run the cells of a notebook app: a web worker, and a kernel of the workbench. */
import type {
  CellReply,
  CellRequest,
  CellResult,
  FileStates,
  NotebookEvent,
  RanCode,
  RunOutcome,
  WrittenCode,
} from "../messages.ts";
import { errorIn } from "../output-charts.ts";
import { Connection } from "./connection.ts";
import { newWorker } from "./hosting.ts";

/** Receives events from a `CellRunner`. */
export interface RunnerListener {
  shown(cell: string, html: string): void;
  /** Called when the runner has lost its variables. */
  restarted(): void;
  filesChanged(files: FileStates): void;
  /** Returns the files that the outputs depend on. */
  readonly inputs: () => readonly string[];
  renamed(): void;
  /** Called with the reason why cells cannot run, and with an empty string once they can again. */
  lost(why: string): void;
}

/** A cell that has run. `error` is the message of its failure. */
type EndedRun = RanCode & { readonly error?: string | undefined };

export interface CellRunner {
  /** Runs one cell. Returns a record of the execution, or null if it was interrupted. */
  run(cell: WrittenCode): Promise<EndedRun | null>;
  /** Interrupts the running cell. */
  stop(): void;
}

/** Milliseconds that an interrupted cell gets to stop before its worker is terminated. */
const STOP_TIMEOUT_MS = 700;

/**
 * Returns a runner that executes the compiled cells in a web worker.
 *
 * @param changed returns the code of each changed parameter. The others keep their defaults, which may be expressions.
 */
export function workerRunner(changed: () => Record<string, string>, listener: RunnerListener): CellRunner {
  let worker: Worker | undefined;
  let isStopped = false;
  let error: string | undefined;
  let end: (ok: boolean | null) => void = () => {};
  const begin = (): Worker => {
    const made = newWorker();
    made.onmessage = ({ data }: MessageEvent<CellReply>) => {
      if ("html" in data) {
        if (!isStopped) listener.shown(data.cell, data.html);
      } else {
        ({ error } = data);
        end(isStopped ? null : data.ended);
      }
    };
    made.onerror = (event) => {
      listener.lost(event.message || "the worker failed to load");
      end(false);
    };
    return made;
  };
  const send = (request: CellRequest): void => {
    worker ??= begin();
    worker.postMessage(request);
  };
  return {
    run: async ({ id, source }) => {
      isStopped = false;
      send({ run: id, given: changed() });
      const ok = await new Promise<boolean | null>((resolve) => {
        end = resolve;
      });
      return ok === null ? null : { id, source, ok, error };
    },
    stop: () => {
      if (worker === undefined || isStopped) return;
      isStopped = true;
      send({ stop: true });
      const old = worker;
      const finish = end;
      setTimeout(() => {
        if (end !== finish || worker !== old || !isStopped) return;
        old.terminate();
        worker = undefined;
        listener.restarted();
        finish(null);
      }, STOP_TIMEOUT_MS);
    },
  };
}

/** Returns a runner that executes cells in a kernel of the app's own. */
export function kernelRunner(listener: RunnerListener): CellRunner {
  let isStopped = false;
  let ran: RanCode | undefined;
  let result: CellResult | undefined;
  const handleEvent = (event: NotebookEvent): void => {
    if ("kernel" in event) {
      if (event.kernel !== "ready") listener.restarted();
      if (event.kernel !== "ended") listener.lost("");
      else if (event.why !== undefined) listener.lost(`Kernel not running: ${event.why}`);
    } else if ("files" in event) listener.filesChanged(event.files);
    else if ("renamed" in event) listener.renamed();
    else if (!("cell" in event)) return;
    else if (event.is === "shown") {
      ({ result } = event);
      listener.shown(event.cell, event.html);
    } else if (event.is === "finished") ({ ran } = event);
  };
  const connection = new Connection("/api/live-app", handleEvent, () =>
    listener.lost("The workbench is not responding."),
  );
  connection.follow(0, undefined, listener.inputs);
  return {
    run: async ({ id, source }) => {
      isStopped = false;
      ran = undefined;
      const outcome = await connection.request<RunOutcome>({ ask: "run", cells: [{ id, source }] });
      const ended: RanCode = ran ?? { id, source, ok: outcome.is === "done" };
      return isStopped ? null : { ...ended, error: ended.ok ? undefined : errorIn(result)?.evalue };
    },
    stop: () => {
      if (isStopped) return;
      isStopped = true;
      connection.request({ ask: "stop" }).catch(() => {});
    },
  };
}
