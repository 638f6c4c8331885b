/**
 * The cell editor. Code cells get TypeScript highlighting, plus completions and hover help from the kernel.
 */
import {
  autocompletion,
  type CompletionContext,
  type CompletionResult,
  closeBrackets,
  closeBracketsKeymap,
  completionKeymap,
} from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap, indentWithTab } from "@codemirror/commands";
import { javascript } from "@codemirror/lang-javascript";
import { bracketMatching, indentOnInput, indentUnit, syntaxHighlighting } from "@codemirror/language";
import { highlightSelectionMatches } from "@codemirror/search";
import type { Extension } from "@codemirror/state";
import { drawSelection, EditorView, hoverTooltip, keymap, type Tooltip } from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";
import type { WrittenCode } from "../../messages.ts";
import type { Connection } from "../connection.ts";

export interface EditorInput {
  readonly text: string;
  readonly label: string;
  readonly isCode: boolean;
  readonly connection: Connection;
  /** Returns the code cells above this one. */
  readonly above: () => readonly WrittenCode[];
  readonly changed: (text: string) => void;
  readonly focused: () => void;
  /** Key bindings, keyed by CodeMirror key name, such as `Shift-Enter`. */
  readonly keys: Readonly<Record<string, () => void>>;
}

export function makeEditor(input: EditorInput): EditorView {
  const { text, label, isCode, changed, focused, keys } = input;
  const own = Object.entries(keys).map(([key, act]) => ({
    key,
    run: () => {
      act();
      return true;
    },
  }));
  return new EditorView({
    doc: text,
    extensions: [
      keymap.of(own),
      history(),
      drawSelection(),
      indentOnInput(),
      bracketMatching(),
      indentUnit.of("  "),
      highlightSelectionMatches(),
      EditorView.lineWrapping,
      syntaxHighlighting(classHighlighter),
      isCode ? codeHelp(input) : [],
      keymap.of([
        ...closeBracketsKeymap,
        ...completionKeymap,
        ...defaultKeymap,
        ...historyKeymap,
        // Tab can indent without trapping keyboard users, because Escape leaves the editor.
        ...(isCode ? [indentWithTab] : []),
      ]),
      EditorView.contentAttributes.of({ "aria-label": label }),
      EditorView.updateListener.of((update) => {
        if (update.docChanged) changed(update.state.doc.toString());
        if (update.focusChanged && update.view.hasFocus) focused();
      }),
    ],
  });
}

function codeHelp(input: EditorInput): Extension {
  return [
    javascript({ typescript: true }),
    closeBrackets(),
    autocompletion({ override: [(context) => complete(input, context)] }),
    hoverTooltip((view, at) => help(input, view.state.doc.toString(), at)),
  ];
}

async function complete(
  { connection, above }: EditorInput,
  context: CompletionContext,
): Promise<CompletionResult | null> {
  if (!context.explicit && context.matchBefore(/[\w$]\.?$/) === null) return null;
  const reply = await connection
    .request<{ matches?: string[]; cursor_start: number; cursor_end: number }>({
      ask: "complete",
      code: context.state.doc.toString(),
      cursor: context.pos,
      above: above(),
    })
    .catch(() => null);
  // A list that opens after the editor has lost the focus would never close.
  if (!reply?.matches?.length || context.aborted || context.view?.hasFocus === false) return null;
  const options = reply.matches.map((name) => ({ label: name }));
  return { from: reply.cursor_start, to: reply.cursor_end, options, validFor: /^[\w$]*$/ };
}

async function help({ connection, above }: EditorInput, code: string, at: number): Promise<Tooltip | null> {
  const reply = await connection
    .request<{ found?: boolean; data?: Record<string, string> }>({
      ask: "inspect",
      code,
      cursor: at,
      above: above(),
    })
    .catch(() => null);
  const text = reply?.found ? reply.data?.["text/plain"] : undefined;
  if (text === undefined) return null;
  return {
    pos: at,
    create: () => {
      const dom = document.createElement("pre");
      dom.className = "help";
      dom.textContent = text;
      return { dom };
    },
  };
}
