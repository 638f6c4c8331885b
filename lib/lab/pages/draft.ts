/** Keeps unsaved notebook edits in the browser's local storage. */

import type { WrittenCell } from "../messages.ts";
import { storageKey } from "./notebook-path.ts";

export interface Draft {
  /** The hash of the file that the edits are based on. */
  readonly seen: string | null;
  readonly cells: readonly WrittenCell[];
}

const DEBOUNCE_MS = 400;
let timer = 0;
let write = (): void => {};

export function keepDraft(draft: () => Draft): void {
  clearTimeout(timer);
  write = () => localStorage.setItem(storageKey("draft"), JSON.stringify(draft()));
  timer = window.setTimeout(write, DEBOUNCE_MS);
}

export function dropDraft(): void {
  clearTimeout(timer);
  write = () => {};
  localStorage.removeItem(storageKey("draft"));
}

addEventListener("pagehide", () => write());

export function readDraft(): Draft | undefined {
  const text = localStorage.getItem(storageKey("draft"));
  return text === null ? undefined : (JSON.parse(text) as Draft);
}
