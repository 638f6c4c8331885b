/**
 * Fits a report's tables and formulas into the width of the screen and of the paper. The report's CSS applies what is
 * set here: `--width`, the least width of an element in pixels, `--scale`, and the class `stacked`.
 */
import { readTable, withFormulas } from "./shown-table.ts";

/** A table that would have to shrink more than this shows each row as a card. */
const MIN_TABLE_SCALE = 0.8;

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
  const shown = readTable(table);
  const names = shown.columns.map(({ groups = [], heading }) =>
    withFormulas([...groups, heading].join(", "), shown),
  );
  for (const { cells } of table.tBodies[0]?.rows ?? [])
    for (const [i, cell] of [...cells].entries()) cell.dataset["name"] = names[i];
}

function fit(item: HTMLElement, room: number): void {
  const scale = Math.min(1, room / measure(item));
  const isStacked = item instanceof HTMLTableElement && item.tHead !== null && scale < MIN_TABLE_SCALE;
  if (isStacked && !item.matches(".stacked")) nameCells(item);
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
    for (const item of items) measure(item);
  });
  addEventListener("afterprint", () => {
    for (const details of unfolded) details.open = false;
  });
}
