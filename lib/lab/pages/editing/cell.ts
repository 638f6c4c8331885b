/** The view of one notebook cell: its editor, its outputs or rendered Markdown, and its toolbar. */

import type { EditorView } from "@codemirror/view";
import type { Command } from "../../editor-keys.ts";
import type { CellResult, CellView, WrittenCell, WrittenCode } from "../../messages.ts";
import { chartIn, errorIn } from "../../output-charts.ts";
import { roleLabel } from "../cell-roles.ts";
import type { Connection } from "../connection.ts";
import { element, keyboardScrollable } from "../dom.ts";
import { respondOnUse } from "../outputs/live-charts.ts";
import { offerOutputs } from "../outputs/page-files.ts";
import { drawPlotlyFigures } from "../outputs/plotly.ts";
import { closePopup, completeOrIndent, helpOrDedent, makeEditor } from "./editor.ts";
import { Folding } from "./folding.ts";
import { type ParameterForm, parameterForm } from "./parameter-form.ts";

/** The callbacks that a cell needs from its notebook. */
export interface CellOwner {
  readonly connection: Connection;
  complain(text: string): void;
  changed(): void;
  selected(cell: Cell): void;
  perform(command: Command, cell: Cell): void;
  /** Returns the code cells above `cell`. */
  above(cell: Cell): readonly WrittenCode[];
}

export class Cell {
  readonly id: string;
  readonly type: CellView["type"];
  readonly box: HTMLElement;
  tags: readonly string[];
  source: string;
  /** The outputs on display, with the code that made them. */
  result: CellResult | undefined;
  /** True if no finished run of this cell is known to have made the outputs, which are then out of date. */
  isUnconfirmed = false;
  readonly #initialSource: string;
  readonly #stored: Pick<WrittenCell, "rest" | "attachments">;
  readonly #owner: CellOwner;
  readonly #count = element("span", { class: "count" });
  readonly #editorContainer = element("div", { class: "source" });
  readonly #outputs = keyboardScrollable(element("div", { class: "outputs" }));
  readonly #outOfDateNote = element("p", { class: "old-note", hidden: true });
  readonly #role = element("p", { class: "role" });
  readonly #form = element("div");
  readonly #folding = new Folding();
  #fields: ParameterForm | null = null;
  #html = "";
  #isSaved = true;
  #editor: EditorView | undefined;

