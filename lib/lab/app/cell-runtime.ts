/**
 * Runs notebook cells in a web worker instead of a Node kernel.
 *
 * It provides the same hooks as the kernel: a function that displays outputs, and a signal that aborts a
 * study.
 */
import { messageOf } from "../../core/errors.ts";
import { bytes, Gbps, KiB, kB, MB, Mbps, MiB, ms, perSecond, seconds, us } from "../../core/units.ts";
import { CellOutputs, withoutProgress } from "../../notebook/cell-outputs.ts";
import { shareVariables } from "../../notebook/compiler/variables.ts";
import { asMimeBundle, type MimeBundle } from "../../notebook/mime.ts";
import type { CellReply, CellRequest } from "../messages.ts";
import { cellHtml } from "./cell-html.ts";
import { formatLogLine } from "./printed.ts";

/** A cell compiled by `page-cells.ts`. */
export type CellFunction = (exports: object, require: (name: string) => unknown) => Promise<void>;

interface Display {
  readonly data: MimeBundle;
  readonly transient?: { readonly display_id?: string };
}

/** The global `__tslab__` object, which Protolab and compiled cells expect from a kernel. */
interface Scope {
  exports: Record<string, unknown>;
  running?: { readonly id: string };
  signal(): AbortSignal | undefined;
  show(value: unknown): void;
  given(name: string, value: unknown): unknown;
  display: (display: Display, update: boolean) => void;
}

declare const self: {
  onmessage: (event: { readonly data: CellRequest }) => void;
  postMessage(answer: CellReply): void;
};

/** Minimum time between output updates of a running cell, in milliseconds. */
const UPDATE_INTERVAL_MS = 100;
const UNITS = { KiB, kB, MB, MiB, Gbps, Mbps, bytes, ms, perSecond, seconds, us };

/**
 * Parses a parameter value written as code, such as `5`, `ms(2)`, `"raft"`, or `[1, 10_000]`.
 *
 * @throws Error if the text is anything other than a literal or a unit call
 */
export function parseParameterValue(text: string): unknown {
  const units = new RegExp(`\\b(${Object.keys(UNITS).join("|")})\\(([-\\d._e+]+)\\)`, "g");
  const plain = (digits: string): string => digits.replaceAll("_", "");
  const json = text
    .replace(units, (_, unit: keyof typeof UNITS, number: string) =>
      String(UNITS[unit](Number(plain(number)))),
    )
    .replace(/"[^"]*"|(?<![\w.])[\d._]+(?:e[+-]?\d+)?/g, (found) =>
      found.startsWith('"') ? found : String(Number(plain(found))),
    );
  try {
    return JSON.parse(json);
  } catch {
    throw new Error(`must be a number, a string, a boolean, or an array on this page, got ${text}`);
  }
}

/** Collects the outputs of a running cell and posts them to the page. */
class CellRun {
  readonly #cell: string;
  readonly #outputs = new CellOutputs();
  /** The location of each output that can be updated. A later cell may update an earlier cell's output. */
  static readonly #displays = new Map<string, { readonly run: CellRun; readonly at: number }>();
  #hasEnded = false;
  readonly #pending: Promise<void>[] = [];
  readonly stop = new AbortController();
  #lastDrawn = 0;

  constructor(cell: string) {
    this.#cell = cell;
  }

  print(name: "stdout" | "stderr", values: readonly unknown[]): void {
    this.#outputs.stream(name, `${formatLogLine(values)}\n`);
    this.#drawThrottled();
  }

  add(data: MimeBundle): number {
    const at = this.#outputs.add({ output_type: "display_data", data, metadata: {} });
    this.#drawThrottled();
    return at;
  }

  display({ data, transient }: Display, update: boolean): void {
    const id = transient?.display_id;
    const known = id === undefined ? undefined : CellRun.#displays.get(id);
    if (update && known !== undefined) {
      known.run.#outputs.outputs[known.at] = { output_type: "display_data", data, metadata: {} };
      if (known.run === this) this.#drawThrottled();
      else known.run.draw();
    } else {
      const at = this.add(data);
      if (id !== undefined) CellRun.#displays.set(id, { run: this, at });
    }
  }

  /** Displays the value of the cell's last expression, as a table or chart if it has a rich display. */
  show(value: unknown): void {
    if (value === undefined || value === null) return;
    const bundle = asMimeBundle(value) ?? { "text/plain": formatLogLine([value]) };
    this.#pending.push(Promise.resolve(bundle).then((data) => void this.add(data)));
  }

  fail(thrown: unknown): void {
    const { name: ename, message: evalue } = thrown instanceof Error ? thrown : new Error(String(thrown));
    this.#outputs.add({ output_type: "error", ename, evalue, traceback: [`${ename}: ${evalue}`] });
  }

  async end(): Promise<void> {
    await Promise.all(this.#pending);
    this.#hasEnded = true;
  }

  #drawThrottled(): void {
    if (Date.now() - this.#lastDrawn > UPDATE_INTERVAL_MS) this.draw();
  }

  draw(): void {
    this.#lastDrawn = Date.now();
    const { outputs } = this.#outputs;
    self.postMessage({
      cell: this.#cell,
      html: cellHtml(this.#hasEnded ? withoutProgress(outputs) : outputs),
    });
  }
}

/**
 * Installs the worker's message handler, which runs or stops cells at the page's request.
 *
 * @param modules the modules that the cells import, keyed by specifier
 */
export function startCells(
  cells: Readonly<Record<string, CellFunction>>,
  modules: Readonly<Record<string, unknown>>,
): void {
  let running: CellRun | undefined;
  let given: Readonly<Record<string, string>> = {};
  const scope: Scope = {
    exports: {},
    signal: () => running?.stop.signal,
    show: (value) => running?.show(value),
    given: (name, value) => {
      if (given[name] === undefined) return value;
      try {
        return parseParameterValue(given[name]);
      } catch (error) {
        throw new Error(`${name} ${(error as Error).message}`);
      }
    },
    display: (display, update) => running?.display(display, update),
  };
  Object.assign(globalThis, { __tslab__: scope });
  shareVariables();
  console.log = console.info = (...values) => running?.print("stdout", values);
  console.error = console.warn = (...values) => running?.print("stderr", values);
  const require = (name: string): unknown => (name === "cells" ? scope.exports : modules[name]);
  const run = async (cell: string): Promise<void> => {
    const current = new CellRun(cell);
    running = current;
    scope.running = { id: cell };
    let error: string | undefined;
    try {
      await cells[cell](scope.exports, require);
      await current.end();
    } catch (thrown) {
      error = messageOf(thrown);
      current.fail(thrown);
    }
    current.draw();
    self.postMessage(error === undefined ? { cell, ended: true } : { cell, ended: false, error });
  };
  self.onmessage = ({ data }) => {
    if ("stop" in data) {
      running?.stop.abort(new Error("stopped"));
      return;
    }
    ({ given } = data);
    void run(data.run);
  };
}
