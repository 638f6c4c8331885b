/** Escapes plain text for Markdown, on one line. */
export const markdownText = (text: string): string =>
  text.replace(/[\\|*_`<$~]|\](?=\()|&(?=#?\w+;)/g, "\\$&").replace(/\s+/g, " ");

/** Removes the formatting around a text such as `**Oslo**`, `` `eu-west-1` ``, or `[Oslo](https://…)`. */
export function unformatted(text: string): string {
  const plain = text
    .replace(/^\[([^\]]*[^\]\\])\]\([^)]*\)$/, "$1")
    .replace(/^(\*\*\*|\*\*|__|~~|[*_`])(?=\S)(.*\S)\1$/, "$2");
  return plain === text ? text : unformatted(plain);
}

/** Splits a row of a Markdown table into plain texts. This undoes `markdownText`. */
export function markdownCells(row: string): string[] {
  const cells = row.replace(/^\s*\|/, "").matchAll(/((?:\\.|[^|])*)\|?/g);
  return Array.from(cells, ([, cell]) => unformatted(cell.trim()).replace(/\\([!-/:-@[-`{-~])/g, "$1"));
}
