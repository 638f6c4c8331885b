/** Loads the JavaScript parser on first use, because that takes about 10 ms. Pages use `lab/app/page-lezer.ts` instead. */
import { createRequire } from "node:module";
import type { parser } from "@lezer/javascript";

export type SyntaxNode = ReturnType<typeof parser.parse>["topNode"];

export const loadJavaScriptParser = (): typeof parser =>
  createRequire(import.meta.url)("@lezer/javascript").parser;

export const loadHighlighter = (): typeof import("@lezer/highlight") =>
  createRequire(import.meta.url)("@lezer/highlight");
