/** Shows why some values have no result, at the control that the user changed last. */
import { element } from "./dom.ts";

export class ControlProblem {
  readonly #message = element("span", { class: "wrong", role: "alert" });
  #row: Element | null = null;

  /** Follows the changes in a form. */
  watch(form: HTMLElement): void {
    form.addEventListener("input", ({ target }) => {
      this.#row = (target as Element).closest(".knob, .choice-row, .switch");
    });
  }

  /** Returns false if no control has been changed. */
  show(text: string): boolean {
    if (!this.#row?.isConnected) return false;
    this.#message.textContent = text;
    this.#row.append(this.#message);
    this.#message.scrollIntoView({ block: "nearest" });
    return true;
  }

  clear(): void {
    this.#message.remove();
  }
}
