/** The path of the page's notebook, and the browser's records about it. Both follow a rename. */

const RECORDS = ["draft", "trusted", "automatic"] as const;

export const notebookPath = (): string => new URLSearchParams(location.search).get("path") ?? "";

/** Returns the URL of a page or an endpoint for this notebook. */
export const urlOf = (route: string): string => `${route}?path=${encodeURIComponent(notebookPath())}`;

/** Returns the key of a notebook's record in local storage. */
export const storageKey = (record: (typeof RECORDS)[number], path = notebookPath()): string =>
  `${record} ${path}`;

/** Moves the page and the records to a new path. Every tab of the notebook calls this. */
export function followRename(path: string): void {
  for (const record of RECORDS) {
    const value = localStorage.getItem(storageKey(record));
    localStorage.removeItem(storageKey(record));
    if (value !== null) localStorage.setItem(storageKey(record, path), value);
  }
  history.replaceState(null, "", `?path=${encodeURIComponent(path)}${location.hash}`);
}
