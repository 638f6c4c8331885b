/**
 * The cell editor. Code cells get TypeScript highlighting, plus completions and hover help from the kernel.
 */
import {
  acceptCompletion,
  autocompletion,
  type CompletionContext,
  type CompletionResult,
  closeBrackets,
  closeBracketsKeymap,
  closeCompletion,
  completionKeymap,
  completionStatus,
  currentCompletions,
  insertCompletionText,
  selectedCompletionIndex,
  startCompletion,
} from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap, indentLess, indentMore } from "@codemirror/commands";
import { javascript } from "@codemirror/lang-javascript";
import {
  bracketMatching,
  indentOnInput,
  indentUnit,
  syntaxHighlighting,
  syntaxTree,
} from "@codemirror/language";
import { highlightSelectionMatches } from "@codemirror/search";
import { type EditorState, type Extension, Facet, StateEffect, StateField } from "@codemirror/state";
import { drawSelection, EditorView, hoverTooltip, keymap, showTooltip, type Tooltip } from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";
import { type Command, keysIn } from "../../editor-keys.ts";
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
  /** Called for the keys in `EDITOR_KEYS`. */
  readonly perform: (command: Command) => void;
}

/** How long a new list of completions ignores keys, in milliseconds. It keeps a quick Enter from accepting one. */
const INTERACTION_DELAY_MS = 75;

/** The input of a code cell's editor. A text cell has none. */
const codeInput = Facet.define<EditorInput>();
const setHelp = StateEffect.define<Tooltip | null>();
/** The help that a key has opened. It closes when the cursor moves. */
const openHelp = StateField.define<Tooltip | null>({
  create: () => null,
  update: (shown, { effects, docChanged, selection }) => {
    for (const effect of effects) if (effect.is(setHelp)) return effect.value;
    return docChanged || selection !== undefined ? null : shown;
  },
  provide: (field) => showTooltip.from(field),
});

export function makeEditor(input: EditorInput): EditorView {
  const { text, label, isCode, changed, focused, perform } = input;
  const own = keysIn("editing").map(([key, command]) => ({
    key,
    run: () => {
      perform(command);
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
        { key: "Enter", run: keepEnter },
        ...closeBracketsKeymap,
        ...completionKeymap,
        ...defaultKeymap,
        ...historyKeymap,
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
    codeInput.of(input),
    openHelp,
    EditorView.focusChangeEffect.of((_, hasFocus) => (hasFocus ? null : setHelp.of(null))),
    // The default keymap would take Escape even for a list that has not appeared yet.
    autocompletion({
      defaultKeymap: false,
      interactionDelay: INTERACTION_DELAY_MS,
      override: [(context) => complete(input, context)],
    }),
    hoverTooltip((view, at) => help(input, view.state.doc.toString(), at)),
  ];
}

/**
 * Closes a list of completions that Enter must not accept, so that the key starts a new line. That is so if the word is
 * already complete, or is in a text of several lines, unless the user has chosen an entry.
 */
function keepEnter(view: EditorView): false {
  const { state } = view;
  const { head } = state.selection.main;
  const [word] = /[\w$]*$/.exec(state.sliceDoc(state.doc.lineAt(head).from, head)) ?? [];
  const isComplete = currentCompletions(state).some(({ label }) => label === word);
  const isInText = syntaxTree(state).resolveInner(head, -1).name === "TemplateString";
  if (selectedCompletionIndex(state) === 0 && (isComplete || isInText)) closeCompletion(view);
  return false;
}

/** Returns true if the cursor follows code on its line, and no text is selected. */
function isAfterCode(state: EditorState): boolean {
  const { empty, head } = state.selection.main;
  return (
    state.facet(codeInput).length > 0 && empty && /\S/.test(state.sliceDoc(state.doc.lineAt(head).from, head))
  );
}

/** Accepts or requests a completion after code, and indents elsewhere. After Escape, Tab moves the focus. */
export function completeOrIndent(view: EditorView): void {
  if (completionStatus(view.state) === "active") {
    if (!acceptCompletion(view)) setTimeout(() => acceptCompletion(view), INTERACTION_DELAY_MS);
  } else if (isAfterCode(view.state)) startCompletion(view);
  else indentMore(view);
}

/** Documents the name at the cursor after code, and removes indentation elsewhere. */
export async function helpOrDedent(view: EditorView): Promise<void> {
  const { state } = view;
  if (!isAfterCode(state)) return void indentLess(view);
  closeCompletion(view);
  const tooltip = await help(state.facet(codeInput)[0], state.doc.toString(), state.selection.main.head);
  const isCurrent = view.hasFocus && view.state.doc === state.doc && view.state.selection.eq(state.selection);
  if (isCurrent) view.dispatch({ effects: setHelp.of(tooltip) });
}

/** Closes the list of completions or the help. Returns false if neither was open. */
export function closePopup(view: EditorView): boolean {
  const isListOpen = completionStatus(view.state) === "active";
  closeCompletion(view);
  if (isListOpen) return true;
  if (!view.state.field(openHelp, false)) return false;
  view.dispatch({ effects: setHelp.of(null) });
  return true;
}

async function complete(
  { connection, above }: EditorInput,
  context: CompletionContext,
): Promise<CompletionResult | null> {
  if (!context.explicit && context.matchBefore(/[a-z_$][\w$]*\.?$/i) === null) return null;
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
  const { view, state, explicit } = context;
  if (explicit && reply.matches.length === 1 && view?.state.doc === state.doc) {
    view.dispatch(insertCompletionText(view.state, reply.matches[0], reply.cursor_start, reply.cursor_end));
    return null;
  }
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