  constructor({ id, type, source, html, result, tags, rest, attachments }: CellView, owner: CellOwner) {
    this.id = id;
    this.type = type;
    this.source = source;
    this.#initialSource = source;
    this.tags = tags;
    this.#stored = { rest, attachments };
    this.#owner = owner;
    const name = type === "code" ? "Code" : "Text";
    this.box = element(
      "div",
      { class: `cell ${type}`, role: "group", tabindex: "0", "aria-label": `${name} cell`, "data-cell": id },
      element("div", { class: "side" }, this.#count),
      element(
        "div",
        { class: "body" },
        this.#role,
        this.#form,
        this.#editorContainer,
        this.#outOfDateNote,
        this.#outputs,
      ),
      this.#tools(),
    );
    this.box.addEventListener("focus", () => owner.selected(this));
    this.show(html, result);
    this.#drawForm();
    if (type !== "markdown") this.#openEditor();
    else if (html.trim() === "") this.edit();
    this.#outputs.addEventListener("dblclick", ({ target }) => {
      if (target instanceof Element && target.closest(".downloads") !== null) return;
      if (type === "markdown") this.edit();
    });
  }

  /** The cell as it is saved. The outputs of a run that has not finished are marked. */
  get written(): WrittenCell {
    const { id, type, source, tags, result } = this;
    return {
      id,
      type,
      source,
      tags,
      result,
      ...this.#stored,
      outOfDate: this.outOfDate || this.isUnconfirmed,
    };
  }

  /** The cell as it looks now, from which copies are made. Text that is being edited is not rendered. */
  get view(): CellView {
    const isEdited = this.type === "markdown" && this.box.classList.contains("editing");
    return { ...this.written, tags: this.tags, html: isEdited ? "" : this.#html };
  }

  /** The text before and after the cursor. It comes from the editor, whose offsets count a CRLF as one character. */
  get aroundCursor(): readonly [string, string] {
    const { state } = this.#openEditor();
    const { head } = state.selection.main;
    return [state.sliceDoc(0, head), state.sliceDoc(head)];
  }

  /** Whether the cell has text that it was not created with. */
  get hasTypedText(): boolean {
    return this.source !== this.#initialSource && this.source.trim() !== "";
  }

  #tools(): HTMLElement {
    const tool = (name: string, sign: string, command: Command): HTMLElement => {
      const click = (): void => this.#owner.perform(command, this);
      return element("button", { type: "button", title: name, "aria-label": name, on: { click } }, sign);
    };
    return element(
      "div",
      { class: "tools" },
      tool(this.type === "code" ? "Run this cell" : "Render this text", "▶", "run"),
      ...(this.type === "markdown" ? [tool("Edit this text", "✎", "edit")] : []),
      tool("Move up", "↑", "moveUp"),
      tool("Move down", "↓", "moveDown"),
      tool("Delete this cell", "✕", "remove"),
    );
  }

  #openEditor(): EditorView {
    const owner = this.#owner;
    this.#editor ??= makeEditor({
      text: this.source,
      label: this.type === "code" ? "Code" : "Markdown text",
      isCode: this.type === "code",
      connection: owner.connection,
      above: () => owner.above(this),
      changed: (text) => {
        this.source = text;
        this.#drawForm();
        owner.changed();
      },
      focused: () => owner.selected(this),
      perform: (command) => owner.perform(command, this),
    });
    if (!this.#editor.dom.isConnected) this.#editorContainer.append(this.#editor.dom);
    return this.#editor;
  }

  setTag(tag: string, isSet: boolean): void {
    if (this.tags.includes(tag) === isSet) return;
    this.tags = isSet ? [...this.tags, tag] : this.tags.filter((other) => other !== tag);
    this.#drawForm();
  }

  /**
   * Updates the label, and the form of the parameters cell. If the parameter names are unchanged, the existing input fields
   * are reused, so that the focused field keeps its focus.
   */
  #drawForm(): void {
    this.#role.textContent = roleLabel(this);
    const hasForm = this.tags.includes("parameters");
    if (hasForm && this.#fields?.update() === true) return;
    this.#fields = hasForm
      ? parameterForm(
          () => this.source,
          (code) => this.write(code),
        )
      : null;
    this.#form.replaceChildren(...(this.#fields === null ? [] : [this.#fields.box]));
  }

  /** Opens the editor and focuses it. */
  edit(): void {
    const editor = this.#openEditor();
    this.box.classList.add("editing");
    if (this.box.isConnected) editor.focus();
  }

  /** Closes a popup if one is open, and otherwise stops editing. */
  leave(): void {
    if (!closePopup(this.#openEditor())) this.box.focus();
  }

  complete(): void {
    completeOrIndent(this.#openEditor());
  }

  help(): void {
    void helpOrDedent(this.#openEditor());
  }

  /** Replaces the source in a single undoable step. */
  write(text: string): void {
    const editor = this.#openEditor();
    editor.dispatch({ changes: { from: 0, to: editor.state.doc.length, insert: text } });
  }

  /** Replaces the outputs or the rendered text. */
  show(html: string, result?: CellResult): void {
    this.result = result;
    this.#html = html;
    this.#showCount();
    this.#outputs.innerHTML = html;
    if (this.type === "markdown") offerOutputs(this.#outputs);
    if (this.type !== "code") return;
    this.#folding.apply(this.#outputs);
    for (const output of this.#outputs.querySelectorAll<HTMLElement>("[data-output]")) {
      const stored = (): object => JSON.parse(result?.outputs ?? "[]")[Number(output.dataset["output"])];
      respondOnUse(output, () => chartIn(stored()), this.#owner.complain);
    }
    offerOutputs(this.#outputs);
    void drawPlotlyFigures(this.#outputs).then(() => offerOutputs(this.#outputs));
  }

  /** Shows the rendered Markdown, and hides the editor unless the cell is empty. */
  showRendered(html: string): void {
    this.show(html);
    if (html.trim() === "") return;
    // A hidden editor would drop the focus, and the keys with it.
    if (this.#editor?.hasFocus === true) this.box.focus();
    this.box.classList.remove("editing");
  }

  #showCount(): void {
    const count = this.result?.count ?? null;
    if (this.type !== "code") return;
    const isSaved = this.#isSaved && count !== null && !this.isRunning;
    this.#count.textContent = isSaved ? "saved" : `[${this.isRunning ? "*" : (count ?? " ")}]`;
    this.#count.title = isSaved ? "The outputs are from an earlier run." : "";
  }

  /** Whether the outputs are from a file or an earlier kernel. */
  set isSaved(saved: boolean) {
    this.#isSaved = saved;
    this.#showCount();
  }

  get isRunning(): boolean {
    return this.box.classList.contains("running");
  }

  set isRunning(running: boolean) {
    this.box.classList.toggle("running", running);
    this.#showCount();
  }

  /** Whether the outputs predate a change to this cell or its dependencies, or the cell failed. */
  get outOfDate(): boolean {
    return this.box.classList.contains("old");
  }

  set outOfDate(old: boolean) {
    this.box.classList.toggle("old", old);
    this.#outOfDateNote.hidden = !old || !this.#outputs.hasChildNodes();
    this.#outOfDateNote.textContent =
      this.#outputs.querySelector(".error") === null
        ? "Out of date: this cell, a cell above it, or a file that it reads has changed since this output was computed."
        : `Out of date: this cell ${errorIn(this.result)?.ename === "Interrupted" ? "was stopped" : "failed"}.`;
  }

  set isSelected(selected: boolean) {
    this.box.classList.toggle("selected", selected);
  }
}
