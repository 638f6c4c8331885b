/**
 * Displays MIME bundles, figures, and progress lines from library code.
 *
 * The same calls work in scripts, where bundles are only returned and progress goes to the terminal. tslab is
 * loaded lazily and only inside a kernel, so that scripts never load a compiler.
 */
import { randomUUID } from "node:crypto";
import { createRequire } from "node:module";
import { RICH_DISPLAY } from "../charts/display-symbols.ts";
import { type ProgressLine, terminalLine, throttledLine } from "../measure/progress/progress-line.ts";
import {
  asMimeBundle,
  figureBundle,
  type MimeBundle,
  type PlotlyFigure,
  PROGRESS_MIME,
  withNarrowLayout,
} from "./mime.ts";

type WriteDisplay = (
  display: {
    readonly data: MimeBundle;
    readonly metadata: object;
    readonly transient: { readonly display_id?: string };
  },
  update: boolean,
) => void;

/**
 * Returns tslab's display function, or `undefined` outside a kernel. tslab defines the global `__tslab__`.
 */
function notebookWriter(): WriteDisplay | undefined {
  if (!("__tslab__" in globalThis)) return undefined;
  const jupyter: unknown = createRequire(import.meta.url)("tslab/dist/jupyter.js");
  return (jupyter as { lastWriteDisplayData?: WriteDisplay | null }).lastWriteDisplayData ?? undefined;
}

/** Returns a signal that aborts when the calling cell is interrupted, or `undefined` outside a notebook. */
export function cellSignal(): AbortSignal | undefined {
  const { __tslab__: cell } = globalThis as { readonly __tslab__?: { signal?(): AbortSignal | undefined } };
  return cell?.signal?.();
}

/**
 * Returns true if the code is running in a notebook kernel.
 *
 * @example inNotebook(); // => false
 */
export function inNotebook(): boolean {
  return notebookWriter() !== undefined;
}

/**
 * Displays one notebook output in several MIME types. Binary values are base64-encoded, as Jupyter expects.
 *
 * @returns the encoded bundle; outside a notebook, it is returned but not displayed
 * @example displayBundle({ "text/plain": "hello" }); // => ({ "text/plain": "hello" })
 */
export function displayBundle(data: MimeBundle): MimeBundle {
  const bundle = Object.fromEntries(
    Object.entries(data).map(([mime, value]) => [
      mime,
      value instanceof Uint8Array ? Buffer.from(value).toString("base64") : value,
    ]),
  );
  notebookWriter()?.({ data: bundle, metadata: {}, transient: {} }, false);
  // A cell that ends with this call must not show the bundle again, as text.
  return Object.defineProperty(bundle, RICH_DISPLAY, { value: () => ({}) });
}

/**
 * Makes the stock tslab kernel display a cell's value as Protolab's kernel does. Does nothing elsewhere.
 *
 * tslab stores that value in `exports.tsLastExpr`, and then prints it as text unless it is undefined.
 */
export function displayOnStockKernel(): void {
  const { __tslab__: scope } = globalThis as { readonly __tslab__?: { readonly exports?: object } };
  if (scope?.exports === undefined || "signal" in scope) return;
  const show = (bundle: MimeBundle): unknown => Object.keys(bundle).length > 0 && displayBundle(bundle);
  let printed: unknown;
  // The accessor is on the prototype, because tslab deletes the property after each cell.
  Reflect.deleteProperty(scope.exports, "tsLastExpr");
  Object.setPrototypeOf(scope.exports, {
    get tsLastExpr(): unknown {
      return printed;
    },
    set tsLastExpr(value: unknown) {
      const bundle = inNotebook() ? asMimeBundle(value) : undefined;
      printed = bundle === undefined ? value : undefined;
      if (bundle instanceof Promise) bundle.then(show, console.error);
      else if (bundle !== undefined) show(bundle);
    },
  });
}

/**
 * Displays a Plotly figure in a notebook. Viewers without Plotly show the static image from `pictures` if
 * there is one. Otherwise, they show an image of simple bars and lines, or a page that includes Plotly.
 *
 * @returns the displayed bundle
 */
export function displayFigure(
  figure: PlotlyFigure,
  pictures: { svg?: string; html?: string } = {},
): MimeBundle {
  return displayBundle(withNarrowLayout(figure, figureBundle(figure, pictures)));
}

/** Creates the progress line of a study. It disappears when the study ends. */
export function studyProgress(): ProgressLine {
  if (notebookWriter() === undefined) return terminalLine();
  const display = updatableDisplay();
  const show = (text: string, mark = {}): void => void display({ "text/plain": text, [PROGRESS_MIME]: mark });
  let notice: string | undefined;
  return {
    ...throttledLine((text) => (notice === undefined ? show(text) : show(`${notice}\n${text}`, { notice }))),
    // Jupyter cannot remove an output, but it does not show an empty one.
    done: () => show(""),
    note(text) {
      notice = text;
      show(text, { notice });
    },
  };
}

/**
 * Returns a function that adds an output on its first call, and replaces that output on later calls, even from
 * another cell. The function returns false outside a notebook.
 */
export function updatableDisplay(): (data: MimeBundle) => boolean {
  const id = randomUUID();
  let shown = false;
  return (data) => {
    // Look up the writer on every call, because tslab replaces it for each cell.
    const write = notebookWriter();
    write?.({ data, metadata: {}, transient: { display_id: id } }, shown);
    shown = true;
    return write !== undefined;
  };
}
