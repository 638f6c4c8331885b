/** Renders the outputs of a cell in an app. The server and a page's worker use the same code. */

import type { Output } from "../../notebook/notebook-file.ts";
import { MarkdownRenderer } from "../../notebook/report/markdown.ts";
import { OutputRenderer } from "../../notebook/report/outputs.ts";
import { figureHtml } from "./figure-html.ts";

export function cellHtml(outputs: readonly Output[]): string {
  const renderer = new OutputRenderer(new MarkdownRenderer(undefined, "text"), "still");
  return outputs
    .map((output) => ("data" in output ? figureHtml(output.data) : null) ?? renderer.render(output))
    .join("");
}
