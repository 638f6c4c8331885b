/** Folds very long text and tables in a cell's outputs. The notebook keeps them whole. */
import { element } from "../dom.ts";

/** The most lines or rows that are shown whole, and the numbers that stay at the start and the end of more. */
const MAX_LINES = 100;
const FIRST = 30;
const LAST = 10;
/** The most characters of a text that is shown whole, because a single line can fill many screens. */
const MAX_CHARACTERS = 20_000;

/** The folding of one cell. Once the user has unfolded an output, the cell's later outputs stay whole. */
export class Folding {
  #isOpen = false;

  apply(outputs: HTMLElement): void {
    if (this.#isOpen) return;
    for (const text of outputs.querySelectorAll("pre")) this.#foldText(text);
    for (const body of outputs.querySelectorAll("tbody")) this.#foldRows(body);
    this.#foldParts(outputs);
  }

  #button(label: string, unfold: () => void): HTMLElement {
    const click = (): void => {
      this.#isOpen = true;
      unfold();
    };
    return element("button", { type: "button", class: "unfold", on: { click } }, label);
  }

  #foldText(box: HTMLElement): void {
    const text = box.textContent ?? "";
    const lines = text.split("\n");
    if (lines.length <= MAX_LINES && text.length <= MAX_CHARACTERS) return;
    const whole = [...box.childNodes];
    const start = lines
      .slice(0, FIRST)
      .join("\n")
      .slice(0, MAX_CHARACTERS / 4);
    const end = lines
      .slice(-LAST)
      .join("\n")
      .slice(-MAX_CHARACTERS / 10);
    const label = lines.length > MAX_LINES ? `Show all ${lines.length} lines` : "Show the whole text";
    box.replaceChildren(
      start,
      this.#button(label, () => box.replaceChildren(...whole)),
      end,
    );
  }

  /** Folds many short outputs, such as lines that alternate between two streams. */
  #foldParts(outputs: HTMLElement): void {
    if (outputs.children.length <= MAX_LINES) return;
    const middle = [...outputs.children].slice(FIRST, -LAST);
    const show = (isShown: boolean): void => {
      for (const part of middle) part.classList.toggle("folded", !isShown);
    };
    const button = this.#button(`Show all ${outputs.children.length} outputs`, () => {
      show(true);
      button.remove();
    });
    middle[0].before(button);
    show(false);
  }

  #foldRows(body: HTMLTableSectionElement): void {
    const rows = [...body.rows];
    if (rows.length <= MAX_LINES) return;
    const button = this.#button(`Show all ${rows.length} rows`, () => body.replaceChildren(...rows));
    const gap = element("tr", {}, element("td", { colspan: String(rows[0].cells.length) }, button));
    body.replaceChildren(...rows.slice(0, FIRST), gap, ...rows.slice(-LAST));
  }
}
