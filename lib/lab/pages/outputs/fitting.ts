/**
 * Fits a report's tables and formulas into the width of the screen and of the paper. The report's CSS applies what is
 * set here: `--width`, the least width of an element in pixels, `--scale`, and the classes `stacked` and
 * `stacked-on-paper`.
 */
import { PAPER_WIDTH } from "../../../charts/page-width.ts";
import { element } from "../dom.ts";
import { gridOf } from "./shown-table.ts";

/** A table that would have to shrink more than this shows each row as a card. */
const MIN_TABLE_SCALE = 0.8;
/** That limit on paper, where it leaves a font of about 6.5 pt. */
const MIN_PRINT_SCALE = 0.66;

/** Returns the least width that shows all of an element, or 0 while it is not laid out. */
function measure(item: HTMLElement): number {
  const known = Number(item.style.getPropertyValue("--width"));
  if (known > 0) return known;
  const { width } = item.style;
  item.style.width = "min-content";
  const least = Math.ceil(item.getBoundingClientRect().width);
  item.style.width = width;
  if (least > 0) item.style.setProperty("--width", String(least));
  return least;
}

/** Gives each cell the heading of its column, which a card shows above the value. */
function nameCells(table: HTMLTableElement): void {
  if (table.querySelector(".card-name") !== null) return;
  const head = gridOf([...(table.tHead?.rows ?? [])]);
  const nameOf = (column: number): HTMLElement => {
    const path = [...new Set(head.map((row) => row[column]))].filter((cell) => cell?.hasChildNodes());
    const parts = path.flatMap((cell) => [", ", ...cell.cloneNode(true).childNodes]);
    return element("span", { class: "card-name" }, ...parts.slice(1));
  };
  const named = new Set<HTMLElement>();
  for (const row of gridOf([...table.tBodies].flatMap(({ rows }) => [...rows])))
    for (const [column, cell] of row.entries()) {
      if (cell?.hasChildNodes() && !named.has(cell)) cell.prepend(nameOf(column));
      named.add(cell);
    }
}

function fitPaper(item: HTMLElement): void {
  const isTooWide = PAPER_WIDTH / measure(item) < MIN_PRINT_SCALE;
  if (!isTooWide || !(item instanceof HTMLTableElement)) return;
  nameCells(item);
  item.classList.add("stacked-on-paper");
}

function fit(item: HTMLElement, room: number): void {
  const scale = Math.min(1, room / measure(item));
  const isStacked = item instanceof HTMLTableElement && item.tHead !== null && scale < MIN_TABLE_SCALE;
  if (isStacked) nameCells(item);
  item.classList.toggle("stacked", isStacked);
  item.style.setProperty("--scale", String(isStacked ? 1 : scale));
}

/** Keeps the tables and formulas of the page whole. Call it once the fonts have loaded. */
export function keepWhole(): void {
  const items = [...document.querySelectorAll<HTMLElement>("table:not(.provenance *), .katex-display")];
  for (const item of items)
    new ResizeObserver(([{ contentRect }]) => {
      // A change of size within the observer's own call would be reported as an error.
      if (contentRect.width > 0) requestAnimationFrame(() => fit(item, contentRect.width));
    }).observe(item.parentElement as HTMLElement);
  for (const item of items) measure(item);
  // Paper has no way to unfold the notes and the symbols.
  let unfolded: HTMLDetailsElement[] = [];
  addEventListener("beforeprint", () => {
    const folded = "details:not([open], .raw, .code:not(.equations))";
    unfolded = [...document.querySelectorAll<HTMLDetailsElement>(folded)];
    for (const details of unfolded) details.open = true;
    for (const item of items) fitPaper(item);
  });
  addEventListener("afterprint", () => {
    for (const details of unfolded) details.open = false;
  });
}
