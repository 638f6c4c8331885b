/** Shows a notebook's path, with a form that renames it. */
import { messageOf } from "../../../core/errors.ts";
import { element, fetchJson } from "../dom.ts";
import { followRename, notebookPath, urlOf } from "../notebook-path.ts";

const fileName = (): string => notebookPath().split("/").at(-1) ?? "";

export class NotebookName {
  readonly #path = element("span");
  readonly #start = element("button", { type: "button", on: { click: () => this.#edit(true) } }, "Rename");
  readonly #field = element("input", { type: "text", "aria-label": "Name of the notebook" });
  readonly #problem = element("span", { role: "alert" });
  readonly #form = element(
    "form",
    { hidden: true },
    this.#field,
    element("button", { class: "main" }, "Rename"),
    element("button", { type: "button", on: { click: () => this.#edit(false) } }, "Cancel"),
    this.#problem,
  );
  readonly box: HTMLElement = element("div", { class: "file" }, this.#path, this.#start, this.#form);

  constructor() {
    this.#form.addEventListener("submit", (event) => {
      event.preventDefault();
      this.#rename().catch((error) => this.#problem.replaceChildren(`Not renamed: ${messageOf(error)}.`));
    });
    this.#form.addEventListener("keydown", ({ key }) => {
      if (key === "Escape") this.#edit(false);
    });
    this.show();
  }

  show(): void {
    this.#path.textContent = notebookPath();
    document.title = `${fileName()} · Protolab`;
  }

  #edit(isEditing: boolean): void {
    this.#form.hidden = !isEditing;
    for (const part of [this.#path, this.#start]) part.hidden = isEditing;
    this.#problem.textContent = "";
    this.#field.value = fileName().replace(/\.ipynb$/, "");
    this.#field.select();
    (isEditing ? this.#field : this.#start).focus();
  }

  async #rename(): Promise<void> {
    const { path } = await fetchJson<{ path: string }>("POST", urlOf("/api/rename"), {
      name: this.#field.value,
    });
    followRename(path);
    this.show();
    this.#edit(false);
  }
}
