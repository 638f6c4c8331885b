/** Shows the lists behind a derived formula as text, Markdown, HTML, and LaTeX. */

import { escapeHtml } from "../core/html-text.ts";
import { latexText } from "../core/latex-text.ts";
import type { ItemList, ItemSection } from "../formula/item-list.ts";
import { usedNames } from "../formula/item-list.ts";

const sectionsOf = ({ sections, counts }: ItemList): readonly ItemSection[] =>
  counts.length === 0 ? sections : [...sections, { title: "Names", rows: counts }];

/** Explains the symbols of typeset rows, which lack the names of the settings, and then gives the notes. */
const notesOf = (
  { symbols = [], notes }: ItemList,
  math: (latex: string, text: string) => string,
  plain: (text: string) => string,
): string =>
  [
    ...(symbols.length === 0
      ? []
      : [`${symbols.map(({ latex, text, label }) => `${math(latex, text)}: ${plain(label)}`).join("; ")}.`]),
    plain(notes.join(" ")),
  ].join(" ");

const inDollars = (latex: string): string => `$${latex}$`;

/** Keeps the steps that are critical at the user's settings, the busiest role's work, and the names that they use. */
export function mainItems(list: ItemList): ItemList {
  const sections = list.sections.filter(({ isDetail }) => !isDetail);
  if (sections.length === list.sections.length) return list;
  const counts = usedNames(
    sections.flatMap(({ rows }) => rows),
    list.counts,
  );
  return { ...list, sections, counts };
}

/** Returns each title with its rows indented below it, and then the notes. */
export const itemsText = (list: ItemList): string =>
  [
    ...sectionsOf(list).flatMap(({ title, rows }) => [
      `${title}:`,
      ...rows.map(({ label, text }) => `  ${label}:  ${text}`),
    ]),
    list.notes.join(" "),
  ].join("\n");

export const plainMarkdown = (text: string): string => text.replace(/[\\`*_$<[|]/g, "\\$&");

export const itemsMarkdown = (list: ItemList): string =>
  [
    ...sectionsOf(list).map(({ title, rows }) =>
      [
        `| ${plainMarkdown(title)} | |`,
        "| :-- | :-- |",
        ...rows.map(({ label, latex }) => `| ${plainMarkdown(label)} | $${latex}$ |`),
      ].join("\n"),
    ),
    notesOf(list, inDollars, plainMarkdown),
  ].join("\n\n");

/** @param math typesets a row's expression */
export function itemsHtml(list: ItemList, math: (latex: string, text: string) => string): string {
  const cell = (html: string): string => `<td style="text-align:left;white-space:normal">${html}</td>`;
  const rows = sectionsOf(list).flatMap(({ title, rows: own }) => [
    `<tr><th colspan="2" style="text-align:left">${escapeHtml(title)}</th></tr>`,
    ...own.map(({ label, latex, text }) => `<tr>${cell(escapeHtml(label))}${cell(math(latex, text))}</tr>`),
  ]);
  return `<div style="overflow-x:auto"><table>${rows.join("")}</table></div><p class="note">${notesOf(list, math, escapeHtml)}</p>`;
}

/** Writes each row as a paragraph, so that a long one breaks in a column. */
export function itemsLatex(list: ItemList): string {
  const plain = (text: string): string =>
    text
      .split(/(→|≥|≤)/)
      .map((part) => MATH[part] ?? latexText(part))
      .join("");
  const sections = sectionsOf(list).flatMap(({ title, rows }) => [
    `\\smallskip\\noindent\\emph{${plain(title)}}\\par`,
    ...rows.map(({ label, latex }) => `\\noindent\\hangindent=1em ${plain(label)}: $${latex}$\\par`),
  ]);
  return `{\\raggedright\\small\n${sections.join("\n")}\n\\smallskip\\noindent ${notesOf(list, inDollars, plain)}\\par}`;
}

const MATH: Readonly<Record<string, string>> = { "→": "$\\to$", "≥": "$\\geq$", "≤": "$\\leq$" };
