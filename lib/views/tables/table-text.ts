/** Formats a table's cells as Markdown or CSV. */

import { markdownText } from "../../core/markdown-text.ts";
import { escapeFormula } from "../../core/spreadsheet-text.ts";
import type { TableColumn } from "./text-table.ts";

/** Marks a cell of a printed table that has no value. */
export const MISSING = "–";

/** Returns a column's heading together with those of its groups, for formats with one row of headings. */
const fullHeading = (column: TableColumn): string =>
  column.fullHeading ?? [...(column.groups ?? []), column.heading].join(", ");

/** Returns the rows of group headings, each as its texts with the numbers of columns that they span. */
export function groupSpans(columns: readonly TableColumn[]): (readonly [text: string, span: number])[][] {
  const depth = Math.max(0, ...columns.map(({ groups = [] }) => groups.length));
  return Array.from({ length: depth }, (_, level) => {
    const paths = columns.map(({ groups = [] }) => groups.slice(0, level + 1).join("\n"));
    const starts = [...paths.keys()].filter((i) => paths[i] !== paths[i - 1]);
    return starts.map((at, i) => [columns[at].groups?.[level] ?? "", (starts[i + 1] ?? paths.length) - at]);
  });
}

/** Returns the rows of headings. A group's heading appears above the first of its columns. */
export function headingRows(columns: readonly TableColumn[]): string[][] {
  const above = groupSpans(columns).map((spans) =>
    spans.flatMap(([text, span]) => [text, ...Array<string>(span - 1).fill("")]),
  );
  return [...above, columns.map(({ heading }) => heading)];
}

/** Formats one CSV field. Null is an empty field, and an empty string is `""`. */
export function csvField(value: number | string | boolean | null): string {
  if (value === null) return "";
  // Preserve negative zero, which `String` would print as "0".
  if (typeof value === "number") return Object.is(value, -0) ? "-0" : String(value);
  if (typeof value === "boolean") return String(value);
  const text = escapeFormula(value);
  // Without quotes, a row that starts with # would be a comment.
  return text === "" || /^#|[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

const NUMBER = String.raw`([-+−]?(?:[\d.][\d.,]*(?:e[-+]?\d+)?|∞|Infinity)[%×]?)`;

/** The forms of an interval in a cell, and the headings of the CSV columns for their parts. */
const intervalForms = (between: string): (readonly [RegExp, readonly string[]])[] => [
  [new RegExp(`^${NUMBER} ± ${NUMBER}$`), ["±"]],
  [new RegExp(`^${NUMBER} [[(]${NUMBER}(?:${between}) ${NUMBER}[\\])]$`), ["low", "high"]],
];

/** In a column of text, `3 (2, 2)` is a name. */
const INTERVALS = { left: intervalForms(" to"), right: intervalForms(",| to") };

/** Numbers the repetitions of a heading, as in `verdict 2`, so that a program can name each column. */
function distinct(heading: string, at: number, all: readonly string[]): string {
  const before = all.slice(0, at).filter((other) => other === heading).length;
  return before === 0 ? heading : `${heading} ${before + 1}`;
}

/** Rewrites a one-sided bound in words, such as `none seen; at most 57%`, as an interval in its column's unit. */
function asInterval(cell: string, column: TableColumn): string {
  const [, words, value, percent] = /^(none seen; at most|all; at least) ([\d.e+-]+)(%?)/.exec(cell) ?? [];
  if (words === undefined) return cell;
  const factor = percent === "" || fullHeading(column).includes("%") ? 1 : 100;
  const bound = Number((Number(value) / factor).toPrecision(12));
  const all = 100 / factor;
  return words.startsWith("none") ? `0 (0 to ${bound})` : `${all} (${bound} to ${all})`;
}

/** Returns the table as CSV. An interval gets separate columns, so that spreadsheets see numbers. */
export function csvTable(columns: readonly TableColumn[], shown: readonly (readonly string[])[]): string {
  const cells = shown.map((row) => row.map((cell, i) => asInterval(cell, columns[i])));
  const forms = columns.map(({ align = "right" }, i) =>
    INTERVALS[align].filter(([form]) => cells.some((row) => form.test(row[i]))),
  );
  const header = columns
    .map(fullHeading)
    .map(distinct)
    .flatMap((heading, i) => [
      heading,
      ...forms[i].flatMap(([, parts]) => parts.map((part) => `${heading} ${part}`)),
    ]);
  const rows = cells.map((row) =>
    row.flatMap((cell, i) => {
      const found = forms[i].map(([form]) => form.exec(cell));
      const parts = forms[i].flatMap(([, names], k) => found[k]?.slice(2) ?? names.map(() => ""));
      return [found.find(Boolean)?.[1] ?? cell, ...parts];
    }),
  );
  return [header, ...rows]
    .map(
      (row) => `${row.map((text) => csvField(text === "" || text === MISSING ? null : text)).join(",")}\r\n`,
    )
    .join("");
}

/** Returns the table in GitHub's Markdown, with each note as a paragraph below it. */
export function markdownTable(
  columns: readonly TableColumn[],
  cells: readonly (readonly string[])[],
  notes: readonly string[],
): string {
  const line = (texts: readonly string[]): string => `| ${texts.map(markdownText).join(" | ")} |`;
  const rule = columns.map(({ align }) => (align === "left" ? ":--" : "--:"));
  return [[columns.map(fullHeading), rule, ...cells].map(line).join("\n"), ...notes.map(markdownText)].join(
    "\n\n",
  );
}
