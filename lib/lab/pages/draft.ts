/** Keeps unsaved notebook edits in the browser's local storage. */
import type { WrittenCell } from "../messages.ts";

export interface Draft {
  /** The hash of the file that the edits are based on. */
  readonly seen: string | null;
  readonly cells: readonly WrittenCell[];
}

const DEBOUNCE_MS = 400;
const storageKey = (path: string): string => `draft ${path}`;
let timer = 0;
let write = (): void => {};

export function keepDraft(path: string, draft: () => Draft): void {
  clearTimeout(timer);
  write = () => localStorage.setItem(storageKey(path), JSON.stringify(draft()));
  timer = window.setTimeout(write, DEBOUNCE_MS);
}

export function dropDraft(path: string): void {
  clearTimeout(timer);
  write = () => {};
  localStorage.removeItem(storageKey(path));
}

addEventListener("pagehide", () => write());

export function readDraft(path: string): Draft | undefined {
  const text = localStorage.getItem(storageKey(path));
  return text === null ? undefined : (JSON.parse(text) as Draft);
}
