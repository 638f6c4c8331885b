/**
 * Keeps the text of unsaved cells in the browser, until the server has it in a recovery copy. That covers the last
 * keys before a tab closes, and edits while the server is down. Outputs would not fit into local storage.
 */
import { upgradeDrafts } from "../../../upgrade/drafts.ts";
import type { WrittenCell } from "../../messages.ts";
import { storageKey } from "../notebook-path.ts";

export interface Draft {
  /** The hash of the file that the edits are based on. */
  readonly seen: string | null;
  readonly cells: readonly Pick<WrittenCell, "id" | "type" | "source" | "tags">[];
  /** The time of the last edit, in milliseconds since 1970. */
  readonly time?: number;
}

/** Returns the notebook's drafts, by page id. */
export function readDrafts(): Readonly<Record<string, Draft>> {
  return upgradeDrafts(JSON.parse(localStorage.getItem(storageKey("draft")) ?? "{}")) as Record<
    string,
    Draft
  >;
}

/** Stores a page's draft, or removes it if `draft` is undefined. */
export function storeDraft(page: string, draft: Draft | undefined): void {
  const text = JSON.stringify({ ...readDrafts(), [page]: draft });
  try {
    if (text === "{}") localStorage.removeItem(storageKey("draft"));
    else localStorage.setItem(storageKey("draft"), text);
  } catch {
    // The storage is full. The recovery copy and the question before closing still protect the work.
  }
}
