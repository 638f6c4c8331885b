/** Folds very long text and tables in a cell's outputs. The notebook keeps them whole. */
import { element } from "../dom.ts";

/** The most lines or rows that are shown whole, and the numbers that stay at the start and the end of more. */
const MAX_LINES = 100;
const FIRST = 30;
const LAST = 10;
/** The most characters of a text that is shown whole, because a single line can fill many screens. */
const MAX_CHARACTERS = 20_000;

const hide = (parts: readonly Element[], isHidden: boolean): void => {
  for (const part of parts) part.classList.toggle("folded", isHidden);
};

/** The folding of one cell. The cell's later outputs follow the user's last choice. */
export class Folding {
  #isOpen = false;

  apply(outputs: HTMLElement): void {
    for (const text of outputs.querySelectorAll("pre")) this.#foldText(text);
    for (const body of outputs.querySelectorAll("tbody")) this.#foldRows(body);
    this.#foldParts(outputs);
  }

  /**
   * Creates the button that unfolds an output and folds it again.
   *
   * @param show called at once, and after each click
   */
  #button(label: string, show: (isOpen: boolean, button: HTMLElement) => void): HTMLElement {
    const button = element("button", { type: "button", class: "unfold" });
    let isOpen = this.#isOpen;
    const update = (): void => {
      button.textContent = isOpen ? "Show less" : label;
      show(isOpen, button);
    };
    button.addEventListener("click", () => {
      isOpen = !isOpen;
      this.#isOpen = isOpen;
      update();
      button.focus({ preventScroll: isOpen });
    });
    update();
    return button;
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
    this.#button(label, (isOpen, button) =>
      box.replaceChildren(...(isOpen ? [...whole, button] : [start, button, end])),
    );
  }

  /** Folds many short outputs, such as lines that alternate between two streams. */
  #foldParts(outputs: HTMLElement): void {
    if (outputs.children.length <= MAX_LINES) return;
    const middle = [...outputs.children].slice(FIRST, -LAST);
    middle[0].before(
      this.#button(`Show all ${outputs.children.length} outputs`, (isOpen) => hide(middle, !isOpen)),
    );
  }

  /** The folded rows stay in the table, so that a saved file has them. */
  #foldRows(body: HTMLTableSectionElement): void {
    const rows = [...body.rows];
    if (rows.length <= MAX_LINES) return;
    const middle = rows.slice(FIRST, -LAST);
    const button = this.#button(`Show all ${rows.length} rows`, (isOpen) => hide(middle, !isOpen));
    const colspan = String(rows[0].cells.length);
    middle[0].before(element("tr", { class: "gap" }, element("td", { colspan }, button)));
  }
}
