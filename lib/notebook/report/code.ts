/** Highlights the comments, strings, numbers, and keywords of TypeScript. */

import { escapeHtml } from "../../core/html-text.ts";
import { loadHighlighter, loadJavaScriptParser } from "../../runs/code/lezer.ts";

/** Converts TypeScript to HTML with spans of the classes `comment`, `text`, `number`, and `keyword`. */
export function highlight(code: string): string {
  const { highlightCode, tagHighlighter, tags } = loadHighlighter();
  const classes = tagHighlighter([
    { tag: tags.comment, class: "comment" },
    { tag: [tags.string, tags.escape], class: "text" },
    { tag: tags.number, class: "number" },
    { tag: [tags.keyword, tags.bool], class: "keyword" },
  ]);
  const parts: string[] = [];
  highlightCode(
    code,
    loadJavaScriptParser().configure({ dialect: "ts" }).parse(code),
    classes,
    (text, kind) =>
      parts.push(kind === "" ? escapeHtml(text) : `<span class="${kind}">${escapeHtml(text)}</span>`),
    () => parts.push("\n"),
  );
  return parts.join("");
}
