/** Replaces `runs/code/lezer.ts` in a browser, which cannot load a package later. */
import * as highlighter from "@lezer/highlight";
import { parser } from "@lezer/javascript";
import type * as lezer from "../../runs/code/lezer.ts";

export const loadJavaScriptParser: typeof lezer.loadJavaScriptParser = () => parser;
export const loadHighlighter: typeof lezer.loadHighlighter = () => highlighter;
