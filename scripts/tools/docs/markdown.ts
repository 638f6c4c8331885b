/** Helpers for writing GitHub Flavored Markdown. */

/** Joins text into one line and escapes Markdown and HTML syntax. Inside code spans, only `|` is escaped. */
export function plain(text: string): string {
  return text
    .replace(/\s*\n\s*/g, " ")
    .split(/(`[^`]+`)/)
    .map((part, i) => (i % 2 === 0 ? part.replace(/[\\*<|]/g, "\\$&") : part.replaceAll("|", "\\|")))
    .join("");
}

/** Formats text as a code span. `|` is escaped because it ends a table cell even inside code. */
export function code(text: string): string {
  return text === "" ? "" : `\`${text.replaceAll("|", "\\|")}\``;
}

/**
 * Formats a table, omitting columns that are empty in every row.
 *
 * @param head column titles. A leading `>` right-aligns the column.
 */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const kept = head.map((_, i) => rows.some((row) => row[i] !== ""));
  const line = (cells: readonly string[]): string => `| ${cells.filter((_, i) => kept[i]).join(" | ")} |`;
  return [
    line(head.map((title) => title.replace(/^>/, ""))),
    line(head.map((title) => (title.startsWith(">") ? "---:" : "---"))),
    ...rows.map(line),
  ].join("\n");
}
