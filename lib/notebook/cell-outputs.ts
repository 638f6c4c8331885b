/** Collects kernel messages into per-cell outputs, in the form that Jupyter stores. */
import type { WireContent, WireMessage } from "./kernel/jupyter-wire.ts";
import { type MimeBundle, PROGRESS_MIME } from "./mime.ts";
import { type ErrorOutput, joined, type Metadata, type Output } from "./notebook-file.ts";

/** Matches the line that the kernel writes to stderr when an error is thrown after its cell has finished. */
const LATE_ERROR = /^(UncaughtException|Unhandled(?:Promise)?Rejection):? ?(.*)$/m;

/** Returns the outputs without the progress lines of studies, which are of no use once a cell has finished. */
export const withoutProgress = (outputs: readonly Output[]): Output[] =>
  outputs.filter((output) => !("data" in output && PROGRESS_MIME in output.data));

/** The outputs of one cell, including any that arrive after the cell finishes. */
export class CellOutputs {
  readonly outputs: Output[] = [];
  #clear = false;

  /** Appends text to a stream. Consecutive writes to the same stream are merged into one output. */
  stream(name: "stdout" | "stderr", text: string): void {
    this.#applyPendingClear();
    const last = this.outputs.at(-1);
    if (last?.output_type === "stream" && last.name === name)
      this.outputs[this.outputs.length - 1] = { ...last, text: joined(last.text) + text };
    else this.outputs.push({ output_type: "stream", name, text });
  }

  /** Adds an output and returns its index. */
  add(output: Output): number {
    this.#applyPendingClear();
    return this.outputs.push(output) - 1;
  }

  clear(wait: boolean): void {
    this.#clear = true;
    if (!wait) this.#applyPendingClear();
  }

  #applyPendingClear(): void {
    if (this.#clear) this.outputs.length = 0;
    this.#clear = false;
  }

  /**
   * Returns the cell's error output, or a late uncaught exception from stderr. Undefined if there is neither.
   */
  failure(): ErrorOutput | undefined {
    for (const output of this.outputs) {
      if (output.output_type === "error") return output;
      if (output.output_type !== "stream" || output.name !== "stderr") continue;
      const text = joined(output.text);
      const late = LATE_ERROR.exec(text);
      if (late === null) continue;
      const traceback = text.slice(late.index).trimEnd().split("\n");
      return { output_type: "error", ename: late[1]!, evalue: late[2]!, traceback };
    }
    return undefined;
  }
}

/** Routes each message to the cell whose request is the message's parent. */
export class OutputCollector {
  readonly #cells = new Map<string, CellOutputs>();
  readonly #displays = new Map<string, { readonly cell: CellOutputs; readonly at: number }[]>();
  /** Called with the last line that a cell printed, or with the text of a new or updated display. */
  onText: (text: string) => void = () => {};
  /** Called when a study announces that it will take long. */
  onNotice: (text: string) => void = () => {};

  /** Starts collecting the outputs of a request. */
  open(request: string): CellOutputs {
    const cell = new CellOutputs();
    this.#cells.set(request, cell);
    return cell;
  }

  readonly take = ({ header, parent, content }: WireMessage): void => {
    const cell = this.#cells.get(parent.msg_id ?? "");
    if (cell === undefined) return;
    const type = header.msg_type;
    if (type === "stream") this.#stream(cell, content);
    else if (type === "display_data") this.#display(cell, content);
    else if (type === "update_display_data") this.#update(content);
    else if (type === "clear_output") cell.clear(content["wait"] === true);
    else if (type === "execute_result") {
      const execution_count = Number(content["execution_count"]);
      cell.add({ output_type: "execute_result", execution_count, ...dataOf(content) });
    } else if (type === "error") {
      const { ename, evalue, traceback } = content;
      const lines = traceback as string[];
      cell.add({ output_type: "error", ename: String(ename), evalue: String(evalue), traceback: lines });
    }
  };

  #stream(cell: CellOutputs, content: WireContent): void {
    const text = String(content["text"]);
    cell.stream(content["name"] === "stderr" ? "stderr" : "stdout", text);
    const line = text
      .split(/[\r\n]/)
      .filter((part) => part.trim() !== "")
      .at(-1);
    if (line !== undefined) this.onText(line.trim());
  }

  #display(cell: CellOutputs, content: WireContent): void {
    const at = cell.add({ output_type: "display_data", ...dataOf(content) });
    const id = (content["transient"] as { display_id?: unknown } | undefined)?.display_id;
    if (typeof id === "string") this.#displays.set(id, [...(this.#displays.get(id) ?? []), { cell, at }]);
    this.#reportText(content);
  }

  #update(content: WireContent): void {
    const id = (content["transient"] as { display_id?: unknown } | undefined)?.display_id;
    for (const { cell, at } of this.#displays.get(String(id)) ?? []) {
      const output = cell.outputs[at];
      if (output?.output_type === "display_data") cell.outputs[at] = { ...output, ...dataOf(content) };
    }
    this.#reportText(content);
  }

  #reportText(content: WireContent): void {
    const { "text/plain": text, [PROGRESS_MIME]: progress } = dataOf(content).data;
    if (typeof text !== "string") return;
    const { notice } = (progress ?? {}) as { readonly notice?: string };
    if (notice === text) this.onNotice(notice);
    else this.onText(text.slice(notice?.length).trim());
  }
}

function dataOf(content: WireContent): { readonly data: MimeBundle; readonly metadata: Metadata } {
  return { data: content["data"] as MimeBundle, metadata: (content["metadata"] ?? {}) as Metadata };
}
